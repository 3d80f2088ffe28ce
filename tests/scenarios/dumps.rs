//! A run can begin with a cluster as `kubectl get … -o yaml` printed it: everything goes on as it was.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova::api::{Kind, Node, Pod, Resource as _};
use prova::lab::{Run, RunOptions};
use prova::scenario::{Loaded, Overrides, Plan, load};

const SHOP: &str = "scenarios/dumps/shop.yaml";

fn loaded(name: &str, until: &str) -> Loaded<Plan> {
    let overrides = Overrides { until: Some(until.to_owned()), ..Overrides::default() };
    let loaded = load(&[name], &overrides, &crate::common::Files);
    assert!(!loaded.has_errors(), "{:?}", loaded.diagnostics);
    loaded
}

fn begun(plan: Plan) -> Run {
    Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built")
}

/// Identity, place, phase and restarts of every pod.
fn pods(run: &Run) -> BTreeMap<String, String> {
    let stored = run.sim().world().stored(Kind::Pod);
    let stands = |pod: &Arc<Pod>| {
        let restarts: i32 = pod.status.container_statuses.iter().map(|own| own.restart_count).sum();
        let (uid, node, phase) = (pod.metadata.uid, &pod.spec.node_name, pod.status.phase);
        (pod.key().to_string(), format!("{uid} {node} {phase:?} {} {restarts}", pod.is_ready()))
    };
    stored.iter().filter_map(Pod::of).map(stands).collect()
}

#[test]
fn left_alone_nothing_moves_restarts_or_is_made() {
    let mut run = begun(loaded(SHOP, "15m").value.expect("a plan"));
    let before = pods(&run);
    assert_eq!(before.len(), 8);
    run.finish();
    assert_eq!(pods(&run), before);
    let world = run.sim().world();
    let nodes = world.stored(Kind::Node);
    let ready =
        nodes.iter().filter_map(Node::of).filter(|it| it.status.conditions.is_true("Ready"));
    assert_eq!((nodes.len(), ready.count()), (3, 3));
    // The older revision differs in a password alone, which nobody has read; it stays empty.
    assert_eq!(world.stored(Kind::ReplicaSet).len(), 3);
    let made = run.seen().expect("it is observed").metrics.created.clone();
    let others = made.keys().filter(|kind| !matches!(kind, Kind::Lease | Kind::Event));
    assert_eq!(others.count(), 0, "{made:?}");
}

#[test]
fn a_secret_of_a_dump_is_found_nowhere() {
    let loaded = loaded(SHOP, "1m");
    for file in loaded.files.iter() {
        assert!(!file.text.contains("kimse-gormesin") && !file.text.contains("eski-parola"));
    }
    let plan = format!("{:?}", loaded.value);
    assert!(plan.contains("VERITABANI_PAROLASI") && !plan.contains("kimse-gormesin"));
}

/// A cluster of one node with one pod in this state.
fn sick(phase: &str, state: &str) -> String {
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
fn what_was_sick_stays_sick() {
    let crash = r#""state": {"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 5m0s restarting failed container=c"}},
        "lastState": {"terminated": {"exitCode": 3, "reason": "Error",
            "startedAt": "2026-03-20T09:28:00Z", "finishedAt": "2026-03-20T09:28:07Z"}}"#;
    let image = r#""state": {"waiting": {"reason": "ImagePullBackOff"}}"#;
    for (phase, state, restarts, word) in
        [("Running", crash, 11, "CrashLoopBackOff"), ("Pending", image, 9, "ImagePullBackOff")]
    {
        let text = sick(phase, state);
        let sources = |_: &str| Ok(text.clone());
        let overrides = Overrides { until: Some("12m".to_owned()), ..Overrides::default() };
        let plan = load(&["dump.json"], &overrides, &sources).value.expect("a plan");
        let mut run = begun(plan);
        run.finish();
        let pods = run.sim().world().stored(Kind::Pod);
        let pod = pods.first().and_then(Pod::of).expect("the pod is there");
        let own = pod.status.container_statuses.first().expect("it has a container");
        let waits = own.state.waiting.as_ref().map(|it| it.reason.as_str());
        assert_eq!((own.restart_count, waits), (restarts, Some(word)));
    }
}

#[test]
fn what_a_dump_lacks_is_said_and_its_passwords_are_not() {
    let loaded =
        load(&["tests/samples/dump-with-gaps.yaml"], &Overrides::default(), &crate::common::Files);
    let codes: Vec<&str> = loaded.diagnostics.iter().map(|found| found.code.code).collect();
    for code in ["P0601", "P0602", "P0603"] {
        assert!(codes.contains(&code), "{code}: {codes:?}");
    }
    let said = format!("{:?} {:?}", loaded.diagnostics, loaded.files);
    assert!(!said.contains("gizli"), "{said}");
}
