//! Tests `exec` and `attach` sessions: recording for replay, input, authorization, replay and rewind.

use prova_apimachinery::message::{Caller, JSON, Request};
use prova_runner::ClientOutput;
use serde_json::{Value, json};

use crate::session::{EMPTY, RestSession};

const PODS: &str = "/api/v1/namespaces/default/pods";

/// A cluster whose pods `p` and `q` each run a shell on a terminal, on a node that crashes at 5 min.
fn cluster() -> RestSession {
    let mut session = RestSession::new(
        &EMPTY.replace("steps: []", r#"steps: [(at: "5m", do: crash(node("n1")))]"#),
    );
    for name in ["p", "q"] {
        let container = json!({"name": "main", "image": "busybox:1.36", "command": ["sh"], "stdin": true, "tty": true,
            "volumeMounts": [{"name": "v", "mountPath": "/v"}]});
        let spec = json!({"nodeName": "n1", "containers": [container], "volumes": [{"name": "v", "emptyDir": {}}]});
        assert_eq!(
            session.send("POST", PODS, &json!({"metadata": {"name": name}, "spec": spec})).0,
            201
        );
    }
    session.advance(40);
    session
}

fn run(session: &mut RestSession, script: &str) -> Value {
    session
        .send("POST", &format!("{PODS}/p/exec?command=sh"), &json!({"stdin": script, "eof": true}))
        .1
}

/// Starts a session with a TTY and streams its output. Returns the URL to which its input is sent.
fn open(session: &mut RestSession, subresource: &str) -> String {
    let started = session.get(&format!("{PODS}/p/{subresource}?command=sh&stdin=true&tty=true")).1;
    let target = format!("{PODS}/p/{subresource}?session={}", started["session"]);
    let head = session.send_and_await_output(Request::new("GET", &target));
    assert!(matches!(head, Some(ClientOutput::Head(_))), "{started}");
    target
}

/// Reads the session's new output. A wait for input appears as `<reading>`, and an exit code as `<CODE>`.
fn output(session: &mut RestSession) -> String {
    let polled = session.clients.poll(&mut session.timeline, true);
    let mut text = String::new();
    for (_, output) in session.unread.drain(..).chain(polled) {
        let ClientOutput::Data(bytes) = output else { continue };
        for line in serde_json::Deserializer::from_slice(&bytes).into_iter::<Value>().flatten() {
            text.extend(
                ["stdout", "stderr", "prompt"].iter().filter_map(|name| line[name].as_str()),
            );
            text.extend(line.get("reading").map(|_| "<reading>"));
            text.extend(line.get("exitCode").map(|code| format!("<{code}>")));
        }
    }
    text
}

#[test]
fn only_a_command_that_changes_something_or_waits_is_journaled() {
    let mut session = cluster();
    let state = |session: &RestSession| {
        (session.timeline.run().sim().digest(), session.timeline.actions().len())
    };
    session.run_kubectl("create service clusterip s --tcp 80:80");
    session.advance(10);
    let before = state(&session);
    assert_eq!(run(&mut session, "wget -qO- -T 2 s:81")["stderr"], "wget: download timed out\n");
    let result = run(&mut session, "printf '\\377'; hostname >&2; echo a >/dev/null; exit 3");
    assert_eq!(result, json!({"stdoutBase64": "/w==", "stderr": "p\n", "exitCode": 3}));
    assert_eq!(session.get(&format!("{PODS}/p/exec?command=touch&command=/v/a&dryRun=All")).0, 200);
    assert_eq!(state(&session), before);
    for script in ["touch /v/a", "sleep 1", "sleep 99 >/dev/null 2>&1 &", "rm /v/a"] {
        let steps = state(&session).1;
        assert!(run(&mut session, script)["session"].is_u64(), "{script}");
        assert_eq!(state(&session).1, steps + 1);
    }
}

#[test]
fn terminal_session_works_on_a_paused_clock_and_replays() {
    let mut session = cluster();
    let target = open(&mut session, "exec");
    assert_eq!(output(&mut session), "/ # <reading>");
    for (input, expected) in [
        (json!({"stdin": "cd /v; cat >a\n"}), "<reading>"),
        (json!({"stdinBase64": "ZmlnCg=="}), "<reading>"),
        (json!({"eof": true}), "/v # <reading>"),
        (json!({"stdin": "sleep 99\n"}), ""),
        (json!({"interrupt": true}), "/v # <reading>"),
        (json!({"stdin": "cat a; exit 4\n"}), "fig\n<4>"),
    ] {
        assert_eq!(session.send("POST", &target, &input).0, 200);
        assert_eq!(output(&mut session), expected, "{input}");
    }
    session.assert_replays();
}

#[test]
fn file_in_a_volume_outlasts_its_container_but_not_a_rewind() {
    let mut session = cluster();
    let before = session.timeline.run().now();
    run(&mut session, "echo kept >/v/a; echo lost >/tmp/a");
    let main = open(&mut session, "attach");
    session.send("POST", &main, &json!({"stdin": "exit 7\n"}));
    session.advance(30);
    assert!(output(&mut session).ends_with("<7>"));
    assert_eq!(run(&mut session, "cat /v/a /tmp/a")["stdout"], "kept\n");
    let shell = open(&mut session, "exec");
    session.assert_replays();
    session.timeline.seek(before);
    assert!(output(&mut session).ends_with("this session has ended\n<1>"));
    assert_eq!(run(&mut session, "cat /v/a")["exitCode"], 1);
    assert_eq!(session.send("POST", &shell, &json!({"eof": true})).0, 404);
}

#[test]
fn session_belongs_to_its_pod_and_ends_with_its_node() {
    let mut session = cluster();
    let target = open(&mut session, "exec");
    for other in
        [target.replace("/p/", "/q/"), target.replace("exec", "attach"), format!("{target}x")]
    {
        assert_eq!(session.get(&other).0, 404, "{other}");
    }
    for input in [json!([]), json!({"stdin": 1}), json!({"stdinBase64": "!"}), json!({"text": "a"})]
    {
        assert_eq!(session.send("POST", &target, &input).0, 400, "{input}");
    }
    let caller = Caller { impersonate_user: "jane".to_owned(), ..Caller::default() };
    let input = Request {
        caller,
        ..Request::new("POST", &target).with_body(JSON, &json!({"stdin": "\n"}))
    };
    let as_step = prova_rest_api::prepare(session.timeline.run().rest_context(0), &input);
    assert!(as_step.unwrap_err().error().unwrap().contains("cannot create resource \"pods/exec\""));
    assert_eq!(session.send_and_await_response(input.clone()).status, 403);
    session.run_kubectl("create role enter --verb create --resource pods/exec");
    session.run_kubectl("create rolebinding enter --role enter --user jane");
    session.advance(1);
    assert_eq!(session.send_and_await_response(input).status, 200);
    session.advance(240);
    assert!(output(&mut session).ends_with("lost connection to pod\n<1>"));
}
