//! Events, the messages that they carry, and the kernel's notes about them.

use std::fmt;

use super::actor::{ActorId, Slot};
use super::digest::Digest;
use super::time::SimTime;

/// The number of an event: its place in the order of sending.
///
/// It doubles as the name of a cause. Range: 1 ..; 0 means "nothing caused this".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventId(pub u64);

impl EventId {
    /// No event: the beginning of a run.
    pub const NONE: EventId = EventId(0);
}

/// A message on its way, or a timer that will ring.
///
/// `(at, id)` is a total order: within one instant, first sent is first served.
#[derive(Clone, Debug)]
pub struct Event<M> {
    /// When it is delivered.
    pub at: SimTime,
    /// Its number.
    pub id: EventId,
    /// The event whose handling sent it.
    pub cause: EventId,
    /// Who sent it.
    pub from: ActorId,
    /// Whom it is for, in which life.
    pub to: ActorId,
    /// What it says.
    pub msg: M,
}

/// What a message must offer to the engine.
pub trait Message: Clone + fmt::Debug {
    /// Folds everything into `digest` that tells this message from another.
    fn digest(&self, digest: &mut Digest);
}

/// Why a message did not arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LostWhy {
    /// The life it was sent to is over.
    Dead,
    /// A partition lies between the two sites.
    Cut,
    /// The link lost it.
    Lossy,
}

/// What the engine itself tells the observers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KernelNote {
    /// A message was lost on the way or found nobody.
    Lost {
        /// The lost event.
        event: EventId,
        /// Who sent it.
        from: Slot,
        /// Whom it was for.
        to: Slot,
        /// Why.
        why: LostWhy,
    },
    /// A message waits because its receiver is paused.
    Held {
        /// The waiting event.
        event: EventId,
        /// The paused receiver.
        to: Slot,
    },
    /// An actor crashed; its volatile state is gone.
    Crashed(Slot),
    /// A crashed actor began a new life.
    Restarted(Slot),
    /// An actor stopped handling events, but keeps its state.
    Paused(Slot),
    /// A paused actor goes on.
    Resumed(Slot),
}

/// A fact for the observers, with its moment and its cause.
#[derive(Clone, Debug)]
pub struct Noted<N> {
    /// When it was noted.
    pub at: SimTime,
    /// The event that was being handled.
    pub event: EventId,
    /// The actor that noted it.
    pub actor: Slot,
    /// The fact.
    pub note: N,
}
