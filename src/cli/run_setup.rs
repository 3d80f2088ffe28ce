//! Loads a plan from the files named on the command line and starts its run.

use std::sync::Arc;

use serde_json::Value;

use crate::course::scenario_translations::Texts;
use crate::lab::{Options, Run};
use crate::narration::client_names::client_name;
use crate::scenario::Overrides;
use crate::scenario::Plan;
use crate::scenario::diagnostic::{Diagnostic, Severity};
use crate::scenario::load::load;
use crate::scenario::render_diagnostics;
use crate::scenario::source::Files;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::diagnostics::unreadable_files as file_texts;
use crate::texts::minor_commands::Commands;

use super::catalog_option;
use super::exit_codes::Exit;
use super::input_sources::{Shelf, whole_folders};
use super::output::console::Screen;
use super::output::progress::Progress;
use crate::cli::prepared_run::Prepared;
use crate::cli::reports::output_files::is_recording;

/// Loads what a person named; findings are shown.
///
/// Errors: the exit code, after the reason was shown.
pub(super) fn load_given(
    given: &[String],
    overrides: &Overrides,
    json: bool,
    screen: &mut Screen,
) -> Result<Prepared, Exit> {
    let given = &super::windows_support::input_files(given);
    let mut shelf = Shelf::new(screen.lang);
    let resolved = catalog_option::files(&screen.catalog, screen.lang).and_then(|files| {
        shelf.catalog = files;
        shelf.resolve(given, screen.lang)
    });
    let names = match resolved {
        Ok(names) => names,
        Err(unusable) => {
            screen.complain(&format!("{}: {}", Talk::Error.text(screen.lang), unusable.0));
            return Err(Exit::Files);
        }
    };
    let overrides = Overrides { folders: whole_folders(given), ..overrides.clone() };
    load_named(names, &overrides, shelf, json, screen).inspect_err(|_| {
        if let Some(file) = given.iter().find(|name| is_recording(name)) {
            screen.complain(&Commands::ReplayHint.fill(screen.lang, &[("file", file)]));
        }
    })
}

/// Loads by names that a load understands.
///
/// Errors: the exit code, after the reason was shown.
pub(super) fn load_named(
    names: Vec<String>,
    overrides: &Overrides,
    mut shelf: Shelf,
    json: bool,
    screen: &mut Screen,
) -> Result<Prepared, Exit> {
    let lang = screen.lang;
    let words: Vec<&str> = names.iter().map(String::as_str).collect();
    screen.is_json = json;
    let progress = Progress::begin(Talk::Loading, screen);
    shelf.progress = progress.line.clone();
    let loaded = load(&words, overrides, &shelf);
    drop(progress);
    let (found, files) = (&loaded.diagnostics, &loaded.files);
    let Some(mut plan) = loaded.value else {
        show_errors(found, files, json, screen);
        return Err(exit_of(found, files, &names));
    };
    let mut remarks = super::output::folded_diagnostics::lines(found, files, lang);
    remarks.extend(from_inside(&plan, lang));
    remarks.extend(one_by_one(&plan, lang));
    Texts::of(lang).put_into(&mut plan);
    Ok(Prepared { plan: Arc::new(plan), names, overrides: overrides.clone(), shelf, remarks })
}

/// Clients that nobody placed begin inside where their Service has no door to the outside.
fn from_inside(plan: &Plan, lang: Lang) -> Option<String> {
    let clients: Vec<String> = plan
        .clients_inside()
        .map(|client| {
            format!("{} ({})", client_name(lang, &client.name.value), client.service.value)
        })
        .collect();
    let args = [("clients", clients.join(", "))];
    (!clients.is_empty()).then(|| Talk::FromInside.fill(lang, &args))
}

/// Arguments that are applied one after the other, where a single `kubectl apply` would fail.
fn one_by_one(plan: &Plan, lang: Lang) -> Option<String> {
    let args = [("count", (plan.further.len() + 1).to_string())];
    (!plan.further.is_empty()).then(|| Talk::OneByOne.fill(lang, &args))
}

/// A file of the command line that cannot be read is file trouble, not an invalid scenario.
fn exit_of(found: &[Diagnostic], files: &Files, names: &[String]) -> Exit {
    let unreadable = [&file_texts::FILE_NOT_FOUND, &file_texts::FILE_UNREADABLE];
    let about_named = |one: &Diagnostic| {
        let file = files.get(one.place.file);
        unreadable.iter().any(|code| std::ptr::eq(one.code, *code))
            && file.is_some_and(|file| file.text.is_empty() && names.contains(&file.name))
    };
    if found.iter().any(about_named) { Exit::Files } else { Exit::Invalid }
}

/// Every finding: as JSON on stdout, or as text on stderr.
pub(super) fn show_errors(found: &[Diagnostic], files: &Files, json: bool, screen: &mut Screen) {
    let lang = screen.lang;
    // Errors last and whole: they are what must be read. Remarks would only hide them.
    let errors: Vec<Diagnostic> =
        found.iter().filter(|one| one.severity != Severity::Note).cloned().collect();
    let text = super::output::folded_diagnostics::blocks(&errors, files, lang);
    if json {
        let all: Vec<Value> =
            found.iter().map(|one| render_diagnostics::to_json(one, files, lang)).collect();
        screen.line(&Value::Array(all).to_string());
        screen.errors.push(text);
    } else {
        screen.complain(&text);
    }
}

/// Begins the run of a plan.
///
/// Errors: the exit code, after the reason was shown.
pub(super) fn begin(staged: &Prepared, screen: &mut Screen) -> Result<Run, Exit> {
    let progress = Progress::begin(Talk::Starting, screen);
    let run = Run::new(staged.plan.clone(), Options::default());
    drop(progress);
    run.map_err(|why| {
        let reason = Talk::CannotBuild.fill(screen.lang, &[("reason", why.to_string())]);
        screen.complain(&format!("{}: {reason}", Talk::Error.text(screen.lang)));
        Exit::Invalid
    })
}
