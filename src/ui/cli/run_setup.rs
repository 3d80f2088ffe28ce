//! Loads a plan from the files named on the command line and starts its run.

use std::path::Path;
use std::sync::Arc;

use serde_json::Value;

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::learner_progress::{self, ExerciseState};
use crate::course::scenario_translations::ScenarioTranslations;
use crate::dashboard::hosting::PROGRESS_FILE;
use crate::kernel::StableSort as _;
use crate::narration::client_names::client_name;
use crate::runner::{Run, RunOptions};
use crate::scenario::diagnostic::{Diagnostic, Severity};
use crate::scenario::load::load;
use crate::scenario::source::SourceFiles;
use crate::scenario::{Overrides, Plan, render_diagnostics};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::diagnostics::schema_mismatch::CUSTOM_KIND;
use crate::ui_texts::diagnostics::unreadable_files as file_texts;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::catalog_option;
use super::exit_codes::CliExit;
use super::input_sources::{InputSources, fully_listed_folders};
use super::output::console::CliScreen;
use super::output::progress::ProgressIndicator;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::output_files::is_recording;

/// Whether a file is in the folder of an exercise that the learner has neither solved nor skipped, according
/// to the workspace's progress file.
fn is_in_unsolved_exercise(name: &str) -> bool {
    let path = std::fs::canonicalize(name).unwrap_or_default();
    path.ancestors().any(|folder| {
        let exercises = folder.parent().filter(|parent| parent.ends_with(WORKSPACE_DIR));
        let Some((workspace, id)) = exercises.and_then(Path::parent).zip(folder.file_name()) else {
            return false;
        };
        let text = std::fs::read_to_string(workspace.join(PROGRESS_FILE)).unwrap_or_default();
        let progress = learner_progress::parse(PROGRESS_FILE, &text).value.unwrap_or_default();
        !matches!(
            progress.state(&id.to_string_lossy()),
            ExerciseState::Done | ExerciseState::Skipped
        )
    })
}

/// Loads a plan from command-line arguments, printing diagnostics on failure.
///
/// Errors: the exit code, after printing the error.
pub(super) fn load_inputs(
    inputs: &[String],
    overrides: &Overrides,
    json: bool,
    screen: &mut CliScreen,
) -> Result<PreparedPlan, CliExit> {
    let inputs = &super::windows_support::expand_input_wildcards(inputs);
    let mut sources = InputSources::new(screen.lang);
    let resolved =
        catalog_option::list_catalog_files(&screen.catalog, screen.lang).and_then(|files| {
            sources.catalog = files;
            sources.resolve_input_names(inputs, screen.lang)
        });
    let names = match resolved {
        Ok(names) => names,
        Err(error) => {
            screen.error(&format!("{}: {}", CliMessage::Error.text(screen.lang), error.0));
            return Err(CliExit::Io);
        }
    };
    screen.hides_answers = names.iter().any(|name| is_in_unsolved_exercise(name));
    let overrides = Overrides { folders: fully_listed_folders(inputs), ..overrides.clone() };
    let mut prepared = load_resolved(names, &overrides, sources, json, screen)?;
    if let Some(note) =
        super::skipped_folders::skipped_folders_note(inputs, &prepared.names, screen.lang)
    {
        // Print this remark even with `--quiet`, because it limits what a passing verdict proves.
        if screen.options.quiet {
            screen.error(&note);
        }
        prepared.remarks.push(note);
    }
    Ok(prepared)
}

/// Loads a plan from names that are already resolved.
///
/// Errors: the exit code, after printing the error.
pub(super) fn load_resolved(
    names: Vec<String>,
    overrides: &Overrides,
    mut sources: InputSources,
    json: bool,
    screen: &mut CliScreen,
) -> Result<PreparedPlan, CliExit> {
    let lang = screen.lang;
    let paths: Vec<&str> = names.iter().map(String::as_str).collect();
    screen.is_json = json;
    let progress = ProgressIndicator::start(CliMessage::Loading, screen);
    sources.progress = progress.line.clone();
    let loaded = load(&paths, overrides, &sources);
    drop(progress);
    let (diagnostics, files) = (&loaded.diagnostics, &loaded.files);
    let Some(mut plan) = loaded.value else {
        // Each line of a recording would give an error.
        let recording = names.iter().find(|name| is_recording(name));
        if json || recording.is_none() {
            show_errors(diagnostics, files, json, screen);
        }
        if let Some(file) = recording {
            let hint = MinorCommandText::ReplayHint.fill(lang, &[("file", file)]);
            screen.error(&format!("{}: {hint}", CliMessage::Error.text(lang)));
        }
        return Err(load_exit_code(diagnostics, files, &names));
    };
    let mut remarks = super::output::folded_diagnostics::format_lines(diagnostics, files, lang);
    // A missing CRD always fails the run, so its remark comes first.
    remarks.stable_sort_by_key(|remark| !remark.contains(CUSTOM_KIND.code));
    remarks.extend(in_cluster_clients_note(&plan, lang));
    remarks.extend(sequential_apply_note(&plan, lang));
    ScenarioTranslations::of(lang).put_into(&mut plan);

    let mut warnings = diagnostics.clone();
    warnings.retain(|diagnostic| diagnostic.severity == Severity::Warning);
    let warnings = super::output::folded_diagnostics::format_lines(&warnings, files, lang);
    let overrides = overrides.clone();
    Ok(PreparedPlan { plan: Arc::new(plan), names, overrides, sources, remarks, warnings })
}

/// Returns a note about clients that have no configured location and start inside the cluster, because their
/// Service is not exposed.
fn in_cluster_clients_note(plan: &Plan, lang: Lang) -> Option<String> {
    let clients: Vec<String> = plan
        .clients_inside()
        .map(|client| {
            format!("{} ({})", client_name(lang, &client.name.value), client.service.value)
        })
        .collect();
    let args = [("clients", clients.join(", "))];
    (!clients.is_empty()).then(|| CliMessage::FromInside.fill(lang, &args))
}

/// Notes that the arguments are applied one at a time, because a single `kubectl apply` would fail.
fn sequential_apply_note(plan: &Plan, lang: Lang) -> Option<String> {
    let args = [("count", (plan.apply_starts.len() + 1).to_string())];
    (!plan.apply_starts.is_empty()).then(|| CliMessage::OneByOne.fill(lang, &args))
}

/// Returns the exit code for a failed load. An unreadable file on the command line counts as an I/O error,
/// not as an invalid scenario.
fn load_exit_code(diagnostics: &[Diagnostic], files: &SourceFiles, names: &[String]) -> CliExit {
    let unreadable = [&file_texts::FILE_NOT_FOUND, &file_texts::FILE_UNREADABLE];
    let is_unreadable_input = |diagnostic: &Diagnostic| {
        let file = files.get(diagnostic.place.file);
        unreadable.iter().any(|code| std::ptr::eq(diagnostic.code, *code))
            && file.is_some_and(|file| file.text.is_empty() && names.contains(&file.name))
    };
    if diagnostics.iter().any(is_unreadable_input) { CliExit::Io } else { CliExit::Invalid }
}

/// Prints the diagnostics as JSON on stdout, or as text on stderr.
pub(super) fn show_errors(
    diagnostics: &[Diagnostic],
    files: &SourceFiles,
    json: bool,
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    // Omit notes, which would only obscure the errors.
    let errors: Vec<Diagnostic> = diagnostics
        .iter()
        .filter(|diagnostic| diagnostic.severity != Severity::Note)
        .cloned()
        .collect();
    let text = super::output::folded_diagnostics::format_blocks(&errors, files, lang);
    if json {
        let values: Vec<Value> = diagnostics
            .iter()
            .map(|diagnostic| render_diagnostics::to_json(diagnostic, files, lang))
            .collect();
        screen.write_line(&Value::Array(values).to_string());
        screen.errors.push(text);
    } else {
        screen.error(&text);
    }
}

/// Starts a run of the plan.
///
/// Errors: the exit code, after printing the error.
pub(super) fn start_run(prepared: &PreparedPlan, screen: &mut CliScreen) -> Result<Run, CliExit> {
    let progress = ProgressIndicator::start(CliMessage::Starting, screen);
    let run = Run::new(prepared.plan.clone(), RunOptions::default());
    drop(progress);
    run.map_err(|error| {
        let reason = CliMessage::CannotBuild.fill(screen.lang, &[("reason", error.to_string())]);
        screen.error(&format!("{}: {reason}", CliMessage::Error.text(screen.lang)));
        CliExit::Invalid
    })
}
