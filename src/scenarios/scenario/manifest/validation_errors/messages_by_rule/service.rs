//! Diagnostics for the validation errors of a Service.

use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::api_validation;
use crate::syntax_tree::SyntaxNode;
use crate::syntax_tree::deserializer::DeserializeContext;

use super::super::LocatedFieldError;
use super::super::locate_field_path::first_key_span;

pub(super) fn diagnose_missing_service_ports(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let Some(spec) = issue.root.get("spec").filter(|_| issue.kind == "Service") else {
        return Vec::new();
    };
    vec![Diagnostic::error(&api_validation::SERVICE_WITHOUT_PORTS, cx.place(first_key_span(spec)))]
}

pub(super) fn diagnose_missing_external_name(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let kind = issue.root.at(&["spec", "type"]);
    let bad = |kind: &SyntaxNode| {
        Diagnostic::error(&api_validation::EXTERNAL_NAME_MISSING, cx.place(kind.span))
    };
    kind.map(bad).into_iter().collect()
}

pub(super) fn diagnose_missing_port_name(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let is_port = issue.kind == "Service" && issue.error.path.starts_with("spec.ports[");
    let port = issue.field.ancestor(1);
    let bad = Diagnostic::error(&api_validation::PORT_NEEDS_NAME, cx.place(first_key_span(port)));
    if is_port { vec![bad] } else { Vec::new() }
}
