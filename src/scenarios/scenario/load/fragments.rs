//! Parses a single step or predicate that a user types.

use serde::de::DeserializeOwned;

use super::{ScenarioLoader, step_examples};
use crate::api::Object;
use crate::check::{LiveClusterState, NameInventory, ScenarioChecker};
use crate::diagnostic::{Diagnostics, Severity};
use crate::expect::predicate::Predicate;
use crate::plan::step_manifest;
use crate::simulation_texts::diagnostics::DiagnosticHeading;
use crate::simulation_texts::diagnostics::contradictions::BAD_REQUEST;
use crate::simulation_texts::{Key as _, Lang};
use crate::source::{SourceFiles, Sources, Span};
use crate::steps::Action;
use crate::syntax_tree::deserializer::{self, DeserializeContext};
use crate::{manifest, ron};

/// The file name that messages show for typed input.
const INPUT_NAME: &str = "eylem";

/// Parses one action in scenario syntax: `crash(node("n2"))`.
///
/// Names are not checked; unknown ones have no effect. Errors: the first diagnostic and its location, on one
/// line.
pub fn parse_action(text: &str, lang: Lang) -> Result<Action, String> {
    parse_value(text, "do", lang)
}

/// Parses an action and checks its names against a running cluster.
///
/// Errors: the first diagnostic and its location, on one line.
pub fn parse_live_action(
    text: &str,
    now: &LiveClusterState<'_>,
    lang: Lang,
) -> Result<Action, String> {
    let parsed = parse_action(text, lang)?;
    let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
    let (file, world) = (files.add(INPUT_NAME, text), NameInventory::from_live_state(now, &parsed));
    let current_span = Span::new(0, text.len());
    let mut check =
        ScenarioChecker { inventory: &world, diagnostics: &mut diagnostics, file, current_span };
    check.check_step_is_supported(&parsed, current_span);
    parsed.check(&mut check);
    if let Action::Request(request) = &parsed
        && let Some(again) = &request.again
    {
        let location = check.location(again.span);
        let invalid = crate::diagnostic::Diagnostic::error(&BAD_REQUEST, location);
        let expected = if lang == Lang::Tr {
            "`again` olmadan tek bir istek"
        } else {
            "one request, without `again`"
        };
        check.push_diagnostic(invalid.arg("expected", expected));
    }
    if diagnostics.has_errors() { Err(first_error(diagnostics, &files, lang)) } else { Ok(parsed) }
}

/// Parses an action and loads the objects that it applies. Paths are relative to `scenario`.
///
/// Errors: the first diagnostic and its location, on one line.
pub fn parse_action_with_objects(
    text: &str,
    scenario: &str,
    sources: &dyn Sources,
    lang: Lang,
) -> Result<(Action, Vec<Object>), String> {
    let parsed = parse_action(text, lang)?;
    let Some(apply) = step_manifest(&parsed) else { return Ok((parsed, Vec::new())) };
    let mut loader = ScenarioLoader::new(sources);
    let id = loader.files.add(INPUT_NAME, text);
    let manifests = loader.load_apply_entry((scenario, id), apply);
    loader.report_empty_files(&manifests);
    if loader.diagnostics.has_errors() {
        return Err(first_error(loader.diagnostics, &loader.files, lang));
    }
    let definitions = manifest::CustomKinds::from_manifests(&manifests);
    let objects =
        manifests.iter().flat_map(|manifest| definitions.resolved_objects(manifest)).collect();
    Ok((parsed, objects))
}

/// Parses one predicate in scenario syntax: `ready("deployment/web", 3)`.
///
/// Errors: the first diagnostic and its location, on one line.
pub fn parse_predicate(text: &str, lang: Lang) -> Result<Predicate, String> {
    parse_value(text, "that", lang)
}

fn parse_value<T: DeserializeOwned>(text: &str, root: &str, lang: Lang) -> Result<T, String> {
    let mut files = SourceFiles::new();
    let id = files.add(INPUT_NAME, text);
    let mut diagnostics = Diagnostics::new();
    let file = files.get(id).cloned();
    let parsed = file.and_then(|file| {
        let tree = ron::parse_ron_file(&file, id, &mut diagnostics)?;
        let mut cx = DeserializeContext::new(&file, id);
        let value: Option<T> = deserializer::deserialize_node(&tree, root, &mut cx);
        for mut error in std::mem::take(&mut cx.found) {
            if root == step_examples::ACTION_FIELD {
                step_examples::add_example(&mut error, &tree);
            }
            diagnostics.push(error);
        }
        value
    });
    let errors = diagnostics.has_errors();
    parsed.filter(|_| !errors).ok_or_else(|| first_error(diagnostics, &files, lang))
}

fn first_error(diagnostics: Diagnostics, files: &SourceFiles, lang: Lang) -> String {
    let first = diagnostics
        .into_sorted()
        .into_iter()
        .find(|diagnostic| diagnostic.severity == Severity::Error);
    let Some(first) = first else { return String::new() };
    let mut parts = vec![crate::render_diagnostics::render_single_line(&first, files, lang)];
    if !first.suggestions.is_empty() {
        let text = first.suggestions.join("`, `");
        parts.push(format!("{}: `{text}`", DiagnosticHeading::Suggestion.text(lang)));
    }
    if let Some(help) = first.help_text(lang) {
        parts.push(format!("{}: {help}", DiagnosticHeading::Help.text(lang)));
    }
    parts.join("; ").replace(char::is_control, " ")
}
