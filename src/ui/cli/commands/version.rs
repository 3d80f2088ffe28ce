//! `prova version`: prints what `prova --version` prints.

use clap::ArgMatches;

use crate::ui_texts::Lang;
use crate::ui_texts::minor_commands::MinorCommandText;

use super::{SubcommandSpec, command_tree};
use crate::cli::clap_command_tree::subcommand;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "version", alias: "surum", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, MinorCommandText::Version, "")
}

fn run(_: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    screen.write(&command_tree(screen.lang).render_version());
    CliExit::Success
}
