//! RBAC authorization over all roles and bindings of a cluster, naming the binding that allows a
//! request.

use std::sync::{Arc, OnceLock};

use serde::Deserialize;

use super::bindings::{Binding, Caller, RoleRef, Subject};
use super::{PolicyRule, Target, bootstrap_policy};
use crate::api::json_deserializer;
use crate::api::{Kind, LabelSelector, Labels, Object, ObjectKey, Rest, Str};
use crate::kernel::{OrderedMap, OrderedSet};

/// The rules of a role.
type Rules = Arc<[PolicyRule]>;

/// A ClusterRole as it is written: with rules of its own, or made of others.
#[derive(Clone, Debug, Default)]
struct ClusterRole {
    /// By which it joins others.
    labels: Labels,
    /// Which roles it is made of (`aggregationRule`); none: its own rules count.
    made_of: Option<Vec<LabelSelector>>,
    rules: Rules,
}

/// Everything that is allowed in a cluster. What no rule allows is forbidden: there are no rules that
/// forbid.
#[derive(Clone, Debug)]
pub struct Policy {
    /// The rules of each role; a ClusterRole is in no namespace.
    roles: OrderedMap<ObjectKey, Rules>,
    /// Those of the whole cluster, which are in no namespace, come first.
    bindings: OrderedMap<ObjectKey, Binding>,
}

/// A field of a stored object as a value; its default if it is missing.
fn field<T: for<'de> Deserialize<'de> + Default>(object: &Object, name: &str) -> T {
    let rest = &object.meta().rest;
    rest.get(name).and_then(|value| json_deserializer::read(value).ok()).unwrap_or_default()
}

/// The rules that are written in a role. Those that every cluster has are read once.
fn written(role: &Object) -> Rules {
    static USUAL: OnceLock<OrderedMap<ObjectKey, (Rest, Rules)>> = OnceLock::new();
    let read = |role: &Object| -> Rules { field::<Vec<PolicyRule>>(role, "rules").into() };
    let usual = USUAL.get_or_init(|| {
        let is_role = |own: &&Object| matches!(own.kind(), Kind::ClusterRole | Kind::Role);
        let roles = bootstrap_policy::usual().iter().filter(is_role);
        roles.map(|role| (role.key(), (role.meta().rest.clone(), read(role)))).collect()
    });
    let known = usual.get(&role.key()).filter(|(rest, _)| *rest == role.meta().rest);
    known.map_or_else(|| read(role), |(_, rules)| rules.clone())
}

fn binding(object: &Object) -> Binding {
    Binding {
        name: object.meta().name.clone(),
        namespace: object.meta().namespace.clone(),
        role: field(object, "roleRef"),
        subjects: field(object, "subjects"),
    }
}

impl Policy {
    /// The policy that these objects make in a cluster that has what every cluster has. Who writes one of
    /// that again changes it.
    #[must_use]
    pub fn of<'o>(objects: impl IntoIterator<Item = &'o Object>) -> Policy {
        Policy::stored(
            bootstrap_policy::usual().iter().chain(bootstrap_policy::of_kubeadm()).chain(objects),
        )
    }

    /// What every cluster allows from the start.
    #[must_use]
    pub fn usual() -> &'static Policy {
        static USUAL: OnceLock<Policy> = OnceLock::new();
        USUAL.get_or_init(|| Policy::of([]))
    }

    /// The policy that these objects make, and no others. Others than roles and bindings say nothing.
    #[must_use]
    pub fn stored<'o>(objects: impl IntoIterator<Item = &'o Object>) -> Policy {
        let mut cluster_roles: OrderedMap<Str, ClusterRole> = OrderedMap::new();
        let (mut roles, mut bindings) = (OrderedMap::new(), OrderedMap::new());
        for object in objects {
            let meta = object.meta();
            if object.kind() == Kind::ClusterRole {
                cluster_roles.entry(meta.name.clone()).or_default().write(object);
            } else if object.kind() == Kind::Role {
                roles.insert(object.key(), written(object));
            } else if matches!(object.kind(), Kind::RoleBinding | Kind::ClusterRoleBinding) {
                bindings.insert(object.key(), binding(object));
            }
        }
        let all = cluster_roles.keys();
        roles.extend(
            all.map(|name| (ObjectKey::new("", name.clone()), aggregated(name, &cluster_roles))),
        );
        Policy { roles, bindings }
    }

    /// Takes over a change of a Role or a binding; none: it was deleted.
    ///
    /// Panics: for a ClusterRole. It can be a part of others, so the whole policy has to be made anew.
    pub fn follow(&mut self, kind: Kind, key: &ObjectKey, object: Option<&Object>) {
        assert_ne!(kind, Kind::ClusterRole, "it can be a part of others");
        match (kind, object) {
            (Kind::Role, Some(role)) => {
                self.roles.insert(key.clone(), written(role));
            }
            (Kind::Role, None) => {
                self.roles.remove(key);
            }
            (_, Some(own)) => {
                self.bindings.insert(key.clone(), binding(own));
            }
            (_, None) => {
                self.bindings.remove(key);
            }
        }
    }

    /// The binding of that name.
    pub(super) fn binding(&self, key: &ObjectKey) -> Option<&Binding> {
        self.bindings.get(key)
    }

    /// The bindings that hold in a namespace (empty: in the whole cluster).
    fn holding<'p>(&'p self, namespace: &str) -> impl Iterator<Item = &'p Binding> + use<'p> {
        let within = |namespace: &str| {
            let home = Str::from(namespace);
            let all = self.bindings.range(ObjectKey::new(home.clone(), Str::new())..);
            all.take_while(move |(key, _)| key.namespace == home).map(|(_, binding)| binding)
        };
        let local = (!namespace.is_empty()).then(|| within(namespace));
        within("").chain(local.into_iter().flatten())
    }

    /// Every rule that somebody has in a namespace (empty: for the whole cluster), with its binding.
    pub fn rules<'p, 'c>(
        &'p self,
        caller: Caller<'c>,
        namespace: &'c str,
    ) -> impl Iterator<Item = (&'p Binding, &'p PolicyRule)> + use<'p, 'c> {
        let means = move |binding: &&Binding| {
            binding.subjects.iter().any(|own| own.means(caller, &binding.namespace))
        };
        let bindings = self.holding(namespace).filter(means);
        bindings.flat_map(|own| self.rules_of(own).iter().map(move |rule| (own, rule)))
    }

    /// The roles that somebody is bound to in a namespace and that are not there, as a 403 names them.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/rbac/validation/rule.go `VisitRulesFor`.
    #[must_use]
    pub fn missing_roles(&self, caller: Caller<'_>, namespace: &str) -> Vec<String> {
        let mut missing = Vec::new();
        for Binding { role, subjects, namespace: home, .. } in self.holding(namespace) {
            let is_meant = subjects.iter().any(|own| own.means(caller, home));
            if is_meant && self.roles.get(&role.key(home)).is_none() {
                let kind = if role.is_of_cluster() { "clusterrole" } else { "role" };
                let said = format!("{kind}.rbac.authorization.k8s.io \"{}\" not found", role.name);
                if !missing.contains(&said) {
                    missing.push(said);
                }
            }
        }
        missing
    }

    /// The binding by which somebody may do something; none: it is forbidden.
    #[must_use]
    pub fn allows(
        &self,
        caller: Caller<'_>,
        namespace: &str,
        (verb, target): (&str, Target<'_>),
    ) -> Option<&Binding> {
        let mut rules = self.rules(caller, namespace);
        rules.find(|(_, rule)| rule.allows(verb, target)).map(|(binding, _)| binding)
    }
}

impl Policy {
    /// Everybody who may do something in a namespace (empty: in the whole cluster), each with the binding
    /// that lets him: `user/ayse`, `group/dev`, `serviceaccount/shop/robot`.
    #[must_use]
    pub fn who_can(
        &self,
        namespace: &str,
        (verb, target): (&str, Target<'_>),
    ) -> Vec<(String, &Binding)> {
        let allows = |binding: &&Binding| {
            self.rules_of(binding).iter().any(|rule| rule.allows(verb, target))
        };
        let bindings = self.holding(namespace).filter(allows);
        let named = |binding| {
            let Binding { subjects, namespace, .. }: &Binding = binding;
            subjects.iter().map(move |subject| (subject.named(namespace), binding))
        };
        bindings.flat_map(named).collect()
    }

    /// The same without those whom that binding lets do it in every cluster.
    #[must_use]
    pub fn who_else_can(
        &self,
        namespace: &str,
        asked: (&str, Target<'_>),
    ) -> Vec<(String, &Binding)> {
        let place = |own: &Binding| ObjectKey::new(own.namespace.clone(), own.name.clone());
        let usual = Policy::usual().who_can(namespace, asked).into_iter();
        let usual: OrderedSet<_> = usual.map(|(who, own)| (who, place(own))).collect();
        let mut found = self.who_can(namespace, asked);
        found.retain(|(who, own)| !usual.contains(&(who.clone(), place(own))));
        found
    }

    /// Whether the cluster's components still have all the roles that they had by `before`.
    #[must_use]
    pub fn keeps_components(&self, before: &Policy) -> bool {
        let all = before.bindings.iter();
        let mut theirs = all.filter(|(_, own)| own.subjects.iter().any(Subject::is_component));
        theirs.all(|(key, own)| {
            let (then, now) = (before.rules_of(own), self.rules_of(own));
            let is_kept = |now: &Binding| {
                now.role == own.role && own.subjects.iter().all(|one| now.subjects.contains(one))
            };
            self.bindings.get(key).is_some_and(is_kept) && (std::ptr::eq(then, now) || then == now)
        })
    }

    /// The rules of the role that a binding gives.
    fn rules_of(&self, binding: &Binding) -> &[PolicyRule] {
        let rules = self.roles.get(&binding.role.key(&binding.namespace));
        rules.map_or(&[], AsRef::as_ref)
    }

    /// The role that a binding gives, with its rules; none for what is no binding.
    #[must_use]
    pub fn given(&self, object: &Object) -> Option<(Kind, Str, Vec<PolicyRule>)> {
        if !matches!(object.kind(), Kind::RoleBinding | Kind::ClusterRoleBinding) {
            return None;
        }
        let role: RoleRef = field(object, "roleRef");
        let rules = self.roles.get(&role.key(&object.meta().namespace));
        let rules = rules.map(|own| own.to_vec()).unwrap_or_default();
        let kind = if role.is_of_cluster() { Kind::ClusterRole } else { Kind::Role };
        Some((kind, role.name, rules))
    }

    /// The rules that a role has written in it.
    #[must_use]
    pub fn written(&self, role: &Object) -> Vec<PolicyRule> {
        field(role, "rules")
    }
}

impl ClusterRole {
    /// Takes over what an object says. What it does not speak of stays as every cluster has it: `view`
    /// without an `aggregationRule` is still made of others, whatever its rules.
    fn write(&mut self, object: &Object) {
        let labels = object.meta().labels.iter();
        self.labels = labels.fold(self.labels.clone(), |all, (key, value)| all.with(key, value));
        let selectors = object.meta().rest.at("/aggregationRule/clusterRoleSelectors");
        let selectors =
            selectors.and_then(|own| json_deserializer::read::<Vec<LabelSelector>>(own).ok());
        self.made_of = selectors.or_else(|| self.made_of.take());
        self.rules = written(object);
    }
}

/// The rules of a ClusterRole; of one that is made of others, the rules of those, which can be made of
/// others again.
///
/// Simplified: upstream a controller writes them into the role, a moment later; here they count at once,
/// and the role shows those that it was made with.
/// Source: kubernetes/kubernetes:pkg/controller/clusterroleaggregation/clusterroleaggregation_controller.go
/// `syncClusterRole`.
fn aggregated(name: &Str, roles: &OrderedMap<Str, ClusterRole>) -> Rules {
    if let Some(role) = roles.get(name).filter(|role| role.made_of.is_none()) {
        return role.rules.clone();
    }
    let mut rules: Vec<PolicyRule> = Vec::new();
    let mut found = vec![name];
    let mut next = 0;
    while let Some(role) = found.get(next).and_then(|name| roles.get(*name)) {
        next += 1;
        let Some(selectors) = &role.made_of else {
            let new = role.rules.iter().filter(|rule| !rules.contains(rule)).cloned();
            let new: Vec<_> = new.collect();
            rules.extend(new);
            continue;
        };
        let chosen = |labels: &Labels| selectors.iter().any(|selector| selector.matches(labels));
        let parts = roles.iter().filter(|(_, part)| chosen(&part.labels)).map(|(name, _)| name);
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
    fn the_usual_roles_grow_from_reading_to_letting_others_in() {
        let binding = |role: &str| {
            json!({"metadata": {"name": role, "namespace": "shop"},
                "roleRef": {"kind": "ClusterRole", "name": role},
                "subjects": [{"kind": "User", "name": role}]})
        };
        let made = ["view", "edit", "admin"]
            .map(|role| Object::from_json(Kind::RoleBinding, binding(role)).expect("a binding"));
        let policy = Policy::of(&made);
        let may = |name: &str, verb: &str, resource: &str, namespace: &str| {
            let group = if resource == "rolebindings" { "rbac.authorization.k8s.io" } else { "" };
            let target = Target::Resource { group, resource, subresource: "", name: "" };
            policy.allows(Caller { name, groups: &[] }, namespace, (verb, target)).is_some()
        };
        assert!(may("view", "list", "pods", "shop") && !may("view", "get", "secrets", "shop"));
        assert!(
            may("edit", "get", "secrets", "shop") && !may("edit", "create", "rolebindings", "shop")
        );
        assert!(may("admin", "create", "rolebindings", "shop"));
        assert!(!may("admin", "list", "pods", "other") && !may("admin", "list", "nodes", "shop"));
    }

    /// Whether somebody with the role `role` in a namespace may read objects of `shop.example`.
    fn reads(role: &str, others: &[serde_json::Value]) -> bool {
        let binding = json!({"metadata": {"name": "b", "namespace": "shop"},
            "roleRef": {"kind": "ClusterRole", "name": role},
            "subjects": [{"kind": "User", "name": "ayse"}]});
        let roles = others.iter().map(|role| (Kind::ClusterRole, role.clone()));
        let objects = roles.chain([(Kind::RoleBinding, binding)]);
        let objects: Vec<Object> =
            objects.map(|(kind, json)| Object::from_json(kind, json).expect("an object")).collect();
        let (group, resource) = ("shop.example", "carts");
        let target = Target::Resource { group, resource, subresource: "", name: "" };
        let caller = Caller { name: "ayse", groups: &[] };
        Policy::of(&objects).allows(caller, "shop", ("get", target)).is_some()
    }

    /// A role for `shop.example` with a label.
    fn part(label: &str) -> serde_json::Value {
        json!({"metadata": {"name": "carts", "labels": {label: "true"}},
            "rules": [{"apiGroups": ["shop.example"], "resources": ["carts"], "verbs": ["get"]}]})
    }

    #[test]
    fn a_role_joins_the_usual_ones_by_its_label() {
        for (label, wanted) in [
            ("view", [true, true, true]),
            ("edit", [false, true, true]),
            ("admin", [false, false, true]),
            ("nobody", [false; 3]),
        ] {
            let part = [part(&format!("rbac.authorization.k8s.io/aggregate-to-{label}"))];
            assert_eq!(["view", "edit", "admin"].map(|role| reads(role, &part)), wanted, "{label}");
        }
    }

    #[test]
    fn roles_are_made_of_roles_that_are_made_of_others() {
        let gathers = |name: &str, own: &str, label: &str| {
            json!({"metadata": {"name": name, "labels": {own: "true"}}, "aggregationRule":
                {"clusterRoleSelectors": [{"matchLabels": {label: "true"}}]}})
        };
        // Each is made of the other one, too.
        let roles = [gathers("a", "x", "y"), gathers("b", "y", "x"), part("x")];
        assert!(reads("a", &roles) && reads("b", &roles));
        assert!(!reads("a", &roles[..2]));
    }

    #[test]
    fn a_usual_role_that_is_written_again_is_still_made_of_others() {
        let view = json!({"metadata": {"name": "view"}, "rules": []});
        let part = part("rbac.authorization.k8s.io/aggregate-to-view");
        assert!(reads("view", &[view.clone(), part.clone()]) && reads("edit", &[view, part]));
    }

    #[test]
    fn a_second_scheduler_has_the_role_that_it_is_bound_to() {
        let binding = json!({"metadata": {"name": "second"},
            "roleRef": {"kind": "ClusterRole", "name": "system:kube-scheduler"},
            "subjects": [{"kind": "User", "name": "second"}]});
        let binding = Object::from_json(Kind::ClusterRoleBinding, binding).expect("a binding");
        let policy = Policy::of([&binding]);
        let may = |verb: &str, group: &str, resource: &str, name: &str| {
            let target = Target::Resource { group, resource, subresource: "", name };
            policy.allows(Caller { name: "second", groups: &[] }, "shop", (verb, target)).is_some()
        };
        assert!(may("list", "", "nodes", "") && !may("list", "", "secrets", ""));
        assert!(may("update", "coordination.k8s.io", "leases", "kube-scheduler"));
        assert!(!may("update", "coordination.k8s.io", "leases", "second"));
    }

    #[test]
    fn components_miss_their_own_bindings_and_no_others() {
        let keeps = |lost: &str| {
            let all = bootstrap_policy::usual().iter().chain(bootstrap_policy::of_kubeadm());
            Policy::stored(all.filter(|own| own.meta().name != lost))
                .keeps_components(Policy::usual())
        };
        assert!(keeps("system:heapster") && keeps("kubeadm:get-nodes"));
        let theirs = [
            "system:kube-scheduler",
            "system:controller:job-controller",
            "system:coredns",
            "kubeadm:node-proxier",
        ];
        assert_eq!(theirs.map(keeps), [false; 4]);
    }

    #[test]
    fn what_every_cluster_has_is_told_from_what_somebody_has_added() {
        let usual = Policy::of([]);
        assert!(usual.bindings.values().all(Binding::is_usual));
        let more = json!({"metadata": {"name": "cluster-admin"},
            "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
            "subjects": [{"kind": "Group", "name": "system:masters"}, {"kind": "User", "name": "ayse"}]});
        let more = Object::from_json(Kind::ClusterRoleBinding, more).expect("a binding");
        let policy = Policy::of([&more]);
        let added: Vec<&Binding> = policy.bindings.values().filter(|own| !own.is_usual()).collect();
        assert_eq!(added.len(), 1);
        assert_eq!(added[0].name, "cluster-admin");
        // Nobody new has the role, but it allows more.
        let wider = json!({"metadata": {"name": "system:discovery"},
            "rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}]});
        let wider = Object::from_json(Kind::ClusterRole, wider).expect("a role");
        let (group, resource, subresource, name) = ("", "secrets", "", "");
        let asked = ("get", Target::Resource { group, resource, subresource, name });
        let who = |policy: &Policy| -> Vec<String> {
            policy.who_else_can("", asked).into_iter().map(|(who, _)| who).collect()
        };
        assert_eq!(who(&usual), Vec::<String>::new());
        assert_eq!(who(&policy), ["user/ayse"]);
        assert_eq!(who(&Policy::of([&wider])), ["group/system:authenticated"]);
    }
}
