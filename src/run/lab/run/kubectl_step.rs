//! A `kubectl("…")` step in progress: the built-in kubectl as a client inside the run.

use prova_kubectl::{Invocation, IoReply, IoRequest};
use prova_protocol::message::Request;
use prova_rest::{CompletedWrite, Handled, InFlight, ResponseStream};
use serde_json::Value;

use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{Object, ObjectKey, Str};
use crate::kernel::{EventId, OrderedSet, SimTime, Span};
use crate::lab::kubectl_session::{REQUEST_TIMEOUT, timed_out, unix_nanos};
use crate::scenario::steps::kubectl::RunKubectl;
use crate::wire::Note;

use super::Run;
use super::scheduled_actions::Due;

/// How much of a command's output is kept, in bytes; `get --watch` never stops printing.
const OUTPUT_MAX: usize = 1 << 20;

/// How often a request that hangs is tried again.
const RETRY_PERIOD: Span = Span::secs(1);

#[derive(Clone, Debug)]
pub(super) struct KubectlStep {
    text: Str,
    cause: EventId,
    invocation: Invocation,
    /// The documents of its manifest.
    documents: Vec<Value>,
    waits_for: Wait,
    stream: Option<ResponseStream>,
    /// The pod that the write in flight evicts.
    evicts: Option<ObjectKey>,
    /// The pods whose eviction was refused; each is noted once.
    refused: OrderedSet<ObjectKey>,
    stdout: String,
    stderr: String,
}

#[derive(Clone, Debug)]
enum Wait {
    Nothing(IoReply),
    Time(SimTime),
    Write(InFlight),
    /// The open stream's next data, until a time.
    Data(Option<SimTime>),
    /// A request that hangs: when it is tried next, and when the client gives up.
    Retry {
        request: Request,
        next: SimTime,
        deadline: SimTime,
    },
}

impl KubectlStep {
    /// Errors: kubectl's usage error.
    pub(super) fn new(
        step: &RunKubectl,
        manifest: &[Object],
        (text, cause): (Str, EventId),
    ) -> Result<KubectlStep, String> {
        let names_namespace =
            |word: &str| word.starts_with("-n") || word.starts_with("--namespace");
        let has_namespace_flag = step.command.value.split_whitespace().any(names_namespace);
        Ok(KubectlStep {
            text,
            cause,
            invocation: step.invocation()?,
            documents: manifest.iter().map(|it| as_written(it, has_namespace_flag)).collect(),
            waits_for: Wait::Nothing(IoReply::Start),
            stream: None,
            evicts: None,
            refused: OrderedSet::new(),
            stdout: String::new(),
            stderr: String::new(),
        })
    }

    pub(super) const fn text(&self) -> &Str {
        &self.text
    }

    /// Goes on until it has to wait. At its end it returns what it printed: the standard output, or
    /// after a failure both streams.
    pub(super) fn advance(&mut self, run: &mut Run) -> Option<Result<Str, Str>> {
        loop {
            let answer = self.answer(run)?;
            let step = self.invocation.resume(unix_nanos(run.now()), answer);
            if self.stdout.len() + self.stderr.len() < OUTPUT_MAX {
                self.stdout.push_str(&step.stdout);
                self.stderr.push_str(&step.stderr);
            }
            self.waits_for = match step.need {
                IoRequest::Exit(0) => return Some(Ok(self.stdout.trim_end().into())),
                IoRequest::Exit(_) => {
                    return Some(Err(format!("{}{}", self.stdout, self.stderr).trim_end().into()));
                }
                IoRequest::Send(request) | IoRequest::Open(request) => {
                    self.send(run, request, run.now() + REQUEST_TIMEOUT)
                }
                IoRequest::Sleep { millis } => Wait::Time(wake(run, Span::millis(millis))),
                IoRequest::Read { timeout_millis } => {
                    Wait::Data(timeout_millis.map(|millis| wake(run, Span::millis(millis))))
                }
                IoRequest::Manifests(file) => {
                    let documents = self.documents.iter().map(|it| (file.clone(), it.clone()));
                    Wait::Nothing(IoReply::Documents(documents.collect()))
                }
                IoRequest::File(_) | IoRequest::Edit(_) => Wait::Nothing(IoReply::Failed(
                    "a step has no input but its manifest".to_owned(),
                )),
            };
        }
    }

    fn answer(&mut self, run: &mut Run) -> Option<IoReply> {
        let now = run.now();
        match &mut self.waits_for {
            Wait::Nothing(answer) => Some(std::mem::replace(answer, IoReply::Start)),
            Wait::Time(until) => (now >= *until).then_some(IoReply::Slept),
            Wait::Write(write) => {
                let answer = write.poll(&mut run.sim)?;
                if let Some(pod) = self.evicts.take()
                    && let Some(why) = budget_refusal(&answer)
                    && self.refused.insert(pod.clone())
                {
                    run.sim.note(self.cause, Note::EvictionRefused { pod, why });
                }
                Some(response(&answer))
            }
            Wait::Data(until) => {
                let Some(stream) = &mut self.stream else { return Some(IoReply::End) };
                let chunk = stream.poll(run.rest_env(0));
                if chunk.is_last {
                    self.stream = None;
                }
                match (chunk.bytes.is_empty(), chunk.is_last) {
                    (false, _) => Some(IoReply::Data(chunk.bytes)),
                    (true, true) => Some(IoReply::End),
                    (true, false) => until.filter(|until| now >= *until).map(|_| IoReply::TimedOut),
                }
            }
            Wait::Retry { next, .. } if now < *next => None,
            Wait::Retry { deadline, .. } if now >= *deadline => {
                Some(IoReply::Response(timed_out()))
            }
            Wait::Retry { request, deadline, .. } => {
                let (request, deadline) = (std::mem::take(request), *deadline);
                self.waits_for = self.send(run, request, deadline);
                self.answer(run)
            }
        }
    }

    fn send(&mut self, run: &mut Run, request: Request, deadline: SimTime) -> Wait {
        match prova_rest::handle(run.rest_env(0), &request) {
            Handled::Response(response) => Wait::Nothing(IoReply::Response(response)),
            Handled::Refused => Wait::Nothing(IoReply::Refused),
            Handled::Hangs => Wait::Retry { request, next: wake(run, RETRY_PERIOD), deadline },
            Handled::ResponseStream(head, stream) => {
                self.stream = Some(stream);
                Wait::Nothing(IoReply::Response(head))
            }
            Handled::Write(write) => match run.submit(&write, self.cause) {
                Ok(in_flight) => {
                    self.evicts = evicted_by(&write);
                    Wait::Write(in_flight)
                }
                Err(answer) => Wait::Nothing(response(&answer)),
            },
        }
    }
}

/// The pod of a request to the subresource `eviction`.
fn evicted_by(request: &Request) -> Option<ObjectKey> {
    let path = request.target.split('?').next()?.strip_suffix("/eviction")?;
    let (namespace, name) = path.strip_prefix("/api/v1/namespaces/")?.split_once("/pods/")?;
    Some(ObjectKey::new(namespace, name))
}

/// Why a disruption budget refused an eviction.
fn budget_refusal(answer: &CompletedWrite) -> Option<Str> {
    let response = answer.response(0).filter(|response| response.status == 429)?;
    let status: Value = serde_json::from_slice(&response.body).ok()?;
    let cause = status["details"]["causes"][0]["message"].as_str();
    cause.or(status["message"].as_str()).map(Str::from)
}

fn response(answer: &CompletedWrite) -> IoReply {
    answer.response(0).map_or(IoReply::Refused, IoReply::Response)
}

/// Makes sure that the run takes a step after `span`, and returns that time.
fn wake(run: &mut Run, span: Span) -> SimTime {
    let at = run.now() + span;
    run.put(at, Due::Wake);
    at
}

/// An object of a checked manifest as it was written. The reader has put it into `default` if it
/// named no namespace, which would contradict `--namespace`.
fn as_written(object: &Object, has_namespace_flag: bool) -> Value {
    let written = object.meta().annotations.get(&ANNOTATION_LAST_APPLIED);
    let written = written.and_then(|text| serde_json::from_str(text).ok());
    let mut json: Value = written.unwrap_or_else(|| object.to_json());
    if let Some(metadata) = json.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.retain(|name, value| match name.as_str() {
            "namespace" => !(has_namespace_flag && value == "default"),
            "annotations" => value.as_object().is_none_or(|all| !all.is_empty()),
            _ => true,
        });
    }
    json
}
