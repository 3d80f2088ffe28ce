//! `prova man`: prints the man page as roff, generated from the same definitions as the help.

use clap::ArgMatches;

use crate::ui_texts::cli::HelpText;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::{SubcommandSpec, command_tree};
use crate::cli::clap_command_tree::subcommand;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "man", alias: "kilavuz", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, MinorCommandText::Man, "")
}

fn run(_: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    screen.write_line(&render_page(screen.lang).join("\n"));
    CliExit::Success
}

fn render_page(lang: Lang) -> Vec<String> {
    let root = command_tree(lang);
    let section = |title: &str| format!(".SH {}", escape_roff(title));
    let mut lines = vec![
        format!(".TH PROVA 1 \"\" \"prova {}\"", env!("CARGO_PKG_VERSION")),
        section(MinorCommandText::ManName.text(lang)),
        escape_roff(&format!("prova - {}", MinorCommandText::ManSummary.text(lang))),
        section(MinorCommandText::ManSynopsis.text(lang)),
        render_usage(&root),
        section(MinorCommandText::ManDescription.text(lang)),
    ];
    lines.extend(render_description(&root));
    lines.push(section(HelpText::OptionsWord.text(lang)));
    lines.extend(root.get_arguments().map(render_argument));
    lines.push(section(MinorCommandText::ManCommands.text(lang)));
    let is_local =
        |arg: &&clap::Arg| root.get_arguments().all(|global| global.get_id() != arg.get_id());
    for command in root.get_subcommands() {
        lines.push(format!(".SS {}", render_usage(command)));
        lines.extend(render_description(command));
        lines.extend(command.get_arguments().filter(is_local).map(render_argument));
    }
    lines
}

fn render_usage(command: &clap::Command) -> String {
    let line = command.clone().render_usage().to_string();
    escape_roff(line.trim_start_matches("Usage:").trim())
}

/// Renders a command's summary and after-help text, preserving the layout of indented lines.
fn render_description(command: &clap::Command) -> Vec<String> {
    let texts = [command.get_about(), command.get_after_help()].into_iter().flatten();
    let mut lines = Vec::new();
    for text in texts.map(ToString::to_string) {
        for paragraph in text.split("\n\n").map(escape_roff) {
            let is_table = paragraph.contains("\n ");
            let body = if is_table { format!(".nf\n{paragraph}\n.fi") } else { paragraph };
            lines.push(if lines.is_empty() { body } else { format!(".PP\n{body}") });
        }
    }
    lines
}

fn render_argument(arg: &clap::Arg) -> String {
    let short = arg.get_short().map(|ch| format!("-{ch}"));
    let long = arg.get_long().map(|name| format!("--{name}"));
    let names = short.into_iter().chain(long).map(|name| format!("\\fB{}\\fR", escape_roff(&name)));
    let values = arg.get_value_names().unwrap_or_default().iter();
    let values: String = values.map(|name| format!(" \\fI{}\\fR", escape_roff(name))).collect();
    let head = names.collect::<Vec<_>>().join(", ") + &values;
    let help = arg.get_help().map(ToString::to_string).unwrap_or_default();
    format!(".TP\n{}\n{}", head.trim_start(), escape_roff(&help))
}

/// Escapes text for roff. The result is ASCII, since formatters assume different encodings.
fn escape_roff(text: &str) -> String {
    let mut out = String::new();
    for ch in text.chars() {
        match ch {
            '\\' => out.push_str("\\e"),
            '-' => out.push_str("\\-"),
            '"' => out.push_str("\\(dq"),
            '\'' => out.push_str("\\(aq"),
            '`' => out.push_str("\\(ga"),
            // In roff, a dot at the start of a line would be interpreted as a command.
            '.' if out.is_empty() || out.ends_with('\n') => out.push_str("\\&."),
            _ if ch.is_ascii() => out.push(ch),
            _ => out.push_str(&format!("\\[u{:04X}]", u32::from(ch))),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    #[test]
    fn roff_control_characters_are_escaped() {
        assert_eq!(super::escape_roff(".a\n'b\\ -ç."), "\\&.a\n\\(aqb\\e \\-\\[u00E7].");
    }
}
