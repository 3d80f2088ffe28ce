//! The external service behind `authorization-mode: Webhook`, a separate actor outside the cluster.
//! It has latency and can be down.
//!
//! Simplified: what it allows is written as lines of ABAC; it never denies, so that the next authorizer is
//! always asked.
//! Source: kubernetes.io/docs/reference/access-authn-authz/webhook.

use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::authorization_webhook_messages::{AccessReview, AuthorizerIn};

use super::super::authenticate::Identity;
use super::super::config::Config;
use super::{Attributes, PolicyFile, Resource, WEBHOOK};

/// How long it needs for an answer until a scenario says otherwise.
const LATENCY: Span = Span::millis(10);

/// The actor.
#[derive(Clone, Debug)]
pub struct WebhookService {
    policy: PolicyFile,
    /// None while it is down.
    latency: Option<Span>,
}

impl WebhookService {
    /// The service that servers with these settings ask; none when they ask nobody.
    #[must_use]
    pub fn of(config: &Config) -> Option<Self> {
        let access = &config.access;
        let is_asked = access.authorization_mode.0.iter().any(|mode| mode == WEBHOOK);
        is_asked.then(|| Self { policy: access.webhook_policy.clone(), latency: Some(LATENCY) })
    }

    /// Handles one message.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: AuthorizerIn) {
        match msg {
            AuthorizerIn::Review { number, question } => match self.latency {
                Some(latency) => {
                    let allowed = self.allows(&question);
                    cx.after(latency, AuthorizerIn::Decided { server: from, number, allowed });
                }
                None => cx.stream(from, ApiServerIn::AccessReviewed { number, allowed: None }),
            },
            AuthorizerIn::Decided { server, number, allowed } => {
                let allowed = self.latency.map(|_| allowed);
                cx.stream(server, ApiServerIn::AccessReviewed { number, allowed });
            }
            AuthorizerIn::SetLatency(latency) => self.latency = latency,
        }
    }

    fn allows(&self, asked: &AccessReview) -> bool {
        let what = Attributes {
            verb: &asked.verb,
            resource: Resource { kind: None, group: &asked.group, plural: &asked.resource },
            subresource: &asked.subresource,
            namespace: &asked.namespace,
            name: &asked.name,
            scope: None,
        };
        self.policy.allows(&Identity::known(asked.user.clone(), asked.groups.clone()), &what)
    }
}
