//! Explains a denial: the authorizers and rules that were checked, and a role that would allow the request.

use crate::api::Str;
use crate::wire::observer_notes::AuthFailureDetails;

use super::super::authenticate::{UserClass, UserIdentity};
use super::{AuthzAttributes, AuthzContext};

/// Verbs whose requests carry no object name.
const COLLECTION_VERBS: [&str; 4] = ["list", "watch", "create", "deletecollection"];

/// Adds diagnostic details to a denial: each authorizer's decision, the caller's RBAC rules, and the smallest
/// role that would allow the request.
pub(crate) fn add_denial_details(
    denial: &mut AuthFailureDetails,
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) {
    denial.asked = authz
        .authorizer_decisions(identity, attrs)
        .map(|(name, decision)| (name, decision.as_str()))
        .collect();
    if let Some(policy) = authz.policy {
        let rules = policy.rules(identity.as_rbac_user(), attrs.namespace);
        let rules =
            rules.map(|(binding, rule)| (binding.to_string().into(), rule.to_string().into()));
        denial.rules = rules.collect();
    }
    if identity.class != UserClass::Node {
        let kind = if attrs.namespace.is_empty() { "clusterrole" } else { "role" };
        denial.needed = minimal_role_options(attrs);
        denial.enough = arcstr::format!("kubectl create {kind} NAME {}", denial.needed);
    }
}

/// The options of `kubectl create role` for the minimal role, such as `--verb=patch
/// --resource=deployments.apps/scale --resource-name=web -n shop`.
fn minimal_role_options(attrs: &AuthzAttributes<'_>) -> Str {
    let AuthzAttributes { verb, resource, subresource, namespace, name, .. } = *attrs;
    let scope = if namespace.is_empty() { String::new() } else { format!(" -n {namespace}") };
    let dot = if resource.group.is_empty() { "" } else { "." };
    let slash = if subresource.is_empty() { "" } else { "/" };
    let resource = format!("{}{dot}{}{slash}{subresource}", resource.plural, resource.group);
    let name = if name.is_empty() || COLLECTION_VERBS.contains(&verb) && subresource.is_empty() {
        String::new()
    } else {
        format!(" --resource-name={name}")
    };
    arcstr::format!("--verb={verb} --resource={resource}{name}{scope}")
}
