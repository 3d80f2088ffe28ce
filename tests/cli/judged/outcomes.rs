//! A run without expectations forgets no failure, and nothing unrelated decides it.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use super::guesses::{assert_run, object, run_objects, workload};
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

pub(super) fn apply(object: &Value) -> String {
    format!("apply(inline(r##\"{object}\"##))")
}

#[test]
fn bare_pod_may_be_gone_only_if_a_step_deleted_it() {
    let (taint, again) =
        (r#"taint(node: "n1", key: "k", effect: NoExecute)"#, apply(&pod_on("n2")));
    let (delete, on_n1) = (r#"delete("pod/a")"#, apply(&pod_on("n1")));
    for (actions, code, part) in [
        (&[taint][..], FAILED, "pod/a was lost at 40"),
        (&[r#"crash(node("n1"), for: "7m")"#], FAILED, "NoExecute taint"),
        (&[r#"crash(node("n1"))"#], FAILED, "pod/a: its deletion does not end · Not counted"),
        (&[r#"kubectl("delete node n1")"#], FAILED, "node no longer exists"),
        (&[r#"kubectl("delete pod a --dry-run=server")"#, taint], FAILED, "was lost at 70"),
        (&[delete, &on_n1, taint], FAILED, "was lost at 100"),
        (&[r#"etcdctl("watch del --for=80s")"#, taint], FAILED, "was lost at 70"),
        (&[r#"etcdctl("del /registry/pods/default/ --prefix")"#], PASSED, ""),
        (&[taint, &again], PASSED, ""),
        (&[delete], PASSED, ""),
        (&[r#"kubectl("delete pods --all --force")"#], PASSED, ""),
        (&[r#"kubectl("drain n1 --force --ignore-daemonsets")"#], PASSED, ""),
        (&[r#"etcdctl("del /registry/pods/default/a")"#], PASSED, ""),
    ] {
        assert_run("outcome-pod", &[pod_on("n1")], &steps(600, actions), code, part);
    }
    assert_run("outcome-pod", &[pod_on("absent")], &steps(200, &[]), FAILED, "pod/a was lost");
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
fn removed_job_counts_by_how_it_ended() {
    let namespace = object("v1", "Namespace", json!({}));
    let in_namespace = |script, ttl: u32| {
        let mut job = job(script, json!({"ttlSecondsAfterFinished": ttl}));
        job["metadata"]["namespace"] = "a".into();
        job
    };
    let repaired = apply(&in_namespace("true", 0));
    for (script, ttl, actions, code, part) in [
        ("exit 1", 0, &[][..], FAILED, "(BackoffLimitExceeded), and was deleted"),
        ("true", 0, &[], PASSED, ""),
        ("exit 1", 60, &[r#"kubectl("delete job a -n a")"#], PASSED, ""),
        ("exit 1", 0, &[r#"kubectl("delete job a -n a --ignore-not-found")"#], PASSED, ""),
        ("exit 1", 0, &[r#"kubectl("delete namespace a")"#], PASSED, ""),
        ("exit 1", 0, &[&repaired], PASSED, ""),
    ] {
        let objects = [namespace.clone(), in_namespace(script, ttl)];
        assert_run("outcome-job", &objects, &steps(150, actions), code, part);
    }
}

#[test]
fn restored_snapshot_loses_what_was_applied_after_it() {
    let (save, restore) =
        (r#"snapshot_save("s")"#, r#"snapshot_restore(name: "s", bump_revision: 1000000000)"#);
    let create = r#"kubectl("create configmap late")"#;
    let delete = r#"kubectl("delete configmap late")"#;
    for (actions, code, part) in [
        (&[save, create, restore][..], FAILED, "configmap/late was lost at 10"),
        (&[create, save, restore], PASSED, ""),
        (&[create, save, delete, restore], PASSED, ""),
        (&[create, save, delete, create, restore], FAILED, "configmap/late was lost at 16"),
        (&[save, create, delete, restore], PASSED, ""),
    ] {
        assert_run("outcome-restore", &[pod_on("n1")], &steps(300, actions), code, part);
    }
}

#[test]
fn cron_job_counts_by_what_its_jobs_did() {
    let policy = |name: &str| json!({"concurrencyPolicy": name});
    let forgetful = cron_job("exit 1", json!({"failedJobsHistoryLimit": 0}));
    let mut blocked = cron_job("/app/run", policy("Replace"));
    blocked["spec"]["jobTemplate"]["spec"]["template"]["spec"]["volumes"] =
        json!([{"name": "v", "configMap": {"name": "absent"}}]);
    blocked["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"][0]["volumeMounts"] =
        json!([{"name": "v", "mountPath": "/v"}]);
    let quota = object("v1", "ResourceQuota", json!({"spec": {"hard": {"count/jobs.batch": "0"}}}));
    let untried = "no Job was started during the run: cronjob/a";
    for (objects, code, part) in [
        (vec![forgetful.clone()], FAILED, "(BackoffLimitExceeded), and was deleted"),
        (vec![cron_job("sleep 100", policy("Replace"))], FAILED, "2 Jobs were replaced"),
        (vec![blocked], FAILED, "2 Jobs were replaced"),
        (
            vec![cron_job("sleep 59; /app/run", policy("Replace"))],
            INCONCLUSIVE,
            "concurrencyPolicy (",
        ),
        (vec![quota, cron_job("true", json!({}))], FAILED, "no Job completed (Error creating job"),
        (
            vec![cron_job("exit 1", json!({"jobTemplate": {"spec": {"suspend": true}}}))],
            INCONCLUSIVE,
            "cronjob/a: because of spec.jobTemplate.spec.suspend",
        ),
        (vec![cron_job("sleep 1000", policy("Forbid"))], PASSED, ""),
        (vec![cron_job("exit 1", json!({"suspend": true}))], PASSED, untried),
        (vec![cron_job("exit 1", json!({"schedule": "0 2 * * *"}))], PASSED, untried),
    ] {
        assert_run("outcome-cron", &objects, &steps(220, &[]), code, part);
    }
    assert_exit_codes("outcome-cron", &[(Failed("and was deleted"), forgetful.to_string())]);
    let recovers = cron_job("sleep 20", json!({"successfulJobsHistoryLimit": 0}));
    let crash = steps(220, &[r#"kubectl("get pods")"#, r#"container_crash("pod/a-*")"#]);
    assert_run("outcome-cron", &[recovers], &crash, PASSED, "BackoffLimitExceeded");
}

#[test]
fn cron_job_fails_while_its_history_fills_a_quota() {
    let quota = object("v1", "ResourceQuota", json!({"spec": {"hard": {"count/jobs.batch": "1"}}}));
    let objects = [quota, cron_job("true", json!({}))];
    assert_run("outcome-quota", &objects, &steps(220, &[]), FAILED, "refused since 120");
    // The first run ends before the controller retries, and the second after two schedules were refused.
    for (at, until, code) in [(165, 200, INCONCLUSIVE), (210, 400, PASSED)] {
        let fields =
            format!(r#"until: "{until}s", steps: [(at: "{at}s", do: kubectl("delete quota a"))],"#);
        assert_run("outcome-quota", &objects, &fields, code, "");
    }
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
fn deletion_excuses_only_the_jobs_that_it_names() {
    let breaks = cron_job("case $HOSTNAME in a-*1-*) exit 0;; esac; exit 1", json!({}));
    let ttl = json!({"jobTemplate": {"spec": {"ttlSecondsAfterFinished": 0}}});
    let (orphaned, slow) =
        (cron_job("sleep 30; exit 1", ttl), cron_job("sleep 40; exit 1", json!({})));
    for (object, at, target, code, part) in [
        (&breaks, 255, "job a-29453764", FAILED, "job/a-29453763 failed"),
        (&breaks, 255, "jobs --all", PASSED, ""),
        (&breaks, 255, "jobs -l !other", PASSED, ""),
        (&breaks, 255, "jobs -l job-name=a-29453764", FAILED, "job/a-29453763 failed"),
        (&slow, 235, "jobs --all", FAILED, "no Job completed"),
        (&orphaned, 70, "cronjob a --cascade=orphan", FAILED, "job/a-29453761 failed"),
    ] {
        let fields =
            format!(r#"until: "265s", steps: [(at: "{at}s", do: kubectl("delete {target}"))],"#);
        assert_run("outcome-deletion", std::slice::from_ref(object), &fields, code, part);
    }
}

#[test]
fn deletion_in_a_pod_is_deliberate_only_if_a_step_runs_it() {
    let role =
        json!({"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "edit"});
    let subjects = json!([{"kind": "ServiceAccount", "name": "default", "namespace": "default"}]);
    let binding = object(
        "rbac.authorization.k8s.io/v1",
        "RoleBinding",
        json!({"roleRef": role, "subjects": subjects}),
    );
    for (script, step, code, part) in [
        ("sleep 999", "exec tool -- kubectl delete pod a", PASSED, ""),
        (
            "sleep 40; kubectl delete pod a; sleep 999",
            "exec tool -- sleep 50",
            FAILED,
            "pod/a was lost",
        ),
    ] {
        let container =
            json!({"name": "c", "image": "alpine/k8s:1.31.1", "command": ["sh", "-c", script]});
        let tool = named("tool", object("v1", "Pod", json!({"spec": {"containers": [container]}})));
        let fields = steps(120, &[&format!("kubectl({step:?})")]);
        assert_run("outcome-exec", &[binding.clone(), pod_on("n1"), tool], &fields, code, part);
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
fn adopted_pod_counts_with_its_workload() {
    let (mut pod, replica_set) = (pod_on("n1"), workload("ReplicaSet", server()));
    pod["metadata"]["labels"] = replica_set["spec"]["selector"]["matchLabels"].clone();
    let fields = steps(150, &[&apply(&replica_set), r#"kubectl("scale rs a --replicas=0")"#]);
    assert_run("outcome-adopted", &[pod], &fields, PASSED, "");
}

#[test]
fn only_built_in_daemon_sets_may_be_down_with_their_node() {
    let crash = steps(500, &[r#"crash(node("n2"))"#]);
    let remark = "a step took down are affected: daemonset/kube-system/kindnet";
    assert_run("outcome-node", &[workload("Deployment", server())], &crash, PASSED, remark);
    let mut agent = workload("DaemonSet", server());
    agent["metadata"]["namespace"] = "kube-system".into();
    assert_run("outcome-node", &[agent], &crash, FAILED, "daemonset/kube-system/a: pod/");
}

#[test]
fn restart_is_excused_only_by_a_step_that_caused_it() {
    let mut looping = server();
    looping["containers"][0]["livenessProbe"] =
        json!({"httpGet": {"port": 81}, "initialDelaySeconds": 60});
    let objects = [workload("Deployment", looping), named("other", pod_on("n1"))];
    for step in [r#"kubectl("get pods")"#, r#"container_crash("pod/other")"#, r#"cordon("n2")"#] {
        assert_run("outcome-restart", &objects, &steps(150, &[step]), FAILED, "deployment/a: pod/");
    }
    for step in [
        r#"container_crash("pod/a")"#,
        r#"crash(node("n1"), for: "5s")"#,
        r#"kubectl("set image pod/a c=nginx:1.28")"#,
        &apply(&pod_on("n1")).replace("1.27", "1.28"),
    ] {
        assert_run("outcome-restart", &[pod_on("n1")], &steps(70, &[step]), PASSED, "");
    }
}

#[test]
fn guess_softens_only_the_deadline_that_it_decides() {
    let within = |seconds: u32, script| job(script, json!({"activeDeadlineSeconds": seconds}));
    let guessed = || named("guessed", within(20, "/app/run"));
    let service = json!({"spec": {"selector": {"app": "absent"}, "ports": [{"port": 80}]}});
    for (objects, code, part) in [
        (vec![within(4, "true")], INCONCLUSIVE, "faster image pull"),
        (vec![within(30, "sleep 26")], INCONCLUSIVE, "faster image pull"),
        (vec![within(4, "sleep 60")], FAILED, "DeadlineExceeded"),
        (vec![within(4, "exit 1")], FAILED, "DeadlineExceeded"),
        (vec![guessed(), within(90, "/app/run; exit 3")], FAILED, "BackoffLimitExceeded"),
        (vec![guessed(), object("v1", "Service", service)], FAILED, "service/a"),
    ] {
        assert_run("outcome-deadline", &objects, "", code, part);
    }
    let given = r#"cluster: (images: {"shop/tool:v1": (pull: "9s")}),"#;
    assert_run("outcome-deadline", &[within(4, "true")], given, FAILED, "DeadlineExceeded");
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
