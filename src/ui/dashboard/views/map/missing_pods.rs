//! Collects missing pods, and the evictions that a disruption budget blocks.

use crate::api::{Kind, Object, PodPhase, prometheus_operator, well_known_constants};
use crate::controllers::prometheus_operator::{operator_container, stateful_set, stateful_set_key};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{BlockedDrain, ReplicaShortage};
use crate::dashboard::view_context::ViewContext;
use crate::narration::explanation::{Condition, Finding};

/// The workload kinds whose pods are counted, in addition to standalone ReplicaSets.
const WORKLOAD_KINDS: [Kind; 3] = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];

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
        let created =
            model.get(Kind::StatefulSet, &stateful_set_key(object)).and_then(Object::replicas);
        u64::try_from(desired - created.unwrap_or(0)).ok()
    };
    prometheus_operator::KINDS.iter().flat_map(|kind| model.all(*kind)).filter_map(pending).sum()
}

/// The pod counts of the workload whose pods the API server rejects, according to a finding.
pub(super) fn replica_shortage(cx: &ViewContext<'_>, finding: &Finding) -> Option<ReplicaShortage> {
    let (kind, key) =
        finding.object.as_ref().filter(|_| finding.condition == Condition::CreationRejected)?;
    let workload = cx.seen.model.get(*kind, key)?;
    let [all, wanted] = replica_counts(cx, workload)?;
    // During a rollout the total may already be reached, so count only the pods with the new template.
    let updated = workload.progress().and_then(|progress| u64::try_from(progress.updated).ok());
    let have = updated.filter(|_| all >= wanted).unwrap_or(all);
    let mut causes = finding.reasons.iter().filter_map(|reason| reason.object.as_ref());
    let quota = causes.find(|(kind, _)| *kind == Kind::ResourceQuota);
    Some(ReplicaShortage {
        target: Target::Object(*kind, key.clone()),
        name: key.name.to_string(),
        have,
        wanted,
        quota: quota.map(|(_, key)| key.name.to_string()),
    })
}

pub(super) fn blocked_drain(finding: &Finding) -> Option<BlockedDrain> {
    let Condition::DrainBlocked(budget) = &finding.condition else { return None };
    Some(BlockedDrain { node: finding.object.as_ref()?.1.name.clone(), budget: budget.clone() })
}
