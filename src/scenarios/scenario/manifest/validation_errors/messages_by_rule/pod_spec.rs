//! Diagnostics for the validation errors of a pod spec.

use crate::diagnostic::Diagnostic;
use crate::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnostics::{SecondaryLabel, api_validation};
use crate::source::Span;
use crate::syntax_tree::deserializer::DeserializeContext;
use crate::syntax_tree::{MapEntry, SyntaxNode};

use super::super::LocatedFieldError;
use super::super::locate_field_path::{FieldLocation, first_key_span};

pub(super) fn diagnose_unknown_volume(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let offset =
        issue.error.path.rfind(".initContainers[").or(issue.error.path.rfind(".containers["));
    let Some(spec) = offset.and_then(|end| issue.error.path.get(..end)) else { return Vec::new() };
    let spec = FieldLocation::find(issue.root, spec);
    let volumes = spec.node().and_then(|spec| spec.get("volumes"));
    let volumes = volumes.map(SyntaxNode::items).unwrap_or_default();
    let candidates: Vec<&str> =
        volumes.iter().filter_map(|node| node.get("name")?.text()).collect();
    let value = issue.value();
    let bad = Diagnostic::error(&api_validation::UNKNOWN_VOLUME, issue.location(cx));
    vec![bad.arg("name", value.as_str()).suggest(find_similar_words(&value, candidates))]
}

pub(super) fn diagnose_forbidden_init_field(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let bad = |entry: &MapEntry| {
        Diagnostic::error(&api_validation::INIT_CONTAINER_FIELD_FORBIDDEN, cx.place(entry.key_span))
            .arg("field", entry.key.as_str())
    };
    issue.field.key().map(bad).into_iter().collect()
}

pub(super) fn missing_handler(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let Some(probe) = issue.field.node() else { return Vec::new() };
    let bad =
        Diagnostic::error(&api_validation::PROBE_WITHOUT_HANDLER, cx.place(first_key_span(probe)));
    vec![bad.arg("path", issue.field.path.as_str())]
}

pub(super) fn multiple_handlers(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let handlers = ["exec", "httpGet", "tcpSocket", "grpc"];
    let entries = issue.field.ancestor(1).entries().iter();
    let mut present = entries.filter(|entry| handlers.contains(&entry.key.as_str()));
    let (Some(first), Some(second)) = (present.next(), present.next()) else { return Vec::new() };
    let path = issue.field.path.rsplit_once('.').map_or("", |(probe, _)| probe);
    let location = cx.place(second.key_span);
    let bad =
        Diagnostic::error(&api_validation::PROBE_WITH_TWO_HANDLERS, location).arg("path", path);
    vec![bad.also(cx.place(first.key_span), SecondaryLabel::FirstHere)]
}

fn restart_policy_span(issue: &LocatedFieldError<'_>) -> Span {
    issue.field.node().map_or_else(|| first_key_span(issue.field.ancestor(1)), |node| node.span)
}

pub(super) fn invalid_job_restart_policy(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    vec![Diagnostic::error(
        &api_validation::JOB_RESTART_POLICY,
        cx.place(restart_policy_span(issue)),
    )]
}

pub(super) fn diagnose_bad_restart_policy(
    issue: &LocatedFieldError<'_>,
    cx: &DeserializeContext<'_>,
) -> Vec<Diagnostic> {
    let bad =
        Diagnostic::error(&api_validation::RESTART_POLICY, cx.place(restart_policy_span(issue)));
    vec![bad.arg("kind", issue.kind).arg("found", issue.value())]
}
