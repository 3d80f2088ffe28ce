//! Reports invalid enum values, such as `restartPolicy: always`.
//!
//! Such an object fails to deserialize, so it cannot be validated until the value is excluded.

use super::locate_field_path::FieldLocation;
use crate::api::json_deserializer::UnsupportedValue;
use crate::diagnostic::Diagnostic;
use crate::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::syntax_tree::SyntaxNode;
use crate::syntax_tree::deserializer::DeserializeContext;

/// Reports the value and excludes it from parsing. Returns whether the document has it at that path.
pub(super) fn report_unsupported_value(
    unsupported: &UnsupportedValue,
    kind: &str,
    root: &SyntaxNode,
    cx: &mut DeserializeContext<'_>,
) -> bool {
    let UnsupportedValue { path, value, supported, .. } = unsupported;
    let node = FieldLocation::find(root, path).last_node();
    if node.text() != Some(value.as_str()) || cx.is_spoiled(node) {
        return false;
    }
    cx.spoil(node);
    let mut choices: Vec<&str> =
        supported.iter().copied().filter(|name| !name.is_empty()).collect();
    // A workload allows only some of a pod's restart policies.
    if let Some(workload) = path.strip_suffix(".template.spec.restartPolicy") {
        let spec = root.at(&workload.split('.').collect::<Vec<_>>());
        let has_failure_policy = spec.is_some_and(|spec| spec.get("podFailurePolicy").is_some());
        choices = match kind {
            "CronJob" | "Job" if has_failure_policy => vec!["Never"],
            "CronJob" | "Job" => vec!["OnFailure", "Never"],
            _ => vec!["Always"],
        };
    }
    let unknown = Diagnostic::error(&schema_mismatch::UNKNOWN_VARIANT, cx.place(node.span))
        .arg("path", path.as_str())
        .arg("found", value.as_str())
        .arg("choices", choices.join(", "))
        .suggest(find_similar_words(value, choices.iter().copied()));
    cx.found.push(unknown);
    true
}
