//! The command-line interface: takes arguments and produces a narration, a verdict and an exit
//! code.
//!
//! The only module that accesses the terminal, files and the environment. Results go to stdout,
//! talk to stderr; nothing here decides anything of a run.
//!
//! | file | what lives there |
//! |---|---|
//! | `command` `args` | the commands and options with their Turkish aliases; argument parsing |
//! | `options` | the parsed options of each command |
//! | `usage_errors` | localized usage errors |
//! | `exit` | the exit codes |
//! | `console` | stdout and stderr: colour, width, closed pipes |
//! | `io_errors` | localized operating system errors |
//! | `sources` | files, stdin, folders, the built-in scenarios |
//! | `text_file` | reads a file or pipe as text: encodings, the limit of size |
//! | `prepare` | loading a plan and beginning its run |
//! | `diagnostics` | the findings of a load, repeats folded |
//! | `playback` | plays a run mark by mark and lets readers look |
//! | `narrate` | the story of a run on a screen, routine folded |
//! | `verdict`, `report` | the end of a run, for people and for programs |
//! | `recording` | the file that `--trace` and `--record` write |
//! | `destination` `atomic` | where it may be written; atomic writes and the lock of `.prova` |
//! | `learn` `workspace` `watch` `editor` | the exercises; the learner's files; the one that is watched and judged; its editor |
//! | `engine_version` `later_formats` `revision` | other versions: of a recording, of a stored format, of an exercise |
//! | `learner_program` | a program of the learner's, compiled and asked during a run |
//! | `grade` `custom_course` | for teachers: a grade as JSON; lessons and exercises from a folder |
//! | `bugs` | faults that are put in on purpose |
//! | `panics` | the panic hook; the seed and command that repeat a panic in a sweep |
//! | `line_mode` `repair` | the exercises line by line; the progress put together again |
//! | `dashboard` `terminal` `plain_dashboard` | the dashboard's loop; its terminal; its sentences |
//! | `effects` `session` `signals` | the files that it writes; its sessions; the signals that end it |
//! | `frame` `new` | export of one screen; creation of a scenario |
//! | `quiz` | the questions of a chapter |
//! | `run` `replay` `sweep` `compare` `explain` `check` `settings` `book` | the commands |
//!
//! Floor: 7
//! Imports: kernel, book, api, wire, scenario, observe, lab, tell, course, texts, dashboard

mod args;
mod atomic;
mod audit;
mod book;
mod bugs;
mod check;
mod command;
mod compare;
mod console;
mod custom_course;
mod dashboard;
mod destination;
mod diagnostics;
mod editor;
mod effects;
mod engine_version;
mod etcd;
mod exit;
mod explain;
mod frame;
mod grade;
mod io_errors;
mod later_formats;
mod learn;
mod learner_program;
mod line_mode;
mod narrate;
mod network;
mod new;
mod options;
mod panics;
mod plain_dashboard;
mod playback;
mod prepare;
mod quiz;
mod recording;
mod repair;
mod replay;
mod report;
mod revision;
mod run;
mod session;
mod settings;
mod signals;
mod sources;
mod sweep;
mod terminal;
mod text_file;
mod usage_errors;
mod verdict;
mod watch;
mod who_can;
mod workspace;

use std::process::ExitCode;

use crate::tell::{expectations, number_format, object_state, observed_values};
use crate::texts::Lang;

use console::Screen;
use exit::Exit;
use options::{Command, Words};

/// Where bugs are reported.
const BUGS: &str = concat!(env!("CARGO_PKG_NAME"), " ", env!("CARGO_PKG_VERSION"));

/// Reads the command line, does what it says, gives the exit code.
#[must_use]
pub fn main() -> ExitCode {
    let words: Vec<String> = args::words();
    let lang = args::language(&words);
    panics::install_hook(lang);
    signals::survive_file_size_limit();
    begin(&words, lang).into()
}

fn begin(words: &[String], lang: Lang) -> Exit {
    let Words { command, look, course } = match args::read(words, lang) {
        Ok(read) => read,
        Err(exit) => return exit,
    };
    let mut screen = Screen::new(lang, look);
    if let Some(Err(exit)) = course.map(|folder| custom_course::open(&folder, &mut screen)) {
        return exit;
    }
    let exit = match command {
        Command::Run(wishes) => run::run(&wishes, &mut screen),
        Command::Replay(wishes) => replay::replay(&wishes, &mut screen),
        Command::Sweep(wishes) => sweep::sweep(&wishes, &mut screen),
        Command::Compare(wishes) => compare::compare(&wishes, &mut screen),
        Command::Explain(wishes) => explain::explain(&wishes, &mut screen),
        Command::Dashboard(wishes) => dashboard::dashboard(&wishes, &mut screen),
        Command::Frame(wishes) => frame::frame(&wishes, &mut screen),
        Command::New(wishes) => new::new(&wishes, &mut screen),
        Command::Learn(wishes) => learn::learn(&wishes, &mut screen),
        Command::Quiz(wishes) => quiz::quiz(&wishes, &mut screen),
        Command::Check(wishes) => check::check(&wishes, &mut screen),
        Command::Settings(wishes) => settings::settings(&wishes, &mut screen),
        Command::Book(wishes) => book::book(&wishes, &mut screen),
        Command::Completions(shell) => args::completions(shell, lang, &mut screen),
    };
    screen.finish(exit)
}
