//! Computes a pod's phase from the states of its containers.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `getPhase`.

use crate::api::pod::{ContainerStatus, PodStatus, RestartPolicy};
use crate::api::{Container, PodPhase, PodSpec};

use super::restart_policy::should_restart_after_exit;

#[derive(Clone, Copy, Debug, Default)]
struct PhaseCounts {
    pending_init: u32,
    pending_sidecars: u32,
    /// Init containers that failed and will not be restarted.
    failed_init: u32,
    unknown: u32,
    running: u32,
    waiting: u32,
    stopped: u32,
    succeeded: u32,
    /// Stopped containers that will be restarted.
    restarting: u32,
}

/// Whether an init container is a sidecar, which keeps running alongside the regular containers.
pub fn is_sidecar(container: &Container) -> bool {
    container.restart_policy == Some(RestartPolicy::Always)
}

/// Whether any regular container has started. If so, the pod has been initialized, and a restarting sidecar
/// does not make it Pending.
pub fn has_any_container_started(statuses: &PodStatus) -> bool {
    let ran = |status: &ContainerStatus| {
        status.state.running.is_some() || status.state.terminated.is_some()
    };
    statuses.container_statuses.iter().any(ran)
}

/// The phase of a pod with these container statuses.
///
/// `terminal` means that the kubelet has terminated the pod, so nothing restarts regardless of the restart
/// policy. `initialized` is [`has_any_container_started`].
pub fn pod_phase(
    spec: &PodSpec,
    statuses: &PodStatus,
    terminal: bool,
    initialized: bool,
) -> PodPhase {
    let mut counts = PhaseCounts::default();
    for container in &*spec.init_containers {
        let status = find_status(&statuses.init_container_statuses, container);
        if is_sidecar(container) {
            counts.count_sidecar(status);
        } else {
            counts.count_init_container(status, &|code| {
                should_restart_after_exit(spec, container, code)
            });
        }
    }
    for container in spec.regular_containers() {
        let restarts = |code| should_restart_after_exit(spec, container, code);
        counts.count_regular_container(
            find_status(&statuses.container_statuses, container),
            &restarts,
        );
    }
    counts.phase(terminal, initialized)
}

fn find_status<'s>(
    statuses: &'s [ContainerStatus],
    container: &Container,
) -> Option<&'s ContainerStatus> {
    statuses.iter().find(|status| status.name == container.name)
}

impl PhaseCounts {
    fn count_init_container(
        &mut self,
        status: Option<&ContainerStatus>,
        restarts: &dyn Fn(i32) -> bool,
    ) {
        let Some(ContainerStatus { state, last_state, .. }) = status else {
            self.pending_init += 1;
            return;
        };
        let ended = if state.running.is_some() {
            None
        } else if state.terminated.is_some() {
            state.terminated.as_ref()
        } else {
            last_state.terminated.as_ref().filter(|_| state.waiting.is_some())
        };
        match ended {
            None => self.pending_init += 1,
            Some(terminated) if terminated.exit_code != 0 => {
                self.failed_init += u32::from(!restarts(terminated.exit_code))
            }
            Some(_) => {}
        }
    }

    fn count_sidecar(&mut self, status: Option<&ContainerStatus>) {
        let Some(ContainerStatus { state, last_state, started, .. }) = status else {
            self.unknown += 1;
            return;
        };
        if state.running.is_some() {
            self.running += 1;
            self.pending_sidecars += u32::from(*started != Some(true));
        } else if state.terminated.is_some() {
            // A terminated sidecar is not counted.
        } else if state.waiting.is_some() {
            if last_state.terminated.is_none() {
                self.pending_sidecars += 1;
                self.waiting += 1;
            }
        } else {
            self.pending_sidecars += 1;
            self.unknown += 1;
        }
    }

    fn count_regular_container(
        &mut self,
        status: Option<&ContainerStatus>,
        restarts: &dyn Fn(i32) -> bool,
    ) {
        let Some(ContainerStatus { state, last_state, .. }) = status else {
            self.unknown += 1;
            return;
        };
        if state.running.is_some() {
            self.running += 1;
        } else if let Some(terminated) = &state.terminated {
            self.stopped += 1;
            self.succeeded += u32::from(terminated.exit_code == 0);
            self.restarting += u32::from(restarts(terminated.exit_code));
        } else if state.waiting.is_some() {
            if let Some(terminated) = &last_state.terminated {
                self.stopped += 1;
                self.restarting += u32::from(restarts(terminated.exit_code));
            } else {
                self.waiting += 1;
            }
        } else {
            self.unknown += 1;
        }
    }

    fn phase(&self, terminal: bool, initialized: bool) -> PodPhase {
        if self.failed_init > 0 {
            return PodPhase::Failed;
        }
        let initializing = self.pending_init > 0 || self.pending_sidecars > 0 && !initialized;
        if initializing || self.waiting > 0 || self.unknown > 0 {
            return PodPhase::Pending;
        }
        if self.running > 0 {
            return PodPhase::Running;
        }
        if self.stopped == 0 {
            PodPhase::Pending
        } else if !terminal && self.restarting > 0 {
            PodPhase::Running
        } else if self.stopped == self.succeeded {
            PodPhase::Succeeded
        } else {
            PodPhase::Failed
        }
    }
}
