//! Step 2, authorization: a chain of authorizers, of which the first with an opinion decides.
//!
//! As kubeadm sets it up: `--authorization-mode=Node,RBAC`. What no authorizer allows is forbidden.
//! Before all of them stands the group `system:masters`, which may do everything, and which nobody can
//! take anything from but by a new authority for certificates.

mod abac;
mod denial_details;
mod node;
mod simulated_webhook_service;
mod webhook;

use crate::api::Kind;
use crate::api::rbac::{RbacPolicy, RequestTarget};
use crate::kernel::SimTime;
use crate::wire::api::{ApiCall, ApiRequest, FieldSelector, Scope, Status};
use crate::wire::authorization_webhook_messages::AccessReview;

use super::auth_flags::Access;
use super::authenticate::{Class, Identity};
use super::status_errors::forbidden;
use super::watchcache::KindCache;

pub(super) use abac::PolicyFile;
pub(super) use denial_details::evidence;
pub use simulated_webhook_service::WebhookService;
pub(super) use webhook::{Remembered, Said};

/// What is to be touched.
#[derive(Clone, Copy, Debug)]
pub(super) struct Resource<'a> {
    /// Its kind; none for what is no object, as the `users` that somebody can impersonate.
    pub(super) kind: Option<Kind>,
    /// The group of the API; empty for the core group.
    pub(super) group: &'a str,
    /// `pods`.
    pub(super) plural: &'a str,
}

impl From<Kind> for Resource<'_> {
    fn from(kind: Kind) -> Self {
        Resource { kind: Some(kind), group: kind.group(), plural: kind.plural() }
    }
}

/// What is to be done.
#[derive(Clone, Copy, Debug)]
pub(super) struct Attributes<'a> {
    /// `get`, `list`, `watch`, `create`, `update`, `patch`, `delete`.
    pub(super) verb: &'a str,
    /// With what.
    pub(super) resource: Resource<'a>,
    /// `status`, `scale`, `eviction` …; empty for the object itself.
    pub(super) subresource: &'a str,
    /// In which namespace; empty for all, and for kinds without.
    pub(super) namespace: &'a str,
    /// With which object; empty for many.
    pub(super) name: &'a str,
    /// For a list or a watch: which objects.
    pub(super) scope: Option<&'a Scope>,
}

/// What an authorizer says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Decision {
    Allow,
    NoOpinion,
}

impl Decision {
    const fn word(self) -> &'static str {
        match self {
            Decision::Allow => "allow",
            Decision::NoOpinion => "no opinion",
        }
    }
}

/// By what the authorizers judge.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rights<'a> {
    /// The flags.
    pub(super) access: &'a Access,
    /// The roles and bindings; none for those whom they do not concern.
    pub(super) policy: Option<&'a RbacPolicy>,
    /// Those of a cluster that was there before, as they were then; none: it is a new one.
    pub(super) before: Option<&'a RbacPolicy>,
    /// What the webhook has said.
    pub(super) remembered: &'a Remembered,
    /// What the caches hold, by [`Kind::index`]: which pods run where.
    pub(super) caches: &'a [KindCache],
    /// The moment.
    pub(super) now: SimTime,
}

/// Says what it thinks of a user who wants to do something.
type Authorizer = fn(&Identity, &Attributes<'_>, &Rights<'_>) -> Decision;

/// The authorizer that takes time.
const WEBHOOK: &str = "Webhook";

/// Every authorizer, by its name in `--authorization-mode`.
const AUTHORIZERS: &[(&str, Authorizer)] = &[
    ("Node", node::node),
    ("RBAC", rbac),
    ("ABAC", abac::abac),
    (WEBHOOK, webhook::webhook),
    ("AlwaysAllow", |_, _, _| Decision::Allow),
    ("AlwaysDeny", |_, _, _| Decision::NoOpinion),
];

/// Whether there is an authorizer of that name.
pub(super) fn is_mode(word: &str) -> bool {
    AUTHORIZERS.iter().any(|(name, _)| *name == word)
}

/// The group that may do everything, whoever is asked.
/// Source: kubernetes/apiserver:pkg/server/config.go `AuthorizeClientBearerToken`,
/// kubernetes/kubernetes:pkg/kubeapiserver/authorizer/config.go `NewPrivilegedGroups`.
pub(super) const MASTERS: &str = "system:masters";

impl<'a> Rights<'a> {
    /// The question for the webhook, if nobody before it has an opinion.
    pub(super) fn for_webhook(
        &self,
        who: &Identity,
        what: &Attributes<'_>,
    ) -> Option<AccessReview> {
        let is_asked = self.access.authorization_mode.0.iter().any(|mode| mode == WEBHOOK)
            && !who.is_in(MASTERS)
            && self.ask(who, what).any(|(name, _)| name == WEBHOOK);
        is_asked.then(|| webhook::question(who, what))
    }

    /// What each authorizer says, up to the first with an opinion.
    fn ask<'q, 'w>(
        &'q self,
        who: &'q Identity,
        what: &'q Attributes<'w>,
    ) -> impl Iterator<Item = (&'static str, Decision)> + use<'q, 'a, 'w> {
        let mut decided = false;
        let chain = self.access.authorization_mode.0.iter();
        let chain = chain.filter_map(|mode| AUTHORIZERS.iter().find(|(name, _)| name == mode));
        chain.map_while(move |(name, decide)| {
            let decision = (!decided).then(|| decide(who, what, self))?;
            decided = decision != Decision::NoOpinion;
            Some((*name, decision))
        })
    }
}

/// Refuses what no authorizer allows.
///
/// Errors: `Forbidden`, worded as Kubernetes does.
pub(super) fn authorize(
    who: &Identity,
    what: &Attributes<'_>,
    rights: &Rights<'_>,
) -> Result<(), Status> {
    let is_master = || who.caller().groups.iter().any(|group| group == MASTERS);
    let allows = rights.ask(who, what).any(|(_, decision)| decision == Decision::Allow);
    if allows || is_master() { Ok(()) } else { Err(refusal(who, what, rights)) }
}

/// The attributes of a call; `key` are its namespace and name.
pub(super) fn attributes<'a>(
    request: &'a ApiRequest,
    (namespace, name): (&'a str, &'a str),
) -> Attributes<'a> {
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
    // The name of a new object stands in the body, which no authorizer reads.
    let is_new = matches!(request.call, ApiCall::Create { .. });
    let name = if is_new { "" } else { scope.map_or(name, name_in) };
    let ((verb, subresource), resource) = (request.spelling(), request.call.kind().into());
    Attributes { verb, resource, subresource, namespace, name, scope }
}

/// The one object that a list or a watch is about; empty for many.
///
/// Source: kubernetes/apiserver:pkg/endpoints/request/requestinfo.go.
pub(super) fn name_in(scope: &Scope) -> &str {
    if let Some(FieldSelector::Name(name)) = &scope.field { name } else { "" }
}

/// Source: kubernetes/apiserver:pkg/endpoints/handlers/responsewriters/errors.go `Forbidden`,
/// pkg/authorization/union/union.go.
fn refusal(who: &Identity, what: &Attributes<'_>, rights: &Rights<'_>) -> Status {
    let Attributes { verb, resource, subresource, namespace, .. } = *what;
    let place = if namespace.is_empty() {
        "at the cluster scope".to_owned()
    } else {
        format!("in the namespace \"{namespace}\"")
    };
    let mut why = format!(
        "User \"{}\" cannot {verb} resource \"{}{}{subresource}\" in API group \"{}\" {place}",
        who.user,
        resource.plural,
        if subresource.is_empty() { "" } else { "/" },
        resource.group,
    );
    let reasons = rights.ask(who, what).filter_map(|(name, _)| reason(name, who, what, rights));
    let reasons: Vec<String> = reasons.collect();
    if !reasons.is_empty() {
        why = format!("{why}: {}", reasons.join("\n"));
    }
    forbidden((resource.plural, resource.group), what.name, &why)
}

/// What an authorizer that has not allowed something says of it.
fn reason(
    authorizer: &str,
    who: &Identity,
    what: &Attributes<'_>,
    rights: &Rights<'_>,
) -> Option<String> {
    match authorizer {
        "Node" => node::reason(who, what, rights),
        "RBAC" => match rights.policy?.missing_roles(who.caller(), what.namespace).as_slice() {
            [] => None,
            [one] => Some(format!("RBAC: {one}")),
            all => Some(format!("RBAC: [{}]", all.join(", "))),
        },
        "ABAC" => Some("No policy matched.".to_owned()),
        "AlwaysDeny" => Some("Everything is forbidden.".to_owned()),
        _ => None,
    }
}

/// The verb and the thing, as roles name them.
pub(super) fn asked<'a>(what: &Attributes<'a>) -> (&'a str, RequestTarget<'a>) {
    let Resource { group, plural: resource, .. } = what.resource;
    let (subresource, name) = (what.subresource, what.name);
    (what.verb, RequestTarget::Resource { group, resource, subresource, name })
}

/// Whoever has a role that allows it.
///
/// Simplified: components may also do what no role allowed them in the beginning: the roles of add-ons are
/// not all written down, and those of a cluster that was there before were made for other versions.
/// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/rbac.go.
fn rbac(who: &Identity, what: &Attributes<'_>, rights: &Rights<'_>) -> Decision {
    let allows = |own: &RbacPolicy| own.allows(who.caller(), what.namespace, asked(what)).is_some();
    let allowed = if who.class == Class::Component {
        debug_assert!(
            !who.has_usual_roles() || allows(RbacPolicy::usual()),
            "no real role lets {} do this: {what:?}",
            who.user
        );
        // Without a policy nobody has touched the roles of components.
        rights
            .policy
            .is_none_or(|own| allows(own) || !allows(rights.before.unwrap_or(RbacPolicy::usual())))
    } else {
        rights.policy.is_some_and(allows)
    };
    if allowed { Decision::Allow } else { Decision::NoOpinion }
}

#[cfg(test)]
mod tests {
    use super::super::authenticate::authenticate;
    use super::*;

    fn judge(who: &Identity, what: &Attributes<'_>) -> Result<(), Status> {
        let (access, policy) = (Access::default(), RbacPolicy::of([]));
        let (policy, remembered, now) = (Some(&policy), &Remembered::default(), SimTime::ZERO);
        let (access, before, caches) = (&access, None, &[]);
        authorize(who, what, &Rights { access, policy, before, remembered, caches, now })
    }

    fn check(user: &'static str, verb: &'static str, kind: Kind, key: (&str, &str)) -> bool {
        let who = authenticate(&user.into()).expect("a name");
        let (subresource, scope) = ("", None);
        let (resource, namespace, name) = (kind.into(), key.0, key.1);
        judge(&who, &Attributes { verb, resource, subresource, namespace, name, scope }).is_ok()
    }

    #[test]
    fn a_kubelet_writes_only_what_is_its_own() {
        let kubelet = "system:node:n1";
        assert!(check(kubelet, "patch", Kind::Node, ("", "n1")));
        assert!(!check(kubelet, "get", Kind::Node, ("", "n2")));
        assert!(!check(kubelet, "delete", Kind::Node, ("", "n1")));
        assert!(check(kubelet, "update", Kind::Lease, ("kube-node-lease", "n1")));
        assert!(!check(kubelet, "update", Kind::Lease, ("kube-node-lease", "n2")));
        assert!(!check(kubelet, "create", Kind::Deployment, ("default", "x")));
    }

    #[test]
    fn a_kubelet_watches_only_its_own_pods() {
        let who = authenticate(&"system:node:n1".into()).expect("a name");
        let mut scope = Scope::default();
        let may = |scope: &Scope| {
            let (namespace, name, subresource, scope) = ("", "", "", Some(scope));
            let (verb, resource) = ("watch", Kind::Pod.into());
            judge(&who, &Attributes { verb, resource, subresource, namespace, name, scope }).is_ok()
        };
        assert!(!may(&scope));
        scope.field = Some(FieldSelector::NodeName("n1".into()));
        assert!(may(&scope));
    }

    #[test]
    fn the_anonymous_are_told_what_they_may_not_do() {
        let who = authenticate(&"system:anonymous".into()).expect("a name");
        let (verb, resource, subresource) = ("get", Kind::Pod.into(), "");
        let (namespace, name, scope) = ("default", "web", None);
        let what = Attributes { verb, resource, subresource, namespace, name, scope };
        assert_eq!(
            judge(&who, &what).map_err(|status| status.message.to_string()),
            Err("pods \"web\" is forbidden: User \"system:anonymous\" cannot get resource \"pods\" in API group \"\" in the namespace \"default\"".to_owned())
        );
    }
}
