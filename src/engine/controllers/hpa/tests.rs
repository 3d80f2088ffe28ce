//! Tests of HorizontalPodAutoscalers, with a metrics server that answers immediately.

use super::super::test_harness::{Rig, key, make_ready, web};
use super::*;
use crate::api::horizontal_pod_autoscaler::{
    MetricSpec, MetricTarget, ResourceMetric, ScalingBehavior, ScalingPolicy, ScalingRules,
};
use crate::api::well_known_constants::CPU;
use crate::api::{Container, Deployment, Object, ObjectMeta, Quantity, ReplicationController};
use crate::kernel::OrderedSet;
use serde_json::{Value, json};

/// `default/web` with pods that request 500m each, and an autoscaler that holds them at 50 %.
fn rig(replicas: i32) -> Rig {
    let mut rig = Rig::of::<HorizontalPodAutoscalerController>();
    rig.create(web(replicas, "app:1"));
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
    rig.create(scaler);
    set_pods(&mut rig, replicas, 250);
    rig
}

/// As many pods, started long ago, each using `milli` of a CPU.
fn set_pods(rig: &mut Rig, count: i32, milli: u64) {
    for pod in rig.all::<Pod>() {
        rig.remove(Kind::Pod, &pod.key());
    }
    rig.cpu.clear();
    for number in 0..count {
        let name = format!("web-{number}");
        let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Default::default() };
        pod.metadata.labels = [("app", "web")].into_iter().collect();
        let mut container = Container::default();
        container.resources.requests.insert(CPU, Quantity::from_milli(500));
        pod.spec.containers = [container].into();
        pod.status.start_time = Some(Time::default());
        let key = pod.key();
        rig.create(pod);
        make_ready(rig, &key);
        rig.cpu.insert(key.name, milli);
    }
    rig.settle();
}

fn replicas(rig: &Rig) -> i32 {
    rig.get::<Deployment>(&key("web")).map_or(-1, |web| web.spec.replicas)
}

fn condition(rig: &Rig, kind: &Str) -> (ConditionStatus, Str) {
    let scaler = rig.get::<HorizontalPodAutoscaler>(&key("web"));
    let condition = scaler.and_then(|scaler| scaler.status.conditions.get(kind).cloned());
    condition.map_or((ConditionStatus::Unknown, Str::new()), |it| (it.status, it.reason))
}

/// What was told since the last time, each sentence once.
fn news(rig: &mut Rig) -> Vec<String> {
    let (mut all, mut known) = (rig.told(), OrderedSet::new());
    rig.said.clear();
    all.retain(|said| known.insert(said.clone()));
    all
}

/// Gives the autoscaler another target.
fn aim(rig: &mut Rig, api_version: &str, kind: &str) {
    let target = json!({"apiVersion": api_version, "kind": kind, "name": "web"});
    rig.change::<HorizontalPodAutoscaler>(&key("web"), |scaler| {
        scaler.spec.scale_target_ref = serde_json::from_value(target).expect("a target");
    });
}

/// Gives the autoscaler these metrics.
fn measure(rig: &mut Rig, metrics: Value) {
    rig.change::<HorizontalPodAutoscaler>(&key("web"), |scaler| {
        scaler.spec.metrics = serde_json::from_value(metrics).expect("metrics");
    });
}

fn container_metric(container: &str) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": 50});
    let source = json!({"name": "cpu", "container": container, "target": target});
    json!([{"type": "ContainerResource", "containerResource": source}])
}

#[test]
fn a_load_at_the_target_changes_nothing() {
    let mut rig = rig(3);
    rig.pass(Span::secs(16));
    assert_eq!(rig.take_writes(), ["update HorizontalPodAutoscaler"]);
    assert_eq!(condition(&rig, &ABLE_TO_SCALE).1, "ReadyForNewScale");
    assert_eq!(condition(&rig, &desired_replicas::SCALING_ACTIVE).1, "ValidMetricFound");
    assert_eq!(condition(&rig, &desired_replicas::SCALING_LIMITED).0, ConditionStatus::False);
    rig.pass(Span::secs(60));
    assert_eq!(rig.take_writes(), [""; 0], "nothing changed, nothing is written");
}

#[test]
fn twice_the_load_gets_twice_the_pods_at_the_next_look() {
    let mut rig = rig(3);
    set_pods(&mut rig, 3, 500);
    rig.pass(Span::secs(14));
    assert_eq!(replicas(&rig), 3);
    rig.pass(Span::secs(2));
    assert_eq!(replicas(&rig), 6);
    let reason = "cpu resource utilization (percentage of request) above target";
    assert_eq!(rig.told(), [format!("SuccessfulRescale: New size: 6; reason: {reason}")]);
    assert_eq!(condition(&rig, &ABLE_TO_SCALE).1, "SucceededRescale");
}

#[test]
fn less_load_takes_pods_away_only_after_five_minutes() {
    let mut rig = rig(6);
    rig.pass(Span::secs(20));
    set_pods(&mut rig, 6, 50);
    rig.pass(Span::secs(280));
    assert_eq!(replicas(&rig), 6);
    assert_eq!(condition(&rig, &ABLE_TO_SCALE).1, "ScaleDownStabilized");
    rig.pass(Span::secs(45));
    assert_eq!(replicas(&rig), 2);
    assert_eq!(rig.told(), ["SuccessfulRescale: New size: 2; reason: All metrics below target"]);
}

#[test]
fn without_measurements_nothing_is_scaled_and_that_is_told() {
    let mut rig = rig(3);
    rig.cpu.clear();
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 3);
    let no_metrics = "failed to get cpu utilization: unable to get metrics for resource cpu: no \
                      metrics returned from resource metrics API";
    assert_eq!(
        rig.told(),
        [
            format!("FailedGetResourceMetric: {no_metrics}"),
            format!(
                "FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: \
             failed to get cpu resource metric value: {no_metrics}"
            )
        ]
    );
    let (status, reason) = condition(&rig, &desired_replicas::SCALING_ACTIVE);
    assert_eq!((status, reason.as_str()), (ConditionStatus::False, "FailedGetResourceMetric"));
}

#[test]
fn a_policy_bounds_the_speed() {
    let mut rig = rig(2);
    rig.change::<HorizontalPodAutoscaler>(&key("web"), |scaler| {
        let policy = ScalingPolicy { kind: "Pods".into(), value: 1, period_seconds: 60 };
        let up = ScalingRules { policies: Some(vec![policy]), ..Default::default() };
        scaler.spec.behavior = Some(ScalingBehavior { scale_up: Some(up), scale_down: None });
    });
    set_pods(&mut rig, 2, 500);
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 3, "one pod a minute");
    assert_eq!(condition(&rig, &desired_replicas::SCALING_LIMITED).1, "ScaleUpLimit");
    set_pods(&mut rig, 3, 500);
    rig.pass(Span::secs(45));
    assert_eq!(replicas(&rig), 3);
    rig.pass(Span::secs(30));
    assert_eq!(replicas(&rig), 4);
}

#[test]
fn an_autoscaler_may_have_a_tolerance_of_its_own() {
    let mut rig = rig(3);
    rig.change::<HorizontalPodAutoscaler>(&key("web"), |scaler| {
        let up = ScalingRules { tolerance: Some(Quantity::from_milli(500)), ..Default::default() };
        scaler.spec.behavior = Some(ScalingBehavior { scale_up: Some(up), scale_down: None });
    });
    set_pods(&mut rig, 3, 350);
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 3, "40 % above the target");
    set_pods(&mut rig, 3, 400);
    rig.pass(Span::secs(35));
    assert_eq!(replicas(&rig), 5, "60 % above the target");
}

#[test]
fn bounds_need_no_measurement() {
    let mut rig = rig(3);
    rig.change::<HorizontalPodAutoscaler>(&key("web"), |scaler| scaler.spec.max_replicas = 2);
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 2);
    assert_eq!(
        rig.told(),
        [
            "SuccessfulRescale: New size: 2; reason: Current number of replicas above Spec.MaxReplicas"
        ]
    );
    rig.change::<Deployment>(&key("web"), |web| web.spec.replicas = 0);
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 0, "a target of zero is left alone");
    assert_eq!(condition(&rig, &desired_replicas::SCALING_ACTIVE).1, "ScalingDisabled");
}

#[test]
fn a_target_of_another_group_is_not_scaled() {
    let mut rig = rig(3);
    set_pods(&mut rig, 3, 500);
    for (version, kind, why) in [
        ("", "Deployment", "no matches for kind \"Deployment\" in group \"\""),
        (
            "extensions/v1beta1",
            "Deployment",
            "no matches for kind \"Deployment\" in group \"extensions\"",
        ),
        ("apps/v1", "DaemonSet", "the server could not find the requested resource"),
        ("apps/v1", "StatefulSet", "statefulsets.apps \"web\" not found"),
    ] {
        aim(&mut rig, version, kind);
        rig.pass(Span::secs(16));
        assert_eq!(replicas(&rig), 3);
        assert_eq!(news(&mut rig), [format!("FailedGetScale: {why}")]);
        let (status, reason) = condition(&rig, &ABLE_TO_SCALE);
        assert_eq!((status, reason.as_str()), (ConditionStatus::False, "FailedGetScale"));
    }
    // Only the group counts.
    aim(&mut rig, "apps/v1beta1", "Deployment");
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 6);
}

#[test]
fn a_replication_controller_is_scaled_too() {
    let mut rig = rig(3);
    let metadata = ObjectMeta::named("default", "web");
    let mut old = ReplicationController { metadata, ..ReplicationController::default() };
    old.spec.replicas = 3;
    old.spec.selector = [("app", "web")].into_iter().collect();
    rig.create(old);
    aim(&mut rig, "v1", "ReplicationController");
    set_pods(&mut rig, 3, 500);
    rig.pass(Span::secs(16));
    let old = rig.get::<ReplicationController>(&key("web"));
    assert_eq!(old.map(|old| old.spec.replicas), Some(6));
}

#[test]
fn one_container_is_held_against_its_own_request() {
    let mut rig = rig(2);
    for pod in rig.all::<Pod>() {
        rig.change::<Pod>(&pod.key(), |pod| {
            let mut app = Container { name: "app".into(), ..Container::default() };
            app.resources.requests.insert(CPU, Quantity::from_milli(250));
            let beside = Container { name: "beside".into(), ..Container::default() };
            pod.spec.containers = [app, beside].into();
        });
    }
    measure(&mut rig, container_metric("app"));
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 4, "250m of 250m are twice the target");
    let reason = "cpu container resource utilization (percentage of request) above target";
    assert_eq!(news(&mut rig), [format!("SuccessfulRescale: New size: 4; reason: {reason}")]);

    measure(&mut rig, container_metric("proxy"));
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 4);
    let why = "failed to get cpu utilization: unable to get metrics for resource cpu: failed to get \
               container metrics: container proxy not present in metrics for pod default/web-0";
    let whole = format!("failed to get proxy container metric value: {why}");
    let all = "invalid metrics (1 invalid out of 1), first error is";
    assert_eq!(
        news(&mut rig),
        [
            format!("FailedGetContainerResourceMetric: {why}"),
            format!("FailedComputeMetricsReplicas: {all}: {whole}"),
        ]
    );
}

#[test]
fn a_metric_that_nobody_serves_keeps_pods_but_does_not_hinder_more() {
    let mut rig = rig(3);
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
    rig.put(scaler);
    let why = "FailedGetExternalMetric: unable to get external metric default/queue/nil: unable to \
               fetch metrics from external metrics API: the server could not find the requested \
               resource (get queue.external.metrics.k8s.io)";
    set_pods(&mut rig, 3, 50);
    rig.pass(Span::mins(6));
    assert_eq!(replicas(&rig), 3, "nobody knows whether fewer would do");
    assert_eq!(news(&mut rig).first().map(String::as_str), Some(why));
    set_pods(&mut rig, 3, 500);
    rig.pass(Span::secs(16));
    assert_eq!(replicas(&rig), 6);
}

#[test]
fn two_autoscalers_of_the_same_pods_stop_each_other() {
    let mut rig = rig(3);
    let known = rig.get::<HorizontalPodAutoscaler>(&key("web")).expect("an autoscaler");
    let mut second = HorizontalPodAutoscaler::clone(&known);
    second.metadata = ObjectMeta::named("default", "second");
    rig.create(second);
    rig.pass(Span::secs(31));
    set_pods(&mut rig, 3, 500);
    rig.pass(Span::mins(1));
    assert_eq!(replicas(&rig), 3);
    let (status, reason) = condition(&rig, &desired_replicas::SCALING_ACTIVE);
    assert_eq!((status, reason), (ConditionStatus::False, desired_replicas::AMBIGUOUS_SELECTOR));
    let why = "AmbiguousSelector: pods by selector app=web are controlled by more than one HPA \
               (e.g. [default/second default/web])";
    assert!(news(&mut rig).iter().any(|said| said == why));
    rig.remove(Kind::HorizontalPodAutoscaler, &key("second"));
    rig.pass(Span::secs(31));
    assert_eq!(replicas(&rig), 6);
}
