//! `k8s/daemonset`: which nodes suit, and which changes of a node matter.

use prova::api::{Kind, Node, Object, PodSpec};
use prova::controllers::daemonset::node_eligibility::NodeEligibility;
use serde_json::{Value, json};

use super::case::{Case, same};
use super::fixtures;

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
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
            let verdict = NodeEligibility::of(&spec(&input["template"])?).verdict(&node);
            same("run", &Some(verdict.run), &expect["run"].as_bool())?;
            same("keep", &Some(verdict.keep), &expect["keep"].as_bool())
        }
        "node_update" => {
            let eligibility = NodeEligibility::of(&spec(input)?);
            let (old, new) = (node(&input["old"])?, node(&input["new"])?);
            let affected = eligibility.is_affected(&old, &new);
            same("enqueued", &Some(affected), &expect["enqueued"].as_bool())
        }
        _ => case.unknown_kind(),
    }
}

fn node(of: &Value) -> Result<Node, String> {
    let mut node = fixtures::node("test-node", fixtures::labels(&of["labels"]));
    node.spec.taints = fixtures::taints(&of["taints"])?;
    node.status.allocatable = fixtures::resources(&of["allocatable"])?;
    Ok(node)
}

fn spec(of: &Value) -> Result<PodSpec, String> {
    let requirement =
        |part: &Value| json!({"key": part[0], "operator": part[1], "values": part[2]});
    let terms: Vec<Value> = fixtures::list(&of["affinity"]).map(requirement).collect();
    let mut spec = json!({"nodeName": of["nodeName"].as_str().unwrap_or_default()});
    if of["nodeSelector"].is_object() {
        spec["nodeSelector"] = of["nodeSelector"].clone();
    }
    if of["tolerations"].is_array() {
        spec["tolerations"] = of["tolerations"].clone();
    }
    if !terms.is_empty() {
        let required = json!({"nodeSelectorTerms": [{"matchExpressions": terms}]});
        spec["affinity"] =
            json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}});
    }
    let pod = Object::from_json(Kind::Pod, json!({"spec": spec})).map_err(|it| it.to_string())?;
    pod.pod_spec().cloned().ok_or_else(|| "no spec".to_owned())
}
