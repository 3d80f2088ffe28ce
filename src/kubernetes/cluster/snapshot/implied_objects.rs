//! Adds the objects that every cluster has but a dump omits: ServiceAccounts and CA certificates of
//! namespaces, node Leases, the endpoints of Services, and the revision histories of workloads.
//!
//! The controllers would create these within seconds. But a StatefulSet or DaemonSet without its history
//! would replace every pod, because revision names are hashes of data that only the real controller had.

use std::sync::Arc;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::small_core_kinds::LeaseSpec;
use crate::api::well_known_constants::ANNOTATION_REVISION;
use crate::api::{
    ControllerRevision, DaemonSet, Deployment, EndpointSlice, Kind, Lease, Namespace, Node, Object,
    ObjectKey, ObjectMeta, OwnerReference, PersistentVolume, Pod, PodTemplateSpec, Resource,
    Service, ServiceAccount, StatefulSet, Str, Time, Uid, VolumeAttachment, well_known_constants,
};
use crate::controllers::attach_detach::{needs_volumes, new_attachment};
use crate::controllers::controller_revisions::{DesiredRevision, LABEL_REVISION, hash_label};
use crate::controllers::deployment::template_hash::is_equal_ignoring_hash;
use crate::controllers::endpoint_slice::changes_since_sync::SyncScope;
use crate::controllers::endpoint_slice::pods_to_endpoints::{desired_endpoints, has_pod_selector};
use crate::controllers::endpoint_slice::reconciler;
use crate::controllers::pods_by_pvc::claim_keys;
use crate::controllers::root_ca_publisher::{ROOT_CA, build_root_ca_config_map};
use crate::controllers::service_account::SYSTEM_ACCOUNTS;
use crate::kernel::{OrderedMap, OrderedSet, fnv};

/// The annotation that `kubectl rollout restart` sets on a template.
const RESTARTED_AT: Str = arcstr::literal!("kubectl.kubernetes.io/restartedAt");
/// The maximum number of endpoints per slice (the default of `--max-endpoints-per-slice`).
const MAX_ENDPOINTS: usize = 100;

/// Annotates old ReplicaSets so that they are not mistaken for the current one. Their templates can be
/// identical if the only difference was a restart or a field dropped during import.
///
/// Source: kubernetes/kubernetes:pkg/controller/deployment/util/deployment_util.go `FindNewReplicaSet`.
pub(super) fn distinguish_old_replica_sets(objects: &mut [Object]) {
    let deployments = objects.iter().filter_map(Deployment::of);
    let deployments: OrderedMap<Uid, Arc<Deployment>> =
        deployments.map(|deployment| (deployment.metadata.uid, deployment.clone())).collect();
    let revision = |meta: &ObjectMeta| meta.annotations.get(&ANNOTATION_REVISION).cloned();
    for object in objects {
        let Object::ReplicaSet(set) = object else { continue };
        let owner = set.metadata.controller().and_then(|owner| deployments.get(&owner.uid));
        let Some(owner) = owner else { continue };
        let (number, current) = (revision(&set.metadata), revision(&owner.metadata));
        let same_template = || is_equal_ignoring_hash(&owner.spec.template, &set.spec.template);
        if let Some(number) = number
            .filter(|number| current.is_some_and(|current| current != *number) && same_template())
        {
            let template = &mut Arc::make_mut(set).spec.template.metadata;
            template.annotations =
                template.annotations.with(RESTARTED_AT, format!("before {number}"));
        }
    }
}

/// Adds the missing objects that every cluster has but a dump omits, including those in `bootstrap`.
pub(super) fn add_implied_objects(objects: &mut Vec<Object>, bootstrap: Vec<Object>) {
    let mut implied = bootstrap;
    for object in &mut implied {
        object.prepare_for_create();
        object.complete();
    }
    let namespaces: OrderedSet<ObjectKey> = objects
        .iter()
        .chain(&implied)
        .filter_map(Namespace::of)
        .map(|namespace| namespace.metadata.key())
        .collect();
    for ObjectKey { name, .. } in namespaces {
        let metadata = ObjectMeta::named(name.clone(), DEFAULT_SERVICE_ACCOUNT);
        implied
            .extend([build_root_ca_config_map(&name).into(), ServiceAccount { metadata }.into()]);
        let system =
            if name == well_known_constants::NS_KUBE_SYSTEM { SYSTEM_ACCOUNTS } else { &[] };
        implied.extend(system.iter().map(|account| {
            ServiceAccount { metadata: ObjectMeta::named(name.clone(), *account) }.into()
        }));
    }
    for object in objects.iter_mut() {
        implied.extend(Node::of(object).map(|node| node_lease(node).into()));
        // The publisher would take the real cluster's certificate for an edit, and write at the start.
        if let Object::ConfigMap(map) = object
            && map.metadata.name == ROOT_CA
        {
            Arc::make_mut(map).data = build_root_ca_config_map(&map.metadata.namespace).data;
        }
    }
    implied.extend(infer_volume_attachments(objects).into_iter().map(Object::from));
    implied.extend(controller_revisions(objects).into_iter().map(Object::from));
    implied.extend(infer_endpoint_slices(objects).into_iter().map(Object::from));
    let existing: OrderedSet<(Kind, ObjectKey)> =
        objects.iter().map(|object| (object.kind(), object.key())).collect();
    implied.retain(|object| !existing.contains(&(object.kind(), object.key())));
    for object in &mut implied {
        let uid = stable_uid(object.kind(), &object.key());
        let meta = object.meta_mut();
        (meta.uid, meta.creation_timestamp) = (uid, Some(Time::default()));
    }
    objects.append(&mut implied);
}

/// Derives a UID from an object's kind and key.
pub(crate) fn stable_uid(kind: Kind, key: &ObjectKey) -> Uid {
    Uid::new(fnv::hash_64(&format!("{kind}/{key}")))
}

fn node_lease(node: &Node) -> Lease {
    let name = &node.metadata.name;
    let owner = OwnerReference {
        kind: Kind::Node,
        name: name.clone(),
        uid: node.metadata.uid,
        controller: false,
        block_owner_deletion: false,
    };
    let metadata = ObjectMeta {
        owner_references: vec![owner].into(),
        ..ObjectMeta::named(well_known_constants::NS_KUBE_NODE_LEASE, name.clone())
    };
    let spec = LeaseSpec {
        holder_identity: name.clone(),
        lease_duration_seconds: 40,
        renew_time: Some(Time::default()),
        ..LeaseSpec::default()
    };
    Lease { metadata, spec }
}

/// Creates a VolumeAttachment for each disk of a scheduled pod.
fn infer_volume_attachments(objects: &[Object]) -> Vec<VolumeAttachment> {
    let volumes = objects.iter().filter_map(PersistentVolume::of);
    let mut by_claim: OrderedMap<ObjectKey, &Arc<PersistentVolume>> = OrderedMap::new();
    for volume in volumes.filter(|volume| volume.attacher().is_some()) {
        by_claim.extend(volume.claim().map(|key| (key, volume)));
    }
    let mut created = OrderedMap::new();
    let pods = objects.iter().filter_map(Pod::of);
    for pod in pods.filter(|pod| !by_claim.is_empty() && needs_volumes(pod)) {
        let disks = claim_keys(pod).filter_map(|key| by_claim.get(&key));
        for (volume, attacher) in disks.filter_map(|volume| Some((volume, volume.attacher()?))) {
            let node = &pod.spec.node_name;
            let mut object = new_attachment(&volume.metadata.name, node, attacher);
            object.status.attached = true;
            created.insert(object.metadata.name.clone(), object);
        }
    }
    created.into_values().collect()
}

/// Creates EndpointSlices for the Services that have none.
fn infer_endpoint_slices(objects: &[Object]) -> Vec<EndpointSlice> {
    let nodes = objects.iter().filter_map(Node::of);
    let nodes: OrderedMap<&Str, &Arc<Node>> =
        nodes.map(|node| (&node.metadata.name, node)).collect();
    let mut pods: OrderedMap<&Str, Vec<&Arc<Pod>>> = OrderedMap::new();
    for pod in objects.iter().filter_map(Pod::of) {
        pods.entry(&pod.metadata.namespace).or_default().push(pod);
    }
    let listed = objects.iter().filter_map(EndpointSlice::of);
    let served: OrderedSet<Uid> =
        listed.filter_map(|slice| Some(slice.metadata.controller()?.uid)).collect();
    let mut created = Vec::new();
    for service in objects.iter().filter_map(Service::of) {
        let metadata = &service.metadata;
        if !has_pod_selector(service) || served.contains(&metadata.uid) {
            continue;
        }
        let selected = pods.get(&metadata.namespace).into_iter().flatten().copied();
        let selected =
            selected.filter(|pod| pod.metadata.labels.contains_all(&service.spec.selector));
        let desired = desired_endpoints(service, selected, |name| nodes.get(name).copied());
        let changes =
            reconciler::plan_slice_changes(service, &[], (desired, &SyncScope::All), MAX_ENDPOINTS);
        for (number, mut slice) in (0..).zip(changes.create) {
            let name = &metadata.name;
            let hash = fnv::hash_64(&format!("{}/{name}/{number}", metadata.namespace));
            slice.metadata.name = format!("{name}-{:05x}", hash & 0xf_ffff).into();
            created.push(slice);
        }
    }
    created
}

/// Creates ControllerRevisions for the StatefulSets and DaemonSets that have none.
fn controller_revisions(objects: &[Object]) -> Vec<ControllerRevision> {
    let listed = objects.iter().filter_map(ControllerRevision::of);
    let existing: OrderedSet<Uid> =
        listed.filter_map(|revision| Some(revision.metadata.controller()?.uid)).collect();
    let mut pods: OrderedMap<Uid, Vec<&Arc<Pod>>> = OrderedMap::new();
    for pod in objects.iter().filter_map(Pod::of) {
        if let Some(owner) = pod.metadata.controller() {
            pods.entry(owner.uid).or_default().push(pod);
        }
    }
    let mut created = Vec::new();
    for object in objects.iter().filter(|object| !existing.contains(&object.meta().uid)) {
        let meta = object.meta();
        let owned = pods.get(&meta.uid).map(Vec::as_slice).unwrap_or_default();
        // Treat a workload with no status as fully rolled out.
        let total = i32::try_from(owned.len()).unwrap_or(i32::MAX);
        if let Some(set) = StatefulSet::of(object) {
            let reported = Some(set.status.update_revision.clone()).filter(|name| !name.is_empty());
            let history = InferredHistory {
                owner: (Kind::StatefulSet, meta),
                template: &set.spec.template,
                pods: owned,
                current: reported.unwrap_or_else(|| current_revision_hash(owned, total)),
                name_prefix: "",
            };
            created.extend(history.build_revisions());
        } else if let Some(set) = DaemonSet::of(object) {
            let has_status = set.status.desired_number_scheduled > 0;
            let updated = if has_status { set.status.updated_number_scheduled } else { total };
            let history = InferredHistory {
                owner: (Kind::DaemonSet, meta),
                template: &set.spec.template,
                pods: owned,
                current: current_revision_hash(owned, updated),
                name_prefix: &format!("{}-", meta.name),
            };
            created.extend(history.build_revisions());
        }
    }
    created
}

/// Infers the current revision by choosing the hash whose pod count is closest to `updated`. In a tie, the
/// hash of the newest pod is used.
fn current_revision_hash(pods: &[&Arc<Pod>], updated: i32) -> Str {
    let mut counts: OrderedMap<&Str, (i32, Option<Time>)> = OrderedMap::new();
    for pod in pods {
        if let Some(hash) = pod.metadata.labels.get(&LABEL_REVISION) {
            let (count, youngest) = counts.entry(hash).or_default();
            *count += 1;
            *youngest = (*youngest).max(pod.metadata.creation_timestamp);
        }
    }
    let closeness = |(count, youngest): &(i32, Option<Time>)| (-(count - updated).abs(), *youngest);
    let found = counts.iter().filter(|_| updated > 0).max_by_key(|(_, stats)| closeness(stats));
    found.map(|(hash, _)| (*hash).clone()).unwrap_or_default()
}

/// The revision history of a workload, inferred from its pods.
struct InferredHistory<'a> {
    owner: (Kind, &'a ObjectMeta),
    template: &'a PodTemplateSpec,
    pods: &'a [&'a Arc<Pod>],
    /// The revision label of up-to-date pods, or empty if there are none.
    current: Str,
    /// The prefix that turns a revision label into a ControllerRevision name.
    name_prefix: &'a str,
}

impl InferredHistory<'_> {
    /// Builds one ControllerRevision for each distinct revision label on the pods. The current revision comes
    /// last.
    fn build_revisions(&self) -> Vec<ControllerRevision> {
        let outdated = self.pods.iter().filter_map(|pod| {
            let label = pod.metadata.labels.get(&LABEL_REVISION)?;
            (*label != self.current).then_some((label, *pod))
        });
        let old: OrderedMap<&Str, &Arc<Pod>> = outdated.collect();
        let mut created: Vec<ControllerRevision> = Vec::new();
        for (label, pod) in old {
            created.push(self.build_revision(label, &self.infer_old_template(pod), created.len()));
        }
        if !self.current.is_empty() {
            created.push(self.build_revision(&self.current, self.template, created.len()));
        }
        created
    }

    fn build_revision(
        &self,
        label: &Str,
        template: &PodTemplateSpec,
        index: usize,
    ) -> ControllerRevision {
        let mut revision = DesiredRevision::new(self.owner, template, None).object();
        let name = format!("{}{label}", self.name_prefix);
        let prefix = format!("{}-", self.owner.1.name);
        let hash = name.strip_prefix(&prefix).unwrap_or(&name);
        revision.metadata.labels = revision.metadata.labels.with(hash_label(self.owner.0), hash);
        revision.metadata.name = name.into();
        revision.revision = i64::try_from(index + 1).unwrap_or(i64::MAX);
        revision
    }

    /// Reconstructs an old pod's template from its images. If they are unchanged, assumes a rollout restart.
    fn infer_old_template(&self, pod: &Pod) -> PodTemplateSpec {
        let mut template = self.template.clone();
        for (index, current) in
            (template.spec.init_containers.len()..).zip(&*self.template.spec.containers)
        {
            let old = pod.spec.containers.iter().find(|old| old.name == current.name);
            if let Some(old) = old.filter(|old| old.image != current.image) {
                let container =
                    crate::api::Container { image: old.image.clone(), ..current.clone() };
                template.spec = template.spec.with_container(index, container).into();
            }
        }
        if template == *self.template {
            let annotations = &template.metadata.annotations;
            template.metadata.annotations = annotations.with(RESTARTED_AT, "before");
        }
        template
    }
}
