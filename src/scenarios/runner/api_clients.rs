//! Manages the requests, watches and journaled writes of a timeline's API clients, without using sockets.

mod generated_secrets;

use prova_apimachinery::message::{Request, Response};
use prova_rest_api::{RequestOutcome, ResponseStream};

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::scenario::steps::Action;
use crate::scenario::steps::request::SendRequest;

use super::action_journal::UserAction;
use super::timeline::Timeline;
use super::write_admission::BlockedWrite;

/// The maximum time that the clock skips ahead during playback to complete a write immediately. Slower writes
/// complete as playback continues.
const MAX_WRITE_ADVANCE: Span = Span::millis(100);

/// Data that is ready to be sent to an API client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientOutput {
    /// A complete response.
    Response(Response),
    /// The head of a streamed response.
    Head(Response),
    /// The next part of a streamed response.
    Data(Vec<u8>),
    /// The end of a streamed response.
    End,
    /// No API server accepts the connection.
    Refused,
}

/// The response to a write that is not performed, or `None` if the write waits.
fn refusal(blocked: BlockedWrite) -> Option<Response> {
    let message = match blocked {
        BlockedWrite::AwaitsExtension => return None,
        BlockedWrite::RunEnded => "the run has ended",
        BlockedWrite::SessionLong => {
            "the session is too long to save more requests to applications; stop the loop that sends them"
        }
        BlockedWrite::SessionFull => "the session is too long to save more writes; start a new one",
    };
    Some(Response::failure(503, "ServiceUnavailable", message))
}

/// The open requests of all clients.
#[derive(Debug, Default)]
pub struct OpenClientRequests {
    time_offset: i64,
    /// New and blocked requests, oldest first.
    queued: Vec<(u64, Request)>,
    /// In-flight writes, each with the index of its user action and the client's request.
    writes: OrderedMap<u64, (usize, Request)>,
    /// The highest etcd revision that a client may have seen, including before the simulation was rewound.
    highest_revision: i64,
    streams: OrderedMap<u64, ResponseStream>,
    /// The step number that the timeline had reached after the last poll.
    step: u64,
    is_rewound: bool,
    secrets: generated_secrets::GeneratedSecrets,
    /// The typed command that is journaled with the clients' writes.
    command: Option<String>,
    deadline: Option<SimTime>,
}

impl OpenClientRequests {
    /// Sets the offset added to every timestamp in a response.
    pub const fn set_time_offset(&mut self, seconds: i64) {
        self.time_offset = seconds;
    }

    /// Sets the typed command that the following writes are shown as. It must hold no secret.
    pub fn set_typed_command(&mut self, command: Option<String>) {
        self.command = command;
    }

    /// Sets the latest time to which waiting for a write may advance the clock, because the client may time out then.
    pub const fn set_deadline(&mut self, deadline: Option<SimTime>) {
        self.deadline = deadline;
    }

    /// Queues a request with a caller-assigned ID.
    pub fn enqueue_request(&mut self, id: u64, request: Request) {
        self.queued.push((id, request));
    }

    /// Cancels a request or stream. A write that was already sent still takes effect.
    pub fn cancel(&mut self, id: u64) {
        self.queued.retain(|(queued, _)| *queued != id);
        self.writes.remove(&id);
        self.streams.remove(&id);
    }

    /// Records that the timeline was rewound or replaced.
    pub const fn mark_rewound(&mut self) {
        self.is_rewound = true;
    }

    /// Processes pending requests. A write advances the clock. If playback is paused, the clock advances
    /// until the write completes.
    pub fn poll(&mut self, timeline: &mut Timeline, is_paused: bool) -> Vec<(u64, ClientOutput)> {
        let mut outputs = Vec::new();
        if std::mem::take(&mut self.is_rewound) || timeline.cursor().step < self.step {
            self.close_all_after_rewind(&mut outputs);
            self.secrets.on_rewind();
        }
        for (id, request) in std::mem::take(&mut self.queued) {
            match prova_rest_api::handle(timeline.run().rest_context(self.time_offset), &request) {
                RequestOutcome::Response(response) => {
                    outputs.push((id, ClientOutput::Response(response)))
                }
                RequestOutcome::Refused => outputs.push((id, ClientOutput::Refused)),
                RequestOutcome::Hangs => self.queued.push((id, request)),
                RequestOutcome::Stream(head, stream) => {
                    outputs.push((id, ClientOutput::Head(head)));
                    // If the watch waits for a revision that the client saw before the simulation was
                    // rewound, expire the watch. Waiting would skip the changes up to that revision.
                    if stream
                        .awaited_revision()
                        .is_some_and(|awaited| awaited <= self.highest_revision)
                    {
                        outputs.extend([
                            (id, ClientOutput::Data(stream.expire())),
                            (id, ClientOutput::End),
                        ]);
                    } else {
                        self.streams.insert(id, stream);
                    }
                }
                RequestOutcome::Write(write) => {
                    let mut step = SendRequest::of(&write);
                    if let Err(blocked) = timeline.admit_write(step.is_for_application()) {
                        match refusal(blocked) {
                            Some(response) => outputs.push((id, ClientOutput::Response(response))),
                            None => self.queued.push((id, request)),
                        }
                        continue;
                    }
                    // Only in a kubectl command is the content for a Secret known, and hidden.
                    let is_secret = step.path.value.contains("/secrets");
                    step.command = self
                        .command
                        .clone()
                        .filter(|text| !is_secret || text.starts_with("kubectl "));
                    let action = self.journal_and_run_write(timeline, step, is_paused);
                    self.writes.insert(id, (action, request));
                    self.secrets.note_write(&write);
                    self.poll_writes(timeline, &mut outputs);
                }
            }
        }
        self.poll_writes(timeline, &mut outputs);
        if self.writes.is_empty() {
            for request in self.secrets.take_requests(timeline.run()) {
                self.journal_and_run_write(timeline, SendRequest::of(&request), is_paused);
            }
        }
        self.poll_streams(timeline, &mut outputs);
        self.step = timeline.cursor().step;
        if !outputs.is_empty() {
            let revision = timeline.run().sim().world().etcd_revision();
            self.highest_revision = self.highest_revision.max(revision);
        }
        outputs
    }

    /// Journals a write and runs until it completes. Returns the index of its user action.
    fn journal_and_run_write(
        &mut self,
        timeline: &mut Timeline,
        step: SendRequest,
        is_paused: bool,
    ) -> usize {
        timeline.drop_later_actions();
        let step = timeline.run().mark_template_rules(step);
        let (action, words) = (timeline.actions().len(), step.written());
        timeline.act(UserAction::new(Action::Request(step), words));
        if timeline.is_clock_held {
            return action;
        }

        let end = self.deadline.map_or(timeline.end(), |deadline| deadline.min(timeline.end()));
        let until = if is_paused { end } else { end.min(timeline.run().now() + MAX_WRITE_ADVANCE) };
        while timeline.run().response_for(action).is_none() && timeline.step_to(until) {}
        action
    }

    fn poll_writes(&mut self, timeline: &Timeline, outputs: &mut Vec<(u64, ClientOutput)>) {
        let run = timeline.run();
        self.writes.retain(|id, (action, request)| {
            let answer = run
                .response_for(*action)
                .map(|answer| answer.response_to(request, self.time_offset));
            let is_answered = answer.is_some() || run.is_over() && !timeline.is_extensible;
            if is_answered {
                outputs.push((
                    *id,
                    answer.flatten().map_or(ClientOutput::Refused, ClientOutput::Response),
                ));
            }
            !is_answered
        });
    }

    fn poll_streams(&mut self, timeline: &Timeline, outputs: &mut Vec<(u64, ClientOutput)>) {
        let env = timeline.run().rest_context(self.time_offset);
        self.streams.retain(|id, stream| {
            let chunk = stream.poll(env);
            if !chunk.bytes.is_empty() {
                outputs.push((*id, ClientOutput::Data(chunk.bytes)));
            }
            if chunk.is_last {
                outputs.push((*id, ClientOutput::End));
            }
            !chunk.is_last
        });
    }

    /// After a rewind, ends watches with 410 so that clients relist, and drops the connections of in-flight
    /// writes, which belong to the abandoned branch.
    fn close_all_after_rewind(&mut self, outputs: &mut Vec<(u64, ClientOutput)>) {
        for (id, stream) in std::mem::take(&mut self.streams).iter() {
            outputs.extend([(*id, ClientOutput::Data(stream.expire())), (*id, ClientOutput::End)]);
        }
        outputs
            .extend(std::mem::take(&mut self.writes).keys().map(|id| (*id, ClientOutput::Refused)));
    }
}
