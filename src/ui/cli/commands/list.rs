//! `prova list`: lists the built-in scenarios with their titles, grouped by chapter, without loading them.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::course::chapter::localized_front_matter;
use crate::course::embedded_assets;
use crate::course::scenario_translations::ScenarioTranslations;
use crate::kernel::{OrderedMap, StableSort as _};
use crate::ui_texts::cli::HelpText;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use crate::cli::chapter_argument::chapter_of_scenario;
use crate::cli::clap_command_tree::{flag, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, CliTextStyle};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "list", alias: "liste", define, run };

/// The scenarios that the course notes focus on. They are listed first.
const MAIN_SCENARIOS: [&str; 3] = ["node-failure", "leader-election", "scale-up"];

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Main,
    Chapter(String),
    /// A scenario of a custom course that no chapter mentions.
    Other,
}

impl Group {
    fn of(scenario: &str) -> Group {
        if MAIN_SCENARIOS.contains(&scenario) {
            return Group::Main;
        }
        chapter_of_scenario(scenario).map_or(Group::Other, |(id, _)| Group::Chapter(id))
    }

    fn heading(&self, lang: Lang) -> String {
        match self {
            Group::Main => MinorCommandText::ListMain.text(lang).to_owned(),
            Group::Other => MinorCommandText::ListOther.text(lang).to_owned(),
            Group::Chapter(id) => {
                let head = localized_front_matter(id, lang);
                let number = id.split('-').next().unwrap_or_default().trim_start_matches('0');
                format!("{number}. {}", head.as_ref().map_or(id.as_str(), |head| head.name(lang)))
            }
        }
    }
}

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
    let mut groups = OrderedMap::<Group, Vec<(String, String)>>::new();
    for scenario in scenarios {
        groups.entry(Group::of(&scenario.0)).or_default().push(scenario);
    }
    for (index, (group, scenarios)) in groups.iter_mut().enumerate() {
        scenarios
            .stable_sort_by_key(|(name, _)| MAIN_SCENARIOS.iter().position(|main| main == name));
        let heading = screen.styled(&group.heading(screen.lang), CliTextStyle::Bold);
        screen.write_line(&format!("{}{heading}", if index > 0 { "\n" } else { "" }));
        for (name, title) in scenarios {
            screen.write_line(&format!("  {name:width$}  {title}"));
        }
    }
    screen.print_info(MinorCommandText::ListHint.text(screen.lang));
    CliExit::Success
}
