//! One member of a Raft cluster: its state, its ticks, and term handling.
//!
//! Each role is implemented in its own file under `node/`. The role is an enum with data, so that a follower
//! cannot have votes and only a leader has progress.

mod bugs;
mod candidate;
mod deadlines;
mod follower;
mod leader;
mod leader_transfer;
mod log_replication;
mod membership_changes;
mod read_index;
mod ready_output;
mod state_accessors;

use super::config::Config;
use super::log::RaftLog;
use super::log_value_types::{Data, Index, NodeId, Payload, Term};
use super::message::{Message, MessageBody, VoteKind};
use super::options::{ElectionTimerResetPolicy, Options};
use super::persistent_state::Storage;
use super::quorum::{VoterSet, Votes};
use super::ready::{NodeStateChange, ReadState, Role};
use super::vote_decision::VoteDecision;

use leader::LeaderState;
use ready_output::WriteTracker;

/// A Raft member, implemented as a pure state machine.
///
/// `D` is the command type and `S` is the snapshot data type.
#[derive(Debug, Clone)]
pub struct Node<D, S> {
    config: Config,
    options: Options,
    voters: VoterSet,
    term: Term,
    vote: Option<NodeId>,
    state: RoleState,
    clock: TickCounters,
    log: RaftLog<D, S>,
    writes: WriteTracker,
    out: Outbox<D, S>,
    /// The remaining ticks of the lease granted to the leader, during which this member does not vote.
    lease_promised: u32,
    failure: Option<&'static str>,
    last_victory: Option<Box<ElectionVictory>>,
}

/// The votes with which a node became the leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ElectionVictory {
    /// The node that won.
    pub leader: NodeId,
    /// The term that it won.
    pub term: Term,
    /// The voters whose votes it had counted when it won, including itself, sorted by ID.
    pub votes: Vec<NodeId>,
    /// The number of voters in its configuration at that time.
    pub voter_count: usize,
}

/// The current role and its role-specific state.
#[derive(Debug, Clone)]
enum RoleState {
    Follower { leader: Option<NodeId> },
    PreCandidate(Votes),
    Candidate(Votes),
    Leader(LeaderState),
}

/// Counts the ticks that have elapsed on the node's timers. The random election `timeout` is chosen when it
/// is first needed.
#[derive(Debug, Clone, Copy, Default)]
struct TickCounters {
    election_elapsed: u32,
    heartbeat_elapsed: u32,
    timeout: Option<u32>,
}

/// The output accumulated between calls of `ready`.
#[derive(Debug, Clone)]
struct Outbox<D, S> {
    messages: Vec<Message<D, S>>,
    after_write: Vec<Message<D, S>>,
    reads: Vec<ReadState>,
    facts: Vec<NodeStateChange>,
}

/// The result of an accepted proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProposalOutcome {
    /// Appended to the leader's log. It may still be lost if the leader is deposed.
    Appended {
        /// The entry's index.
        index: Index,
        /// The leader's term.
        term: Term,
    },
    /// The proposal was forwarded to the last known leader, which does not acknowledge it.
    Forwarded {
        /// The leader's ID.
        to: NodeId,
    },
}

/// The reason why a proposal or read was dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProposalDropped {
    /// There is no known leader.
    NoLeader,
    /// A leadership transfer is in progress.
    TransferInProgress,
    /// The leader holds too many uncommitted bytes.
    UncommittedLimit,
}

impl<D: Data, S: Clone> Node<D, S> {
    /// Starts a member from its storage. Empty storage creates a new member.
    ///
    /// Errors: a message if the configuration or the stored state is invalid.
    pub fn start(config: Config, disk: &Storage<D, S>) -> Result<Self, &'static str> {
        Self::restart(config, disk, 0)
    }

    /// Restarts a member whose state machine has persisted the entries up to `applied`.
    ///
    /// Those entries are not delivered again. If `applied` is below the stored snapshot, the state machine
    /// starts from the snapshot. Errors: as for `start`, or if applied entries are missing from storage.
    /// Source: etcd-io/raft:raft.go `Config.Applied`.
    pub fn restart(
        config: Config,
        disk: &Storage<D, S>,
        applied: Index,
    ) -> Result<Self, &'static str> {
        config.validate()?;
        let hard_state = disk.hard_state();
        let snapshot = disk.snapshot().cloned();
        // Applied entries are committed, even if the stored commit index lags.
        let commit = hard_state.commit.max(applied);
        let log = RaftLog::from_persisted_state(snapshot, disk.entries().clone(), commit, applied)?;
        Ok(Self {
            // The node may have acknowledged a heartbeat just before it crashed.
            lease_promised: if hard_state.term > 0 { config.election_tick } else { 0 },
            failure: None,
            last_victory: None,
            config,
            options: Options::default(),
            voters: disk.voters().clone(),
            term: hard_state.term,
            vote: hard_state.vote,
            state: RoleState::Follower { leader: None },
            clock: TickCounters::default(),
            log,
            writes: WriteTracker::new(hard_state),
            out: Outbox::default(),
        })
    }

    /// Sets the options of a newly started node.
    ///
    /// Errors: returns the same errors as [`Options::validate`].
    pub fn with_options(self, options: Options) -> Result<Self, &'static str> {
        options.validate(&self.config)?;
        Ok(Self { options, ..self })
    }

    /// Stops the node permanently after a protocol violation. The upstream Raft library panics in this
    /// situation.
    fn halt_with_failure(&mut self, reason: &'static str) {
        self.failure.get_or_insert(reason);
    }

    /// Advances the logical clock by one tick.
    ///
    /// `jitter` is called at most once with a bound n, and must return a value in 0 .. n. This makes the
    /// election timeout uniform in E ..= 2E-1 ticks, or in the range set by the options.
    /// Source: Raft paper 5.2; etcd-io/raft:raft.go `resetRandomizedElectionTimeout`.
    pub fn tick(&mut self, jitter: impl FnOnce(u32) -> u32) {
        if self.failure.is_some() {
            return;
        }
        self.clock.election_elapsed += 1;
        self.lease_promised = self.lease_promised.saturating_sub(1);
        if matches!(self.state, RoleState::Leader(_)) {
            self.tick_leader();
            return;
        }
        let timeout = self.randomized_election_timeout(jitter);
        if self.is_promotable() && self.clock.election_elapsed >= timeout {
            self.clock.election_elapsed = 0;
            self.campaign();
        }
    }

    /// Returns the randomized election timeout, which is chosen on first use in each term and role.
    fn randomized_election_timeout(&mut self, jitter: impl FnOnce(u32) -> u32) -> u32 {
        let election_tick = self.config.election_tick;
        let draw = || {
            let choices = self.options.timeout_choices(&self.config);
            let extra = jitter(choices);
            assert!(extra < choices, "the jitter is below the bound it was given");
            election_tick + extra
        };
        *self.clock.timeout.get_or_insert_with(draw)
    }

    /// Handles a message from another member.
    pub fn step(&mut self, message: Message<D, S>) {
        self.step_and_report_vote(message);
    }

    /// Like [`Node::step`], and returns the decision if the message requests a vote or pre-vote.
    #[doc(hidden)]
    pub fn step_and_report_vote(&mut self, message: Message<D, S>) -> Option<VoteDecision> {
        let Message { from, term, body, .. } = message;
        // A delayed response from a removed member must not make the leader step down, even if it has a
        // higher term.
        // Source: etcd-io/raft:rawnode.go `ErrStepPeerNotFound`.
        let is_stray = body.is_response() && !self.voters.is_member(from);
        if self.failure.is_some() || is_stray {
            return None;
        }
        let is_vote_request = matches!(body, MessageBody::Vote { .. });
        if !is_vote_request && !body.is_request_to_leader() && !self.check_term(from, term, &body) {
            return None;
        }
        match body {
            MessageBody::Vote { kind, last, transfer } => {
                let (voter, is_transfer) = (self.config.id, transfer);
                let request = VoteDecision {
                    voter,
                    candidate: from,
                    kind,
                    term,
                    is_transfer,
                    is_answered: true,
                    refusal: None,
                };
                return Some(self.handle_vote_request(request, last));
            }
            MessageBody::VoteResponse { kind, granted } => self.count_vote(from, kind, granted),
            MessageBody::Append { prev, entries, commit } => {
                if self.accept_leader(from) {
                    self.handle_append(from, prev, &entries, commit);
                }
            }
            MessageBody::Heartbeat { commit, context } => {
                if self.accept_leader(from) {
                    self.commit_to(self.bug_commit_unmatched_entries(commit, commit));
                    self.send(from, MessageBody::HeartbeatResponse { context });
                }
            }
            MessageBody::Snapshot(snapshot) => {
                if self.accept_leader(from) {
                    self.handle_snapshot(from, snapshot);
                }
            }
            MessageBody::AppendAccepted { index } => self.handle_append_accepted(from, index),
            MessageBody::AppendRejected { rejected, hint } => {
                self.handle_append_rejected(from, rejected, hint)
            }
            MessageBody::HeartbeatResponse { context } => {
                self.handle_heartbeat_response(from, context)
            }
            MessageBody::TimeoutNow => self.handle_timeout_now(),
            MessageBody::TransferLeader { to } => self.transfer_leader(to),
            MessageBody::Propose { data } => {
                // A forwarded proposal is dropped if there is no leader; its client will time out.
                let _lost_if_dropped = self.propose(data);
            }
            MessageBody::ReadIndex { context } => self.handle_read_index(from, context),
            MessageBody::ReadIndexResponse { context, index } => {
                self.push_read_state(context, index)
            }
        }
        None
    }

    /// Compares the message's term with the local one. Returns whether to process the message.
    ///
    /// Source: Raft paper 5.1: reject a stale term, and become a follower on a newer one.
    fn check_term(&mut self, from: NodeId, term: Term, body: &MessageBody<D, S>) -> bool {
        if term > self.term {
            return self.handle_higher_term(from, term, body);
        }
        if term == self.term {
            return true;
        }
        if (self.config.check_quorum || self.config.pre_vote)
            && matches!(body, MessageBody::Append { .. } | MessageBody::Heartbeat { .. })
        {
            // This member cannot depose the old leader by campaigning, since the others ignore it while that
            // leader is active. Responding with the higher term makes the leader step down.
            self.send(from, MessageBody::AppendAccepted { index: 0 });
        }
        false
    }

    fn handle_higher_term(&mut self, from: NodeId, term: Term, body: &MessageBody<D, S>) -> bool {
        if matches!(body, MessageBody::VoteResponse { kind: VoteKind::PreVote, granted: true }) {
            return true;
        }
        let leader = body.is_from_leader().then_some(from);
        self.become_follower(term, leader);
        true
    }

    /// Returns whether this node has heard from the leader within the minimum election timeout.
    ///
    /// A voter in that state ignores candidates, so that a member which merely lost its own
    /// connection cannot depose a working leader. Source: Raft paper 6, last paragraph.
    fn is_in_lease(&self) -> bool {
        self.config.check_quorum
            && self.leader().is_some()
            && self.clock.election_elapsed < self.config.election_tick
    }

    /// Whether this member may campaign.
    fn is_promotable(&self) -> bool {
        self.voters.contains(self.config.id) && !self.log.has_unpersisted_snapshot()
    }

    /// Switches the role and term, and resets the timers.
    fn enter_role(&mut self, term: Term, state: RoleState) {
        let (role, leader, old_term) = (self.role(), self.leader(), self.term);
        if term != self.term {
            assert!(term > self.term, "a term never decreases");
            self.term = term;
            self.vote = None;
        }
        self.clock = TickCounters::default();
        self.state = state;
        self.record_role_change(role, leader, old_term);
    }

    /// Reports a change of role, term or leader to observers.
    fn record_role_change(&mut self, role: Role, leader: Option<NodeId>, term: Term) {
        if (self.role(), self.term) != (role, term) {
            self.record_fact(NodeStateChange::BecameRole { role: self.role(), term: self.term });
        }
        if self.leader() != leader {
            self.record_fact(NodeStateChange::LeaderChanged {
                leader: self.leader(),
                term: self.term,
            });
        }
    }

    fn become_follower(&mut self, term: Term, leader: Option<NodeId>) {
        let keeps_timer = self.options.election_timer == ElectionTimerResetPolicy::Paper
            && leader.is_none()
            && self.role() != Role::Leader;
        let clock = self.clock;
        self.enter_role(term, RoleState::Follower { leader });
        if keeps_timer {
            self.clock = clock;
        }
    }

    fn restart_election_timer(&mut self) {
        self.clock.election_elapsed = 0;
        if self.options.election_timer == ElectionTimerResetPolicy::Paper {
            self.clock.timeout = None;
        }
    }

    /// Proposes a command.
    ///
    /// Errors: [`ProposalDropped`] if it was dropped; the caller may retry.
    pub fn propose(&mut self, data: D) -> Result<ProposalOutcome, ProposalDropped> {
        match &self.state {
            // A removed leader that has not stepped down accepts no new proposals.
            RoleState::Leader(_) if !self.voters.is_member(self.config.id) => {
                Err(ProposalDropped::NoLeader)
            }
            RoleState::Leader(_) => {
                let index = if data.changes_members() {
                    self.append_conf_change(data)?
                } else {
                    self.append_entry(Payload::Normal(data))?
                };
                Ok(ProposalOutcome::Appended { index, term: self.term })
            }
            RoleState::Follower { leader: Some(leader) } => {
                let to = *leader;
                self.send(to, MessageBody::Propose { data });
                Ok(ProposalOutcome::Forwarded { to })
            }
            RoleState::Follower { leader: None }
            | RoleState::PreCandidate(_)
            | RoleState::Candidate(_) => Err(ProposalDropped::NoLeader),
        }
    }

    fn record_fact(&mut self, fact: NodeStateChange) {
        self.out.facts.push(fact);
    }

    fn send(&mut self, to: NodeId, body: MessageBody<D, S>) {
        let term = if body.is_request_to_leader() { 0 } else { self.term };
        self.send_with_term(term, to, body);
    }

    fn send_with_term(&mut self, term: Term, to: NodeId, body: MessageBody<D, S>) {
        let message = Message { from: self.config.id, to, term, body };
        if message.body.requires_persistence() {
            self.out.after_write.push(message);
        } else {
            self.out.messages.push(message);
        }
    }
}

impl<D, S> Default for Outbox<D, S> {
    fn default() -> Self {
        Self { messages: Vec::new(), after_write: Vec::new(), reads: Vec::new(), facts: Vec::new() }
    }
}
