//! Delivers one request of a session to a node's container runtime, either in the simulation or in a trial
//! run on a clone of it.

use prova_api::{Kind, Str};
use prova_apimachinery::message::{EXEC_RESULT, Response};
use prova_cluster::Cluster;
use prova_kernel::{EventId, NoopObserver, NoteDetailLevel, Sim, SimTime, Span};
use prova_node::runtime::{Runtime, Session};
use prova_wire::process_messages::{ProcessMessage, SessionId};
use serde_json::{Value, json};

use super::container::backend_error;
use super::session_output::{CONNECTION_LOST, whole_result};

/// The maximum simulated time that an `exec` or `attach` request waits for a network reply. Waiting lets a
/// command such as `curl` finish even if the clock is paused. The limit is short, because the client cannot
/// send more input, such as Ctrl-C, until it gets the response.
const MAX_REPLY_WAIT: Span = Span::secs(1);
/// The time limit for a trial run on a clone. It exceeds the TCP connection timeout of about two minutes.
const MAX_TRIAL_TIME: Span = Span::mins(5);
const MAX_TRIAL_EVENTS: usize = 100_000;

/// One request of an `exec` or `attach` session, as messages to the container runtime.
#[derive(Clone, Debug)]
pub(crate) struct SessionCall {
    pub(super) node: Str,
    /// The session number that the client uses.
    pub(super) number: u64,
    pub(super) id: SessionId,
    pub(super) messages: Vec<ProcessMessage>,
    pub(super) sent_at: SimTime,
}

impl SessionCall {
    fn session<'a>(&self, sim: &'a Sim<Cluster>) -> Option<&'a Session> {
        sim.world().runtime(&self.node)?.session(self.id)
    }

    pub(crate) fn submit(mut self, sim: &mut Sim<Cluster>, cause: EventId) -> SessionCall {
        if let Some(runtime) = sim.world().runtime_of(&self.node) {
            for message in self.messages.drain(..) {
                sim.inject_because(cause, runtime, message);
            }
        }
        self
    }

    /// The response to a submitted request, once the runtime has acted on it.
    pub(crate) fn poll(&self, sim: &Sim<Cluster>) -> Option<Response> {
        if sim.next_at().is_some_and(|next| next <= self.sent_at) {
            return None;
        }
        let Some(session) = self.session(sim) else { return Some(backend_error(CONNECTION_LOST)) };
        let is_settled = !session.awaits_reply || sim.now() >= self.sent_at + MAX_REPLY_WAIT;
        is_settled.then(|| respond(session, &json!({"session": self.number})))
    }

    /// Responds immediately if the request has no effect, because it has no input or the session has ended.
    pub(super) fn answer_if_idle(&self, sim: &Sim<Cluster>) -> Option<Response> {
        let session = self.session(sim)?;
        let is_idle = self.messages.is_empty() || session.exit_code.is_some();
        is_idle.then(|| respond(session, &json!({"session": self.number})))
    }

    /// Runs a new `exec` on a clone of the simulation. Returns its result if it ends without changing
    /// anything, sleeping or waiting for input.
    pub(super) fn try_without_changes(&self, original: &Sim<Cluster>) -> Option<Response> {
        let ProcessMessage::Start { container, command, .. } = self.messages.first()? else {
            return None;
        };
        if command.is_empty() {
            return None;
        }
        let mut sim = original.clone();
        sim.observe(NoteDetailLevel::Nothing);
        self.clone().submit(&mut sim, EventId::NONE);
        let slot = sim.world().runtime_of(&self.node)?;
        let mut revision = sim.world().external_programs_revision();
        for _ in 0..MAX_TRIAL_EVENTS {
            let next = sim.next_at().filter(|next| *next <= self.sent_at + MAX_TRIAL_TIME)?;
            sim.run_until(next, &mut NoopObserver);
            let (cluster, session) = (sim.world(), self.session(&sim)?);
            // Abandon the trial run if the command runs kubectl or calls the API. A higher layer handles
            // those requests, and it has no access to the clone.
            let runs_kubectl =
                std::mem::replace(&mut revision, cluster.external_programs_revision()) != revision
                    && cluster
                        .external_programs()
                        .iter()
                        .any(|(node, program)| *node == slot && program.id.container == *container);
            if session.has_changed || runs_kubectl || cluster.has_api_requests() {
                return None;
            }
            if !session.awaits_reply {
                let is_unlogged = || logged_requests(cluster) == logged_requests(original.world());
                return (session.exit_code.is_some() && is_unlogged())
                    .then(|| respond(session, &whole_result(session)));
            }
        }
        None
    }
}

/// The number of requests that servers have written to their logs.
fn logged_requests(cluster: &Cluster) -> u64 {
    let nodes = cluster.stored(Kind::Node).into_iter();
    nodes.filter_map(|node| cluster.runtime(&node.meta().name).map(Runtime::logged_requests)).sum()
}

/// Source: kubernetes/kubelet:pkg/cri/streaming/remotecommand/exec.go `ServeExec`.
fn respond(session: &Session, result: &Value) -> Response {
    let Some(error) = &session.start_error else {
        return Response { content_type: EXEC_RESULT.to_owned(), ..Response::json(200, result) };
    };
    let message = format!("Internal error occurred: error executing command in container: {error}");
    Response::failure(500, "InternalError", &message)
}
