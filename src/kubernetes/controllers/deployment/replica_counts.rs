//! Rollout helpers: rolling update bounds, sums and orderings of ReplicaSets, and their
//! annotations.
//!
//! These functions take plain values, so that the conformance cases can call them directly.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/util/deployment_util.go and
//! pkg/controller/controller_utils.go.

use std::cmp::{Ordering, Reverse};
use std::sync::Arc;

use crate::api::deployment::{RollingUpdate, StrategyType};
use crate::api::{Deployment, IntOrString, ReplicaSet, Str};

/// The annotation that records the Deployment's replica count when it last scaled this ReplicaSet.
pub const ANNOTATION_DESIRED_REPLICAS: Str =
    arcstr::literal!("deployment.kubernetes.io/desired-replicas");
/// The annotation that records the Deployment's replica count plus `maxSurge` when it last scaled this
/// ReplicaSet.
pub const ANNOTATION_MAX_REPLICAS: Str = arcstr::literal!("deployment.kubernetes.io/max-replicas");

/// Resolves the two bounds of a rolling update for `desired` replicas: `(surge, unavailable)`.
///
/// `maxSurge` rounds up and `maxUnavailable` down. If both are zero, `maxUnavailable` becomes 1 so that the
/// rollout can progress.
///
/// Errors: a string is not a valid percentage.
pub fn resolve_surge_and_unavailable(
    max_surge: Option<&IntOrString>,
    max_unavailable: Option<&IntOrString>,
    desired: i32,
) -> Result<(i32, i32), String> {
    let scaled = |bound: Option<&IntOrString>, round_up| {
        bound.map_or(Ok(0), |b| b.scaled(desired, round_up))
    };
    let surge = scaled(max_surge, true)?;
    let unavailable = scaled(max_unavailable, false)?;
    let stuck = surge == 0 && unavailable == 0;
    Ok((surge, if stuck { 1 } else { unavailable }))
}

/// Returns the Deployment's `maxSurge` and `maxUnavailable` as pod counts. Errors are treated as zero,
/// because validation already rejects invalid percentages.
fn rolling_update_bounds(deployment: &Deployment) -> (i32, i32) {
    let defaults = RollingUpdate::default();
    let bounds = deployment.spec.strategy.rolling_update.as_ref().unwrap_or(&defaults);
    let (surge, unavailable) = (Some(&bounds.max_surge), Some(&bounds.max_unavailable));
    resolve_surge_and_unavailable(surge, unavailable, deployment.spec.replicas).unwrap_or((0, 0))
}

pub fn is_rolling_update(deployment: &Deployment) -> bool {
    deployment.spec.strategy.kind == StrategyType::RollingUpdate
}

/// The number of pods allowed above the replica count during a rollout.
pub fn max_surge(deployment: &Deployment) -> i32 {
    if is_rolling_update(deployment) { rolling_update_bounds(deployment).0 } else { 0 }
}

/// The number of pods that may be unavailable during a rollout, capped at the replica count.
pub fn max_unavailable(deployment: &Deployment) -> i32 {
    if !is_rolling_update(deployment) || deployment.spec.replicas == 0 {
        return 0;
    }
    rolling_update_bounds(deployment).1.min(deployment.spec.replicas)
}

/// The minimum number of available pods during a rollout.
pub fn min_available(deployment: &Deployment) -> i32 {
    if !is_rolling_update(deployment) {
        return 0;
    }
    deployment.spec.replicas - max_unavailable(deployment)
}

/// The replica count plus `maxSurge`.
pub fn max_replicas(deployment: &Deployment) -> i32 {
    deployment.spec.replicas.saturating_add(max_surge(deployment))
}

/// Returns the replica count currently allowed for the new ReplicaSet. `sets` must include the new
/// ReplicaSet.
pub fn new_rs_new_replicas(
    deployment: &Deployment,
    sets: &[Arc<ReplicaSet>],
    new_rs: &ReplicaSet,
) -> i32 {
    if !is_rolling_update(deployment) {
        return deployment.spec.replicas;
    }
    let headroom = max_replicas(deployment).saturating_sub(replica_count(sets));
    if headroom <= 0 {
        return new_rs.spec.replicas;
    }
    new_rs.spec.replicas + headroom.min(deployment.spec.replicas - new_rs.spec.replicas)
}

/// The sum of `spec.replicas`.
pub fn replica_count(sets: &[Arc<ReplicaSet>]) -> i32 {
    sum_by(sets, |rs| rs.spec.replicas)
}

/// The sum of `status.replicas`.
pub fn actual_replica_count(sets: &[Arc<ReplicaSet>]) -> i32 {
    sum_by(sets, |rs| rs.status.replicas)
}

pub fn ready_replica_count(sets: &[Arc<ReplicaSet>]) -> i32 {
    sum_by(sets, |rs| rs.status.ready_replicas)
}

pub fn available_replica_count(sets: &[Arc<ReplicaSet>]) -> i32 {
    sum_by(sets, |rs| rs.status.available_replicas)
}

fn sum_by(sets: &[Arc<ReplicaSet>], count: impl Fn(&ReplicaSet) -> i32) -> i32 {
    sets.iter().fold(0, |sum: i32, rs| sum.saturating_add(count(rs)))
}

/// The ReplicaSets with a nonzero replica count.
pub fn active_replica_sets(sets: &[Arc<ReplicaSet>]) -> Vec<Arc<ReplicaSet>> {
    sets.iter().filter(|rs| rs.spec.replicas > 0).cloned().collect()
}

/// Orders ReplicaSets from oldest to newest, breaking ties by name.
pub fn compare_by_creation(a: &ReplicaSet, b: &ReplicaSet) -> Ordering {
    let created = |rs: &ReplicaSet| rs.metadata.creation_timestamp;
    created(a).cmp(&created(b)).then_with(|| a.metadata.name.cmp(&b.metadata.name))
}

/// Orders ReplicaSets from largest to smallest. In a tie, the older one comes first.
pub fn compare_by_size_then_oldest(a: &ReplicaSet, b: &ReplicaSet) -> Ordering {
    Reverse(a.spec.replicas).cmp(&Reverse(b.spec.replicas)).then_with(|| compare_by_creation(a, b))
}

/// Orders ReplicaSets from largest to smallest. In a tie, the newer one comes first.
pub fn compare_by_size_then_newest(a: &ReplicaSet, b: &ReplicaSet) -> Ordering {
    Reverse(a.spec.replicas).cmp(&Reverse(b.spec.replicas)).then_with(|| compare_by_creation(b, a))
}

/// Parses the `desired-replicas` and `max-replicas` annotations.
pub fn parse_replicas_annotations(rs: &ReplicaSet) -> (Option<i32>, Option<i32>) {
    let read = |key: &str| rs.metadata.annotations.get(key).and_then(|text| text.parse().ok());
    (read(&ANNOTATION_DESIRED_REPLICAS), read(&ANNOTATION_MAX_REPLICAS))
}

pub fn replicas_annotations_need_update(rs: &ReplicaSet, desired: i32, max: i32) -> bool {
    parse_replicas_annotations(rs) != (Some(desired), Some(max))
}

/// Sets both annotations and returns whether they changed.
pub fn set_replicas_annotations(rs: &mut ReplicaSet, desired: i32, max: i32) -> bool {
    let changed = replicas_annotations_need_update(rs, desired, max);
    if changed {
        rs.metadata.annotations = rs
            .metadata
            .annotations
            .with(ANNOTATION_DESIRED_REPLICAS, desired.to_string())
            .with(ANNOTATION_MAX_REPLICAS, max.to_string());
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn max_unavailable_is_one_when_both_bounds_are_zero() {
        assert_eq!(resolve_surge_and_unavailable(None, None, 4), Ok((0, 1)));
        let tenth = IntOrString::String("10%".into());
        assert_eq!(resolve_surge_and_unavailable(None, Some(&tenth), 4), Ok((0, 1)));
        assert_eq!(resolve_surge_and_unavailable(Some(&tenth), Some(&tenth), 4), Ok((1, 0)));
    }

    #[test]
    fn max_unavailable_is_capped_at_the_replica_count() {
        let mut deployment = Deployment::default();
        deployment.spec.replicas = 3;
        let bounds =
            RollingUpdate { max_surge: IntOrString::Int(0), max_unavailable: IntOrString::Int(9) };
        deployment.spec.strategy.rolling_update = Some(bounds);
        assert_eq!((max_unavailable(&deployment), min_available(&deployment)), (3, 0));
        deployment.spec.strategy.kind = StrategyType::Recreate;
        assert_eq!((max_unavailable(&deployment), max_surge(&deployment)), (0, 0));
    }
}
