//! `k8s/topology_spread`: pod topology spread constraints.

use std::collections::BTreeMap;

use prova_api::meta::Time;
use prova_api::pod::{NodeSelector, NodeSelectorTerm, PodSpec, TopologySpreadConstraint};
use prova_api::{LabelRequirement, LabelSelector, Node, ObjectKey, Operator, Pod, Service, Str};
use prova_kernel::OrderedMap;
use prova_scheduler::cluster_snapshot::Snapshot;
use prova_scheduler::framework::{FilterPlugin, PreFiltered, ScorePlugin};
use prova_scheduler::node_info::NodeId;
use prova_scheduler::plugins::pod_topology_spread::{FilterState, PodTopologySpread};
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let input = case.input();
    let mut snapshot = build_snapshot(input)?;
    let pod = fixtures::pod_info(pod(&input["pod"])?);
    let plugin = PodTopologySpread::default();
    let ids = candidates(input, &snapshot)?;
    match case.kind() {
        "filter" => {
            let state = filter_state(plugin.pre_filter(&pod, &mut snapshot))?;
            let mut got = BTreeMap::new();
            for id in ids {
                let node = snapshot.node(id);
                let verdict =
                    state.as_ref().map_or(Ok(()), |state| plugin.filter(state, &pod, node));
                let code = verdict.map_or_else(|rejection| rejection.code(), |()| "Success");
                got.insert(node.name.to_string(), code.to_owned());
            }
            let want = fixtures::object_entries(&case.expect()["status"])
                .map(|(name, code)| (name.clone(), fixtures::string_or_empty(code).to_string()))
                .collect();
            check_eq("status", &got, &want)
        }
        "prefilter" => {
            let state = filter_state(plugin.pre_filter(&pod, &mut snapshot))?;
            let counts = state.map(|state| state.counts(snapshot.topology())).unwrap_or_default();
            check_counts(&counts, case.expect())
        }
        "score" => {
            let mut scores = vec![0; ids.len()];
            if let Some(state) = plugin.pre_score(&pod, &ids, &mut snapshot) {
                let score = |id| plugin.score(&state, snapshot.node(id), &snapshot);
                scores = ids.iter().copied().map(score).collect();
                plugin.normalize(&state, &mut scores);
            }
            fixtures::check_scores(&snapshot, &ids, &scores, &case.expect()["scores"])
        }
        _ => case.unknown_kind(),
    }
}

fn filter_state(filtered: PreFiltered<FilterState>) -> Result<Option<FilterState>, String> {
    match filtered {
        PreFiltered::Skip => Ok(None),
        PreFiltered::Ready(state) | PreFiltered::Only(state, _) => Ok(Some(state)),
        PreFiltered::Rejected(rejection) => Err(format!("{rejection:?}")),
    }
}

fn check_counts(counts: &[(OrderedMap<Str, i64>, [i64; 2])], expect: &Value) -> Result<(), String> {
    let mut expected = Vec::new();
    for entry in fixtures::array_elements(&expect["counts"]) {
        let mut values = OrderedMap::new();
        for (value, pods) in fixtures::object_entries(entry) {
            values.insert(Str::from(value.as_str()), fixtures::parse_integer(pods)?);
        }
        expected.push(values);
    }
    let found: Vec<_> = counts.iter().map(|(values, _)| values.clone()).collect();
    check_eq("counts", &found, &expected)?;
    for (pair, (_, found)) in fixtures::array_elements(&expect["min_two"]).zip(counts) {
        for (want, got) in fixtures::array_elements(pair).zip(found) {
            // Without a second domain, upstream reports `i32::MAX`.
            check_eq("least counts", got, &want.as_i64().unwrap_or(i64::from(i32::MAX)))?;
        }
    }
    Ok(())
}

fn candidates(input: &Value, snapshot: &Snapshot) -> Result<Vec<NodeId>, String> {
    let names = fixtures::object_entries(&input["nodes"]).map(|(name, _)| name);
    names.map(|name| Ok(snapshot.find(name).ok_or("a node is missing")?.id)).collect()
}

/// Builds a scheduler snapshot with all nodes, the existing pods and, for a pod without constraints, a
/// Service.
fn build_snapshot(input: &Value) -> Result<Snapshot, String> {
    let mut nodes: Vec<Node> = Vec::new();
    for (name, value) in fixtures::object_entries(&input["nodes"])
        .chain(fixtures::object_entries(&input["other_nodes"]))
    {
        let mut node = fixtures::node(name, fixtures::labels(&value["labels"]));
        node.spec.taints = fixtures::taints(&value["taints"])?;
        nodes.push(node);
    }
    let mut pods = Vec::new();
    for (number, existing) in (0..).zip(fixtures::array_elements(&input["existing"])) {
        let spec =
            PodSpec { node_name: fixtures::string_or_empty(&existing[0]), ..PodSpec::default() };
        let mut pod = fixtures::pod(number, fixtures::labels(&existing[1]), spec);
        pod.metadata.namespace = fixtures::string_or_empty(&existing[2]["namespace"]);
        if existing[2]["terminating"] == Value::Bool(true) {
            pod.metadata.deletion_timestamp = Some(Time::default());
        }
        pods.push(pod);
    }
    let mut snapshot = fixtures::snapshot(nodes, pods);
    if fixtures::array_elements(&input["pod"]["constraints"]).next().is_none() {
        // The default constraints apply to pods that a Service selects.
        let mut service = Service::default();
        service.spec.selector = fixtures::labels(&input["pod"]["labels"]);
        snapshot.selectors.set_service(&ObjectKey::new("", "s"), Some(&service));
    }
    Ok(snapshot)
}

fn pod(input: &Value) -> Result<Pod, String> {
    let constraints: Result<Vec<_>, String> =
        fixtures::array_elements(&input["constraints"]).map(parse_constraint).collect();
    let mut expressions = Vec::new();
    for item in fixtures::array_elements(&input["nodeAffinity"]) {
        let parts = (&item["key"], &item["op"], &item["values"]);
        expressions.push(fixtures::requirement(parts, "").map_err(|e| format!("{e:?}"))?);
    }
    let term = NodeSelectorTerm { match_expressions: expressions, match_fields: Vec::new() };
    let required =
        input.get("nodeAffinity").map(|_| NodeSelector { node_selector_terms: vec![term] });
    let spec = PodSpec {
        topology_spread_constraints: constraints?.into(),
        node_selector: fixtures::labels(&input["nodeSelector"]),
        affinity: required.map(|required| fixtures::affinity(Some(required), Vec::new())),
        tolerations: fixtures::tolerations(&input["tolerations"])?.into(),
        ..PodSpec::default()
    };
    let mut pod = fixtures::pod(1000, fixtures::labels(&input["labels"]), spec);
    pod.metadata.namespace = fixtures::string_or_empty(&input["namespace"]);
    Ok(pod)
}

fn parse_constraint(value: &Value) -> Result<TopologySpreadConstraint, String> {
    let int =
        |value: &Value| i32::try_from(fixtures::parse_integer(value)?).map_err(|e| e.to_string());
    let policy = |field: &str| value.get(field).and_then(Value::as_str).map(Str::from);
    let min_domains = value.get("minDomains").filter(|v| !v.is_null()).map(int);
    Ok(TopologySpreadConstraint {
        max_skew: int(&value["maxSkew"])?,
        topology_key: text_or(value, "key", "").into(),
        when_unsatisfiable: text_or(value, "when", "").into(),
        label_selector: label_selector(&value["selector"])?,
        min_domains: min_domains.transpose()?,
        node_affinity_policy: policy("nodeAffinityPolicy"),
        node_taints_policy: policy("nodeTaintsPolicy"),
        match_label_keys: fixtures::array_elements(&value["matchLabelKeys"])
            .map(fixtures::string_or_empty)
            .collect(),
    })
}

fn label_selector(value: &Value) -> Result<Option<LabelSelector>, String> {
    if !value.is_object() {
        return Ok(None);
    }
    let mut selector = LabelSelector::of(fixtures::labels(&value["matchLabels"]));
    let keys = match &value["matchExists"] {
        Value::Array(keys) => keys.iter().map(fixtures::string_or_empty).collect(),
        Value::String(key) => vec![key.as_str().into()],
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::Object(_) => Vec::new(),
    };
    for key in keys {
        let operator = Operator::Exists;
        selector.match_expressions.push(LabelRequirement { key, operator, values: Vec::new() });
    }
    for item in fixtures::array_elements(&value["matchExpressions"]) {
        let (key, op, values) = if item.is_array() {
            (&item[0], &item[1], &item[2])
        } else {
            (&item["key"], item.get("op").unwrap_or(&item["operator"]), &item["values"])
        };
        let requirement =
            fixtures::requirement((key, op, values), "").map_err(|e| format!("{e:?}"))?;
        selector.match_expressions.push(requirement);
    }
    Ok(Some(selector))
}
