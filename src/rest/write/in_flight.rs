//! A write inside the simulation, from its submission until the API server answers.

use std::collections::VecDeque;
use std::sync::Arc;

use prova_engine::api::{Kind, Object, Str};
use prova_engine::cluster::{ActorRole, Cluster};
use prova_engine::kernel::{ActorState, Digest, EventId, Sim, SimTime, Slot, Span};
use prova_engine::wire::api::{ApiCall, ApiOk, ApiRequest, Status, StatusReason};
use prova_engine::wire::apiserver_messages::ApiServerIn;
use prova_engine::wire::credentials::Login;
use prova_engine::wire::external_writes::{ExternalResult, ExternalWrite};
use prova_protocol::message::{Request, Response};

use super::response::{Answered, Outcome};
use super::{Call, Write};
use crate::resource_routing::{self, Route};
use crate::{Env, auth};

/// How long a client waits for one call: a little longer than the API server's `request-timeout`.
const TIMEOUT: Span = Span::secs(65);

/// A write that is ready to be sent.
#[derive(Clone, Debug)]
pub struct Prepared {
    route: Arc<Route>,
    write: Write,
    caller: (Str, Option<Arc<Login>>),
    fingerprint: Digest,
}

/// A write that waits for the API server.
#[derive(Clone, Debug)]
pub struct InFlight {
    prepared: Prepared,
    /// The calls without a result; the first one is sent.
    calls: VecDeque<Call>,
    /// The intervention that its messages follow from.
    cause: EventId,
    /// The server that has the first call, and the call's number; none when no server is running.
    sent: Option<(Slot, u64)>,
    deadline: SimTime,
    /// The deleted members of a collection.
    deleted: Vec<Object>,
}

/// Translates a journaled request into API calls.
///
/// Errors: the answer to a request that is malformed, or whose resource is not served now.
pub fn prepare(env: Env<'_>, request: &Request) -> Result<Prepared, Answered> {
    let env = Env { time_offset: 0, ..env };
    if !env.sim.world().api_servers_by_health().iter().any(|(it, _)| is_alive(env.sim, *it)) {
        return Err(Answered::connection_refused());
    }
    let prepared = || -> Result<Prepared, Response> {
        let route = resource_routing::resolve(env, request)?;
        let caller = auth::credentials(env, &request.caller)?;
        let write = super::translate(env, &route, request)?;
        let mut fingerprint = Digest::default();
        fingerprint.fold_content(&(&request.method, &request.target, &caller.0));
        fingerprint.fold_str(&String::from_utf8_lossy(&request.body));
        Ok(Prepared { route: Arc::new(route), write, caller, fingerprint })
    };
    prepared().map_err(Answered::from)
}

fn is_alive(sim: &Sim<Cluster>, slot: Slot) -> bool {
    sim.state(slot) != ActorState::Crashed
}

impl Prepared {
    /// The object that is created or changed, or one with its kind and name.
    #[must_use]
    pub fn object(&self) -> Option<&Object> {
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
    pub fn submit(mut self, sim: &mut Sim<Cluster>, cause: EventId) -> InFlight {
        let calls = std::mem::take(&mut self.write.calls).into();
        let (deadline, deleted) = (sim.now(), Vec::new());
        let mut write = InFlight { prepared: self, calls, cause, sent: None, deadline, deleted };
        write.send(sim);
        write
    }
}

impl InFlight {
    fn send(&mut self, sim: &mut Sim<Cluster>) {
        let Some(Call { call, spelled, updated }) = self.calls.front().cloned() else { return };
        let client = sim.world().directory().slot(ActorRole::Kubectl);
        let servers = sim.world().api_servers_by_health().into_iter().map(|(slot, _)| slot);
        let alive: Vec<Slot> = servers.filter(|slot| is_alive(sim, *slot)).collect();
        let reachable = alive.iter().copied().find(|slot| !sim.links().severs(client, *slot));
        // The intervention's number is unique in the run.
        let id = sim.intervene(Slot::OUTSIDE, 31).0;
        self.deadline = sim.now() + TIMEOUT;
        self.sent = reachable.or(alive.first().copied()).map(|server| (server, id));
        let Some(server) = reachable else { return };
        let Prepared { route, write, caller: (user, login), fingerprint } = &self.prepared;
        let request = ApiRequest { id, user: user.clone(), login: login.clone(), call, spelled };
        let includes_status = matches!(route.resource.kind, Kind::Custom(_))
            && !route.resource.subresources.contains(&"status");
        let (dry_run, fingerprint) = (write.dry_run, *fingerprint);
        let write = ExternalWrite { request, updated, includes_status, dry_run, fingerprint };
        sim.inject_because(self.cause, server, ApiServerIn::External(Arc::new(write)));
    }

    /// The answer, once there is one. Call it after every event, so that a replay sends the next
    /// call of a collection at the same moment.
    pub fn poll(&mut self, sim: &mut Sim<Cluster>) -> Option<Answered> {
        if self.calls.is_empty() {
            let deleted = std::mem::take(&mut self.deleted);
            return Some(self.answer(sim, Outcome::Collection(deleted)));
        }
        let Some((server, id)) = self.sent.filter(|(server, _)| is_alive(sim, *server)) else {
            return Some(Answered::connection_refused());
        };
        let Some(ExternalResult { result, warnings }) =
            sim.world_mut().take_external_result(server, id)
        else {
            let message = "Timeout: request did not complete within the allotted timeout";
            let timeout = || Outcome::Failure(Status::new(StatusReason::Timeout, message));
            return (sim.now() >= self.deadline).then(|| self.answer(sim, timeout()));
        };
        self.prepared.write.warnings.extend(warnings.iter().map(Str::to_string));
        let Call { call, spelled, .. } = self.calls.pop_front()?;
        let is_of_collection = spelled.is_some_and(|(verb, _)| verb == "deletecollection");
        match result {
            Ok(ApiOk::Object(object)) if is_of_collection => self.deleted.push(object),
            Err(status) if is_of_collection && status.reason == StatusReason::NotFound => {}
            Ok(ok) => {
                let is_dry_run = self.prepared.write.dry_run;
                return Some(self.answer(sim, Outcome::of(sim.world(), &call, ok, is_dry_run)));
            }
            Err(status) => return Some(self.answer(sim, Outcome::Failure(status))),
        }
        self.send(sim);
        self.poll(sim)
    }

    fn answer(&self, sim: &Sim<Cluster>, outcome: Outcome) -> Answered {
        let Prepared { route, write, .. } = &self.prepared;
        Answered::new(route.clone(), outcome, write.warnings.clone(), sim.now())
    }
}
