//! Rewrites clap's usage errors in the user's language.

use clap::error::{ContextKind, ContextValue, ErrorKind};

use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::escaping::shell_quote;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::built_in_names;
use crate::cli::output::console::{CliScreen, OutputOptions, print_stderr};

/// The commands of kubectl that users type after `prova`. `apply` and `create` lead to `prova run` instead.
const KUBECTL_VERBS: &str = "annotate api-resources auth cluster-info cordon delete describe drain edit events exec \
    expose get label logs patch rollout scale set taint top uncordon wait";

/// Prints clap's help to stdout, or its error to stderr.
pub(crate) fn report_clap_error(error: &clap::Error, args: &[String], lang: Lang) -> CliExit {
    if matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion) {
        let mut screen = CliScreen::new(lang, OutputOptions::default());
        screen.write(&error.to_string());
        return screen.finish(CliExit::Success);
    }
    let mut lines =
        vec![format!("{}: {}", CliMessage::Error.text(lang), error_message(error, lang))];
    let hint = suggest_run_command(error, args, lang)
        .or_else(|| suggest_kubectl_command(error, args, lang))
        .or_else(|| suggest_input_for_fits(error, args, lang));
    match hint {
        Some(hint) => lines.push(format!("  {hint}")),
        None => lines.extend(usage_hints(error, lang)),
    }
    let command = find_subcommand(args).map(|name| format!("{name} ")).unwrap_or_default();
    lines.push(format!("  {}", CliMessage::SeeHelp.fill(lang, &[("command", command)])));
    print_stderr(&lines.join("\n"));
    CliExit::Usage
}

/// The first argument that is a subcommand, if any.
fn find_subcommand(args: &[String]) -> Option<&String> {
    let is_subcommand = |arg: &&String| {
        let tree = crate::cli::commands::command_tree(Lang::Tr);
        tree.get_subcommands().any(|sub| {
            sub.get_name() == arg.as_str() || sub.get_all_aliases().any(|a| a == arg.as_str())
        })
    };
    args.iter().skip(1).find(is_subcommand)
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "clap may add error kinds; those without a specific message get the generic one"
)]
fn error_message(error: &clap::Error, lang: Lang) -> String {
    let context = |kind: ContextKind| context_text(error, kind).unwrap_or_default();
    let (option, value) = (context(ContextKind::InvalidArg), context(ContextKind::InvalidValue));
    match error.kind() {
        ErrorKind::UnknownArgument => CliMessage::UnknownArgument.fill(lang, &[("word", option)]),
        ErrorKind::InvalidSubcommand => CliMessage::UnknownCommand
            .fill(lang, &[("word", context(ContextKind::InvalidSubcommand))]),
        ErrorKind::InvalidValue | ErrorKind::ValueValidation if !value.is_empty() => {
            CliMessage::BadValue.fill(lang, &[("option", option), ("word", value)])
        }
        ErrorKind::MissingRequiredArgument | ErrorKind::InvalidValue => {
            CliMessage::Missing.fill(lang, &[("word", option)])
        }
        ErrorKind::ArgumentConflict => {
            let other = context(ContextKind::PriorArg);
            if other == option {
                return CliMessage::Twice.fill(lang, &[("option", option)]);
            }
            CliMessage::Conflict.fill(lang, &[("word", option), ("other", other)])
        }
        // No other command takes a fixed number of values.
        ErrorKind::WrongNumberOfValues => MinorCommandText::CompareNeedsTwo.text(lang).to_owned(),
        _ => CliMessage::BadUsage.text(lang).to_owned(),
    }
}

/// Suggests `prova run` for kubectl-style input such as `prova apply -f x.yaml` or `prova run -f x.yaml`.
fn suggest_run_command(error: &clap::Error, args: &[String], lang: Lang) -> Option<String> {
    let verb = context_text(error, ContextKind::InvalidSubcommand);
    let option = context_text(error, ContextKind::InvalidArg);
    let is_apply = matches!(verb.as_deref(), Some("apply" | "create" | "kubectl"));
    let is_run = find_subcommand(args).is_none_or(|name| name == "run" || name == "calistir");
    if !(is_apply || (is_run && matches!(option.as_deref(), Some("-f" | "--filename")))) {
        return None;
    }
    let mut files = Vec::new();
    for (index, arg) in args.iter().enumerate() {
        let next = args.get(index + 1).map(String::as_str);
        let (name, value) =
            arg.split_once('=').map_or((arg.as_str(), next), |(name, value)| (name, Some(value)));
        match (name, value) {
            ("-f" | "--filename", Some(file)) => files.push(shell_quote(file)),
            ("-k" | "--kustomize", Some(folder)) => {
                files.push(format!("-k {}", shell_quote(folder)))
            }
            _ => {}
        }
    }
    let files = if files.is_empty() { "shop.yaml".to_owned() } else { files.join(" ") };
    Some(MinorCommandText::ApplyHint.fill(lang, &[("files", files)]))
}

/// The arguments after `word`, quoted for a shell. The option for the language is left out.
fn words_after(word: &str, args: &[String]) -> Vec<String> {
    let mut rest = args.iter().skip(1).skip_while(|arg| *arg != word).skip(1);
    let mut words = Vec::new();
    while let Some(arg) = rest.next() {
        if ["--lang", "--dil"].contains(&arg.as_str()) {
            rest.next();
        } else if !arg.starts_with("--lang=") && !arg.starts_with("--dil=") {
            words.push(shell_quote(arg));
        }
    }
    words
}

/// Suggests `prova kubectl` for input such as `prova get pods`.
fn suggest_kubectl_command(error: &clap::Error, args: &[String], lang: Lang) -> Option<String> {
    let verb = context_text(error, ContextKind::InvalidSubcommand)?;
    if !KUBECTL_VERBS.split(' ').any(|known| known == verb) {
        return None;
    }
    let command = format!("{verb} {}", words_after(&verb, args).join(" "));
    Some(MinorCommandText::KubectlHint.fill(lang, &[("command", command.trim_end())]))
}

/// Suggests a working command for an input option of `prova run` that `prova ask … fits` does not have.
fn suggest_input_for_fits(error: &clap::Error, args: &[String], lang: Lang) -> Option<String> {
    let verb = find_subcommand(args).filter(|name| *name == "ask" || *name == "sor")?;
    let option = context_text(error, ContextKind::InvalidArg)?;
    let mut words = words_after(verb, args);
    let question = words.iter().position(|word| word == "fits")?;
    match option.as_str() {
        "-k" | "--kustomize" => {
            let index =
                words.iter().position(|word| *word == option).filter(|at| *at > question)?;
            let folder = words.get(index + 1)?.clone();
            words.splice(index..=index + 1, ["-".to_owned()]);
            let args = [("folder", folder), ("arguments", words.join(" "))];
            Some(MinorCommandText::KustomizeHint.fill(lang, &args))
        }
        "--create-namespace" | "--assume-crds" => {
            words.remove(question);
            Some(MinorCommandText::RunOptionHint.fill(lang, &[("arguments", words.join(" "))]))
        }
        _ => None,
    }
}

/// Suggests similar arguments, and `prova run` for a file given without a subcommand.
fn usage_hints(error: &clap::Error, lang: Lang) -> Vec<String> {
    let mut hints = Vec::new();
    let kinds =
        [ContextKind::SuggestedArg, ContextKind::SuggestedSubcommand, ContextKind::SuggestedValue];
    let names: Vec<String> =
        kinds.into_iter().flat_map(|kind| context_values(error, kind)).collect();
    let names = if lang == Lang::En { english_suggestions(names) } else { names };
    if matches!(context_text(error, ContextKind::InvalidArg).as_deref(), Some("-o" | "--output")) {
        hints.push(format!("  {}", MinorCommandText::OutputHint.text(lang)));
    } else if !names.is_empty() {
        let line = CliMessage::DidYouMean.fill(lang, &[("names", names.join(", "))]);
        hints.push(format!("  {line}"));
    }
    if let Some(arg) = context_text(error, ContextKind::InvalidSubcommand)
        && (built_in_names().any(|name| name == arg)
            || arg.contains('.')
            || arg.contains(std::path::is_separator)
            || std::path::Path::new(&arg).exists())
    {
        hints.push(format!("  {}", CliMessage::RunFile.fill(lang, &[("word", arg)])));
    }
    hints
}

/// Removes Turkish aliases from suggestions. If only aliases match, returns their English names.
fn english_suggestions(names: Vec<String>) -> Vec<String> {
    let tree = crate::cli::commands::command_tree(Lang::En);
    let english = |arg: &String| {
        let Some(long) = arg.strip_prefix("--") else {
            let mut commands = tree.get_subcommands();
            let command =
                commands.find(|command| command.get_all_aliases().any(|alias| alias == arg))?;
            return Some(command.get_name().to_owned());
        };
        let commands = std::iter::once(&tree).chain(tree.get_subcommands());
        let mut options = commands.flat_map(clap::Command::get_arguments);
        let option = options.find(|option| {
            option.get_all_aliases().is_some_and(|aliases| aliases.contains(&long))
        })?;
        Some(format!("--{}", option.get_long()?))
    };
    let (mut result, aliases): (Vec<String>, Vec<String>) =
        names.into_iter().partition(|arg| english(arg).is_none_or(|name| name == *arg));
    if result.is_empty() {
        result.extend(aliases.iter().filter_map(english));
    }
    result
}

fn context_text(error: &clap::Error, kind: ContextKind) -> Option<String> {
    let values = context_values(error, kind);
    (!values.is_empty()).then(|| values.join(", "))
}

fn context_values(error: &clap::Error, kind: ContextKind) -> Vec<String> {
    match error.get(kind) {
        Some(ContextValue::String(arg)) => vec![arg.clone()],
        Some(ContextValue::Strings(values)) => values.clone(),
        _ => Vec::new(),
    }
}
