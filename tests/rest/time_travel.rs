//! Tests how API clients behave with pauses, rewinds, branches and an unavailable control plane. Also tests
//! the `kubectl` step.

use prova_apimachinery::message::{JSON, Request};
use prova_kernel::{SimTime, Span};
use prova_runner::{ClientOutput, Run, RunOptions, VerdictStatus};
use serde_json::json;

use crate::session::{CONFIG_MAPS, EMPTY, MERGE, RestSession, config_map, load_plan};

fn scenario_with_steps(steps: &str) -> String {
    EMPTY.replace("steps: []", steps)
}

#[test]
fn write_while_paused_advances_the_clock_only_until_the_response() {
    let mut session = RestSession::new(EMPTY);
    let before = session.timeline.run().now();
    session.get("/api/v1/pods");
    assert_eq!(session.timeline.run().now(), before);
    assert_eq!(session.send("POST", CONFIG_MAPS, &config_map("a", &json!({}))).0, 201);
    let elapsed = session.timeline.run().now().since(before);
    assert!(Span::ZERO < elapsed && elapsed < Span::millis(100), "{elapsed:?}");
}

#[test]
fn write_after_a_rewind_branches_and_keeps_the_old_timeline() {
    let mut session = RestSession::new(EMPTY);
    session.send("POST", CONFIG_MAPS, &config_map("first", &json!({})));
    session.advance(20);
    session.send("POST", CONFIG_MAPS, &config_map("left", &json!({})));
    session.timeline.seek(SimTime::from_secs(40));
    assert_eq!(session.get(&format!("{CONFIG_MAPS}/left")).0, 404);
    session.send("POST", CONFIG_MAPS, &config_map("new", &json!({})));
    session.advance(30);
    let codes = |session: &mut RestSession| {
        ["first", "left", "new"].map(|name| session.get(&format!("{CONFIG_MAPS}/{name}")).0)
    };
    assert_eq!(codes(&mut session), [200, 404, 200]);
    session.assert_replays();
    let [left] = session.timeline.take_abandoned().try_into().expect("one branch");
    session.timeline = left;
    session.advance(30);
    assert_eq!(codes(&mut session), [200, 200, 404]);
    session.assert_replays();
}

#[test]
fn after_a_rewind_a_watch_ends_with_410() {
    let mut session = RestSession::new(EMPTY);
    let head =
        session.send_and_await_output(Request::new("GET", format!("{CONFIG_MAPS}?watch=true")));
    assert!(matches!(head, Some(ClientOutput::Head(_))), "{head:?}");
    session.unread.clear();
    session.timeline.seek(SimTime::from_secs(20));
    let outputs = session.clients.poll(&mut session.timeline, true);
    let [(_, ClientOutput::Data(event)), (_, ClientOutput::End)] = &outputs[..] else {
        panic!("{outputs:?}")
    };
    let event: serde_json::Value = serde_json::from_slice(event).expect("an event");
    assert_eq!((&event["type"], &event["object"]["code"]), (&json!("ERROR"), &json!(410)));
}

#[test]
fn rejected_kubectl_step_fails_the_run_but_rejected_request_does_not() {
    let status = |step: &str| {
        let scenario = scenario_with_steps(&format!(r#"steps: [(at: "20s", do: {step})]"#))
            .replace("30m", "1m");
        Run::new(load_plan(&scenario), RunOptions::default())
            .expect("a run")
            .finish()
            .verdict
            .status
    };
    assert_eq!(status(r#"request("DELETE", "/api/v1/nodes/none")"#), VerdictStatus::Inconclusive);
    assert_eq!(status(r#"request("DELETE", "/api/v1/namespaces/default")"#), VerdictStatus::Passed);
    assert_eq!(status(r#"kubectl("delete node none")"#), VerdictStatus::Failed);
}

#[test]
fn write_fails_when_the_api_server_is_down() {
    let mut session =
        RestSession::new(&scenario_with_steps(r#"steps: [(at: "20s", do: crash(apiserver(1)))]"#));
    let create = Request::new("POST", CONFIG_MAPS).with_body(JSON, &config_map("a", &json!({})));
    assert_eq!(session.send_and_await_output(create), Some(ClientOutput::Refused));
}

#[test]
fn special_characters_survive_session_replay() {
    let mut session = RestSession::new(EMPTY);
    let text = "ğ \"# \\ \n\t\u{0}\u{a0}\u{200b}\u{feff}\u{2028} “x” 🙂 )] // */ r#\"";
    session.send("POST", CONFIG_MAPS, &config_map("a", &json!({"k": text})));
    session.send_as("PATCH", &format!("{CONFIG_MAPS}/a"), (MERGE, &json!({"data": {"l": "ğ\\"}})));
    assert_eq!(session.get(&format!("{CONFIG_MAPS}/a")).1["data"], json!({"k": text, "l": "ğ\\"}));
    session.assert_replays();
}

#[test]
fn session_with_kubectl_commands_replays_identically() {
    let mut session = RestSession::new(EMPTY);
    for line in [
        "create deployment web --image=nginx --replicas=3",
        "rollout status deployment/web",
        "drain n2 --ignore-daemonsets",
        "scale deployment web --replicas=4",
        "rollout status deployment/web",
    ] {
        let (code, output) = session.run_kubectl(line);
        assert_eq!(code, 0, "{line}: {output}");
    }
    let (_, nodes) = session.run_kubectl("get pods -o jsonpath={.items[*].spec.nodeName}");
    assert!(nodes.split(' ').count() == 4 && !nodes.contains("n2"), "{nodes}");
    session.assert_replays();
}

#[test]
fn kubectl_steps_change_the_cluster_and_support_output_expectations() {
    let scenario = |replicas: u32| {
        scenario_with_steps(&format!(
            r##"steps: [
                (at: "10s", do: kubectl("create deployment web --image=nginx --replicas=2")),
                (at: "11s", do: kubectl("rollout status deployment/web")),
                (at: "20s", do: kubectl("apply -n kube-public -f -", stdin: inline(r#"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: c}}}}"#))),
                (at: "21s", do: kubectl("get configmap c -n kube-public -o name")),
                (at: "22s", do: kubectl("delete pod nobody")),
                (at: "60s", do: scale("deployment/web", 3)),
            ], expect: [
                eventually(that: answer("kubectl rollout status", says: "successfully rolled out"), within: "60s"),
                eventually(that: answer("kubectl get configmap", says: "configmap/c"), within: "60s"),
                eventually(that: answer("kubectl delete", says: "NotFound", failed: true), within: "60s"),
                eventually(that: ready("deployment/web", {replicas}), within: "2m"),
            ]"##
        ))
        .replace("30m", "2m")
    };
    let finish = |replicas, observe| {
        Run::new(load_plan(&scenario(replicas)), RunOptions { seed: None, observe })
            .expect("a run")
            .finish()
    };
    let report = finish(3, true);
    assert_eq!(report.verdict.status, VerdictStatus::Passed, "{:?}", report.verdict);
    assert_eq!(report.digest, finish(3, false).digest);
    assert_eq!(finish(4, true).verdict.status, VerdictStatus::Failed);
}
