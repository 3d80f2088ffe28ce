//! A timeline for clients: of the named files or of an empty cluster, and without an end.

use std::sync::Arc;

use clap::{Arg, ArgMatches};

use crate::api::Kind;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::lab::{Options, Run, Timeline};
use crate::scenario::Plan;
use crate::texts::cli::Talk;
use crate::texts::{Key as _, Lang};

use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::Shelf;
use crate::cli::output::console::Screen;
use crate::cli::prepared_run::Prepared;
use crate::cli::run_setup::{load_given, load_named};
use crate::cli::shared_options;

/// The name and the text of the scenario that stands in for no files.
const EMPTY: (&str, &str) =
    ("serve.ron", "(\n    title: \"prova serve\",\n    until: \"6s\",\n    cluster: (),\n)\n");
/// Serving starts a second after the plan's manifests are applied.
const START: SimTime = SimTime::from_secs(6);
/// A cluster that is not ready by then is served as it is.
const START_LATEST: SimTime = SimTime::from_secs(60);
/// A hundred years, which leaves the clock room for every timer.
const END: SimTime = SimTime::from_secs(100 * 365 * 24 * 3600);

/// The options that change the scenario. There is no end to set.
pub(in crate::cli) fn scenario_args(lang: Lang) -> impl Iterator<Item = Arg> {
    let overrides =
        shared_options::override_args(lang).into_iter().filter(|arg| arg.get_id() != "until");
    overrides.chain([shared_options::kustomize_arg(lang)])
}

/// Loads what the command line names, and gives its timeline at the beginning.
///
/// Errors: the exit code, after the reason was shown.
pub(in crate::cli) fn open(
    matches: &ArgMatches,
    screen: &mut Screen,
) -> Result<(Prepared, Timeline), Exit> {
    let (files, overrides) = (shared_options::files(matches), shared_options::overrides(matches));
    let prepared = if files.is_empty() {
        let (name, text) = (EMPTY.0.to_owned(), EMPTY.1.to_owned());
        let shelf = Shelf::sealed(OrderedMap::from([(name.clone(), text)]));
        load_named(vec![name], &overrides, shelf, false, screen)?
    } else {
        load_given(&files, &overrides, false, screen)?
    };
    let mut plan = Plan::clone(&prepared.plan);
    plan.until = plan.until.max(END);
    // Nobody judges this run, and an observer would keep every revision for as long as it serves.
    match Timeline::new(Arc::new(plan), Options { seed: None, observe: false }) {
        Ok(timeline) => Ok((prepared, timeline)),
        Err(why) => {
            let reason = Talk::CannotBuild.fill(screen.lang, &[("reason", why.to_string())]);
            Err(fail(screen, &reason, Exit::Invalid))
        }
    }
}

/// Plays until clients find a working cluster, but not into the scenario's later steps.
pub(in crate::cli) fn boot(timeline: &mut Timeline) {
    let steps = timeline.run().plan().steps.iter().map(|step| step.at);
    let latest = steps.filter(|at| *at > START).fold(START_LATEST, SimTime::min);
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
    let mut names =
        accounts.iter().map(|it| (it.meta().namespace.as_str(), it.meta().name.as_str()));
    plan.cluster.control_planes == 0
        || cluster.stored(Kind::Node).len() >= plan.cluster.nodes.len()
            && names.any(|name| name == ("default", "default"))
}

/// Reports an error and gives its exit code.
pub(in crate::cli) fn fail(screen: &mut Screen, text: &str, exit: Exit) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    exit
}
