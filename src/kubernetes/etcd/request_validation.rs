//! Stateless validation of requests before they reach the Raft log.
//!
//! Source: etcd-io/etcd:server/etcdserver/api/v3rpc/key.go.

use crate::kernel::OrderedSet;
use crate::wire::etcd::{
    EtcdError, EtcdRequest, KeyRange, Mutation, NO_LEASE, PutRequest, RangeEnd, RequestOp,
    TxnRequest,
};

/// Limits on the size of requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequestLimits {
    /// The maximum number of operations or comparisons per transaction level. Default: 128.
    ///
    /// Source: etcd-io/etcd:server/embed/config.go, `DefaultMaxTxnOps`.
    pub max_txn_ops: usize,
    /// The maximum size of a proposal in bytes. Default: 1.5 MiB.
    ///
    /// Source: etcd-io/etcd:server/embed/config.go, `DefaultMaxRequestBytes`.
    pub max_request_bytes: usize,
}

impl Default for RequestLimits {
    fn default() -> Self {
        RequestLimits { max_txn_ops: 128, max_request_bytes: 3 * 512 * 1024 }
    }
}

/// The overhead of the Raft request wrapper: the request ID and the type field.
///
/// Source: etcd-io/etcd:api/etcdserverpb/raft_internal.proto.
const ENVELOPE_BYTES: usize = 18;

impl RequestLimits {
    /// Validates the structure of a request.
    ///
    /// Errors: the request is malformed.
    pub fn check(&self, request: &EtcdRequest) -> Result<(), EtcdError> {
        match request {
            EtcdRequest::Range(request) => check_key(&request.range),
            EtcdRequest::Put(request) => check_put(request),
            EtcdRequest::DeleteRange(request) => check_key(&request.range),
            EtcdRequest::Txn(request) => {
                self.check_txn(request, self.max_txn_ops)?;
                // Each branch may modify a key only once. The branches are checked separately.
                for branch in [&request.success, &request.failure] {
                    // A single operation cannot modify a key twice.
                    if !matches!(branch.as_slice(), [] | [RequestOp::Put(_) | RequestOp::Range(_)])
                    {
                        check_write_conflicts(branch)?;
                    }
                }
                Ok(())
            }
            EtcdRequest::Compact(_)
            | EtcdRequest::LeaseGrant(_)
            | EtcdRequest::LeaseRevoke(_)
            | EtcdRequest::LeaseKeepAlive(_)
            | EtcdRequest::LeaseTimeToLive(_)
            | EtcdRequest::LeaseLeases
            | EtcdRequest::Alarm(_)
            | EtcdRequest::HashKv(_)
            | EtcdRequest::Status
            | EtcdRequest::Defragment
            | EtcdRequest::MoveLeader(_)
            | EtcdRequest::MemberList
            | EtcdRequest::Member(_) => Ok(()),
        }
    }

    /// Checks the size of a proposal.
    ///
    /// Errors: the proposal is larger than `max_request_bytes`.
    pub fn check_size(&self, mutation: &Mutation) -> Result<(), EtcdError> {
        if mutation.wire_size() + ENVELOPE_BYTES > self.max_request_bytes {
            return Err(EtcdError::RequestTooLarge);
        }
        Ok(())
    }

    /// Checks a transaction's operation count and keys. Nested transactions get the remainder of the limit.
    fn check_txn(&self, request: &TxnRequest, limit: usize) -> Result<(), EtcdError> {
        let ops = request.compare.len().max(request.success.len()).max(request.failure.len());
        let remaining = limit.checked_sub(ops).ok_or(EtcdError::TooManyOps)?;
        if request.compare.iter().any(|compare| compare.range.lacks_key()) {
            return Err(EtcdError::EmptyKey);
        }
        for op in request.success.iter().chain(&request.failure) {
            match op {
                RequestOp::Range(request) => check_key(&request.range)?,
                RequestOp::Put(request) => check_put(request)?,
                RequestOp::DeleteRange(request) => check_key(&request.range)?,
                RequestOp::Txn(request) => self.check_txn(request, remaining)?,
            }
        }
        Ok(())
    }
}

fn check_key(range: &KeyRange) -> Result<(), EtcdError> {
    if range.lacks_key() { Err(EtcdError::EmptyKey) } else { Ok(()) }
}

fn check_put(request: &PutRequest) -> Result<(), EtcdError> {
    if request.key.is_empty() {
        Err(EtcdError::EmptyKey)
    } else if request.ignore_value && !request.value.is_empty() {
        Err(EtcdError::ValueProvided)
    } else if request.ignore_lease && request.lease != NO_LEASE {
        Err(EtcdError::LeaseProvided)
    } else {
        Ok(())
    }
}

/// The keys put and the ranges deleted by a list of operations, including nested transactions.
type WriteSet<'a> = (OrderedSet<&'a str>, Vec<&'a KeyRange>);

/// Rejects operations that put a key twice, or both put and delete it. Deletions may overlap.
///
/// As in etcd, unbounded deletes are ignored: their range end is `\0`, which sorts before every key. Source:
/// etcd-io/etcd:server/etcdserver/api/v3rpc/key.go `checkIntervals`.
fn check_write_conflicts(ops: &[RequestOp]) -> Result<WriteSet<'_>, EtcdError> {
    let mut deleted: Vec<&KeyRange> = Vec::new();
    for op in ops {
        if let RequestOp::DeleteRange(request) = op
            && !is_unbounded(&request.range)
        {
            deleted.push(&request.range);
        }
    }
    let mut put_keys = OrderedSet::new();
    for op in ops {
        let RequestOp::Txn(nested) = op else { continue };
        let (then_puts, then_deletes) = check_write_conflicts(&nested.success)?;
        let (else_puts, else_deletes) = check_write_conflicts(&nested.failure)?;
        for key in &then_puts {
            record_put(key, &mut put_keys, &deleted)?;
        }
        // Only one branch executes, so both may put the same key.
        for key in else_puts.difference(&then_puts) {
            record_put(key, &mut put_keys, &deleted)?;
        }
        deleted.extend(then_deletes);
        deleted.extend(else_deletes);
    }
    for op in ops {
        if let RequestOp::Put(request) = op {
            record_put(&request.key, &mut put_keys, &deleted)?;
        }
    }
    Ok((put_keys, deleted))
}

fn is_unbounded(range: &KeyRange) -> bool {
    match range.end {
        RangeEnd::FromKey => true,
        RangeEnd::Prefix => range.key.is_empty(),
        RangeEnd::Single | RangeEnd::Until(_) => false,
    }
}

/// Fails if another operation already puts or deletes the key.
fn record_put<'a>(
    key: &'a str,
    put_keys: &mut OrderedSet<&'a str>,
    deleted: &[&KeyRange],
) -> Result<(), EtcdError> {
    if deleted.iter().any(|range| range.contains(key)) || !put_keys.insert(key) {
        return Err(EtcdError::DuplicateKey);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::etcd::DeleteRangeRequest;

    fn put_op(key: &str) -> RequestOp {
        RequestOp::Put(PutRequest::new(key, "v"))
    }

    fn delete_op(range: KeyRange) -> RequestOp {
        RequestOp::DeleteRange(DeleteRangeRequest::new(range))
    }

    fn nested_txn_op(success: Vec<RequestOp>, failure: Vec<RequestOp>) -> RequestOp {
        RequestOp::Txn(TxnRequest { compare: Vec::new(), success, failure })
    }

    fn validate_txn(success: Vec<RequestOp>) -> Result<(), EtcdError> {
        let request = TxnRequest { compare: Vec::new(), success, failure: Vec::new() };
        RequestLimits::default().check(&EtcdRequest::Txn(request))
    }

    #[test]
    fn duplicate_put_is_rejected_at_any_nesting_depth() {
        let duplicate = Err(EtcdError::DuplicateKey);
        assert_eq!(validate_txn(vec![put_op("a"), put_op("b")]), Ok(()));
        assert_eq!(validate_txn(vec![put_op("a"), put_op("a")]), duplicate);
        assert_eq!(
            validate_txn(vec![put_op("a"), nested_txn_op(vec![put_op("a")], vec![])]),
            duplicate
        );
        assert_eq!(validate_txn(vec![nested_txn_op(vec![put_op("a")], vec![put_op("a")])]), Ok(()));
        assert_eq!(
            validate_txn(vec![
                nested_txn_op(vec![put_op("a")], vec![]),
                nested_txn_op(vec![], vec![put_op("a")])
            ]),
            duplicate
        );
    }

    #[test]
    fn put_and_delete_of_the_same_key_is_rejected() {
        let duplicate = Err(EtcdError::DuplicateKey);
        assert_eq!(validate_txn(vec![put_op("k1"), delete_op(KeyRange::prefix("k"))]), duplicate);
        assert_eq!(validate_txn(vec![put_op("k1"), delete_op(KeyRange::until("a", "k1"))]), Ok(()));
        assert_eq!(validate_txn(vec![put_op("k1"), delete_op(KeyRange::from_key("a"))]), Ok(()));
        assert_eq!(
            validate_txn(vec![
                nested_txn_op(vec![delete_op(KeyRange::single("a"))], vec![]),
                put_op("a")
            ]),
            duplicate
        );
        assert_eq!(
            validate_txn(vec![
                delete_op(KeyRange::single("a")),
                delete_op(KeyRange::from_key("a"))
            ]),
            Ok(())
        );
    }

    #[test]
    fn nested_transactions_share_the_limit_of_operations() {
        let many = |n: usize| (0..n).map(|i| put_op(&format!("k{i}"))).collect::<Vec<_>>();
        assert_eq!(validate_txn(many(128)), Ok(()));
        assert_eq!(validate_txn(many(129)), Err(EtcdError::TooManyOps));
        assert_eq!(validate_txn(vec![nested_txn_op(many(127), vec![])]), Ok(()));
        assert_eq!(
            validate_txn(vec![nested_txn_op(many(128), vec![])]),
            Err(EtcdError::TooManyOps)
        );
    }
}
