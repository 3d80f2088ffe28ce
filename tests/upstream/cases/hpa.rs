//! `k8s/hpa`: replica calculation, scaling rates and stabilization.

use std::sync::Arc;

use prova_api::conditions::Condition;
use prova_api::pod::PodPhase;
use prova_api::well_known_constants::{CPU, READY};
use prova_api::{Container, ObjectMeta, Pod, Quantity, Str, Time};
use prova_controllers::hpa::Config;
use prova_controllers::hpa::replica_calculator::{
    CalculatorContext, PodMetric, PodMetricMap, ReplicaProposal, Tolerances,
    per_pod_value_replicas, replicas_for_average_value, replicas_for_resource,
    replicas_for_total_value,
};
use prova_controllers::hpa::scaling_behavior::{
    BehaviorRules, DirectionRules, PolicyAmount, RatePolicy, ReplicaRange, ScaleEvent, ScaleEvents,
    SelectPolicy, apply_limits, replica_change_in_period,
};
use prova_controllers::hpa::stabilization::{
    Recommendation, StabilizationWindows, stabilize_recommendation,
};
use prova_kernel::{SimTime, Span};
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};

/// The current time in the tests, large enough that subtracting an age cannot underflow.
const NOW: SimTime = SimTime::from_secs(1_000_000);

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "replica_calc" => check_replica_calculation(input, expect),
        "behavior_rate" => check_behavior_rate(input, expect),
        "stabilize" => check_stabilization(input, expect),
        "scale_events" => check_scale_events(input, expect),
        _ => case.unknown_kind(),
    }
}

fn i32_or_zero(value: &Value) -> i32 {
    value.as_i64().and_then(|number| i32::try_from(number).ok()).unwrap_or_default()
}

fn secs(value: &Value) -> Span {
    Span::secs(value.as_u64().unwrap_or_default())
}

fn time_ago(age: Span) -> Time {
    Time(NOW.saturating_sub(age))
}

fn array_or_empty(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The configuration used by upstream's tests.
fn config() -> Config {
    Config {
        cpu_initialization_period: Span::mins(2),
        initial_readiness_delay: Span::secs(10),
        ..Config::default()
    }
}

/// A pod with two containers that have the same request.
fn pod(index: usize, raw: &Value) -> Arc<Pod> {
    let metadata = ObjectMeta::named("test-namespace", format!("pod-{index}"));
    let mut pod = Pod { metadata, ..Pod::default() };
    let mut container = Container::default();
    if let Some(milli) = raw["request_m"].as_i64() {
        container.resources.requests.insert(CPU, Quantity::from_milli(milli));
    }
    pod.spec.containers = [container.clone(), container].into();
    pod.status.phase = match text_or(raw, "phase", "Running") {
        "Pending" => PodPhase::Pending,
        "Failed" => PodPhase::Failed,
        _ => PodPhase::Running,
    };
    let age = match text_or(raw, "started", "old") {
        "hot" => Span::ZERO,
        "cool" => Span::mins(3),
        _ => Span::hours(1),
    };
    pod.status.start_time = Some(time_ago(age));
    // An unready pod has been unready since it started.
    let ready = raw["ready"].as_bool().unwrap_or(true);
    let mut condition = Condition::new(READY, ready, Str::new(), Str::new());
    condition.last_transition_time = Some(time_ago(age));
    pod.status.conditions.0.push(condition);
    if raw["deleted"] == true {
        pod.metadata.deletion_timestamp = Some(Time(NOW));
    }
    Arc::new(pod)
}

fn metric(value: i64) -> PodMetric {
    PodMetric { at: Time(NOW), window: Span::mins(1), value }
}

/// Builds one pod metric per value, starting at `pod-0`. Each value is multiplied by `factor`, the number of
/// containers per pod.
fn build_pod_metrics(values: &Value, factor: i64) -> PodMetricMap {
    let values = array_or_empty(values).iter().filter_map(Value::as_i64);
    let sample = |(index, value)| (Str::from(format!("pod-{index}")), metric(value * factor));
    values.enumerate().map(sample).collect()
}

/// Parses `tolerances: [down, up]`, defaulting to the controller's configured tolerance.
fn tolerances(input: &Value, config: &Config) -> Tolerances {
    let tolerance = |index: usize| input["tolerances"][index].as_f64().unwrap_or(config.tolerance);
    Tolerances { down: tolerance(0), up: tolerance(1) }
}

fn check_replica_calculation(input: &Value, expect: &Value) -> Result<(), String> {
    let pods: Vec<Arc<Pod>> = array_or_empty(&input["pods"])
        .iter()
        .enumerate()
        .map(|(index, raw)| pod(index, raw))
        .collect();
    let config = config();
    let current = i32_or_zero(&input["current"]);
    let tolerances = tolerances(input, &config);
    let cx =
        CalculatorContext { now: Time(NOW), config: &config, pods: &pods, current, tolerances };
    let spec = &input["metric"];
    let target = spec["target_m"].as_i64().unwrap_or_default();
    let total = array_or_empty(&spec["values_m"]).iter().filter_map(Value::as_i64);
    let total = total.fold(0i64, i64::saturating_add);
    let result = match text_or(spec, "type", "") {
        "resource" => {
            let mut metrics = build_pod_metrics(&spec["usage_m"], 2);
            for (name, value) in spec["usage_by_pod"].as_object().into_iter().flatten() {
                let value = value.as_i64().unwrap_or_default();
                metrics.insert(name.as_str().into(), metric(value * 2));
            }
            let name = Str::from(text_or(spec, "resource", "cpu"));
            replicas_for_resource(&cx, &name, i32_or_zero(&spec["target_utilization"]), metrics)
        }
        "pods" => {
            replicas_for_average_value(&cx, None, target, build_pod_metrics(&spec["values_m"], 1))
        }
        "object" | "external" => replicas_for_total_value(&cx, target, total),
        "object_per_pod" | "external_per_pod" => {
            Ok(per_pod_value_replicas(&cx, current, target, total))
        }
        other => return Err(format!("unknown type of metric: {other}")),
    };
    check_proposal(result, expect)
}

fn check_proposal(result: Result<ReplicaProposal, Str>, expect: &Value) -> Result<(), String> {
    match (result, expect["error"].as_str()) {
        (Err(error), Some(expected)) => {
            // Cases paraphrase the error, so match their words in order, ignoring articles.
            let mut words = error.split(' ');
            let mut keywords =
                expected.split(' ').filter(|word| !["a", "an", "the"].contains(word));
            if keywords.all(|expected| words.any(|word| word == expected)) {
                Ok(())
            } else {
                Err(format!("error: got {error:?}, expected {expected:?}"))
            }
        }
        (Err(error), None) => Err(format!("an unexpected error: {error}")),
        (Ok(proposal), Some(expected)) => {
            Err(format!("{proposal:?} instead of error {expected:?}"))
        }
        (Ok(proposal), None) => {
            check_eq("replicas", &proposal.replicas, &i32_or_zero(&expect["replicas"]))?;
            check_eq("usage", &Some(proposal.usage), &expect["utilization"].as_i64())?;
            match expect["raw_m"].as_i64() {
                Some(raw) => check_eq("raw", &proposal.raw, &raw),
                None => Ok(()),
            }
        }
    }
}

/// Parses the scale-up or scale-down rules, falling back to `defaults`.
fn parse_scaling_rules(raw: &Value, mut defaults: DirectionRules) -> DirectionRules {
    if raw.is_null() {
        return defaults;
    }
    let policy = |name: &str, amount: fn(i32) -> PolicyAmount| {
        let pair = array_or_empty(&raw[name]);
        let [value, period] = pair else { return None };
        Some(RatePolicy { amount: amount(i32_or_zero(value)), period: secs(period) })
    };
    defaults.select = match text_or(raw, "select", "Max") {
        "Min" => SelectPolicy::Min,
        "Disabled" => SelectPolicy::Disabled,
        _ => SelectPolicy::Max,
    };
    defaults.policies =
        [policy("pods", PolicyAmount::Pods), policy("percent", PolicyAmount::Percent)]
            .into_iter()
            .flatten()
            .collect();
    defaults
}

/// Builds scale events that are spread evenly within the period.
fn spread_events(raw: &Value) -> Vec<ScaleEvent> {
    let changes = array_or_empty(&raw["changes"]);
    let parts = u64::try_from(changes.len()).unwrap_or(u64::MAX) + 1;
    let period = secs(&raw["total_period_s"]);
    (1u64..)
        .zip(changes)
        .map(|(index, change)| ScaleEvent {
            change: i32_or_zero(change),
            at: time_ago(period.scaled(index, parts)),
            outdated: false,
        })
        .collect()
}

fn check_behavior_rate(input: &Value, expect: &Value) -> Result<(), String> {
    let directions = BehaviorRules {
        up: parse_scaling_rules(&input["up"], DirectionRules::default_up()),
        down: parse_scaling_rules(&input["down"], DirectionRules::default_down()),
    };
    let events = ScaleEvents {
        up: spread_events(&input["up_events"]),
        down: spread_events(&input["down_events"]),
    };
    let range = ReplicaRange { min: i32_or_zero(&input["min"]), max: i32_or_zero(&input["max"]) };
    let numbers = (i32_or_zero(&input["current"]), i32_or_zero(&input["desired"]));
    let limited = apply_limits(numbers, range, (&directions, &events), Time(NOW));
    check_eq("replicas", &limited.replicas, &i32_or_zero(&expect["replicas"]))?;
    check_eq("condition", &limited.reason.as_str(), &text_or(expect, "condition", ""))
}

fn check_stabilization(input: &Value, expect: &Value) -> Result<(), String> {
    let mut past: Vec<Recommendation> = array_or_empty(&input["recommendations"])
        .iter()
        .map(|pair| Recommendation {
            replicas: i32_or_zero(&pair[0]),
            at: time_ago(secs(&pair[1])),
        })
        .collect();
    let windows = StabilizationWindows {
        up: secs(&input["up_window_s"]),
        down: secs(&input["down_window_s"]),
    };
    let numbers = (i32_or_zero(&input["current"]), i32_or_zero(&input["desired"]));
    let (replicas, reason, _) = stabilize_recommendation(&mut past, numbers, windows, Time(NOW));
    check_eq("replicas", &replicas, &i32_or_zero(&expect["replicas"]))?;
    if let Some(expected) = expect["condition"].as_str() {
        check_eq("condition", &reason.as_str(), &expected)?;
    }
    if expect["kept"].is_array() {
        let retained: Vec<i32> = past.iter().map(|entry| entry.replicas).collect();
        let expected: Vec<i32> = array_or_empty(&expect["kept"]).iter().map(i32_or_zero).collect();
        check_eq("kept", &retained, &expected)?;
    }
    Ok(())
}

fn check_scale_events(input: &Value, expect: &Value) -> Result<(), String> {
    let event = |pair: &Value| ScaleEvent {
        change: i32_or_zero(&pair[0]),
        at: time_ago(secs(&pair[1])),
        outdated: false,
    };
    let up: Vec<ScaleEvent> = array_or_empty(&input["events"]).iter().map(event).collect();
    let mut events = ScaleEvents { up, down: Vec::new() };
    let changed = replica_change_in_period(&events.up, Span::mins(1), Time(NOW));
    check_eq("change in the last minute", &changed, &i32_or_zero(&expect["change_in_last_60s"]))?;
    let directions = input["policies_periods_s"].as_array().map(|periods| {
        let policy = |period| RatePolicy { amount: PolicyAmount::Pods(7), period: secs(period) };
        let mut up = DirectionRules::default_up();
        up.policies = periods.iter().map(policy).collect();
        BehaviorRules { up, down: DirectionRules::default_down() }
    });
    events.store(directions.as_ref(), (0, i32_or_zero(&input["store_change"])), Time(NOW));
    let retained: Vec<(i32, bool)> =
        events.up.iter().map(|event| (event.change, event.outdated)).collect();
    let expected: Vec<(i32, bool)> = array_or_empty(&expect["events_after"])
        .iter()
        .map(|pair| (i32_or_zero(&pair[0]), pair[1].as_bool().unwrap_or_default()))
        .collect();
    check_eq("events", &retained, &expected)
}
