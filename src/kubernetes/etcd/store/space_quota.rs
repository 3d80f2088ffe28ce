//! Size accounting for the space quota: the store's size and the cost of a command.

use crate::wire::etcd::{KeyValue, Mutation, PutRequest, RequestOp, TxnRequest};

/// The storage overhead of each version in bytes, in addition to its key and value. It covers the B+tree key,
/// its page header and the metadata.
///
/// Simplified: the overhead is constant here. In etcd, it depends on how full the bbolt pages are.
const VERSION_OVERHEAD: u64 = 64;

/// The estimated storage overhead of a put operation in bytes, in addition to its key and value.
///
/// Source: etcd-io/etcd:server/storage/quota.go, `kvOverhead`.
const PUT_OVERHEAD: u64 = 256;

/// The estimated bytes of a lease.
///
/// Source: etcd-io/etcd:server/storage/quota.go, `leaseOverhead`.
const LEASE_OVERHEAD: u64 = 64;

/// An upper bound in bytes on any command's cost, since requests this large never enter the log.
pub(super) const MAX_COST: u64 = 512 * 1024 * 1024;

/// The size of the database file in bytes.
///
/// Compaction frees space inside the file, but only defragmentation shrinks it. The quota applies to the file
/// size.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct SpaceUsage {
    file: u64,
    in_use: u64,
}

impl SpaceUsage {
    pub(super) fn add(&mut self, kv: &KeyValue) {
        self.add_bytes(version_size(kv));
    }

    pub(super) fn add_bytes(&mut self, bytes: u64) {
        self.in_use += bytes;
        self.file = self.file.max(self.in_use);
    }

    pub(super) fn release_bytes(&mut self, bytes: u64) {
        self.in_use = self.in_use.saturating_sub(bytes);
    }

    pub(super) fn grow_to(&mut self, file: u64) {
        self.file = self.file.max(file);
    }

    pub(super) fn defragment(&mut self) {
        self.file = self.in_use;
    }

    /// The size of the file.
    pub(super) fn file_size_bytes(&self) -> u64 {
        self.file
    }

    pub(super) fn bytes_in_use(&self) -> u64 {
        self.in_use
    }
}

pub(super) fn version_size(kv: &KeyValue) -> u64 {
    VERSION_OVERHEAD + (kv.key.len() + kv.value.size()) as u64
}

/// The maximum bytes that a command can add. Commands that cost 0 are allowed even when the store is full.
///
/// Source: etcd-io/etcd:server/storage/quota.go, `Cost`.
pub(super) fn mutation_cost(mutation: &Mutation) -> u64 {
    match mutation {
        Mutation::Put(request) => put_cost(request),
        Mutation::Txn(request) => txn_cost(request),
        Mutation::LeaseGrant { .. } => LEASE_OVERHEAD,
        Mutation::DeleteRange(_)
        | Mutation::Compact(_)
        | Mutation::LeaseRevoke(_)
        | Mutation::Alarm(_)
        | Mutation::Member(_) => 0,
    }
}

fn put_cost(request: &PutRequest) -> u64 {
    PUT_OVERHEAD + (request.key.len() + request.value.size()) as u64
}

/// Returns the storage cost of a transaction, which is the larger of the costs of its two branches.
fn txn_cost(request: &TxnRequest) -> u64 {
    let branch = |ops: &[RequestOp]| {
        ops.iter()
            .map(|op| match op {
                RequestOp::Put(request) => put_cost(request),
                RequestOp::Txn(request) => txn_cost(request),
                RequestOp::Range(_) | RequestOp::DeleteRange(_) => 0,
            })
            .sum::<u64>()
    };
    branch(&request.success).max(branch(&request.failure))
}
