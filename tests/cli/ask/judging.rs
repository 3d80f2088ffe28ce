//! Tests the pass and fail criteria of `prova ask`, the fixes that it suggests, and its summary.

use serde_json::{Value, json};

use super::dumps::{Dump, pod_spec, two_node_cluster};
use super::{
    ask_and_verify, assert_contains, dir_with_dump, find_workload, run_in_english,
    suggested_changes,
};
use crate::{process_exit_code, stderr_text, stdout_text};

const UPGRADE: &str = "drain-all --in-place --node-time 5s";

/// Three nodes with Deployments, each given by its name and the nodes of its pods.
fn cluster(deployments: &[(&str, &[&str])]) -> Dump {
    let mut dump = Dump::with_nodes(&[("n-1", "a"), ("n-2", "a"), ("n-3", "a")]);
    for (name, nodes) in deployments {
        dump.add_deployment((name, "100m"), nodes, &json!({}));
    }
    dump
}

fn operator_reference(kind: &str, name: &str) -> Value {
    json!([{"apiVersion": "example.com/v1", "kind": kind, "name": name, "controller": true,
        "uid": "b0000000-0000-4000-8000-000000000001"}])
}

/// Adds an operator-managed pod to each node, and a PodDisruptionBudget that requires two of these pods.
fn add_brokers(dump: &mut Dump) {
    for node in ["n-1", "n-2", "n-3"] {
        let metadata =
            json!({"labels": {"app": "bus"}, "ownerReferences": operator_reference("Bus", "bus")});
        dump.add_pod((&format!("bus-{node}"), node), &pod_spec("bus", "100m"), metadata);
    }
    dump.add_pdb("bus", json!({"minAvailable": 2}));
}

fn add_job(dump: &mut Dump, (name, node): (&str, &str), cpu: &str, retries: u32) {
    let (labels, mut spec) = (json!({"job": name}), pod_spec(name, cpu));
    spec["restartPolicy"] = "Never".into();
    if retries > 0 {
        // Remove the ports and the probe. Otherwise Prova would treat the program as a server, which exits
        // with 0 on SIGTERM.
        let container = spec["containers"][0].as_object_mut().unwrap();
        container.retain(|name, _| name != "ports" && name != "readinessProbe");
    }
    let job = json!({"status": {"active": 1}, "spec": {"backoffLimit": retries, "manualSelector": true,
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}}});
    let uid = dump.add_object(("batch/v1", "Job", name), job)["metadata"]["uid"].clone();
    let metadata = json!({"labels": labels, "finalizers": ["batch.kubernetes.io/job-tracking"], "ownerReferences":
        [{"apiVersion": "batch/v1", "kind": "Job", "name": name, "uid": uid, "controller": true}]});
    dump.add_pod((&format!("{name}-0"), node), &spec, metadata);
}

fn blockers(answer: &Value) -> Value {
    let all = answer["blockers"].as_array().unwrap().iter();
    all.map(|entry| json!([entry["kind"], entry["object"], entry["nodes"], entry["status"]]))
        .collect()
}

#[test]
fn loss_fails_on_the_one_node_that_holds_a_services_only_endpoint() {
    let mut dump = cluster(&[("web", &["n-1", "n-2", "n-3"])]);
    dump.patch("web-h-2", &json!({"metadata": {"labels": {"role": "leader"}}}));
    let spec = json!({"clusterIP": "10.96.3.1", "selector": {"role": "leader"}, "ports": [{"port": 8080}]});
    dump.add_object(("v1", "Service", "leader"), json!({ "spec": spec }));
    let dir = dir_with_dump("endpoint", &dump);
    let answer = ask_and_verify("lose-node", "failed", &dir);
    assert_eq!(answer["arguments"], json!(["n-3"]));
    assert_eq!(answer["first_break"]["object"], "service/shop/leader");
    ask_and_verify("lose-node n-3 --ignore shop/leader", "passed", &dir);
}

#[test]
fn loss_fails_below_the_minimum_of_a_budget() {
    let mut dump = cluster(&[("web", &["n-1", "n-1", "n-2"])]);
    dump.add_pdb("web", json!({"minAvailable": "60%"}));
    let dir = dir_with_dump("minimum", &dump);
    let answer = ask_and_verify("lose-node n-1", "failed", &dir);
    assert_eq!(find_workload(&answer, "poddisruptionbudget/shop/web")["state"], "below-minimum");
    assert_eq!(
        suggested_changes(&answer),
        ["spread the pods of deployment/shop/web over kubernetes.io/hostname"]
    );
    ask_and_verify("lose-node n-2", "passed", &dir);
    ask_and_verify("lose-node n-1 --fail-on lasting", "passed", &dir);
}

#[test]
fn budget_over_several_workloads_is_judged_as_a_whole() {
    let mut dump = cluster(&[("web", &["n-1", "n-2"]), ("api", &["n-1", "n-3"])]);
    let spec = json!({"minAvailable": 3, "selector": {}});
    dump.add_object(("policy/v1", "PodDisruptionBudget", "all"), json!({ "spec": spec }));
    let dir = dir_with_dump("shared-budget", &dump);
    let answer = ask_and_verify("lose-node n-1", "failed", &dir);
    assert_eq!(answer["first_break"]["object"], "poddisruptionbudget/shop/all");
    ask_and_verify("lose-node n-2", "passed", &dir);
}

#[test]
fn fail_on_outage_fails_a_drain_that_evicts_all_pods_at_once() {
    let dir = dir_with_dump("outage", &cluster(&[("web", &["n-1", "n-1"])]));
    assert_contains(&ask_and_verify(UPGRADE, "passed", &dir)["assumptions"], "--fail-on outage");
    let answer = ask_and_verify(&format!("{UPGRADE} --fail-on outage"), "failed", &dir);
    assert_contains(&answer["first_break"]["cause"], "last ready pod is evicted");
    assert_eq!(suggested_changes(&answer), ["create budget shop/web with maxUnavailable: 1"]);
}

#[test]
fn only_a_job_that_is_not_retried_fails_the_answer() {
    let mut dump = cluster(&[]);
    add_job(&mut dump, ("once", "n-1"), "1", 0);
    add_job(&mut dump, ("again", "n-1"), "1", 6);
    let dir = dir_with_dump("killed-job", &dump);
    let answer = ask_and_verify(UPGRADE, "failed", &dir);
    assert_contains(&answer["summary"], "1 Job fails for good: job/shop/once.");
    ask_and_verify(&format!("{UPGRADE} --ignore shop/once"), "passed", &dir);
    let answer = ask_and_verify("lose-node n-1 --fail-on outage", "failed", &dir);
    assert_eq!(answer["first_break"]["object"], "job/shop/once");
}

#[test]
fn nodes_that_are_full_of_jobs_cannot_be_removed() {
    let mut dump = two_node_cluster();
    add_job(&mut dump, ("first", "n-1"), "3", 6);
    add_job(&mut dump, ("second", "n-2"), "3", 6);
    let dir = dir_with_dump("busy", &dump);
    let answer = ask_and_verify("remove-nodes", "failed", &dir);
    assert_contains(&answer["first_break"]["cause"], "Insufficient cpu");
    let answer = ask_and_verify("remove-nodes --ignore shop/first", "failed", &dir);
    assert_contains(&answer["first_break"]["cause"], "is not scheduled on another node");
}

#[test]
fn drain_all_lists_every_blocker_and_a_certain_one_decides() {
    let mut dump = cluster(&[("web", &["n-3"])]);
    add_brokers(&mut dump);
    dump.add_pdb("web", json!({"minAvailable": 1}));
    dump.add_pod(("debug", "n-3"), &pod_spec("debug", "100m"), json!({}));
    let answer = ask_and_verify(UPGRADE, "failed", &dir_with_dump("blockers", &dump));
    let expected = json!([
        ["budget", "poddisruptionbudget/shop/bus", ["n-2", "n-3"], "inconclusive"],
        ["no-controller", "pod/shop/debug", ["n-3"], "failed"],
        ["budget", "poddisruptionbudget/shop/web", ["n-3"], "failed"],
    ]);
    assert_eq!(blockers(&answer), expected);
    assert_eq!(answer["first_break"]["object"], "node/n-3");
    assert_contains(&answer["advice"], "kubectl drain --force");
}

#[test]
fn operators_budget_is_inconclusive_until_its_workload_is_ignored() {
    let mut dump = cluster(&[]);
    add_brokers(&mut dump);
    let dir = dir_with_dump("operator", &dump);
    let answer = ask_and_verify(&format!("{UPGRADE} --junit r.xml"), "inconclusive", &dir);
    assert_contains(&answer["first_break"]["cause"], "--ignore shop/bus");
    assert!(std::fs::read_to_string(dir.join("r.xml")).unwrap().contains(r#"failures="1""#));
    std::fs::write(dir.join("accepted"), "# moved by its operator\nshop/bus\n").unwrap();
    let answer = ask_and_verify(&format!("{UPGRADE} --ignore-file accepted"), "passed", &dir);
    assert_contains(&answer["assumptions"], "block no drain: shop/bus");
    let typo = run_in_english("ask dump.json --ignore shop/buss", &dir);
    assert_eq!(process_exit_code(&typo), 2);
    assert!(
        stderr_text(&typo).contains("`--ignore shop/buss` matches no"),
        "{}",
        stderr_text(&typo)
    );
}

#[test]
fn overlapping_budgets_are_named_and_the_looser_one_is_deleted() {
    let mut dump = cluster(&[("web", &["n-1", "n-2", "n-3"])]);
    dump.add_pdb("web", json!({"minAvailable": 2}));
    let spec = json!({"minAvailable": 1, "selector": {"matchLabels": {"app": "web"}}});
    dump.add_object(("policy/v1", "PodDisruptionBudget", "old"), json!({ "spec": spec }));
    let answer = ask_and_verify(UPGRADE, "failed", &dir_with_dump("overlap", &dump));
    assert_contains(&answer["first_break"]["cause"], "shop/old, shop/web");
    assert_eq!(
        answer["change"]["changes"][0]["command"],
        "kubectl delete poddisruptionbudget old -n shop"
    );
}

#[test]
fn remedy_never_lets_the_only_ready_pod_go() {
    let mut dump = cluster(&[("web", &["n-1"])]);
    dump.add_pdb("web", json!({"maxUnavailable": 0}));
    let answer = ask_and_verify(UPGRADE, "failed", &dir_with_dump("only-pod", &dump));
    let expected =
        ["scale deployment/shop/web to 2 replicas", "set budget shop/web to maxUnavailable: 1"];
    assert_eq!(suggested_changes(&answer), expected);
}

#[test]
fn databases_operators_and_owned_workloads_get_advice_instead_of_replicas() {
    let names = ["web", "postgres", "backup-operator", "owned"];
    let mut dump = cluster(&names.map(|name| (name, &["n-1"][..])));
    dump.patch(
        "owned",
        &json!({"metadata": {"ownerReferences": operator_reference("App", "top")}}),
    );
    let answer = ask_and_verify("lose-node n-1", "failed", &dir_with_dump("advice", &dump));
    assert_eq!(answer["change"]["cured"], json!(["deployment/shop/web"]), "{answer:#}");
    assert_eq!(answer["change"]["changes"].as_array().unwrap().len(), 1);
    for part in [
        "scaled: deployment/shop/postgres",
        "once: deployment/shop/backup-operator",
        "through app/shop/top",
    ] {
        assert_contains(&answer["advice"], part);
    }
}

#[test]
fn database_on_a_claim_is_never_told_to_use_rolling_updates() {
    let mut dump = cluster(&[]);
    let volumes =
        json!({"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]});
    dump.add_deployment(("postgres", "100m"), &["n-1"], &volumes);
    dump.patch("postgres", &json!({"spec": {"strategy": {"type": "Recreate"}}}));
    let dir = dir_with_dump("recreate", &dump);
    let answer = ask_and_verify("rollout shop/postgres --rate 2", "failed", &dir);
    assert_contains(&answer["advice"], "cannot just be scaled: deployment/shop/postgres");
}

#[test]
fn single_replica_is_scaled_only_if_its_host_path_is_read_only() {
    let mut dump = cluster(&[("reader", &["n-1"]), ("writer", &["n-1"])]);
    for object in &mut dump.0 {
        let is_reader = object["metadata"]["name"].as_str().unwrap().starts_with("reader");
        let path = if object["kind"] == "Pod" { "/spec" } else { "/spec/template/spec" };
        let Some(spec) = object.pointer_mut(path) else { continue };
        spec["volumes"] = json!([{"name": "data", "hostPath": {"path": "/srv"}}]);
        spec["containers"][0]["volumeMounts"] =
            json!([{"name": "data", "mountPath": "/data", "readOnly": is_reader}]);
    }
    let answer = ask_and_verify("lose-node n-1", "failed", &dir_with_dump("host-path", &dump));
    assert_eq!(answer["change"]["cured"], json!(["deployment/shop/reader"]), "{answer:#}");
    assert_contains(&answer["advice"], "scaled: deployment/shop/writer");
}

#[test]
fn operator_that_nothing_calls_may_pause_during_a_loss() {
    let dump = cluster(&[("backup-operator", &["n-1"])]);
    let dir = dir_with_dump("pause", &dump);
    ask_and_verify("lose-node n-1", "failed", &dir);
    let text = dump.to_json_string().replace(r#""port": 80,"#, r#""port": 80, "name": "metrics","#);
    std::fs::write(dir.join("dump.json"), text).unwrap();
    assert_contains(
        &ask_and_verify("lose-node n-1", "passed", &dir)["summary"],
        "pauses until replaced",
    );
    ask_and_verify("lose-node n-1 --fail-on outage", "failed", &dir);
}

#[test]
fn rollout_that_anti_affinity_deadlocks_gets_max_unavailable() {
    let term = json!({"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}});
    let apart = json!({"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}});
    let mut dump = cluster(&[]);
    dump.add_deployment(("web", "100m"), &["n-1", "n-2", "n-3"], &apart);
    let answer =
        ask_and_verify("rollout shop/web --rate 2", "failed", &dir_with_dump("deadlock", &dump));
    assert_eq!(
        suggested_changes(&answer)[0],
        "set the rolling update of deployment/shop/web to maxUnavailable: 1"
    );
}

#[test]
fn guessed_pool_migration_does_not_decide_the_exit_code() {
    let mut dump = Dump::with_nodes(&[("old-1", "a"), ("old-2", "b"), ("new-1", "a")]);
    dump.add_deployment(("web", "3"), &["old-1", "old-2"], &json!({}));
    dump.patch("new-1", &json!({"metadata": {"creationTimestamp": "2026-05-02T00:00:00Z"}}));
    let output =
        run_in_english("ask dump.json --seeds 1 --node-time 5s -q", &dir_with_dump("guess", &dump));
    let text = stdout_text(&output);
    assert!(
        text.lines().any(|line| line.contains("? No.") && line.contains("only a guess")),
        "{text}"
    );
    assert_eq!(process_exit_code(&output), 0, "{text}");
}

#[test]
fn report_starts_with_the_workloads_and_hides_assumptions_that_change_nothing() {
    let dir = dir_with_dump("summary", &cluster(&[("web", &["n-1"])]));
    let report =
        |flag: &str| stdout_text(&run_in_english(&format!("ask dump.json lose-node{flag}"), &dir));
    for text in [report(""), report(" --markdown")] {
        let (summary, answers) = text.split_once("Can I").unwrap();
        assert!(
            summary.contains("deployment/shop/web") && summary.contains("down 6 min"),
            "{text}"
        );
        assert!(answers.contains("kubectl scale deployment web -n shop --replicas=2\n"), "{text}");
        assert!(
            answers.contains("--fail-on lasting") && !answers.contains("--autoscale"),
            "{text}"
        );
    }
    assert!(report(" -v").contains("--autoscale"));
}

#[test]
fn remedy_uses_no_field_that_the_version_of_the_dump_lacks() {
    let dump = cluster(&[("web", &["n-1", "n-1"])]);
    let dir = dir_with_dump("old-version", &dump);
    assert_contains(&ask_and_verify("lose-node n-1", "failed", &dir)["change"], "matchLabelKeys");
    std::fs::write(dir.join("dump.json"), dump.to_json_string().replace("v1.33.4", "v1.24.1"))
        .unwrap();
    let answer = ask_and_verify("lose-node n-1", "failed", &dir);
    assert!(!answer.to_string().contains("matchLabelKeys"), "{answer:#}");
    assert_contains(&answer["advice"], "podAntiAffinity");
}
