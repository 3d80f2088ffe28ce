//! `prova run`: runs a scenario or manifests and prints the verdict.

#![expect(clippy::disallowed_types, reason = "the wall-clock duration of a run is reported")]

use std::io::{ErrorKind, Write as _};
use std::time::Instant;

use clap::{Arg, ArgMatches};

use crate::kernel::{SimTime, Span};
use crate::narration::story::Highlight;
use crate::runner::Run;
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, option, positional_arg, subcommand, value_name};
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::DEFAULT_SCENARIO;
use crate::cli::output::console::{CliScreen, print_stderr};
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::narrate::Narrator;
use crate::cli::reports::output_files::RunArgs;
use crate::cli::reports::recording_format::RecordingWriter;
use crate::cli::reports::{junit, output_files, print_verdict, run_summary};
use crate::cli::run_playback_loop::{DeliveredFactPruner, RunReader, advance_run};
use crate::cli::run_setup::{load_inputs, start_run};
use crate::cli::{number_format, shared_options, verdict_options};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "run", alias: "calistir", define, run };

/// The maximum line width, even in a wider terminal, because longer lines are hard to read.
const MAX_COLUMNS: usize = 100;

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let junit = Arg::new("junit").long("junit").value_name(value_name(lang, "DOSYA"));
    subcommand(lang, names, HelpText::Run, "DOSYA…")
        .arg(positional_arg(lang, "files", "DOSYA", HelpText::Files).num_args(1..))
        .args(shared_options::input_args(lang))
        .args(verdict_options::args(lang))
        .arg(option(lang, ("trace", "iz"), "DOSYA", HelpText::Trace))
        .arg(option(lang, ("record", "kayit"), "DOSYA", HelpText::Record))
        .arg(junit.help(MinorCommandText::Junit.text(lang)))
        .arg(flag(lang, "json", None, HelpText::Json))
}

fn parse_run_args(matches: &ArgMatches) -> RunArgs {
    RunArgs {
        files: shared_options::files_or_default(matches),
        overrides: shared_options::parse_overrides(matches),
        trace: shared_options::string_value(matches, "trace"),
        record: shared_options::string_value(matches, "record"),
        junit: shared_options::string_value(matches, "junit"),
        json: shared_options::is_set(matches, "json"),
    }
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let mut args = parse_run_args(matches);
    if shared_options::input_paths(matches).is_empty() {
        // Print this even with `--quiet`, because `prova run $FILES` with an empty variable would otherwise pass
        // unnoticed.
        print_stderr(
            &MinorCommandText::DefaultScenario.fill(screen.lang, &[("name", DEFAULT_SCENARIO)]),
        );
    }
    let settings = verdict_options::parse_settings(matches);
    args.overrides.settings.extend(settings.iter().flatten().cloned());
    let (args, error) = (&args, settings.err());
    let result = match &args.junit {
        Some(name) => run_with_junit(name, args, error, screen),
        None => load_prepared_plan(args, error, screen)
            .and_then(|prepared| run_and_report(&prepared, args, screen))
            .map(|(exit, _)| exit),
    };
    result.unwrap_or_else(|exit| exit)
}

fn load_prepared_plan(
    args: &RunArgs,
    option_error: Option<String>,
    screen: &mut CliScreen,
) -> Result<PreparedPlan, CliExit> {
    let prepared = load_inputs(&args.files, &args.overrides, args.json, screen)?;
    let error =
        option_error.or_else(|| verdict_options::unknown_name_error(&prepared.plan, screen.lang));
    let Some(error) = error else { return Ok(prepared) };
    screen.error(&error);
    Err(CliExit::Usage)
}

/// Writes the report even if there is no verdict, so that CI never reads a stale one.
fn run_with_junit(
    name: &str,
    args: &RunArgs,
    option_error: Option<String>,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let mut file = output_files::open_junit(name, args, screen)?;
    let loaded = load_prepared_plan(args, option_error, screen);
    if let Ok(prepared) = &loaded {
        output_files::check_junit_is_not_input(
            name,
            prepared.sources.loaded_texts().keys(),
            screen,
        )?;
    }
    let (exit, xml) = loaded
        .and_then(|prepared| run_and_report(&prepared, args, screen))
        .unwrap_or_else(|exit| (exit, None));
    let xml =
        xml.unwrap_or_else(|| junit::render_run_error_report(&args.files, exit, &screen.errors));
    match file.write_all(xml.as_bytes()).and_then(|()| file.commit()) {
        Ok(()) => screen.print_info(&CliMessage::Wrote.fill(screen.lang, &[("file", name)])),
        // A closed pipe is not an error.
        Err(error) if error.kind() == ErrorKind::BrokenPipe => {}
        Err(error) => return Err(report_write_error(name, &error, screen)),
    }
    Ok(exit)
}

/// Runs the plan. Returns the verdict's exit code and, if requested, the JUnit report.
///
/// Errors: the exit code, after printing the error.
fn run_and_report(
    prepared: &PreparedPlan,
    args: &RunArgs,
    screen: &mut CliScreen,
) -> Result<(CliExit, Option<String>), CliExit> {
    let mut run = start_run(prepared, screen)?;
    let mut writers =
        output_files::open_recording_writers(args, prepared, run.sim().seed(), screen)?;
    // The story, `--json`, a trace and a recording show causes.
    if screen.options.quiet && !args.json && writers.is_empty() {
        run.record_only_for_diagnosis();
    } else {
        run.skip_inspection();
    }
    // Do not limit the width with `--plain` or `--verbose`, so that piped output keeps each sentence on one
    // line for logs and `grep`.
    if !screen.options.plain && !screen.options.verbose {
        screen.limit_width(MAX_COLUMNS);
    }
    // A dump is large, so free the source texts unless the unchanged scenario may have to be loaded.
    if prepared.overrides.settings.is_empty() {
        prepared.sources.clear_cached_texts();
    }
    let started = Instant::now();
    let highlight = run_with_readers(prepared, &mut run, args, &mut writers, screen);
    if run.needs_pruned_facts() {
        // Repeat the run with the same seed, this time keeping the facts that explain the failure.
        run = start_run(prepared, screen)?;
        run.skip_inspection();
        advance_run(
            &mut run,
            None,
            &mut [],
            &ProgressIndicator::start(CliMessage::Running, screen),
        );
    }
    let report = run.report();
    if args.json {
        let mut value = run_summary::to_json(prepared, &run, &report, screen.lang);
        if !screen.hides_answers {
            run_summary::add_causes(&mut value, &run, &report, screen.lang);
        }
        screen.write_line(&value.to_string());
    } else if !screen.is_closed() {
        print_verdict::print_report(prepared, (&run, &report), highlight, screen);
    }
    for (path, writer) in writers {
        if let Err(error) = writer.close() {
            return Err(report_write_error(&path, &error, screen));
        }
        screen.print_info(&CliMessage::Wrote.fill(screen.lang, &[("file", path)]));
    }
    print_elapsed(
        &run,
        Span::nanos(u64::try_from(started.elapsed().as_nanos()).unwrap_or(u64::MAX)),
        screen,
    );
    let exit = run_summary::exit_code(&report.verdict);
    let xml = args
        .junit
        .is_some()
        .then(|| junit::render_run_report(prepared, &run, &report, screen.lang));
    // The process is about to exit, and freeing millions of objects one by one would take seconds.
    std::mem::forget(run);
    Ok((exit, xml))
}

/// Runs the simulation with the requested output writers and narration.
fn run_with_readers(
    prepared: &PreparedPlan,
    run: &mut Run,
    args: &RunArgs,
    writers: &mut [(String, RecordingWriter)],
    screen: &mut CliScreen,
) -> Option<Highlight> {
    let narrate = !args.json && !screen.options.quiet;
    if narrate {
        print_verdict::print_header(prepared, run.sim().seed(), screen);
    }
    let mut forget = DeliveredFactPruner;
    let mut readers: Vec<&mut dyn RunReader> = Vec::new();
    if writers.is_empty() {
        readers.push(&mut forget);
    }
    for (_, writer) in writers.iter_mut() {
        readers.push(writer);
    }
    let progress = ProgressIndicator::start(CliMessage::Running, screen);
    let highlight = if narrate {
        let mut narrator = Narrator::new(screen, &prepared.plan);
        readers.push(&mut narrator);
        advance_run(run, None, &mut readers, &progress);
        narrator.finish(run)
    } else {
        advance_run(run, None, &mut readers, &progress);
        None
    };
    // The readers may have stopped early, but the exit code must reflect the whole run.
    if run.now() < prepared.plan.until {
        run.play_until(prepared.plan.until);
    }
    highlight
}

fn print_elapsed(run: &Run, real: Span, screen: &mut CliScreen) {
    let lang = screen.lang;
    let simulated = number_format::format_span(lang, run.now().since(SimTime::ZERO));
    let args = [("virtual", simulated), ("real", number_format::format_span(lang, real))];
    screen.print_info(&CliMessage::Took.fill(lang, &args));
}

fn report_write_error(path: &str, error: &std::io::Error, screen: &mut CliScreen) -> CliExit {
    let args = [("file", path.to_owned()), ("reason", describe_io_error(error, screen.lang))];
    let text = CliMessage::FileUnwritable.fill(screen.lang, &args);
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    CliExit::Io
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::commands::argument_parsing::parse_command_line;

    fn parse_line(line: &str) -> RunArgs {
        let args: Vec<String> = line.split(' ').map(str::to_owned).collect();
        let command = parse_command_line(&args, Lang::Tr).expect(line);
        assert_eq!(command.command.name, "run");
        parse_run_args(&command.matches)
    }

    #[test]
    fn turkish_and_english_arguments_parse_equally() {
        let english = parse_line("prova run a.ron --seed 7 --until 3m --set x=1 --plain");
        let turkish = parse_line("prova calistir a.ron --tohum 7 --bitis 3m --ayar x=1 --duz");
        assert_eq!(format!("{english:?}"), format!("{turkish:?}"));
        assert_eq!(english.overrides.seed, Some(7));
    }

    #[test]
    fn kustomize_directories_are_added_to_the_files() {
        let args = parse_line("prova run a.yaml -k shop/prod --create-namespace");
        assert_eq!(args.files, ["a.yaml", "kustomize://shop/prod"]);
        assert!(args.overrides.namespaces);
    }

    #[test]
    fn missing_subcommand_runs_the_default_scenario() {
        assert_eq!(parse_line("prova --plain").files, ["node-failure"]);
    }
}
