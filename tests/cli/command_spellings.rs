//! A typed step, a `kubectl` step, a line at the prompt and a client's request give one result.

use crate::{dir_with_file, process_exit_code, prova, stderr_text, stdout_text};

const MANIFESTS: &str = r#"
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      nodeSelector: {kubernetes.io/hostname: n2}
      containers: [{name: db, image: "busybox:1.36", command: [sleep, "100000"]}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec: {minAvailable: 1, selector: {matchLabels: {app: db}}}
"#;

/// Runs a verb of Prova on a scenario with one step at 40 s, and returns its exit code and its output.
fn with_step(verb: &[&str], step: &str) -> (i32, String) {
    let text = format!(
        r##"(title: "t", until: "100s", apply: [inline(r#"{MANIFESTS}"#)], steps: [(at: "40s", do: {step})])"##
    );
    let args = [verb, &["a.ron", "--lang", "en"]].concat();
    let output = prova(&args, &dir_with_file("spellings", "a.ron", &text));
    (process_exit_code(&output), format!("{}{}", stdout_text(&output), stderr_text(&output)))
}

#[test]
fn a_blocked_drain_fails_the_run_however_it_is_written() {
    for step in [
        r#"drain("n2")"#,
        r#"kubectl("-n default drain n2 --ignore-daemonsets")"#,
        r#"kubectl("drain --ignore-daemonsets -l kubernetes.io/hostname=n2")"#,
        r#"kubectl("drain --ignore-daemonsets n1 no/n2")"#,
    ] {
        let (code, printed) = with_step(&["run", "-q"], step);
        assert!(code == 1 && printed.contains("drain n2"), "{step}: {printed}");
        assert!(!printed.contains("drain n1 has"), "{step}: {printed}");
        let (_, printed) = with_step(&["explain"], step);
        assert!(printed.contains("node/n2"), "{step}: {printed}");
    }
}

#[test]
fn a_drain_at_the_prompt_stays_blocked_after_an_uncordon_until_its_pod_is_gone() {
    let scenario = format!(r##"(title: "t", until: "3m", apply: [inline(r#"{MANIFESTS}"#)])"##);
    for (name, afterwards, expected) in
        [("blocked", "", 1), ("gone", "kubectl delete pod db-0\n", 0)]
    {
        let dir = dir_with_file(&format!("prompt-drain-{name}"), "a.ron", &scenario);
        let _ = std::fs::remove_file(dir.join("s.ron"));
        let script = format!(
            "sleep 40\nkubectl drain n2 --ignore-daemonsets --timeout 8s\nkubectl uncordon n2\n{afterwards}sleep 20\n"
        );
        crate::shell::run("shell a.ron --save s.ron", &script, &dir);
        let output = prova(&["run", "-q", "s.ron", "--lang", "en"], &dir);
        assert_eq!(process_exit_code(&output), expected, "{}", stdout_text(&output));
    }
}
