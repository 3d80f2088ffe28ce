//! The Webhook authorizer: queries a service outside the cluster and caches its decisions for a
//! time.
//!
//! Simplified: an admission policy expression that uses the authorizer gets the webhook's decision without
//! waiting.
//! Source: kubernetes/apiserver:plugin/pkg/authorizer/webhook/webhook.go.

use crate::kernel::{OrderedMap, SimTime};
use crate::wire::authorization_webhook_messages::AccessReview;

use super::super::auth_flags::AuthFlags;
use super::super::authenticate::UserIdentity;
use super::{AuthzAttributes, AuthzContext, Decision};

/// Whether the webhook allowed the request, or why the call failed.
pub(crate) type AccessReviewResult = Result<bool, &'static str>;

#[derive(Clone, Debug, Default)]
pub(crate) struct AuthzWebhookCache {
    /// Cached decisions: the expiry time and whether the request was allowed.
    decisions: OrderedMap<AccessReview, (SimTime, bool)>,
    /// The review results for the request being authorized.
    pub(crate) current: Vec<(AccessReview, AccessReviewResult)>,
}

/// Builds the SubjectAccessReview for a request.
pub(super) fn access_review(identity: &UserIdentity, attrs: &AuthzAttributes<'_>) -> AccessReview {
    AccessReview {
        user: identity.user.clone(),
        groups: identity.as_rbac_user().groups.to_vec(),
        verb: attrs.verb.into(),
        group: attrs.resource.group.into(),
        resource: attrs.resource.plural.into(),
        subresource: attrs.subresource.into(),
        namespace: attrs.namespace.into(),
        name: attrs.name.into(),
    }
}

/// A failed call counts as no opinion, so the next authorizer decides.
pub(super) fn authorize_webhook(
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Decision {
    let result = authz.webhook_cache.get(authz.now, &access_review(identity, attrs));
    let allows = result.map_or_else(
        || authz.access.webhook_policy.allows(identity, attrs),
        |result| result == Ok(true),
    );
    if allows { Decision::Allow } else { Decision::NoOpinion }
}

impl AuthzWebhookCache {
    /// The result of a review, or `None` if the webhook must be called.
    pub(crate) fn get(&self, now: SimTime, review: &AccessReview) -> Option<AccessReviewResult> {
        let current =
            self.current.iter().find(|(sent, _)| sent == review).map(|(_, result)| *result);
        let cached = self.decisions.get(review).filter(|(expiry, _)| now < *expiry);
        current.or(cached.map(|(_, allowed)| Ok(*allowed)))
    }

    /// Records a review result. Failures apply only to the current request and are not cached.
    pub(crate) fn record(
        &mut self,
        now: SimTime,
        (review, result): (AccessReview, AccessReviewResult),
        access: &AuthFlags,
    ) {
        self.decisions.retain(|_, (expiry, _)| now < *expiry);
        if let Ok(allowed) = result {
            let ttl = if allowed { access.webhook_allowed_ttl } else { access.webhook_denied_ttl };
            self.decisions.insert(review.clone(), (now + ttl, allowed));
        }
        self.current.push((review, result));
    }
}
