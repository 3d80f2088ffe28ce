//! `prova completions`: prints the completion script for a shell.

use clap::ArgMatches;
use clap_complete::Shell;

use crate::texts::Lang;
use crate::texts::cli::Help;

use super::{Verb, tree};
use crate::cli::clap_command_tree::{positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;

pub(super) const VERB: Verb = Verb { name: "completions", alias: "tamamla", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let shell = positional(lang, "shell", "KABUK", Help::Shell).required(true);
    sub(lang, names, Help::Completions, "KABUK")
        .arg(shell.value_parser(clap::value_parser!(Shell)).hide_possible_values(true))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let shell = matches.get_one::<Shell>("shell").copied().unwrap_or(Shell::Bash);
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut tree(screen.lang), "prova", &mut script);
    screen.write(&String::from_utf8_lossy(&script));
    Exit::Fine
}
