//! The options that several commands share, and functions that read parsed arguments.
//!
//! The getters accept options that the command does not define, because plain `prova` passes the top-level
//! matches to `run` or `dashboard`.

use clap::{Arg, ArgAction, ArgMatches};

use crate::scenario::Overrides;
use crate::scenario::load::KUSTOMIZED;
use crate::ui_texts::cli::HelpText;
use crate::ui_texts::diagnostics::charts::ChartText;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::clap_command_tree::{
    flag, number_option, option, option_help, possible_values, repeatable_option, value_name,
};
use super::input_sources;
use crate::cli::bug_option;

/// The options that override a scenario's fields; [`parse_overrides`] reads them.
pub(super) fn override_args(lang: Lang) -> [Arg; 7] {
    let bug = repeatable_option(lang, ("bug", "kusur"), "AD", HelpText::Bug);
    let help = format!(
        "{}: {}",
        option_help(lang, HelpText::Bug, Some("kusur")),
        bug_option::bug_names().join(", ")
    );
    [
        flag(lang, "create-namespace", Some("ad-alani-yarat"), HelpText::CreateNamespace),
        flag(lang, "assume-crds", Some("crd-varsay"), ChartText::AssumeCrds),
        number_option(lang, ("seed", "tohum"), HelpText::Seed),
        number_option(lang, ("nodes", "dugum"), HelpText::Nodes),
        option(lang, ("until", "bitis"), "10m", HelpText::Until),
        repeatable_option(lang, ("set", "ayar"), "AD=DEĞER", HelpText::Set)
            .allow_hyphen_values(true),
        bug.help(help).value_parser(bug_option::bug_names()).hide_possible_values(true),
    ]
}

/// Defines the `-k` option, which `input_paths` reads.
pub(super) fn kustomize_arg(lang: Lang) -> Arg {
    let arg =
        Arg::new("kustomize").short('k').long("kustomize").value_name(value_name(lang, "KLASÖR"));
    arg.action(ArgAction::Append).help(HelpText::Kustomize.text(lang))
}

/// Defines the `-n` option, which [`parse_overrides`] turns into a setting.
pub(super) fn namespace_arg(lang: Lang) -> Arg {
    option(lang, ("namespace", "ad-alani"), "AD", MinorCommandText::Namespace).short('n')
}

/// The options with which every command that judges or shows a run reads its inputs.
pub(super) fn input_args(lang: Lang) -> impl Iterator<Item = Arg> {
    [kustomize_arg(lang), namespace_arg(lang)].into_iter().chain(override_args(lang))
}

/// The options for the dashboard's start time, lesson and appearance.
pub(super) fn display_args(lang: Lang) -> [Arg; 5] {
    let [theme, ascii] = theme_args(lang);
    [
        option(lang, ("at", "an"), "55s", HelpText::FrameAt),
        theme,
        ascii,
        option(lang, ("lesson", "ders"), "BÖLÜM", HelpText::Lesson),
        flag(lang, "projector", Some("sunum"), HelpText::Projector),
    ]
}

pub(super) fn theme_args(lang: Lang) -> [Arg; 2] {
    [
        option(lang, ("theme", "tema"), "AD", HelpText::Theme),
        flag(lang, "ascii", None, HelpText::Ascii),
    ]
}

pub(super) fn mouse_arg(lang: Lang) -> Arg {
    option(lang, ("mouse", "fare"), "acik|kapali", HelpText::Mouse)
        .value_parser(possible_values(lang, &["on", "off"], &["acik", "kapali"]))
        .hide_possible_values(true)
}

pub(super) fn parse_overrides(matches: &ArgMatches) -> Overrides {
    let bugs = string_values(matches, "bug")
        .into_iter()
        .filter_map(|name| bug_option::setting_for_bug(&name));
    let definitions = is_set(matches, "assume-crds").then(|| "assume-crds=true".to_owned());
    let namespace = string_value(matches, "namespace").map(|name| format!("namespace={name}"));
    Overrides {
        seed: integer_value(matches, "seed"),
        until: string_value(matches, "until"),
        nodes: integer_value(matches, "nodes")
            .map(|count| u32::try_from(count).unwrap_or(u32::MAX)),
        settings: bugs
            .chain(definitions)
            .chain(string_values(matches, "set"))
            .chain(namespace)
            .collect(),
        namespaces: is_set(matches, "create-namespace"),
        folders: Vec::new(),
    }
}

/// Returns the input paths from the command line, followed by the kustomize directories.
pub(super) fn input_paths(matches: &ArgMatches) -> Vec<String> {
    let folders = string_values(matches, "kustomize")
        .into_iter()
        .map(|folder| format!("{KUSTOMIZED}{folder}"));
    string_values(matches, "files").into_iter().chain(folders).collect()
}

/// The inputs, or the default scenario if there are none.
pub(super) fn files_or_default(matches: &ArgMatches) -> Vec<String> {
    let files = input_paths(matches);
    if files.is_empty() { vec![input_sources::DEFAULT_SCENARIO.to_owned()] } else { files }
}

pub(super) fn is_set(matches: &ArgMatches, name: &str) -> bool {
    matches.try_get_one::<bool>(name).ok().flatten() == Some(&true)
}

pub(super) fn integer_value(matches: &ArgMatches, name: &str) -> Option<u64> {
    matches.try_get_one::<u64>(name).ok().flatten().copied()
}

pub(super) fn string_value(matches: &ArgMatches, name: &str) -> Option<String> {
    matches.try_get_one::<String>(name).ok().flatten().cloned()
}

pub(super) fn string_values(matches: &ArgMatches, name: &str) -> Vec<String> {
    let values = matches.try_get_many::<String>(name).ok().flatten();
    values.map(|values| values.cloned().collect()).unwrap_or_default()
}
