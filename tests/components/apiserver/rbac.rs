//! Roles: who has which, what joins them, and that nobody gives away more than he has.

use prova::api::{Kind, Object, ObjectKey, rbac};
use prova::apiserver::Config;
use prova::kernel::Span;
use prova::wire::api::{ApiCall, ApiOk, ObjectPart, Patch, Scope};
use serde_json::{Value, json};

use super::harness::Stage;
use super::{ADMIN, begin, code};

/// Somebody who is `admin` of the namespace `default`, and nothing else.
const AYSE: &str = "/O=dev/CN=ayse";

fn object(kind: Kind, name: &str, mut json: Value) -> Object {
    json["metadata"]["name"] = json!(name);
    if kind.is_namespaced() {
        json["metadata"]["namespace"] = json!("default");
    }
    Object::from_json(kind, json).expect("an object")
}

fn rules(resource: &str, verb: &str) -> Value {
    json!({"rules": [{"apiGroups": [""], "resources": [resource], "verbs": [verb]}]})
}

/// A cluster with AYSE in it.
fn cluster() -> Stage {
    let mut stage = begin(1, 1);
    let binding = json!({"roleRef": {"kind": "ClusterRole", "name": "admin"},
        "subjects": [{"kind": "User", "name": "ayse"}]});
    let object = object(Kind::RoleBinding, "ayse", binding);
    assert_eq!(code(stage.call((0, 0), ADMIN, ApiCall::Create { object })), 200);
    stage
}

#[test]
fn nobody_gives_himself_more_by_changing_a_role() {
    let mut stage = cluster();
    let mut ask = |user: &'static str, call: ApiCall| code(stage.call((0, 0), user, call));
    let change = |json: Value| ApiCall::Patch {
        kind: Kind::Role,
        key: ObjectKey::new("default", "own"),
        patch: Box::new(Patch::Merge(json)),
    };
    let own = |rules: Value| object(Kind::Role, "own", rules);
    assert_eq!(ask(AYSE, ApiCall::Create { object: own(rules("nodes", "get")) }), 403);
    assert_eq!(ask(AYSE, ApiCall::Create { object: own(rules("pods", "get")) }), 200);
    assert_eq!(ask(AYSE, change(rules("nodes", "get"))), 403);
    let whole = ApiCall::Update { object: own(rules("nodes", "get")), part: ObjectPart::Main };
    assert_eq!(ask(AYSE, whole), 403);
    assert_eq!(ask(AYSE, change(rules("pods", "list"))), 200);
    assert_eq!(ask(ADMIN, change(rules("nodes", "get"))), 200);
    // It says more now than she has: only its ties are hers to change.
    assert_eq!(ask(AYSE, change(json!({"metadata": {"labels": {"a": "b"}}}))), 403);
    assert_eq!(ask(AYSE, change(json!({"metadata": {"finalizers": ["example.com/a"]}}))), 200);
}

#[test]
fn a_role_with_the_label_of_a_usual_one_joins_it() {
    let mut stage = cluster();
    let mut ask = |user: &'static str, call: ApiCall| code(stage.call((0, 0), user, call));
    let range = || {
        let object = object(Kind::LimitRange, "all", json!({"spec": {"limits": []}}));
        ApiCall::Create { object }
    };
    assert_eq!(ask(AYSE, range()), 403);
    let mut part = rules("limitranges", "create");
    part["metadata"]["labels"] = json!({"rbac.authorization.k8s.io/aggregate-to-edit": "true"});
    let object = object(Kind::ClusterRole, "ranges", part);
    assert_eq!(ask(ADMIN, ApiCall::Create { object }), 200);
    assert_eq!(ask(AYSE, range()), 200);
}

#[test]
fn a_server_makes_the_usual_roles_where_they_are_missing() {
    let config = Config { stores_roles: true, ..Config::default() };
    let mut stage = Stage::new(1, 1, &config);
    stage.settle();
    stage.run(Span::secs(10));
    stage.open(0, 0);
    let list = || ApiCall::List { kind: Kind::ClusterRole, scope: Scope::default() };
    let Some(Ok(ApiOk::List { items, .. })) =
        stage.call((0, 0), "/O=system:masters/CN=root", list())
    else {
        panic!("no list");
    };
    let usual = rbac::bootstrap_objects().iter().filter(|own| own.kind() == Kind::ClusterRole);
    assert_eq!(items.len(), usual.count());
    // Who administers a cluster, kubeadm says, and nobody has run it here.
    assert_eq!(code(stage.call((0, 0), ADMIN, list())), 403);
}
