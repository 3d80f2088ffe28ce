//! The command-line interface: takes arguments and produces a narration, a verdict and an exit
//! code.
//!
//! The only module that accesses the terminal, files and the environment. Results go to stdout,
//! talk to stderr; nothing here decides anything of a run.
//!
//! | file | what lives there |
//! |---|---|
//! | `commands` | one file for each command: its definition, its arguments and its `run` |
//! | `clap_command_tree` `shared_options` | the clap tree and its builders; the options that commands share |
//! | `argument_parsing` | finds the language, the command and the global options |
//! | `exercises` | `prova learn` |
//! | `tui` | `prova dashboard` |
//! | `serving` | a timeline behind the HTTP server: `prova serve` and `prova clock` |
//! | `output` | stdout, stderr and files |
//! | `input_sources` `read_text_file` | files, stdin, folders and the built-in scenarios; encodings |
//! | `load_and_start_run` `run_playback_loop` | loading a plan and beginning its run; playing it for readers |
//! | `engine_fingerprint` `newer_format_files` | recordings and stored files of other versions |
//! | `catalog_option` `chapter_argument` | the option `--catalog`; the name of a chapter |
//! | `shards` | `--shard` and `--merge`: one job on many machines |
//! | `exit_codes` `panic_hook` | the exit codes; the panic hook |
//! | `kubectl_files` | the files and the editor of the built-in kubectl |
//! | `windows_support` | wildcards, consoles and commands on Windows |
//!
//! Layer: 7
//! Imports: kernel, ask, book, api, wire, scenario, observe, lab, tell, course, texts, dashboard, figures, storm, etcd

mod argument_parsing;
mod catalog_option;
mod chapter_argument;
mod clap_command_tree;
mod commands;
mod engine_fingerprint;
mod exercises;
mod exit_codes;
mod input_sources;
mod kubectl_files;
mod load_and_start_run;
mod newer_format_files;
mod output;
mod panic_hook;
mod read_text_file;
mod run_playback_loop;
mod serving;
mod shards;
mod shared_options;
mod tui;
mod windows_support;

use std::process::ExitCode;

use crate::tell::{expectations, number_format, object_state, observed_values};
use crate::texts::Lang;

use argument_parsing::Words;
use exit_codes::Exit;
use output::console::Screen;

/// Where bugs are reported.
const BUGS: &str = concat!(env!("CARGO_PKG_NAME"), " ", env!("CARGO_PKG_VERSION"));

/// Reads the command line, does what it says, gives the exit code.
#[must_use]
pub fn main() -> ExitCode {
    let words: Vec<String> = argument_parsing::words();
    let lang = argument_parsing::language(&words);
    panic_hook::install_hook(lang);
    tui::exit_signals::survive_file_size_limit();
    windows_support::with_usual_stack(|| begin(&words, lang)).into()
}

fn begin(words: &[String], lang: Lang) -> Exit {
    let Words { verb, matches, look, course, catalog } = match argument_parsing::read(words, lang) {
        Ok(read) => read,
        Err(exit) => return exit,
    };
    let mut screen = Screen::new(lang, look);
    screen.catalog = catalog;
    screen.course.clone_from(&course);
    if let Some(Err(exit)) =
        course.map(|folder| exercises::custom_course::open(&folder, &mut screen))
    {
        return exit;
    }
    let exit = (verb.run)(&matches, &mut screen);
    screen.finish(exit)
}
