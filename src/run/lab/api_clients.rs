//! The API clients of a timeline: their requests, watches and journaled writes, without a socket.

use prova_protocol::message::{Request, Response};
use prova_rest::{Handled, ResponseStream};

use crate::kernel::{OrderedMap, Span};
use crate::scenario::steps::Action;
use crate::scenario::steps::request::SendRequest;

use super::action_journal::UserAction;
use super::timeline::Timeline;

/// A playing clock jumps ahead by at most this much to answer a write at once. A slower write is
/// answered as the clock plays.
const WRITE_LEAD: Span = Span::millis(100);

/// What goes back to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// A whole response.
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

/// The open requests of all clients.
#[derive(Debug, Default)]
pub struct Clients {
    time_offset: i64,
    /// Requests that are new or hang, oldest first.
    queued: Vec<(u64, Request)>,
    /// Writes in flight, with the number of their user action.
    writes: OrderedMap<u64, usize>,
    streams: OrderedMap<u64, ResponseStream>,
    /// The step at which the cursor stood after the last poll.
    step: u64,
    is_rewound: bool,
    branches: Vec<Timeline>,
}

impl Clients {
    /// Sets the seconds that are added to every timestamp on its way to a client.
    pub const fn set_time_offset(&mut self, seconds: i64) {
        self.time_offset = seconds;
    }

    /// Queues a request under a number of the caller's choice.
    pub fn accept(&mut self, id: u64, request: Request) {
        self.queued.push((id, request));
    }

    /// Forgets a request or a stream. A write that was sent still happens.
    pub fn cancel(&mut self, id: u64) {
        self.queued.retain(|(queued, _)| *queued != id);
        self.writes.remove(&id);
        self.streams.remove(&id);
    }

    /// Announces that the timeline went back, or is another one now.
    pub const fn rewound(&mut self) {
        self.is_rewound = true;
    }

    /// The futures that writes in the past have left, since the last call.
    pub fn take_branches(&mut self) -> Vec<Timeline> {
        std::mem::take(&mut self.branches)
    }

    /// Answers what can be answered. A write advances the clock; a paused one until it is answered.
    pub fn poll(&mut self, timeline: &mut Timeline, is_paused: bool) -> Vec<(u64, Output)> {
        let mut outputs = Vec::new();
        if std::mem::take(&mut self.is_rewound) || timeline.cursor().step < self.step {
            self.end_all(&mut outputs);
        }
        for (id, request) in std::mem::take(&mut self.queued) {
            match prova_rest::handle(timeline.run().rest_env(self.time_offset), &request) {
                Handled::Response(response) => outputs.push((id, Output::Response(response))),
                Handled::Refused => outputs.push((id, Output::Refused)),
                Handled::Hangs => self.queued.push((id, request)),
                Handled::ResponseStream(head, stream) => {
                    outputs.push((id, Output::Head(head)));
                    self.streams.insert(id, stream);
                }
                Handled::Write(_) if timeline.run().is_over() => {
                    let message = "the run has ended; go back in time, or give it a later end";
                    let ended = Response::failure(503, "ServiceUnavailable", message);
                    outputs.push((id, Output::Response(ended)));
                }
                Handled::Write(write) => {
                    let action = self.write(timeline, &write, is_paused);
                    self.writes.insert(id, action);
                    self.answer_writes(timeline, &mut outputs);
                }
            }
        }
        self.answer_writes(timeline, &mut outputs);
        self.feed_streams(timeline, &mut outputs);
        self.step = timeline.cursor().step;
        outputs
    }

    /// Journals a write and plays until it is answered; returns the number of its user action.
    fn write(&mut self, timeline: &mut Timeline, request: &Request, is_paused: bool) -> usize {
        self.branches.extend(timeline.leave_later_actions());
        let step = SendRequest::of(request);
        let (action, words) = (timeline.actions().len(), step.written());
        timeline.act(UserAction::new(Action::Request(step), words));
        let end = timeline.end();
        let until = if is_paused { end } else { end.min(timeline.run().now() + WRITE_LEAD) };
        while timeline.run().answer(action).is_none() && timeline.step_to(until) {}
        action
    }

    fn answer_writes(&mut self, timeline: &Timeline, outputs: &mut Vec<(u64, Output)>) {
        let run = timeline.run();
        self.writes.retain(|id, action| {
            let answer = run.answer(*action).map(|answer| answer.response(self.time_offset));
            let is_answered = answer.is_some() || run.is_over();
            if is_answered {
                outputs.push((*id, answer.flatten().map_or(Output::Refused, Output::Response)));
            }
            !is_answered
        });
    }

    fn feed_streams(&mut self, timeline: &Timeline, outputs: &mut Vec<(u64, Output)>) {
        let env = timeline.run().rest_env(self.time_offset);
        self.streams.retain(|id, stream| {
            let chunk = stream.poll(env);
            if !chunk.bytes.is_empty() {
                outputs.push((*id, Output::Data(chunk.bytes)));
            }
            if chunk.is_last {
                outputs.push((*id, Output::End));
            }
            !chunk.is_last
        });
    }

    /// After a rewind, watches end with 410 so that clients list again. Writes in flight belong to a
    /// future that is not the present one: their connections break.
    fn end_all(&mut self, outputs: &mut Vec<(u64, Output)>) {
        for (id, stream) in std::mem::take(&mut self.streams).iter() {
            outputs.extend([(*id, Output::Data(stream.expire())), (*id, Output::End)]);
        }
        outputs.extend(std::mem::take(&mut self.writes).keys().map(|id| (*id, Output::Refused)));
    }
}
