//! The subresources `log` and `exec`.

use prova::lab::ClientOutput;
use prova_protocol::message::Request;
use serde_json::{Value, json};

use crate::session::{CONFIG_MAPS, EMPTY, MERGE, Session, config_map};

const PODS: &str = "/api/v1/namespaces/default/pods";
const STARTED: &str = "[prova] container started\n";
const UNKNOWN: &str = "[prova] output that is not simulated\n";

fn with_step(step: &str) -> Session {
    Session::of(&EMPTY.replace("steps: []", &format!(r#"steps: [(at: "3m", do: {step})]"#)))
}

fn script(name: &str, script: &str) -> Value {
    json!({"name": name, "image": "busybox:1.36", "command": ["sh", "-c", script]})
}

fn create(session: &mut Session, path: &str, object: &Value) {
    let (code, answer) = session.send("POST", path, object);
    assert_eq!(code, 201, "{answer}");
}

fn create_pod(session: &mut Session, name: &str, spec: &Value) {
    let metadata = json!({"name": name, "labels": {"app": name}});
    create(
        session,
        PODS,
        &json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}),
    );
}

/// Creates a pod on `n1` that runs a script once.
fn run(session: &mut Session, name: &str, text: &str) {
    let spec =
        json!({"nodeName": "n1", "restartPolicy": "Never", "containers": [script("main", text)]});
    create_pod(session, name, &spec);
}

/// Creates the Service `web`, with a pod on `n2`.
fn serve(session: &mut Session) {
    let container = json!({"name": "main", "image": "nginx:1.27"});
    create_pod(session, "web", &json!({"nodeName": "n2", "containers": [container]}));
    let (code, output) = session.kubectl("expose pod web --port 80");
    assert_eq!(code, 0, "{output}");
}

/// The output of a command line that succeeds.
#[track_caller]
fn output(session: &mut Session, line: &str) -> String {
    let (code, output) = session.kubectl(line);
    assert_eq!(code, 0, "{line}: {output}");
    output
}

#[track_caller]
fn assert_says(session: &mut Session, line: &str, code: i32, part: &str) {
    let answer = session.kubectl(line);
    assert!(answer.0 == code && answer.1.contains(part), "{line}: {answer:?}");
}

#[test]
fn a_log_has_what_the_script_has_printed_so_far_and_how_it_ended() {
    let mut session = Session::of(EMPTY);
    run(
        &mut session,
        "p",
        r"echo one; printf '%s-%d\n' a 2; uptime; echo no >/tmp/a; sleep 100; echo two; exit 3",
    );
    session.play(40);
    let early = format!("{STARTED}one\na-2\n{UNKNOWN}");
    assert_eq!(output(&mut session, "logs p"), early);
    session.play(120);
    let digest = session.timeline.run().sim().digest();
    let whole = format!("{early}two\n[prova] container exited, exit code 3\n");
    assert_eq!(output(&mut session, "logs p"), whole);
    assert_eq!(session.timeline.run().sim().digest(), digest);
}

#[test]
fn nothing_is_printed_of_a_condition_that_the_model_cannot_decide() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "if pgrep x; then echo yes; else echo no; fi; echo end; sleep 999");
    session.play(40);
    assert_eq!(output(&mut session, "logs p"), format!("{STARTED}{UNKNOWN}end\n"));
}

#[test]
fn options_select_the_lines_of_an_endless_loop() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "i=0; while true; do echo line $i; i=$((i+1)); sleep 10; done");
    session.play(100);
    let log = output(&mut session, "logs p");
    let lines: Vec<&str> = log.split_inclusive('\n').skip(1).collect();
    assert!((6..=10).contains(&lines.len()), "{log}");
    assert!(lines.iter().enumerate().all(|(number, line)| *line == format!("line {number}\n")));
    let last = |count: usize| lines[lines.len() - count..].concat();
    assert_eq!(output(&mut session, "logs p --tail 2"), last(2));
    assert_eq!(output(&mut session, "logs p --since 30s"), last(3));
    assert_eq!(output(&mut session, "logs p --limit-bytes 7"), "[prova]");
    let stamped = output(&mut session, "logs p --tail 1 --timestamps");
    let (time, line) = stamped.split_once(' ').expect("a timestamp");
    assert_eq!((time.len(), line), ("2026-01-01T00:00:00.000000000Z".len(), last(1).as_str()));
    let since = session.response(Request::new("GET", format!("{PODS}/p/log?sinceTime={time}")));
    assert_eq!(since.body, last(1).into_bytes());
    for bad in ["tailLines=-1", "limitBytes=0", "sinceSeconds=1&sinceTime=2026-01-01T00:00:00Z"] {
        assert_eq!(session.get(&format!("{PODS}/p/log?{bad}")).0, 422, "{bad}");
    }
}

#[test]
fn the_log_of_a_fast_loop_is_bounded() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "busy", "while true; do echo x; done");
    run(&mut session, "fast", "while true; do echo x; sleep 0.01; done");
    session.play(300);
    for (name, lines) in [("busy", 100..200), ("fast", 1000..1100)] {
        let log = output(&mut session, &format!("logs {name}"));
        assert!(log.contains("output omitted") && lines.contains(&log.lines().count()), "{log}");
    }
}

#[test]
fn a_followed_log_grows_with_the_clock_and_ends_with_its_container() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "echo one; sleep 60; echo two; sleep 60");
    session.play(40);
    let head = session.output(Request::new("GET", format!("{PODS}/p/log?follow=true")));
    assert!(matches!(head, Some(ClientOutput::Head(_))), "{head:?}");
    let mut after = |seconds: u64| {
        session.play(seconds);
        let mut outputs = std::mem::take(&mut session.others);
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
    assert_eq!(after(0), format!("{STARTED}one\n"));
    assert_eq!(after(1), "");
    assert_eq!(after(60), "two\n");
    assert_eq!(after(60), "[prova] container exited, exit code 0\nEND");
}

#[test]
fn a_script_that_waited_for_a_service_keeps_the_lines_of_its_wait() {
    let mut session = Session::of(EMPTY);
    run(
        &mut session,
        "p",
        "until nslookup web >/dev/null; do echo waiting; sleep 5; done; echo found",
    );
    session.play(60);
    let waiting = output(&mut session, "logs p");
    assert!(waiting.matches("waiting\n").count() > 3 && !waiting.contains("found"), "{waiting}");
    serve(&mut session);
    session.play(30);
    let log = output(&mut session, "logs p");
    assert!(log.starts_with(&waiting), "{log}");
    assert!(log.ends_with("waiting\nfound\n[prova] container exited, exit code 0\n"), "{log}");
}

#[test]
fn the_previous_log_is_that_of_the_run_before() {
    let mut session = Session::of(EMPTY);
    create_pod(
        &mut session,
        "p",
        &json!({"containers": [script("main", "echo up; sleep 100; exit 1")]}),
    );
    let database = json!({"name": "main", "image": "postgres:16"});
    create_pod(&mut session, "db", &json!({"containers": [database]}));
    session.play(40);
    assert_says(
        &mut session,
        "logs p -p",
        1,
        r#"previous terminated container "main" in pod "p" not found"#,
    );
    session.play(120);
    assert_eq!(output(&mut session, "logs p"), format!("{STARTED}up\n"));
    assert_says(&mut session, "logs p -p", 0, "up\n[prova] container exited, exit code 1\n");
    assert_says(&mut session, "logs db -p", 0, "superuser password");
}

#[test]
fn a_log_is_refused_as_by_the_api_server_and_the_kubelet() {
    let mut session = with_step(r#"crash(node("n1"))"#);
    let (init, main) = (script("init", "sleep 9999"), script("main", "true"));
    let spec = json!({"nodeName": "n1", "initContainers": [init], "containers": [main, script("side", "true")]});
    create_pod(&mut session, "p", &spec);
    session.play(40);
    for (query, message) in [
        ("", "a container name must be specified for pod p, choose one of: [init main side]"),
        ("container=x", "container x is not valid for pod p"),
        ("container=main", r#"container "main" in pod "p" is waiting to start: PodInitializing"#),
    ] {
        let (code, status) = session.get(&format!("{PODS}/p/log?{query}"));
        assert_eq!((code, status["message"].as_str()), (400, Some(message)));
    }
    assert_eq!(session.get(&format!("{PODS}/q/log")).0, 404);
    session.play(120);
    assert_says(&mut session, "logs p -c init", 1, ":10250: connect: no route to host");
    assert_says(&mut session, "exec p -c init -- env", 1, "error dialing backend");
}

#[test]
fn a_run_whose_end_the_kubelet_did_not_see_has_no_log() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "sleep 9999");
    session.play(40);
    let lost = json!({"terminated": {"exitCode": 137, "reason": "ContainerStatusUnknown"}});
    let waiting = json!({"waiting": {"reason": "ContainerCreating"}});
    for (state, last) in [(&lost, &json!({})), (&waiting, &lost)] {
        let own = json!({"name": "main", "image": "busybox", "state": state, "lastState": last});
        let patch = json!({"status": {"containerStatuses": [own]}});
        let request = Request::new("PATCH", format!("{PODS}/p/status")).with_body(MERGE, &patch);
        assert!(
            matches!(session.output(request), Some(ClientOutput::Response(it)) if it.status == 200)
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
fn date_tells_the_virtual_time() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "sleep 9999");
    session.play(40);
    let seconds = |session: &mut Session| -> u64 {
        output(session, "exec p -- date +%s").trim().parse().unwrap()
    };
    let before = seconds(&mut session);
    session.play(90);
    assert_eq!(seconds(&mut session), before + 90);
    assert_says(&mut session, "exec p -- date", 0, "Thu Jan  1 00:0");
    assert_says(&mut session, "exec p -- date soon", 1, "date: invalid date 'soon'");
    assert_says(&mut session, "exec p -- date +%j", 1, "date +%j is not simulated");
}

#[test]
fn standard_input_may_be_attached_to_a_command_that_does_not_read_it() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "sleep 9999");
    session.play(40);
    let mut exec = |words: &str| session.get(&format!("{PODS}/p/exec?stdin=true&command={words}"));
    assert_eq!(exec("hostname").1["stdout"], "p\n");
    for reader in ["cat", "cat&command=-", "sh", "grep&command=a"] {
        assert_eq!(exec(reader).0, 400, "{reader}");
    }
}

#[test]
fn variables_stay_while_mounted_files_follow_their_config_map() {
    let mut session = Session::of(EMPTY);
    create(&mut session, CONFIG_MAPS, &config_map("c", &json!({"color": "red"})));
    let mut container = script("main", "sleep 9999");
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
    session.play(40);
    let address = output(&mut session, "get pod p -o jsonpath={.status.podIP}");
    assert_eq!(
        output(&mut session, "exec p -- sh -c 'hostname && echo $IP'"),
        format!("p\n{address}\n")
    );
    assert_eq!(
        output(&mut session, "exec p -- sh -c 'env | grep _SERVICE_PORT='"),
        "KUBERNETES_SERVICE_PORT=443\n"
    );
    assert_eq!(output(&mut session, "exec p -- ls /config"), "color\n");
    assert_eq!(output(&mut session, "exec p -- cat /info/labels"), r#"app="p""#);
    assert_says(&mut session, "exec p -- cat /config/size", 1, "No such file or directory");
    let patch = json!({"data": {"color": "blue"}});
    assert_eq!(session.send_as("PATCH", &format!("{CONFIG_MAPS}/c"), (MERGE, &patch)).0, 200);
    let line = "exec p -- sh -c 'printenv COLOR; cat /config/color /etc/color'";
    assert_eq!(output(&mut session, line), "red\nredred");
    session.play(120);
    assert_eq!(output(&mut session, line), "red\nbluered");
}

#[test]
fn a_container_reads_what_another_wrote_into_a_shared_volume() {
    let mut session = Session::of(EMPTY);
    let mut init = script("init", "echo one > /work/a; echo two >> /work/a; uptime > /work/b");
    init["volumeMounts"] = json!([{"name": "v", "mountPath": "/work"}]);
    let mut main = script("main", "sleep 9999");
    main["volumeMounts"] = json!([{"name": "v", "mountPath": "/data"}]);
    let volumes = json!([{"name": "v", "emptyDir": {}}]);
    create_pod(
        &mut session,
        "p",
        &json!({"initContainers": [init], "containers": [main], "volumes": volumes}),
    );
    session.play(40);
    assert_eq!(output(&mut session, "exec p -c main -- cat /data/a"), "one\ntwo\n");
    assert_says(&mut session, "exec p -c main -- ls /data", 0, "a\nb\n");
    assert_says(&mut session, "exec p -c main -- cat /data/b", 1, "not simulated");
}

#[test]
fn a_request_meets_dns_rules_and_partitions_as_they_are_now() {
    let mut session = with_step(r#"partition([node("n1")], [node("n2")])"#);
    run(&mut session, "p", "sleep 9999");
    serve(&mut session);
    output(&mut session, "create service clusterip empty --tcp 80:80");
    session.play(90);
    let address = output(&mut session, "get service web -o jsonpath={.spec.clusterIP}");
    let record = format!("Name:\tweb.default.svc.cluster.local\nAddress: {address}\n");
    assert_says(&mut session, "exec p -- nslookup web", 0, &record);
    assert_says(&mut session, "exec p -- nslookup nobody", 1, "NXDOMAIN");
    assert_says(
        &mut session,
        "exec p -- cat /etc/resolv.conf",
        0,
        "search default.svc.cluster.local",
    );
    assert_says(&mut session, "exec p -- wget -qO- http://web.default/", 0, "by pod default/web");
    assert_says(&mut session, "exec p -- wget -qO- -T 2 web:81", 1, "timed out");
    assert_says(&mut session, "exec p -- wget -qO- empty", 1, "Connection refused");
    assert_says(&mut session, "exec p -- wget -qO- localhost", 1, "Connection refused");
    assert_says(&mut session, "exec p -- wget -qO- nobody", 1, "bad address 'nobody'");
    assert_says(&mut session, "exec web -- curl -sS localhost:81", 7, "Failed to connect");
    session.play(70);
    assert_says(&mut session, "exec p -- wget -qO- web", 1, "timed out");
}

#[test]
fn a_network_policy_drops_a_request() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "sleep 9999");
    serve(&mut session);
    session.play(90);
    assert_says(&mut session, "exec p -- wget -qO- web", 0, "by pod default/web");
    let policy = json!({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
        "metadata": {"name": "deny"}, "spec": {"podSelector": {}, "policyTypes": ["Ingress"]}});
    create(&mut session, "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies", &policy);
    session.play(10);
    assert_says(&mut session, "exec p -- wget -qO- web", 1, "timed out");
}

#[test]
fn other_commands_are_refused_with_a_list_of_those_that_work() {
    let mut session = Session::of(EMPTY);
    run(&mut session, "p", "sleep 9999");
    session.play(40);
    for command in
        ["ps", "sh", "sh -c 'echo a > /tmp/a'", "sh -c 'echo $RANDOM'", "cat /etc/passwd"]
    {
        assert_says(&mut session, &format!("exec p -- {command}"), 1, "exec can run env");
    }
    assert_says(&mut session, "exec p -- curl web", 127, "executable file not found");
    assert_says(
        &mut session,
        "exec p -- sh -c 'echo a; exit 4; echo b'",
        4,
        "a\ncommand terminated",
    );
    assert_eq!(session.get(&format!("{PODS}/p/exec?command=env&tty=true")).0, 400);
}
