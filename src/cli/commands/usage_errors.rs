//! Rewrites clap's usage errors in the user's language.

use clap::error::{ContextKind, ContextValue, ErrorKind};

use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::escaping::shell_word;
use crate::texts::minor_commands::Commands;

use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::built_in_names;
use crate::cli::output::console::{OutputOptions, Screen, whisper};

/// Shows what clap wants to say: help on stdout, a complaint on stderr.
pub(in crate::cli) fn complain(error: &clap::Error, words: &[String], lang: Lang) -> Exit {
    if matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion) {
        let mut screen = Screen::new(lang, OutputOptions::default());
        screen.write(&error.to_string());
        return screen.finish(Exit::Fine);
    }
    let mut lines = vec![format!("{}: {}", Talk::Error.text(lang), sentence(error, lang))];
    match apply_hint(error, words, lang) {
        Some(hint) => lines.push(format!("  {hint}")),
        None => lines.extend(hints(error, lang)),
    }
    let command = command(words).map(|name| format!("{name} ")).unwrap_or_default();
    lines.push(format!("  {}", Talk::SeeHelp.fill(lang, &[("command", command)])));
    whisper(&lines.join("\n"));
    Exit::Usage
}

/// The command that was meant, if it is one.
fn command(words: &[String]) -> Option<&String> {
    let known = |word: &&String| {
        let tree = crate::cli::commands::tree(Lang::Tr);
        tree.get_subcommands().any(|sub| {
            sub.get_name() == word.as_str() || sub.get_all_aliases().any(|a| a == word.as_str())
        })
    };
    words.iter().skip(1).find(known)
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "clap may add kinds at any time; those without words of their own get the general one"
)]
fn sentence(error: &clap::Error, lang: Lang) -> String {
    let of = |kind: ContextKind| one(error, kind).unwrap_or_default();
    let (option, word) = (of(ContextKind::InvalidArg), of(ContextKind::InvalidValue));
    match error.kind() {
        ErrorKind::UnknownArgument => Talk::UnknownArgument.fill(lang, &[("word", option)]),
        ErrorKind::InvalidSubcommand => {
            Talk::UnknownCommand.fill(lang, &[("word", of(ContextKind::InvalidSubcommand))])
        }
        ErrorKind::InvalidValue | ErrorKind::ValueValidation if !word.is_empty() => {
            Talk::BadValue.fill(lang, &[("option", option), ("word", word)])
        }
        ErrorKind::MissingRequiredArgument | ErrorKind::InvalidValue => {
            Talk::Missing.fill(lang, &[("word", option)])
        }
        ErrorKind::ArgumentConflict => {
            let other = of(ContextKind::PriorArg);
            if other == option {
                return Talk::Twice.fill(lang, &[("option", option)]);
            }
            Talk::Conflict.fill(lang, &[("word", option), ("other", other)])
        }
        // No other command takes a fixed number of values.
        ErrorKind::WrongNumberOfValues => Commands::CompareNeedsTwo.text(lang).to_owned(),
        _ => Talk::BadUsage.text(lang).to_owned(),
    }
}

/// The `run` command for what was typed as for kubectl: `prova apply -f x.yaml`, `prova run -f x.yaml`.
fn apply_hint(error: &clap::Error, words: &[String], lang: Lang) -> Option<String> {
    let verb = one(error, ContextKind::InvalidSubcommand);
    let option = one(error, ContextKind::InvalidArg);
    let is_apply = matches!(verb.as_deref(), Some("apply" | "create" | "kubectl"));
    let is_run = command(words).is_none_or(|name| name == "run" || name == "calistir");
    if !(is_apply || (is_run && matches!(option.as_deref(), Some("-f" | "--filename")))) {
        return None;
    }
    let mut files = Vec::new();
    for (place, word) in words.iter().enumerate() {
        let next = words.get(place + 1).map(String::as_str);
        let (name, value) =
            word.split_once('=').map_or((word.as_str(), next), |(name, value)| (name, Some(value)));
        match (name, value) {
            ("-f" | "--filename", Some(file)) => files.push(shell_word(file)),
            ("-k" | "--kustomize", Some(folder)) => {
                files.push(format!("-k {}", shell_word(folder)))
            }
            _ => {}
        }
    }
    let files = if files.is_empty() { "shop.yaml".to_owned() } else { files.join(" ") };
    Some(Commands::ApplyHint.fill(lang, &[("files", files)]))
}

/// Words that were perhaps meant, and the command for a file that stands alone.
fn hints(error: &clap::Error, lang: Lang) -> Vec<String> {
    let mut hints = Vec::new();
    let near =
        [ContextKind::SuggestedArg, ContextKind::SuggestedSubcommand, ContextKind::SuggestedValue];
    let names: Vec<String> = near.into_iter().flat_map(|kind| all(error, kind)).collect();
    let names = if lang == Lang::En { in_english(names) } else { names };
    if matches!(one(error, ContextKind::InvalidArg).as_deref(), Some("-o" | "--output")) {
        hints.push(format!("  {}", Commands::OutputHint.text(lang)));
    } else if !names.is_empty() {
        let line = Talk::DidYouMean.fill(lang, &[("names", names.join(", "))]);
        hints.push(format!("  {line}"));
    }
    if let Some(word) = one(error, ContextKind::InvalidSubcommand)
        && (built_in_names().any(|name| name == word)
            || word.contains('.')
            || word.contains(std::path::is_separator)
            || std::path::Path::new(&word).exists())
    {
        hints.push(format!("  {}", Talk::RunFile.fill(lang, &[("word", word)])));
    }
    hints
}

/// Suggestions without the Turkish aliases. Where only those came close, their English names.
fn in_english(names: Vec<String>) -> Vec<String> {
    let tree = crate::cli::commands::tree(Lang::En);
    let english = |word: &String| {
        let Some(long) = word.strip_prefix("--") else {
            let mut commands = tree.get_subcommands();
            let command = commands.find(|it| it.get_all_aliases().any(|alias| alias == word))?;
            return Some(command.get_name().to_owned());
        };
        let commands = std::iter::once(&tree).chain(tree.get_subcommands());
        let mut options = commands.flat_map(clap::Command::get_arguments);
        let option =
            options.find(|it| it.get_all_aliases().is_some_and(|all| all.contains(&long)))?;
        Some(format!("--{}", option.get_long()?))
    };
    let (mut own, aliases): (Vec<String>, Vec<String>) =
        names.into_iter().partition(|word| english(word).is_none_or(|name| name == *word));
    if own.is_empty() {
        own.extend(aliases.iter().filter_map(english));
    }
    own
}

fn one(error: &clap::Error, kind: ContextKind) -> Option<String> {
    let words = all(error, kind);
    (!words.is_empty()).then(|| words.join(", "))
}

fn all(error: &clap::Error, kind: ContextKind) -> Vec<String> {
    match error.get(kind) {
        Some(ContextValue::String(word)) => vec![word.clone()],
        Some(ContextValue::Strings(words)) => words.clone(),
        _ => Vec::new(),
    }
}
