//! The `RestartAllContainers` action: restarts a pod in place, keeping its sandbox and volumes.
//!
//! All containers are killed without grace and without hooks; then the init containers run again, and after
//! them the others.
//!
//! Simplified: the pod's status has no condition `AllContainersRestarting` meanwhile.
//! Source: kubernetes/enhancements:keps/sig-node/5532-restart-all-containers-on-container-exits.

use crate::client::Told;
use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, CriCall};

use super::pod_worker_context::Hub;
use super::pod_worker_state::Worker;
use super::restart_policy::action;
use super::sync_pod::name_of;

impl Hub {
    /// Begins anew if a container has ended whose rule says so; whether some container must still end.
    pub(super) fn restarts_all(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) -> bool {
        if worker.indexes().any(|index| asks_for_it(worker, index)) {
            for index in worker.indexes() {
                self.reset(cx, worker, index);
            }
        }
        worker.records.iter().any(|record| record.reset && record.is_up())
    }

    fn reset(&mut self, cx: &mut Cx<'_>, worker: &mut Worker, index: ContainerIndex) {
        let record = worker.record_mut(index);
        let Some(container) = record.container else { return };
        (record.reset, record.anew) = (true, true);
        if record.is_up() {
            record.stopping = true;
            self.cri(cx, CriCall::StopContainer { container, timeout: Span::ZERO });
            let message = format!("Stopping container {}", name_of(worker, index));
            self.tell(cx, &worker.pod, Told::normal("Killing", message));
        }
    }
}

/// Whether a container has just ended with a code for which the whole pod begins anew.
fn asks_for_it(worker: &Worker, index: ContainerIndex) -> bool {
    let (spec, record) = (&worker.pod.spec, worker.record(index));
    let ended = record.exit().filter(|_| !record.reset && !record.launched);
    ended.zip(index.of(spec)).is_some_and(|((_, code), container)| {
        action(spec, container, code) == Some("RestartAllContainers")
    })
}
