//! Parses the command line: the command and the global options.

use clap::ArgMatches;

use crate::ui_texts::Lang;

use crate::cli::commands::usage_errors::report_clap_error;
use crate::cli::commands::{SubcommandSpec, command_tree, subcommands};
use crate::cli::environment::env_var;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{ColourMode, OutputOptions};
use crate::cli::shared_options::{is_set, string_value};

pub(crate) struct ParsedCommandLine {
    /// The `--catalog` directories.
    pub(crate) catalog: Vec<String>,
    pub(crate) command: &'static SubcommandSpec,
    /// The command's arguments.
    pub(crate) matches: ArgMatches,
    pub(crate) output: OutputOptions,
    /// The folder of a custom course.
    pub(crate) course: Option<String>,
}

/// Parses the command line.
///
/// Errors: the exit code, after printing the help or an error.
pub(crate) fn parse_command_line(
    args: &[String],
    lang: Lang,
) -> Result<ParsedCommandLine, CliExit> {
    let tree = command_tree(lang);
    let matches = match tree.try_get_matches_from(args) {
        Ok(matches) => matches,
        Err(error) => return Err(report_clap_error(&error, args, lang)),
    };
    let (name, sub_matches) = match matches.subcommand() {
        Some(subcommand) => subcommand,
        None if is_interactive(&matches) => ("dashboard", &matches),
        None => ("run", &matches),
    };
    let command = subcommands().find(|command| command.name == name).ok_or(CliExit::Usage)?;
    let course = string_value(sub_matches, "course").or_else(|| string_value(&matches, "course"));
    Ok(ParsedCommandLine {
        command,
        matches: sub_matches.clone(),
        output: output_options(sub_matches),
        catalog: crate::cli::catalog_option::catalog_dirs(&matches),
        course: course.or_else(|| env_var("PROVA_COURSE")),
    })
}

/// Whether the session is interactive, in which case plain `prova` opens the dashboard.
fn is_interactive(matches: &ArgMatches) -> bool {
    use std::io::IsTerminal as _;
    let plain = matches.get_flag("plain") || matches.get_flag("quiet");
    !plain && std::io::stdout().is_terminal() && std::io::stdin().is_terminal()
}

fn output_options(matches: &ArgMatches) -> OutputOptions {
    let flag = |name: &str| is_set(matches, name);
    let colour = match string_value(matches, "color").as_deref() {
        Some("always" | "her-zaman") => ColourMode::Always,
        Some("never" | "asla") => ColourMode::Never,
        _ => ColourMode::Auto,
    };
    OutputOptions { colour, plain: flag("plain"), quiet: flag("quiet"), verbose: flag("verbose") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::environment::detect_language;

    fn split_args(line: &str) -> Vec<String> {
        line.split(' ').map(str::to_owned).collect()
    }

    #[test]
    fn command_tree_is_valid_in_both_languages() {
        command_tree(Lang::Tr).debug_assert();
        command_tree(Lang::En).debug_assert();
    }

    #[test]
    fn global_options_accept_turkish_aliases() {
        let parsed =
            parse_command_line(&split_args("prova denetle a.ron --duz --renk asla"), Lang::En)
                .expect("valid");
        assert_eq!(
            (parsed.command.name, parsed.output.plain, parsed.output.colour),
            ("check", true, ColourMode::Never)
        );
    }

    #[test]
    fn last_language_option_wins() {
        assert_eq!(detect_language(&split_args("prova --lang en run x"), None), Lang::En);
        assert_eq!(
            detect_language(&split_args("prova run x --dil=en --lang=tr"), Some(Lang::En)),
            Lang::Tr
        );
    }
}
