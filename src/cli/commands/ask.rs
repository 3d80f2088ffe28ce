//! `prova ask`: answers ready questions about a dump of a cluster.

mod arguments;
mod json;
mod keep;
mod markdown;
mod report;
mod text;

use std::io::{IsTerminal as _, Write as _};
use std::sync::mpsc;

use clap::ArgMatches;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::api::Kind;
use crate::ask::{
    AnswerAssumption, AskError, AskInputs, AskProgress, QUESTIONS, QuestionAnswer, QuestionSpec,
    Study, localize,
};
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::Shelf;
use crate::cli::output::console::Screen;
use crate::cli::output::{folded_diagnostics, progress};
use crate::cli::run_setup::show_errors;
use crate::cli::{catalog_option, windows_support};
use crate::scenario::diagnostic::{Diagnostic, Severity};
use crate::scenario::load::LoadedDump;
use crate::scenario::source::{Files, Sources as _};
use crate::texts::ask::Command;
use crate::texts::cli::Talk;
use crate::texts::diagnostics::cluster_dump::VALUES_DROPPED;
use crate::texts::{Key as _, Lang};

use super::Verb;
use arguments::{AskArgs, Form};
use report::{Entry, Report};

use crate::cli::output::file_error::trouble;
use crate::cli::reports::{junit, output_files};

pub(super) const VERB: Verb = Verb { name: "ask", alias: "sor", define: arguments::define, run };

/// What `--how` prints, before the name of the file.
const HOW: &str = "kubectl get ns,nodes,deploy,rs,sts,ds,job,cronjob,po,svc,pdb,hpa,pc,sc,pvc,pv,quota,limits -A -o yaml >";

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    if matches.get_flag("how") {
        screen.line(&format!(
            "{HOW} {}",
            if screen.lang == Lang::Tr { "kume.yaml" } else { "cluster.yaml" }
        ));
        return Exit::Fine;
    }
    let ended = match arguments::parse(matches, screen.lang) {
        Ok(args) if args.junit.is_some() => with_junit(&args, screen),
        Ok(args) => ask(&args, screen).map(|report| report.exit()),
        Err(text) => Err(fail(&text, Exit::Usage, screen)),
    };
    ended.unwrap_or_else(|exit| exit)
}

fn fail(text: &str, exit: Exit, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    exit
}

/// Writes the report even if there is no answer, so that CI never reads that of an earlier run.
fn with_junit(args: &AskArgs, screen: &mut Screen) -> Result<Exit, Exit> {
    let name = args.junit.as_deref().unwrap_or_default();
    let inputs: Vec<String> = [args.dump.clone()].into_iter().chain(args.manifests()).collect();
    let mut file = output_files::open_junit_beside(name, &inputs, screen)?;
    let (exit, xml) = match ask(args, screen) {
        Ok(report) => (report.exit(), report.junit()),
        Err(exit) => (exit, junit::of_failed_command("prova ask", &inputs, exit, &screen.errors)),
    };
    match file.write_all(xml.as_bytes()).and_then(|()| file.commit()) {
        Ok(()) => screen.talk(&localize!(screen.lang, Talk::Wrote, file = name)),
        // A reader that goes away is no error.
        Err(why) if why.kind() == std::io::ErrorKind::BrokenPipe => {}
        Err(why) => return Err(trouble(name)(why).told(screen)),
    }
    Ok(exit)
}

fn refused(refusal: AskError, args: &AskArgs, screen: &mut Screen) -> Exit {
    match refusal {
        AskError::Usage(text) | AskError::NotApplicable(text) => fail(&text, Exit::Usage, screen),
        AskError::CannotSimulate(text) => fail(&text, Exit::Invalid, screen),
        AskError::Invalid(found, files) => {
            show_errors(&found, &files, args.form == Form::Json, screen);
            Exit::Invalid
        }
    }
}

/// The dump, the other texts, and what the reader has to say of the dump.
struct Read {
    dump: LoadedDump,
    inputs: AskInputs,
    remarks: Vec<String>,
    shelf: Shelf,
}

fn read(args: &AskArgs, screen: &mut Screen) -> Result<Read, Exit> {
    let (lang, mut shelf) = (screen.lang, Shelf::new(screen.lang));
    let mut resolve = |given: &[String]| shelf.resolve(&windows_support::input_files(given), lang);
    let names = resolve(std::slice::from_ref(&args.dump)).and_then(|names| {
        Ok((names, resolve(&args.manifests())?, catalog_option::files(&screen.catalog, lang)?))
    });
    let (names, manifests, catalog) = names.map_err(|why| fail(&why.0, Exit::Files, screen))?;
    let mut inputs = AskInputs { manifests, catalog, ..AskInputs::default() };
    for name in inputs.manifests.iter().chain(&inputs.catalog) {
        // The loader reports a text that is missing here.
        inputs.texts.extend(shelf.read(name).ok().map(|text| (name.clone(), text)));
    }
    screen.is_json = args.form == Form::Json;
    let loading = progress::Progress::begin(Talk::Loading, screen);
    shelf.progress = loading.line.clone();
    let loaded = LoadedDump::read(&names.iter().map(String::as_str).collect::<Vec<_>>(), &shelf);
    drop(loading);
    let Some(dump) = loaded.value else {
        show_errors(&loaded.diagnostics, &loaded.files, args.form == Form::Json, screen);
        return Err(if names.iter().all(|name| shelf.read(name).is_ok()) {
            Exit::Invalid
        } else {
            Exit::Files
        });
    };
    if let Some((file, line)) = cut_off(&loaded.files) {
        return Err(fail(
            &localize!(lang, Command::CutOff, file = file, line = line),
            Exit::Invalid,
            screen,
        ));
    }
    if !dump.snapshot().objects.iter().any(|own| own.kind() == Kind::Pod) {
        // They may be there, and unreadable.
        let found = loaded.diagnostics.into_iter().filter(|own| own.severity != Severity::Note);
        remarks(found.collect(), &loaded.files, lang).iter().for_each(|line| screen.complain(line));
        return Err(fail(
            &localize!(lang, Command::NoPods, file = args.dump),
            Exit::Invalid,
            screen,
        ));
    }
    Ok(Read { dump, inputs, remarks: remarks(loaded.diagnostics, &loaded.files, lang), shelf })
}

/// Warnings as everywhere; notes as plain sentences, but for the one about values, which no answer shows.
fn remarks(found: Vec<Diagnostic>, files: &Files, lang: Lang) -> Vec<String> {
    let (notes, warnings): (Vec<_>, Vec<_>) =
        found.into_iter().partition(|own| own.severity == Severity::Note);
    let notes = notes.iter().filter(|own| own.code.code != VALUES_DROPPED.code);
    let mut all = folded_diagnostics::lines(&warnings, files, lang);
    all.extend(notes.map(|own| format!("{}.", own.message(lang))));
    all
}

/// A text that was cut between two lines is still YAML, but kubectl ends a list with its kind.
fn cut_off(files: &Files) -> Option<(&str, usize)> {
    files.iter().find_map(|file| {
        let mut last = file.text.lines().rev().take_while(|line| !line.starts_with("---"));
        let is_list = last.clone().any(|line| line.starts_with("items:"));
        let is_whole = last.any(|line| line.starts_with("kind:") && line.contains("List"));
        (is_list && !is_whole).then(|| (file.name.as_str(), file.text.lines().count()))
    })
}

fn progress_bar(screen: &Screen) -> ProgressBar {
    let is_shown = std::io::stderr().is_terminal() && !screen.look.quiet && !screen.look.plain;
    let target = if is_shown { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
    let bar = ProgressBar::with_draw_target(Some(0), target);
    if let Ok(style) = ProgressStyle::with_template(Command::Progress.text(screen.lang)) {
        bar.set_style(style);
    }
    bar
}

/// Errors: the exit code, after the reason was shown.
fn ask(args: &AskArgs, screen: &mut Screen) -> Result<Report, Exit> {
    let Read { dump, inputs, remarks, shelf } = read(args, screen)?;
    let keeper = args
        .keep
        .as_ref()
        .map(|folder| keep::Keeper::new(folder, (&dump, &inputs), &shelf, screen));
    let mut keeper = keeper.transpose()?;
    drop(shelf);
    let bar = progress_bar(screen);
    let shown = bar.clone();
    let progress = Box::new(move |news| match news {
        AskProgress::Planned(count) => shown.inc_length(count),
        AskProgress::RunFinished => shown.inc(1),
    });
    let study = Study::new(dump, inputs, args.options.clone(), progress);
    let study = study.map_err(|why| refused(why, args, screen))?;
    let mut report = Report::new(&args.dump, &study, screen.lang);
    report.remarks = remarks.into_iter().map(AnswerAssumption::fixed).collect();
    let mut pool = |threads| {
        let built = rayon::ThreadPoolBuilder::new().num_threads(threads).build();
        built.map_err(|why| fail(&why.to_string(), Exit::Bug, screen))
    };
    let pools = (&pool(args.threads)?, &pool(1)?);
    let all = QUESTIONS.iter().filter(|own| own.required_arg_count() == 0);
    let questions: Vec<&'static QuestionSpec> =
        args.question.map_or_else(|| all.collect(), |own| vec![own]);
    let ask = |question: &QuestionSpec| (question.ask)(&study, &args.arguments);
    in_order(pools, &questions, &ask, &mut |question, answers| {
        let answers = match answers {
            Ok(answers) => answers,
            Err(AskError::NotApplicable(why)) if args.question.is_none() => {
                report.skipped.push((question.name, why));
                return Ok(());
            }
            Err(why) => {
                bar.finish_and_clear();
                return Err(refused(why, args, screen));
            }
        };
        let known = report.entries.len();
        for answer in answers {
            let kept = keeper
                .as_mut()
                .map(|own| bar.suspend(|| own.keep(&answer, &study, screen)))
                .transpose()?;
            let counts = question.failure_is_risk || args.question.is_some();
            report.entries.push(Entry { answer, kept: kept.unwrap_or_default(), counts });
        }
        if args.form == Form::Text {
            bar.suspend(|| text::print_answers(&report, known, screen));
        }
        Ok(())
    })?;
    bar.finish_and_clear();
    match args.form {
        Form::Text => text::print_closing(&report, screen),
        Form::Markdown => screen.write(&markdown::markdown(&report, screen.look.verbose)),
        Form::Json => screen.line(&json::of(&report).to_string()),
    }
    Ok(report)
}

type Answers = Result<Vec<QuestionAnswer>, AskError>;

/// Hands the answers to `take` in the order of the questions, each as soon as it is known. The last question
/// is a chain of drains, which uses one core, so it runs beside those after the first. It has a pool of its
/// own: a thread that waits for the runs of one question would pick it up, and hold that answer back.
fn in_order(
    (pool, side): (&rayon::ThreadPool, &rayon::ThreadPool),
    questions: &[&'static QuestionSpec],
    ask: &(dyn Fn(&QuestionSpec) -> Answers + Sync),
    take: &mut dyn FnMut(&'static QuestionSpec, Answers) -> Result<(), Exit>,
) -> Result<(), Exit> {
    let in_pool = |question: &QuestionSpec| pool.install(|| ask(question));
    let (&[first, ref others @ .., last], 2..) = (questions, pool.current_num_threads()) else {
        return questions.iter().try_for_each(|own| take(own, in_pool(own)));
    };
    take(first, in_pool(first))?;
    side.in_place_scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        scope.spawn(move |_| drop(sender.send(ask(last))));
        others.iter().try_for_each(|own| take(own, in_pool(own)))?;
        take(last, receiver.recv().map_err(|_| Exit::Bug)?)
    })
}
