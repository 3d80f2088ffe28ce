//! The address of an actor.
//!
//! Death is a number: an actor's address is its slot, and every crash gives the slot a new
//! *life*. A message carries the life it was sent to; when that life is over, the message is
//! dropped. So nobody ever has to search the queue for messages of the dead.

use std::fmt;

/// The place of an actor on the stage; it stays the same over crashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Slot(pub u32);

impl Slot {
    /// The outside: scenario steps, faults, the person at the keyboard.
    pub const OUTSIDE: Slot = Slot(u32::MAX);

    /// The slot as an index into a table of actors.
    #[must_use]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// One life of one actor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ActorId {
    /// Which actor.
    pub slot: Slot,
    /// Which of its lives; the first is 0, every crash adds one.
    pub life: u32,
}

impl fmt::Display for ActorId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.slot.0, self.life)
    }
}
