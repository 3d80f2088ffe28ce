//! Retries requests that the API server rejected as overloaded.
//!
//! Source: kubernetes/client-go:rest/with_retry.go, rest/request.go `newUnstructuredResponseError`;
//! kubernetes/apimachinery:pkg/api/errors/errors.go `NewGenericServerResponse`.

use crate::kernel::TimerToken;
use crate::wire::Cx;
use crate::wire::api::{
    ApiRequest, CallId, ClientTimer, RetryAfterDirective, Status, StatusReason,
};
use crate::wire::apiserver_messages::ApiServerIn;

use super::ApiClient;

/// The maximum number of retries per call.
/// Source: kubernetes/client-go:rest/request.go (`maxRetries: 10`).
const MAX_RETRIES: u8 = 10;

impl<T: Clone + std::fmt::Debug> ApiClient<T> {
    /// Retries a rejected call after the server's `Retry-After` delay, up to `MAX_RETRIES` times.
    pub(super) fn schedule_retry(
        &mut self,
        cx: &mut Cx<'_>,
        id: CallId,
        retry: RetryAfterDirective,
    ) {
        let Some(pending) = self.pending.get_mut(id) else { return };
        pending.retries += 1;
        if pending.retries <= MAX_RETRIES {
            self.postponed.push((cx.now() + retry.after, retry.request));
            return self.arm_retry_timer(cx);
        }
        if let Some(pending) = self.pending.remove(id) {
            self.deliver_result(cx, pending.origin, Err(retries_exhausted_error(&retry.request)));
        }
    }

    /// Resends the calls that are due, unless they have been abandoned.
    pub(super) fn send_due_retries(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if !self.retry_timer.rings(ticket) {
            return;
        }
        let now = cx.now();
        let (due, later): (Vec<_>, Vec<_>) =
            std::mem::take(&mut self.postponed).into_iter().partition(|(at, _)| *at <= now);
        self.postponed = later;
        for (_, request) in due {
            if self.pending.get_mut(request.id).is_some() {
                // A retry takes a rate limiter token before any queued call does.
                self.bucket.reserve(now);
                self.connection.try_send(cx, ApiServerIn::Request(request));
            }
        }
        self.arm_retry_timer(cx);
    }

    fn arm_retry_timer(&mut self, cx: &mut Cx<'_>) {
        let (at, wrap) = (self.postponed.iter().map(|(at, _)| *at).min(), self.wrap);
        self.retry_timer.set_if(cx, at, |ticket| wrap(ClientTimer::Again(ticket)));
    }
}

fn retries_exhausted_error(request: &ApiRequest) -> Status {
    let method = match request.call.verb() {
        "get" | "list" => "get",
        "create" => "post",
        "update" => "put",
        verb => verb,
    };
    let (kind, name) = (request.call.kind(), request.call.key().name);
    let dot = if kind.group().is_empty() { "" } else { "." };
    let space = if name.is_empty() { "" } else { " " };
    let message = format!(
        "the server has received too many requests and has asked us to try again later ({method} {}{dot}{}{space}{name})",
        kind.plural(),
        kind.group()
    );
    Status::new(StatusReason::TooManyRequests, message)
}
