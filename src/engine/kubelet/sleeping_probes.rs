//! Lets probes sleep while they can only succeed, and wakes them on their own ticks.
//!
//! One more success changes nothing once a probe's result is a success, so it need not be played.
//! The runtime says when a probe is steady, and when that ends. A failing probe never sleeps: each
//! failure is an Event.
//!
//! Invariant: every object is written at the same time and with the same content as if no probe slept.

use crate::api::Uid;
use crate::kernel::{SimTime, Slot, Span};
use crate::wire::cri::{ContainerIndex, CriCall, ProbeKind};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::{Cx, Note};

use super::Kubelet;
use super::pod_worker_context::{CRI_CALL, Hub};
use super::pod_worker_state::Worker;
use super::probe_schedule::{ProbeKey, Prober, Tick};

/// Where a change stands among the events of its instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    /// Before the ticks of the probes, and before the calls that reach the runtime.
    First,
    /// After the ticks, and before the calls.
    BeforeCalls,
    /// After both.
    Last,
}

impl Hub {
    /// Whether the kubelet is in a state that is too rare to let probes sleep through it: it retries
    /// something after each event, or has timers that may ring at the instant of a tick.
    pub(super) fn needs_every_tick(&self) -> bool {
        !self.resizes.is_empty()
            || self.reads_again
            || self.shutdown.is_on()
            || self.pressure.timer.armed()
    }

    /// Whether a tick is skipped. If not, the schedule expects the probe's next timer.
    pub(super) fn skips(
        &mut self,
        cx: &mut Cx<'_>,
        (worker, index): (&Worker, ContainerIndex),
        tick: Tick,
    ) -> bool {
        let (record, (.., kind)) = (worker.record(index), tick.prober.key);
        let is_settled = record.probes.as_ref().is_some_and(|own| own.keeps_succeeding(kind))
            && (record.ready || kind == ProbeKind::Liveness);
        // A deadline counts whole seconds from the same moment as the ticks.
        let may_tie = worker.pod.spec.active_deadline_seconds.is_some();
        if is_settled && !may_tie && !self.needs_every_tick() && self.probes.try_sleep(tick) {
            return true;
        }
        // If they were woken while this call is under way, theirs could not overtake it.
        self.ask_for_sleepers(cx, tick.due(), Some(&tick));
        self.probes.repeat(tick);
        false
    }

    /// Sends the calls that sleeping probes make at their tick `at`, which is at most a call's time ago.
    fn ask_for_sleepers(&mut self, cx: &mut Cx<'_>, at: SimTime, before: Option<&Tick>) {
        for tick in self.probes.take_tick(at, before) {
            let Prober { key: (_, container, probe), timeout, .. } = tick.prober;
            let call = RuntimeIn::Cri(CriCall::Probe { container, probe, timeout });
            cx.hand_over(self.facts.runtime, (at + CRI_CALL).since(cx.now()), call);
        }
    }

    /// Wakes the probes of `pod`, or of all pods.
    pub(super) fn wake_probes(&mut self, cx: &mut Cx<'_>, pod: Option<Uid>) {
        self.wake_probes_in(cx, cx.me(), (pod, Order::Last));
    }

    fn wake_probes_in(&mut self, cx: &mut Cx<'_>, me: Slot, (pod, order): (Option<Uid>, Order)) {
        if !self.probes.has_steady() {
            return;
        }
        let now = cx.now();
        let first_call = if order == Order::Last { now + Span::nanos(1) } else { now };
        let since = first_call.saturating_sub(CRI_CALL);
        for at in self.probes.skipped(pod, since) {
            if at < now || at == now && order != Order::First {
                self.ask_for_sleepers(cx, at, None);
            }
        }
        for tick in self.probes.wake(pod, since) {
            let (pod, container, kind) = tick.prober.key;
            let timer = KubeletIn::Timer(KubeletTimer::Probe(pod, container, kind));
            cx.hand_over(me, tick.due().since(now), timer);
        }
    }
}

impl Kubelet {
    /// The timer that was armed for the probe `key` rings.
    pub(super) fn probe_timer(&mut self, cx: &mut Cx<'_>, key: ProbeKey) {
        let tick = self.hub.probes.pop(cx.now());
        if let Some(tick) = &tick {
            cx.note_in_detail(|| Note::Because(tick.prober.cause));
        }
        let (pod, container, kind) = tick.map_or(key, |tick| tick.prober.key);
        self.with(cx, pod, |hub, cx, worker| hub.probe_due(cx, worker, (container, kind), tick));
    }

    /// The runtime said at `at` that a probe will succeed from then on.
    pub(super) fn probe_is_steady(&mut self, cx: &Cx<'_>, key: ProbeKey, at: SimTime) {
        // If the message has waited in a pause, the runtime may be paused by now.
        if at == cx.now() {
            self.hub.probes.mark_steady(key);
        }
    }

    /// The runtime takes that back for the probes of a pod.
    pub(super) fn probes_may_fail(&mut self, cx: &mut Cx<'_>, pod: Uid, before_calls: bool) {
        let order = if before_calls { Order::BeforeCalls } else { Order::Last };
        self.hub.wake_probes_in(cx, cx.me(), (Some(pod), order));
    }

    /// This kubelet, which is in the slot `me`, or its runtime is paused at this instant.
    pub(crate) fn wake_probes_for_pause(&mut self, cx: &mut Cx<'_>, me: Slot) {
        self.hub.wake_probes_in(cx, me, (None, Order::First));
    }

    /// Whether a probe sleeps or is about to.
    pub(crate) const fn has_steady_probes(&self) -> bool {
        self.hub.probes.has_steady()
    }

    /// Every probe has its own timer, and none sleeps: what sleeping is tested against.
    pub(crate) const fn keep_probes_awake(&mut self) {
        self.hub.lets_probes_sleep = false;
    }
}
