//! The commands in the Raft log: mutating requests only.
//!
//! A command includes every value the leader chose, such as a lease ID, so applying it is deterministic.

use std::sync::Arc;

use super::kv::LeaseId;
use super::membership::MemberChange;
use super::request::{AlarmRequest, CompactRequest, DeleteRangeRequest, PutRequest};
use super::txn::TxnRequest;

/// One entry of the replicated log.
///
/// Cheap to clone, since logs and messages share it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Command {
    /// A cluster-wide request ID, which the proposing member waits for.
    pub id: u64,
    pub mutation: Mutation,
    /// The encoded size, cached because it is read often.
    size: usize,
}

impl Command {
    pub fn new(id: u64, mutation: Mutation) -> Self {
        Command { id, size: mutation.wire_size(), mutation }
    }

    /// The size of the log entry in bytes.
    pub const fn size(&self) -> usize {
        self.size
    }
}

/// A change of the replicated state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Mutation {
    Put(Arc<PutRequest>),
    DeleteRange(Arc<DeleteRangeRequest>),
    Txn(Arc<TxnRequest>),
    Compact(CompactRequest),
    /// Create the lease with exactly this id.
    LeaseGrant {
        /// Never 0.
        id: LeaseId,
        /// The requested TTL in seconds.
        ttl: i64,
    },
    /// End a lease and delete its keys in one revision.
    LeaseRevoke(LeaseId),
    /// Raise or clear an alarm.
    Alarm(AlarmRequest),
    Member(MemberChange),
}

impl Mutation {
    /// The encoded size in bytes, used for etcd's 1.5 MiB limit and for network and disk costs.
    ///
    /// Counts the protocol-buffer fields of the request, not the envelope around it.
    pub fn wire_size(&self) -> usize {
        size::mutation_size(self)
    }
}

mod size {
    //! Lengths of protocol-buffer encodings: a field is a one-byte tag and its content; a zero,
    //! an empty text and a false are not written at all.

    use super::Mutation;
    use crate::wire::etcd::{
        Compare, CompareTarget, DeleteRangeRequest, KeyRange, PutRequest, RangeRequest, RequestOp,
        TxnRequest,
    };

    pub(super) fn mutation_size(mutation: &Mutation) -> usize {
        match mutation {
            Mutation::Put(put) => self::put(put),
            Mutation::DeleteRange(delete) => self::delete(delete),
            Mutation::Txn(txn) => self::txn(txn),
            Mutation::Compact(compact) => number(compact.revision) + flag(compact.physical),
            Mutation::LeaseGrant { id, ttl } => number(*ttl) + number(*id),
            Mutation::LeaseRevoke(id) => number(*id),
            Mutation::Alarm(alarm) => 4 + varint(alarm.member_id),
            // Its ID and its addresses.
            Mutation::Member(_) => 64,
        }
    }

    fn put(put: &PutRequest) -> usize {
        bytes(put.key.len())
            + bytes(put.value.size())
            + number(put.lease)
            + flag(put.prev_kv)
            + flag(put.ignore_value)
            + flag(put.ignore_lease)
    }

    fn delete(delete: &DeleteRangeRequest) -> usize {
        key_range(&delete.range) + flag(delete.prev_kv)
    }

    fn range(range: &RangeRequest) -> usize {
        let filter = &range.filter;
        key_range(&range.range)
            + number(range.limit)
            + number(range.revision)
            + 4
            + flag(range.serializable)
            + flag(range.keys_only)
            + flag(range.count_only)
            + number(filter.min_mod_revision)
            + number(filter.max_mod_revision)
            + number(filter.min_create_revision)
            + number(filter.max_create_revision)
    }

    fn txn(txn: &TxnRequest) -> usize {
        let compares: usize = txn.compare.iter().map(|c| message(compare(c))).sum();
        let ops: usize =
            txn.success.iter().chain(&txn.failure).map(|op| message(self::op(op))).sum();
        compares + ops
    }

    fn op(op: &RequestOp) -> usize {
        message(match op {
            RequestOp::Range(request) => range(request),
            RequestOp::Put(request) => put(request),
            RequestOp::DeleteRange(request) => delete(request),
            RequestOp::Txn(request) => txn(request),
        })
    }

    fn compare(compare: &Compare) -> usize {
        let target = match &compare.target {
            CompareTarget::Version(n)
            | CompareTarget::Create(n)
            | CompareTarget::Mod(n)
            | CompareTarget::Lease(n) => 1 + varint(n.cast_unsigned()),
            CompareTarget::Value(value) => message(value.size()),
        };
        4 + key_range(&compare.range) + target
    }

    fn key_range(range: &KeyRange) -> usize {
        bytes(range.key.len()) + bytes(range.end_size())
    }

    fn bytes(length: usize) -> usize {
        if length == 0 { 0 } else { message(length) }
    }

    fn message(length: usize) -> usize {
        1 + varint(length as u64) + length
    }

    fn number(value: i64) -> usize {
        if value == 0 { 0 } else { 1 + varint(value.cast_unsigned()) }
    }

    fn flag(value: bool) -> usize {
        if value { 2 } else { 0 }
    }

    /// Seven bits a byte.
    fn varint(value: u64) -> usize {
        (64 - (value | 1).leading_zeros()).div_ceil(7) as usize
    }

    #[cfg(test)]
    mod tests {
        use super::*;

        #[test]
        fn varint_uses_one_byte_per_seven_bits() {
            assert_eq!([0, 127, 128, 16_383, 16_384, u64::MAX].map(varint), [1, 1, 2, 2, 3, 10]);
        }

        #[test]
        fn put_size_matches_protobuf_encoding() {
            // tag, length, "key"; tag, two length bytes, 200 bytes; tag, lease 300 in two bytes
            let mut put = PutRequest::new("key", "x".repeat(200));
            put.lease = 300;
            assert_eq!(super::put(&put), 5 + 203 + 3);
        }
    }
}
