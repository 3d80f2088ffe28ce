//! The address of an actor.
//!
//! An actor's address is its slot, and every crash starts a new *incarnation* of the slot. A message
//! addressed to an earlier incarnation is dropped on delivery, so a crash never requires searching the queue.

use std::fmt;

/// An actor's address, which is stable across crashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Slot(pub u32);

impl Slot {
    /// The sender of external events: scenario steps, faults and user input.
    pub const OUTSIDE: Slot = Slot(u32::MAX);

    /// The slot as an index into a table of actors.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// One incarnation of an actor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ActorId {
    /// The actor's slot.
    pub slot: Slot,
    /// The incarnation number: starts at 0 and increases with every crash.
    pub life: u32,
}

impl fmt::Display for ActorId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.slot.0, self.life)
    }
}
