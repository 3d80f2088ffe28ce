//! Tests of exits that depend on values, files, or programs in other languages.

use super::*;

#[test]
fn reports_unresolved_expression_when_exit_code_depends_on_it() {
    let rows = [
        ("[ \"$MODE\" = ok ] || exit 1; sleep 2", Some("MODE")),
        ("if [ \"$(curl -s db/x)\" = ok ]; then exit 0; fi; exit 3", Some("response")),
        ("case $(date +%u) in 7) exit 1;; esac; sleep 1", Some("date")),
        ("set -e; [ $MODE = ok ]; sleep 2", Some("MODE")),
        ("exit $CODE", Some("$CODE")),
        ("test $MODE = ok", Some("MODE")),
        // An unknown program is assumed to succeed, unless the script branches on it.
        ("grep -q x /f", None),
        ("python3 -c 'if x(): exit(1)'", None),
        ("if [ $MODE = ok ]; then echo a; else echo b; fi", Some("MODE")),
        ("MODE=$(date); echo $MODE; sleep 3", None),
        ("sleep $MODE", None),
        ("curl -f db || exit 1; sleep 1", None),
        ("until [ \"$(curl -s db/x)\" = ok ]; do sleep 1; done", Some("response")),
        ("[ \"$(uname -m)\" = x86_64 ] || exit 1", None),
        ("[ $(hostname) = a ] && [ $HOSTNAME = a ] || exit 1", None),
    ];
    for (script, value) in rows {
        assert_eq!(run_script(script, "Never").hangs_on.as_deref(), value, "{script}");
        assert_eq!(run_script(script, "Always").hangs_on, None, "{script}");
    }
}

#[test]
fn undeclared_env_var_is_unset_in_base_images_and_unknown_in_custom_images() {
    let rows = [
        ("busybox", "[ -n \"$MODE\" ] || exit 3", exits_after(0, 3), None),
        ("shop/tool", "[ -n \"$MODE\" ] || exit 3", exits_after(0, 3), Some("MODE")),
        ("busybox", "[ -n \"$DB_SERVICE_HOST\" ] || exit 3", exits_after(0, 0), None),
        ("busybox", "read MODE; [ \"$MODE\" = x ] || exit 3", exits_after(0, 3), None),
        ("busybox", ". /etc/profile", exits_after(0, 2), None),
    ];
    for (image, script, end, value) in rows {
        let container = serde_json::json!({"image": image, "command": ["sh", "-c", script]});
        let behavior = predict_container_behavior(container, "Never", &|_| Some(true));
        assert_eq!((behavior.end, behavior.hangs_on.as_deref()), (end, value), "{image} {script}");
    }
}

#[test]
fn unset_required_variable_aborts_the_script() {
    let rows = [
        (": ${MODE:?must be set}; sleep 9", exits_after(0, 2)),
        ("MODE=a; : ${MODE:?must be set}; sleep 9", exits_after(9, 0)),
        ("MODE=; : ${MODE?must be set}; sleep 9", exits_after(9, 0)),
        ("set -u; echo $MODE; sleep 9", exits_after(0, 2)),
        ("set -u; echo ${MODE:-a}; sleep 9", exits_after(9, 0)),
    ];
    for (script, end) in rows {
        let container = serde_json::json!({"image": "busybox", "command": ["sh", "-c", script]});
        assert_eq!(
            predict_container_behavior(container, "Always", &|_| Some(true)).end,
            end,
            "{script}"
        );
    }
}

#[test]
fn only_a_wholly_trivial_script_has_a_known_exit_code() {
    let rows = [
        (["python3", "-c", "import os, sys; sys.exit(3)"], Some(3)),
        (["python3.12", "-c", "print('a; raise it', 1)\nprint(\"while True\")"], Some(0)),
        (["python", "-c", "print('ğ')\nraise ValueError('a')\nexit(0)"], Some(1)),
        (["node", "-e", "console.log('listen('); throw new Error('a')"], Some(1)),
        (["node", "-e", "process.exit(4)"], Some(4)),
        (["perl", "-e", "print \"a\\n\"; exit 3"], Some(3)),
        (["ruby", "-e", "puts 'loop do'\nexit 2"], Some(2)),
        (["php", "-r", "echo 'a'; exit(5);"], Some(5)),
        (["python3", "-c", "import sys\nif x: sys.exit(3)"], None),
        (["python3", "-c", "while True:\n  break"], None),
        (["python3", "-c", "import server"], None),
        (["python3", "-c", "print(serve()); exit(1)"], None),
        (["python3", "-c", "print(f'{serve()}')"], None),
        (["python3", "-c", "print('a)"], None),
        (["python3", "-c", "exit(0); ("], None),
        (["python3", "-c", "sys.exit(0)"], None),
        (["python3", "-c", "exit(256)"], None),
        (["python3", "-c", "exit(0)\n exit(0)"], None),
        (["perl", "-e", "exit 1\nif 0"], None),
        (["ruby", "-e", "puts \"#{sleep}\""], None),
        (["python3", "app.py", "-c"], None),
    ];
    for (command, code) in rows {
        let container = serde_json::json!({"image": "shop/tool", "command": command});
        let end = predict_container_behavior(container, "Never", &|_| Some(true)).end;
        let expected = code.map_or(ProcessEnd::Unknown(Span::ZERO), |code| exits_after(0, code));
        assert_eq!(end, expected, "{command:?}");
    }
}

#[test]
fn security_context_restricts_file_writes() {
    let end = |context: &str, script: &str| {
        let context: serde_json::Value = serde_json::from_str(context).expect("JSON");
        let container = serde_json::json!({
            "image": "busybox", "command": ["sh", "-c", script], "securityContext": context,
        });
        let json = serde_json::json!({"spec": {"containers": [container]}});
        let pod = Object::from_json(Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a pod's spec");
        predict_behavior(Catalog::built_in(), (spec, ContainerIndex(0)), &make_metadata(), &|_| {
            Some(true)
        })
        .expect("a command")
        .end
    };
    let (user, read_only) = (r#"{"runAsUser": 1000}"#, r#"{"readOnlyRootFilesystem": true}"#);
    assert_eq!(end("{}", "touch /ready && sleep 9"), exits_after(9, 0));
    assert_eq!(end(user, "touch /ready && sleep 9"), exits_after(0, 1));
    assert_eq!(end(user, "touch /tmp/ready && sleep 9"), exits_after(9, 0));
    assert_eq!(end(read_only, "set -e; echo a > /tmp/a; sleep 9"), exits_after(0, 1));
    assert_eq!(end(read_only, "set -e; echo a > /dev/null; sleep 9"), exits_after(9, 0));
}

#[test]
fn command_fails_when_its_file_is_missing() {
    let volumes = serde_json::json!([{"name": "v", "configMap": {"name": "c"}}]);
    let end = |image: &str, command: &[&str]| {
        let json = serde_json::json!({"restartPolicy": "Never", "volumes": volumes, "containers": [{
            "image": image, "command": command, "volumeMounts": [{"name": "v", "mountPath": "/scripts"}],
        }]});
        let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
        predict_behavior(Catalog::built_in(), (&spec, ContainerIndex(0)), &make_metadata(), &|_| {
            Some(true)
        })
        .expect("a command")
        .end
    };
    let unknown = ProcessEnd::Unknown(Span::ZERO);
    assert_eq!(end("busybox", &["sh", "/app/run.sh"]), exits_after(0, 2));
    assert_eq!(end("busybox", &["sh", "/scripts/run.sh"]), unknown);
    assert_eq!(end("node:22", &["node", "server.js"]), exits_after(0, 1));
    assert_eq!(end("node:22", &["npm", "start"]), exits_after(0, 254));
    assert_eq!(end("shop/web", &["node", "server.js"]), unknown);
    // ConfigMap files are not executable by default.
    assert_eq!(end("busybox", &["/scripts/run.sh"]), exits_after(0, NOT_STARTED));
    assert_eq!(
        end("gcr.io/distroless/static-debian12", &["sh", "-c", "sleep 9"]),
        exits_after(0, NOT_STARTED)
    );
    assert_eq!(end("gcr.io/distroless/static:debug", &["sh", "-c", "sleep 9"]), exits_after(9, 0));
    assert_eq!(end("busybox", &["sh", "-c", "test -f /etc/app/x || exit 4"]), exits_after(0, 4));
}

#[test]
fn case_matches_glob_patterns() {
    let rows = [
        ("case prod-eu in dev) exit 1;; prod*) exit 2;; *) exit 3;; esac", exits_after(0, 2)),
        ("case amd64 in x86_64|amd64) exit 2;; *) exit 3;; esac", exits_after(0, 2)),
        ("case v12 in v[0-9]?) exit 2;; *) exit 3;; esac", exits_after(0, 2)),
        ("case a.b.c in [!a]*|*.d) exit 1;; *.c) exit 2;; esac", exits_after(0, 2)),
        ("case x in y) exit 1;; esac; sleep 1", exits_after(1, 0)),
    ];
    for (script, end) in rows {
        assert_eq!(run_script(script, "Never").end, end, "{script}");
    }
    let outcome = |script| {
        let behavior = run_script(script, "Always");
        (behavior.end, behavior.is_sure)
    };
    let guard = "case $(uname -m) in x86_64) A=1;; *) exit 1;; esac; sleep infinity";
    assert_eq!(outcome(guard), (ProcessEnd::Never, true));
    assert!(!outcome("case $(date +%u) in 7) sleep infinity;; *) exit 1;; esac").1);
    assert!(!outcome("case $(date +%u) in 7) exit 1;; esac; sleep infinity").1);
    // The hostname is the pod name.
    assert_eq!(
        outcome("case $(hostname) in nobody*) exit 1;; esac; sleep infinity"),
        (ProcessEnd::Never, true)
    );
}

#[test]
fn service_variables_are_set_for_existing_services() {
    let json = serde_json::json!({
        "metadata": {"name": "db"}, "spec": {"clusterIP": "10.96.0.9", "ports": [{"port": 7}]},
    });
    let db = std::sync::Arc::new(serde_json::from_value(json).expect("a Service"));
    let links = |name: &str| (name == "db").then(|| std::sync::Arc::clone(&db));
    for (script, env, code) in [
        ("[ -n \"$DB_SERVICE_HOST\" ] || exit 3", "", 0),
        ("[ -n \"$WEB_SERVICE_HOST\" ] || exit 3", "", 3),
        ("[ \"$DB_PORT\" = tcp://10.96.0.9:7 ] || exit 3", "", 0),
        ("exit $DB_SERVICE_PORT", "", 7),
        ("exit $(DB_SERVICE_PORT)", "", 7),
        ("exit $OWN", "$(DB_SERVICE_PORT)", 7),
        ("exit ${WEB_SERVICE_PORT:-4}", "", 4),
    ] {
        let spec = serde_json::json!({"restartPolicy": "Never", "containers": [{
            "image": "busybox", "command": ["sh", "-c", script],
            "env": [{"name": "OWN", "value": env}],
        }]});
        let spec: PodSpec = serde_json::from_value(spec).expect("a pod's spec");
        let target = (&spec, ContainerIndex(0));
        let behavior = predict_behavior_with_links(
            Catalog::built_in(),
            target,
            &make_metadata(),
            (&|_| Some(true), Some(&links)),
        );
        let behavior = behavior.expect("a valid command");
        assert_eq!((behavior.end, behavior.hangs_on), (exits_after(0, code), None), "{script}");
    }
}

#[test]
fn script_reads_the_http_status_code() {
    let waits = |request: &str| {
        format!(
            "for i in $(seq 1 3); do CODE=$({request} || true); if [ $CODE -eq 200 ]; then exit 0; fi; sleep 10; done; exit 1"
        )
    };
    for request in [
        "wget --server-response http://web:80 2>&1 | awk '/^  HTTP/{print $2}'",
        "curl -s -o /dev/null -w '%{http_code}' http://web",
    ] {
        let run = |reachable: Option<bool>| {
            let container = serde_json::json!({
                "image": "shop/tools", "command": ["sh", "-ec", waits(request)],
            });
            predict_container_behavior(container, "Never", &|_| reachable)
        };
        let good = run(Some(true));
        assert_eq!((good.end, good.hangs_on), (exits_after(0, 0), None), "{request}");
        let bad = run(Some(false));
        let service = bad.asks.map(|target| target.service);
        assert_eq!((bad.end, service.as_deref()), (exits_after(30, 1), Some("web")), "{request}");
        assert!(run(None).hangs_on.is_some(), "{request}");
    }
}

#[test]
fn chown_and_chmod_fail_without_permission() {
    let ends = |context: serde_json::Value, script: &str| {
        let json = serde_json::json!({"spec": {
            "restartPolicy": "Never",
            "containers": [{
                "name": "c", "image": "busybox", "command": ["sh", "-ec", script],
                "securityContext": context, "volumeMounts": [{"name": "v", "mountPath": "/data"}],
            }],
            "volumes": [{"name": "v", "emptyDir": {}}],
        }});
        let pod = Object::from_json(Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a pod's spec");
        let behavior = predict_behavior(
            Catalog::built_in(),
            (spec, ContainerIndex(0)),
            &make_metadata(),
            &|_| Some(true),
        );
        behavior.expect("a valid command").end
    };
    let none = serde_json::json!({"capabilities": {"drop": ["ALL"]}});
    let some = serde_json::json!({"capabilities": {"drop": ["ALL"], "add": ["CHOWN"]}});
    let user = serde_json::json!({"runAsUser": 1000});
    let chown = "chown -R 999:999 /data";
    for (context, script, code) in [
        (serde_json::json!({}), chown, 0),
        (none.clone(), chown, 1),
        (none.clone(), "chown root /data", 0),
        (none.clone(), "chmod -R 777 /data", 0),
        (none, "chown 999 /data || true", 0),
        (some, chown, 0),
        (user.clone(), chown, 1),
        (user.clone(), "chmod 777 /data", 1),
        (user, "touch /data/a; chmod 600 /data/a", 0),
        (serde_json::json!({"privileged": true, "capabilities": {"drop": ["ALL"]}}), chown, 0),
    ] {
        assert_eq!(ends(context.clone(), script), exits_after(0, code), "{context} {script}");
    }
}
