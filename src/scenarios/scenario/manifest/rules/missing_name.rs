//! Checks that an object has a name.

use super::{DeserializeContext, push_diagnostic};
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::syntax_tree::SyntaxNode;

/// Requires `name` or `generateName`.
pub(in super::super) fn check_name(root: &SyntaxNode, cx: &mut DeserializeContext<'_>) {
    let has_field = |field| root.at(&["metadata", field]).is_some();
    if has_field("name") || has_field("generateName") {
        return;
    }
    let metadata = root.entry("metadata").map(|entry| entry.key_span);
    let head = root.entries().first().map_or(root.span, |entry| entry.key_span);
    let missing =
        Diagnostic::error(&schema_mismatch::MISSING_FIELD, cx.place(metadata.unwrap_or(head)));
    push_diagnostic(cx, missing.arg("owner", "metadata").arg("field", "name"));
}
