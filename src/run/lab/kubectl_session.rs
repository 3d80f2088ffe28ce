//! Runs one built-in kubectl command against a timeline.

use std::collections::VecDeque;

use prova_kubectl::{Invocation, IoReply, IoRequest};
use prova_protocol::message::{Request, Response};

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::kernel::{SimTime, Span};

use super::api_clients::{ClientOutput, OpenClientRequests};
use super::timeline::Timeline;

/// The request timeout. Source: kubernetes/apiserver:pkg/server/config.go `RequestTimeout`.
pub(super) const REQUEST_TIMEOUT: Span = Span::secs(60);

/// The result of polling a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KubectlProgress {
    /// Waiting for virtual time to advance.
    Waiting,
    /// Needs the manifests in this file or directory; `-` is standard input.
    NeedsManifests(String),
    /// Needs the contents of this file.
    NeedsFile(String),
    /// Needs the user to edit this text.
    NeedsEdit(String),
    /// The command exited with this code.
    Exited(i32),
}

/// A running command. Its reads change nothing, and its writes are journaled as `request` steps.
#[derive(Debug)]
pub struct KubectlSession {
    invocation: Invocation,
    clients: OpenClientRequests,
    state: SessionState,
    /// The ID of the last request.
    last_request: u64,
    stream: Option<u64>,
    stream_data: VecDeque<IoReply>,
    stdout: String,
    stderr: String,
}

#[derive(Debug)]
enum SessionState {
    Ready(IoReply),
    /// Waiting for the response to the last request, until a deadline.
    Sent(SimTime),
    /// Waiting for stream data, until an optional deadline.
    Reading(Option<SimTime>),
    Sleeping(SimTime),
    Blocked(KubectlProgress),
}

impl KubectlSession {
    /// Creates a session from command-line arguments.
    ///
    /// Errors: kubectl's usage error.
    pub fn new(args: &[String]) -> Result<KubectlSession, String> {
        Ok(KubectlSession {
            invocation: Invocation::new(args)?,
            clients: OpenClientRequests::default(),
            state: SessionState::Ready(IoReply::Start),
            last_request: 0,
            stream: None,
            stream_data: VecDeque::new(),
            stdout: String::new(),
            stderr: String::new(),
        })
    }

    /// Runs the command until it blocks. Only writes advance the clock.
    pub fn poll(&mut self, timeline: &mut Timeline) -> KubectlProgress {
        loop {
            if let SessionState::Blocked(progress) = &self.state {
                return progress.clone();
            }
            let Some(answer) = self.poll_reply(timeline) else { return KubectlProgress::Waiting };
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
                    SessionState::Reading(timeout_millis.map(|millis| now + Span::millis(millis)))
                }
                IoRequest::Sleep { millis } => SessionState::Sleeping(now + Span::millis(millis)),
                IoRequest::Manifests(path) => {
                    SessionState::Blocked(KubectlProgress::NeedsManifests(path))
                }
                IoRequest::File(path) => SessionState::Blocked(KubectlProgress::NeedsFile(path)),
                IoRequest::Edit(text) => SessionState::Blocked(KubectlProgress::NeedsEdit(text)),
                IoRequest::Exit(code) => SessionState::Blocked(KubectlProgress::Exited(code)),
            };
        }
    }

    /// Supplies the named files that the last poll requested, or the read error.
    pub fn provide_files(&mut self, files: Result<Vec<(String, Vec<u8>)>, String>) {
        let answer = match &self.state {
            SessionState::Blocked(KubectlProgress::NeedsFile(_)) => files.map(|files| {
                IoReply::Bytes(files.into_iter().next().map(|(_, bytes)| bytes).unwrap_or_default())
            }),
            SessionState::Blocked(
                KubectlProgress::NeedsManifests(_) | KubectlProgress::NeedsEdit(_),
            ) => files.and_then(parse_documents),
            SessionState::Blocked(KubectlProgress::Waiting | KubectlProgress::Exited(_))
            | SessionState::Ready(_)
            | SessionState::Sent(_)
            | SessionState::Reading(_)
            | SessionState::Sleeping(_) => return,
        };
        self.state = SessionState::Ready(answer.unwrap_or_else(IoReply::Failed));
    }

    /// Takes the stdout and stderr written since the last call.
    pub fn take_output(&mut self) -> (String, String) {
        (std::mem::take(&mut self.stdout), std::mem::take(&mut self.stderr))
    }

    /// Returns the timeline branches that were abandoned because the command wrote after a rewind.
    pub fn take_branches(&mut self) -> Vec<Timeline> {
        self.clients.take_branches()
    }

    fn send(&mut self, request: Request, now: SimTime) -> SessionState {
        self.last_request += 1;
        self.clients.enqueue_request(self.last_request, request);
        SessionState::Sent(now + REQUEST_TIMEOUT)
    }

    fn poll_reply(&mut self, timeline: &mut Timeline) -> Option<IoReply> {
        for (_, output) in self.clients.poll(timeline, true) {
            match output {
                ClientOutput::Response(response) | ClientOutput::Head(response) => {
                    self.state = SessionState::Ready(IoReply::Response(response));
                }
                ClientOutput::Refused => self.state = SessionState::Ready(IoReply::Refused),
                ClientOutput::Data(bytes) => self.stream_data.push_back(IoReply::Data(bytes)),
                ClientOutput::End => self.stream_data.push_back(IoReply::End),
            }
        }
        let has_passed = |time: &SimTime| timeline.run().now() >= *time;
        match &mut self.state {
            SessionState::Ready(answer) => Some(std::mem::replace(answer, IoReply::Start)),
            SessionState::Sent(deadline) if has_passed(deadline) => {
                self.clients.cancel(self.last_request);
                Some(IoReply::Response(timeout_response()))
            }
            SessionState::Reading(until) => {
                let timeout = until.filter(has_passed).map(|_| IoReply::TimedOut);
                self.stream_data.pop_front().or(timeout)
            }
            SessionState::Sleeping(until) => has_passed(until).then_some(IoReply::Slept),
            SessionState::Sent(_) | SessionState::Blocked(_) => None,
        }
    }
}

fn parse_documents(files: Vec<(String, Vec<u8>)>) -> Result<IoReply, String> {
    let mut all = Vec::new();
    for (name, bytes) in files {
        let documents = prova_rest::parse_documents(&name, bytes);
        let documents = documents.map_err(|error| format!("error parsing {name}: {error}"))?;
        all.extend(documents.into_iter().map(|document| (name.clone(), document)));
    }
    Ok(IoReply::Documents(all))
}

/// Converts virtual time to the Unix time used in object timestamps.
pub(super) fn unix_nanos(at: SimTime) -> i64 {
    i64::try_from((EPOCH_UNIX_SECS * 1_000_000_000).saturating_add(at.as_nanos()))
        .unwrap_or(i64::MAX)
}

/// Source: kubernetes/apiserver:pkg/server/filters/timeout.go.
pub(super) fn timeout_response() -> Response {
    let message = "Timeout: request did not complete within the allotted timeout";
    Response::failure(504, "Timeout", message)
}
