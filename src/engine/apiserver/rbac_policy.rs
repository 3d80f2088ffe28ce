//! The RBAC policy built from this server's cached roles and bindings, and privilege escalation
//! prevention.

use std::sync::Arc;

use crate::api::rbac::{PolicyRule, RbacPolicy, RequestTarget, uncovered_rules};
use crate::api::{Kind, Object, ObjectKey, Str};
use crate::wire::api::{ApiCall, Status, StatusReason};

use super::actor::ApiServer;
use super::authenticate::{Class, Identity};
use super::in_flight_requests::Call;
use super::status_errors::forbidden;

/// The kinds that policies are made of.
const KINDS: [Kind; 4] =
    [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];

impl ApiServer {
    /// The policy that holds now; none for those whom it does not concern.
    pub(super) fn policy_for(&mut self, who: &Identity) -> Option<Arc<RbacPolicy>> {
        if who.is_kubelet || who.class == Class::Component && self.has_kept_roles() {
            return None;
        }
        Some(self.present_policy())
    }

    /// What roles and bindings allow now.
    pub(super) fn present_policy(&mut self) -> Arc<RbacPolicy> {
        let policy = self.read_policy();
        self.policy.get_or_insert(policy).clone()
    }

    /// The same without keeping it for the next request.
    pub(super) fn read_policy(&self) -> Arc<RbacPolicy> {
        self.policy.clone().unwrap_or_else(|| {
            let objects = KINDS.into_iter().flat_map(|kind| self.caches[kind.index()].all());
            Arc::new(if self.knows_roles() {
                RbacPolicy::stored(objects)
            } else {
                RbacPolicy::of(objects)
            })
        })
    }

    /// Whether all roles are objects that this server has seen.
    ///
    /// Simplified: before, the usual ones count; upstream a server refuses calls then, and is not ready.
    fn knows_roles(&self) -> bool {
        self.config.stores_roles
            && KINDS.into_iter().all(|kind| self.caches[kind.index()].is_ready())
    }

    /// Whether components have the roles that they had in the beginning. All that they ask for is allowed
    /// then, so that nobody need look.
    fn has_kept_roles(&mut self) -> bool {
        if !self.knows_roles() {
            return true;
        }
        if let Some(kept) = self.roles_kept {
            return kept;
        }
        let kept = self.present_policy().keeps_components(self.first_policy());
        self.roles_kept = Some(kept);
        kept
    }

    /// What was allowed in the beginning.
    fn first_policy(&self) -> &RbacPolicy {
        match &self.found_policy {
            Some(found) => found,
            None => RbacPolicy::usual(),
        }
    }

    /// A watch has told of changes. The policy follows them one by one: to read all roles again for each
    /// would cost the more, the more there are.
    pub(super) fn policy_follows(&mut self, kind: Kind, changed: impl Iterator<Item = ObjectKey>) {
        if !KINDS.contains(&kind) {
            return;
        }
        let kept = self.policy.take().filter(|_| kind != Kind::ClusterRole && self.knows_roles());
        self.policy_changed(kind);
        let Some(mut policy) = kept else { return };
        let own = Arc::make_mut(&mut policy);
        for key in changed {
            let now = self.caches[kind.index()].get(&key);
            own.follow(kind, &key, now.map(|entry| &entry.object));
        }
        self.policy = Some(policy);
    }

    /// Objects of a kind have changed, nobody says which.
    pub(super) fn policy_changed(&mut self, kind: Kind) {
        if !KINDS.contains(&kind) {
            return;
        }
        (self.policy, self.roles_kept) = (None, None);
        self.turned_away.retain(|(_, reason)| *reason != StatusReason::Forbidden);
        if self.config.was_there && self.found_policy.is_none() && self.knows_roles() {
            self.found_policy = Some(self.present_policy());
        }
    }

    /// Whether a component may be refused what it asks for: it has lost a role, or roles do not count.
    #[must_use]
    pub fn misses_roles(&self) -> bool {
        let mut modes = self.config.access.authorization_mode.0.iter();
        self.roles_kept == Some(false) || !modes.any(|own| own == "RBAC" || own == "AlwaysAllow")
    }

    /// Refuses roles and bindings by which their writer gives away more than he has, whether he writes
    /// them whole or changes a part; `stored` is what there was before.
    ///
    /// Errors: `Forbidden`.
    pub(super) fn may_grant(
        &mut self,
        call: &Call,
        (object, stored): (&Object, Option<&Object>),
    ) -> Result<(), Status> {
        let writes = matches!(
            call.request.call,
            ApiCall::Create { .. } | ApiCall::Update { .. } | ApiCall::Patch { .. }
        );
        let Some(who) = call.who.as_ref().filter(|_| writes && KINDS.contains(&object.kind()))
        else {
            return Ok(());
        };
        if who.class == Class::Component {
            return Ok(());
        }
        let policy = self.policy_for(who);
        policy.map_or(Ok(()), |policy| confirm_no_escalation(who, &policy, (object, stored)))
    }
}

/// Refuses to give somebody what the giver has not got: nobody becomes more than he is by writing a
/// role for himself.
///
/// Errors: `Forbidden`, with the rules that are missing.
/// Source: kubernetes/kubernetes:pkg/registry/rbac/clusterrole/policybased/storage.go,
/// pkg/registry/rbac/rolebinding/policybased/storage.go.
fn confirm_no_escalation(
    who: &Identity,
    policy: &RbacPolicy,
    (object, stored): (&Object, Option<&Object>),
) -> Result<(), Status> {
    if stored.is_some_and(|stored| changes_only_ties(object, stored)) {
        return Ok(());
    }
    let (meta, caller) = (object.meta(), who.caller());
    let may = |verb: &str, kind: Kind, name: &str| {
        let (group, resource) = (kind.group(), kind.plural());
        let target = RequestTarget::Resource { group, resource, subresource: "", name };
        policy.allows(caller, &meta.namespace, (verb, target)).is_some()
    };
    let granted = match policy.given(object) {
        Some((kind, name, rules)) if !may("bind", kind, &name) => rules,
        None if !may("escalate", object.kind(), &meta.name) => policy.written(object),
        Some(_) | None => return Ok(()),
    };
    let owned: Vec<PolicyRule> =
        policy.rules(caller, &meta.namespace).map(|(_, rule)| rule.clone()).collect();
    let missing = uncovered_rules(&owned, &granted);
    if missing.is_empty() {
        // Such a role gathers whatever others will be given its labels.
        let gathers = is_gathered(object) || stored.is_some_and(is_gathered);
        if gathers && !uncovered_rules(&owned, &everything()).is_empty() {
            let why = "must have cluster-admin privileges to use the aggregationRule";
            return Err(forbidden(object.kind(), &meta.name, why));
        }
        return Ok(());
    }
    let groups: Vec<String> = caller.groups.iter().map(|group| format!("{group:?}")).collect();
    let mut lines: Vec<String> = joined(&missing).iter().map(PolicyRule::to_string).collect();
    lines.sort();
    let why = format!(
        "user {:?} (groups=[{}]) is attempting to grant RBAC permissions not currently held:\n{}",
        caller.name,
        groups.join(" "),
        lines.join("\n")
    );
    Err(forbidden(object.kind(), &meta.name, &why))
}

/// Whether a change concerns only owners and finalizers, which everybody may change who may write.
///
/// Source: kubernetes/kubernetes:pkg/registry/rbac/helpers.go `IsOnlyMutatingGCFields`.
fn changes_only_ties(object: &Object, stored: &Object) -> bool {
    let mut next = object.clone();
    let (meta, before) = (next.meta_mut(), stored.meta());
    meta.owner_references = before.owner_references.clone();
    meta.finalizers = before.finalizers.clone();
    next == *stored
}

/// Whether a role is made of others.
fn is_gathered(object: &Object) -> bool {
    let selectors = object.meta().rest.at("/aggregationRule/clusterRoleSelectors");
    object.kind() == Kind::ClusterRole
        && selectors.and_then(|own| own.as_array()).is_some_and(|own| !own.is_empty())
}

/// What a cluster's administrator may do.
fn everything() -> [PolicyRule; 2] {
    let all = || vec![arcstr::literal!("*")];
    let objects = PolicyRule { api_groups: all(), resources: all(), ..PolicyRule::default() };
    let paths = PolicyRule { non_resource_urls: all(), ..PolicyRule::default() };
    [objects, paths].map(|rule| PolicyRule { verbs: all(), ..rule })
}

/// Rules of one verb each, with the verbs for the same thing together.
fn joined(parts: &[PolicyRule]) -> Vec<PolicyRule> {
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

    fn role(rules: serde_json::Value) -> Object {
        let json = json!({"metadata": {"name": "own", "namespace": "shop"}, "rules": rules});
        Object::from_json(Kind::Role, json).expect("a role")
    }

    #[test]
    fn nobody_gives_what_he_has_not() {
        let binding = json!({"metadata": {"name": "b", "namespace": "shop"},
            "roleRef": {"kind": "ClusterRole", "name": "admin"},
            "subjects": [{"kind": "User", "name": "ayse"}]});
        let binding = Object::from_json(Kind::RoleBinding, binding).expect("a binding");
        let policy = RbacPolicy::of(&[binding]);
        let who = authenticate(&"/O=dev/CN=ayse".into()).expect("a name");
        let asks = |object: Object| confirm_no_escalation(&who, &policy, (&object, None));
        let pods = json!({"apiGroups": [""], "resources": ["pods"], "verbs": ["get", "list"]});
        assert!(asks(role(json!([pods]))).is_ok());
        let nodes = json!({"apiGroups": [""], "resources": ["nodes"], "verbs": ["get", "list"]});
        let why = asks(role(json!([pods, nodes]))).expect_err("too much");
        assert_eq!(
            why.message,
            "roles.rbac.authorization.k8s.io \"own\" is forbidden: user \"ayse\" \
             (groups=[\"dev\" \"system:authenticated\"]) is attempting to grant RBAC permissions not \
             currently held:\n{APIGroups:[\"\"], Resources:[\"nodes\"], Verbs:[\"get\" \"list\"]}"
        );
    }
}
