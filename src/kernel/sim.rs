//! The event loop: pops the earliest event, advances the clock, updates the digest and delivers.
//! Also starts and crashes actors.

use super::OrderedMap;

use super::actor::{ActorId, Slot};
use super::digest::Digest;
use super::event::{DropReason, Event, EventId, KernelNote, Message, NoteRecord};
use super::handler_context::{ActorStatus, Cx, EngineState, NoteDetailLevel};
use super::intervention::{CRASH, PAUSE, POWER_OFF, POWER_ON, RESTART, RESUME};
use super::livelock::{DELIVERIES_MAX, Livelock};
use super::network_links::{LinkFaultId, Links};
use super::omitted_events::OmittedEvents;
use super::queue::Queue;
use super::random_streams::RandomStreams;
use super::time::{SimTime, Span};

/// The simulated system: all actors and the routing between them.
pub trait World: Clone {
    /// The enum of all messages.
    type Msg: Message;
    /// The enum of all notes for observers.
    type Note: Clone + std::fmt::Debug + From<KernelNote>;

    /// Delivers `event` to its recipient.
    fn deliver(&mut self, cx: &mut Cx<'_, Self::Msg, Self::Note>, event: Event<Self::Msg>);

    /// Whether a message is delivered even if its recipient is paused or down, because a service that does not
    /// fail with that actor shares its address.
    fn is_always_delivered(_msg: &Self::Msg) -> bool {
        false
    }

    /// Starts an actor, at boot or after a crash.
    fn start(&mut self, cx: &mut Cx<'_, Self::Msg, Self::Note>, slot: Slot, start: StartReason);

    /// Called just before [`World::crash`], for state that is computed lazily and survives the crash.
    #[doc(hidden)]
    fn before_crash(&mut self, _slot: Slot, _now: SimTime) {}

    /// Discards a crashed actor's volatile state. It receives no events until it restarts.
    fn crash(&mut self, slot: Slot);

    /// Called when a message's recipient is down, so that the world can respond like the host's network
    /// stack.
    fn refused(&mut self, cx: &mut Cx<'_, Self::Msg, Self::Note>, event: &Event<Self::Msg>);
}

/// The reason an actor is started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StartReason {
    /// The start of the run.
    Boot,
    /// A restart after a crash. Only the state on disk survives.
    Restart,
}

/// Whether an actor can handle events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActorState {
    /// The actor handles events.
    Running,
    /// Events are buffered, as for a process under SIGSTOP or a hung machine.
    Paused,
    /// The actor is down and its events are dropped.
    Crashed,
}

/// A read-only observer of event deliveries.
pub trait Observer<W: World> {
    /// Called before an event is handled.
    fn before(&mut self, event: &Event<W::Msg>);
    /// Called after an event is handled, with the notes that it emitted.
    fn after(&mut self, world: &W, notes: &mut Vec<NoteRecord<W::Note>>);
}

/// An observer that discards all notes.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoopObserver;

impl<W: World> Observer<W> for NoopObserver {
    fn before(&mut self, _event: &Event<W::Msg>) {}
    fn after(&mut self, _world: &W, notes: &mut Vec<NoteRecord<W::Note>>) {
        notes.clear();
    }
}

/// The complete state of a simulation. A clone is a checkpoint.
#[derive(Clone, Debug)]
pub struct Sim<W: World> {
    core: EngineState<W::Msg, W::Note>,
    world: W,
}

impl<W: World> Sim<W> {
    /// Creates a simulation of `world` with `actors` slots, all up but not yet started.
    pub fn new(world: W, actors: usize, links: Links, seed: u64) -> Self {
        let core = EngineState {
            now: SimTime::ZERO,
            queue: Queue::new(),
            last_id: 0,
            rng: RandomStreams::new(seed),
            links,
            actors: vec![ActorStatus::INITIAL; actors],
            held: OrderedMap::new(),
            digest: Digest::default(),
            delivered: 0,
            delivered_before: 0,
            omitted: OmittedEvents::default(),
            livelock: None,
            notes: Vec::new(),
            detail: NoteDetailLevel::Nothing,
            power_changes: Vec::new(),
            latency_suspended_at: None,
        };
        Sim { core, world }
    }

    /// The current virtual time.
    pub fn now(&self) -> SimTime {
        self.core.now
    }

    /// The state of all actors.
    pub fn world(&self) -> &W {
        &self.world
    }

    /// Mutable access to the actors, for tests and for setup before boot.
    pub fn world_mut(&mut self) -> &mut W {
        &mut self.world
    }

    /// Mutable access to the network, for injecting faults.
    pub fn links_mut(&mut self) -> &mut Links {
        &mut self.core.links
    }

    /// Heals a partition or slow link and resends the delayed messages, which [`Links::heal`] alone cannot
    /// do. Returns false if it was already healed.
    pub fn heal(&mut self, id: LinkFaultId) -> bool {
        let EngineState { links, queue, rng, now, .. } = &mut self.core;
        links.heal_and_resend(id, queue, rng, *now)
    }

    /// The network topology and its faults.
    pub fn links(&self) -> &Links {
        &self.core.links
    }

    /// The digest of all deliveries so far.
    pub fn digest(&self) -> Digest {
        self.core.digest
    }

    /// How many events were delivered so far.
    pub fn delivered(&self) -> u64 {
        self.core.delivered
    }

    /// How many events were due so far, but were left out because their delivery would do nothing.
    #[doc(hidden)]
    pub fn omitted(&self) -> u64 {
        self.core.omitted.count(self.core.now)
    }

    /// How many events are pending.
    pub fn pending(&self) -> usize {
        self.core.queue.len()
    }

    /// The random seed of the run.
    pub fn seed(&self) -> u64 {
        self.core.rng.seed()
    }

    /// When the next event is due.
    pub fn next_at(&self) -> Option<SimTime> {
        self.core.queue.next_at()
    }

    /// The ID of the most recently sent event.
    pub fn last_event(&self) -> EventId {
        EventId(self.core.last_id)
    }

    /// Sets which notes are recorded. This does not affect the run.
    pub fn observe(&mut self, detail: NoteDetailLevel) {
        self.core.detail = detail;
    }

    /// Stops recording the notes beyond `detail`.
    pub fn limit_notes(&mut self, detail: NoteDetailLevel) {
        self.core.detail = self.core.detail.min(detail);
    }

    /// The state of an actor.
    pub fn state(&self, slot: Slot) -> ActorState {
        self.core.state(slot)
    }

    /// Keeps an actor down at boot, until another actor [switches it on](Cx::switch).
    pub fn leave_out(&mut self, slot: Slot) {
        self.core.status_mut(slot).state = ActorState::Crashed;
    }

    /// Starts every actor that is not down, in slot order.
    pub fn boot(&mut self) {
        for index in 0..self.core.actors.len() {
            let slot = Slot(u32::try_from(index).expect("fewer than 2^32 actors"));
            if self.core.state(slot) != ActorState::Crashed {
                self.start_actor(slot, EventId::NONE, StartReason::Boot);
            }
        }
    }

    /// Delivers the next event. Returns false if the queue is empty or a livelock was detected.
    pub fn step(&mut self, observer: &mut impl Observer<W>) -> bool {
        if self.core.livelock.is_some() {
            return false;
        }
        let Some((at, event)) = self.core.queue.pop() else { return false };
        self.core.set_now(at);
        if self.core.current_instant_delivery_count() >= DELIVERIES_MAX {
            self.core.livelock = Some(self.core.diagnose_livelock(event));
            return false;
        }
        self.deliver(event, observer);
        true
    }

    /// The livelock that ended the run, if any.
    pub fn livelock(&self) -> Option<Livelock> {
        self.core.livelock
    }

    /// Delivers all events due up to `until`, then advances the clock to it.
    pub fn run_until(&mut self, until: SimTime, observer: &mut impl Observer<W>) {
        while self.core.queue.next_at().is_some_and(|at| at <= until) && self.step(observer) {}
        self.advance_to(until);
    }

    /// Advances the clock to `at`, provided that no event is due before that time.
    pub fn advance_to(&mut self, at: SimTime) {
        let idle = self.core.queue.next_at().is_none_or(|next| next >= at);
        if idle && self.core.livelock.is_none() {
            self.core.set_now(at);
        }
    }

    /// Injects an external message, due immediately. It gets an event ID and is included in the digest.
    pub fn inject(&mut self, to: Slot, msg: impl Into<W::Msg>) -> EventId {
        self.inject_because(EventId::NONE, to, msg)
    }

    /// Like `inject`, but records an external intervention as the cause of the message.
    pub fn inject_because(&mut self, cause: EventId, to: Slot, msg: impl Into<W::Msg>) -> EventId {
        let outside = ActorId { slot: Slot::OUTSIDE, life: 0 };
        let to = self.core.address(to);
        self.core.push(self.core.now, cause, outside, to, msg.into());
        EventId(self.core.last_id)
    }

    /// Kills an actor: its volatile state is gone, its pending messages are dropped.
    pub fn crash(&mut self, slot: Slot) {
        let event = self.intervene(slot, CRASH);
        if self.kill_actor(slot) {
            self.core.emit_kernel_note(event, KernelNote::Crashed(slot));
        }
    }

    /// Crashes an actor. Returns false if it was already down.
    fn kill_actor(&mut self, slot: Slot) -> bool {
        let status = self.core.status_mut(slot);
        if status.state == ActorState::Crashed {
            return false;
        }

        status.state = ActorState::Crashed;
        // Queued messages and timers name the old incarnation, so `deliver` drops them even after a restart.
        status.incarnation += 1;
        self.core.held.remove(&slot);
        self.world.before_crash(slot, self.core.now);
        self.world.crash(slot);
        true
    }

    /// Restarts a crashed actor as a new incarnation.
    pub fn restart(&mut self, slot: Slot) {
        let event = self.intervene(slot, RESTART);
        if self.core.state(slot) != ActorState::Crashed {
            return;
        }
        self.core.status_mut(slot).state = ActorState::Running;
        self.core.emit_kernel_note(event, KernelNote::Restarted(slot));
        self.start_actor(slot, event, StartReason::Restart);
    }

    /// Pauses an actor. Incoming events are buffered.
    pub fn pause(&mut self, slot: Slot) {
        let event = self.intervene(slot, PAUSE);
        let status = self.core.status_mut(slot);
        if status.state == ActorState::Running {
            status.state = ActorState::Paused;
            self.core.emit_kernel_note(event, KernelNote::Paused(slot));
        }
    }

    /// Resumes a paused actor and delivers its buffered events in order.
    pub fn resume(&mut self, slot: Slot) {
        let event = self.intervene(slot, RESUME);
        if self.core.state(slot) != ActorState::Paused {
            return;
        }
        let now = self.core.now;
        self.core.status_mut(slot).state = ActorState::Running;
        for mut buffered in self.core.held.remove(&slot).unwrap_or_default() {
            buffered.at = now;
            self.core.queue.push(now, buffered);
        }
        self.core.emit_kernel_note(event, KernelNote::Resumed(slot));
    }

    /// Assigns an event ID to an external intervention, so that its effects can refer to it as their cause.
    ///
    /// `kind` is a number below 256 that distinguishes this kind of intervention from others in the digest.
    pub fn intervene(&mut self, slot: Slot, kind: u64) -> EventId {
        // No message is delivered, so the digest would otherwise miss the intervention and its time.
        self.core.digest.fold(self.core.now.as_nanos());
        self.digest_intervention(slot, kind);

        self.core.last_id += 1;
        EventId(self.core.last_id)
    }

    fn digest_intervention(&mut self, slot: Slot, kind: u64) {
        self.core.digest.fold(u64::from(slot.0) << 8 | kind);
    }

    /// Records an external note, such as a planned fault or a bookmark.
    pub fn note(&mut self, event: EventId, note: W::Note) {
        if self.core.detail != NoteDetailLevel::Nothing {
            let at = self.core.now;
            self.core.notes.push(NoteRecord { at, event, actor: Slot::OUTSIDE, note });
        }
    }

    /// Passes the pending notes to `observer`.
    pub fn flush(&mut self, observer: &mut impl Observer<W>) {
        observer.after(&self.world, &mut self.core.notes);
    }

    fn start_actor(&mut self, slot: Slot, event: EventId, start: StartReason) {
        let me = self.core.address(slot);
        let mut cx = Cx { core: &mut self.core, me, event, sender: me };
        self.world.start(&mut cx, slot, start);
    }

    fn deliver(&mut self, event: Event<W::Msg>, observer: &mut impl Observer<W>) {
        let to = event.to;
        let status = self.core.status_mut(to.slot);
        let is_current = status.incarnation == to.life;
        let state = status.state;
        let alive =
            state == ActorState::Running && is_current || W::is_always_delivered(&event.msg);
        if !alive && state == ActorState::Paused && is_current {
            let id = event.id;
            self.core.held.entry(to.slot).or_default().push(event);
            self.core.emit_kernel_note(id, KernelNote::Held { event: id, to: to.slot });
            return;
        }
        self.core.delivered += 1;
        self.update_digest(&event, alive);
        observer.before(&event);
        let id = event.id;
        if alive {
            let mut cx = Cx { core: &mut self.core, me: to, event: event.id, sender: event.from };
            self.world.deliver(&mut cx, event);
        } else {
            self.drop_undeliverable(&event);
        }
        if !self.core.power_changes.is_empty() {
            self.apply_power_changes(id);
        }
        if self.core.detail != NoteDetailLevel::Nothing {
            observer.after(&self.world, &mut self.core.notes);
        }
    }

    /// Powers actors on or off as requested by the handler of `event`.
    fn apply_power_changes(&mut self, event: EventId) {
        for (slot, power_on) in std::mem::take(&mut self.core.power_changes) {
            self.digest_intervention(slot, if power_on { POWER_ON } else { POWER_OFF });
            if !power_on {
                self.kill_actor(slot);
            } else if self.core.state(slot) == ActorState::Crashed {
                self.core.status_mut(slot).state = ActorState::Running;
                self.start_actor(slot, event, StartReason::Restart);
            }
        }
    }

    fn drop_undeliverable(&mut self, event: &Event<W::Msg>) {
        if event.from == event.to {
            return; // a timer of an earlier incarnation is dropped silently
        }
        let lost = KernelNote::Lost {
            event: event.id,
            from: event.from.slot,
            to: event.to.slot,
            why: DropReason::Dead,
        };
        self.core.emit_kernel_note(event.id, lost);
        let mut cx = Cx { core: &mut self.core, me: event.to, event: event.id, sender: event.from };
        self.world.refused(&mut cx, event);
    }

    fn update_digest(&mut self, event: &Event<W::Msg>, alive: bool) {
        let digest = &mut self.core.digest;
        digest.fold(event.at.as_nanos());
        digest.fold(event.id.0 << 1 | u64::from(alive));
        digest.fold(u64::from(event.from.slot.0) << 32 | u64::from(event.to.slot.0));
        event.msg.digest(digest);
    }
}

impl<W: World> Sim<W> {
    /// Runs for `span` without an observer. Used in tests and benchmarks.
    pub fn run_for(&mut self, span: Span) {
        let until = self.core.now + span;
        self.run_until(until, &mut NoopObserver);
    }
}
