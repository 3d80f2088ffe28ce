//! `prova settings`: lists the simulated settings, and the real ones that are not simulated.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::scenario::settings::printed_catalog::{self, UpstreamName};
use crate::scenario::settings::{SettingInfo, SettingLookupError, find};
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::diagnostics::component_flags::SettingOrigin;
use crate::ui_texts::settings_command::SettingsCommandText;
use crate::ui_texts::{Key as _, Lang, setting_terms};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, positional_arg, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::shared_options;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "settings", alias: "ayarlar", define, run };

struct SettingsArgs {
    /// A substring of a setting's name. If no name matches, words to look for in the settings' course terms.
    filter: Option<String>,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, SettingsCommandText::About, "[SÜZGEÇ]")
        .arg(positional_arg(lang, "filter", "SÜZGEÇ", SettingsCommandText::Filter))
        .arg(flag(lang, "json", None, HelpText::Json))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let filter = shared_options::string_value(matches, "filter");
    list_settings(&SettingsArgs { filter, json: matches.get_flag("json") }, screen)
}

/// Lists the settings that match the filter. Without a filter, the many unsimulated settings appear only in
/// JSON.
fn list_settings(args: &SettingsArgs, screen: &mut CliScreen) -> CliExit {
    let filter = args.filter.as_deref().unwrap_or_default();
    let mut simulated = printed_catalog::simulated_settings(filter);
    if simulated.is_empty() {
        simulated = printed_catalog::simulated_settings("");
        simulated.retain(|setting| setting_terms::matches(setting.flag, filter));
    }
    let with_others = args.json || args.filter.is_some();
    let others = if with_others { printed_catalog::unsimulated_names(filter) } else { Vec::new() };
    if args.json {
        screen.write_line(&settings_to_json(&simulated, &others).to_string());
    } else if simulated.is_empty() && others.is_empty() {
        print_no_matches(filter, screen);
    } else {
        for component in simulated.chunk_by(|prev, next| prev.component == next.component) {
            print_table(component, screen);
        }
        print_not_simulated(&others, screen);
        let prova_only = simulated
            .iter()
            .filter(|setting| printed_catalog::setting_origin(setting) == SettingOrigin::Prova)
            .count();
        let args = [
            ("count", simulated.len().to_string()),
            ("own", prova_only.to_string()),
            ("version", printed_catalog::kubernetes_version()),
        ];
        screen.write_line(&SettingsCommandText::Summary.fill(screen.lang, &args));
    }
    CliExit::Success
}

fn settings_to_json(simulated: &[SettingInfo], others: &[UpstreamName]) -> Value {
    let setting = |setting: &SettingInfo| {
        json!({
            "component": setting.component, "name": setting.flag, "default": printed_catalog::display_default(setting),
            "kind": printed_catalog::origin_id(printed_catalog::setting_origin(setting)), "source": setting.source,
            "aliases": aliases(setting),
        })
    };
    let other = |flag: &UpstreamName| json!({"component": flag.component, "name": flag.name, "kind": printed_catalog::origin_id(flag.origin)});
    json!({
        "schema": "prova.settings/1", "kubernetes": printed_catalog::kubernetes_version(),
        "settings": simulated.iter().map(setting).collect::<Vec<_>>(),
        "not_simulated": others.iter().map(other).collect::<Vec<_>>(),
    })
}

fn aliases(setting: &SettingInfo) -> Vec<&'static str> {
    printed_catalog::names_and_aliases(setting).into_iter().skip(1).collect()
}

fn row_cells(setting: &SettingInfo, lang: Lang) -> [String; 4] {
    let default = Some(printed_catalog::display_default(setting)).filter(|text| !text.is_empty());
    [
        setting.flag.to_owned(),
        default.unwrap_or_else(|| "\"\"".to_owned()),
        printed_catalog::setting_origin(setting).text(lang).to_owned(),
        setting.source.to_owned(),
    ]
}

/// Prints the settings of one component.
fn print_table(settings: &[SettingInfo], screen: &mut CliScreen) {
    let Some(first) = settings.first() else { return };
    let lang = screen.lang;
    let head = [
        SettingsCommandText::Name,
        SettingsCommandText::Default,
        SettingsCommandText::Kind,
        SettingsCommandText::Source,
    ];
    let head = head.map(|label| label.text(lang).to_owned());
    let rows: Vec<[String; 4]> = settings.iter().map(|setting| row_cells(setting, lang)).collect();
    let [names, defaults, kinds] = [0, 1, 2].map(|column| {
        rows.iter().chain([&head]).map(|row| row[column].chars().count()).max().unwrap_or(0)
    });
    let line = |[name, default, kind, source]: &[String; 4]| {
        format!("  {name:names$}  {default:defaults$}  {kind:kinds$}  {source}")
    };
    screen.write_line(&screen.styled(first.component, CliTextStyle::Bold));
    screen.write_line(&screen.styled(&line(&head), CliTextStyle::Dim));
    for (setting, row) in settings.iter().zip(&rows) {
        screen.write_line(&line(row));
        let aliases = aliases(setting);
        if !aliases.is_empty() {
            let also = SettingsCommandText::Also.fill(lang, &[("names", aliases.join(", "))]);
            screen.write_line(&format!("    {}", screen.styled(&also, CliTextStyle::Dim)));
        }
    }
    screen.write_line("");
}

fn print_not_simulated(names: &[UpstreamName], screen: &mut CliScreen) {
    if names.is_empty() {
        return;
    }
    screen.write_line(
        &screen.styled(SettingsCommandText::NotSimulated.text(screen.lang), CliTextStyle::Bold),
    );
    let same_group = |prev: &UpstreamName, next: &UpstreamName| {
        (prev.component, prev.origin) == (next.component, next.origin)
    };
    for group in names.chunk_by(same_group) {
        let Some(first) = group.first() else { continue };
        let names: Vec<&str> = group.iter().map(|flag| flag.name).collect();
        let kind = first.origin.text(screen.lang);
        let text = format!("{} ({kind}): {}", first.component, names.join(", "));
        screen.write_wrapped("  ", &text, CliTextStyle::Plain, 4);
    }
    screen.write_line("");
}

fn print_no_matches(filter: &str, screen: &mut CliScreen) {
    screen.write_line(&SettingsCommandText::Nothing.fill(screen.lang, &[("filter", filter)]));
    if let Err(SettingLookupError::Unknown(similar)) = find(filter)
        && !similar.is_empty()
    {
        screen.write_line(
            &CliMessage::DidYouMean.fill(screen.lang, &[("names", similar.join(", "))]),
        );
    }
}
