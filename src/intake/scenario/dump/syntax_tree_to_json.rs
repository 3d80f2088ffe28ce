//! Converts syntax trees to JSON as the API server would have sent it.

use serde::Deserialize as _;
use serde_json::{Value as Json, json};

use super::packed_tree::Packed;
use super::shift_timestamps::Moments;
use crate::api::{Kind, Uid};
use crate::kernel::fnv;
use crate::scenario::syntax_tree::{Node, Value};

/// Metadata that says nothing here: who wrote which field.
const LEFT_OUT: [&str; 3] = ["managedFields", "resourceVersion", "selfLink"];

/// The kinds that have left the group `extensions` unchanged.
const MOVED: [&str; 4] = ["DaemonSet", "Deployment", "NetworkPolicy", "ReplicaSet"];

/// An object that is not converted yet, and what other objects need to know of it before.
#[derive(Debug)]
pub(super) struct Unread {
    pub(super) kind: Kind,
    /// Namespace and name.
    pub(super) key: String,
    /// Null where the dump has none.
    pub(super) uid: Json,
    pub(super) moments: Moments,
    is_autoscaling_v1: bool,
    tree: Packed,
}

impl Unread {
    /// The object as the API server would have sent it.
    pub(super) fn json(&self) -> Json {
        let mut json = self.tree.json();
        if self.is_autoscaling_v1 {
            crate::scenario::manifest::from_v1(&mut json);
            if let Some(percent) = json.pointer("/status/currentCPUUtilizationPercentage").cloned()
            {
                let cpu = json!({"name": "cpu", "current": {"averageUtilization": percent}});
                json["status"]["currentMetrics"] = json!([{"type": "Resource", "resource": cpu}]);
            }
        }
        identify(&mut json);
        json
    }
}

fn text<'n>(node: &'n Node, path: &[&str]) -> Option<&'n str> {
    node.at(path)?.text()
}

fn field_mut<'n>(node: &'n mut Node, name: &str) -> Option<&'n mut Value> {
    let Value::Map(entries) = &mut node.value else { return None };
    entries.iter_mut().find(|entry| entry.key == name).map(|entry| &mut entry.value.value)
}

/// The objects of a document, which may be a list.
pub(super) fn objects(root: &mut Node, all: &mut Vec<Unread>) {
    let [version, kind] =
        ["apiVersion", "kind"].map(|field| text(root, &[field]).unwrap_or_default().to_owned());
    match field_mut(root, "items") {
        Some(Value::Seq(items)) => {
            items.iter_mut().for_each(|own| item((&version, &kind), own, all))
        }
        Some(_) => {}
        None => all.extend(object((&version, &kind), root)),
    }
}

/// The objects of one item of a list of this version and kind.
pub(super) fn item((version, list): (&str, &str), item: &mut Node, all: &mut Vec<Unread>) {
    if text(item, &["kind"]).is_some() {
        objects(item, all);
    } else if let Some(kind) = list.strip_suffix("List").filter(|kind| !kind.is_empty()) {
        all.extend(object((version, kind), item));
    }
}

fn object((version, kind): (&str, &str), node: &mut Node) -> Option<Unread> {
    node.at(&["metadata", "name"])?;
    if let Some(Value::Map(meta)) = field_mut(node, "metadata") {
        meta.retain(|entry| !LEFT_OUT.contains(&entry.key.as_str()));
    }
    let [namespace, name, mut uid] = ["namespace", "name", "uid"]
        .map(|field| node.at(&["metadata", field]).map(Node::json).unwrap_or_default());
    identity(&mut uid);
    let name = name.as_str().unwrap_or_default();
    let key = match namespace.as_str().unwrap_or_default() {
        "" => name.to_owned(),
        namespace => format!("{namespace}/{name}"),
    };
    let mut unread = Unread {
        kind: kind_of(version, kind),
        key,
        uid,
        moments: Moments::of_tree(node),
        is_autoscaling_v1: version == "autoscaling/v1",
        tree: Packed::of(node),
    };
    if unread.is_autoscaling_v1 {
        // That version keeps conditions in annotations.
        unread.moments = Moments::of_json(&mut unread.json());
    }
    Some(unread)
}

/// Clusters before 1.16 show workloads in the group `extensions`; the fields are those of today's groups.
fn kind_of(version: &str, kind: &str) -> Kind {
    let has_moved = version == "extensions/v1beta1" && MOVED.contains(&kind);
    Kind::in_version(if has_moved { "" } else { version }, kind)
}

/// Identities that are no UUIDs become such, the same everywhere: those of some static pods are
/// hashes.
fn identify(json: &mut Json) {
    match json {
        Json::Array(items) => items.iter_mut().for_each(identify),
        Json::Object(fields) => {
            for (name, value) in fields {
                if matches!(name.as_bytes(), b"uid") { identity(value) } else { identify(value) }
            }
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => {}
    }
}

/// The same for the value of a field `uid`.
fn identity(value: &mut Json) {
    let Some(text) = value.as_str() else { return identify(value) };
    if Uid::deserialize(&*value).is_err() {
        *value = Uid::new(fnv::hash_64(text)).to_string().into();
    }
}
