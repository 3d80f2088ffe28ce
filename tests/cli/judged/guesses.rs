//! What Prova cannot know is a stated assumption, and what is no fault fails no run.

use serde_json::{Value, json};

use super::{FAILED, INCONCLUSIVE, PASSED, dir_with_file, process_exit_code, prova, stdout_text};

/// Runs `objects` in a scenario with the further `fields`, and returns its exit code and output.
pub(super) fn run_objects(folder: &str, objects: &[Value], fields: &str) -> (i32, String) {
    let objects: Vec<String> = objects.iter().map(Value::to_string).collect();
    let until = if fields.contains("until:") { "" } else { r#"until: "100s","# };
    let text = format!(
        "(title: \"t\", {until} apply: [inline(r##\"{}\"##)], {fields})",
        objects.join("\n---\n")
    );
    let args = ["run", "s.ron", "-v", "--plain", "--lang", "en"];
    let output = prova(&args, &dir_with_file(folder, "s.ron", &text));
    (process_exit_code(&output), stdout_text(&output) + &String::from_utf8_lossy(&output.stderr))
}

/// Compares the exit code and a part of the output of [`run_objects`]. Returns the output.
#[track_caller]
pub(super) fn assert_run(
    folder: &str,
    objects: &[Value],
    fields: &str,
    code: i32,
    part: &str,
) -> String {
    let (actual, all) = run_objects(folder, objects, fields);
    let words = all.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(actual == code && words.contains(part), "{} {fields}\n{part}\n{all}", json!(objects));
    words
}

pub(super) fn object(api_version: &str, kind: &str, mut fields: Value) -> Value {
    (fields["apiVersion"], fields["kind"]) = (api_version.into(), kind.into());
    fields["metadata"]["name"] = "a".into();
    fields
}

pub(super) fn workload(kind: &str, pod: Value) -> Value {
    let template = json!({"metadata": {"labels": {"app": "a"}}, "spec": pod});
    let spec = json!({"selector": {"matchLabels": {"app": "a"}}, "template": template});
    object("apps/v1", kind, json!({"spec": spec}))
}

fn python(command: &[&str]) -> Value {
    json!([{"name": "c", "image": "python:3.12", "command": command}])
}

fn job(command: &[&str], mut spec: Value) -> Value {
    spec["template"] = json!({"spec": {"restartPolicy": "Never", "containers": python(command)}});
    object("batch/v1", "Job", json!({"spec": spec}))
}

#[test]
fn script_does_what_its_place_suggests_and_the_verdict_says_so() {
    let script = "while True:\n  if ready(): break\nraise Done()";
    let (quoted, piped) = (format!("python -c '{script}'"), format!("python <<E\n{script}\nE"));
    for command in [["python", "-c", script], ["sh", "-c", &quoted], ["sh", "-c", &piped]] {
        let web = json!([{"name": "web", "image": "nginx"}]);
        let with_init = json!({"initContainers": python(&command), "containers": web});
        for (object, assumption) in [
            (workload("Deployment", json!({"containers": python(&command)})), "keeps running"),
            (workload("Deployment", with_init), "exits with 0"),
            (job(&command, json!({})), "exits with 0"),
        ] {
            assert_run("guess-place", &[object], "", PASSED, &format!("python {assumption}"));
        }
    }
    let printing = json!({"containers": python(&["python", "-c", "print('while True')"])});
    assert_run("guess-place", &[workload("Deployment", printing)], "", FAILED, "code 0");
}

#[test]
fn job_that_depends_on_how_its_script_ends_is_inconclusive() {
    let rule = json!({"action": "FailJob", "onExitCodes": {"operator": "In", "values": [1]}});
    let policy = json!({"podFailurePolicy": {"rules": [rule]}});
    let indexed = json!({"completionMode": "Indexed", "completions": 1, "backoffLimitPerIndex": 0});
    let (unknown, trivial) = (["python", "-c", "work()"], ["sh", "-c", "python -c 'print(1)'"]);
    for (command, spec, code, part) in [
        (unknown, policy.clone(), INCONCLUSIVE, "spec.podFailurePolicy (python)"),
        (
            ["sh", "-c", "python -c 'work()'"],
            indexed,
            INCONCLUSIVE,
            "backoffLimitPerIndex (python)",
        ),
        (unknown, json!({"activeDeadlineSeconds": 20}), INCONCLUSIVE, "command (python)"),
        (trivial, policy, PASSED, ""),
    ] {
        assert_run("guess-job", &[job(&command, spec)], "", code, part);
    }
}

#[test]
fn assumed_duration_fails_no_job() {
    // The image pull takes more than four seconds of each deadline.
    for (command, seconds, code, part) in [
        (["python", "-c", "print('hi')"], 8, PASSED, ""),
        (["sh", "-c", "python -c 'print(1)'; python -c 'print(2)'"], 8, PASSED, ""),
        (["sh", "-c", "pip install a; pip install b"], 8, INCONCLUSIVE, "Seconds (pip)"),
        (["sh", "-c", "python -c 'print(1)'; sleep 20"], 8, FAILED, "DeadlineExceeded"),
    ] {
        let spec = json!({"activeDeadlineSeconds": seconds});
        assert_run("guess-duration", &[job(&command, spec)], "", code, part);
    }
}

#[test]
fn unknown_program_that_a_deadline_stops_fails_no_job() {
    let unknown = |spec: Value| {
        let mut job = job(&["/app/run"], spec);
        job["spec"]["template"]["spec"]["containers"][0]["image"] = "shop/report:1".into();
        job
    };
    let late_job = unknown(json!({"activeDeadlineSeconds": 20}));
    let mut late_pod = unknown(json!({"backoffLimit": 0}));
    late_pod["spec"]["template"]["spec"]["activeDeadlineSeconds"] = 20.into();
    let schedule = json!({"schedule": "* * * * *", "jobTemplate": {"spec": late_job["spec"]}});
    let cron_job = object("batch/v1", "CronJob", json!({"spec": schedule}));
    let deleted_job = unknown(json!({"activeDeadlineSeconds": 20, "ttlSecondsAfterFinished": 10}));
    let bare_pod = object("v1", "Pod", json!({"spec": late_pod["spec"]["template"]["spec"]}));
    for (object, code, part) in [
        (deleted_job.clone(), INCONCLUSIVE, "activeDeadlineSeconds (/app/run)"),
        (bare_pod, INCONCLUSIVE, "activeDeadlineSeconds (/app/run)"),
        (late_job, INCONCLUSIVE, "activeDeadlineSeconds (/app/run)"),
        (late_pod, INCONCLUSIVE, "activeDeadlineSeconds (/app/run)"),
        (cron_job, INCONCLUSIVE, "activeDeadlineSeconds (/app/run)"),
        (unknown(json!({"activeDeadlineSeconds": 60})), PASSED, "/app/run exits with 0"),
    ] {
        assert_run("guess-stopped", &[object], "", code, part);
    }
    let completes = r#"condition(of: "job/a", kind: "Complete", is: True)"#;
    let fields = format!(r#"expect: [eventually(that: {completes}, within: "90s")],"#);
    assert_run("guess-stopped", &[deleted_job], &fields, INCONCLUSIVE, "Seconds (/app/run)");
}

#[test]
fn crlf_is_blamed_only_if_the_shell_failed_on_it() {
    let shebang = "printf '#!/bin/sh\\r\\n' >/tmp/a; chmod +x /tmp/a; /tmp/a";
    for (command, is_blamed) in [
        (["python", "-c", "import sys\r\nprint('a')\r\nsys.exit(3)\r\n"], false),
        (["sh", "-c", "echo error: a\r\nexit 3"], false),
        (["sh", "-c", "echo a\r\nif true; then"], false),
        (["sh", "-c", "if true; then\r\necho a\r\nfi\r\n"], true),
        (["sh", "-c", "exit 0\r\n"], true),
        (["sh", "-c", "sleep 1\r\n"], true),
        (["sh", "-c", shebang], true),
    ] {
        let objects = [job(&command, json!({"backoffLimit": 0}))];
        let output = assert_run("guess-crlf", &objects, "", FAILED, "exited with code");
        assert_eq!(output.contains("has CRLF line ends"), is_blamed, "{command:?}\n{output}");
    }
}

fn mounting(image: &str, mount: Value, data: Value) -> [Value; 2] {
    let probe = json!({"httpGet": {"path": "/", "port": 80}});
    let container =
        json!({"name": "c", "image": image, "volumeMounts": [mount], "readinessProbe": probe});
    let volumes = json!([{"name": "v", "configMap": {"name": "a"}}]);
    let pod = json!({"containers": [container], "volumes": volumes});
    [object("v1", "ConfigMap", json!({"data": data})), workload("Deployment", pod)]
}

#[test]
fn whole_volume_on_a_known_file_keeps_its_container_from_starting() {
    let page = "/usr/share/nginx/html/index.html";
    for (image, path, sub_path, code, part) in [
        ("nginx", page, "", FAILED, "name it in subPath"),
        ("httpd", "/usr/local/apache2/conf/httpd.conf/", "", FAILED, "name it in subPath"),
        ("mysql:8.4", "/etc/my.cnf", "", FAILED, "name it in subPath"),
        ("nginx", "/etc/nginx/uwsgi_params", "", FAILED, "name it in subPath"),
        ("httpd", "/usr/local/apache2/conf/mime.types", "", FAILED, "name it in subPath"),
        ("caddy", "/usr/share/caddy/index.html", "", FAILED, "name it in subPath"),
        ("nginx", "/etc/nginx/extra.conf", "", PASSED, ""),
        ("nginx", page, "k", PASSED, ""),
        ("shop/web:1", page, "", PASSED, ""),
    ] {
        let mount = json!({"name": "v", "mountPath": path, "subPath": sub_path});
        assert_run("guess-mount", &mounting(image, mount, json!({"k": "a"})), "", code, part);
    }
}

#[test]
fn nginx_directive_is_inconclusive_only_if_a_request_reaches_it() {
    let accepted = "accepts the configuration in /etc/nginx/conf.d/a.conf";
    for (location, code, part) in [
        ("/x { fastcgi_pass 127.0.0.1:9000; }", PASSED, accepted),
        ("/x { set $a b; if ($a) { return 403; } proxy_pass http://$a; }", PASSED, accepted),
        ("= / { fastcgi_pass 127.0.0.1:9000; }", INCONCLUSIVE, "nginx fastcgi_pass"),
        ("= / { if ($args) { return 403; } return 200; }", INCONCLUSIVE, "nginx if"),
        ("/x { if ($args) { retrn 403; } }", INCONCLUSIVE, "retrn"),
        ("/x { mp4; secure_link $arg_a; memcached_pass 127.0.0.1:11211; }", PASSED, accepted),
        ("/x { valid_referers none; if ($invalid_referer) { return 403; } }", PASSED, accepted),
        ("/x { } uwsgi_cache_lock on; location /y { }", PASSED, accepted),
        ("= / { mp4; }", INCONCLUSIVE, "nginx mp4"),
        ("/x { } slice 1m; location /y { }", INCONCLUSIVE, "nginx slice"),
        ("/x { secure_lnk $arg_a; }", INCONCLUSIVE, "secure_lnk"),
        ("/x { memcached_pass cache:11211; }", FAILED, "host not found"),
        ("/x { fastcgi_pass php:9000; }", FAILED, "host not found"),
    ] {
        let text = format!("server {{ location / {{ return 200; }} location {location} }}");
        let mount = json!({"name": "v", "mountPath": "/etc/nginx/conf.d"});
        assert_run(
            "guess-nginx",
            &mounting("nginx", mount, json!({"a.conf": text})),
            "",
            code,
            part,
        );
    }
}

#[test]
fn node_that_the_autoscaler_removed_fails_no_run() {
    let pod = json!({"containers": [{"name": "c", "image": "nginx"}]});
    // The machine is gone at 625 s, its Node at 684 s, and its pods at 744 s.
    for seconds in [640, 684, 700] {
        let fields = format!(
            r#"until: "{seconds}s", cluster: (addons: [cluster_autoscaler],
                nodes: [(name: "n", count: 2, autoscale: (min: 1, max: 4))])"#
        );
        let objects = [workload("DaemonSet", pod.clone())];
        assert_run("guess-scale-down", &objects, &fields, PASSED, "is given back");
    }
}

/// Runs steps as a user who has only these rules.
#[track_caller]
fn assert_steps(folder: &str, rules: Value, steps: &[&str], code: i32, part: &str) {
    let group = "rbac.authorization.k8s.io";
    let binding = json!({"roleRef": {"apiGroup": group, "kind": "ClusterRole", "name": "a"},
        "subjects": [{"apiGroup": group, "kind": "User", "name": "ci"}]});
    let objects = [
        workload("Deployment", json!({"containers": [{"name": "c", "image": "nginx:1.27"}]})),
        object(&format!("{group}/v1"), "ClusterRole", json!({"rules": rules})),
        object(&format!("{group}/v1"), "ClusterRoleBinding", binding),
    ];
    let steps = [r#"use_context("ci")"#].iter().chain(steps).zip((20..).step_by(10));
    let steps: Vec<String> =
        steps.map(|(step, seconds)| format!("(at: \"{seconds}s\", do: {step})")).collect();
    assert_run(folder, &objects, &format!("steps: [{}]", steps.join(", ")), code, part);
}

#[test]
fn steps_that_edit_a_workload_need_patch_and_not_update() {
    let rules = |verb: &str| json!([{"apiGroups": ["apps"], "resources": ["*"], "verbs": ["get", "list", verb]}]);
    let steps = [
        r#"set_image("deployment/a", "nginx:1.28")"#,
        r#"rollback("deployment/a")"#,
        r#"restart("deployment/a")"#,
        r#"pause_rollout("deployment/a")"#,
        r#"resume_rollout("deployment/a")"#,
    ];
    assert_steps("guess-patch", rules("patch"), &steps, PASSED, "");
    assert_steps("guess-patch", rules("update"), &steps[..1], FAILED, "cannot patch resource");
}

#[test]
fn drain_step_needs_to_read_daemon_sets() {
    let rules =
        |groups: &[&str]| json!([{"apiGroups": groups, "resources": ["*"], "verbs": ["*"]}]);
    let steps = [r#"drain("n1")"#];
    assert_steps("guess-drain", rules(&["", "apps"]), &steps, PASSED, "");
    assert_steps("guess-drain", rules(&[""]), &steps, FAILED, "cannot get resource \"daemonsets\"");
}

#[test]
fn apply_step_needs_no_right_to_read_a_definition() {
    let schema = json!({"openAPIV3Schema": {"type": "object"}});
    let definition = json!({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": "notes.example.com"},
        "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "notes", "kind": "Note"},
            "versions": [{"name": "v1", "served": true, "storage": true, "schema": schema}]}});
    let rules =
        json!([{"apiGroups": ["example.com"], "resources": ["*"], "verbs": ["get", "create"]}]);
    let note = object("example.com/v1", "Note", json!({}));
    let steps = [
        r#"use_context("kubernetes-admin")"#,
        &format!("apply(inline(r#\"{definition}\"#))"),
        r#"use_context("ci")"#,
        &format!("apply(inline(r#\"{note}\"#))"),
    ];
    assert_steps("guess-apply", rules, &steps, PASSED, "");
}
