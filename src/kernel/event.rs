//! Events, the messages that they carry, and the kernel's notes about them.

use std::fmt;

use super::actor::{ActorId, Slot};
use super::digest::Digest;
use super::time::SimTime;

/// An event's sequence number, in send order.
///
/// Event IDs are also used to refer to the cause of an event. They start at 1, and 0 means that there is no
/// cause.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventId(pub u64);

impl EventId {
    /// The ID that represents the absence of an event, used at the beginning of a run.
    pub const NONE: EventId = EventId(0);
}

/// A message in flight or a pending timer.
///
/// `(at, id)` is a total order: events at the same instant are delivered in send order.
#[derive(Clone, Debug)]
pub struct Event<M> {
    /// The delivery time.
    pub at: SimTime,
    /// The sequence number.
    pub id: EventId,
    /// The event whose handler sent this one.
    pub cause: EventId,
    /// The sender.
    pub from: ActorId,
    /// The recipient and its incarnation.
    pub to: ActorId,
    /// The payload.
    pub msg: M,
}

/// The trait that the engine requires of message types.
pub trait Message: Clone + fmt::Debug {
    /// Hashes every field that distinguishes this message into `digest`.
    fn digest(&self, digest: &mut Digest);
}

/// Why a message did not arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DropReason {
    /// The recipient crashed, so the incarnation that the message was addressed to no longer exists.
    Dead,
    /// A partition separates the two sites.
    Cut,
    /// Random packet loss on the link.
    Lossy,
}

/// Notifications from the engine to observers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KernelNote {
    /// A message was dropped in transit or its recipient was down.
    Lost {
        /// The lost event.
        event: EventId,
        /// The sender.
        from: Slot,
        /// The recipient.
        to: Slot,
        /// The reason for the drop.
        why: DropReason,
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
    /// A crashed actor restarted as a new incarnation.
    Restarted(Slot),
    /// An actor stopped handling events, but keeps its state.
    Paused(Slot),
    /// A paused actor resumed.
    Resumed(Slot),
}

/// A note for observers, with its time and cause.
#[derive(Clone, Debug)]
pub struct NoteRecord<N> {
    /// The time at which the note was emitted.
    pub at: SimTime,
    /// The event that was being handled.
    pub event: EventId,
    /// The actor that emitted the note.
    pub actor: Slot,
    /// The note's content.
    pub note: N,
}
