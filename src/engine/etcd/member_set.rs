//! The members of one etcd cluster, and the key versions that they share.
//!
//! What a store contains follows from the commands applied to it, and all members apply the same
//! ones, a moment after each other. So their versions are kept once and lent to the member that
//! acts; nobody can tell the difference (a test holds it). A member that is left far behind, because
//! it is dead or cut off, gets versions of its own until it has caught up.

use crate::etcd::member::Member;
use crate::etcd::store::Versions;
use crate::kernel::{FixedMap, Shared};
use crate::raft::{Index, NodeId};
use crate::wire::etcd::{MemberInfo, Revision, StoreImage};

/// So many entries lose their content at a time.
const FORGOTTEN_AT_ONCE: Index = 64;

/// How many commands a member may be behind before it gets versions of its own.
const BEHIND_MAX: usize = 10_000;

/// The members.
#[derive(Debug, Clone)]
pub struct Members {
    members: Vec<Shared<Member>>,
    /// What those have in common that are not `apart`.
    versions: Shared<Versions>,
    /// Which members have versions of their own.
    apart: FixedMap<usize, ()>,
    /// Whether they share at all.
    share: bool,
    /// Whether a bug or an old disk may let them apply different commands, or the same ones again.
    may_diverge: bool,
    /// What the entries up to here say is forgotten.
    forgotten: Index,
}

impl Members {
    /// The members of a new cluster.
    #[must_use]
    pub fn new(members: Vec<Member>) -> Self {
        let may_diverge = members.iter().any(|member| member.config().bug.is_some());
        let share = members.len() > 1 && !may_diverge;
        Members {
            members: members.into_iter().map(Shared::new).collect(),
            versions: Shared::new(Versions::for_several()),
            apart: FixedMap::default(),
            share,
            may_diverge,
            forgotten: 0,
        }
    }

    /// The same members, all restored from one snapshot before they begin, as
    /// `etcdutl snapshot restore` does it.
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
            self.versions = Shared::new(first.store().versions().for_all());
            for member in &mut self.members {
                *member.store_mut().versions_mut() = Shared::default();
            }
        }
        self
    }

    /// What one of them has stored: `etcdctl snapshot save` asks a single member, and gets what that
    /// one has applied.
    ///
    /// Source: etcd-io/etcd:etcdctl/ctlv3/command/snapshot_command.go.
    pub fn snapshot(&mut self, number: usize) -> Option<StoreImage> {
        let mut image = None;
        if number < self.members.len() {
            self.with_versions(number, |member| image = Some(member.store().image()));
        }
        image
    }

    /// A new cluster of the same machines begins with a snapshot; what its members had is gone.
    pub fn begin_anew(&mut self, image: &StoreImage) {
        let anew = self.members.iter().map(|member| member.anew()).collect();
        *self = Members::new(anew).restored(image);
    }

    /// Whether the cluster waits for a new member with this number, which may begin with an empty
    /// data directory.
    ///
    /// Invariant: an id that has voted or acknowledged anything never begins empty again, even if
    /// its start was not published yet: it would break its promises.
    /// Simplified: the peer that has applied most is believed, also while it is down. The real
    /// member asks the first peer that answers, and exits until one does.
    /// Source: etcd-io/etcd:server/etcdserver/cluster_util.go, `isMemberBootstrapped`.
    #[must_use]
    pub fn await_member(&self, number: usize) -> bool {
        let unused = |(listed, own): (&MemberInfo, &Member)| {
            listed.id == own.id().0 && !listed.started && own.is_blank()
        };
        self.is_replaced(number)
            || self.listed(number).zip(self.get(number)).is_some_and(unused)
            || self.get(number).is_some_and(|own| own.bug_trusts(self.iter()))
    }

    /// Whether the cluster has added a successor of the member with this number, which may not
    /// know yet that it was removed.
    pub(crate) fn is_replaced(&self, number: usize) -> bool {
        let both = self.listed(number).zip(self.get(number));
        both.is_some_and(|(listed, own)| listed.id > own.id().0)
    }

    /// Who belongs on a machine, according to the newest list of members on any disk.
    fn listed(&self, number: usize) -> Option<&MemberInfo> {
        let stores = self.iter().filter(|member| !member.disk().is_lost()).map(Member::store);
        stores.max_by_key(|store| store.applied())?.member_on(number as u64 + 1)
    }

    /// A new member takes the place of one, with an empty data directory. The others have to know of
    /// it ([`Self::await_member`]).
    pub fn join(&mut self, number: usize) {
        for other in (0..self.members.len()).filter(|other| *other != number) {
            self.members[other].cut_log();
        }
        let before = &self.members[number];
        let member = before.joining(self.listed(number).map_or(before.id(), |it| NodeId(it.id)));
        self.members[number] = Shared::new(member);
        self.apart.insert(number, ());
    }

    /// Keeps a copy of a member's data directory. Since the member may return to it, each member has
    /// versions of its own from now on.
    pub(crate) fn copy_disk(&mut self, number: usize) {
        if self.share {
            for other in 0..self.members.len() {
                let mut own = Versions::default();
                self.with_versions(other, |member| own = Versions::of(&member.store().image()));
                *self.members[other].store_mut().versions_mut() = Shared::new(own);
                self.apart.insert(other, ());
            }
            self.versions = Shared::default();
        }
        (self.share, self.may_diverge) = (false, true);
        if let Some(member) = self.get_mut(number) {
            member.copy_disk();
        }
    }

    /// The same members, each with a store of its own.
    #[cfg(test)]
    pub(crate) fn keep_apart(&mut self) {
        self.share = false;
    }

    /// All of them.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &Member> {
        self.members.iter().map(|member| &**member)
    }

    /// How many they are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.members.len()
    }

    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    /// One of them. What its store contains is only there while it acts.
    #[must_use]
    pub fn get(&self, number: usize) -> Option<&Member> {
        self.members.get(number).map(|member| &**member)
    }

    /// One of them, for the faults that strike it.
    pub fn get_mut(&mut self, number: usize) -> Option<&mut Member> {
        self.members.get_mut(number).map(|member| &mut **member)
    }

    /// The versions of the member that has applied most.
    #[must_use]
    pub fn newest(&self) -> &Versions {
        let own = |number: &usize| !self.shares(*number);
        let applied = |number: &usize| self.members[*number].store().applied();
        let own = (0..self.members.len()).filter(own).max_by_key(applied);
        let common = self.versions.applied().filter(|_| self.share);
        match own {
            Some(own) if common.is_none_or(|common| common < applied(&own)) => {
                self.members[own].store().versions()
            }
            Some(_) | None => &self.versions,
        }
    }

    /// Lets a member do something.
    pub fn with(&mut self, number: usize, act: impl FnOnce(&mut Member)) {
        self.with_versions(number, act);
        if !self.may_diverge {
            self.forget_content();
        }
    }

    /// Forgets what the entries say that every member has applied, so that a write's memory can be
    /// used again soon and not thousands of writes later. Nobody can tell the difference.
    fn forget_content(&mut self) {
        let applied = self.members.iter().map(|member| member.disk().consistent_index()).min();
        let Some(applied) = applied.filter(|it| *it >= self.forgotten + FORGOTTEN_AT_ONCE) else {
            return;
        };
        for member in &mut self.members {
            member.forget_content(self.forgotten, applied);
        }
        self.forgotten = applied;
    }

    fn with_versions(&mut self, number: usize, act: impl FnOnce(&mut Member)) {
        if !self.share {
            return act(&mut self.members[number]);
        }
        self.rejoin(number);
        if !self.shares(number) {
            let member = &mut *self.members[number];
            act(member);
            let applied = member.store().applied();
            return forget_steps(member.store_mut().versions_mut(), applied);
        }
        let others =
            (0..self.members.len()).filter(|other| *other != number && self.shares(*other));
        let others = others.map(|other| self.members[other].store());
        let (slowest, applied) = others
            .fold((Revision::MAX, u64::MAX), |(slowest, least), other| {
                (slowest.min(other.revision()), least.min(other.applied()))
            });
        let member = &mut *self.members[number];
        member.store_mut().set_slowest(slowest);
        std::mem::swap(member.store_mut().versions_mut(), &mut self.versions);
        act(member);
        std::mem::swap(member.store_mut().versions_mut(), &mut self.versions);
        let applied = applied.min(member.store().applied());
        forget_steps(&mut self.versions, applied);
        self.leave_behind(number);
    }

    fn shares(&self, number: usize) -> bool {
        self.share && !self.apart.contains(&number)
    }

    /// A member that has come as far as the others shares with them again.
    fn rejoin(&mut self, number: usize) {
        let applied = self.members[number].store().applied();
        if !self.shares(number) && self.versions.applied() == Some(applied) {
            self.apart.remove(&number);
            *self.members[number].store_mut().versions_mut() = Shared::default();
        }
    }

    /// Gives versions of their own to members that still read what `number` has just compacted, and
    /// to the slowest one when it is too far behind.
    fn leave_behind(&mut self, number: usize) {
        let compacted = self.versions.were_compacted();
        if !compacted && self.versions.steps() <= BEHIND_MAX {
            return;
        }
        let floor = self.members[number].store().compacted();
        let first = self.versions.first_step();
        let before = if compacted { self.versions.take_before() } else { None };
        let versions = before.unwrap_or_else(|| self.versions.clone());
        for other in 0..self.members.len() {
            let store = self.members[other].store();
            let reads = compacted && store.revision() < floor;
            let behind = !compacted && Some(store.applied()) == first;
            if self.shares(other) && (reads || behind) {
                *self.members[other].store_mut().versions_mut() = versions.clone();
                self.apart.insert(other, ());
            }
        }
    }
}

/// Forgets the steps of the commands that everybody has applied.
fn forget_steps(versions: &mut Shared<Versions>, applied: u64) {
    if versions.first_step().is_some_and(|first| first < applied) {
        versions.all_have_applied(applied);
    }
}
