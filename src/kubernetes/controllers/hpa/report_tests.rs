//! Tests that the report of a sync is the calculation by which the controller scaled.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use super::super::test_harness::{Harness, default_namespace_key, mark_pod_ready};
use super::tests::{deployment_replicas, harness_with_hpa, set_metrics, set_pods};
use super::*;
use crate::api::well_known_constants::CPU;
use crate::api::{Container, Deployment, ObjectMeta, Quantity};
use crate::wire::decision_reasons::DecisionReason;
use crate::wire::hpa_report::{
    ExclusionReason, HpaReport, MetricCalculation, MetricDefinition, ProposalHold, ReplicaLimit,
    TargetType,
};

const REQUEST_MILLI: i64 = 500;
const MAX_REPLICAS: i32 = 14;
/// Shorter than the sync period, so that each step contains at most one sync.
const STEP: Span = Span::secs(5);

fn take_reports(harness: &mut Harness) -> Vec<Arc<HpaReport>> {
    let reports = harness.reasons.drain(..).filter_map(|note| {
        let DecisionReason::HpaSync(report) = note.reason else { return None };
        Some(report)
    });
    reports.collect()
}

fn resource_metric(name: &str, target: &Value) -> Value {
    json!({"type": "Resource", "resource": {"name": name, "target": target}})
}

fn any_metrics() -> impl Strategy<Value = Vec<Value>> {
    let utilization = |name: &str, percent: i32| {
        resource_metric(name, &json!({"type": "Utilization", "averageUtilization": percent}))
    };
    let average = |milli: i32| {
        resource_metric(
            "cpu",
            &json!({"type": "AverageValue", "averageValue": format!("{milli}m")}),
        )
    };
    let metric = prop_oneof![
        6 => (20..130i32).prop_map(move |percent| utilization("cpu", percent)),
        4 => (100..600i32).prop_map(average),
        // The pods request no memory, so this metric fails.
        1 => Just(utilization("memory", 50)),
    ];
    prop::collection::vec(metric, 1..3)
}

fn any_behavior() -> impl Strategy<Value = Value> {
    let rules = || {
        let kind = prop::sample::select(vec!["Pods", "Percent"]);
        (0..90i32, kind, 1..4i32, 15..90i32, 0..300i32).prop_map(
            |(window, kind, amount, period, tolerance)| {
                let value = if kind == "Pods" { amount } else { amount * 30 };
                json!({
                    "stabilizationWindowSeconds": window,
                    "policies": [{"type": kind, "value": value, "periodSeconds": period}],
                    "tolerance": format!("{tolerance}m"),
                })
            },
        )
    };
    let behavior =
        (rules(), rules()).prop_map(|(up, down)| json!({"scaleUp": up, "scaleDown": down}));
    prop_oneof![1 => Just(Value::Null), 2 => behavior]
}

/// Stands in for the ReplicaSet controller, the kubelets and the metrics server.
struct Workload {
    /// The time that a new pod takes to become ready, and then to get its first sample.
    start_time: Span,
    sample_delay: Span,
    created: u32,
}

impl Workload {
    /// Moves the pods toward the Deployment's replica count, and divides `load` millicores among the ready ones.
    fn update(&mut self, harness: &mut Harness, load: u64) {
        let replicas = usize::try_from(deployment_replicas(harness)).unwrap();
        let existing = harness.list_objects::<Pod>();
        for pod in existing.iter().skip(replicas) {
            harness.remove(Kind::Pod, &pod.key());
        }
        for _ in existing.len()..replicas {
            self.created += 1;
            let metadata = ObjectMeta::named("default", format!("web-new-{:03}", self.created));
            let mut pod = Pod { metadata, ..Pod::default() };
            pod.metadata.labels = [("app", "web")].into_iter().collect();
            let mut container = Container::default();
            container.resources.requests.insert(CPU, Quantity::from_milli(REQUEST_MILLI));
            pod.spec.containers = [container].into();
            let key = pod.key();
            harness.create(pod);
            let now = Time(harness.now);
            harness.modify::<Pod>(&key, |pod| pod.status.start_time = Some(now));
        }

        let now = harness.now;
        let age = |pod: &Pod| now.since(pod.status.start_time.unwrap_or_default().0);
        for pod in harness.list_objects::<Pod>() {
            if !pod.is_ready() && age(&pod) >= self.start_time {
                mark_pod_ready(harness, &pod.key());
            }
        }
        let mut ready = harness.list_objects::<Pod>();
        ready.retain(|pod| pod.is_ready());
        harness.cpu.clear();
        for pod in ready.iter().filter(|pod| age(pod) >= self.start_time + self.sample_delay) {
            harness.cpu.insert(pod.metadata.name.clone(), load / ready.len() as u64);
        }
    }
}

/// Recomputes one metric's proposal from the pods' real usage and the reported assumptions.
fn check_calculation(
    harness: &Harness,
    definition: &MetricDefinition,
    calculation: &MetricCalculation,
    current: i32,
) {
    // All ready pods use the same amount.
    let usage = i64::try_from(*harness.cpu.values().next().expect("a sample")).unwrap();
    let is_utilization = definition.target_type == TargetType::Utilization;
    let average = |sum: i64, pods: i64| {
        if is_utilization { sum * 100 / (pods * REQUEST_MILLI) * 1_000 } else { sum / pods }
    };
    assert_eq!(calculation.value, average(usage, 1));

    let mut pods = i64::from(calculation.measured_pods);
    let (mut sum, mut reported) = (usage * pods, pods);
    for excluded in &calculation.excluded {
        for name in &excluded.names {
            let is_ready = harness.get::<Pod>(&default_namespace_key(name)).unwrap().is_ready();
            let reason = match (is_ready, harness.cpu.get(name)) {
                (false, _) => ExclusionReason::Unready,
                (true, None) => ExclusionReason::Missing,
                (true, Some(_)) => ExclusionReason::NewlyReady,
            };
            assert_eq!(excluded.reason, reason, "{name}");
        }
        let count = i64::try_from(excluded.count).unwrap();
        reported += count;
        if let Some(assumed) = excluded.assumed {
            pods += count;
            sum += count * if is_utilization { assumed * REQUEST_MILLI / 100_000 } else { assumed };
        }
    }
    assert_eq!(usize::try_from(reported).unwrap(), harness.list_objects::<Pod>().len());

    let formula = calculation.formula;
    assert_eq!((formula.pods.map(i64::from), formula.value), (Some(pods), average(sum, pods)));
    let ratio = formula.value as f64 / definition.target as f64;
    assert_eq!(f64::from(formula.result), (ratio * pods as f64).ceil());

    let is_above = formula.value > definition.target;
    let is_justified = match calculation.hold {
        None => true,
        Some(ProposalHold::Tolerance(share)) => {
            (formula.value - definition.target).abs() * 100_000
                <= definition.target * i64::from(share)
        }
        Some(ProposalHold::Reversed) => is_above != (calculation.value > definition.target),
        Some(ProposalHold::WrongDirection) => is_above == (formula.result < current),
    };
    assert!(is_justified, "{calculation:?}");
    let proposal = if calculation.hold.is_some() { current } else { formula.result };
    assert_eq!(calculation.proposal, proposal);
}

/// The replica count that follows from a report's steps. `proposals` are the earlier ones, with their times.
fn replicas_from_report(
    report: &HpaReport,
    min_replicas: i32,
    proposals: &mut Vec<(Time, i32)>,
    now: Time,
) -> i32 {
    let valid = report.metrics.iter().filter_map(|metric| metric.calculation());
    let highest = valid.map(|calculation| calculation.proposal).max();
    let HpaOutcome::Recommended(recommendation) = &report.outcome else {
        if report.outcome == HpaOutcome::OutOfRange {
            return report.current.clamp(min_replicas, MAX_REPLICAS);
        }
        assert!(highest < Some(report.current), "{report:?}");
        return report.current;
    };
    let deciding = report.metrics[recommendation.metric].calculation().expect("a valid metric");
    assert_eq!([Some(deciding.proposal), highest], [Some(recommendation.proposal); 2]);

    let mut replicas = recommendation.proposal;
    if let Some(stabilization) = recommendation.stabilization {
        let is_raised = stabilization.replicas > replicas;
        let is_supported = proposals.iter().any(|(at, earlier)| {
            let holds = *earlier == stabilization.replicas
                || (*earlier > stabilization.replicas) == is_raised;
            holds && now.0.since(at.0) <= stabilization.window + STEP
        });
        assert!(is_supported, "{report:?} after {proposals:?}");
        replicas = stabilization.replicas;
    }
    proposals.push((now, recommendation.proposal));

    match recommendation.limit {
        None => replicas,
        Some(ReplicaLimit::MaxReplicas) if replicas > MAX_REPLICAS => MAX_REPLICAS,
        Some(ReplicaLimit::MinReplicas) if replicas < min_replicas => min_replicas,
        Some(ReplicaLimit::ScaleUpPolicy)
            if (report.current..replicas).contains(&report.desired) =>
        {
            report.desired
        }
        Some(ReplicaLimit::ScaleDownPolicy)
            if (replicas + 1..=report.current).contains(&report.desired) =>
        {
            report.desired
        }
        Some(limit) => panic!("{limit:?} does not apply to {replicas} in {report:?}"),
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 96,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn reported_calculation_gives_the_replica_count_that_was_written(
        loads in prop::collection::vec((0..5_000u64, 3..20u32), 2..7),
        start_secs in 0..70u64,
        sample_secs in 0..40u64,
        min_replicas in 1..5i32,
        metrics in any_metrics(),
        behavior in any_behavior(),
    ) {
        let mut harness = harness_with_hpa(3);
        harness.config.hpa.downscale_stabilization = Span::secs(60);
        set_metrics(&mut harness, Value::Array(metrics));
        harness.modify::<HorizontalPodAutoscaler>(&default_namespace_key("web"), |scaler| {
            (scaler.spec.min_replicas, scaler.spec.max_replicas) = (min_replicas, MAX_REPLICAS);
            scaler.spec.behavior = serde_json::from_value(behavior).expect("a behavior");
        });
        let (start_time, sample_delay) = (Span::secs(start_secs), Span::secs(sample_secs));
        let mut workload = Workload { start_time, sample_delay, created: 0 };

        let mut proposals = Vec::new();
        for load in loads.into_iter().flat_map(|(load, steps)| (0..steps).map(move |_| load)) {
            workload.update(&mut harness, load);
            let mut expected = deployment_replicas(&harness);
            harness.advance_clock(STEP);
            for report in take_reports(&mut harness) {
                let now = Time(harness.now);
                prop_assert_eq!(report.current, expected);
                if proposals.is_empty() {
                    // The controller begins with the current count as its only recommendation.
                    proposals.push((now, report.current));
                }
                for metric in &report.metrics {
                    if let Some(calculation) = metric.calculation() {
                        check_calculation(&harness, &metric.definition, calculation, report.current);
                    }
                }
                expected = replicas_from_report(&report, min_replicas, &mut proposals, now);
                prop_assert_eq!(report.desired, expected);
            }
            prop_assert_eq!(deployment_replicas(&harness), expected);
        }
        prop_assert!(!proposals.is_empty(), "no sync was reported");
    }
}

#[test]
fn steady_sync_repeats_the_previous_one_but_a_second_rescale_does_not() {
    let mut harness = harness_with_hpa(3);
    harness.advance_clock(Span::secs(31));
    let steady = take_reports(&mut harness);
    assert!(steady[1] != steady[0] && steady[1].repeats(&steady[0]));

    set_pods(&mut harness, 3, 500);
    for _ in 0..2 {
        harness.advance_clock(Span::secs(15));
        assert_eq!(deployment_replicas(&harness), 6);
        harness.modify::<Deployment>(&default_namespace_key("web"), |web| web.spec.replicas = 3);
    }
    let rescales = take_reports(&mut harness);
    assert!(rescales[1].metrics == rescales[0].metrics && !rescales[1].repeats(&rescales[0]));
}
