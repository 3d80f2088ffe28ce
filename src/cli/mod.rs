//! The command-line interface: takes arguments and produces a narration, a verdict and an exit
//! code.
//!
//! The only module that accesses the terminal, files and the environment. Results go to stdout,
//! talk to stderr; nothing here decides anything of a run.
//!
//! | file | what lives there |
//! |---|---|
//! | `commands` | one file for each command: its definition, its arguments and its `run` |
//! | `command` `options` | the clap tree and its builders; the options that commands share |
//! | `args` | finds the language, the command and the global options |
//! | `exercises` | `prova learn` |
//! | `tui` | `prova dashboard` |
//! | `serving` | a timeline behind the HTTP server: `prova serve` and `prova clock` |
//! | `output` | stdout, stderr and files |
//! | `sources` `text_file` | files, stdin, folders and the built-in scenarios; encodings |
//! | `prepare` `playback` | loading a plan and beginning its run; playing it for readers |
//! | `engine_version` `later_formats` | recordings and stored files of other versions |
//! | `catalog` | the option `--catalog` |
//! | `exit` `panics` | the exit codes; the panic hook |
//! | `windows` | wildcards, consoles and commands on Windows |
//!
//! Layer: 7
//! Imports: kernel, book, api, wire, scenario, observe, lab, tell, course, texts, dashboard

mod args;
mod catalog;
mod command;
mod commands;
mod engine_version;
mod exercises;
mod exit;
mod later_formats;
mod options;
mod output;
mod panics;
mod playback;
mod prepare;
mod serving;
mod sources;
mod text_file;
mod tui;
mod windows;

use std::process::ExitCode;

use crate::tell::{expectations, number_format, object_state, observed_values};
use crate::texts::Lang;

use args::Words;
use exit::Exit;
use output::console::Screen;

/// Where bugs are reported.
const BUGS: &str = concat!(env!("CARGO_PKG_NAME"), " ", env!("CARGO_PKG_VERSION"));

/// Reads the command line, does what it says, gives the exit code.
#[must_use]
pub fn main() -> ExitCode {
    let words: Vec<String> = args::words();
    let lang = args::language(&words);
    panics::install_hook(lang);
    tui::signals::survive_file_size_limit();
    windows::with_usual_stack(|| begin(&words, lang)).into()
}

fn begin(words: &[String], lang: Lang) -> Exit {
    let Words { verb, matches, look, course, catalog } = match args::read(words, lang) {
        Ok(read) => read,
        Err(exit) => return exit,
    };
    let mut screen = Screen::new(lang, look);
    screen.catalog = catalog;
    if let Some(Err(exit)) =
        course.map(|folder| exercises::custom_course::open(&folder, &mut screen))
    {
        return exit;
    }
    let exit = (verb.run)(&matches, &mut screen);
    screen.finish(exit)
}
