//! One command line of the built-in kubectl, as a client of a timeline.

use std::collections::VecDeque;

use prova_kubectl::{Invocation, IoReply, IoRequest};
use prova_protocol::message::{Request, Response};

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::kernel::{SimTime, Span};

use super::api_clients::{Clients, Output};
use super::timeline::Timeline;

/// How long a request may hang. Source: kubernetes/apiserver:pkg/server/config.go `RequestTimeout`.
pub(super) const REQUEST_TIMEOUT: Span = Span::secs(60);

/// What a command needs from its front end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KubectlProgress {
    /// Virtual time must pass.
    Waits,
    /// The manifests in a file or folder; `-` is the standard input.
    NeedsManifests(String),
    /// The contents of a file.
    NeedsFile(String),
    /// This text, after the user has edited it.
    NeedsEdit(String),
    /// Nothing more: it ended with this exit code.
    Exited(i32),
}

/// A running command. Its reads change nothing, and its writes are journaled as `request` steps.
#[derive(Debug)]
pub struct KubectlSession {
    invocation: Invocation,
    clients: Clients,
    state: State,
    /// The number of the last request, and of the open stream.
    last_request: u64,
    stream: Option<u64>,
    stream_data: VecDeque<IoReply>,
    stdout: String,
    stderr: String,
}

#[derive(Debug)]
enum State {
    Ready(IoReply),
    /// It waits for the response to the last request, until a time.
    Sent(SimTime),
    /// It waits for the open stream, until a time.
    Reading(Option<SimTime>),
    Sleeping(SimTime),
    Blocked(KubectlProgress),
}

impl KubectlSession {
    /// A command with these arguments.
    ///
    /// Errors: kubectl's usage error.
    pub fn new(args: &[String]) -> Result<KubectlSession, String> {
        Ok(KubectlSession {
            invocation: Invocation::new(args)?,
            clients: Clients::default(),
            state: State::Ready(IoReply::Start),
            last_request: 0,
            stream: None,
            stream_data: VecDeque::new(),
            stdout: String::new(),
            stderr: String::new(),
        })
    }

    /// Goes on as far as it can. Only writes advance the clock.
    pub fn poll(&mut self, timeline: &mut Timeline) -> KubectlProgress {
        loop {
            if let State::Blocked(progress) = &self.state {
                return progress.clone();
            }
            let Some(answer) = self.answer(timeline) else { return KubectlProgress::Waits };
            let now = timeline.run().now();
            let step = self.invocation.resume(unix_nanos(now), answer);
            self.stdout.push_str(&step.stdout);
            self.stderr.push_str(&step.stderr);
            self.state = match step.need {
                IoRequest::Send(request) => self.send(request, now),
                IoRequest::Open(request) => {
                    self.stream.iter().for_each(|stream| self.clients.cancel(*stream));
                    self.stream = Some(self.last_request + 1);
                    self.stream_data.clear();
                    self.send(request, now)
                }
                IoRequest::Read { timeout_millis } => {
                    State::Reading(timeout_millis.map(|millis| now + Span::millis(millis)))
                }
                IoRequest::Sleep { millis } => State::Sleeping(now + Span::millis(millis)),
                IoRequest::Manifests(path) => State::Blocked(KubectlProgress::NeedsManifests(path)),
                IoRequest::File(path) => State::Blocked(KubectlProgress::NeedsFile(path)),
                IoRequest::Edit(text) => State::Blocked(KubectlProgress::NeedsEdit(text)),
                IoRequest::Exit(code) => State::Blocked(KubectlProgress::Exited(code)),
            };
        }
    }

    /// Hands over the files that the last poll asked for, each with its name, or why they cannot be read.
    pub fn provide(&mut self, files: Result<Vec<(String, Vec<u8>)>, String>) {
        let answer = match &self.state {
            State::Blocked(KubectlProgress::NeedsFile(_)) => files.map(|files| {
                IoReply::Bytes(files.into_iter().next().map(|(_, bytes)| bytes).unwrap_or_default())
            }),
            State::Blocked(KubectlProgress::NeedsManifests(_) | KubectlProgress::NeedsEdit(_)) => {
                files.and_then(documents)
            }
            State::Blocked(KubectlProgress::Waits | KubectlProgress::Exited(_))
            | State::Ready(_)
            | State::Sent(_)
            | State::Reading(_)
            | State::Sleeping(_) => return,
        };
        self.state = State::Ready(answer.unwrap_or_else(IoReply::Failed));
    }

    /// What it has printed since the last call: the standard output and the standard error.
    pub fn take_output(&mut self) -> (String, String) {
        (std::mem::take(&mut self.stdout), std::mem::take(&mut self.stderr))
    }

    /// The futures that its writes in the past have left.
    pub fn take_branches(&mut self) -> Vec<Timeline> {
        self.clients.take_branches()
    }

    fn send(&mut self, request: Request, now: SimTime) -> State {
        self.last_request += 1;
        self.clients.accept(self.last_request, request);
        State::Sent(now + REQUEST_TIMEOUT)
    }

    fn answer(&mut self, timeline: &mut Timeline) -> Option<IoReply> {
        for (_, output) in self.clients.poll(timeline, true) {
            match output {
                Output::Response(response) | Output::Head(response) => {
                    self.state = State::Ready(IoReply::Response(response));
                }
                Output::Refused => self.state = State::Ready(IoReply::Refused),
                Output::Data(bytes) => self.stream_data.push_back(IoReply::Data(bytes)),
                Output::End => self.stream_data.push_back(IoReply::End),
            }
        }
        let has_passed = |time: &SimTime| timeline.run().now() >= *time;
        match &mut self.state {
            State::Ready(answer) => Some(std::mem::replace(answer, IoReply::Start)),
            State::Sent(deadline) if has_passed(deadline) => {
                self.clients.cancel(self.last_request);
                Some(IoReply::Response(timed_out()))
            }
            State::Reading(until) => {
                let timeout = until.filter(has_passed).map(|_| IoReply::TimedOut);
                self.stream_data.pop_front().or(timeout)
            }
            State::Sleeping(until) => has_passed(until).then_some(IoReply::Slept),
            State::Sent(_) | State::Blocked(_) => None,
        }
    }
}

fn documents(files: Vec<(String, Vec<u8>)>) -> Result<IoReply, String> {
    let mut all = Vec::new();
    for (name, bytes) in files {
        let documents = prova_rest::documents(&name, bytes);
        let documents = documents.map_err(|why| format!("error parsing {name}: {why}"))?;
        all.extend(documents.into_iter().map(|document| (name.clone(), document)));
    }
    Ok(IoReply::Documents(all))
}

/// A virtual time as the timestamps of objects show it.
pub(super) fn unix_nanos(at: SimTime) -> i64 {
    i64::try_from((EPOCH_UNIX_SECS * 1_000_000_000).saturating_add(at.as_nanos()))
        .unwrap_or(i64::MAX)
}

/// Source: kubernetes/apiserver:pkg/server/filters/timeout.go.
pub(super) fn timed_out() -> Response {
    let message = "Timeout: request did not complete within the allotted timeout";
    Response::failure(504, "Timeout", message)
}
