//! The etcd members that count toward the quorum. Narration and the dashboard share this count.

use crate::etcd::Member;
use crate::kernel::Slot;
use crate::raft::VoterSet;
use crate::wire::etcd::member_number;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

/// The voting members of etcd.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EtcdVoters {
    /// The voters that have a process, whether or not it runs.
    pub started: Vec<Slot>,
    /// The numbers of the voters that were added and have never started: 4 for `etcd-4`.
    pub unstarted: Vec<u64>,
}

impl EtcdVoters {
    /// The number of voters, started or not.
    pub const fn count(&self) -> usize {
        self.started.len() + self.unstarted.len()
    }

    /// The number of voters that make a quorum.
    pub const fn majority(&self) -> usize {
        self.count() / 2 + 1
    }
}

impl Cluster {
    /// The membership according to the member that has applied the most entries. `None` before any has one.
    pub fn etcd_membership(&self) -> Option<&VoterSet> {
        let newest = self.etcd().map(Member::node).max_by_key(|node| node.applied_index())?;
        Some(newest.voters()).filter(|voters| !voters.ids().is_empty())
    }

    /// The voters of [`Self::etcd_membership`], or every member before there is one.
    pub fn etcd_voters(&self) -> EtcdVoters {
        let membership = self.etcd_membership();
        let mut voters = EtcdVoters::default();
        for (number, member) in (0..).zip(self.etcd()) {
            if membership.is_none_or(|set| set.contains(member.node().id())) {
                voters.started.push(self.directory.slot(ActorRole::Etcd(number)));
            }
        }
        for id in membership.map(VoterSet::all_voters).unwrap_or_default() {
            if self.etcd().all(|member| member.node().id() != id) {
                voters.unstarted.push(member_number(id.0));
            }
        }
        voters
    }
}
