//! `k8s/node_affinity`: required and preferred node affinity.

use std::sync::Arc;

use prova_api::label_selector_parser::Selector;
use prova_api::node_selector::{
    NodeSelectorError, RequiredNodeAffinity, sum_matching_term_weights, try_convert_requirement,
    validate_preferred_terms,
};
use prova_api::pod::{NodeAffinity as Affinity, PodSpec};
use prova_api::{Labels, Pod};
use prova_scheduler::framework::ScorePlugin;
use prova_scheduler::plugins::node_affinity::NodeAffinity;
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    match case.kind() {
        "match" => check_match(case),
        "selector_error" => check_selector_errors(case),
        "preferred_raw" => check_raw_preferred_score(case),
        "score" => check_affinity_scores(case),
        "requirements" => check_requirements(case),
        "requeue" => check_requeue(case),
        _ => case.unknown_kind(),
    }
}

fn pod(input: &Value) -> Result<Pod, String> {
    let required = fixtures::selector(input.get("required"))?;
    let preferred = fixtures::parse_preferred_terms(&input["preferred"])?;
    let spec = PodSpec {
        node_selector: fixtures::labels(&input["nodeSelector"]),
        affinity: Some(fixtures::affinity(required, preferred)),
        ..PodSpec::default()
    };
    Ok(fixtures::pod(1, Labels::default(), spec))
}

fn node_name_and_labels(input: &Value) -> (String, Labels) {
    let node = &input["node"];
    (text_or(node, "name", "").to_owned(), fixtures::labels(&node["labels"]))
}

fn check_match(case: &ConformanceCase) -> Result<(), String> {
    let (name, labels) = node_name_and_labels(case.input());
    let pod = pod(case.input())?;
    let required = RequiredNodeAffinity::of(&pod.spec).matches(&name, &labels);
    // Covers the scheduler's added affinity: a new node triggers a requeue only if it matches.
    let suits = build_affinity_plugin(case.input())?.node_change_helps(
        &pod,
        None,
        &fixtures::node(&name, labels),
    );
    check_eq("match", &Some(required && suits), &case.expect()["match"].as_bool())
}

fn check_errors(actual: &[NodeSelectorError], expected: &Value) -> Result<(), String> {
    let actual: Vec<(&str, &str)> = actual.iter().map(|e| (e.field.as_str(), e.kind)).collect();
    let expected: Vec<(&str, &str)> = fixtures::array_elements(expected)
        .map(|e| (text_or(e, "field", ""), text_or(e, "kind", "")))
        .collect();
    check_eq("errors", &actual, &expected)
}

fn check_selector_errors(case: &ConformanceCase) -> Result<(), String> {
    let input = case.input();
    let mut actual =
        validate_preferred_terms(&fixtures::parse_preferred_terms(&input["preferred"])?);
    if let Some(selector) = fixtures::selector(input.get("required"))? {
        actual.extend(selector.errors());
    }
    check_errors(&actual, &case.expect()["errors"])
}

fn check_raw_preferred_score(case: &ConformanceCase) -> Result<(), String> {
    let terms = fixtures::parse_preferred_terms(&case.input()["preferred"])?;
    if let Some(expected) = case.expect().get("errors") {
        return check_errors(&validate_preferred_terms(&terms), expected);
    }
    check_eq("errors", &validate_preferred_terms(&terms), &Vec::new())?;
    let (name, labels) = node_name_and_labels(case.input());
    let want = fixtures::parse_integer(&case.expect()["score"])?;
    check_eq("score", &sum_matching_term_weights(&terms, &name, &labels), &want)
}

fn build_affinity_plugin(input: &Value) -> Result<NodeAffinity, String> {
    let added = Affinity {
        required_during_scheduling_ignored_during_execution: fixtures::selector(
            input.get("added_required"),
        )?,
        preferred_during_scheduling_ignored_during_execution: fixtures::parse_preferred_terms(
            &input["added"],
        )?,
    };
    Ok(NodeAffinity { added: (added != Affinity::default()).then(|| Arc::new(added)) })
}

fn check_affinity_scores(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let plugin = build_affinity_plugin(input)?;
    let nodes = fixtures::object_entries(&input["nodes"]);
    let nodes =
        nodes.map(|(name, labels)| fixtures::node(name, fixtures::labels(labels))).collect();
    let mut snapshot = fixtures::snapshot(nodes, Vec::new());
    let ids = snapshot.order().to_vec();
    let pod = fixtures::pod_info(pod(input)?);
    let mut scores = vec![0; ids.len()];
    if let Some(state) = plugin.pre_score(&pod, &ids, &mut snapshot) {
        let score = |id| plugin.score(&state, snapshot.node(id), &snapshot);
        scores = ids.iter().copied().map(score).collect();
        plugin.normalize(&state, &mut scores);
    }
    fixtures::check_scores(&snapshot, &ids, &scores, &expect["scores"])
}

fn check_requirements(case: &ConformanceCase) -> Result<(), String> {
    let expect = case.expect();
    let read = |(i, item): (usize, &Value)| {
        let path = format!("root[{i}]");
        let requirement = fixtures::requirement((&item[0], &item[1], &item[2]), &path)?;
        try_convert_requirement(&requirement, &path)
    };
    let read: Result<Vec<_>, NodeSelectorError> =
        fixtures::array_elements(&case.input()["requirements"]).enumerate().map(read).collect();
    let mut actual = match (read, expect.get("error")) {
        (Err(error), Some(expected)) => {
            let expected = (text_or(expected, "field", ""), text_or(expected, "kind", ""));
            return check_eq("error", &(error.field.as_str(), error.kind), &expected);
        }
        (Err(error), None) => return Err(format!("{error:?}")),
        (Ok(_), Some(expected)) => return Err(format!("no error, expected {expected}")),
        (Ok(actual), None) => actual,
    };
    actual.sort_by(|a, b| a.key().cmp(b.key()));
    let expected = text_or(expect, "selector", "");
    if expected == "nothing" {
        // A term without requirements matches nothing.
        return check_eq("no requirement", &actual.len(), &0);
    }
    let expected: Selector = expected.parse().map_err(|e| format!("{e}"))?;
    check_eq("selector", &Selector::of(actual).to_string(), &expected.to_string())
}

fn check_requeue(case: &ConformanceCase) -> Result<(), String> {
    let input = case.input();
    let node = |field: &str| {
        let labels = input.get(field).filter(|labels| labels.is_object());
        labels.map(|labels| fixtures::node("node", fixtures::labels(labels)))
    };
    let new = node("new_labels").ok_or("a node event without its node")?;
    let old = node("old_labels");
    let helps = build_affinity_plugin(input)?.node_change_helps(&pod(input)?, old.as_ref(), &new);
    check_eq("hint", &if helps { "Queue" } else { "Skip" }, &text_or(case.expect(), "hint", ""))
}
