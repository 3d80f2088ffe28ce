//! Proportional scaling during a rollout: every ReplicaSet gets its share of the change, which
//! keeps the ratio of old to new pods.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/sync.go (`scale`, `isScalingEvent`).

use std::sync::Arc;

use crate::api::{Deployment, ReplicaSet, Uid};
use crate::kernel::StableSort as _;

use super::replica_counts::{
    active_replica_sets, compare_by_creation, compare_by_size_then_newest,
    compare_by_size_then_oldest, is_rolling_update, max_replicas, parse_replicas_annotations,
    replica_count,
};

/// Scales a ReplicaSet, or only updates its annotations if `from == to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScaleOperation {
    pub uid: Uid,
    /// The current replica count.
    pub from: i32,
    /// The new replica count.
    pub to: i32,
}

impl ScaleOperation {
    /// Returns `None` if the replica count is unchanged.
    pub fn of(rs: &ReplicaSet, to: i32) -> Option<ScaleOperation> {
        let from = rs.spec.replicas;
        (from != to).then_some(ScaleOperation { uid: rs.metadata.uid, from, to })
    }

    /// Applies the new replica count to the matching ReplicaSet in `sets`.
    pub fn apply(&self, sets: &mut [Arc<ReplicaSet>]) {
        for rs in sets.iter_mut().filter(|rs| rs.metadata.uid == self.uid) {
            Arc::make_mut(rs).spec.replicas = self.to;
        }
    }
}

/// Whether `spec.replicas` changed since the ReplicaSets were last scaled.
pub fn is_scaling_event(deployment: &Deployment, sets: &[Arc<ReplicaSet>]) -> bool {
    let resized = |rs: &Arc<ReplicaSet>| {
        parse_replicas_annotations(rs).0.is_some_and(|desired| desired != deployment.spec.replicas)
    };
    sets.iter().filter(|rs| rs.spec.replicas > 0).any(resized)
}

/// The scale operations for a Deployment that was scaled or is paused.
pub fn plan_scale_operations(
    deployment: &Deployment,
    new_rs: Option<&Arc<ReplicaSet>>,
    old: &[Arc<ReplicaSet>],
) -> Vec<ScaleOperation> {
    if let Some(only) = find_active_or_latest_set(new_rs, old) {
        return ScaleOperation::of(&only, deployment.spec.replicas).into_iter().collect();
    }
    if new_rs.is_some_and(|rs| is_saturated(deployment, rs)) {
        return active_replica_sets(old)
            .iter()
            .filter_map(|rs| ScaleOperation::of(rs, 0))
            .collect();
    }
    if !is_rolling_update(deployment) {
        return Vec::new();
    }
    let sets: Vec<Arc<ReplicaSet>> = old.iter().chain(new_rs).cloned().collect();
    scale_proportionally(deployment, active_replica_sets(&sets))
}

/// The only active ReplicaSet, or the newest if none is active. `None` if several are active.
pub fn find_active_or_latest_set(
    new_rs: Option<&Arc<ReplicaSet>>,
    old: &[Arc<ReplicaSet>],
) -> Option<Arc<ReplicaSet>> {
    let mut with_pods = old.iter().chain(new_rs).filter(|rs| rs.spec.replicas > 0);
    match (with_pods.next(), with_pods.next()) {
        (None, _) => {
            new_rs.or_else(|| old.iter().max_by(|a, b| compare_by_creation(a, b))).cloned()
        }
        (Some(only), None) => Some(only.clone()),
        (Some(_), Some(_)) => None,
    }
}

/// Whether the new ReplicaSet has all desired replicas available.
pub fn is_saturated(deployment: &Deployment, rs: &ReplicaSet) -> bool {
    let want = deployment.spec.replicas;
    let desired = parse_replicas_annotations(rs).0;
    rs.spec.replicas == want && desired == Some(want) && rs.status.available_replicas == want
}

/// Distributes the change in replicas among the active ReplicaSets in proportion to their size. Also updates
/// the annotations on all of them, which the next scaling calculation uses.
fn scale_proportionally(
    deployment: &Deployment,
    mut sets: Vec<Arc<ReplicaSet>>,
) -> Vec<ScaleOperation> {
    let allowed = if deployment.spec.replicas > 0 { max_replicas(deployment) } else { 0 };
    let to_add = allowed.saturating_sub(replica_count(&sets));
    if to_add > 0 {
        sets.stable_sort_by(|a, b| compare_by_size_then_newest(a, b));
    } else if to_add < 0 {
        sets.stable_sort_by(|a, b| compare_by_size_then_oldest(a, b));
    }
    let mut added = 0;
    let mut steps: Vec<ScaleOperation> = Vec::with_capacity(sets.len());
    for rs in &sets {
        let share = replica_set_proportion(deployment, rs, to_add, added);
        added += share;
        let from = rs.spec.replicas;
        steps.push(ScaleOperation { uid: rs.metadata.uid, from, to: from + share });
    }
    // The largest ReplicaSet absorbs the rounding remainder.
    if let Some(largest) = steps.first_mut().filter(|_| to_add != 0) {
        largest.to = (largest.to + to_add - added).max(0);
    }
    steps
}

/// Returns how many of the `to_add` replicas go to this ReplicaSet. `added` is the number already assigned to
/// other ReplicaSets.
pub fn replica_set_proportion(
    deployment: &Deployment,
    rs: &ReplicaSet,
    to_add: i32,
    added: i32,
) -> i32 {
    if rs.spec.replicas == 0 || to_add == 0 || to_add == added {
        return 0;
    }
    let share = replica_set_fraction(deployment, rs);
    let rest = to_add - added;
    if to_add > 0 { share.min(rest) } else { share.max(rest) }
}

/// The replica change that would preserve the ReplicaSet's fraction of the total.
pub fn replica_set_fraction(deployment: &Deployment, rs: &ReplicaSet) -> i32 {
    let size = rs.spec.replicas;
    if deployment.spec.replicas == 0 {
        return -size;
    }
    let before = match parse_replicas_annotations(rs).1 {
        Some(max) if max != 0 => max,
        Some(_) | None => deployment.status.replicas,
    };
    if before == 0 {
        return 0;
    }
    let scaled = i64::from(size) * i64::from(max_replicas(deployment));
    let rounded = rounded_quotient(scaled, i64::from(before));
    i32::try_from(rounded).unwrap_or(i32::MAX) - size
}

/// Integer division that rounds halves away from zero, like Go's `math.Round`.
fn rounded_quotient(value: i64, divisor: i64) -> i64 {
    let sign = value.signum() * divisor.signum();
    let (value, divisor) = (value.unsigned_abs(), divisor.unsigned_abs());
    let rounded = (value.saturating_mul(2).saturating_add(divisor)) / divisor.saturating_mul(2);
    sign * i64::try_from(rounded).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounded_quotient_rounds_half_away_from_zero() {
        for (value, divisor, want) in [(5, 2, 3), (-5, 2, -3), (4, 3, 1), (0, 7, 0), (15, 10, 2)] {
            assert_eq!(rounded_quotient(value, divisor), want, "{value}/{divisor}");
        }
    }
}
