//! Read-only accessors of a node's state, for observers.

use super::{Node, RoleState};
use crate::config::Config;
use crate::follower_progress::Progress;
use crate::log_value_types::{Data, Entry, HardState, Index, NodeId, Position, Snapshot, Term};
use crate::options::Options;
use crate::quorum::VoterSet;
use crate::ready::Role;

impl<D: Data, S: Clone> Node<D, S> {
    /// This node's ID.
    pub fn id(&self) -> NodeId {
        self.config.id
    }

    /// The node's configuration.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// The node's options.
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// The reason why the node stopped, if it reached a state that is impossible with correct members and
    /// disks.
    ///
    /// From then on it ignores ticks and messages, and `has_ready` is false. Upstream panics in
    /// these states, so the caller should end the member's process.
    pub fn failure(&self) -> Option<&'static str> {
        self.failure
    }

    /// The entry at `index`, as long as the log holds it.
    pub fn entry(&self, index: Index) -> Option<&Entry<D>> {
        self.log.entry(index)
    }

    /// The current voters and learners.
    pub fn voters(&self) -> &VoterSet {
        &self.voters
    }

    /// The current term.
    pub fn term(&self) -> Term {
        self.term
    }

    /// Returns the candidate that this node voted for in the current term, if any.
    pub fn vote(&self) -> Option<NodeId> {
        self.vote
    }

    /// The current role.
    pub fn role(&self) -> Role {
        match &self.state {
            RoleState::Follower { .. } => Role::Follower,
            RoleState::PreCandidate(_) => Role::PreCandidate,
            RoleState::Candidate(_) => Role::Candidate,
            RoleState::Leader(_) => Role::Leader,
        }
    }

    /// The current leader, if known. May be this node.
    pub fn leader(&self) -> Option<NodeId> {
        match &self.state {
            RoleState::Follower { leader } => *leader,
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => None,
            RoleState::Leader(_) => Some(self.config.id),
        }
    }

    /// The highest index known to be committed.
    pub fn commit(&self) -> Index {
        self.log.committed_index()
    }

    /// The highest applied index.
    pub fn applied_index(&self) -> Index {
        self.log.applied()
    }

    /// The highest persisted index.
    pub fn stable_index(&self) -> Index {
        self.log.stable()
    }

    /// The first uncompacted index.
    pub fn first_index(&self) -> Index {
        self.log.first_index()
    }

    /// The position of the last log entry.
    pub fn last(&self) -> Position {
        self.log.last_position()
    }

    /// The term of the entry at `index`, unless it is compacted or missing.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        self.log.term(index)
    }

    /// The entries in memory, oldest first.
    pub fn entries(&self) -> impl Iterator<Item = &Entry<D>> {
        self.log.entries()
    }

    /// The latest snapshot, created locally or received from a leader.
    pub fn snapshot(&self) -> Option<&Snapshot<S>> {
        self.log.snapshot()
    }

    /// The current term, vote and commit index.
    pub fn hard_state(&self) -> HardState {
        HardState { term: self.term, vote: self.vote, commit: self.log.committed_index() }
    }

    /// The replication progress of each member, including the leader. Empty unless this node is the leader.
    pub fn progress(&self) -> &[(NodeId, Progress)] {
        if let RoleState::Leader(lead) = &self.state { &lead.progress } else { &[] }
    }

    /// The votes received, in arrival order. Empty unless this node is campaigning.
    pub fn votes(&self) -> &[(NodeId, bool)] {
        match &self.state {
            RoleState::PreCandidate(votes) | RoleState::Candidate(votes) => votes.answers(),
            RoleState::Follower { .. } | RoleState::Leader(_) => &[],
        }
    }

    /// The latest election that this node has won since it started.
    #[doc(hidden)]
    pub fn last_victory(&self) -> Option<&super::ElectionVictory> {
        self.last_victory.as_deref()
    }

    /// The target of the current leadership transfer.
    pub fn transferee(&self) -> Option<NodeId> {
        if let RoleState::Leader(lead) = &self.state { lead.transferee } else { None }
    }

    /// Ticks since the last leader contact, campaign or quorum check.
    pub fn election_elapsed(&self) -> u32 {
        self.clock.election_elapsed
    }

    /// The randomized election timeout \[ticks\]; `None` until the first tick after a reset.
    pub fn election_timeout(&self) -> Option<u32> {
        self.clock.timeout
    }
}
