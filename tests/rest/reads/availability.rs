//! Tests reads from a control plane that is down, paused, partitioned or has lost quorum.

use prova_rest_api::RequestOutcome;

use super::ReadCluster;

const PODS: &str = "/api/v1/pods";

#[test]
fn connections_are_refused_and_watches_end_while_no_api_server_is_alive() {
    let mut cluster =
        ReadCluster::with_scenario("", r#"(at: "55s", do: crash(apiserver(1), for: "20s"))"#);
    let mut watch = cluster.watch(&format!("{PODS}?watch=true"));
    cluster.run_until(60);
    assert!(matches!(cluster.handle("/version"), RequestOutcome::Refused));
    assert!(cluster.drain_ready_events(&mut watch).1);
    cluster.run_until(90);
    assert_eq!(cluster.response(PODS).status, 200);
}

#[test]
fn requests_hang_while_the_api_server_is_paused_or_cut_off() {
    for fault in ["pause(apiserver(1))", "partition([outside], [control_plane(1)])"] {
        let mut cluster = ReadCluster::with_scenario("", &format!(r#"(at: "55s", do: {fault})"#));
        let mut watch = cluster.watch(&format!("{PODS}?watch=true"));
        cluster.run_until(60);
        assert!(matches!(cluster.handle("/version"), RequestOutcome::Hangs), "{fault}");
        assert_eq!(cluster.drain_ready_events(&mut watch), (Vec::new(), false), "{fault}");
    }
}

#[test]
fn only_consistent_reads_need_a_quorum() {
    let steps = r#"(at: "55s", do: crash(etcd(1))), (at: "70s", do: crash(etcd(2)))"#;
    let mut cluster = ReadCluster::with_scenario("control_planes: 3, etcd: 3", steps);
    cluster.run_until(65);
    assert_eq!([PODS, "/readyz"].map(|target| cluster.response(target).status), [200, 200]);
    cluster.run_until(75);
    assert!(matches!(cluster.handle(PODS), RequestOutcome::Hangs));
    let cached = format!("{PODS}?resourceVersion=0");
    let targets = [&cached, "/apis", "/readyz", "/livez?exclude=etcd"];
    assert_eq!(targets.map(|target| cluster.response(target).status), [200, 200, 500, 200]);
}
