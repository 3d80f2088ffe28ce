//! Tests which client writes the API server stores, rejects or accepts with a warning.

mod custom_resources;
mod metadata;
mod refusals;
mod times;
mod warnings;

use prova_apimachinery::message::{JSON, Request};
use serde_json::{Value, json};

use crate::session::{MERGE, RestSession};

const PODS: &str = "/api/v1/namespaces/default/pods";
const SERVICES: &str = "/api/v1/namespaces/default/services";
const DEFINITIONS: &str = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const KILNS: &str = "/apis/example.com/v1/namespaces/default/kilns";
const JSON_PATCH: &str = "application/json-patch+json";

fn pod(name: &str) -> Value {
    json!({"metadata": {"name": name}, "spec": {"containers": [{"name": "main", "image": "shop/web:1"}]}})
}

fn kiln(name: &str, spec: &Value) -> Value {
    json!({"apiVersion": "example.com/v1", "kind": "Kiln", "metadata": {"name": name}, "spec": spec})
}

/// The CRD of the kind Kiln, with these fields in its spec.
fn kiln_definition(fields: &Value, subresources: &Value) -> Value {
    let status = json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
    let properties = json!({"spec": {"type": "object", "properties": fields}, "status": status});
    json!({"metadata": {"name": "kilns.example.com"}, "spec": {
        "group": "example.com", "scope": "Namespaced", "names": {"kind": "Kiln", "plural": "kilns"},
        "versions": [{"name": "v1", "served": true, "storage": true, "subresources": subresources,
            "schema": {"openAPIV3Schema": {"type": "object", "properties": properties}}}]}})
}

#[track_caller]
fn create(session: &mut RestSession, target: &str, object: &Value) -> Value {
    let (code, created) = session.send("POST", target, object);
    assert_eq!(code, 201, "{created}");
    created
}

#[track_caller]
fn patch(session: &mut RestSession, target: &str, patch: &Value) -> Value {
    let media_type = if patch.is_array() { JSON_PATCH } else { MERGE };
    let (code, patched) = session.send_as("PATCH", target, (media_type, patch));
    assert_eq!(code, 200, "{patched}");
    patched
}

fn create_warnings(session: &mut RestSession, target: &str, object: &Value) -> String {
    session
        .send_and_await_response(Request::new("POST", target).with_body(JSON, object))
        .warnings
        .join("\n")
}

#[track_caller]
fn assert_refused((code, status): (u16, Value), expected: u16, cause: &str) {
    let message = status["message"].as_str().unwrap_or_default();
    assert!(code == expected && message.contains(cause), "{code} {status}");
}
