//! The discrete-event simulation kernel, which is independent of Kubernetes.
//!
//! The event loop pops the earliest event, advances the virtual clock and delivers it to an actor. The actor
//! changes only its own state and sends messages, which become later events. All state (clock, queue, RNGs,
//! links, incarnations) is plain data, so a clone of [`Sim`] is a checkpoint and the same seed gives a
//! bit-identical run.
//!
//! | File | Contents |
//! |---|---|
//! | `time` | [`SimTime`] and [`Span`] in whole nanoseconds; parsing and formatting |
//! | `go_duration` | the syntax of Go's durations |
//! | `queue` | the pending events, a stable monotone priority queue |
//! | `actor` `event` `timer` | addresses, incarnations, events, timers |
//! | `handler_context` | a handler's context: time, sending, timers, random numbers, notes |
//! | `omitted_events` | counts the events that were left out |
//! | `sim` | the loop, crash, pause, resume, restart |
//! | `random_streams` | random numbers, one stream per (seed, actor, purpose) |
//! | `duration_distributions` | integer, table-driven distributions |
//! | `network_links` | sites, latency, loss, partitions |
//! | `digest` | the digest of a run |
//! | `intervention` | the kinds of external change that the digest distinguishes |
//! | `calendar` | dates and RFC 3339 timestamps |
//! | `fnv` | the FNV-1a hash |
//! | `livelock` | livelock detection |
//! | `deterministic_hash_map` | a hash map without iteration |
//! | `ordered_map` | an ordered map and set optimized for code size |
//! | `sorting` | stable sorts optimized for code size |
//! | `copy_on_write` `shared_short_list` | a copy-on-write value; a shared short list |
//! | `cow_hash_map` `cow_sorted_map` `chunked_list` | a look-up table, a sorted map and a list, cheap to clone |
//! | `distribution_tables` | the tables of the distributions |

#![warn(missing_docs)]

mod actor;
pub mod calendar;
mod chunked_list;
mod copy_on_write;
mod cow_hash_map;
mod cow_sorted_map;
mod deterministic_hash_map;
mod digest;
mod distribution_tables;
mod duration_distributions;
mod event;
pub mod fnv;
pub mod go_duration;
mod handler_context;
pub mod intervention;
mod livelock;
mod network_links;
mod omitted_events;
mod ordered_map;
mod queue;
mod random_streams;
mod shared_short_list;
mod sim;
mod sorting;
mod time;
mod timer;

pub use actor::{ActorId, Slot};
pub use chunked_list::ChunkedList;
pub use copy_on_write::Shared;
pub use cow_hash_map::SharedMap;
pub use cow_sorted_map::SortedMap;
pub use deterministic_hash_map::FixedMap;
pub use digest::Digest;
pub use duration_distributions::DurationDistribution;
pub use event::{DropReason, Event, EventId, KernelNote, Message, NoteRecord};
pub use handler_context::{Cx, EngineState, NoteDetailLevel};
pub use hashbrown::Equivalent;
pub use livelock::Livelock;
pub use network_links::LinkFaultUsage;
pub use network_links::{LinkFaultId, LinkSpec, Links, SiteId};
pub use ordered_map::{Iter, OrderedMap, OrderedSet, SetIter};
pub use queue::Queue;
pub use random_streams::{Purpose, RandomStreams, Stream};
pub use shared_short_list::SharedList;
pub use sim::{ActorState, NoopObserver, Observer, Sim, StartReason, World};
pub use sorting::StableSort;
pub use time::{ParseSpanError, SimTime, Span};
pub use timer::{QueuedTimer, Timer, TimerToken};
