//! One module for each command, and the questions of `prova explain`.

mod ask;
mod book;
#[cfg(feature = "book")]
mod book_site;
pub(super) mod bug_option;
mod check;
mod clock;
mod compare;
mod completions;
pub(super) mod dashboard;
mod explain;
pub(super) mod explain_audit_log;
pub(super) mod explain_etcd_keys;
pub(super) mod explain_request_and_dns;
pub(super) mod explain_who_can;
mod frame;
mod grade;
mod help;
pub(super) mod kubectl;
pub(super) mod learn;
mod list;
mod man;
pub(super) mod new;
mod quiz;
mod replay;
pub(super) mod run;
pub(super) mod serve;
mod settings;
pub(super) mod storm;
mod sweep;
mod version;

use clap::ArgMatches;

use crate::texts::Lang;

use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;

/// All commands, in the order of the help.
pub(super) const VERBS: &[Verb] = &[
    run::VERB,
    replay::VERB,
    sweep::VERB,
    storm::VERB,
    compare::VERB,
    explain::VERB,
    ask::VERB,
    dashboard::VERB,
    frame::VERB,
    serve::VERB,
    clock::VERB,
    kubectl::VERB,
    new::VERB,
    learn::VERB,
    quiz::VERB,
    grade::VERB,
    check::VERB,
    settings::VERB,
    book::VERB,
    list::VERB,
    completions::VERB,
    man::VERB,
    version::VERB,
    help::VERB,
];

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
