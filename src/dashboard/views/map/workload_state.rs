//! Collects the state of Deployment rollouts and of the autoscaler.

use crate::api::Deployment;
use crate::api::HorizontalPodAutoscaler;
use crate::api::Kind;
use crate::api::ObjectKey;
use crate::api::ReplicaSet;
use crate::api::Resource as _;
use crate::api::Str;
use crate::api::well_known_constants;
use crate::dashboard::picture::{Rollout, Scaler};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::shown;
use crate::kernel::OrderedMap;

use super::pod_states::Versions;

/// The ReplicaSets with pods of each Deployment that has several, the oldest revision first.
pub(super) type Sets<'a> = OrderedMap<ObjectKey, Vec<(u64, &'a ReplicaSet)>>;

/// The Deployments that are between versions.
pub(super) fn sets<'a>(scene: &Scene<'a>, crowded: bool) -> Sets<'a> {
    let model = &scene.seen.model;
    let of = |(owner, names): (&ObjectKey, &[Str])| {
        let set = |name: &Str| {
            let key = ObjectKey::new(owner.namespace.clone(), name.clone());
            let set = model.get(Kind::ReplicaSet, &key).and_then(ReplicaSet::of)?;
            let revision = set.metadata.annotations.get(&well_known_constants::ANNOTATION_REVISION);
            Some((revision.and_then(|text| text.parse().ok()).unwrap_or(0), &**set))
        };
        let mut sets: Vec<(u64, &ReplicaSet)> = names.iter().filter_map(set).collect();
        sets.sort_by_key(|(revision, set)| (*revision, &set.metadata.name));
        (sets.len() > 1).then(|| (owner.clone(), sets))
    };
    // Among very many machines no pod is drawn with its version: the one that is told of is enough.
    let most = if crowded { 1 } else { usize::MAX };
    model.backlog().rolling().filter_map(of).take(most).collect()
}

/// The versions of all Deployments that have pods of two.
pub(super) fn versions(sets: &Sets<'_>) -> Versions {
    let mut versions = Versions::new();
    for sets in sets.values() {
        let tags: Vec<String> = sets.iter().map(|(_, set)| tag(set)).collect();
        // Where the image is the same, the revision tells them apart.
        let told = tags.windows(2).all(|pair| pair[0] != pair[1]);
        let newest = sets.len() - 1;
        for (place, ((revision, set), tag)) in sets.iter().zip(tags).enumerate() {
            let tag = if told { tag } else { format!("r{revision}") };
            versions.insert(set.metadata.key(), (tag, place == newest));
        }
    }
    versions
}

/// The tag of a ReplicaSet's first image.
fn tag(set: &ReplicaSet) -> String {
    let containers = &set.spec.template.spec.containers;
    let image = containers.first().map(|container| container.image.as_str()).unwrap_or_default();
    let name = image.rsplit('/').next().unwrap_or(image);
    name.split_once(':').map_or("latest", |(_, tag)| tag).to_owned()
}

/// The first Deployment that is between two versions.
pub(super) fn rollout(scene: &Scene<'_>, sets: &Sets<'_>, versions: &Versions) -> Option<Rollout> {
    let (key, sets) = sets.first_key_value()?;
    let count = |number: i32| usize::try_from(number).unwrap_or(0);
    let (old, new) = (&sets[sets.len() - 2].1, &sets[sets.len() - 1].1);
    let version = |set: &ReplicaSet| {
        versions.get(&set.metadata.key()).map(|(version, _)| version.clone()).unwrap_or_default()
    };
    let deployment = scene.seen.model.get(Kind::Deployment, key);
    let deployment = deployment.and_then(Deployment::of);
    Some(Rollout {
        name: shown(key),
        versions: [version(old), version(new)],
        ready: [count(old.status.ready_replicas), count(new.status.ready_replicas)],
        coming: count(new.status.replicas - new.status.ready_replicas),
        wanted: deployment.map_or(0, |it| count(it.spec.replicas)),
    })
}

/// The autoscaler that matters: of what cannot keep up, else one that wants another number.
pub(super) fn scaler(scene: &Scene<'_>, full: Option<&str>) -> Option<Scaler> {
    let now = scene.run.now();
    let all = scene.seen.model.of::<HorizontalPodAutoscaler>();
    let found = all.max_by_key(|one| {
        let wants = one.status.current_replicas != one.status.desired_replicas;
        (full == Some(one.spec.scale_target_ref.name.as_str()), wants)
    })?;
    let status = &found.status;
    Some(Scaler {
        name: found.spec.scale_target_ref.name.to_string(),
        pods: [status.current_replicas, status.desired_replicas],
        next: scene.run.sim().world().next_scaling(now).map(|at| at.since(now)),
    })
}
