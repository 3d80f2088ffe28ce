//! `prova ask`: answers predefined questions about a cluster dump.

mod arguments;
mod inputs;
mod json;
mod keep;
mod markdown;
mod report;
mod summary;
mod text;

use std::io::{IsTerminal as _, Write as _};
use std::sync::mpsc;

use clap::ArgMatches;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::ask::{
    AnswerAssumption, AskError, AskProgress, ClusterDumpStudy, QUESTIONS, QuestionAnswer,
    QuestionSpec, localize,
};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::run_setup::show_errors;
use crate::ui_texts::ask::AskCommandText;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use arguments::{AskArgs, AskFormat};
use inputs::{LoadedAskInputs, load_inputs};
use report::{AnswerEntry, AskReport};

use crate::cli::output::file_error::write_error_mapper;
use crate::cli::reports::{junit, output_files};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "ask", alias: "sor", define: arguments::build_ask_command, run };

/// The command that `--how` prints, without the file name.
const DUMP_COMMAND: &str = "kubectl get ns,nodes,deploy,rs,sts,ds,job,cronjob,po,svc,ing,netpol,pdb,hpa,pc,sc,pvc,pv,quota,limits,rc,sa,csinodes,csidrivers,csistoragecapacities,runtimeclasses,mutatingwebhookconfigurations,validatingwebhookconfigurations,validatingadmissionpolicies,validatingadmissionpolicybindings -A -o yaml >";

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    if matches.get_flag("how") {
        screen.write_line(&format!(
            "{DUMP_COMMAND} {}",
            if screen.lang == Lang::Tr { "kume.yaml" } else { "cluster.yaml" }
        ));
        return CliExit::Success;
    }
    let result = match arguments::parse_ask_args(matches, screen.lang) {
        Ok(args) if args.junit.is_some() => ask_with_junit(&args, screen),
        Ok(args) => answer_questions(&args, screen).map(|report| report.exit_code()),
        Err(text) => Err(print_error(&text, CliExit::Usage, screen)),
    };
    result.unwrap_or_else(|exit| exit)
}

fn print_error(text: &str, exit: CliExit, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    exit
}

/// Writes the JUnit report even if no question could be answered, so that CI never reads a stale report.
fn ask_with_junit(args: &AskArgs, screen: &mut CliScreen) -> Result<CliExit, CliExit> {
    let name = args.junit.as_deref().unwrap_or_default();
    let inputs: Vec<String> =
        args.dump_paths.iter().cloned().chain(args.manifest_paths()).collect();
    let mut file = output_files::open_junit_file(name, &inputs, screen)?;
    let (exit, xml) = match answer_questions(args, screen) {
        Ok(report) => (report.exit_code(), report.to_junit_xml()),
        Err(exit) => (exit, junit::render_error_report("prova ask", &inputs, exit, &screen.errors)),
    };
    match file.write_all(xml.as_bytes()).and_then(|()| file.commit()) {
        Ok(()) => screen.print_info(&localize!(screen.lang, CliMessage::Wrote, file = name)),
        // A closed pipe is not an error.
        Err(error) if error.kind() == std::io::ErrorKind::BrokenPipe => {}
        Err(error) => return Err(write_error_mapper(name)(error).report(screen)),
    }
    Ok(exit)
}

fn report_error(error: AskError, args: &AskArgs, screen: &mut CliScreen) -> CliExit {
    match error {
        AskError::Usage(text) | AskError::NotApplicable(text) => {
            print_error(&text, CliExit::Usage, screen)
        }
        AskError::CannotSimulate(text) => print_error(&text, CliExit::Invalid, screen),
        AskError::Invalid(diagnostics, files) => {
            show_errors(&diagnostics, &files, args.format == AskFormat::Json, screen);
            CliExit::Invalid
        }
    }
}

fn progress_bar(screen: &CliScreen) -> ProgressBar {
    let is_shown =
        std::io::stderr().is_terminal() && !screen.options.quiet && !screen.options.plain;
    let target = if is_shown { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
    let bar = ProgressBar::with_draw_target(Some(0), target);
    if let Ok(style) = ProgressStyle::with_template(AskCommandText::Progress.text(screen.lang)) {
        bar.set_style(style);
    }
    bar
}

/// Answers the questions and builds the report. On failure, prints the error and returns the exit code.
fn answer_questions(args: &AskArgs, screen: &mut CliScreen) -> Result<AskReport, CliExit> {
    let LoadedAskInputs { dump, inputs, remarks, sources } = load_inputs(args, screen)?;
    let saver = args
        .keep
        .as_ref()
        .map(|folder| keep::ScenarioSaver::new(folder, (&dump, &inputs), &sources, screen));
    let mut saver = saver.transpose()?;
    drop(sources);
    let bar = progress_bar(screen);
    let handle = bar.clone();
    let progress = Box::new(move |event| match event {
        AskProgress::Planned(count) => handle.inc_length(count),
        AskProgress::RunFinished => handle.inc(1),
    });
    let study = ClusterDumpStudy::new(dump, inputs, args.options.clone(), progress);
    let study = study.map_err(|error| report_error(error, args, screen))?;
    let mut report = AskReport::new(&args.dump, &study, screen.lang);
    report.remarks = remarks.into_iter().map(AnswerAssumption::without_flag).collect();
    study.check_ignored_names().map_err(|error| report_error(error, args, screen))?;
    let mut pool = |threads| {
        let built = rayon::ThreadPoolBuilder::new().num_threads(threads).build();
        built.map_err(|error| print_error(&error.to_string(), CliExit::Bug, screen))
    };
    let pools = (&pool(args.threads)?, &pool(1)?);
    let defaults = QUESTIONS.iter().filter(|question| question.required_arg_count() == 0);
    let questions: Vec<&'static QuestionSpec> =
        args.question.map_or_else(|| defaults.collect(), |question| vec![question]);
    let ask = |question: &QuestionSpec| (question.ask)(&study, &args.arguments);
    ask_in_order(pools, &questions, &ask, &mut |question, answers| {
        let answers = match answers {
            Ok(answers) => answers,
            Err(AskError::NotApplicable(reason)) if args.question.is_none() => {
                report.skipped.push((question.name, reason));
                return Ok(());
            }
            Err(error) => {
                bar.finish_and_clear();
                return Err(report_error(error, args, screen));
            }
        };
        for answer in answers {
            let saved = saver
                .as_mut()
                .map(|saver| bar.suspend(|| saver.save(&answer, &study, screen)))
                .transpose()?;
            let affects_exit_code =
                question.failure_is_risk && !answer.is_guess || args.question.is_some();
            report.entries.push(AnswerEntry {
                answer,
                saved: saved.unwrap_or_default(),
                affects_exit_code,
            });
        }
        Ok(())
    })?;
    bar.finish_and_clear();
    match args.format {
        AskFormat::Text => text::print_report(&report, screen),
        AskFormat::Markdown => {
            screen.write(&markdown::render_markdown(&report, screen.options.verbose))
        }
        AskFormat::Json => screen.write_line(&json::report_json(&report).to_string()),
    }
    Ok(report)
}

type QuestionResult = Result<Vec<QuestionAnswer>, AskError>;

/// Passes the answers to `on_answer` in question order, as they become available. The last question is a
/// single-threaded chain of drains, so it runs concurrently with all but the first. It needs its own pool:
/// otherwise a thread that waits for another question's runs could steal it and delay that answer.
fn ask_in_order(
    (pool, side_pool): (&rayon::ThreadPool, &rayon::ThreadPool),
    questions: &[&'static QuestionSpec],
    ask: &(dyn Fn(&QuestionSpec) -> QuestionResult + Sync),
    on_answer: &mut dyn FnMut(&'static QuestionSpec, QuestionResult) -> Result<(), CliExit>,
) -> Result<(), CliExit> {
    let in_pool = |question: &QuestionSpec| pool.install(|| ask(question));
    let (&[first, ref others @ .., last], 2..) = (questions, pool.current_num_threads()) else {
        return questions.iter().try_for_each(|question| on_answer(question, in_pool(question)));
    };
    on_answer(first, in_pool(first))?;
    side_pool.in_place_scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        scope.spawn(move |_| drop(sender.send(ask(last))));
        others.iter().try_for_each(|question| on_answer(question, in_pool(question)))?;
        on_answer(last, receiver.recv().map_err(|_| CliExit::Bug)?)
    })
}
