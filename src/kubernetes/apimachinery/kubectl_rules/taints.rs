//! Computes a node's new taints for `kubectl taint`.
//!
//! Source: kubernetes/kubectl:pkg/cmd/taint/taint.go, utils.go `reorganizeTaints`.

use prova_api::command_failure::FailureCause;
use serde_json::Value;

use super::Rejection;
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;

/// Whether the keys are equal and the effect of `pattern` is equal or empty.
pub fn matches_taint(pattern: &Value, taint: &Value) -> bool {
    pattern["key"] == taint["key"]
        && (pattern["effect"] == "" || pattern["effect"] == taint["effect"])
}

/// Returns the node's new taints and the operation name to print.
///
/// Errors: a taint would be replaced without `overwrites`, or a taint to remove does not exist.
pub fn update_taints(
    node: &Value,
    (added, removed): (&[Value], &[Value]),
    overwrites: bool,
) -> Result<(Vec<Value>, &'static str), Vec<Rejection>> {
    let old = node.array_at("spec.taints");
    let conflicts = added.iter().filter(|new| old.iter().any(|taint| matches_taint(new, taint)));
    let conflicts = conflicts.map(|taint| taint.str_at("key")).collect::<Vec<_>>().join(",");
    if !conflicts.is_empty() && !overwrites {
        let name = node.name();
        let message = format!(
            "node {name} already has {conflicts} taint(s) with same effect(s) and --overwrite is false"
        );
        return Err(vec![Rejection::new(FailureCause::Refused, message)]);
    }
    let mut taints = added.to_vec();
    taints.extend(
        old.iter().filter(|taint| !added.iter().any(|new| matches_taint(new, taint))).cloned(),
    );
    let operation = match (taints.len() != old.len(), !removed.is_empty()) {
        _ if overwrites => "modified",
        (true, true) => "modified",
        (true, false) => "tainted",
        (false, _) => "untainted",
    };
    let missing =
        removed.iter().filter(|pattern| !taints.iter().any(|taint| matches_taint(pattern, taint)));
    let not_found = |taint: &Value| {
        let name = format!("{}:{}", taint.str_at("key"), taint.str_at("effect"));
        let message = format!("taint {} not found", quote(name.trim_end_matches(':')));
        Rejection::new(FailureCause::NoTarget, message)
    };
    let errors: Vec<Rejection> = missing.map(not_found).collect();
    if !errors.is_empty() {
        return Err(errors);
    }
    taints.retain(|taint| !removed.iter().any(|pattern| matches_taint(pattern, taint)));
    Ok((taints, operation))
}
