//! The CEL variable `authorizer`: authorization checks for the user who sends the write.
//!
//! Simplified: an authorizer outside the server says what it has said before.
//! Source: kubernetes/apiserver:pkg/cel/library/authz.go `Authorize`.

use crate::api::cel::{AuthorizerCheck, AuthorizerDecision};
use crate::api::rbac::{RbacPolicy, RequestTarget};

use super::super::super::authenticate::{Class, Identity};
use super::super::super::authorize::{Attributes as Asked, Resource, authorize};
use super::super::Attributes;

/// What can be done with objects. Policies ask for words of their own, too, that only a role knows.
const VERBS: [&str; 8] =
    ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

impl Attributes<'_> {
    /// What whoever sends this write may do, or a service account that the expression names.
    pub(super) fn decide(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        let account = check.account.as_ref().map(|(namespace, name)| {
            let user = arcstr::format!("system:serviceaccount:{namespace}:{name}");
            Identity::known(user, Vec::new())
        });
        let allowed = match (account.as_ref().or(self.who), &self.known.rights) {
            // The server asks nobody but itself.
            (None, _) | (_, None) => true,
            (Some(who), Some(rights)) if who.has_usual_roles() && check.path.is_empty() => {
                let (group, resource) = (check.group.as_str(), check.resource.as_str());
                let (subresource, name) = (check.subresource.as_str(), check.name.as_str());
                let asked = (verb, RequestTarget::Resource { group, resource, subresource, name });
                let policy = rights.policy.unwrap_or(RbacPolicy::usual());
                policy.allows(who.caller(), &check.namespace, asked).is_some()
            }
            // Add-ons have what they ask for, and no roles that are written down.
            (Some(who), _) if who.class == Class::Component => VERBS.contains(&verb),
            (Some(who), Some(rights)) if !check.path.is_empty() => {
                let target = RequestTarget::Url(&check.path);
                let policy = rights.policy;
                policy.is_some_and(|own| own.allows(who.caller(), "", (verb, target)).is_some())
            }
            (Some(who), Some(rights)) => {
                let (group, plural) = (check.group.as_str(), check.resource.as_str());
                let asked = Asked {
                    verb,
                    resource: Resource { kind: None, group, plural },
                    subresource: &check.subresource,
                    namespace: &check.namespace,
                    name: &check.name,
                    scope: None,
                };
                authorize(who, &asked, rights).is_ok()
            }
        };
        AuthorizerDecision { allowed, reason: String::new() }
    }
}
