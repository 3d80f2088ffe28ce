//! Links ReplicaSets that were reconstructed from pods to their Deployments.
//!
//! Admission makes a pod's spec differ from its template, so a Deployment would otherwise treat such a
//! ReplicaSet as an old revision and replace every pod.

use std::sync::Arc;

use crate::api::well_known_constants::{ANNOTATION_REVISION, LABEL_POD_TEMPLATE_HASH};
use crate::api::{
    Deployment, Kind, Object, ObjectKey, OwnerReference, ReplicaSet, Resource as _, Uid,
};
use crate::kernel::{OrderedMap, OrderedSet};

/// Assigns each generated ReplicaSet to the Deployment that it is named after.
pub(super) fn adopt_replica_sets(generated: &mut [Object], objects: &[Object]) {
    let deployments: OrderedMap<ObjectKey, &Arc<Deployment>> = objects
        .iter()
        .filter_map(Deployment::of)
        .map(|owner| (owner.metadata.key(), owner))
        .collect();
    let mut owned: OrderedMap<Uid, (&Deployment, Vec<&mut ReplicaSet>)> = OrderedMap::new();
    for object in generated {
        let Object::ReplicaSet(set) = object else { continue };
        let meta = &set.metadata;
        let name = meta.name.rsplit_once('-').map_or("", |(name, _)| name);
        let Some(owner) = deployments.get(&ObjectKey::new(meta.namespace.clone(), name)) else {
            continue;
        };
        if owner.spec.selector.matches(&meta.labels) {
            let (_, sets) = owned.entry(owner.metadata.uid).or_insert((owner, Vec::new()));
            sets.push(Arc::make_mut(set));
        }
    }
    for (owner, mut sets) in owned.into_values() {
        for set in &mut sets {
            let reference = OwnerReference {
                kind: Kind::Deployment,
                name: owner.metadata.name.clone(),
                uid: owner.metadata.uid,
                controller: true,
                block_owner_deletion: true,
            };
            set.metadata.owner_references = vec![reference].into();
        }
        if let Some(set) = sets
            .into_iter()
            .filter(|set| may_be_newest_revision(set, owner))
            .max_by_key(|set| set.spec.replicas == owner.status.updated_replicas)
        {
            copy_template(set, owner);
        }
    }
}

/// Whether the pods run the images of the Deployment's template, or its status counts all pods as updated (a
/// webhook may rewrite images).
fn may_be_newest_revision(set: &ReplicaSet, owner: &Deployment) -> bool {
    let images: OrderedSet<_> =
        set.spec.template.spec.containers.iter().map(|container| &container.image).collect();
    let status = &owner.status;
    owner.spec.template.spec.containers.iter().all(|container| images.contains(&container.image))
        || status.updated_replicas > 0 && status.updated_replicas == status.replicas
}

/// Makes a ReplicaSet the newest revision of its Deployment.
fn copy_template(set: &mut ReplicaSet, owner: &Deployment) {
    let (mut template, mut selector) = (owner.spec.template.clone(), owner.spec.selector.clone());
    if let Some(hash) = set.metadata.labels.get(&LABEL_POD_TEMPLATE_HASH) {
        for labels in [&mut template.metadata.labels, &mut selector.match_labels] {
            *labels = labels.with(LABEL_POD_TEMPLATE_HASH, hash.clone());
        }
    }
    if let Some(revision) = owner.metadata.annotations.get(&ANNOTATION_REVISION) {
        let annotations = &mut set.metadata.annotations;
        *annotations = annotations.with(ANNOTATION_REVISION, revision.clone());
    }
    set.metadata.labels = template.metadata.labels.clone();
    (set.spec.template, set.spec.selector) = (template, selector);
}
