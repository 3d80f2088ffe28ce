//! `k8s/daemonset`: node eligibility, and which node updates trigger a sync.

use prova_api::{Kind, Node, Object, PodSpec};
use prova_controllers::daemonset::node_eligibility::NodeEligibility;
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "should_run" => {
            let mut node = node(&json!({"labels": input["node_labels"]}))?;
            node.spec.unschedulable = input["unschedulable"] == json!(true);
            if node.spec.unschedulable {
                let taint = json!([["node.kubernetes.io/unschedulable", "NoSchedule"]]);
                node.spec.taints.extend(fixtures::taints(&taint)?);
            }
            node.spec.taints.extend(fixtures::taints(&input["taints"])?);
            let verdict = NodeEligibility::of(&parse_pod_spec(&input["template"])?).verdict(&node);
            check_eq("run", &Some(verdict.run), &expect["run"].as_bool())?;
            check_eq("keep", &Some(verdict.keep), &expect["keep"].as_bool())
        }
        "node_update" => {
            let eligibility = NodeEligibility::of(&parse_pod_spec(input)?);
            let (old, new) = (node(&input["old"])?, node(&input["new"])?);
            let affected = eligibility.is_affected(&old, &new);
            check_eq("enqueued", &Some(affected), &expect["enqueued"].as_bool())
        }
        _ => case.unknown_kind(),
    }
}

fn node(raw: &Value) -> Result<Node, String> {
    let mut node = fixtures::node("test-node", fixtures::labels(&raw["labels"]));
    node.spec.taints = fixtures::taints(&raw["taints"])?;
    node.status.allocatable = fixtures::resources(&raw["allocatable"])?;
    Ok(node)
}

fn parse_pod_spec(raw: &Value) -> Result<PodSpec, String> {
    let requirement =
        |part: &Value| json!({"key": part[0], "operator": part[1], "values": part[2]});
    let terms: Vec<Value> = fixtures::array_elements(&raw["affinity"]).map(requirement).collect();
    let mut spec = json!({"nodeName": raw["nodeName"].as_str().unwrap_or_default()});
    if raw["nodeSelector"].is_object() {
        spec["nodeSelector"] = raw["nodeSelector"].clone();
    }
    if raw["tolerations"].is_array() {
        spec["tolerations"] = raw["tolerations"].clone();
    }
    if !terms.is_empty() {
        let required = json!({"nodeSelectorTerms": [{"matchExpressions": terms}]});
        spec["affinity"] =
            json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}});
    }
    let pod =
        Object::from_json(Kind::Pod, json!({"spec": spec})).map_err(|error| error.to_string())?;
    pod.pod_spec().cloned().ok_or_else(|| "no spec".to_owned())
}
