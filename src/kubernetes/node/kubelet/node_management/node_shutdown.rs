//! Graceful node shutdown: the kubelet delays it until the pods have terminated, regular pods
//! first, then critical ones.
//!
//! Without `shutdownGracePeriod` (the default), shutdown is not delayed and the pods are killed with the
//! machine.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/nodeshutdown/nodeshutdown_manager_linux.go.

use crate::api::{Pod, Str, Uid};
use crate::client::EventDetails;
use crate::kernel::{SimTime, Span, Timer, TimerToken};
use crate::wire::Cx;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use crate::kubelet::Kubelet;
use crate::kubelet::admission::AdmissionRejection;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::{KubeletTermination, PodStage, PodWorker};

/// How often to check whether the pods have terminated.
/// Simplified: upstream is notified as each pod terminates.
const POLL_INTERVAL: Span = Span::millis(100);

/// The status reason of pods terminated by a shutdown. Source: `nodeShutdownReason`.
const TERMINATED: Str = arcstr::literal!("Terminated");
/// Source: `nodeShutdownMessage`.
const MESSAGE: Str = arcstr::literal!("Pod was terminated in response to imminent node shutdown.");

/// The progress of a graceful node shutdown.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NodeShutdownState {
    timer: Timer,
    stage: Option<ShutdownPhase>,
    deadline: SimTime,
}

/// The group of pods being terminated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ShutdownPhase {
    Regular,
    Critical,
    Done,
}

impl NodeShutdownState {
    pub(crate) const fn is_in_progress(&self) -> bool {
        self.stage.is_some()
    }

    /// Rejects all new pods during a shutdown.
    pub(crate) fn admit(&self) -> Result<(), AdmissionRejection> {
        if !self.is_in_progress() {
            return Ok(());
        }
        let message = arcstr::literal!("Pod was rejected as the node is shutting down.");
        Err(AdmissionRejection { reason: arcstr::literal!("NodeShutdown"), message })
    }
}

impl Kubelet {
    /// Returns whether the kubelet has stopped delaying the node shutdown, so that the shutdown can proceed.
    pub fn lets_go(&self) -> bool {
        self.worker_cx.config.shutdown_grace_period.is_zero()
            || self.worker_cx.shutdown.stage == Some(ShutdownPhase::Done)
    }

    /// The maximum time that the kubelet delays a shutdown.
    pub fn shutdown_grace_period(&self) -> Span {
        self.worker_cx.config.shutdown_grace_period
    }

    /// Begins a graceful node shutdown.
    pub(crate) fn shut_down(&mut self, cx: &mut Cx<'_>) {
        if self.worker_cx.config.shutdown_grace_period.is_zero()
            || self.worker_cx.shutdown.is_in_progress()
        {
            return;
        }
        self.worker_cx.shutdown.stage = Some(ShutdownPhase::Regular);
        let event =
            EventDetails::normal("NodeShutdown", "Shutdown manager detected shutdown event");
        self.worker_cx.record_node_event(cx, event);
        self.worker_cx.update_node_status_now(cx);
        self.start_shutdown_phase(cx, ShutdownPhase::Regular);
    }

    /// Terminates the pods that belong to this phase.
    fn start_shutdown_phase(&mut self, cx: &mut Cx<'_>, phase: ShutdownPhase) {
        let config = &self.worker_cx.config;
        let critical = config.shutdown_grace_period_critical_pods.min(config.shutdown_grace_period);
        let period = match phase {
            ShutdownPhase::Regular => config.shutdown_grace_period.saturating_sub(critical),
            ShutdownPhase::Critical => critical,
            ShutdownPhase::Done => Span::ZERO,
        };
        self.worker_cx.shutdown.stage = Some(phase);
        self.worker_cx.shutdown.deadline = cx.now() + period;
        let is_target = |worker: &PodWorker| {
            is_in_phase(phase, &worker.pod) && worker.stage == PodStage::Active
        };
        let pods = self.pods.iter().filter(|(_, worker)| is_target(worker)).map(|(uid, _)| *uid);
        let pods: Vec<Uid> = pods.collect();
        for pod in pods {
            self.with_worker(cx, pod, |worker_cx, cx, worker| {
                let seconds = worker.pod.spec.termination_grace_period_seconds;
                let grace = Span::secs(u64::try_from(seconds).unwrap_or(0)).min(period);
                let (reason, message) = (TERMINATED, MESSAGE);
                worker_cx.terminate_pod_with_reason(
                    cx,
                    worker,
                    KubeletTermination { reason, message, disrupts: true, grace },
                );
            });
        }
        if phase != ShutdownPhase::Done {
            self.worker_cx.arm_shutdown_timer(cx);
        }
    }

    pub(crate) fn on_shutdown_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        let NodeShutdownState { stage: Some(phase), deadline, .. } = self.worker_cx.shutdown else {
            return;
        };
        if !self.worker_cx.shutdown.timer.rings(ticket) {
            return;
        }
        let runs = |worker: &PodWorker| {
            is_in_phase(phase, &worker.pod) && worker.stage != PodStage::Stopped
        };
        if cx.now() < deadline && self.pods.values().any(|worker| runs(worker)) {
            return self.worker_cx.arm_shutdown_timer(cx);
        }
        self.start_shutdown_phase(
            cx,
            if phase == ShutdownPhase::Regular {
                ShutdownPhase::Critical
            } else {
                ShutdownPhase::Done
            },
        );
    }
}

/// Source: nodeshutdown_manager_linux.go, `groupByPriority`.
fn is_in_phase(phase: ShutdownPhase, pod: &Pod) -> bool {
    match phase {
        ShutdownPhase::Regular => !pod.has_critical_priority(),
        ShutdownPhase::Critical => pod.has_critical_priority(),
        ShutdownPhase::Done => false,
    }
}

impl WorkerContext {
    fn arm_shutdown_timer(&mut self, cx: &mut Cx<'_>) {
        self.shutdown.timer.arm(cx, POLL_INTERVAL, |ticket| {
            KubeletIn::Timer(KubeletTimer::ShutDown(ticket)).into()
        });
    }
}
