//! Transactions: evaluates the comparisons, chooses and checks the branches, then applies
//! atomically.
//!
//! All comparisons, including nested ones, see the state before the transaction. If any check fails, nothing
//! is applied.
//!
//! Source: etcd-io/etcd:server/etcdserver/txn/txn.go.

use std::cmp::Ordering;

use super::MvccStore;
use super::write::WriteTxn;
use crate::wire::etcd::{
    Compare, CompareOp, CompareTarget, EtcdError, Event, KeyValue, NO_LEASE, PutRequest, RequestOp,
    ResponseHeader, ResponseOp, TxnRequest, TxnResponse,
};

impl MvccStore {
    /// Runs a transaction that [only reads](TxnRequest::is_read_only).
    ///
    /// Errors: a requested revision is in the future or has been compacted.
    pub fn txn_read(&self, request: &TxnRequest) -> Result<TxnResponse, EtcdError> {
        let path = self.evaluate_branch_path(request);
        self.check_branch(request, &path)?;
        let succeeded = path.first().copied().unwrap_or(true);
        let mut responses = Vec::new();
        for op in branch_ops(request, succeeded) {
            match op {
                RequestOp::Range(read) => responses.push(ResponseOp::Range(self.range(read)?)),
                RequestOp::Put(_) | RequestOp::DeleteRange(_) | RequestOp::Txn(_) => {
                    unreachable!("a transaction that writes goes through the log")
                }
            }
        }
        Ok(TxnResponse { header: ResponseHeader::at(self.revision), succeeded, responses })
    }

    /// Runs a transaction and returns the response and the events.
    pub(super) fn execute_txn(
        &mut self,
        request: &TxnRequest,
    ) -> (Result<TxnResponse, EtcdError>, Vec<Event>) {
        let path = self.evaluate_branch_path(request);
        if let Err(error) = self.check_branch(request, &path) {
            return (Err(error), Vec::new());
        }
        let mut write = WriteTxn::new(self);
        let mut response = write.execute_branches(request, &mut path.iter().copied());
        response.header = ResponseHeader::at(write.revision());
        (Ok(response), write.finish())
    }

    /// The comparison results of the transaction and of those nested in the chosen branches, in execution
    /// order.
    fn evaluate_branch_path(&self, request: &TxnRequest) -> Vec<bool> {
        let mut path = Vec::with_capacity(1);
        self.extend_branch_path(request, &mut path);
        path
    }

    fn extend_branch_path(&self, request: &TxnRequest, path: &mut Vec<bool>) {
        let succeeded = request.compare.iter().all(|compare| self.evaluate_compare(compare));
        path.push(succeeded);
        for op in branch_ops(request, succeeded) {
            if let RequestOp::Txn(nested) = op {
                self.extend_branch_path(nested, path);
            }
        }
    }

    /// Whether a comparison holds for every key in its range.
    fn evaluate_compare(&self, compare: &Compare) -> bool {
        if compare.range.is_single() {
            return satisfies_comparison(compare, self.get(&compare.range.key).map(AsRef::as_ref));
        }
        let mut keys = self.versions.index.range(&compare.range, self.revision).peekable();
        if keys.peek().is_none() {
            return satisfies_comparison(compare, None);
        }
        keys.all(|kv| satisfies_comparison(compare, Some(kv)))
    }

    /// Validates the operations of the chosen branches: first all writes, then all reads.
    fn check_branch(&self, request: &TxnRequest, path: &[bool]) -> Result<(), EtcdError> {
        for_each_op(request, &mut path.iter().copied(), &mut |op| match op {
            RequestOp::Put(put) => self.check_put(put),
            RequestOp::Range(_) | RequestOp::DeleteRange(_) | RequestOp::Txn(_) => Ok(()),
        })?;
        for_each_op(request, &mut path.iter().copied(), &mut |op| match op {
            RequestOp::Range(read) if read.revision != 0 => {
                self.resolve_revision(read.revision, self.revision).map(drop)
            }
            RequestOp::Range(_)
            | RequestOp::Put(_)
            | RequestOp::DeleteRange(_)
            | RequestOp::Txn(_) => Ok(()),
        })
    }

    fn check_put(&self, put: &PutRequest) -> Result<(), EtcdError> {
        if (put.ignore_value || put.ignore_lease) && self.get(&put.key).is_none() {
            return Err(EtcdError::KeyNotFound);
        }
        if put.lease != NO_LEASE && !self.lessor.contains(put.lease) {
            return Err(EtcdError::LeaseNotFound);
        }
        Ok(())
    }
}

impl WriteTxn<'_> {
    /// Executes the chosen branches, which must have been validated.
    fn execute_branches(
        &mut self,
        request: &TxnRequest,
        path: &mut dyn Iterator<Item = bool>,
    ) -> TxnResponse {
        let succeeded = path.next().expect("the path has a step for every transaction on it");
        let ops = branch_ops(request, succeeded);
        let mut responses = Vec::with_capacity(ops.len());
        for op in ops {
            responses.push(match op {
                RequestOp::Range(read) => {
                    let current = self.revision();
                    let response = self.store.range_at(read, current);
                    ResponseOp::Range(
                        response.expect("reads were checked before anything was done"),
                    )
                }
                RequestOp::Put(put) => {
                    let response = self.put(put);
                    ResponseOp::Put(response.expect("writes were checked before anything was done"))
                }
                RequestOp::DeleteRange(delete) => {
                    ResponseOp::DeleteRange(self.delete_range(delete))
                }
                RequestOp::Txn(nested) => ResponseOp::Txn(self.execute_branches(nested, path)),
            });
        }
        TxnResponse { header: ResponseHeader::default(), succeeded, responses }
    }
}

fn branch_ops(request: &TxnRequest, succeeded: bool) -> &[RequestOp] {
    if succeeded { &request.success } else { &request.failure }
}

/// Visits the operations of the chosen branches, depth first.
fn for_each_op(
    request: &TxnRequest,
    path: &mut dyn Iterator<Item = bool>,
    visit: &mut dyn FnMut(&RequestOp) -> Result<(), EtcdError>,
) -> Result<(), EtcdError> {
    let succeeded = path.next().expect("the path has a step for every transaction on it");
    for op in branch_ops(request, succeeded) {
        match op {
            RequestOp::Txn(nested) => for_each_op(nested, path, visit)?,
            RequestOp::Range(_) | RequestOp::Put(_) | RequestOp::DeleteRange(_) => visit(op)?,
        }
    }
    Ok(())
}

/// Whether a key, which may be absent, satisfies a comparison.
fn satisfies_comparison(compare: &Compare, kv: Option<&KeyValue>) -> bool {
    let number = |field: fn(&KeyValue) -> i64| kv.map_or(0, field);
    let ordering = match &compare.target {
        CompareTarget::Version(expected) => number(|kv| kv.version).cmp(expected),
        CompareTarget::Create(expected) => number(|kv| kv.create_revision).cmp(expected),
        CompareTarget::Mod(expected) => number(|kv| kv.mod_revision).cmp(expected),
        CompareTarget::Lease(expected) => number(|kv| kv.lease).cmp(expected),
        CompareTarget::Value(expected) => match kv {
            Some(kv) => kv.value.cmp(expected),
            // A value comparison on a missing key always fails.
            None => return false,
        },
    };
    match compare.op {
        CompareOp::Equal => ordering == Ordering::Equal,
        CompareOp::Greater => ordering == Ordering::Greater,
        CompareOp::Less => ordering == Ordering::Less,
        CompareOp::NotEqual => ordering != Ordering::Equal,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::StoreConfig;
    use crate::wire::etcd::{DeleteRangeRequest, KeyRange, RangeRequest};

    fn put_op(key: &str) -> RequestOp {
        RequestOp::Put(PutRequest::new(key, "v"))
    }

    fn delete_op(key: &str) -> RequestOp {
        RequestOp::DeleteRange(DeleteRangeRequest::new(KeyRange::single(key)))
    }

    fn unconditional_txn(success: Vec<RequestOp>) -> TxnRequest {
        TxnRequest { success, ..TxnRequest::default() }
    }

    fn run(store: &mut MvccStore, txn: TxnRequest) -> (Result<TxnResponse, EtcdError>, Vec<Event>) {
        store.execute_txn(&txn)
    }

    fn write(store: &mut MvccStore, ops: Vec<RequestOp>) {
        assert!(run(store, unconditional_txn(ops)).0.is_ok());
    }

    #[test]
    fn nested_comparisons_see_the_state_before_the_transaction() {
        let mut store = MvccStore::new(StoreConfig::default());
        let absent = Compare::new("a", CompareOp::Equal, CompareTarget::Version(0));
        let nested =
            TxnRequest { compare: vec![absent], success: vec![put_op("b")], failure: vec![] };
        let (result, _) =
            run(&mut store, unconditional_txn(vec![put_op("a"), RequestOp::Txn(nested)]));
        let inner = result.map(|response| response.responses[1].clone());
        assert!(matches!(inner, Ok(ResponseOp::Txn(TxnResponse { succeeded: true, .. }))));
        assert!(store.get("b").is_some());
    }

    #[test]
    fn put_then_delete_in_nested_transactions_removes_the_key() {
        // etcd allows sibling transactions to put and delete the same key, so the store must handle this
        // case.
        let mut store = MvccStore::new(StoreConfig::default());
        write(&mut store, vec![put_op("a")]);
        let siblings =
            [put_op("a"), delete_op("a")].map(|op| RequestOp::Txn(unconditional_txn(vec![op])));
        let (_, events) = run(&mut store, unconditional_txn(siblings.to_vec()));
        assert_eq!(events.len(), 2);
        let before = events.iter().map(|e| e.prev_kv.as_ref().map(|kv| kv.mod_revision));
        assert_eq!(before.collect::<Vec<_>>(), [Some(2), Some(2)], "before the revision");
        assert!(store.get("a").is_none() && store.revision() == 3);
        let past = RangeRequest { revision: 2, ..RangeRequest::new(KeyRange::single("a")) };
        assert_eq!(store.range(&past).map(|response| response.count), Ok(1));
    }

    #[test]
    fn invalid_operation_aborts_the_whole_transaction() {
        let mut store = MvccStore::new(StoreConfig::default());
        write(&mut store, vec![put_op("a")]);
        let mut orphan = PutRequest::new("c", "v");
        orphan.lease = 7;
        let mut ignoring = PutRequest::new("c", "");
        ignoring.ignore_value = true;
        for (bad, error) in [
            (RequestOp::Put(orphan), EtcdError::LeaseNotFound),
            (RequestOp::Put(ignoring), EtcdError::KeyNotFound),
        ] {
            let (result, events) =
                run(&mut store, unconditional_txn(vec![put_op("b"), delete_op("a"), bad]));
            assert_eq!(result.err(), Some(error));
            assert!(events.is_empty() && store.revision() == 2);
            assert!(store.get("a").is_some() && store.get("b").is_none());
        }
    }

    #[test]
    fn range_comparison_must_hold_for_every_key() {
        let mut store = MvccStore::new(StoreConfig::default());
        write(&mut store, vec![put_op("k1"), put_op("k2")]);
        write(&mut store, vec![put_op("k2")]);
        let guard = |prefix: &str, op, target| TxnRequest {
            compare: vec![Compare { range: KeyRange::prefix(prefix), op, target }],
            ..TxnRequest::default()
        };
        let mut succeeds = |txn| run(&mut store, txn).0.is_ok_and(|response| response.succeeded);
        assert!(succeeds(guard("k", CompareOp::Greater, CompareTarget::Version(0))));
        assert!(!succeeds(guard("k", CompareOp::Equal, CompareTarget::Version(1))));
        assert!(succeeds(guard("none", CompareOp::Equal, CompareTarget::Version(0))));
        assert!(!succeeds(guard("none", CompareOp::NotEqual, CompareTarget::Value("v".into()))));
    }
}
