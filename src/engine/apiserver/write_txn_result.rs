//! Handles etcd's response to a write: a response to the client, a retry, or an error.

use crate::api::validation;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status};
use crate::wire::etcd::{EtcdResponse, EtcdResult, Key, TxnResponse};

use super::actor::{ApiServer, is_cached};
use super::in_flight_requests::{Call, Pending, Step};
use super::prepare_writes::ATTEMPTS_MAX;
use super::request_handler::Verdict;
use super::watchcache::stamped;
use super::write_txn::{Write, found, taken, version};
use super::{service_allocator, status_errors};

impl ApiServer {
    /// A lease was granted, or not: the Events that wait for it go on, or fail.
    pub(super) fn lease_answered(&mut self, cx: &mut Cx<'_>, result: EtcdResult) {
        match result {
            Ok(EtcdResponse::LeaseGrant(granted)) => {
                for (id, write) in self.leases.granted(granted.id, cx.now()) {
                    let lease = self.leases.usable(cx.now()).unwrap_or(granted.id);
                    self.work(cx, id, |server, cx, id, call| {
                        let write = Write { lease, ..write };
                        server.ask(cx, id, call, write.request())
                    });
                }
            }
            Ok(_) => self.lease_failed(cx, &status_errors::unreachable()),
            Err(error) => self.lease_failed(cx, &status_errors::from_etcd(error)),
        }
    }

    /// No lease: the Events that wait for one are refused.
    pub(super) fn lease_failed(&mut self, cx: &mut Cx<'_>, why: &Status) {
        for (id, _) in self.leases.take_waiting() {
            self.work(cx, id, |_, _, _, _| Some(Err(why.clone())));
        }
    }

    pub(super) fn txn_done(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut Call,
        txn: &TxnResponse,
    ) -> Verdict {
        let pending = match std::mem::replace(&mut call.step, Step::Working) {
            Step::Write(pending) => pending,
            Step::WriteFirst(first) => {
                return self.first_done(cx, id, call, (&first.shown, txn));
            }
            Step::Working
            | Step::ReadObject
            | Step::ReadForAdmission(..)
            | Step::Webhooks(..)
            | Step::ReadList
            | Step::ReadRevision
            | Step::Fresh(_) => return None,
        };
        if txn.succeeded {
            return Some(Ok(self.written(call, *pending, version(txn.header.revision))));
        }
        let Pending { write, .. } = *pending;
        let present = found(txn);
        if let Some(place) = taken(&write, txn)
            && stated(&call.request.call, &write.claims[place])
        {
            return Some(Err(claim_refused(call, &write.claims[place])));
        }
        match &call.request.call {
            ApiCall::Create { object } if present.is_some() => {
                let generated = object.meta().name.is_empty();
                if generated && call.attempts < 8 {
                    return self.create(cx, id, call);
                }
                Some(Err(status_errors::already_exists(object.kind(), &call.key.name)))
            }
            ApiCall::Create { .. } if call.attempts <= ATTEMPTS_MAX => self.create(cx, id, call),
            ApiCall::Create { .. } => Some(Err(status_errors::deadline())),
            ApiCall::Get { .. }
            | ApiCall::List { .. }
            | ApiCall::Update { .. }
            | ApiCall::Patch { .. }
            | ApiCall::Delete { .. }
            | ApiCall::Bind { .. }
            | ApiCall::Evict { .. }
            | ApiCall::Token { .. } => self.change_stored(cx, id, (call, present)),
        }
    }

    /// The answer to a write that etcd has accepted.
    fn written(&mut self, call: &mut Call, pending: Pending, revision: u64) -> ApiOk {
        call.version = revision;
        let Pending { write, shown: object } = pending;
        if !call.request.call.shows_object() {
            return ApiOk::Done;
        }
        let cache = &mut self.caches[object.kind().index()];
        if write.object.is_some() && is_cached(object.kind()) {
            ApiOk::Object(cache.written(&object, revision))
        } else {
            ApiOk::Object(stamped(&object, revision))
        }
    }
}

/// Whether the user chose what this key stands for, rather than the server.
fn stated(call: &ApiCall, claim: &Key) -> bool {
    match call {
        ApiCall::Create { object } | ApiCall::Update { object, .. } => {
            service_allocator::of(object).contains(claim)
        }
        ApiCall::Get { .. }
        | ApiCall::List { .. }
        | ApiCall::Patch { .. }
        | ApiCall::Delete { .. }
        | ApiCall::Bind { .. }
        | ApiCall::Evict { .. }
        | ApiCall::Token { .. } => false,
    }
}

/// 422: what the user chose belongs to another Service.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/alloc.go.
fn claim_refused(call: &Call, claim: &Key) -> Status {
    let taken = claim.rsplit('/').next().unwrap_or_default();
    let error = if claim.starts_with("/registry/ipaddresses/") {
        let why = format!("failed to allocate IP {taken}: provided IP is already allocated");
        validation::FieldError::invalid_json("spec.clusterIPs", &[taken], &why)
    } else {
        let why = "provided port is already allocated";
        validation::FieldError::invalid("spec.ports[0].nodePort", taken, why)
    };
    status_errors::invalid(call.request.call.kind(), &call.key.name, &[error])
}
