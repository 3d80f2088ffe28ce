//! The context of an event handler: current time, own address, sending, timers, random numbers and
//! notes.
//!
//! A handler has access only to this context, so it cannot touch another actor, a system clock or a file.

use super::OrderedMap;

use super::actor::{ActorId, Slot};
use super::digest::Digest;
use super::event::{DropReason, Event, EventId, KernelNote, Message, NoteRecord};
use super::livelock::Livelock;
use super::network_links::{DeliveryOutcome, Links};
use super::omitted_events::OmittedEvents;
use super::queue::Queue;
use super::random_streams::{Purpose, RandomStreams, Stream};
use super::sim::ActorState;
use super::time::{SimTime, Span};
use super::timer::QueuedTimer;

/// All simulation state except that of the actors.
#[derive(Clone, Debug)]
pub struct EngineState<M, N> {
    pub(super) now: SimTime,
    pub(super) queue: Queue<Event<M>>,
    pub(super) last_id: u64,
    pub(super) rng: RandomStreams,
    pub(super) links: Links,
    pub(super) actors: Vec<ActorStatus>,
    /// Events buffered for paused actors.
    pub(super) held: OrderedMap<Slot, Vec<Event<M>>>,
    pub(super) digest: Digest,
    pub(super) delivered: u64,
    /// The value of `delivered` at the start of the current instant.
    pub(super) delivered_before: u64,
    pub(super) omitted: OmittedEvents,
    pub(super) livelock: Option<Livelock>,
    pub(super) notes: Vec<NoteRecord<N>>,
    pub(super) detail: NoteDetailLevel,
    /// Actors to power on (true) or off after the current event.
    pub(super) power_changes: Vec<(Slot, bool)>,
    /// See [`Cx::suspend_latency`].
    pub(super) latency_suspended_at: Option<SimTime>,
}

/// The level of detail reported to observers. It does not affect the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum NoteDetailLevel {
    /// No notes are emitted.
    #[default]
    Nothing,
    /// Emits only the notes needed to decide whether the run passed. This level scales to thousands of nodes.
    Brief,
    /// Also emits the decisions that a diagnosis reads, such as why a pod has no node.
    Decisions,
    /// Also emits the notes that causal chains need.
    Causes,
    /// All notes.
    Full,
}

/// The engine's state for one actor. Kept small because it is read for every message.
#[derive(Clone, Copy, Debug)]
pub(super) struct ActorStatus {
    pub(super) incarnation: u32,
    pub(super) state: ActorState,
}

impl ActorStatus {
    pub(super) const INITIAL: ActorStatus =
        ActorStatus { incarnation: 0, state: ActorState::Running };
}

/// The context passed to an event handler.
#[derive(Debug)]
pub struct Cx<'a, M, N> {
    pub(super) core: &'a mut EngineState<M, N>,
    pub(super) me: ActorId,
    pub(super) event: EventId,
    /// The sender of the event, or the actor itself at startup.
    pub(super) sender: ActorId,
}

impl<M: Message, N: From<KernelNote>> Cx<'_, M, N> {
    /// The current virtual time.
    #[inline]
    pub fn now(&self) -> SimTime {
        self.core.now
    }

    /// The address of the current actor.
    #[inline]
    pub fn me(&self) -> Slot {
        self.me.slot
    }

    /// Returns the ID of the event being handled, which is recorded as the cause of every message that the
    /// handler sends.
    #[inline]
    pub fn event(&self) -> EventId {
        self.event
    }

    /// The current event, for use in a later [detailed note](Self::note_in_detail). `None` if detailed notes
    /// are disabled.
    #[inline]
    pub fn event_in_detail(&self) -> Option<EventId> {
        self.tells_details().then_some(self.event)
    }

    /// Sends a datagram, which the network may drop, duplicate or reorder.
    pub fn send(&mut self, to: Slot, msg: impl Into<M>) {
        let delivery = self.core.links.send_datagram(&mut self.core.rng, self.me.slot, to);
        self.dispatch(self.core.address(to), msg.into(), delivery);
    }

    /// Like [`Self::send`], but returns the message if a lossy link dropped it, so that it can be sent again.
    #[must_use]
    pub fn try_send(&mut self, to: Slot, msg: impl Into<M>) -> Option<M> {
        let delivery = self.core.links.send_datagram(&mut self.core.rng, self.me.slot, to);
        let msg = msg.into();
        let lost = (delivery == DeliveryOutcome::Lost).then(|| msg.clone());
        self.dispatch(self.core.address(to), msg, delivery);
        lost
    }

    /// The time at which a datagram would arrive, drawn as by [`Self::send`], but without an event. Returns `None`
    /// and draws nothing unless `to` is running and the datagram is certain to reach it once, within `limit`.
    #[doc(hidden)]
    pub fn certain_arrival(&mut self, to: Slot, limit: Span) -> Option<SimTime> {
        if !self.is_up(to) {
            return None;
        }
        let delay = self.core.links.certain_delay(&mut self.core.rng, (self.me.slot, to), limit)?;
        let arrival = self.core.now + delay;
        self.core.omitted.record(arrival, self.core.now);
        Some(arrival)
    }

    /// Sends on the ordered connection to `to`. Only a partition can drop the message.
    pub fn stream(&mut self, to: Slot, msg: impl Into<M>) {
        let pair = (self.me.slot, to);
        let delivery = if self.is_latency_suspended() {
            self.core.links.send_without_latency(self.core.now, pair)
        } else {
            self.core.links.send_on_stream(&mut self.core.rng, self.core.now, pair)
        };
        self.dispatch(self.core.address(to), msg.into(), delivery);
    }

    /// Like [`Self::stream`], but to the incarnation that sent the current event. The reply is dropped if the
    /// sender has crashed since.
    pub fn reply(&mut self, msg: impl Into<M>) {
        let pair = (self.me.slot, self.sender.slot);
        let delivery = self.core.links.send_on_stream(&mut self.core.rng, self.core.now, pair);
        self.dispatch(self.sender, msg.into(), delivery);
    }

    /// Sets a timer: delivers `msg` to this actor after `span`, bypassing the network.
    pub fn after(&mut self, span: Span, msg: impl Into<M>) {
        let at = self.core.now + span;
        self.core.push(at, self.event, self.me, self.me, msg.into());
    }

    /// Like [`Self::after`], but also removes the event of `previous` if that is still queued. An event that was
    /// buffered while the actor was paused may still be delivered, so its message needs a token.
    pub fn replace_timer(
        &mut self,
        previous: QueuedTimer,
        span: Span,
        msg: impl Into<M>,
    ) -> QueuedTimer {
        let queued = self.core.queue.get(previous.index);
        if let Some(at) = queued.filter(|event| event.id == previous.event).map(|event| event.at) {
            self.core.queue.cancel(previous.index, at);
            self.core.omitted.record(at, self.core.now);
        }

        self.core.last_id += 1;
        let (at, id) = (self.core.now + span, EventId(self.core.last_id));
        let event =
            Event { at, id, cause: self.event, from: self.me, to: self.me, msg: msg.into() };
        QueuedTimer { event: id, index: self.core.queue.push_indexed(at, event) }
    }

    /// Delivers `msg` to a process on the same host after `span`, bypassing the network.
    pub fn hand_over(&mut self, to: Slot, span: Span, msg: impl Into<M>) {
        let at = self.core.now + span;
        let to = self.core.address(to);
        self.core.push(at, self.event, self.me, to, msg.into());
    }

    /// The random stream of this actor for `purpose`.
    pub fn chance(&mut self, purpose: Purpose) -> &mut Stream {
        self.core.rng.stream(self.me.slot, purpose)
    }

    /// Emits a note to the observers. The closure is not called if there are none.
    #[inline]
    pub fn note(&mut self, note: impl FnOnce() -> N) {
        if self.core.detail != NoteDetailLevel::Nothing {
            let record = NoteRecord {
                at: self.core.now,
                event: self.event,
                actor: self.me.slot,
                note: note(),
            };
            self.core.notes.push(record);
        }
    }

    /// Emits a note that a diagnosis reads, but the verdict does not.
    #[inline]
    pub fn note_for_diagnosis(&mut self, note: impl FnOnce() -> N) {
        if self.core.detail >= NoteDetailLevel::Decisions {
            self.note(note);
        }
    }

    /// Emits a large or frequent note, only if causes are recorded.
    #[inline]
    pub fn note_in_detail(&mut self, note: impl FnOnce() -> N) {
        if self.tells_details() {
            self.note(note);
        }
    }

    /// Emits a note that only a view of single messages or requests reads.
    #[inline]
    pub fn note_for_inspection(&mut self, note: impl FnOnce() -> N) {
        if self.core.detail == NoteDetailLevel::Full {
            self.note(note);
        }
    }

    /// Whether [`Cx::note_in_detail`] is enabled. Use it only to skip building expensive notes; it must not
    /// affect behavior.
    #[inline]
    pub fn tells_details(&self) -> bool {
        self.core.detail >= NoteDetailLevel::Causes
    }

    /// Powers another actor on or off after this event, which becomes the cause of its startup. Only the
    /// cloud provider may call this.
    pub fn switch(&mut self, slot: Slot, power_on: bool) {
        self.core.power_changes.push((slot, power_on));
    }

    /// Whether `slot` is up (neither crashed nor paused). Only the routing module may call this; components
    /// must detect failures through timeouts.
    pub fn is_up(&self, slot: Slot) -> bool {
        self.core.state(slot) == ActorState::Running
    }

    /// Whether a datagram from `from` is guaranteed to reach `to` within `span`. Only the routing module may
    /// call this.
    pub fn is_near(&mut self, (from, to): (Slot, Slot), span: Span) -> bool {
        let link = self.core.links.link_between(from, to);
        link.is_some_and(|link| link.loss_ppm == 0 && link.latency + link.jitter <= span)
    }

    /// Returns the latency of a link without jitter, so no random number is consumed. Returns `None` if a
    /// network partition separates the two actors.
    #[doc(hidden)]
    pub fn base_latency(&mut self, (from, to): (Slot, Slot)) -> Option<Span> {
        if from == to {
            return Some(Span::ZERO);
        }
        self.core.links.link_between(from, to).map(|link| link.latency)
    }

    /// Makes [`Self::stream`] deliver without latency and without drawing random numbers until the clock
    /// advances. Messages between idle actors then do not affect the rest of the run. Only the routing module
    /// may call this.
    #[doc(hidden)]
    pub const fn suspend_latency(&mut self) {
        self.core.latency_suspended_at = Some(self.core.now);
    }

    /// Whether [`Self::suspend_latency`] was called at the current virtual time.
    #[doc(hidden)]
    #[inline]
    pub fn is_latency_suspended(&self) -> bool {
        self.core.latency_suspended_at == Some(self.core.now)
    }

    /// Whether all messages on a stream arrived before the current time. Only the routing module may call
    /// this.
    #[doc(hidden)]
    pub fn is_stream_idle(&self, pair: (Slot, Slot)) -> bool {
        self.core.links.last_arrival(pair) < self.core.now
    }

    fn dispatch(&mut self, to: ActorId, msg: M, delivery: DeliveryOutcome) {
        let from = self.me;
        let now = self.core.now;
        match delivery {
            DeliveryOutcome::Arrives(delay) => {
                self.core.push(now + delay, self.event, from, to, msg)
            }
            DeliveryOutcome::Duplicated(first, second) => {
                self.core.push(now + first, self.event, from, to, msg.clone());
                self.core.push(now + second, self.event, from, to, msg);
            }
            DeliveryOutcome::Partitioned => {
                self.core.drop_message(self.event, (from, to), DropReason::Cut)
            }
            DeliveryOutcome::Lost => {
                self.core.drop_message(self.event, (from, to), DropReason::Lossy)
            }
        }
    }
}

impl<M: Message, N: From<KernelNote>> EngineState<M, N> {
    pub(super) fn push(&mut self, at: SimTime, cause: EventId, from: ActorId, to: ActorId, msg: M) {
        self.last_id += 1;
        let event = Event { at, id: EventId(self.last_id), cause, from, to, msg };
        self.queue.push(at, event);
    }

    /// Records a lost message. It still gets an event ID, so that notes can refer to it.
    fn drop_message(&mut self, cause: EventId, (from, to): (ActorId, ActorId), reason: DropReason) {
        self.last_id += 1;
        self.digest.fold(self.last_id);
        let event = EventId(self.last_id);
        self.emit_kernel_note(
            cause,
            KernelNote::Lost { event, from: from.slot, to: to.slot, why: reason },
        );
    }

    pub(super) fn emit_kernel_note(&mut self, event: EventId, note: KernelNote) {
        if self.detail != NoteDetailLevel::Nothing {
            self.notes.push(NoteRecord {
                at: self.now,
                event,
                actor: Slot::OUTSIDE,
                note: note.into(),
            });
        }
    }

    /// The address of the current incarnation of `slot`.
    pub(super) fn address(&self, slot: Slot) -> ActorId {
        let incarnation = self.actors.get(slot.index()).map_or(0, |status| status.incarnation);
        ActorId { slot, life: incarnation }
    }

    pub(super) fn state(&self, slot: Slot) -> ActorState {
        self.actors.get(slot.index()).map_or(ActorState::Running, |status| status.state)
    }

    /// Returns the status of `slot`, growing the table if needed.
    pub(super) fn status_mut(&mut self, slot: Slot) -> &mut ActorStatus {
        assert!(slot != Slot::OUTSIDE, "Slot::OUTSIDE is not a simulated actor");
        while self.actors.len() <= slot.index() {
            self.actors.push(ActorStatus::INITIAL);
        }
        &mut self.actors[slot.index()]
    }
}
