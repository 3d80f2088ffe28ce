//! Converts syntax trees to JSON as the API server would have sent it.

use serde_json::{Value as Json, json};

use super::Raw;
use crate::api::{Kind, Uid};
use crate::kernel::fnv;
use crate::scenario::syntax_tree::Node;

/// Metadata that says nothing here: who wrote which field.
const LEFT_OUT: [&str; 3] = ["managedFields", "resourceVersion", "selfLink"];

/// The kinds that have left the group `extensions` unchanged.
const MOVED: [&str; 4] = ["DaemonSet", "Deployment", "NetworkPolicy", "ReplicaSet"];

/// The objects of a document, which may be a list.
pub(super) fn objects(root: &Node, all: &mut Vec<Raw>) {
    let text = |node: &Node, field: &str| node.get(field).and_then(Node::text).map(str::to_owned);
    let kind = text(root, "kind").unwrap_or_default();
    if let Some(items) = root.entry("items") {
        let of = kind.strip_suffix("List").unwrap_or_default();
        for item in items.value.items() {
            if text(item, "kind").is_some() {
                objects(item, all);
            } else if !of.is_empty() {
                let version = text(root, "apiVersion").unwrap_or_default();
                all.extend(object((&version, of), item));
            }
        }
        return;
    }
    let version = text(root, "apiVersion").unwrap_or_default();
    all.extend(object((&version, &kind), root));
}

fn object((version, kind): (&str, &str), node: &Node) -> Option<Raw> {
    node.at(&["metadata", "name"])?;
    let mut json = node.json();
    if version == "autoscaling/v1" {
        crate::scenario::manifest::from_v1(&mut json);
        if let Some(percent) = json.pointer("/status/currentCPUUtilizationPercentage").cloned() {
            let cpu = json!({"name": "cpu", "current": {"averageUtilization": percent}});
            json["status"]["currentMetrics"] = json!([{"type": "Resource", "resource": cpu}]);
        }
    }
    if let Some(meta) = json.get_mut("metadata").and_then(Json::as_object_mut) {
        LEFT_OUT.iter().for_each(|field| drop(meta.remove(*field)));
    }
    identify(&mut json);
    Some((kind_of(version, kind), json))
}

/// Clusters before 1.16 show workloads in the group `extensions`; the fields are those of today's groups.
fn kind_of(version: &str, kind: &str) -> Kind {
    let has_moved = version == "extensions/v1beta1" && MOVED.contains(&kind);
    Kind::in_version(if has_moved { "" } else { version }, kind)
}

/// Namespace and name.
pub(super) fn key(json: &Json) -> String {
    let text = |path: &str| json.pointer(path).and_then(Json::as_str).unwrap_or_default();
    match text("/metadata/namespace") {
        "" => text("/metadata/name").to_owned(),
        namespace => format!("{namespace}/{}", text("/metadata/name")),
    }
}

/// Identities that are no UUIDs become such, the same everywhere: those of some static pods are
/// hashes.
fn identify(json: &mut Json) {
    match json {
        Json::Array(items) => items.iter_mut().for_each(identify),
        Json::Object(fields) => {
            for (name, value) in fields {
                if name == "uid" && value.is_string() {
                    let known: Result<Uid, _> = serde_json::from_value(value.clone());
                    if known.is_err() {
                        let text = value.as_str().unwrap_or_default();
                        *value = Uid::new(fnv::hash_64(text)).to_string().into();
                    }
                } else {
                    identify(value);
                }
            }
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => {}
    }
}
