//! Tests of exits that depend on values, files, or programs in other languages.

use super::*;

#[test]
fn an_end_that_hangs_on_an_unknown_value_names_it() {
    let rows = [
        ("[ \"$MODE\" = ok ] || exit 1; sleep 2", Some("$MODE")),
        ("if [ \"$(curl -s db/x)\" = ok ]; then exit 0; fi; exit 3", Some("$(curl -s db/x)")),
        ("case $(date +%u) in 7) exit 1;; esac; sleep 1", Some("$(date +%u)")),
        ("set -e; [ $MODE = ok ]; sleep 2", Some("$MODE")),
        ("exit $CODE", Some("$CODE")),
        ("test $MODE = ok", Some("$MODE")),
        ("grep -q x /f", Some("grep")),
        ("python3 -c 'if x(): exit(1)'", Some("python3")),
        ("if [ $MODE = ok ]; then echo a; else echo b; fi", None),
        ("MODE=$(date); echo $MODE; sleep 3", None),
        ("sleep $MODE", None),
        ("curl -f db || exit 1; sleep 1", None),
        ("until [ \"$(curl -s db/x)\" = ok ]; do sleep 1; done", None),
        ("[ \"$(uname -m)\" = x86_64 ] || exit 1", None),
        ("[ $(hostname) = a ] && [ $HOSTNAME = a ] || exit 1", None),
    ];
    for (script, value) in rows {
        assert_eq!(sh(script, "Never").hangs_on.as_deref(), value, "{script}");
        assert_eq!(sh(script, "Always").hangs_on, None, "{script}");
    }
}

#[test]
fn plain_images_have_no_variables_of_their_own() {
    let rows = [
        ("busybox", "[ -n \"$MODE\" ] || exit 3", exits(0, 3), None),
        ("shop/tool", "[ -n \"$MODE\" ] || exit 3", exits(0, 0), Some("$MODE")),
        ("busybox", "[ -n \"$DB_SERVICE_HOST\" ] || exit 3", exits(0, 0), Some("$DB_SERVICE_HOST")),
        ("busybox", "read MODE; [ \"$MODE\" = x ] || exit 3", exits(0, 0), Some("$MODE")),
        // What the other script does takes as long as any program that prepares something.
        ("busybox", ". /etc/profile; [ \"$MODE\" = x ] || exit 3", exits(1, 0), Some("$MODE")),
    ];
    for (image, script, end, value) in rows {
        let container = serde_json::json!({"image": image, "command": ["sh", "-c", script]});
        let course = played(container, "Never", &|_| Some(true));
        assert_eq!((course.end, course.hangs_on.as_deref()), (end, value), "{image} {script}");
    }
}

#[test]
fn a_missing_value_can_end_a_script() {
    let rows = [
        (": ${MODE:?must be set}; sleep 9", exits(0, 2)),
        ("MODE=a; : ${MODE:?must be set}; sleep 9", exits(9, 0)),
        ("MODE=; : ${MODE?must be set}; sleep 9", exits(9, 0)),
        ("set -u; echo $MODE; sleep 9", exits(0, 2)),
        ("set -u; echo ${MODE:-a}; sleep 9", exits(9, 0)),
    ];
    for (script, end) in rows {
        let container = serde_json::json!({"image": "busybox", "command": ["sh", "-c", script]});
        assert_eq!(played(container, "Always", &|_| Some(true)).end, end, "{script}");
    }
}

#[test]
fn a_program_of_another_language_ends_as_it_says() {
    let rows = [
        (["python3", "-c", "import sys; sys.exit(3)"], Some(3)),
        (["python3", "-c", "print('a')"], Some(0)),
        (["python3", "-c", "import sys\nif x: sys.exit(3)"], None),
        (["node", "-e", "throw new Error('a')"], Some(1)),
        (["node", "-e", "process.exit(4)"], Some(4)),
        (["perl", "-e", "exit 3"], Some(3)),
    ];
    for (command, code) in rows {
        let container = serde_json::json!({"image": "shop/tool", "command": command});
        let course = played(container, "Never", &|_| Some(true));
        let End::Exits(_, found) = course.end else { panic!("{command:?} ends") };
        assert_eq!(course.hangs_on.is_none().then_some(found), code, "{command:?}");
    }
}

#[test]
fn not_everybody_may_write_everywhere() {
    let end = |context: &str, script: &str| {
        let context: serde_json::Value = serde_json::from_str(context).expect("JSON");
        let container = serde_json::json!({
            "image": "busybox", "command": ["sh", "-c", script], "securityContext": context,
        });
        let json = serde_json::json!({"spec": {"containers": [container]}});
        let pod = Object::from_json(Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a pod's spec");
        course(Catalog::built_in(), (spec, ContainerIndex(0)), &meta(), &|_| Some(true))
            .expect("a command")
            .end
    };
    let (user, frozen) = (r#"{"runAsUser": 1000}"#, r#"{"readOnlyRootFilesystem": true}"#);
    assert_eq!(end("{}", "touch /ready && sleep 9"), exits(9, 0));
    assert_eq!(end(user, "touch /ready && sleep 9"), exits(0, 1));
    assert_eq!(end(user, "touch /tmp/ready && sleep 9"), exits(9, 0));
    assert_eq!(end(frozen, "set -e; echo a > /tmp/a; sleep 9"), exits(0, 1));
    assert_eq!(end(frozen, "set -e; echo a > /dev/null; sleep 9"), exits(9, 0));
}

#[test]
fn a_program_needs_its_file() {
    let volumes = serde_json::json!([{"name": "v", "configMap": {"name": "c"}}]);
    let end = |image: &str, command: &[&str]| {
        let json = serde_json::json!({"restartPolicy": "Never", "volumes": volumes, "containers": [{
            "image": image, "command": command, "volumeMounts": [{"name": "v", "mountPath": "/scripts"}],
        }]});
        let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
        course(Catalog::built_in(), (&spec, ContainerIndex(0)), &meta(), &|_| Some(true))
            .expect("a command")
            .end
    };
    let unknown = End::Unknown(Span::ZERO);
    assert_eq!(end("busybox", &["sh", "/app/run.sh"]), exits(0, 2));
    assert_eq!(end("busybox", &["sh", "/scripts/run.sh"]), unknown);
    assert_eq!(end("node:22", &["node", "server.js"]), exits(0, 1));
    assert_eq!(end("node:22", &["npm", "start"]), exits(0, 254));
    assert_eq!(end("shop/web", &["node", "server.js"]), unknown);
    // Nobody may run the files of a ConfigMap, if nobody says so.
    assert_eq!(end("busybox", &["/scripts/run.sh"]), exits(0, NOT_STARTED));
    assert_eq!(
        end("gcr.io/distroless/static-debian12", &["sh", "-c", "sleep 9"]),
        exits(0, NOT_STARTED)
    );
    assert_eq!(end("gcr.io/distroless/static:debug", &["sh", "-c", "sleep 9"]), exits(9, 0));
    assert_eq!(end("busybox", &["sh", "-c", "test -f /etc/app/x || exit 4"]), exits(0, 4));
}

#[test]
fn a_case_compares_with_patterns() {
    let rows = [
        ("case prod-eu in dev) exit 1;; prod*) exit 2;; *) exit 3;; esac", exits(0, 2)),
        ("case amd64 in x86_64|amd64) exit 2;; *) exit 3;; esac", exits(0, 2)),
        ("case v12 in v[0-9]?) exit 2;; *) exit 3;; esac", exits(0, 2)),
        ("case a.b.c in [!a]*|*.d) exit 1;; *.c) exit 2;; esac", exits(0, 2)),
        ("case x in y) exit 1;; esac; sleep 1", exits(1, 0)),
    ];
    for (script, end) in rows {
        assert_eq!(sh(script, "Never").end, end, "{script}");
    }
    let of = |script| {
        let course = sh(script, "Always");
        (course.end, course.is_sure)
    };
    let guard = "case $(uname -m) in x86_64) A=1;; *) exit 1;; esac; sleep infinity";
    assert_eq!(of(guard), (End::Never, true));
    assert!(!of("case $(date +%u) in 7) sleep infinity;; *) exit 1;; esac").1);
    assert!(!of("case $(date +%u) in 7) exit 1;; esac; sleep infinity").1);
    // The name of the host is that of the pod.
    assert_eq!(
        of("case $(hostname) in nobody*) exit 1;; esac; sleep infinity"),
        (End::Never, true)
    );
}

#[test]
fn variables_of_services_are_known_where_the_services_are() {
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
        let place = (&spec, ContainerIndex(0));
        let course =
            course_among(Catalog::built_in(), place, &meta(), (&|_| Some(true), Some(&links)));
        let course = course.expect("a command that is read");
        assert_eq!((course.end, course.hangs_on), (exits(0, code), None), "{script}");
    }
}

#[test]
fn a_script_reads_the_code_of_an_answer() {
    let waits = |asks: &str| {
        format!(
            "for i in $(seq 1 3); do CODE=$({asks}); if [ $CODE -eq 200 ]; then exit 0; fi; sleep 10; done; exit 1"
        )
    };
    for asks in [
        "wget --server-response http://web:80 2>&1 | awk '/^  HTTP/{print $2}'",
        "curl -s -o /dev/null -w '%{http_code}' http://web",
    ] {
        let played = |there: Option<bool>| {
            let container = serde_json::json!({
                "image": "shop/tools", "command": ["sh", "-ec", waits(asks)],
            });
            played(container, "Never", &|_| there)
        };
        let good = played(Some(true));
        assert_eq!((good.end, good.hangs_on), (exits(0, 0), None), "{asks}");
        let bad = played(Some(false));
        let asked = bad.asks.map(|own| own.service);
        assert_eq!((bad.end, asked.as_deref()), (exits(30, 1), Some("web")), "{asks}");
        assert!(played(None).hangs_on.is_some(), "{asks}");
    }
}

#[test]
fn who_may_not_give_files_away_fails() {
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
        let course =
            course(Catalog::built_in(), (spec, ContainerIndex(0)), &meta(), &|_| Some(true));
        course.expect("a command that is read").end
    };
    let none = serde_json::json!({"capabilities": {"drop": ["ALL"]}});
    let some = serde_json::json!({"capabilities": {"drop": ["ALL"], "add": ["CHOWN"]}});
    let user = serde_json::json!({"runAsUser": 1000});
    let give = "chown -R 999:999 /data";
    for (context, script, code) in [
        (serde_json::json!({}), give, 0),
        (none.clone(), give, 1),
        (none.clone(), "chown root /data", 0),
        (none.clone(), "chmod -R 777 /data", 0),
        (none, "chown 999 /data || true", 0),
        (some, give, 0),
        (user.clone(), give, 1),
        (user.clone(), "chmod 777 /data", 1),
        (user, "touch /data/a; chmod 600 /data/a", 0),
        (serde_json::json!({"privileged": true, "capabilities": {"drop": ["ALL"]}}), give, 0),
    ] {
        assert_eq!(ends(context.clone(), script), exits(0, code), "{context} {script}");
    }
}
