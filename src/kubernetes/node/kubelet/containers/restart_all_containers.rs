//! The `RestartAllContainers` action: restarts a pod in place, keeping its sandbox and volumes.
//!
//! All containers are killed with no grace period or hooks. Then the init containers run again, followed by
//! the regular ones.
//!
//! Simplified: the `AllContainersRestarting` pod condition is not set, and ephemeral containers keep running.
//! Source: kubernetes/enhancements:keps/sig-node/5532-restart-all-containers-on-container-exits.

use crate::client::EventDetails;
use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, CriCall};

use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::PodWorker;
use crate::kubelet::status::restart_policy::matching_rule_action;
use crate::kubelet::sync_pod::container_name_at;

impl WorkerContext {
    /// Restarts all containers if an exit code matches a `RestartAllContainers` rule. Returns whether any
    /// container is still stopping.
    pub(crate) fn restart_all_if_triggered(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
    ) -> bool {
        if worker.container_indexes().any(|index| triggers_restart_all(worker, index)) {
            for index in worker.regular_and_init_indexes() {
                self.reset_container(cx, worker, index);
            }
        }
        worker.records.iter().any(|record| record.reset && record.is_running_or_starting())
    }

    fn reset_container(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker, index: ContainerIndex) {
        let record = worker.container_record_mut(index);
        let Some(container) = record.container else { return };
        (record.reset, record.force_restart) = (true, true);
        if record.is_running_or_starting() {
            record.stopping = true;
            self.call_runtime(cx, CriCall::StopContainer { container, timeout: Span::ZERO });
            let message = format!("Stopping container {}", container_name_at(worker, index));
            self.record_event(cx, &worker.pod, EventDetails::normal("Killing", message));
        }
    }
}

/// Whether the container has just exited with a code that matches a `RestartAllContainers` rule.
fn triggers_restart_all(worker: &PodWorker, index: ContainerIndex) -> bool {
    let (spec, record) = (&worker.pod.spec, worker.container_record(index));
    let ended = record
        .exit_time_and_code()
        .filter(|_| !record.reset && !record.force_restart && !record.launched);
    ended.zip(index.of(spec)).is_some_and(|((_, code), container)| {
        matching_rule_action(spec, container, code) == Some("RestartAllContainers")
    })
}
