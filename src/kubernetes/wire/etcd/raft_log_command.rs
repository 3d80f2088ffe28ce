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
    /// A request ID that is unique across the cluster. The proposing member waits for the entry with this ID.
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
        /// The lease ID, which is never 0.
        id: LeaseId,
        /// The requested TTL in seconds.
        ttl: i64,
    },
    /// Revokes a lease and deletes its keys in a single revision.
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
    //! Computes Protocol Buffers encoding sizes. Each field consists of a one-byte tag and its content.
    //! Fields that are zero, empty or false are omitted.

    use super::Mutation;
    use crate::etcd::{
        Compare, CompareTarget, DeleteRangeRequest, KeyRange, PutRequest, RangeRequest, RequestOp,
        TxnRequest,
    };

    pub(super) fn mutation_size(mutation: &Mutation) -> usize {
        match mutation {
            Mutation::Put(put) => self::put_size(put),
            Mutation::DeleteRange(delete) => self::delete_size(delete),
            Mutation::Txn(txn) => self::txn_size(txn),
            Mutation::Compact(compact) => {
                int_field_size(compact.revision) + bool_field_size(compact.physical)
            }
            Mutation::LeaseGrant { id, ttl } => int_field_size(*ttl) + int_field_size(*id),
            Mutation::LeaseRevoke(id) => int_field_size(*id),
            Mutation::Alarm(alarm) => 4 + varint_size(alarm.member_id),
            // An estimate for the member's ID and addresses.
            Mutation::Member(_) => 64,
        }
    }

    fn put_size(put: &PutRequest) -> usize {
        bytes_field_size(put.key.len())
            + bytes_field_size(put.value.size())
            + int_field_size(put.lease)
            + bool_field_size(put.prev_kv)
            + bool_field_size(put.ignore_value)
            + bool_field_size(put.ignore_lease)
    }

    fn delete_size(delete: &DeleteRangeRequest) -> usize {
        key_range_size(&delete.range) + bool_field_size(delete.prev_kv)
    }

    fn range_request_size(range: &RangeRequest) -> usize {
        let filter = &range.filter;
        key_range_size(&range.range)
            + int_field_size(range.limit)
            + int_field_size(range.revision)
            + 4
            + bool_field_size(range.serializable)
            + bool_field_size(range.keys_only)
            + bool_field_size(range.count_only)
            + int_field_size(filter.min_mod_revision)
            + int_field_size(filter.max_mod_revision)
            + int_field_size(filter.min_create_revision)
            + int_field_size(filter.max_create_revision)
    }

    fn txn_size(txn: &TxnRequest) -> usize {
        let compares: usize = txn.compare.iter().map(|c| message_field_size(compare_size(c))).sum();
        let ops: usize = txn
            .success
            .iter()
            .chain(&txn.failure)
            .map(|op| message_field_size(self::op_size(op)))
            .sum();
        compares + ops
    }

    fn op_size(op: &RequestOp) -> usize {
        message_field_size(match op {
            RequestOp::Range(request) => range_request_size(request),
            RequestOp::Put(request) => put_size(request),
            RequestOp::DeleteRange(request) => delete_size(request),
            RequestOp::Txn(request) => txn_size(request),
        })
    }

    fn compare_size(compare: &Compare) -> usize {
        let target = match &compare.target {
            CompareTarget::Version(n)
            | CompareTarget::Create(n)
            | CompareTarget::Mod(n)
            | CompareTarget::Lease(n) => 1 + varint_size(n.cast_unsigned()),
            CompareTarget::Value(value) => message_field_size(value.size()),
        };
        4 + key_range_size(&compare.range) + target
    }

    fn key_range_size(range: &KeyRange) -> usize {
        bytes_field_size(range.key.len()) + bytes_field_size(range.end_size())
    }

    fn bytes_field_size(length: usize) -> usize {
        if length == 0 { 0 } else { message_field_size(length) }
    }

    fn message_field_size(length: usize) -> usize {
        1 + varint_size(length as u64) + length
    }

    fn int_field_size(value: i64) -> usize {
        if value == 0 { 0 } else { 1 + varint_size(value.cast_unsigned()) }
    }

    fn bool_field_size(value: bool) -> usize {
        if value { 2 } else { 0 }
    }

    /// Returns the encoded size of a varint, which stores seven bits per byte.
    fn varint_size(value: u64) -> usize {
        (64 - (value | 1).leading_zeros()).div_ceil(7) as usize
    }

    #[cfg(test)]
    mod tests {
        use super::*;

        #[test]
        fn varint_uses_one_byte_per_seven_bits() {
            assert_eq!(
                [0, 127, 128, 16_383, 16_384, u64::MAX].map(varint_size),
                [1, 1, 2, 2, 3, 10]
            );
        }

        #[test]
        fn put_size_matches_protobuf_encoding() {
            // The encoding has three fields: the key (tag, length, "key"), the value (tag, two-byte length,
            // 200 bytes) and the lease (tag, two bytes for ID 300).
            let mut put = PutRequest::new("key", "x".repeat(200));
            put.lease = 300;
            assert_eq!(super::put_size(&put), 5 + 203 + 3);
        }
    }
}
