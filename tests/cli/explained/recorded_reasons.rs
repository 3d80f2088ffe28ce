//! Tests that the diagnosis includes the reasons for exits, refused connections, error statuses, failed pulls
//! and refused votes.

use super::{assert_contains_all, dir_with_file, folder, prova, run_ok, stdout_text};

fn pod(name: &str, spec: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: Pod, metadata: {{name: {name}, labels: {{app: {name}}}}}, spec: {{{spec}}}}}\n---\n"
    )
}

fn service(name: &str, port: u16) -> String {
    format!(
        "{{apiVersion: v1, kind: Service, metadata: {{name: {name}}}, spec: {{selector: {{app: {name}}}, ports: [{{port: 80, targetPort: {port}}}]}}}}\n---\n"
    )
}

fn scenario(manifests: &str, rest: &str) -> String {
    format!("(title: \"t\", until: \"100s\", apply: [inline(r#\"{manifests}\"#)], {rest})")
}

fn output(name: &str, text: &str, args: &[&str]) -> String {
    let dir = dir_with_file(name, "a.ron", text);
    let output = prova(&[&args[..1], &["a.ron", "--plain"], &args[1..]].concat(), &dir);
    stdout_text(&output).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn explain(name: &str, text: &str, args: &[&str]) -> String {
    output(name, text, &[&["explain", "--lang", "en"], args].concat())
}

/// The fields of a container that crashes, and the expected reason for the crash in English and in Turkish.
const CRASHES: &[(&str, &str, &str)] = &[
    (
        "image: httpd:2.4, securityContext: {runAsUser: 33}",
        "user 33 (runAsUser), and has no permission to write to /usr/local/apache2/logs",
        "33 numaralı kullanıcıyla",
    ),
    (
        "image: mongo:7, securityContext: {readOnlyRootFilesystem: true}",
        "must write to /tmp, but readOnlyRootFilesystem",
        "yazmak zorunda: /tmp",
    ),
    (
        "image: nginx:1.27, securityContext: {capabilities: {drop: [ALL]}}",
        "needs the capability CHOWN",
        "CHOWN yetkisine",
    ),
    ("image: postgres:16", "requires POSTGRES_PASSWORD", "verilmemiş: POSTGRES_PASSWORD"),
    (
        "image: redis:7, args: [--maxmemory, 64Mi]",
        "rejects the argument --maxmemory 64mi",
        "kabul etmiyor: --maxmemory",
    ),
    (
        "image: neo4j:5, env: [{name: NEO4J_AUTH, value: neo4j/hush}]",
        "NEO4J_AUTH is too short: it needs at least 8",
        "en az 8 karakter",
    ),
    (
        "image: odoo:18, env: [{name: HOST, value: books}]",
        "cannot reach books:5432",
        "books:5432 sunucusuna",
    ),
    (
        "image: redis:7, command: [sh, -c, 'sleep 1; redis-server /r.conf']",
        "redis-server cannot find /r.conf",
        "/r.conf adlı dosyayı",
    ),
    (
        "image: mongo:7, command: [sh, -c, 'exec mongod --replset=hush']",
        "rejects the argument --replset",
        "kabul etmiyor: --replset",
    ),
    (
        "image: nginx:1.27, command: [sh, -c, 'nginx'], securityContext: {readOnlyRootFilesystem: true}",
        "must write to /var/cache/nginx/client_temp",
        "yazmak zorunda: /var/cache/nginx",
    ),
];

#[test]
fn reason_for_a_crash_reaches_the_log_and_the_diagnosis_in_both_languages() {
    for (container, english, turkish) in CRASHES {
        let text = scenario(
            &pod("p", &format!("restartPolicy: Never, containers: [{{name: c, {container}}}]")),
            r#"steps: [(at: "90s", do: kubectl("logs p"))]"#,
        );
        assert_contains_all(&explain("reason-crash", &text, &["pod/p"]), &[english]);
        assert_contains_all(
            &output("reason-crash", &text, &["explain", "pod/p", "--lang", "tr"]),
            &[turkish],
        );
        let text = text.replace("steps:", &format!("expect: [eventually(that: answer(to: \"kubectl logs p\", says: \"{english}\"), from: \"90s\", within: \"5s\")], steps:"));
        let run = run_ok(&["run", "a.ron"], &dir_with_file("reason-crash", "a.ron", &text));
        assert!(!run.contains("hush"), "{run}");
    }
}

#[test]
fn crash_that_a_script_outlives_is_not_the_reason_for_its_exit() {
    let container =
        "{name: c, image: redis:7, command: [sh, -c, 'redis-server /r.conf; sleep 5; exit 1']}";
    let text = scenario(&pod("p", &format!("restartPolicy: Never, containers: [{container}]")), "");
    let diagnosis = explain("reason-outlived", &text, &["pod/p"]);
    assert!(
        diagnosis.contains("exited with code 1") && !diagnosis.contains("cannot find"),
        "{diagnosis}"
    );
}

#[test]
fn port_conflict_names_the_port_and_its_holder() {
    let text = scenario(
        &pod("p", "containers: [{name: a, image: httpd:2.4}, {name: b, image: nginx:1.27}]"),
        "",
    );
    let diagnosis = explain("reason-port", &text, &["pod/p"]);
    assert_contains_all(&diagnosis, &["port 80 is already in use: container a"]);
    assert!(!diagnosis.contains("start worker"), "{diagnosis}");
}

#[test]
fn entry_of_a_user_gets_its_reason_from_the_rule() {
    let entry = r##"programs: [inline(r#"(repositories: ["shop/till"], runs: server, setup: (variables: [["TILL_KEY"]]))"#)]"##;
    let text = scenario(&pod("p", "containers: [{name: c, image: shop/till:1}]"), entry);
    assert_contains_all(&explain("reason-entry", &text, &["pod/p"]), &["requires TILL_KEY"]);
}

#[test]
fn liveness_probe_that_kills_a_starting_script_is_compared_with_its_startup_time() {
    let container = "{name: c, image: python:3.12, command: [sh, -c, 'sleep 70; python -m http.server 81'], livenessProbe: {tcpSocket: {port: 81}, periodSeconds: 3}}";
    let text = scenario(&pod("p", &format!("containers: [{container}]")), "");
    assert_contains_all(
        &explain("reason-script", &text, &["pod/p"]),
        &["starts its server only after 70 s"],
    );
}

const CLIENT: &str = r#"traffic: [(name: "c", service: "web", rate: constant(20), start: "40s")]"#;

#[test]
fn error_status_is_not_called_a_timeout_and_names_its_source() {
    for (block, status, source) in [
        ("return 503;", "503", "the return directive"),
        ("root /srv/none;", "404", "/srv/none does not exist"),
        (
            "location / { proxy_pass http://idle; }",
            "502",
            "could not reach its upstream server idle:80",
        ),
    ] {
        let config = format!(
            "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: m}}, data: {{a.conf: 'server {{ listen 80; {block} }}'}}}}\n---\n"
        );
        let web = pod(
            "web",
            "containers: [{name: c, image: nginx:1.27, volumeMounts: [{name: m, mountPath: /etc/nginx/conf.d}]}], volumes: [{name: m, configMap: {name: m}}]",
        );
        let text =
            scenario(&[service("idle", 80), service("web", 80), config, web].concat(), CLIENT);
        let story = output("reason-status", &text, &["run", "--lang", "en"]);
        let diagnosis = explain("reason-status", &text, &["service/web"]);
        assert_contains_all(&story, &[&format!("answered with {status}")]);
        assert_contains_all(&diagnosis, &[&format!("answered with {status}"), source]);
        assert!(
            !story.contains("timed out") && !diagnosis.contains("timed out"),
            "{story}\n{diagnosis}"
        );
    }
}

#[test]
fn refused_connection_is_blamed_on_pre_stop_only_if_the_pod_was_terminating() {
    let explain_rollout = |probe: &str, at: &str| {
        let deployment = format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}}, spec: {{replicas: 2, selector: {{matchLabels: {{app: web}}}}, template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: c, image: shop/till:1, ports: [{{containerPort: 81}}], {probe}}}]}}}}}}}}\n---\n"
        );
        let rest = r#"cluster: (images: {"shop/till": (start: "8s", ready: "8s")}), traffic: [(name: "c", service: "web", rate: constant(200), start: "40s")], steps: [(at: "50s", do: set_image("deployment/web", "shop/till:2"))]"#;
        explain(
            "reason-refused",
            &scenario(&(deployment + &service("web", 81)), rest),
            &["c", "--at", at],
        )
    };
    let unprobed = explain_rollout("", "100s");
    assert_contains_all(&unprobed, &["did not listen yet", "needs 8 s", "has no readinessProbe"]);
    assert!(
        unprobed.find("preStop").is_none_or(|hook| unprobed.find("readinessProbe") < Some(hook)),
        "{unprobed}"
    );
    let probed =
        explain_rollout("readinessProbe: {tcpSocket: {port: 81}, periodSeconds: 1}", "100s");
    assert!(probed.contains("no lifecycle.preStop") && !probed.contains("listen yet"), "{probed}");
}

#[test]
fn missing_image_is_not_called_a_silent_registry() {
    let web = |image: &str| pod("p", &format!("containers: [{{name: c, image: {image}}}]"));
    let fault = r#"steps: [(at: "0s", do: image_pull_failure("shop/till:9"))]"#;
    let dumped = "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Node, metadata: {name: n1, uid: a, resourceVersion: '1'}, status: {nodeInfo: {kubeletVersion: v1.33.0}, allocatable: {cpu: '2', memory: 4Gi, pods: '9'}, conditions: [{type: Ready, status: 'True'}]}},
        {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default, uid: b, resourceVersion: '2'}, spec: {nodeName: n1, containers: [{name: c, image: 'shop/till:9'}]},
         status: {phase: Pending, containerStatuses: [{name: c, image: 'shop/till:9', state: {waiting: {reason: ErrImagePull, message: 'shop/till:9: manifest unknown'}}}]}}]}";
    let from_dump = run_ok(
        &["explain", "dump.yaml", "pod/p", "--at", "60s"],
        &dir_with_file("reason-dump", "dump.yaml", dumped),
    );
    for (diagnosis, reason) in [
        (explain("reason-pull", &scenario(&web("nginx:99"), ""), &["pod/p"]), "no such tag"),
        (
            explain("reason-pull", &scenario(&web("shop/till:9"), fault), &["pod/p"]),
            "does not serve this image",
        ),
        (from_dump, "manifest unknown"),
    ] {
        assert!(
            diagnosis.contains(reason) && !diagnosis.contains("does not answer"),
            "{diagnosis}"
        );
    }
}

#[test]
fn election_lists_the_refused_votes_and_claims_no_first_timer() {
    let dir = folder("reason-votes");
    for seed in ["6", "8", "17"] {
        let chain =
            run_ok(&["explain", "stale-candidate", "etcd", "--at", "70s", "--seed", seed], &dir);
        assert_contains_all(
            &chain,
            &["got the votes of etcd-1, ", "refused etcd-1 its pre-vote", "log is behind"],
        );
        assert!(!chain.contains("ran out first"), "{chain}");
    }
}

#[test]
fn isolated_member_is_reported_as_stale_only_after_it_has_missed_a_write() {
    let dir = folder("reason-stale");
    let explain_at = |at| run_ok(&["explain", "stale-read", "etcd-1", "--at", at], &dir);
    assert_contains_all(&explain_at("125s"), &["the copy of etcd-1 is stale", "serializable"]);
    assert!(!explain_at("230s").contains("is stale"));
}
