//! Tests of script output and its effects.

use serde_json::json;

use super::*;

/// The exit code of a script, unless it depends on an unknown value.
fn exit_code_of(script: &str, services_up: bool) -> Option<i32> {
    let container = json!({"image": "shop/tools", "command": ["sh", "-c", script]});
    let behavior = predict_container_behavior(container, "Never", &|_| Some(services_up));
    let ProcessEnd::Exits(_, code) = behavior.end else { return None };
    behavior.hangs_on.is_none().then_some(code)
}

#[test]
fn command_substitution_captures_function_output() {
    let rows = [
        ("f() { echo $2; }; exit $(f 3 4)", Some(4)),
        ("f() { echo ${1:-5}; }; g() { f; }; exit $(g 3)", Some(5)),
        ("f() { echo 1 >&2; echo 2 >/tmp/a; echo 3 2>/dev/null; }; exit $(f)", Some(3)),
        ("f() { echo 6 7; echo 8; }; exit $(f | head -n 1 | awk '{ print $1 }')", Some(6)),
        ("N=db-1-2; exit ${N##*-}", Some(2)),
        ("N=3-1-2; exit ${N%%-*}", Some(3)),
        ("N=a-b-c; [ ${N#*-} = b-c ] && [ ${N%-*} = a-b ] && exit 9", Some(9)),
        ("f() { echo 7 >&2; }; exit $(f 2>&1)", Some(7)),
        ("[ -z \"$(eval \"$X\")\" ] || exit 1", Some(0)),
        ("[ -n \"$(command -v chown)\" ] || exit 1", Some(0)),
        ("f() { date; }; exit $(f)", None),
        ("f() { echo 1 | tr 1 2; }; exit $(f)", Some(2)),
        ("f() { shift; echo $1; }; exit $(f 0 1)", Some(1)),
        ("f() { { echo 0; } >/tmp/a; }; exit $(f)", Some(0)),
        ("f() { if [ $X = a ]; then echo 0; else echo 1; fi; }; exit $(f)", None),
        ("f() { if [ $X = a ]; then return; fi; echo 1; }; [ -z \"$(f)\" ] || exit 1", None),
        ("set -e; f() { echo 0; false; }; X=$(f); exit $X", Some(1)),
    ];
    for (script, expected) in rows {
        assert_eq!(exit_code_of(script, true), expected, "{script}");
    }
    assert_eq!(run_script("f() { sleep 3; echo 4; }; exit $(f)", "Never").end, exits_after(3, 4));
    run_script("f() { echo $(f) $(f); }; f", "Never");
}

#[test]
fn script_reads_the_result_of_a_lookup() {
    let found = "IP=$(getent hosts db | awk '{ print $1 }')";
    let needs = format!("{found}; if [ -z \"$IP\" ]; then exit 1; fi");
    assert_eq!((exit_code_of(&needs, true), exit_code_of(&needs, false)), (Some(0), Some(1)));
    assert_eq!(exit_code_of(&format!("{found}; [ $IP != 10.0.0.1 ] || exit 1"), true), Some(0));
    assert_eq!(exit_code_of(&format!("{found}; case $IP in 10.*) exit 1;; esac"), true), Some(1));
    assert_eq!(exit_code_of("[ \"$(redis-cli -h db ping)\" = PONG ] || exit 1", true), Some(0));
    assert_eq!(exit_code_of("[ -n \"$(redis-cli -h db get key)\" ] || exit 1", true), None);
}

#[test]
fn fallback_to_logs_on_error_uses_the_log_tail() {
    let message_of = |image: &str, command: &[&str], policy: &str| {
        let container = json!({"name": "c", "image": image, "command": command, "terminationMessagePolicy": policy});
        let pod = json!({"metadata": {"name": "a"}, "spec": {"containers": [container], "restartPolicy": "Never"}});
        let pod = Object::from_json(Kind::Pod, pod).expect("a pod");
        let target = (pod.pod_spec().expect("a spec"), ContainerIndex(0));
        predict_behavior(Catalog::built_in(), target, &make_metadata(), &|_| Some(true))
            .and_then(|behavior| behavior.last_words)
            .unwrap_or_default()
    };
    let message =
        |script: &str| message_of("busybox", &["sh", "-c", script], "FallbackToLogsOnError");
    assert_eq!(message("echo one; date; echo two >&2; echo no >/tmp/a; exit 1"), "one\ntwo\n");
    assert_eq!(message("echo log; echo file >/dev/termination-log; exit 1"), "file\n");
    assert_eq!(message("echo all is well"), "");
    assert_eq!(message("date; exit 1"), "");
    assert!(message("for i in $(seq 1 100); do echo $i; done; exit 1").starts_with("21\n22\n"));
    assert_eq!(message_of("busybox", &["sh", "-c", "echo one; exit 1"], "File"), "");
    assert!(message_of("postgres:16", &[], "FallbackToLogsOnError").contains("superuser password"));
    assert_eq!(message_of("postgres:16", &[], "File"), "");
}
