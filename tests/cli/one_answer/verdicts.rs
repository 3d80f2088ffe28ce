//! Compares the verdict of a run without expectations with the diagnosis and with the result of `curl`.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use proptest::prelude::*;
use proptest::sample::select;
use prova_narration::explanation::{Finding, FindingLevel, Subject, explain};
use prova_runner::{Run, RunOptions};
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;
use serde_json::{Value, json};

use crate::{FolderSources, folder, prova, stdout_text};

pub(super) struct Answers {
    pub(super) status: String,
    /// The report of `run`, as JSON text.
    pub(super) report: String,
    /// The diagnosis of `explain`, in its debug format.
    diagnosis: String,
}

/// Runs and explains a file. Asserts that a conclusive run fails if and only if the diagnosis has a problem.
#[track_caller]
pub(super) fn agreeing_answers(dir: &PathBuf, file: &str, until: &str) -> Answers {
    let output = prova(&["run", file, "--until", until, "--json", "--lang", "en"], dir);
    let report: Value =
        serde_json::from_str(&stdout_text(&output)).unwrap_or_else(|_| panic!("{output:?}"));
    let (status, diagnosis) = (report["status"].as_str().unwrap(), diagnose(dir, file, until));
    let has_problem = diagnosis.iter().any(|finding| finding.level == FindingLevel::Problem);
    assert!(
        status == "inconclusive" || has_problem == (status == "failed"),
        "{status}: {}\n{diagnosis:?}",
        report["expectations"]
    );
    let diagnosis = format!("{diagnosis:?}");
    Answers { status: status.to_owned(), report: report.to_string(), diagnosis }
}

/// The diagnosis that `prova explain` prints. The command would also search for causes and remedies, which takes
/// several further runs.
fn diagnose(dir: &Path, file: &str, until: &str) -> Vec<Finding> {
    let overrides = Overrides { until: Some(until.to_owned()), ..Overrides::default() };
    let plan = load(&[file], &overrides, &FolderSources(dir)).value.unwrap();
    let mut run = Run::new(Arc::new(plan), RunOptions::default()).unwrap();
    run.finish();
    explain(&run, &Subject::Cluster, Lang::En).diagnosis
}

fn list(items: &[Value]) -> String {
    json!({"apiVersion": "v1", "kind": "List", "items": items}).to_string()
}

fn script(image: &str, script: &str) -> Value {
    json!({"name": "c", "image": image, "command": ["sh", "-c", script]})
}

fn deployment(name: &str, container: &Value) -> Value {
    let labels = json!({"app": "web", "part": name});
    let mut container = container.clone();
    container["volumeMounts"] = json!([{"name": "v", "mountPath": "/settings"}]);
    let spec =
        json!({"containers": [container], "volumes": [{"name": "v", "configMap": {"name": "m"}}]});
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": {
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}}})
}

fn config_map() -> Value {
    json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m"},
        "data": {"port": "8000", "env": "PORT=8000\n", "done": "yes"}})
}

fn service(target: &Value) -> Value {
    json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"},
        "spec": {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": target}]}})
}

fn servers() -> Vec<Value> {
    let unknown =
        |port: u16| json!({"name": "c", "image": "shop/app:1", "ports": [{"containerPort": port}]});
    vec![
        json!({"name": "c", "image": "nginx:1.27"}),
        json!({"name": "c", "image": "redis:7"}),
        script("python:3.12", "python -m http.server $(cat /settings/port)"),
        script("python:3.12", ". /settings/env; python -m http.server ${PORT:-80}"),
        script(
            "python:3.12",
            "test -f /settings/none && exec python -m http.server 8000; sleep infinity",
        ),
        unknown(80),
        unknown(8000),
    ]
}

#[test]
fn verdict_explain_and_curl_agree_on_the_port_of_a_service() {
    let dir = folder("one-answer-ports");
    let statuses = Cell::new(BTreeSet::new());
    let stranger = prop::option::weighted(0.3, select(servers()));
    let cases = (select(servers()), stranger, select(&[80, 8000][..]));
    let mut runner = proptest::test_runner::TestRunner::new(crate::size::proptest_config(10, 300));
    let result = runner.run(&cases, |(server, stranger, target)| {
        let mut items = vec![config_map(), deployment("server", &server), service(&json!(target))];
        items.extend(stranger.map(|stranger| deployment("stranger", &stranger)));
        items.push(json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "client"},
            "spec": {"containers": [script("curlimages/curl", "sleep infinity")]}}));
        std::fs::write(dir.join("app.json"), list(&items)).unwrap();
        let answers = agreeing_answers(&dir, "app.json", "60s");
        let calls = "kubectl apply -f app.json > /dev/null; sleep 50
            for try in $(seq 16); do kubectl exec client -- curl -s web > /dev/null 2>&1; echo $?; done";
        let (_, codes, _) = crate::shell::run("shell", calls, &dir);
        let count = |code: &str| codes.lines().filter(|line| *line == code).count();
        let is_assumed = answers.report.contains("Assumed for service/web");
        match answers.status.as_str() {
            "passed" => prop_assert!(count("0") == 16 || is_assumed && count("0") < 16, "{codes}"),
            "failed" => prop_assert!(count("7") > 0, "{codes}"),
            _ => prop_assert!(count("0") < 16 && answers.diagnosis.contains("nothing listens"), "{codes}"),
        }
        statuses.set(statuses.take().into_iter().chain([answers.status]).collect());
        Ok(())
    });
    result.unwrap();
    let statuses = statuses.into_inner();
    assert!(statuses.contains("passed") && statuses.contains("failed"), "{statuses:?}");
}

#[test]
fn a_loop_of_exec_commands_reaches_every_endpoint() {
    let dir = folder("one-answer-loop");
    let (closed, open) =
        (deployment("server", &servers()[0]), deployment("stranger", &servers()[2]));
    let items = [config_map(), closed, open, service(&json!(8000))];
    std::fs::write(dir.join("app.json"), list(&items)).unwrap();
    let calls = "kubectl apply -f app.json > /dev/null; sleep 50
        for try in $(seq 16); do kubectl exec deploy/server -- curl -s web > /dev/null 2>&1; echo $?; done";
    let (_, codes, _) = crate::shell::run("shell", calls, &dir);
    assert_eq!(codes.lines().collect::<BTreeSet<_>>(), BTreeSet::from(["0", "7"]));
}

/// Runs a scenario with these objects and steps. Asserts that the report has `status` and contains `text`.
#[track_caller]
fn assert_status(name: &str, (items, steps): (&[Value], &str), status: &str, text: &str) {
    let dir = folder(&format!("one-answer-{name}"));
    std::fs::write(dir.join("app.json"), list(&[&[config_map()], items].concat())).unwrap();
    let scenario =
        format!(r#"(title: "t", until: "3m", apply: [file("app.json")], steps: [{steps}])"#);
    std::fs::write(dir.join("app.ron"), scenario).unwrap();
    let answers =
        agreeing_answers(&dir, if steps.is_empty() { "app.json" } else { "app.ron" }, "3m");
    assert!(answers.status == status && answers.report.contains(text), "{}", answers.report);
}

#[test]
fn a_port_from_a_mounted_file_decides_the_verdict() {
    let server = deployment("server", &servers()[3]);
    let with_target = |port: u16| [server.clone(), service(&json!(port))];
    assert_status("file", (&with_target(8000), ""), "passed", "");
    assert_status("file", (&with_target(80), ""), "failed", "listens on port 80");
}

#[test]
fn one_selected_pod_that_refuses_the_port_fails_the_run() {
    let items =
        [deployment("a", &servers()[0]), deployment("b", &servers()[1]), service(&json!(80))];
    assert_status("stranger", (&items, ""), "failed", "it selects pod/b-");
}

#[test]
fn an_undeclared_port_of_an_unknown_program_is_inconclusive_or_assumed() {
    let with_target = |port: u16| [deployment("a", &servers()[5]), service(&json!(port))];
    assert_status("unknown", (&with_target(9000), ""), "inconclusive", "targetPort (9000)");
    // Port 8000 appears in the mounted ConfigMap, so the program is assumed to listen on it.
    assert_status("unknown", (&with_target(8000), ""), "passed", "Assumed for service/web");
}

#[test]
fn only_a_headless_service_may_have_a_placeholder_port() {
    let mut items =
        [deployment("a", &script("busybox:1.36", "sleep infinity")), service(&json!(1234))];
    assert_status("placeholder", (&items, ""), "failed", "port 1234");
    items[1]["spec"]["clusterIP"] = json!("None");
    assert_status("placeholder", (&items, ""), "passed", "");
}

fn job(container: &Value) -> Value {
    let mut template = deployment("work", container)["spec"]["template"].take();
    template["spec"]["restartPolicy"] = json!("Never");
    json!({"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "work"}, "spec": {"template": template}})
}

#[test]
fn a_running_job_is_judged_by_the_state_of_its_script() {
    let rows = [
        ("grep -q yes /settings/done || sleep infinity", "passed", ""),
        ("sleep 3600; echo done", "passed", ""),
        ("grep -q no /settings/done || sleep infinity", "failed", "container c never exits"),
        ("sleep infinity", "failed", "container c never exits"),
        ("set -e; while true; do sleep 5; done", "failed", "container c never exits"),
        ("until nc -z db 5432; do sleep 2; done", "failed", "waits for service/db"),
        ("until test -f /tmp/go; do sleep 2; done", "inconclusive", "job-in-loop"),
    ];
    for (text, status, expected) in rows {
        assert_status("job", (&[job(&script("busybox:1.36", text))], ""), status, expected);
    }
    assert_status("job", (&[job(&servers()[0])], ""), "failed", "container c never exits");
}

#[test]
fn a_service_without_pods_is_idle_if_its_job_has_completed_or_is_suspended() {
    let mut items = [job(&script("busybox:1.36", "true")), service(&json!(80))];
    assert_status("job-service", (&items, ""), "passed", "");
    items[0]["spec"]["ttlSecondsAfterFinished"] = json!(5);
    assert_status("job-service", (&items, ""), "passed", "");
    items[0]["spec"]["suspend"] = json!(true);
    assert_status("job-service", (&items, ""), "passed", "");
    items[0]["spec"]["suspend"] = json!(false);
    items[1]["spec"]["selector"]["app"] = json!("wbe");
    assert_status("job-service", (&items, ""), "failed", "0 ready endpoints");
}

#[test]
fn a_running_job_does_not_hide_the_failure_of_the_previous_one() {
    let mut spec = job(&script("busybox:1.36", "sleep 70; exit 1"))["spec"].take();
    spec["backoffLimit"] = json!(0);
    let cron_job = json!({"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "work"},
        "spec": {"schedule": "* * * * *", "concurrencyPolicy": "Forbid", "jobTemplate": {"spec": spec}}});
    assert_status("cron-job", (&[cron_job], ""), "failed", "BackoffLimitExceeded");
}

#[test]
fn a_degraded_pod_or_a_stuck_rollout_does_not_pass() {
    let mut server = servers()[0].clone();
    server["readinessProbe"] = json!({"tcpSocket": {"port": 80}});
    server["resources"] = json!({"requests": {"cpu": "100m"}});
    let items = [deployment("a", &server)];
    let new_image = r#"(at: "40s", do: kubectl("set image deployment/a c=redis:7"))"#;
    let rows = [
        (
            r#"(at: "30s", do: slow_app(of: "deployment/a", by: "300ms"))"#,
            "failed",
            "answers slowly",
        ),
        (r#"(at: "30s", do: slow_app(of: "deployment/a", by: "300ms", for: "20s"))"#, "passed", ""),
        (
            r#"(at: "30s", do: resize(of: "deployment/a", requests: {"cpu": "3950m"}))"#,
            "failed",
            "resize",
        ),
        (new_image, "failed", "deployment/a: pod/a-"),
        (
            &format!(r#"(at: "30s", do: pause_rollout("deployment/a")), {new_image}"#),
            "inconclusive",
            "rollout-held",
        ),
    ];
    for (steps, status, expected) in rows {
        assert_status("degraded", (&items, steps), status, expected);
    }
}

#[test]
fn a_missing_ingress_class_is_a_remark() {
    let ingress = json!({"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"name": "shop"},
        "spec": {"ingressClassName": "edge", "defaultBackend": {"service": {"name": "web", "port": {"number": 80}}}}});
    let class = json!({"apiVersion": "networking.k8s.io/v1", "kind": "IngressClass", "metadata": {"name": "edge"},
        "spec": {"controller": "example.com/edge"}});
    let items = [deployment("a", &servers()[0]), service(&json!(80)), ingress, class];
    let dir = folder("one-answer-ingress");
    for (count, is_mentioned) in [(3, true), (4, false)] {
        std::fs::write(dir.join("app.json"), list(&[&[config_map()], &items[..count]].concat()))
            .unwrap();
        let output = prova(&["run", "app.json", "--until", "30s", "--lang", "en"], &dir);
        let text = stdout_text(&output);
        assert!(output.status.success(), "{text}");
        assert_eq!(text.contains("the IngressClass edge does not exist"), is_mentioned, "{text}");
    }
}

#[test]
fn an_overloaded_pod_fails_the_run() {
    let dir = folder("one-answer-overload");
    let traffic = r#"(name: "c", service: "web", rate: constant(50), start: "30s")"#;
    let scenario = format!(r#"(title: "t", apply: [file("app.json")], traffic: [{traffic}])"#);
    std::fs::write(dir.join("app.ron"), scenario).unwrap();
    for (limit, status) in [("10m", "failed"), ("2", "passed")] {
        let mut server = servers()[0].clone();
        server["resources"] = json!({"limits": {"cpu": limit}});
        let items = [config_map(), deployment("a", &server), service(&json!(80))];
        std::fs::write(dir.join("app.json"), list(&items)).unwrap();
        assert_eq!(agreeing_answers(&dir, "app.ron", "45s").status, status);
    }
}

#[test]
fn a_service_of_a_dump_may_keep_its_closed_port_but_not_lose_its_pods() {
    let (ready, size) = (
        json!([{"type": "Ready", "status": "True"}]),
        json!({"cpu": "2", "memory": "4Gi", "pods": "110"}),
    );
    let mut items = [
        json!({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "w1"},
            "status": {"allocatable": size, "capacity": size, "conditions": ready, "nodeInfo": {"kubeletVersion": "v1.37.0"}}}),
        json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p", "namespace": "default", "labels": {"app": "web"}},
            "spec": {"nodeName": "w1", "containers": [servers()[0]]}, "status": {"phase": "Running", "conditions": ready}}),
        service(&json!(81)),
    ];
    items[2]["metadata"]["namespace"] = json!("default");
    for (index, item) in items.iter_mut().enumerate() {
        let meta = &mut item["metadata"];
        (meta["uid"], meta["resourceVersion"]) = (json!(format!("a{index}")), json!("7"));
        meta["creationTimestamp"] = json!("2025-01-01T00:00:00Z");
    }
    let dir = folder("one-answer-dump");
    std::fs::write(dir.join("dump.json"), list(&items)).unwrap();
    let relabel = r#"(at: "10s", do: kubectl("label pod p app=other --overwrite"))"#;
    for (steps, code, expected) in
        [("", 0, "already unhealthy in the dump"), (relabel, 1, "0 ready endpoints")]
    {
        let scenario = format!(
            r#"(title: "t", until: "40s", cluster: (from: "dump.json"), steps: [{steps}])"#
        );
        std::fs::write(dir.join("app.ron"), scenario).unwrap();
        let output = prova(&["run", "app.ron", "--lang", "en"], &dir);
        assert!(
            output.status.code() == Some(code) && stdout_text(&output).contains(expected),
            "{output:?}"
        );
    }
}

#[test]
fn the_diagnosis_sees_the_single_recent_restart_that_fails_the_run() {
    let items = [deployment("a", &script("busybox:1.36", "sleep 120; exit 1"))];
    assert_status("restart", (&items, ""), "failed", "started again");
}
