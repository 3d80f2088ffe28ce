//! The members and settings of an `etcd` storm, and the smaller ones.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::storm::draw::{one_of, percent};
use crate::storm::plan::{Ending, Patience, Setup, Step};

use super::START;

/// etcd's default.
const ELECTION_TIMEOUT: Span = Span::secs(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Topology {
    pub(super) members: u64,
    /// Patterns measure their times in it.
    pub(super) election_timeout: Span,
    pub(super) pre_vote: bool,
    advances_ticks: bool,
    /// `raft.read_only=lease`.
    pub(super) lease_reads: bool,
    /// `snapshot-count` and `snapshot-catchup-entries`.
    snapshots: Option<(u64, u64)>,
    /// `raft.max_size_per_msg` and `raft.max_inflight_msgs`.
    pub(super) flow_limits: Option<(u64, u64)>,
    /// Whether the minority stays down for a while after the faults.
    pub(super) has_outage: bool,
    /// Whether a member hears nobody for a while after the convergence, and whether it leads then.
    pub(super) deaf_member: Option<Deaf>,
}

/// The role of the member that stops hearing the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Deaf {
    Leader,
    Any,
}

impl Topology {
    pub(super) fn draw(random: &mut Stream) -> Topology {
        let members = one_of(random, [1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7]);
        let snapshots = (one_of(random, [5, 20, 100]), one_of(random, [1, 5, 30]));
        let flow_limits = (one_of(random, [1, 1, 200]), one_of(random, [1, 1, 2, 8]));
        let deaf = one_of(random, [Deaf::Leader, Deaf::Any]);
        Topology {
            members,
            election_timeout: Span::millis(one_of(random, [500, 1_000])),
            pre_vote: percent(random, 75),
            advances_ticks: percent(random, 75),
            lease_reads: false,
            snapshots: percent(random, 45).then_some(snapshots),
            flow_limits: percent(random, 40).then_some(flow_limits),
            has_outage: percent(random, 60),
            deaf_member: percent(random, 25).then_some(deaf),
        }
    }

    /// Three members whose logs stay whole, half of the time with appends of one entry.
    pub(super) fn for_one_pattern(self, random: &mut Stream) -> Topology {
        let flow_limits = percent(random, 50).then_some((1, 1));
        Topology { members: 3, pre_vote: true, snapshots: None, flow_limits, ..self }
    }

    /// The members that may lose their data or their place.
    ///
    /// Invariant: the others are a quorum of every configuration, so the cluster can always recover.
    pub(super) fn minority(&self) -> RangeInclusive<u64> {
        1..=(self.members - 1) / 2
    }

    /// The highest first: shrinking drops a partition's first target, and then the member.
    pub(super) fn everybody(&self) -> Vec<u64> {
        (1..=self.members).rev().collect()
    }
}

impl Setup for Topology {
    fn cluster(&self) -> Vec<String> {
        vec!["control_planes: 0".into(), format!("etcd: {}", self.members), "nodes: []".into()]
    }

    fn settings(&self) -> Vec<(&'static str, String)> {
        let mut all = Vec::new();
        if self.election_timeout != ELECTION_TIMEOUT {
            all.push(("election-timeout", self.election_timeout.to_string()));
        }
        all.extend((!self.pre_vote).then(|| ("pre-vote", "false".into())));
        all.extend(
            (!self.advances_ticks).then(|| ("initial-election-tick-advance", "false".into())),
        );
        if let Some((count, kept)) = self.snapshots {
            all.push(("snapshot-count", count.to_string()));
            all.push(("snapshot-catchup-entries", kept.to_string()));
        }
        if let Some((bytes, messages)) = self.flow_limits {
            all.push(("raft.max_size_per_msg", bytes.to_string()));
            all.push(("raft.max_inflight_msgs", messages.to_string()));
        }
        all
    }

    fn settings_without_bugs(&self) -> Vec<(&'static str, String)> {
        self.lease_reads.then(|| ("raft.read_only", "lease".into())).into_iter().collect()
    }

    fn load(&self) -> Vec<String> {
        Vec::new()
    }

    fn start(&self) -> Span {
        START
    }

    fn ending(&self, steps: &[Step], patience: Patience) -> Ending {
        super::ending::of(self, steps, patience)
    }

    fn simpler(&self) -> Vec<Arc<dyn Setup>> {
        let fewer = [3, 5].into_iter().filter(|members| *members < self.members);
        let plainer = [
            Topology { deaf_member: None, ..*self },
            Topology { has_outage: false, ..*self },
            Topology { lease_reads: false, ..*self },
            Topology { snapshots: None, ..*self },
            Topology { flow_limits: None, ..*self },
            Topology { advances_ticks: true, ..*self },
            Topology { pre_vote: true, ..*self },
            Topology { election_timeout: ELECTION_TIMEOUT, ..*self },
        ];
        let all = fewer.map(|members| Topology { members, ..*self }).chain(plainer);
        all.filter(|own| own != self).map(|own| Arc::new(own) as Arc<dyn Setup>).collect()
    }
}
