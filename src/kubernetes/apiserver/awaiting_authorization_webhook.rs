//! Holds requests and watches that are waiting for the authorization webhook. After the webhook responds,
//! they are authenticated and authorized again.
//!
//! Simplified: a failed review is not retried. Upstream retries after a broken connection.
//! Source: kubernetes/apiserver:plugin/pkg/authorizer/webhook/webhook.go.

use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::api::{WatchId, WatchStartRequest};
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::authorization_webhook_messages::{AccessReview, AuthorizerIn};

use super::actor::{ApiServer, timer_message};
use super::auth::authorize::AccessReviewResult;
use super::in_flight_requests::InFlightRequest;

/// The timeout of a webhook call.
/// Source: kubernetes/apiserver:pkg/util/webhook/webhook.go `defaultRequestTimeout`.
const TIMEOUT: Span = Span::secs(30);

#[derive(Clone, Debug)]
pub(super) struct PendingAccessReview {
    review: AccessReview,
    waiter: AuthzWaiter,
    /// Earlier review results for the same request. Impersonation needs several reviews.
    results: Vec<(AccessReview, AccessReviewResult)>,
}

/// The request or watch that waits for a review.
#[derive(Clone, Debug)]
pub(super) enum AuthzWaiter {
    Call(Box<InFlightRequest>),
    Watch(Slot, Box<WatchStartRequest>),
}

impl ApiServer {
    /// Sends a review to the webhook and suspends the request.
    pub(super) fn send_access_review(
        &mut self,
        cx: &mut Cx<'_>,
        review: Box<AccessReview>,
        waiter: AuthzWaiter,
    ) {
        // The event ID is a unique review ID: an event sends at most one review, and IDs are not reused
        // after a restart.
        let number = cx.event().0;
        let results = std::mem::take(&mut self.authz_cache.current);
        self.parked
            .insert(number, PendingAccessReview { review: (*review).clone(), waiter, results });
        if let Some(service) = self.network.authorizer {
            cx.stream(service, AuthorizerIn::Review { number, question: review });
        }
        cx.after(TIMEOUT, timer_message(ApiServerTimer::AuthorizerDeadline(number)));
    }

    /// Resumes a request after the webhook responded or failed.
    pub(super) fn handle_access_review(
        &mut self,
        cx: &mut Cx<'_>,
        number: u64,
        result: AccessReviewResult,
    ) {
        let Some(PendingAccessReview { review, waiter, results }) = self.parked.remove(&number)
        else {
            return;
        };
        self.authz_cache.current = results;
        self.authz_cache.record(cx.now(), (review, result), &self.config.access);
        match waiter {
            AuthzWaiter::Call(mut call) => {
                call.authz_wait = cx.now().since(call.arrived);
                self.run_filters(cx, call);
            }
            AuthzWaiter::Watch(client, start) => self.start_watch(cx, client, *start),
        }
        self.authz_cache.current.clear();
    }

    /// Drops a client's pending watch, or all of them if `watch` is `None`.
    pub(super) fn cancel_pending_watches(&mut self, client: Slot, watch: Option<WatchId>) {
        self.parked.retain(|_, pending| match &pending.waiter {
            AuthzWaiter::Watch(owner, start) => {
                *owner != client || watch.is_some_and(|id| id != start.watch)
            }
            AuthzWaiter::Call(_) => true,
        });
    }
}
