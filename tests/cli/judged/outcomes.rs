//! A run without expectations forgets no failure, and nothing unrelated decides it.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use super::guesses::{assert_run, object, run_objects};
use super::{
    FAILED, Failed, INCONCLUSIVE, PASSED, assert_exit_codes, dir_with_file, prova, stdout_text,
};

fn job_spec(script: &str, mut spec: Value) -> Value {
    let container = json!({"name": "c", "image": "shop/tool:v1", "command": ["sh", "-c", script]});
    spec["template"] = json!({"spec": {"restartPolicy": "Never", "containers": [container]}});
    spec["backoffLimit"] = 0.into();
    spec
}

pub(super) fn job(script: &str, spec: Value) -> Value {
    object("batch/v1", "Job", json!({"spec": job_spec(script, spec)}))
}

pub(super) fn cron_job(script: &str, mut spec: Value) -> Value {
    spec["schedule"] = spec["schedule"].as_str().unwrap_or("* * * * *").into();
    spec["jobTemplate"]["spec"] = job_spec(script, spec["jobTemplate"]["spec"].take());
    object("batch/v1", "CronJob", json!({"spec": spec}))
}

pub(super) fn server() -> Value {
    json!({"containers": [{"name": "c", "image": "nginx:1.27", "ports": [{"containerPort": 80}]}]})
}

fn pod_on(node: &str) -> Value {
    let mut pod = object("v1", "Pod", json!({"spec": server()}));
    pod["spec"]["nodeName"] = node.into();
    pod
}

pub(super) fn named(name: &str, mut object: Value) -> Value {
    object["metadata"]["name"] = name.into();
    object
}

/// The fields of a scenario of `seconds`, whose steps run at 40 s, 70 s and so on.
pub(super) fn steps(seconds: u32, actions: &[&str]) -> String {
    let timed = (40..).step_by(30).zip(actions);
    let steps: Vec<_> =
        timed.map(|(at, action)| format!(r#"(at: "{at}s", do: {action})"#)).collect();
    format!(r#"until: "{seconds}s", steps: [{}],"#, steps.join(", "))
}

fn apply(object: &Value) -> String {
    format!("apply(inline(r##\"{object}\"##))")
}

#[test]
fn etcd_transaction_excuses_only_the_deletions_of_the_branch_that_ran() {
    // The slow link keeps the transaction running while the taint evicts the pod.
    let taint = r#"(at: "40s", do: taint(node: "n1", key: "k", effect: NoExecute)),"#;
    let delete = "del /registry/pods/default/a";
    for (taint, success, failure, code, part) in [
        (taint, delete, "get k", FAILED, "pod/a was lost at 50"),
        ("", "get k", delete, PASSED, "pod/a deleted"),
    ] {
        let fields = format!(
            r#"steps: [(at: "39s", do: slow_link(outside, etcd(1), latency: "2s")), {taint}
            (at: "49s", do: etcdctl("txn <<< value(k) = 1; ; {success}; ; {failure}"))],"#
        );
        assert_run("outcome-txn", &[pod_on("n1")], &fields, code, part);
    }
}

#[test]
fn cron_job_counts_by_what_its_jobs_did() {
    let forgetful = cron_job("exit 1", json!({"failedJobsHistoryLimit": 0}));
    assert_exit_codes("outcome-cron", &[(Failed("and was deleted"), forgetful.to_string())]);
    let recovers = cron_job("sleep 20", json!({"successfulJobsHistoryLimit": 0}));
    let crash = steps(220, &[r#"kubectl("get pods")"#, r#"container_crash("pod/a-*")"#]);
    assert_run("outcome-cron", &[recovers], &crash, PASSED, "BackoffLimitExceeded");
}

#[test]
fn cron_job_passes_once_its_suspended_jobs_are_resumed() {
    let suspended = cron_job("true", json!({"jobTemplate": {"spec": {"suspend": true}}}));
    let resume = r#"kubectl("patch job a-29453761 -p '{\"spec\":{\"suspend\":false}}'")"#;
    let fields = format!(r#"steps: [(at: "70s", do: {resume})],"#);
    assert_run("outcome-resumed", &[suspended], &fields, PASSED, "Job completed");
}

#[test]
fn explain_names_the_removed_object_that_failed_the_run() {
    let failed_job = job("exit 3", json!({"ttlSecondsAfterFinished": 0})).to_string();
    let actions = [&apply(&pod_on("n1")), r#"taint(node: "n1", key: "k", effect: NoExecute)"#];
    let lost_pod = format!("(title: \"t\", {})", steps(150, &actions));
    for (file, text, parts) in [
        ("s.yaml", failed_job, ["job/a failed at", "exited with code 3"]),
        ("s.ron", lost_pod, ["pod/a was lost at 70", "cause: at 70 s: kubectl taint"]),
    ] {
        let dir = dir_with_file("outcome-explain", file, &text);
        let output = stdout_text(&prova(&["explain", file, "--plain", "--lang", "en"], &dir));
        let (_, failure) = output.split_once("What failed the run").expect(&output);
        assert!(parts.iter().all(|part| failure.contains(part)), "{output}");
    }
}

#[test]
fn explain_does_not_blame_a_removed_job_that_is_inconclusive() {
    let late = job("/app/run", json!({"activeDeadlineSeconds": 20, "ttlSecondsAfterFinished": 0}));
    let text = format!("{late}\n---\n{}", named("broken", job("exit 3", json!({}))));
    let dir = dir_with_file("outcome-blame", "s.yaml", &text);
    let output = stdout_text(&prova(&["explain", "s.yaml", "--plain", "--lang", "en"], &dir));
    assert!(output.contains("job/broken") && !output.contains("What failed the run"), "{output}");
}

#[test]
fn guess_softens_only_the_deadline_that_it_decides() {
    let within = |seconds: u32, script| job(script, json!({"activeDeadlineSeconds": seconds}));
    let guessed = || named("guessed", within(20, "/app/run"));
    let service = json!({"spec": {"selector": {"app": "absent"}, "ports": [{"port": 80}]}});
    for (objects, code, part) in [
        (vec![guessed(), within(90, "/app/run; exit 3")], FAILED, "BackoffLimitExceeded"),
        (vec![guessed(), object("v1", "Service", service)], FAILED, "service/a"),
    ] {
        assert_run("outcome-deadline", &objects, "", code, part);
    }
    let output = assert_run("outcome-deadline", &[guessed()], "", INCONCLUSIVE, "takes as long as");
    assert!(!output.contains("exits with 0"), "{output}");
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 16, failure_persistence: None, ..crate::size::proptest_config(16, 400) })]

    /// A cleanup shifts random latencies, so no duration here ends close to a deadline or to the run's end.
    #[test]
    fn cleaning_up_does_not_change_a_verdict(
        script in select(&["true", "exit 1", "sleep 20", "sleep 20; exit 1", "sleep 80", "/app/run", "/app/run; exit 3"][..]),
        policy in select(&[None, None, Some("Allow"), Some("Forbid"), Some("Replace")][..]),
        schedule in select(&["* * * * *", "*/2 * * * *"][..]),
        deadline in select(&[None, None, Some(15), Some(200)][..]),
        failing_minutes in select(&["9", "1", "12", "3", "4"][..]),
        ttl in select(&[None, Some(0), Some(10), Some(100)][..]),
        (successes, failures, read) in (0..2, 0..2, 10..280),
    ) {
        // The name of a CronJob's Job ends in its scheduled minute.
        let script = &format!("case $HOSTNAME in a-*[{failing_minutes}]-*) exit 2;; esac; {script}");
        let status = |ttl: Option<i32>, successes: i32, failures: i32, read: Option<i32>| {
            let spec = json!({"activeDeadlineSeconds": deadline, "ttlSecondsAfterFinished": ttl});
            let cron_spec = json!({
                "schedule": schedule, "concurrencyPolicy": policy, "jobTemplate": {"spec": spec},
                "successfulJobsHistoryLimit": successes, "failedJobsHistoryLimit": failures,
            });
            let object = if policy.is_some() { cron_job(script, cron_spec) } else { job(script, spec) };
            let step = read.map_or(String::new(), |at| format!(r#"(at: "{at}s", do: kubectl("get jobs"))"#));
            run_objects("outcome-cleanup", &[object], &format!(r#"until: "295s", steps: [{step}],"#))
        };
        let (kept, cleaned) = (status(None, 100, 100, None), status(ttl, successes, failures, Some(read)));
        prop_assert!([PASSED, FAILED, INCONCLUSIVE].contains(&kept.0), "{}", kept.1);
        prop_assert_eq!(kept.0, cleaned.0, "{}\n{}", kept.1, cleaned.1);
    }
}
