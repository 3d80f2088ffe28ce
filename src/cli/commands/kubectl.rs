//! `prova kubectl`: runs one command line of the built-in kubectl at a moment of a run.
//!
//! What kubectl itself would say is in English, as kubectl says it.

use clap::{Arg, ArgMatches};

use crate::kernel::{SimTime, Span};
use crate::lab::KubectlSession;
use crate::texts::cli::Help;
use crate::texts::serve::Serve;
use crate::texts::{Key as _, Lang};

use super::Verb;
use crate::cli::clap_command_tree::{option, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Screen, whisper};
use crate::cli::serving::boot_served_cluster::{self, fail};
use crate::cli::serving::kubectl_driver::{drive, manifests};
use crate::cli::serving::real_time_pacing::later;
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "kubectl", alias: "k", define, run };

/// How much virtual time a command may wait, unless `--limit` says otherwise.
const LIMIT: Span = Span::mins(15);

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let span =
        |arg: Arg| arg.value_parser(|word: &str| word.parse::<Span>().map_err(|_| word.to_owned()));
    let words = positional(lang, "words", "KOMUT", Serve::KubectlWords);
    sub(lang, names, Serve::KubectlAbout, "[DOSYA…] [--at 2m] -- get pods")
        .arg(positional(lang, "files", "DOSYA", Serve::Files).num_args(1..))
        .arg(words.num_args(1..).last(true))
        .arg(span(option(lang, ("at", "an"), "2m30s", Help::At)))
        .arg(span(option(lang, ("limit", "sinir"), "15m", Serve::KubectlLimit)))
        .args(boot_served_cluster::scenario_args(lang))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let words = shared_options::texts(matches, "words");
    if words.is_empty() {
        return fail(screen, Serve::KubectlUsage.text(screen.lang), Exit::Usage);
    }
    let mut session = match KubectlSession::new(&words) {
        Ok(session) => session,
        Err(why) => {
            whisper(&why);
            return Exit::Failed;
        }
    };
    let (prepared, mut timeline) = match boot_served_cluster::open(matches, screen) {
        Ok(opened) => opened,
        Err(exit) => return exit,
    };
    let span = |name: &str| matches.get_one::<Span>(name).copied();
    let at = span("at").unwrap_or(prepared.plan.until.since(SimTime::ZERO));
    timeline.seek(later(&timeline, at));
    let exit =
        drive(&mut session, &mut timeline, (span("limit").unwrap_or(LIMIT), &manifests), screen);
    // The program ends now; freeing a large cluster piece by piece would take seconds.
    std::mem::forget(timeline);
    exit
}
