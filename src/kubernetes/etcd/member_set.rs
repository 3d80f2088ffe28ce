//! The members of one etcd cluster, and the key versions that they share.
//!
//! All members apply the same commands at nearly the same time, so their key versions are stored once and
//! lent to the member that is handling an event. This is not observable (a test checks it). A member that
//! falls far behind, because it is down or partitioned, gets its own copy until it catches up.

use crate::kernel::{FixedMap, Shared};
use crate::member::Member;
use crate::raft::{Index, NodeId};
use crate::store::KeyVersions;
use crate::wire::etcd::{MemberInfo, Revision, StoreImage};

/// The minimum number of entry payloads dropped at once.
const PAYLOAD_DROP_BATCH: Index = 64;

/// The number of commands by which a member may fall behind before it is given a private copy of the key
/// versions.
const MAX_SHARED_LAG: usize = 10_000;

/// The members of one etcd cluster.
#[derive(Debug, Clone)]
pub struct MemberSet {
    members: Vec<Shared<Member>>,
    /// The key versions shared by all members not in `unshared`.
    versions: Shared<KeyVersions>,
    /// The members that have their own copy of the versions.
    unshared: FixedMap<usize, ()>,
    /// Whether the members share one copy of the key versions.
    share: bool,
    /// Whether an injected bug or an old disk may make members apply different or duplicate commands.
    may_diverge: bool,
    /// The index up to which entry payloads have been dropped.
    dropped_through: Index,
}

impl MemberSet {
    pub fn new(members: Vec<Member>) -> Self {
        let may_diverge = members.iter().any(|member| member.config().bug.is_some());
        let share = members.len() > 1 && !may_diverge;
        MemberSet {
            members: members.into_iter().map(Shared::new).collect(),
            versions: Shared::new(KeyVersions::new_shared()),
            unshared: FixedMap::default(),
            share,
            may_diverge,
            dropped_through: 0,
        }
    }

    /// Restores all members from one snapshot before they start, like `etcdutl snapshot restore`.
    ///
    /// Source: etcd-io/etcd:etcdutl/snapshot/v3_snapshot.go.
    #[must_use]
    pub fn restored(mut self, image: &StoreImage) -> Self {
        for member in &mut self.members {
            member.store_mut().restore(image);
        }
        if self.share
            && let Some(first) = self.members.first()
        {
            self.versions = Shared::new(first.store().versions().to_shared());
            for member in &mut self.members {
                *member.store_mut().versions_mut() = Shared::default();
            }
        }
        self
    }

    /// A snapshot of one member's applied state, like `etcdctl snapshot save`.
    ///
    /// Source: etcd-io/etcd:etcdctl/ctlv3/command/snapshot_command.go.
    pub fn snapshot(&mut self, index: usize) -> Option<StoreImage> {
        let mut image = None;
        if index < self.members.len() {
            self.with_versions(index, |member| image = Some(member.store().image()));
        }
        image
    }

    /// Discards all data and starts a new cluster from a snapshot on the same hosts.
    pub fn begin_anew(&mut self, image: &StoreImage) {
        let fresh = self.members.iter().map(|member| member.with_empty_data_dir()).collect();
        *self = MemberSet::new(fresh).restored(image);
    }

    /// Whether the cluster expects a new member with an empty data directory on this host.
    ///
    /// Invariant: a member that has voted or acknowledged entries never restarts with the same ID and an
    /// empty disk, even if it is not yet recorded as started. Doing so would violate Raft's safety
    /// guarantees.
    /// Simplified: trusts the most up-to-date peer, even if it is down. etcd asks the first peer that
    /// responds, and exits if none does.
    /// Source: etcd-io/etcd:server/etcdserver/cluster_util.go, `isMemberBootstrapped`.
    pub fn await_member(&self, index: usize) -> bool {
        let unused = |(listed, member): (&MemberInfo, &Member)| {
            listed.id == member.id().0 && !listed.started && member.has_empty_log()
        };
        self.is_replaced(index)
            || self.latest_member_info(index).zip(self.get(index)).is_some_and(unused)
            || self.get(index).is_some_and(|member| member.bug_trusts_stale_peer(self.iter()))
    }

    /// Whether a replacement was added for this member, which may not know yet that it was removed.
    pub fn is_replaced(&self, index: usize) -> bool {
        let both = self.latest_member_info(index).zip(self.get(index));
        both.is_some_and(|(listed, member)| listed.id > member.id().0)
    }

    /// The member assigned to a host, according to the newest member list on any disk.
    fn latest_member_info(&self, index: usize) -> Option<&MemberInfo> {
        let stores = self.iter().filter(|member| !member.disk().is_lost()).map(Member::store);
        stores.max_by_key(|store| store.applied())?.member_on_host(index as u64 + 1)
    }

    /// Replaces a member with one that has an empty data directory. The cluster must expect it
    /// ([`Self::await_member`]).
    pub fn join(&mut self, index: usize) {
        for other in (0..self.members.len()).filter(|other| *other != index) {
            self.members[other].cut_log();
        }
        let before = &self.members[index];
        let member = before.joining(
            self.latest_member_info(index).map_or(before.id(), |listed| NodeId(listed.id)),
        );
        self.members[index] = Shared::new(member);
        self.unshared.insert(index, ());
    }

    /// Saves a copy of a member's data directory. Disables sharing, since the member may be rolled back to
    /// the copy.
    pub fn copy_disk(&mut self, index: usize) {
        if self.share {
            for other in 0..self.members.len() {
                let mut versions = KeyVersions::default();
                self.with_versions(other, |member| {
                    versions = KeyVersions::from_image(&member.store().image())
                });
                *self.members[other].store_mut().versions_mut() = Shared::new(versions);
                self.unshared.insert(other, ());
            }
            self.versions = Shared::default();
        }
        (self.share, self.may_diverge) = (false, true);
        if let Some(member) = self.get_mut(index) {
            member.save_disk_copy();
        }
    }

    /// Turns sharing off, so that a test can compare the results with and without it.
    pub fn disable_sharing(&mut self) {
        self.share = false;
    }

    pub fn iter(&self) -> impl ExactSizeIterator<Item = &Member> {
        self.members.iter().map(|member| &**member)
    }

    pub fn len(&self) -> usize {
        self.members.len()
    }

    pub fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    /// The member at `index`. Its store contents are available only while it handles an event.
    pub fn get(&self, index: usize) -> Option<&Member> {
        self.members.get(index).map(|member| &**member)
    }

    /// Returns mutable access to the member at `index`, so that faults can be injected.
    pub fn get_mut(&mut self, index: usize) -> Option<&mut Member> {
        self.members.get_mut(index).map(|member| &mut **member)
    }

    /// The key versions of the most up-to-date member.
    pub fn newest(&self) -> &KeyVersions {
        let is_unshared = |index: &usize| !self.is_sharing_versions(*index);
        let applied = |index: &usize| self.members[*index].store().applied();
        let newest = (0..self.members.len()).filter(is_unshared).max_by_key(applied);
        let common = self.versions.applied_count().filter(|_| self.share);
        match newest {
            Some(newest) if common.is_none_or(|common| common < applied(&newest)) => {
                self.members[newest].store().versions()
            }
            Some(_) | None => &self.versions,
        }
    }

    /// Runs `action` on a member, which has access to the shared key versions during the call.
    pub fn with(&mut self, index: usize, action: impl FnOnce(&mut Member)) {
        self.with_versions(index, action);
        let applied = self.members[index].disk().consistent_index();
        if !self.may_diverge && applied >= self.dropped_through + PAYLOAD_DROP_BATCH {
            self.drop_applied_payloads();
        }
    }

    /// Frees the payloads of entries that every member has applied, rather than thousands of writes later at
    /// log compaction. This is not observable.
    fn drop_applied_payloads(&mut self) {
        let applied = self.members.iter().map(|member| member.disk().consistent_index()).min();
        let Some(applied) =
            applied.filter(|index| *index >= self.dropped_through + PAYLOAD_DROP_BATCH)
        else {
            return;
        };
        for member in &mut self.members {
            member.drop_entry_payloads(self.dropped_through, applied);
        }
        self.dropped_through = applied;
    }

    fn with_versions(&mut self, index: usize, action: impl FnOnce(&mut Member)) {
        if !self.share {
            return action(&mut self.members[index]);
        }
        if !self.unshared.is_empty() {
            self.resume_sharing(index);
        }
        if !self.is_sharing_versions(index) {
            let member = &mut *self.members[index];
            action(member);
            let applied = member.store().applied();
            return drop_applied_results(member.store_mut().versions_mut(), applied);
        }
        let others = (0..self.members.len())
            .filter(|other| *other != index && self.is_sharing_versions(*other));
        let others = others.map(|other| self.members[other].store());
        let (slowest, applied) = others.fold((Revision::MAX, u64::MAX), |(slowest, min), other| {
            (slowest.min(other.revision()), min.min(other.applied()))
        });
        let member = &mut *self.members[index];
        member.store_mut().set_min_peer_revision(slowest);
        std::mem::swap(member.store_mut().versions_mut(), &mut self.versions);
        action(member);
        std::mem::swap(member.store_mut().versions_mut(), &mut self.versions);
        let applied = applied.min(member.store().applied());
        drop_applied_results(&mut self.versions, applied);
        self.unshare_lagging_members(index);
    }

    fn is_sharing_versions(&self, index: usize) -> bool {
        self.share && !self.unshared.contains(&index)
    }

    /// Switches a member back to the shared copy of the key versions once it has caught up.
    fn resume_sharing(&mut self, index: usize) {
        let applied = self.members[index].store().applied();
        if !self.is_sharing_versions(index) && self.versions.applied_count() == Some(applied) {
            self.unshared.remove(&index);
            *self.members[index].store_mut().versions_mut() = Shared::default();
        }
    }

    /// Gives a private copy of the key versions to each member that still needs versions that were just
    /// compacted, and to the slowest member if it is too far behind.
    fn unshare_lagging_members(&mut self, index: usize) {
        let compacted = self.versions.has_pre_compaction_copy();
        if !compacted && self.versions.cached_result_count() <= MAX_SHARED_LAG {
            return;
        }
        let compact_revision = self.members[index].store().compacted();
        let first = self.versions.first_cached_command_number();
        let before = if compacted { self.versions.take_pre_compaction_copy() } else { None };
        let versions = before.unwrap_or_else(|| self.versions.clone());
        for other in 0..self.members.len() {
            let store = self.members[other].store();
            let reads = compacted && store.revision() < compact_revision;
            let behind = !compacted && Some(store.applied()) == first;
            if self.is_sharing_versions(other) && (reads || behind) {
                *self.members[other].store_mut().versions_mut() = versions.clone();
                self.unshared.insert(other, ());
            }
        }
    }
}

/// Drops the cached results of commands that all members have applied.
#[inline]
fn drop_applied_results(versions: &mut Shared<KeyVersions>, applied: u64) {
    if versions.first_cached_command_number().is_some_and(|first| first < applied) {
        versions.drop_results_before(applied);
    }
}
