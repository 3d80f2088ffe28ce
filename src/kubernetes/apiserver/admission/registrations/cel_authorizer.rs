//! The CEL variable `authorizer`: authorization checks for the user who sends the write.
//!
//! Simplified: an external authorizer is not called; its cached decisions are used.
//! Source: kubernetes/apiserver:pkg/cel/library/authz.go `Authorize`.

use crate::api::cel::{AuthorizerCheck, AuthorizerDecision};
use crate::api::rbac::{RbacPolicy, RequestTarget};

use super::super::super::auth::authenticate::{UserClass, UserIdentity};
use super::super::super::auth::authorize::{AuthzAttributes, AuthzResource, authorize};
use super::super::Attributes;

/// The standard resource verbs. Policies may also check custom verbs, which only a role can grant.
const VERBS: [&str; 8] =
    ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

impl Attributes<'_> {
    /// Checks the permissions of the requesting user, or of the service account specified in the CEL
    /// expression.
    pub(super) fn check_access(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        let account = check.account.as_ref().map(|(namespace, name)| {
            let user = arcstr::format!("system:serviceaccount:{namespace}:{name}");
            UserIdentity::authenticated(user, Vec::new())
        });
        let allowed = match (account.as_ref().or(self.user), &self.context.authorizer) {
            // The server's internal requests are always allowed.
            (None, _) | (_, None) => true,
            (Some(identity), Some(authorizer))
                if identity.uses_bootstrap_roles() && check.path.is_empty() =>
            {
                let (group, resource) = (check.group.as_str(), check.resource.as_str());
                let (subresource, name) = (check.subresource.as_str(), check.name.as_str());
                let request =
                    (verb, RequestTarget::Resource { group, resource, subresource, name });
                let policy = authorizer.policy.unwrap_or(RbacPolicy::usual());
                policy.allows(identity.as_rbac_user(), &check.namespace, request).is_some()
            }
            // Add-ons have no explicit roles and are allowed all standard verbs.
            (Some(identity), _) if identity.class == UserClass::Component => VERBS.contains(&verb),
            (Some(identity), Some(authorizer)) if !check.path.is_empty() => {
                let target = RequestTarget::Url(&check.path);
                let policy = authorizer.policy;
                policy.is_some_and(|policy| {
                    policy.allows(identity.as_rbac_user(), "", (verb, target)).is_some()
                })
            }
            (Some(identity), Some(authorizer)) => {
                let (group, plural) = (check.group.as_str(), check.resource.as_str());
                let request = AuthzAttributes {
                    verb,
                    resource: AuthzResource { kind: None, group, plural },
                    subresource: &check.subresource,
                    namespace: &check.namespace,
                    name: &check.name,
                    scope: None,
                };
                authorize(identity, &request, authorizer).is_ok()
            }
        };
        AuthorizerDecision { allowed, reason: String::new() }
    }
}
