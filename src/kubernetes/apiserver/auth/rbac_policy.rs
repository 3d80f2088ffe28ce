//! The RBAC policy built from this server's cached roles and bindings, and privilege escalation
//! prevention.

use std::sync::Arc;

use crate::api::rbac::{
    PolicyRule, RbacPolicy, RequestTarget, metrics_reader_role, uncovered_rules,
};
use crate::api::{Kind, Object, ObjectKey, Str};
use crate::kernel::StableSort as _;
use crate::wire::api::{ApiCall, Status, StatusReason};

use super::authenticate::{UserClass, UserIdentity};
use crate::actor::ApiServer;
use crate::in_flight_requests::InFlightRequest;
use crate::status_errors::forbidden;

const RBAC_KINDS: [Kind; 4] =
    [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];

impl ApiServer {
    /// The current policy, or `None` if it is not needed to authorize this caller.
    pub(crate) fn load_policy_for_caller(
        &mut self,
        identity: &UserIdentity,
    ) -> Option<Arc<RbacPolicy>> {
        if identity.is_kubelet
            || identity.class == UserClass::Component && self.has_initial_component_roles()
        {
            return None;
        }
        Some(self.get_or_build_policy())
    }

    /// Returns the policy, building and caching it if necessary.
    pub(crate) fn get_or_build_policy(&mut self) -> Arc<RbacPolicy> {
        let policy = self.rbac_policy_snapshot();
        self.policy.get_or_insert(policy).clone()
    }

    /// Like `get_or_build_policy`, but does not cache the result.
    pub(crate) fn rbac_policy_snapshot(&self) -> Arc<RbacPolicy> {
        self.policy.clone().unwrap_or_else(|| {
            let objects = RBAC_KINDS.into_iter().flat_map(|kind| self.caches[kind.index()].all());
            let objects = objects.chain(self.implied_role());
            Arc::new(if self.are_rbac_caches_synced() {
                RbacPolicy::stored(objects)
            } else {
                RbacPolicy::of(objects)
            })
        })
    }

    /// The metrics server's ClusterRole, if it applies and no stored role of that name replaces it.
    pub fn implied_role(&self) -> Option<&Object> {
        if !self.config.implies_metrics_reader {
            return None;
        }
        let role = metrics_reader_role();
        self.caches[Kind::ClusterRole.index()].get(&role.key()).is_none().then_some(role)
    }

    /// Whether roles are stored as objects and all RBAC caches are synced.
    ///
    /// Simplified: the bootstrap roles apply until the RBAC caches are synced. Upstream rejects requests and
    /// reports that it is not ready.
    fn are_rbac_caches_synced(&self) -> bool {
        self.config.stores_roles
            && RBAC_KINDS.into_iter().all(|kind| self.caches[kind.index()].is_ready())
    }

    /// Whether components still have their initial roles. If so, their requests are allowed without an RBAC
    /// check.
    fn has_initial_component_roles(&mut self) -> bool {
        if !self.are_rbac_caches_synced() {
            return true;
        }
        if let Some(unchanged) = self.has_default_roles {
            return unchanged;
        }
        let unchanged = self.get_or_build_policy().keeps_components(self.baseline_policy());
        self.has_default_roles = Some(unchanged);
        unchanged
    }

    /// The policy at the start of the run.
    fn baseline_policy(&self) -> &RbacPolicy {
        match &self.initial_policy {
            Some(policy) => policy,
            None => RbacPolicy::usual(),
        }
    }

    /// Applies watch events to the policy incrementally, because a rebuild is linear in the number of roles.
    pub(crate) fn update_policy(&mut self, kind: Kind, changed: impl Iterator<Item = ObjectKey>) {
        if !RBAC_KINDS.contains(&kind) {
            return;
        }
        let cached = self
            .policy
            .take()
            .filter(|_| kind != Kind::ClusterRole && self.are_rbac_caches_synced());
        self.invalidate_policy(kind);
        let Some(mut policy) = cached else { return };
        let updated = Arc::make_mut(&mut policy);
        for key in changed {
            let current = self.caches[kind.index()].get(&key);
            updated.follow(kind, &key, current.map(|entry| &entry.object));
        }
        self.policy = Some(policy);
    }

    /// Discards the cached RBAC policy when objects of `kind` have changed but the individual changes are not
    /// known.
    pub(crate) fn invalidate_policy(&mut self, kind: Kind) {
        if !RBAC_KINDS.contains(&kind) {
            return;
        }
        (self.policy, self.has_default_roles) = (None, None);
        self.reported_denials.retain(|(_, reason)| *reason != StatusReason::Forbidden);
        if self.config.was_there && self.initial_policy.is_none() && self.are_rbac_caches_synced() {
            self.initial_policy = Some(self.get_or_build_policy());
        }
    }

    /// Whether a component's request could be denied, because it lost a role or RBAC is disabled.
    pub fn misses_roles(&self) -> bool {
        let mut modes = self.config.access.authorization_mode.0.iter();
        self.has_default_roles == Some(false)
            || !modes.any(|mode| mode == "RBAC" || mode == "AlwaysAllow")
    }

    /// Rejects a create, update or patch of a role or binding that grants more than the caller holds.
    /// `stored` is the previous version.
    ///
    /// Errors: `Forbidden`.
    pub(crate) fn check_escalation(
        &mut self,
        call: &InFlightRequest,
        (object, stored): (&Object, Option<&Object>),
    ) -> Result<(), Status> {
        let writes = matches!(
            call.request.call,
            ApiCall::Create { .. } | ApiCall::Update { .. } | ApiCall::Patch { .. }
        );
        let Some(identity) =
            call.identity.as_ref().filter(|_| writes && RBAC_KINDS.contains(&object.kind()))
        else {
            return Ok(());
        };
        if identity.class == UserClass::Component {
            return Ok(());
        }
        let policy = self.load_policy_for_caller(identity);
        policy.map_or(Ok(()), |policy| confirm_no_escalation(identity, &policy, (object, stored)))
    }
}

/// Prevents privilege escalation: a user can grant only permissions that the user already holds.
///
/// Errors: `Forbidden`, with the rules that are missing.
/// Source: kubernetes/kubernetes:pkg/registry/rbac/clusterrole/policybased/storage.go,
/// pkg/registry/rbac/rolebinding/policybased/storage.go.
fn confirm_no_escalation(
    identity: &UserIdentity,
    policy: &RbacPolicy,
    (object, stored): (&Object, Option<&Object>),
) -> Result<(), Status> {
    if stored.is_some_and(|stored| only_gc_fields_changed(object, stored)) {
        return Ok(());
    }
    let (meta, caller) = (object.meta(), identity.as_rbac_user());
    let is_allowed = |verb: &str, kind: Kind, name: &str| {
        let (group, resource) = (kind.group(), kind.plural());
        let target = RequestTarget::Resource { group, resource, subresource: "", name };
        policy.allows(caller, &meta.namespace, (verb, target)).is_some()
    };
    let granted = match policy.given(object) {
        Some((kind, name, rules)) if !is_allowed("bind", kind, &name) => rules,
        None if !is_allowed("escalate", object.kind(), &meta.name) => policy.written(object),
        Some(_) | None => return Ok(()),
    };
    let owned: Vec<PolicyRule> =
        policy.rules(caller, &meta.namespace).map(|(_, rule)| rule.clone()).collect();
    let missing = uncovered_rules(&owned, &granted);
    if missing.is_empty() {
        // An aggregated role can gain the rules of any role with matching labels.
        let aggregates = is_aggregated(object) || stored.is_some_and(is_aggregated);
        if aggregates && !uncovered_rules(&owned, &cluster_admin_rules()).is_empty() {
            let message = "must have cluster-admin privileges to use the aggregationRule";
            return Err(forbidden(object.kind(), &meta.name, message));
        }
        return Ok(());
    }
    let groups: Vec<String> = caller.groups.iter().map(|group| format!("{group:?}")).collect();
    let mut lines: Vec<String> = merge_verbs(&missing).iter().map(PolicyRule::to_string).collect();
    lines.stable_sort();
    let message = format!(
        "user {:?} (groups=[{}]) is attempting to grant RBAC permissions not currently held:\n{}",
        caller.name,
        groups.join(" "),
        lines.join("\n")
    );
    Err(forbidden(object.kind(), &meta.name, &message))
}

/// Whether an update changes only owner references and finalizers, which needs no escalation check.
///
/// Source: kubernetes/kubernetes:pkg/registry/rbac/helpers.go `IsOnlyMutatingGCFields`.
fn only_gc_fields_changed(object: &Object, stored: &Object) -> bool {
    let mut next = object.clone();
    let (meta, before) = (next.meta_mut(), stored.meta());
    meta.owner_references = before.owner_references.clone();
    meta.finalizers = before.finalizers.clone();
    next == *stored
}

fn is_aggregated(object: &Object) -> bool {
    let selectors = object.meta().rest.at("/aggregationRule/clusterRoleSelectors");
    object.kind() == Kind::ClusterRole
        && selectors.and_then(|list| list.as_array()).is_some_and(|list| !list.is_empty())
}

fn cluster_admin_rules() -> [PolicyRule; 2] {
    let wildcard = || vec![arcstr::literal!("*")];
    let objects =
        PolicyRule { api_groups: wildcard(), resources: wildcard(), ..PolicyRule::default() };
    let paths = PolicyRule { non_resource_urls: wildcard(), ..PolicyRule::default() };
    [objects, paths].map(|rule| PolicyRule { verbs: wildcard(), ..rule })
}

/// Merges single-verb rules that differ only in their verb.
fn merge_verbs(parts: &[PolicyRule]) -> Vec<PolicyRule> {
    let mut rules: Vec<PolicyRule> = Vec::new();
    for part in parts {
        let same = |rule: &&mut PolicyRule| {
            let verbs: Vec<Str> = rule.verbs.clone();
            PolicyRule { verbs, ..part.clone() } == **rule
        };
        match rules.iter_mut().find(same) {
            Some(rule) => rule.verbs.extend(part.verbs.iter().cloned()),
            None => rules.push(part.clone()),
        }
    }
    rules
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::authenticate::authenticate;
    use super::*;

    fn role_with_rules(rules: serde_json::Value) -> Object {
        let json = json!({"metadata": {"name": "own", "namespace": "shop"}, "rules": rules});
        Object::from_json(Kind::Role, json).expect("a role")
    }

    #[test]
    fn granting_unheld_permissions_is_forbidden() {
        let binding = json!({"metadata": {"name": "b", "namespace": "shop"},
            "roleRef": {"kind": "ClusterRole", "name": "admin"},
            "subjects": [{"kind": "User", "name": "ayse"}]});
        let binding = Object::from_json(Kind::RoleBinding, binding).expect("a binding");
        let policy = RbacPolicy::of(&[binding]);
        let identity = authenticate(&"/O=dev/CN=ayse".into()).expect("a name");
        let check = |object: Object| confirm_no_escalation(&identity, &policy, (&object, None));
        let pods = json!({"apiGroups": [""], "resources": ["pods"], "verbs": ["get", "list"]});
        assert!(check(role_with_rules(json!([pods]))).is_ok());
        let nodes = json!({"apiGroups": [""], "resources": ["nodes"], "verbs": ["get", "list"]});
        let error = check(role_with_rules(json!([pods, nodes]))).expect_err("too much");
        assert_eq!(
            error.message,
            "roles.rbac.authorization.k8s.io \"own\" is forbidden: user \"ayse\" \
             (groups=[\"dev\" \"system:authenticated\"]) is attempting to grant RBAC permissions not \
             currently held:\n{APIGroups:[\"\"], Resources:[\"nodes\"], Verbs:[\"get\" \"list\"]}"
        );
    }
}
