//! The next step of a rolling update: scales the new ReplicaSet up within `maxSurge`, then the old
//! ones down within `maxUnavailable`, unhealthy pods first.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/rolling.go.

use std::sync::Arc;

use crate::api::{Deployment, Pod, ReplicaSet};
use crate::kernel::StableSort as _;
use crate::wire::decision_reasons::{RolloutHold, RolloutLimit};

use super::super::controller_trait::ControllerView;
use super::super::replicaset::deletion_order::is_active;
use super::super::replicaset::status::is_available;
use super::proportional_scaling::ScaleOperation;
use super::replica_counts::{
    active_replica_sets, available_replica_count, compare_by_creation, max_surge, max_unavailable,
    new_rs_new_replicas, replica_count,
};

/// The maximum number of pods per ReplicaSet that are checked for availability. It bounds the cost of a large
/// rollout, which syncs several times for each pod.
const MAX_EXAMINED_PODS: usize = 256;

/// The next scale operations of the rollout, in order. Empty if the rollout must wait.
pub fn next_rollout_step(
    deployment: &Deployment,
    new_rs: &Arc<ReplicaSet>,
    old: &[Arc<ReplicaSet>],
) -> Vec<ScaleOperation> {
    let sets: Vec<Arc<ReplicaSet>> = old.iter().chain([new_rs]).cloned().collect();
    if let Some(resize) = reconcile_new_replica_set(deployment, &sets, new_rs) {
        return vec![resize];
    }
    reconcile_old_replica_sets(deployment, &sets, &active_replica_sets(old), new_rs)
}

/// What blocks a rollout for which [`next_rollout_step`] found no step. `None` if no old pod is left.
pub(super) fn hold(
    view: &ControllerView<'_>,
    deployment: &Deployment,
    new_rs: &Arc<ReplicaSet>,
    old: &[Arc<ReplicaSet>],
) -> Option<RolloutHold> {
    if replica_count(old) == 0 {
        return None;
    }
    let [surge, unavailable] = [max_surge(deployment), max_unavailable(deployment)]
        .map(|max| usize::try_from(max).unwrap_or(0));
    let limit = if new_rs.spec.replicas < deployment.spec.replicas {
        RolloutLimit::SurgeAndUnavailable(surge, unavailable)
    } else {
        RolloutLimit::Unavailable(unavailable)
    };
    let sets = [new_rs].into_iter().chain(old);
    let pods = sets.filter(|rs| rs.status.available_replicas < rs.spec.replicas).flat_map(|rs| {
        let pods = view.caches.controlled_by::<Pod>(rs.metadata.uid).take(MAX_EXAMINED_PODS);
        pods.filter(|pod| is_active(pod) && !is_available(pod, rs.spec.min_ready_seconds, view.now))
    });
    Some(RolloutHold::by_pods(limit, pods))
}

/// Scales the new ReplicaSet if needed.
pub fn reconcile_new_replica_set(
    deployment: &Deployment,
    sets: &[Arc<ReplicaSet>],
    new_rs: &ReplicaSet,
) -> Option<ScaleOperation> {
    let (have, want) = (new_rs.spec.replicas, deployment.spec.replicas);
    let size = if have > want { want } else { new_rs_new_replicas(deployment, sets, new_rs) };
    ScaleOperation::of(new_rs, size)
}

/// Scales down the active old ReplicaSets. One ReplicaSet may appear in several operations.
pub fn reconcile_old_replica_sets(
    deployment: &Deployment,
    sets: &[Arc<ReplicaSet>],
    old: &[Arc<ReplicaSet>],
    new_rs: &ReplicaSet,
) -> Vec<ScaleOperation> {
    if replica_count(old) == 0 {
        return Vec::new();
    }
    let min_available = deployment.spec.replicas - max_unavailable(deployment);
    // New pods that are not available yet may still fail, so keep one old pod for each of them.
    let new_unavailable = new_rs.spec.replicas - new_rs.status.available_replicas;
    let max_scaled_down = replica_count(sets) - min_available - new_unavailable;
    if max_scaled_down <= 0 {
        return Vec::new();
    }
    let CleanupPlan { mut steps, stale_status } = plan_cleanup(old, max_scaled_down);
    if stale_status {
        return steps;
    }
    let mut remaining: Vec<Arc<ReplicaSet>> = old.to_vec();
    for resize in &steps {
        resize.apply(&mut remaining);
    }
    let available = available_replica_count(old) + new_rs.status.available_replicas;
    steps.extend(scale_down_old_replica_sets(deployment, &remaining, available));
    steps
}

/// Removes up to `max_cleanup` unavailable pods from the old ReplicaSets, oldest first.
pub fn scale_down_unhealthy_replicas(
    old: &[Arc<ReplicaSet>],
    max_cleanup: i32,
) -> Vec<ScaleOperation> {
    plan_cleanup(old, max_cleanup).steps
}

/// The scale operations planned by [`scale_down_unhealthy_replicas`], and whether it is safe to scale down further.
struct CleanupPlan {
    steps: Vec<ScaleOperation>,
    /// A ReplicaSet reports more available pods than `spec.replicas`. Trusting that stale status would remove
    /// too many pods. Upstream calls this an "invalid request to scale down" and waits for the next status.
    stale_status: bool,
}

fn plan_cleanup(old: &[Arc<ReplicaSet>], max_cleanup: i32) -> CleanupPlan {
    let mut sorted: Vec<&Arc<ReplicaSet>> = old.iter().collect();
    sorted.stable_sort_by(|a, b| compare_by_creation(a, b));
    let mut remaining = max_cleanup;
    let mut steps = Vec::new();
    for rs in sorted.into_iter().filter(|rs| rs.spec.replicas > 0) {
        if remaining <= 0 {
            break;
        }
        let unhealthy = rs.spec.replicas - rs.status.available_replicas;
        if unhealthy < 0 {
            return CleanupPlan { steps, stale_status: true };
        }
        let count = remaining.min(unhealthy);
        remaining -= count;
        steps.extend(ScaleOperation::of(rs, rs.spec.replicas - count));
    }
    CleanupPlan { steps, stale_status: false }
}

/// Scales down the old ReplicaSets, oldest first, by the number of available pods above the minimum.
/// `available` covers all ReplicaSets.
pub fn scale_down_old_replica_sets(
    deployment: &Deployment,
    old: &[Arc<ReplicaSet>],
    available: i32,
) -> Vec<ScaleOperation> {
    let min_available = deployment.spec.replicas - max_unavailable(deployment);
    let mut sorted: Vec<&Arc<ReplicaSet>> = old.iter().collect();
    sorted.stable_sort_by(|a, b| compare_by_creation(a, b));
    let mut remaining = available - min_available;
    let mut steps = Vec::new();
    for rs in sorted {
        let count = remaining.min(rs.spec.replicas);
        if count > 0 {
            remaining -= count;
            steps.extend(ScaleOperation::of(rs, rs.spec.replicas - count));
        }
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::deployment::RollingUpdate;
    use crate::api::{IntOrString, Uid};

    fn replica_set(uid: u64, replicas: i32, available: i32) -> Arc<ReplicaSet> {
        let mut rs = ReplicaSet::default();
        rs.metadata.uid = Uid::new(uid);
        rs.metadata.name = format!("rs-{uid}").into();
        rs.spec.replicas = replicas;
        rs.status.available_replicas = available;
        Arc::new(rs)
    }

    #[test]
    fn stale_replica_set_status_blocks_further_scale_down() {
        let mut deployment = Deployment::default();
        deployment.spec.replicas = 10;
        let bounds =
            RollingUpdate { max_surge: IntOrString::Int(2), max_unavailable: IntOrString::Int(2) };
        deployment.spec.strategy.rolling_update = Some(bounds);
        // The old ReplicaSet was just scaled from 10 to 8 and still reports 10 available pods.
        let (old, new) = (replica_set(1, 8, 10), replica_set(2, 4, 4));
        let sets = [old.clone(), new.clone()];
        assert_eq!(
            reconcile_old_replica_sets(&deployment, &sets, std::slice::from_ref(&old), &new),
            []
        );
        let old = replica_set(1, 8, 8);
        let sets = [old.clone(), new.clone()];
        let steps =
            reconcile_old_replica_sets(&deployment, &sets, std::slice::from_ref(&old), &new);
        assert_eq!(steps.iter().map(|step| step.to).collect::<Vec<_>>(), [4]);
    }
}
