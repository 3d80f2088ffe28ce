//! RBAC: default roles, aggregation and privilege escalation prevention.

use prova_api::{Kind, Object, ObjectKey, rbac};
use prova_apiserver::Config;
use prova_kernel::Span;
use prova_wire::api::{ApiCall, ApiOk, ListWatchScope, ObjectPart, Patch};
use serde_json::{Value, json};

use super::harness::ApiServerHarness;
use super::{ADMIN, start_cluster, status_code};

/// A user who is `admin` only in the namespace `default`.
const AYSE: &str = "/O=dev/CN=ayse";

fn make_object(kind: Kind, name: &str, mut json: Value) -> Object {
    json["metadata"]["name"] = json!(name);
    if kind.is_namespaced() {
        json["metadata"]["namespace"] = json!("default");
    }
    Object::from_json(kind, json).expect("an object")
}

fn rules(resource: &str, verb: &str) -> Value {
    json!({"rules": [{"apiGroups": [""], "resources": [resource], "verbs": [verb]}]})
}

/// A cluster with the role binding for `AYSE`.
fn cluster_with_namespace_admin() -> ApiServerHarness {
    let mut harness = start_cluster(1, 1);
    let binding = json!({"roleRef": {"kind": "ClusterRole", "name": "admin"},
        "subjects": [{"kind": "User", "name": "ayse"}]});
    let object = make_object(Kind::RoleBinding, "ayse", binding);
    assert_eq!(status_code(harness.call((0, 0), ADMIN, ApiCall::Create { object })), 200);
    harness
}

#[test]
fn user_cannot_escalate_privileges_by_editing_a_role() {
    let mut harness = cluster_with_namespace_admin();
    let mut send =
        |user: &'static str, call: ApiCall| status_code(harness.call((0, 0), user, call));
    let change = |json: Value| ApiCall::Patch {
        kind: Kind::Role,
        key: ObjectKey::new("default", "own"),
        patch: Box::new(Patch::Merge(json)),
    };
    let role = |rules: Value| make_object(Kind::Role, "own", rules);
    assert_eq!(send(AYSE, ApiCall::Create { object: role(rules("nodes", "get")) }), 403);
    assert_eq!(send(AYSE, ApiCall::Create { object: role(rules("pods", "get")) }), 200);
    assert_eq!(send(AYSE, change(rules("nodes", "get"))), 403);
    let update = ApiCall::Update { object: role(rules("nodes", "get")), part: ObjectPart::Main };
    assert_eq!(send(AYSE, update), 403);
    assert_eq!(send(AYSE, change(rules("pods", "list"))), 200);
    assert_eq!(send(ADMIN, change(rules("nodes", "get"))), 200);
    // The role now exceeds the user's permissions, so she may change only its garbage collection fields.
    assert_eq!(send(AYSE, change(json!({"metadata": {"labels": {"a": "b"}}}))), 403);
    assert_eq!(send(AYSE, change(json!({"metadata": {"finalizers": ["example.com/a"]}}))), 200);
}

#[test]
fn labeled_cluster_role_is_aggregated() {
    let mut harness = cluster_with_namespace_admin();
    let mut send =
        |user: &'static str, call: ApiCall| status_code(harness.call((0, 0), user, call));
    let range = || {
        let object = make_object(Kind::LimitRange, "all", json!({"spec": {"limits": []}}));
        ApiCall::Create { object }
    };
    assert_eq!(send(AYSE, range()), 403);
    let mut part = rules("limitranges", "create");
    part["metadata"]["labels"] = json!({"rbac.authorization.k8s.io/aggregate-to-edit": "true"});
    let object = make_object(Kind::ClusterRole, "ranges", part);
    assert_eq!(send(ADMIN, ApiCall::Create { object }), 200);
    assert_eq!(send(AYSE, range()), 200);
}

#[test]
fn server_creates_missing_default_roles() {
    let config = Config { stores_roles: true, ..Config::default() };
    let mut harness = ApiServerHarness::new(1, 1, &config);
    harness.wait_until_ready();
    harness.advance_by(Span::secs(10));
    harness.connect_client(0, 0);
    let list = || ApiCall::List { kind: Kind::ClusterRole, scope: ListWatchScope::default() };
    let Some(Ok(ApiOk::List { items, .. })) =
        harness.call((0, 0), "/O=system:masters/CN=root", list())
    else {
        panic!("no list");
    };
    let defaults = rbac::bootstrap_objects().iter().filter(|role| role.kind() == Kind::ClusterRole);
    assert_eq!(items.len(), defaults.count());
    // kubeadm creates the cluster admin binding, and has not run here.
    assert_eq!(status_code(harness.call((0, 0), ADMIN, list())), 403);
}
