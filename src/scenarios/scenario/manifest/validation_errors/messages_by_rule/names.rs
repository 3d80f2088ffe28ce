//! Messages for invalid names, label keys, label values and data keys.

use crate::api::name_syntax::is_port_name;
use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain};
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::api_validation;
use crate::source::Span;
use crate::syntax_tree::SyntaxNode;
use crate::syntax_tree::deserializer::DeserializeContext;

use super::super::LocatedFieldError;
use super::{error_at_value, suggest_valid_name};

pub(super) fn diagnose_invalid_name(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let Some(text) = issue.field.node().and_then(SyntaxNode::text) else { return Vec::new() };
    let of_labels =
        ["a lowercase RFC 1123 label", "must not contain dots", "must be no more than 63 "];
    let is_label = of_labels.iter().any(|start| issue.error.detail.starts_with(start));
    let fits = if is_label { is_dns1123_label } else { is_dns1123_subdomain };
    let bad = error_at_value(&api_validation::BAD_NAME, issue, cx).arg("found", text);
    vec![bad.suggest(suggest_valid_name(text).filter(|better| fits(better)))]
}

pub(super) fn diagnose_invalid_port_name(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let Some(text) = issue.field.node().and_then(SyntaxNode::text) else { return Vec::new() };
    let bad = error_at_value(&api_validation::BAD_PORT_NAME, issue, cx).arg("found", text);
    vec![bad.suggest(suggest_valid_name(text).filter(|better| is_port_name(better)))]
}

/// Reports an invalid label key, which can appear either as a key in a label map or as the value of a field.
pub(super) fn diagnose_invalid_label_key(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let Some(node) = issue.field.node() else { return Vec::new() };
    let value = issue.value();
    // Annotation keys are validated in lower case.
    let keys = node.entries().iter().filter(|entry| entry.key.eq_ignore_ascii_case(&value));
    let bad = |span: Span, found: &str| {
        Diagnostic::error(&api_validation::BAD_LABEL_KEY, cx.place(span))
            .arg("path", issue.field.path.as_str())
            .arg("found", found)
    };
    if node.text().is_some() {
        return vec![bad(node.span, &value)];
    }
    keys.map(|entry| bad(entry.key_span, &entry.key)).collect()
}

pub(super) fn diagnose_invalid_label_value(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let Some(node) = issue.field.node() else { return Vec::new() };
    let value = issue.value();
    let entries = node.entries().iter();
    let bad = entries.filter(|entry| entry.value.text() == Some(&value)).map(|entry| {
        Diagnostic::error(&api_validation::BAD_LABEL_VALUE, cx.place(entry.value.span))
            .arg("path", format!("{}.{}", issue.field.path, entry.key))
            .arg("found", value.as_str())
    });
    bad.collect()
}

pub(super) fn diagnose_invalid_data_key(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let key = issue.value();
    let fields = ["data", "binaryData", "stringData"].into_iter();
    let entries = fields.filter_map(|field| Some((field, issue.root.get(field)?.entry(&key)?)));
    let bad = entries.map(|(field, entry)| {
        Diagnostic::error(&api_validation::BAD_DATA_KEY, cx.place(entry.key_span))
            .arg("path", field)
            .arg("found", key.as_str())
    });
    bad.collect()
}
