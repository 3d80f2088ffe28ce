//! The end of a run, in numbers: what both the verdict and `--json` are made from.

use serde_json::{Value, json};

use crate::api::{Kind, Pod};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::lab::{Failure, Outcome, Report, Run, failed};
use crate::observe::Observation;
use crate::observe::is_of_system;
use crate::scenario::Plan;
use crate::scenario::doubt::{Doubt, Turn};
use crate::scenario::expect::{Demand as _, Expectation};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::Verdict;

use super::exit::Exit;
use super::stage::{Staged, again};
use super::{demands, end, verdict};
pub(super) use crate::tell::cause::{nearest_cause, sentence};
use crate::tell::drain::{self, Drain};

/// The version of the JSON.
const SCHEMA: &str = "prova.report/1";

/// The exit code of a finished run.
pub(super) fn exit_of(run: &Run, report: &Report) -> Exit {
    let plan = run.plan();
    let outcomes = || plan.expect.iter().map(|one| &one.value).zip(&report.outcomes);
    let is_open = |(one, outcome): (&Expectation, &Outcome)| plan.is_open(one, outcome.is_broken());
    let broken = outcomes().any(|pair| pair.1.is_broken() && !is_open(pair));
    if !report.violations.is_empty() {
        Exit::Bug
    } else if broken || failed(run).next().is_some() || is_held(run) || is_down(run, report) {
        Exit::Failed
    } else if plan.is_bare && doubts(run, report).next().is_some() || outcomes().any(is_open) {
        Exit::Untold
    } else {
        Exit::Fine
    }
}

/// Whether something holds a drain, where nobody wrote expectations. One that only lasts is no fault.
fn is_held(run: &Run) -> bool {
    let is_held = |one: &Drain| matches!(one.why, drain::Why::Held(_));
    run.plan().is_bare && drains(run).iter().any(is_held)
}

/// Drains that have not ended or have failed; of a run without expectations only those that wait, since
/// there a failure is among what was [`refused`].
pub(super) fn drains(run: &Run) -> Vec<Drain> {
    let mut all = run.seen().map(drain::drains).unwrap_or_default();
    all.retain(|one| !run.plan().is_bare || !matches!(one.why, drain::Why::Failed(_)));
    all
}

/// Whether something is down at the end that nothing could still bring up.
fn is_down(run: &Run, report: &Report) -> bool {
    end::all(run, report).iter().any(|one| !one.is_open(run.plan()))
}

/// What could turn the answer: all doubts about manifests that came alone, those of a scenario that
/// some expectation depends on, and what could still bring up an object that is down.
pub(super) fn doubts<'a>(run: &'a Run, report: &'a Report) -> impl Iterator<Item = &'a Doubt> {
    let plan: &Plan = run.plan();
    let outcomes = || plan.expect.iter().map(|one| &one.value).zip(&report.outcomes);
    let down = end::all(run, report);
    // What is down for certain no doubt about it can bring up.
    let is_certain = |(one, outcome): &(&Expectation, &Outcome)| {
        plan.is_bare && outcome.is_broken() && !plan.is_open(one, true)
    };
    let certain: Vec<&Expectation> = outcomes().filter(is_certain).map(|(one, _)| one).collect();
    let counts = move |doubt: &&Doubt| {
        if certain.iter().any(|one| doubt.turns(one, false)) {
            return false;
        }
        plan.is_bare && doubt.turn != Turn::Brings
            || outcomes().any(|(one, outcome)| doubt.turns(one, outcome.is_broken()))
            || down.iter().any(|one| one.is_turned_by(doubt))
    };
    // One that concerns several objects is told once.
    let mut told = OrderedSet::new();
    let all = plan.doubts.iter().filter(counts);
    all.filter(move |doubt| told.insert((&doubt.object, &doubt.field, doubt.turn)))
}

/// Why commands failed, in a run without expectations.
pub(super) fn refused(run: &Run, lang: Lang) -> impl Iterator<Item = String> {
    failed(run).filter_map(move |failure| match failure {
        Failure::Answer(why) => Some(why),
        Failure::Step(fact) => sentence(fact, run.seen()?, lang).map(|(_, text)| text),
    })
}

/// Pods at the end, those of the cluster itself (`of_system`) or all others: how many there are, and
/// how many are ready.
pub(super) fn pods(seen: &Observation, of_system: bool) -> (usize, usize) {
    let own = seen.model.of::<Pod>().filter(|pod| is_of_system(pod) == of_system);
    own.fold((0, 0), |(there, ready), pod| (there + 1, ready + usize::from(pod.is_ready())))
}

/// How long etcd was without a leader until `now`, in all.
pub(super) fn leaderless(seen: &Observation, now: SimTime) -> Span {
    seen.metrics.leaderless_until(now).map(|(_, span)| span).sum()
}

/// The whole report for programs.
pub(super) fn to_json(staged: &Staged, run: &Run, report: &Report, lang: Lang) -> Value {
    let plan = run.plan();
    let verdict = match exit_of(run, report) {
        Exit::Fine => "passed",
        Exit::Bug => "broken",
        Exit::Untold => "untold",
        Exit::Failed | Exit::Usage | Exit::Invalid | Exit::Differs | Exit::Files => "failed",
    };
    let violations: Vec<Value> = report
        .violations
        .iter()
        .map(|one| json!({"law": one.law, "at_ns": one.at.as_nanos(), "seen": one.seen}))
        .collect();
    let bookmarks: Vec<Value> = plan
        .bookmarks
        .iter()
        .enumerate()
        .map(|(number, mark)| {
            let at = report.bookmarks.get(&number).map(|at| at.as_nanos());
            json!({"name": mark.name.value, "note": mark.note, "at_ns": at})
        })
        .collect();
    let mut value = json!({
        "schema": SCHEMA,
        "title": plan.title,
        "files": staged.names,
        "seed": report.seed,
        "kubernetes": plan.cluster.kubernetes.to_string(),
        "nodes": plan.cluster.nodes.len(),
        "end_ns": report.end.as_nanos(),
        "verdict": verdict,
        "digest": report.digest.to_string(),
        "events_delivered": report.delivered,
        "expectations": expectations(plan, run, report, lang),
        "violations": violations,
        "doubts": doubts(run, report).map(|doubt| json!({
            "object": doubt.object, "field": doubt.field, "could": verdict::doubted(doubt, lang),
        })).collect::<Vec<_>>(),
        "bookmarks": bookmarks,
        "drains": drains(run).iter().map(|one| json!({
            "node": one.node.as_str(), "ended": matches!(one.why, drain::Why::Failed(_)),
            "seen": one.text(Lang::En),
        })).collect::<Vec<_>>(),
        "remarks": staged.remarks.iter().map(String::as_str).chain(end::assumed(run, lang)).collect::<Vec<_>>(),
        "again": again(&staged.names, &staged.overrides, report.seed),
    });
    if let Some(seen) = run.seen() {
        let idle = end::idle(run, report);
        value["idle"] = idle.iter().map(|one| one.text(&seen.model, Lang::En)).collect();
        value["counts"] = counts(seen, run.now());
        value["requests"] = requests(seen);
        value["not_ready"] = not_ready(seen);
    }
    value
}

fn expectations(plan: &crate::scenario::Plan, run: &Run, report: &Report, lang: Lang) -> Value {
    let one = |(expectation, outcome): (&Expectation, &Outcome)| {
        let mut value = json!({
            "kind": expectation.word(),
            "note": expectation.note(),
            "expected": demands::sentence(expectation, lang),
            "held": !outcome.is_broken(),
            "open": plan.is_open(expectation, outcome.is_broken()),
        });
        match outcome {
            Outcome::Held(at) => value["at_ns"] = json!(at.map(|at| at.as_nanos())),
            Outcome::Broken(finding) => {
                value["at_ns"] = json!(finding.at.as_nanos());
                value["seen"] = json!(finding.seen);
                let cause = run.seen().and_then(|seen| {
                    let id =
                        nearest_cause(expectation, (finding.at, finding.about.as_ref()), seen)?;
                    let (at, text) = sentence(id, seen, lang)?;
                    Some(json!({"fact": id.0, "at_ns": at.as_nanos(), "text": text}))
                });
                value["cause"] = json!(cause);
            }
        }
        value
    };
    plan.expect
        .iter()
        .map(|expectation| &expectation.value)
        .zip(&report.outcomes)
        .map(one)
        .chain(refused(run, Lang::En).map(|why| {
            let expected = Verdict::Accepted.text(lang);
            json!({"kind": "accepted", "note": "", "expected": expected, "held": false, "seen": why})
        }))
        .chain(drains(run).into_iter().filter(|_| plan.is_bare).map(|one| {
            let (expected, seen) = (Verdict::Drained.text(lang), one.text(Lang::En));
            json!({"kind": "drained", "note": "", "expected": expected, "held": false, "seen": seen})
        }))
        .chain(run.seen().into_iter().flat_map(|seen| {
            end::all(run, report).into_iter().map(|one| {
                let (expected, open) = (Verdict::Up.text(lang), one.is_open(plan));
                let seen = one.text(&seen.model, Lang::En);
                json!({"kind": "up", "note": "", "expected": expected, "held": false, "open": open, "seen": seen})
            })
        }))
        .collect()
}

fn counts(seen: &Observation, end: SimTime) -> Value {
    let (now, ready) = pods(seen, false);
    let (system, system_ready) = pods(seen, true);
    let of = |counts: &crate::kernel::OrderedMap<Kind, u64>| {
        counts.get(&Kind::Pod).copied().unwrap_or(0)
    };
    let events: u64 = seen.metrics.events.values().sum();
    json!({
        "pods": now, "pods_ready": ready,
        "system_pods": system, "system_pods_ready": system_ready,
        "pods_created": of(&seen.metrics.created), "pods_deleted": of(&seen.metrics.deleted),
        "kubernetes_events": events, "revisions": seen.model.writes(),
        "elections": seen.metrics.elections, "leaderless_ns": leaderless(seen, end).as_nanos(),
        "facts": seen.facts.len(),
    })
}

fn requests(seen: &Observation) -> Value {
    let (served, lost) = seen.metrics.all_requests();
    let services: Vec<Value> = seen
        .metrics
        .requests
        .iter()
        .map(|(service, counts)| {
            let p99 = counts.latency.percentile(99).map(Span::as_nanos);
            json!({
                "service": service.to_string(), "served": counts.served, "lost": counts.lost(),
                "availability": counts.availability() as f64 / 100_000.0, "p99_ns": p99,
            })
        })
        .collect();
    json!({"served": served, "lost": lost, "services": services})
}

fn not_ready(seen: &Observation) -> Value {
    let unready = seen.model.of::<Pod>().filter(|pod| !pod.is_well() && !pod.is_terminal());
    unready.map(|pod| json!({"pod": pod.metadata.key().to_string(), "phase": format!("{:?}", pod.status.phase)})).collect()
}
