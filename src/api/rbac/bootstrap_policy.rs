//! The bootstrap policy: the default roles and bindings of every cluster, as objects.
//!
//! They stand in tables, one file for each sort: `user_facing_roles`, `component_roles`,
//! `controller_roles`, `kubeadm_roles`. A line
//! without a space before it names a role; a name with a slash stands in that namespace. Each line below it
//! is a rule: verbs, groups of the API, resources, and names where it is for single objects, several joined
//! by commas. `core` is the group without a name, `url` stands before paths that are no objects, `read` and
//! `write` are the verbs of each sort, and `events` alone is the rule by which everybody writes Events.
//! After a role's name, `joins=` says whose rules it adds to, `gathers` that it is made of those that join
//! it. After a binding's name stand its role, where that is called otherwise, and whom it means.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go.

mod component_roles;
mod controller_roles;
mod kubeadm_roles;
mod user_facing_roles;

use std::sync::{Arc, OnceLock};

use serde_json::{Map, Value, json};

use crate::api::{Kind, Labels, Object, ObjectKey, ObjectMeta, Rest, Stored};
use crate::kernel::OrderedSet;

const READ: &str = "get,list,watch";
const WRITE: &str = "create,delete,deletecollection,patch,update";
const EVENTS: &str = "create,patch,update core,events.k8s.io events";

/// The group of the API that roles, users and groups belong to.
const GROUP: &str = "rbac.authorization.k8s.io";

/// The annotation of what the API servers keep as it was.
const AUTO_UPDATE: &str = "rbac.authorization.kubernetes.io/autoupdate";

/// A label that lets a ClusterRole join another one begins so; the other one's name follows.
const AGGREGATE_TO: &str = "rbac.authorization.k8s.io/aggregate-to-";

/// What each API server makes where it is missing: the shared objects, without identities yet.
///
/// Simplified: upstream a server also gives those that are there what they lack, each time it starts. And
/// older versions of Kubernetes get the roles of 1.37, too, which allow what is newer than they are.
/// Source: kubernetes/kubernetes:pkg/registry/rbac/rest/storage_rbac.go `EnsureRBACPolicy`.
#[must_use]
pub fn usual() -> &'static [Object] {
    static ALL: OnceLock<Vec<Object>> = OnceLock::new();
    ALL.get_or_init(|| {
        let marks = Marks {
            labels: Labels::default().with("kubernetes.io/bootstrapping", "rbac-defaults"),
            annotations: Labels::default().with(AUTO_UPDATE, "true"),
        };
        let controllers = entries(controller_roles::ROLES);
        let mut roles = entries(user_facing_roles::ROLES);
        gather(&mut roles);
        roles.extend(entries(component_roles::ROLES));
        let local = entries(component_roles::LOCAL_ROLES);
        let mut all: Vec<Object> =
            roles.iter().chain(&controllers).map(|own| marks.role(own)).collect();
        let bindings =
            [user_facing_roles::BINDINGS, component_roles::BINDINGS].into_iter().flat_map(entries);
        all.extend(bindings.map(|own| marks.binding(&own)));
        all.extend(controllers.iter().map(|own| marks.account_of(own)));
        all.extend(local.iter().map(|own| marks.role(own)));
        all.extend(entries(component_roles::LOCAL_BINDINGS).iter().map(|own| marks.binding(own)));
        all
    })
}

/// What kubeadm makes once, when it sets a cluster up.
#[must_use]
pub fn of_kubeadm() -> &'static [Object] {
    static ALL: OnceLock<Vec<Object>> = OnceLock::new();
    ALL.get_or_init(|| {
        let marks = Marks::default();
        let roles = entries(kubeadm_roles::ROLES).into_iter().map(|own| marks.role(&own));
        let bindings = entries(kubeadm_roles::BINDINGS).into_iter().map(|own| marks.binding(&own));
        roles.chain(bindings).collect()
    })
}

/// Whether every cluster has a role or a binding of that name.
#[must_use]
pub fn is_usual(kind: Kind, key: &ObjectKey) -> bool {
    static PLACES: OnceLock<OrderedSet<(Kind, ObjectKey)>> = OnceLock::new();
    let all = || usual().iter().chain(of_kubeadm()).map(|own| (own.kind(), own.key()));
    PLACES.get_or_init(|| all().collect()).contains(&(kind, key.clone()))
}

/// Whether an account of `kube-system` is that of a controller.
#[must_use]
pub fn is_controller(account: &str) -> bool {
    static NAMES: OnceLock<OrderedSet<&str>> = OnceLock::new();
    let name = |line: &'static str| line.strip_prefix(controller_roles::PREFIX);
    NAMES
        .get_or_init(|| controller_roles::ROLES.lines().filter_map(name).collect())
        .contains(account)
}

/// One line without a space before it, and what stands below it.
struct Entry {
    /// The first word.
    name: &'static str,
    /// The others.
    words: Vec<&'static str>,
    rules: Vec<Value>,
}

impl Entry {
    /// What follows `key` in one of its words.
    fn said(&self, key: &str) -> Option<&'static str> {
        self.words.iter().find_map(|word| word.strip_prefix(key))
    }

    fn gathers(&self) -> bool {
        self.words.contains(&"gathers")
    }
}

fn entries(table: &'static str) -> Vec<Entry> {
    let mut all: Vec<Entry> = Vec::new();
    for line in table.lines() {
        let mut words = line.split_whitespace();
        let Some(name) = words.next() else { continue };
        if !line.starts_with(' ') {
            all.push(Entry { name, words: words.collect(), rules: Vec::new() });
        } else if let Some(entry) = all.last_mut() {
            entry.rules.push(rule(if name == "events" { EVENTS } else { line }));
        }
    }
    all
}

/// A rule as JSON; its words are sorted, as upstream writes them.
fn rule(line: &str) -> Value {
    let words = |text: &str| {
        let words = text.split(',').map(|word| match word {
            "read" => READ,
            "write" => WRITE,
            "core" => "",
            word => word,
        });
        let mut words: Vec<&str> = words.flat_map(|word| word.split(',')).collect();
        words.sort_unstable();
        Value::from(words)
    };
    let mut parts = line.split_whitespace();
    let mut rule = Map::new();
    let mut write = |name: &str| {
        if let Some(text) = parts.next() {
            rule.insert(name.to_owned(), words(text));
        }
    };
    write("verbs");
    write("apiGroups");
    write("resources");
    write("resourceNames");
    if rule.get("apiGroups").is_some_and(|groups| *groups == json!(["url"])) {
        rule.remove("apiGroups");
        let paths = rule.remove("resources").unwrap_or_default();
        rule.insert("nonResourceURLs".to_owned(), paths);
    }
    rule.into()
}

/// Gives those that are made of others the rules of these, as a controller would a moment later.
///
/// Source: kubernetes/kubernetes:pkg/controller/clusterroleaggregation/clusterroleaggregation_controller.go.
fn gather(roles: &mut [Entry]) {
    for place in 0..roles.len() {
        let name = roles[place].name;
        if !roles[place].gathers() {
            continue;
        }
        let mut parts: Vec<&Entry> =
            roles.iter().filter(|part| part.said("joins=") == Some(name)).collect();
        parts.sort_by_key(|part| part.name);
        let mut rules: Vec<Value> = Vec::new();
        for rule in parts.into_iter().flat_map(|part| &part.rules) {
            if !rules.contains(rule) {
                rules.push(rule.clone());
            }
        }
        roles[place].rules = rules;
    }
}

/// What all objects of one origin bear.
#[derive(Default)]
struct Marks {
    labels: Labels,
    annotations: Labels,
}

impl Marks {
    fn role(&self, entry: &Entry) -> Object {
        let mut fields = Map::new();
        if entry.gathers() {
            let label = format!("{AGGREGATE_TO}{}", entry.name);
            let selectors = json!([{"matchLabels": { label: "true" }}]);
            fields
                .insert("aggregationRule".to_owned(), json!({ "clusterRoleSelectors": selectors }));
        }
        fields.insert("rules".to_owned(), entry.rules.clone().into());
        let joined = entry.said("joins=").map(|role| format!("{AGGREGATE_TO}{role}"));
        self.object((Kind::ClusterRole, Kind::Role), (entry.name, joined), fields)
    }

    fn binding(&self, entry: &Entry) -> Object {
        let own = entry.name.split_once('/').map_or(entry.name, |(_, name)| name);
        let role = entry.said("as=").unwrap_or(own);
        let subjects = entry.words.iter().filter_map(|word| subject(word)).collect();
        self.bound(entry.name, role, subjects)
    }

    /// The binding of a controller's account.
    fn account_of(&self, controller: &Entry) -> Object {
        let account = controller.name.strip_prefix(controller_roles::PREFIX).unwrap_or_default();
        let subjects = subject(&format!("account/{account}")).into_iter().collect();
        self.bound(controller.name, controller.name, subjects)
    }

    fn bound(&self, name: &str, role: &str, subjects: Vec<Value>) -> Object {
        let kind = if name.contains('/') { Kind::Role } else { Kind::ClusterRole };
        let role = json!({"apiGroup": GROUP, "kind": kind.name(), "name": role});
        let mut fields = Map::from_iter([("roleRef".to_owned(), role)]);
        if !subjects.is_empty() {
            fields.insert("subjects".to_owned(), subjects.into());
        }
        self.object((Kind::ClusterRoleBinding, Kind::RoleBinding), (name, None), fields)
    }

    /// An object of the first kind, or in a namespace of the second one.
    fn object(
        &self,
        (everywhere, local): (Kind, Kind),
        (name, label): (&str, Option<String>),
        fields: Map<String, Value>,
    ) -> Object {
        let (namespace, name) = name.split_once('/').unwrap_or(("", name));
        let kind = if namespace.is_empty() { everywhere } else { local };
        let labels = label.map_or_else(|| self.labels.clone(), |own| self.labels.with(own, "true"));
        let metadata = ObjectMeta {
            labels,
            annotations: self.annotations.clone(),
            rest: Rest::from(fields),
            ..ObjectMeta::named(namespace, name)
        };
        Object::Stored(Arc::new(Stored { kind, metadata }))
    }
}

/// Whom a word means: `group/NAME`, `user/NAME`, or `account/NAME` of `kube-system`.
fn subject(word: &str) -> Option<Value> {
    let (kind, name) = word.split_once('/')?;
    Some(match kind {
        "account" => json!({"kind": "ServiceAccount", "name": name, "namespace": "kube-system"}),
        "user" => json!({"apiGroup": GROUP, "kind": "User", "name": name}),
        _ => json!({"apiGroup": GROUP, "kind": "Group", "name": name}),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find(kind: Kind, namespace: &str, name: &str) -> Value {
        let mut all = usual().iter().chain(of_kubeadm());
        let is_it = |own: &&Object| {
            let meta = own.meta();
            own.kind() == kind && meta.namespace == namespace && meta.name == name
        };
        all.find(is_it).map(Object::to_json).unwrap_or_default()
    }

    #[test]
    fn a_role_is_written_as_upstream_writes_it() {
        let marks = |labels: Value| {
            json!({"labels": labels,
                "annotations": {"rbac.authorization.kubernetes.io/autoupdate": "true"}})
        };
        let mut wanted = marks(json!({"kubernetes.io/bootstrapping": "rbac-defaults"}));
        wanted["name"] = json!("system:controller:bootstrap-signer");
        wanted["namespace"] = json!("kube-public");
        let events = json!({"apiGroups": ["", "events.k8s.io"], "resources": ["events"],
            "verbs": ["create", "patch", "update"]});
        assert_eq!(
            find(Kind::Role, "kube-public", "system:controller:bootstrap-signer"),
            json!({"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": wanted,
            "rules": [
                {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "list", "watch"]},
                {"apiGroups": [""], "resourceNames": ["cluster-info"], "resources": ["configmaps"],
                    "verbs": ["update"]},
                events,
            ]})
        );
        let binding = find(Kind::ClusterRoleBinding, "", "system:controller:job-controller");
        assert_eq!(binding["roleRef"]["name"], "system:controller:job-controller");
        assert_eq!(
            binding["subjects"],
            json!([{"kind": "ServiceAccount", "name": "job-controller", "namespace": "kube-system"}])
        );
        let admins = find(Kind::ClusterRoleBinding, "", "kubeadm:cluster-admins");
        assert_eq!(admins["roleRef"]["name"], "cluster-admin");
        assert_eq!(admins["metadata"].get("labels"), None);
        let urls = &find(Kind::ClusterRole, "", "cluster-admin")["rules"][1];
        assert_eq!(*urls, json!({"nonResourceURLs": ["*"], "verbs": ["*"]}));
    }

    #[test]
    fn who_is_made_of_others_has_their_rules() {
        let rules = |name: &str| {
            let role = find(Kind::ClusterRole, "", name);
            role["rules"].as_array().cloned().unwrap_or_default()
        };
        assert!(!rules("view").is_empty());
        assert_eq!(rules("view"), rules("system:aggregate-to-view"));
        let all = |parts: &[&str]| parts.iter().flat_map(|name| rules(name)).collect::<Vec<_>>();
        assert_eq!(rules("edit"), all(&["system:aggregate-to-edit", "view"]));
        assert_eq!(rules("admin"), all(&["edit", "system:aggregate-to-admin"]));
    }

    #[test]
    fn every_object_is_there_once_and_every_binding_gives_a_role() {
        let all = || usual().iter().chain(of_kubeadm());
        let places: OrderedSet<_> = all().map(|own| (own.kind(), own.key())).collect();
        assert_eq!(places.len(), all().count());
        for object in all() {
            let Some(role) = object.meta().rest.get("roleRef") else { continue };
            let text = |field: &str| role[field].as_str().unwrap_or_default();
            let namespace = object.meta().namespace.as_str();
            let kind = if text("kind") == "Role" { Kind::Role } else { Kind::ClusterRole };
            assert_ne!(find(kind, namespace, text("name")), Value::Null, "{}", object.key());
        }
        assert!(is_controller("node-controller") && !is_controller("default"));
        assert!(is_usual(Kind::ClusterRole, &ObjectKey::new("", "view")));
        assert!(!is_usual(Kind::Role, &ObjectKey::new("default", "view")));
    }
}
