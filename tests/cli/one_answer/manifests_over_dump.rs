//! Applies edited manifests once over the running application and once with `run DUMP MANIFESTS`, and compares the
//! verdicts. Also checks that the values which only the dump has stay secret.

use std::path::PathBuf;

use proptest::sample::subsequence;
use serde_json::Value;

use super::routes::write_dump;
use crate::{folder, prova, stderr_text, stdout_text};

const APPLICATION: &str = r#"
{kind: Secret, apiVersion: v1, metadata: {name: tls}, type: kubernetes.io/tls, stringData: {tls.crt: a, tls.key: b}}
---
{kind: ConfigMap, apiVersion: v1, metadata: {name: colors}, data: {TEXT: black, PAGE: white}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
 template: {metadata: {labels: {app: web, tier: front}}, spec: {nodeSelector: {kubernetes.io/hostname: n1},
  volumes: [{name: tls, secret: {secretName: tls}}],
  containers: [{name: web, image: "nginx:1.27", volumeMounts: [{name: tls, mountPath: /tls}],
   env: [{name: DIR, value: .}, {name: MODE, value: live}, {name: PAGE, valueFrom: {configMapKeyRef: {name: colors, key: PAGE}}}],
   livenessProbe: {httpGet: {path: /, port: 80, httpHeaders: [{name: Cookie, value: probe}]}},
   readinessProbe: {tcpSocket: {port: 80}}}]}}}}
---
{kind: Service, apiVersion: v1, metadata: {name: web}, spec: {selector: {app: web, tier: front}, ports: [{port: 80}]}}
---
{kind: PodDisruptionBudget, apiVersion: policy/v1, metadata: {name: web}, spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}}
---
{kind: StatefulSet, apiVersion: apps/v1, metadata: {name: store}, spec: {selector: {matchLabels: {app: store}},
 template: {metadata: {labels: {app: store}}, spec: {
  containers: [{name: store, image: "postgres:16", env: [{name: TZ, value: UTC}, {name: POSTGRES_PASSWORD, value: open-sesame}]}]}}}}
---
{kind: Job, apiVersion: batch/v1, metadata: {name: seed}, spec: {template: {spec: {restartPolicy: Never,
 containers: [{name: seed, image: "shop/seed:1", env: [{name: ROWS, value: few}]}]}}}}
"#;

/// A text of the application, its replacement, and whether the application still works afterwards.
type Edit = (&'static str, &'static str, bool);

const EDITS: [Edit; 9] = [
    ("nginx:1.27", "nginx:1.28", true),
    ("{tcpSocket: {port: 80}}", "{httpGet: {path: /, port: 80}}", true),
    ("minAvailable", "maxUnavailable", true),
    ("{name: MODE, value: live}, ", "", true),
    ("kubernetes.io/hostname: n1", "kubernetes.io/os: linux", true),
    ("{labels: {app: web, tier: front}}", "{labels: {app: web}}", false),
    (
        ", {name: POSTGRES_PASSWORD, value: open-sesame}]",
        "], readinessProbe: {tcpSocket: {port: 5432}}",
        false,
    ),
    ("value: few", "value: many", false),
    (
        "{name: DIR, value: .}",
        "{name: DIR, valueFrom: {fieldRef: {fieldPath: metadata.name}}}",
        true,
    ),
];

/// Runs a command line, whose words are separated by spaces, and returns both of its outputs.
fn output(dir: &PathBuf, line: &str) -> String {
    let done = prova(&["--lang", "en"].into_iter().chain(line.split(' ')).collect::<Vec<_>>(), dir);
    stdout_text(&done) + &stderr_text(&done)
}

#[track_caller]
fn assert_status(dir: &PathBuf, files: &str, status: &str) -> String {
    let arguments: Vec<&str> = files.split(' ').collect();
    let printed =
        stdout_text(&prova(&[&["run", "--json", "--lang", "en"], &arguments[..]].concat(), dir));
    let report: Value =
        serde_json::from_str(&printed).unwrap_or_else(|_| panic!("{files}: {printed}"));
    assert_eq!(report["status"], status, "{files}: {printed}");
    printed
}

#[track_caller]
fn assert_both_routes_are_right(dir: &PathBuf, edits: &[Edit]) {
    let edited = edits.iter().fold(APPLICATION.to_owned(), |text, (old, new, _)| {
        assert!(text.contains(old), "{old}");
        text.replace(old, new)
    });
    std::fs::write(dir.join("new.yaml"), edited).unwrap();
    let scenario = r#"(title: "t", until: "180s", apply: ["app.yaml"], steps: [(at: "60s", do: apply("new.yaml"))])"#;
    std::fs::write(dir.join("direct.ron"), scenario).unwrap();
    let status = if edits.iter().all(|(.., works)| *works) { "passed" } else { "failed" };
    assert_status(dir, "direct.ron", status);
    assert_status(dir, "dump.yaml new.yaml --until 120s", status);
}

fn application_with_dump(name: &str) -> PathBuf {
    let dir = folder(name);
    write_dump(&dir, APPLICATION);
    dir
}

#[test]
fn each_edit_has_the_same_verdict_over_a_dump() {
    let dir = application_with_dump("over-dump-edits");
    EDITS.iter().for_each(|edit| assert_both_routes_are_right(&dir, &[*edit]));
}

#[test]
fn any_edits_together_have_the_same_verdict_over_a_dump() {
    let dir = application_with_dump("over-dump-property");
    let mut runner = proptest::test_runner::TestRunner::new(crate::size::proptest_config(4, 100));
    let result = runner.run(&subsequence(EDITS.to_vec(), 2..=4), |edits| {
        assert_both_routes_are_right(&dir, &edits);
        Ok(())
    });
    result.unwrap();
}

#[test]
fn unchanged_manifests_start_no_rollout() {
    let dir = application_with_dump("over-dump-unchanged");
    let state = |files: &str| {
        let columns =
            "custom-columns=NAME:.metadata.name,UID:.metadata.uid,GENERATION:.metadata.generation";
        output(&dir, &format!("kubectl {files} --at 60s -- get po,rs,deploy,sts,job -o {columns}"))
    };
    assert!(state("dump.yaml").contains("store-0"));
    assert_eq!(state("dump.yaml app.yaml"), state("dump.yaml"));
    let report = assert_status(&dir, "dump.yaml app.yaml --until 60s", "passed");
    assert!(!report.contains("last-applied"), "{report}");
}

#[test]
fn the_manifest_of_one_workload_does_not_rename_the_pods_of_another() {
    let dir = application_with_dump("over-dump-names");
    let other = "{kind: Pod, apiVersion: v1, metadata: {name: other}, spec: {containers: [{name: c, image: 'nginx:1.27', env: [{name: MODE, value: live}]}]}}";
    let replica_sets = |manifest: &str| {
        std::fs::write(dir.join("new.yaml"), manifest).unwrap();
        let scenario = r#"(title: "t", until: "20s", cluster: (from: "dump.yaml"), apply: ["new.yaml"], steps: [(at: "5s", do: set_image("deployment/web", "nginx:1.28"))])"#;
        std::fs::write(dir.join("steps.ron"), scenario).unwrap();
        output(&dir, "kubectl steps.ron --at 10s -- get rs -o name")
    };
    let names = replica_sets(other);
    assert_eq!(names.matches("replicaset.apps/web-").count(), 2, "{names}");
    assert_eq!(names, replica_sets(&other.replace("live", "test")));
}

#[test]
fn without_a_last_applied_annotation_an_apply_removes_nothing_and_says_so() {
    let dir = application_with_dump("over-dump-helm");
    let dump = std::fs::read_to_string(dir.join("dump.yaml")).unwrap();
    let dump = dump.replace("kubectl.kubernetes.io/last-applied-configuration", "example.com/copy");
    std::fs::write(dir.join("dump.yaml"), dump).unwrap();
    std::fs::write(dir.join("new.yaml"), APPLICATION.replace(EDITS[5].0, EDITS[5].1)).unwrap();
    let report = assert_status(&dir, "dump.yaml new.yaml --until 60s", "passed");
    assert!(report.contains("no last-applied configuration"), "{report}");
}

/// Writes `steps.ron`, which runs kubectl commands on the dump, 20 s apart.
fn write_steps(dir: &std::path::Path, commands: &[&str]) {
    let step = |(command, at)| format!(r#"(at: "{at}s", do: kubectl({command:?}))"#);
    let steps: Vec<String> = commands.iter().zip([5, 25]).map(step).collect();
    let steps = steps.join(", ");
    let scenario =
        format!(r#"(title: "t", until: "60s", cluster: (from: "dump.yaml"), steps: [{steps}])"#);
    std::fs::write(dir.join("steps.ron"), scenario).unwrap();
}

#[test]
fn a_rollback_finds_the_revision_whose_values_are_omitted() {
    let dir = application_with_dump("over-dump-rollback");
    write_steps(&dir, &["set env deploy/web MODE=test", "rollout undo deploy/web"]);
    let sets = output(&dir, "kubectl steps.ron --at 60s -- get rs -o name");
    assert_eq!(sets.matches("replicaset.apps/web-").count(), 2, "{sets}");
}

#[test]
fn a_password_that_only_the_dump_has_is_in_no_output_and_no_saved_file() {
    // The second is the first in base64.
    const PASSWORDS: [&str; 2] = ["open-sesame", "b3Blbi1zZXNhbWU"];
    let dir = folder("over-dump-password");
    let application = APPLICATION.replace("tls.key: b", "tls.key: open-sesame");
    std::fs::write(dir.join("app.yaml"), application).unwrap();
    let web = APPLICATION.split("---").nth(2).unwrap().replace("1.27", "1.28");
    std::fs::write(dir.join("new.yaml"), web.replace("{name: MODE, value: live}, ", "")).unwrap();
    for format in ["yaml", "json"] {
        let kinds = "ns,nodes,deploy,rs,sts,job,po,svc,secrets";
        let dump =
            output(&dir, &format!("kubectl app.yaml --at 60s -- get {kinds} -A -o {format}"));
        // The StatefulSet, its pod, and the annotations of the StatefulSet and the Secret.
        assert_eq!(dump.matches(PASSWORDS[0]).count(), 4, "{dump}");
        std::fs::write(dir.join("dump.yaml"), dump).unwrap();
        let recording = format!("{format}.jsonl");
        let mut texts: Vec<String> = [
            &format!("run dump.yaml new.yaml --until 40s -v --record {recording}"),
            "explain dump.yaml new.yaml --at 40s --json",
            "ask dump.yaml fits new.yaml --seeds 1",
            "kubectl dump.yaml new.yaml --at 40s -- get all,secrets,configmaps -o yaml",
            "kubectl dump.yaml new.yaml --at 40s -- describe statefulset store",
            "kubectl dump.yaml new.yaml --at 40s -- exec store-0 -- env",
        ]
        .map(|line| output(&dir, line))
        .into();
        assert!(
            texts[3].contains("POSTGRES_PASSWORD") && texts[3].contains("last-applied"),
            "{}",
            texts[3]
        );
        texts.push(std::fs::read_to_string(dir.join(&recording)).unwrap());
        for text in texts {
            let leaks = PASSWORDS.iter().chain(&["\u{2063}", "u2063", "LuKBow"]);
            leaks.for_each(|leak| assert!(!text.contains(leak), "{leak:?} in {text}"));
        }
        let replay = prova(&["replay", &recording], &dir);
        assert_eq!(replay.status.code(), Some(0), "{}", stdout_text(&replay));
    }
}
