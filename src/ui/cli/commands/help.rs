//! `prova help`: prints what `prova [COMMAND] --help` prints.

use clap::ArgMatches;

use crate::ui_texts::Lang;
use crate::ui_texts::minor_commands::MinorCommandText;

use super::{SubcommandSpec, command_tree};
use crate::cli::clap_command_tree::{positional_arg, subcommand};
use crate::cli::commands::usage_errors::report_clap_error;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "help", alias: "yardim", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, MinorCommandText::Help, "[KOMUT]").arg(positional_arg(
        lang,
        "topic",
        "KOMUT",
        MinorCommandText::HelpTopic,
    ))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let mut args = vec!["prova".to_owned()];
    args.extend(matches.get_one::<String>("topic").cloned());
    args.push("--help".to_owned());
    // clap returns an error value both for a help request and for an unknown command.
    let page = command_tree(screen.lang).try_get_matches_from(&args).err();
    page.map_or(CliExit::Usage, |page| report_clap_error(&page, &args, screen.lang))
}
