//! `k8s/interpod_affinity`: required and preferred pod affinity and anti-affinity.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_api::pod::{Affinity, PodSpec};
use prova_api::pod_affinity::{PodAffinity, PodAffinityTerm, WeightedPodAffinityTerm};
use prova_api::{LabelRequirement, LabelSelector, Pod};
use prova_scheduler::cluster_snapshot::Snapshot;
use prova_scheduler::fit_error::FilterRejection;
use prova_scheduler::framework::{FilterPlugin, PreFiltered, ScorePlugin};
use prova_scheduler::plugins::inter_pod_affinity::InterPodAffinity;
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let mut snapshot = build_snapshot(input)?;
    let pod = fixtures::pod_info(pod(1000, &input["pod"])?);
    let mut plugin = InterPodAffinity::default();
    if let Some(weight) = input.get("hardPodAffinityWeight") {
        plugin.hard_pod_affinity_weight = fixtures::parse_integer(weight)?;
    }
    let filtered = plugin.pre_filter(&pod, &mut snapshot);
    match case.kind() {
        "filter" => check_filter(expect, &snapshot, &filtered, |state, node| {
            plugin.filter(state, &pod, snapshot.node(node))
        }),
        "score" => {
            let ids = snapshot.order().to_vec();
            let state = plugin.pre_score(&pod, &ids, &mut snapshot);
            match text_or(expect, "status", "Success") {
                "Skip" => return check_eq("left out", &state.is_none(), &true),
                // A pod with invalid terms is rejected in PreFilter.
                "Error" => {
                    let refused = matches!(filtered, PreFiltered::Rejected(_));
                    return check_eq("refused", &refused, &true);
                }
                _ => {}
            }
            let mut scores = vec![0; ids.len()];
            if let Some(state) = state {
                let score = |id| plugin.score(&state, snapshot.node(id), &snapshot);
                scores = ids.iter().copied().map(score).collect();
                plugin.normalize(&state, &mut scores);
            }
            fixtures::check_scores(&snapshot, &ids, &scores, &expect["scores"])
        }
        _ => case.unknown_kind(),
    }
}

fn check_filter<S>(
    expect: &Value,
    snapshot: &Snapshot,
    filtered: &PreFiltered<S>,
    run_filter: impl Fn(&S, prova_scheduler::node_info::NodeId) -> Result<(), FilterRejection>,
) -> Result<(), String> {
    let state = match filtered {
        PreFiltered::Skip => None,
        PreFiltered::Ready(state) | PreFiltered::Only(state, _) => Some(state),
        PreFiltered::Rejected(rejection) => {
            return check_eq("status", &rejection.code(), &text_or(expect, "status", "Success"));
        }
    };
    let mut got = BTreeMap::new();
    for node in snapshot.present() {
        let verdict = state.map_or(Ok(()), |state| run_filter(state, node.id));
        let word = match verdict {
            Ok(()) => "ok",
            Err(rejection) => rejection_label(&rejection)?,
        };
        got.insert(node.name.to_string(), word);
    }
    let nodes = fixtures::object_entries(&expect["nodes"]);
    let want = nodes.map(|(name, word)| (name.clone(), word.as_str().unwrap_or(""))).collect();
    check_eq("nodes", &got, &want)
}

/// Returns the case's label for a rejection, and checks its status code.
fn rejection_label(rejection: &FilterRejection) -> Result<&'static str, String> {
    let texts = rejection.reason.texts().join(", ");
    let (word, code) = match texts.as_str() {
        "node(s) didn't match pod affinity rules" => ("affinity", "UnschedulableAndUnresolvable"),
        "node(s) didn't match pod anti-affinity rules" => ("anti", "Unschedulable"),
        "node(s) didn't satisfy existing pods anti-affinity rules" => {
            ("existing_anti", "Unschedulable")
        }
        other => return Err(format!("an unknown reason: {other}")),
    };
    check_eq("code", &rejection.code(), &code)?;
    Ok(word)
}

fn build_snapshot(input: &Value) -> Result<Snapshot, String> {
    let nodes = fixtures::object_entries(&input["nodes"]);
    let nodes =
        nodes.map(|(name, labels)| fixtures::node(name, fixtures::labels(labels))).collect();
    let mut pods = Vec::new();
    for (number, existing) in (0..).zip(fixtures::array_elements(&input["existing"])) {
        let mut pod = pod(number, &existing[1])?;
        pod.spec.node_name = fixtures::string_or_empty(&existing[0]);
        pods.push(pod);
    }
    let mut snapshot = fixtures::snapshot(nodes, pods);
    for (name, labels) in fixtures::object_entries(&input["namespaces"]) {
        snapshot.set_namespace(&name.as_str().into(), Some(&fixtures::labels(labels)));
    }
    Ok(snapshot)
}

fn pod(number: u64, value: &Value) -> Result<Pod, String> {
    let rule = |required: &str, preferred: &str| -> Result<Option<PodAffinity>, String> {
        let required: Result<Vec<_>, String> =
            fixtures::array_elements(&value[required]).map(parse_affinity_term).collect();
        let weighed = |item: &Value| -> Result<WeightedPodAffinityTerm, String> {
            let weight =
                i32::try_from(fixtures::parse_integer(&item[0])?).map_err(|e| e.to_string())?;
            Ok(WeightedPodAffinityTerm {
                weight,
                pod_affinity_term: parse_affinity_term(&item[1])?,
            })
        };
        let preferred: Result<Vec<_>, String> =
            fixtures::array_elements(&value[preferred]).map(weighed).collect();
        let rule = PodAffinity {
            required_during_scheduling_ignored_during_execution: required?,
            preferred_during_scheduling_ignored_during_execution: preferred?,
        };
        Ok((rule != PodAffinity::default()).then_some(rule))
    };
    let affinity = Affinity {
        node_affinity: None,
        pod_affinity: rule("affinity", "preferAffinity")?,
        pod_anti_affinity: rule("antiAffinity", "preferAntiAffinity")?,
    };
    let affinity = (affinity != Affinity::default()).then(|| Arc::new(affinity));
    let spec = PodSpec { affinity, ..PodSpec::default() };
    let mut pod = fixtures::pod(number, fixtures::labels(&value["labels"]), spec);
    pod.metadata.namespace = fixtures::string_or_empty(&value["namespace"]);
    Ok(pod)
}

fn parse_affinity_term(value: &Value) -> Result<PodAffinityTerm, String> {
    let selector = |value: &Value| -> Result<Option<LabelSelector>, String> {
        if !value.is_array() {
            return Ok(None);
        }
        let parse = |item: &Value| -> Result<LabelRequirement, String> {
            fixtures::requirement((&item[0], &item[1], &item[2]), "").map_err(|e| format!("{e:?}"))
        };
        let match_expressions =
            fixtures::array_elements(value).map(parse).collect::<Result<_, _>>()?;
        Ok(Some(LabelSelector { match_expressions, ..LabelSelector::default() }))
    };
    let keys = |field: &str| {
        fixtures::array_elements(&value[field]).map(fixtures::string_or_empty).collect()
    };
    Ok(PodAffinityTerm {
        label_selector: selector(&value["sel"])?,
        namespaces: keys("namespaces"),
        namespace_selector: selector(&value["namespaceSelector"])?,
        topology_key: fixtures::string_or_empty(&value["topologyKey"]),
        match_label_keys: keys("matchLabelKeys"),
        mismatch_label_keys: keys("mismatchLabelKeys"),
    })
}
