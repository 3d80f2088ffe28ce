//! `prova list`: lists the built-in scenarios with their titles, without loading them.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::course::embedded_assets;
use crate::course::scenario_translations::ScenarioTranslations;
use crate::kernel::StableSort as _;
use crate::texts::cli::HelpText;
use crate::texts::minor_commands::MinorCommandText;
use crate::texts::{Key as _, Lang};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "list", alias: "liste", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, MinorCommandText::List, "").arg(flag(
        lang,
        "json",
        None,
        HelpText::Json,
    ))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let texts = ScenarioTranslations::of(screen.lang);
    let mut scenarios = embedded_assets::scenarios();
    scenarios.stable_sort();
    for (_, title) in &mut scenarios {
        if let Some(translated) = texts.said(title) {
            translated.clone_into(title);
        }
    }
    if matches.get_flag("json") {
        let entries: Vec<Value> =
            scenarios.iter().map(|(name, title)| json!({"name": name, "title": title})).collect();
        screen.write_line(&json!({"schema": "prova.list/1", "scenarios": entries}).to_string());
        return CliExit::Success;
    }
    let width = scenarios.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    for (name, title) in &scenarios {
        screen.write_line(&format!("{name:width$}  {title}"));
    }
    screen.print_info(MinorCommandText::ListHint.text(screen.lang));
    CliExit::Success
}
