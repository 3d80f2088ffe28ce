//! Graceful node shutdown: the kubelet delays it until the pods have terminated, regular pods
//! first, then critical ones.
//!
//! Without `shutdownGracePeriod` (the default) it holds nothing back, and the pods die with the
//! machine.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/nodeshutdown/nodeshutdown_manager_linux.go.

use crate::api::{Pod, Str, Uid};
use crate::client::Told;
use crate::kernel::{SimTime, Span, Ticket, Timer};
use crate::wire::Cx;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::Kubelet;
use super::admission::Rejection;
use super::pod_worker_context::Hub;
use super::pod_worker_state::{CutShort, Stage, Worker};

/// How often it is looked whether the pods have ended.
/// Simplified: upstream is woken by each of them.
const LOOK: Span = Span::millis(100);

/// The reason of pods that end with their node. Source: the same, `nodeShutdownReason`.
const TERMINATED: Str = arcstr::literal!("Terminated");
/// Source: the same, `nodeShutdownMessage`.
const MESSAGE: Str = arcstr::literal!("Pod was terminated in response to imminent node shutdown.");

/// Where a kubelet is on its node's way off.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Shutdown {
    timer: Timer,
    stage: Option<Part>,
    until: SimTime,
}

/// Whose turn it is to end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    Usual,
    Critical,
    Done,
}

impl Shutdown {
    /// Whether the machine is about to go off.
    pub(super) const fn is_on(&self) -> bool {
        self.stage.is_some()
    }

    /// Turns every new pod away.
    pub(super) fn admits(&self) -> Result<(), Rejection> {
        if !self.is_on() {
            return Ok(());
        }
        let message = arcstr::literal!("Pod was rejected as the node is shutting down.");
        Err(Rejection { reason: arcstr::literal!("NodeShutdown"), message })
    }
}

impl Kubelet {
    /// Whether the machine need not wait for this kubelet any more.
    #[must_use]
    pub fn lets_go(&self) -> bool {
        self.hub.config.shutdown_grace_period.is_zero()
            || self.hub.shutdown.stage == Some(Part::Done)
    }

    /// How long the machine waits for it at most.
    #[must_use]
    pub fn shutdown_grace_period(&self) -> Span {
        self.hub.config.shutdown_grace_period
    }

    /// The machine wants to go off.
    pub(super) fn shut_down(&mut self, cx: &mut Cx<'_>) {
        if self.hub.config.shutdown_grace_period.is_zero() || self.hub.shutdown.is_on() {
            return;
        }
        self.hub.shutdown.stage = Some(Part::Usual);
        let told = Told::normal("NodeShutdown", "Shutdown manager detected shutdown event");
        self.hub.tell_node(cx, told);
        self.hub.post_now(cx);
        self.end_part(cx, Part::Usual);
    }

    /// Ends the pods whose turn it is.
    fn end_part(&mut self, cx: &mut Cx<'_>, part: Part) {
        let config = &self.hub.config;
        let last = config.shutdown_grace_period_critical_pods.min(config.shutdown_grace_period);
        let period = match part {
            Part::Usual => config.shutdown_grace_period.saturating_sub(last),
            Part::Critical => last,
            Part::Done => Span::ZERO,
        };
        self.hub.shutdown.stage = Some(part);
        self.hub.shutdown.until = cx.now() + period;
        let own = |worker: &Worker| is_of(part, &worker.pod) && worker.stage == Stage::Active;
        let pods = self.pods.iter().filter(|(_, worker)| own(worker)).map(|(uid, _)| *uid);
        let pods: Vec<Uid> = pods.collect();
        for pod in pods {
            self.with(cx, pod, |hub, cx, worker| {
                let seconds = worker.pod.spec.termination_grace_period_seconds;
                let grace = Span::secs(u64::try_from(seconds).unwrap_or(0)).min(period);
                let (reason, message) = (TERMINATED, MESSAGE);
                hub.cut_short(cx, worker, CutShort { reason, message, disrupts: true, grace });
            });
        }
        if part != Part::Done {
            self.hub.arm_shutdown(cx);
        }
    }

    pub(super) fn shutdown_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        let Shutdown { stage: Some(part), until, .. } = self.hub.shutdown else { return };
        if !self.hub.shutdown.timer.rings(ticket) {
            return;
        }
        let runs = |worker: &Worker| is_of(part, &worker.pod) && worker.stage != Stage::Stopped;
        if cx.now() < until && self.pods.values().any(|worker| runs(worker)) {
            return self.hub.arm_shutdown(cx);
        }
        self.end_part(cx, if part == Part::Usual { Part::Critical } else { Part::Done });
    }
}

/// Source: the same, `groupByPriority`.
fn is_of(part: Part, pod: &Pod) -> bool {
    match part {
        Part::Usual => !pod.has_critical_priority(),
        Part::Critical => pod.has_critical_priority(),
        Part::Done => false,
    }
}

impl Hub {
    fn arm_shutdown(&mut self, cx: &mut Cx<'_>) {
        self.shutdown
            .timer
            .arm(cx, LOOK, |ticket| KubeletIn::Timer(KubeletTimer::ShutDown(ticket)).into());
    }
}
