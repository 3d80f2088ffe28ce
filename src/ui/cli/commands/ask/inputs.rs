//! Loads the dump and the other input files of `prova ask`.

use crate::api::Kind;
use crate::ask::{AskInputs, localize};
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::InputSources;
use crate::cli::output::console::CliScreen;
use crate::cli::output::{folded_diagnostics, progress};
use crate::cli::run_setup::show_errors;
use crate::cli::{catalog_option, windows_support};
use crate::scenario::diagnostic::{Diagnostic, Severity};
use crate::scenario::load::LoadedDump;
use crate::scenario::source::{SourceFiles, Sources as _};
use crate::scenario::{LoadOutcome, Overrides};
use crate::ui_texts::ask::{AskCommandText, DumpText};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::diagnostics::cluster_dump::{NOT_A_DUMP, VALUES_DROPPED};
use crate::ui_texts::escaping::shell_quote;
use crate::ui_texts::{Key as _, Lang};

use super::arguments::{AskArgs, AskFormat};
use super::print_error;

/// The dump, the other input files, and the loader's remarks about the dump.
pub(super) struct LoadedAskInputs {
    pub(super) dump: LoadedDump,
    pub(super) inputs: AskInputs,
    pub(super) remarks: Vec<String>,
    pub(super) sources: InputSources,
}

pub(super) fn load_inputs(
    args: &AskArgs,
    screen: &mut CliScreen,
) -> Result<LoadedAskInputs, CliExit> {
    let (lang, mut sources) = (screen.lang, InputSources::new(screen.lang));
    let names = sources
        .resolve_dump_names(&windows_support::expand_input_wildcards(&args.dump_paths), lang);
    let names = names.map_err(|error| {
        let advice = manifest_advice(&["app.yaml".to_owned()], lang);
        let text = format!("{}\n{}\n{advice}", error.0, DumpText::HowToDump.text(lang));
        print_error(&text, CliExit::Io, screen)
    })?;
    let mut resolve = |paths: &[String]| {
        sources.resolve_input_names(&windows_support::expand_input_wildcards(paths), lang)
    };
    let others = resolve(&args.manifest_paths()).and_then(|manifests| {
        Ok((manifests, catalog_option::list_catalog_files(&screen.catalog, lang)?))
    });
    let (manifests, catalog) =
        others.map_err(|error| print_error(&error.0, CliExit::Io, screen))?;
    let mut inputs = AskInputs { manifests, catalog, ..AskInputs::default() };
    inputs.skipped_folders = crate::cli::skipped_folders::skipped_folders_note(
        &args.manifest_paths(),
        &inputs.manifests,
        lang,
    );
    for name in inputs.manifests.iter().chain(&inputs.catalog) {
        // The loader reports missing files later.
        inputs.texts.extend(sources.read(name).ok().map(|text| (name.clone(), text)));
    }
    screen.is_json = args.format == AskFormat::Json;
    let loading = progress::ProgressIndicator::start(CliMessage::Loading, screen);
    sources.progress = loading.line.clone();
    let loaded = read_dump(&names, &inputs.manifests, args, &sources);
    drop(loading);
    let Some(dump) = loaded.value else {
        show_errors(&loaded.diagnostics, &loaded.files, args.format == AskFormat::Json, screen);
        if loaded.diagnostics.iter().any(|diagnostic| diagnostic.code.code == NOT_A_DUMP.code) {
            screen.error(&manifest_advice(&args.dump_paths, lang));
        }
        return Err(if names.iter().all(|name| sources.read(name).is_ok()) {
            CliExit::Invalid
        } else {
            CliExit::Io
        });
    };
    if let Some((file, line)) = find_truncated_list(&loaded.files) {
        return Err(print_error(
            &localize!(lang, AskCommandText::Truncated, file = file, line = line),
            CliExit::Invalid,
            screen,
        ));
    }
    if !dump.snapshot().objects.iter().any(|object| object.kind() == Kind::Pod) {
        // The dump may have pods that failed to parse.
        let diagnostics = loaded
            .diagnostics
            .into_iter()
            .filter(|diagnostic| diagnostic.severity != Severity::Note);
        format_remarks(diagnostics.collect(), &loaded.files, lang)
            .iter()
            .for_each(|line| screen.error(line));
        return Err(print_error(
            &localize!(lang, AskCommandText::NoPods, file = args.dump),
            CliExit::Invalid,
            screen,
        ));
    }
    Ok(LoadedAskInputs {
        dump,
        inputs,
        remarks: format_remarks(loaded.diagnostics, &loaded.files, lang),
        sources,
    })
}

/// The settings may give the manifests a namespace, which decides the values that the dump keeps.
fn read_dump(
    names: &[String],
    manifests: &[String],
    args: &AskArgs,
    sources: &InputSources,
) -> LoadOutcome<LoadedDump> {
    let [dumps, manifests] =
        [names, manifests].map(|all| all.iter().map(String::as_str).collect::<Vec<_>>());
    let overrides = Overrides { settings: args.options.settings.clone(), ..Overrides::default() };
    LoadedDump::read(&dumps, &manifests, &overrides, sources)
}

/// The commands that turn manifests into a dump.
fn manifest_advice(paths: &[String], lang: Lang) -> String {
    let files: Vec<String> = paths.iter().map(|path| shell_quote(path).to_string()).collect();
    let get = super::DUMP_COMMAND.trim_start_matches("kubectl ");
    localize!(lang, DumpText::FromManifests, files = files.join(" "), get = get)
}

/// Formats warnings as normal diagnostics and notes as plain sentences. Omits the note about dropped values,
/// because the report never shows those values.
fn format_remarks(diagnostics: Vec<Diagnostic>, files: &SourceFiles, lang: Lang) -> Vec<String> {
    let (notes, warnings): (Vec<_>, Vec<_>) =
        diagnostics.into_iter().partition(|diagnostic| diagnostic.severity == Severity::Note);
    let notes = notes.iter().filter(|diagnostic| diagnostic.code.code != VALUES_DROPPED.code);
    let mut lines = folded_diagnostics::format_lines(&warnings, files, lang);
    lines.extend(notes.map(|diagnostic| format!("{}.", diagnostic.message(lang))));
    lines
}

/// A dump that is truncated at a line break is still valid YAML, but lacks the final `kind: List` that
/// kubectl writes.
fn find_truncated_list(files: &SourceFiles) -> Option<(&str, usize)> {
    files.iter().find_map(|file| {
        let mut last = file.text.lines().rev().take_while(|line| !line.starts_with("---"));
        let is_list = last.clone().any(|line| line.starts_with("items:"));
        let is_complete = last.any(|line| line.starts_with("kind:") && line.contains("List"));
        (is_list && !is_complete).then(|| (file.name.as_str(), file.text.lines().count()))
    })
}
