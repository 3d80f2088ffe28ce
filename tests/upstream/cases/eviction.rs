//! `k8s/eviction`: node-pressure thresholds and eviction order.

use std::collections::BTreeMap;

use prova_api::{Kind, Object, Quantity, Uid};
use prova_kernel::{SimTime, Span};
use prova_node::kubelet::Config;
use prova_node::kubelet::eviction_policy::{
    EvictionCandidate, EvictionManagerState, EvictionResource, sort_by_eviction_order,
};
use prova_wire::stats_summary::{ContainerStats, NodeStats, PodStats, ResourceStats};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures::{array_elements, quantity};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "order" => check_order(input, expect),
        "thresholds" => check_thresholds(input, expect),
        _ => case.unknown_kind(),
    }
}

fn parse_byte_quantity(value: &Value) -> Result<u64, String> {
    let amount = if value.is_null() { Quantity::default() } else { quantity(value)? };
    u64::try_from(amount.value()).map_err(|error| error.to_string())
}

fn check_order(input: &Value, expect: &Value) -> Result<(), String> {
    let disk = text_or(input, "resource", "memory") == "ephemeral-storage";
    let resource = if disk { EvictionResource::Disk } else { EvictionResource::Memory };
    let mut names = BTreeMap::new();
    let mut contenders = Vec::new();
    // Reverse the pods so that already sorted input cannot pass by accident.
    for (number, pod) in
        (1..).zip(array_elements(&input["pods"]).collect::<Vec<_>>().into_iter().rev())
    {
        let requests = pod.get("requests").cloned().unwrap_or_else(|| json!({}));
        let containers = json!([{"name": "c", "resources": {"requests": requests}}]);
        let json = json!({"spec": {"containers": containers}});
        let object = Object::from_json(Kind::Pod, json).map_err(|error| error.to_string())?;
        let spec = object.pod_spec().ok_or("not a pod")?;
        let used = pod.get("used").map(parse_byte_quantity).transpose()?.map(|used| {
            let (memory, disk) = if disk { (0, used) } else { (used, 0) };
            let containers = vec![ContainerStats { memory, disk, ..ContainerStats::default() }];
            PodStats { containers, ..PodStats::default() }
        });
        let priority = pod["priority"].as_i64().and_then(|value| i32::try_from(value).ok());
        let identity = (Uid::new(number), priority.unwrap_or(0));
        names.insert(identity.0, text_or(pod, "name", ""));
        contenders.push(EvictionCandidate::of(resource, identity, spec, used.as_ref()));
    }
    sort_by_eviction_order(&mut contenders);
    let got: Vec<&str> = contenders.iter().map(|contender| names[&contender.pod]).collect();
    let expected: Vec<&str> = array_elements(&expect["order"]).filter_map(Value::as_str).collect();
    check_eq("order", &got, &expected)
}

/// Observes the node at each given time and checks the last result.
fn check_thresholds(input: &Value, expect: &Value) -> Result<(), String> {
    let percent = |field: &str| input[field].as_u64().and_then(|value| value.try_into().ok());
    let config = Config {
        eviction_hard_memory: parse_byte_quantity(&input["hard_memory"])?,
        eviction_soft_memory: parse_byte_quantity(&input["soft_memory"])?,
        eviction_soft_memory_grace: Span::secs(input["soft_grace_s"].as_u64().unwrap_or(0)),
        eviction_hard_nodefs: percent("hard_disk_percent").unwrap_or(0),
        eviction_hard_imagefs: 0,
        ..Config::default()
    };
    let share = |left: &Value, capacity: &Value| -> Result<ResourceStats, String> {
        let capacity = parse_byte_quantity(capacity)?;
        let left = if left.is_null() { capacity } else { parse_byte_quantity(left)? };
        Ok(ResourceStats { capacity, used: capacity.saturating_sub(left) })
    };
    let usage = NodeStats {
        memory: share(&input["memory_left"], &input["memory"])?,
        disk: share(&input["disk_left"], &input["disk"])?,
        ..NodeStats::default()
    };
    let mut pressure = EvictionManagerState::default();
    let mut starved = None;
    for at in array_elements(&input["looks_s"]).filter_map(Value::as_u64) {
        let demand = pressure.observe(&config, &usage, SimTime::from_secs(at));
        starved = demand.map(|demand| match demand.resource {
            EvictionResource::Memory => "memory",
            EvictionResource::Disk => "ephemeral-storage",
            EvictionResource::Inodes => "inodes",
            EvictionResource::Pids => "pids",
        });
    }
    check_eq("short", &starved, &expect["short"].as_str())
}
