//! The external service behind `authorization-mode: Webhook`, a separate actor outside the cluster.
//! It has latency and can be down.
//!
//! Simplified: its policy is in ABAC format. It never returns an explicit denial, so the next authorizer is
//! still consulted.
//! Source: kubernetes.io/docs/reference/access-authn-authz/webhook.

use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::authorization_webhook_messages::{AccessReview, AuthorizerIn};

use super::super::authenticate::UserIdentity;
use super::{AbacPolicyFile, AuthzAttributes, AuthzResource, WEBHOOK};
use crate::config::Config;

const DEFAULT_LATENCY: Span = Span::millis(10);

/// The simulated authorization webhook.
#[derive(Clone, Debug)]
pub struct WebhookService {
    policy: AbacPolicyFile,
    /// The service's response time, or `None` while the service is down.
    latency: Option<Span>,
}

impl WebhookService {
    /// Creates the service, or returns `None` if the configuration has no `Webhook` authorizer.
    pub fn of(config: &Config) -> Option<Self> {
        let access = &config.access;
        let is_enabled = access.authorization_mode.0.iter().any(|mode| mode == WEBHOOK);
        is_enabled
            .then(|| Self { policy: access.webhook_policy.clone(), latency: Some(DEFAULT_LATENCY) })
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

    fn allows(&self, review: &AccessReview) -> bool {
        let attrs = AuthzAttributes {
            verb: &review.verb,
            resource: AuthzResource { kind: None, group: &review.group, plural: &review.resource },
            subresource: &review.subresource,
            namespace: &review.namespace,
            name: &review.name,
            scope: None,
        };
        self.policy.allows(
            &UserIdentity::authenticated(review.user.clone(), review.groups.clone()),
            &attrs,
        )
    }
}
