//! The final status of a pod that has terminated.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/status/status_manager.go `TerminatePod`, `hasPodInitialized`,
//! `initializedContainers`.

use crate::api::pod::{ContainerStatus, PodStatus};
use crate::api::{PodPhase, PodSpec};

use super::compute_pod_phase::is_sidecar;
use super::container_status::unknown_termination_state;
use super::pod_status::has_succeeded;
use crate::kubelet::pod_updates::is_terminal_phase;

/// Marks the containers that the pod has reached as terminated, and makes the phase terminal. The regular
/// containers of a pod that never initialized stay waiting. `reported` is the status before the containers stopped.
pub(super) fn mark_terminated(spec: &PodSpec, reported: &PodStatus, status: &mut PodStatus) {
    if has_initialized(spec, reported, status) {
        for container in &mut status.container_statuses {
            mark_container(container);
        }
    }

    // The first init container counts as reached even if it never started.
    let last_reached = status.init_container_statuses.iter().rposition(has_run).unwrap_or(0);
    for container in (&mut status.init_container_statuses).into_iter().take(last_reached + 1) {
        mark_container(container);
    }

    if !is_terminal_phase(status.phase) {
        status.phase = PodPhase::Failed;
    }
}

fn has_initialized(spec: &PodSpec, reported: &PodStatus, status: &PodStatus) -> bool {
    let Some(last_init) = spec.init_containers.last() else { return true };
    if status.container_statuses.iter().any(has_run) {
        return true;
    }
    if is_sidecar(last_init) {
        let sidecar = reported.init_container_statuses.last();
        return sidecar.is_some_and(|sidecar| sidecar.started == Some(true));
    }
    let last = status.init_container_statuses.last();
    last.is_some_and(|last| has_succeeded(&last.state) || has_succeeded(&last.last_state))
}

fn has_run(container: &ContainerStatus) -> bool {
    container.state.waiting.is_none() || container.last_state.terminated.is_some()
}

fn mark_container(container: &mut ContainerStatus) {
    if container.state.terminated.is_none() {
        container.state = unknown_termination_state();
    }
}
