//! `prova version`: prints what `prova --version` prints.

use clap::ArgMatches;

use crate::texts::Lang;
use crate::texts::minor_commands::Commands;

use super::{Verb, tree};
use crate::cli::clap_command_tree::sub;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;

pub(super) const VERB: Verb = Verb { name: "version", alias: "surum", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Commands::Version, "")
}

fn run(_: &ArgMatches, screen: &mut Screen) -> Exit {
    screen.write(&tree(screen.lang).render_version());
    Exit::Fine
}
