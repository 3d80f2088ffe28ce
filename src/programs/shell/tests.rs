//! Tests of container commands and their behavior.

use super::*;
use crate::api::{Kind, Object};

mod images;
mod script_stdout;
mod value_dependent_exits;

const MINUTE: Span = Span::secs(60);

fn meta() -> ObjectMeta {
    ObjectMeta { name: "a".into(), namespace: "shop".into(), ..ObjectMeta::default() }
}

/// The course of a container in a pod whose restart policy is `policy`.
fn played(container: serde_json::Value, policy: &str, sight: ServiceLookup<'_>) -> Behavior {
    let json = serde_json::json!({"containers": [container], "restartPolicy": policy});
    let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
    course(Catalog::built_in(), (&spec, ContainerIndex(0)), &meta(), sight)
        .expect("a command that is read")
}

fn sh(script: &str, policy: &str) -> Behavior {
    let container = serde_json::json!({"image": "shop/tools", "command": ["sh", "-c", script]});
    played(container, policy, &|_| Some(true))
}

fn exits(seconds: u64, code: i32) -> End {
    End::Exits(Span::secs(seconds), code)
}

/// How a container ends: its command, its arguments and its variables are lists with spaces.
pub(super) fn ends(
    image: &str,
    [command, args, env]: [&str; 3],
    links: Option<Links<'_>>,
) -> Option<i32> {
    let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let env = env.split_whitespace().map(|own| {
        let (name, value) = own.split_once('=').expect("a variable");
        serde_json::json!({"name": name, "value": value})
    });
    let container = serde_json::json!({
        "image": image, "command": words(command), "args": words(args),
        "env": env.collect::<Vec<_>>(),
    });
    let spec: PodSpec = serde_json::from_value(serde_json::json!({"containers": [container]}))
        .expect("a pod's spec");
    let place = (&spec, ContainerIndex(0));
    let course =
        course_among(Catalog::built_in(), place, &ObjectMeta::default(), (&|_| None, links))?;
    if let End::Exits(_, code) = course.end { Some(code) } else { None }
}

#[test]
fn plain_commands_end_as_they_say() {
    let rows = [
        (vec!["true"], exits(0, 0)),
        (vec!["false"], exits(0, 1)),
        (vec!["/bin/sleep", "5"], exits(5, 0)),
        (vec!["sleep", "1m", "30"], exits(90, 0)),
        (vec!["sleep", "infinity"], End::Never),
        (vec!["sleep", "99999999999999999999d"], End::Never),
        (vec!["sleep", "soon"], exits(0, 1)),
        (vec!["tail", "-f", "/dev/null"], End::Never),
        (vec!["ping", "-c", "4", "10.0.0.1"], exits(3, 0)),
        (vec!["bash", "-ec", "false; sleep 9"], exits(0, 1)),
        (vec!["timeout", "3", "sleep", "9"], exits(3, 124)),
        (vec!["/app/server", "--port=80"], End::Unknown(Span::ZERO)),
        (vec!["tini", "--", "sleep", "2"], exits(2, 0)),
        (vec!["env", "A=b", "sh", "-c", "exit 4"], exits(0, 4)),
    ];
    for (command, end) in rows {
        let container = serde_json::json!({"image": "shop/web", "command": command});
        assert_eq!(played(container, "Never", &|_| Some(true)).end, end, "{command:?}");
    }
}

#[test]
fn scripts_are_played() {
    let rows = [
        ("exit 3", exits(0, 3)),
        ("sleep 10; exit 1", exits(10, 1)),
        ("echo hello && sleep 3600", exits(3600, 0)),
        ("echo 'a; exit 9' \"b || exit 8\" # exit 7", exits(0, 0)),
        ("false || exit 5", exits(0, 5)),
        ("true && false; echo $?", exits(0, 0)),
        ("true && false", exits(0, 1)),
        ("! true", exits(0, 1)),
        ("while true; do echo x; sleep 1; done", End::Never),
        ("while :\ndo\n  date >> /log\n  sleep 5\ndone;", End::Never),
        ("i=0; while true; do echo \"$i: $(date)\"; i=$((i+1)); sleep 1; done", End::Never),
        ("i=0; while [ $i -lt 3 ]; do sleep 2; i=$((i + 1)); done", exits(6, 0)),
        ("for i in 1 2 3; do sleep 1; done; exit 2", exits(3, 2)),
        ("for i in $(seq 1 4); do if [ $i = 3 ]; then exit 7; fi; sleep 1; done", exits(2, 7)),
        ("for i in {1..5}; do sleep 1; done", exits(5, 0)),
        ("until false; do sleep 1; done", End::Never),
        ("(exit 4); echo on", exits(0, 0)),
        ("(exit 4)", exits(0, 4)),
        ("f() { sleep 2; return 6; }\nf", exits(2, 6)),
        ("case $X in a) exit 1;; *) exit 2;; esac", exits(0, 2)),
        ("set -e\nsleep 1\nfalse\nsleep 5", exits(1, 1)),
        ("exec sleep 4", exits(4, 0)),
        ("sleep 3 & sleep 1", exits(1, 0)),
        ("sleep 3 & sleep 1; wait; exit 1", exits(3, 1)),
        ("cat <<END > /file\nexit 9\nEND\nsleep 2", exits(2, 0)),
        ("tail -f /log | grep x", End::Never),
        ("yes | head -n 1 2>&1 >/dev/null", exits(0, 0)),
        ("sleep 5; /app/server --x", End::Unknown(Span::secs(5))),
        ("cat /config && exec java -jar app.jar", End::Unknown(Span::ZERO)),
        ("./prepare && exec java -jar app.jar", End::Unknown(Span::secs(1))),
        ("echo \"unclosed", End::Unknown(Span::ZERO)),
    ];
    for (script, end) in rows {
        assert_eq!(sh(script, "Never").end, end, "{script}");
    }
}

#[test]
fn a_strict_script_ends_with_the_first_failure() {
    let rows = [
        ("set -e; set +e; false; sleep 2", exits(2, 0)),
        ("set -o errexit; false; sleep 2", exits(0, 1)),
        ("set -e; set +o errexit; false; sleep 2", exits(2, 0)),
        ("set -e; (exit 4); sleep 2", exits(0, 4)),
        ("set -e; f() { return 5; }; f; sleep 2", exits(0, 5)),
        ("set -e; sh -c 'exit 3'; sleep 2", exits(0, 3)),
        ("set -e; [[ a = b ]]; sleep 2", exits(0, 1)),
        ("set -e; false | cat; sleep 2", exits(2, 0)),
        ("set -e; cat | false; sleep 2", exits(0, 1)),
        ("set -eo pipefail; false | cat; sleep 2", exits(0, 1)),
        ("set -o pipefail; false | cat", exits(0, 1)),
        ("set -e; false || true; (false) || sleep 1; ! true; sleep 2", exits(3, 0)),
        (
            "set -e; if (exit 3); then sleep 9; fi; f() { false; sleep 1; }; f && sleep 2",
            exits(3, 0),
        ),
        ("(set -e; false; sleep 9); sleep 2", exits(2, 0)),
    ];
    for (script, end) in rows {
        assert_eq!(sh(script, "Never").end, end, "{script}");
    }
}

#[test]
fn the_forms_of_bash_are_read() {
    let rows = [
        ("function f { sleep 2; }; f", exits(2, 0)),
        ("function f() { exit 3; }\nf", exits(0, 3)),
        ("i=0; while [ $i -lt 3 ]; do sleep 1; ((i++)); done; exit 1", exits(3, 1)),
        ("i=0; while ((i < 3)); do sleep 1; ((i += 1)); done; exit 1", exits(3, 1)),
        ("i=0; until (( i >= 3 )); do sleep 1; let i=i+1; done; exit 1", exits(3, 1)),
        ("for ((i=0; i<4; i++)); do sleep 1; done; exit 1", exits(4, 1)),
        ("for ((;;)); do sleep 1; done", End::Never),
        ("while true; do while true; do break 2; done; sleep 1; done; exit 1", exits(0, 1)),
        ("for i in 1 2; do for j in 1 2; do continue 2; done; sleep 9; done; exit 1", exits(0, 1)),
        ("CMD='sleep 5'; $CMD", exits(5, 0)),
        ("sh -c 'exit 3' & wait $!", exits(0, 3)),
        ("sleep 2 & one=$!; false & wait $one; exit $?", exits(2, 0)),
        ("sleep 9 & sleep 1; kill $!; wait $!", exits(1, 143)),
        ("sleep 3 & while kill -0 $!; do sleep 1; done; exit 6", exits(3, 6)),
        ("a=1; a+=2; exit $a", exits(0, 12)),
        ("((echo x); exit 3)", exits(0, 3)),
    ];
    for (script, end) in rows {
        let course = sh(script, "Never");
        assert_eq!((course.end, course.is_sure), (end, true), "{script}");
    }
    // It ends some day, and nobody plays it so long.
    let long = sh("i=0; while [ $i -lt 9999 ]; do sleep 1; i=$((i+1)); done; exit 1", "Always");
    assert!(!long.is_sure);
}

#[test]
fn a_host_name_that_is_cut_ends_in_no_dash() {
    let meta = ObjectMeta { name: format!("{}-0", "a".repeat(62)).into(), ..meta() };
    let name = environment::host_name(&meta, &PodSpec::default());
    assert_eq!(name, Some("a".repeat(62)));
}

#[test]
fn guards_are_passed_and_retries_succeed() {
    let rows = [
        ("[[ $HOSTNAME =~ -([0-9]+)$ ]] || exit 1\nsleep 2", exits(2, 0)),
        ("if [ ! -f /config ]; then echo missing; exit 1; fi; sleep 2", exits(2, 0)),
        ("for i in 1 2 3; do if grep -q x /f; then exit 0; fi; sleep 1; done; exit 1", exits(0, 0)),
        ("until [ -f /ready ]; do sleep 2; done", exits(2, 0)),
    ];
    for (script, end) in rows {
        let course = sh(script, "Never");
        assert_eq!((course.end, course.is_sure), (end, true), "{script}");
    }
}

#[test]
fn an_end_that_a_test_decides_is_not_sure_where_the_container_is_to_stay() {
    for (script, sure) in [
        ("sleep 10; exit 1", true),
        ("while true; do sleep 1; done", true),
        ("/app/server", true),
        ("/app/server; echo over", false),
        ("if grep -q x /f; then sleep infinity; fi", false),
        ("while pgrep nginx; do sleep 60; done", false),
    ] {
        assert_eq!(sh(script, "Always").is_sure, sure, "{script}");
    }
}

#[test]
fn a_first_process_hears_sigterm_only_with_a_handler() {
    let rows = [
        ("sleep 3600", Term::Nothing),
        ("trap 'exit 0' TERM; sleep 9999 & wait", Term::Ends(Span::ZERO, 0)),
        ("trap 'exit 3' TERM; while true; do sleep 2; done", Term::Ends(Span::secs(2), 3)),
        ("trap '' TERM; while true; do sleep 2; done", Term::Nothing),
        ("trap 'exit 0' TERM; sleep infinity", Term::Nothing),
        ("exec /app/server", Term::Unknown),
    ];
    for (script, term) in rows {
        assert_eq!(sh(script, "Always").term, term, "{script}");
    }
}

#[test]
fn the_containers_variables_are_known() {
    let container = serde_json::json!({
        "image": "busybox", "command": ["sh", "-c", "sleep $(WAIT); exit ${CODE:-9}"],
        "env": [{"name": "WAIT", "value": "7"}, {"name": "CODE", "value": "3"}],
    });
    assert_eq!(played(container, "Never", &|_| Some(true)).end, exits(7, 3));
}

#[test]
fn the_environment_is_put_in_as_the_kubelet_does() {
    let from = serde_json::json!({"configMapKeyRef": {"name": "c", "key": "k"}});
    let env = serde_json::json!([
        {"name": "B", "value": "$(A)"}, {"name": "A", "value": "3"}, {"name": "C", "value": "$(A)"},
        {"name": "D", "value": "$$(A)"}, {"name": "E", "valueFrom": from}, {"name": "F", "value": ""},
    ]);
    let rows = [
        ("exit $C", exits(0, 3), true),
        ("[ \"$B\" = '$(A)' ] && exit 2", exits(0, 1), true),
        ("[ $C = 3 ] && exit 2", exits(0, 2), true),
        ("exit $(A)$(C)", exits(0, 33), true),
        ("sleep ${X:-$A}", exits(3, 0), true),
        ("sleep ${X:-\"7\"}", exits(7, 0), true),
        ("sleep ${F:-5}; sleep ${X:=2}; sleep $X", exits(9, 0), true),
        ("sleep ${X:-${Y:-${A:-9}}}", exits(3, 0), true),
        ("exit ${E:-1}", exits(0, 0), false),
    ];
    for (script, end, sure) in rows {
        let container = serde_json::json!({
            "image": "busybox", "command": ["sh", "-c", script], "env": env,
        });
        let course = played(container, "Never", &|_| Some(true));
        assert_eq!((course.end, course.is_sure), (end, sure), "{script}");
    }
    let container = serde_json::json!({
        "image": "busybox", "envFrom": [{"configMapRef": {"name": "c"}}],
        "command": ["sh", "-c", "[ ${MODE:-dev} = prod ] || exit 1; sleep 2"],
    });
    assert_eq!(played(container, "Never", &|_| Some(true)).end, exits(2, 0));
}

#[test]
fn a_command_says_whom_it_asks() {
    let rows = [
        ("curl -u a:b http://es:9200", Some("es:9200")),
        ("curl -sSH 'accept: x/y' -o /x https://es/health", Some("es:443")),
        ("curl -fsS es", Some("es:80")),
        ("wget -T 2 -qO- http://es.prod/x", Some("es.prod:80")),
        ("nc -w 2 -z db 5432", Some("db:5432")),
        ("nslookup -type=a db.prod.svc.cluster.local", Some("db.prod")),
        ("nslookup db-0.db.prod.svc", Some("db.prod")),
        ("getent hosts db", Some("db")),
        ("dig +short @10.0.0.10 db", Some("db")),
        ("pg_isready --host=db -U postgres", Some("db:5432")),
        ("mysqladmin ping -hdb -P 3307", Some("db:3307")),
        ("wget -O /x https://ifconfig.me/ip", None),
        ("curl https://api.github.com/x", None),
        ("curl http://10.0.0.1/", None),
    ];
    for (script, asked) in rows {
        let course = sh_without_services(script);
        let found = course.asks.map(|need| {
            let namespace = need.namespace.map(|own| format!(".{own}")).unwrap_or_default();
            let port = need.port.map(|own| format!(":{own}")).unwrap_or_default();
            format!("{}{namespace}{port}", need.service)
        });
        assert_eq!(found.as_deref(), asked, "{script}");
    }
    assert_eq!(sh("nc -lk -p 8080 -e cat", "Always").end, End::Never);
}

fn sh_without_services(script: &str) -> Behavior {
    let container = serde_json::json!({"image": "shop/tools", "command": ["sh", "-c", script]});
    played(container, "Never", &|_| Some(false))
}

#[test]
fn whoever_waits_for_a_service_goes_on_when_it_is_there() {
    let scripts = [
        "until nslookup db; do echo waiting; sleep 2; done",
        "until nc -z db 5432; do sleep 1; done; sleep 3",
        "while ! wget -q http://db:5432/; do sleep 1; done",
        "until nslookup db.$(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace).svc.cluster.local; do sleep 2; done",
    ];
    for script in scripts {
        let container = serde_json::json!({"image": "busybox", "command": ["sh", "-c", script]});
        let course = played(container.clone(), "Never", &|need| Some(need.service != "db"));
        assert_eq!((course.end, course.in_vain), (End::Never, Some(Span::ZERO)), "{script}");
        let course = played(container, "Never", &|need| Some(need.service == "db"));
        assert!(matches!(course.end, End::Exits(span, 0) if span < MINUTE), "{script}");
        assert_eq!(course.in_vain, None, "{script}");
    }
}

#[test]
fn a_command_beside_the_program_sees_its_files() {
    let course = sh("touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600", "Always");
    let command = ["cat", "/tmp/healthy"].map(Str::from);
    let json = serde_json::json!({"containers": [{"image": "busybox"}]});
    let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
    assert!(course.is_sure);
    let at = |seconds| {
        beside(
            Catalog::built_in(),
            (&spec, ContainerIndex(0)),
            &command,
            course.files.after(Span::secs(seconds)),
            &|_| None,
        )
        .1
    };
    assert_eq!((at(5), at(31)), (Some(0), Some(1)));
    assert_eq!(
        beside(
            Catalog::built_in(),
            (&spec, ContainerIndex(0)),
            &["sleep", "5"].map(Str::from),
            Files::default(),
            &|_| None
        )
        .0,
        Some(Span::secs(5))
    );
}

#[test]
fn no_script_is_too_much() {
    let deep = format!("{}true{}", "(".repeat(5000), ")".repeat(5000));
    let scripts = [
        ":(){ :|:& };:".to_owned(),
        "f() { if [ -f /x ]; then f; else f; fi; }; f".to_owned(),
        "f() { f & f & f; }; f".to_owned(),
        "for a in $(seq 999); do for b in $(seq 999); do [ -f $a ] && echo $b; done; done"
            .to_owned(),
        deep,
        "a=xx; for i in $(seq 60); do a=$a$a; done; sleep infinity".to_owned(),
        format!("echo $(({}1)) $(({}1{}))", "-".repeat(9000), "(".repeat(99), ")".repeat(99)),
        format!("true{}", " && true || false".repeat(50_000)),
        format!("f() {{ {}f{}; }}; f", "{ ".repeat(25), ";}".repeat(25)),
        format!("f() {{ {} f {} }}; f", "if [ -f x ]; then".repeat(25), "; fi".repeat(25)),
        "f() { if [ -f /x ] && f || f; then (f | f); fi; eval f; sh -c f; }; f".to_owned(),
        format!("echo {}a{}", "${A:-".repeat(5000), "}".repeat(5000)),
        format!("case $X in {} esac", "a) true;;".repeat(5000)),
        "if true; then ".repeat(5000),
        "$(".repeat(5000),
        "sh -c ".repeat(500),
        format!("sh -c {}", "env ".repeat(5000)),
    ];
    for script in &scripts {
        sh(script, "Always");
    }
    let mut env = vec![serde_json::json!({"name": "A0", "value": "xxxxxxxx"})];
    env.extend((1..60).map(|place| {
        let value = format!("$(A{0})$(A{0})", place - 1);
        serde_json::json!({"name": format!("A{place}"), "value": value})
    }));
    let container = serde_json::json!({
        "image": "busybox", "command": ["sh", "-c", "echo $(A59); sleep 1"], "env": env,
    });
    assert_eq!(played(container, "Never", &|_| Some(true)).end, exits(1, 0));
    // Whatever is cut off in the middle is read or left alone.
    let whole = "f() { a=${B:-c}; }\nif [ \"$a\" = 'b' ]; then f | g >>h 2>&1; else for i in `seq 3`; do echo $((i*2)); done; fi <<E\nx\nE\ncase $x in a|b) exit 1;; esac; trap 'exit 0' TERM; { sleep 1 & wait; }";
    for end in 0..=whole.len() {
        sh(&whole[..end], "Never");
        sh(&whole[end..], "Never");
    }
}

#[test]
fn what_is_echoed_into_the_termination_log_are_the_last_words() {
    let words = |script: &str| sh(script, "Never").last_words;
    let said = words("WHO=db; echo start; echo no $WHO > /dev/termination-log; exit 1");
    assert_eq!(said.as_deref(), Some("no db\n"));
    assert_eq!(words("echo no db > /tmp/log; exit 1"), None);
}
