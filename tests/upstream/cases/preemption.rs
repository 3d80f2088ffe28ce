//! `k8s/preemption`: selection of victims and candidate nodes.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use prova_api::{Kind, Object, Pod, PodDisruptionBudget, Resource, Str, Time, Uid};
use prova_kernel::SimTime;
use prova_scheduler::cluster_snapshot::Snapshot;
use prova_scheduler::framework::Profile;
use prova_scheduler::node_info::{NodeId, PodInfo};
use prova_scheduler::preemption::{
    PreemptionCandidate, VictimPolicy, compare_by_importance, find_candidates,
    select_best_candidate, target_candidate_count,
};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let mut snapshot = build_snapshot(input)?;
    let found = case_candidates(input, &mut snapshot)?;
    let name = |candidate: &PreemptionCandidate| snapshot.node(candidate.node).name.to_string();
    match case.kind() {
        "custom_ordering" if expect["victims"].is_array() => {
            let victims = found.iter().flat_map(|candidate| &candidate.victims);
            let got: Vec<Str> = victims.map(|info| info.pod.metadata.name.clone()).collect();
            check_eq(
                "victims",
                &got,
                &fixtures::array_elements(&expect["victims"])
                    .map(fixtures::string_or_empty)
                    .collect(),
            )
        }
        "dry_run" | "custom_eligibility" | "custom_ordering" => {
            let got: BTreeMap<String, BTreeSet<String>> = found
                .iter()
                .map(|candidate| {
                    let victims =
                        candidate.victims.iter().map(|info| info.pod.metadata.name.to_string());
                    (name(candidate), victims.collect())
                })
                .collect();
            let expected =
                fixtures::object_entries(&expect["candidates"]).map(|(node, victims)| {
                    (
                        node.clone(),
                        fixtures::array_elements(victims)
                            .map(|raw| fixtures::string_or_empty(raw).to_string())
                            .collect(),
                    )
                });
            check_eq("candidates", &got, &expected.collect())?;
            for (node, count) in fixtures::object_entries(&expect["pdb_violations"]) {
                let candidate = found.iter().find(|candidate| name(candidate) == *node);
                let got = candidate.map(|candidate| candidate.violations as u64);
                check_eq("pdb_violations", &got, &count.as_u64())?;
            }
            Ok(())
        }
        "select" => {
            let chosen = select_best_candidate(found.clone())
                .map(|candidate| name(&candidate))
                .unwrap_or_default();
            let any = fixtures::array_elements(&expect["node_any_of"]).any(|node| *node == *chosen);
            if any { Ok(()) } else { Err(format!("chosen: {chosen}")) }
        }
        _ => case.unknown_kind(),
    }
}

fn build_snapshot(input: &Value) -> Result<Snapshot, String> {
    let (mut nodes, mut pods) = (Vec::new(), Vec::new());
    for (name, on_node) in fixtures::object_entries(&input["nodes"]) {
        let labels = fixtures::labels(&input["node_labels"][name]);
        // Upstream tests set this label to the node's name.
        let labels = labels.with("hostname", name.as_str());
        let mut node = fixtures::node(name, labels);
        node.status.allocatable =
            fixtures::resources(&json!({"cpu": "500m", "memory": "500", "pods": 1000}))?;
        nodes.push(node);
        for raw in fixtures::array_elements(on_node) {
            pods.push(pod(raw, name, pods.len() as u64 + 2)?);
        }
    }
    Ok(fixtures::snapshot(nodes, pods))
}

/// Each term is `{topologyKey, sel}` or `{key, selector: {matchExists}}`.
fn anti_affinity_terms(raw: &Value) -> Vec<Value> {
    let convert = |term: &Value| {
        let first = |names: &[&str]| {
            let parts = [term, &term["selector"]];
            let mut found = parts.iter().flat_map(|raw| names.iter().map(|name| &raw[*name]));
            found.find(|raw| raw.is_string()).cloned().unwrap_or_default()
        };
        let mut expressions: Vec<Value> = fixtures::array_elements(&term["sel"])
            .map(|raw| json!({"key": raw[0], "operator": raw[1], "values": raw[2]}))
            .collect();
        if expressions.is_empty() {
            let label = first(&["matchExists", "labelExists", "exists", "label"]);
            expressions.push(json!({"key": label, "operator": "Exists"}));
        }
        json!({"topologyKey": first(&["topologyKey", "topology_key", "key"]),
            "labelSelector": {"matchExpressions": expressions}})
    };
    match raw {
        Value::Array(terms) => terms.iter().map(convert).collect(),
        Value::Object(_) => vec![convert(raw)],
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => Vec::new(),
    }
}

/// Builds a pod from `[name, priority, cpu_m, memory, {start?, labels?, antiAffinity?}]`.
fn pod(raw: &Value, node: &str, uid: u64) -> Result<Pod, String> {
    let requests = json!({
        "cpu": format!("{}m", fixtures::parse_integer(&raw[2])?),
        "memory": fixtures::parse_integer(&raw[3])?.to_string(),
    });
    let labels = raw[4].get("labels").cloned().unwrap_or_else(|| json!({}));
    let json = json!({
        "metadata": {"name": raw[0], "namespace": "default", "labels": labels},
        "spec": {"nodeName": node, "priority": raw[1], "affinity": {"podAntiAffinity": {
                "requiredDuringSchedulingIgnoredDuringExecution":
                    anti_affinity_terms(&raw[4]["antiAffinity"])}},
            "containers": [{"name": "c", "resources": {"requests": requests}}]},
    });
    let object = Object::from_json(Kind::Pod, json).map_err(|e| e.to_string())?;
    let mut pod = Pod::clone(Pod::of(&object).ok_or("no pod")?);
    pod.metadata.uid = Uid::new(uid);
    let start = raw[4].get("start").and_then(Value::as_u64);
    pod.status.start_time = start.map(|start| Time(SimTime::from_secs(start)));
    Ok(pod)
}

fn case_candidates(
    input: &Value,
    snapshot: &mut Snapshot,
) -> Result<Vec<PreemptionCandidate>, String> {
    let mut preemptor = pod(&input["preemptor"], "", 1)?;
    let constraint = |raw: &Value| {
        json!({"maxSkew": raw["maxSkew"], "topologyKey": raw["key"], "whenUnsatisfiable": raw["when"],
            "labelSelector": {"matchExpressions": [
                {"key": raw["selector"]["matchExists"], "operator": "Exists"}]}})
    };
    let constraints: Vec<Value> =
        fixtures::array_elements(&input["constraints"]).map(constraint).collect();
    preemptor.spec.topology_spread_constraints =
        serde_json::from_value(json!(constraints)).map_err(|e| e.to_string())?;
    let preemptor = fixtures::pod_info(preemptor);
    let budget = |raw: &Value| -> Result<Arc<PodDisruptionBudget>, String> {
        let disrupted = fixtures::array_elements(&raw["disrupted_pods"]);
        let disrupted: serde_json::Map<String, Value> = disrupted
            .map(|name| {
                (fixtures::string_or_empty(name).to_string(), "2026-01-01T00:00:00Z".into())
            })
            .collect();
        let json = json!({
            "metadata": {"name": "b", "namespace": "default"},
            "spec": {"selector": {"matchLabels": raw["selector"]}},
            "status": {"disruptionsAllowed": raw["disruptions_allowed"], "disruptedPods": disrupted},
        });
        let object =
            Object::from_json(Kind::PodDisruptionBudget, json).map_err(|e| e.to_string())?;
        PodDisruptionBudget::of(&object).cloned().ok_or_else(|| "no budget".to_owned())
    };
    let budgets =
        fixtures::array_elements(&input["pdbs"]).map(budget).collect::<Result<Vec<_>, _>>()?;
    let budgets: Vec<_> = budgets.iter().collect();
    let mut nodes: Vec<NodeId> = snapshot.order().to_vec();
    nodes.sort_by_key(|node| snapshot.node(*node).name.clone());
    let argument = |name: &str, default: u64| {
        let value = input["args"].get(name).and_then(Value::as_u64);
        usize::try_from(value.unwrap_or(default)).unwrap_or(usize::MAX)
    };
    let (percentage, absolute) =
        (argument("minCandidateNodesPercentage", 10), argument("minCandidateNodesAbsolute", 100));
    let enough = target_candidate_count(nodes.len(), percentage, absolute);
    let start = input["start_offset"].as_u64().unwrap_or(0);
    let start = usize::try_from(start).unwrap_or(0) % nodes.len().max(1);
    let rule = text_or(input, "rule", "");
    let may_go = |other: &PodInfo| is_eligible(rule, &preemptor.pod, &other.pod);
    let rules =
        VictimPolicy { may_go, order: pod_comparator(text_or(input, "more_important", rule)) };
    let profile = Profile::default();
    let all = (&nodes[..], start, enough);
    Ok(find_candidates((&profile, &preemptor), snapshot, all, &budgets, &rules))
}

/// Returns the comparator for pod importance. Cases describe custom rules in prose.
fn pod_comparator(rule: &str) -> fn(&Pod, &Pod) -> Ordering {
    let mentions = |words: &[&str]| words.iter().any(|word| rule.contains(word));
    if mentions(&["name", "alphabet"]) {
        |a, b| a.metadata.name.cmp(&b.metadata.name)
    } else if mentions(&["start", "old", "new"]) {
        |a, b| a.status.start_time.cmp(&b.status.start_time)
    } else {
        compare_by_importance
    }
}

/// Whether a pod may be a victim. Cases describe custom rules in prose.
fn is_eligible(rule: &str, preemptor: &Pod, victim: &Pod) -> bool {
    let label = !rule.contains("label preemptible=yes")
        || victim.metadata.labels.get("preemptible").is_some_and(|value| value == "yes");
    let node = !rule.contains("victim on node1") || victim.spec.node_name == "node1";
    let high = !rule.contains("preemptor priority >= 1000") || preemptor.spec.priority >= 1000;
    let low = !rule.contains("victim priority <= 100") || victim.spec.priority <= 100;
    label && node && high && low && victim.spec.priority < preemptor.spec.priority
}
