//! The report of `prova ask` as JSON.

use serde_json::{Value, json};

use crate::ask::{Assumed, Help, Row};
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
    let first = outcome.first.as_ref().map(|own| {
        json!({
            "after_seconds": own.after.as_secs(),
            "scenario_seconds": own.at.as_secs(),
            "object": own.object,
            "text": own.text,
            "cause": own.cause,
        })
    });
    let measure = outcome.measure.zip(answer.range).map(|((what, value), (least, most))| {
        json!({"name": what.word(), "value": value, "least": least, "most": most})
    });
    let assumption = |own: &Assumed| json!({"text": own.text, "flag": own.flag});
    json!({
        "question": answer.words.first(),
        "arguments": answer.words.get(1..),
        "title": answer.title,
        "status": outcome.status.word(),
        "summary": outcome.summary,
        "first_break": first,
        "not_simulated": outcome.caveats,
        "change": change(&answer.help, kept.with_change.as_deref()),
        "workloads": outcome.rows.iter().map(workload).collect::<Value>(),
        "notes": outcome.notes,
        "seeds": answer.seeds,
        "failing_seeds": answer.failing_seeds,
        "measure": measure,
        "assumptions": answer.assumptions.iter().map(assumption).collect::<Value>(),
        "scenario": kept.scenario,
    })
}

fn workload(row: &Row) -> Value {
    json!({
        "object": row.object,
        "state": row.state.word(),
        "ready": row.ready,
        "wanted": row.wanted,
        "down_seconds": row.down_for.map(seconds),
        "text": row.text,
    })
}

fn change(help: &Help, scenario: Option<&str>) -> Value {
    match help {
        Help::NotNeeded => Value::Null,
        Help::NotTried => json!({"state": "not-tried", "trials": 0}),
        Help::NoneFound { trials } => json!({"state": "none-found", "trials": trials}),
        Help::Confirmed { changes, trials, outcome, with_less } => json!({
            "state": "confirmed",
            "trials": trials,
            "changes": changes.iter().map(|(kind, text)| json!({"kind": kind, "text": text})).collect::<Value>(),
            "summary": outcome.summary,
            "with_fewer_nodes": with_less,
            "scenario": scenario,
        }),
    }
}
