//! The report of `prova ask` as JSON.

use serde_json::{Value, json};

use crate::ask::{AnswerAssumption, DrainBlocker, RemedyResult, SuggestedChange, WorkloadResult};
use crate::kernel::Span;

use super::report::{AnswerEntry, AskReport};
use super::summary::{SummaryRow, WorkloadSummary};

pub(super) fn report_json(report: &AskReport) -> Value {
    let broken =
        report.already_broken.iter().map(|(object, text)| json!({"object": object, "text": text}));
    let skipped = report
        .skipped
        .iter()
        .map(|(question, reason)| json!({"question": question, "reason": reason}));
    json!({
        "schema": "prova.ask/1",
        "status": report.status().word(),
        "dump": {"name": report.dump, "nodes": report.nodes, "pods": report.pods},
        "summary": WorkloadSummary::new(report).rows.iter().map(summary_row_json).collect::<Value>(),
        "already_broken": broken.collect::<Value>(),
        "answers": report.entries.iter().map(answer_json).collect::<Value>(),
        "skipped": skipped.collect::<Value>(),
        "remarks": report.remarks.iter().map(|remark| remark.text.as_str()).collect::<Value>(),
    })
}

fn summary_row_json(row: &SummaryRow) -> Value {
    let findings = row.findings.iter().map(|(question, finding)| {
        json!({"question": question, "status": finding.status.word(), "text": finding.text})
    });
    json!({"object": row.object, "status": row.status().word(), "findings": findings.collect::<Value>()})
}

fn change_json(change: &SuggestedChange) -> Value {
    json!({"kind": change.kind, "text": change.text, "object": change.object, "command": change.command})
}

fn ceil_seconds(span: Span) -> u64 {
    span.as_millis().div_ceil(1_000)
}

fn answer_json(AnswerEntry { answer, saved, affects_exit_code }: &AnswerEntry) -> Value {
    let outcome = &answer.outcome;
    let first = outcome.first_failure.as_ref().map(|failure| {
        json!({
            "after_seconds": failure.after.as_secs(),
            "scenario_seconds": failure.at.as_secs(),
            "object": failure.object,
            "text": failure.text,
            "cause": failure.cause,
        })
    });
    let measure = outcome.measure.zip(answer.range).map(|((metric, value), (min, max))| {
        json!({"name": metric.as_str(), "value": value, "least": min, "most": max})
    });
    let assumption = |AnswerAssumption { text, flag, is_relevant }: &AnswerAssumption| json!({"text": text, "flag": flag, "relevant": is_relevant});
    let blocker = |blocker: &DrainBlocker| {
        json!({
            "kind": blocker.kind,
            "object": blocker.object,
            "workload": blocker.workload,
            "nodes": blocker.nodes,
            "status": outcome.status_of(&blocker.object).word(),
            "cause": blocker.cause,
        })
    };
    json!({
        "question": answer.args.first(),
        "arguments": answer.args.get(1..),
        "title": answer.title,
        "status": outcome.status.word(),
        "summary": outcome.summary,
        "affects_exit_code": affects_exit_code,
        "first_break": first,
        "blockers": outcome.blockers.iter().map(blocker).collect::<Value>(),
        "not_simulated": outcome.caveats,
        "change": remedy_json(&answer.remedy, saved.with_change.as_deref()),
        "advice": answer.advice,
        "workloads": outcome.rows.iter().map(workload_json).collect::<Value>(),
        "notes": outcome.notes,
        "seeds": answer.seeds,
        "failing_seeds": answer.failing_seeds,
        "measure": measure,
        "assumptions": answer.assumptions.iter().map(assumption).collect::<Value>(),
        "scenario": saved.scenario,
    })
}

fn workload_json(row: &WorkloadResult) -> Value {
    json!({
        "object": row.object,
        "state": row.state.as_str(),
        "ready": row.ready,
        "wanted": row.desired,
        "down_seconds": row.down_for.map(ceil_seconds),
        "text": row.text,
    })
}

fn remedy_json(remedy: &RemedyResult, scenario: Option<&str>) -> Value {
    match remedy {
        RemedyResult::NotNeeded => Value::Null,
        RemedyResult::NotTried => json!({"state": "not-tried", "trials": 0}),
        RemedyResult::NoneFound { trials } => json!({"state": "none-found", "trials": trials}),
        RemedyResult::Partial { changes, trials, cured } => json!({
            "state": "partial",
            "trials": trials,
            "changes": changes.iter().map(change_json).collect::<Value>(),
            "cured": cured,
        }),
        RemedyResult::Confirmed { changes, trials, outcome, with_fewer_nodes } => json!({
            "state": "confirmed",
            "trials": trials,
            "changes": changes.iter().map(change_json).collect::<Value>(),
            "summary": outcome.summary,
            "with_fewer_nodes": with_fewer_nodes,
            "scenario": scenario,
        }),
    }
}
