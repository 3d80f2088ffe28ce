//! Collects missing pods, and the evictions that a disruption budget blocks.

use crate::api::{Event, Kind, Object, PodPhase, prometheus_operator, well_known_constants};
use crate::controllers::prometheus_operator::{operator_container, set_of, stateful_set};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{BlockedDrain, ReplicaShortage};
use crate::dashboard::view_context::ViewContext;
use crate::narration::unfinished_drains::{DrainStatus, unfinished_drains};
use crate::observe::{Fact, FactKind};

/// The workload kinds whose pods are counted, in addition to standalone ReplicaSets.
const WORKLOAD_KINDS: [Kind; 3] = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];

/// The API server's error prefixes for an exhausted quota and for a pod that omits resources required by a
/// quota.
const QUOTA_ERROR_PREFIXES: [&str; 2] = ["exceeded quota: ", "failed quota: "];

/// The actual and desired pod counts of a workload.
fn replica_counts(cx: &ViewContext<'_>, object: &Object) -> Option<[u64; 2]> {
    let desired =
        object.progress().map(|progress| progress.wanted).or_else(|| object.replicas())?;
    let actual = cx.seen.model.count_pods_of(object, |phase, _| {
        !matches!(phase, PodPhase::Succeeded | PodPhase::Failed)
    })?;
    Some([actual, u64::try_from(desired).unwrap_or(0)])
}

/// The non-system workloads, with their actual and desired pod counts.
pub(super) fn workloads_with_replica_counts<'s>(
    cx: &ViewContext<'s>,
) -> impl Iterator<Item = (&'s Object, [u64; 2])> + use<'s> {
    let cx = *cx;
    let model = &cx.seen.model;
    let standalone = model.backlog().bare_sets().filter_map(|key| model.get(Kind::ReplicaSet, key));
    let objects = WORKLOAD_KINDS.iter().flat_map(|kind| model.all(*kind)).chain(standalone);
    let top_level = objects.filter(|object| {
        let meta = object.meta();
        meta.namespace != well_known_constants::NS_KUBE_SYSTEM
            && meta.controller().is_none()
            && !meta.is_terminating()
    });
    top_level.filter_map(move |object| Some((object, replica_counts(&cx, object)?)))
}

/// Counts the desired pods that do not exist, excluding system pods.
pub(super) fn count_missing_pods(cx: &ViewContext<'_>) -> usize {
    let missing: u64 = workloads_with_replica_counts(cx)
        .map(|(_, [actual, desired])| desired.saturating_sub(actual))
        .sum();
    usize::try_from(missing + count_awaiting_operator(cx)).unwrap_or(usize::MAX)
}

/// Counts the replicas that custom resources specify but the operator has not requested yet.
fn count_awaiting_operator(cx: &ViewContext<'_>) -> u64 {
    let model = &cx.seen.model;
    let pending = |object: &Object| {
        let operator = model.all(Kind::Deployment).find_map(operator_container)?;
        let desired = stateful_set(object, operator)?.spec.replicas;
        let created = model.get(Kind::StatefulSet, &set_of(object)).and_then(Object::replicas);
        u64::try_from(desired - created.unwrap_or(0)).ok()
    };
    prometheus_operator::KINDS.iter().flat_map(|kind| model.all(*kind)).filter_map(pending).sum()
}

/// Finds a workload that is short of pods because their creation is rejected.
pub(super) fn find_rejected_creation(cx: &ViewContext<'_>) -> Option<ReplicaShortage> {
    let model = &cx.seen.model;
    let failures = model.of::<Event>().filter(|event| event.reason == "FailedCreate");
    failures.into_iter().find_map(|event| {
        let involved = &event.involved_object;
        let creator = model.get(involved.kind, &involved.key())?;
        let [actual, desired] = replica_counts(cx, creator)?;
        let owner = creator.meta().controller();
        let name = owner.map_or(&creator.meta().name, |owner| &owner.name);
        let is_event = |fact: &Fact| {
            matches!(&fact.what, FactKind::Changed(change) if change.kind == Kind::Event && change.key.name == event.metadata.name)
        };
        let target = || super::recent_events::find_newest_fact(cx, is_event).unwrap_or(Target::Object(involved.kind, involved.key()));
        let detail = QUOTA_ERROR_PREFIXES.iter().find_map(|prefix| Some(event.message.split_once(prefix)?.1));
        let quota = detail.and_then(|rest| rest.split([',', ':']).next()).map(str::to_owned);
        (actual < desired).then(|| ReplicaShortage { target: target(), name: name.to_string(), have: actual, wanted: desired, quota })
    })
}

/// Finds a drain that a PodDisruptionBudget blocks.
pub(super) fn find_blocked_drain(cx: &ViewContext<'_>) -> Option<BlockedDrain> {
    // Skip the history scan if there is no budget.
    if cx.seen.model.count(Kind::PodDisruptionBudget) == 0 {
        return None;
    }
    unfinished_drains(cx.seen).into_iter().find_map(|drain| match drain.why {
        DrainStatus::Held(budget) => Some(BlockedDrain { node: drain.node, budget }),
        DrainStatus::Waits | DrainStatus::Failed(_) => None,
    })
}
