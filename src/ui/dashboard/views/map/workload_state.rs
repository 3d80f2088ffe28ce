//! Collects the state of Deployment rollouts and of the autoscaler.

use crate::api::{
    Deployment, HorizontalPodAutoscaler, Kind, Object, ObjectKey, ObjectMeta, ReplicaSet,
    Resource as _, Str, well_known_constants,
};
use crate::dashboard::picture::{AutoscalerView, RolloutView};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::{OrderedMap, StableSort as _};
use crate::narration::autoscaling::scale_target;

use super::pod_states::VersionLabels;

/// The ReplicaSets of each Deployment whose rollout is not complete, oldest revision first.
pub(super) type RollingReplicaSets<'a> = OrderedMap<ObjectKey, Vec<(u64, &'a ReplicaSet)>>;

pub(super) fn rolling_replica_sets<'a>(
    cx: &ViewContext<'a>,
    is_large: bool,
) -> RollingReplicaSets<'a> {
    let model = &cx.seen.model;
    let sorted_sets = |(owner, names): (&ObjectKey, &[Str])| {
        let set = |name: &Str| {
            let key = ObjectKey::new(owner.namespace.clone(), name.clone());
            let set = model.get(Kind::ReplicaSet, &key).and_then(ReplicaSet::of)?;
            Some((revision(&set.metadata), &**set))
        };
        let mut sets: Vec<(u64, &ReplicaSet)> = names.iter().filter_map(set).collect();
        sets.stable_sort_by_key(|(revision, set)| (*revision, &set.metadata.name));
        (sets.len() > 1).then(|| (owner.clone(), sets))
    };
    // Large clusters do not draw pod versions, so only the rollout in the headline is needed.
    let max = if is_large { 1 } else { usize::MAX };
    let mut all: RollingReplicaSets<'a> =
        model.backlog().rolling().filter_map(sorted_sets).take(max).collect();
    let unfinished =
        model.of::<Deployment>().filter_map(|deployment| last_two_sets(cx, deployment));
    for (key, sets) in unfinished.take(max - all.len()) {
        all.entry(key).or_insert(sets);
    }
    all
}

fn revision(meta: &ObjectMeta) -> u64 {
    let text = meta.annotations.get(&well_known_constants::ANNOTATION_REVISION);
    text.and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// The previous and the current ReplicaSet of a Deployment whose new pods are not all available yet. The
/// previous one may be empty long before the rollout completes, for example if a new pod is on a failed node.
fn last_two_sets<'a>(
    cx: &ViewContext<'a>,
    deployment: &'a Deployment,
) -> Option<(ObjectKey, Vec<(u64, &'a ReplicaSet)>)> {
    let (meta, status) = (&deployment.metadata, &deployment.status);
    let is_unfinished = status.available_replicas < deployment.spec.replicas
        && revision(meta) > 1
        && status.conditions.get("Progressing")?.reason != "NewReplicaSetAvailable";
    if !is_unfinished {
        return None;
    }
    let named =
        cx.seen.model.objects_with_name_prefix(Kind::ReplicaSet, (&meta.namespace, &meta.name));
    let owned = (named.filter_map(ReplicaSet::of))
        .filter(|set| set.metadata.controller().is_some_and(|owner| owner.uid == meta.uid));
    let mut sets: Vec<(u64, &ReplicaSet)> =
        owned.map(|set| (revision(&set.metadata), &**set)).collect();
    sets.stable_sort_by_key(|(revision, _)| *revision);
    Some((meta.key(), sets.split_off(sets.len().checked_sub(2)?)))
}

/// The version label of each ReplicaSet that is part of a rollout.
pub(super) fn version_labels(sets: &RollingReplicaSets<'_>) -> VersionLabels {
    let mut versions = VersionLabels::new();
    for sets in sets.values() {
        let tags: Vec<String> = sets.iter().map(|(_, set)| image_tag(set)).collect();
        // Use the revision if the image tags are equal.
        let tags_differ = tags.windows(2).all(|pair| pair[0] != pair[1]);
        let newest = sets.len() - 1;
        for (index, ((revision, set), tag)) in sets.iter().zip(tags).enumerate() {
            let tag = if tags_differ { tag } else { format!("r{revision}") };
            versions.insert(set.metadata.key(), (tag, index == newest));
        }
    }
    versions
}

/// The tag of a ReplicaSet's first image.
fn image_tag(set: &ReplicaSet) -> String {
    let containers = &set.spec.template.spec.containers;
    let image = containers.first().map(|container| container.image.as_str()).unwrap_or_default();
    let name = image.rsplit('/').next().unwrap_or(image);
    name.split_once(':').map_or("latest", |(_, tag)| tag).to_owned()
}

pub(super) fn first_rollout(
    cx: &ViewContext<'_>,
    sets: &RollingReplicaSets<'_>,
    versions: &VersionLabels,
) -> Option<RolloutView> {
    let (key, sets) = sets.first_key_value()?;
    let count = |number: i32| usize::try_from(number).unwrap_or(0);
    let (old, new) = (&sets[sets.len() - 2].1, &sets[sets.len() - 1].1);
    let version = |set: &ReplicaSet| {
        versions.get(&set.metadata.key()).map(|(version, _)| version.clone()).unwrap_or_default()
    };
    let deployment = cx.seen.model.get(Kind::Deployment, key);
    let deployment = deployment.and_then(Deployment::of);
    Some(RolloutView {
        name: display_key(key),
        versions: [version(old), version(new)],
        ready: [count(old.status.ready_replicas), count(new.status.ready_replicas)],
        coming: count(new.status.replicas - new.status.ready_replicas),
        wanted: deployment.map_or(0, |deployment| count(deployment.spec.replicas)),
    })
}

/// An autoscaler that is not active leaves its workload as it is. Its `desiredReplicas` is then 0 or outdated.
fn current_and_desired_replicas(cx: &ViewContext<'_>, hpa: &HorizontalPodAutoscaler) -> [i32; 2] {
    let status = &hpa.status;
    if status.conditions.is_true("ScalingActive") {
        return [status.current_replicas, status.desired_replicas];
    }
    let (kind, key) = scale_target(hpa);
    let replicas = cx.seen.model.get(kind, &key).and_then(Object::replicas);
    [replicas.unwrap_or(status.current_replicas); 2]
}

/// Returns the autoscaler of the overloaded workload. Falls back to an autoscaler that is currently scaling.
pub(super) fn find_relevant_autoscaler(
    cx: &ViewContext<'_>,
    overloaded: Option<&str>,
) -> Option<AutoscalerView> {
    let now = cx.run.now();
    let autoscalers = cx.seen.model.of::<HorizontalPodAutoscaler>();
    let found = autoscalers.max_by_key(|hpa| {
        let [current, desired] = current_and_desired_replicas(cx, hpa);
        let is_scaling = current != desired;
        (overloaded == Some(hpa.spec.scale_target_ref.name.as_str()), is_scaling)
    })?;
    Some(AutoscalerView {
        name: found.spec.scale_target_ref.name.to_string(),
        pods: current_and_desired_replicas(cx, found),
        next: cx.run.sim().world().next_scaling(now).map(|at| at.since(now)),
    })
}
