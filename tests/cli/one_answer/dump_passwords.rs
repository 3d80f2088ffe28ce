//! Tests that no report prints a password from a dump's commands, and that files which hold a dump are private.

use super::dump_excuses::{assert_call, call};
use super::routes::write_dump;
use crate::folder;

/// Each password begins with `Sesame`.
const APPLICATION: &str = r#"
{kind: Deployment, apiVersion: apps/v1, metadata: {name: cache}, spec: {selector: {matchLabels: {app: cache}},
 template: {metadata: {labels: {app: cache}}, spec: {containers: [{name: c, image: "redis:7.2",
  args: [redis-server, --requirepass, Sesame-1], readinessProbe: {exec: {command: [redis-cli, -a, Sesame-2, ping]}}}]}}}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: job}, spec: {selector: {matchLabels: {app: job}},
 template: {metadata: {labels: {app: job}}, spec: {containers: [{name: c, image: "busybox:1.36",
  command: [sh, -c, "echo cannot reach mysql://root:Sesame-3@db; exit 1"]}]}}}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
 template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: "nginx:1.27",
  readinessProbe: {exec: {command: ["false"]}}, livenessProbe: {httpGet: {port: 81, path: "/?token=Sesame-4"}}}]}}}}
"#;

const CHANGE: &str = r#"
{kind: Deployment, apiVersion: apps/v1, metadata: {name: cache}, spec: {selector: {matchLabels: {app: cache}},
 template: {metadata: {labels: {app: cache}}, spec: {containers: [{name: c, image: "redis:99",
  args: [redis-server, --requirepass, new]}]}}}}
"#;

#[test]
fn reports_name_a_changed_command_but_print_no_password_of_the_dump() {
    let dir = folder("dump-passwords");
    write_dump(&dir, APPLICATION);
    std::fs::write(dir.join("new.yaml"), CHANGE).unwrap();
    for (line, phrase) in [
        ("run dump.yaml new.yaml --until 90s", "changes containers[c].args[2], "),
        ("run dump.yaml new.yaml --until 90s -v --junit -", "token=…"),
        ("run dump.yaml new.yaml --until 90s --json", "failed"),
        ("explain dump.yaml deployment/job", "mysql://root:…@db"),
        ("explain dump.yaml deployment/web --json", "token=…"),
        ("ask dump.yaml fits new.yaml --seeds 1 --markdown", "cache"),
    ] {
        let (_, text) = call(&dir, line);
        assert!(text.contains(phrase) && !text.contains("Sesame"), "{line}: {text}");
    }
}

#[cfg(unix)]
#[test]
fn only_the_owner_can_read_the_recordings_and_job_files_of_a_dump() {
    use std::os::unix::fs::PermissionsExt as _;
    let dir = folder("dump-private-files");
    write_dump(&dir, &CHANGE.replace("redis:99", "redis:7.2"));
    // A job of an earlier build would be refused.
    let _ = std::fs::remove_dir_all(dir.join("job"));
    // A replaced file does not keep its permissions.
    std::fs::write(dir.join("trace.jsonl"), "").unwrap();
    assert_call(&dir, "run dump.yaml -q --until 10s --record run.jsonl --trace trace.jsonl", 0, "");
    assert_call(&dir, "sweep dump.yaml --until 10s --seeds 1..2 --shard 1/2 --out job", 0, "");
    for name in ["run.jsonl", "trace.jsonl", "job/prova-job.json"] {
        let mode = std::fs::metadata(dir.join(name)).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600, "{name}");
    }
}
