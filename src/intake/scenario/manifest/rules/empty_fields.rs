//! Checks fields that may be omitted but must not be empty. Kubernetes distinguishes the two; a
//! stored object here does not, so API validation cannot detect it.
//!
//! Source: the fields that are pointers in kubernetes/api:*/v1/types.go, and their validation.

use super::{Cx, push};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::syntax_tree::{Node, Value};
use crate::texts::diagnostics::api_validation;

/// The kind (none: every kind), and how the way to the field ends, without places in lists.
const NEVER_EMPTY: &[(&str, &str)] = &[
    ("", "spec.preemptionPolicy"),
    ("", "spec.volumeMode"),
    ("EndpointSlice", "endpoints.hostname"),
    ("EndpointSlice", "endpoints.nodeName"),
    ("EndpointSlice", "ports.appProtocol"),
    ("EndpointSlice", "ports.protocol"),
    ("HorizontalPodAutoscaler", "selectPolicy"),
    ("Lease", "leaseDurationSeconds"),
    ("NetworkPolicy", "ports.protocol"),
    ("PriorityClass", "preemptionPolicy"),
    ("StorageClass", "volumeBindingMode"),
];

/// Tells those of an object's fields that are written, and empty.
pub(in super::super) fn check_empty(kind: &str, root: &Node, cx: &mut Cx<'_>) {
    let ends = NEVER_EMPTY.iter().filter(|(own, _)| ["", kind].contains(own));
    let ends: Vec<&str> = ends.map(|(_, end)| *end).collect();
    look(root, &mut Vec::new(), &ends, cx);
}

fn look<'n>(node: &'n Node, way: &mut Vec<&'n str>, ends: &[&str], cx: &mut Cx<'_>) {
    let is_empty = node.text() == Some("") || node.value == Value::Int(0);
    if is_empty && ends.iter().any(|end| way.ends_with(&end.split('.').collect::<Vec<_>>())) {
        let refused = Diagnostic::error(&api_validation::REFUSED, cx.place(node.span));
        let reason = format!("Invalid value: {}", cx.file.slice(node.span));
        push(cx, refused.arg("path", way.join(".")).arg("reason", reason));
    }
    node.items().iter().for_each(|item| look(item, way, ends, cx));
    // What stands under these is the writer's own, or the server's.
    let is_free = |key: &str| ["data", "openAPIV3Schema", "parameters", "status"].contains(&key);
    for entry in node.entries().iter().filter(|entry| !is_free(&entry.key)) {
        way.push(&entry.key);
        look(&entry.value, way, ends, cx);
        way.pop();
    }
}
