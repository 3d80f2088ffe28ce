//! Step 2, authorization: runs the authorizers in order until one makes a decision.
//!
//! The default is kubeadm's `--authorization-mode=Node,RBAC`. A request that no authorizer allows is
//! forbidden. The `system:masters` group bypasses the chain, and its access can be revoked only by replacing
//! the CA.

mod abac;
mod denial_details;
mod node;
mod simulated_webhook_service;
mod webhook;

use crate::api::Kind;
use crate::api::rbac::{RbacPolicy, RequestTarget};
use crate::kernel::SimTime;
use crate::wire::api::{ApiCall, ApiRequest, FieldSelector, ListWatchScope, Status};
use crate::wire::authorization_webhook_messages::AccessReview;

use super::auth_flags::AuthFlags;
use super::authenticate::{UserClass, UserIdentity};
use crate::status_errors::forbidden;
use crate::storage::watchcache::KindCache;

pub(crate) use abac::AbacPolicyFile;
pub(crate) use denial_details::add_denial_details;
pub use simulated_webhook_service::WebhookService;
pub(crate) use webhook::{AccessReviewResult, AuthzWebhookCache};

/// The resource that a request accesses.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AuthzResource<'a> {
    /// The resource's kind, or `None` if the resource has no stored objects, such as `users` in an
    /// impersonation check.
    pub(crate) kind: Option<Kind>,
    /// The API group, empty for the core group.
    pub(crate) group: &'a str,
    /// The plural resource name, such as `pods`.
    pub(crate) plural: &'a str,
}

impl From<Kind> for AuthzResource<'_> {
    fn from(kind: Kind) -> Self {
        AuthzResource { kind: Some(kind), group: kind.group(), plural: kind.plural() }
    }
}

/// The request attributes that authorizers evaluate.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AuthzAttributes<'a> {
    /// `get`, `list`, `watch`, `create`, `update`, `patch`, `delete`.
    pub(crate) verb: &'a str,
    pub(crate) resource: AuthzResource<'a>,
    /// The subresource, such as `status` or `scale`. Empty for the main resource.
    pub(crate) subresource: &'a str,
    /// The request's namespace. It is empty for requests across all namespaces and for cluster-scoped kinds.
    pub(crate) namespace: &'a str,
    /// The object name, empty for collections.
    pub(crate) name: &'a str,
    /// The selectors of a list or watch.
    pub(crate) scope: Option<&'a ListWatchScope>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Decision {
    Allow,
    NoOpinion,
}

impl Decision {
    const fn as_str(self) -> &'static str {
        match self {
            Decision::Allow => "allow",
            Decision::NoOpinion => "no opinion",
        }
    }
}

/// The state available to authorizers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AuthzContext<'a> {
    pub(crate) access: &'a AuthFlags,
    /// The RBAC roles and bindings, or `None` if they are not needed for this caller.
    pub(crate) policy: Option<&'a RbacPolicy>,
    /// The RBAC policy of a pre-existing cluster at the start of the run. `None` for a new cluster.
    pub(crate) initial_policy: Option<&'a RbacPolicy>,
    pub(crate) webhook_cache: &'a AuthzWebhookCache,
    /// The watch caches by [`Kind::index`], used to find a node's pods.
    pub(crate) caches: &'a [KindCache],
    pub(crate) now: SimTime,
}

type Authorizer = fn(&UserIdentity, &AuthzAttributes<'_>, &AuthzContext<'_>) -> Decision;

/// The name of the Webhook authorizer, which is the only authorizer that runs asynchronously.
const WEBHOOK: &str = "Webhook";

/// Every authorizer, by its name in `--authorization-mode`.
const AUTHORIZERS: &[(&str, Authorizer)] = &[
    ("Node", node::authorize_node),
    ("RBAC", authorize_rbac),
    ("ABAC", abac::authorize_abac),
    (WEBHOOK, webhook::authorize_webhook),
    ("AlwaysAllow", |_, _, _| Decision::Allow),
    ("AlwaysDeny", |_, _, _| Decision::NoOpinion),
];

pub(crate) fn is_authorization_mode(mode: &str) -> bool {
    AUTHORIZERS.iter().any(|(name, _)| *name == mode)
}

/// The group that bypasses authorization.
/// Source: kubernetes/apiserver:pkg/server/config.go `AuthorizeClientBearerToken`,
/// kubernetes/kubernetes:pkg/kubeapiserver/authorizer/config.go `NewPrivilegedGroups`.
pub(crate) const MASTERS_GROUP: &str = "system:masters";

impl<'a> AuthzContext<'a> {
    /// Returns the access review to send to the webhook, unless an earlier authorizer allows or denies the
    /// request.
    pub(crate) fn webhook_review(
        &self,
        identity: &UserIdentity,
        attrs: &AuthzAttributes<'_>,
    ) -> Option<AccessReview> {
        let is_reached = self.access.authorization_mode.0.iter().any(|mode| mode == WEBHOOK)
            && !identity.is_in_group(MASTERS_GROUP)
            && self.authorizer_decisions(identity, attrs).any(|(name, _)| name == WEBHOOK);
        is_reached.then(|| webhook::access_review(identity, attrs))
    }

    /// Yields each authorizer's decision, stopping after the first authorizer that allows or denies the
    /// request.
    fn authorizer_decisions<'q, 'w>(
        &'q self,
        identity: &'q UserIdentity,
        attrs: &'q AuthzAttributes<'w>,
    ) -> impl Iterator<Item = (&'static str, Decision)> + use<'q, 'a, 'w> {
        let mut decided = false;
        let chain = self.access.authorization_mode.0.iter();
        let chain = chain.filter_map(|mode| AUTHORIZERS.iter().find(|(name, _)| name == mode));
        chain.map_while(move |(name, decide)| {
            let decision = (!decided).then(|| decide(identity, attrs, self))?;
            decided = decision != Decision::NoOpinion;
            Some((*name, decision))
        })
    }
}

/// Rejects the request unless an authorizer allows it.
///
/// Errors: `Forbidden`, with upstream's message.
pub(crate) fn authorize(
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Result<(), Status> {
    let is_master = || identity.as_rbac_user().groups.iter().any(|group| group == MASTERS_GROUP);
    let allows = authz
        .authorizer_decisions(identity, attrs)
        .any(|(_, decision)| decision == Decision::Allow);
    if allows || is_master() { Ok(()) } else { Err(forbidden_status(identity, attrs, authz)) }
}

pub(crate) fn request_attributes<'a>(
    request: &'a ApiRequest,
    (namespace, name): (&'a str, &'a str),
) -> AuthzAttributes<'a> {
    let scope = match &request.call {
        ApiCall::List { scope, .. } => Some(scope),
        ApiCall::Get { .. }
        | ApiCall::Create { .. }
        | ApiCall::Update { .. }
        | ApiCall::Patch { .. }
        | ApiCall::Delete { .. }
        | ApiCall::Bind { .. }
        | ApiCall::Evict { .. }
        | ApiCall::Token { .. } => None,
    };
    // The name of a new object is in the request body, which authorizers do not read.
    let is_new = matches!(request.call, ApiCall::Create { .. });
    let name = if is_new { "" } else { scope.map_or(name, selected_name) };
    let ((verb, subresource), resource) = (request.spelling(), request.call.kind().into());
    AuthzAttributes { verb, resource, subresource, namespace, name, scope }
}

/// The object name in the field selector of a list or watch, or an empty string.
///
/// Source: kubernetes/apiserver:pkg/endpoints/request/requestinfo.go.
pub(crate) fn selected_name(scope: &ListWatchScope) -> &str {
    if let Some(FieldSelector::Name(name)) = &scope.field { name } else { "" }
}

/// Source: kubernetes/apiserver:pkg/endpoints/handlers/responsewriters/errors.go `Forbidden`,
/// pkg/authorization/union/union.go.
fn forbidden_status(
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Status {
    let AuthzAttributes { verb, resource, subresource, namespace, .. } = *attrs;
    let scope = if namespace.is_empty() {
        "at the cluster scope".to_owned()
    } else {
        format!("in the namespace \"{namespace}\"")
    };
    let mut message = format!(
        "User \"{}\" cannot {verb} resource \"{}{}{subresource}\" in API group \"{}\" {scope}",
        identity.user,
        resource.plural,
        if subresource.is_empty() { "" } else { "/" },
        resource.group,
    );
    let reasons = authz
        .authorizer_decisions(identity, attrs)
        .filter_map(|(name, _)| denial_reason(name, identity, attrs, authz));
    let reasons: Vec<String> = reasons.collect();
    if !reasons.is_empty() {
        message = format!("{message}: {}", reasons.join("\n"));
    }
    let status = forbidden((resource.plural, resource.group), attrs.name, &message);
    Status { cause: Status::CAUSE_NOT_AUTHORIZED.into(), ..status }
}

/// An authorizer's reason for not allowing a request.
fn denial_reason(
    authorizer: &str,
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Option<String> {
    match authorizer {
        "Node" => node::denial_reason(identity, attrs, authz),
        "RBAC" => {
            match authz.policy?.missing_roles(identity.as_rbac_user(), attrs.namespace).as_slice() {
                [] => None,
                [role] => Some(format!("RBAC: {role}")),
                roles => Some(format!("RBAC: [{}]", roles.join(", "))),
            }
        }
        "ABAC" => Some("No policy matched.".to_owned()),
        "AlwaysDeny" => Some("Everything is forbidden.".to_owned()),
        _ => None,
    }
}

/// Converts the attributes to an RBAC verb and target.
pub(crate) fn rbac_request<'a>(attrs: &AuthzAttributes<'a>) -> (&'a str, RequestTarget<'a>) {
    let AuthzResource { group, plural: resource, .. } = attrs.resource;
    let (subresource, name) = (attrs.subresource, attrs.name);
    (attrs.verb, RequestTarget::Resource { group, resource, subresource, name })
}

/// Allows a request if one of the user's roles permits it.
///
/// Simplified: components are also allowed to make requests that their initial roles did not permit. This is
/// because add-on roles are not fully modeled, and a pre-existing cluster's roles were written for other
/// versions.
/// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/rbac.go.
fn authorize_rbac(
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Decision {
    let allows = |policy: &RbacPolicy| {
        policy.allows(identity.as_rbac_user(), attrs.namespace, rbac_request(attrs)).is_some()
    };
    let allowed = if identity.class == UserClass::Component {
        debug_assert!(
            !identity.uses_bootstrap_roles() || allows(RbacPolicy::usual()),
            "no real role lets {} do this: {attrs:?}",
            identity.user
        );
        // The policy is `None` when the components' roles have not been modified.
        authz.policy.is_none_or(|policy| {
            allows(policy) || !allows(authz.initial_policy.unwrap_or(RbacPolicy::usual()))
        })
    } else {
        authz.policy.is_some_and(allows)
    };
    if allowed { Decision::Allow } else { Decision::NoOpinion }
}

#[cfg(test)]
mod tests {
    use super::super::authenticate::authenticate;
    use super::*;

    fn authorize_without_roles(
        identity: &UserIdentity,
        attrs: &AuthzAttributes<'_>,
    ) -> Result<(), Status> {
        let (access, policy) = (AuthFlags::default(), RbacPolicy::of([]));
        let (policy, webhook_cache, now) =
            (Some(&policy), &AuthzWebhookCache::default(), SimTime::ZERO);
        let (access, initial_policy, caches) = (&access, None, &[]);
        authorize(
            identity,
            attrs,
            &AuthzContext { access, policy, initial_policy, webhook_cache, caches, now },
        )
    }

    fn is_request_allowed(
        user: &'static str,
        verb: &'static str,
        kind: Kind,
        key: (&str, &str),
    ) -> bool {
        let identity = authenticate(&user.into()).expect("a name");
        let (subresource, scope) = ("", None);
        let (resource, namespace, name) = (kind.into(), key.0, key.1);
        authorize_without_roles(
            &identity,
            &AuthzAttributes { verb, resource, subresource, namespace, name, scope },
        )
        .is_ok()
    }

    #[test]
    fn kubelet_access_is_limited_to_its_node_and_lease() {
        let kubelet = "system:node:n1";
        assert!(is_request_allowed(kubelet, "patch", Kind::Node, ("", "n1")));
        assert!(!is_request_allowed(kubelet, "get", Kind::Node, ("", "n2")));
        assert!(!is_request_allowed(kubelet, "delete", Kind::Node, ("", "n1")));
        assert!(is_request_allowed(kubelet, "update", Kind::Lease, ("kube-node-lease", "n1")));
        assert!(!is_request_allowed(kubelet, "update", Kind::Lease, ("kube-node-lease", "n2")));
        assert!(!is_request_allowed(kubelet, "create", Kind::Deployment, ("default", "x")));
    }

    #[test]
    fn kubelet_pod_watch_requires_a_node_name_selector() {
        let identity = authenticate(&"system:node:n1".into()).expect("a name");
        let mut scope = ListWatchScope::default();
        let can_watch = |scope: &ListWatchScope| {
            let (namespace, name, subresource, scope) = ("", "", "", Some(scope));
            let (verb, resource) = ("watch", Kind::Pod.into());
            authorize_without_roles(
                &identity,
                &AuthzAttributes { verb, resource, subresource, namespace, name, scope },
            )
            .is_ok()
        };
        assert!(!can_watch(&scope));
        scope.field = Some(FieldSelector::NodeName("n1".into()));
        assert!(can_watch(&scope));
    }

    #[test]
    fn anonymous_request_gets_the_upstream_forbidden_message() {
        let identity = authenticate(&"system:anonymous".into()).expect("a name");
        let (verb, resource, subresource) = ("get", Kind::Pod.into(), "");
        let (namespace, name, scope) = ("default", "web", None);
        let attrs = AuthzAttributes { verb, resource, subresource, namespace, name, scope };
        assert_eq!(
            authorize_without_roles(&identity, &attrs).map_err(|status| status.message.to_string()),
            Err("pods \"web\" is forbidden: User \"system:anonymous\" cannot get resource \"pods\" in API group \"\" in the namespace \"default\"".to_owned())
        );
    }
}
