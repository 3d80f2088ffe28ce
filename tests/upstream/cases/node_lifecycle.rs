//! `k8s/node_lifecycle`: unresponsive nodes, zone states and taint-based eviction.

use std::collections::BTreeMap;

use prova_api::conditions::{Condition, ConditionStatus, Conditions};
use prova_api::well_known_constants::{LABEL_REGION, LABEL_ZONE, READY};
use prova_api::{
    Lease, Node, ObjectKey, ObjectMeta, Pod, Str, Taint, TaintEffect, Time, Toleration,
};
use prova_controllers::controller_trait::PendingEvent;
use prova_controllers::node_lifecycle::Config;
use prova_controllers::node_lifecycle::heartbeat_monitor::{
    NodeHealthData, pod_not_ready_condition, unknown_conditions,
};
use prova_controllers::node_lifecycle::zone_eviction_rates::{
    LABEL_EXCLUDE_DISRUPTION, NodeZone, ReadyCounts, ZoneState, ZoneTracker,
};
use prova_controllers::taint_eviction::{
    EvictionEvent, EvictionTimer, TimerDecision, TolerationTime, min_toleration_time,
    toleration_time,
};
use prova_kernel::{OrderedMap, SimTime, Span};
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, first_field, text_or};

/// The time of the first monitor pass. Old nodes were created three years earlier.
const T0: u64 = 200_000_000;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "zone_state" => check_zone_state(input, expect),
        "monitor" => check_node_monitor(input, expect),
        "pods_not_ready" => check_pods_marked_not_ready(input, expect),
        "evict" => check_taint_eviction(input, expect),
        "evict_update" if input.get("taint_steps").is_some() => {
            check_eviction_timer_steps(input, expect)
        }
        "evict_update" => check_eviction_after_update(input, expect),
        "evict_many" => check_multi_pod_eviction(input, expect),
        "evict_steps" => check_eviction_timer_steps(input, expect),
        "delay" => check_eviction_delay(input, expect),
        kind if kind.contains("event") => check_pod_event(case),
        _ => case.unknown_kind(),
    }
}

fn time_after_start(secs: u64) -> Time {
    Time(SimTime::from_secs(T0 + secs))
}

fn array_or_empty(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn parse_status(text: &str) -> ConditionStatus {
    match text {
        "True" => ConditionStatus::True,
        "False" => ConditionStatus::False,
        _ => ConditionStatus::Unknown,
    }
}

/// The configuration used by upstream's tests.
fn config() -> Config {
    Config { monitor_grace_period: Span::secs(40), ..Config::default() }
}

fn zone_node(raw: &Value) -> Node {
    let (region, zone) = raw[0].as_str().and_then(|path| path.split_once('/')).unwrap_or_default();
    let mut node = Node::default();
    node.metadata.labels =
        [(LABEL_REGION.as_str(), region), (LABEL_ZONE.as_str(), zone)].into_iter().collect();
    if raw[1] == true {
        node.metadata.labels = node.metadata.labels.with(LABEL_EXCLUDE_DISRUPTION, "");
    }
    node
}

fn check_zone_state(input: &Value, expect: &Value) -> Result<(), String> {
    let nodes: Vec<Node> = array_or_empty(&input["nodes"]).iter().map(zone_node).collect();
    let config = config();
    let mut zones = ZoneTracker::default();
    for (pass, (field, expected)) in
        [("ready_before", "initial"), ("ready_after", "following")].into_iter().enumerate()
    {
        let mut counts: OrderedMap<NodeZone, ReadyCounts> = OrderedMap::new();
        for (node, ready) in nodes.iter().zip(array_or_empty(&input[field])) {
            zones.ensure(&NodeZone::of(node), &config);
            if node.metadata.labels.get(&LABEL_EXCLUDE_DISRUPTION).is_none() {
                let ready = ready.as_str().map(parse_status);
                counts.entry(NodeZone::of(node)).or_default().add(ready);
            }
        }
        let now = SimTime::from_secs(T0 + 5 * pass as u64);
        zones.update_states(&counts, &config, now);
        let states: BTreeMap<String, &str> = zones
            .states()
            .map(|(zone, state)| (format!("{}/{}", zone.region, zone.zone), zone_state_name(state)))
            .collect();
        let empty = serde_json::Map::new();
        let expected: BTreeMap<String, &str> = expect[expected]
            .as_object()
            .unwrap_or(&empty)
            .iter()
            .map(|(zone, state)| {
                // Nodes without topology labels are in the unnamed zone.
                let zone = if zone.contains('/') { zone.clone() } else { format!("/{zone}") };
                (zone, state.as_str().unwrap_or_default())
            })
            .collect();
        check_eq(field, &states, &expected)?;
    }
    Ok(())
}

fn zone_state_name(state: ZoneState) -> &'static str {
    match state {
        ZoneState::Initial => "Initial",
        ZoneState::Normal => "Normal",
        ZoneState::PartialDisruption => "PartialDisruption",
        ZoneState::FullDisruption => "FullDisruption",
    }
}

/// The latest of the given times, in seconds, that is not after `now`.
fn latest_time_not_after(moments: &Value, now: u64) -> Option<u64> {
    array_or_empty(moments).iter().filter_map(Value::as_u64).filter(|moment| *moment <= now).max()
}

/// The node's state at `now`.
fn node(input: &Value, now: u64) -> Node {
    let mut node = Node { metadata: ObjectMeta::named("", "node0"), ..Node::default() };
    let age = input["node_age_s"].as_u64().unwrap_or(94_694_400);
    node.metadata.creation_timestamp = Some(Time(SimTime::from_secs(T0 - age)));
    let default = serde_json::json!({"Ready": "True"});
    let status = if input.get("status").is_some() { &input["status"] } else { &default };
    for (kind, status) in status.as_object().into_iter().flatten() {
        let status = parse_status(status.as_str().unwrap_or_default());
        let mut condition = Condition::new(kind.as_str().into(), status, Str::new(), Str::new());
        condition.last_heartbeat_time =
            latest_time_not_after(&input["status_heartbeats"], now).map(time_after_start);
        condition.last_transition_time = Some(time_after_start(0));
        node.status.conditions.0.push(condition);
    }
    node
}

/// Runs the node monitor passes and returns the last status update: the node conditions, whether the pods are
/// marked not ready, and the time of the update.
fn run_monitor_passes(input: &Value) -> Option<(Conditions, bool, u64)> {
    let config = config();
    let mut health = None;
    let mut last_write = None;
    for now in array_or_empty(&input["observe_at_s"]).iter().filter_map(Value::as_u64) {
        let node = node(input, now);
        let mut lease = Lease::default();
        lease.spec.renew_time =
            latest_time_not_after(&input["lease_renewed"], now).map(time_after_start);
        let lease = lease.spec.renew_time.is_some().then_some(lease);
        let observed =
            NodeHealthData::observe(health, &node, lease.as_ref(), time_after_start(now));
        if observed.is_silent(&config, time_after_start(now))
            && let Some(conditions) = unknown_conditions(&node, time_after_start(now))
        {
            last_write = Some((conditions, node.status.conditions.is_true(&READY), now));
        }
        health = Some(observed);
    }
    last_write
}

fn check_node_monitor(input: &Value, expect: &Value) -> Result<(), String> {
    let last_write = run_monitor_passes(input);
    if expect["change"] == "none" {
        return check_eq("written", &last_write.map(|(conditions, ..)| conditions), &None);
    }
    let Some((conditions, marked, now)) = last_write else {
        return Err("nothing was written".to_owned());
    };
    check_eq("moment", &Some(now), &expect["at_s"].as_u64())?;
    let mut expected = Vec::new();
    for row in array_or_empty(&expect["conditions"]) {
        let text = |index: usize| row[index].as_str().unwrap_or_default();
        expected.push((text(0), parse_status(text(1)), text(2)));
    }
    let got: Vec<(&str, ConditionStatus, &str)> = conditions
        .0
        .iter()
        .map(|condition| (condition.kind.as_str(), condition.status, condition.reason.as_str()))
        .collect();
    check_eq("conditions", &got, &expected)?;
    if let Some(message) = expect["message"].as_str() {
        let all = conditions.0.iter().all(|condition| condition.message == message);
        check_eq("every message is the expected one", &all, &true)?;
    }
    match expect["pods_marked_not_ready"].as_bool() {
        Some(expected) => check_eq("pods are marked", &marked, &expected),
        None => Ok(()),
    }
}

fn ready_pod() -> Pod {
    let mut pod = Pod::default();
    pod.status.conditions.0.push(Condition::new(READY, true, Str::new(), Str::new()));
    pod
}

fn check_pods_marked_not_ready(input: &Value, expect: &Value) -> Result<(), String> {
    let nodes = input["nodes"].as_u64().unwrap_or(1);
    let pods_per_node = input["pods_per_node"].as_u64().unwrap_or(1);
    let mut updates = 0u64;
    for _ in 0..nodes {
        let Some((_, true, now)) = run_monitor_passes(input) else { continue };
        for _ in 0..pods_per_node {
            let mut pod = ready_pod();
            let marked = pod_not_ready_condition(&pod, time_after_start(now))
                .ok_or("a ready pod is not marked")?;
            pod.status.conditions.set(marked, time_after_start(now));
            check_eq("marked again", &pod_not_ready_condition(&pod, time_after_start(now)), &None)?;
            updates += 1;
        }
    }
    if let Some(expected) = expect["pods_marked_not_ready"].as_bool() {
        check_eq("pods are marked", &(updates > 0), &expected)?;
    }
    match expect["pod_status_updates"].as_u64() {
        Some(expected) => check_eq("updates", &updates, &expected),
        None => Ok(()),
    }
}

/// Builds the numbered taints that upstream tests use, such as `testTaint1` and `testTaint2`.
fn taints(numbers: &Value) -> Vec<Taint> {
    let taint = |number: &Value| Taint {
        key: format!("testTaint{number}").into(),
        value: format!("test{number}").into(),
        effect: TaintEffect::NoExecute,
        time_added: None,
    };
    array_or_empty(numbers).iter().map(taint).collect()
}

fn tolerations(pairs: &Value) -> Vec<Toleration> {
    let toleration = |pair: &Value| Toleration {
        key: format!("testTaint{}", pair[0]).into(),
        value: format!("test{}", pair[0]).into(),
        effect: Some(TaintEffect::NoExecute),
        toleration_seconds: pair[1].as_i64(),
        ..Toleration::default()
    };
    array_or_empty(pairs).iter().map(toleration).collect()
}

/// How long the pod tolerates the taints; forever if it is unscheduled.
fn tolerated_time(pod_node: &str, taints: &[Taint], tolerations: &[Toleration]) -> TolerationTime {
    if pod_node.is_empty() || taints.is_empty() {
        return TolerationTime::Forever;
    }
    toleration_time(taints, tolerations)
}

/// Returns the time at which the pod is evicted if its toleration time changes to each of `states` in turn,
/// at 10 ms intervals.
fn eviction_time(states: &[TolerationTime]) -> Option<Time> {
    let mut timer = None;
    for (now, stay) in (0u64..).zip(states) {
        let now = Time(SimTime::from_secs(T0) + Span::millis(10 * now));
        timer = match EvictionTimer::decide(timer, *stay, now) {
            TimerDecision::Keep => timer,
            TimerDecision::Stay => None,
            TimerDecision::Go => return Some(now),
            TimerDecision::Start(timer) => Some(timer),
        };
    }
    timer.map(|timer| timer.due)
}

/// Checks deletion as upstream does: after the case's delay, plus up to 5 s if a deletion is expected
/// (`verifyPodActions`). Every deletion writes the condition first.
fn check_eviction(evicted_at: Option<Time>, case: &Value, expect: &Value) -> Result<(), String> {
    let slept = case["observe_after_s"].as_f64().unwrap_or(0.0);
    let timeout = if expect["deleted"] == true { 5.0 } else { 0.0 };
    let evicted_at = evicted_at.map(|at| at.0.since(SimTime::from_secs(T0)).as_secs_f64());
    // The 20 ms margin covers immediate evictions.
    let deleted = evicted_at.is_some_and(|secs| secs <= slept + timeout + 0.02);
    check_eq("deleted", &Some(deleted), &expect["deleted"].as_bool())?;
    check_eq("condition patched", &Some(deleted), &expect["condition_patched"].as_bool())
}

fn check_taint_eviction(input: &Value, expect: &Value) -> Result<(), String> {
    let (taints, tolerations) = (taints(&input["taints"]), tolerations(&input["tolerations"]));
    check_eviction(
        eviction_time(&[tolerated_time(text_or(input, "pod_node", ""), &taints, &tolerations)]),
        input,
        expect,
    )
}

fn check_eviction_after_update(input: &Value, expect: &Value) -> Result<(), String> {
    let states = if input.get("before").is_some() {
        let taints = taints(&input["taints"]);
        ["before", "after"].map(|state| {
            let state = &input[state];
            tolerated_time(
                text_or(state, "pod_node", ""),
                &taints,
                &tolerations(&state["tolerations"]),
            )
        })
    } else {
        let tolerations = tolerations(&input["tolerations"]);
        ["old_taints", "new_taints"]
            .map(|node| tolerated_time("node1", &taints(&input[node]), &tolerations))
    };
    check_eviction(eviction_time(&states), input, expect)
}

/// Changes a node's taints step by step and checks the pod's eviction timer after each step.
fn check_eviction_timer_steps(input: &Value, expect: &Value) -> Result<(), String> {
    let tolerations = tolerations(&input["tolerations"]);
    let (mut timer, mut runs) = (None, Vec::new());
    for (now, numbers) in
        (0u64..).zip(array_or_empty(first_field(input, &["taint_steps", "taints"])))
    {
        let now = Time(SimTime::from_secs(T0) + Span::millis(10 * now));
        timer = match EvictionTimer::decide(
            timer,
            tolerated_time("node1", &taints(numbers), &tolerations),
            now,
        ) {
            TimerDecision::Keep => timer,
            TimerDecision::Stay => None,
            TimerDecision::Go => return Err("it goes at once".to_owned()),
            TimerDecision::Start(timer) => Some(timer),
        };
        runs.push(timer.is_some());
    }
    let queued = array_or_empty(first_field(expect, &["queued", "queued_for_deletion"]));
    let expected: Vec<bool> = queued.iter().map(|value| *value == true).collect();
    check_eq("queued", &runs, &expected)?;
    // If the eviction timer is still running after the last step, the pod will be deleted.
    expect["deleted"]
        .as_bool()
        .map_or(Ok(()), |deleted| check_eq("deleted", &timer.is_some(), &deleted))
}

/// Recursively collects every string in `value` with its field name.
fn collect_strings<'a>(value: &'a Value, name: &'a str, found: &mut Vec<(&'a str, &'a str)>) {
    match value {
        Value::String(text) => found.push((name, text)),
        Value::Array(items) => items.iter().for_each(|item| collect_strings(item, name, found)),
        Value::Object(fields) => {
            fields.iter().for_each(|(name, value)| collect_strings(value, name, found));
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Checks the fields of the pod's Event.
fn check_pod_event(case: &ConformanceCase) -> Result<(), String> {
    let input = case.input();
    let mut fields = vec![("test", text_or(case.raw(), "test", "")), ("kind", case.kind())];
    collect_strings(input, "input", &mut fields);
    let cancels = fields.iter().any(|(_, text)| text.to_ascii_lowercase().contains("cancel"));
    let notice = if cancels { EvictionEvent::Cancelled } else { EvictionEvent::Marked };
    let pod = text_or(input, "pod", "test/test");
    let (namespace, name) = pod.split_once('/').unwrap_or((pod, pod));
    let PendingEvent { about: fields, kind, reason, message, .. } =
        notice.about(&ObjectKey::new(namespace, name));
    let fields = [
        ("reason", reason.to_string()),
        ("type", format!("{kind:?}")),
        ("message", message.to_string()),
        ("kind", fields.kind.to_string()),
        ("namespace", fields.namespace.to_string()),
        ("name", fields.name.to_string()),
    ];
    let mut expected = Vec::new();
    collect_strings(case.expect(), "message", &mut expected);
    if expected.is_empty() {
        return Err("nothing is expected".to_owned());
    }
    for (name, text) in expected {
        let got = fields.iter().find(|(field, _)| *field == name);
        let got = got.ok_or_else(|| format!("an Event has no field {name}"))?;
        check_eq(name, &got.1.as_str(), &text)?;
    }
    Ok(())
}

fn check_multi_pod_eviction(input: &Value, expect: &Value) -> Result<(), String> {
    let taints = taints(&input["taints_added"]);
    for (name, pairs) in input["pods"].as_object().into_iter().flatten() {
        let expected = expect["deleted_at_s"][name].as_u64();
        let got = eviction_time(&[tolerated_time("node1", &taints, &tolerations(pairs))]);
        let got = got.map(|at| at.0.since(SimTime::from_secs(T0)).as_secs());
        check_eq(name, &got, &expected)?;
        let is_kept = array_or_empty(&expect["kept"]).iter().any(|pod| pod == name);
        check_eq("kept", &got.is_none(), &is_kept)?;
    }
    Ok(())
}

fn check_eviction_delay(input: &Value, expect: &Value) -> Result<(), String> {
    let times: Vec<Option<i64>> =
        array_or_empty(&input["tolerationSeconds"]).iter().map(Value::as_i64).collect();
    let expected = match expect["delay_s"].as_u64() {
        Some(secs) => TolerationTime::For(Span::secs(secs)),
        None => TolerationTime::Forever,
    };
    check_eq("delay", &min_toleration_time(&times), &expected)
}
