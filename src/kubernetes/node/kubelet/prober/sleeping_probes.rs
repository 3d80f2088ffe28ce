//! Suspends probes while they cannot fail, and resumes them on their original schedule.
//!
//! Once a probe has succeeded, further successes change nothing and do not need to be simulated. The runtime
//! reports when a probe is certain to keep succeeding, and when it may fail again. A failing probe is never
//! suspended, because each failure produces an Event.
//!
//! Invariant: suspending probes never changes when an API object is written or what it contains.

use crate::api::Uid;
use crate::kernel::{SimTime, Slot, Span};
use crate::wire::cri::{ContainerIndex, CriCall, ProbeKind};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::{Cx, Note};

use super::probe_schedule::{ProbeKey, ProbeTick, Prober};
use crate::kubelet::Kubelet;
use crate::kubelet::pod_worker_context::{CRI_LATENCY, WorkerContext};
use crate::kubelet::pod_worker_state::PodWorker;

/// When suspended probes resume, relative to other events at the same simulated time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WakeOrder {
    /// Probes resume before the probe timers fire and before probe calls reach the runtime.
    First,
    /// Probes resume after the probe timers fire, but before probe calls reach the runtime.
    BeforeCalls,
    /// Probes resume after the probe timers have fired and probe calls have reached the runtime.
    Last,
}

impl WorkerContext {
    /// Returns whether probes must not be suspended. This is the case when the kubelet retries an operation
    /// after every event, or has timers that may fire at the same time as a probe.
    pub(crate) fn needs_every_tick(&self) -> bool {
        !self.resizes.is_empty()
            || self.reread_manifests
            || self.shutdown.is_in_progress()
            || self.pressure.timer.armed()
    }

    /// Tries to skip a scheduled probe execution, and returns whether it was skipped. If it was not, the
    /// caller must set the probe's next timer.
    pub(crate) fn try_skip_tick(
        &mut self,
        cx: &mut Cx<'_>,
        (worker, index): (&PodWorker, ContainerIndex),
        tick: ProbeTick,
    ) -> bool {
        let (record, (.., kind)) = (worker.container_record(index), tick.prober.key);
        let is_settled =
            record.probes.as_ref().is_some_and(|counters| counters.is_stable_success(kind))
                && (record.ready || kind == ProbeKind::Liveness);
        // The pod's active deadline can expire exactly when a probe is due, because both are whole numbers
        // of seconds from the same start time.
        let may_tie = worker.pod.spec.active_deadline_seconds.is_some();
        if is_settled && !may_tie && !self.needs_every_tick() && self.probes.try_suspend_probe(tick)
        {
            return true;
        }
        // First run the suspended probes that are ordered before this one. If they were resumed later, their
        // calls would reach the runtime out of order.
        self.run_sleeping_probes(cx, tick.due_at(), Some(&tick));
        self.probes.reschedule(tick);
        false
    }

    /// Sends the runtime calls for the suspended probes that are due at `at`. That time must be no further in
    /// the past than the latency of one CRI call.
    fn run_sleeping_probes(&mut self, cx: &mut Cx<'_>, at: SimTime, before: Option<&ProbeTick>) {
        for tick in self.probes.take_sleeping_ticks_at(at, before) {
            let Prober { key: (_, container, probe), timeout, .. } = tick.prober;
            let call = RuntimeIn::Cri(CriCall::Probe { container, probe, timeout });
            cx.hand_over(self.facts.runtime, (at + CRI_LATENCY).since(cx.now()), call);
        }
    }

    /// Resumes the suspended probes of `pod`, or of all pods if it is `None`.
    pub(crate) fn wake_probes(&mut self, cx: &mut Cx<'_>, pod: Option<Uid>) {
        self.wake_probes_with_order(cx, cx.me(), (pod, WakeOrder::Last));
    }

    fn wake_probes_with_order(
        &mut self,
        cx: &mut Cx<'_>,
        slot: Slot,
        (pod, order): (Option<Uid>, WakeOrder),
    ) {
        if !self.probes.has_steady_probes() {
            return;
        }
        let now = cx.now();
        let first_call = if order == WakeOrder::Last { now + Span::nanos(1) } else { now };
        let since = first_call.saturating_sub(CRI_LATENCY);
        for at in self.probes.skipped_ticks(pod, since) {
            if at < now || at == now && order != WakeOrder::First {
                self.run_sleeping_probes(cx, at, None);
            }
        }
        for tick in self.probes.wake(pod, since) {
            let (pod, container, kind) = tick.prober.key;
            let timer = KubeletIn::Timer(KubeletTimer::Probe(pod, container, kind));
            cx.hand_over(slot, tick.due_at().since(now), timer);
        }
    }
}

impl Kubelet {
    pub(crate) fn on_probe_timer(&mut self, cx: &mut Cx<'_>, key: ProbeKey) {
        let tick = self.worker_cx.probes.pop_next_tick(cx.now());
        if let Some(tick) = &tick {
            cx.note_in_detail(|| Note::Because(tick.prober.cause));
        }
        let (pod, container, kind) = tick.map_or(key, |tick| tick.prober.key);
        self.with_worker(cx, pod, |worker_cx, cx, worker| {
            worker_cx.on_probe_due(cx, worker, container, kind, tick)
        });
    }

    /// Handles the runtime's report, sent at `at`, that a probe will keep succeeding.
    pub(crate) fn on_probe_steady(&mut self, cx: &Cx<'_>, key: ProbeKey, at: SimTime) {
        // Ignore a message delayed by a pause, since the runtime may be paused by now.
        if at == cx.now() {
            self.worker_cx.probes.mark_steady(key);
        }
    }

    /// Resumes a pod's suspended probes when the runtime reports that they may start failing.
    pub(crate) fn on_probes_may_fail(&mut self, cx: &mut Cx<'_>, pod: Uid, before_calls: bool) {
        let order = if before_calls { WakeOrder::BeforeCalls } else { WakeOrder::Last };
        self.worker_cx.wake_probes_with_order(cx, cx.me(), (Some(pod), order));
    }

    /// Resumes all suspended probes, because this kubelet or its container runtime is about to be paused.
    pub fn wake_probes_for_pause(&mut self, cx: &mut Cx<'_>, slot: Slot) {
        self.worker_cx.wake_probes_with_order(cx, slot, (None, WakeOrder::First));
    }

    /// Returns whether any probe is suspended or expected to keep succeeding.
    pub const fn has_steady_probes(&self) -> bool {
        self.worker_cx.probes.has_steady_probes()
    }

    /// Disables the skipping of probes, so that tests can compare runs with and without it.
    pub const fn keep_probes_awake(&mut self) {
        self.worker_cx.lets_probes_sleep = false;
    }
}
