//! Validates membership changes before they are added to the Raft log, and handles their effects once they
//! are applied.
//!
//! Source: etcd-io/etcd:server/etcdserver/server.go (`mayAddMember`, `mayRemoveMember`,
//! `mayPromoteMember`, `isLearnerReady`), with `--strict-reconfig-check`, which is on by default.

use super::Member;
use super::pending_requests::ReplyAddress;
use crate::kernel::{SimTime, Slot, Span};
use crate::raft::NodeId;
use crate::wire::Cx;
use crate::wire::etcd::{
    Command, EtcdError, EtcdIn, EtcdRequest, MemberChange, MemberInfo, Mutation, member_number,
};

/// How long peers must have been connected before a voter may be added or removed.
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `HealthInterval`.
const HEALTH_INTERVAL: Span = Span::secs(5);

/// The percentage of the leader's log that a learner needs for promotion.
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `readyPercentThreshold`.
const READY_PERCENT: u64 = 90;

impl Member {
    /// Handles a client's membership change request.
    pub(super) fn handle_member_change(
        &mut self,
        cx: &mut Cx<'_>,
        client: ReplyAddress,
        request: MemberChange,
    ) {
        // Only the leader knows a learner's progress.
        if matches!(request, MemberChange::Promote(_)) && !self.is_leader() {
            return self.forward_to_leader(cx, client, EtcdRequest::Member(request));
        }
        let change = if let MemberChange::Add { id: 0, learner } = request {
            let last = self.store.members().map(|member| member_number(member.id)).max();
            MemberChange::Add { id: last.unwrap_or(0) + 1, learner }
        } else {
            request
        };
        match self.check_member_change(change, self.now(cx)) {
            Ok(()) => self.propose(cx, client, Mutation::Member(change)),
            Err(error) => self.send_response(cx, client, Err(error)),
        }
    }

    fn check_member_change(&self, change: MemberChange, now: SimTime) -> Result<(), EtcdError> {
        match change {
            MemberChange::Add { learner, .. } => {
                if !learner && !self.has_started_quorum(None, (1, 0)) {
                    return Err(EtcdError::NotEnoughStarted);
                }
                let (active, voters) = self.active_and_total_voter_counts(now);
                // The connected voters must still form a quorum after the new member is added. A
                // single-member cluster cannot meet this requirement, so it is exempt.
                // Source: etcd-io/etcd:server/etcdserver/util.go,
                // `isConnectedToQuorumAfterAddingNewMemberSince`.
                let is_healthy = voters == 1 || 2 * active > voters + 1;
                if is_healthy { Ok(()) } else { Err(EtcdError::Unhealthy) }
            }
            MemberChange::Remove(number) => {
                self.check_member_removal(self.store.raft_id_for_host(number), now)
            }
            MemberChange::Promote(number) => {
                self.check_learner_promotion(self.store.raft_id_for_host(number))
            }
            MemberChange::Publish(_) => Ok(()),
        }
    }

    fn check_member_removal(&self, id: u64, now: SimTime) -> Result<(), EtcdError> {
        if self.store.member(id).is_some_and(|member| member.learner) {
            return Ok(());
        }
        if !self.has_started_quorum(Some(id), (0, 0)) {
            return Err(EtcdError::NotEnoughStarted);
        }
        // A member that is down is not part of the active quorum.
        if id != self.id.0 && self.connections.active_since(id, now).is_none() {
            return Ok(());
        }
        let (active, voters) = self.active_and_total_voter_counts(now);
        let needed = 1 + voters.saturating_sub(1) / 2;
        if active < 1 + needed { Err(EtcdError::Unhealthy) } else { Ok(()) }
    }

    fn check_learner_promotion(&self, id: u64) -> Result<(), EtcdError> {
        let matched = |target: NodeId| {
            let mut followers = self.node.progress().iter();
            followers.find(|(id, _)| *id == target).map(|(_, progress)| progress.matched)
        };
        let learner = matched(NodeId(id)).ok_or(EtcdError::MemberNotFound)?;
        let leader = matched(self.id).unwrap_or(0);
        if learner * 100 < leader * READY_PERCENT {
            return Err(EtcdError::LearnerNotReady);
        }
        if self.has_started_quorum(None, (1, 1)) {
            Ok(())
        } else {
            Err(EtcdError::NotEnoughStarted)
        }
    }

    /// Returns whether a majority of the voters would be started members after a change. The change removes
    /// the voter `without` and adds `more` voters, of which `started` have already started.
    fn has_started_quorum(&self, without: Option<u64>, (more, started): (usize, usize)) -> bool {
        let voters = self.store.members().filter(|member| !member.learner);
        let voters: Vec<&MemberInfo> = voters.filter(|member| Some(member.id) != without).collect();
        let started = started + voters.iter().filter(|member| member.started).count();
        let count = voters.len() + more;
        // Allow a single-member cluster to add a second member, as needed after a restore.
        let second = without.is_none() && (started, count) == (1, 2);
        second || started > count / 2
    }

    /// Returns how many voters, including this member, have been connected for at least `HEALTH_INTERVAL`,
    /// and the total number of voters.
    fn active_and_total_voter_counts(&self, now: SimTime) -> (usize, usize) {
        let since = now.saturating_sub(HEALTH_INTERVAL);
        (self.count_connected_since(self.voter_ids(), since, now), self.voter_ids().count())
    }

    pub(super) fn voter_ids(&self) -> impl Iterator<Item = u64> {
        self.store.members().filter(|member| !member.learner).map(|member| member.id)
    }

    /// Reconfigures Raft after a membership change was applied.
    pub(super) fn on_members_changed(&mut self) {
        self.node.reconfigure(self.store.voters());
        self.removed |= self.store.was_removed(self.id.0);
    }

    /// Once the cluster has a leader, proposes a log entry that records that this new member has started.
    pub(super) fn publish_member_started(&mut self) {
        let entry = self.store.member(self.id.0).copied();
        if entry.is_some_and(|member| member.started) {
            self.is_new = false;
        } else if entry.is_some() && self.node.leader().is_some() {
            self.propose_internal(Mutation::Member(MemberChange::Publish(self.id.0)));
        }
    }

    pub(super) fn is_unsupported_on_learner(&self, request: &EtcdRequest) -> bool {
        let reads = matches!(request, EtcdRequest::Range(range) if range.serializable);
        !reads && *request != EtcdRequest::Status && self.is_learner()
    }

    pub(super) fn is_learner(&self) -> bool {
        self.store.member(self.id.0).is_some_and(|member| member.learner)
    }

    /// Returns whether the member `from` was removed, and notifies it if so. The reply goes to the sending
    /// process, because a new member may now run on that host. A peer that only forwarded the removed
    /// member's read is not notified.
    pub(super) fn reject_peer_if_removed(
        &self,
        cx: &mut Cx<'_>,
        (slot, from): (Slot, NodeId),
    ) -> bool {
        let removed = self.store.was_removed(from.0);
        if removed && self.slot_of(from) == Some(slot) {
            cx.reply(EtcdIn::Removed);
        }
        removed
    }

    /// Whether the member has never persisted a term or an entry.
    pub(crate) fn has_empty_log(&self) -> bool {
        let log = self.disk.log();
        log.hard_state().term == 0 && log.last_index() == 0
    }

    /// Whether this member was removed from the cluster. Its process exits and does not restart.
    pub fn is_removed(&self) -> bool {
        self.removed
    }

    /// Snapshots and compacts the whole log, so that a new member receives a snapshot.
    pub fn cut_log(&mut self) {
        let applied = self.disk.consistent_index();
        self.node.create_snapshot(applied, None);
        if let Some(snapshot) =
            self.node.snapshot().filter(|snapshot| snapshot.position.index == applied)
        {
            self.disk.log_mut().save_snapshot(snapshot.clone());
        }
        self.node.compact(applied);
        self.disk.log_mut().compact(applied);
    }

    /// Creates a replacement for this member, which joins the cluster with the Raft ID `id` and an empty data
    /// directory.
    #[must_use]
    pub fn joining(&self, id: NodeId) -> Self {
        let mut member = self.with_empty_data_dir();
        member.id = id;
        member.disk = crate::MemberDisk::new(crate::raft::VoterSet::default(), self.disk.fsync());
        member.store.know_members([]);
        (member.node, member.exit) =
            super::restart_raft_node(&member.config, id, &member.disk, &member.store);
        member.is_new = true;
        member
    }
}

pub(super) fn is_member_change(command: &Command) -> bool {
    matches!(command.mutation, Mutation::Member(_))
}
