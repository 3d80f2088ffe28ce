//! Checks every answer to a client of a load when it arrives.
//!
//! Revisions give the only order in which the operations can have taken effect, so nothing is
//! searched. The history is linearizable if each answer equals the reference model at its revision,
//! no revision is older than one that was answered before the request was sent, and no request
//! takes effect twice. A write without an answer needs no guess: it is in the committed log or not.
//!
//! Source: etcd-io/etcd:tests/robustness/validate/validate.go, operations.go.

use std::sync::Arc;

use crate::kernel::{FixedMap, SharedMap, SimTime};
use crate::raft::NodeId;
use crate::wire::etcd::{
    EtcdError, EtcdRequest, EtcdResponse, EtcdResult, Key, RangeRequest, RequestOp, ResponseHeader,
    ResponseOp, Revision, TxnRequest, Value,
};
use crate::wire::etcd_load_messages::KEY_PREFIX;

use super::reference_store::Reference;
use super::violations::{Evidence, Findings, Situation};
use super::{EtcdChecks, name};

/// A request without an answer so far.
#[derive(Clone, Debug)]
struct Open {
    /// A single operation is a transaction without comparisons; a request about a lease is empty.
    txn: TxnRequest,
    sent: SimTime,
    /// The newest revision that a client had been answered with when it was sent.
    floor: Revision,
    /// The newest revision that was committed then.
    committed: Revision,
}

/// What became of a value that a client tried to write.
#[derive(Clone, Copy, Debug, Default)]
struct Attempt {
    /// The revision that it made.
    written: Option<Revision>,
    has_failed: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    open: FixedMap<u64, Open>,
    attempts: SharedMap<Arc<str>, Attempt>,
    /// The revisions for which a deletion was acknowledged; a put is known by its value.
    deletions: SharedMap<Revision, ()>,
    floor: Revision,
    /// The newest revision whose write was acknowledged.
    pub(super) last_write: Revision,
}

impl History {
    /// The reference model has made a revision out of a command.
    pub(super) fn committed(&mut self, store: &Reference, findings: &mut Findings) {
        for pair in store.changes(store.revision, store.revision) {
            let Value::Text(value) = &pair.value else { continue };
            let is_of_load = pair.key.starts_with(KEY_PREFIX);
            let Some(attempt) = self.attempts.get_mut(value).filter(|_| is_of_load) else {
                continue;
            };
            if attempt.has_failed {
                findings.reach(Situation::TimedOutWriteApplied);
            }
            if let Some(first) = attempt.written.replace(store.revision) {
                findings.report(
                    Evidence::WrittenTwice,
                    None,
                    &[("key", &pair.key), ("first", &first), ("second", &store.revision)],
                );
            }
        }
    }
}

impl EtcdChecks {
    pub(super) fn sent(&mut self, id: u64, request: &EtcdRequest) {
        let now = self.findings.now;
        if let EtcdRequest::LeaseGrant(grant) = request {
            self.leases.requested(grant.id, now);
        } else if let EtcdRequest::LeaseRevoke(lease) = request {
            self.leases.released(*lease);
        }
        let txn = as_txn(request);
        for value in values(&txn) {
            self.history.attempts.insert(Arc::clone(value), Attempt::default());
        }
        let (floor, committed) = (self.history.floor, self.store.revision);
        self.history.open.insert(id, Open { txn, sent: now, floor, committed });
    }

    pub(super) fn ended(&mut self, id: u64, result: Option<&EtcdResult>) {
        let Some(open) = self.history.open.remove(&id) else { return };
        let Some(Ok(response)) = result else {
            self.requests.failed += 1;
            return self.failed(&open, result.and_then(|result| result.as_ref().err()));
        };
        self.requests.answered += 1;
        if let EtcdResponse::LeaseGrant(granted) = response {
            self.leases.promise(granted.id, open.sent, granted.ttl);
        } else if let EtcdResponse::LeaseKeepAlive(renewed) = response {
            if self.leases.was_settled(open.sent) && self.leaders().count() == 1 {
                self.leases.promise(renewed.id, open.sent, renewed.ttl);
            }
        } else if let Some((succeeded, responses)) = as_responses(response) {
            self.answered(&open, response.header(), (succeeded, &responses));
        }
    }

    fn failed(&mut self, open: &Open, error: Option<&EtcdError>) {
        for value in values(&open.txn) {
            let attempt = self.history.attempts.get_or_default(value);
            attempt.has_failed = true;
            if attempt.written.is_some() {
                self.findings.reach(Situation::TimedOutWriteApplied);
            }
        }
        let Some(read) = only_read(&open.txn) else { return };
        if error == Some(&EtcdError::Compacted) && read.revision >= self.store.compacted {
            self.findings.report(
                Evidence::WrongSnapshotRead,
                None,
                &[("member", &"etcd"), ("key", &read.range.key), ("revision", &read.revision)],
            );
        }
    }

    fn answered(&mut self, open: &Open, header: &ResponseHeader, answer: (bool, &[ResponseOp])) {
        let (revision, member) = (header.revision, name(NodeId(header.member_id)));
        let wrote = answer.1.iter().any(|own| match own {
            ResponseOp::Put(_) => true,
            ResponseOp::DeleteRange(delete) => delete.deleted > 0,
            ResponseOp::Range(_) | ResponseOp::Txn(_) => false,
        });
        let read = only_read(&open.txn);
        let is_serializable = read.is_some_and(|read| read.serializable);
        let at = read.map(|read| read.revision).filter(|at| *at > 0);
        let state = at.unwrap_or(revision - Revision::from(wrote));
        let key = first_key(&open.txn);
        let values: [(_, &dyn std::fmt::Display); 4] =
            [("member", &member), ("key", &key), ("revision", &revision), ("floor", &open.floor)];
        if !answer.0 {
            self.findings.reach(Situation::TxnConflict);
        }
        if wrote && !self.is_own_write(open, revision, answer.0) {
            self.findings.report(Evidence::AcknowledgedWriteUnknown, None, &values);
            self.findings.report(Evidence::WrongAnswer, None, &values);
        } else if state > revision
            || revision > self.store.revision
            || state >= self.store.base && !fits(&self.store, &open.txn, state, answer)
        {
            let is_snapshot = is_serializable || at.is_some();
            let evidence =
                if is_snapshot { Evidence::WrongSnapshotRead } else { Evidence::WrongAnswer };
            self.findings.report(evidence, None, &values);
        }
        if is_serializable {
            if revision < open.floor {
                self.findings.reach(Situation::StaleSerializableRead);
            }
            return;
        }
        if revision < open.floor {
            let lease = self.lease_reads.filter(|_| !wrote && self.has_uneven_ticks);
            let excuse = self.amnesia(header.raft_term).or(lease);
            self.findings.report(Evidence::StaleAnswer, excuse, &values);
        }
        self.history.floor = self.history.floor.max(revision);
        if wrote {
            self.history.last_write = self.history.last_write.max(revision);
        }
        if open.sent >= self.last_fault {
            self.served.0 |= wrote;
            self.served.1 |= read.is_some();
        }
    }

    /// Whether the committed revision holds exactly the changes of this request, and of no other.
    fn is_own_write(&mut self, open: &Open, revision: Revision, succeeded: bool) -> bool {
        let mut expected: Vec<(&Key, Option<&Value>)> = Vec::new();
        for operation in if succeeded { &open.txn.success } else { &open.txn.failure } {
            if let RequestOp::Put(put) = operation {
                expected.push((&put.key, Some(&put.value)));
            } else if let RequestOp::DeleteRange(delete) = operation {
                let doomed = self.store.range(&delete.range, revision - 1);
                expected.extend(doomed.map(|pair| (&pair.key, None)));
            }
        }
        let changes = self.store.changes(revision, revision);
        let changes = changes.map(|it| (&it.key, (!it.is_tombstone()).then_some(&it.value)));
        let only_deletes = expected.iter().all(|(_, value)| value.is_none());
        revision > open.committed
            && !expected.is_empty()
            && changes.eq(expected)
            && (!only_deletes || self.history.deletions.insert(revision, ()).is_none())
    }
}

/// Whether the model gives the same answer in the state at a revision.
fn fits(store: &Reference, txn: &TxnRequest, at: Revision, answer: (bool, &[ResponseOp])) -> bool {
    let (succeeded, responses) = answer;
    let operations = if succeeded { &txn.success } else { &txn.failure };
    let agree = |pair: (&RequestOp, &ResponseOp)| match pair {
        (RequestOp::Range(read), ResponseOp::Range(found)) => {
            store.range(&read.range, at).eq(&found.kvs)
        }
        (RequestOp::Put(put), ResponseOp::Put(done)) => {
            store.get(&put.key, at).filter(|_| put.prev_kv) == done.prev_kv.as_ref()
        }
        (RequestOp::DeleteRange(delete), ResponseOp::DeleteRange(done)) => {
            let doomed = || store.range(&delete.range, at);
            usize::try_from(done.deleted) == Ok(doomed().count())
                && (!delete.prev_kv || doomed().eq(&done.prev_kvs))
        }
        _ => false,
    };
    store.succeeds(txn, at) == succeeded
        && operations.len() == responses.len()
        && operations.iter().zip(responses).all(agree)
}

fn as_txn(request: &EtcdRequest) -> TxnRequest {
    let operation = if let EtcdRequest::Range(read) = request {
        RequestOp::Range(read.clone())
    } else if let EtcdRequest::Put(put) = request {
        RequestOp::Put(put.clone())
    } else if let EtcdRequest::DeleteRange(delete) = request {
        RequestOp::DeleteRange(delete.clone())
    } else if let EtcdRequest::Txn(txn) = request {
        return txn.clone();
    } else {
        return TxnRequest::default();
    };
    TxnRequest { success: vec![operation], ..TxnRequest::default() }
}

/// Whether the comparisons held, and the answers to the operations; none for other requests.
fn as_responses(response: &EtcdResponse) -> Option<(bool, Vec<ResponseOp>)> {
    let single = if let EtcdResponse::Range(found) = response {
        ResponseOp::Range(found.clone())
    } else if let EtcdResponse::Put(done) = response {
        ResponseOp::Put(done.clone())
    } else if let EtcdResponse::DeleteRange(done) = response {
        ResponseOp::DeleteRange(done.clone())
    } else if let EtcdResponse::Txn(txn) = response {
        return Some((txn.succeeded, txn.responses.clone()));
    } else {
        return None;
    };
    Some((true, vec![single]))
}

fn only_read(txn: &TxnRequest) -> Option<&RangeRequest> {
    let [RequestOp::Range(read)] = txn.success.as_slice() else { return None };
    txn.compare.is_empty().then_some(read)
}

/// The values that a request may write.
fn values(txn: &TxnRequest) -> impl Iterator<Item = &Arc<str>> {
    txn.success.iter().chain(&txn.failure).filter_map(|operation| {
        let RequestOp::Put(put) = operation else { return None };
        if let Value::Text(text) = &put.value { Some(text) } else { None }
    })
}

fn first_key(txn: &TxnRequest) -> &str {
    match txn.success.first() {
        Some(RequestOp::Range(read)) => &read.range.key,
        Some(RequestOp::Put(put)) => &put.key,
        Some(RequestOp::DeleteRange(delete)) => &delete.range.key,
        Some(RequestOp::Txn(_)) | None => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::etcd_checks::View;

    #[test]
    fn lease_reads_excuse_a_stale_answer_only_once_a_clock_was_wrong() {
        for (fault, excuse) in [("clock_jump", None), ("monotonic_stall", Some("lease"))] {
            let (lease_reads, views) = (Some("lease"), vec![View::default()]);
            let mut checks = EtcdChecks { lease_reads, views, ..EtcdChecks::default() };
            checks.fault(0, fault);
            let open =
                Open { txn: TxnRequest::default(), sent: SimTime::ZERO, floor: 1, committed: 1 };
            checks.answered(&open, &ResponseHeader::at(0), (true, &[]));
            let stale = checks.broken().iter().find(|own| own.evidence == Evidence::StaleAnswer);
            assert_eq!(stale.map(|own| own.excuse), Some(excuse), "{fault}");
        }
    }
}
