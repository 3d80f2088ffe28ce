//! Parses a single step or predicate that a user types.

use serde::de::DeserializeOwned;

use super::Loading;
use crate::api::Object;
use crate::scenario::check::{Check, Now, World};
use crate::scenario::diagnostic::{Diagnostics, Severity};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::plan::applied;
use crate::scenario::source::{Files, Sources, Span};
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::deserializer::{self, Cx};
use crate::scenario::{manifest, ron};
use crate::texts::diagnostics::DiagnosticHeading;
use crate::texts::{Key as _, Lang};

/// The name of a text that was typed, in messages.
const TYPED: &str = "eylem";

/// Reads one action, as a scenario writes it: `crash(node("n2"))`.
///
/// Names in it are not checked; what they do not hit is not hit.
/// Errors: the first finding, on one line with its place.
pub fn action(words: &str, lang: Lang) -> Result<Action, String> {
    one_value(words, "do", lang)
}

/// Reads one action that is to be done in a running cluster: every name in it must be there.
///
/// Errors: the first finding, on one line with its place.
pub fn action_now(words: &str, now: &Now<'_>, lang: Lang) -> Result<Action, String> {
    let read = action(words, lang)?;
    let (mut files, mut found) = (Files::new(), Diagnostics::new());
    let (file, world) = (files.add(TYPED, words), World::live(now, &read));
    let here = Span::new(0, words.len());
    let mut check = Check { world: &world, found: &mut found, file, here };
    check.has_kubernetes(&read, here);
    read.check(&mut check);
    if found.has_errors() { Err(first_error(found, &files, lang)) } else { Ok(read) }
}

/// Reads one action and the objects that it applies; manifests are named as seen from the scenario
/// called `scenario`.
///
/// Errors: the first finding, on one line with its place.
pub fn action_with_objects(
    words: &str,
    scenario: &str,
    sources: &dyn Sources,
    lang: Lang,
) -> Result<(Action, Vec<Object>), String> {
    let read = action(words, lang)?;
    let Some(apply) = applied(&read) else { return Ok((read, Vec::new())) };
    let mut loading = Loading::new(sources);
    let id = loading.files.add(TYPED, words);
    let manifests = loading.apply((scenario, id), apply);
    loading.nothing(&manifests);
    if loading.found.has_errors() {
        return Err(first_error(loading.found, &loading.files, lang));
    }
    let definitions = manifest::Definitions::of(&manifests);
    let objects = manifests.iter().flat_map(|one| definitions.objects(one)).collect();
    Ok((read, objects))
}

/// Reads one predicate, as a scenario writes it: `ready("deployment/web", 3)`.
///
/// Errors: the first finding, on one line with its place.
pub fn predicate(words: &str, lang: Lang) -> Result<Predicate, String> {
    one_value(words, "that", lang)
}

fn one_value<T: DeserializeOwned>(words: &str, root: &str, lang: Lang) -> Result<T, String> {
    let mut files = Files::new();
    let id = files.add(TYPED, words);
    let mut found = Diagnostics::new();
    let file = files.get(id).cloned();
    let read = file.and_then(|file| {
        let tree = ron::read(&file, id, &mut found)?;
        let mut cx = Cx::new(&file, id);
        let value: Option<T> = deserializer::read(&tree, root, &mut cx);
        found.extend(std::mem::take(&mut cx.found));
        value
    });
    let errors = found.has_errors();
    read.filter(|_| !errors).ok_or_else(|| first_error(found, &files, lang))
}

fn first_error(found: Diagnostics, files: &Files, lang: Lang) -> String {
    let first = found.into_sorted().into_iter().find(|one| one.severity == Severity::Error);
    let Some(first) = first else { return String::new() };
    let mut parts = vec![crate::scenario::render_diagnostics::in_one_line(&first, files, lang)];
    if !first.suggestions.is_empty() {
        let words = first.suggestions.join("`, `");
        parts.push(format!("{}: `{words}`", DiagnosticHeading::Suggestion.text(lang)));
    }
    if let Some(help) = first.code.help {
        parts.push(format!(
            "{}: {}",
            DiagnosticHeading::Help.text(lang),
            help.fill(lang, &first.words(lang))
        ));
    }
    parts.join("; ").replace(char::is_control, " ")
}
