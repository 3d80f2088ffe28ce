//! Tests that a plan without steps and clients has the same diagnosis whether or not its causes are recorded.

use prova_narration::explanation::explain_failure;
use prova_runner::Run;
use prova_ui_texts::Lang;

use super::writers::{AUTOSCALER, BUSY};
use super::{deployment, run_until, scenario_of};

/// The report and the diagnosis at the end of a run.
fn result(mut run: Run) -> (String, String) {
    let report = run.finish();
    let explanation = explain_failure(&run, &report, Lang::En).expect("a diagnosed failure");
    let findings = explanation.findings().into_iter();
    let lines = findings.map(|(depth, finding)| format!("{depth} {}\n", finding.text));
    (format!("{report:?}"), lines.collect())
}

/// Returns the diagnosis.
fn assert_same_result(scenario: &str) -> String {
    let full = run_until(&scenario.replace(r#"until: "20m""#, r#"until: "3m""#), &[], 0);
    let mut quiet = full.clone();
    quiet.record_only_for_diagnosis();
    let (full, quiet) = (result(full), result(quiet));
    assert_eq!(quiet, full, "{scenario}");
    full.1
}

#[test]
fn broken_manifest_has_the_same_diagnosis() {
    let claim = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]";
    for (container, pod, expected) in [
        ("resources: {requests: {cpu: 7}}", "", "too little cpu is free on n1, n2"),
        ("", "nodeSelector: {tier: gold}", "tier=gold"),
        ("", claim, "persistentvolumeclaim/data"),
        ("readinessProbe: {httpGet: {port: 9090}}", "", "9090"),
        ("command: [sh, -c, 'echo no licence; exit 3']", "", "no licence"),
        ("", "serviceAccountName: robot", "robot"),
    ] {
        let web = deployment(&format!("image: nginx, {container}"), pod);
        let diagnosis = assert_same_result(&scenario_of(&[&web], ""));
        assert!(diagnosis.contains(expected), "{expected}\n{diagnosis}");
    }
}

#[test]
fn pod_that_fits_no_node_group_has_the_same_diagnosis() {
    let web = deployment("image: nginx, resources: {requests: {cpu: 7}}", "");
    let group = r#"(name: "spare", autoscale: (min: 0, max: 3))], addons: [cluster_autoscaler]"#;
    let scenario = scenario_of(&[&web], "").replace("count: 2)]", &format!("count: 2), {group}"));
    let diagnosis = assert_same_result(&scenario);
    assert!(diagnosis.contains("spare"), "{diagnosis}");
}

/// This diagnosis is that of a replay, which records causes and so numbers its facts differently.
#[test]
fn failure_before_the_end_has_the_same_diagnosis() {
    let never =
        r#"never(that: field("deployment/web", "spec.replicas", at_least: 2), from: "10s")"#;
    let scenario = scenario_of(&[&deployment(BUSY, ""), AUTOSCALER], "")
        .replace("steps: []", &format!("expect: [{never}]"));
    let diagnosis = assert_same_result(&scenario);
    assert!(diagnosis.contains("scaled deployment/web from 1 to"), "{diagnosis}");
}
