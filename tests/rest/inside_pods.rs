//! Processes, files and logs inside containers, as seen through logs, statuses and Events.

use serde_json::{Value, json};

use crate::session::{CONFIG_MAPS, EMPTY, MERGE, RestSession, config_map};

const PODS: &str = "/api/v1/namespaces/default/pods";

/// A container that mounts the volume `v` at `/v`.
fn container(name: &str, script: &str) -> Value {
    json!({"name": name, "image": "busybox:1.36", "command": ["sh", "-c", script],
        "volumeMounts": [{"name": "v", "mountPath": "/v"}]})
}

fn with(mut object: Value, fields: Value) -> Value {
    let Value::Object(fields) = fields else { panic!("{fields}") };
    object.as_object_mut().expect("an object").extend(fields);
    object
}

fn create(session: &mut RestSession, path: &str, object: &Value) {
    let (code, response) = session.send("POST", path, object);
    assert_eq!(code, 201, "{response}");
}

/// Creates a pod that by default runs once on `n1`, with `v` as an `emptyDir`.
fn start(session: &mut RestSession, name: &str, containers: &[Value], fields: Value) {
    let spec = json!({"nodeName": "n1", "restartPolicy": "Never", "containers": containers,
        "volumes": [{"name": "v", "emptyDir": {}}]});
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": with(spec, fields)});
    create(session, PODS, &pod);
}

/// Starts the pod `p` in a new cluster, and waits a minute.
fn run(containers: &[Value], fields: Value) -> RestSession {
    let mut session = RestSession::new(EMPTY);
    start(&mut session, "p", containers, fields);
    session.advance(60);
    session
}

#[track_caller]
fn kubectl(session: &mut RestSession, line: &str) -> String {
    let (code, output) = session.run_kubectl(line);
    assert_eq!(code, 0, "{line}: {output}");
    output
}

/// A container's log, without the lines that Prova itself adds.
#[track_caller]
fn output(session: &mut RestSession, target: &str) -> String {
    let log = kubectl(session, &format!("logs {target}"));
    log.split_inclusive('\n').filter(|line| !line.starts_with("[prova]")).collect()
}

fn status(session: &mut RestSession, pod: &str) -> Value {
    session.get(&format!("{PODS}/{pod}")).1["status"]["containerStatuses"][0].clone()
}

#[test]
fn restart_loses_the_root_file_system_and_keeps_an_empty_dir() {
    let script = "echo r >> /tmp/f; echo v >> /v/f; cat /tmp/f /v/f; [ $(wc -l < /v/f) = 2 ]";
    let mut session = run(&[container("a", script)], json!({"restartPolicy": "OnFailure"}));
    assert_eq!(output(&mut session, "p"), "r\nv\nv\n");
    assert_eq!(status(&mut session, "p")["restartCount"], 1);
}

#[test]
fn container_waits_for_the_file_of_another() {
    let reader = container("a", "until [ -f /v/f ]; do sleep 1; done; exit $(cat /v/f)");
    let mut session = run(&[reader, container("b", "sleep 100; echo 7 > /v/f")], json!({}));
    assert!(status(&mut session, "p")["state"]["running"].is_object());
    session.advance(100);
    assert_eq!(status(&mut session, "p")["state"]["terminated"]["exitCode"], 7);
}

#[test]
fn claim_follows_its_volume_and_a_host_path_stays_on_its_node() {
    let mut session = RestSession::new(EMPTY);
    let (modes, size) = (["ReadWriteMany"], json!({"storage": "1Gi"}));
    let volume = json!({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "d"},
        "spec": {"accessModes": modes, "capacity": size, "nfs": {"server": "files", "path": "/"}}});
    create(&mut session, "/api/v1/persistentvolumes", &volume);
    let claim = json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "d"},
        "spec": {"accessModes": modes, "storageClassName": "", "resources": {"requests": size}}});
    create(&mut session, "/api/v1/namespaces/default/persistentvolumeclaims", &claim);
    let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "d"}},
        {"name": "h", "hostPath": {"path": "/data"}}]);
    let mounts = json!({"volumeMounts": [{"name": "v", "mountPath": "/v"}, {"name": "h", "mountPath": "/h"}]});
    for (name, node, script, expected) in [
        ("a", "n1", "echo a > /v/f; touch /h/g", ""),
        ("b", "n2", "cat /v/f; ls /h; echo b >> /v/f", "a\n"),
        ("c", "n1", "cat /v/f; ls /h", "a\nb\ng\n"),
    ] {
        let main = with(container("a", script), mounts.clone());
        start(&mut session, name, &[main], json!({"nodeName": node, "volumes": volumes}));
        session.advance(60);
        assert_eq!(output(&mut session, name), expected, "{name}");
    }
}

#[test]
fn security_context_decides_who_may_write() {
    let script = "for d in /etc /tmp /v; do touch $d/$0 2>&1 | cut -d: -f2-; done; ls -ln /v/sh | awk '{print $3, $4}'";
    let locked = json!({"securityContext": {"readOnlyRootFilesystem": true, "runAsUser": 0},
        "volumeMounts": [{"name": "v", "mountPath": "/v", "readOnly": true}]});
    let containers = [container("a", script), with(container("b", script), locked)];
    let mut session =
        run(&containers, json!({"securityContext": {"runAsUser": 1200, "fsGroup": 3400}}));
    assert_eq!(output(&mut session, "p -c a"), " /etc/sh: Permission denied\n1200 3400\n");
    assert_eq!(output(&mut session, "p -c b").matches("Read-only file system").count(), 3);
}

#[test]
fn loop_sees_a_config_map_update_except_through_a_sub_path() {
    let mut session = RestSession::new(EMPTY);
    create(&mut session, CONFIG_MAPS, &config_map("c", &json!({"k": "old"})));
    let mounts =
        json!([{"name": "v", "mountPath": "/v"}, {"name": "v", "mountPath": "/k", "subPath": "k"}]);
    let main = container("a", "while true; do echo $(cat /v/k) $(cat /k); sleep 2; done");
    let volumes = json!({"volumes": [{"name": "v", "configMap": {"name": "c"}}]});
    start(&mut session, "p", &[with(main, json!({"volumeMounts": mounts}))], volumes);
    session.advance(300);
    let before = output(&mut session, "p");
    assert!(before.ends_with("old old\n"), "{before}");
    let patch = json!({"data": {"k": "new"}});
    assert_eq!(session.send_as("PATCH", &format!("{CONFIG_MAPS}/c"), (MERGE, &patch)).0, 200);
    session.advance(120);
    let after = output(&mut session, "p");
    assert!(after.starts_with(&before) && after.ends_with("new old\n"), "{after}");
}

#[test]
fn downward_api_file_follows_a_label() {
    let item = json!({"path": "l", "fieldRef": {"fieldPath": "metadata.labels"}});
    let volumes = json!({"volumes": [{"name": "v", "downwardAPI": {"items": [item]}}]});
    let mut session = run(&[container("a", "until grep go /v/l; do sleep 1; done")], volumes);
    kubectl(&mut session, "label pod p go=now");
    session.advance(10);
    assert_eq!(output(&mut session, "p"), "go=\"now\"\n");
}

#[test]
fn kubelet_writes_the_hosts_resolver_and_account_files() {
    let script = "cat /etc/hostname; tail -n 1 /etc/hosts; grep options /etc/resolv.conf; ls /var/run/secrets/kubernetes.io/serviceaccount";
    let fields = json!({"hostname": "h", "hostAliases": [{"ip": "10.1.2.3", "hostnames": ["x", "y"]}],
        "dnsConfig": {"options": [{"name": "ndots", "value": "2"}]}});
    let mut session = run(&[container("a", script)], fields);
    assert_eq!(
        output(&mut session, "p"),
        "h\n10.1.2.3\tx\ty\noptions ndots:2\nca.crt\nnamespace\ntoken\n"
    );
    kubectl(&mut session, r#"patch sa default -p '{"automountServiceAccountToken":false}'"#);
    start(&mut session, "q", &[container("a", script)], json!({}));
    session.advance(30);
    assert!(output(&mut session, "q").ends_with("serviceaccount: No such file or directory\n"));
}

#[test]
fn exec_probe_sees_files_and_its_event_has_the_output() {
    let handlers = json!({"readinessProbe": {"exec": {"command": ["cat", "/v/ok"]}, "periodSeconds": 2},
        "lifecycle": {"postStart": {"exec": {"command": ["touch", "/v/ok"]}}}});
    let containers =
        [with(container("a", "sleep 999"), handlers), container("b", "sleep 100; rm /v/ok")];
    let mut session = run(&containers, json!({}));
    assert_eq!(status(&mut session, "p")["ready"], true);
    session.advance(100);
    assert_eq!(status(&mut session, "p")["ready"], false);
    let events = kubectl(&mut session, "get events");
    assert!(
        events.contains("Readiness probe failed: cat: can't open '/v/ok': No such file"),
        "{events}"
    );
}

#[test]
fn trap_runs_after_the_pre_stop_hook_and_writes_the_termination_message() {
    let script =
        "trap 'tee /dev/termination-log < /tmp/m; exit 5' TERM; while true; do sleep 1; done";
    let hook = json!({"lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", "sleep 2; echo bye > /tmp/m"]}}}});
    let mut session =
        run(&[with(container("a", script), hook)], json!({"activeDeadlineSeconds": 60}));
    session.advance(100);
    let end = &status(&mut session, "p")["state"]["terminated"];
    assert_eq!((&end["exitCode"], &end["message"]), (&json!(5), &json!("bye\n")));
    assert_eq!(output(&mut session, "p"), "bye\n");
}

#[test]
fn missing_file_fails_a_script_unless_an_unknown_program_may_have_written_it() {
    let reader = [container("a", "cat /v/f")];
    let mut session = run(&reader, json!({"initContainers": [container("i", "true")]}));
    assert_eq!(status(&mut session, "p")["state"]["terminated"]["exitCode"], 1);
    let unknown =
        with(container("i", ""), json!({"image": "shop/export:1", "command": ["/export"]}));
    start(&mut session, "q", &reader, json!({"initContainers": [unknown]}));
    session.advance(60);
    assert_eq!(status(&mut session, "q")["state"]["terminated"]["exitCode"], 0);
    assert!(
        kubectl(&mut session, "logs q -c a")
            .contains("[prova] the content of /v/f is not simulated")
    );
}

#[test]
fn loop_without_a_pause_takes_a_core_up_to_its_limit() {
    let busy = container("a", "while :; do :; done");
    let limited =
        with(busy.clone(), json!({"name": "b", "resources": {"limits": {"cpu": "200m"}}}));
    let mut session = run(&[busy, limited], json!({}));
    session.advance(60);
    let top = kubectl(&mut session, "top pod p");
    assert!(top.contains(" 1200m "), "{top}");
}

#[test]
fn endless_loop_that_only_prints_causes_no_events() {
    let run_for_a_while = |script: &str| {
        let mut session = run(&[container("a", script)], json!({}));
        session.advance(300);
        (session.timeline.run().sim().delivered(), output(&mut session, "p").lines().count())
    };
    let (idle, _) = run_for_a_while("sleep 9999");
    let (events, lines) = run_for_a_while("while true; do date; sleep 1; done");
    assert!(events < idle + 20 && lines > 300, "{events} events against {idle}, {lines} lines");
}

#[test]
fn limit_on_file_sizes_fails_no_container() {
    let mut session = run(&[container("a", "head -c 50000000 /dev/zero > /v/f")], json!({}));
    assert_eq!(status(&mut session, "p")["state"]["terminated"]["exitCode"], 0);
    assert!(kubectl(&mut session, "logs p").contains("[prova] larger files are not simulated"));
}

#[test]
fn kill_1_restarts_a_server_and_is_ignored_by_sleep() {
    let server = json!({"name": "b", "image": "nginx:1.27"});
    let mut session =
        run(&[container("a", "sleep 999"), server], json!({"restartPolicy": "Always"}));
    for name in ["a", "b"] {
        kubectl(&mut session, &format!("exec p -c {name} -- sh -c 'touch /tmp/f; kill 1'"));
    }
    session.advance(30);
    assert_eq!(kubectl(&mut session, "get pod p -o jsonpath={..restartCount}"), "0 1");
    assert_eq!(kubectl(&mut session, "exec p -c a -- ls /tmp"), "f\n");
    assert_eq!(kubectl(&mut session, "exec p -c b -- ls /tmp"), "");
}

#[test]
fn script_does_not_wait_forever_for_the_log_of_an_unknown_program() {
    let reader = container("a", "until grep -q done /v/log; do sleep 1; done");
    let writer =
        with(container("b", ""), json!({"image": "shop/export:1", "command": ["/export"]}));
    let mut session =
        run(&[reader, writer], json!({"initContainers": [container("i", "touch /v/log")]}));
    assert!(kubectl(&mut session, "logs p -c a").contains("/v/log is not simulated"));
}

#[test]
fn appending_creates_a_log_file_but_leaves_a_file_of_the_image_unknown() {
    let script = "for f in /var/log/app.log /etc/profile; do echo $f >>$f; cat $f; done";
    let mut session = run(&[with(container("a", script), json!({"image": "alpine"}))], json!({}));
    assert_eq!(output(&mut session, "p"), "/var/log/app.log\n");
}
