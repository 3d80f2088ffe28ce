//! The request handler: authenticate → authorize → admit → validate → store.
//!
//! Each step is a function of its own room file; here is only their order, and the waiting in
//! between: for the processing time, and for etcd.

use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::Note;
use crate::wire::api::{
    ApiCall, ApiOk, ApiReply, ApiRequest, ApiResponse, FieldSelector, Retry, Status,
};
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::audit_event::AuditStage;
use crate::wire::etcd::{EtcdRequest, EtcdResponse, EtcdResult, Key};

use super::actor::{ApiServer, timer};
use super::awaiting_authorization_webhook::Waiting;
use super::etcd_client::Asker;
use super::in_flight_requests::{Admitted, Call, Stage, Step};
use super::write_txn::read;
use super::{etcd_keys, status_errors};
use crate::api::{Kind, ObjectKey};

/// A call may wait for its turn for a quarter of the time that it may take, and never longer than this.
/// Source: kubernetes/apiserver:pkg/server/filters/priority-and-fairness.go `getRequestWaitContext`.
const WAIT_MAX: Span = Span::mins(1);
const WAIT_PART: u64 = 4;

/// What came of a call; none: it waits for something.
pub(super) type Verdict = Option<Result<ApiOk, Status>>;

impl ApiServer {
    /// A call arrives: who is it, may they, is there room?
    pub(super) fn arrive(
        &mut self,
        cx: &mut Cx<'_>,
        client: Option<Slot>,
        request: Box<ApiRequest>,
    ) {
        let call = Call::new(cx, client, request);
        self.enter(cx, call);
    }

    /// A call comes to the door: at first, and again when the webhook for authorization has answered.
    pub(super) fn enter(&mut self, cx: &mut Cx<'_>, mut call: Box<Call>) {
        let identified = match self.identify(cx, &mut call) {
            Ok(Some(question)) => return self.park(cx, question, Waiting::Call(call)),
            decided => decided,
        };
        self.audit(cx, &call, AuditStage::RequestReceived, None);
        if let Err(refusal) = identified {
            return self.answer(cx, call, Err(refusal));
        }
        call.stage = Stage::Queue;
        let now = cx.now();
        let called_up = self.calls.fairness.as_mut().map(|fairness| fairness.lend(now));
        called_up.into_iter().flatten().for_each(|next| self.begin(cx, next));
        call.objects = self.objects_to_read(&call.request.call);
        let (id, admitted) = self.calls.admit(now, call, &self.config);
        match admitted {
            Admitted::Now => self.begin(cx, id),
            Admitted::Later => {
                let wait = Span::nanos(self.config.request_timeout.as_nanos() / WAIT_PART);
                cx.after(wait.min(WAIT_MAX), timer(ApiServerTimer::GiveUp(id)));
            }
            Admitted::No => {
                if let Some(call) = self.calls.take(id) {
                    self.send_away(cx, call);
                }
            }
        }
    }

    /// How many objects a list looks at; 0 for everything else.
    ///
    /// Simplified: kinds without a cache are not counted.
    fn objects_to_read(&self, call: &ApiCall) -> usize {
        let ApiCall::List { kind, scope } = call else { return 0 };
        let is_one = matches!(scope.field, Some(FieldSelector::Name(_)));
        if is_one { 1 } else { self.caches[kind.index()].count() }
    }

    /// A call has waited for its turn for too long.
    pub(super) fn give_up(&mut self, cx: &mut Cx<'_>, id: u64) {
        if let Some(call) = self.calls.give_up(cx.now(), id) {
            self.send_away(cx, call);
        }
    }

    /// There is no seat for a call: its client may come again later.
    fn send_away(&mut self, cx: &mut Cx<'_>, call: Box<Call>) {
        let now = cx.now();
        let wait = Span::secs(self.calls.retry_after(now, &call));
        let refused = Err(status_errors::too_many());
        self.audit(cx, &call, AuditStage::ResponseComplete, Some(&refused));
        let status = status_errors::too_many();
        self.note_call(cx, &call, Some(&status));
        if call.external.is_some() {
            return self.keep_result(&call, Err(status));
        }
        let Some(client) = call.client else {
            return self.boot_answered(cx, call.request.id, Err(status));
        };
        let id = call.request.id;
        let retry = Some(Box::new(Retry { after: wait, request: call.request }));
        let response = ApiResponse { id, result: Err(status), retry };
        self.connections.send(cx, client, ApiReply::Response(Box::new(response)));
    }

    /// The call's turn has come: the server works on it for a while.
    fn begin(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(call) = self.calls.get_mut(id) else { return };
        call.started = Some(cx.now());
        let mutating = call.request.call.is_mutating();
        let cost = if mutating { self.config.write_cost } else { self.config.read_cost };
        let cost = cost + self.config.object_cost * call.objects as u64;
        cx.after(cost, timer(ApiServerTimer::Proceed(id)));
    }

    /// The processing time of a call is over.
    pub(super) fn proceed(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.work(cx, id, |server, cx, id, call| {
            call.stage = Stage::Admission;
            match &call.request.call {
                ApiCall::Get { .. } => server.get(cx, id, call),
                ApiCall::List { .. } => server.list(cx, id, call),
                ApiCall::Create { .. } => server.create(cx, id, call),
                ApiCall::Update { .. }
                | ApiCall::Patch { .. }
                | ApiCall::Delete { .. }
                | ApiCall::Bind { .. }
                | ApiCall::Evict { .. } => server.change_cached(cx, id, call),
                ApiCall::Token { account, request } => {
                    Some(server.make_token(cx.now(), account, request))
                }
            }
        });
    }

    /// Works on a call; answers it, or lets it wait.
    pub(super) fn work(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        step: impl FnOnce(&mut Self, &mut Cx<'_>, u64, &mut Call) -> Verdict,
    ) {
        let Some(mut call) = self.calls.take(id) else { return };
        match step(self, cx, id, &mut call) {
            Some(result) => self.answer(cx, call, result),
            None => self.calls.put_back(id, call),
        }
    }

    /// The end of a call.
    fn answer(&mut self, cx: &mut Cx<'_>, call: Box<Call>, result: Result<ApiOk, Status>) {
        let now = cx.now();
        self.audit(cx, &call, AuditStage::ResponseComplete, Some(&result));
        call.warn(cx);
        self.note_call(cx, &call, result.as_ref().err());
        self.calls.done(now, &call).into_iter().for_each(|next| self.begin(cx, next));
        match call.client {
            Some(_) if call.external.is_some() => self.keep_result(&call, result),
            Some(client) => {
                let response = ApiResponse { id: call.request.id, result, retry: None };
                let reply = ApiReply::Response(Box::new(response));
                self.connections.send(cx, client, reply);
            }
            None => self.boot_answered(cx, call.request.id, result),
        }
    }

    /// Tells the observers that a call has ended.
    fn note_call(&self, cx: &mut Cx<'_>, call: &Call, refused: Option<&Status>) {
        let now = cx.now();
        cx.note_in_detail(|| {
            let mut note = Box::new(call.note(now, refused));
            if self.describes_calls {
                note.stages = call.stages(now, &self.config);
                note.admitted = call.told.clone().unwrap_or_default();
            }
            Note::Call(note)
        });
    }

    pub(super) fn ask(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut Call,
        request: EtcdRequest,
    ) -> Verdict {
        call.attempts += 1;
        call.stage = Stage::Storage;
        self.etcd.ask(cx, Asker::Call(id), request);
        None
    }

    pub(super) fn ask_for(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut Call,
        key: &Key,
    ) -> Verdict {
        self.ask(cx, id, call, EtcdRequest::Range(read(key)))
    }

    pub(super) fn object_key(&self, kind: Kind, key: &ObjectKey) -> Key {
        let cached = self.caches[kind.index()].get(key).map(|entry| entry.key.clone());
        cached.unwrap_or_else(|| etcd_keys::key(kind, key))
    }

    /// etcd answers a call.
    pub(super) fn etcd_answered(&mut self, cx: &mut Cx<'_>, id: u64, result: EtcdResult) {
        match result {
            Ok(EtcdResponse::Range(range)) => {
                self.work(cx, id, |server, cx, id, call| server.range_read(cx, id, call, &range));
            }
            Ok(EtcdResponse::Txn(txn)) => {
                self.work(cx, id, |server, cx, id, call| server.txn_done(cx, id, call, &txn));
            }
            Ok(_) => {}
            Err(error) => {
                if error.is_of_the_cluster() && self.etcd.count() > 1 && self.etcd.doubts_watches()
                {
                    self.etcd_cannot_serve(cx);
                }
                self.work(cx, id, |server, cx, id, call| {
                    let again = error.is_of_the_cluster()
                        && !matches!(call.step, Step::Write(_) | Step::WriteFirst(_))
                        && (call.attempts as usize) < server.etcd.count();
                    if again {
                        server.read_again(cx, id, call)
                    } else {
                        Some(Err(status_errors::from_etcd(error)))
                    }
                });
            }
        }
    }

    /// A request to etcd was lost: a read can be asked again, of a write nobody knows.
    pub(super) fn lost(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.work(cx, id, |server, cx, id, call| {
            if matches!(call.step, Step::Write(_) | Step::WriteFirst(_)) {
                Some(Err(status_errors::broken()))
            } else if (call.attempts as usize) < server.etcd.count() {
                server.read_again(cx, id, call)
            } else {
                Some(Err(status_errors::unreachable()))
            }
        });
    }

    /// A call waited too long for etcd.
    pub(super) fn timed_out(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.work(cx, id, |_, _, _, _| Some(Err(status_errors::deadline())));
    }
}
