//! One module for each command, and the questions of `prova explain`.

pub(super) mod audit;
pub(super) mod book;
pub(super) mod bugs;
pub(super) mod check;
pub(super) mod compare;
mod completions;
pub(super) mod etcd;
pub(super) mod explain;
pub(super) mod frame;
mod help;
mod list;
mod man;
pub(super) mod network;
pub(super) mod new;
pub(super) mod quiz;
pub(super) mod replay;
pub(super) mod run;
pub(super) mod settings;
pub(super) mod sweep;
mod version;
pub(super) mod who_can;

use clap::ArgMatches;

use crate::texts::Lang;

use crate::cli::exit::Exit;
use crate::cli::output::console::Screen;

/// The commands that one file defines, parses and runs, in the order of the help.
pub(super) const VERBS: &[Verb] =
    &[list::VERB, completions::VERB, man::VERB, version::VERB, help::VERB];

/// A command. The parser, the help, the man page and the completions all come from it.
#[derive(Debug)]
pub(super) struct Verb {
    /// The English name.
    pub(super) name: &'static str,
    /// The Turkish alias.
    alias: &'static str,
    /// Builds the clap definition for the name and the alias.
    define: fn(Lang, (&'static str, &'static str)) -> clap::Command,
    /// Runs it with the parsed arguments.
    pub(super) run: fn(&ArgMatches, &mut Screen) -> Exit,
}

impl Verb {
    /// The clap definition, with help in this language.
    pub(super) fn definition(&self, lang: Lang) -> clap::Command {
        (self.define)(lang, (self.name, self.alias))
    }
}
