//! The subresources `log` and `exec`.

use prova_apimachinery::message::Request;
use prova_runner::ClientOutput;
use serde_json::{Value, json};

use crate::session::{CONFIG_MAPS, EMPTY, MERGE, RestSession, config_map};

const PODS: &str = "/api/v1/namespaces/default/pods";
const ASSUMED: &str = "is not simulated; it is assumed to exit with 0\n";

fn session_with_step(step: &str) -> RestSession {
    RestSession::new(&EMPTY.replace("steps: []", &format!(r#"steps: [(at: "3m", do: {step})]"#)))
}

fn script_container(name: &str, script: &str) -> Value {
    json!({"name": name, "image": "busybox:1.36", "command": ["sh", "-c", script]})
}

fn create(session: &mut RestSession, path: &str, object: &Value) {
    let (code, response) = session.send("POST", path, object);
    assert_eq!(code, 201, "{response}");
}

fn create_pod(session: &mut RestSession, name: &str, spec: &Value) {
    let metadata = json!({"name": name, "labels": {"app": name}});
    create(
        session,
        PODS,
        &json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}),
    );
}

/// Creates a pod on `n1` that runs a script once.
fn run_script(session: &mut RestSession, name: &str, text: &str) {
    let spec = json!({"nodeName": "n1", "restartPolicy": "Never", "containers": [script_container("main", text)]});
    create_pod(session, name, &spec);
}

/// Creates the Service `web`, with a pod on `n2`.
fn create_web_service(session: &mut RestSession) {
    let container = json!({"name": "main", "image": "nginx:1.27"});
    create_pod(session, "web", &json!({"nodeName": "n2", "containers": [container]}));
    let (code, output) = session.run_kubectl("expose pod web --port 80");
    assert_eq!(code, 0, "{output}");
}

/// Runs a kubectl command that must succeed and returns its output.
#[track_caller]
fn kubectl_output(session: &mut RestSession, line: &str) -> String {
    let (code, output) = session.run_kubectl(line);
    assert_eq!(code, 0, "{line}: {output}");
    output
}

#[track_caller]
fn assert_kubectl(session: &mut RestSession, line: &str, code: i32, part: &str) {
    let response = session.run_kubectl(line);
    assert!(response.0 == code && response.1.contains(part), "{line}: {response:?}");
}

#[test]
fn log_contains_script_output_and_exit_code() {
    let mut session = RestSession::new(EMPTY);
    run_script(
        &mut session,
        "p",
        r"echo one; printf '%s-%d\n' a 2; echo no >/tmp/a; sleep 100; echo two; uptime; exit 3",
    );
    session.advance(40);
    let early = "one\na-2\n";
    assert_eq!(kubectl_output(&mut session, "logs p"), early);
    session.advance(120);
    let digest = session.timeline.run().sim().digest();
    let full_log = format!(
        "{early}two\n[prova] the program uptime {ASSUMED}[prova] container exited, exit code 3\n"
    );
    assert_eq!(kubectl_output(&mut session, "logs p"), full_log);
    assert_eq!(session.timeline.run().sim().digest(), digest);
}

#[test]
fn log_names_the_assumption_on_which_a_script_branches() {
    let mut session = RestSession::new(EMPTY);
    run_script(
        &mut session,
        "p",
        "if pgrep x; then echo yes; else echo no; fi; echo end; sleep 999",
    );
    session.advance(40);
    assert_eq!(
        kubectl_output(&mut session, "logs p"),
        format!("[prova] the program pgrep {ASSUMED}yes\nend\n")
    );
}

#[test]
fn log_options_filter_lines() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "p", "i=0; while true; do echo line $i; i=$((i+1)); sleep 10; done");
    session.advance(100);
    let log = kubectl_output(&mut session, "logs p");
    let lines: Vec<&str> = log.split_inclusive('\n').collect();
    assert!((6..=10).contains(&lines.len()), "{log}");
    assert!(lines.iter().enumerate().all(|(number, line)| *line == format!("line {number}\n")));
    let last = |count: usize| lines[lines.len() - count..].concat();
    assert_eq!(kubectl_output(&mut session, "logs p --tail 2"), last(2));
    assert_eq!(kubectl_output(&mut session, "logs p --since 30s"), last(3));
    assert_eq!(kubectl_output(&mut session, "logs p --limit-bytes 4"), "line");
    let stamped = kubectl_output(&mut session, "logs p --tail 1 --timestamps");
    let (time, line) = stamped.split_once(' ').expect("a timestamp");
    assert_eq!((time.len(), line), ("2026-01-01T00:00:00.000000000Z".len(), last(1).as_str()));
    let since = session
        .send_and_await_response(Request::new("GET", format!("{PODS}/p/log?sinceTime={time}")));
    assert_eq!(since.body, last(1).into_bytes());
    for bad in ["tailLines=-1", "limitBytes=0", "sinceSeconds=1&sinceTime=2026-01-01T00:00:00Z"] {
        assert_eq!(session.get(&format!("{PODS}/p/log?{bad}")).0, 422, "{bad}");
    }
}

#[test]
fn the_log_of_a_fast_loop_is_bounded() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "busy", "while true; do echo $PATH; done");
    run_script(&mut session, "fast", "while true; do echo $PATH; sleep 0.01; done");
    session.advance(300);
    for name in ["busy", "fast"] {
        let log = kubectl_output(&mut session, &format!("logs {name}"));
        assert!(log.starts_with("[prova] output omitted"), "{name}");
        assert!((250_000..530_000).contains(&log.len()), "{name}: {}", log.len());
    }
}

#[test]
fn followed_log_streams_until_the_container_exits() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "p", "echo one; sleep 60; echo two; sleep 60");
    session.advance(40);
    let head =
        session.send_and_await_output(Request::new("GET", format!("{PODS}/p/log?follow=true")));
    assert!(matches!(head, Some(ClientOutput::Head(_))), "{head:?}");
    let mut after = |seconds: u64| {
        session.advance(seconds);
        let mut outputs = std::mem::take(&mut session.unread);
        outputs.extend(session.clients.poll(&mut session.timeline, true));
        let text = |(_, output): (u64, ClientOutput)| match output {
            ClientOutput::Data(bytes) => String::from_utf8(bytes).expect("text"),
            ClientOutput::End => "END".to_owned(),
            other @ (ClientOutput::Response(_) | ClientOutput::Head(_) | ClientOutput::Refused) => {
                panic!("{other:?}")
            }
        };
        outputs.into_iter().map(text).collect::<String>()
    };
    assert_eq!(after(0), "one\n");
    assert_eq!(after(1), "");
    assert_eq!(after(60), "two\n");
    assert_eq!(after(60), "END");
}

#[test]
fn log_keeps_lines_printed_while_waiting_for_a_service() {
    let mut session = RestSession::new(EMPTY);
    run_script(
        &mut session,
        "p",
        "until nslookup web.default.svc.cluster.local >/dev/null; do echo waiting; sleep 5; done; echo found",
    );
    session.advance(60);
    let waiting = kubectl_output(&mut session, "logs p");
    assert!(waiting.matches("waiting\n").count() > 3 && !waiting.contains("found"), "{waiting}");
    create_web_service(&mut session);
    session.advance(30);
    let log = kubectl_output(&mut session, "logs p");
    assert!(log.starts_with(&waiting), "{log}");
    assert!(log.ends_with("waiting\nfound\n"), "{log}");
}

#[test]
fn previous_flag_returns_the_log_of_the_previous_container() {
    let mut session = RestSession::new(EMPTY);
    create_pod(
        &mut session,
        "p",
        &json!({"containers": [script_container("main", "echo up; sleep 100; printf down; exit 1")]}),
    );
    let database = json!({"name": "main", "image": "postgres:16"});
    create_pod(&mut session, "db", &json!({"containers": [database]}));
    session.advance(40);
    assert_kubectl(
        &mut session,
        "logs p -p",
        1,
        r#"previous terminated container "main" in pod "p" not found"#,
    );
    session.advance(120);
    assert_eq!(kubectl_output(&mut session, "logs p"), "up\n");
    assert_eq!(kubectl_output(&mut session, "logs p -p"), "up\ndown");
    assert_kubectl(&mut session, "logs db -p", 0, "superuser password");
}

#[test]
fn previous_flag_returns_the_log_from_before_a_reboot() {
    let mut session = session_with_step(r#"crash(node("n1"), for: "20s")"#);
    let main = script_container("main", "i=0; while true; do i=$((i+1)); echo $i; sleep 50; done");
    create_pod(&mut session, "p", &json!({"nodeName": "n1", "containers": [main]}));
    session.advance(220);

    assert_eq!(kubectl_output(&mut session, "logs p"), "1\n");
    assert_eq!(kubectl_output(&mut session, "logs p -p"), "1\n2\n3\n");
    assert_kubectl(&mut session, "describe pod p", 0, "255");
}

#[test]
fn log_errors_match_the_api_server_and_kubelet() {
    let mut session = session_with_step(r#"crash(node("n1"))"#);
    let (init, main) = (script_container("init", "sleep 9999"), script_container("main", "true"));
    let spec = json!({"nodeName": "n1", "initContainers": [init], "containers": [main, script_container("side", "true")]});
    create_pod(&mut session, "p", &spec);
    session.advance(40);
    for (query, message) in [
        ("", "a container name must be specified for pod p, choose one of: [init main side]"),
        ("container=x", "container x is not valid for pod p"),
        ("container=main", r#"container "main" in pod "p" is waiting to start: PodInitializing"#),
    ] {
        let (code, status) = session.get(&format!("{PODS}/p/log?{query}"));
        assert_eq!((code, status["message"].as_str()), (400, Some(message)));
    }
    assert_eq!(session.get(&format!("{PODS}/q/log")).0, 404);
    session.advance(120);
    assert_kubectl(&mut session, "logs p -c init", 1, ":10250: connect: no route to host");
    assert_kubectl(&mut session, "exec p -c init -- env", 1, "error dialing backend");
}

#[test]
fn container_with_unknown_status_has_no_log() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "p", "sleep 9999");
    session.advance(40);
    let lost = json!({"terminated": {"exitCode": 137, "reason": "ContainerStatusUnknown"}});
    let waiting = json!({"waiting": {"reason": "ContainerCreating"}});
    for (state, last) in [(&lost, &json!({})), (&waiting, &lost)] {
        let status = json!({"name": "main", "image": "busybox", "state": state, "lastState": last});
        let patch = json!({"status": {"containerStatuses": [status]}});
        let request = Request::new("PATCH", format!("{PODS}/p/status")).with_body(MERGE, &patch);
        assert!(
            matches!(session.send_and_await_output(request), Some(ClientOutput::Response(response)) if response.status == 200)
        );
        for (query, message) in [
            ("", r#"container "main" in pod "p" is terminated"#),
            ("previous=true", r#"previous terminated container "main" in pod "p" not found"#),
        ] {
            assert_eq!(session.get(&format!("{PODS}/p/log?{query}")).1["message"], message);
        }
    }
}

#[test]
fn date_prints_the_virtual_time() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "p", "sleep 9999");
    session.advance(40);
    let seconds = |session: &mut RestSession| -> u64 {
        kubectl_output(session, "exec p -- date +%s").trim().parse().unwrap()
    };
    let before = seconds(&mut session);
    session.advance(90);
    assert_eq!(seconds(&mut session), before + 90);
    assert_kubectl(&mut session, "exec p -- date", 0, "Thu Jan  1 00:0");
    assert_kubectl(&mut session, "exec p -- date soon", 1, "date: invalid date 'soon'");
    assert_kubectl(&mut session, "exec p -- date +%j", 0, "001");
}

#[test]
fn exec_accepts_stdin_for_a_command_that_ignores_it() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "p", "sleep 9999");
    session.advance(40);
    let mut exec =
        |command: &str| session.get(&format!("{PODS}/p/exec?stdin=true&command={command}"));
    assert_eq!(exec("hostname").1["stdout"], "p\n");
    for reader in ["cat", "cat&command=-", "sh", "grep&command=a"] {
        assert!(exec(reader).1["session"].is_u64(), "{reader}");
    }
}

#[test]
fn config_map_update_changes_mounted_files_but_not_env_vars() {
    let mut session = RestSession::new(EMPTY);
    create(&mut session, CONFIG_MAPS, &config_map("c", &json!({"color": "red"})));
    let mut container = script_container("main", "sleep 9999");
    container["env"] = json!([
        {"name": "COLOR", "valueFrom": {"configMapKeyRef": {"name": "c", "key": "color"}}},
        {"name": "IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}},
    ]);
    container["volumeMounts"] = json!([
        {"name": "c", "mountPath": "/config"},
        {"name": "c", "mountPath": "/etc/color", "subPath": "color"},
        {"name": "info", "mountPath": "/info"},
    ]);
    let labels = json!({"path": "labels", "fieldRef": {"fieldPath": "metadata.labels"}});
    let volumes = json!([
        {"name": "c", "configMap": {"name": "c"}}, {"name": "info", "downwardAPI": {"items": [labels]}},
    ]);
    create_pod(&mut session, "p", &json!({"containers": [container], "volumes": volumes}));
    session.advance(40);
    let address = kubectl_output(&mut session, "get pod p -o jsonpath={.status.podIP}");
    assert_eq!(
        kubectl_output(&mut session, "exec p -- sh -c 'hostname && echo $IP'"),
        format!("p\n{address}\n")
    );
    assert_eq!(
        kubectl_output(&mut session, "exec p -- sh -c 'env | grep _SERVICE_PORT='"),
        "KUBERNETES_SERVICE_PORT=443\n"
    );
    assert_eq!(kubectl_output(&mut session, "exec p -- ls /config"), "color\n");
    assert_eq!(kubectl_output(&mut session, "exec p -- cat /info/labels"), r#"app="p""#);
    assert_kubectl(&mut session, "exec p -- cat /config/size", 1, "No such file or directory");
    let patch = json!({"data": {"color": "blue"}});
    assert_eq!(session.send_as("PATCH", &format!("{CONFIG_MAPS}/c"), (MERGE, &patch)).0, 200);
    let line = "exec p -- sh -c 'printenv COLOR; cat /config/color /etc/color'";
    assert_eq!(kubectl_output(&mut session, line), "red\nredred");
    session.advance(120);
    assert_eq!(kubectl_output(&mut session, line), "red\nbluered");
}

#[test]
fn containers_share_files_through_a_volume() {
    let mut session = RestSession::new(EMPTY);
    let mut init =
        script_container("init", "echo one > /work/a; echo two >> /work/a; uptime > /work/b");
    init["volumeMounts"] = json!([{"name": "v", "mountPath": "/work"}]);
    let mut main = script_container("main", "sleep 9999");
    main["volumeMounts"] = json!([{"name": "v", "mountPath": "/data"}]);
    let volumes = json!([{"name": "v", "emptyDir": {}}]);
    create_pod(
        &mut session,
        "p",
        &json!({"initContainers": [init], "containers": [main], "volumes": volumes}),
    );
    session.advance(40);
    assert_eq!(kubectl_output(&mut session, "exec p -c main -- cat /data/a"), "one\ntwo\n");
    assert_kubectl(&mut session, "exec p -c main -- ls /data", 0, "a\nb\n");
    assert_kubectl(&mut session, "exec p -c main -- cat /data/b", 126, "not simulated");
}

#[test]
fn exec_requests_use_current_dns_proxy_rules_and_partitions() {
    let mut session = session_with_step(r#"partition([node("n1")], [node("n2")])"#);
    run_script(&mut session, "p", "sleep 9999");
    create_web_service(&mut session);
    kubectl_output(&mut session, "create service clusterip empty --tcp 80:80");
    session.advance(90);
    let address = kubectl_output(&mut session, "get service web -o jsonpath={.spec.clusterIP}");
    let record = format!("Name:\tweb.default.svc.cluster.local\nAddress: {address}\n");
    assert_kubectl(&mut session, "exec p -- nslookup web.default.svc.cluster.local", 0, &record);
    // BusyBox's `nslookup` resolves the short name, but exits with 1 because the other search domains fail.
    assert_kubectl(&mut session, "exec p -- nslookup web", 1, &record);
    assert_kubectl(&mut session, "exec p -- nslookup nobody", 1, "NXDOMAIN");
    assert_kubectl(
        &mut session,
        "exec p -- cat /etc/resolv.conf",
        0,
        "search default.svc.cluster.local",
    );
    assert_kubectl(&mut session, "exec p -- wget -qO- http://web.default/", 0, "Welcome to nginx");
    assert_kubectl(&mut session, "exec p -- wget -qO- -T 2 web:81", 1, "timed out");
    assert_kubectl(&mut session, "exec p -- wget -qO- empty", 1, "Connection refused");
    assert_kubectl(&mut session, "exec p -- wget -qO- localhost", 1, "Connection refused");
    assert_kubectl(&mut session, "exec p -- wget -qO- nobody", 1, "bad address 'nobody'");
    assert_kubectl(&mut session, "exec web -- curl -sS localhost:81", 7, "Failed to connect");
    session.advance(70);
    assert_kubectl(&mut session, "exec p -- wget -qO- web", 1, "timed out");
}

#[test]
fn a_network_policy_drops_a_request() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "p", "sleep 9999");
    create_web_service(&mut session);
    session.advance(90);
    assert_kubectl(&mut session, "exec p -- wget -qO- web", 0, "Welcome to nginx");
    let policy = json!({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
        "metadata": {"name": "deny"}, "spec": {"podSelector": {}, "policyTypes": ["Ingress"]}});
    create(&mut session, "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies", &policy);
    session.advance(10);
    assert_kubectl(&mut session, "exec p -- wget -qO- web", 1, "timed out");
}

#[test]
fn exec_tells_an_unsimulated_command_from_a_missing_one() {
    let mut session = RestSession::new(EMPTY);
    run_script(&mut session, "p", "sleep 9999");
    session.advance(40);
    for command in ["uptime", "sh -c 'uptime 2>/dev/null || true'"] {
        assert_kubectl(&mut session, &format!("exec p -- {command}"), 126, "[prova] ");
    }
    assert_kubectl(&mut session, "exec p -- curl web", 1, "executable file not found");
    assert_kubectl(
        &mut session,
        "exec p -- sh -c 'echo a; exit 4; echo b'",
        4,
        "a\ncommand terminated",
    );
    assert_eq!(session.get(&format!("{PODS}/p/exec?command=env&tty=true")).1["exitCode"], 0);
}

#[test]
fn servers_tell_paths_and_methods_apart() {
    let mut session = RestSession::new(EMPTY);
    kubectl_output(&mut session, "run c --image=nicolaka/netshoot -- sleep 9000");
    kubectl_output(&mut session, "run who --image=traefik/whoami --port=80 --expose");
    kubectl_output(&mut session, "run apache --image=httpd:2.4 --port=80 --expose");
    session.advance(90);
    assert_kubectl(&mut session, "exec c -- curl -s who/api", 0, r#"{"hostname":"who","ip":["#);
    assert_kubectl(&mut session, "exec c -- curl -si -XPOST apache", 0, "HTTP/1.1 200");
    assert_kubectl(&mut session, "exec c -- curl -si -XPUT apache", 0, "HTTP/1.1 405");
}
