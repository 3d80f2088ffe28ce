//! The JSON form of an explanation, for `prova explain --json`.

use serde_json::{Value, json};

use crate::kernel::SimTime;
use crate::narration::explanation::{EarlierProblem, Explanation, Finding, Phase, Wait, flatten};
use crate::narration::fact_sentence::object_name;
use crate::runner::Run;
use crate::ui_texts::Lang;

use crate::cli::commands::explain_answer::Answer;
use crate::cli::reports::run_summary::causes_json;

/// Converts the name of an enum variant to kebab case: `NodeGracePeriod` becomes `node-grace-period`.
fn kebab_case(variant: impl std::fmt::Debug) -> String {
    let name = format!("{variant:?}");
    let words = name
        .chars()
        .flat_map(|ch| ch.is_uppercase().then_some('-').into_iter().chain(ch.to_lowercase()));
    words.skip(1).collect()
}

fn non_empty(text: &str) -> Option<&str> {
    Some(text).filter(|text| !text.is_empty())
}

fn wait_to_json(wait: &Wait) -> Value {
    json!({
        "kind": kebab_case(wait.kind), "open": wait.is_open, "since_ns": wait.since.as_nanos(),
        "until_ns": wait.until.map(SimTime::as_nanos), "setting": wait.setting, "field": non_empty(wait.field),
        "value": non_empty(&wait.value), "set": wait.assignment(), "ended_by": wait.ended_by.map(|fact| fact.0),
        "text": wait.sentence(Lang::En),
    })
}

fn findings_to_json(findings: &[Finding]) -> Value {
    let entry = |(depth, finding): (usize, &Finding)| {
        json!({
            "level": kebab_case(finding.level), "depth": depth, "text": finding.text, "field": non_empty(finding.field),
            "object": finding.object.as_ref().map(|(kind, key)| object_name(*kind, key)),
        })
    };
    flatten(findings).into_iter().map(entry).collect()
}

/// Adds the causal chain, diagnosis, remarks and waits to a JSON document. The explanation must be in
/// English.
pub(super) fn with_explanation(mut document: Value, explanation: &Explanation) -> Value {
    let chain = explanation.chain.iter().map(|link| {
        json!({
            "fact": link.fact.0, "depth": link.depth, "at_ns": link.at.as_nanos(), "text": link.text,
            "relation": kebab_case(link.relation),
        })
    });
    document["because"] = chain.collect();
    document["diagnosis"] = findings_to_json(&explanation.diagnosis);
    document["remarks"] = findings_to_json(&explanation.remarks);
    document["waits"] = explanation.waits().into_iter().map(wait_to_json).collect();
    document
}

fn phase_to_json(phase: &Phase) -> Value {
    let mut entry = json!({"since_ns": phase.since.as_nanos(), "until_ns": phase.until.as_nanos(), "text": phase.text});
    if let Some(lost) = phase.lost {
        entry["lost"] = lost.into();
    }
    entry
}

/// Adds the problems of the subject's history, and the explanation of the worst phase.
pub(super) fn with_past(mut document: Value, answer: &Answer<'_>, run: &Run) -> Value {
    let past = &answer.past;
    let entry = |problem: &EarlierProblem| {
        let causes = answer.replayed.as_ref().map(|result| {
            let searched = problem.problem.iter().filter(|one| result.causes.has_searched(one));
            causes_json(&result.causes, &searched.cloned().collect::<Vec<_>>(), run, Lang::En)
        });
        json!({
            "since_ns": problem.since.as_nanos(), "until_ns": problem.until.as_nanos(), "text": problem.text,
            "phases": problem.phases.iter().map(phase_to_json).collect::<Value>(),
            "causes": causes.unwrap_or_else(|| json!([])),
        })
    };
    document["earlier"] = past.problems.iter().map(entry).collect();
    document["ongoing"] = past.ongoing.iter().map(entry).collect();
    let worst = past.worst.as_ref().map(|worst| {
        let step = past
            .last_step
            .as_ref()
            .map(|step| json!({"at_ns": step.at.as_nanos(), "text": step.text}));
        with_explanation(
            json!({"at_ns": worst.at.as_nanos(), "failed_run": past.is_failure, "last_step": step}),
            worst,
        )
    });
    document["worst"] = worst.into();
    document
}
