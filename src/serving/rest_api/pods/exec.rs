//! The requests of the subresources `exec` and `attach`: starting a session, sending input, reading output.
//!
//! A command is journaled like a write if it writes a file, sends a signal, sleeps, waits for input, runs `kubectl`,
//! calls the API, or causes a server to log a request. In a saved session, `POST …/exec?command=…` starts it, and
//! `POST …/exec?session=N` sends it `stdin` or `stdinBase64`, `eof`, `interrupt` or `hangUp` in a JSON body. `N` is
//! derived from the time and the content of the request that started it.
//!
//! Source: kubernetes/kubernetes:pkg/registry/core/pod/rest/subresources.go.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_api::Pod;
use prova_apimachinery::message::{JSON, Request, Response};
use prova_kernel::fnv;
use prova_node::runtime::Runtime;
use prova_shell::Stdin;
use prova_wire::cri::RunState;
use prova_wire::process_messages::{ProcessMessage, SessionId};
use serde_json::Value;

use super::container;
use super::session_call::SessionCall;
use super::session_output::SessionFollower;
use crate::request_info::RequestInfo;
use crate::status_responses::{self, bad_request};
use crate::{RequestOutcome, ResponseStream, RestContext, StreamSource, auth, resource_routing};

/// The number of low bits of a runtime's session ID that identify the pod and subresource for which the
/// session was authorized.
const SCOPE_BITS: u32 = 18;

pub(crate) fn is_session_request(target: &RequestInfo) -> bool {
    target.group.is_empty()
        && target.plural == "pods"
        && matches!(target.subresource.as_str(), "exec" | "attach")
}

/// Responds immediately to a request that has no side effects. Any other request is returned to the caller to
/// be journaled.
pub(crate) fn handle_session_request(
    env: RestContext<'_>,
    target: &RequestInfo,
    request: &Request,
) -> Result<RequestOutcome, Response> {
    let (pod, call) = parse_call(env, target, request)?;
    let is_start = target.query.get("session").is_none();
    if !is_start && request.method == "GET" {
        let head = Response { status: 200, content_type: JSON.to_owned(), ..Response::default() };
        let follower = Box::new(SessionFollower::new(pod, call.id));
        return Ok(RequestOutcome::Stream(head, ResponseStream(StreamSource::Session(follower))));
    }
    let answer =
        if is_start { call.try_without_changes(env.sim) } else { call.answer_if_idle(env.sim) };
    if let Some(response) = answer {
        return Ok(RequestOutcome::Response(response));
    }
    if target.query.get("dryRun").is_some() {
        return Ok(RequestOutcome::Response(Response::json(200, &serde_json::json!({}))));
    }
    Ok(RequestOutcome::Write(Request {
        content_type: JSON.to_owned(),
        body: request.body.clone(),
        caller: request.caller.clone(),
        ..Request::new("POST", request.target.as_str())
    }))
}

/// Translates a journaled request. It is authorized again, because a scenario's author may have written it.
pub(crate) fn prepare_session_call(
    env: RestContext<'_>,
    target: &RequestInfo,
    request: &Request,
) -> Result<SessionCall, Response> {
    Ok(parse_call(env, target, request)?.1)
}

/// Authorizes a request and translates it.
fn parse_call(
    env: RestContext<'_>,
    target: &RequestInfo,
    request: &Request,
) -> Result<(Arc<Pod>, SessionCall), Response> {
    let user = auth::authenticate(env, &request.caller)?;
    auth::authorize(env, &user, &target.access_attributes())?;
    let pod = super::find_pod(env, &resource_routing::resolve_target(env, target)?)?;
    let runtime = container::dial_backend(env, &pod)?;
    let scope =
        fnv::hash_64(&format!("{}/{}/{}", target.namespace, target.name, target.subresource));
    let id = |number: u64| SessionId(number << SCOPE_BITS | scope & ((1 << SCOPE_BITS) - 1));
    let exists = |number: &u64| runtime.session(id(*number)).is_some();
    let mut messages = Vec::new();
    let number = if let Some(text) = target.query.get("session") {
        text.parse()
            .ok()
            .filter(exists)
            .ok_or_else(|| status_responses::not_found("sessions", text))?
    } else {
        // Saved steps refer to the session by this number, so it must depend only on the request and its
        // time. The hash distinguishes sessions that start at the same time.
        let hash =
            fnv::hash_64(&format!("{}{}", request.target, String::from_utf8_lossy(&request.body)));
        let first = env.sim.now().as_nanos() / 1_000_000 * 1_000 + hash % 1_000;
        let number = (first..u64::MAX).find(|number| !exists(number)).unwrap_or(first);
        messages.push(start_message(runtime, &pod, target, id(number), !request.body.is_empty())?);
        number
    };
    messages.extend(input_messages(id(number), &request.body).map_err(|reason| {
        bad_request(&format!(
            "{reason}: the body is a JSON object with the text stdin or stdinBase64, and the booleans eof, interrupt and hangUp"
        ))
    })?);
    let node = pod.spec.node_name.clone();
    Ok((pod, SessionCall { node, number, id: id(number), messages, sent_at: env.sim.now() }))
}

fn start_message(
    runtime: &Runtime,
    pod: &Pod,
    target: &RequestInfo,
    session: SessionId,
    has_input: bool,
) -> Result<ProcessMessage, Response> {
    let (query, is_exec) = (&target.query, target.subresource == "exec");
    let (index, name) = container::select_container(pod, query)?;
    let command: Vec<String> =
        query.get_all("command").filter(|_| is_exec).map(str::to_owned).collect();
    if is_exec && command.is_empty() {
        return Err(bad_request("you must specify at least one command for the container"));
    }
    let mut runs = container::container_runs(runtime, pod, index).into_iter();
    let run = runs.find(|run| matches!(run.state, RunState::Running { .. }) && runtime.daemon_up());
    let run =
        run.ok_or_else(|| container::backend_error(&format!("container not found ({name:?})")))?;
    let stdin = match (query.flag("stdin").unwrap_or(has_input), query.flag("tty") == Some(true)) {
        (false, _) => Stdin::Closed,
        (true, false) => Stdin::Open,
        (true, true) => Stdin::Terminal,
    };
    Ok(ProcessMessage::Start { session, container: run.id, command, stdin })
}

fn input_messages(session: SessionId, body: &[u8]) -> Result<Vec<ProcessMessage>, String> {
    if body.is_empty() {
        return Ok(Vec::new());
    }
    let fields: serde_json::Map<String, Value> =
        serde_json::from_slice(body).map_err(|error| error.to_string())?;
    let mut bytes = Vec::new();
    for (name, value) in &fields {
        match (name.as_str(), value.as_str()) {
            ("stdin", Some(text)) => bytes.extend(text.bytes()),
            ("stdinBase64", Some(text)) => {
                bytes.extend(STANDARD.decode(text).map_err(|error| format!("{name}: {error}"))?)
            }
            ("eof" | "interrupt" | "hangUp", _) if value.is_boolean() => {}
            _ => return Err(format!("invalid field {name:?}")),
        }
    }
    let is_set = |name: &str| fields.get(name).is_some_and(|value| *value == true);
    let messages = [
        (!bytes.is_empty()).then_some(ProcessMessage::Input(session, bytes)),
        is_set("interrupt").then_some(ProcessMessage::Interrupt(session)),
        is_set("eof").then_some(ProcessMessage::CloseInput(session)),
        is_set("hangUp").then_some(ProcessMessage::HangUp(session)),
    ];
    Ok(messages.into_iter().flatten().collect())
}
