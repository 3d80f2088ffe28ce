//! Proposes higher limits for a ResourceQuota that rejects an object.

use crate::api::quota_usage::QuotaViolation;
use crate::api::well_known_constants::REPLICA_FAILURE;
use crate::api::{
    Kind, LimitRange, Object, ObjectKey, Quantity, Resource as _, ResourceQuota, Time,
};
use crate::ask::survey::WorkloadId;
use crate::runner::Run;
use crate::wire::decision_reasons::{AdmissionDenial, DecisionReason};

use super::ProposedRemedy;

/// Raises each exceeded limit, so that `count` more objects like the rejected one are admitted.
fn raise_limits(
    quota: &ObjectKey,
    violation: &QuotaViolation,
    count: usize,
) -> Vec<ProposedRemedy> {
    let QuotaViolation::Exceeded { requested, used, .. } = violation else { return Vec::new() };
    let raise = |(requested, used): (&str, &str)| {
        let (resource, request) = requested.split_once('=')?;
        let (request, used): (Quantity, Quantity) =
            (request.parse().ok()?, used.split_once('=')?.1.parse().ok()?);
        let hard = (0..count.max(1)).fold(used, |sum, _| sum.plus(request));
        Some(ProposedRemedy::Quota { key: quota.clone(), resource: resource.to_owned(), hard })
    };
    requested.split(',').zip(used.split(',')).filter_map(raise).collect()
}

/// Makes room for `count` more pods of a workload, if a quota rejected the last one.
pub(crate) fn propose_quota_for_pods(
    run: &Run,
    (kind, key): &WorkloadId,
    count: usize,
) -> Vec<ProposedRemedy> {
    let Some(observation) = run.seen() else { return Vec::new() };
    let Some(workload) = observation.model.get(*kind, key) else { return Vec::new() };
    let is_creating = |object: &&Object| {
        let failure = object.conditions().and_then(|conditions| conditions.get(&REPLICA_FAILURE));
        object.meta().controller().is_some_and(|owner| owner.uid == workload.meta().uid)
            && (object.kind() == Kind::Job || failure.is_some())
    };
    let creators = [Kind::ReplicaSet, Kind::Job]
        .into_iter()
        .flat_map(|kind| observation.model.in_namespace(kind, &key.namespace))
        .filter(is_creating);
    let rejections = creators.chain([workload]).filter_map(|creator| {
        observation.reasons.about(creator.kind(), &creator.key()).find_map(|(at, reason)| {
            let DecisionReason::PodRejection(denial) = reason else { return None };
            Some((at, denial.as_deref()))
        })
    });
    let latest = rejections.max_by_key(|(at, _)| *at).and_then(|(_, denial)| denial);
    let Some(AdmissionDenial::Quota(name, violation)) = latest else { return Vec::new() };
    raise_limits(&ObjectKey::new(key.namespace.clone(), name.clone()), violation, count)
}

/// Makes room for an object of a manifest in every quota that rejects it now.
pub(crate) fn propose_quota_for_object(run: &Run, mut object: Object) -> Vec<ProposedRemedy> {
    let Some(observation) = run.seen() else { return Vec::new() };
    let (model, key) = (&observation.model, object.key());
    // Admission applies the defaults of a LimitRange before it charges the quotas.
    if let Object::Pod(pod) = &mut object {
        let ranges = model.in_namespace(Kind::LimitRange, &key.namespace);
        ranges.filter_map(LimitRange::of).for_each(|range| range.complete_pod(pod));
    }
    let stored = model.get(object.kind(), &key);
    let quotas = model.in_namespace(Kind::ResourceQuota, &key.namespace);
    let increases = quotas.filter_map(ResourceQuota::of).filter_map(|quota| {
        let violation = quota.try_charge(&object, stored, Time(run.now())).err()?;
        Some(raise_limits(&quota.metadata.key(), &violation, 1))
    });
    increases.flatten().collect()
}
