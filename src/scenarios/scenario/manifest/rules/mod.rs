//! Manifest checks that precede API validation or lie outside it: a missing name, invalid base64, a
//! node port that the allocator rejects, and a field that is present but empty.
//!
//! Checks are selected by the Kubernetes struct name (`Secret`). All other rules are in
//! [`crate::api::validation`] (see `validation_errors`).

mod empty_fields;
mod missing_name;
mod node_port_range;
mod secret_data;

pub use crate::api::name_syntax::{is_dns1123_subdomain, is_label_value, is_qualified_name};
pub(super) use empty_fields::check_empty;
pub(super) use missing_name::check_name;
pub(super) use node_port_range::check_node_ports;
pub(crate) use secret_data::is_base64;

use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::syntax_tree::SyntaxNode;
use crate::syntax_tree::deserializer::DeserializeContext;
use crate::syntax_tree::value_path::ValuePath;

/// Checks a syntax node against all rules for the Kubernetes struct named by `owner`.
pub fn check(
    owner: &str,
    node: &SyntaxNode,
    path: &ValuePath<'_>,
    cx: &mut DeserializeContext<'_>,
) {
    match owner {
        "Secret" => secret_data::check_secret_data(node, cx),
        "Taint" => require_fields(node, &["effect"], path, cx),
        "OwnerReference" => require_fields(node, &["apiVersion", "kind", "uid"], path, cx),
        "Event" if node.get("eventTime").is_some() && node.get("involvedObject").is_none() => {
            require_fields(node, &["type"], path, cx);
        }
        _ => {}
    }
}

/// Checks fields that the typed object always has, so API validation cannot detect their absence.
fn require_fields(
    node: &SyntaxNode,
    fields: &[&str],
    path: &ValuePath<'_>,
    cx: &mut DeserializeContext<'_>,
) {
    let is_missing =
        |field: &&&str| node.get(field).and_then(SyntaxNode::text).is_none_or(str::is_empty);
    for field in fields.iter().filter(is_missing) {
        let head = node.entries().first().map_or(node.span, |entry| entry.key_span);
        let missing = Diagnostic::error(&schema_mismatch::MISSING_FIELD, cx.place(head));
        push_diagnostic(cx, missing.arg("owner", path.to_string()).arg("field", *field));
    }
}

fn push_diagnostic(cx: &mut DeserializeContext<'_>, diagnostic: Diagnostic) {
    cx.found.push(diagnostic);
}
