//! Implements the member's injectable bugs (`EtcdBug`). None of this is etcd behavior.
//!
//! The regular code calls these hooks, which do nothing unless the corresponding bug is enabled.

use std::sync::Arc;

use super::Member;
use super::pending_requests::PendingRequestId;
use crate::EtcdBug;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::raft::{self, Index, MessageBody};
use crate::wire::Cx;
use crate::wire::etcd::{Command, LeaseId, Mutation, PeerMessage, WatchCreateRequest};

/// How long to wait for a response before proposing a request again.
const RETRY_AFTER: Span = Span::millis(500);

/// State used only by the injected bugs.
#[derive(Debug, Clone, Default)]
pub(super) struct BugState {
    /// The applied index saved at the last tick.
    saved_index: Index,
    /// Proposals and their next retry times.
    proposed: Vec<(SimTime, Arc<Command>)>,
    /// When each lease expires by this follower's clock.
    expiries: OrderedMap<LeaseId, SimTime>,
}

impl Member {
    fn has_bug(&self, bug: EtcdBug) -> bool {
        self.config.bug == Some(bug)
    }

    pub(super) fn inject_bugs_on_tick(&mut self, now: SimTime) {
        self.bugs.saved_index = self.disk.consistent_index();
        if self.has_bug(EtcdBug::RetryWithoutId) {
            self.repropose_pending_commands(now);
        }
        if self.has_bug(EtcdBug::FollowerExpiresLeases) {
            self.expire_leases_as_follower(now);
        }
    }

    /// Rolls the applied index back to its last saved value, but keeps the data.
    pub(super) fn inject_bugs_on_crash(&mut self) {
        if self.has_bug(EtcdBug::AppliedIndexNotAtomic) {
            let snapshot = self.disk.log().snapshot().map_or(0, |snapshot| snapshot.position.index);
            let saved = self.bugs.saved_index.max(snapshot);
            self.disk.set_consistent_index(saved.min(self.disk.consistent_index()));
        }
        self.bugs = BugState { saved_index: self.disk.consistent_index(), ..BugState::default() };
    }

    pub(super) fn inject_early_ack_bug(
        &mut self,
        cx: &mut Cx<'_>,
        deferred: &mut Vec<PeerMessage>,
    ) {
        if self.has_bug(EtcdBug::AckBeforeFsync) {
            let accepts = |message: &mut PeerMessage| {
                matches!(message.body, MessageBody::AppendAccepted { .. })
            };
            let mut early = deferred.extract_if(.., accepts).collect();
            self.send_peer_messages(cx, &mut early);
        }
    }

    pub(super) fn record_proposal_for_retry_bug(&mut self, command: &Arc<Command>, now: SimTime) {
        if self.has_bug(EtcdBug::RetryWithoutId) && !matches!(command.mutation, Mutation::Member(_))
        {
            self.bugs.proposed.push((now + RETRY_AFTER, Arc::clone(command)));
        }
    }

    pub(super) fn inject_skipped_revision_bug(
        &self,
        request: WatchCreateRequest,
    ) -> WatchCreateRequest {
        let skips = self.has_bug(EtcdBug::WatchSkipsRevision) && request.start_revision > 0;
        WatchCreateRequest {
            start_revision: request.start_revision.saturating_add(skips.into()),
            ..request
        }
    }

    /// Returns whether [`raft::Bug::ReusedReadContext`] is enabled. If so, the member retries a read with the
    /// context of its first attempt.
    pub(super) fn has_reused_read_context_bug(&self) -> bool {
        self.has_bug(EtcdBug::Raft(raft::Bug::ReusedReadContext))
    }

    /// Returns whether any peer lists this member as never started, even if that peer's member list is out of
    /// date.
    pub(crate) fn bug_trusts_stale_peer<'a>(
        &self,
        mut peers: impl Iterator<Item = &'a Member>,
    ) -> bool {
        self.has_bug(EtcdBug::JoinTrustsDeadMember)
            && peers.any(|peer| {
                peer.id != self.id
                    && peer.store.member(self.id.0).is_some_and(|member| !member.started)
            })
    }

    fn repropose_pending_commands(&mut self, now: SimTime) {
        let mut proposed = std::mem::take(&mut self.bugs.proposed);
        proposed.retain(|(_, command)| self.is_pending(PendingRequestId::Proposal(command.id)));
        for (at, command) in proposed.iter_mut().filter(|(at, _)| *at <= now) {
            *at = now + RETRY_AFTER;
            let _tried_again_later = self.node.propose(Arc::clone(command));
        }
        self.bugs.proposed = proposed;
    }

    fn expire_leases_as_follower(&mut self, now: SimTime) {
        let before = std::mem::take(&mut self.bugs.expiries);
        if self.is_leader() {
            return;
        }
        let leases: Vec<(LeaseId, i64)> = self.store.lessor().granted_ttls().collect();
        for (id, ttl) in leases {
            let duration = Span::secs(1).saturating_mul(ttl.unsigned_abs());
            let expiry = before.get(&id).copied().unwrap_or(now + duration);
            if expiry <= now {
                self.propose_internal(Mutation::LeaseRevoke(id));
            } else {
                self.bugs.expiries.insert(id, expiry);
            }
        }
    }
}
