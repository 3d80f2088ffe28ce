//! The `log` subresource: options, container instance selection and streaming.

use std::sync::Arc;

use prova_api::Pod;
use prova_api::pod_status::ContainerState;
use prova_apimachinery::message::Response;
use prova_apimachinery::time;
use prova_kernel::{SimTime, Span};
use prova_node::runtime::{LogCursor, LogLine};
use prova_wire::cri::{ContainerId, RunState};

use super::container::{self, KubeletUnreachableReason};
use crate::auth::service_account_jwt::unix_seconds;
use crate::resource_routing::QueryParams;
use crate::{
    RequestOutcome, ResponseStream, RestContext, StreamChunk, StreamSource, status_responses,
};

#[derive(Clone, Debug)]
struct LogFormat {
    /// Lines before this time (Unix seconds and nanoseconds) are omitted.
    since: Option<(i64, u32)>,
    timestamps: bool,
    /// The remaining `limitBytes` budget.
    bytes_left: usize,
}

/// The state of a `follow=true` log stream.
#[derive(Clone, Debug)]
pub(crate) struct LogFollower {
    pod: Arc<Pod>,
    run: ContainerId,
    format: LogFormat,
    /// The log contents at the time of the request.
    backlog: Option<StreamChunk>,
    cursor: LogCursor,
}

pub(super) fn handle_log_request(
    env: RestContext<'_>,
    pod: &Arc<Pod>,
    query: &QueryParams,
) -> Result<RequestOutcome, Response> {
    let (mut format, tail) = parse_options(env, query)?;
    let (index, name) = container::select_container(pod, query)?;
    if pod.spec.node_name.is_empty() {
        return Ok(RequestOutcome::Response(status_responses::text_response(200, "")));
    }
    let endpoint = container::kubelet_endpoint(env, pod)?;
    let runtime = container::connect_to_kubelet(env, pod).map_err(|reason| {
        let (meta, reason) = (&pod.metadata, reason.dial_error(&endpoint));
        let url =
            format!("https://{endpoint}/containerLogs/{}/{}/{name}", meta.namespace, meta.name);
        container::backend_error(&format!("Get {url:?}: {reason}"))
    })?;
    let (attempt, id) = select_attempt(pod, name, query.flag("previous") == Some(true))?;
    let runs = container::container_runs(runtime, pod, index).into_iter();
    let mut runs = runs.filter(|run| i64::from(run.attempt) <= attempt && runtime.daemon_up());
    let mut cursor = LogCursor::default();
    let Some((run, lines)) =
        runs.find_map(|run| Some((run, runtime.read_log(env.sim.now(), run.id, &mut cursor)?)))
    else {
        let saved = runtime.log_before_reboot(pod.metadata.uid, index, attempt);
        let response = match saved.filter(|_| runtime.daemon_up()) {
            Some(lines) => {
                let body = format.format_tail_lines(env, lines, tail);
                Response { body, ..status_responses::text_response(200, "") }
            }
            None => {
                let message = format!("unable to retrieve container logs for {id}");
                status_responses::text_response(200, message)
            }
        };
        return Ok(RequestOutcome::Response(response));
    };
    let has_ended = matches!(run.state, RunState::Exited { .. });
    let bytes = format.format_tail_lines(env, &lines, tail);
    let head = status_responses::text_response(200, "");
    if query.flag("follow") != Some(true) {
        return Ok(RequestOutcome::Response(Response { body: bytes, ..head }));
    }
    let backlog = Some(StreamChunk { bytes, is_last: has_ended || format.bytes_left == 0 });
    let follow = LogFollower { pod: pod.clone(), run: run.id, format, backlog, cursor };
    Ok(RequestOutcome::Stream(head, ResponseStream(StreamSource::Log(Box::new(follow)))))
}

/// Returns the log format and `tailLines`.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodLogOptions`.
fn parse_options(
    env: RestContext<'_>,
    query: &QueryParams,
) -> Result<(LogFormat, usize), Response> {
    let invalid = |reason: &str, field: &str, message: &str| {
        status_responses::invalid_object_response(
            "PodLogOptions",
            &[status_responses::build_status_cause(reason, field, message)],
        )
    };
    let number = |name: &str, min: i64| -> Result<Option<u64>, Response> {
        let Some(text) = query.get(name).filter(|text| !text.is_empty()) else { return Ok(None) };
        let value = text.parse::<i64>().map_err(|_| {
            status_responses::bad_request(&format!(
                "strconv.ParseInt: parsing {text:?}: invalid syntax"
            ))
        })?;
        if value >= min {
            return Ok(Some(value.unsigned_abs()));
        }
        let bound = if min == 0 { "greater than or equal to 0" } else { "greater than 0" };
        Err(invalid("FieldValueInvalid", name, &format!("Invalid value: {value}: must be {bound}")))
    };
    let size = |number: Option<u64>| {
        number.and_then(|number| usize::try_from(number).ok()).unwrap_or(usize::MAX)
    };
    let (tail, bytes_left) = (size(number("tailLines", 0)?), size(number("limitBytes", 1)?));
    let since = match (number("sinceSeconds", 1)?, query.get("sinceTime").unwrap_or_default()) {
        (None, "") => None,
        (Some(seconds), "") => {
            let span = Span::secs(1).saturating_mul(seconds);
            Some(to_unix_time(env, env.sim.now().saturating_sub(span)))
        }
        (None, text) => Some(time::parse(text).ok_or_else(|| {
            status_responses::bad_request(&format!("sinceTime {text:?} is not a time in RFC 3339"))
        })?),
        (Some(_), _) => {
            let message =
                "Forbidden: at most one of `sinceTime` or `sinceSeconds` may be specified";
            return Err(invalid("FieldValueForbidden", "", message));
        }
    };
    Ok((LogFormat { since, timestamps: query.flag("timestamps") == Some(true), bytes_left }, tail))
}

/// Returns the restart count and container ID of the container instance whose log was requested.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `validateContainerLogStatus`.
fn select_attempt<'p>(
    pod: &'p Pod,
    name: &str,
    previous: bool,
) -> Result<(i64, &'p str), Response> {
    let refuse = |before: &str, after: &str| {
        let pod = pod.metadata.name.as_str();
        status_responses::bad_request(&format!("{before}container {name:?} in pod {pod:?} {after}"))
    };
    let mut all =
        pod.status.container_statuses.iter().chain(pod.status.init_container_statuses.iter());
    let status =
        all.find(|status| status.name == name).ok_or_else(|| refuse("", "is not available"))?;
    let (restarts, id) = (i64::from(status.restart_count), status.container_id.as_str());
    let has_started = status.state.running.is_some() || status.state.terminated.is_some();
    // While a container is waiting to restart, its last instance provides both the current log and the
    // previous log.
    let last = has_log(&status.last_state).then_some((restarts - i64::from(has_started), id));
    if previous {
        return last.ok_or_else(|| refuse("previous terminated ", "not found"));
    }
    if status.state.running.is_some() || has_log(&status.state) {
        return Ok((restarts, id));
    }
    if has_started || status.last_state.terminated.is_some() {
        return last.ok_or_else(|| refuse("", "is terminated"));
    }
    match status.state.waiting.as_ref().map(|waiting| waiting.reason.as_str()) {
        Some("ErrImagePull") => Err(refuse("", "is waiting to start: image can't be pulled")),
        Some("ImagePullBackOff") => {
            Err(refuse("", "is waiting to start: trying and failing to pull image"))
        }
        Some(reason) => Err(refuse("", &format!("is waiting to start: {reason}"))),
        None => Err(refuse("", "is waiting to start - no logs yet")),
    }
}

/// Whether the kubelet observed this termination. Only then does the state have a container ID.
fn has_log(state: &ContainerState) -> bool {
    state.terminated.as_ref().is_some_and(|end| end.reason != "ContainerStatusUnknown")
}

/// Converts virtual time to the Unix seconds and nanoseconds that clients see.
fn to_unix_time(env: RestContext<'_>, at: SimTime) -> (i64, u32) {
    (unix_seconds(at, env.time_offset), u32::try_from(at.as_nanos() % 1_000_000_000).unwrap_or(0))
}

impl LogFormat {
    /// Formats the last `tail` lines.
    fn format_tail_lines(
        &mut self,
        env: RestContext<'_>,
        lines: &[LogLine],
        tail: usize,
    ) -> Vec<u8> {
        let mut bytes = Vec::new();
        for (at, text) in lines.iter().skip(lines.len().saturating_sub(tail)) {
            let (seconds, nanos) = to_unix_time(env, *at);
            if self.since.is_some_and(|since| (seconds, nanos) < since) {
                continue;
            }
            if self.timestamps {
                let timestamp = time::format(seconds, None);
                bytes.extend(format!("{}.{nanos:09}Z ", timestamp.trim_end_matches('Z')).bytes());
            }
            bytes.extend(text);
        }
        bytes.truncate(self.bytes_left);
        self.bytes_left -= bytes.len();
        bytes
    }
}

impl LogFollower {
    /// Returns the lines since the last call. The stream ends when the container or its kubelet stops.
    pub(crate) fn poll(&mut self, env: RestContext<'_>) -> StreamChunk {
        if let Some(backlog) = self.backlog.take().filter(|chunk| *chunk != StreamChunk::default())
        {
            return backlog;
        }
        let end = StreamChunk { bytes: Vec::new(), is_last: true };
        let runtime = match container::connect_to_kubelet(env, &self.pod) {
            Ok(runtime) => runtime,
            Err(KubeletUnreachableReason::TimedOut) => return StreamChunk::default(),
            Err(KubeletUnreachableReason::MachineDown | KubeletUnreachableReason::KubeletDown) => {
                return end;
            }
        };
        let runs = runtime.container_runs(&self.pod);
        let Some(run) = runs.into_iter().find(|run| run.id == self.run) else { return end };
        let has_ended = matches!(run.state, RunState::Exited { .. });
        let Some(lines) = runtime.read_log(env.sim.now(), self.run, &mut self.cursor) else {
            return end;
        };
        let bytes = self.format.format_tail_lines(env, &lines, usize::MAX);
        StreamChunk { bytes, is_last: has_ended || self.format.bytes_left == 0 }
    }
}
