//! Parses the command line: the command and the global options.

use clap::ArgMatches;

use crate::texts::Lang;

use crate::cli::commands::usage_errors::complain;
use crate::cli::commands::{VERBS, Verb, tree};
use crate::cli::environment::variable;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Colour, OutputOptions};
use crate::cli::shared_options::{is_set, text};

/// The parsed command line.
pub(in crate::cli) struct Words {
    /// The folders of `--catalog`.
    pub(in crate::cli) catalog: Vec<String>,
    /// The command to run.
    pub(in crate::cli) verb: &'static Verb,
    /// Its arguments.
    pub(in crate::cli) matches: ArgMatches,
    /// How the output looks.
    pub(in crate::cli) look: OutputOptions,
    /// The folder of a custom course.
    pub(in crate::cli) course: Option<String>,
}

/// Reads the command line.
///
/// Errors: the exit code, after help was shown or a complaint was made.
pub(in crate::cli) fn read(words: &[String], lang: Lang) -> Result<Words, Exit> {
    let tree = tree(lang);
    let matches = match tree.try_get_matches_from(words) {
        Ok(matches) => matches,
        Err(error) => return Err(complain(&error, words, lang)),
    };
    let (name, own) = match matches.subcommand() {
        Some(given) => given,
        None if on_terminal(&matches) => ("dashboard", &matches),
        None => ("run", &matches),
    };
    let verb = VERBS.iter().find(|verb| verb.name == name).ok_or(Exit::Usage)?;
    let course = text(own, "course").or_else(|| text(&matches, "course"));
    Ok(Words {
        verb,
        matches: own.clone(),
        look: look(own),
        catalog: crate::cli::catalog_option::folders(&matches),
        course: course.or_else(|| variable("PROVA_COURSE")),
    })
}

/// Whether a person sits before it: then `prova` alone opens the dashboard.
fn on_terminal(own: &ArgMatches) -> bool {
    use std::io::IsTerminal as _;
    let plain = own.get_flag("plain") || own.get_flag("quiet");
    !plain && std::io::stdout().is_terminal() && std::io::stdin().is_terminal()
}

fn look(own: &ArgMatches) -> OutputOptions {
    let flag = |name: &str| is_set(own, name);
    let colour = match text(own, "color").as_deref() {
        Some("always" | "her-zaman") => Colour::Always,
        Some("never" | "asla") => Colour::Never,
        _ => Colour::Auto,
    };
    OutputOptions { colour, plain: flag("plain"), quiet: flag("quiet"), verbose: flag("verbose") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::environment::language;

    fn words(line: &str) -> Vec<String> {
        line.split(' ').map(str::to_owned).collect()
    }

    #[test]
    fn the_tree_is_sound_in_both_languages() {
        tree(Lang::Tr).debug_assert();
        tree(Lang::En).debug_assert();
    }

    #[test]
    fn global_options_are_read_by_their_turkish_names_too() {
        let read = read(&words("prova denetle a.ron --duz --renk asla"), Lang::En).expect("valid");
        assert_eq!(
            (read.verb.name, read.look.plain, read.look.colour),
            ("check", true, Colour::Never)
        );
    }

    #[test]
    fn the_last_language_said_counts() {
        assert_eq!(language(&words("prova --lang en run x")), Lang::En);
        assert_eq!(language(&words("prova run x --dil=en --lang=tr")), Lang::Tr);
    }
}
