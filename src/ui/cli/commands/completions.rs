//! `prova completions`: prints the completion script for a shell.

use clap::ArgMatches;
use clap_complete::Shell;

use crate::ui_texts::Lang;
use crate::ui_texts::cli::HelpText;

use super::{SubcommandSpec, command_tree};
use crate::cli::clap_command_tree::{positional_arg, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "completions", alias: "tamamla", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let shell = positional_arg(lang, "shell", "KABUK", HelpText::Shell).required(true);
    subcommand(lang, names, HelpText::Completions, "KABUK")
        .arg(shell.value_parser(clap::value_parser!(Shell)).hide_possible_values(true))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let shell = matches.get_one::<Shell>("shell").copied().unwrap_or(Shell::Bash);
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command_tree(screen.lang), "prova", &mut script);
    screen.write(&String::from_utf8_lossy(&script));
    CliExit::Success
}
