//! The wrong code behind the member's [`Bug`]s. Nothing in this file is etcd.
//!
//! The correct code calls a `bug_` function, which changes nothing while its switch is off.

use std::sync::Arc;

use super::Member;
use super::pending_requests::Wait;
use crate::etcd::Bug;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::raft::{self, Body, Index};
use crate::wire::Cx;
use crate::wire::etcd::{Command, LeaseId, Mutation, PeerMessage, WatchCreate};

/// After how long an unanswered request is proposed again.
const RETRY_AFTER: Span = Span::millis(500);

/// What only the wrong code remembers.
#[derive(Debug, Clone, Default)]
pub(super) struct BugState {
    /// The applied index as it was saved at the last tick.
    saved_index: Index,
    /// Proposals, each with the time of its next try.
    proposed: Vec<(SimTime, Arc<Command>)>,
    /// When each lease ends by this follower's clock.
    expiries: OrderedMap<LeaseId, SimTime>,
}

impl Member {
    fn has_bug(&self, bug: Bug) -> bool {
        self.config.bug == Some(bug)
    }

    pub(super) fn bug_tick(&mut self, now: SimTime) {
        self.bugs.saved_index = self.disk.consistent_index();
        if self.has_bug(Bug::RetryWithoutId) {
            self.propose_again(now);
        }
        if self.has_bug(Bug::FollowerExpiresLeases) {
            self.expire_leases_as_follower(now);
        }
    }

    /// The data is on the disk, and the index that says so is not.
    pub(super) fn bug_crash(&mut self) {
        if self.has_bug(Bug::AppliedIndexNotAtomic) {
            let snapshot = self.disk.log().snapshot().map_or(0, |it| it.position.index);
            let saved = self.bugs.saved_index.max(snapshot);
            self.disk.set_consistent_index(saved.min(self.disk.consistent_index()));
        }
        self.bugs = BugState { saved_index: self.disk.consistent_index(), ..BugState::default() };
    }

    pub(super) fn bug_acknowledge_early(&mut self, cx: &mut Cx<'_>, held: &mut Vec<PeerMessage>) {
        if self.has_bug(Bug::AckBeforeFsync) {
            let accepts = |it: &mut PeerMessage| matches!(it.body, Body::AppendAccepted { .. });
            let early = held.extract_if(.., accepts).collect();
            self.send_all(cx, early);
        }
    }

    pub(super) fn bug_remember_proposal(&mut self, command: &Arc<Command>, now: SimTime) {
        if self.has_bug(Bug::RetryWithoutId) && !matches!(command.mutation, Mutation::Member(_)) {
            self.bugs.proposed.push((now + RETRY_AFTER, Arc::clone(command)));
        }
    }

    pub(super) fn bug_skip_revision(&self, wish: WatchCreate) -> WatchCreate {
        let skips = self.has_bug(Bug::WatchSkipsRevision) && wish.start_revision > 0;
        WatchCreate { start_revision: wish.start_revision.saturating_add(skips.into()), ..wish }
    }

    /// The member's half of [`raft::Bug::ReusedReadContext`]: a retry has the name of the first try.
    pub(super) fn bug_reuses_read_context(&self) -> bool {
        self.has_bug(Bug::Raft(raft::Bug::ReusedReadContext))
    }

    /// Whether any of `peers`, however old its list, says that this member has never started.
    pub(in crate::etcd) fn bug_trusts<'a>(
        &self,
        mut peers: impl Iterator<Item = &'a Member>,
    ) -> bool {
        self.has_bug(Bug::JoinTrustsDeadMember)
            && peers.any(|peer| {
                peer.id != self.id && peer.store.member(self.id.0).is_some_and(|it| !it.started)
            })
    }

    fn propose_again(&mut self, now: SimTime) {
        let mut proposed = std::mem::take(&mut self.bugs.proposed);
        proposed.retain(|(_, command)| self.is_pending(Wait::Proposal(command.id)));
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
        let leases: Vec<(LeaseId, i64)> = self.store.lessor().lives().collect();
        for (id, ttl) in leases {
            let life = Span::secs(1).saturating_mul(ttl.unsigned_abs());
            let expiry = before.get(&id).copied().unwrap_or(now + life);
            if expiry <= now {
                self.propose_own(Mutation::LeaseRevoke(id));
            } else {
                self.bugs.expiries.insert(id, expiry);
            }
        }
    }
}
