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
//! | `random` | random numbers, one stream per (seed, actor, purpose) |
//! | `distributions` | integer, table-driven distributions |
//! | `links` | sites, latency, loss, partitions |
//! | `digest` | the digest of a run |
//! | `fnv` | the FNV-1a hash |
//! | `livelock` | livelock detection |
//! | `fixed_map` | a look-up table that offers no iteration |
//! | `ordered_map` | an ordered map and set that compile to little code |
//! | `copy_on_write` `shared_list` | a copy-on-write value; a shared short list |
//! | `shared_map` `sorted_map` `chunked_list` | a look-up table, a sorted map and a list, cheap to clone |
//!
//! Layer: 0
//! Imports: nothing

mod actor;
mod chunked_list;
mod copy_on_write;
mod cx;
mod digest;
mod distribution_tables;
mod distributions;
mod fixed_map;
#[doc(hidden)]
pub mod fnv;
mod links;
mod livelock;
mod ordered_map;
mod queue;
mod random;
mod shared_list;
mod shared_map;
mod sim;
mod sorted_map;
mod time;

pub use actor::{
    ActorId, Event, EventId, KernelNote, LostWhy, Message, Noted, Slot, Ticket, Timer,
};
pub use chunked_list::Chunks;
pub use copy_on_write::Shared;
pub use cx::{Core, Cx, Detail};
pub use digest::Digest;
pub use distributions::Dist;
pub use fixed_map::FixedMap;
pub use hashbrown::Equivalent;
pub use links::{CutId, LinkSpec, Links, SiteId};
pub use livelock::Standstill;
pub use ordered_map::{Iter, Members, OrderedMap, OrderedSet};
pub use queue::Queue;
pub use random::{Chance, Purpose, Stream};
pub use shared_list::Few;
pub use shared_map::SharedMap;
pub use sim::{ActorState, Observer, Quiet, Sim, Start, World};
pub use sorted_map::SortedMap;
pub use time::{ParseSpanError, SimTime, Span};
