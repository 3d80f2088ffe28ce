//! etcd: the replicated store behind the API server.
//!
//! | File | Contents |
//! |---|---|
//! | `config` | the settings and their defaults |
//! | `timing` | the settings that take a range of durations |
//! | `member` | the member actor, with submodules for Raft, disk and client handling |
//! | `member_set` | all members of a cluster and their shared data |
//! | `disk` | durable state and write latency |
//! | `clock` | the clocks of a member's machine |
//! | `bugs` | the injectable bugs |
//! | `store` | the multi-version store: revisions, ranges, transactions, compaction; pure and deterministic |
//! | `lease` | leases and their expiry on the leader |
//! | `watch` | this member's watchers, by key |
//! | `request_validation` | request validation before the log |
//! | `request_routing` | routing of requests to the log or the local store |

use prova_kernel as kernel;
use prova_raft as raft;
use prova_wire as wire;
use prova_wire::setting;

mod bugs;
mod clock;
mod config;
mod disk;
mod member;
mod member_set;
mod timing;

pub mod lease;
pub mod request_routing;
pub mod request_validation;
pub mod store;
pub mod watch;

pub use bugs::EtcdBug;
pub use config::{EtcdConfig, RaftSettings, SETTINGS};
pub use disk::MemberDisk;
pub use member::Member;
pub use member::MemberFault;
pub use member_set::MemberSet;
