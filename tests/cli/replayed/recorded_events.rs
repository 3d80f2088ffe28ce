//! Tests that an effect is explained by the event that the cluster recorded, and not by a default sentence.

use serde_json::{Value, json};

use super::sentences::{POD, autoscaler, check, findings, job, object, with};
use super::{Scenario, deployment, kubectl, service};

const ONE_MINUTE: &str = r#"until: "1m""#;
const THREE_MEMBERS: &str = r#"until: "1m", cluster: (control_planes: 3, etcd: 3)"#;
const USERS: &str = r#"until: "1m", cluster: (nodes: [(name: "n", count: 1)]),
    traffic: [(name: "users", service: "web", rate: constant(50), start: "20s")]"#;

fn single_pod(container: &Value) -> Value {
    with(deployment("web", container), "/spec", &json!({"replicas": 1}))
}

#[test]
fn lost_quorum_is_named_in_the_story_the_verdict_and_beside_the_dead_peers() {
    let lost = Scenario::new("quorum", Vec::new(), THREE_MEMBERS)
        .step(10, "crash(control_plane(2))")
        .step(10, "crash(control_plane(3))");
    let text = lost.clone().step(20, &kubectl("create namespace shop")).text(&["run"]);
    let (story, verdict) = text.split_once("Verdict").unwrap();
    check(story, &["only 1 of 3 members"]);
    check(verdict, &["etcd has lost its quorum", "Diagnosis at", "only 1 of 3 members"]);
    let reason = "no scheduler leads, so new pods get no node because etcd accepts no writes";
    check(&lost.text(&["explain"]), &[reason]);
}

#[test]
fn handover_and_graceful_stop_are_no_timeout_and_no_crash() {
    let stop =
        Scenario::new("handover", Vec::new(), THREE_MEMBERS).step(10, "stop_member(leader(etcd))");
    check(&stop.text(&["run"]), &["transferred the leadership", "!hears no leader"]);
    check(&findings(&stop, &["etcd"]), &["after a graceful stop"]);
}

#[test]
fn lost_requests_name_what_took_their_pod() {
    let limits = json!({"resources": {"limits": {"ephemeral-storage": "1Gi"}}});
    let large = json!({"resources": {"requests": {"cpu": "3"}}});
    let class = object("scheduling.k8s.io/v1", "PriorityClass", "high", &json!({"value": 100}));
    let urgent = with(deployment("urgent", &large), POD, &json!({"priorityClassName": "high"}));
    let urgent = with(urgent, "/spec", &json!({"replicas": 0}));
    let cases = [
        (&limits, r#"fill_disk("deployment/web", "2Gi")"#, "the kubelet evicted pod/web-"),
        (&limits, r#"drain(node: "n1")"#, "was evicted by the drain of its node"),
        (&large, r#"scale("deployment/urgent", 1)"#, "the scheduler preempted pod/web-"),
    ];
    for (container, step, event) in cases {
        let objects =
            vec![class.clone(), urgent.clone(), single_pod(container), service("web", "web", 80)];
        let scenario = Scenario::new("disruption", objects, USERS).step(30, step);
        check(&scenario.text(&["explain", "users"]), &[event]);
    }
}

#[test]
fn failed_job_names_the_eviction_of_its_pod() {
    let job = job(&json!({"name": "call", "image": "busybox:1.36", "command": ["sleep", "600"]}));
    let fields = r#"until: "2m", cluster: (nodes: [(name: "n", count: 1)])"#;
    let scenario = Scenario::new("evicted-job", vec![job], fields).step(20, r#"drain(node: "n1")"#);
    check(&findings(&scenario, &[]), &["BackoffLimitExceeded", "evicted by the drain"]);
}

#[test]
fn pod_that_a_failing_job_deletes_is_no_reason_for_the_failure() {
    let script = "[ $JOB_COMPLETION_INDEX = 0 ] && sleep 600; sleep 10; exit 1";
    let job =
        job(&json!({"name": "call", "image": "busybox:1.36", "command": ["sh", "-c", script]}));
    let fields = json!({"completionMode": "Indexed", "completions": 2, "parallelism": 2});
    let scenario = Scenario::new("sibling", vec![with(job, "/spec", &fields)], r#"until: "2m""#);
    check(&findings(&scenario, &[]), &["exited with code 1", "!was deleted"]);
}

#[test]
fn pod_that_never_ran_did_not_go_down_with_its_node() {
    let fields = r#"until: "30s", cluster: (nodes: [(name: "n", count: 1)])"#;
    let scenario = Scenario::new("unborn", Vec::new(), fields)
        .step(10, r#"crash(node("n1"))"#)
        .step(15, &kubectl("create deployment web --image=nginx"));
    check(&findings(&scenario, &["deployment/web"]), &["is Pending on n1", "!went down"]);
}

#[test]
fn probe_that_passes_during_an_outage_does_not_fail() {
    let probe = json!({"readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 20}});
    let scenario = Scenario::new("unreported", vec![single_pod(&probe)], ONE_MINUTE)
        .step(15, "crash(apiserver(1))");
    let parts = ["has not been able to write", "no API server runs", "!readinessProbe"];
    check(&findings(&scenario, &["deployment/web"]), &parts);
}

#[test]
fn pod_that_a_restore_hides_from_its_kubelet_is_a_problem() {
    let restored = |bump: u32| {
        let scenario = Scenario::new("restored", vec![single_pod(&json!({}))], r#"until: "2m""#)
            .step(20, r#"snapshot_save("backup")"#)
            .step(25, r#"delete("deployment/web")"#)
            .step(60, &format!(r#"snapshot_restore(name: "backup", bump_revision: {bump})"#));
        findings(&scenario, &[])
    };
    check(&restored(0), &["does not know pod/web-", "without a revision bump"]);
    check(&restored(1_000_000), &["!pod/web-"]);
}

#[test]
fn init_container_that_fails_the_run_is_a_problem_at_its_end() {
    let command = ["sh", "-c", "until test -f /ready; do sleep 2; done"];
    let init = json!([{"name": "wait", "image": "busybox:1.36", "command": command}]);
    let web = with(single_pod(&json!({})), POD, &json!({"initContainers": init}));
    let scenario = Scenario::new("looping", vec![web], ONE_MINUTE);
    assert_eq!(scenario.json(&["run"])["status"], "failed");
    assert_eq!(scenario.json(&["explain"])["diagnosis"][0]["level"], "problem");
}

#[test]
fn autoscaler_counts_and_names_the_pods_of_another_workload() {
    let requests = json!({"resources": {"requests": {"cpu": "200m"}}});
    let labels = json!({"app": "web", "role": "other"});
    let other =
        with(deployment("other", &requests), "/spec/selector", &json!({"matchLabels": labels}));
    let other = with(other, "/spec/template/metadata", &json!({"labels": labels}));
    let objects = vec![single_pod(&requests), other, autoscaler("apps/v1", "Deployment")];
    let scenario = Scenario::new("measured", objects, r#"until: "2m""#);
    let parts = ["ceil(3 pods", "also matches the pods of deployment/other"];
    check(&findings(&scenario, &["horizontalpodautoscaler/web"]), &parts);
}

#[test]
fn removal_of_a_member_is_confirmed_before_the_remaining_members() {
    let fields = r#"until: "10s", cluster: (control_planes: 0, etcd: 3, nodes: [])"#;
    let scenario =
        Scenario::new("removal", Vec::new(), fields).step(8, r#"etcdctl("member remove etcd-3")"#);
    check(&scenario.text(&["run"]), &["Member 3 removed from cluster c4a7e3bff4bf61c0; etcd-1,"]);
}
