//! The configuration of a Raft node, and its defaults.
//!
//! All durations are in ticks, since the node has no clock. etcd calls `tick` every 100 ms, so its one-second
//! election timeout is ten ticks.

use super::log_value_types::{Bytes, NodeId};

/// Ticks without contact from the leader before a follower starts an election.
///
/// Source: etcd-io/etcd:server/embed/config.go, election 1000 ms / heartbeat 100 ms.
pub const ELECTION_TICK: u32 = 10;

/// Ticks between two heartbeats of a leader.
///
/// Source: etcd-io/etcd:server/etcdserver/bootstrap.go `raftConfig`, `HeartbeatTick: 1`.
pub const HEARTBEAT_TICK: u32 = 1;

/// The maximum payload size of an append message or a batch of committed entries, in bytes.
///
/// Source: etcd-io/etcd:server/etcdserver/raft.go `maxSizePerMsg`, 1 MiB.
pub const MAX_SIZE_PER_MSG: Bytes = 1 << 20;

/// The maximum number of in-flight append messages per follower.
///
/// Source: etcd-io/etcd:server/etcdserver/raft.go `maxInflightMsgs = 4096 / 8`.
pub const MAX_INFLIGHT_MSGS: usize = 512;

/// The maximum total size of uncommitted entries, in bytes. Above this limit, the leader drops new proposals.
///
/// Source: etcd leaves `MaxUncommittedEntriesSize` at 0, which etcd-io/raft reads as no limit.
pub const MAX_UNCOMMITTED_SIZE: Bytes = Bytes::MAX;

/// The configuration of one Raft node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Config {
    /// This node's ID.
    pub id: NodeId,
    /// The election timeout E, in ticks. By default it is randomized within E ..= 2E-1.
    ///
    /// Must exceed `heartbeat_tick`.
    pub election_tick: u32,
    /// The heartbeat interval \[ticks\], at least 1.
    pub heartbeat_tick: u32,
    /// The payload limit of an append message \[B\]. A larger entry is sent on its own.
    pub max_size_per_msg: Bytes,
    /// The maximum number of in-flight append messages per follower, at least 1.
    pub max_inflight_msgs: usize,
    /// The uncommitted bytes above which proposals are dropped. One entry is always allowed.
    pub max_uncommitted_size: Bytes,
    /// Whether to run a pre-vote before incrementing the term (dissertation 9.6).
    ///
    /// Default: true, which has been etcd's default since version 3.5.
    pub pre_vote: bool,
    /// Whether a leader steps down when it loses contact with a quorum, and a voter ignores candidates for E
    /// ticks after a leader's message (dissertation 6.2 and 4.2.3).
    ///
    /// Default: true. etcd always enables this option.
    pub check_quorum: bool,
}

impl Config {
    /// Creates a configuration for node `id` with etcd's defaults.
    pub fn new(id: NodeId) -> Self {
        Self {
            id,
            election_tick: ELECTION_TICK,
            heartbeat_tick: HEARTBEAT_TICK,
            max_size_per_msg: MAX_SIZE_PER_MSG,
            max_inflight_msgs: MAX_INFLIGHT_MSGS,
            max_uncommitted_size: MAX_UNCOMMITTED_SIZE,
            pre_vote: true,
            check_quorum: true,
        }
    }

    /// Checks that the settings are consistent.
    ///
    /// Errors: returns a message that identifies the invalid setting.
    pub fn validate(&self) -> Result<(), &'static str> {
        if self.heartbeat_tick == 0 {
            Err("heartbeat_tick must be at least 1")
        } else if self.election_tick <= self.heartbeat_tick {
            Err("election_tick must be greater than heartbeat_tick")
        } else if self.max_inflight_msgs == 0 {
            Err("max_inflight_msgs must be at least 1")
        } else {
            Ok(())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heartbeat_must_be_shorter_than_the_election_timeout() {
        let good = Config::new(NodeId(1));
        assert_eq!(good.validate(), Ok(()));
        assert!(Config { heartbeat_tick: 10, ..good.clone() }.validate().is_err());
        assert!(Config { heartbeat_tick: 0, ..good.clone() }.validate().is_err());
        assert!(Config { max_inflight_msgs: 0, ..good }.validate().is_err());
    }
}
