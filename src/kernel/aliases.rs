//! Aliases that preserve the released names of renamed items, grouped by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod root {
    pub use crate::ChunkedList as Chunks;
    pub use crate::DropReason as LostWhy;
    pub use crate::DurationDistribution as Dist;
    pub use crate::EngineState as Core;
    pub use crate::LinkFaultId as CutId;
    pub use crate::Livelock as Standstill;
    pub use crate::NoopObserver as Quiet;
    pub use crate::NoteDetailLevel as Detail;
    pub use crate::NoteRecord as Noted;
    pub use crate::RandomStreams as Chance;
    pub use crate::SetIter as Members;
    pub use crate::SharedList as Few;
    pub use crate::StartReason as Start;
    pub use crate::TimerToken as Ticket;
}
