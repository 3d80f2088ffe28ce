//! `k8s/scheduler_score_resources`: resource allocation and balance scores.

use prova_api::Labels;
use prova_api::pod::PodSpec;
use prova_scheduler::cluster_snapshot::Snapshot;
use prova_scheduler::framework::ScorePlugin;
use prova_scheduler::node_info::{NodeId, PodInfo};
use prova_scheduler::plugins::node_resources_balanced_allocation::NodeResourcesBalancedAllocation;
use prova_scheduler::plugins::node_resources_fit::{
    NodeResourcesFit, ScoringStrategy, interpolate_piecewise_linear,
};
use prova_scheduler::plugins::resource_scoring_inputs::{ConfigError, WeightedResource};
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    match case.kind() {
        "score" => check_resource_scores(case),
        "broken_linear" => {
            let points = pairs_of_numbers(&case.input()["points"])?;
            for pair in fixtures::array_elements(&case.expect()["values"]) {
                let (x, want) =
                    (fixtures::parse_integer(&pair[0])?, fixtures::parse_integer(&pair[1])?);
                check_eq(
                    &format!("value at {x}"),
                    &interpolate_piecewise_linear(&points, x, 1),
                    &want,
                )?;
            }
            Ok(())
        }
        _ => case.unknown_kind(),
    }
}

fn pairs_of_numbers(value: &Value) -> Result<Vec<(i64, i64)>, String> {
    let parse =
        |pair: &Value| Ok((fixtures::parse_integer(&pair[0])?, fixtures::parse_integer(&pair[1])?));
    fixtures::array_elements(value).map(parse).collect()
}

/// A common interface to the two resource scoring plugins.
enum Scorer {
    Fit(NodeResourcesFit),
    Balanced(NodeResourcesBalancedAllocation),
}

impl Scorer {
    fn from_input(input: &Value) -> Result<Scorer, String> {
        let parse = |pair: &Value| {
            Ok(WeightedResource {
                name: fixtures::string_or_empty(&pair[0]),
                weight: fixtures::parse_integer(&pair[1])?,
            })
        };
        let resources: Result<Vec<_>, String> =
            fixtures::array_elements(&input["resources"]).map(parse).collect();
        let resources = resources?;
        let strategy = match text_or(input, "strategy", "") {
            "LeastAllocated" => ScoringStrategy::LeastAllocated,
            "MostAllocated" => ScoringStrategy::MostAllocated,
            "RequestedToCapacityRatio" => {
                ScoringStrategy::RequestedToCapacityRatio(pairs_of_numbers(&input["shape"])?)
            }
            "BalancedAllocation" => {
                return Ok(Scorer::Balanced(NodeResourcesBalancedAllocation { resources }));
            }
            other => return Err(format!("unknown strategy {other}")),
        };
        Ok(Scorer::Fit(NodeResourcesFit { strategy, resources, ..NodeResourcesFit::default() }))
    }

    fn config_errors(&self) -> Vec<ConfigError> {
        match self {
            Scorer::Fit(plugin) => plugin.config_errors(),
            Scorer::Balanced(plugin) => plugin.config_errors(),
        }
    }

    /// The scores, and whether the plugin is skipped for this pod.
    fn scores(&self, pod: &PodInfo, nodes: &[NodeId], snapshot: &mut Snapshot) -> (Vec<i64>, bool) {
        match self {
            Scorer::Fit(plugin) => {
                let state = plugin.pre_score(pod, nodes, snapshot);
                let score = |id: &NodeId| {
                    let node = snapshot.node(*id);
                    state.as_ref().map_or(0, |state| plugin.score(state, node, snapshot))
                };
                (nodes.iter().map(score).collect(), state.is_none())
            }
            Scorer::Balanced(plugin) => {
                let skipped = plugin.pre_score(pod, nodes, snapshot).is_none();
                let state = plugin.state_of(pod);
                let score = |id: &NodeId| plugin.score(&state, snapshot.node(*id), snapshot);
                (nodes.iter().map(score).collect(), skipped)
            }
        }
    }
}

fn check_resource_scores(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let scorer = Scorer::from_input(input)?;
    let errors = scorer.config_errors();
    if let Some(expected) = expect.get("config_error") {
        let found = errors.first().map(|error| (error.field.as_str(), error.kind));
        let expected = (text_or(expected, "field", ""), text_or(expected, "kind", ""));
        return check_eq("config error", &found, &Some(expected));
    }
    check_eq("config errors", &errors, &Vec::new())?;
    let mut nodes = Vec::new();
    for (name, capacity) in fixtures::object_entries(&input["nodes"]) {
        let mut node = fixtures::node(name, Labels::default());
        node.status.allocatable = fixtures::resources(capacity)?;
        node.status.capacity.clone_from(&node.status.allocatable);
        nodes.push(node);
    }
    let mut existing = Vec::new();
    for (number, pod) in (0..).zip(fixtures::array_elements(&input["existing"])) {
        let node_name = fixtures::string_or_empty(&pod[0]);
        let spec =
            PodSpec { node_name, containers: fixtures::containers(&pod[1])?, ..PodSpec::default() };
        existing.push(fixtures::pod(number, Labels::default(), spec));
    }
    let mut snapshot = fixtures::snapshot(nodes, existing);
    let spec = PodSpec { containers: fixtures::containers(&input["pod"])?, ..PodSpec::default() };
    let pod = fixtures::pod_info(fixtures::pod(1000, Labels::default(), spec));
    let ids = snapshot.order().to_vec();
    let (scores, skipped) = scorer.scores(&pod, &ids, &mut snapshot);
    if let Some(status) = expect.get("status").and_then(Value::as_str) {
        let expected = status != "Success";
        check_eq(&format!("left out ({status})"), &skipped, &expected)?;
    }
    if expect.get("scores").is_none() {
        return Ok(());
    }
    fixtures::check_scores(&snapshot, &ids, &scores, &expect["scores"])
}
