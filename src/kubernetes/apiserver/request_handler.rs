//! The request handler: authenticate → authorize → admit → validate → store.
//!
//! Each step is implemented in its own file. This file sequences them and handles the waits for processing
//! time and etcd.

use crate::kernel::{Slot, Span};
use crate::wire::api::{
    ApiCall, ApiOk, ApiReply, ApiRequest, ApiResponse, FieldSelector, RetryAfterDirective, Status,
};
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::audit_event::AuditStage;
use crate::wire::decision_reasons::DecisionReason;
use crate::wire::etcd::{EtcdRequest, EtcdResponse, EtcdResult, Key};
use crate::wire::step_reports::StepReport;
use crate::wire::{Cx, Note};

use super::actor::{ApiServer, timer_message};
use super::awaiting_authorization_webhook::AuthzWaiter;
use super::in_flight_requests::{FlowDecision, InFlightRequest, RequestStage, RequestState};
use super::storage::etcd_client::EtcdRequester;
use super::storage::write_txn::read_request;
use super::{etcd_keys, status_errors};
use crate::api::{Kind, Object, ObjectKey};

/// A request may be queued for a quarter of the request timeout, up to this limit.
/// Source: kubernetes/apiserver:pkg/server/filters/priority-and-fairness.go `getRequestWaitContext`.
const QUEUE_WAIT_MAX: Span = Span::mins(1);
const QUEUE_WAIT_DIVISOR: u64 = 4;

/// The response to a request, or `None` if it is still pending.
pub(super) type RequestPoll = Option<Result<ApiOk, Status>>;

impl ApiServer {
    pub(super) fn handle_request(
        &mut self,
        cx: &mut Cx<'_>,
        client: Option<Slot>,
        request: Box<ApiRequest>,
    ) {
        let call = InFlightRequest::new(cx, client, request);
        self.run_filters(cx, call);
    }

    /// Runs authentication, authorization and flow control. Called again after the authorization webhook
    /// responds.
    pub(super) fn run_filters(&mut self, cx: &mut Cx<'_>, mut call: Box<InFlightRequest>) {
        let identified = match self.run_auth_filters(cx, &mut call) {
            Ok(Some(review)) => {
                return self.send_access_review(cx, review, AuthzWaiter::Call(call));
            }
            result => result,
        };
        self.record_audit_event(cx, &call, AuditStage::RequestReceived, None);
        if let Err(status) = identified {
            return self.respond(cx, call, Err(status));
        }
        call.stage = RequestStage::Queue;
        let now = cx.now();
        let dispatched =
            self.calls.fairness.as_mut().map(|fairness| fairness.adjust_borrowing(now));
        dispatched.into_iter().flatten().for_each(|next| self.start_processing(cx, next));
        call.objects = self.count_objects_to_scan(&call.request.call);
        let (id, admitted) = self.calls.admit(now, call, &self.config);
        match admitted {
            FlowDecision::Execute => self.start_processing(cx, id),
            FlowDecision::Queue => {
                let wait = Span::nanos(self.config.request_timeout.as_nanos() / QUEUE_WAIT_DIVISOR);
                cx.after(wait.min(QUEUE_WAIT_MAX), timer_message(ApiServerTimer::GiveUp(id)));
            }
            FlowDecision::Reject => {
                if let Some(call) = self.calls.take(id) {
                    self.reject_overloaded(cx, call);
                }
            }
        }
    }

    /// The number of objects that a list scans, or 0 for other verbs.
    ///
    /// Simplified: kinds without a cache are not counted.
    fn count_objects_to_scan(&self, call: &ApiCall) -> usize {
        let ApiCall::List { kind, scope } = call else { return 0 };
        let is_single = matches!(scope.field, Some(FieldSelector::Name(_)));
        if is_single { 1 } else { self.caches[kind.index()].object_count() }
    }

    /// Rejects a request that was queued for too long.
    pub(super) fn on_queue_timeout(&mut self, cx: &mut Cx<'_>, id: u64) {
        if let Some(call) = self.calls.cancel_queued(cx.now(), id) {
            self.reject_overloaded(cx, call);
        }
    }

    /// Responds with 429 and `Retry-After`.
    fn reject_overloaded(&mut self, cx: &mut Cx<'_>, call: Box<InFlightRequest>) {
        let now = cx.now();
        let wait = Span::secs(self.calls.record_rejection_retry_secs(now, &call));
        let refused = Err(status_errors::too_many_requests());
        self.record_audit_event(cx, &call, AuditStage::ResponseComplete, Some(&refused));
        let status = status_errors::too_many_requests();
        self.report_finished_request(cx, &call, Some(&status));
        if call.external.is_some() {
            return self.store_result(&call, Err(status));
        }
        if call.is_added_event() {
            return self.on_added_event_written(cx, &Err(status));
        }
        let Some(client) = call.client else {
            return self.handle_loopback_result(cx, call.request.id, Err(status));
        };
        let id = call.request.id;
        let retry = Some(Box::new(RetryAfterDirective { after: wait, request: call.request }));
        let response = ApiResponse { id, result: Err(status), retry };
        self.connections.send(cx, client, ApiReply::Response(Box::new(response)));
    }

    /// Starts the simulated processing time of a dispatched request.
    fn start_processing(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(call) = self.calls.get_mut(id) else { return };
        call.started = Some(cx.now());
        let mutating = call.request.call.is_mutating();
        let cost = if mutating { self.config.write_cost } else { self.config.read_cost };
        let cost = cost + self.config.object_cost * call.objects as u64;
        let cost = if call.is_added_event() { Span::ZERO } else { cost };
        cx.after(cost, timer_message(ApiServerTimer::Proceed(id)));
    }

    /// Executes a request once its processing time has elapsed.
    pub(super) fn execute_request(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.advance_request(cx, id, |server, cx, id, call| {
            call.stage = RequestStage::Admission;
            match &call.request.call {
                ApiCall::Get { .. } => server.serve_get(cx, id, call),
                ApiCall::List { .. } => server.serve_list(cx, id, call),
                ApiCall::Create { .. } => server.serve_create(cx, id, call),
                ApiCall::Update { .. }
                | ApiCall::Patch { .. }
                | ApiCall::Delete { .. }
                | ApiCall::Bind { .. }
                | ApiCall::Evict { .. } => server.update_from_cache(cx, id, call),
                ApiCall::Token { account, request } => {
                    Some(server.issue_token(cx.now(), account, request))
                }
            }
        });
    }

    /// Runs one step of a request, then responds or leaves it pending.
    pub(super) fn advance_request(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        step: impl FnOnce(&mut Self, &mut Cx<'_>, u64, &mut InFlightRequest) -> RequestPoll,
    ) {
        let Some(mut call) = self.calls.take(id) else { return };
        match step(self, cx, id, &mut call) {
            Some(result) => self.respond(cx, call, result),
            None => self.calls.reinsert_request(id, call),
        }
    }

    /// Audits a finished request, releases its seat and sends the response.
    fn respond(
        &mut self,
        cx: &mut Cx<'_>,
        call: Box<InFlightRequest>,
        result: Result<ApiOk, Status>,
    ) {
        let now = cx.now();
        self.record_audit_event(cx, &call, AuditStage::ResponseComplete, Some(&result));
        call.report_warnings(cx);
        self.report_finished_request(cx, &call, result.as_ref().err());
        self.calls
            .release_seat(now, &call)
            .into_iter()
            .for_each(|next| self.start_processing(cx, next));
        match call.client {
            Some(_) if call.external.is_some() => self.store_result(&call, result),
            Some(_) if call.is_added_event() => self.on_added_event_written(cx, &result),
            Some(client) => {
                if call.version == 0 && result.is_ok() && call.request.call.is_mutating() {
                    cx.note(|| StepReport::NoOpWrite { client, call: call.request.id }.into());
                }
                let response = ApiResponse { id: call.request.id, result, retry: None };
                let reply = ApiReply::Response(Box::new(response));
                self.connections.send(cx, client, reply);
            }
            None => self.handle_loopback_result(cx, call.request.id, result),
        }
    }

    /// Reports a finished request to observers.
    fn report_finished_request(
        &self,
        cx: &mut Cx<'_>,
        call: &InFlightRequest,
        refused: Option<&Status>,
    ) {
        if let Some(status) = refused
            && let ApiCall::Create { object: Object::Pod(pod) } = &call.request.call
            && let Some(owner) = pod.metadata.controller()
        {
            let key = ObjectKey::new(pod.metadata.namespace.clone(), owner.name.clone());
            cx.note(|| {
                DecisionReason::PodRejection(status.denial.clone()).about(owner.kind, key).into()
            });
        }
        let now = cx.now();
        cx.note_in_detail(|| {
            let mut note = Box::new(call.to_note(now, refused));
            if self.describes_calls {
                note.stages = call.stage_durations(now, &self.config);
                note.admitted = call.plugin_notes.clone().unwrap_or_default();
            }
            Note::Call(note)
        });
    }

    pub(super) fn send_etcd_request(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
        request: EtcdRequest,
    ) -> RequestPoll {
        call.attempts += 1;
        call.stage = RequestStage::Storage;
        self.etcd.send_request(cx, EtcdRequester::Call(id), request);
        None
    }

    pub(super) fn read_etcd_key(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
        key: &Key,
    ) -> RequestPoll {
        self.send_etcd_request(cx, id, call, EtcdRequest::Range(read_request(key)))
    }

    pub(super) fn etcd_key_for(&self, kind: Kind, key: &ObjectKey) -> Key {
        let cached = self.caches[kind.index()].get(key).map(|entry| entry.key.clone());
        cached.unwrap_or_else(|| etcd_keys::key(kind, key))
    }

    pub(super) fn handle_etcd_response(&mut self, cx: &mut Cx<'_>, id: u64, result: EtcdResult) {
        match result {
            Ok(EtcdResponse::Range(range)) => {
                self.advance_request(cx, id, |server, cx, id, call| {
                    server.handle_range_response(cx, id, call, &range)
                });
            }
            Ok(EtcdResponse::Txn(txn)) => {
                self.advance_request(cx, id, |server, cx, id, call| {
                    server.handle_txn_response(cx, id, call, &txn)
                });
            }
            Ok(_) => {}
            Err(error) => {
                if error.is_of_the_cluster()
                    && self.etcd.member_count() > 1
                    && self.etcd.watch_member_may_have_failed()
                {
                    self.on_member_unavailable(cx);
                }
                self.advance_request(cx, id, |server, cx, id, call| {
                    let can_retry = error.is_of_the_cluster()
                        && !matches!(
                            call.step,
                            RequestState::Write(_) | RequestState::WritePrerequisite(_)
                        )
                        && (call.attempts as usize) < server.etcd.member_count();
                    if can_retry {
                        server.retry_read(cx, id, call)
                    } else {
                        Some(Err(status_errors::status_from_etcd_error(error)))
                    }
                });
            }
        }
    }

    /// Handles a lost etcd request. A read is retried, but a write fails because its outcome is unknown.
    pub(super) fn on_etcd_request_lost(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.advance_request(cx, id, |server, cx, id, call| {
            if matches!(call.step, RequestState::Write(_) | RequestState::WritePrerequisite(_)) {
                Some(Err(status_errors::etcd_connection_lost()))
            } else if (call.attempts as usize) < server.etcd.member_count() {
                server.retry_read(cx, id, call)
            } else {
                Some(Err(status_errors::etcd_unreachable()))
            }
        });
    }

    pub(super) fn on_etcd_timeout(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.advance_request(cx, id, |_, _, _, _| Some(Err(status_errors::deadline_exceeded())));
    }
}
