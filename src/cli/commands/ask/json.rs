//! The report of `prova ask` as JSON.

use serde_json::{Value, json};

use crate::ask::{AnswerAssumption, RemedyResult, WorkloadResult};
use crate::kernel::Span;

use super::report::{Entry, Report};

pub(super) fn of(report: &Report) -> Value {
    let broken =
        report.already_broken.iter().map(|(object, text)| json!({"object": object, "text": text}));
    let skipped =
        report.skipped.iter().map(|(question, why)| json!({"question": question, "reason": why}));
    json!({
        "schema": "prova.ask/1",
        "status": report.status().word(),
        "dump": {"name": report.dump, "nodes": report.nodes, "pods": report.pods},
        "already_broken": broken.collect::<Value>(),
        "answers": report.entries.iter().map(answer).collect::<Value>(),
        "skipped": skipped.collect::<Value>(),
        "remarks": report.remarks.iter().map(|own| own.text.as_str()).collect::<Value>(),
    })
}

fn seconds(span: Span) -> u64 {
    span.as_millis().div_ceil(1_000)
}

fn answer(Entry { answer, kept, .. }: &Entry) -> Value {
    let outcome = &answer.outcome;
    let first = outcome.first_failure.as_ref().map(|own| {
        json!({
            "after_seconds": own.after.as_secs(),
            "scenario_seconds": own.at.as_secs(),
            "object": own.object,
            "text": own.text,
            "cause": own.cause,
        })
    });
    let measure = outcome.measure.zip(answer.range).map(|((what, value), (least, most))| {
        json!({"name": what.as_str(), "value": value, "least": least, "most": most})
    });
    let assumption = |own: &AnswerAssumption| json!({"text": own.text, "flag": own.flag});
    json!({
        "question": answer.args.first(),
        "arguments": answer.args.get(1..),
        "title": answer.title,
        "status": outcome.status.word(),
        "summary": outcome.summary,
        "first_break": first,
        "not_simulated": outcome.caveats,
        "change": change(&answer.remedy, kept.with_change.as_deref()),
        "workloads": outcome.rows.iter().map(workload).collect::<Value>(),
        "notes": outcome.notes,
        "seeds": answer.seeds,
        "failing_seeds": answer.failing_seeds,
        "measure": measure,
        "assumptions": answer.assumptions.iter().map(assumption).collect::<Value>(),
        "scenario": kept.scenario,
    })
}

fn workload(row: &WorkloadResult) -> Value {
    json!({
        "object": row.object,
        "state": row.state.as_str(),
        "ready": row.ready,
        "wanted": row.desired,
        "down_seconds": row.down_for.map(seconds),
        "text": row.text,
    })
}

fn change(help: &RemedyResult, scenario: Option<&str>) -> Value {
    match help {
        RemedyResult::NotNeeded => Value::Null,
        RemedyResult::NotTried => json!({"state": "not-tried", "trials": 0}),
        RemedyResult::NoneFound { trials } => json!({"state": "none-found", "trials": trials}),
        RemedyResult::Confirmed { changes, trials, outcome, with_fewer_nodes: with_less } => {
            json!({
                "state": "confirmed",
                "trials": trials,
                "changes": changes.iter().map(|(kind, text)| json!({"kind": kind, "text": text})).collect::<Value>(),
                "summary": outcome.summary,
                "with_fewer_nodes": with_less,
                "scenario": scenario,
            })
        }
    }
}
