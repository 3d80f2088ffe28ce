//! Cluster membership, which is replicated through the log like the keys.
//!
//! Source: etcd-io/etcd:server/etcdserver/api/membership/cluster.go.

use super::MvccStore;
use crate::kernel::{OrderedMap, StableSort as _};
use crate::raft::{NodeId, VoterSet};
use crate::wire::etcd::{
    EtcdError, EtcdResponse, EtcdResult, MemberChange, MemberInfo, MembersResponse, ResponseHeader,
    applied_count_when_added, member_id, member_number,
};

/// The maximum number of learners.
///
/// Source: etcd-io/etcd:server/etcdserver/api/membership/cluster.go, `maxLearners`.
const MAX_LEARNERS: usize = 1;

/// The members, by Raft id.
#[derive(Debug, Clone, Default)]
pub(super) struct Membership {
    members: OrderedMap<u64, MemberInfo>,
    /// The highest ID among the initial members.
    max_initial_id: u64,
}

impl MvccStore {
    /// Sets the member list, at bootstrap or from a snapshot.
    pub fn know_members(&mut self, members: impl IntoIterator<Item = MemberInfo>) {
        self.members.members = members.into_iter().map(|member| (member.id, member)).collect();
        let initial_ids =
            self.members().map(|member| member.id).filter(|id| applied_count_when_added(*id) == 0);
        self.members.max_initial_id = initial_ids.fold(self.members.max_initial_id, u64::max);
    }

    /// The members in ascending order.
    pub fn members(&self) -> impl Iterator<Item = &MemberInfo> {
        self.members.members.values()
    }

    /// The member with this Raft ID.
    pub fn member(&self, id: u64) -> Option<&MemberInfo> {
        self.members.members.get(&id)
    }

    pub(crate) fn member_on_host(&self, number: u64) -> Option<&MemberInfo> {
        self.members().find(|member| member_number(member.id) == number)
    }

    /// Maps a host number to its member's Raft ID. Other values are returned unchanged.
    pub(crate) fn raft_id_for_host(&self, number: u64) -> u64 {
        self.member_on_host(number).map_or(number, |member| member.id)
    }

    /// Whether the member with this Raft ID was removed. Removal is permanent.
    ///
    /// A member's ID encodes when the member was added, so this check also works after a snapshot is
    /// restored.
    pub fn was_removed(&self, id: u64) -> bool {
        let was_admitted = match applied_count_when_added(id) {
            0 => (1..=self.members.max_initial_id).contains(&id),
            applied => applied < self.applied,
        };
        // A store that awaits its first snapshot has no member list.
        was_admitted && !self.members.members.is_empty() && self.member(id).is_none()
    }

    /// The voters and learners for Raft.
    pub fn voters(&self) -> VoterSet {
        let ids = |learner: bool| {
            let members = self.members().filter(move |member| member.learner == learner);
            members.map(|member| NodeId(member.id))
        };
        VoterSet::new(ids(false)).with_learners(ids(true))
    }

    /// The `MemberList` response.
    pub fn member_list(&self) -> EtcdResponse {
        let header = ResponseHeader::at(self.revision);
        let with_host_id =
            |member: &MemberInfo| MemberInfo { id: member_number(member.id), ..*member };
        let mut members: Vec<MemberInfo> = self.members().map(with_host_id).collect();
        members.stable_sort_by_key(|member| member.id);
        EtcdResponse::Members(MembersResponse { header, members })
    }

    /// Source: etcd-io/etcd:server/etcdserver/api/membership/cluster.go,
    /// `ValidateConfigurationChange`.
    pub(super) fn change_members(&mut self, change: MemberChange) -> EtcdResult {
        let change = match change {
            MemberChange::Remove(number) => MemberChange::Remove(self.raft_id_for_host(number)),
            MemberChange::Promote(number) => MemberChange::Promote(self.raft_id_for_host(number)),
            MemberChange::Add { .. } | MemberChange::Publish(_) => change,
        };
        let members = &mut self.members.members;
        match change {
            MemberChange::Add { id, .. }
                if members.keys().any(|other| member_number(*other) == member_number(id)) =>
            {
                return Err(EtcdError::PeerUrlExists);
            }
            MemberChange::Add { learner: true, .. }
                if members.values().filter(|member| member.learner).count() >= MAX_LEARNERS =>
            {
                return Err(EtcdError::TooManyLearners);
            }
            MemberChange::Add { id, learner } => {
                let id = member_id(id, self.applied);
                members.insert(id, MemberInfo { id, learner, started: false });
            }
            MemberChange::Remove(id) => {
                members.remove(&id).ok_or(EtcdError::MemberNotFound)?;
            }
            MemberChange::Promote(id) => {
                let member = members.get_mut(&id).ok_or(EtcdError::MemberNotFound)?;
                if !member.learner {
                    return Err(EtcdError::NotLearner);
                }
                member.learner = false;
            }
            MemberChange::Publish(id) => {
                members.get_mut(&id).ok_or(EtcdError::MemberNotFound)?.started = true;
            }
        }
        Ok(self.member_list())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::SimTime;
    use crate::store::StoreConfig;
    use crate::wire::etcd::Mutation;

    #[test]
    fn member_changes_return_etcd_errors() {
        let mut store = MvccStore::new(StoreConfig::default());
        store.know_members((1..=3).map(|id| MemberInfo { id, learner: false, started: true }));
        let mut apply = |change| store.change_members(change).err();
        let learner = |id| MemberChange::Add { id, learner: true };
        assert_eq!(apply(learner(2)), Some(EtcdError::PeerUrlExists));
        assert_eq!(apply(MemberChange::Remove(9)), Some(EtcdError::MemberNotFound));
        assert_eq!(apply(learner(4)), None);
        assert_eq!(apply(learner(5)), Some(EtcdError::TooManyLearners));
        assert_eq!(apply(MemberChange::Promote(1)), Some(EtcdError::NotLearner));
        assert_eq!(apply(MemberChange::Promote(4)), None);
        assert_eq!(apply(MemberChange::Remove(2)), None);
        assert_eq!(store.voters(), VoterSet::new([1, 3, 4].map(NodeId)));
        assert!(store.was_removed(2) && !store.was_removed(3));
    }

    #[test]
    fn removed_id_is_never_reused_and_stays_removed_after_restore() {
        let mut store = MvccStore::new(StoreConfig::default());
        store.know_members((1..=3).map(|id| MemberInfo { id, learner: false, started: true }));
        let mut ids = Vec::new();
        for _ in 0..3 {
            ids.push(store.raft_id_for_host(3));
            for change in [MemberChange::Remove(3), MemberChange::Add { id: 3, learner: false }] {
                assert!(store.apply(&Mutation::Member(change), SimTime::ZERO).result().is_ok());
            }
        }
        let newest = store.raft_id_for_host(3);
        assert!(ids.is_sorted_by(|a, b| a < b) && !ids.contains(&newest), "{ids:?} {newest}");
        let mut lagging = MvccStore::new(StoreConfig::default());
        lagging.know_members((1..=3).map(|id| MemberInfo { id, learner: false, started: true }));
        assert!(!lagging.was_removed(newest), "a future ID does not count as removed");
        lagging.restore(&store.image());
        assert!(ids.iter().all(|id| lagging.was_removed(*id)) && !lagging.was_removed(newest));
    }
}
