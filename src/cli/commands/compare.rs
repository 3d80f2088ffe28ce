//! `prova compare`: runs two scenarios and compares their costs in one table.

use std::sync::Arc;

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::kernel::{OrderedSet, Span};
use crate::lab::{OperatingCost, Run, Verdict};
use crate::narration::verdict as words;
use crate::scenario::Overrides;
use crate::scenario::Plan;
use crate::scenario::plan::PlannedStep;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::{Help, Talk};
use crate::texts::verdict::{Compares, Results};

use super::Verb;
use crate::cli::clap_command_tree::{flag, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::number_format;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::output::progress::Progress;
use crate::cli::prepared_run::Prepared;
use crate::cli::reports::run_summary;
use crate::cli::run_playback_loop::play;
use crate::cli::run_setup::{begin, load_given};
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "compare", alias: "karsilastir", define, run };

/// The arguments of `compare`.
struct CompareArgs {
    /// Exactly two.
    files: Vec<String>,
    overrides: Overrides,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Help::Compare, "DOSYA DOSYA")
        .arg(positional(lang, "files", "DOSYA", Help::Files).num_args(2).required(true))
        .args(shared_options::override_args(lang))
        .arg(flag(lang, "json", None, Help::Json))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let args = CompareArgs {
        files: shared_options::texts(matches, "files"),
        overrides: shared_options::overrides(matches),
        json: matches.get_flag("json"),
    };
    compare(&args, screen)
}

/// A scenario that has been played to its end.
struct Side {
    staged: Prepared,
    kept: OperatingCost,
    verdict: Arc<Verdict>,
    /// Why it did not pass.
    reason: Option<String>,
}

/// Plays both and shows what each took.
fn compare(wishes: &CompareArgs, screen: &mut Screen) -> Exit {
    let mut sides = Vec::new();
    for file in &wishes.files {
        match side(file, wishes, screen) {
            Ok(side) => sides.push(side),
            Err(exit) => return exit,
        }
    }
    let [one, two] = sides.as_slice() else { return Exit::Usage };
    let differing = differing(&one.staged.plan, &two.staged.plan);
    if wishes.json {
        screen.line(&to_json(&sides, &differing, screen.lang).to_string());
    } else {
        table((one, two), screen);
        let by_hand = [one, two].map(|side| side.staged.plan.by_hand.is_some());
        told(&differing, by_hand[0] != by_hand[1], screen);
        reasons(&sides, screen);
    }
    let sides = [&one.verdict, &two.verdict].into_iter();
    let worse = sides.max_by_key(|verdict| (verdict.found_a_bug(), verdict.status));
    worse.map_or(Exit::Fine, |verdict| run_summary::exit_of(verdict))
}

fn side(file: &String, wishes: &CompareArgs, screen: &mut Screen) -> Result<Side, Exit> {
    let given = std::slice::from_ref(file);
    let staged = load_given(given, &wishes.overrides, wishes.json, screen)?;
    let mut run: Run = begin(&staged, screen)?;
    play(&mut run, None, &mut [], &Progress::begin(Talk::Playing, screen));
    let end = run.report();
    let seen = run.seen().expect("a run that is begun here is observed");
    let kept = OperatingCost::of(seen, run.now());
    let reason = words::main_reason(&run, &end, screen.lang);
    Ok(Side { staged, kept, verdict: end.verdict, reason })
}

/// What should be the same and is not: then the table compares more than two ways of running a shop.
fn differing(one: &Plan, two: &Plan) -> Vec<Compares> {
    // Commands are what differs; what strikes the machines must not.
    let strikes = |plan: &Plan| {
        let steps = plan.steps.iter().filter(|step| step.strikes());
        steps.map(|step: &PlannedStep| (step.at, step.action.value.clone())).collect::<Vec<_>>()
    };
    let same = [
        (Compares::Machines, one.cluster.nodes == two.cluster.nodes),
        (Compares::Images, one.cluster.images == two.cluster.images),
        (Compares::Traffic, one.traffic == two.traffic),
        (Compares::Faults, strikes(one) == strikes(two)),
        (Compares::Length, one.until == two.until),
        (Compares::Seed, one.seed == two.seed),
    ];
    same.into_iter().filter(|(_, same)| !same).map(|(what, _)| what).collect()
}

fn table((one, two): (&Side, &Side), screen: &mut Screen) {
    let lang = screen.lang;
    let number = |of: fn(&OperatingCost) -> u64| {
        [one, two].map(|side| number_format::count(lang, of(&side.kept)))
    };
    let mut rows = vec![
        (Compares::Downtime, [one, two].map(|side| long(lang, side.kept.downtime))),
        (Compares::Lost, number(|kept| kept.lost)),
        (Compares::Actions, number(|kept| kept.actions)),
        (Compares::Served, number(|kept| kept.served)),
        (Compares::SetUp, number(|kept| kept.set_up)),
        (Compares::Databases, number(|kept| kept.databases)),
        (Compares::Missing, number(|kept| kept.served.saturating_sub(kept.most))),
        (Compares::Nodes, [one, two].map(|side| machines(lang, &side.staged.plan))),
    ];
    if one.kept.databases.max(two.kept.databases) == 0 {
        rows.retain(|(key, _)| !matches!(key, Compares::Databases | Compares::Missing));
    }
    let titles = [one, two].map(|side| side.staged.plan.title.clone());
    let statuses = [one, two].map(|side| words::status(side.verdict.status, lang).to_owned());
    let width = |text: &str| text.chars().count();
    let first = rows.iter().map(|(key, _)| width(key.text(lang))).max().unwrap_or_default();
    let widths = [0, 1].map(|side| {
        let cells = rows.iter().map(|(_, cells)| width(&cells[side]));
        cells.chain([width(&titles[side]), width(&statuses[side])]).max().unwrap_or_default()
    });
    let line = |head: &str, cells: &[String; 2]| {
        format!("{head:<first$}  {:>2$}  {:>3$}", cells[0], cells[1], widths[0], widths[1])
    };
    screen.line(&screen.painted(&line("", &titles), Paint::Bold));
    for (place, (key, cells)) in rows.iter().enumerate() {
        let paint = if place < 3 { Paint::Plain } else { Paint::Dim };
        screen.line(&screen.painted(&line(key.text(lang), cells), paint));
    }
    screen.line(&line(Results::Verdict.text(lang), &statuses));
}

/// Why a side did not pass, and what the verdicts assume.
fn reasons(sides: &[Side], screen: &mut Screen) {
    for side in sides {
        if let Some(reason) = &side.reason {
            screen.wrapped("", &format!("{}: {reason}", side.staged.plan.title), Paint::Plain, 2);
        }
    }
    let lang = screen.lang;
    let assumed = sides.iter().flat_map(|side| run_summary::assumptions(&side.verdict, lang));
    for assumption in &assumed.collect::<OrderedSet<String>>() {
        screen.wrapped("", assumption, Paint::Dim, 2);
    }
}

/// Says whether the conditions are the same; `is_managed_differently` if only one side has Kubernetes.
fn told(differing: &[Compares], is_managed_differently: bool, screen: &mut Screen) {
    let lang = screen.lang;
    screen.line("");
    if differing.is_empty() {
        let same = if is_managed_differently {
            Compares::Same.pair()
        } else {
            Results::SameConditions.pair()
        };
        screen.wrapped("", same.template(lang), Paint::Dim, 0);
        return;
    }
    let what: Vec<&str> = differing.iter().map(|key| key.text(lang)).collect();
    let text = Compares::Differs.fill(lang, &[("what", what.join(", "))]);
    screen.wrapped("", &text, Paint::Bad, 0);
}

/// The machines that work, and those that only command.
fn machines(lang: Lang, plan: &Plan) -> String {
    let nodes = number_format::count(lang, plan.cluster.nodes.len() as u64);
    match plan.cluster.control_planes {
        0 => nodes,
        planes => format!("{nodes} + {planes}"),
    }
}

/// Hours, minutes and seconds.
fn long(lang: Lang, span: Span) -> String {
    let secs = span.as_secs();
    let (hours, minutes, seconds) = (secs / 3_600, secs / 60 % 60, secs % 60);
    let args = [("h", hours.to_string()), ("min", minutes.to_string()), ("s", seconds.to_string())];
    let key = match (hours, minutes) {
        (0, 0) => Compares::Seconds,
        (0, _) => Compares::Minutes,
        _ => Compares::Hours,
    };
    key.fill(lang, &args)
}

fn to_json(sides: &[Side], differing: &[Compares], lang: Lang) -> Value {
    let one = |side: &Side| {
        let OperatingCost { downtime, lost, served, actions, set_up, databases, most } = side.kept;
        json!({
            "files": side.staged.names, "title": side.staged.plan.title,
            "downtime_ms": downtime.as_millis(), "requests_lost": lost, "requests_served": served,
            "human_actions": actions, "set_up_actions": set_up,
            "databases": databases, "orders_in_largest_database": most,
            "nodes": side.staged.plan.cluster.nodes.len(),
            "control_planes": side.staged.plan.cluster.control_planes,
            "status": side.verdict.status.word(), "reason": side.reason,
            "assumptions": run_summary::assumptions(&side.verdict, lang),
        })
    };
    let runs: Vec<Value> = sides.iter().map(one).collect();
    let differing: Vec<&str> = differing.iter().map(|key| key.text(Lang::En)).collect();
    json!({"schema": "prova.compare/1", "runs": runs, "differing": differing})
}
