//! Tracks the state of in-flight requests and enforces concurrency limits.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{EventId, FixedMap, SimTime, Slot, Span};
use crate::wire::api::ApiRequest;
use crate::wire::external_writes::ExternalWrite;
use crate::wire::observer_notes::{AdmissionNotice, AuthFailureDetails, CallNote};
use crate::wire::{Cx, Note};

use super::auth::authenticate::{UserClass, UserIdentity};
use super::auth::authorize::MASTERS_GROUP;
use super::config::Config;
use super::flow_control::{FlowController, RequestDigest, SeatAssignment};
use super::storage::write_txn::GuardedWrite;

#[derive(Clone, Debug)]
pub(super) struct InFlightRequest {
    /// The client to respond to, or `None` for internal requests.
    pub(super) client: Option<Slot>,
    pub(super) request: Box<ApiRequest>,
    pub(super) key: ObjectKey,
    pub(super) identity: Option<UserIdentity>,
    pub(super) arrived: SimTime,
    /// The event that delivered the request.
    pub(super) cause: EventId,
    /// The resource version that the request wrote, or 0.
    pub(super) version: u64,
    /// When the request left the queue. `None` while it is queued.
    pub(super) started: Option<SimTime>,
    /// The seat that the request holds or waits for. `None` without priority and fairness.
    pub(super) seat: Option<SeatAssignment>,
    pub(super) stage: RequestStage,
    pub(super) step: RequestState,
    /// The number of objects to list, or 0 for other verbs.
    pub(super) objects: usize,
    /// The number of etcd requests sent so far.
    pub(super) attempts: u32,
    /// The time spent waiting for the authorization webhook.
    pub(super) authz_wait: Span,
    /// The details of an authentication or authorization failure.
    pub(super) denial: Option<Arc<AuthFailureDetails>>,
    /// The reads, writes and webhook calls made during admission.
    pub(super) side_effects: super::admission::AdmissionSideEffects,
    pub(super) plugin_notes: super::admission::PluginTrace,
    /// The object before and after the write, if observers want details.
    pub(super) change: Option<Arc<(Object, Object)>>,
    /// Set when the client is outside the simulation.
    pub(super) external: Option<Arc<ExternalWrite>>,
}

/// The last pipeline stage that a request reached, as reported to observers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RequestStage {
    Authenticate,
    Authorize,
    Queue,
    Admission,
    Validation,
    Storage,
}

/// The operation that a request is waiting for.
#[derive(Clone, Debug)]
pub(super) enum RequestState {
    /// Queued, or waiting for the simulated processing time.
    Processing,
    /// Reading the current object from etcd.
    ReadObject,
    /// Reading an object that an admission plugin needs.
    ReadForAdmission(Kind, ObjectKey),
    /// Calling admission webhooks, with the start time.
    Webhooks(SimTime, Vec<super::admission::WebhookCall>),
    /// Listing objects directly from etcd.
    ReadList,
    /// Reading etcd's current revision, for a consistent list from the cache.
    ReadRevision,
    /// Waiting for the cache to reach this revision.
    AwaitCache(u64),
    /// Writing a prerequisite object, such as a quota or disruption budget.
    WritePrerequisite(Box<PendingTxn>),
    /// Waiting for the transaction or, for an Event, first for a lease.
    Write(Box<PendingTxn>),
}

/// An in-flight transaction and the object to return on success.
#[derive(Clone, Debug)]
pub(super) struct PendingTxn {
    pub(super) write: GuardedWrite,
    pub(super) response: Object,
}

#[derive(Clone, Debug)]
pub(super) struct InFlightRequests {
    next_id: u64,
    by_id: FixedMap<u64, Box<InFlightRequest>>,
    /// `None` if priority and fairness is disabled.
    pub(super) fairness: Option<FlowController>,
    /// The numbers of running reads and writes, used without priority and fairness.
    active: [usize; 2],
}

/// The flow control decision for a new request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FlowDecision {
    Execute,
    Queue,
    Reject,
}

impl InFlightRequests {
    pub(super) fn new(config: &Config) -> Self {
        let fairness = config
            .priority_and_fairness
            .then(|| FlowController::with_defaults(config.total_seats()));
        InFlightRequests { next_id: 0, by_id: FixedMap::default(), fairness, active: [0; 2] }
    }

    /// Registers a request and returns its ID and flow control decision.
    pub(super) fn admit(
        &mut self,
        now: SimTime,
        mut call: Box<InFlightRequest>,
        config: &Config,
    ) -> (u64, FlowDecision) {
        let id = self.next_id;
        let request = &call.request.call;
        let admitted = match &mut self.fairness {
            Some(fairness) => {
                let digest = RequestDigest {
                    identity: call.identity.as_ref(),
                    verb: request.verb(),
                    kind: request.kind(),
                    subresource: request.subresource(),
                    namespace: &call.key.namespace,
                };
                let (seat, admitted) = fairness.admit(now, id, &digest, call.objects);
                call.seat = Some(seat);
                admitted
            }
            None => self.admit_without_queue(&call, config),
        };
        self.next_id += 1;
        self.by_id.insert(id, call);
        (id, admitted)
    }

    /// Applies the max-in-flight limits, which reject excess requests without queuing.
    ///
    /// Source: kubernetes/apiserver:pkg/server/filters/maxinflight.go.
    fn admit_without_queue(&mut self, call: &InFlightRequest, config: &Config) -> FlowDecision {
        let mutating = call.request.call.is_mutating();
        let limit = if mutating {
            config.max_mutating_requests_inflight
        } else {
            config.max_requests_inflight
        };
        let active = &mut self.active[usize::from(mutating)];
        let is_privileged =
            call.identity.as_ref().is_none_or(|identity| identity.is_in_group(MASTERS_GROUP));
        if limit == 0 || *active < limit || is_privileged {
            *active += 1;
            FlowDecision::Execute
        } else {
            FlowDecision::Reject
        }
    }

    pub(super) fn get_mut(&mut self, id: u64) -> Option<&mut InFlightRequest> {
        self.by_id.get_mut(&id).map(AsMut::as_mut)
    }

    /// Removes a request for processing.
    pub(super) fn take(&mut self, id: u64) -> Option<Box<InFlightRequest>> {
        self.by_id.remove(&id)
    }

    /// Reinserts a request that must keep waiting.
    pub(super) fn reinsert_request(&mut self, id: u64, call: Box<InFlightRequest>) {
        self.by_id.insert(id, call);
    }

    /// Releases a finished request's seat. Returns the requests that can now run.
    pub(super) fn release_seat(&mut self, now: SimTime, call: &InFlightRequest) -> Vec<u64> {
        match (&mut self.fairness, call.seat) {
            (Some(fairness), Some(seat)) if call.started.is_some() => fairness.release(now, seat),
            (None, _) if call.started.is_some() => {
                self.active[usize::from(call.request.call.is_mutating())] -= 1;
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    /// Removes a request if it is still queued.
    pub(super) fn cancel_queued(&mut self, now: SimTime, id: u64) -> Option<Box<InFlightRequest>> {
        let is_queued = self.by_id.get(&id).is_some_and(|call| call.started.is_none());
        let call = is_queued.then(|| self.take(id)).flatten()?;
        if let (Some(fairness), Some(seat)) = (&mut self.fairness, call.seat) {
            fairness.cancel_queued(now, seat, id);
        }
        Some(call)
    }

    /// The `Retry-After` value for a rejected request, in seconds.
    pub(super) fn record_rejection_retry_secs(
        &mut self,
        now: SimTime,
        call: &InFlightRequest,
    ) -> u64 {
        match (&mut self.fairness, call.seat) {
            (Some(fairness), Some(seat)) => fairness.record_rejection(now, seat),
            _ => 1,
        }
    }
}

impl InFlightRequest {
    pub(super) fn is_added_event(&self) -> bool {
        self.request.id == crate::wire::additions::EVENT_CALL_ID && self.external.is_none()
    }

    pub(super) fn new(
        cx: &Cx<'_>,
        client: Option<Slot>,
        request: Box<ApiRequest>,
    ) -> Box<InFlightRequest> {
        Box::new(InFlightRequest {
            client,
            key: request.call.key(),
            request,
            identity: None,
            arrived: cx.now(),
            cause: cx.event(),
            version: 0,
            started: None,
            seat: None,
            stage: RequestStage::Authenticate,
            step: RequestState::Processing,
            objects: 0,
            attempts: 0,
            authz_wait: Span::ZERO,
            denial: None,
            side_effects: Default::default(),
            plugin_notes: None,
            change: None,
            external: None,
        })
    }

    /// The warnings and audit annotations from admission plugins.
    pub(super) fn notices(&self) -> impl Iterator<Item = &AdmissionNotice> {
        self.plugin_notes.iter().flatten().flat_map(|plugin| &plugin.notices)
    }

    /// Reports the warnings that kubectl would print. Components only log theirs.
    pub(super) fn report_warnings(&self, cx: &mut Cx<'_>) {
        let is_person = |identity: &UserIdentity| {
            identity.class != UserClass::Component && !identity.is_kubelet
        };
        let is_from_person = || self.identity.as_ref().is_some_and(is_person);
        for notice in self.notices().filter(|_| is_from_person()) {
            if let AdmissionNotice::Warning(text) = notice {
                cx.note(|| Note::Warned(text.clone()));
            }
        }
    }

    /// Builds the report that observers receive for a finished request, without processing stages or
    /// admission details.
    pub(super) fn to_note(
        &self,
        now: SimTime,
        refused: Option<&crate::wire::api::Status>,
    ) -> CallNote {
        let denied = self.denial.as_ref().map(|denial| &denial.user);
        let user = self.identity.as_ref().map(|identity| &identity.user).or(denied);
        let (verb, part) = self.request.spelling();
        CallNote {
            user: user.unwrap_or(&self.request.user).clone(),
            verb,
            kind: self.request.call.kind(),
            part,
            key: self.key.clone(),
            request: self.cause,
            version: self.version,
            took: now.since(self.arrived),
            stages: Vec::new(),
            admitted: Vec::new(),
            change: self.change.clone().filter(|_| refused.is_none()),
            refused: refused.map(|status| (status.reason, status.message.clone())),
            denial: self.denial.clone(),
        }
    }

    /// The duration of each stage that the request reached.
    ///
    /// The simulation has one processing time per request, which is divided among the stages here.
    pub(super) fn stage_durations(
        &self,
        now: SimTime,
        config: &Config,
    ) -> Vec<(&'static str, Span)> {
        let mutating = self.request.call.is_mutating();
        let cost = if mutating { config.write_cost } else { config.read_cost };
        let started = self.started.unwrap_or(now);
        let waited = self.side_effects.webhook_wait;
        let storage = now.since(started).saturating_sub(cost + waited);
        let admission = if mutating { cost * 4 / 10 + waited } else { Span::ZERO };
        let durations = [
            (RequestStage::Authenticate, "authenticate", cost / 10),
            (RequestStage::Authorize, "authorize", cost / 10 + self.authz_wait),
            (
                RequestStage::Queue,
                "queue",
                started.since(self.arrived).saturating_sub(self.authz_wait),
            ),
            (RequestStage::Admission, "admission", admission),
            (
                RequestStage::Validation,
                "validation",
                if mutating { cost * 4 / 10 } else { Span::ZERO },
            ),
            (
                RequestStage::Storage,
                "storage",
                if mutating { storage } else { storage + cost * 8 / 10 },
            ),
        ];
        durations
            .into_iter()
            .filter(|(stage, _, _)| *stage <= self.stage)
            .filter(|(stage, _, span)| !span.is_zero() || *stage == RequestStage::Storage)
            .map(|(_, name, span)| (name, span))
            .collect()
    }
}
