//! Checks fields that may be omitted but must not be empty. Kubernetes distinguishes omitted fields from
//! empty ones, but the simulator's stored objects do not, so API validation cannot detect this error.
//!
//! Source: the fields that are pointers in kubernetes/api:*/v1/types.go, and their validation.

use super::{DeserializeContext, push_diagnostic};
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::api_validation;
use crate::syntax_tree::{SyntaxNode, Value};

/// The fields that must not be empty, as (kind, path suffix) pairs. An empty kind matches all kinds, and
/// paths omit list indexes.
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

/// Reports fields that are present but empty.
pub(in super::super) fn check_empty(
    kind: &str,
    root: &SyntaxNode,
    cx: &mut DeserializeContext<'_>,
) {
    let suffixes = NEVER_EMPTY.iter().filter(|(owner, _)| ["", kind].contains(owner));
    let suffixes: Vec<&str> = suffixes.map(|(_, suffix)| *suffix).collect();
    check_node(root, &mut Vec::new(), &suffixes, cx);
}

fn check_node<'n>(
    node: &'n SyntaxNode,
    path: &mut Vec<&'n str>,
    suffixes: &[&str],
    cx: &mut DeserializeContext<'_>,
) {
    let is_empty = node.text() == Some("") || node.value == Value::Int(0);
    if is_empty
        && suffixes.iter().any(|suffix| path.ends_with(&suffix.split('.').collect::<Vec<_>>()))
    {
        let refused = Diagnostic::error(&api_validation::REFUSED, cx.place(node.span));
        let reason = format!("Invalid value: {}", cx.file.slice(node.span));
        push_diagnostic(cx, refused.arg("path", path.join(".")).arg("reason", reason));
    }
    node.items().iter().for_each(|item| check_node(item, path, suffixes, cx));
    // These fields hold user-defined or server-owned data.
    let is_free = |key: &str| ["data", "openAPIV3Schema", "parameters", "status"].contains(&key);
    for entry in node.entries().iter().filter(|entry| !is_free(&entry.key)) {
        path.push(&entry.key);
        check_node(&entry.value, path, suffixes, cx);
        path.pop();
    }
}
