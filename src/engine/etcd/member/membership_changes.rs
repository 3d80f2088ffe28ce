//! Membership changes: the checks before they reach the log, and their effects.
//!
//! Source: etcd-io/etcd:server/etcdserver/server.go (`mayAddMember`, `mayRemoveMember`,
//! `mayPromoteMember`, `isLearnerReady`), with `--strict-reconfig-check`, which is on by default.

use super::Member;
use super::pending_requests::Client;
use crate::kernel::{SimTime, Slot, Span};
use crate::raft::NodeId;
use crate::wire::Cx;
use crate::wire::etcd::{
    Command, EtcdError, EtcdIn, EtcdRequest, MemberChange, MemberInfo, Mutation, member_number,
};

/// For how long the others must have been heard before a voter may be added or removed.
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `HealthInterval`.
const HEALTH_INTERVAL: Span = Span::secs(5);

/// How much of the leader's log a learner must have [percent].
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `readyPercentThreshold`.
const READY_PERCENT: u64 = 90;

impl Member {
    /// A client wants to change who belongs to the cluster.
    pub(super) fn change_members(
        &mut self,
        cx: &mut Cx<'_>,
        client: Client,
        request: MemberChange,
    ) {
        // Only the leader knows how far a learner is.
        if matches!(request, MemberChange::Promote(_)) && !self.is_leader() {
            return self.forward(cx, client, EtcdRequest::Member(request));
        }
        let change = if let MemberChange::Add { id: 0, learner } = request {
            let last = self.store.members().map(|member| member_number(member.id)).max();
            MemberChange::Add { id: last.unwrap_or(0) + 1, learner }
        } else {
            request
        };
        match self.may_change(change, self.now(cx)) {
            Ok(()) => self.propose(cx, client, Mutation::Member(change)),
            Err(error) => self.reply(cx, client, Err(error)),
        }
    }

    fn may_change(&self, change: MemberChange, now: SimTime) -> Result<(), EtcdError> {
        match change {
            MemberChange::Add { learner, .. } => {
                if !learner && !self.enough_started(None, (1, 0)) {
                    return Err(EtcdError::NotEnoughStarted);
                }
                let (active, voters) = self.active_voters(now);
                // A majority of the enlarged cluster, which a lone member can never be.
                // Source: etcd-io/etcd:server/etcdserver/util.go,
                // `isConnectedToQuorumAfterAddingNewMemberSince`.
                let is_healthy = voters == 1 || 2 * active > voters + 1;
                if is_healthy { Ok(()) } else { Err(EtcdError::Unhealthy) }
            }
            MemberChange::Remove(number) => self.may_remove(self.store.id_of(number), now),
            MemberChange::Promote(number) => self.may_promote(self.store.id_of(number)),
            MemberChange::Publish(_) => Ok(()),
        }
    }

    fn may_remove(&self, id: u64, now: SimTime) -> Result<(), EtcdError> {
        if self.store.member(id).is_some_and(|member| member.learner) {
            return Ok(());
        }
        if !self.enough_started(Some(id), (0, 0)) {
            return Err(EtcdError::NotEnoughStarted);
        }
        // One that is down is no part of the active quorum.
        if id != self.id.0 && self.connections.active_since(id, now).is_none() {
            return Ok(());
        }
        let (active, voters) = self.active_voters(now);
        let needed = 1 + voters.saturating_sub(1) / 2;
        if active < 1 + needed { Err(EtcdError::Unhealthy) } else { Ok(()) }
    }

    fn may_promote(&self, id: u64) -> Result<(), EtcdError> {
        let matched = |wanted: NodeId| {
            let mut all = self.node.progress().iter();
            all.find(|(id, _)| *id == wanted).map(|(_, progress)| progress.matched)
        };
        let learner = matched(NodeId(id)).ok_or(EtcdError::MemberNotFound)?;
        let leader = matched(self.id).unwrap_or(0);
        if learner * 100 < leader * READY_PERCENT {
            return Err(EtcdError::LearnerNotReady);
        }
        if self.enough_started(None, (1, 1)) { Ok(()) } else { Err(EtcdError::NotEnoughStarted) }
    }

    /// Whether a majority of the voters has ever started, without one of them, and with others that
    /// are to come, some of which have started.
    fn enough_started(&self, without: Option<u64>, (more, started): (usize, usize)) -> bool {
        let voters = self.store.members().filter(|member| !member.learner);
        let voters: Vec<&MemberInfo> = voters.filter(|member| Some(member.id) != without).collect();
        let started = started + voters.iter().filter(|member| member.started).count();
        let count = voters.len() + more;
        // A second member for a cluster of one: that is how a lost cluster is built up again.
        let second = without.is_none() && (started, count) == (1, 2);
        second || started > count / 2
    }

    /// How many voters have been connected for long enough, this one among them, and how many
    /// there are.
    fn active_voters(&self, now: SimTime) -> (usize, usize) {
        let since = now.saturating_sub(HEALTH_INTERVAL);
        (self.connected_since(self.voter_ids(), since, now), self.voter_ids().count())
    }

    pub(super) fn voter_ids(&self) -> impl Iterator<Item = u64> {
        self.store.members().filter(|member| !member.learner).map(|member| member.id)
    }

    /// A change came out of the log.
    pub(super) fn members_changed(&mut self) {
        self.node.reconfigure(self.store.voters());
        self.removed |= self.store.was_removed(self.id.0);
    }

    /// A new member that the others know of makes itself known, as soon as somebody leads.
    pub(super) fn publish(&mut self) {
        let known = self.store.member(self.id.0).copied();
        if known.is_some_and(|member| member.started) {
            self.is_new = false;
        } else if known.is_some() && self.node.leader().is_some() {
            self.propose_own(Mutation::Member(MemberChange::Publish(self.id.0)));
        }
    }

    /// Whether a client's request is one that a learner cannot serve.
    pub(super) fn is_beyond_a_learner(&self, request: &EtcdRequest) -> bool {
        let reads = matches!(request, EtcdRequest::Range(range) if range.serializable);
        !reads && *request != EtcdRequest::Status && self.is_learner()
    }

    pub(super) fn is_learner(&self) -> bool {
        self.store.member(self.id.0).is_some_and(|member| member.learner)
    }

    /// Who was removed and still speaks is told so. The answer goes to the process that spoke: by
    /// now a new member may run on its machine. A peer that only passes its read on is not meant.
    pub(super) fn is_outsider(&self, cx: &mut Cx<'_>, (slot, from): (Slot, NodeId)) -> bool {
        let outside = self.store.was_removed(from.0);
        if outside && self.slot_of(from) == Some(slot) {
            cx.reply(EtcdIn::Removed);
        }
        outside
    }

    /// Whether it has never written anything, and so has promised nobody anything.
    pub(in crate::etcd) fn is_blank(&self) -> bool {
        let log = self.disk.log();
        log.hard_state().term == 0 && log.last_index() == 0
    }

    /// Whether the cluster has removed this member: its process ends, and starts no more.
    #[must_use]
    pub fn is_removed(&self) -> bool {
        self.removed
    }

    /// Puts the log behind a snapshot, so that a new member gets the store and not the past.
    #[doc(hidden)]
    pub fn cut_log(&mut self) {
        let applied = self.disk.consistent_index();
        self.node.create_snapshot(applied, None);
        if let Some(snapshot) = self.node.snapshot().filter(|it| it.position.index == applied) {
            self.disk.log_mut().save_snapshot(snapshot.clone());
        }
        self.node.compact(applied);
        self.disk.log_mut().compact(applied);
    }

    /// A member in the place of this one, with an empty data directory, that joins a cluster which
    /// knows of it as `id`.
    #[doc(hidden)]
    #[must_use]
    pub fn joining(&self, id: NodeId) -> Self {
        let mut member = self.anew();
        member.id = id;
        member.disk = crate::etcd::Disk::new(crate::raft::VoterSet::default(), self.disk.fsync());
        member.store.know_members([]);
        (member.node, member.exit) = super::boot(&member.config, id, &member.disk, &member.store);
        member.is_new = true;
        member
    }
}

/// A change is a command like others; this names the ones that concern the members.
pub(super) fn is_change(command: &Command) -> bool {
    matches!(command.mutation, Mutation::Member(_))
}
