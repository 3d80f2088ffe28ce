//! Tests of container commands and their behavior.

use super::*;
use crate::api::{Kind, Object};

mod images;
mod script_stdout;
mod server_settings;
mod value_dependent_exits;

const MINUTE: Span = Span::secs(60);

fn make_metadata() -> ObjectMeta {
    ObjectMeta { name: "a".into(), namespace: "shop".into(), ..ObjectMeta::default() }
}

/// The behavior of a container under the given restart policy.
fn predict_container_behavior(
    container: serde_json::Value,
    policy: &str,
    lookup: ServiceLookup<'_>,
) -> CommandBehavior {
    let json = serde_json::json!({"containers": [container], "restartPolicy": policy});
    let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
    predict_behavior(Catalog::built_in(), (&spec, ContainerIndex(0)), &make_metadata(), lookup)
        .expect("a valid command")
}

fn run_script(script: &str, policy: &str) -> CommandBehavior {
    let container = serde_json::json!({"image": "shop/tools", "command": ["sh", "-c", script]});
    predict_container_behavior(container, policy, &|_| Some(true))
}

fn exits_after(seconds: u64, code: i32) -> ProcessEnd {
    ProcessEnd::Exits(Span::secs(seconds), code)
}

/// The exit code of a container. `command`, `args` and `env` are space-separated lists.
pub(super) fn exit_code(
    image: &str,
    [command, args, env]: [&str; 3],
    links: Option<ServiceLinks<'_>>,
) -> Option<i32> {
    let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let env = env.split_whitespace().map(|var| {
        let (name, value) = var.split_once('=').expect("a variable");
        serde_json::json!({"name": name, "value": value})
    });
    let container = serde_json::json!({
        "image": image, "command": words(command), "args": words(args),
        "env": env.collect::<Vec<_>>(),
    });
    let spec: PodSpec = serde_json::from_value(serde_json::json!({"containers": [container]}))
        .expect("a pod's spec");
    let target = (&spec, ContainerIndex(0));
    let behavior = predict_behavior_with_links(
        Catalog::built_in(),
        target,
        &ObjectMeta::default(),
        (&|_| None, links),
    )?;
    if let ProcessEnd::Exits(_, code) = behavior.end { Some(code) } else { None }
}

#[test]
fn simple_commands_have_expected_duration_and_exit_code() {
    let rows = [
        (vec!["true"], exits_after(0, 0)),
        (vec!["false"], exits_after(0, 1)),
        (vec!["/bin/sleep", "5"], exits_after(5, 0)),
        (vec!["sleep", "1m", "30"], exits_after(90, 0)),
        (vec!["sleep", "infinity"], ProcessEnd::Never),
        (vec!["sleep", "99999999999999999999d"], ProcessEnd::Never),
        (vec!["sleep", "soon"], exits_after(0, 1)),
        (vec!["tail", "-f", "/dev/null"], ProcessEnd::Never),
        (vec!["ping", "-c", "4", "10.0.0.1"], exits_after(3, 0)),
        (vec!["bash", "-ec", "false; sleep 9"], exits_after(0, 1)),
        // With BusyBox's `timeout`, the exit code is 143 (SIGTERM) rather than 124.
        (vec!["timeout", "3", "sleep", "9"], exits_after(3, 143)),
        (vec!["/app/server", "--port=80"], ProcessEnd::Unknown(Span::ZERO)),
        (vec!["tini", "--", "sleep", "2"], exits_after(2, 0)),
        (vec!["env", "A=b", "sh", "-c", "exit 4"], exits_after(0, 4)),
    ];
    for (command, end) in rows {
        let container = serde_json::json!({"image": "shop/web", "command": command});
        assert_eq!(
            predict_container_behavior(container, "Never", &|_| Some(true)).end,
            end,
            "{command:?}"
        );
    }
}

#[test]
fn scripts_have_expected_duration_and_exit_code() {
    let rows = [
        ("exit 3", exits_after(0, 3)),
        ("sleep 10; exit 1", exits_after(10, 1)),
        ("echo hello && sleep 3600", exits_after(3600, 0)),
        ("echo 'a; exit 9' \"b || exit 8\" # exit 7", exits_after(0, 0)),
        ("false || exit 5", exits_after(0, 5)),
        ("true && false; echo $?", exits_after(0, 0)),
        ("true && false", exits_after(0, 1)),
        ("! true", exits_after(0, 1)),
        ("while true; do echo x; sleep 1; done", ProcessEnd::Never),
        ("while :\ndo\n  date >> /log\n  sleep 5\ndone;", ProcessEnd::Never),
        ("i=0; while true; do echo \"$i: $(date)\"; i=$((i+1)); sleep 1; done", ProcessEnd::Never),
        ("i=0; while [ $i -lt 3 ]; do sleep 2; i=$((i + 1)); done", exits_after(6, 0)),
        ("for i in 1 2 3; do sleep 1; done; exit 2", exits_after(3, 2)),
        (
            "for i in $(seq 1 4); do if [ $i = 3 ]; then exit 7; fi; sleep 1; done",
            exits_after(2, 7),
        ),
        ("bash -c 'for i in {1..5}; do sleep 1; done'", exits_after(5, 0)),
        ("until false; do sleep 1; done", ProcessEnd::Never),
        ("(exit 4); echo on", exits_after(0, 0)),
        ("(exit 4)", exits_after(0, 4)),
        ("f() { sleep 2; return 6; }\nf", exits_after(2, 6)),
        ("case $X in a) exit 1;; *) exit 2;; esac", exits_after(0, 2)),
        ("set -e\nsleep 1\nfalse\nsleep 5", exits_after(1, 1)),
        ("exec sleep 4", exits_after(4, 0)),
        ("sleep 3 & sleep 1", exits_after(1, 0)),
        ("sleep 3 & sleep 1; wait; exit 1", exits_after(3, 1)),
        ("cat <<END > /file\nexit 9\nEND\nsleep 2", exits_after(2, 0)),
        ("tail -f /log | grep x", ProcessEnd::Never),
        ("yes | head -n 1 2>&1 >/dev/null", exits_after(0, 0)),
        ("sleep 5; /app/server --x", ProcessEnd::Unknown(Span::secs(5))),
        ("cat /config && exec java -jar app.jar", ProcessEnd::Unknown(Span::ZERO)),
        ("./prepare && exec java -jar app.jar", ProcessEnd::Unknown(Span::secs(1))),
        ("echo \"unclosed", exits_after(0, 2)),
    ];
    for (script, end) in rows {
        assert_eq!(run_script(script, "Never").end, end, "{script}");
    }
}

#[test]
fn errexit_stops_at_the_first_failure() {
    let rows = [
        ("set -e; set +e; false; sleep 2", exits_after(2, 0)),
        ("set -o errexit; false; sleep 2", exits_after(0, 1)),
        ("set -e; set +o errexit; false; sleep 2", exits_after(2, 0)),
        ("set -e; (exit 4); sleep 2", exits_after(0, 4)),
        ("set -e; f() { return 5; }; f; sleep 2", exits_after(0, 5)),
        ("set -e; sh -c 'exit 3'; sleep 2", exits_after(0, 3)),
        ("set -e; [[ a = b ]]; sleep 2", exits_after(0, 1)),
        ("set -e; false | cat; sleep 2", exits_after(2, 0)),
        ("set -e; cat | false; sleep 2", exits_after(0, 1)),
        ("set -eo pipefail; false | cat; sleep 2", exits_after(0, 1)),
        ("set -o pipefail; false | cat", exits_after(0, 1)),
        ("set -e; false || true; (false) || sleep 1; ! true; sleep 2", exits_after(3, 0)),
        (
            "set -e; if (exit 3); then sleep 9; fi; f() { false; sleep 1; }; f && sleep 2",
            exits_after(3, 0),
        ),
        ("(set -e; false; sleep 9); sleep 2", exits_after(2, 0)),
    ];
    for (script, end) in rows {
        assert_eq!(run_script(script, "Never").end, end, "{script}");
    }
}

#[test]
fn bash_extensions_are_supported() {
    let rows = [
        ("function f { sleep 2; }; f", exits_after(2, 0)),
        ("function f() { exit 3; }\nf", exits_after(0, 3)),
        ("i=0; while [ $i -lt 3 ]; do sleep 1; ((i++)); done; exit 1", exits_after(3, 1)),
        ("i=0; while ((i < 3)); do sleep 1; ((i += 1)); done; exit 1", exits_after(3, 1)),
        ("i=0; until (( i >= 3 )); do sleep 1; let i=i+1; done; exit 1", exits_after(3, 1)),
        ("for ((i=0; i<4; i++)); do sleep 1; done; exit 1", exits_after(4, 1)),
        ("for ((;;)); do sleep 1; done", ProcessEnd::Never),
        ("while true; do while true; do break 2; done; sleep 1; done; exit 1", exits_after(0, 1)),
        (
            "for i in 1 2; do for j in 1 2; do continue 2; done; sleep 9; done; exit 1",
            exits_after(0, 1),
        ),
        ("CMD='sleep 5'; $CMD", exits_after(5, 0)),
        ("sh -c 'exit 3' & wait $!", exits_after(0, 3)),
        ("sleep 2 & one=$!; false & wait $one; exit $?", exits_after(2, 0)),
        ("sleep 9 & sleep 1; kill $!; wait $!", exits_after(1, 143)),
        ("sleep 3 & while kill -0 $!; do sleep 1; done; exit 6", exits_after(3, 6)),
        ("a=1; a+=2; exit $a", exits_after(0, 12)),
        ("((echo x); exit 3)", exits_after(0, 3)),
    ];
    for (script, end) in rows {
        let behavior = run_script(script, "Never");
        assert_eq!((behavior.end, behavior.is_sure), (end, true), "{script}");
    }
    // The loop is finite but exceeds the step limit.
    let long =
        run_script("i=0; while [ $i -lt 9999 ]; do sleep 1; i=$((i+1)); done; exit 1", "Always");
    assert!(!long.is_sure);
}

#[test]
fn truncated_hostname_has_no_trailing_dash() {
    let meta = ObjectMeta { name: format!("{}-0", "a".repeat(62)).into(), ..make_metadata() };
    let name = environment::host_name(&meta, &PodSpec::default());
    assert_eq!(name, Some("a".repeat(62)));
}

#[test]
fn script_checks_with_unknown_results_are_assumed_to_succeed() {
    let rows = [
        ("if [ ! -f /config ]; then echo missing; exit 1; fi; sleep 2", exits_after(2, 0)),
        (
            "for i in 1 2 3; do if grep -q x /f; then exit 0; fi; sleep 1; done; exit 1",
            exits_after(0, 0),
        ),
        ("until [ -f /ready ]; do sleep 2; done", exits_after(0, 0)),
    ];
    for (script, end) in rows {
        let behavior = run_script(script, "Never");
        assert_eq!((behavior.end, behavior.is_sure), (end, false), "{script}");
    }
}

#[test]
fn exit_prediction_is_uncertain_when_a_condition_is_unknown() {
    for (script, sure) in [
        ("sleep 10; exit 1", true),
        ("while true; do sleep 1; done", true),
        ("/app/server", true),
        ("/app/server; echo over", true),
        ("if grep -q x /f; then sleep infinity; fi", false),
        ("while pgrep nginx; do sleep 60; done", false),
    ] {
        assert_eq!(run_script(script, "Always").is_sure, sure, "{script}");
    }
}

#[test]
fn pid_1_ignores_sigterm_without_a_handler() {
    let rows = [
        ("sleep 3600", SigtermResponse::Nothing),
        ("trap 'exit 0' TERM; sleep 9999 & wait", SigtermResponse::Ends(Span::ZERO, 0)),
        (
            "trap 'exit 3' TERM; while true; do sleep 2; done",
            SigtermResponse::Ends(Span::secs(2), 3),
        ),
        ("trap '' TERM; while true; do sleep 2; done", SigtermResponse::Nothing),
        ("trap 'exit 0' TERM; sleep infinity", SigtermResponse::Nothing),
        ("exec /app/server", SigtermResponse::Unknown),
    ];
    for (script, term) in rows {
        assert_eq!(run_script(script, "Always").term, term, "{script}");
    }
}

#[test]
fn script_reads_container_environment() {
    let container = serde_json::json!({
        "image": "busybox", "command": ["sh", "-c", "sleep $(WAIT); exit ${CODE:-9}"],
        "env": [{"name": "WAIT", "value": "7"}, {"name": "CODE", "value": "3"}],
    });
    assert_eq!(
        predict_container_behavior(container, "Never", &|_| Some(true)).end,
        exits_after(7, 3)
    );
}

#[test]
fn variable_expansion_matches_the_kubelet() {
    let from = serde_json::json!({"configMapKeyRef": {"name": "c", "key": "k"}});
    let env = serde_json::json!([
        {"name": "B", "value": "$(A)"}, {"name": "A", "value": "3"}, {"name": "C", "value": "$(A)"},
        {"name": "D", "value": "$$(A)"}, {"name": "E", "valueFrom": from}, {"name": "F", "value": ""},
    ]);
    let rows = [
        ("exit $C", exits_after(0, 3), true),
        ("[ \"$B\" = '$(A)' ] && exit 2", exits_after(0, 1), true),
        ("[ $C = 3 ] && exit 2", exits_after(0, 2), true),
        ("exit $(A)$(C)", exits_after(0, 33), true),
        ("sleep ${X:-$A}", exits_after(3, 0), true),
        ("sleep ${X:-\"7\"}", exits_after(7, 0), true),
        ("sleep ${F:-5}; sleep ${X:=2}; sleep $X", exits_after(9, 0), true),
        ("sleep ${X:-${Y:-${A:-9}}}", exits_after(3, 0), true),
        ("exit ${E:-1}", ProcessEnd::Unknown(Span::ZERO), false),
    ];
    for (script, end, sure) in rows {
        let container = serde_json::json!({
            "image": "busybox", "command": ["sh", "-c", script], "env": env,
        });
        let behavior = predict_container_behavior(container, "Never", &|_| Some(true));
        assert_eq!((behavior.end, behavior.is_sure), (end, sure), "{script}");
    }
    let container = serde_json::json!({
        "image": "busybox", "envFrom": [{"configMapRef": {"name": "c"}}],
        "command": ["sh", "-c", "[ ${MODE:-dev} = prod ] || exit 1; sleep 2"],
    });
    let behavior = predict_container_behavior(container, "Never", &|_| Some(true));
    assert!(!behavior.is_sure && behavior.hangs_on.is_some(), "{behavior:?}");
}

#[test]
fn contacted_service_is_extracted_from_arguments() {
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
    for (script, expected) in rows {
        let behavior = run_script_without_services(script);
        let found = behavior.asks.map(|need| {
            let namespace = need.namespace.map(|name| format!(".{name}")).unwrap_or_default();
            let port = need.port.map(|port| format!(":{port}")).unwrap_or_default();
            format!("{}{namespace}{port}", need.service)
        });
        assert_eq!(found.as_deref(), expected, "{script}");
    }
    assert_eq!(run_script("nc -lk -p 8080 -e cat", "Always").end, ProcessEnd::Never);
}

fn run_script_without_services(script: &str) -> CommandBehavior {
    let container = serde_json::json!({"image": "shop/tools", "command": ["sh", "-c", script]});
    predict_container_behavior(container, "Never", &|_| Some(false))
}

#[test]
fn wait_loop_exits_when_the_service_is_available() {
    let scripts = [
        "until nslookup db.shop.svc.cluster.local; do echo waiting; sleep 2; done",
        "until nc -z db 5432; do sleep 1; done; sleep 3",
        "while ! wget -q http://db:5432/; do sleep 1; done",
        "until nslookup db.$(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace).svc.cluster.local; do sleep 2; done",
    ];
    for script in scripts {
        let container = serde_json::json!({"image": "busybox", "command": ["sh", "-c", script]});
        let behavior = predict_container_behavior(container.clone(), "Never", &|need| {
            Some(need.service != "db")
        });
        assert_eq!(
            (behavior.end, behavior.in_vain),
            (ProcessEnd::Never, Some(Span::ZERO)),
            "{script}"
        );
        let behavior =
            predict_container_behavior(container, "Never", &|need| Some(need.service == "db"));
        assert!(matches!(behavior.end, ProcessEnd::Exits(span, 0) if span < MINUTE), "{script}");
        assert_eq!(behavior.in_vain, None, "{script}");
    }
}

#[test]
fn exec_command_sees_files_of_the_main_process() {
    let behavior =
        run_script("touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600", "Always");
    let command = ["cat", "/tmp/healthy"].map(Str::from);
    let json = serde_json::json!({"containers": [{"image": "busybox"}]});
    let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
    assert!(behavior.is_sure);
    let at = |seconds| {
        predict_exec(
            Catalog::built_in(),
            (&spec, ContainerIndex(0)),
            &command,
            behavior.files.after(Span::secs(seconds)),
            &|_| None,
        )
        .1
    };
    assert_eq!((at(5), at(31)), (Some(0), Some(1)));
    assert_eq!(
        predict_exec(
            Catalog::built_in(),
            (&spec, ContainerIndex(0)),
            &["sleep", "5"].map(Str::from),
            FileChanges::default(),
            &|_| None
        )
        .0,
        Some(Span::secs(5))
    );
}

#[test]
fn pathological_scripts_do_not_hang_or_panic() {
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
        run_script(script, "Always");
    }
    let mut env = vec![serde_json::json!({"name": "A0", "value": "xxxxxxxx"})];
    env.extend((1..60).map(|index| {
        let value = format!("$(A{0})$(A{0})", index - 1);
        serde_json::json!({"name": format!("A{index}"), "value": value})
    }));
    let container = serde_json::json!({
        "image": "busybox", "command": ["sh", "-c", "echo $(A59); sleep 1"], "env": env,
    });
    assert_eq!(
        predict_container_behavior(container, "Never", &|_| Some(true)).end,
        exits_after(1, 0)
    );
    // Truncated scripts must not panic.
    let script = "f() { a=${B:-c}; }\nif [ \"$a\" = 'b' ]; then f | g >>h 2>&1; else for i in `seq 3`; do echo $((i*2)); done; fi <<E\nx\nE\ncase $x in a|b) exit 1;; esac; trap 'exit 0' TERM; { sleep 1 & wait; }";
    for end in 0..=script.len() {
        run_script(&script[..end], "Never");
        run_script(&script[end..], "Never");
    }
}

#[test]
fn echo_to_termination_log_sets_the_termination_message() {
    let message_of = |script: &str| run_script(script, "Never").last_words;
    let message = message_of("WHO=db; echo start; echo no $WHO > /dev/termination-log; exit 1");
    assert_eq!(message.as_deref(), Some("no db\n"));
    assert_eq!(message_of("echo no db > /tmp/log; exit 1"), None);
}
