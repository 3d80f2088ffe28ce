//! The RBAC authorizer, which finds the binding that allows a request.

use std::sync::{Arc, OnceLock};

use serde::Deserialize;

use super::bindings::{RbacSubject, RbacUser, RoleBinding, RoleRef};
use super::{PolicyRule, RequestTarget, bootstrap_policy};
use crate::api::{
    Kind, LabelSelector, Labels, Object, ObjectKey, RawFields, Str, json_deserializer,
};
use crate::kernel::{OrderedMap, OrderedSet};

type RoleRules = Arc<[PolicyRule]>;

/// A ClusterRole before aggregation.
#[derive(Clone, Debug, Default)]
struct ClusterRole {
    /// The labels that aggregation rules select on.
    labels: Labels,
    /// The selectors of the `aggregationRule`. If set, `rules` is ignored.
    aggregation: Option<Vec<LabelSelector>>,
    rules: RoleRules,
}

/// All roles and bindings of a cluster. Requests are denied unless a rule allows them; there are no deny
/// rules.
#[derive(Clone, Debug)]
pub struct RbacPolicy {
    /// The rules of each role. ClusterRoles have an empty namespace.
    roles: OrderedMap<ObjectKey, RoleRules>,
    /// ClusterRoleBindings have an empty namespace and so sort first.
    bindings: OrderedMap<ObjectKey, RoleBinding>,
}

/// Deserializes a field of an unstructured object, or returns the default.
fn field_or_default<T: for<'de> Deserialize<'de> + Default>(object: &Object, name: &str) -> T {
    let rest = &object.meta().rest;
    rest.get(name).and_then(|value| json_deserializer::read(value).ok()).unwrap_or_default()
}

/// Parses the rules of a role. The parsed rules of the default bootstrap roles are cached.
fn parse_rules(role: &Object) -> RoleRules {
    static BOOTSTRAP: OnceLock<OrderedMap<ObjectKey, (RawFields, RoleRules)>> = OnceLock::new();
    let read =
        |role: &Object| -> RoleRules { field_or_default::<Vec<PolicyRule>>(role, "rules").into() };
    let defaults = BOOTSTRAP.get_or_init(|| {
        let is_role = |object: &&Object| matches!(object.kind(), Kind::ClusterRole | Kind::Role);
        let roles = bootstrap_policy::bootstrap_objects().iter().filter(is_role);
        roles.map(|role| (role.key(), (role.meta().rest.clone(), read(role)))).collect()
    });
    let cached = defaults.get(&role.key()).filter(|(rest, _)| *rest == role.meta().rest);
    cached.map_or_else(|| read(role), |(_, rules)| rules.clone())
}

fn parse_binding(object: &Object) -> RoleBinding {
    RoleBinding {
        name: object.meta().name.clone(),
        namespace: object.meta().namespace.clone(),
        role: field_or_default(object, "roleRef"),
        subjects: field_or_default(object, "subjects"),
    }
}

impl RbacPolicy {
    /// Builds the policy from the default roles and bindings plus `objects`, which override defaults of the
    /// same name.
    pub fn of<'o>(objects: impl IntoIterator<Item = &'o Object>) -> RbacPolicy {
        RbacPolicy::stored(
            bootstrap_policy::bootstrap_objects()
                .iter()
                .chain(bootstrap_policy::kubeadm_objects())
                .chain(objects),
        )
    }

    /// Returns the default policy of a new cluster.
    pub fn usual() -> &'static RbacPolicy {
        static BOOTSTRAP: OnceLock<RbacPolicy> = OnceLock::new();
        BOOTSTRAP.get_or_init(|| RbacPolicy::of([]))
    }

    /// Builds the policy from `objects` only. Kinds other than roles and bindings are ignored.
    pub fn stored<'o>(objects: impl IntoIterator<Item = &'o Object>) -> RbacPolicy {
        let mut cluster_roles: OrderedMap<Str, ClusterRole> = OrderedMap::new();
        let (mut roles, mut bindings) = (OrderedMap::new(), OrderedMap::new());
        for object in objects {
            let meta = object.meta();
            if object.kind() == Kind::ClusterRole {
                cluster_roles.entry(meta.name.clone()).or_default().update_from(object);
            } else if object.kind() == Kind::Role {
                roles.insert(object.key(), parse_rules(object));
            } else if matches!(object.kind(), Kind::RoleBinding | Kind::ClusterRoleBinding) {
                bindings.insert(object.key(), parse_binding(object));
            }
        }
        let names = cluster_roles.keys();
        roles.extend(names.map(|name| {
            (ObjectKey::new("", name.clone()), aggregated_rules(name, &cluster_roles))
        }));
        RbacPolicy { roles, bindings }
    }

    /// Updates the policy after a Role or binding changes. `object` is `None` if the object was deleted.
    ///
    /// Panics: if `kind` is ClusterRole, because aggregation requires rebuilding the whole policy.
    pub fn follow(&mut self, kind: Kind, key: &ObjectKey, object: Option<&Object>) {
        assert_ne!(kind, Kind::ClusterRole, "it can be a part of others");
        match (kind, object) {
            (Kind::Role, Some(role)) => {
                self.roles.insert(key.clone(), parse_rules(role));
            }
            (Kind::Role, None) => {
                self.roles.remove(key);
            }
            (_, Some(object)) => {
                self.bindings.insert(key.clone(), parse_binding(object));
            }
            (_, None) => {
                self.bindings.remove(key);
            }
        }
    }

    pub(super) fn binding(&self, key: &ObjectKey) -> Option<&RoleBinding> {
        self.bindings.get(key)
    }

    /// Returns the cluster-wide bindings, followed by those of `namespace`.
    fn bindings_for_namespace<'p>(
        &'p self,
        namespace: &str,
    ) -> impl Iterator<Item = &'p RoleBinding> + use<'p> {
        let within = |namespace: &str| {
            let scope = Str::from(namespace);
            let entries = self.bindings.range(ObjectKey::new(scope.clone(), Str::new())..);
            entries.take_while(move |(key, _)| key.namespace == scope).map(|(_, binding)| binding)
        };
        let local = (!namespace.is_empty()).then(|| within(namespace));
        within("").chain(local.into_iter().flatten())
    }

    /// Returns the caller's rules in a namespace, each with its binding. An empty namespace means
    /// cluster-wide.
    pub fn rules<'p, 'c>(
        &'p self,
        caller: RbacUser<'c>,
        namespace: &'c str,
    ) -> impl Iterator<Item = (&'p RoleBinding, &'p PolicyRule)> + use<'p, 'c> {
        let applies = move |binding: &&RoleBinding| {
            binding.subjects.iter().any(|subject| subject.applies_to(caller, &binding.namespace))
        };
        let bindings = self.bindings_for_namespace(namespace).filter(applies);
        bindings.flat_map(|binding| {
            self.rules_for_binding(binding).iter().map(move |rule| (binding, rule))
        })
    }

    /// Returns the 403 messages for roles that the caller is bound to but that do not exist.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/rbac/validation/rule.go `VisitRulesFor`.
    pub fn missing_roles(&self, caller: RbacUser<'_>, namespace: &str) -> Vec<String> {
        let mut missing = Vec::new();
        for RoleBinding { role, subjects, namespace: scope, .. } in
            self.bindings_for_namespace(namespace)
        {
            let applies = subjects.iter().any(|subject| subject.applies_to(caller, scope));
            if applies && self.roles.get(&role.key(scope)).is_none() {
                let kind = if role.is_cluster_role() { "clusterrole" } else { "role" };
                let message =
                    format!("{kind}.rbac.authorization.k8s.io \"{}\" not found", role.name);
                if !missing.contains(&message) {
                    missing.push(message);
                }
            }
        }
        missing
    }

    /// Returns the binding that allows a request, or `None` if it is forbidden.
    pub fn allows(
        &self,
        caller: RbacUser<'_>,
        namespace: &str,
        (verb, target): (&str, RequestTarget<'_>),
    ) -> Option<&RoleBinding> {
        let mut rules = self.rules(caller, namespace);
        rules.find(|(_, rule)| rule.allows(verb, target)).map(|(binding, _)| binding)
    }
}

impl RbacPolicy {
    /// Returns the subjects that may make a request, such as `user/ayse` or `serviceaccount/shop/robot`, each
    /// with its binding. An empty namespace means cluster-wide.
    pub fn who_can(
        &self,
        namespace: &str,
        (verb, target): (&str, RequestTarget<'_>),
    ) -> Vec<(String, &RoleBinding)> {
        let allows = |binding: &&RoleBinding| {
            self.rules_for_binding(binding).iter().any(|rule| rule.allows(verb, target))
        };
        let bindings = self.bindings_for_namespace(namespace).filter(allows);
        let named = |binding| {
            let RoleBinding { subjects, namespace, .. }: &RoleBinding = binding;
            subjects.iter().map(move |subject| (subject.display_name(namespace), binding))
        };
        bindings.flat_map(named).collect()
    }

    /// Like `who_can`, but excludes permissions that the default policy grants.
    pub fn who_else_can(
        &self,
        namespace: &str,
        request: (&str, RequestTarget<'_>),
    ) -> Vec<(String, &RoleBinding)> {
        let key_of =
            |binding: &RoleBinding| ObjectKey::new(binding.namespace.clone(), binding.name.clone());
        let defaults = RbacPolicy::usual().who_can(namespace, request).into_iter();
        let defaults: OrderedSet<_> =
            defaults.map(|(subject, binding)| (subject, key_of(binding))).collect();
        let mut found = self.who_can(namespace, request);
        found.retain(|(subject, binding)| !defaults.contains(&(subject.clone(), key_of(binding))));
        found
    }

    /// Whether the cluster's components still have all the roles that they had in `before`.
    pub fn keeps_components(&self, before: &RbacPolicy) -> bool {
        let entries = before.bindings.iter();
        let mut components = entries
            .filter(|(_, binding)| binding.subjects.iter().any(RbacSubject::is_system_component));
        components.all(|(key, binding)| {
            let (old, new) = (before.rules_for_binding(binding), self.rules_for_binding(binding));
            let unchanged = |new: &RoleBinding| {
                new.role == binding.role
                    && binding.subjects.iter().all(|subject| new.subjects.contains(subject))
            };
            self.bindings.get(key).is_some_and(unchanged) && (std::ptr::eq(old, new) || old == new)
        })
    }

    /// Returns the rules of the role that a binding references.
    fn rules_for_binding(&self, binding: &RoleBinding) -> &[PolicyRule] {
        let rules = self.roles.get(&binding.role.key(&binding.namespace));
        rules.map_or(&[], AsRef::as_ref)
    }

    /// Returns the kind, name and rules of a binding's role, or `None` if `object` is not a binding.
    pub fn given(&self, object: &Object) -> Option<(Kind, Str, Vec<PolicyRule>)> {
        if !matches!(object.kind(), Kind::RoleBinding | Kind::ClusterRoleBinding) {
            return None;
        }
        let role: RoleRef = field_or_default(object, "roleRef");
        let rules = self.roles.get(&role.key(&object.meta().namespace));
        let rules = rules.map(|rules| rules.to_vec()).unwrap_or_default();
        let kind = if role.is_cluster_role() { Kind::ClusterRole } else { Kind::Role };
        Some((kind, role.name, rules))
    }

    /// Returns the rules that a role lists directly.
    pub fn written(&self, role: &Object) -> Vec<PolicyRule> {
        field_or_default(role, "rules")
    }
}

impl ClusterRole {
    /// Updates a default role from an object. If the object omits the labels or `aggregationRule`, the
    /// existing values are kept, so an overwritten `view` role is still aggregated.
    fn update_from(&mut self, object: &Object) {
        let labels = object.meta().labels.iter();
        self.labels =
            labels.fold(self.labels.clone(), |merged, (key, value)| merged.with(key, value));
        let selectors = object.meta().rest.at("/aggregationRule/clusterRoleSelectors");
        let selectors =
            selectors.and_then(|json| json_deserializer::read::<Vec<LabelSelector>>(json).ok());
        self.aggregation = selectors.or_else(|| self.aggregation.take());
        self.rules = parse_rules(object);
    }
}

/// Returns the rules of a ClusterRole, resolving aggregation transitively.
///
/// Simplified: upstream, a controller writes the rules into the role after a short delay. Here they apply
/// immediately, and the stored role is not updated.
/// Source: kubernetes/kubernetes:pkg/controller/clusterroleaggregation/clusterroleaggregation_controller.go
/// `syncClusterRole`.
fn aggregated_rules(name: &Str, roles: &OrderedMap<Str, ClusterRole>) -> RoleRules {
    if let Some(role) = roles.get(name).filter(|role| role.aggregation.is_none()) {
        return role.rules.clone();
    }
    let mut rules: Vec<PolicyRule> = Vec::new();
    let mut found = vec![name];
    let mut next = 0;
    while let Some(role) = found.get(next).and_then(|name| roles.get(*name)) {
        next += 1;
        let Some(selectors) = &role.aggregation else {
            let new = role.rules.iter().filter(|rule| !rules.contains(rule)).cloned();
            let new: Vec<_> = new.collect();
            rules.extend(new);
            continue;
        };
        let selected = |labels: &Labels| selectors.iter().any(|selector| selector.matches(labels));
        let parts = roles.iter().filter(|(_, part)| selected(&part.labels)).map(|(name, _)| name);
        let parts: Vec<&Str> = parts.filter(|part| !found.contains(part)).collect();
        found.extend(parts);
    }
    rules.into()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn view_edit_and_admin_roles_grant_expected_permissions() {
        let binding = |role: &str| {
            json!({"metadata": {"name": role, "namespace": "shop"},
                "roleRef": {"kind": "ClusterRole", "name": role},
                "subjects": [{"kind": "User", "name": role}]})
        };
        let bindings = ["view", "edit", "admin"]
            .map(|role| Object::from_json(Kind::RoleBinding, binding(role)).expect("a binding"));
        let policy = RbacPolicy::of(&bindings);
        let can = |name: &str, verb: &str, resource: &str, namespace: &str| {
            let group = if resource == "rolebindings" { "rbac.authorization.k8s.io" } else { "" };
            let target = RequestTarget::Resource { group, resource, subresource: "", name: "" };
            policy.allows(RbacUser { name, groups: &[] }, namespace, (verb, target)).is_some()
        };
        assert!(can("view", "list", "pods", "shop") && !can("view", "get", "secrets", "shop"));
        assert!(
            can("edit", "get", "secrets", "shop") && !can("edit", "create", "rolebindings", "shop")
        );
        assert!(can("admin", "create", "rolebindings", "shop"));
        assert!(!can("admin", "list", "pods", "other") && !can("admin", "list", "nodes", "shop"));
    }

    /// Whether a user bound to `role` can get the custom resource `carts.shop.example`.
    fn can_get_custom_resource(role: &str, others: &[serde_json::Value]) -> bool {
        let binding = json!({"metadata": {"name": "b", "namespace": "shop"},
            "roleRef": {"kind": "ClusterRole", "name": role},
            "subjects": [{"kind": "User", "name": "ayse"}]});
        let roles = others.iter().map(|role| (Kind::ClusterRole, role.clone()));
        let objects = roles.chain([(Kind::RoleBinding, binding)]);
        let objects: Vec<Object> =
            objects.map(|(kind, json)| Object::from_json(kind, json).expect("an object")).collect();
        let (group, resource) = ("shop.example", "carts");
        let target = RequestTarget::Resource { group, resource, subresource: "", name: "" };
        let caller = RbacUser { name: "ayse", groups: &[] };
        RbacPolicy::of(&objects).allows(caller, "shop", ("get", target)).is_some()
    }

    /// Builds a role with the given label that grants access to the `shop.example` API group.
    fn custom_resource_role(label: &str) -> serde_json::Value {
        json!({"metadata": {"name": "carts", "labels": {label: "true"}},
            "rules": [{"apiGroups": ["shop.example"], "resources": ["carts"], "verbs": ["get"]}]})
    }

    #[test]
    fn labeled_role_aggregates_into_default_roles() {
        for (label, expected) in [
            ("view", [true, true, true]),
            ("edit", [false, true, true]),
            ("admin", [false, false, true]),
            ("nobody", [false; 3]),
        ] {
            let part =
                [custom_resource_role(&format!("rbac.authorization.k8s.io/aggregate-to-{label}"))];
            assert_eq!(
                ["view", "edit", "admin"].map(|role| can_get_custom_resource(role, &part)),
                expected,
                "{label}"
            );
        }
    }

    #[test]
    fn aggregation_is_transitive_and_handles_cycles() {
        let aggregate = |name: &str, key: &str, label: &str| {
            json!({"metadata": {"name": name, "labels": {key: "true"}}, "aggregationRule":
                {"clusterRoleSelectors": [{"matchLabels": {label: "true"}}]}})
        };
        // The two roles aggregate each other.
        let roles = [aggregate("a", "x", "y"), aggregate("b", "y", "x"), custom_resource_role("x")];
        assert!(can_get_custom_resource("a", &roles) && can_get_custom_resource("b", &roles));
        assert!(!can_get_custom_resource("a", &roles[..2]));
    }

    #[test]
    fn rewritten_default_role_keeps_its_aggregation_rule() {
        let view = json!({"metadata": {"name": "view"}, "rules": []});
        let part = custom_resource_role("rbac.authorization.k8s.io/aggregate-to-view");
        assert!(
            can_get_custom_resource("view", &[view.clone(), part.clone()])
                && can_get_custom_resource("edit", &[view, part])
        );
    }

    #[test]
    fn user_bound_to_kube_scheduler_role_gets_only_its_permissions() {
        let binding = json!({"metadata": {"name": "second"},
            "roleRef": {"kind": "ClusterRole", "name": "system:kube-scheduler"},
            "subjects": [{"kind": "User", "name": "second"}]});
        let binding = Object::from_json(Kind::ClusterRoleBinding, binding).expect("a binding");
        let policy = RbacPolicy::of([&binding]);
        let can = |verb: &str, group: &str, resource: &str, name: &str| {
            let target = RequestTarget::Resource { group, resource, subresource: "", name };
            policy
                .allows(RbacUser { name: "second", groups: &[] }, "shop", (verb, target))
                .is_some()
        };
        assert!(can("list", "", "nodes", "") && !can("list", "", "secrets", ""));
        assert!(can("update", "coordination.k8s.io", "leases", "kube-scheduler"));
        assert!(!can("update", "coordination.k8s.io", "leases", "second"));
    }

    #[test]
    fn detects_removal_of_a_system_component_role_binding() {
        let keeps = |removed: &str| {
            let entries = bootstrap_policy::bootstrap_objects()
                .iter()
                .chain(bootstrap_policy::kubeadm_objects());
            RbacPolicy::stored(entries.filter(|object| object.meta().name != removed))
                .keeps_components(RbacPolicy::usual())
        };
        assert!(keeps("system:heapster") && keeps("kubeadm:get-nodes"));
        let components = [
            "system:kube-scheduler",
            "system:controller:job-controller",
            "system:coredns",
            "kubeadm:node-proxier",
        ];
        assert_eq!(components.map(keeps), [false; 4]);
    }

    #[test]
    fn custom_rbac_grants_are_listed_and_default_grants_are_excluded() {
        let defaults = RbacPolicy::of([]);
        assert!(defaults.bindings.values().all(RoleBinding::is_usual));
        let extended = json!({"metadata": {"name": "cluster-admin"},
            "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
            "subjects": [{"kind": "Group", "name": "system:masters"}, {"kind": "User", "name": "ayse"}]});
        let extended = Object::from_json(Kind::ClusterRoleBinding, extended).expect("a binding");
        let policy = RbacPolicy::of([&extended]);
        let added: Vec<&RoleBinding> =
            policy.bindings.values().filter(|binding| !binding.is_usual()).collect();
        assert_eq!(added.len(), 1);
        assert_eq!(added[0].name, "cluster-admin");
        // Give the role more permissions without changing the subjects that are bound to it.
        let wider = json!({"metadata": {"name": "system:discovery"},
            "rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}]});
        let wider = Object::from_json(Kind::ClusterRole, wider).expect("a role");
        let (group, resource, subresource, name) = ("", "secrets", "", "");
        let request = ("get", RequestTarget::Resource { group, resource, subresource, name });
        let subjects = |policy: &RbacPolicy| -> Vec<String> {
            policy.who_else_can("", request).into_iter().map(|(subject, _)| subject).collect()
        };
        assert_eq!(subjects(&defaults), Vec::<String>::new());
        assert_eq!(subjects(&policy), ["user/ayse"]);
        assert_eq!(subjects(&RbacPolicy::of([&wider])), ["group/system:authenticated"]);
    }
}
