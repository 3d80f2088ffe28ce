//! Tracks a write from its submission until the simulated API server responds.

use std::collections::VecDeque;
use std::sync::Arc;

use prova_api::{Kind, Object, Str};
use prova_apimachinery::message::{Request, Response};
use prova_cluster::{ActorRole, Cluster};
use prova_kernel::{ActorState, Digest, EventId, Sim, SimTime, Slot, Span, intervention};
use prova_wire::api::{ApiCall, ApiOk, ApiRequest, Status, StatusReason};
use prova_wire::apiserver_messages::ApiServerIn;
use prova_wire::credentials::Login;
use prova_wire::external_writes::{ExternalResult, ExternalWrite};

use super::response::{CompletedWrite, RestWriteOutcome, failure_response};
use super::{WriteCall, WriteRequest, managed_endpoints};
use crate::resource_routing::{self, ResourceRoute};
use crate::{RestContext, auth};

/// How long a client waits for one call: a little longer than the API server's `request-timeout`.
const TIMEOUT: Span = Span::secs(65);

/// A write that is ready to be sent.
#[derive(Clone, Debug)]
pub(crate) struct PreparedWrite {
    route: Arc<ResourceRoute>,
    write: WriteRequest,
    caller: (Str, Option<Arc<Login>>),
    fingerprint: Digest,
    /// The generation of the object before the write, if it exists.
    generation: Option<i64>,
    /// The object before the write, if it is derived and not stored.
    derived: Option<Object>,
}

/// A write that waits for the API server.
#[derive(Clone, Debug)]
pub(crate) struct InFlight {
    prepared: PreparedWrite,
    /// Whether one of the calls has written to etcd.
    has_stored: bool,
    /// The pending calls. Only the first has been sent.
    calls: VecDeque<WriteCall>,
    /// The ID of the external event that caused this write.
    cause: EventId,
    /// The server and request ID of the first call, or `None` if no server is running.
    sent: Option<(Slot, u64)>,
    deadline: SimTime,
    /// The objects deleted so far by a request to delete a collection.
    deleted: Vec<Object>,
}

/// Translates a journaled request into API calls.
///
/// Errors: the response for a malformed request or a resource that is not currently served.
pub(crate) fn prepare(
    env: RestContext<'_>,
    request: &Request,
) -> Result<PreparedWrite, CompletedWrite> {
    let env = RestContext { time_offset: 0, ..env };
    if !env.sim.world().api_servers_by_health().iter().any(|(slot, _)| is_alive(env.sim, *slot)) {
        return Err(CompletedWrite::connection_refused());
    }
    let prepared = || -> Result<PreparedWrite, Response> {
        let route = resource_routing::resolve(env, request)?;
        let caller = auth::credentials(env, &request.caller)?;
        let mut write = super::translate_to_api_calls(env, &route, request)?;
        let verb = super::request_verb(&route, &request.method);
        let derived = managed_endpoints::adapt(env, verb, &mut write)
            .map_err(|status| failure_response(&status, &route))?;
        let mut fingerprint = Digest::default();
        fingerprint.fold_content(&(&request.method, &request.target, &caller.0));
        fingerprint.fold_str(&String::from_utf8_lossy(&request.body));
        let current = env.sim.world().find(route.resource.kind, &route.key());
        let generation = current.map(|object| object.meta().generation);
        Ok(PreparedWrite {
            route: Arc::new(route),
            write,
            caller,
            fingerprint,
            generation,
            derived,
        })
    };
    prepared().map_err(CompletedWrite::from)
}

fn is_alive(sim: &Sim<Cluster>, slot: Slot) -> bool {
    sim.state(slot) != ActorState::Crashed
}

impl PreparedWrite {
    /// The object to create or update. For an update, only its kind and name are set.
    pub(crate) fn object(&self) -> Option<&Object> {
        self.write.calls.iter().find_map(|call| {
            if let ApiCall::Create { object } | ApiCall::Update { object, .. } = &call.call {
                Some(object)
            } else {
                None
            }
        })
    }

    /// Sends the first call, as a consequence of `cause`.
    #[must_use]
    pub(crate) fn submit(mut self, sim: &mut Sim<Cluster>, cause: EventId) -> InFlight {
        let calls = std::mem::take(&mut self.write.calls).into();
        let (deadline, deleted) = (sim.now(), Vec::new());
        let mut write = InFlight {
            prepared: self,
            calls,
            cause,
            sent: None,
            deadline,
            deleted,
            has_stored: false,
        };
        write.send_next_call(sim);
        write
    }
}

impl InFlight {
    fn send_next_call(&mut self, sim: &mut Sim<Cluster>) {
        let Some(WriteCall { call, verb_override, updated }) = self.calls.front().cloned() else {
            return;
        };
        let client = sim.world().directory().slot(ActorRole::Kubectl);
        let servers = sim.world().api_servers_by_health().into_iter().map(|(slot, _)| slot);
        let alive: Vec<Slot> = servers.filter(|slot| is_alive(sim, *slot)).collect();
        let reachable = alive.iter().copied().find(|slot| !sim.links().severs(client, *slot));
        // Use the external event's ID as the request ID, because it is unique within the run.
        let id = sim.intervene(Slot::OUTSIDE, intervention::EXTERNAL_REQUEST).0;
        self.deadline = sim.now() + TIMEOUT;
        self.sent = reachable.or(alive.first().copied()).map(|server| (server, id));
        let Some(server) = reachable else { return };
        let PreparedWrite { route, write, caller: (user, login), fingerprint, .. } = &self.prepared;
        let request = ApiRequest {
            id,
            user: user.clone(),
            login: login.clone(),
            call,
            spelled: verb_override,
        };
        let includes_status = matches!(route.resource.kind, Kind::Custom(_))
            && !route.resource.subresources.contains(&"status");
        let (dry_run, fingerprint) = (write.dry_run, *fingerprint);
        let write = ExternalWrite { request, updated, includes_status, dry_run, fingerprint };
        sim.inject_because(self.cause, server, ApiServerIn::External(Arc::new(write)));
    }

    /// Returns the result once the write completes. Call this after every event, so that each API call of a
    /// collection request is sent at the same time in a replay as in the original run.
    pub(crate) fn poll(&mut self, sim: &mut Sim<Cluster>) -> Option<CompletedWrite> {
        if self.calls.is_empty() {
            let deleted = std::mem::take(&mut self.deleted);
            return Some(self.complete(sim, RestWriteOutcome::Collection(deleted)));
        }
        let Some((server, id)) = self.sent.filter(|(server, _)| is_alive(sim, *server)) else {
            return Some(CompletedWrite::connection_refused());
        };
        let Some(ExternalResult { result, warnings, is_stored }) =
            sim.world_mut().take_external_result(server, id)
        else {
            let message = "Timeout: request did not complete within the allotted timeout";
            let timeout = || RestWriteOutcome::Failure(Status::new(StatusReason::Timeout, message));
            return (sim.now() >= self.deadline).then(|| self.complete(sim, timeout()));
        };
        self.has_stored |= is_stored;
        self.prepared.write.warnings.extend(warnings.iter().map(Str::to_string));
        let WriteCall { call, verb_override, .. } = self.calls.pop_front()?;
        let is_collection = verb_override.is_some_and(|(verb, _)| verb == "deletecollection");
        match result {
            Ok(ApiOk::Object(object)) if is_collection => self.deleted.push(object),
            Err(status) if is_collection && status.reason == StatusReason::NotFound => {}
            Ok(ok) => {
                let is_dry_run = self.prepared.write.dry_run;
                return Some(self.complete(
                    sim,
                    RestWriteOutcome::from_result(sim.world(), &call, ok, is_dry_run),
                ));
            }
            Err(mut status) => {
                if status.reason == StatusReason::AlreadyExists
                    && let Some(stored) = sim.world().find(call.kind(), &call.key())
                    && stored.meta().is_terminating()
                {
                    status.message = format!("object is being deleted: {}", status.message).into();
                }
                return Some(self.complete(sim, RestWriteOutcome::Failure(status)));
            }
        }
        self.send_next_call(sim);
        self.poll(sim)
    }

    fn complete(&self, sim: &Sim<Cluster>, outcome: RestWriteOutcome) -> CompletedWrite {
        let PreparedWrite { route, write, generation, derived, .. } = &self.prepared;
        let outcome = match derived {
            Some(served) => managed_endpoints::client_outcome(served, outcome),
            None => outcome,
        };
        let mut warnings = write.warnings.clone();
        if let RestWriteOutcome::Created(object) | RestWriteOutcome::Updated(object) = &outcome
            && route.subresource.is_empty()
        {
            warnings.extend(prova_apimachinery::pod_warnings::find(object, *generation));
        }
        let should_store = !write.dry_run && !matches!(outcome, RestWriteOutcome::Token(_));
        let is_stored = should_store.then_some(self.has_stored);
        CompletedWrite::new(route.clone(), outcome, warnings, sim.now(), is_stored)
    }
}
