//! Trouble that has begun is no pass, and progress is no failure.

use serde_json::{Value, json};

use super::guesses::{object, workload};
use super::outcomes::{cron_job, job, named, server};
use super::{FAILED, INCONCLUSIVE, PASSED, dir_with_file, process_exit_code, prova, stdout_text};

fn quota(hard: &Value) -> Value {
    object("v1", "ResourceQuota", json!({"spec": {"hard": hard}}))
}

/// A Job whose pod spec has one more field.
fn job_with(script: &str, spec: Value, field: &str, value: Value) -> Value {
    let mut job = job(script, spec);
    job["spec"]["template"]["spec"][field] = value;
    job
}

fn init_containers(script: &str) -> Value {
    json!([{"name": "i", "image": "busybox:1.36", "command": ["sh", "-c", script]}])
}

/// Runs `objects` as plain manifests, and returns the exit code and the words of the output.
fn run_manifests(verb: &str, objects: &[Value], options: &[&str]) -> (i32, String) {
    let text: Vec<String> = objects.iter().map(Value::to_string).collect();
    let folder =
        format!("jobs-{}", std::thread::current().name().unwrap_or_default().replace(':', ""));
    let dir = dir_with_file(&folder, "m.yaml", &text.join("\n---\n"));
    let output = prova(&[&[verb, "m.yaml", "--plain", "--lang", "en"], options].concat(), &dir);
    (
        process_exit_code(&output),
        stdout_text(&output).split_whitespace().collect::<Vec<_>>().join(" "),
    )
}

#[test]
fn job_that_makes_progress_is_no_failure_in_the_verdict_or_the_diagnosis() {
    let in_init = |script| job_with("true", json!({}), "initContainers", init_containers(script));
    let parallel = job("sleep 40", json!({"parallelism": 5, "completions": 50}));
    let mut large = parallel.clone();
    large["spec"]["template"]["spec"]["containers"][0]["resources"] =
        json!({"requests": {"cpu": "3"}});
    let mut retrying = job("sleep 100; exit 1", json!({}));
    retrying["spec"]["backoffLimit"] = 3.into();
    let probe = json!({"tcpSocket": {"port": 81}, "failureThreshold": 99});
    let sidecar =
        json!([{"name": "s", "image": "nginx", "restartPolicy": "Always", "startupProbe": probe}]);
    let held = job_with("true", json!({}), "initContainers", sidecar);
    for (objects, code, part) in [
        (vec![held], INCONCLUSIVE, "cannot start"),
        (vec![in_init("sleep 900")], PASSED, ""),
        (vec![in_init("sleep infinity")], FAILED, "container i never exits"),
        (vec![in_init("until test -f /go; do sleep 5; done")], INCONCLUSIVE, "still in a loop"),
        (vec![large], INCONCLUSIVE, "its own pods"),
        (vec![quota(&json!({"pods": "2"})), parallel], INCONCLUSIVE, "its own pods"),
        (vec![retrying], INCONCLUSIVE, "is retrying"),
    ] {
        let (actual, output) = run_manifests("run", &objects, &["--until", "170s"]);
        assert!(actual == code && output.contains(part), "{part}: {output}");
        let (_, diagnosis) =
            run_manifests("explain", &objects, &["job/a", "--until", "170s", "--at", "170s"]);
        let is_held_up = code == FAILED || part == "cannot start";
        assert_eq!(diagnosis.contains("problem: job/a"), is_held_up, "{diagnosis}");
    }
}

fn slow_server_and_nightly_client(delay: u32) -> [Value; 3] {
    let mut pod = server();
    pod["containers"][0]["readinessProbe"] =
        json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": delay});
    let service = json!({"spec": {"selector": {"app": "a"}, "ports": [{"port": 80}]}});
    let mut nightly =
        named("nightly", cron_job("wget -T 2 -qO- a", json!({"schedule": "0 3 * * *"})));
    nightly["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"][0]["image"] =
        "busybox:1.36".into();
    [workload("Deployment", pod), object("v1", "Service", service), nightly]
}

#[test]
fn trial_job_waits_for_the_other_workloads_until_half_time() {
    let (code, output) = run_manifests("run", &slow_server_and_nightly_client(70), &[]);
    assert!(
        code == PASSED && output.contains("Job completed") && !output.contains("UnexpectedJob"),
        "{output}"
    );
    let (code, output) =
        run_manifests("run", &slow_server_and_nightly_client(900), &["--until", "200s"]);
    assert!(code == FAILED && output.contains("100.0 s command: kubectl create job"), "{output}");
}

#[test]
fn saved_session_records_when_the_trial_began() {
    let text = slow_server_and_nightly_client(70).map(|object| object.to_string()).join("\n---\n");
    let dir = dir_with_file("jobs-saved", "m.yaml", &text);
    // The folder outlives a test run, and a session is never overwritten.
    let _ = std::fs::remove_file(dir.join("s.ron"));
    let (_, output, errors) =
        crate::shell::run("shell m.yaml --save s.ron", "kubectl create configmap note\n", &dir);
    let message = output + &errors;
    let replayed = prova(&["run", "s.ron", "--json"], &dir);
    let report: Value = serde_json::from_str(&stdout_text(&replayed)).expect(&message);
    assert_eq!(report["status"], "passed");
    assert!(message.contains(report["digest"].as_str().expect("a digest")), "{message}");
    let source = std::fs::read_to_string(dir.join("s.ron")).expect("the session is saved");
    assert!(source.contains("do: create_job") && !source.contains(r#""30s""#), "{source}");
}
