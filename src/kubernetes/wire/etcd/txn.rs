//! Transactions: comparisons, and the two lists of operations they choose between.

use super::key_range::{KeyRange, RangeEnd};
use super::kv::{Key, LeaseId, Revision, Value};
use super::request::{DeleteRangeRequest, PutRequest, RangeRequest};

/// Compares the stored field (left) with the given value (right).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum CompareOp {
    Equal,
    Greater,
    Less,
    NotEqual,
}

/// The field of a key-value pair to compare, and the value to compare it with.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum CompareTarget {
    /// Compares the key's version, which is 0 if the key does not exist.
    Version(i64),
    /// Compares the key's creation revision, which is 0 if the key does not exist.
    Create(Revision),
    /// Compares the key's last modification revision, which is 0 if the key does not exist.
    Mod(Revision),
    /// Any comparison with a missing key is false, even `NotEqual`.
    Value(Value),
    /// Compares the key's lease ID, which is 0 if the key has no lease or does not exist.
    Lease(LeaseId),
}

/// A transaction condition that every key in the range must satisfy.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Compare {
    /// A range with no keys is treated as one missing key.
    pub range: KeyRange,
    pub op: CompareOp,
    pub target: CompareTarget,
}

impl Compare {
    /// Creates a comparison on a single key.
    pub fn new(key: impl Into<Key>, op: CompareOp, target: CompareTarget) -> Self {
        Compare { range: KeyRange { key: key.into(), end: RangeEnd::Single }, op, target }
    }
}

/// One operation inside a transaction.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum RequestOp {
    Range(RangeRequest),
    Put(PutRequest),
    DeleteRange(DeleteRangeRequest),
    /// A nested transaction. Its conditions are also evaluated before any write.
    Txn(TxnRequest),
}

/// A transaction. It runs `success` if all comparisons are true, and `failure` otherwise. All changes share
/// one revision.
///
/// Source: etcd-io/etcd:api/etcdserverpb/rpc.proto, `TxnRequest`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Hash)]
pub struct TxnRequest {
    /// An empty list always succeeds.
    pub compare: Vec<Compare>,
    pub success: Vec<RequestOp>,
    pub failure: Vec<RequestOp>,
}

impl TxnRequest {
    /// Whether neither branch writes, so the Raft log can be bypassed.
    ///
    /// A nested transaction is treated as a write, regardless of the operations it contains.
    /// Source: etcd-io/etcd:server/etcdserver/txn/util.go, `IsTxnReadonly`.
    pub fn is_read_only(&self) -> bool {
        self.operations().all(|op| matches!(op, RequestOp::Range(_)))
    }

    /// Whether every operation is a read that accepts the member's own, possibly stale, state.
    pub fn is_serializable(&self) -> bool {
        self.operations().all(|op| matches!(op, RequestOp::Range(read) if read.serializable))
    }

    /// The operations of both branches.
    fn operations(&self) -> impl Iterator<Item = &RequestOp> {
        self.success.iter().chain(&self.failure)
    }
}
