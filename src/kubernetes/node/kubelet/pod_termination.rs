//! Graceful pod termination: containers first, then sidecars, then the sandbox.
//!
//! A preStop hook runs before the signal and counts against the grace period.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_container.go
//! `killContainer`, `killContainersWithSyncResult`, `executePreStopHook`; pkg/kubelet/pod_workers.go.

use crate::client::EventDetails;
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, CriCall, HookKind, ProbeOutcome};

use super::pod_worker_context::WorkerContext;
use super::pod_worker_state::{KubeletTermination, PodStage, PodWorker, SyncStep};
use super::sync_pod::container_name_at;

/// The minimum time that a container gets to exit.
/// Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_manager.go
/// `minimumGracePeriodInSeconds`.
const MIN_GRACE: Span = Span::secs(2);

/// The grace period of a force-deleted pod.
/// Source: kubernetes/kubernetes:pkg/kubelet/pod_workers.go `calculateEffectiveGracePeriod`.
const FORCE_DELETE_GRACE: Span = Span::secs(1);

/// A terminating container that has not been signaled yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingStop {
    pub(super) container: ContainerId,
    /// The start of the grace period.
    since: SimTime,
    grace: Span,
    /// Whether the preStop hook is running. If not, the container waits for others to exit first.
    hook: bool,
}

impl PendingStop {
    /// Returns the remaining grace period. The time spent in the preStop hook is rounded down to whole
    /// seconds.
    fn remaining_grace(&self, now: SimTime) -> Span {
        let elapsed = Span::secs(now.since(self.since).as_secs());
        self.grace.saturating_sub(elapsed).max(MIN_GRACE)
    }
}

impl WorkerContext {
    /// Terminates a pod that was not deleted, and records the reason in its status.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/pod_workers.go `SyncTerminatingPod`.
    pub(super) fn terminate_pod_with_reason(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        termination: KubeletTermination,
    ) {
        if worker.stage != PodStage::Active {
            return;
        }
        self.pulls.cancel_pod_pulls(worker.uid());
        worker.termination = Some(Box::new(termination));
        self.begin_termination(cx, worker);
    }

    pub(super) fn begin_termination(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        worker.stage = PodStage::Stopping;
        worker.step = SyncStep::Idle;
        worker.wake.stop();
        self.report_status(cx, worker, false);
        self.continue_termination(cx, worker);
    }

    /// Stops the remaining containers, then the sandbox.
    pub(super) fn continue_termination(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        let runs = |index: &ContainerIndex| {
            let record = worker.container_record(*index);
            record.is_running_or_starting() && !record.stopping
        };
        let (sidecars, others): (Vec<_>, Vec<_>) =
            worker.container_indexes().filter(runs).partition(|index| worker.is_sidecar(*index));
        for index in others.into_iter().chain(sidecars) {
            let message = format!("Stopping container {}", container_name_at(worker, index));
            self.kill_container(cx, worker, index, effective_grace_period(worker), message);
        }
        self.send_stop_signals(cx, worker);
        if worker.records.iter().any(|record| record.is_running_or_starting()) {
            return;
        }
        match (&worker.sandbox, worker.step) {
            (_, SyncStep::StopSandbox) => {}
            (Some((sandbox, _)), _) => {
                self.call_runtime(cx, CriCall::StopPodSandbox(*sandbox));
                worker.step = SyncStep::StopSandbox;
            }
            (None, _) => self.finish_termination(cx, worker),
        }
    }

    /// Runs the container's preStop hook, or sends the stop signal.
    pub(super) fn kill_container(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        index: ContainerIndex,
        grace: Span,
        message: String,
    ) {
        let record = worker.container_record_mut(index);
        let Some(container) = record.container else { return };
        record.stopping = true;
        self.wake_probes(cx, Some(worker.uid()));
        let hook = index.of(&worker.pod.spec).is_some_and(|spec| spec.pre_stop().is_some());
        let hook = hook && !grace.is_zero();
        if hook {
            let (hook, timeout) = (HookKind::PreStop, grace);
            self.call_runtime(cx, CriCall::RunHook { container, hook, timeout });
        }
        if hook || worker.stage == PodStage::Stopping && worker.is_sidecar(index) {
            let stop = PendingStop { container, since: cx.now(), grace, hook };
            worker.extra_mut().pending_stops.push(stop);
        } else {
            let timeout = grace.max(MIN_GRACE);
            self.call_runtime(cx, CriCall::StopContainer { container, timeout });
        }
        self.record_event(cx, &worker.pod, EventDetails::normal("Killing", message));
    }

    /// Signals the containers whose hooks have finished. Sidecars stop last, in reverse start order.
    fn send_stop_signals(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        let Some(extra) = &worker.extra else { return };
        let up = || {
            worker
                .container_indexes()
                .filter(|index| worker.container_record(*index).is_running_or_starting())
        };
        let others = up().any(|index| !worker.is_sidecar(index));
        let last = up().next_back();
        let is_next = |stop: &&PendingStop| {
            let Some(index) = worker.find_container_index(stop.container) else { return false };
            let waits = worker.stage == PodStage::Stopping && worker.is_sidecar(index);
            !stop.hook && (!waits || !others && last == Some(index))
        };
        let due: Vec<PendingStop> = extra.pending_stops.iter().filter(is_next).copied().collect();
        for stop in due {
            let (container, timeout) = (stop.container, stop.remaining_grace(cx.now()));
            worker.extra_mut().pending_stops.retain(|stop| stop.container != container);
            self.call_runtime(cx, CriCall::StopContainer { container, timeout });
        }
    }

    /// Called when a preStop hook finishes or exceeds the grace period.
    pub(super) fn on_pre_stop_finished(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        (container, outcome): (ContainerId, ProbeOutcome),
    ) {
        let mut endings = worker.extra.iter_mut().flat_map(|extra| extra.pending_stops.iter_mut());
        let found = endings.find(|stop| stop.container == container && stop.hook);
        let Some(stop) = found else { return };
        stop.hook = false;
        if matches!(outcome, ProbeOutcome::Refused | ProbeOutcome::Unhealthy) {
            let event = EventDetails::warning("FailedPreStopHook", "PreStopHook failed");
            let event =
                if is_added_hook_failure(worker, container) { event.added() } else { event };
            self.record_event(cx, &worker.pod, event);
        }
        self.send_stop_signals(cx, worker);
    }

    /// Handles an update to a terminating pod, which may reduce its grace period.
    ///
    /// Simplified: a running hook is abandoned; upstream restarts it.
    pub(super) fn shorten_grace_period(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        let grace = effective_grace_period(worker);
        let mut waiting: Vec<ContainerId> = Vec::new();
        for stop in worker.extra.iter_mut().flat_map(|extra| extra.pending_stops.iter_mut()) {
            if grace < stop.grace {
                (stop.grace, stop.hook) = (grace, false);
            }
            waiting.push(stop.container);
        }
        let timeout = grace.max(MIN_GRACE);
        for record in worker
            .records
            .iter()
            .filter(|record| record.stopping && record.is_running_or_starting())
        {
            if let Some(container) = record.container.filter(|id| !waiting.contains(id)) {
                self.call_runtime(cx, CriCall::StopContainer { container, timeout });
            }
        }
        self.send_stop_signals(cx, worker);
    }

    pub(super) fn on_sandbox_stopped(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        if worker.step == SyncStep::StopSandbox {
            self.finish_termination(cx, worker);
        }
    }

    fn finish_termination(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        worker.stage = PodStage::Stopped;
        worker.step = SyncStep::Idle;
        self.report_status(cx, worker, true);
        self.delete_pod_if_terminated(cx, worker);
    }
}

/// Whether the `preStop` hook is one that never failed in release 0.3.0: a `tcpSocket`, or a
/// request with a `host`. The Event for its failure must not change generated pod names (see
/// `wire::additions`).
fn is_added_hook_failure(worker: &PodWorker, container: ContainerId) -> bool {
    let spec = worker.find_container_index(container).and_then(|index| index.of(&worker.pod.spec));
    let Some(hook) = spec.and_then(|spec| spec.pre_stop()) else { return false };
    hook.is_tcp_socket() || hook.http_get.as_ref().is_some_and(|request| !request.host.is_empty())
}

/// Returns the time between the start of termination and SIGKILL. This is the deletion's grace period if one
/// is set, and otherwise the grace period in the pod spec.
pub(super) fn effective_grace_period(worker: &PodWorker) -> Span {
    if worker.deleted && !worker.is_static() {
        return FORCE_DELETE_GRACE;
    }
    if let Some(termination) = &worker.termination {
        return termination.grace.max(FORCE_DELETE_GRACE);
    }
    let requested = worker.pod.metadata.deletion_grace_period_seconds;
    let seconds = requested.unwrap_or(worker.pod.spec.termination_grace_period_seconds);
    Span::secs(u64::try_from(seconds).unwrap_or(0)).max(FORCE_DELETE_GRACE)
}
