//! The next step of a rolling update: scales the new ReplicaSet up within `maxSurge`, then the old
//! ones down within `maxUnavailable`, unhealthy pods first.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/rolling.go.

use std::sync::Arc;

use crate::api::{Deployment, ReplicaSet};

use super::proportional_scaling::Resize;
use super::replica_counts::{
    active, available_replica_count, by_creation, max_unavailable, new_rs_new_replicas,
    replica_count,
};

/// One step of the rollout: the sizes to change, in this order; none when it has to wait.
#[must_use]
pub fn step(
    deployment: &Deployment,
    new_rs: &Arc<ReplicaSet>,
    old: &[Arc<ReplicaSet>],
) -> Vec<Resize> {
    let all: Vec<Arc<ReplicaSet>> = old.iter().chain([new_rs]).cloned().collect();
    if let Some(resize) = reconcile_new(deployment, &all, new_rs) {
        return vec![resize];
    }
    reconcile_old(deployment, &all, &active(old), new_rs)
}

/// The new ReplicaSet's next size, when it is another one.
#[must_use]
pub fn reconcile_new(
    deployment: &Deployment,
    all: &[Arc<ReplicaSet>],
    new_rs: &ReplicaSet,
) -> Option<Resize> {
    let (have, want) = (new_rs.spec.replicas, deployment.spec.replicas);
    let size = if have > want { want } else { new_rs_new_replicas(deployment, all, new_rs) };
    Resize::of(new_rs, size)
}

/// The old ReplicaSets' next sizes (`old`: those with pods). Several steps may name one set.
#[must_use]
pub fn reconcile_old(
    deployment: &Deployment,
    all: &[Arc<ReplicaSet>],
    old: &[Arc<ReplicaSet>],
    new_rs: &ReplicaSet,
) -> Vec<Resize> {
    if replica_count(old) == 0 {
        return Vec::new();
    }
    let min_available = deployment.spec.replicas - max_unavailable(deployment);
    // New pods that are not available yet may still fail, so old ones must stand in for them.
    let new_unavailable = new_rs.spec.replicas - new_rs.status.available_replicas;
    let max_scaled_down = replica_count(all) - min_available - new_unavailable;
    if max_scaled_down <= 0 {
        return Vec::new();
    }
    let Cleanup { mut steps, outdated } = cleanup(old, max_scaled_down);
    if outdated {
        return steps;
    }
    let mut left: Vec<Arc<ReplicaSet>> = old.to_vec();
    for resize in &steps {
        resize.apply(&mut left);
    }
    let available = available_replica_count(old) + new_rs.status.available_replicas;
    steps.extend(scale_down_old(deployment, &left, available));
    steps
}

/// Takes pods that are not available anyway from the old ReplicaSets, the oldest set first, at
/// most `max_cleanup` of them: they do nobody any good.
#[must_use]
pub fn cleanup_unhealthy(old: &[Arc<ReplicaSet>], max_cleanup: i32) -> Vec<Resize> {
    cleanup(old, max_cleanup).steps
}

/// What [`cleanup_unhealthy`] does, and whether it may be built upon.
struct Cleanup {
    steps: Vec<Resize>,
    /// A ReplicaSet reports more available pods than it should have: its status is older than its
    /// size. Whoever trusts it counts pods that are going already, and takes too many. Upstream
    /// calls that an "invalid request to scale down" and waits for the next status.
    outdated: bool,
}

fn cleanup(old: &[Arc<ReplicaSet>], max_cleanup: i32) -> Cleanup {
    let mut sorted: Vec<&Arc<ReplicaSet>> = old.iter().collect();
    sorted.sort_by(|a, b| by_creation(a, b));
    let mut left = max_cleanup;
    let mut steps = Vec::new();
    for rs in sorted.into_iter().filter(|rs| rs.spec.replicas > 0) {
        if left <= 0 {
            break;
        }
        let unhealthy = rs.spec.replicas - rs.status.available_replicas;
        if unhealthy < 0 {
            return Cleanup { steps, outdated: true };
        }
        let count = left.min(unhealthy);
        left -= count;
        steps.extend(Resize::of(rs, rs.spec.replicas - count));
    }
    Cleanup { steps, outdated: false }
}

/// Takes as many pods from the old ReplicaSets as are available beyond the least number, the
/// oldest set first. `available` counts the pods of all ReplicaSets.
#[must_use]
pub fn scale_down_old(
    deployment: &Deployment,
    old: &[Arc<ReplicaSet>],
    available: i32,
) -> Vec<Resize> {
    let min_available = deployment.spec.replicas - max_unavailable(deployment);
    let mut sorted: Vec<&Arc<ReplicaSet>> = old.iter().collect();
    sorted.sort_by(|a, b| by_creation(a, b));
    let mut left = available - min_available;
    let mut steps = Vec::new();
    for rs in sorted {
        let count = left.min(rs.spec.replicas);
        if count > 0 {
            left -= count;
            steps.extend(Resize::of(rs, rs.spec.replicas - count));
        }
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::IntOrString;
    use crate::api::Uid;
    use crate::api::deployment::RollingUpdate;

    fn set(uid: u64, replicas: i32, available: i32) -> Arc<ReplicaSet> {
        let mut rs = ReplicaSet::default();
        rs.metadata.uid = Uid::new(uid);
        rs.metadata.name = format!("rs-{uid}").into();
        rs.spec.replicas = replicas;
        rs.status.available_replicas = available;
        Arc::new(rs)
    }

    #[test]
    fn a_status_that_is_older_than_the_size_takes_no_further_pods() {
        let mut deployment = Deployment::default();
        deployment.spec.replicas = 10;
        let bounds =
            RollingUpdate { max_surge: IntOrString::Int(2), max_unavailable: IntOrString::Int(2) };
        deployment.spec.strategy.rolling_update = Some(bounds);
        // The old set was just taken from 10 to 8, and still reports ten available pods.
        let (old, new) = (set(1, 8, 10), set(2, 4, 4));
        let all = [old.clone(), new.clone()];
        assert_eq!(reconcile_old(&deployment, &all, std::slice::from_ref(&old), &new), []);
        let old = set(1, 8, 8);
        let all = [old.clone(), new.clone()];
        let steps = reconcile_old(&deployment, &all, std::slice::from_ref(&old), &new);
        assert_eq!(steps.iter().map(|step| step.to).collect::<Vec<_>>(), [4]);
    }
}
