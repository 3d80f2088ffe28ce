//! Tests that run invocations against a scripted server.

use prova_apimachinery::message::{Credential, Request, Response};
use serde_json::{Value, json};

use crate::argument_parser::Flag;
use crate::quantity::{Quantity, QuantityExt};
use crate::verbs::VERBS;
use crate::{Invocation, IoReply, IoRequest, complete, split_shell_words};

/// The start time of every test: 2026-01-01T00:10:00Z.
const START_NANOS: i64 = 1_767_226_200_000_000_000;

/// An invocation and its output so far. Discovery and sleeps are handled automatically.
#[derive(Clone)]
struct ScriptedSession {
    invocation: Invocation,
    now_nanos: i64,
    stdout: String,
    stderr: String,
    pending_io: IoRequest,
}

fn discovery_response(path: &str) -> Option<Value> {
    let resource = |plural: &str, kind: &str, short: &str| {
        let scope = if kind == "Node" { "Cluster" } else { "Namespaced" };
        json!({"resource": plural, "responseKind": {"kind": kind}, "scope": scope, "shortNames": [short]})
    };
    let (group, resources) = match path {
        "/api" => ("", vec![resource("pods", "Pod", "po"), resource("nodes", "Node", "no")]),
        "/apis" => ("apps", vec![resource("deployments", "Deployment", "deploy")]),
        _ => return None,
    };
    Some(
        json!({"items": [{"metadata": {"name": group}, "versions": [{"version": "v1", "resources": resources}]}]}),
    )
}

impl ScriptedSession {
    fn start(line: &str) -> ScriptedSession {
        let invocation = Invocation::new(&split_shell_words(line).unwrap()).unwrap();
        let (stdout, stderr) = (String::new(), String::new());
        let mut session = ScriptedSession {
            invocation,
            now_nanos: START_NANOS,
            stdout,
            stderr,
            pending_io: IoRequest::Exit(-1),
        };
        session.send_reply(IoReply::Start);
        session
    }

    fn send_reply(&mut self, answer: IoReply) {
        let step = self.invocation.resume(self.now_nanos, answer);
        self.stdout += &step.stdout;
        self.stderr += &step.stderr;
        self.pending_io = step.need;
        if let IoRequest::Sleep { millis } = self.pending_io {
            self.now_nanos += i64::try_from(millis).unwrap() * 1_000_000;
            self.send_reply(IoReply::Slept);
        } else if let Some(list) =
            self.pending_request().and_then(|request| discovery_response(&request.target))
        {
            self.send_reply(IoReply::Response(Response::json(200, &list)));
        }
    }

    fn pending_request(&self) -> Option<&Request> {
        if let IoRequest::Send(request) | IoRequest::Open(request) = &self.pending_io {
            Some(request)
        } else {
            None
        }
    }

    /// Asserts the method and URL of the pending request, sends the response, and returns the request.
    #[track_caller]
    fn expect_request_and_respond(&mut self, expected: &str, response: Response) -> Request {
        let request = self
            .pending_request()
            .unwrap_or_else(|| panic!("{:?} {}", self.pending_io, self.stderr))
            .clone();
        assert_eq!(format!("{} {}", request.method, request.target), expected);
        self.send_reply(IoReply::Response(response));
        request
    }

    #[track_caller]
    fn assert_exited(&self, stdout: &str, stderr: &str, code: i32) {
        assert_eq!(
            (&*self.stdout, &*self.stderr, &self.pending_io),
            (stdout, stderr, &IoRequest::Exit(code))
        );
    }
}

fn ok_response(body: &Value) -> Response {
    Response::json(200, body)
}

fn make_pod(name: &str) -> Value {
    json!({
        "apiVersion": "v1", "kind": "Pod",
        "metadata": {"name": name, "namespace": "default", "uid": name, "ownerReferences": [{"uid": "set", "controller": true}]},
        "spec": {"containers": [{"name": "main", "image": "nginx:1"}]},
    })
}

fn make_table(name: &str) -> Value {
    let columns = json!([{"name": "Name"}, {"name": "Status"}, {"name": "Node", "priority": 1}]);
    json!({"kind": "Table", "metadata": {"resourceVersion": "7"}, "columnDefinitions": columns, "rows": [{"cells": [name, "Running", "n1"]}]})
}

fn encode_watch_event(event_type: &str, object: &Value) -> Vec<u8> {
    format!("{}\n", json!({"type": event_type, "object": object})).into_bytes()
}

fn start_pod_watch() -> ScriptedSession {
    let mut kubectl = ScriptedSession::start("kubectl get po -w");
    kubectl.expect_request_and_respond(
        "GET /api/v1/namespaces/default/pods",
        ok_response(&make_table("first-pod")),
    );
    kubectl.expect_request_and_respond(
        "GET /api/v1/namespaces/default/pods?resourceVersion=7&watch=true",
        ok_response(&Value::Null),
    );
    kubectl
}

#[test]
fn watch_prints_a_chunked_event_once_and_keeps_column_widths() {
    let mut kubectl = start_pod_watch();
    for chunk in encode_watch_event("ADDED", &make_table("b")).chunks(9) {
        kubectl.send_reply(IoReply::Data(chunk.to_vec()));
    }
    kubectl.send_reply(IoReply::End);
    kubectl.assert_exited("NAME        STATUS\nfirst-pod   Running\nb           Running\n", "", 0);
}

#[test]
fn watch_state_size_stays_bounded_as_events_arrive() {
    let mut kubectl = start_pod_watch();
    let size = |kubectl: &ScriptedSession| format!("{:?}", kubectl.invocation).len();
    let before = size(&kubectl);
    (0..100).for_each(|_| {
        kubectl.send_reply(IoReply::Data(encode_watch_event("MODIFIED", &make_table("b"))))
    });
    assert_eq!((size(&kubectl), kubectl.stdout.lines().count()), (before, 102));
}

#[test]
fn cloned_invocation_continues_independently() {
    let mut first = start_pod_watch();
    let mut second = first.clone();
    first.send_reply(IoReply::Data(encode_watch_event("ADDED", &make_table("a"))));
    second.send_reply(IoReply::Data(encode_watch_event("ADDED", &make_table("b"))));
    assert!(first.stdout.ends_with("Running\na           Running\n"));
    assert_eq!(second.stdout, first.stdout.replace("\na ", "\nb "));
}

#[test]
fn apply_patches_changed_fields_and_last_applied_annotation() {
    let mut manifest = make_pod("a");
    let mut live = manifest.clone();
    live["metadata"]["labels"] = json!({"old": "x", "foreign": "y"});
    live["metadata"]["annotations"] = json!({"kubectl.kubernetes.io/last-applied-configuration": r#"{"metadata":{"labels":{"old":"x"}}}"#});
    manifest["metadata"]["labels"] = json!({"new": "z"});
    let mut kubectl = ScriptedSession::start("apply -f a.yaml --context ada --as bob");
    assert_eq!(
        (kubectl.invocation.referenced_files(), &kubectl.pending_io),
        (vec!["a.yaml".to_owned()], &IoRequest::Manifests("a.yaml".into()))
    );
    kubectl.send_reply(IoReply::Documents(vec![("a.yaml".to_owned(), manifest)]));
    kubectl.expect_request_and_respond("GET /api/v1/namespaces/default/pods/a", ok_response(&live));
    let target = "PATCH /api/v1/namespaces/default/pods/a?fieldManager=kubectl-client-side-apply&\
                  fieldValidation=Strict";
    let request = kubectl.expect_request_and_respond(
        target,
        Response { warnings: vec!["careful".to_owned(); 2], ..ok_response(&live) },
    );
    let patch: Value = serde_json::from_slice(&request.body).unwrap();
    assert_eq!(patch["metadata"]["labels"], json!({"old": null, "new": "z"}));
    assert!(patch["metadata"]["annotations"].to_string().contains(r#"\"new\":\"z\""#));
    assert_eq!(request.content_type, "application/strategic-merge-patch+json");
    assert_eq!(
        (request.caller.credential, &*request.caller.impersonate_user),
        (Credential::Context("ada".into()), "bob")
    );
    kubectl.assert_exited("pod/a configured\n", "Warning: careful\n", 0);
}

#[test]
fn drain_retries_five_seconds_after_a_pdb_rejection() {
    let node = json!({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n1"}});
    let eviction = "POST /api/v1/namespaces/default/pods/a/eviction";
    let mut kubectl = ScriptedSession::start("drain n1");
    kubectl.expect_request_and_respond("GET /api/v1/nodes/n1", ok_response(&node));
    kubectl.expect_request_and_respond("PATCH /api/v1/nodes/n1", ok_response(&node));
    kubectl.expect_request_and_respond(
        "GET /api/v1/pods?fieldSelector=spec.nodeName%3Dn1",
        ok_response(&json!({"items": [make_pod("a")]})),
    );
    kubectl
        .expect_request_and_respond(eviction, Response::failure(429, "TooManyRequests", "budget"));
    assert_eq!(kubectl.now_nanos - START_NANOS, 5_000_000_000);
    kubectl.expect_request_and_respond(eviction, ok_response(&json!({})));
    kubectl.expect_request_and_respond(
        "GET /api/v1/namespaces/default/pods/a",
        ok_response(&make_pod("a")),
    );
    kubectl.expect_request_and_respond(
        "GET /api/v1/namespaces/default/pods/a",
        Response::failure(404, "NotFound", ""),
    );
    kubectl.assert_exited(
        "node/n1 cordoned\nevicting pod default/a\nevicting pod default/a\npod/a evicted\nnode/n1 \
         drained\n",
        "error when evicting pods/\"a\" -n \"default\" (will retry after 5s): budget\n",
        0,
    );
}

#[test]
fn wait_relists_after_watch_expiry_and_keeps_its_deadline() {
    let list = "GET /api/v1/namespaces/default/pods?fieldSelector=metadata.name%3Da";
    let mut kubectl = ScriptedSession::start("wait pod/a --for=condition=Ready --timeout=10s");
    kubectl.expect_request_and_respond(
        "GET /api/v1/namespaces/default/pods/a",
        ok_response(&make_pod("a")),
    );
    for (millis, answer) in [
        (10_000, IoReply::Data(encode_watch_event("ERROR", &json!({"code": 410})))),
        (9000, IoReply::TimedOut),
    ] {
        kubectl.expect_request_and_respond(list, ok_response(&json!({"items": [make_pod("a")]})));
        kubectl
            .expect_request_and_respond(&format!("{list}&watch=true"), ok_response(&Value::Null));
        assert_eq!(kubectl.pending_io, IoRequest::Read { timeout_millis: Some(millis) });
        kubectl.send_reply(answer);
    }
    kubectl.assert_exited("", "error: timed out waiting for the condition on pods/a\n", 1);
}

#[test]
fn exec_ends_with_the_exit_code_of_the_command() {
    let mut kubectl = ScriptedSession::start("exec a -- cat '/a b'");
    kubectl.expect_request_and_respond(
        "GET /api/v1/namespaces/default/pods/a",
        ok_response(&make_pod("a")),
    );
    let target = "POST /api/v1/namespaces/default/pods/a/exec?command=cat&command=%2Fa%20b&\
                  container=main&stderr=true&stdout=true";
    kubectl.expect_request_and_respond(
        target,
        ok_response(&json!({"stdout": "", "stderr": "no file\n", "exitCode": 2})),
    );
    kubectl.assert_exited("", "no file\ncommand terminated with exit code 2\n", 2);
}

#[test]
fn unsupported_commands_suggest_prova_serve() {
    for line in [
        "config unset a",
        "kustomize",
        "apply -k .",
        "run a --image=b --force",
        "get pods --kubeconfig=x",
        "set subject a",
    ] {
        let message = Invocation::new(&split_shell_words(line).unwrap()).unwrap_err();
        assert!(
            message.ends_with("is not built in; use kubectl with `prova serve`"),
            "{line}: {message}"
        );
    }
}

#[test]
fn no_verb_panics_or_hangs_on_malformed_responses() {
    let bodies = [
        json!(null),
        json!([1]),
        json!({"items": [7, {}], "metadata": 3, "spec": [], "rows": [1]}),
        make_pod("a"),
    ];
    let operands = [
        "",
        "a",
        "pods",
        "pod/a",
        "deploy a",
        "pod a b=c",
        "node a b:NoSchedule",
        "-f a",
        "a -- b",
        "'' é/ -",
    ];
    for (verb, operands) in VERBS.iter().flat_map(|verb| operands.map(|operands| (verb, operands)))
    {
        let line = format!("{} {operands}", verb.name);
        for body in
            bodies.iter().filter(|_| Invocation::new(&split_shell_words(&line).unwrap()).is_ok())
        {
            let mut kubectl = ScriptedSession::start(&line);
            for _ in 0..12 {
                kubectl.send_reply(match kubectl.pending_io {
                    IoRequest::Send(_) | IoRequest::Open(_) => IoReply::Response(ok_response(body)),
                    IoRequest::Manifests(_) | IoRequest::Edit(_) => {
                        IoReply::Documents(vec![("a".to_owned(), body.clone())])
                    }
                    IoRequest::Read { .. }
                    | IoRequest::Sleep { .. }
                    | IoRequest::File(_)
                    | IoRequest::Interact { .. }
                    | IoRequest::WriteStdout(_)
                    | IoRequest::ReadTree(_)
                    | IoRequest::WriteFile { .. }
                    | IoRequest::SaveConfig(_)
                    | IoRequest::Listen { .. }
                    | IoRequest::Accept
                    | IoRequest::Exit(_) => IoReply::TimedOut,
                });
            }
            assert!(
                matches!(kubectl.pending_io, IoRequest::Exit(_))
                    || ["logs", "exec"].contains(&verb.name),
                "{} {operands}: {body}",
                verb.name
            );
        }
    }
}

#[test]
fn every_verb_has_help_and_no_duplicate_flags() {
    for verb in VERBS {
        assert!(
            ScriptedSession::start(&format!("{} --help", verb.name))
                .stdout
                .starts_with(verb.summary)
        );
        // Exclude some global flags from the check, because verbs may shadow them, as in kubectl.
        let mut flags = Flag::for_verb(Some(verb));
        flags.retain(|flag| !["user", "cluster", "profile"].contains(&flag.name));
        for flag in &flags {
            let same = flags.iter().filter(|other| {
                other.name == flag.name || flag.short.is_some() && other.short == flag.short
            });
            assert_eq!(same.count(), 1, "{} --{}", verb.name, flag.name);
        }
    }
}

#[test]
fn completion_offers_verbs_flags_types_and_names() {
    let completions = |line: &str| {
        let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
        complete(&words, &|resource, namespace| vec![format!("{resource}-in-{namespace}")])
            .join(" ")
    };
    assert_eq!(completions("de"), "debug delete describe");
    assert_eq!(completions("rollout re"), "restart resume");
    assert_eq!(completions("get pods --show-l"), "--show-labels");
    assert_eq!(completions("get dep"), "deployments");
    assert_eq!(completions("-n shop describe svc "), "services-in-shop");
    assert_eq!(completions("logs deploy/"), "deploy/deployments-in-default");
    assert_eq!(completions("drain "), "nodes-in-default");
    assert_eq!(completions("get pods -o y"), "yaml");
}

#[test]
fn command_line_is_split_with_shell_quoting_rules() {
    assert_eq!(
        split_shell_words(r#"k patch -p '{"a": 1}' "b\"c" d\ e '' # f"#).unwrap(),
        ["patch", "-p", r#"{"a": 1}"#, "b\"c", "d e", ""]
    );
    assert!(
        split_shell_words("get 'pods").is_err() && split_shell_words("get pods | grep a").is_err()
    );
}

#[test]
fn quantities_print_in_canonical_form() {
    let texts = ["0.5", "1024Mi", "1.5Gi", "1000m", "2000", "100n"]
        .map(|text| Quantity::parse_or_zero(text).to_string());
    assert_eq!(texts, ["500m", "1Gi", "1536Mi", "1", "2k", "100n"]);
    assert!(
        ["", "Mi", "1x", "1e999", "9".repeat(60).as_str()]
            .iter()
            .all(|text| Quantity::parse(text).is_none())
    );
}
