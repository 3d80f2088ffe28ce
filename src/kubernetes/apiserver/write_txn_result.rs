//! Handles the result of a write transaction by responding, retrying or failing.

use crate::api::{Object, validation};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status};
use crate::wire::etcd::{EtcdResponse, EtcdResult, Key, TxnResponse};

use super::actor::{ApiServer, has_watch_cache};
use super::in_flight_requests::{InFlightRequest, PendingTxn, RequestState};
use super::prepare_writes::ATTEMPTS_MAX;
use super::request_handler::RequestPoll;
use super::storage::watchcache::with_resource_version;
use super::storage::write_txn::{
    GuardedWrite, current_key_value, first_conflicting_claim, resource_version,
};
use super::{service_allocator, status_errors};

impl ApiServer {
    /// Resumes or fails the Event writes that wait for a lease.
    pub(super) fn handle_event_lease_response(
        &mut self,
        cx: &mut Cx<'_>,
        pool: usize,
        result: EtcdResult,
    ) {
        match result {
            Ok(EtcdResponse::LeaseGrant(granted)) => {
                for (id, write) in
                    self.leases[pool].store_lease_and_take_waiting(granted.id, cx.now())
                {
                    let lease = self.leases[pool].try_reuse(cx.now()).unwrap_or(granted.id);
                    self.advance_request(cx, id, |server, cx, id, call| {
                        let write = GuardedWrite { lease, ..write };
                        server.send_etcd_request(cx, id, call, write.to_txn())
                    });
                }
            }
            Ok(_) => self.fail_waiting_events(cx, pool, &status_errors::etcd_unreachable()),
            Err(error) => {
                self.fail_waiting_events(cx, pool, &status_errors::status_from_etcd_error(error))
            }
        }
    }

    /// Fails the Event writes that wait for a lease.
    pub(super) fn fail_waiting_events(&mut self, cx: &mut Cx<'_>, pool: usize, status: &Status) {
        for (id, _) in self.leases[pool].take_waiting() {
            self.advance_request(cx, id, |_, _, _, _| Some(Err(status.clone())));
        }
    }

    pub(super) fn handle_txn_response(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
        txn: &TxnResponse,
    ) -> RequestPoll {
        let pending = match std::mem::replace(&mut call.step, RequestState::Processing) {
            RequestState::Write(pending) => pending,
            RequestState::WritePrerequisite(prerequisite) => {
                return self.on_prerequisite_written(cx, id, call, &prerequisite.response, txn);
            }
            RequestState::Processing
            | RequestState::ReadObject
            | RequestState::ReadForAdmission(..)
            | RequestState::Webhooks(..)
            | RequestState::ReadList
            | RequestState::ReadRevision
            | RequestState::AwaitCache(_) => return None,
        };
        if txn.succeeded {
            return Some(Ok(self.build_commit_response(
                call,
                *pending,
                resource_version(txn.header.revision),
            )));
        }
        let PendingTxn { write, .. } = *pending;
        let current = current_key_value(txn);
        if let Some(index) = first_conflicting_claim(&write, txn)
            && is_user_specified(&call.request.call, &write, &write.claims[index])
        {
            return Some(Err(already_allocated_error(call, &write, &write.claims[index])));
        }
        match &call.request.call {
            ApiCall::Create { object } if current.is_some() => {
                let generated = object.meta().name.is_empty();
                if generated && call.attempts < 8 {
                    return self.serve_create(cx, id, call);
                }
                Some(Err(status_errors::already_exists(object.kind(), &call.key.name)))
            }
            ApiCall::Create { .. } if call.attempts <= ATTEMPTS_MAX => {
                self.serve_create(cx, id, call)
            }
            ApiCall::Create { .. } => Some(Err(status_errors::deadline_exceeded())),
            ApiCall::Get { .. }
            | ApiCall::List { .. }
            | ApiCall::Update { .. }
            | ApiCall::Patch { .. }
            | ApiCall::Delete { .. }
            | ApiCall::Bind { .. }
            | ApiCall::Evict { .. }
            | ApiCall::Token { .. } => self.update_from_etcd(cx, id, (call, current)),
        }
    }

    /// Builds the response to a committed write.
    fn build_commit_response(
        &mut self,
        call: &mut InFlightRequest,
        pending: PendingTxn,
        revision: u64,
    ) -> ApiOk {
        call.version = revision;
        let PendingTxn { write, response: object } = pending;
        if !call.request.call.shows_object() {
            return ApiOk::Done;
        }
        let cache = &mut self.caches[object.kind().index()];
        if write.object.is_some() && has_watch_cache(object.kind()) {
            ApiOk::Object(cache.object_written_at(&object, revision))
        } else {
            ApiOk::Object(with_resource_version(&object, revision))
        }
    }
}

/// Whether the user requested this IP or port, as opposed to the server allocating it.
fn is_user_specified(call: &ApiCall, write: &GuardedWrite, claim: &Key) -> bool {
    match call {
        ApiCall::Create { object } | ApiCall::Update { object, .. } => {
            service_allocator::allocation_keys(object).contains(claim)
        }
        ApiCall::Patch { .. } => write.requested.contains(claim),
        ApiCall::Get { .. }
        | ApiCall::List { .. }
        | ApiCall::Delete { .. }
        | ApiCall::Bind { .. }
        | ApiCall::Evict { .. }
        | ApiCall::Token { .. } => false,
    }
}

/// The error for a requested IP or port that is allocated to another Service.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/alloc.go.
fn already_allocated_error(call: &InFlightRequest, write: &GuardedWrite, claim: &Key) -> Status {
    let taken = claim.rsplit('/').next().unwrap_or_default();
    if let (Some(Object::Service(service)), Ok(port)) = (&write.object, taken.parse::<i32>()) {
        return service_allocator::port_error(service, port, "provided port is already allocated");
    }
    let message = format!("failed to allocate IP {taken}: provided IP is already allocated");
    let error = validation::FieldError::invalid_json("spec.clusterIPs", &[taken], &message);
    status_errors::invalid(call.request.call.kind(), &call.key.name, &[error])
}
