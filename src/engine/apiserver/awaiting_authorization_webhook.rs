//! Requests and watches that wait for the authorization webhook. Once it has answered, they pass
//! through authentication and authorization again.
//!
//! Simplified: a question that fails is not asked again; upstream does so after a broken connection.
//! Source: kubernetes/apiserver:plugin/pkg/authorizer/webhook/webhook.go.

use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::api::{WatchId, WatchStart};
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::authorization_webhook_messages::{AccessReview, AuthorizerIn};

use super::actor::{ApiServer, timer};
use super::authorize::Said;
use super::in_flight_requests::Call;

/// An answer that takes longer is none.
/// Source: kubernetes/apiserver:pkg/util/webhook/webhook.go `defaultRequestTimeout`.
const TIMEOUT: Span = Span::secs(30);

/// A question without an answer.
#[derive(Clone, Debug)]
pub(super) struct Parked {
    question: AccessReview,
    waiting: Waiting,
    /// What came of earlier questions for the same: who acts as somebody else needs several.
    heard: Vec<(AccessReview, Said)>,
}

/// What waits.
#[derive(Clone, Debug)]
pub(super) enum Waiting {
    Call(Box<Call>),
    Watch(Slot, Box<WatchStart>),
}

impl ApiServer {
    /// Asks the webhook.
    pub(super) fn park(&mut self, cx: &mut Cx<'_>, question: Box<AccessReview>, waiting: Waiting) {
        // No event leads to two questions, and no life of the server has the events of another.
        let number = cx.event().0;
        let heard = std::mem::take(&mut self.remembered.heard);
        self.parked.insert(number, Parked { question: (*question).clone(), waiting, heard });
        if let Some(service) = self.network.authorizer {
            cx.stream(service, AuthorizerIn::Review { number, question });
        }
        cx.after(TIMEOUT, timer(ApiServerTimer::AuthorizerDeadline(number)));
    }

    /// The webhook has answered, or will not.
    pub(super) fn access_reviewed(&mut self, cx: &mut Cx<'_>, number: u64, said: Said) {
        let Some(Parked { question, waiting, heard }) = self.parked.remove(&number) else { return };
        self.remembered.heard = heard;
        self.remembered.hear(cx.now(), (question, said), &self.config.access);
        match waiting {
            Waiting::Call(mut call) => {
                call.outside = cx.now().since(call.arrived);
                self.enter(cx, call);
            }
            Waiting::Watch(client, start) => self.start_watch(cx, client, *start),
        }
        self.remembered.heard.clear();
    }

    /// A client no longer wants a watch, or none of its watches.
    pub(super) fn unpark(&mut self, client: Slot, watch: Option<WatchId>) {
        self.parked.retain(|_, own| match &own.waiting {
            Waiting::Watch(of, start) => *of != client || watch.is_some_and(|id| id != start.watch),
            Waiting::Call(_) => true,
        });
    }
}
