//! `prova man`: prints the man page as roff, from the definitions that also give the help.

use clap::ArgMatches;

use crate::texts::cli::Help;
use crate::texts::minor_commands::Commands;
use crate::texts::{Key as _, Lang};

use super::{Verb, tree};
use crate::cli::clap_command_tree::sub;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;

pub(super) const VERB: Verb = Verb { name: "man", alias: "kilavuz", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Commands::Man, "")
}

fn run(_: &ArgMatches, screen: &mut Screen) -> Exit {
    screen.line(&page(screen.lang).join("\n"));
    Exit::Fine
}

fn page(lang: Lang) -> Vec<String> {
    let root = tree(lang);
    let section = |title: &str| format!(".SH {}", escaped(title));
    let mut lines = vec![
        format!(".TH PROVA 1 \"\" \"prova {}\"", env!("CARGO_PKG_VERSION")),
        section(Commands::ManName.text(lang)),
        escaped(&format!("prova - {}", Commands::ManSummary.text(lang))),
        section(Commands::ManSynopsis.text(lang)),
        usage(&root),
        section(Commands::ManDescription.text(lang)),
    ];
    lines.extend(description(&root));
    lines.push(section(Help::OptionsWord.text(lang)));
    lines.extend(root.get_arguments().map(argument));
    lines.push(section(Commands::ManCommands.text(lang)));
    let is_own = |arg: &&clap::Arg| root.get_arguments().all(|own| own.get_id() != arg.get_id());
    for command in root.get_subcommands() {
        lines.push(format!(".SS {}", usage(command)));
        lines.extend(description(command));
        lines.extend(command.get_arguments().filter(is_own).map(argument));
    }
    lines
}

fn usage(command: &clap::Command) -> String {
    let line = command.clone().render_usage().to_string();
    escaped(line.trim_start_matches("Usage:").trim())
}

/// The summary of a command, and the text that follows its help. Indented text keeps its columns.
fn description(command: &clap::Command) -> Vec<String> {
    let texts = [command.get_about(), command.get_after_help()].into_iter().flatten();
    let mut lines = Vec::new();
    for text in texts.map(ToString::to_string) {
        for paragraph in text.split("\n\n").map(escaped) {
            let is_table = paragraph.contains("\n ");
            let body = if is_table { format!(".nf\n{paragraph}\n.fi") } else { paragraph };
            lines.push(if lines.is_empty() { body } else { format!(".PP\n{body}") });
        }
    }
    lines
}

fn argument(arg: &clap::Arg) -> String {
    let short = arg.get_short().map(|letter| format!("-{letter}"));
    let long = arg.get_long().map(|name| format!("--{name}"));
    let names = short.into_iter().chain(long).map(|name| format!("\\fB{}\\fR", escaped(&name)));
    let values = arg.get_value_names().unwrap_or_default().iter();
    let values: String = values.map(|name| format!(" \\fI{}\\fR", escaped(name))).collect();
    let head = names.collect::<Vec<_>>().join(", ") + &values;
    let help = arg.get_help().map(ToString::to_string).unwrap_or_default();
    format!(".TP\n{}\n{}", head.trim_start(), escaped(&help))
}

/// Text as roff. The result is ASCII, since formatters differ in the encoding that they assume.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for letter in text.chars() {
        match letter {
            '\\' => out.push_str("\\e"),
            '-' => out.push_str("\\-"),
            '"' => out.push_str("\\(dq"),
            '\'' => out.push_str("\\(aq"),
            '`' => out.push_str("\\(ga"),
            // A dot at the start of a line would begin a request.
            '.' if out.is_empty() || out.ends_with('\n') => out.push_str("\\&."),
            _ if letter.is_ascii() => out.push(letter),
            _ => out.push_str(&format!("\\[u{:04X}]", u32::from(letter))),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    #[test]
    fn text_never_becomes_a_request_or_an_escape() {
        assert_eq!(super::escaped(".a\n'b\\ -ç."), "\\&.a\n\\(aqb\\e \\-\\[u00E7].");
    }
}
