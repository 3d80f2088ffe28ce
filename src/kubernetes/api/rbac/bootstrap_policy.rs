//! The bootstrap policy: the default roles and bindings of every cluster, as objects.
//!
//! They are defined in text tables in `user_facing_roles`, `component_roles`, `controller_roles` and
//! `kubeadm_roles`. An unindented line names a role, as `NAMESPACE/NAME` if it is namespaced. Each indented
//! line is a rule with comma-separated verbs, API groups, resources and optional resource names. `core` is
//! the core group, `url` introduces non-resource URLs, `read` and `write` are shorthands for verbs, and
//! `events` alone is the standard rule for writing Events. After a role's name, `joins=` names the role that
//! it aggregates to, and `gathers` marks an aggregated role. A binding's name is followed by `as=ROLE` if the
//! role's name differs, and by its subjects.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go.

mod component_roles;
mod controller_roles;
mod kubeadm_roles;
mod user_facing_roles;

use std::sync::{Arc, OnceLock};

use serde_json::{Map, Value, json};

use crate::api::{Kind, Labels, Object, ObjectKey, ObjectMeta, RawFields, Unstructured};
use crate::kernel::{OrderedSet, StableSort as _};

const READ: &str = "get,list,watch";
const WRITE: &str = "create,delete,deletecollection,patch,update";
const EVENTS: &str = "create,patch,update core,events.k8s.io events";

/// The RBAC API group.
const GROUP: &str = "rbac.authorization.k8s.io";

/// The annotation on default roles and bindings that the API server updates automatically.
const AUTO_UPDATE: &str = "rbac.authorization.kubernetes.io/autoupdate";

/// The prefix of aggregation labels, followed by the target role's name.
const AGGREGATE_TO: &str = "rbac.authorization.k8s.io/aggregate-to-";

/// The default roles and bindings that each API server creates if they are missing. They have no UIDs yet.
///
/// Simplified: upstream also adds missing rules to existing objects on every start. Older Kubernetes versions
/// get the roles of 1.37 too.
/// Source: kubernetes/kubernetes:pkg/registry/rbac/rest/storage_rbac.go `EnsureRBACPolicy`.
pub fn bootstrap_objects() -> &'static [Object] {
    static ALL: OnceLock<Vec<Object>> = OnceLock::new();
    ALL.get_or_init(|| {
        let builder = RbacObjectBuilder {
            labels: Labels::default().with("kubernetes.io/bootstrapping", "rbac-defaults"),
            annotations: Labels::default().with(AUTO_UPDATE, "true"),
        };
        let controllers = parse_table(controller_roles::ROLES);
        let mut roles = parse_table(user_facing_roles::ROLES);
        aggregate_rules(&mut roles);
        roles.extend(parse_table(component_roles::ROLES));
        let local = parse_table(component_roles::NAMESPACED_ROLES);
        let mut objects: Vec<Object> =
            roles.iter().chain(&controllers).map(|entry| builder.build_role(entry)).collect();
        let bindings = [user_facing_roles::BINDINGS, component_roles::BINDINGS]
            .into_iter()
            .flat_map(parse_table);
        objects.extend(bindings.map(|entry| builder.binding_from_entry(&entry)));
        objects.extend(controllers.iter().map(|entry| builder.build_controller_binding(entry)));
        objects.extend(local.iter().map(|entry| builder.build_role(entry)));
        objects.extend(
            parse_table(component_roles::NAMESPACED_BINDINGS)
                .iter()
                .map(|entry| builder.binding_from_entry(entry)),
        );
        objects
    })
}

/// The roles and bindings that kubeadm creates once during cluster setup.
pub fn kubeadm_objects() -> &'static [Object] {
    static ALL: OnceLock<Vec<Object>> = OnceLock::new();
    ALL.get_or_init(|| {
        let builder = RbacObjectBuilder::default();
        let roles =
            parse_table(kubeadm_roles::ROLES).into_iter().map(|entry| builder.build_role(&entry));
        let bindings = parse_table(kubeadm_roles::BINDINGS)
            .into_iter()
            .map(|entry| builder.binding_from_entry(&entry));
        roles.chain(bindings).collect()
    })
}

/// The ClusterRole with which the metrics server adds `kubectl top` to `view`, `edit` and `admin`.
///
/// Source: kubernetes-sigs/metrics-server:manifests/base/rbac.yaml.
pub fn metrics_reader_role() -> &'static Object {
    static ROLE: OnceLock<Object> = OnceLock::new();
    ROLE.get_or_init(|| {
        let mut builder = RbacObjectBuilder::default();
        for role in ["admin", "edit", "view"] {
            builder.labels = builder.labels.with(format!("{AGGREGATE_TO}{role}"), "true");
        }
        builder.build_role(&PolicyTableEntry {
            name: "system:aggregated-metrics-reader",
            options: Vec::new(),
            rules: vec![parse_rule("read metrics.k8s.io nodes,pods")],
        })
    })
}

/// Whether a role or binding is one of the defaults.
pub fn is_default_object(kind: Kind, key: &ObjectKey) -> bool {
    static KEYS: OnceLock<OrderedSet<(Kind, ObjectKey)>> = OnceLock::new();
    let objects = || {
        bootstrap_objects()
            .iter()
            .chain(kubeadm_objects())
            .chain([metrics_reader_role()])
            .map(|object| (object.kind(), object.key()))
    };
    KEYS.get_or_init(|| objects().collect()).contains(&(kind, key.clone()))
}

/// Whether a service account in `kube-system` belongs to a controller.
pub fn is_controller_account(account: &str) -> bool {
    static NAMES: OnceLock<OrderedSet<&str>> = OnceLock::new();
    let name = |line: &'static str| line.strip_prefix(controller_roles::PREFIX);
    NAMES
        .get_or_init(|| controller_roles::ROLES.lines().filter_map(name).collect())
        .contains(account)
}

/// A role or binding in a policy table, written as an unindented name line followed by its rules.
struct PolicyTableEntry {
    name: &'static str,
    /// The options that follow the name on the entry's first line.
    options: Vec<&'static str>,
    rules: Vec<Value>,
}

impl PolicyTableEntry {
    /// Returns the value of the option that starts with `key`.
    fn option_value(&self, key: &str) -> Option<&'static str> {
        self.options.iter().find_map(|word| word.strip_prefix(key))
    }

    fn is_aggregated(&self) -> bool {
        self.options.contains(&"gathers")
    }
}

fn parse_table(table: &'static str) -> Vec<PolicyTableEntry> {
    let mut parsed: Vec<PolicyTableEntry> = Vec::new();
    for line in table.lines() {
        let mut words = line.split_whitespace();
        let Some(name) = words.next() else { continue };
        if !line.starts_with(' ') {
            parsed.push(PolicyTableEntry { name, options: words.collect(), rules: Vec::new() });
        } else if let Some(entry) = parsed.last_mut() {
            entry.rules.push(parse_rule(if name == "events" { EVENTS } else { line }));
        }
    }
    parsed
}

/// Converts a rule line to JSON, with sorted lists as in upstream.
fn parse_rule(line: &str) -> Value {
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

/// Fills in the rules of aggregated roles, as the aggregation controller would.
///
/// Source: kubernetes/kubernetes:pkg/controller/clusterroleaggregation/clusterroleaggregation_controller.go.
fn aggregate_rules(roles: &mut [PolicyTableEntry]) {
    for index in 0..roles.len() {
        let name = roles[index].name;
        if !roles[index].is_aggregated() {
            continue;
        }
        let mut parts: Vec<&PolicyTableEntry> =
            roles.iter().filter(|part| part.option_value("joins=") == Some(name)).collect();
        parts.stable_sort_by_key(|part| part.name);
        let mut rules: Vec<Value> = Vec::new();
        for rule in parts.into_iter().flat_map(|part| &part.rules) {
            if !rules.contains(rule) {
                rules.push(rule.clone());
            }
        }
        roles[index].rules = rules;
    }
}

/// Builds roles and bindings with common labels and annotations.
#[derive(Default)]
struct RbacObjectBuilder {
    labels: Labels,
    annotations: Labels,
}

impl RbacObjectBuilder {
    fn build_role(&self, entry: &PolicyTableEntry) -> Object {
        let mut fields = Map::new();
        if entry.is_aggregated() {
            let label = format!("{AGGREGATE_TO}{}", entry.name);
            let selectors = json!([{"matchLabels": { label: "true" }}]);
            fields
                .insert("aggregationRule".to_owned(), json!({ "clusterRoleSelectors": selectors }));
        }
        fields.insert("rules".to_owned(), entry.rules.clone().into());
        let joined = entry.option_value("joins=").map(|role| format!("{AGGREGATE_TO}{role}"));
        self.build_object(Kind::ClusterRole, Kind::Role, entry.name, joined, fields)
    }

    fn binding_from_entry(&self, entry: &PolicyTableEntry) -> Object {
        let short_name = entry.name.split_once('/').map_or(entry.name, |(_, name)| name);
        let role = entry.option_value("as=").unwrap_or(short_name);
        let subjects = entry.options.iter().filter_map(|word| parse_subject(word)).collect();
        self.build_binding(entry.name, role, subjects)
    }

    /// Binds a controller's role to its service account.
    fn build_controller_binding(&self, controller: &PolicyTableEntry) -> Object {
        let account = controller.name.strip_prefix(controller_roles::PREFIX).unwrap_or_default();
        let subjects = parse_subject(&format!("account/{account}")).into_iter().collect();
        self.build_binding(controller.name, controller.name, subjects)
    }

    fn build_binding(&self, name: &str, role: &str, subjects: Vec<Value>) -> Object {
        let kind = if name.contains('/') { Kind::Role } else { Kind::ClusterRole };
        let role = json!({"apiGroup": GROUP, "kind": kind.name(), "name": role});
        let mut fields = Map::from_iter([("roleRef".to_owned(), role)]);
        if !subjects.is_empty() {
            fields.insert("subjects".to_owned(), subjects.into());
        }
        self.build_object(Kind::ClusterRoleBinding, Kind::RoleBinding, name, None, fields)
    }

    /// Builds a role or binding. It has the namespaced kind if `name` has a namespace prefix, and the
    /// cluster-scoped kind otherwise.
    fn build_object(
        &self,
        cluster_kind: Kind,
        local: Kind,
        name: &str,
        label: Option<String>,
        fields: Map<String, Value>,
    ) -> Object {
        let (namespace, name) = name.split_once('/').unwrap_or(("", name));
        let kind = if namespace.is_empty() { cluster_kind } else { local };
        let labels = label.map_or_else(|| self.labels.clone(), |key| self.labels.with(key, "true"));
        let metadata = ObjectMeta {
            labels,
            annotations: self.annotations.clone(),
            rest: RawFields::from(fields),
            ..ObjectMeta::named(namespace, name)
        };
        Object::Stored(Arc::new(Unstructured { kind, metadata }))
    }
}

/// Parses a subject written as `group/NAME`, `user/NAME` or `account/NAME`. The last form refers to a service
/// account in `kube-system`.
fn parse_subject(word: &str) -> Option<Value> {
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

    fn find_default_object(kind: Kind, namespace: &str, name: &str) -> Value {
        let mut objects = bootstrap_objects().iter().chain(kubeadm_objects());
        let matches = |object: &&Object| {
            let meta = object.meta();
            object.kind() == kind && meta.namespace == namespace && meta.name == name
        };
        objects.find(matches).map(Object::to_json).unwrap_or_default()
    }

    #[test]
    fn default_roles_match_upstream_json() {
        let metadata = |labels: Value| {
            json!({"labels": labels,
                "annotations": {"rbac.authorization.kubernetes.io/autoupdate": "true"}})
        };
        let mut expected = metadata(json!({"kubernetes.io/bootstrapping": "rbac-defaults"}));
        expected["name"] = json!("system:controller:bootstrap-signer");
        expected["namespace"] = json!("kube-public");
        let events = json!({"apiGroups": ["", "events.k8s.io"], "resources": ["events"],
            "verbs": ["create", "patch", "update"]});
        assert_eq!(
            find_default_object(Kind::Role, "kube-public", "system:controller:bootstrap-signer"),
            json!({"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": expected,
            "rules": [
                {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "list", "watch"]},
                {"apiGroups": [""], "resourceNames": ["cluster-info"], "resources": ["configmaps"],
                    "verbs": ["update"]},
                events,
            ]})
        );
        let binding =
            find_default_object(Kind::ClusterRoleBinding, "", "system:controller:job-controller");
        assert_eq!(binding["roleRef"]["name"], "system:controller:job-controller");
        assert_eq!(
            binding["subjects"],
            json!([{"kind": "ServiceAccount", "name": "job-controller", "namespace": "kube-system"}])
        );
        let admins = find_default_object(Kind::ClusterRoleBinding, "", "kubeadm:cluster-admins");
        assert_eq!(admins["roleRef"]["name"], "cluster-admin");
        assert_eq!(admins["metadata"].get("labels"), None);
        let urls = &find_default_object(Kind::ClusterRole, "", "cluster-admin")["rules"][1];
        assert_eq!(*urls, json!({"nonResourceURLs": ["*"], "verbs": ["*"]}));
    }

    #[test]
    fn view_edit_and_admin_roles_include_their_aggregated_rules() {
        let rules = |name: &str| {
            let role = find_default_object(Kind::ClusterRole, "", name);
            role["rules"].as_array().cloned().unwrap_or_default()
        };
        assert!(!rules("view").is_empty());
        assert_eq!(rules("view"), rules("system:aggregate-to-view"));
        let rules_of =
            |parts: &[&str]| parts.iter().flat_map(|name| rules(name)).collect::<Vec<_>>();
        assert_eq!(rules("edit"), rules_of(&["system:aggregate-to-edit", "view"]));
        assert_eq!(rules("admin"), rules_of(&["edit", "system:aggregate-to-admin"]));
    }

    #[test]
    fn objects_are_unique_and_bindings_reference_existing_roles() {
        let objects = || bootstrap_objects().iter().chain(kubeadm_objects());
        let keys: OrderedSet<_> = objects().map(|object| (object.kind(), object.key())).collect();
        assert_eq!(keys.len(), objects().count());
        for object in objects() {
            let Some(role) = object.meta().rest.get("roleRef") else { continue };
            let text = |field: &str| role[field].as_str().unwrap_or_default();
            let namespace = object.meta().namespace.as_str();
            let kind = if text("kind") == "Role" { Kind::Role } else { Kind::ClusterRole };
            assert_ne!(
                find_default_object(kind, namespace, text("name")),
                Value::Null,
                "{}",
                object.key()
            );
        }
        assert!(is_controller_account("node-controller") && !is_controller_account("default"));
        assert!(is_default_object(Kind::ClusterRole, &ObjectKey::new("", "view")));
        assert!(!is_default_object(Kind::Role, &ObjectKey::new("default", "view")));
    }
}
