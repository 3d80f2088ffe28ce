//! Defines the members and settings of an `etcd` storm, and simplifies them when a failing run is minimized.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::storm::draw::{pick_random_value, sample_bool_with_percent};
use crate::storm::plan::{ConvergenceTimeout, RecoveryPhase, StormSetup, StormStep};

use super::START;

/// etcd's default election timeout.
const ELECTION_TIMEOUT: Span = Span::secs(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct EtcdTopology {
    pub(super) members: u64,
    /// The election timeout. Fault patterns express their durations relative to it.
    pub(super) election_timeout: Span,
    pub(super) pre_vote: bool,
    advances_ticks: bool,
    /// Whether the leader serves lease-based reads (`raft.read_only=lease`).
    pub(super) lease_reads: bool,
    /// The values of the `snapshot-count` and `snapshot-catchup-entries` settings.
    snapshots: Option<(u64, u64)>,
    /// The values of the `raft.max_size_per_msg` and `raft.max_inflight_msgs` settings.
    pub(super) flow_limits: Option<(u64, u64)>,
    /// Whether the minority stays down for a while after the faults.
    pub(super) has_outage: bool,
    /// The role of the member, if any, that temporarily receives no messages after convergence.
    pub(super) isolated_member: Option<IsolatedRole>,
}

/// The role of the member whose incoming messages are dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum IsolatedRole {
    Leader,
    Any,
}

impl EtcdTopology {
    pub(super) fn generate(rng: &mut Stream) -> EtcdTopology {
        let members = pick_random_value(rng, [1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7]);
        let snapshots = (pick_random_value(rng, [5, 20, 100]), pick_random_value(rng, [1, 5, 30]));
        let flow_limits =
            (pick_random_value(rng, [1, 1, 200]), pick_random_value(rng, [1, 1, 2, 8]));
        let role = pick_random_value(rng, [IsolatedRole::Leader, IsolatedRole::Any]);
        EtcdTopology {
            members,
            election_timeout: Span::millis(pick_random_value(rng, [500, 1_000])),
            pre_vote: sample_bool_with_percent(rng, 75),
            advances_ticks: sample_bool_with_percent(rng, 75),
            lease_reads: false,
            snapshots: sample_bool_with_percent(rng, 45).then_some(snapshots),
            flow_limits: sample_bool_with_percent(rng, 40).then_some(flow_limits),
            has_outage: sample_bool_with_percent(rng, 60),
            isolated_member: sample_bool_with_percent(rng, 25).then_some(role),
        }
    }

    /// Returns the topology for a single fault pattern: three members without log compaction. In half of the
    /// runs, each append message is limited to one entry.
    pub(super) fn adapt_for_single_pattern(self, rng: &mut Stream) -> EtcdTopology {
        let flow_limits = sample_bool_with_percent(rng, 50).then_some((1, 1));
        EtcdTopology { members: 3, pre_vote: true, snapshots: None, flow_limits, ..self }
    }

    /// The members that may lose their data or be removed.
    ///
    /// Invariant: the remaining members form a quorum in every configuration, so the cluster can always
    /// recover.
    pub(super) fn minority_members(&self) -> RangeInclusive<u64> {
        1..=(self.members - 1) / 2
    }

    /// Returns all member IDs in descending order, because the shrinker first removes a partition's first
    /// target and then removes that member from the cluster.
    pub(super) fn all_members(&self) -> Vec<u64> {
        (1..=self.members).rev().collect()
    }
}

impl StormSetup for EtcdTopology {
    fn cluster_fields(&self) -> Vec<String> {
        vec!["control_planes: 0".into(), format!("etcd: {}", self.members), "nodes: []".into()]
    }

    fn settings(&self) -> Vec<(&'static str, String)> {
        let mut settings = Vec::new();
        if self.election_timeout != ELECTION_TIMEOUT {
            settings.push(("election-timeout", self.election_timeout.to_string()));
        }
        settings.extend((!self.pre_vote).then(|| ("pre-vote", "false".into())));
        settings.extend(
            (!self.advances_ticks).then(|| ("initial-election-tick-advance", "false".into())),
        );
        if let Some((count, catchup)) = self.snapshots {
            settings.push(("snapshot-count", count.to_string()));
            settings.push(("snapshot-catchup-entries", catchup.to_string()));
        }
        if let Some((bytes, messages)) = self.flow_limits {
            settings.push(("raft.max_size_per_msg", bytes.to_string()));
            settings.push(("raft.max_inflight_msgs", messages.to_string()));
        }
        settings
    }

    fn settings_without_bugs(&self) -> Vec<(&'static str, String)> {
        self.lease_reads.then(|| ("raft.read_only", "lease".into())).into_iter().collect()
    }

    fn extra_scenario_fields(&self) -> Vec<String> {
        Vec::new()
    }

    fn earliest_step_time(&self) -> Span {
        START
    }

    fn recovery_phase(&self, steps: &[StormStep], timeout: ConvergenceTimeout) -> RecoveryPhase {
        super::ending::build_recovery_phase(self, steps, timeout)
    }

    fn shrink_candidates(&self) -> Vec<Arc<dyn StormSetup>> {
        let fewer = [3, 5].into_iter().filter(|members| *members < self.members);
        let plainer = [
            EtcdTopology { isolated_member: None, ..*self },
            EtcdTopology { has_outage: false, ..*self },
            EtcdTopology { lease_reads: false, ..*self },
            EtcdTopology { snapshots: None, ..*self },
            EtcdTopology { flow_limits: None, ..*self },
            EtcdTopology { advances_ticks: true, ..*self },
            EtcdTopology { pre_vote: true, ..*self },
            EtcdTopology { election_timeout: ELECTION_TIMEOUT, ..*self },
        ];
        let all = fewer.map(|members| EtcdTopology { members, ..*self }).chain(plainer);
        all.filter(|topology| topology != self)
            .map(|topology| Arc::new(topology) as Arc<dyn StormSetup>)
            .collect()
    }
}
