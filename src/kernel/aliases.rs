//! Released names of items that have been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod root {
    pub use crate::{
        DropReason as LostWhy, Livelock as Standstill, NoopObserver as Quiet, NoteRecord as Noted,
        RandomStreams as Chance, SetIter as Members, StartReason as Start, TimerToken as Ticket,
    };
}
