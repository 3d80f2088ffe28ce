//! `prova help`: prints what `prova [COMMAND] --help` prints.

use clap::ArgMatches;

use crate::texts::Lang;
use crate::texts::minor_commands::Commands;

use super::{Verb, tree};
use crate::cli::clap_command_tree::{positional, sub};
use crate::cli::commands::usage_errors::complain;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;

pub(super) const VERB: Verb = Verb { name: "help", alias: "yardim", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Commands::Help, "[KOMUT]").arg(positional(
        lang,
        "topic",
        "KOMUT",
        Commands::HelpTopic,
    ))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let mut words = vec!["prova".to_owned()];
    words.extend(matches.get_one::<String>("topic").cloned());
    words.push("--help".to_owned());
    // clap returns a help page as an error, as it does an unknown command.
    let page = tree(screen.lang).try_get_matches_from(&words).err();
    page.map_or(Exit::Usage, |page| complain(&page, &words, screen.lang))
}
