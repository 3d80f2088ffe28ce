//! Tests of script output and its effects.

use serde_json::json;

use super::*;

/// The code that a script ends with, if no unknown value decides it; `is_there`: Services are.
fn code(script: &str, is_there: bool) -> Option<i32> {
    let container = json!({"image": "shop/tools", "command": ["sh", "-c", script]});
    let course = played(container, "Never", &|_| Some(is_there));
    let End::Exits(_, code) = course.end else { return None };
    course.hangs_on.is_none().then_some(code)
}

#[test]
fn what_a_function_prints_is_a_value() {
    let rows = [
        ("f() { echo $2; }; exit $(f 3 4)", Some(4)),
        ("f() { echo ${1:-5}; }; g() { f; }; exit $(g 3)", Some(5)),
        ("f() { echo 1 >&2; echo 2 >/tmp/a; echo 3 2>/dev/null; }; exit $(f)", Some(3)),
        ("f() { echo 6 7; echo 8; }; exit $(f | head -n 1 | awk '{ print $1 }')", Some(6)),
        ("N=db-1-2; exit ${N##*-}", Some(2)),
        ("N=3-1-2; exit ${N%%-*}", Some(3)),
        ("N=a-b-c; [ ${N#*-} = b-c ] && [ ${N%-*} = a-b ] && exit 9", Some(9)),
        ("f() { echo 7 >&2; }; exit $(f 2>&1)", Some(7)),
        ("[ -z \"$(eval \"$X\")\" ] || exit 1", None),
        ("[ -n \"$(command -v chown)\" ] || exit 1", None),
        ("f() { date; }; exit $(f)", None),
        ("f() { echo 1 | tr 1 2; }; exit $(f)", None),
        ("f() { shift; echo $1; }; exit $(f 0 1)", None),
        ("f() { { echo 0; } >/tmp/a; }; exit $(f)", None),
        ("f() { if [ $X = a ]; then echo 0; else echo 1; fi; }; exit $(f)", None),
        ("f() { if [ $X = a ]; then return; fi; echo 1; }; [ -z \"$(f)\" ] || exit 1", None),
        ("set -e; f() { echo 0; false; }; X=$(f); exit $X", None),
    ];
    for (script, expected) in rows {
        assert_eq!(code(script, true), expected, "{script}");
    }
    assert_eq!(sh("f() { sleep 3; echo 4; }; exit $(f)", "Never").end, exits(3, 4));
    sh("f() { echo $(f) $(f); }; f", "Never");
}

#[test]
fn a_service_that_is_there_has_an_address_that_nobody_knows() {
    let found = "IP=$(getent hosts db | awk '{ print $1 }')";
    let needs = format!("{found}; if [ -z \"$IP\" ]; then exit 1; fi");
    assert_eq!((code(&needs, true), code(&needs, false)), (Some(0), Some(1)));
    assert_eq!(code(&format!("{found}; [ $IP != 10.0.0.1 ] || exit 1"), true), None);
    assert_eq!(code(&format!("{found}; case $IP in 10.*) exit 1;; esac"), true), None);
    assert_eq!(code("[ \"$(redis-cli -h db ping)\" = PONG ] || exit 1", true), Some(0));
    assert_eq!(code("[ -n \"$(redis-cli -h db get key)\" ] || exit 1", true), None);
}

#[test]
fn the_log_speaks_for_a_container_that_fails_if_its_policy_says_so() {
    let words = |image: &str, command: &[&str], policy: &str| {
        let container = json!({"name": "c", "image": image, "command": command, "terminationMessagePolicy": policy});
        let pod = json!({"metadata": {"name": "a"}, "spec": {"containers": [container], "restartPolicy": "Never"}});
        let pod = Object::from_json(Kind::Pod, pod).expect("a pod");
        let place = (pod.pod_spec().expect("a spec"), ContainerIndex(0));
        course(Catalog::built_in(), place, &meta(), &|_| Some(true))
            .and_then(|own| own.last_words)
            .unwrap_or_default()
    };
    let said = |script: &str| words("busybox", &["sh", "-c", script], "FallbackToLogsOnError");
    assert_eq!(said("echo one; date; echo two >&2; echo no >/tmp/a; exit 1"), "one\n…two\n");
    assert_eq!(said("echo log; echo file >/dev/termination-log; exit 1"), "file\n");
    assert_eq!(said("echo all is well"), "");
    assert_eq!(said("date; exit 1"), "");
    assert!(said("for i in $(seq 1 100); do echo $i; done; exit 1").starts_with("21\n22\n"));
    assert_eq!(words("busybox", &["sh", "-c", "echo one; exit 1"], "File"), "");
    assert!(words("postgres:16", &[], "FallbackToLogsOnError").contains("superuser password"));
    assert_eq!(words("postgres:16", &[], "File"), "");
}

#[test]
fn a_small_python_program_ends_by_its_environment() {
    let code = |program: &str, index: &str| {
        let env = json!([{"name": "N", "value": index}]);
        let container =
            json!({"image": "python", "command": ["python3", "-c", program], "env": env});
        let course = played(container, "Never", &|_| None);
        let End::Exits(_, code) = course.end else { return None };
        course.hangs_on.is_none().then_some(code)
    };
    let even = "import os, sys\nprint('a')\nif int(os.environ.get('N')) % 2 == 0:\n  sys.exit(1)";
    assert_eq!(["4", "5", "x"].map(|own| code(even, own)), [Some(1), Some(0), None]);
    let one = "import os\nif os.environ['N'] == '2':\n  exit(0)\nelse:\n  exit(3)";
    assert_eq!(["2", "1"].map(|own| code(one, own)), [Some(0), Some(3)]);
    assert_eq!(code(&even.replace("import os, sys", "import sys"), "5"), None);
    assert_eq!(code(&even.replace("print('a')", "work()"), "5"), None);
}
