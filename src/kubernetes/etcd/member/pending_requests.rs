//! Tracks pending client requests, including what each request is waiting for and when it times out.
//!
//! A write is proposed, and answered when this member applies it. Without a leader it is queued outside Raft.
//! A proposal forwarded to a leader that then fails is lost, and its client times out. Source: etcd-io/etcd:
//! server/etcdserver/v3_server.go `processInternalRaftRequestOnce`, etcd-io/raft:node.go `run`.

use std::collections::VecDeque;
use std::sync::Arc;

use super::{Member, timer_msg};
use crate::kernel::{FixedMap, SimTime, Slot};
use crate::raft::{NodeId, ProposalDropped};
use crate::request_routing::RequestRoute;
use crate::wire::Cx;
use crate::wire::etcd::{Command, EtcdError, EtcdRequest, EtcdTimer, LeaseId, Mutation};

/// A client and its request ID.
pub(super) type ReplyAddress = (Slot, u64);

/// The request that a deadline belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PendingRequestId {
    /// A proposal, by command ID.
    Proposal(u64),
    /// A read batch, by batch number.
    Read(u64),
    /// A request forwarded to the leader.
    Forward(u64),
    /// A leadership transfer.
    Transfer(u64),
}

/// The pending proposals and transfers, and the deadlines of all requests.
#[derive(Debug, Clone, Default)]
pub(super) struct PendingRequests {
    next: u64,
    proposals: FixedMap<u64, ReplyAddress>,
    /// Proposals queued until there is a leader.
    awaiting_leader: VecDeque<Arc<Command>>,
    /// All requests have the same timeout, so they expire in FIFO order.
    deadlines: VecDeque<(SimTime, PendingRequestId)>,
    transfers: Vec<(u64, ReplyAddress, NodeId)>,
}

impl PendingRequests {
    /// IDs combine member, start time and a counter, so they are unique across members and restarts.
    ///
    /// Source: etcd-io/etcd:pkg/idutil/id.go.
    pub(super) fn init_ids(&mut self, member: NodeId, now: SimTime) {
        let start_ms = (now.as_nanos() / 1_000_000) & 0xff_ffff_ffff;
        self.next = (member.0 & 0x7fff) << 48 | start_ms << 8;
    }

    pub(super) fn next_id(&mut self) -> u64 {
        self.next += 1;
        self.next
    }

    pub(super) fn pending_count(&self) -> usize {
        self.proposals.len() + self.transfers.len()
    }

    /// Removes and returns the client waiting for `command`.
    pub(super) fn take_reply_address(&mut self, command: u64) -> Option<ReplyAddress> {
        self.proposals.remove(&command)
    }
}

impl Member {
    /// Validates and routes a client request.
    pub(super) fn handle_request(
        &mut self,
        cx: &mut Cx<'_>,
        client: ReplyAddress,
        request: EtcdRequest,
    ) {
        if self.is_unsupported_on_learner(&request) {
            return self.send_response(cx, client, Err(EtcdError::NotSupportedForLearner));
        }
        if let Err(error) = self.config.limits.check(&request) {
            return self.send_response(cx, client, Err(error));
        }
        let requests = &mut self.requests;
        let lease_id = || LeaseId::try_from(requests.next_id()).unwrap_or(LeaseId::MAX);
        match RequestRoute::of(request, lease_id) {
            RequestRoute::Log(mutation) => self.propose(cx, client, mutation),
            RequestRoute::Linearizable(read) => self.queue_read(cx, client, read),
            RequestRoute::Local(read) => {
                if let Some(result) = self.store.answer(&read, self.now(cx)) {
                    self.send_response(cx, client, result);
                }
            }
            RequestRoute::Leader(request) => self.forward_to_leader(cx, client, request),
            RequestRoute::Member(request) => self.handle_maintenance_request(cx, client, &request),
        }
    }

    pub(super) fn propose(&mut self, cx: &mut Cx<'_>, client: ReplyAddress, mutation: Mutation) {
        if let Err(error) = self.check_proposal(&mutation) {
            return self.send_response(cx, client, Err(error));
        }
        let id = self.requests.next_id();
        let command = Arc::new(Command::new(id, mutation));
        self.record_proposal_for_retry_bug(&command, self.now(cx));
        match self.node.propose(Arc::clone(&command)) {
            Ok(_) => {}
            Err(ProposalDropped::NoLeader) => self.requests.awaiting_leader.push_back(command),
            Err(ProposalDropped::TransferInProgress | ProposalDropped::UncommittedLimit) => {
                return self.send_response(cx, client, Err(EtcdError::ProposalDropped));
            }
        }
        self.requests.proposals.insert(id, client);
        self.set_request_deadline(cx, PendingRequestId::Proposal(id));
    }

    /// Rejects a write before it is appended to the log.
    fn check_proposal(&mut self, mutation: &Mutation) -> Result<(), EtcdError> {
        let gap = self.node.commit().saturating_sub(self.node.applied_index());
        if gap > self.config.apply_gap_max {
            return Err(EtcdError::TooManyRequests);
        }
        self.config.limits.check_size(mutation)?;
        if !self.store.fits(mutation) {
            self.raise_no_space_alarm();
            return Err(EtcdError::NoSpace);
        }
        Ok(())
    }

    /// Proposes a command that originates from the member rather than from a client. The command is dropped
    /// if there is no leader.
    pub(super) fn propose_internal(&mut self, mutation: Mutation) {
        let id = self.requests.next_id();
        let _retried_by_caller = self.node.propose(Arc::new(Command::new(id, mutation)));
    }

    /// Proposes the commands that were waiting for a leader.
    pub(super) fn propose_queued_commands(&mut self) {
        while let Some(command) = self.requests.awaiting_leader.pop_front() {
            if self.node.propose(Arc::clone(&command)) == Err(ProposalDropped::NoLeader) {
                self.requests.awaiting_leader.push_front(command);
                return;
            }
        }
    }

    /// Handles a `MoveLeader` request.
    pub(super) fn transfer_leadership(
        &mut self,
        cx: &mut Cx<'_>,
        client: ReplyAddress,
        to: NodeId,
    ) {
        if !self.is_leader() {
            return self.send_response(cx, client, Err(EtcdError::NotLeader));
        }
        if !self.node.voters().contains(to) {
            return self.send_response(cx, client, Err(EtcdError::BadLeaderTransferee));
        }
        let number = self.requests.next_id();
        self.requests.transfers.push((number, client, to));
        self.set_request_deadline(cx, PendingRequestId::Transfer(number));
        self.node.transfer_leader(to);
        self.finish_leadership_transfers(cx);
    }

    /// Responds to the transfer requests whose target is now the leader.
    pub(super) fn finish_leadership_transfers(&mut self, cx: &mut Cx<'_>) {
        let leader = self.node.leader();
        let transfers = std::mem::take(&mut self.requests.transfers);
        for (number, client, to) in transfers {
            if leader == Some(to) {
                self.reply_leadership_transferred(cx, client);
            } else {
                self.requests.transfers.push((number, client, to));
            }
        }
    }

    pub(super) fn set_request_deadline(&mut self, cx: &mut Cx<'_>, pending: PendingRequestId) {
        let timeout = self.config.request_timeout();
        let deadline = self.now(cx) + timeout;
        if self.requests.deadlines.is_empty() {
            cx.after(
                self.clock.time_until(deadline, cx.now(), timeout),
                timer_msg(EtcdTimer::Requests),
            );
        }
        self.requests.deadlines.push_back((deadline, pending));
    }

    /// Fails the requests whose deadline has passed.
    pub(super) fn expire_requests(&mut self, cx: &mut Cx<'_>) {
        let (now, timeout) = (self.now(cx), self.config.request_timeout());
        while let Some((at, pending)) = self.requests.deadlines.front().copied() {
            if at > now && self.is_pending(pending) {
                // Re-arm the timer for the next deadline.
                cx.after(
                    self.clock.time_until(at, cx.now(), timeout),
                    timer_msg(EtcdTimer::Requests),
                );
                return;
            }
            self.requests.deadlines.pop_front();
            if at <= now {
                self.expire_request(cx, pending);
            }
        }
    }

    pub(super) fn is_pending(&self, pending: PendingRequestId) -> bool {
        match pending {
            PendingRequestId::Proposal(id) => self.requests.proposals.contains(&id),
            PendingRequestId::Read(batch) => self.reads.is_pending(batch),
            PendingRequestId::Forward(id) => self.forwards.is_pending(id),
            PendingRequestId::Transfer(number) => {
                self.requests.transfers.iter().any(|t| t.0 == number)
            }
        }
    }

    fn expire_request(&mut self, cx: &mut Cx<'_>, pending: PendingRequestId) {
        match pending {
            PendingRequestId::Proposal(id) => {
                if let Some(client) = self.requests.proposals.remove(&id) {
                    let queued = self.requests.awaiting_leader.len();
                    self.requests.awaiting_leader.retain(|command| command.id != id);
                    // A request that was never proposed fails with `DeadlineExceeded`.
                    let never_proposed = self.requests.awaiting_leader.len() < queued;
                    let error = if never_proposed {
                        EtcdError::DeadlineExceeded
                    } else {
                        self.timeout_error(cx)
                    };
                    self.send_response(cx, client, Err(error));
                }
            }
            PendingRequestId::Read(batch) => self.expire_read(cx, batch),
            PendingRequestId::Forward(id) => {
                if let Some(client) = self.forwards.remove(id) {
                    // Source: etcd-io/etcd:server/etcdserver/v3_server.go, `waitLeader`.
                    let error =
                        self.node.leader().map_or(EtcdError::NoLeader, |_| EtcdError::Timeout);
                    self.send_response(cx, client, Err(error));
                }
            }
            PendingRequestId::Transfer(number) => {
                let transfers = &mut self.requests.transfers;
                if let Some(index) = transfers.iter().position(|t| t.0 == number) {
                    let (_, client, _) = transfers.remove(index);
                    self.send_response(cx, client, Err(EtcdError::TimeoutLeaderTransfer));
                }
            }
        }
    }

    /// The most likely reason that a proposal timed out.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `parseProposeCtxErr`.
    fn timeout_error(&self, cx: &Cx<'_>) -> EtcdError {
        let now = self.now(cx);
        let started = now.saturating_sub(self.config.request_timeout());
        let two_elections = self.config.election_timeout + self.config.election_timeout;
        let lost = self.leader_since.saturating_sub(two_elections);
        if lost < started && started < self.leader_since {
            return EtcdError::TimeoutDueToLeaderFail;
        }
        let members = || self.store.members().map(|member| member.id);
        let was_connected = match self.node.leader() {
            None => true,
            Some(_) if self.is_leader() => {
                2 * self.count_connected_since(members(), started, now) > members().count()
            }
            Some(leader) => self.count_connected_since([leader.0].into_iter(), started, now) == 1,
        };
        if was_connected { EtcdError::Timeout } else { EtcdError::TimeoutDueToConnectionLost }
    }
}
