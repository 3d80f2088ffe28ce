//! Builds nodes, pods and snapshots from the shorthand in the scheduler cases.

use std::sync::Arc;

use prova_api::node_selector::NodeSelectorError;
use prova_api::pod::{
    Affinity, NodeAffinity, NodeSelector, NodeSelectorTerm, PreferredSchedulingTerm,
    ResourceRequirements,
};
use prova_api::{
    Container, LabelRequirement, Labels, Node, ObjectMeta, Operator, Pod, PodSpec, Quantity,
    ResourceList, Str, Taint, TaintEffect, Toleration, Uid,
};
use prova_scheduler::cluster_snapshot::Snapshot;
use prova_scheduler::node_info::PodInfo;
use serde_json::Value;

/// Iterates over the elements of a JSON array. Yields nothing if the value is not an array.
pub(crate) fn array_elements(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Iterates over the key-value pairs of a JSON object. Yields nothing if the value is not an object.
pub(crate) fn object_entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

/// Returns the contents of a JSON string, or an empty string if the value is not a string.
pub(crate) fn string_or_empty(value: &Value) -> Str {
    value.as_str().unwrap_or("").into()
}

pub(crate) fn parse_integer(value: &Value) -> Result<i64, String> {
    value.as_i64().ok_or_else(|| format!("not a whole number: {value}"))
}

pub(crate) fn labels(value: &Value) -> Labels {
    object_entries(value).map(|(key, value)| (key.as_str(), string_or_empty(value))).collect()
}

/// Parses a quantity from a string or a number.
pub(crate) fn quantity(value: &Value) -> Result<Quantity, String> {
    let raw = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    raw.parse().map_err(|e| format!("{raw}: {e}"))
}

/// A resource list; `cpu_m` means millicores.
pub(crate) fn resources(value: &Value) -> Result<ResourceList, String> {
    let convert = |(name, amount): (&String, &Value)| match name.as_str() {
        "cpu_m" => Ok(("cpu".into(), Quantity::from_milli(parse_integer(amount)?))),
        name => Ok((name.into(), quantity(amount)?)),
    };
    object_entries(value).map(convert).collect()
}

/// Builds one container for each list of resource requests.
pub(crate) fn containers(value: &Value) -> Result<Arc<[Container]>, String> {
    let convert = |requests: &Value| {
        let restart = requests.get("restartPolicy").or_else(|| requests.get("restart_policy"));
        let sidecar = restart.is_some() || requests["sidecar"] == Value::Bool(true);
        let mut requests = requests.get("requests").unwrap_or(requests).clone();
        if let Some(fields) = requests.as_object_mut() {
            let other = ["restartPolicy", "restart_policy", "sidecar", "name"];
            fields.retain(|name, _| !other.contains(&name.as_str()));
        }
        let requests = resources(&requests)?;
        Ok(Container {
            resources: ResourceRequirements { requests, ..ResourceRequirements::default() },
            restart_policy: sidecar.then_some(prova_api::pod::RestartPolicy::Always),
            ..Container::default()
        })
    };
    let all: Result<Vec<Container>, String> = array_elements(value).map(convert).collect();
    Ok(all?.into())
}

pub(crate) fn node(name: &str, labels: Labels) -> Node {
    let metadata = ObjectMeta { name: name.into(), labels, ..ObjectMeta::default() };
    Node { metadata, ..Node::default() }
}

/// A pod whose name and UID derive from `number`.
pub(crate) fn pod(number: u64, labels: Labels, spec: PodSpec) -> Pod {
    let name = format!("pod-{number}").into();
    let metadata = ObjectMeta { name, labels, uid: Uid::new(number + 1), ..ObjectMeta::default() };
    Pod { metadata, spec: spec.into(), ..Pod::default() }
}

pub(crate) fn pod_info(pod: Pod) -> PodInfo {
    PodInfo::of(Arc::new(pod))
}

/// A snapshot of nodes and the pods bound to them.
pub(crate) fn snapshot(nodes: Vec<Node>, pods: Vec<Pod>) -> Snapshot {
    let mut snapshot = Snapshot::default();
    for node in nodes {
        snapshot.set_node(Arc::new(node));
    }
    for pod in pods {
        snapshot.set_pod(Arc::new(pod));
    }
    snapshot.order();
    snapshot
}

/// Parses taints written as `[key, value, effect]`, `[key, effect]`, `{key, value?, effect}` or, in `kubectl
/// taint` syntax, `key=value:effect`.
///
/// The effect defaults to NoSchedule, as in `node.kubernetes.io/unschedulable`, the only taint in upstream's
/// spreading tests. Stored taints always have an effect, because the API server requires one.
pub(crate) fn taints(value: &Value) -> Result<Vec<Taint>, String> {
    array_elements(value).map(taint).collect()
}

fn taint(taint: &Value) -> Result<Taint, String> {
    let (key, value, last) = match taint {
        Value::String(raw) => {
            let (pair, effect) = raw.split_once(':').unwrap_or((raw, ""));
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            (key.into(), value.into(), effect.into())
        }
        Value::Object(_) => (
            string_or_empty(&taint["key"]),
            string_or_empty(&taint["value"]),
            string_or_empty(&taint["effect"]),
        ),
        Value::Array(parts)
            if parts.len() == 2 && parse_taint_effect(&parts[1]).is_ok_and(|e| e.is_some()) =>
        {
            (string_or_empty(&parts[0]), Str::new(), string_or_empty(&parts[1]))
        }
        Value::Array(_) => {
            (string_or_empty(&taint[0]), string_or_empty(&taint[1]), string_or_empty(&taint[2]))
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => return Err(format!("a taint: {taint}")),
    };
    let effect = parse_taint_effect(&Value::from(last.as_str()))?.unwrap_or_default();
    Ok(Taint { key, value, effect, time_added: None })
}

fn parse_taint_effect(value: &Value) -> Result<Option<TaintEffect>, String> {
    match value.as_str().unwrap_or("") {
        "" => Ok(None),
        "NoSchedule" => Ok(Some(TaintEffect::NoSchedule)),
        "PreferNoSchedule" => Ok(Some(TaintEffect::PreferNoSchedule)),
        "NoExecute" => Ok(Some(TaintEffect::NoExecute)),
        other => Err(format!("unknown effect {other}")),
    }
}

/// Parses tolerations from objects with the fields `key`, `op`, `value` and `effect`.
pub(crate) fn tolerations(value: &Value) -> Result<Vec<Toleration>, String> {
    let convert = |toleration: &Value| {
        Ok(Toleration {
            key: string_or_empty(&toleration["key"]),
            operator: string_or_empty(&toleration["op"]),
            value: string_or_empty(&toleration["value"]),
            effect: parse_taint_effect(&toleration["effect"])?,
            toleration_seconds: None,
        })
    };
    array_elements(value).map(convert).collect()
}

/// An unknown operator is reported as an error at `path`.
pub(crate) fn requirement(
    parts: (&Value, &Value, &Value),
    path: &str,
) -> Result<LabelRequirement, NodeSelectorError> {
    let (key, operator, values) = parts;
    let operator = Operator::named(operator.as_str().unwrap_or(""))
        .ok_or_else(|| prova_api::node_selector::unsupported_operator_error(path))?;
    Ok(LabelRequirement {
        key: string_or_empty(key),
        operator,
        values: array_elements(values).map(string_or_empty).collect(),
    })
}

/// Parses a node selector term. Each entry in its `expressions` and `fields` has the form `[key, operator,
/// values]`.
pub(crate) fn parse_selector_term(value: &Value) -> Result<NodeSelectorTerm, String> {
    let all = |part: &Value| -> Result<Vec<LabelRequirement>, String> {
        let convert = |item: &Value| requirement((&item[0], &item[1], &item[2]), "");
        array_elements(part).map(|item| convert(item).map_err(|e| format!("{e:?}"))).collect()
    };
    let (match_expressions, match_fields) = (all(&value["expressions"])?, all(&value["fields"])?);
    Ok(NodeSelectorTerm { match_expressions, match_fields })
}

/// Parses a list of terms. A null or missing list means no selector.
pub(crate) fn selector(value: Option<&Value>) -> Result<Option<NodeSelector>, String> {
    let Some(terms) = value.filter(|value| value.is_array()) else { return Ok(None) };
    let node_selector_terms =
        array_elements(terms).map(parse_selector_term).collect::<Result<_, _>>()?;
    Ok(Some(NodeSelector { node_selector_terms }))
}

/// Preferred terms as `[weight, term]`.
pub(crate) fn parse_preferred_terms(value: &Value) -> Result<Vec<PreferredSchedulingTerm>, String> {
    let convert = |item: &Value| {
        let weight = i32::try_from(parse_integer(&item[0])?).map_err(|e| e.to_string())?;
        Ok(PreferredSchedulingTerm { weight, preference: parse_selector_term(&item[1])? })
    };
    array_elements(value).map(convert).collect()
}

pub(crate) fn affinity(
    required: Option<NodeSelector>,
    preferred: Vec<PreferredSchedulingTerm>,
) -> Arc<Affinity> {
    let node_affinity = NodeAffinity {
        required_during_scheduling_ignored_during_execution: required,
        preferred_during_scheduling_ignored_during_execution: preferred,
    };
    let node_affinity = Some(node_affinity);
    Arc::new(Affinity { node_affinity, ..Affinity::default() })
}

/// Compares scores by node with those that a case expects.
pub(crate) fn check_scores(
    snapshot: &Snapshot,
    nodes: &[prova_scheduler::node_info::NodeId],
    scores: &[i64],
    expect: &Value,
) -> Result<(), String> {
    let named = nodes.iter().map(|id| snapshot.node(*id).name.to_string());
    let got: std::collections::BTreeMap<String, i64> = named.zip(scores.iter().copied()).collect();
    let mut want = std::collections::BTreeMap::new();
    for (name, score) in object_entries(expect) {
        want.insert(name.clone(), parse_integer(score)?);
    }
    super::case::check_eq("scores", &got, &want)
}
