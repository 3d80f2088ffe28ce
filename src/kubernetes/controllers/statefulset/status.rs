//! Computes the status of a StatefulSet.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_control.go
//! (`computeReplicaStatus`) and stateful_set_utils.go (`completeUpdate`).

use std::sync::Arc;

use crate::api::stateful_set::StatefulSetStatus;
use crate::api::{Pod, PodPhase, StatefulSet, Str, Time};

use super::super::replicaset::status::is_available;
use super::pod_identity::pod_revision_label;

/// Computes the status from the pods.
pub fn calculate_status(
    set: &StatefulSet,
    pods: &[Arc<Pod>],
    (current, update, collisions): (&Str, &Str, i32),
    now: Time,
) -> StatefulSetStatus {
    let mut status = StatefulSetStatus {
        observed_generation: set.metadata.generation,
        current_revision: current.clone(),
        update_revision: update.clone(),
        collision_count: Some(collisions),
        conditions: set.status.conditions.clone(),
        ..StatefulSetStatus::default()
    };
    for pod in pods {
        let ready = pod.status.phase == PodPhase::Running && pod.is_ready();
        let available = ready && is_available(pod, set.spec.min_ready_seconds, now);
        status.replicas += 1;
        status.ready_replicas += i32::from(ready);
        status.available_replicas += i32::from(available);
        if !pod.metadata.is_terminating() {
            let revision = pod_revision_label(pod);
            status.current_replicas += i32::from(*current == revision);
            status.updated_replicas += i32::from(*update == revision);
        }
    }
    status
}

/// Sets the current revision to the update revision once all pods are updated and ready. This also applies to
/// the `OnDelete` strategy.
pub fn complete_update(set: &StatefulSet, status: &mut StatefulSetStatus) {
    let desired = set.spec.replicas;
    let counts = [status.updated_replicas, status.ready_replicas, status.replicas];
    if counts == [desired; 3] {
        status.current_replicas = status.updated_replicas;
        status.current_revision = status.update_revision.clone();
    }
}
