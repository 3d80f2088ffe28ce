//! The top-level clap command with the global options, and the builders of commands and options:
//! English names with Turkish aliases, and help in both languages.

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Arg, ArgAction, value_parser};

use crate::ui_texts::cli::HelpText;
use crate::ui_texts::{Key, Lang, wrap_words};

/// The options that few users need. `--help` lists them, and `-h` does not.
const RARE_OPTIONS: &str = "ascii assume-crds bug catalog cause class classes color course create-namespace \
    edition engine ignore-file junit kustomize limit merge mouse outputs plain record repair run-programs \
    shard students-in theme threads trace verify";
/// The width of the column of command names in the help.
const NAME_COLUMNS: usize = 11;

/// The top-level command with its groups of subcommands.
pub(super) fn root_command(
    lang: Lang,
    groups: impl IntoIterator<Item = (HelpText, Vec<clap::Command>)>,
) -> clap::Command {
    // Build the grouped list of subcommands manually, because clap can list them under only one heading.
    let (mut listing, mut subcommands) = (String::new(), Vec::new());
    let width = terminal_size::terminal_size()
        .map_or(100, |(columns, _)| usize::from(columns.0).clamp(40, 100));
    for (heading, commands) in groups {
        listing += &format!("{}:\n", heading.text(lang));
        for command in &commands {
            let summary = command.get_about().map(ToString::to_string).unwrap_or_default();
            let lines = wrap_words(&summary, width - NAME_COLUMNS - 4);
            for (name, line) in
                std::iter::once(command.get_name()).chain(std::iter::repeat("")).zip(lines)
            {
                listing += &format!("  {name:NAME_COLUMNS$}  {line}\n");
            }
        }
        listing.push('\n');
        subcommands.extend(commands);
    }
    let sections = format!("{listing}{}:\n{{options}}", HelpText::Options.text(lang));
    let parts = |name: &'static str, synopsis: &str| format_usage(lang, name, synopsis);
    let root = clap::Command::new("prova")
        .version(env!("CARGO_PKG_VERSION"))
        .about(HelpText::About.text(lang))
        .after_help(HelpText::Examples.text(lang))
        .disable_help_subcommand(true)
        .disable_help_flag(true)
        .disable_version_flag(true)
        .help_template(help_template(lang).replace("{all-args}", &sections))
        .override_usage(parts("prova", &format!("[{}]", HelpText::Command.text(lang))))
        .args(global_args(lang))
        .arg(version_flag(lang));
    hide_rare_options(root).subcommands(subcommands)
}

pub(super) fn hide_rare_options(command: clap::Command) -> clap::Command {
    command.mut_args(|arg| {
        let is_rare =
            arg.get_long().is_some_and(|long| RARE_OPTIONS.split(' ').any(|name| name == long));
        arg.hide_short_help(is_rare)
    })
}

/// The value placeholders in the help, in Turkish and in English.
const VALUE_NAMES: &[(&str, &str)] = &[
    ("DOSYA.svg", "FILE.svg"),
    ("DOSYA", "FILE"),
    ("KLASÖR", "FOLDER"),
    ("AD=DEĞER", "NAME=VALUE"),
    ("AD", "NAME"),
    ("NESNE", "OBJECT"),
    ("BÖLÜM", "CHAPTER"),
    ("ALIŞTIRMA", "EXERCISE"),
    ("KABUK", "SHELL"),
    ("KONU", "TOPIC"),
    ("KOMUT", "COMMAND"),
    ("SÜZGEÇ", "FILTER"),
    ("acik|kapali", "on|off"),
];

/// Translates a value placeholder.
pub(super) fn value_name(lang: Lang, name: &'static str) -> &'static str {
    let english = VALUE_NAMES.iter().find(|(turkish, _)| *turkish == name && lang == Lang::En);
    english.map_or(name, |(_, english)| english)
}

fn format_usage(lang: Lang, name: &str, synopsis: &str) -> String {
    let translate =
        |text: String, (turkish, english): &(&str, &str)| text.replace(turkish, english);
    let synopsis = match lang {
        Lang::Tr => synopsis.to_owned(),
        Lang::En => VALUE_NAMES.iter().fold(synopsis.to_owned(), translate),
    };
    format!("{} [{}]", format!("{name} {synopsis}").trim_end(), HelpText::OptionsWord.text(lang))
}

fn help_template(lang: Lang) -> String {
    format!("{{about}}\n\n{} {{usage}}\n\n{{all-args}}{{after-help}}", HelpText::Usage.text(lang))
}

/// Builds a subcommand with the global options. `synopsis` lists its arguments in the usage line.
pub(super) fn subcommand(
    lang: Lang,
    (name, turkish): (&'static str, &'static str),
    summary: impl Key,
    synopsis: &str,
) -> clap::Command {
    clap::Command::new(name)
        .alias(turkish)
        .about(format_help_with_alias(lang, summary, turkish))
        .disable_help_flag(true)
        .next_help_heading(HelpText::Options.text(lang))
        .help_template(help_template(lang))
        .override_usage(format_usage(lang, &format!("prova {name}"), synopsis))
        .args(global_args(lang))
}

/// Formats a help text. Turkish aliases work in both languages, but only the Turkish help lists them.
fn format_help_with_alias(lang: Lang, help: impl Key, turkish: &str) -> String {
    let text = help.text(lang);
    match lang {
        Lang::Tr => format!("{text} ({})", HelpText::Alias.fill(lang, &[("alias", turkish)])),
        Lang::En => text.to_owned(),
    }
}

/// The help of an option, with its Turkish alias if it has one.
pub(super) fn option_help(lang: Lang, help: impl Key, turkish: Option<&'static str>) -> String {
    match turkish {
        Some(name) => format_help_with_alias(lang, help, &format!("--{name}")),
        None => help.text(lang).to_owned(),
    }
}

/// A boolean flag.
pub(super) fn flag(
    lang: Lang,
    name: &'static str,
    turkish: Option<&'static str>,
    help: impl Key,
) -> Arg {
    let arg = Arg::new(name).long(name).action(ArgAction::SetTrue);
    arg.aliases(turkish).help(option_help(lang, help, turkish))
}

/// An option with a value.
pub(super) fn option(
    lang: Lang,
    (name, turkish): (&'static str, &'static str),
    value: &'static str,
    help: impl Key,
) -> Arg {
    let arg = Arg::new(name).long(name).alias(turkish).value_name(value_name(lang, value));
    arg.help(option_help(lang, help, Some(turkish)))
}

/// An option whose value is a `u64`.
pub(super) fn number_option(
    lang: Lang,
    names: (&'static str, &'static str),
    help: impl Key,
) -> Arg {
    option(lang, names, "N", help).value_parser(value_parser!(u64))
}

/// An option that may be repeated.
pub(super) fn repeatable_option(
    lang: Lang,
    names: (&'static str, &'static str),
    value: &'static str,
    help: impl Key,
) -> Arg {
    option(lang, names, value, help).action(ArgAction::Append)
}

/// The possible values of an option. Turkish values are always accepted, but hidden in the English help.
pub(super) fn possible_values(
    lang: Lang,
    english: &[&'static str],
    turkish: &[&'static str],
) -> PossibleValuesParser {
    let mut values: Vec<PossibleValue> =
        english.iter().map(|value| PossibleValue::new(*value)).collect();
    match values.first_mut().filter(|_| lang == Lang::En) {
        // Use aliases instead of hidden values, because Bash completion suggests the hidden values of a
        // positional argument but not its aliases.
        Some(first) => *first = first.clone().aliases(turkish.iter().copied()),
        None => values.extend(turkish.iter().map(|value| PossibleValue::new(*value))),
    }
    PossibleValuesParser::new(values)
}

pub(super) fn positional_arg(
    lang: Lang,
    name: &'static str,
    value: &'static str,
    help: impl Key,
) -> Arg {
    let arg = Arg::new(name).value_name(value_name(lang, value));
    arg.help(help.text(lang)).help_heading(HelpText::Arguments.text(lang))
}

fn global_args(lang: Lang) -> [Arg; 8] {
    let colours =
        possible_values(lang, &["auto", "always", "never"], &["otomatik", "her-zaman", "asla"]);
    [
        option(lang, ("lang", "dil"), "tr|en", HelpText::Lang)
            .value_parser(["tr", "en"])
            .hide_possible_values(true),
        option(lang, ("color", "renk"), "…", HelpText::Color)
            .value_parser(colours)
            .hide_possible_values(true),
        option(lang, ("course", "kurs"), "KLASÖR", HelpText::Course),
        super::catalog_option::catalog_arg(lang),
        flag(lang, "quiet", Some("sessiz"), HelpText::Quiet).short('q'),
        flag(lang, "verbose", Some("ayrinti"), HelpText::Verbose).short('v'),
        flag(lang, "plain", Some("duz"), HelpText::Plain),
        Arg::new("help")
            .short('h')
            .long("help")
            .alias("yardim")
            .action(ArgAction::Help)
            .help(HelpText::ShowHelp.text(lang)),
    ]
}

fn version_flag(lang: Lang) -> Arg {
    let arg = Arg::new("version").short('V').long("version").alias("surum");
    arg.action(ArgAction::Version).help(HelpText::ShowVersion.text(lang))
}
