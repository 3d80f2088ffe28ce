//! All front ends report the same verdict, reasons and assumptions.

use std::sync::Arc;

use prova_runner::{Assumption, Run, RunOptions, VerdictStatus, sweep};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use serde_json::Value;

use super::ExpectedOutcome::{self, Failed, Passed, Refused};
use super::{
    FAILED, INCONCLUSIVE, PASSED, dir_with_file, pod_manifest, pod_with_volume, process_exit_code,
    prova, stdout_text,
};

/// A manifest for each status, with its exit code.
fn manifests_by_verdict() -> [(VerdictStatus, i32, String); 3] {
    [
        (VerdictStatus::Passed, PASSED, pod_manifest("", "")),
        (VerdictStatus::Failed, FAILED, pod_manifest("nodeSelector: {disk: none},", "")),
        (
            VerdictStatus::Inconclusive,
            INCONCLUSIVE,
            pod_with_volume("nfs: {server: 10.0.0.9, path: /}"),
        ),
    ]
}

/// The exit code and the output of `prova run` on one file.
fn run(folder: &str, file: &str, text: &str, more: &[&str]) -> (i32, String) {
    let args = [&["run", file, "-q", "--plain", "--lang", "en"], more].concat();
    let output = prova(&args, &dir_with_file(folder, file, text));
    let all = format!("{} {}", stdout_text(&output), String::from_utf8_lossy(&output.stderr));
    (process_exit_code(&output), all.split_whitespace().collect::<Vec<_>>().join(" "))
}

#[track_caller]
fn assert_result(folder: &str, file: &str, text: &str, flags: &[&str], expected: ExpectedOutcome) {
    let args = [&["run", file, "-q", "--plain", "--lang", "en"], flags].concat();
    assert_eq!(expected.describe_mismatch(&prova(&args, &dir_with_file(folder, file, text))), None);
}

fn scenario(cluster: &str, expect: &str) -> String {
    let manifest = pod_manifest("", "");
    format!(
        r##"(title: "t", until: "50s", cluster: ({cluster}), apply: [inline(r#"{manifest}"#)],
        expect: [{expect}])"##
    )
}

#[test]
fn every_front_end_shows_the_same_status() {
    for (status, exit, manifest) in manifests_by_verdict() {
        let (dir, word) = (dir_with_file("verdict-same", "m.yaml", &manifest), status.word());
        let ask =
            |args: &[&str]| prova(&[args, &["--until", "40s", "--lang", "en"]].concat(), &dir);
        let commands: [(&[&str], &str); 3] = [
            (&["run", "m.yaml"], "/status"),
            (&["sweep", "m.yaml", "--seeds", "1..2", "--measure", "elections"], "/status"),
            (&["compare", "m.yaml", "m.yaml"], "/runs/0/status"),
        ];
        for (args, field) in commands {
            let output = ask(&[args, &["--json"]].concat());
            let json: Value =
                serde_json::from_str(stdout_text(&output).lines().last().unwrap()).unwrap();
            assert_eq!(
                (process_exit_code(&output), json.pointer(field)),
                (exit, Some(&word.into())),
                "{args:?}"
            );
        }
        let map = stdout_text(&ask(&["frame", "m.yaml", "--keys", "end"]));
        assert!(map.contains(&format!("Verdict: {word}.")), "{map}");
        let view = stdout_text(&ask(&["frame", "m.yaml", "--keys", "end : verdict enter"]));
        assert!(view.contains(&format!("Verdict  {word}")), "{view}");
        let before_the_end = stdout_text(&ask(&["frame", "m.yaml", "--at", "30s"]));
        assert_eq!(
            before_the_end.contains("No problem is visible"),
            status == VerdictStatus::Passed
        );
    }
}

#[test]
fn library_exposes_status_and_assumptions() {
    for (status, _, manifest) in manifests_by_verdict() {
        let overrides = Overrides { until: Some("40s".to_owned()), ..Overrides::default() };
        let plan =
            load(&["m.yaml"], &overrides, &InMemorySources::new().with("m.yaml", manifest)).value;
        let plan = Arc::new(plan.unwrap());
        let report = Run::new(plan.clone(), RunOptions::default()).unwrap().finish();
        assert_eq!(
            (report.verdict.status, report.passed()),
            (status, status == VerdictStatus::Passed)
        );
        let images = Assumption::ImagesCanBePulled { named: vec!["nginx".into()], count: 1 };
        assert_eq!(report.verdict.assumptions, [images]);
        assert_eq!(sweep(&plan, 1..=1, &[], &|_| {}).unwrap().samples[0].verdict, report.verdict);
        let unobserved =
            Run::new(plan, RunOptions { seed: None, observe: false }).unwrap().finish();
        assert!(!unobserved.passed());
    }
}

#[test]
fn failure_takes_precedence_over_inconclusive_in_a_comparison() {
    let [_, (_, _, failing), (_, _, inconclusive)] = manifests_by_verdict();
    dir_with_file("verdict-compare", "a.yaml", &inconclusive);
    let dir = dir_with_file("verdict-compare", "b.yaml", &failing);
    let output = prova(&["compare", "a.yaml", "b.yaml", "--until", "40s", "--lang", "en"], &dir);
    for cause in ["a.yaml: Pod/default/p: spec.volumes[v].nfs", "b.yaml: …pod/p must be ready"] {
        assert_eq!(Failed(cause).describe_mismatch(&output), None);
    }
}

#[test]
fn verdict_lists_the_image_pull_assumption() {
    let manifest = pod_manifest("", "").replace("nginx", "ghcr.io/shop/wbe");
    let (exit, text) = run("verdict-images", "m.yaml", &manifest, &["--until", "40s"]);
    assert_eq!(exit, PASSED);
    assert!(text.contains("images exist and can be pulled: ghcr.io/shop/wbe"), "{text}");
}

#[test]
fn expectation_is_evaluated_in_time_window_with_no_events() {
    let window = |word| {
        scenario("", &format!(r#"{word}(that: cordoned("n1"), from: "44001ms", until: "44002ms")"#))
    };
    assert_result("verdict-quiet", "s.ron", &window("always"), &[], Failed("unschedulable=false"));
    assert_eq!(run("verdict-quiet", "s.ron", &window("never"), &[]).0, PASSED);
}

#[test]
fn failed_all_predicate_reports_the_failing_part() {
    let both = r#"eventually(that: all([event(reason: "Scheduled"), event(reason: "Killing")]))"#;
    let (exit, text) = run("verdict-all", "s.ron", &scenario("", both), &[]);
    assert_eq!(exit, FAILED);
    assert!(text.contains("seen: Killing: not seen"), "{text}");
}

#[test]
fn every_predicate_accepts_name_patterns() {
    let expect = r#"
        eventually(that: field(of: "pod/p*", path: "spec.containers[0].image", is: "nginx")),
        eventually(that: condition(of: "node/n*", kind: "Ready", is: True)),
        eventually(that: rolled_out("daemonset/kube-system/kube-*")),
        eventually(that: ready("deployment/kube-system/core*")),
        never(that: field(of: "node/n*", path: "spec.unschedulable", is: true), from: "10s")"#;
    let (exit, text) = run("verdict-patterns", "s.ron", &scenario("", expect), &[]);
    assert_eq!(exit, PASSED, "{text}");
}

#[test]
fn unsatisfiable_predicate_is_rejected() {
    let predicates = [
        ("P0410…serviceaccount/default", r#"ready("serviceaccount/default")"#),
        ("P0410…configmap/", r#"pods(of: "configmap/kube-root-ca.crt", at_least: 1)"#),
        (
            "P0419…status.conditions",
            r#"condition(of: "configmap/kube-root-ca.crt", kind: "Ready", is: True)"#,
        ),
    ];
    for (cause, predicate) in predicates {
        let text = scenario("", &format!("never(that: {predicate})"));
        assert_result("verdict-refused", "s.ron", &text, &[], Refused(cause));
    }
}

#[test]
fn events_are_observed_in_a_large_cluster() {
    let cluster = r#"nodes: [(name: "n", count: 501)], settings: {"system-pods": "false"}"#;
    let text = scenario(cluster, r#"never(that: event(reason: "Scheduled"))"#);
    assert_result(
        "verdict-large",
        "s.ron",
        &text,
        &["--until", "15s"],
        Failed("failed: …Scheduled"),
    );
}

#[test]
fn repeated_messages_are_collapsed_unless_verbose() {
    let numbered = |manifest: String| -> String {
        let copy = |number| manifest.replace("name: p,", &format!("name: p{number},")) + "---\n";
        (0..30).map(copy).collect()
    };
    let [_, (_, _, failing), (_, _, inconclusive)] = manifests_by_verdict();
    let (exit, text) =
        run("verdict-folded", "m.yaml", &numbered(inconclusive), &["--until", "40s"]);
    assert_eq!((exit, text.matches("needs storage").count()), (INCONCLUSIVE, 1), "{text}");
    assert!(text.contains("and 27 more"), "{text}");
    let failing = numbered(failing);
    let (_, text) = run("verdict-folded", "m.yaml", &failing, &["--until", "40s"]);
    assert!(text.contains("and 18 more") && !text.contains("pod/p29 must be ready"), "{text}");
    let dir = dir_with_file("verdict-folded", "m.yaml", &failing);
    let all = stdout_text(&prova(&["run", "m.yaml", "--until", "40s", "-v", "--lang", "en"], &dir));
    assert!(all.contains("pod/p29 must be ready"), "{all}");
}

#[test]
fn repeated_create_failures_are_collapsed_into_one_message() {
    let copy = |number| {
        let name = format!("name: p{number}, namespace: shop,");
        pod_with_volume("nfs: {server: 10.0.0.9, path: /}").replace("name: p,", &name) + "---\n"
    };
    let manifest: String = (0..3).map(copy).collect();
    let (exit, text) = run("verdict-uncreated", "m.yaml", &manifest, &["--until", "40s"]);
    assert_eq!((exit, text.matches("the command failed").count()), (FAILED, 1), "{text}");
    assert!(text.contains("2 more like it") && !text.contains("needs storage"), "{text}");
}

#[test]
fn a_pod_beyond_max_pods_stays_pending() {
    // The kube-system pods use two pod slots on each node.
    for (setting, expected) in [
        ("max-pods=2", Failed("n1, n2, n3: already at the limit of 2 pods")),
        ("max-pods=20", Passed),
    ] {
        let flags = ["--until", "40s", "--set", setting];
        assert_result("verdict-max-pods", "m.yaml", &pod_manifest("", ""), &flags, expected);
    }
}

#[test]
fn availability_expectation_does_not_pass_without_requests() {
    let text = scenario("", "requests(availability_at_least: 0.99)");
    assert_result(
        "verdict-no-requests",
        "s.ron",
        &text,
        &[],
        ExpectedOutcome::Inconclusive("no request was sent in the window"),
    );
}

#[test]
fn verdict_lists_the_nfs_server_assumption() {
    let text = scenario("", r#"eventually(that: ready("pod/p"))"#);
    let with_nfs =
        text.replace(&pod_manifest("", ""), &pod_with_volume("nfs: {server: 10.0.0.9, path: /}"));
    for (text, is_assumed) in [(text, false), (with_nfs, true)] {
        let (exit, output) = run("verdict-nfs", "s.ron", &text, &[]);
        assert_eq!(
            (exit, output.contains("storage outside the cluster")),
            (PASSED, is_assumed),
            "{output}"
        );
    }
}

#[test]
fn requests_pending_at_the_end_are_inconclusive() {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: p}, spec: {selector: {app: p}, ports: [{port: 80}]}}";
    let text = format!(
        r##"(title: "t", until: "70s", apply: [inline(r#"{}"#), inline("{service}")],
        traffic: [(name: "c", service: "p", rate: constant(2), start: "30s", timeout: "5m")],
        steps: [(at: "40s", do: hang("pod/p"))], expect: [requests(lost_at_most: 0)])"##,
        pod_manifest("", "")
    );
    let (exit, output) = run("verdict-waiting", "s.ron", &text, &[]);
    assert_eq!((exit, output.contains("still waiting")), (INCONCLUSIVE, true), "{output}");
}
