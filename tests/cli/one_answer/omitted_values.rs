//! Tests the verdict of a dump whose programs read variables and files that the dump omits.

use std::path::PathBuf;

use super::routes::{APPLICATION, answers, assert_routes_agree, write_dump};
use crate::{folder, prova, stdout_text};

#[test]
fn the_replica_of_a_dumped_pod_runs_its_script_once_what_it_reads_has_changed() {
    let dir = folder("one-answer-replicas");
    let others = r#"---
{kind: ConfigMap, apiVersion: v1, metadata: {name: mode}, data: {MODE: normal}}
---
{kind: Service, apiVersion: v1, metadata: {name: store}, spec: {selector: {app: store}, ports: [{port: 5432}]}}"#;
    let (check, wait) = (r#"test "$MODE" != off"#, "until nc -z store 5432; do sleep 1; done");
    for (script, change, lacks) in [
        (check, "get pods", None),
        (check, r#"patch configmap mode -p '{"data": {"MODE": "off"}}'"#, Some("")),
        (wait, "get pods", None),
        (wait, "delete service store", Some("")),
        (
            wait,
            r##"patch configmap site -p '{"data": {"start.sh": "#!/bin/sh\nexit 3"}}'"##,
            Some(""),
        ),
    ] {
        let first = format!(
            r#"initContainers: [{{name: first, image: "busybox:1.37", command: [sh, -c, '{script}'],
   envFrom: [{{configMapRef: {{name: mode}}}}]}}, "#
        );
        write_dump(&dir, &(APPLICATION.replace("initContainers: [", &first) + others));
        assert_routes_agree(&dir, &[change, "delete pod -l app=site"], lacks);
    }
}

/// The application with a further Deployment, `api`, whose pod has these fields.
fn application_with_api(fields: &str) -> String {
    format!(
        r#"{APPLICATION}---
{{kind: Service, apiVersion: v1, metadata: {{name: store}}, spec: {{selector: {{app: store}}, ports: [{{port: 5432}}]}}}}
---
{{kind: Deployment, apiVersion: apps/v1, metadata: {{name: api}}, spec: {{selector: {{matchLabels: {{app: api}}}},
 template: {{metadata: {{labels: {{app: api}}}}, spec: {{volumes: [{{name: files, configMap: {{name: site}}}}], {fields}}}}}}}}}"#
    )
}

#[test]
fn a_script_is_assumed_to_find_the_variables_that_a_dump_omits() {
    let dir = folder("one-answer-variables");
    let fields = r#"
  initContainers: [{name: check, image: "busybox:1.37", envFrom: [{secretRef: {name: login}}],
   command: [sh, -c, 'if [ -n "$CACHE" ]; then until nc -z cache 6379; do sleep 1; done; fi;
    if [ -z "$POSTGRES_PASSWORD" ]; then exit 1; fi']}],
  containers: [{name: api, image: "busybox:1.37", envFrom: [{secretRef: {name: login}}],
   command: [sh, -c, '[ -n "$POSTGRES_PASSWORD" ] || exit 1; while true; do sleep 10; done']}]"#;
    write_dump(&dir, &application_with_api(fields));
    for command in ["delete pod -l app=api", "rollout restart deployment/api"] {
        assert_routes_agree(&dir, &[command], None);
    }
}

#[test]
fn a_dump_cannot_tell_which_of_two_omitted_sources_had_the_password() {
    let dir = folder("one-answer-sources");
    let both = "{name: login}}, {configMapRef: {name: site}}]";
    write_dump(&dir, &APPLICATION.replace("{name: login}}]", both));
    let remove = r#"patch statefulset store --type=json -p '[{"op": "remove", "path": "/spec/template/spec/containers/0/envFrom/0"}]'"#;
    assert_routes_agree(&dir, &[remove], Some("secret/login was removed"));
    assert_routes_agree(&dir, &["rollout restart statefulset/store"], None);
    let patch = r#"patch configmap site -p '{"data": {"COLOR": "green"}}'"#;
    assert_routes_agree(&dir, &[patch, remove], Some("secret/login was removed"));
    let expect = r#"expect: [always(that: ready("statefulset/store"), from: "100s")]"#;
    assert_exit_code(&dir, expect, &[remove], 7);
    let misspelled = APPLICATION.split("---").nth(1).unwrap().replace("PASSWORD", "PASSWRD");
    std::fs::write(dir.join("login.yaml"), misspelled).unwrap();
    assert_routes_agree(
        &dir,
        &["replace -f login.yaml", "delete pod store-0"],
        Some("secret/login"),
    );
    // This follows the verdict's advice.
    std::fs::write(dir.join("site.yaml"), APPLICATION.split("---").next().unwrap()).unwrap();
    assert_eq!(answers(&dir, true, &["apply -f site.yaml", remove]).status, "failed");
}

#[test]
fn a_source_that_a_manifest_supplies_has_no_further_variables() {
    let dir = folder("one-answer-supplied");
    write_dump(&dir, APPLICATION);
    for (key, status) in [("POSTGRES_PASSWORD", "passed"), ("POSTGRES_PASSWRD", "failed")] {
        let secret = APPLICATION.split("---").nth(1).unwrap().replace("POSTGRES_PASSWORD", key);
        std::fs::write(dir.join("login.yaml"), secret).unwrap();
        for (is_dump, verb) in
            [(false, "replace"), (true, "replace"), (true, "apply --server-side")]
        {
            let found =
                answers(&dir, is_dump, &[&format!("{verb} -f login.yaml"), "delete pod store-0"]);
            assert_eq!(found.status, status, "{key}: {}", found.report);
        }
    }
}

#[test]
fn a_patch_keeps_the_files_that_a_dump_omits_and_a_replacement_does_not() {
    let dir = folder("one-answer-files");
    let fields = r#"containers: [{name: api, image: "nginx:1.27"}],
  initContainers: [{name: copy, image: "busybox:1.37", command: [sh, -c, "cp /files/start.sh /tmp/"],
   volumeMounts: [{name: files, mountPath: /files}]}]"#;
    write_dump(&dir, &application_with_api(fields));
    let replacement = "{kind: ConfigMap, apiVersion: v1, metadata: {name: site}, data: {a.sh: a}}";
    std::fs::write(dir.join("site.yaml"), replacement).unwrap();
    let patch = r#"patch configmap site -p '{"data": {"COLOR": "green"}}'"#;
    assert_routes_agree(&dir, &[patch, "delete pod -l app=api"], None);
    assert_routes_agree(&dir, &["replace -f site.yaml", "delete pod -l app=api"], Some(""));
}

#[test]
fn a_server_that_waits_for_a_deleted_service_is_not_ready() {
    let dir = folder("one-answer-waiting");
    let fields = r#"containers: [{name: api, image: "shop/api:1", readinessProbe: {httpGet: {path: /, port: 8080}},
   command: [sh, -c, "until nc -z store 5432; do sleep 2; done; exec /app/server"]}]"#;
    write_dump(&dir, &application_with_api(fields));
    for second in ["delete pod -l app=api", "rollout restart deployment/api"] {
        assert_routes_agree(&dir, &["delete pod store-0", second], None);
        assert_routes_agree(&dir, &["delete service store", second], Some(""));
    }
}

#[test]
fn a_dump_cannot_tell_whether_an_omitted_variable_names_a_lost_service() {
    let dir = folder("one-answer-addresses");
    let map =
        "\n---\n{kind: ConfigMap, apiVersion: v1, metadata: {name: db}, data: {DB_HOST: store}}";
    let port = r#"patch service store --type=json -p '[{"op": "add", "path": "/spec/ports/0/port", "value": 1}]'"#;
    for (variable, change) in [
        ("env: [{name: DB_HOST, value: store}]", "delete service store"),
        ("envFrom: [{configMapRef: {name: db}}]", port),
        (
            "env: [{name: DB_HOST, valueFrom: {configMapKeyRef: {name: db, key: DB_HOST}}}]",
            "scale statefulset/store --replicas=0",
        ),
    ] {
        let fields = format!(
            r#"containers: [{{name: api, image: "nginx:1.27"}}], initContainers: [{{name: wait, image: "busybox:1.37",
   {variable}, command: [sh, -c, 'nc -z -w 2 "$DB_HOST" 5432']}}]"#
        );
        write_dump(&dir, &(application_with_api(&fields) + map));
        assert_routes_agree(
            &dir,
            &[change, "delete pod -l app=api"],
            Some("service/store was deleted"),
        );
    }
    assert_routes_agree(&dir, &["delete pod -l app=api"], None);
    let unused = answers(&dir, true, &["delete service store", "delete pod -l app=site"]);
    assert_eq!(unused.status, "inconclusive", "{}", unused.report);
}

#[test]
fn a_job_that_is_running_in_a_dump_may_still_need_a_deleted_service() {
    let dir = folder("one-answer-running-job");
    let script = r#"[sh, -c, "sleep 120; until nc -z store 5432; do sleep 2; done"]"#;
    let application = application_with_api(r#"containers: [{name: api, image: "nginx:1.27"}]"#);
    write_dump(&dir, &application.replace(r#"[sleep, "900"]"#, script));
    assert_routes_agree(&dir, &["delete service store"], Some("service/store was deleted"));
}

/// Runs commands on the dump, 20 s apart, in a scenario with further `fields`, asserts the exit code, and
/// returns the output.
#[track_caller]
fn assert_exit_code(dir: &PathBuf, fields: &str, commands: &[&str], code: i32) -> String {
    let steps = commands.iter().zip([5, 25, 45]);
    let steps: Vec<_> =
        steps.map(|(command, at)| format!(r#"(at: "{at}s", do: kubectl({command:?}))"#)).collect();
    let scenario = format!(
        r#"(title: "t", until: "110s", cluster: (from: "dump.yaml"), {fields}, steps: [{}])"#,
        steps.join(", ")
    );
    std::fs::write(dir.join("app.ron"), scenario).unwrap();
    let output = prova(&["run", "app.ron", "--lang", "en"], dir);
    let printed = stdout_text(&output).split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(output.status.code(), Some(code), "{printed}");
    assert_eq!(printed.contains("and the dump does not show"), code == 7, "{printed}");
    printed
}

const API_SERVICE: &str = "\n---\n{kind: Service, apiVersion: v1, metadata: {name: api}, spec: {selector: {app: api}, ports: [{port: 80}]}}";
const TRAFFIC: &str =
    r#"traffic: [(name: "c", service: "api", through: ["site"], rate: constant(1), start: "1s")]"#;

#[test]
fn a_dump_does_not_show_what_a_caller_has_read_from_a_config_map() {
    let dir = folder("one-answer-caller-sources");
    let fields = r#"containers: [{name: api, image: "nginx:1.27", envFrom: [{configMapRef: {name: links}}]}]"#;
    let empty = "{kind: ConfigMap, apiVersion: v1, metadata: {name: links}, data: {}}";
    std::fs::write(dir.join("empty.yaml"), empty).unwrap();
    let map = format!("\n---\n{}", empty.replace("{}", "{TARGET: 'http://site'}"));
    write_dump(&dir, &(application_with_api(fields) + API_SERVICE + &map));
    let remove = r#"patch deploy api --type=json -p '[{"op": "remove", "path": "/spec/template/spec/containers/0/envFrom"}]'"#;
    let patch = r#"patch configmap links -p '{"data": {"METRICS": "http://site", "TARGET": "http://stie"}}'"#;
    let restart = "rollout restart deploy/api";
    let closed_port = patch.replace("stie", "site:81");
    let rows: [(&[&str], i32); 7] = [
        (&[&closed_port, restart], 7),
        (&[remove], 7),
        (&["set env deploy/api TARGET=stie"], 7),
        (&["replace -f empty.yaml", restart], 7),
        (&[patch, restart], 7),
        (&[patch], 0),
        (&[restart], 0),
    ];
    let dump = std::fs::read_to_string(dir.join("dump.yaml")).unwrap();
    for included in [String::new(), map.replace("name: links", "name: links, namespace: default")] {
        std::fs::write(dir.join("dump.yaml"), format!("{dump}{included}")).unwrap();
        for (commands, code) in rows {
            assert_exit_code(&dir, TRAFFIC, commands, code);
        }
    }
}
