//! Tests HorizontalPodAutoscalers using a metrics server that responds immediately.

use super::super::test_harness::{Harness, default_namespace_key, mark_pod_ready, web_deployment};
use super::*;
use crate::api::horizontal_pod_autoscaler::{
    MetricSpec, MetricTarget, ResourceMetric, ScalingBehavior, ScalingPolicy, ScalingRules,
};
use crate::api::well_known_constants::CPU;
use crate::api::{Container, Deployment, Object, ObjectMeta, Quantity, ReplicationController};
use crate::kernel::OrderedSet;
use serde_json::{Value, json};

/// Creates a harness with the Deployment `default/web`, whose pods request 500m CPU each, and an HPA with a
/// 50% target.
pub(super) fn harness_with_hpa(replicas: i32) -> Harness {
    let mut harness = Harness::with_controller::<HorizontalPodAutoscalerController>();
    harness.create(web_deployment(replicas, "app:1"));
    let mut scaler = HorizontalPodAutoscaler {
        metadata: ObjectMeta::named("default", "web"),
        ..Default::default()
    };
    scaler.spec.scale_target_ref.name = "web".into();
    scaler.spec.max_replicas = 10;
    let target = MetricTarget {
        kind: "Utilization".into(),
        average_utilization: Some(50),
        average_value: None,
    };
    let resource = Some(ResourceMetric { name: CPU, target });
    scaler.spec.metrics =
        vec![MetricSpec { kind: "Resource".into(), resource, ..MetricSpec::default() }];
    harness.create(scaler);
    set_pods(&mut harness, replicas, 250);
    harness
}

/// Replaces the pods with `count` long-running ones that each use `milli` millicores.
pub(super) fn set_pods(harness: &mut Harness, count: i32, milli: u64) {
    for pod in harness.list_objects::<Pod>() {
        harness.remove(Kind::Pod, &pod.key());
    }
    harness.cpu.clear();
    for number in 0..count {
        let name = format!("web-{number}");
        let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Default::default() };
        pod.metadata.labels = [("app", "web")].into_iter().collect();
        let mut container = Container::default();
        container.resources.requests.insert(CPU, Quantity::from_milli(500));
        pod.spec.containers = [container].into();
        pod.status.start_time = Some(Time::default());
        let key = pod.key();
        harness.create(pod);
        mark_pod_ready(harness, &key);
        harness.cpu.insert(key.name, milli);
    }
    harness.run_until_idle();
}

pub(super) fn deployment_replicas(harness: &Harness) -> i32 {
    harness.get::<Deployment>(&default_namespace_key("web")).map_or(-1, |web| web.spec.replicas)
}

fn hpa_condition(harness: &Harness, kind: &Str) -> (ConditionStatus, Str) {
    let scaler = harness.get::<HorizontalPodAutoscaler>(&default_namespace_key("web"));
    let condition = scaler.and_then(|scaler| scaler.status.conditions.get(kind).cloned());
    condition.map_or((ConditionStatus::Unknown, Str::new()), |condition| {
        (condition.status, condition.reason)
    })
}

fn take_unique_events(harness: &mut Harness) -> Vec<String> {
    let (mut events, mut unique) = (harness.event_messages(), OrderedSet::new());
    harness.events.clear();
    events.retain(|event| unique.insert(event.clone()));
    events
}

fn set_scale_target(harness: &mut Harness, api_version: &str, kind: &str) {
    let target = json!({"apiVersion": api_version, "kind": kind, "name": "web"});
    harness.modify::<HorizontalPodAutoscaler>(&default_namespace_key("web"), |scaler| {
        scaler.spec.scale_target_ref = serde_json::from_value(target).expect("a target");
    });
}

pub(super) fn set_metrics(harness: &mut Harness, metrics: Value) {
    harness.modify::<HorizontalPodAutoscaler>(&default_namespace_key("web"), |scaler| {
        scaler.spec.metrics = serde_json::from_value(metrics).expect("metrics");
    });
}

fn container_metric(container: &str) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": 50});
    let source = json!({"name": "cpu", "container": container, "target": target});
    json!([{"type": "ContainerResource", "containerResource": source}])
}

#[test]
fn hpa_does_not_scale_when_usage_equals_the_target() {
    let mut harness = harness_with_hpa(3);
    harness.advance_clock(Span::secs(16));
    assert_eq!(harness.take_writes(), ["update HorizontalPodAutoscaler"]);
    assert_eq!(hpa_condition(&harness, &ABLE_TO_SCALE).1, "ReadyForNewScale");
    assert_eq!(hpa_condition(&harness, &SCALING_ACTIVE).1, "ValidMetricFound");
    assert_eq!(
        hpa_condition(&harness, &desired_replicas::SCALING_LIMITED).0,
        ConditionStatus::False
    );
    harness.advance_clock(Span::secs(60));
    assert_eq!(harness.take_writes(), [""; 0], "nothing changed, nothing is written");
}

#[test]
fn doubled_load_doubles_replicas_at_the_next_sync() {
    let mut harness = harness_with_hpa(3);
    set_pods(&mut harness, 3, 500);
    harness.advance_clock(Span::secs(14));
    assert_eq!(deployment_replicas(&harness), 3);
    harness.advance_clock(Span::secs(2));
    assert_eq!(deployment_replicas(&harness), 6);
    let reason = "cpu resource utilization (percentage of request) above target";
    assert_eq!(
        harness.event_messages(),
        [format!("SuccessfulRescale: New size: 6; reason: {reason}")]
    );
    assert_eq!(hpa_condition(&harness, &ABLE_TO_SCALE).1, "SucceededRescale");
}

#[test]
fn scale_down_waits_for_the_stabilization_window() {
    let mut harness = harness_with_hpa(6);
    harness.advance_clock(Span::secs(20));
    set_pods(&mut harness, 6, 50);
    harness.advance_clock(Span::secs(280));
    assert_eq!(deployment_replicas(&harness), 6);
    assert_eq!(hpa_condition(&harness, &ABLE_TO_SCALE).1, "ScaleDownStabilized");
    harness.advance_clock(Span::secs(45));
    assert_eq!(deployment_replicas(&harness), 2);
    assert_eq!(
        harness.event_messages(),
        ["SuccessfulRescale: New size: 2; reason: All metrics below target"]
    );
}

#[test]
fn missing_metrics_prevent_scaling_and_record_events() {
    let mut harness = harness_with_hpa(3);
    harness.cpu.clear();
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 3);
    let no_metrics = "failed to get cpu utilization: unable to get metrics for resource cpu: no \
                      metrics returned from resource metrics API";
    assert_eq!(
        harness.event_messages(),
        [
            format!("FailedGetResourceMetric: {no_metrics}"),
            format!(
                "FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: \
             failed to get cpu resource metric value: {no_metrics}"
            )
        ]
    );
    let (status, reason) = hpa_condition(&harness, &SCALING_ACTIVE);
    assert_eq!((status, reason.as_str()), (ConditionStatus::False, "FailedGetResourceMetric"));
}

#[test]
fn policy_limits_the_scale_up_rate() {
    let mut harness = harness_with_hpa(2);
    harness.modify::<HorizontalPodAutoscaler>(&default_namespace_key("web"), |scaler| {
        let policy = ScalingPolicy { kind: "Pods".into(), value: 1, period_seconds: 60 };
        let up = ScalingRules { policies: Some(vec![policy]), ..Default::default() };
        scaler.spec.behavior = Some(ScalingBehavior { scale_up: Some(up), scale_down: None });
    });
    set_pods(&mut harness, 2, 500);
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 3, "one pod a minute");
    assert_eq!(hpa_condition(&harness, &desired_replicas::SCALING_LIMITED).1, "ScaleUpLimit");
    set_pods(&mut harness, 3, 500);
    harness.advance_clock(Span::secs(45));
    assert_eq!(deployment_replicas(&harness), 3);
    harness.advance_clock(Span::secs(30));
    assert_eq!(deployment_replicas(&harness), 4);
}

#[test]
fn behavior_overrides_the_default_tolerance() {
    let mut harness = harness_with_hpa(3);
    harness.modify::<HorizontalPodAutoscaler>(&default_namespace_key("web"), |scaler| {
        let up = ScalingRules { tolerance: Some(Quantity::from_milli(500)), ..Default::default() };
        scaler.spec.behavior = Some(ScalingBehavior { scale_up: Some(up), scale_down: None });
    });
    set_pods(&mut harness, 3, 350);
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 3, "40 % above the target");
    set_pods(&mut harness, 3, 400);
    harness.advance_clock(Span::secs(35));
    assert_eq!(deployment_replicas(&harness), 5, "60 % above the target");
}

#[test]
fn replica_bounds_apply_without_metrics() {
    let mut harness = harness_with_hpa(3);
    harness.modify::<HorizontalPodAutoscaler>(&default_namespace_key("web"), |scaler| {
        scaler.spec.max_replicas = 2
    });
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 2);
    assert_eq!(
        harness.event_messages(),
        [
            "SuccessfulRescale: New size: 2; reason: Current number of replicas above Spec.MaxReplicas"
        ]
    );
    harness.modify::<Deployment>(&default_namespace_key("web"), |web| web.spec.replicas = 0);
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 0, "a target of zero is left alone");
    assert_eq!(hpa_condition(&harness, &SCALING_ACTIVE).1, "ScalingDisabled");
}

#[test]
fn target_that_was_scaled_to_zero_has_no_current_metrics() {
    let metric_count = |harness: &Harness| {
        let scaler = harness.get::<HorizontalPodAutoscaler>(&default_namespace_key("web"));
        scaler.map(|scaler| scaler.status.current_metrics.len())
    };
    let mut harness = harness_with_hpa(3);
    set_pods(&mut harness, 3, 500);
    harness.advance_clock(Span::secs(16));
    assert_eq!(metric_count(&harness), Some(1));

    harness.modify::<Deployment>(&default_namespace_key("web"), |web| web.spec.replicas = 0);
    harness.advance_clock(Span::secs(16));
    assert_eq!(metric_count(&harness), Some(0));
}

#[test]
fn target_in_another_api_group_is_not_scaled() {
    let mut harness = harness_with_hpa(3);
    set_pods(&mut harness, 3, 500);
    for (version, kind, message) in [
        ("", "Deployment", "no matches for kind \"Deployment\" in group \"\""),
        (
            "extensions/v1beta1",
            "Deployment",
            "no matches for kind \"Deployment\" in group \"extensions\"",
        ),
        ("apps/v1", "DaemonSet", "the server could not find the requested resource"),
        ("apps/v1", "StatefulSet", "statefulsets.apps \"web\" not found"),
    ] {
        set_scale_target(&mut harness, version, kind);
        harness.advance_clock(Span::secs(16));
        assert_eq!(deployment_replicas(&harness), 3);
        assert_eq!(take_unique_events(&mut harness), [format!("FailedGetScale: {message}")]);
        let (status, reason) = hpa_condition(&harness, &ABLE_TO_SCALE);
        assert_eq!((status, reason.as_str()), (ConditionStatus::False, "FailedGetScale"));
    }
    // The API version is ignored; only the group must match.
    set_scale_target(&mut harness, "apps/v1beta1", "Deployment");
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 6);
}

#[test]
fn replication_controller_can_be_scaled() {
    let mut harness = harness_with_hpa(3);
    let metadata = ObjectMeta::named("default", "web");
    let mut old = ReplicationController { metadata, ..ReplicationController::default() };
    old.spec.replicas = 3;
    old.spec.selector = [("app", "web")].into_iter().collect();
    harness.create(old);
    set_scale_target(&mut harness, "v1", "ReplicationController");
    set_pods(&mut harness, 3, 500);
    harness.advance_clock(Span::secs(16));
    let old = harness.get::<ReplicationController>(&default_namespace_key("web"));
    assert_eq!(old.map(|old| old.spec.replicas), Some(6));
}

#[test]
fn container_metric_uses_the_container_request() {
    let mut harness = harness_with_hpa(2);
    for pod in harness.list_objects::<Pod>() {
        harness.modify::<Pod>(&pod.key(), |pod| {
            let mut app = Container { name: "app".into(), ..Container::default() };
            app.resources.requests.insert(CPU, Quantity::from_milli(250));
            let sidecar = Container { name: "beside".into(), ..Container::default() };
            pod.spec.containers = [app, sidecar].into();
        });
    }
    set_metrics(&mut harness, container_metric("app"));
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 4, "250m of 250m are twice the target");
    let reason = "cpu container resource utilization (percentage of request) above target";
    assert_eq!(
        take_unique_events(&mut harness),
        [format!("SuccessfulRescale: New size: 4; reason: {reason}")]
    );

    set_metrics(&mut harness, container_metric("proxy"));
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 4);
    let message = "failed to get cpu utilization: unable to get metrics for resource cpu: failed to get \
               container metrics: container proxy not present in metrics for pod default/web-0";
    let full_message = format!("failed to get proxy container metric value: {message}");
    let prefix = "invalid metrics (1 invalid out of 1), first error is";
    assert_eq!(
        take_unique_events(&mut harness),
        [
            format!("FailedGetContainerResourceMetric: {message}"),
            format!("FailedComputeMetricsReplicas: {prefix}: {full_message}"),
        ]
    );
}

#[test]
fn unavailable_metric_blocks_scale_down_but_not_scale_up() {
    let mut harness = harness_with_hpa(3);
    let target = json!({"type": "Value", "value": 5});
    let cpu = json!({"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}});
    let queue = json!({"metric": {"name": "queue"}, "target": target});
    let scaler = json!({
        "metadata": {"name": "web", "namespace": "default"},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "maxReplicas": 10, "metrics": [
                {"type": "Resource", "resource": cpu}, {"type": "External", "external": queue},
            ],
        },
    });
    let scaler = Object::from_json(Kind::HorizontalPodAutoscaler, scaler).expect("a scaler");
    harness.put(scaler);
    let message = "FailedGetExternalMetric: unable to get external metric default/queue/nil: unable to \
               fetch metrics from external metrics API: the server could not find the requested \
               resource (get queue.external.metrics.k8s.io)";
    set_pods(&mut harness, 3, 50);
    harness.advance_clock(Span::mins(6));
    assert_eq!(deployment_replicas(&harness), 3, "fewer might not be enough");
    assert_eq!(take_unique_events(&mut harness).first().map(String::as_str), Some(message));
    set_pods(&mut harness, 3, 500);
    harness.advance_clock(Span::secs(16));
    assert_eq!(deployment_replicas(&harness), 6);
}

#[test]
fn overlapping_hpas_disable_scaling() {
    let mut harness = harness_with_hpa(3);
    let first = harness
        .get::<HorizontalPodAutoscaler>(&default_namespace_key("web"))
        .expect("an autoscaler");
    let mut second = HorizontalPodAutoscaler::clone(&first);
    second.metadata = ObjectMeta::named("default", "second");
    harness.create(second);
    harness.advance_clock(Span::secs(31));
    set_pods(&mut harness, 3, 500);
    harness.advance_clock(Span::mins(1));
    assert_eq!(deployment_replicas(&harness), 3);
    let (status, reason) = hpa_condition(&harness, &SCALING_ACTIVE);
    assert_eq!((status, reason), (ConditionStatus::False, desired_replicas::AMBIGUOUS_SELECTOR));
    let message = "AmbiguousSelector: pods by selector app=web are controlled by more than one HPA \
               (e.g. [default/second default/web])";
    assert!(take_unique_events(&mut harness).iter().any(|event| event == message));
    harness.remove(Kind::HorizontalPodAutoscaler, &default_namespace_key("second"));
    harness.advance_clock(Span::secs(31));
    assert_eq!(deployment_replicas(&harness), 6);
}
