//! `k8s/pod_gc`: pod garbage collection.

use std::collections::BTreeSet;

use prova_api::{Kind, Object, ObjectKey};
use prova_controllers::controller_trait::Controller;
use prova_controllers::pod_gc::{PodGarbageCollector, PodGcKey, QUARANTINE_TIME};
use prova_kernel::{SimTime, Span};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures::array_elements;
use super::world::ControllerHarness;

/// Runs one GC pass, applies the case's changes, and runs another after the given delay.
pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    if case.kind() != "sweep" {
        return case.unknown_kind();
    }
    let (input, expect) = (case.input(), case.expect());
    let mut world = ControllerHarness::new();
    let threshold = input["threshold"].as_i64().and_then(|value| i32::try_from(value).ok());
    world.config.terminated_pod_gc_threshold = threshold.unwrap_or(0);
    for (index, pod) in array_elements(&input["pods"]).enumerate() {
        world.put(parse_object(Kind::Pod, pod, index)?);
    }
    for node in array_elements(&input["nodes"]) {
        world.put(parse_object(Kind::Node, node, 0)?);
    }
    for node in array_elements(&input["unseen_nodes"]) {
        let node = parse_object(Kind::Node, node, 0)?;
        world.uncached.insert((Kind::Node, node.key()), node);
    }
    let mut collector = PodGarbageCollector::new(&world.config);
    world.sync(&mut collector, &PodGcKey);
    if let Some(halves) = input["after_half_quarantines"].as_u64() {
        check_eq("deleted at once", &world.writes, &Vec::new())?;
        world.now += Span::nanos(QUARANTINE_TIME.as_nanos() / 2 * halves);
        for name in array_elements(&input["then_gone"]).filter_map(Value::as_str) {
            world.uncached.remove(&(Kind::Node, ObjectKey::new("", name)));
            world.remove(Kind::Node, &ObjectKey::new("", name));
        }
        for node in array_elements(&input["then_there"]) {
            world.put(parse_object(Kind::Node, node, 0)?);
        }
        for node in array_elements(&input["then_unseen"]) {
            let node = parse_object(Kind::Node, node, 0)?;
            world.uncached.insert((Kind::Node, node.key()), node);
        }
        world.sync(&mut collector, &PodGcKey);
    }
    let done = |verb: &str| -> BTreeSet<String> {
        let matching = |(action, name): &(&str, String)| (*action == verb).then(|| name.clone());
        world.writes.iter().filter_map(matching).collect()
    };
    let expected = |field: &str| -> BTreeSet<String> {
        array_elements(&expect[field]).filter_map(Value::as_str).map(str::to_owned).collect()
    };
    check_eq("deleted", &done("delete"), &expected("deleted"))?;
    check_eq("marked as failed", &done("patch"), &expected("patched"))
}

/// Parses a pod from `{name, phase, reason?, node?, leaving?, grace?, finalizers?}` or a node from `{name,
/// ready?, taints?}`. The pods' creation times are one hour apart.
fn parse_object(kind: Kind, value: &Value, index: usize) -> Result<Object, String> {
    let hours = u64::try_from(index).unwrap_or(0);
    let mut json = json!({
        "metadata": {"name": text_or(value, "name", ""), "finalizers": value["finalizers"],
            "deletionGracePeriodSeconds": value["grace"]},
        "spec": {"nodeName": text_or(value, "node", "")},
        "status": {"phase": text_or(value, "phase", "Pending"), "reason": text_or(value, "reason", "")},
    });
    if value["finalizers"].is_null() {
        json["metadata"]["finalizers"] = json!([]);
    }
    if kind == Kind::Pod {
        json["metadata"]["namespace"] = "default".into();
    } else {
        let status = if value["ready"] == false { "False" } else { "True" };
        json["spec"] = json!({"taints": array_elements(&value["taints"]).collect::<Vec<_>>()});
        json["status"] = json!({"conditions": [{"type": "Ready", "status": status}]});
    }
    let mut object = Object::from_json(kind, json).map_err(|error| error.to_string())?;
    let created = prova_api::Time(SimTime::from_secs(3_600 * (hours + 1)));
    let meta = object.meta_mut();
    meta.uid = prova_api::Uid::new(hours + 1);
    meta.creation_timestamp = Some(created);
    meta.deletion_timestamp = (value["leaving"] == true).then_some(created);
    Ok(object)
}
