//! Tests that a pod is Ready exactly when its readiness probe also succeeds when run with `exec` or `curl`, and
//! that the verdict, `explain` and `curl` agree.

mod dump_excuses;
mod dump_passwords;
mod manifests_over_dump;
mod omitted_values;
mod routes;
mod verdicts;

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use crate::{folder, prova, stdout_text};

const PAGES: &str = "/usr/share/nginx/html";
/// An image, and the command that keeps its container running.
const SERVERS: [(&str, &str); 5] = [
    ("nginx:1.27", "exec nginx -g 'daemon off;'"),
    ("nginx:1.27", "nginx; sleep infinity"),
    ("nginx:1.27-alpine", "nginx -g 'daemon off;' & wait"),
    ("busybox:1.36", "sleep infinity"),
    ("shop/app:1", "exec app"),
];
const STEPS: [&str; 9] = [
    "true",
    "touch /tmp/ready",
    "echo ready > /tmp/state",
    "echo starting > /tmp/state",
    "cp /config/state /tmp/state",
    "echo ok > /usr/share/nginx/html/healthz",
    "rm -f /usr/share/nginx/html/index.html /tmp/ready",
    "(sleep 20; rm -f /tmp/ready /usr/share/nginx/html/healthz) & true",
    "prepare",
];
/// A command, or the path of an HTTP probe.
const PROBES: [&str; 9] = [
    "cat /tmp/ready",
    "test -s /tmp/state",
    "grep -q ready /tmp/state",
    "grep -q ready /config/state",
    "wget -qO /dev/null localhost/healthz || curl -sf localhost/healthz",
    "/",
    "/healthz",
    "/state",
    "/index.html",
];
/// Where the ConfigMap is mounted besides `/config`.
const MOUNTS: [&str; 3] = ["/unused", PAGES, "/etc/nginx/conf.d"];
const CONFIGURATIONS: [&str; 4] = [
    "server { root /usr/share/nginx/html; }",
    "server { root /config; location /healthz { return 200; } }",
    "server { listen 8080; return 200; }",
    "server { location / { proxy_pass http://127.0.0.1:81/state; } } server { listen 127.0.0.1:81; root /config; }",
];

#[derive(Clone, Debug)]
struct Case {
    server: (&'static str, &'static str),
    steps: Vec<&'static str>,
    hook: &'static str,
    probe: &'static str,
    mount: &'static str,
    configuration: &'static str,
    state: &'static str,
}

fn cases() -> impl Strategy<Value = Case> {
    let scripts = (
        select(&SERVERS[..]),
        prop::collection::vec(select(&STEPS[..]), 0..4),
        select(&STEPS[..5]),
    );
    let files = (select(&MOUNTS[..]), select(&CONFIGURATIONS[..]), select(&["ready", "down"][..]));
    (scripts, select(&PROBES[..]), files).prop_map(
        |((server, steps, hook), probe, (mount, configuration, state))| Case {
            server,
            steps,
            hook,
            probe,
            mount,
            configuration,
            state,
        },
    )
}

fn manifest(case: &Case) -> Value {
    let probe = match case.probe.starts_with('/') {
        true => json!({"httpGet": {"path": case.probe, "port": 80}}),
        false => json!({"exec": {"command": ["sh", "-c", case.probe]}}),
    };
    let script = [&case.steps[..], &[case.server.1]].concat().join("; ");
    let container = json!({
        "name": "c", "image": case.server.0, "command": ["sh", "-c", script], "readinessProbe": probe,
        "lifecycle": {"postStart": {"exec": {"command": ["sh", "-c", case.hook]}}},
        "volumeMounts": [{"name": "v", "mountPath": "/config"}, {"name": "v", "mountPath": case.mount}],
    });
    json!({"apiVersion": "v1", "kind": "List", "items": [
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m"},
            "data": {"state": case.state, "default.conf": case.configuration}},
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"},
            "spec": {"containers": [container], "volumes": [{"name": "v", "configMap": {"name": "m"}}]}},
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "client"},
            "spec": {"containers": [{"name": "c", "image": "curlimages/curl", "command": ["sleep", "infinity"]}]}},
    ]})
}

/// Whether the pod is Ready, and the exit code of its probe under `exec` or `curl`.
fn observe(case: &Case, dir: &std::path::Path) -> (bool, i32) {
    let check = match case.probe.starts_with('/') {
        true => format!(
            "kubectl exec client -- curl -sf $(kubectl get pod p -o jsonpath='{{.status.podIP}}'){}",
            case.probe
        ),
        false => format!("kubectl exec p -- sh -c '{}'", case.probe),
    };
    let script = format!(
        "kubectl apply -f pod.json > /dev/null; sleep 120
        kubectl get pod p -o jsonpath='{{.status.containerStatuses[0].ready}} '
        {check} > /dev/null 2>&1; echo $?"
    );
    let (_, output, errors) = crate::shell::run("shell", &script, dir);
    let (ready, code) =
        output.trim().split_once(' ').unwrap_or_else(|| panic!("{output} {errors}"));
    (ready == "true", code.parse().unwrap_or_else(|_| panic!("{output} {errors}")))
}

#[test]
fn pod_is_ready_exactly_when_its_probe_succeeds_or_the_verdict_names_the_assumption() {
    let dir = folder("one-answer");
    let path = dir.join("pod.json");
    // Counts the pods that were not Ready, that were Ready, and that Prova only assumed to be Ready.
    let counts = [const { std::cell::Cell::new(0) }; 3];
    let mut runner = proptest::test_runner::TestRunner::new(crate::size::proptest_config(60, 1500));
    let result = runner.run(&cases(), |case| {
        std::fs::write(&path, manifest(&case).to_string()).unwrap();
        let (is_ready, code) = observe(&case, &dir);
        let is_assumed = is_ready != (code == 0);
        if is_assumed {
            let report = stdout_text(&prova(
                &["run", path.to_str().unwrap(), "--json", "--lang", "en"],
                &dir,
            ));
            let report: Value = serde_json::from_str(&report).unwrap();
            let mut assumptions =
                report["assumptions"].as_array().unwrap().iter().filter_map(Value::as_str);
            prop_assert!(
                is_ready && assumptions.any(|line| line.starts_with("Assumed for pod/p:")),
                "ready: {is_ready}, code: {code}"
            );
        }
        let count = &counts[if is_assumed { 2 } else { usize::from(is_ready) }];
        count.set(count.get() + 1);
        Ok(())
    });
    result.unwrap();
    assert!(counts[0].get() >= 10 && counts[1].get() >= 5, "{counts:?}");
}
