//! Checks each etcd response as it arrives at a load-generating client.
//!
//! Revisions fix the order in which operations took effect, so no search is needed. The history is
//! linearizable if each response matches the reference model at its revision, no revision is older than one
//! returned before the request was sent, and no request takes effect twice. The committed log shows whether
//! an unanswered write took effect.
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

use super::reference_store::ReferenceStore;
use super::violations::{CheckResults, Evidence, Situation};
use super::{EtcdChecks, member_name};

#[derive(Clone, Debug)]
struct InFlightOperation {
    /// The request as a transaction. A single operation has no comparisons, and a lease request is an empty
    /// transaction.
    txn: TxnRequest,
    sent: SimTime,
    /// The latest revision returned to any client when this request was sent.
    min_revision: Revision,
    /// The latest committed revision when the request was sent.
    committed: Revision,
}

/// The outcome of a client's attempt to write a value.
#[derive(Clone, Copy, Debug, Default)]
struct WriteAttempt {
    /// The revision that the write created.
    revision: Option<Revision>,
    has_failed: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ClientHistory {
    pending: FixedMap<u64, InFlightOperation>,
    attempts: SharedMap<Arc<str>, WriteAttempt>,
    /// The revisions of acknowledged deletions. Puts are identified by their unique values instead.
    deletions: SharedMap<Revision, ()>,
    min_revision: Revision,
    /// The newest revision whose write was acknowledged.
    pub(super) last_write: Revision,
}

impl ClientHistory {
    /// Called after the reference model commits a new revision.
    pub(super) fn on_commit(&mut self, store: &ReferenceStore, findings: &mut CheckResults) {
        for pair in store.changes(store.revision, store.revision) {
            let Value::Text(value) = &pair.value else { continue };
            let is_load_key = pair.key.starts_with(KEY_PREFIX);
            let Some(attempt) = self.attempts.get_mut(value).filter(|_| is_load_key) else {
                continue;
            };
            if attempt.has_failed {
                findings.mark_situation_reached(Situation::TimedOutWriteApplied);
            }
            if let Some(first) = attempt.revision.replace(store.revision) {
                findings.report_violation(
                    Evidence::WrittenTwice,
                    None,
                    &[("key", &pair.key), ("first", &first), ("second", &store.revision)],
                );
            }
        }
    }
}

impl EtcdChecks {
    pub(super) fn on_request(&mut self, id: u64, request: &EtcdRequest) {
        let now = self.results.now;
        if let EtcdRequest::LeaseGrant(grant) = request {
            self.leases.on_grant_requested(grant.id, now);
        } else if let EtcdRequest::LeaseRevoke(lease) = request {
            self.leases.on_revoke_requested(*lease);
        }
        let txn = request_to_txn(request);
        match as_single_read(&txn) {
            Some(read) => self.samples.sent.linearizable_reads += u64::from(!read.serializable),
            None => self.samples.sent.writes += u64::from(!txn.success.is_empty()),
        }
        for value in values_written_by_txn(&txn) {
            self.history.attempts.insert(Arc::clone(value), WriteAttempt::default());
        }
        let (min_revision, committed) = (self.history.min_revision, self.store.revision);
        self.history
            .pending
            .insert(id, InFlightOperation { txn, sent: now, min_revision, committed });
    }

    pub(super) fn on_result(&mut self, id: u64, result: Option<&EtcdResult>) {
        let Some(pending) = self.history.pending.remove(&id) else { return };
        let Some(Ok(response)) = result else {
            self.requests.failed += 1;
            return self.on_failure(&pending, result.and_then(|result| result.as_ref().err()));
        };
        self.requests.answered += 1;
        if let EtcdResponse::LeaseGrant(granted) = response {
            self.samples.granted_leases += 1;
            self.leases.extend_deadline(granted.id, pending.sent, granted.ttl);
        } else if let EtcdResponse::LeaseKeepAlive(renewed) = response {
            if self.leases.was_leader_stable(pending.sent) && self.leaders().count() == 1 {
                self.leases.extend_deadline(renewed.id, pending.sent, renewed.ttl);
            }
        } else if let Some((succeeded, responses)) = extract_txn_outcome(response) {
            self.check_response(&pending, response.header(), (succeeded, &responses));
        }
    }

    fn on_failure(&mut self, pending: &InFlightOperation, error: Option<&EtcdError>) {
        for value in values_written_by_txn(&pending.txn) {
            let attempt = self.history.attempts.get_or_default(value);
            attempt.has_failed = true;
            if attempt.revision.is_some() {
                self.results.mark_situation_reached(Situation::TimedOutWriteApplied);
            }
        }
        let Some(read) = as_single_read(&pending.txn) else { return };
        if error == Some(&EtcdError::Compacted) && read.revision >= self.store.compacted {
            self.results.report_violation(
                Evidence::WrongSnapshotRead,
                None,
                &[("member", &"etcd"), ("key", &read.range.key), ("revision", &read.revision)],
            );
        }
    }

    fn check_response(
        &mut self,
        pending: &InFlightOperation,
        header: &ResponseHeader,
        answer: (bool, &[ResponseOp]),
    ) {
        let (revision, member) = (header.revision, member_name(NodeId(header.member_id)));
        let wrote = answer.1.iter().any(|op| match op {
            ResponseOp::Put(_) => true,
            ResponseOp::DeleteRange(delete) => delete.deleted > 0,
            ResponseOp::Range(_) | ResponseOp::Txn(_) => false,
        });
        let read = as_single_read(&pending.txn);
        let is_serializable = read.is_some_and(|read| read.serializable);
        let at = read.map(|read| read.revision).filter(|at| *at > 0);
        let state = at.unwrap_or(revision - Revision::from(wrote));
        let key = first_key(&pending.txn);
        let values: [(_, &dyn std::fmt::Display); 4] = [
            ("member", &member),
            ("key", &key),
            ("revision", &revision),
            ("floor", &pending.min_revision),
        ];
        self.samples.linearizable_responses += u64::from(!is_serializable);
        self.samples.snapshot_reads += u64::from(is_serializable || at.is_some());
        self.samples.acknowledged_writes += u64::from(wrote);
        if !answer.0 {
            self.results.mark_situation_reached(Situation::TxnConflict);
        }
        if wrote && !self.revision_matches_write(pending, revision, answer.0) {
            self.results.report_violation(Evidence::AcknowledgedWriteUnknown, None, &values);
            self.results.report_violation(Evidence::WrongAnswer, None, &values);
        } else if state > revision
            || revision > self.store.revision
            || state >= self.store.base && !matches_model(&self.store, &pending.txn, state, answer)
        {
            let is_snapshot = is_serializable || at.is_some();
            let evidence =
                if is_snapshot { Evidence::WrongSnapshotRead } else { Evidence::WrongAnswer };
            self.results.report_violation(evidence, None, &values);
        }
        if is_serializable {
            if revision < pending.min_revision {
                self.results.mark_situation_reached(Situation::StaleSerializableRead);
            }
            return;
        }
        if revision < pending.min_revision {
            let lease = self.lease_reads.filter(|_| !wrote && self.has_uneven_ticks);
            let exemption = self.state_loss_exemption(header.raft_term).or(lease);
            self.results.report_violation(Evidence::StaleAnswer, exemption, &values);
        }
        self.history.min_revision = self.history.min_revision.max(revision);
        if wrote {
            self.history.last_write = self.history.last_write.max(revision);
        }
        if pending.sent >= self.last_fault {
            self.served.0 |= wrote;
            self.served.1 |= read.is_some();
        }
    }

    /// Whether the committed revision holds exactly the changes of this request, and of no other.
    fn revision_matches_write(
        &mut self,
        pending: &InFlightOperation,
        revision: Revision,
        succeeded: bool,
    ) -> bool {
        let mut expected: Vec<(&Key, Option<&Value>)> = Vec::new();
        for operation in if succeeded { &pending.txn.success } else { &pending.txn.failure } {
            if let RequestOp::Put(put) = operation {
                expected.push((&put.key, Some(&put.value)));
            } else if let RequestOp::DeleteRange(delete) = operation {
                let deleted = self.store.range(&delete.range, revision - 1);
                expected.extend(deleted.map(|pair| (&pair.key, None)));
            }
        }
        let changes = self.store.changes(revision, revision);
        let changes =
            changes.map(|pair| (&pair.key, (!pair.is_tombstone()).then_some(&pair.value)));
        let only_deletes = expected.iter().all(|(_, value)| value.is_none());
        revision > pending.committed
            && !expected.is_empty()
            && changes.eq(expected)
            && (!only_deletes || self.history.deletions.insert(revision, ()).is_none())
    }
}

/// Whether the reference model returns the same response at the given revision.
fn matches_model(
    store: &ReferenceStore,
    txn: &TxnRequest,
    at: Revision,
    answer: (bool, &[ResponseOp]),
) -> bool {
    let (succeeded, responses) = answer;
    let operations = if succeeded { &txn.success } else { &txn.failure };
    let agree = |pair: (&RequestOp, &ResponseOp)| match pair {
        (RequestOp::Range(read), ResponseOp::Range(range)) => {
            store.range(&read.range, at).eq(&range.kvs)
        }
        (RequestOp::Put(put), ResponseOp::Put(reply)) => {
            store.get(&put.key, at).filter(|_| put.prev_kv) == reply.prev_kv.as_ref()
        }
        (RequestOp::DeleteRange(delete), ResponseOp::DeleteRange(reply)) => {
            let deleted = || store.range(&delete.range, at);
            usize::try_from(reply.deleted) == Ok(deleted().count())
                && (!delete.prev_kv || deleted().eq(&reply.prev_kvs))
        }
        _ => false,
    };
    store.are_comparisons_satisfied(txn, at) == succeeded
        && operations.len() == responses.len()
        && operations.iter().zip(responses).all(agree)
}

fn request_to_txn(request: &EtcdRequest) -> TxnRequest {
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

/// Returns whether the comparisons succeeded and each operation's response, or `None` for other request
/// types.
fn extract_txn_outcome(response: &EtcdResponse) -> Option<(bool, Vec<ResponseOp>)> {
    let single = if let EtcdResponse::Range(range) = response {
        ResponseOp::Range(range.clone())
    } else if let EtcdResponse::Put(reply) = response {
        ResponseOp::Put(reply.clone())
    } else if let EtcdResponse::DeleteRange(reply) = response {
        ResponseOp::DeleteRange(reply.clone())
    } else if let EtcdResponse::Txn(txn) = response {
        return Some((txn.succeeded, txn.responses.clone()));
    } else {
        return None;
    };
    Some((true, vec![single]))
}

fn as_single_read(txn: &TxnRequest) -> Option<&RangeRequest> {
    let [RequestOp::Range(read)] = txn.success.as_slice() else { return None };
    txn.compare.is_empty().then_some(read)
}

/// The values that a request may write.
fn values_written_by_txn(txn: &TxnRequest) -> impl Iterator<Item = &Arc<str>> {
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
    use crate::observe::etcd_checks::TrackedMember;
    use crate::wire::FaultKind;

    #[test]
    fn stale_lease_read_is_exempt_only_after_a_monotonic_clock_fault() {
        for (fault, exemption) in
            [(FaultKind::ClockJump, None), (FaultKind::MonotonicStall, Some("lease"))]
        {
            let (lease_reads, views) = (Some("lease"), vec![TrackedMember::default()]);
            let mut checks = EtcdChecks { lease_reads, views, ..EtcdChecks::default() };
            checks.on_fault(0, fault);
            let pending = InFlightOperation {
                txn: TxnRequest::default(),
                sent: SimTime::ZERO,
                min_revision: 1,
                committed: 1,
            };
            checks.check_response(&pending, &ResponseHeader::at(0), (true, &[]));
            let stale = checks
                .violations()
                .iter()
                .find(|violation| violation.evidence == Evidence::StaleAnswer);
            assert_eq!(stale.map(|violation| violation.excuse), Some(exemption), "{fault:?}");
        }
    }
}
