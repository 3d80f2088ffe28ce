//! The final figures of a run, from which both the verdict and `--json` are produced.

use serde_json::{Value, json};

use crate::api::{Kind, Pod};
use crate::kernel::{SimTime, Span};
use crate::lab::{Assumption, Cause, Outcome, Reason, Report, Run, Status};
use crate::observe::Observation;
use crate::observe::is_of_system;
use crate::scenario::expect::{Demand as _, Expectation};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::Verdict;

use crate::cli::exit_codes::Exit;
use crate::cli::expectations;
pub(in crate::cli) use crate::narration::failure_cause::{nearest_cause, sentence};
use crate::narration::{unfinished_drains, verdict as words};

use crate::cli::prepared_run::Prepared;

/// The version of the JSON.
const SCHEMA: &str = "prova.report/1";

/// The exit code of a verdict.
pub(in crate::cli) fn exit_of(verdict: &crate::lab::Verdict) -> Exit {
    if verdict.found_a_bug() {
        Exit::Bug
    } else if verdict.status == Status::Passed {
        Exit::Fine
    } else if verdict.status == Status::Inconclusive {
        Exit::Untold
    } else {
        Exit::Failed
    }
}

/// The assumptions of a verdict, for programs.
pub(in crate::cli) fn assumptions(verdict: &crate::lab::Verdict, lang: Lang) -> Vec<String> {
    verdict.assumptions.iter().map(|own| words::assumption(own, lang)).collect()
}

/// Pods at the end, those of the cluster itself (`of_system`) or all others: how many there are, and
/// how many are ready.
pub(in crate::cli) fn pods(seen: &Observation, of_system: bool) -> (usize, usize) {
    let own = seen.model.of::<Pod>().filter(|pod| is_of_system(pod) == of_system);
    own.fold((0, 0), |(there, ready), pod| (there + 1, ready + usize::from(pod.is_ready())))
}

/// How long etcd was without a leader until `now`, in all.
pub(in crate::cli) fn leaderless(seen: &Observation, now: SimTime) -> Span {
    seen.metrics.leaderless_until(now).map(|(_, span)| span).sum()
}

/// The properties of etcd that broke.
fn broken_properties(run: &Run, lang: Lang) -> Vec<Value> {
    let all = run.broken_properties().iter();
    all.map(|own| {
        json!({
            "property": own.property.name(),
            "at_ns": own.at.as_nanos(),
            "excuse": own.excuse,
            "text": words::broken_property(own, lang),
        })
    })
    .collect()
}

/// The whole report for programs.
pub(in crate::cli) fn to_json(staged: &Prepared, run: &Run, report: &Report, lang: Lang) -> Value {
    let plan = run.plan();
    let verdict = match exit_of(&report.verdict) {
        Exit::Fine => "passed",
        Exit::Bug => "broken",
        Exit::Untold => "untold",
        Exit::Failed
        | Exit::Usage
        | Exit::Invalid
        | Exit::Differs
        | Exit::Files
        | Exit::Kubectl(_) => "failed",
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
        "status": report.verdict.status.word(),
        "assumptions": assumptions(&report.verdict, lang),
        "digest": report.digest.to_string(),
        "events_delivered": report.delivered,
        "expectations": expectations(run, report, lang),
        "violations": violations,
        "properties": broken_properties(run, lang),
        "doubts": report.verdict.caveats().map(|doubt| json!({
            "object": doubt.object, "field": doubt.field, "could": words::caveat(doubt, lang),
        })).collect::<Vec<_>>(),
        "bookmarks": bookmarks,
        "drains": drains(report),
        "remarks": remarks(staged, run, report, lang),
        "again": staged.again(report.seed),
    });
    if let Some(seen) = run.seen() {
        let remarks = report.verdict.remarks.iter();
        let idle = remarks.filter(|own| matches!(own, Cause::Object(..) | Cause::Host(_)));
        value["idle"] = idle.map(|own| words::sentence(own, run, report, Lang::En)).collect();
        value["counts"] = counts(seen, run.now());
        value["requests"] = requests(seen);
        value["not_ready"] = not_ready(seen);
    }
    value
}

fn drains(report: &Report) -> Value {
    let causes = report.verdict.reasons.iter().map(|own| &own.cause);
    let drain = |cause: &Cause| {
        let Cause::Drain(one) = cause else { return None };
        let ended = matches!(one.why, unfinished_drains::Why::Failed(_));
        Some(json!({"node": one.node.as_str(), "ended": ended, "seen": one.text(Lang::En)}))
    };
    causes.chain(&report.verdict.remarks).filter_map(drain).collect()
}

fn remarks(staged: &Prepared, run: &Run, report: &Report, lang: Lang) -> Value {
    let halted = report.verdict.remarks.iter().filter(|own| matches!(own, Cause::ControlPlane(_)));
    let dns = report.verdict.assumptions.iter().filter(|own| **own == Assumption::DnsResolves);
    let all = staged.remarks.iter().cloned();
    let all = all.chain(halted.map(|own| words::sentence(own, run, report, lang)));
    all.chain(dns.map(|own| words::assumption(own, lang))).collect()
}

fn expectations(run: &Run, report: &Report, lang: Lang) -> Value {
    let one = |(number, (expectation, outcome)): (usize, (&Expectation, &Outcome))| {
        let mut value = json!({
            "kind": expectation.word(),
            "note": expectation.note(),
            "expected": expectations::sentence(expectation, lang),
            "held": !outcome.is_broken(),
            "open": report.verdict.expectation(number) == Status::Inconclusive,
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
    let written = run.plan().expect.iter().map(|own| &own.value).zip(&report.outcomes);
    let implicit = report.verdict.reasons.iter().filter_map(|own| implicit(own, run, report, lang));
    written.enumerate().map(one).chain(implicit).collect()
}

/// A reason as the broken expectation that nobody had to write.
fn implicit(reason: &Reason, run: &Run, report: &Report, lang: Lang) -> Option<Value> {
    let seen = || words::sentence(&reason.cause, run, report, Lang::En);
    let (kind, expected, seen) = if let Cause::Command(failure) = &reason.cause {
        ("accepted", Verdict::Accepted, words::failure(failure, run, Lang::En))
    } else if matches!(reason.cause, Cause::Drain(_)) {
        ("drained", Verdict::Drained, seen())
    } else if matches!(reason.cause, Cause::Object(..) | Cause::Host(_)) {
        ("up", Verdict::Up, seen())
    } else {
        return None;
    };
    let (expected, open) = (expected.text(lang), reason.status == Status::Inconclusive);
    Some(
        json!({"kind": kind, "note": "", "expected": expected, "held": false, "open": open, "seen": seen}),
    )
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
