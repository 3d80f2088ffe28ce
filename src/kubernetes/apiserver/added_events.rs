//! Writes the Events that were added after release 0.3.0 (see [additions]). They are written one at a time,
//! with network and disk latency suspended, so that they do not delay other writes.
//!
//! Simplified: such an Event waits for as long as etcd is busy or has no leader.

use std::collections::VecDeque;

use crate::kernel::{Slot, Span};
use crate::wire::additions::{self, AddedEvent};
use crate::wire::api::{ApiCall, ApiOk, Status, StatusReason};
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::{Cx, Note};

use super::actor::ApiServer;

/// The initial and the maximum delay between checks for an idle etcd. The values are not round numbers, so
/// that the timer never fires at the same time as another one.
const WAIT: (Span, Span) = (Span::nanos(1_000_003), Span::nanos(250_000_013));
/// Source: kubernetes/client-go:tools/record/event.go `maxTriesPerEvent`.
const TRIES_MAX: u32 = 12;

#[derive(Clone, Debug, Default)]
pub(super) struct AddedEvents {
    /// The queued Events and their senders. While the queue is not empty, either its first Event is being
    /// written or the timer is set.
    waiting: VecDeque<(Slot, AddedEvent)>,
    wait: Span,
    /// The number of failed attempts to write the first queued Event.
    failures: u32,
}

impl ApiServer {
    pub(super) fn enqueue_added_event(&mut self, cx: &mut Cx<'_>, from: Slot, event: AddedEvent) {
        if self.added.waiting.is_empty() {
            self.added.wait = Span::ZERO;
            self.wait_for_idle_etcd(cx);
        }
        if self.added.waiting.len() < additions::WAITING_EVENTS_MAX {
            self.added.waiting.push_back((from, event));
        }
    }

    fn wait_for_idle_etcd(&mut self, cx: &mut Cx<'_>) {
        self.added.wait = (self.added.wait * 2).clamp(WAIT.0, WAIT.1);
        cx.after(self.added.wait, ApiServerIn::WriteAddedEvents);
    }

    pub(super) fn write_next_added_event(&mut self, cx: &mut Cx<'_>) {
        let Some((client, event)) = self.added.waiting.front() else { return };
        if !cx.is_latency_suspended() {
            return self.wait_for_idle_etcd(cx);
        }
        cx.note_in_detail(|| Note::Because(event.cause));
        self.handle_request(cx, Some(*client), Box::new(event.request.clone()));
    }

    pub(super) fn on_added_event_written(
        &mut self,
        cx: &mut Cx<'_>,
        result: &Result<ApiOk, Status>,
    ) {
        let Some((_, event)) = self.added.waiting.front_mut() else { return };
        let reason = result.as_ref().err().map(|status| status.reason);
        let is_patch = matches!(event.request.call, ApiCall::Patch { .. });
        self.added.failures += 1;
        if reason == Some(StatusReason::NotFound) && is_patch {
            event.request.call = ApiCall::Create { object: event.object.clone() };
        } else if reason.is_some_and(|reason| reason.code() >= 429)
            && self.added.failures < TRIES_MAX
        {
            return self.wait_for_idle_etcd(cx);
        } else {
            self.added.waiting.pop_front();
            self.added.failures = 0;
        }
        // Use a timer for the next Event. A rejection is reported synchronously, so a direct call could
        // recurse once per queued Event.
        if !self.added.waiting.is_empty() {
            cx.after(Span::ZERO, ApiServerIn::WriteAddedEvents);
        }
    }

    /// The etcd member to which this server writes the Events that were added after release 0.3.0.
    pub fn preferred_etcd_member(&self) -> Slot {
        self.etcd.current_watch_member()
    }
}
