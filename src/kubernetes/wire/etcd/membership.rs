//! Types for etcd cluster membership.

use super::response::ResponseHeader;

/// The low bits of a Raft id hold the number of the member's machine.
const NUMBER_BITS: u32 = 32;

/// Computes the Raft ID of a member that is added on machine `number` after `applied` commands have been
/// applied.
///
/// Invariant: IDs are unique, because `applied` differs for each command. An initial member's ID is its
/// machine number.
/// Simplified: the real id is a hash of the peer URLs and the time.
/// Source: etcd-io/etcd:server/etcdserver/api/membership/member.go.
pub const fn member_id(number: u64, applied: u64) -> u64 {
    applied << NUMBER_BITS | member_number(number)
}

/// Extracts the 1-based machine number from a Raft ID, such as 2 for `etcd-2`.
pub const fn member_number(id: u64) -> u64 {
    id & ((1 << NUMBER_BITS) - 1)
}

/// Extracts from a Raft ID the number of commands that had been applied when the member was added.
pub const fn applied_count_when_added(id: u64) -> u64 {
    id >> NUMBER_BITS
}

/// A membership change.
///
/// Simplified: client requests and responses identify a member by its machine number. The Raft ID, which
/// changes each time a member is added, is only used between members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum MemberChange {
    /// Adds a member with no data.
    Add {
        /// The machine number; 0 lets the cluster choose.
        id: u64,
        learner: bool,
    },
    Remove(u64),
    /// A learner becomes a voter.
    Promote(u64),
    /// A new member announces that it has started.
    Publish(u64),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MemberInfo {
    /// The member's Raft ID, or its machine number in a response to a client.
    pub id: u64,
    pub learner: bool,
    /// Whether the member has started at least once.
    pub started: bool,
}

/// The member list after the requested change.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MembersResponse {
    pub header: ResponseHeader,
    /// The members in ascending order.
    pub members: Vec<MemberInfo>,
}
