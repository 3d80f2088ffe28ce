//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod raft {
    pub use crate::{
        ConfChangeTransition as Transition, ElectionTimerResetPolicy as ElectionTimer,
        InjectedRaftBug as Bug, LogCommand as Data, MembershipChange as Change,
        MessageBody as Body, NodeStateChange as Fact, ProposalOutcome as Proposed,
        ReadConfirmationMode as ReadOnly,
    };
}
