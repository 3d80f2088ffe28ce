//! The subresource `log`: its options, the choice of a container's run, and `follow`.

use std::sync::Arc;

use prova_engine::api::Pod;
use prova_engine::api::pod_status::ContainerState;
use prova_engine::kernel::{SimTime, Span};
use prova_engine::wire::cri::{ContainerId, RunState};
use prova_protocol::message::Response;
use prova_protocol::time;

use super::command_inputs::{Inputs, unix_seconds};
use super::container::{self, Unreachable};
use super::log_lines::{Line, Log};
use crate::resource_routing::Query;
use crate::{Chunk, Env, Handled, Source, Stream, status_responses};

/// The most lines in one response or chunk.
const LINES_MAX: usize = 50_000;

/// How lines are written.
#[derive(Clone, Debug)]
struct Format {
    /// Older lines are left out: Unix seconds and nanoseconds, as clients see them.
    since: Option<(i64, u32)>,
    timestamps: bool,
    /// What is left of `limitBytes`.
    bytes_left: usize,
}

/// A log that is followed.
#[derive(Clone, Debug)]
pub(crate) struct Follow {
    pod: Arc<Pod>,
    run: ContainerId,
    format: Format,
    /// What there was when the request came.
    backlog: Option<Chunk>,
    /// Every line up to this moment has been sent.
    sent_until: SimTime,
    next: Option<SimTime>,
}

pub(super) fn handle(env: Env<'_>, pod: &Arc<Pod>, query: &Query) -> Result<Handled, Response> {
    let (mut format, tail) = options(env, query)?;
    let (index, name) = container::named(pod, query)?;
    if pod.spec.node_name.is_empty() {
        return Ok(Handled::Response(status_responses::text(200, "")));
    }
    let endpoint = container::kubelet_endpoint(env, pod)?;
    let runtime = container::connect(env, pod).map_err(|why| {
        let (meta, why) = (&pod.metadata, why.dial_error(&endpoint));
        let url =
            format!("https://{endpoint}/containerLogs/{}/{}/{name}", meta.namespace, meta.name);
        container::backend_error(&format!("Get {url:?}: {why}"))
    })?;
    let (attempt, id) = attempt(pod, name, query.flag("previous") == Some(true))?;
    let runs = container::runs(runtime, pod, index).into_iter();
    let mut runs = runs.filter(|run| i64::from(run.attempt) <= attempt && runtime.daemon_up());
    let Some(inputs) = runs.find_map(|run| Inputs::of(env, pod, run)) else {
        let message = format!("unable to retrieve container logs for {id}");
        return Ok(Handled::Response(status_responses::text(200, message)));
    };
    let Log { mut lines, closing, next, .. } = Log::of(env, &inputs);
    let has_ended = !closing.is_empty();
    lines.extend(closing);
    let bytes = format.write(env, &lines, tail);
    let head = status_responses::text(200, "");
    if query.flag("follow") != Some(true) {
        return Ok(Handled::Response(Response { body: bytes, ..head }));
    }
    let backlog = Some(Chunk { bytes, is_last: has_ended || format.bytes_left == 0 });
    let (run, sent_until) = (inputs.run.id, env.sim.now());
    let follow = Follow { pod: pod.clone(), run, format, backlog, sent_until, next };
    Ok(Handled::Stream(head, Stream(Source::Log(Box::new(follow)))))
}

/// The format, and `tailLines`.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodLogOptions`.
fn options(env: Env<'_>, query: &Query) -> Result<(Format, usize), Response> {
    let invalid = |reason: &str, field: &str, message: &str| {
        status_responses::invalid(
            "PodLogOptions",
            &[status_responses::cause(reason, field, message)],
        )
    };
    let number = |name: &str, least: i64| -> Result<Option<u64>, Response> {
        let Some(text) = query.get(name).filter(|text| !text.is_empty()) else { return Ok(None) };
        let value = text.parse::<i64>().map_err(|_| {
            status_responses::bad_request(&format!(
                "strconv.ParseInt: parsing {text:?}: invalid syntax"
            ))
        })?;
        if value >= least {
            return Ok(Some(value.unsigned_abs()));
        }
        let bound = if least == 0 { "greater than or equal to 0" } else { "greater than 0" };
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
            Some(moment(env, env.sim.now().saturating_sub(span)))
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
    Ok((Format { since, timestamps: query.flag("timestamps") == Some(true), bytes_left }, tail))
}

/// The restart count of the run whose log is wanted, and the container's ID.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `validateContainerLogStatus`.
fn attempt<'p>(pod: &'p Pod, name: &str, previous: bool) -> Result<(i64, &'p str), Response> {
    let refuse = |before: &str, after: &str| {
        let pod = pod.metadata.name.as_str();
        status_responses::bad_request(&format!("{before}container {name:?} in pod {pod:?} {after}"))
    };
    let mut all =
        pod.status.container_statuses.iter().chain(pod.status.init_container_statuses.iter());
    let own = all.find(|own| own.name == name).ok_or_else(|| refuse("", "is not available"))?;
    let (restarts, id) = (i64::from(own.restart_count), own.container_id.as_str());
    let has_started = own.state.running.is_some() || own.state.terminated.is_some();
    // While it waits for a restart, its last run is both the current and the previous one.
    let last = has_log(&own.last_state).then_some((restarts - i64::from(has_started), id));
    if previous {
        return last.ok_or_else(|| refuse("previous terminated ", "not found"));
    }
    if own.state.running.is_some() || has_log(&own.state) {
        return Ok((restarts, id));
    }
    if has_started || own.last_state.terminated.is_some() {
        return last.ok_or_else(|| refuse("", "is terminated"));
    }
    match own.state.waiting.as_ref().map(|waiting| waiting.reason.as_str()) {
        Some("ErrImagePull") => Err(refuse("", "is waiting to start: image can't be pulled")),
        Some("ImagePullBackOff") => {
            Err(refuse("", "is waiting to start: trying and failing to pull image"))
        }
        Some(reason) => Err(refuse("", &format!("is waiting to start: {reason}"))),
        None => Err(refuse("", "is waiting to start - no logs yet")),
    }
}

/// Whether a state is the end of a run that the kubelet saw; only such a state has a container ID.
fn has_log(state: &ContainerState) -> bool {
    state.terminated.as_ref().is_some_and(|end| end.reason != "ContainerStatusUnknown")
}

/// A moment as clients see it: Unix seconds and nanoseconds.
fn moment(env: Env<'_>, at: SimTime) -> (i64, u32) {
    (unix_seconds(env, at), u32::try_from(at.as_nanos() % 1_000_000_000).unwrap_or(0))
}

impl Format {
    /// The last `tail` of these lines.
    fn write(&mut self, env: Env<'_>, lines: &[Line], tail: usize) -> Vec<u8> {
        let mut bytes = Vec::new();
        for (at, text) in lines.iter().skip(lines.len().saturating_sub(tail.min(LINES_MAX))) {
            let (seconds, nanos) = moment(env, *at);
            if self.since.is_some_and(|since| (seconds, nanos) < since) {
                continue;
            }
            if self.timestamps {
                let whole = time::format(seconds, None);
                bytes.extend(format!("{}.{nanos:09}Z ", whole.trim_end_matches('Z')).bytes());
            }
            bytes.extend(text.bytes());
        }
        bytes.truncate(self.bytes_left);
        self.bytes_left -= bytes.len();
        bytes
    }
}

impl Follow {
    /// The lines since the last call. The stream ends with the container, or with its kubelet.
    pub(crate) fn poll(&mut self, env: Env<'_>) -> Chunk {
        if let Some(backlog) = self.backlog.take().filter(|own| *own != Chunk::default()) {
            return backlog;
        }
        let end = Chunk { bytes: Vec::new(), is_last: true };
        let runs = match container::connect(env, &self.pod) {
            Ok(runtime) => runtime.runs_of(&self.pod),
            Err(Unreachable::TimedOut) => return Chunk::default(),
            Err(Unreachable::MachineDown | Unreachable::KubeletDown) => return end,
        };
        let Some(run) = runs.into_iter().find(|run| run.id == self.run) else { return end };
        let has_ended = matches!(run.state, RunState::Exited { .. });
        if !has_ended && self.next.is_none_or(|next| env.sim.now() < next) {
            return Chunk::default();
        }
        let Some(inputs) = Inputs::of(env, &self.pod, run) else { return end };
        let Log { mut lines, closing, next, .. } = Log::of(env, &inputs);
        lines.retain(|(at, _)| *at > self.sent_until);
        lines.extend(closing);
        (self.sent_until, self.next) = (env.sim.now(), next);
        let bytes = self.format.write(env, &lines, usize::MAX);
        Chunk { bytes, is_last: has_ended || self.format.bytes_left == 0 }
    }
}
