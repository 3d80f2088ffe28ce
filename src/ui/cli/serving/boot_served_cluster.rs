//! Creates the open-ended timeline that clients connect to, from the given files or an empty cluster.

use std::sync::Arc;

use clap::{Arg, ArgMatches};

use crate::api::Kind;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::runner::{OPEN_END, Run, RunOptions, Session, Timeline};
use crate::scenario::Plan;
use crate::scenario::inline_manifests::inline_scenario;
use crate::scenario::source_from_arguments::{ScenarioSource, scenario_source};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::InputSources;
use crate::cli::output::console::CliScreen;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::run_setup::{load_inputs, load_resolved};
use crate::cli::shared_options;

/// The name and text of the scenario that is used when no files are given.
const EMPTY_SCENARIO: (&str, &str) =
    ("serve.ron", "(\n    title: \"prova serve\",\n    until: \"6s\",\n    cluster: (),\n)\n");
/// Serving starts a second after the plan's manifests are applied.
const START: SimTime = SimTime::from_secs(6);
/// The deadline for the cluster to become ready. After it, the server starts anyway.
const BOOT_DEADLINE: SimTime = SimTime::from_secs(60);

/// The options that override the scenario, except `--until`.
pub(crate) fn scenario_args(lang: Lang) -> impl Iterator<Item = Arg> {
    let overrides =
        shared_options::override_args(lang).into_iter().filter(|arg| arg.get_id() != "until");
    overrides.chain([shared_options::kustomize_arg(lang)])
}

/// Loads `files` with the options on the command line and returns a timeline at time zero.
///
/// Errors: the exit code, after printing the error.
pub(crate) fn load_timeline(
    files: &[String],
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<(PreparedPlan, Timeline), CliExit> {
    let prepared = load_plan(files, matches, screen)?;
    let plan = Plan { until: prepared.plan.until.max(OPEN_END), ..Plan::clone(&prepared.plan) };
    match Timeline::new(Arc::new(plan), RunOptions { seed: None, observe: false }) {
        Ok(timeline) => Ok((prepared, timeline)),
        Err(error) => Err(report_build_error(&error.to_string(), screen)),
    }
}

/// Like [`load_timeline`], but returns a session that can be saved. `resumed` is the file that it continues, which
/// replaces the files on the command line.
///
/// Errors: the exit code, after printing the error.
pub(crate) fn load_session(
    resumed: Option<&str>,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<(PreparedPlan, Session), CliExit> {
    let files =
        resumed.map_or_else(|| shared_options::input_paths(matches), |file| vec![file.to_owned()]);
    let prepared = load_plan(&files, matches, screen)?;

    let PreparedPlan { plan, names, overrides, sources, .. } = &prepared;
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let scenario = scenario_source(&names, overrides, plan, sources);
    let scenario = scenario.map(|source| inline_scenario(source, plan, sources));
    let (path, source) = scenario.map(|ScenarioSource { name, text }| (name, text)).unzip();
    match Session::open_ended(path.unwrap_or_default(), source, plan, resumed.is_some()) {
        Ok(session) => Ok((prepared, session)),
        Err(error) => Err(report_build_error(&error.to_string(), screen)),
    }
}

fn load_plan(
    files: &[String],
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<PreparedPlan, CliExit> {
    let overrides = shared_options::parse_overrides(matches);
    if !files.is_empty() {
        return load_inputs(files, &overrides, false, screen);
    }
    let (name, text) = (EMPTY_SCENARIO.0.to_owned(), EMPTY_SCENARIO.1.to_owned());
    let sources = InputSources::from_recorded_texts(OrderedMap::from([(name.clone(), text)]));
    load_resolved(vec![name], &overrides, sources, false, screen)
}

fn report_build_error(reason: &str, screen: &mut CliScreen) -> CliExit {
    let text = CliMessage::CannotBuild.fill(screen.lang, &[("reason", reason)]);
    report_failure(screen, &text, CliExit::Invalid)
}

/// Runs until the cluster is usable, but stops before the scenario's later steps.
pub(crate) fn boot_cluster(timeline: &mut Timeline) {
    let steps = timeline.run().plan().steps.iter().map(|step| step.at);
    let latest = steps.filter(|at| *at > START).fold(BOOT_DEADLINE, SimTime::min);
    let mut at = START;
    while at < latest {
        timeline.seek(at);
        if is_ready(timeline.run()) {
            break;
        }
        at += Span::secs(1);
    }
}

fn is_ready(run: &Run) -> bool {
    let (plan, cluster) = (run.plan(), run.sim().world());
    let accounts = cluster.stored(Kind::ServiceAccount);
    let mut names = accounts
        .iter()
        .map(|account| (account.meta().namespace.as_str(), account.meta().name.as_str()));
    plan.cluster.control_planes == 0
        || cluster.stored(Kind::Node).len() >= plan.cluster.nodes.len()
            && names.any(|name| name == ("default", "default"))
}

/// Reports an error and returns `exit`.
pub(crate) fn report_failure(screen: &mut CliScreen, text: &str, exit: CliExit) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    exit
}
