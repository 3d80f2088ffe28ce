//! Tests that a step which came after a problem began is never its only cause, and that no sentence gives a wait or
//! a reason that a later change has made untrue.

use serde_json::{Value, json};

use super::{Scenario, deployment, items, kubectl, service};

const THREE_PLANES: &str = r#"until: "2m", cluster: (control_planes: 3, etcd: 3)"#;
const USERS: &str =
    r#"traffic: [(name: "users", service: "web", rate: constant(5), start: "15s")]"#;

fn web(name: &str, fields: &str) -> Scenario {
    Scenario::new(name, vec![deployment("web", &json!({})), service("web", "web", 80)], fields)
}

/// The links of a subject's causal chain that have this relation.
fn links(scenario: &Scenario, subject: &str, at: &str, relation: &str) -> String {
    let explanation = scenario.json(&["explain", subject, "--at", at]);
    let links = items(&explanation["because"]).iter().filter(|link| link["relation"] == relation);
    links.map(|link| link["text"].to_string()).collect()
}

fn cordoned_before_a_crash(name: &str) -> Scenario {
    web(name, THREE_PLANES)
        .step(30, &kubectl("cordon n1 n2 n3"))
        .step(40, r#"scale("deployment/web", 3)"#)
        .step(60, "crash(leader(scheduler))")
}

#[test]
fn crash_of_the_scheduler_is_no_cause_for_a_pod_that_no_node_takes() {
    let scenario = cordoned_before_a_crash("cordoned");
    let args = ["explain", "deployment/web", "--at", "65s"];
    assert_eq!(scenario.blamed(&args), [30, 40]);
    let text = scenario.text(&args);
    assert!(text.contains(": cordoned (spec.unschedulable)"), "{text}");
    assert!(text.contains("crashed) came after the problem had begun, at 40"), "{text}");
}

#[test]
fn crash_of_the_scheduler_becomes_a_cause_once_a_node_would_take_the_pod() {
    let scenario = cordoned_before_a_crash("uncordoned").step(61, &kubectl("uncordon n1"));
    let args = ["explain", "deployment/web", "--at", "68s"];
    assert_eq!(scenario.blamed(&args), [30, 40, 60]);
    assert!(!scenario.text(&args).contains("cordoned (spec"));
    assert!(links(&scenario, "deployment/web", "68s", "later").contains("crashed"));
}

#[test]
fn lack_of_cpu_from_the_start_is_still_a_reason_after_the_scheduler_has_crashed() {
    let large = deployment("web", &json!({"resources": {"requests": {"cpu": "200"}}}));
    let text = Scenario::new("too-large", vec![large, service("web", "web", 80)], r#"until: "2m""#)
        .step(60, "crash(scheduler(1))")
        .text(&["run"]);
    let diagnosis = text.split_once("Diagnosis").unwrap().1.split_once("cause: ").unwrap().0;
    assert!(diagnosis.contains("200") && diagnosis.contains("no scheduler leads"), "{text}");
    assert_eq!(text.matches("came after the problem").count(), 1, "{text}");
}

#[test]
fn wait_for_an_eviction_goes_on_when_one_taint_replaces_another() {
    let text = web("swapped-taint", r#"until: "5m""#)
        .step(40, r#"pause(runtime("n1"))"#)
        .step(200, r#"crash(kubelet("n1"))"#)
        .text(&["explain", "node/n1"]);
    assert!(text.contains("waiting from 73.7 s until 373.7 s"), "{text}");
}

#[test]
fn lost_quorum_is_not_told_with_the_members_that_failed_later() {
    let fields = r#"until: "30s", cluster: (control_planes: 0, etcd: 3, nodes: [])"#;
    let text = Scenario::new("three-crashes", Vec::new(), fields)
        .step(10, "crash(etcd(1))")
        .step(12, "crash(etcd(2))")
        .step(14, "crash(etcd(3))")
        .text(&["run"]);
    assert!(text.contains("12.0 s ✖ etcd accepts no writes: it has lost its quorum"), "{text}");
}

#[test]
fn shutdown_is_not_later_than_the_problem_that_it_began() {
    let fields = r#"until: "3m", cluster: (settings: {"kubelet.shutdownGracePeriod": "30s"})"#;
    let scenario = web("shutdown", fields).step(30, r#"shut_down(node: "n1")"#);
    let args = ["explain", "node/n1"];
    assert_eq!(scenario.blamed(&args), [30]);
    let text = scenario.text(&args);
    assert!(!text.contains("came after the problem") && !text.contains("later:"), "{text}");
    assert!(text.contains("node-monitor-grace-period"), "{text}");
}

#[test]
fn second_fault_is_named_with_the_one_that_began_the_problem() {
    let node = web("second-fault", r#"until: "2m""#)
        .step(20, r#"partition([node("n1")], [control_plane(1)])"#)
        .step(90, r#"crash(node("n1"))"#)
        .step(95, "heal()");
    assert_eq!(node.blamed(&["explain", "node/n1", "--at", "115s"]), [20, 90]);

    let client = web("second-loss", &format!(r#"until: "2m", {USERS}"#))
        .step(20, r#"scale("deployment/web", 0)"#)
        .step(30, &kubectl("delete service web"));
    assert_eq!(client.blamed(&["explain", "--at", "60s"]), [20, 30]);
}

#[test]
fn fault_after_a_recovery_is_the_only_cause() {
    let scenario = web("recovered", &format!(r#"until: "2m", {USERS}"#))
        .step(20, r#"scale("deployment/web", 0)"#)
        .step(25, r#"scale("deployment/web", 2)"#)
        .step(50, &kubectl("delete service web"));
    let args = ["explain", "users", "--at", "60s"];
    assert_eq!(scenario.blamed(&args), [50]);
    assert!(!scenario.text(&args).contains("had begun"));
}

#[test]
fn repair_is_not_the_root_of_a_chain() {
    let mut scenario = Scenario::new(
        "repair-chain",
        vec![service("web", "web", 80)],
        &format!(r#"until: "3m", cluster: (images: {{"nginx": (ready: "20s")}}), {USERS}"#),
    )
    .step(60, r#"crash(host_of("deployment/web"))"#)
    .step(130, &kubectl("delete pod -l app=web --force --grace-period=0"));
    let mut app = deployment("web", &json!({"readinessProbe": {"tcpSocket": {"port": 80}}}));
    app["spec"]["replicas"] = json!(1);
    scenario.objects.push(app);

    for subject in ["service/web", "deployment/web"] {
        let causes = links(&scenario, subject, "135s", "because");
        assert!(
            causes.contains("crashed") && !causes.contains("delete pod"),
            "{subject}: {causes}"
        );
        assert!(links(&scenario, subject, "135s", "later").contains("delete pod"), "{subject}");
    }
}

#[test]
fn missing_pods_are_traced_to_the_quota_and_not_to_its_deletion() {
    let scenario = web("lifted-quota", r#"until: "2m""#)
        .step(20, &kubectl("create quota few --hard=pods=2"))
        .step(30, r#"scale("deployment/web", 3)"#)
        .step(80, &kubectl("delete quota few"));
    let causes = links(&scenario, "deployment/web", "82s", "because");
    assert!(causes.contains("create quota") && !causes.contains("delete quota"), "{causes}");
}

#[test]
fn lease_that_is_gone_or_has_no_holder_does_not_expire() {
    let release =
        r#"patch lease kube-scheduler -n kube-system -p '{"spec":{"holderIdentity":""}}'"#;
    let rows = [
        ("delete lease kube-scheduler -n kube-system", "the Lease was deleted"),
        (release, "the Lease had no holder"),
        ("create configmap unused", "has not been renewed for 15 s"),
    ];
    for (command, reason) in rows {
        let scenario = Scenario::new("vacant-lease", Vec::new(), THREE_PLANES)
            .step(40, "crash(leader(scheduler))")
            .step(45, &kubectl(command));
        let text = scenario.text(&["run"]);
        assert!(text.contains(reason), "{text}");
    }
}

/// A Deployment with an autoscaler on CPU and `other_metrics`, under a constant load.
fn autoscaled(name: &str, rate: u32, other_metrics: &[Value], expect: &str) -> Scenario {
    let container = json!({"image": "demo/web:v1", "ports": [{"containerPort": 8080}],
        "resources": {"requests": {"cpu": "200m"}, "limits": {"cpu": "500m"}}});
    let cpu = json!({"type": "Resource",
        "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}});
    let metrics = [&[cpu], other_metrics].concat();
    let scaler = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": "web"}, "spec": {"minReplicas": 2, "maxReplicas": 9, "metrics": metrics,
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}});
    let fields = format!(
        r#"until: "5m", cluster: (images: {{"demo/web": (ready: "2s", request_cpu: "10ms")}}),
        traffic: [(name: "users", service: "web", rate: constant({rate}), start: "40s")], expect: [{expect}]"#
    );
    let objects = vec![deployment("web", &container), service("web", "web", 8080), scaler];
    Scenario::new(name, objects, &fields)
}

#[test]
fn start_times_of_pods_are_told_only_if_the_pods_were_created_at_once() {
    let free = autoscaled("start-times", 40, &[], "");
    assert!(free.text(&["run"]).contains("new pods are ready in"));

    let refused = free
        .step(30, &kubectl("create quota few --hard=pods=2"))
        .step(240, &kubectl("delete quota few"));
    let text = refused.text(&["run"]);
    assert!(text.contains("web grows") && !text.contains("new pods are ready in"), "{text}");
}

#[test]
fn each_metric_is_the_reason_only_for_the_pods_that_it_added() {
    let queue = json!({"type": "External", "external": {"metric": {"name": "queue"},
        "target": {"type": "AverageValue", "averageValue": "10"}}});
    let scenario = autoscaled("two-metrics", 27, &[queue], "")
        .step(10, r#"set_metric("queue", 1)"#)
        .step(200, r#"set_metric("queue", 90)"#);
    let text = scenario.text(&["explain", "hpa/web"]);
    assert!(text.contains("from 2 to 3 pods") && text.contains("from 3 to 9 pods"), "{text}");
}

#[test]
fn autoscaler_is_in_the_diagnosis_of_an_expectation_on_the_number_of_its_pods() {
    let eventually =
        |that: &str| format!(r#"eventually(that: {that}, from: "40s", within: "150s")"#);
    let rows = [
        (r#"ready("deployment/web", 4)"#, true),
        (r#"field("deployment/web", "spec.replicas", 4)"#, true),
        (r#"field("hpa/web", "status.desiredReplicas", 4)"#, true),
        (r#"endpoints("web", at_least: 4)"#, true),
        (r#"field("deployment/web", "spec.minReadySeconds", 4)"#, false),
    ];
    for (predicate, is_named) in rows {
        let scenario = autoscaled("idle-autoscaler", 5, &[], &eventually(predicate));
        for verb in ["run", "explain"] {
            let text = scenario.text(&[verb]);
            let names = text.contains("horizontalpodautoscaler/web keeps deployment/web at 2 pods")
                && text.contains("target 50%");
            assert_eq!(names, is_named, "{predicate}: {text}");
        }
    }
}

#[test]
fn autoscaler_is_named_once_and_with_its_reason() {
    let rows = [
        (85, r#"requests(p99_at_most: "50ms")"#, true),
        (5, "requests(pods_at_least: 3)", true),
        // The diagnosis of the overloaded pods already gives the autoscaler as a reason.
        (130, r#"eventually(that: ready("deployment/web", 4), from: "40s", within: "60s")"#, false),
    ];
    for (rate, expectation, has_own_line) in rows {
        let text = autoscaled("capped-autoscaler", rate, &[], expectation)
            .step(20, &kubectl(r#"patch hpa web -p '{"spec":{"maxReplicas":2}}'"#))
            .text(&["run", "-q"]);
        assert!(text.contains("because horizontalpodautoscaler/web computes"), "{text}");
        assert_eq!(text.contains("web at 2 pods (maxReplicas)"), has_own_line, "{text}");
    }
}

#[test]
fn autoscaler_that_has_just_added_pods_is_not_said_to_keep_them() {
    let expectation = r#"always(that: pods(of: "deployment/web", at_most: 2), from: "30s")"#;
    let text = autoscaled("grown", 40, &[], expectation).text(&["run", "-q"]);
    assert!(text.contains("1 did not") && !text.contains("keeps deployment/web"), "{text}");
}

#[test]
fn autoscaler_is_told_with_the_outage_or_the_lag_that_holds_it_back() {
    let expectation = r#"eventually(that: ready("deployment/web", 4), from: "90s", within: "10s")"#;
    let scenario = autoscaled("held-back", 5, &[], expectation)
        .step(90, r#"load_change("users", constant(40))"#);
    let text = scenario.text(&["run", "-q"]);
    assert!(text.contains("taken at 5 requests per second, and the load is now 40"), "{text}");
    let text = scenario.step(70, "crash(controller_manager(1))").text(&["run", "-q"]);
    assert!(text.contains("at 2 pods because no controller manager leads"), "{text}");
    assert_eq!(text.matches("controller-manager-1 is down").count(), 1, "{text}");
}

#[test]
fn rise_of_the_load_is_dated_by_its_step() {
    let scenario =
        autoscaled("load-step", 5, &[], "").step(90, r#"load_change("users", constant(40))"#);
    let text = scenario.text(&["explain"]);
    assert!(text.contains("from 5 to 40 requests per second, starting at 90 s"), "{text}");
}

#[test]
fn client_is_explained_with_its_latency_once_a_fault_has_slowed_requests() {
    let scenario = web("slow-client", &format!(r#"until: "1m", {USERS}"#))
        .step(30, r#"slow_app("deployment/web", by: "300ms")"#);
    assert!(!scenario.text(&["explain", "users", "--at", "25s"]).contains("latency"));
    let text = scenario.text(&["explain", "users"]);
    assert!(text.contains("; latency of answers: median 3"), "{text}");
}

#[test]
fn passing_run_reports_the_latency_after_a_node_was_frozen() {
    let text = web("frozen-node", &format!(r#"until: "1m", {USERS}"#))
        .step(30, r#"pause(node("n1"), for: "1500ms")"#)
        .text(&["run"]);
    assert!(text.contains("latency of answers (users): median"), "{text}");
    assert!(!text.contains("not counting"), "{text}");
}

#[test]
fn latency_says_that_it_leaves_out_the_requests_that_timed_out() {
    let text = web("timeouts", &format!(r#"until: "1m", {USERS}"#))
        .step(30, r#"pause(node("n1"), for: "10s")"#)
        .text(&["run"]);
    assert!(text.contains("not counting") && text.contains("that timed out"), "{text}");
}

#[test]
fn failed_command_is_not_counted_as_an_object() {
    let scenario = web("failed-command", r#"until: "1m""#).step(20, &kubectl("delete pod absent"));
    let text = scenario.text(&["run"]);
    assert!(text.contains("Verdict: 1 command failed"), "{text}");
    let text = scenario.step(30, &kubectl("run bad --image=busybox:1.36 -- false")).text(&["run"]);
    let both = "Verdict: 1 object was refused or is down at the end; 1 command failed";
    assert!(text.contains(both), "{text}");
}

#[test]
fn blocked_drain_is_not_counted_as_a_failed_command() {
    let text = web("blocked-drain", r#"until: "90s""#)
        .step(20, &kubectl("create pdb web --selector=app=web --min-available=100%"))
        .step(30, r#"drain("n1")"#)
        .text(&["run"]);
    assert!(text.contains("Verdict: 1 drain did not finish."), "{text}");
}

#[test]
fn external_etcd_is_advised_only_where_it_would_part_the_sides() {
    let rows = [
        ("control_planes: 1, etcd: 1", "apiserver(1)", true),
        ("control_planes: 0, etcd: 1, nodes: []", "etcd(1)", false),
    ];
    for (cluster, side, is_advised) in rows {
        let fields = format!(r#"until: "1m", cluster: ({cluster})"#);
        let scenario = Scenario::new("same-machine", Vec::new(), &fields)
            .step(20, &format!("partition([leader(etcd)], [{side}])"));
        let text = scenario.text(&["run"]);
        assert!(text.contains("both sides are the same machine"), "{text}");
        assert_eq!(text.contains("external_etcd"), is_advised, "{text}");
    }
}
