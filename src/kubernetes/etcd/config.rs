//! The configuration of an etcd member, with the source of each default.

use crate::EtcdBug;
use crate::kernel::{DurationDistribution, Span};
use crate::raft;
use crate::raft::{ElectionTimerResetPolicy, NodeId, ReadConfirmationMode};
use crate::request_validation::RequestLimits;
use crate::setting;
use crate::store::StoreConfig;
use crate::timing::{TimeoutRange, count_fine_ticks};
use crate::wire::setting_definition::Setting;

/// The settings of one member. They should be the same across the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EtcdConfig {
    /// The length of a Raft tick, which is also the heartbeat interval. Default: 100 ms.
    ///
    /// Source: etcd-io/etcd:server/embed/config.go, `NewConfig`, `TickMs`.
    pub heartbeat_interval: Span,
    /// How long a follower waits without a heartbeat before starting an election. Default: 1 s (ten ticks).
    ///
    /// Source: etcd-io/etcd:server/embed/config.go, `NewConfig`, `ElectionMs`.
    pub election_timeout: Span,
    /// Whether to run a pre-vote before incrementing the term. Default: true.
    ///
    /// Source: etcd-io/etcd:server/embed/config.go, `NewConfig`, `PreVote`, since 3.5.
    pub pre_vote: bool,
    /// Whether a leader without a quorum steps down. Default: true; etcd cannot disable it.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/bootstrap.go, `raftConfig`.
    pub check_quorum: bool,
    /// Whether a member that is starting up skips most of its first election timeout once two peers are
    /// connected. Default: true.
    ///
    /// Source: etcd-io/etcd:server/embed/config.go, `InitialElectionTickAdvance`.
    pub initial_election_tick_advance: bool,
    /// The retry interval of an unconfirmed linearizable read. Default: 500 ms.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/read/read.go, `readIndexRetryTime`.
    pub read_index_retry: Span,
    /// The number of applied entries between on-disk snapshots. Default: 10,000.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `DefaultSnapshotCount` (3.6).
    pub snapshot_count: u64,
    /// The number of log entries kept after compaction, so that slow followers can catch up. Default: 5,000.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `DefaultSnapshotCatchUpEntries`.
    pub snapshot_catch_up_entries: u64,
    /// The maximum gap between the commit index and the applied index. Default: 5,000.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/v3_server.go, `maxGapBetweenApplyAndCommitIndex`.
    pub apply_gap_max: u64,
    /// How long until the sender considers a snapshot lost. Default: 5 s.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/api/rafthttp/peer.go, `ConnWriteTimeout`.
    pub snapshot_timeout: Span,
    /// The fsync latency. Default: that of a local SSD, with a median of 3 ms and one in six above 4.5 ms.
    /// etcd recommends a 99th percentile below 10 ms.
    ///
    /// Source: etcd.io/docs, "What does the etcd warning about slow fdatasync mean"; measured.
    pub fsync: DurationDistribution,
    /// The storage quota and lease settings.
    pub store: StoreConfig,
    /// Limits on requests.
    pub limits: RequestLimits,
    /// Raft settings that etcd has no flags for.
    pub raft: RaftSettings,
    /// The injected bug. Default: none.
    pub bug: Option<EtcdBug>,
}

/// The Raft library settings that etcd hard-codes.
///
/// Source: etcd-io/etcd:server/etcdserver/bootstrap.go, `raftConfig`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct RaftSettings {
    /// How a leader confirms reads. Default: by a quorum.
    pub read_only: ReadConfirmationMode,
    /// The maximum payload of an append message in bytes. Default: 1 MiB.
    pub max_size_per_msg: raft::Bytes,
    /// The maximum number of in-flight append messages per follower. Default: 512.
    pub max_inflight_msgs: usize,
    /// Determines which events reset the election timer. The default matches etcd's behavior.
    pub election_timer: ElectionTimerResetPolicy,
    /// A continuous election timeout range. Overrides the heartbeat interval and the election timeout.
    pub(super) election_timeout: Option<TimeoutRange>,
}

impl Default for RaftSettings {
    fn default() -> Self {
        RaftSettings {
            read_only: ReadConfirmationMode::Safe,
            max_size_per_msg: raft::MAX_SIZE_PER_MSG,
            max_inflight_msgs: raft::MAX_INFLIGHT_MSGS,
            election_timer: ElectionTimerResetPolicy::Etcd,
            election_timeout: None,
        }
    }
}

impl Default for EtcdConfig {
    fn default() -> Self {
        EtcdConfig {
            heartbeat_interval: Span::millis(100),
            election_timeout: Span::millis(1000),
            pre_vote: true,
            check_quorum: true,
            initial_election_tick_advance: true,
            read_index_retry: Span::millis(500),
            snapshot_count: 10_000,
            snapshot_catch_up_entries: 5_000,
            apply_gap_max: 5_000,
            snapshot_timeout: Span::secs(5),
            fsync: DurationDistribution::LogNormal { median: Span::millis(3), spread_percent: 150 },
            store: StoreConfig::default(),
            limits: RequestLimits::default(),
            raft: RaftSettings::default(),
            bug: None,
        }
    }
}

impl EtcdConfig {
    /// The server-side request timeout, which allows for a slow disk and an election. 7 s by default.
    ///
    /// Source: etcd-io/etcd:server/config/config.go, `ReqTimeout`.
    pub fn request_timeout(&self) -> Span {
        Span::secs(5) + self.election_timeout + self.election_timeout
    }

    /// The election timeout in ticks, at least 2.
    pub fn election_ticks(&self) -> u32 {
        let ticks = self.election_timeout.as_nanos() / self.heartbeat_interval.as_nanos().max(1);
        u32::try_from(ticks).unwrap_or(u32::MAX).max(2)
    }

    /// Derives the heartbeat interval and election timeout from the timeout range, if set.
    pub(super) fn with_derived_timeouts(self) -> Self {
        let Some(TimeoutRange { shortest, .. }) = self.raft.election_timeout else { return self };
        EtcdConfig { heartbeat_interval: shortest / 2, election_timeout: shortest, ..self }
    }

    /// The settings of the member's Raft node.
    pub fn raft(&self, id: NodeId) -> raft::Config {
        let fine = self.raft.election_timeout.map(|range| count_fine_ticks(range.shortest));
        raft::Config {
            election_tick: fine.unwrap_or_else(|| self.election_ticks()),
            heartbeat_tick: fine.map_or(raft::HEARTBEAT_TICK, |ticks| ticks / 2),
            pre_vote: self.pre_vote,
            check_quorum: self.check_quorum,
            max_size_per_msg: self.raft.max_size_per_msg,
            max_inflight_msgs: self.raft.max_inflight_msgs,
            ..raft::Config::new(id)
        }
    }

    pub(super) fn raft_options(&self) -> raft::Options {
        let trusts_clock = self.bug == Some(EtcdBug::LeaseReads);
        let read_only =
            if trusts_clock { ReadConfirmationMode::Lease } else { self.raft.read_only };
        let range = self.raft.election_timeout;
        let mut options = raft::Options::default();
        // Lease-based reads need every Raft tick to be processed individually, but the deadline timer
        // skips ticks.
        options.read_only = if range.is_some() { ReadConfirmationMode::Safe } else { read_only };
        options.max_election_tick = range.map(|range| count_fine_ticks(range.longest));
        options.election_timer = self.raft.election_timer;
        options.bug = if let Some(EtcdBug::Raft(bug)) = self.bug { Some(bug) } else { None };
        options
    }

    /// The store settings. Unless overridden, the minimum lease TTL is 1.5 election timeouts, rounded up to
    /// seconds.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `NewServer`, `minTTL`.
    pub(super) fn store_config(&self) -> StoreConfig {
        if self.store.min_lease_ttl != StoreConfig::default().min_lease_ttl {
            return self.store;
        }
        let min_ttl =
            self.heartbeat_interval.saturating_mul(3 * u64::from(self.election_ticks()) / 2);
        let seconds = min_ttl.as_nanos().div_ceil(Span::secs(1).as_nanos());
        StoreConfig { min_lease_ttl: i64::try_from(seconds).unwrap_or(i64::MAX), ..self.store }
    }
}

/// The settings that a scenario can change by name.
pub const SETTINGS: &[Setting<EtcdConfig>] = &[
    setting!(
        EtcdConfig,
        heartbeat_interval,
        "heartbeat-interval",
        "etcd:server/embed/config.go",
        "1ms"
    ),
    setting!(
        EtcdConfig,
        election_timeout,
        "election-timeout",
        "etcd:server/embed/config.go",
        "10ms"
    ),
    setting!(EtcdConfig, pre_vote, "pre-vote", "etcd:server/embed/config.go"),
    setting!(EtcdConfig, check_quorum, "check-quorum", "etcd:server/etcdserver/bootstrap.go"),
    setting!(
        EtcdConfig,
        initial_election_tick_advance,
        "initial-election-tick-advance",
        "etcd:server/embed/config.go"
    ),
    setting!(EtcdConfig, snapshot_count, "snapshot-count", "etcd:server/embed/config.go", "1"),
    setting!(
        EtcdConfig,
        snapshot_catch_up_entries,
        "snapshot-catchup-entries",
        "etcd:server/embed/config.go",
        "1"
    ),
    setting!(
        EtcdConfig,
        store.quota_bytes,
        "quota-backend-bytes",
        "etcd:server/embed/config.go",
        "0"
    ),
    setting!(EtcdConfig, limits.max_txn_ops, "max-txn-ops", "etcd:server/embed/config.go", "1"),
    setting!(
        EtcdConfig,
        limits.max_request_bytes,
        "max-request-bytes",
        "etcd:server/embed/config.go",
        "1"
    ),
    setting!(EtcdConfig, raft.read_only, "raft.read_only", "etcd-io/raft:raft.go"),
    setting!(
        EtcdConfig,
        raft.max_size_per_msg,
        "raft.max_size_per_msg",
        "etcd-io/raft:raft.go",
        "0"
    ),
    setting!(
        EtcdConfig,
        raft.max_inflight_msgs,
        "raft.max_inflight_msgs",
        "etcd-io/raft:raft.go",
        "1"
    ),
    setting!(EtcdConfig, raft.election_timeout, "raft.election_timeout", "prova"),
    setting!(EtcdConfig, raft.election_timer, "raft.election_timer", "prova"),
    setting!(EtcdConfig, fsync, "fsync-time", "prova"),
    setting!(EtcdConfig, bug, "bug", "prova"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_request_timeout_is_seven_seconds() {
        let config = EtcdConfig::default();
        assert_eq!(config.request_timeout(), Span::secs(7));
        assert_eq!(config.election_ticks(), 10);
    }

    #[test]
    fn settings_round_trip_and_have_unique_names() {
        let mut config = EtcdConfig::default();
        for setting in SETTINGS {
            let text = (setting.get)(&config);
            assert_eq!((setting.set)(&mut config, &text), Ok(()), "{}", setting.name);
            assert_eq!(SETTINGS.iter().filter(|s| s.name == setting.name).count(), 1);
        }
        assert_eq!(config, EtcdConfig::default());
    }
}
