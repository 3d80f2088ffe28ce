//! Types for etcd cluster membership.

use super::response::ResponseHeader;

/// The low bits of a Raft id hold the number of the member's machine.
const NUMBER_BITS: u32 = 32;

/// The Raft id of a member that the cluster admits on machine `number` after `applied` commands.
///
/// Invariant: IDs are unique, because `applied` differs for each command. An initial member's ID is its
/// machine number.
/// Simplified: the real id is a hash of the peer URLs and the time.
/// Source: etcd-io/etcd:server/etcdserver/api/membership/member.go.
pub(crate) const fn member_id(number: u64, applied: u64) -> u64 {
    applied << NUMBER_BITS | member_number(number)
}

/// The number of the machine, from 1, of the member with a Raft id: the 2 of `etcd-2`.
#[doc(hidden)]
pub const fn member_number(id: u64) -> u64 {
    id & ((1 << NUMBER_BITS) - 1)
}

/// How many commands had been applied when the member with a Raft id was admitted.
pub(crate) const fn admitted_after(id: u64) -> u64 {
    id >> NUMBER_BITS
}

/// A membership change.
///
/// Simplified: clients name a member by the number of its machine, in requests and in answers. The
/// Raft id, which is new each time a member is added, stays among the members.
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
    /// Its Raft id; in an answer to a client, the number of its machine.
    pub id: u64,
    pub learner: bool,
    /// Whether it has ever started.
    pub started: bool,
}

/// The member list after the requested change.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MembersResponse {
    pub header: ResponseHeader,
    /// The members in ascending order.
    pub members: Vec<MemberInfo>,
}
