//! The Raft consensus algorithm as a compact state machine without I/O.
//!
//! The inputs are messages, ticks and proposals. The outputs are messages to send, entries and a hard state
//! to persist, and committed entries to apply ([`Ready`]). The node uses no clock, disk, network or random
//! source and is `Clone`, so a simulated cluster is a plain value, tests are scripts, and the caller controls
//! disk latency.
//!
//! ```text
//!        tick(jitter)  step(message)  propose(data)  read_index(context)  transfer_leader(id)
//!              │             │              │                │                    │
//!              ▼             ▼              ▼                ▼                    ▼
//!        ┌──────────────────────────────── Node ────────────────────────────────────────┐
//!        └───────────────────────────────┬──────────────────────────────────────────────┘
//!                                        ▼ ready()
//!     write ──▶ disk ──▶ persisted(number) ──▶ messages_after_write leave
//!     messages ──▶ network at once              committed ──▶ state machine ──▶ applied(index)
//! ```
//!
//! The API and the rules follow etcd-io/raft (`RawNode`); the code is original. There are three deliberate
//! differences:
//! - Jitter is an argument of `tick`, the only input that checks the election timeout. The timeout is
//!   randomized at the first tick after each reset, so other calls need no random number.
//! - Appends are sent when `ready` is called, so all proposals since the last call share one message per
//!   follower.
//! - A candidate becomes leader only after its own vote is persisted, even if it already has a majority.
//!   Otherwise a crash could let it be elected twice in one term, with two different entries at one index.
//!
//! Membership changes are single or joint ([`ConfChange`]), and learners are supported. [`Options`] selects
//! lease reads, the election timeout range and a [`Bug`]. On a protocol violation, a node stops instead of
//! panicking ([`Node::failure`]).
//!
//! Simplified: writes may overlap and finish late, but they finish in order, and are acknowledged
//! by calls, not by messages (upstream's asynchronous storage writes); inflight limits count
//! messages, not bytes.
//!
//! Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended),
//! Ongaro's dissertation (pre-vote 9.6, check-quorum 6.2, reads 6.4, transfer 3.10, members 4),
//! etcd-io/raft 3.6 for everything they leave open.

#![warn(missing_docs)]

mod bugs;
mod conf_change;
mod config;
mod follower_progress;
mod log;
mod log_value_types;
mod message;
mod node;
mod options;
mod persistent_state;
mod quorum;
mod ready;
mod vote_decision;

pub use bugs::Bug;
pub use conf_change::{ConfChange, ConfChangeTransition, MembershipChange};
pub use config::{
    Config, ELECTION_TICK, HEARTBEAT_TICK, MAX_INFLIGHT_MSGS, MAX_SIZE_PER_MSG,
    MAX_UNCOMMITTED_SIZE,
};
pub use follower_progress::{Progress, ProgressState};
pub use log_value_types::{
    Bytes, Data, Entries, Entry, HardState, Index, NodeId, Payload, Position, Snapshot, Term,
};
pub use message::{Message, MessageBody, ReadContext, VoteKind};
pub use node::ElectionVictory;
pub use node::{Node, ProposalDropped, ProposalOutcome};
pub use options::{ElectionTimerResetPolicy, Options, ReadConfirmationMode};
pub use persistent_state::Storage;
pub use quorum::{Tally, VoterSet, Votes};
pub use ready::{NodeStateChange, ReadState, Ready, Role, Write, WriteNumber};
pub use vote_decision::{VoteDecision, VoteRefusal};
