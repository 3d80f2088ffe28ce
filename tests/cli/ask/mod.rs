//! Tests the answers, saved scenarios and output formats of `prova ask`.

use std::path::PathBuf;

use serde_json::{Value, json};

use crate::{folder, process_exit_code, prova, stderr_text, stdout_text};
use dumps::{CANARY, Dump, cluster_under_upgrade, pod_spec, three_zone_cluster, two_node_cluster};

mod charts;
mod dump_layouts;
mod dumps;
mod fidelity;
mod formats;
mod judging;

fn dir_with_dump(name: &str, dump: &Dump) -> PathBuf {
    let name = format!("ask-{name}");
    std::fs::remove_dir_all(folder(&name)).unwrap();
    crate::dir_with_file(&name, "dump.json", &dump.to_json_string())
}

fn run_in_english(line: &str, dir: &PathBuf) -> std::process::Output {
    prova(&line.split(' ').chain(["--lang", "en"]).collect::<Vec<_>>(), dir)
}

/// Runs `prova ask` and returns its first answer. Asserts that `prova run` reports the same verdict for the
/// saved scenario, and that the scenario with the suggested change passes.
fn ask_and_verify(question: &str, status: &str, dir: &PathBuf) -> Value {
    let exit = ["passed", "failed", "inconclusive"]
        .iter()
        .zip([0, 1, 7])
        .find(|pair| *pair.0 == status)
        .unwrap()
        .1;
    let output =
        run_in_english(&format!("ask dump.json {question} --seeds 1 --json --keep kept"), dir);
    assert_eq!(
        process_exit_code(&output),
        exit,
        "{}{}",
        stdout_text(&output),
        stderr_text(&output)
    );
    let report: Value = serde_json::from_str(&stdout_text(&output)).unwrap();
    let answer = report["answers"][0].clone();
    assert_eq!(answer["status"], status, "{answer:#}");
    let mut printed = stdout_text(&output) + &stderr_text(&output);
    for (file, exit) in [(&answer["scenario"], exit), (&answer["change"]["scenario"], 0)] {
        let Some(file) = file.as_str() else { continue };
        let run = run_in_english(&format!("run {file} -q"), dir);
        assert_eq!(
            process_exit_code(&run),
            exit,
            "{file}: {}{}",
            stdout_text(&run),
            stderr_text(&run)
        );
        printed.extend([stdout_text(&run), std::fs::read_to_string(dir.join(file)).unwrap()]);
    }
    assert!(answer["scenario"].is_string() && !printed.contains(CANARY), "{printed}");
    answer
}

fn suggested_changes(answer: &Value) -> Vec<&str> {
    assert_eq!(answer["change"]["state"], "confirmed", "{answer:#}");
    assert!(
        answer["change"]["scenario"].is_string()
            && answer["change"]["trials"].as_u64().unwrap() <= 5
    );
    answer["change"]["changes"]
        .as_array()
        .unwrap()
        .iter()
        .map(|change| change["text"].as_str().unwrap())
        .collect()
}

fn find_workload<'a>(answer: &'a Value, name: &str) -> &'a Value {
    let mut all = answer["workloads"].as_array().unwrap().iter();
    all.find(|workload| workload["object"] == name)
        .unwrap_or_else(|| panic!("no {name} in {answer:#}"))
}

fn assert_contains(text: &Value, part: &str) {
    assert!(text.to_string().contains(part), "no `{part}` in {text:#}");
}

fn write_deployment(dir: &std::path::Path, (replicas, cpu): (u32, &str), more: &str) {
    let labels = json!({"app": "new"});
    let mut spec = pod_spec("new", cpu);
    spec["containers"][0]["envFrom"] = json!([{"configMapRef": {"name": "not-in-the-dump"}}]);
    if more.contains("PriorityClass") {
        spec["priorityClassName"] = "high".into();
    }
    let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "new", "namespace": "shop"},
        "spec": {"replicas": replicas, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}}});
    std::fs::write(dir.join("new.yaml"), format!("{more}---\n{deployment}\n")).unwrap();
}

#[test]
fn drain_all_reports_blocking_pdb_and_suggests_adding_nodes() {
    let answer = ask_and_verify(
        "drain-all --selector pool=old",
        "failed",
        &dir_with_dump("drain", &cluster_under_upgrade()),
    );
    assert_eq!(answer["first_break"]["object"], "node/old-4");
    assert_contains(&answer["first_break"]["text"], "shop/checkout");
    assert_contains(&answer["first_break"]["cause"], "Insufficient cpu");
    assert_eq!(suggested_changes(&answer), ["add 4 nodes like new-1"]);
    assert_contains(&answer["change"]["with_fewer_nodes"], "3 nodes are too few: It takes");
    assert_contains(&answer["change"]["with_fewer_nodes"], "deployment/shop/checkout 5/6");
}

#[test]
fn in_place_upgrade_finishes() {
    let answer = ask_and_verify(
        "drain-all --selector pool=old --in-place --node-time 5s",
        "passed",
        &dir_with_dump("in-place", &cluster_under_upgrade()),
    );
    assert_eq!(answer["measure"]["name"], "duration_seconds");
}

#[test]
fn lose_zone_reports_down_interrupted_and_degraded_workloads() {
    let answer =
        ask_and_verify("lose-zone b", "failed", &dir_with_dump("zone", &three_zone_cluster()));
    let [payments, search, web] = ["payments", "search", "web"]
        .map(|name| find_workload(&answer, &format!("deployment/shop/{name}")));
    assert_eq!(
        [&payments["state"], &search["state"], &web["state"]],
        ["down", "interrupted", "short"]
    );
    assert_contains(&payments["text"], "the pod needs pool=b");
    assert!((340..380).contains(&search["down_seconds"].as_u64().unwrap()), "{search}");
    assert_contains(&web["text"], "DoNotSchedule");
    assert!(
        suggested_changes(&answer).contains(&"add 1 node like b-1, but in zone a"),
        "{answer:#}"
    );
}

#[test]
fn node_loss_query_fails_for_single_replica_workload_and_suggests_scaling_up() {
    let mut dump = Dump::with_nodes(&[("n-1", "a"), ("n-2", "a"), ("n-3", "a")]);
    dump.add_deployment(("web", "500m"), &["n-1", "n-2", "n-3"], &json!({}));
    dump.add_deployment(("db", "500m"), &["n-3"], &json!({}));
    let dir = dir_with_dump("node", &dump);
    let answer = ask_and_verify("lose-node", "failed", &dir);
    assert_eq!(answer["arguments"], json!(["n-3"]));
    assert_eq!(suggested_changes(&answer), ["scale deployment/shop/db to 2 replicas"]);
    assert!(
        dir.join("kept/lose-node-n-1.ron").exists() && !dir.join("kept/lose-node-n-2.ron").exists()
    );
    let frame = |more: &str| {
        stdout_text(&run_in_english(&format!("frame kept/lose-node-n-3.ron{more}"), &dir))
    };
    assert_eq!(frame(""), frame(&format!(" --at {}s", answer["first_break"]["scenario_seconds"])));
    assert_ne!(frame(""), frame(" --at 0s"));
}

#[test]
fn losing_the_only_control_plane_node_fails() {
    let mut dump = two_node_cluster();
    dump.patch(
        "n-1",
        &json!({"metadata": {"labels": {"node-role.kubernetes.io/control-plane": ""}}}),
    );
    let answer = ask_and_verify("lose-node n-1", "failed", &dir_with_dump("plane", &dump));
    assert_contains(&answer["summary"], "The control plane stops");
    assert_eq!(answer["change"]["state"], "none-found");
}

#[test]
fn fits_query_suggests_raising_an_exceeded_quota() {
    let mut dump = two_node_cluster();
    let hard = json!({"requests.cpu": "2"});
    let quota =
        json!({"spec": {"hard": hard}, "status": {"hard": hard, "used": {"requests.cpu": "1"}}});
    dump.add_object(("v1", "ResourceQuota", "team"), quota);
    let dir = dir_with_dump("quota", &dump);
    write_deployment(&dir, (3, "1"), "");
    let answer = ask_and_verify("fits new.yaml", "failed", &dir);
    assert_contains(&answer["first_break"]["cause"], "exceeded quota: team");
    assert_eq!(suggested_changes(&answer), ["raise requests.cpu of quota shop/team to 4"]);
}

#[test]
fn fits_query_reports_headroom_or_preemption_victims() {
    let dir = dir_with_dump("fits", &two_node_cluster());
    let monitor = "apiVersion: example.com/v1\nkind: Monitor\nmetadata: {name: new, namespace: shop}\nspec: {path: /}\n";
    write_deployment(&dir, (2, "1"), monitor);
    assert_contains(
        &ask_and_verify("fits new.yaml", "passed", &dir)["notes"],
        "4 more replicas would fit",
    );
    write_deployment(
        &dir,
        (2, "4"),
        "apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata: {name: high}\nvalue: 9\n",
    );
    let answer = ask_and_verify("fits new.yaml", "failed", &dir);
    assert_contains(&answer["summary"], "It preempts pods of deployment/shop/web");
    assert_eq!(suggested_changes(&answer), ["add 1 node like n-1"]);
}

#[test]
fn fits_query_passes_for_cron_job_only_if_its_pod_is_schedulable() {
    let dir = dir_with_dump("job", &two_node_cluster());
    for (cpu, status) in [("1", "passed"), ("9", "failed")] {
        let mut spec = pod_spec("report", cpu);
        spec["restartPolicy"] = "Never".into();
        let job = json!({"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "report", "namespace": "shop"},
            "spec": {"schedule": "0 3 1 7 *", "jobTemplate": {"spec": {"template": {"spec": spec}}}}});
        std::fs::write(dir.join("job.json"), job.to_string()).unwrap();
        ask_and_verify("fits job.json", status, &dir);
    }
}

#[test]
fn rollout_query_reports_lost_requests_and_suggests_prestop_hook() {
    let answer = ask_and_verify(
        "rollout shop/web",
        "failed",
        &dir_with_dump("rollout", &two_node_cluster()),
    );
    assert_eq!(answer["first_break"]["object"], "service/shop/web");
    assert_eq!(
        suggested_changes(&answer),
        ["give deployment/shop/web a preStop hook that sleeps for 5 s"]
    );
}

#[test]
fn spike_query_fails_when_load_needs_more_than_hpa_max_replicas() {
    let dir = dir_with_dump("spike", &two_node_cluster());
    assert_contains(
        &ask_and_verify("spike shop/web 4", "passed", &dir)["summary"],
        "from 2 to 4 pods",
    );
    let answer = ask_and_verify("spike shop/web 6", "failed", &dir);
    assert_contains(&answer["first_break"]["cause"], "maxReplicas 4");
    assert_eq!(
        suggested_changes(&answer),
        ["raise maxReplicas of autoscaler shop/web-scaler to 6"]
    );
}

#[test]
fn load_spike_passes_when_the_autoscaler_adds_nodes() {
    let mut dump = two_node_cluster();
    dump.patch("web-scaler", &json!({"spec": {"maxReplicas": 40}}));
    let answer = ask_and_verify(
        "spike shop/web 20 --autoscale 2",
        "passed",
        &dir_with_dump("autoscale", &dump),
    );
    assert!(answer["measure"]["value"].as_u64().unwrap() > 90, "a node boots in 90 s: {answer:#}");
}

#[test]
fn node_is_removable_unless_a_pdb_blocks_eviction() {
    let mut dump = two_node_cluster();
    let answer = ask_and_verify("remove-nodes", "passed", &dir_with_dump("remove", &dump));
    assert_eq!(find_workload(&answer, "deployment/shop/web")["text"], "1 pod: n-1 → n-2");
    dump.add_pdb("web", json!({"minAvailable": 2}));
    let answer = ask_and_verify("remove-nodes", "failed", &dir_with_dump("remove", &dump));
    assert_eq!(suggested_changes(&answer), ["set budget shop/web to maxUnavailable: 1"]);
}

#[test]
fn relevant_unsimulated_objects_make_the_answer_inconclusive() {
    let mut dump = two_node_cluster();
    let operator = json!([{"apiVersion": "example.com/v1", "kind": "Database", "name": "db", "controller": true,
        "uid": "b0000000-0000-4000-8000-000000000001"}]);
    dump.add_pod(("db-1", "n-1"), &pod_spec("db", "1"), json!({ "ownerReferences": operator }));
    dump.patch("n-2", &json!({"metadata": {"labels": {"karpenter.sh/nodepool": "default"}}}));
    let dir = dir_with_dump("open", &dump);
    assert_contains(
        &ask_and_verify("drain-all --in-place", "inconclusive", &dir)["not_simulated"],
        "Pod/shop/db-1",
    );
    // The clients send no requests to pods that the operator manages.
    let rollout = run_in_english("ask dump.json rollout shop/web --seeds 1 -q", &dir);
    assert_eq!(process_exit_code(&rollout), 1, "{}", stdout_text(&rollout));
    // The only pod fails together with its node, which no operator could prevent.
    ask_and_verify("lose-node n-1", "failed", &dir);
    write_deployment(&dir, (9, "1"), "");
    assert_contains(
        &ask_and_verify("fits new.yaml", "inconclusive", &dir)["not_simulated"],
        "node autoscaler",
    );
    write_deployment(
        &dir,
        (1, "1"),
        "apiVersion: example.com/v1\nkind: Cache\nmetadata: {name: c, namespace: shop}\nspec: {replicas: 9}\n",
    );
    assert_contains(
        &ask_and_verify("fits new.yaml", "inconclusive", &dir)["not_simulated"],
        "Cache/shop/c",
    );
}

#[test]
fn existing_problems_in_the_dump_are_reported_separately() {
    let mut dump = Dump::with_nodes(&[("n-1", "a"), ("n-2", "a"), ("n-3", "a")]);
    dump.add_deployment(("web", "500m"), &["n-1", "n-2"], &json!({}));
    dump.add_deployment(("bad", "500m"), &["n-1"], &json!({}));
    dump.set_crash_looping("bad-h-0");
    let not_ready = json!([{"type": "Ready", "status": "False"}]);
    dump.patch("n-3", &json!({"status": {"conditions": not_ready}}));
    dump.add_deployment(("stray", "500m"), &["gone"], &json!({}));
    let dir = dir_with_dump("broken", &dump);
    ask_and_verify("lose-node n-1", "passed", &dir);
    write_deployment(&dir, (1, "4"), "");
    let text = stdout_text(&run_in_english("ask dump.json fits new.yaml --seeds 1", &dir));
    for part in [
        "Already wrong in the dump",
        "node/n-3: not ready",
        "node/gone: has pods, but is not in the dump",
        "deployment/shop/bad: 0 of 1 pod ready",
        "No. ",
    ] {
        assert!(text.contains(part), "no `{part}` in\n{text}");
    }
}

#[test]
fn always_allow_is_suggested_when_a_pdb_blocks_a_crashing_pod() {
    let mut dump = two_node_cluster();
    dump.add_deployment(("bad", "500m"), &["n-1"], &json!({}));
    dump.set_crash_looping("bad-h-0");
    dump.add_pdb("bad", json!({"minAvailable": 1}));
    let dir = dir_with_dump("unhealthy", &dump);
    let answer = ask_and_verify("drain-all --in-place --node-time 5s", "failed", &dir);
    assert_eq!(
        suggested_changes(&answer),
        ["set budget shop/bad to unhealthyPodEvictionPolicy: AlwaysAllow"]
    );
    // The rollout question is rejected, because this workload's new pods would not crash in the simulation.
    let rollout = run_in_english("ask dump.json rollout shop/bad", &dir);
    assert!(
        process_exit_code(&rollout) == 2
            && stderr_text(&rollout).contains("has no ready pod in the dump")
    );
}

#[test]
fn anti_affinity_limits_the_number_of_removable_nodes() {
    let names: Vec<String> = (1..=8).map(|number| format!("n-{number}")).collect();
    let mut dump =
        Dump::with_nodes(&names.iter().map(|name| (name.as_str(), "a")).collect::<Vec<_>>());
    let term = json!({"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}});
    let apart = json!({"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}});
    dump.add_deployment(("web", "500m"), &["n-1", "n-2", "n-3"], &apart);
    let answer = ask_and_verify("remove-nodes", "passed", &dir_with_dump("together", &dump));
    assert_contains(&answer["summary"], "5 of 8 nodes can be removed");
}

#[test]
fn blocked_drain_between_checkpoints_is_undone_and_earlier_drains_are_kept() {
    let names = ["n-1", "n-2", "n-3", "n-4"];
    let mut dump = Dump::with_nodes(&names.map(|name| (name, "a")));
    dump.add_deployment(("web", "100m"), &["n-1", "n-2", "n-4"], &json!({}));
    dump.add_deployment(("db", "100m"), &["n-3"], &json!({}));
    dump.add_pdb("db", json!({"minAvailable": 1}));
    let dir = dir_with_dump("rollback", &dump);
    let answer = ask_and_verify("remove-nodes", "passed", &dir);
    assert_contains(&answer["summary"], "3 of 4 nodes can be removed: n-1, n-2, n-4");
    let answer = ask_and_verify("drain-all --in-place", "failed", &dir);
    let script = std::fs::read_to_string(dir.join(answer["scenario"].as_str().unwrap())).unwrap();
    let drains = script.lines().filter(|line| line.contains("do: drain("));
    let timeouts: Vec<bool> = drains.map(|line| line.contains("timeout")).collect();
    assert_eq!(timeouts, [false, false, true, false], "{script}");
}

#[test]
fn saved_node_loss_scenario_passes_with_a_replica_on_another_node() {
    // With a custom scheduler, the run would be inconclusive if only the "keeps a ready pod" expectation
    // failed.
    for more in [json!({}), json!({"schedulerName": "other"})] {
        let dump = |nodes: &[&str]| {
            let mut dump = Dump::with_nodes(&[("n-1", "a"), ("n-2", "a")]);
            dump.add_deployment(("db", "500m"), nodes, &more);
            dump
        };
        let dir = dir_with_dump("cure", &dump(&["n-1", "n-1"]));
        let answer = ask_and_verify("lose-node n-1", "failed", &dir);
        assert_contains(&answer["first_break"]["cause"], "all its 2 ready pods run on n-1");
        for (nodes, is_fixed) in [(&["n-1", "n-2"][..], true), (&["n-1", "n-1", "n-1"], false)] {
            std::fs::write(dir.join("dump.json"), dump(nodes).to_json_string()).unwrap();
            let run = run_in_english("run kept/lose-node-n-1.ron -q", &dir);
            assert_eq!(
                process_exit_code(&run),
                i32::from(!is_fixed),
                "{more} {nodes:?}: {}",
                stdout_text(&run)
            );
        }
    }
}

#[test]
fn drain_succeeds_when_a_pdb_waits_for_slow_starting_pods() {
    let mut dump = Dump::with_nodes(&[("n-1", "a"), ("n-2", "a"), ("n-3", "a")]);
    let mut spec = pod_spec("web", "500m");
    spec["containers"][0]["readinessProbe"]["initialDelaySeconds"] = 480.into();
    dump.add_deployment(("web", "500m"), &["n-1", "n-1"], &spec);
    dump.add_pdb("web", json!({"maxUnavailable": 1}));
    let args = "drain-all --selector kubernetes.io/hostname=n-1";
    let answer = ask_and_verify(args, "passed", &dir_with_dump("slow", &dump));
    assert!(answer["measure"]["value"].as_u64().unwrap() > 480, "{answer:#}");
}

#[test]
fn fits_query_fails_when_daemon_set_pod_is_preempted() {
    let mut dump = Dump::with_nodes(&[("n-1", "a")]);
    dump.add_daemon_set("ingress", "n-1");
    let dir = dir_with_dump("daemon", &dump);
    let class =
        "apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata: {name: high}\nvalue: 9\n";
    write_deployment(&dir, (1, "4"), class);
    assert_eq!(
        ask_and_verify("fits new.yaml", "failed", &dir)["first_break"]["object"],
        "daemonset/shop/ingress"
    );
}

#[test]
fn fits_query_fails_when_a_job_is_rejected_or_never_scheduled() {
    let job = |cpu| {
        let mut spec = pod_spec("report", cpu);
        spec["restartPolicy"] = "Never".into();
        spec["containers"][0]["command"] = json!(["sh", "-c", "true"]);
        json!({"activeDeadlineSeconds": 10, "ttlSecondsAfterFinished": 0, "template": {"spec": spec}})
    };
    let write = |dir: &PathBuf, kind: &str, spec: Value| {
        let object = json!({"apiVersion": "batch/v1", "kind": kind, "metadata": {"name": "report", "namespace": "shop"}, "spec": spec});
        std::fs::write(dir.join("job.json"), object.to_string()).unwrap();
    };
    let mut dump = two_node_cluster();
    let dir = dir_with_dump("deadline", &dump);
    write(&dir, "Job", job("1"));
    ask_and_verify("fits job.json", "passed", &dir);
    write(&dir, "Job", job("9"));
    assert_contains(
        &ask_and_verify("fits job.json", "failed", &dir)["first_break"]["cause"],
        "Insufficient cpu",
    );
    let none = json!({"count/jobs.batch": "0"});
    let quota = json!({"spec": {"hard": none}, "status": {"hard": none, "used": none}});
    dump.add_object(("v1", "ResourceQuota", "team"), quota);
    let dir = dir_with_dump("deadline", &dump);
    write(&dir, "CronJob", json!({"schedule": "0 3 1 7 *", "jobTemplate": {"spec": job("1")}}));
    let answer = ask_and_verify("fits job.json", "failed", &dir);
    assert_eq!(suggested_changes(&answer), ["raise count/jobs.batch of quota shop/team to 1"]);
}

#[test]
fn fits_query_agrees_with_run_on_an_existing_crash_loop() {
    let mut dump = two_node_cluster();
    let mut spec = pod_spec("bad", "500m");
    spec["containers"][0]
        .as_object_mut()
        .unwrap()
        .retain(|name, _| name != "env" && name != "args");
    dump.add_deployment(("bad", "500m"), &["n-1"], &spec);
    dump.set_crash_looping("bad-h-0");
    let dir = dir_with_dump("unchanged", &dump);
    let labels = json!({"app": "bad"});
    for replicas in [1, 30] {
        let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "bad", "namespace": "shop"},
            "spec": {"replicas": replicas, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}}});
        std::fs::write(dir.join("bad.json"), deployment.to_string()).unwrap();
        let [fits, run] = ["ask dump.json fits bad.json --seeds 1", "run dump.json bad.json -q"]
            .map(|line| process_exit_code(&run_in_english(line, &dir)));
        assert_eq!((fits, run), (1, 1), "{replicas} replicas");
    }
}
