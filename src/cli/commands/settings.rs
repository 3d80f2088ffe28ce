//! `prova settings`: lists the simulated settings, and the real ones that are not simulated.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::scenario::settings::printed_catalog::{self, RealName};
use crate::scenario::settings::{Setting, SettingError, find};
use crate::texts::cli::{Help, Talk};
use crate::texts::diagnostics::component_flags::Origin;
use crate::texts::settings_command::Listing;
use crate::texts::{Key as _, Lang};

use super::Verb;
use crate::cli::clap_command_tree::{flag, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "settings", alias: "ayarlar", define, run };

/// The arguments of `settings`.
struct SettingsArgs {
    /// Part of a name.
    filter: Option<String>,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Listing::About, "[SÜZGEÇ]")
        .arg(positional(lang, "filter", "SÜZGEÇ", Listing::Filter))
        .arg(flag(lang, "json", None, Help::Json))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let filter = shared_options::text(matches, "filter");
    settings(&SettingsArgs { filter, json: matches.get_flag("json") }, screen)
}

/// Lists what matches the filter. Without a filter, only JSON has the many names that are not simulated.
fn settings(wishes: &SettingsArgs, screen: &mut Screen) -> Exit {
    let filter = wishes.filter.as_deref().unwrap_or_default();
    let simulated = printed_catalog::simulated(filter);
    let with_others = wishes.json || wishes.filter.is_some();
    let others = if with_others { printed_catalog::not_simulated(filter) } else { Vec::new() };
    if wishes.json {
        screen.line(&as_json(&simulated, &others).to_string());
    } else if simulated.is_empty() && others.is_empty() {
        nothing(filter, screen);
    } else {
        for component in simulated.chunk_by(|one, next| one.component == next.component) {
            table(component, screen);
        }
        not_simulated(&others, screen);
        let own =
            simulated.iter().filter(|one| printed_catalog::origin(one) == Origin::Prova).count();
        let args = [
            ("count", simulated.len().to_string()),
            ("own", own.to_string()),
            ("version", printed_catalog::version()),
        ];
        screen.line(&Listing::Summary.fill(screen.lang, &args));
    }
    Exit::Fine
}

fn as_json(simulated: &[Setting], others: &[RealName]) -> Value {
    let setting = |one: &Setting| {
        json!({
            "component": one.component, "name": one.flag, "default": printed_catalog::default(one),
            "kind": printed_catalog::origin_id(printed_catalog::origin(one)), "source": one.source,
            "aliases": aliases(one),
        })
    };
    let other = |one: &RealName| json!({"component": one.component, "name": one.name, "kind": printed_catalog::origin_id(one.origin)});
    json!({
        "schema": "prova.settings/1", "kubernetes": printed_catalog::version(),
        "settings": simulated.iter().map(setting).collect::<Vec<_>>(),
        "not_simulated": others.iter().map(other).collect::<Vec<_>>(),
    })
}

fn aliases(setting: &Setting) -> Vec<&'static str> {
    printed_catalog::names(setting).into_iter().skip(1).collect()
}

fn cells(setting: &Setting, lang: Lang) -> [String; 4] {
    let default = Some(printed_catalog::default(setting)).filter(|text| !text.is_empty());
    [
        setting.flag.to_owned(),
        default.unwrap_or_else(|| "\"\"".to_owned()),
        printed_catalog::origin(setting).text(lang).to_owned(),
        setting.source.to_owned(),
    ]
}

/// The settings of one component.
fn table(settings: &[Setting], screen: &mut Screen) {
    let Some(first) = settings.first() else { return };
    let lang = screen.lang;
    let head = [Listing::Name, Listing::Default, Listing::Kind, Listing::Source];
    let head = head.map(|word| word.text(lang).to_owned());
    let rows: Vec<[String; 4]> = settings.iter().map(|one| cells(one, lang)).collect();
    let [names, defaults, kinds] = [0, 1, 2].map(|column| {
        rows.iter().chain([&head]).map(|row| row[column].chars().count()).max().unwrap_or(0)
    });
    let line = |[name, default, kind, source]: &[String; 4]| {
        format!("  {name:names$}  {default:defaults$}  {kind:kinds$}  {source}")
    };
    screen.line(&screen.painted(first.component, Paint::Bold));
    screen.line(&screen.painted(&line(&head), Paint::Dim));
    for (setting, row) in settings.iter().zip(&rows) {
        screen.line(&line(row));
        let aliases = aliases(setting);
        if !aliases.is_empty() {
            let also = Listing::Also.fill(lang, &[("names", aliases.join(", "))]);
            screen.line(&format!("    {}", screen.painted(&also, Paint::Dim)));
        }
    }
    screen.line("");
}

fn not_simulated(names: &[RealName], screen: &mut Screen) {
    if names.is_empty() {
        return;
    }
    screen.line(&screen.painted(Listing::NotSimulated.text(screen.lang), Paint::Bold));
    let is_alike = |one: &RealName, next: &RealName| {
        (one.component, one.origin) == (next.component, next.origin)
    };
    for group in names.chunk_by(is_alike) {
        let Some(first) = group.first() else { continue };
        let all: Vec<&str> = group.iter().map(|one| one.name).collect();
        let kind = first.origin.text(screen.lang);
        let text = format!("{} ({kind}): {}", first.component, all.join(", "));
        screen.wrapped("  ", &text, Paint::Plain, 4);
    }
    screen.line("");
}

fn nothing(filter: &str, screen: &mut Screen) {
    screen.line(&Listing::Nothing.fill(screen.lang, &[("filter", filter)]));
    if let Err(SettingError::Unknown(near)) = find(filter)
        && !near.is_empty()
    {
        screen.line(&Talk::DidYouMean.fill(screen.lang, &[("names", near.join(", "))]));
    }
}
