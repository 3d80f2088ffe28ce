//! The discrete-event simulation kernel, which is independent of Kubernetes.
//!
//! One loop takes the earliest event from a queue, moves the virtual clock to it and hands it
//! to an actor; the actor changes only itself and sends messages, which become later events.
//! Everything a run depends on is a value in here (clock, queue, chance, links, lives), so a
//! clone of [`Sim`] is a checkpoint and the same seed gives the same run, bit for bit.
//!
//! | file | what lives there |
//! |---|---|
//! | `time` | [`SimTime`] and [`Span`] in whole nanoseconds; parsing and formatting |
//! | `queue` | the pending events, a stable monotone priority queue |
//! | `actor` | addresses, life numbers, events, timers |
//! | `cx` | the context of a handler: now, send, after, chance, note |
//! | `sim` | the loop, crash, pause, resume, restart |
//! | `chance` | random numbers, one stream per (seed, actor, purpose) |
//! | `dist` | integer, table-driven distributions |
//! | `links` | sites, latency, loss, partitions |
//! | `digest` | the digest of a run |
//! | `standstill` | livelock detection |
//! | `fixed_map` | a look-up table that offers no iteration |
//! | `ordered` | an ordered map and set that compile to little code |
//! | `shared` `few` | a copy-on-write value; a shared short list |
//! | `shared_map` `sorted_map` `chunks` | a look-up table, a sorted map and a list, cheap to clone |
//!
//! Floor: 0
//! Imports: nothing

mod actor;
mod chance;
mod chunks;
mod cx;
mod digest;
mod dist;
mod few;
mod fixed_map;
mod links;
mod ordered;
mod queue;
mod shared;
mod shared_map;
mod sim;
mod sorted_map;
mod standstill;
mod tables;
mod time;

pub use actor::{
    ActorId, Event, EventId, KernelNote, LostWhy, Message, Noted, Slot, Ticket, Timer,
};
pub use chance::{Chance, Purpose, Stream};
pub use chunks::Chunks;
pub use cx::{Core, Cx, Detail};
pub use digest::Digest;
pub use dist::Dist;
pub use few::Few;
pub use fixed_map::FixedMap;
pub use hashbrown::Equivalent;
pub use links::{CutId, LinkSpec, Links, SiteId};
pub use ordered::{Iter, Members, OrderedMap, OrderedSet};
pub use queue::Queue;
pub use shared::Shared;
pub use shared_map::SharedMap;
pub use sim::{ActorState, Observer, Quiet, Sim, Start, World};
pub use sorted_map::SortedMap;
pub use standstill::Standstill;
pub use time::{ParseSpanError, SimTime, Span};
