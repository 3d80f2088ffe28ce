//! `prova kubectl`: runs one command of the built-in kubectl at a given time of a run.
//!
//! The output of the built-in kubectl is always in English, to match the real kubectl.

use std::io::{IsTerminal as _, stdin};

use clap::{Arg, ArgMatches};
use prova_kubectl::Environment;

use crate::kernel::{SimTime, Span};
use crate::runner::KubectlSession;
use crate::ui_texts::cli::HelpText;
use crate::ui_texts::diagnostics::cluster_dump::OBJECT_LEFT_OUT;
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{option, positional_arg, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, print_stderr};
use crate::cli::serving::boot_served_cluster::{self, report_failure};
use crate::cli::serving::kubectl_driver::run_session;
use crate::cli::serving::real_time_pacing::time_after;
use crate::cli::shared_options;

pub(super) const VERB: SubcommandSpec = SubcommandSpec { name: "kubectl", alias: "k", define, run };

/// How long a command may wait, in simulated time, if `--limit` is not given.
pub(super) const DEFAULT_TIMEOUT: Span = Span::mins(15);

pub(super) fn span_arg(arg: Arg) -> Arg {
    arg.value_parser(|text: &str| text.parse::<Span>().map_err(|_| text.to_owned()))
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let args = positional_arg(lang, "words", "KOMUT", ServeCommandText::KubectlArgs);
    subcommand(lang, names, ServeCommandText::KubectlAbout, "[DOSYA…] [--at 2m] -- get pods")
        .arg(positional_arg(lang, "files", "DOSYA", ServeCommandText::Files).num_args(1..))
        .arg(args.num_args(1..).last(true))
        .arg(span_arg(option(lang, ("at", "an"), "2m30s", HelpText::At)))
        .arg(span_arg(option(lang, ("limit", "sinir"), "15m", ServeCommandText::KubectlLimit)))
        .args(boot_served_cluster::scenario_args(lang))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let args = shared_options::string_values(matches, "words");
    if args.is_empty() {
        return report_failure(
            screen,
            ServeCommandText::KubectlUsage.text(screen.lang),
            CliExit::Usage,
        );
    }
    let mut session = match KubectlSession::new(&args) {
        Ok(session) => {
            session.in_shell(Environment { kubeconfig: None, is_terminal: stdin().is_terminal() })
        }
        Err(error) => {
            print_stderr(&error);
            return CliExit::Failed;
        }
    };
    let files = shared_options::input_paths(matches);
    let (prepared, mut timeline) = match boot_served_cluster::load_timeline(&files, matches, screen)
    {
        Ok(opened) => opened,
        Err(exit) => return exit,
    };
    // Print only the remarks about omitted objects, because they mean that the output is incomplete.
    let omissions = prepared.remarks.iter().filter(|remark| remark.contains(OBJECT_LEFT_OUT.code));
    omissions.for_each(|remark| screen.error(remark));
    let span = |name: &str| matches.get_one::<Span>(name).copied();
    let at = span("at").unwrap_or(prepared.plan.until.since(SimTime::ZERO));
    timeline.seek(time_after(&timeline, at));
    let exit =
        run_session(&mut session, &mut timeline, span("limit").unwrap_or(DEFAULT_TIMEOUT), screen);
    // The process is about to exit, and dropping a large cluster would take seconds.
    std::mem::forget(timeline);
    exit
}
