//! Tests that a client learns the pod of its request, with an event only if the network has a fault.

use std::sync::Arc;

use prova_kernel::SimTime;
use prova_observe::FactKind;
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use prova_wire::Note;

/// The only pod runs on `n2`.
const SCENARIO: &str = r##"(
    title: "t", until: "70s", cluster: (nodes: [(name: "n", count: 2)]),
    apply: [inline(r#"
{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}},
 spec: {nodeName: n2, containers: [{name: c, image: "nginx:1.27"}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}}"#)],
    traffic: [(name: "users", service: "web", rate: constant(20), start: "55s", from: ORIGIN)],
    steps: [(at: "60s", do: STEP)],
)"##;

fn start(origin: &str, step: &str) -> Run {
    let text = SCENARIO.replace("ORIGIN", origin).replace("STEP", step);
    let loaded =
        load(&["a.ron"], &Overrides::default(), &InMemorySources::new().with("a.ron", text));
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    Run::new(Arc::new(plan), RunOptions::default()).expect("a cluster")
}

fn recent_messages(run: &Run, name: &str) -> usize {
    run.seen().unwrap().message_log.deliveries().filter(|delivery| delivery.word == name).count()
}

#[test]
fn request_without_a_response_names_its_pod_although_no_message_told_it() {
    let mut run = start(r#"node("n1")"#, r#"crash(node("n2"))"#);
    run.finish();
    assert!(recent_messages(&run, "Dial") > 100);
    assert_eq!(recent_messages(&run, "Routed"), 0);

    let losses = run.seen().unwrap().facts.iter().filter_map(|(_, fact)| {
        let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
        Some(request.pod.as_ref().map(|pod| pod.name.as_str()))
    });
    let pods: Vec<_> = losses.collect();
    assert!(pods.len() > 50 && pods.iter().all(|pod| *pod == Some("web")), "{pods:?}");
}

#[test]
fn pending_request_shows_its_pod_only_once_the_report_has_arrived() {
    let mut run = start(r#"node("n1")"#, r#"crash(node("n2"))"#);
    run.play_until(SimTime::from_secs(60));
    let is_at_dial = |run: &Run| {
        let latest = run.seen().unwrap().message_log.deliveries().next_back();
        latest
            .is_some_and(|delivery| delivery.word == "Dial" && delivery.at > SimTime::from_secs(60))
    };
    while !is_at_dial(&run) {
        assert!(run.step());
    }
    let client = &run.sim().world().clients()[0];
    let has_pod = |now| client.under_way(now).last().expect("a pending request").1.is_some();
    assert!(!has_pod(run.now()) && has_pod(SimTime::from_secs(61)));
}

#[test]
fn route_is_a_message_over_a_lossy_link() {
    let mut run = start("outside", r#"slow_link(outside, node("n1"), loss: 0.1)"#);
    run.play_until(SimTime::from_secs(60));
    assert_eq!(recent_messages(&run, "Routed"), 0);
    run.finish();
    assert!(recent_messages(&run, "Routed") > 10);
}
