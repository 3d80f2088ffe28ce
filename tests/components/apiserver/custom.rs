//! Validation of custom resources against their CRD.

use prova_api::{Kind, Object, ObjectKey};
use prova_wire::api::{ApiCall, Patch};
use serde_json::{Value, json};

use super::{ADMIN, start_cluster, status_code};

fn create_custom_resource_call(name: &str, spec: Value) -> ApiCall {
    let json = json!({"metadata": {"name": name, "namespace": "default"}, "spec": spec});
    let kind = Kind::in_version("example.com/v1", "Shop");
    ApiCall::Create { object: Object::from_json(kind, json).expect("an object") }
}

#[test]
fn custom_resource_is_validated_against_its_crd() {
    let mut harness = start_cluster(1, 1);
    let mut send = |call: ApiCall| status_code(harness.call((0, 0), ADMIN, call));
    let definition = json!({"metadata": {"name": "shops.example.com"}, "spec": {"group": "example.com",
        "scope": "Namespaced", "names": {"kind": "Shop", "plural": "shops"}, "versions": [
            {"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {
                "type": "object", "properties": {"spec": {"type": "object",
                    "x-kubernetes-validations": [{"rule": "self.least <= self.most"}],
                    "properties": {"least": {"type": "integer", "default": 1},
                        "most": {"type": "integer", "maximum": 10}}}}}}}]}});
    let object = Object::from_json(Kind::CustomResourceDefinition, definition);
    assert_eq!(send(ApiCall::Create { object: object.expect("a definition") }), 200);
    assert_eq!(send(create_custom_resource_call("good", json!({"most": 3}))), 200);
    assert_eq!(
        send(create_custom_resource_call("upside-down", json!({"least": 5, "most": 3}))),
        422
    );
    assert_eq!(send(create_custom_resource_call("large", json!({"most": 30}))), 422);
    assert_eq!(send(create_custom_resource_call("typo", json!({"mots": 3, "most": 3}))), 400);
    let mut change = |spec: Value| {
        let (kind, key) =
            (Kind::in_version("example.com/v1", "Shop"), ObjectKey::new("default", "good"));
        let patch = Box::new(Patch::Merge(json!({"spec": spec})));
        send(ApiCall::Patch { kind, key, patch })
    };
    assert_eq!(change(json!({"most": 0})), 422);
    assert_eq!(change(json!({"most": 5})), 200);
}

#[test]
fn each_version_has_its_own_schema() {
    let mut harness = start_cluster(1, 1);
    let mut send = |call: ApiCall| status_code(harness.call((0, 0), ADMIN, call));
    let version = |name: &str, field: &str| {
        json!({"name": name, "served": name != "v1alpha1", "storage": name == "v1",
            "schema": {"openAPIV3Schema": {"type": "object", "required": ["status"], "properties": {
                "spec": {"type": "object", "properties": {field: {"type": "integer"}}},
                "status": {"type": "object", "properties": {"phase": {"type": "string"}}}}}}})
    };
    let definition = json!({"metadata": {"name": "shops.example.com"}, "spec": {"group": "example.com",
        "scope": "Namespaced", "names": {"kind": "Shop", "plural": "shops"}, "versions": [
            version("v1alpha1", "old"), version("v1", "size"), version("v1beta1", "length")]}});
    let object = Object::from_json(Kind::CustomResourceDefinition, definition);
    assert_eq!(send(ApiCall::Create { object: object.expect("a definition") }), 200);
    let shop = |version: &str, field: &str, status: Value| {
        let json = json!({"metadata": {"name": format!("{version}-{field}"), "namespace": "default"},
            "spec": {field: 1}, "status": status});
        let kind = Kind::in_version(&format!("example.com/{version}"), "Shop");
        ApiCall::Create { object: Object::from_json(kind, json).expect("an object") }
    };
    let open = json!({"phase": "Open"});
    assert_eq!(send(shop("v1", "size", open.clone())), 200);
    assert_eq!(send(shop("v1", "length", open.clone())), 400);
    assert_eq!(send(shop("v1beta1", "length", open.clone())), 200);
    assert_eq!(send(shop("v1beta1", "size", open.clone())), 400);
    // This version is not served.
    assert_eq!(send(shop("v1alpha1", "old", open)), 404);
    // There is no status subresource, so the status is validated with the object.
    assert_eq!(send(shop("v1", "size", json!({"phase": 1}))), 422);
}
