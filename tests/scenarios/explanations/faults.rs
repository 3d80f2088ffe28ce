//! Tests of a hung container runtime, of packet loss, and of an etcd member that never starts.

use prova_api::{Kind, Node, ObjectKey, Resource as _, well_known_constants};
use prova_kernel::SimTime;
use prova_runner::Run;
use prova_ui_texts::Lang;

use super::{deployment, explain_named, run_until, scenario_of};

fn findings(run: &Run, subject: &str) -> String {
    let explanation = explain_named(run, subject, Lang::En);
    let lines = explanation.findings().into_iter().map(|(_, finding)| finding.text.as_str());
    lines.collect::<Vec<_>>().join("\n")
}

/// A pod on n2, and a client on n1 that sends it 20 requests a second.
fn run_with_client(steps: &str, secs: u64) -> Run {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: web}, \
                   spec: {selector: {app: web}, ports: [{port: 80}]}}";
    let traffic = r#"traffic: [(name: "users", service: "web", rate: constant(20), start: "40s",
        timeout: "10s", from: node("n1"))], steps:"#;
    let scenario = scenario_of(&[&deployment("image: nginx", "nodeName: n2"), service], steps);
    run_until(&scenario.replace("steps:", traffic), &[], secs)
}

fn lost(run: &Run) -> u64 {
    run.seen().expect("an observed run").metrics.clients.values().map(|client| client.lost()).sum()
}

/// Plays on, and returns the message of the Ready condition of n2.
fn ready_message_at(run: &mut Run, secs: u64) -> String {
    run.play_until(SimTime::from_secs(secs));
    let node = run.sim().world().find(Kind::Node, &ObjectKey::new("", "n2")).expect("a node");
    let conditions = &Node::of(&node).expect("a node").status.conditions;
    conditions.get(&well_known_constants::READY).expect("a condition").message.to_string()
}

const READY: &str = "kubelet is posting ready status";

#[test]
fn hung_runtime_makes_its_node_not_ready_while_its_containers_serve() {
    let mut run = run_with_client(r#"(at: "60s", do: pause(runtime("n2")))"#, 0);
    assert_eq!(ready_message_at(&mut run, 89), READY);
    assert_eq!(lost(&run), 0);

    assert_eq!(ready_message_at(&mut run, 91), "container runtime is down");
    let text = findings(&run, "node/n2");
    assert!(text.contains("containerd on n2 is frozen") && !text.contains("machine"), "{text}");

    assert_eq!(ready_message_at(&mut run, 239), "container runtime is down");
    let expected = "[container runtime is down, PLEG is not healthy: pleg was last seen active 3m20s ago; \
                    threshold is 3m0s]";
    assert_eq!(ready_message_at(&mut run, 261), expected);
}

#[test]
fn restart_or_resume_ends_the_hang_of_a_runtime() {
    for end in [
        r#"crash(runtime("n2"), for: "3s")"#,
        r#"recover(runtime("n2"))"#,
        r#"resume(runtime("n2"))"#,
        r#"resume(node("n2"))"#,
    ] {
        let steps = format!(r#"(at: "60s", do: pause(runtime("n2"))), (at: "100s", do: {end})"#);
        let mut run = run_with_client(&steps, 0);
        assert_ne!(ready_message_at(&mut run, 99), READY, "{end}");
        assert_eq!(ready_message_at(&mut run, 105), READY, "{end}");

        run.play_until(SimTime::from_secs(130));
        let before = lost(&run);
        run.play_until(SimTime::from_secs(160));
        assert_eq!(lost(&run), before, "{end}");
    }
}

#[test]
fn end_of_a_pause_does_not_start_a_runtime_that_has_crashed() {
    let steps = r#"(at: "60s", do: pause(runtime("n2"), for: "10s")), (at: "65s", do: crash(runtime("n2")))"#;
    assert_eq!(ready_message_at(&mut run_with_client(steps, 0), 100), "container runtime is down");
}

#[test]
fn lost_packet_is_sent_again_until_the_request_times_out() {
    let lost_with =
        |fault: &str| lost(&run_with_client(&format!(r#"(at: "60s", do: {fault})"#), 100));
    let link = r#"slow_link(node("n1"), node("n2"), loss:"#;
    assert_eq!(lost_with(&format!("{link} 0.05)")), 0);
    // The retransmission meets the link as it is then.
    assert_eq!(lost_with(&format!(r#"{link} 1.0, for: "2s")"#)), 0);
    assert!(lost_with(&format!("{link} 1.0)")) > 400);
    assert!(lost_with(r#"partition([node("n1")], [node("n2")], for: "2s")"#) > 20);
}

#[test]
fn member_that_never_started_counts_for_the_quorum() {
    let scenario = r#"(title: "t", until: "2m", cluster: (control_planes: 3, etcd: 3), steps: [
        (at: "30s", do: etcdctl("member add etcd-4 --peer-urls=https://10.0.0.14:2380")),
        (at: "60s", do: crash(etcd(2))),
    ])"#;
    let run = run_until(scenario, &[], 80);
    let voters = run.sim().world().etcd_voters();
    assert_eq!((voters.count(), voters.majority(), voters.unstarted), (4, 3, vec![4]));

    let text = findings(&run, "etcd");
    assert!(text.contains("2 of 4") && text.contains("etcd-4 was added"), "{text}");
}
