//! Tests that a run started from `kubectl get … -o yaml` output preserves the cluster's state.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_api::{Kind, Node, Pod, Resource as _};
use prova_runner::{Run, RunOptions};
use prova_scenario::{LoadOutcome, Overrides, Plan, load};

const SHOP: &str = "scenarios/dumps/shop.yaml";

fn load_dump(name: &str, until: &str) -> LoadOutcome<Plan> {
    let overrides = Overrides { until: Some(until.to_owned()), ..Overrides::default() };
    let loaded = load(&[name], &overrides, &crate::common::RepositoryFiles);
    assert!(!loaded.has_errors(), "{:?}", loaded.diagnostics);
    loaded
}

fn start_run(plan: Plan) -> Run {
    Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built")
}

/// The UID, node, phase, readiness and restart count of every pod.
fn pod_summaries(run: &Run) -> BTreeMap<String, String> {
    let stored = run.sim().world().stored(Kind::Pod);
    let summarize = |pod: &Arc<Pod>| {
        let restarts: i32 =
            pod.status.container_statuses.iter().map(|status| status.restart_count).sum();
        let (uid, node, phase) = (pod.metadata.uid, &pod.spec.node_name, pod.status.phase);
        (pod.key().to_string(), format!("{uid} {node} {phase:?} {} {restarts}", pod.is_ready()))
    };
    stored.iter().filter_map(Pod::of).map(summarize).collect()
}

#[test]
fn imported_dump_restarts_no_pods_when_no_fault_is_injected() {
    let mut run = start_run(load_dump(SHOP, "15m").value.expect("a plan"));
    let before = pod_summaries(&run);
    assert_eq!(before.len(), 8);
    run.finish();
    assert_eq!(pod_summaries(&run), before);
    let world = run.sim().world();
    let nodes = world.stored(Kind::Node);
    let ready =
        nodes.iter().filter_map(Node::of).filter(|node| node.status.conditions.is_true("Ready"));
    assert_eq!((nodes.len(), ready.count()), (3, 3));
    // The older revision differs only in a redacted password. It stays at zero replicas.
    assert_eq!(world.stored(Kind::ReplicaSet).len(), 3);
    let created = run.seen().expect("it is observed").metrics.created.clone();
    let others = created.keys().filter(|kind| !matches!(kind, Kind::Lease | Kind::Event));
    assert_eq!(others.count(), 0, "{created:?}");
}

#[test]
fn secrets_in_a_dump_are_redacted() {
    let loaded = load_dump(SHOP, "1m");
    for file in loaded.files.iter() {
        assert!(!file.text.contains("kimse-gormesin") && !file.text.contains("eski-parola"));
    }
    let plan = format!("{:?}", loaded.value);
    assert!(plan.contains("VERITABANI_PAROLASI") && !plan.contains("kimse-gormesin"));
}

/// Builds a dump with one node and one pod that has the given phase and container state.
fn unhealthy_dump(phase: &str, state: &str) -> String {
    let at = "2026-03-20T09:00:00Z";
    format!(
        r#"{{"kind": "List", "apiVersion": "v1", "items": [
        {{"apiVersion": "v1", "kind": "Node", "metadata": {{"name": "tek", "resourceVersion": "7",
            "uid": "5b0f9f6e-0d6c-4f7e-8f3a-1c2d3e4f5a6b", "creationTimestamp": "{at}"}},
          "status": {{"capacity": {{"cpu": "2", "memory": "4Gi", "pods": "110"}},
            "allocatable": {{"cpu": "2", "memory": "4Gi", "pods": "110"}},
            "addresses": [{{"type": "InternalIP", "address": "10.0.0.5"}}],
            "conditions": [{{"type": "Ready", "status": "True", "lastHeartbeatTime": "2026-03-20T09:30:00Z"}}],
            "nodeInfo": {{"kubeletVersion": "v1.32.1"}}}}}},
        {{"apiVersion": "v1", "kind": "Pod", "metadata": {{"name": "hasta", "namespace": "default",
            "resourceVersion": "8", "uid": "6b0f9f6e-0d6c-4f7e-8f3a-1c2d3e4f5a6b"}},
          "spec": {{"nodeName": "tek", "restartPolicy": "Always",
            "containers": [{{"name": "c", "image": "hasta:1"}}]}},
          "status": {{"phase": "{phase}", "podIP": "10.1.0.4", "hostIP": "10.0.0.5", "startTime": "{at}",
            "containerStatuses": [{{"name": "c", "image": "hasta:1", "ready": false, "restartCount": 9, {state}}}]}}}}
        ]}}"#
    )
}

#[test]
fn dump_import_preserves_waiting_reason_and_restart_count_of_failing_pods() {
    let crash = r#""state": {"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 5m0s restarting failed container=c"}},
        "lastState": {"terminated": {"exitCode": 3, "reason": "Error",
            "startedAt": "2026-03-20T09:28:00Z", "finishedAt": "2026-03-20T09:28:07Z"}}"#;
    let image = r#""state": {"waiting": {"reason": "ImagePullBackOff"}}"#;
    for (phase, state, restarts, reason) in
        [("Running", crash, 11, "CrashLoopBackOff"), ("Pending", image, 9, "ImagePullBackOff")]
    {
        let text = unhealthy_dump(phase, state);
        let sources = |_: &str| Ok(text.clone());
        let overrides = Overrides { until: Some("12m".to_owned()), ..Overrides::default() };
        let plan = load(&["dump.json"], &overrides, &sources).value.expect("a plan");
        let mut run = start_run(plan);
        run.finish();
        let pods = run.sim().world().stored(Kind::Pod);
        let pod = pods.first().and_then(Pod::of).expect("the pod is there");
        let status = pod.status.container_statuses.first().expect("it has a container");
        let waiting_reason = status.state.waiting.as_ref().map(|waiting| waiting.reason.as_str());
        assert_eq!((status.restart_count, waiting_reason), (restarts, Some(reason)));
    }
}

#[test]
fn a_dumped_pod_that_is_stuck_with_a_mounted_config_map_stays_stuck() {
    let mount = r#""volumes": [{"name": "v", "configMap": {"name": "m"}}],
        "containers": [{"volumeMounts": [{"name": "v", "mountPath": "/v"}], "#;
    let text =
        unhealthy_dump("Pending", r#""state": {"waiting": {"reason": "ContainerCreating"}}"#)
            .replace(r#""containers": [{"#, mount)
            .replace(r#""hasta", "#, r#""hasta", "creationTimestamp": "2026-03-20T09:00:00Z", "#);
    let overrides = Overrides { until: Some("3m".to_owned()), ..Overrides::default() };
    let plan = load(&["dump.json"], &overrides, &|_: &str| Ok(text.clone())).value.expect("a plan");
    let mut run = start_run(plan);
    assert!(!run.finish().verdict.found_a_bug());
    let pods = run.sim().world().stored(Kind::Pod);
    assert!(!pods.first().and_then(Pod::of).expect("the pod is there").is_ready());
}

#[test]
fn incomplete_dump_is_reported_without_leaking_passwords() {
    let loaded = load(
        &["tests/samples/dump-with-gaps.yaml"],
        &Overrides::default(),
        &crate::common::RepositoryFiles,
    );
    let codes: Vec<&str> =
        loaded.diagnostics.iter().map(|diagnostic| diagnostic.code.code).collect();
    for code in ["P0601", "P0602", "P0603"] {
        assert!(codes.contains(&code), "{code}: {codes:?}");
    }
    let output = format!("{:?} {:?}", loaded.diagnostics, loaded.files);
    assert!(!output.contains("gizli"), "{output}");
}
