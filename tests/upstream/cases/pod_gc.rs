//! `k8s/pod_gc`: pods that nobody else will ever remove.

use std::collections::BTreeSet;

use prova::api::{Kind, Object, ObjectKey};
use prova::controllers::controller_trait::Controller;
use prova::controllers::pod_gc::{PodGarbageCollector, PodGcKey, QUARANTINE_TIME};
use prova::kernel::{SimTime, Span};
use serde_json::{Value, json};

use super::case::{Case, same, text_or};
use super::fixtures::list;
use super::world::World;

/// Runs one case: a first sweep, what changes then, and another sweep after `after` quarantines.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    if case.kind() != "sweep" {
        return case.unknown_kind();
    }
    let (input, expect) = (case.input(), case.expect());
    let mut world = World::new();
    let threshold = input["threshold"].as_i64().and_then(|own| i32::try_from(own).ok());
    world.config.terminated_pod_gc_threshold = threshold.unwrap_or(0);
    for (place, pod) in list(&input["pods"]).enumerate() {
        world.put(read(Kind::Pod, pod, place)?);
    }
    for node in list(&input["nodes"]) {
        world.put(read(Kind::Node, node, 0)?);
    }
    for node in list(&input["unseen_nodes"]) {
        let node = read(Kind::Node, node, 0)?;
        world.unseen.insert((Kind::Node, node.key()), node);
    }
    let mut collector = PodGarbageCollector::new(&world.config);
    world.look(&mut collector, &PodGcKey);
    if let Some(halves) = input["after_half_quarantines"].as_u64() {
        same("deleted at once", &world.writes, &Vec::new())?;
        world.now += Span::nanos(QUARANTINE_TIME.as_nanos() / 2 * halves);
        for name in list(&input["then_gone"]).filter_map(Value::as_str) {
            world.unseen.remove(&(Kind::Node, ObjectKey::new("", name)));
            world.remove(Kind::Node, &ObjectKey::new("", name));
        }
        for node in list(&input["then_there"]) {
            world.put(read(Kind::Node, node, 0)?);
        }
        for node in list(&input["then_unseen"]) {
            let node = read(Kind::Node, node, 0)?;
            world.unseen.insert((Kind::Node, node.key()), node);
        }
        world.look(&mut collector, &PodGcKey);
    }
    let done = |verb: &str| -> BTreeSet<String> {
        let of = |(own, name): &(&str, String)| (*own == verb).then(|| name.clone());
        world.writes.iter().filter_map(of).collect()
    };
    let wanted = |field: &str| -> BTreeSet<String> {
        list(&expect[field]).filter_map(Value::as_str).map(str::to_owned).collect()
    };
    same("deleted", &done("delete"), &wanted("deleted"))?;
    same("marked as failed", &done("patch"), &wanted("patched"))
}

/// A pod `{name, phase, reason?, node?, leaving?, grace?, finalizers?}` or a node
/// `{name, ready?, taints?}`; the pods are an hour apart.
fn read(kind: Kind, value: &Value, place: usize) -> Result<Object, String> {
    let hours = u64::try_from(place).unwrap_or(0);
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
        json["spec"] = json!({"taints": list(&value["taints"]).collect::<Vec<_>>()});
        json["status"] = json!({"conditions": [{"type": "Ready", "status": status}]});
    }
    let mut object = Object::from_json(kind, json).map_err(|why| why.to_string())?;
    let made = prova::api::Time(SimTime::from_secs(3_600 * (hours + 1)));
    let meta = object.meta_mut();
    meta.uid = prova::api::Uid::new(hours + 1);
    meta.creation_timestamp = Some(made);
    meta.deletion_timestamp = (value["leaving"] == true).then_some(made);
    Ok(object)
}
