//! `prova storm`, and the guarantees that its `cluster` kind checks.

use serde_json::Value;

use crate::{dir_with_file, folder, process_exit_code, prova, stderr_text, stdout_text};

fn run_with_json_output(line: &str, dir: &std::path::PathBuf) -> (i32, Value) {
    let output = prova(&line.split(' ').chain(["--json"]).collect::<Vec<_>>(), dir);
    let printed = format!("{}{}", stdout_text(&output), stderr_text(&output));
    (process_exit_code(&output), serde_json::from_str(&stdout_text(&output)).expect(&printed))
}

fn empty_dir(name: &str) -> std::path::PathBuf {
    let _ = std::fs::remove_dir_all(folder(name));
    folder(name)
}

#[test]
fn storm_results_are_independent_of_threads_and_shards() {
    let dir = empty_dir("storm-clean");
    let run = |more: &str| {
        let line = format!("storm cluster --seed 3 --runs 3 --time 30s {more}");
        let output = prova(&line.split(' ').collect::<Vec<_>>(), &dir);
        assert_eq!(
            process_exit_code(&output),
            0,
            "{line}: {}{}",
            stdout_text(&output),
            stderr_text(&output)
        );
        stdout_text(&output)
    };
    let unsharded = run("--threads 3");
    assert!(unsharded.contains("koşu: 3") && unsharded.contains("Erişilemeyenler"), "{unsharded}");
    run("--threads 1 --shard 1/2 --out parts");
    assert_eq!(
        process_exit_code(&prova(&["storm", "--merge", "parts"], &dir)),
        6,
        "a shard is missing"
    );
    run("--threads 1 --shard 2/2 --out parts");
    assert_eq!(stdout_text(&prova(&["storm", "--merge", "parts"], &dir)), unsharded);
    let (_, report) = run_with_json_output("storm --merge parts", &dir);
    assert_eq!((&report["runs"], &report["violation"]), (&3.into(), &Value::Null));
    let situations = report["situations"].as_array().unwrap();
    assert!(
        situations.iter().any(|situation| situation["runs"] != 0) && report["faults"] != 0,
        "{report}"
    );
}

#[test]
fn storm_finds_an_injected_bug_and_writes_a_minimal_reproducer() {
    let dir = empty_dir("storm-bug");
    let (exit, report) =
        run_with_json_output("storm cluster --bug no-leader-election --out found", &dir);
    let found = &report["violation"];
    assert_eq!((exit, found["property"].as_str()), (1, Some("no-surplus-pods")), "{report}");
    assert_eq!(found["seed"], report["runs"], "it stops at the first violation");
    assert!(found["drawn_faults"] != 0 && found["faults"] == 0, "{report}");
    let file = found["scenario"].as_str().unwrap();
    let rerun = prova(&["run", file, "--plain"], &dir);
    assert_eq!(process_exit_code(&rerun), 1, "{}", stderr_text(&rerun));
    assert!(
        stdout_text(&rerun).contains(found["seen"].as_str().unwrap()),
        "{}",
        stdout_text(&rerun)
    );
    assert_eq!(found["dashboard"], format!("prova dashboard {file} --at ihlal"));
    let frame = stdout_text(&prova(&["frame", file, "--at", "ihlal"], &dir));
    assert!(frame.contains("no-surplus-pods bozuldu"), "{frame}");
    let fixed = ["run", file, "--set", "kube-controller-manager.leader-elect=true"];
    assert_eq!(process_exit_code(&prova(&fixed, &dir)), 0);
}

#[test]
fn seeds_that_trigger_rare_races_report_no_violations() {
    // These seeds cover a client watch during an etcd failover, a torn write of a vote, and a grant and
    // deletions in one event.
    for seed in [11_855, 11_283, 21_323] {
        let line = format!("storm cluster --seed {seed} --runs 1");
        let (exit, report) = run_with_json_output(&line, &empty_dir("storm-found-before"));
        assert_eq!(exit, 0, "{report}");
    }
}

#[test]
fn storm_rejects_invalid_arguments() {
    let dir = folder("storm-usage");
    for (line, part) in [
        ("storm hail", "cluster"),
        ("storm cluster --runs 0", "--runs"),
        ("storm cluster --seed 18446744073709551615 --runs 2", "64"),
        ("storm cluster --time soon", "--time 60s"),
        ("storm cluster --time 9h", "30m"),
    ] {
        let output = prova(&line.split(' ').collect::<Vec<_>>(), &dir);
        assert!(
            process_exit_code(&output) == 2 && stderr_text(&output).contains(part),
            "{line}: {}",
            stderr_text(&output)
        );
    }
}

/// One StatefulSet pod, two Deployment pods with a Service and a PDB, and a ConfigMap with a finalizer.
const WORKLOADS: &str = r#"
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: GRACE
      containers: [{name: main, image: "shop/db:v1"}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: main, image: "shop/web:v1", resources: {requests: {cpu: "1"}}}]}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: keep, finalizers: [example.com/hold]}}
"#;

/// Runs one step per second, starting at 20 s. Returns the exit code and output.
fn check_guarantee(name: &str, grace: &str, steps: &[&str]) -> (i32, String) {
    let from = if name.ends_with("converged") { "35s" } else { "0s" };
    let step = |(at, action): (u32, &&str)| format!("(at: \"{at}s\", do: {action}),");
    let steps: String = (20..).zip(steps).map(step).collect();
    let text = format!(
        r##"(title: "t", until: "40s", cluster: (nodes: [(name: "n", count: 2)], addons: []),
            apply: [inline(r#"{}"#)], steps: [{steps}], expect: [guarantee("{name}", from: "{from}")])"##,
        WORKLOADS.replace("GRACE", grace)
    );
    let output = prova(&["run", "a.ron", "--lang", "en"], &dir_with_file(name, "a.ron", &text));
    (process_exit_code(&output), format!("{}{}", stdout_text(&output), stderr_text(&output)))
}

/// Asserts that a guarantee holds with the `harmless` steps and fails with `message` with the `harmful` ones.
fn assert_detects(name: &str, harmless: &[&str], harmful: &[&str], message: &str) {
    let (exit, printed) = check_guarantee(name, "5", harmless);
    assert_eq!(exit, 0, "{printed}");
    let (exit, printed) = check_guarantee(name, "5", harmful);
    assert!(exit == 1 && printed.contains(message), "{printed}");
}

fn format_status_patch_step(path: &str, status: &str) -> String {
    let kind = "content_type: \"application/merge-patch+json\"";
    format!("request(\"PATCH\", \"{path}/status\", body: r#\"{{\"status\": {status}}}\"#, {kind})")
}

#[test]
fn requests_above_allocatable_are_detected_as_overcommit() {
    let shrinks =
        format_status_patch_step("/api/v1/nodes/n1", r#"{"allocatable": {"cpu": "500m"}}"#);
    let too_many = r#"scale("deployment/web", 12)"#;
    assert_detects("node-not-overcommitted", &[too_many], &[&shrinks], "> allocatable 500m");
}

#[test]
fn duplicate_statefulset_pod_is_allowed_only_after_force_deletion() {
    let cut = r#"partition([host_of("statefulset/db")], [control_plane(1)])"#;
    let check_after = |grace: &str, delete: &str| {
        // Cordon nodes so that the new pod is scheduled on a different node than the old pod.
        let steps = |node: &str| {
            let (first, second) = (format!("cordon({node:?})"), format!("uncordon({node:?})"));
            check_guarantee("one-pod-per-ordinal", grace, &[cut, &first, delete, &second])
        };
        let both = [steps("n1"), steps("n2")];
        both.into_iter().max().unwrap()
    };
    for forced in [
        r#"delete("pod/db-0", grace: "0s")"#,
        r#"kubectl("-n default delete po/db-0 --grace-period 0 --force")"#,
        r#"request("DELETE", "/api/v1/namespaces/default/pods/db-0?gracePeriodSeconds=0")"#,
        r#"request("DELETE", "/api/v1/namespaces/default/pods", body: "{\"gracePeriodSeconds\": 0}")"#,
    ] {
        let (exit, printed) = check_after("5", forced);
        assert_eq!(exit, 0, "{forced}: {printed}");
    }
    // Source: kubernetes.io/docs/tasks/run-application/force-delete-stateful-set-pod calls it unsafe.
    for graceful in [
        r#"delete("pod/db-0")"#,
        r#"request("DELETE", "/api/v1/namespaces/default/pods/db-0", command: "kubectl delete pod db-0 --force")"#,
    ] {
        let (exit, printed) = check_after("0", graceful);
        assert!(
            exit == 1 && printed.contains("pod/db-0: Running @n1, @n2"),
            "{graceful}: {printed}"
        );
    }
}

#[test]
fn pdb_violation_is_detected_when_a_wrong_status_allows_an_eviction() {
    let budget = "/apis/policy/v1/namespaces/default/poddisruptionbudgets/web";
    let false_status = format_status_patch_step(budget, r#"{"disruptionsAllowed": 1}"#);
    let harmless = [r#"scale("deployment/web", 3)"#, r#"drain("n1")"#];
    let harmful = ["crash(controller_manager(1))", &false_status, r#"drain("n1")"#];
    assert_detects("budgets-honored", &harmless, &harmful, "healthy 1 < 2");
}

#[test]
fn deleting_directly_from_etcd_violates_the_finalizer_guarantee() {
    let delete = r#"delete("configmap/keep")"#;
    let release = r##"kubectl(r#"patch configmap keep -p '{"metadata":{"finalizers":null}}'"#)"##;
    let bypass = r#"etcdctl("del /registry/configmaps/default/keep")"#;
    assert_detects("finalizers-honored", &[delete, release], &[delete, bypass], "configmap/keep");

    let release =
        r##"kubectl(r#"-n default patch cm/keep -p '{"metadata":{"finalizers":null}}'"#)"##;
    let edit = r##"kubectl(r#"patch configmap keep -p '{"data":{"a":"b"}}'"#)"##;
    assert_detects(
        "finalizers-honored",
        &[delete, release],
        &[delete, edit, bypass],
        "configmap/keep",
    );
}

#[test]
fn replica_convergence_check_fails_after_controller_or_node_crash() {
    let (name, scale) = ("replicas-converged", r#"scale("deployment/web", 3)"#);
    assert_detects(name, &[scale], &["crash(controller_manager(1))", scale], "pods 2, replicas 3");
    let (exit, printed) = check_guarantee(name, "5", &[r#"crash(node("n1"))"#]);
    assert!(exit == 1 && printed.contains("Ready=True, containers 0 @n1"), "{printed}");
}

#[test]
fn endpoint_convergence_check_fails_when_kube_proxy_is_paused() {
    let scale = r#"scale("deployment/web", 3)"#;
    assert_detects(
        "endpoints-converged",
        &[scale],
        &[r#"pause(proxy("n2"))"#, scale],
        "kube-proxy @n2",
    );
}

#[test]
fn misspelled_guarantee_gets_a_suggestion() {
    let (exit, printed) = check_guarantee("budgets-honoured", "5", &[]);
    assert!(
        exit == 3 && printed.contains("P0435") && printed.contains("budgets-honored"),
        "{printed}"
    );
}

/// Each sample is a shrunk scenario for an engine bug that a storm found.
#[test]
fn storm_regression_scenarios_pass() {
    let samples = std::path::PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/samples/storms");
    let files: Vec<_> =
        std::fs::read_dir(samples).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert!(!files.is_empty());
    for file in files {
        let output = prova(&["run", file.to_str().unwrap(), "-q"], &folder("storm-fixed"));
        assert_eq!(
            process_exit_code(&output),
            0,
            "{}: {}{}",
            file.display(),
            stdout_text(&output),
            stderr_text(&output)
        );
    }
}
