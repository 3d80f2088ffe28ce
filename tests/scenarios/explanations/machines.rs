//! Tests of nodes that are full, join late or are deleted, and of read-only volumes.

use prova_kernel::SimTime;
use prova_narration::fact_sentence::format_fact;
use prova_observe::describe_fact;
use prova_runner::{Run, RunOptions};
use prova_ui_texts::Lang;

use super::{built_in, deployment, explain_named, run_until, scenario_of};

fn findings(run: &Run, subject: &str) -> String {
    let explanation = explain_named(run, subject, Lang::En);
    let lines = explanation.findings().into_iter().map(|(_, finding)| finding.text.as_str());
    lines.collect::<Vec<_>>().join("\n")
}

/// Plays on, and counts the requests that the first client loses between two times.
fn lost_between(run: &mut Run, from_secs: u64, until_secs: u64) -> u64 {
    let [before, after] = [from_secs, until_secs].map(|secs| {
        run.play_until(SimTime::from_secs(secs));
        let mut clients = run.seen().expect("an observed run").metrics.clients.values();
        clients.next().expect("a client").lost()
    });
    after - before
}

#[test]
fn overload_is_blamed_on_the_limit_only_if_the_pod_reaches_it() {
    for (limits, is_node_full) in [("{}", true), ("{cpu: 600m}", true), ("{cpu: 200m}", false)] {
        let resources = format!("resources:\n            limits: {limits}");
        let run = run_until(&built_in("full-nodes").replace("resources:", &resources), &[], 180);
        let text = findings(&run, "deployment/frontend");
        for part in
            ["(1000m) is fully used; deployment/frontend uses the most", "requests.cpu: 100m"]
        {
            assert_eq!(text.contains(part), is_node_full, "{text}");
        }
        assert_eq!(text.contains("limits.cpu"), !is_node_full, "{text}");
    }
}

#[test]
fn cpu_sharing_decides_no_built_in_verdict_but_that_of_full_nodes() {
    let mut names = crate::common::sampled_scenario_names();
    names.extend(["full-nodes", "node-failure", "scale-up"].map(String::from));
    let runs: Vec<_> =
        crate::FINISHED_RUNS.iter().filter(|run| names.contains(&run.name)).collect();
    crate::side_by_side::parallel_map(&runs, |shared| {
        // A run whose requests never overlap on a node is the same run, and needs no observer.
        let finish = |observe: bool| {
            let options = RunOptions { observe, ..RunOptions::default() };
            let mut run = Run::new(shared.plan.clone(), options).expect("a checked plan is built");
            run.disable_cpu_sharing();
            run.finish()
        };
        let is_same_run = finish(false).digest.to_string() == shared.report.digest.to_string();
        let passes = is_same_run || finish(true).passed();
        assert_eq!(passes, shared.name != "full-nodes", "{}", shared.name);
    });
}

#[test]
fn restarting_the_pods_of_full_nodes_does_not_help_without_another_node() {
    let scenario = built_in("full-nodes").replace(r#"(at: "210s", do: recover"#, "//");
    assert!(lost_between(&mut run_until(&scenario, &[], 0), 300, 360) > 2000);
}

#[test]
fn node_that_is_off_from_the_start_joins_once_and_crashes_like_any_other() {
    let steps = r#"(at: "0s", do: crash(node("n2"))), (at: "10s", do: recover(node("n2"))),
        (at: "30s", do: crash(node("n2"))), (at: "40s", do: recover(node("n2")))"#;
    let run = run_until(&scenario_of(&[], steps), &[], 50);
    let seen = run.seen().expect("an observed run");
    let facts = seen.facts.iter().flat_map(|(_, fact)| describe_fact(fact, &seen.directory));
    let faults = facts.filter(|fact| fact.what == "fault").map(|fact| {
        format!("{}: {}", fact.field("name").expect("a name"), format_fact(&fact, Lang::En).1)
    });
    let expected = [
        "crash: node n2 is off at the start",
        "recover: node n2 is on, and is joining the cluster",
        "crash: fault: node n2 crashed",
        "recover: started again: node n2",
    ];
    assert_eq!(faults.collect::<Vec<_>>(), expected);
}

/// Deletes the Node n2, replaces the pod after that, and restarts the kubelet of n2 at 5 minutes.
fn run_with_deleted_node(service_type: &str, client_fields: &str) -> Run {
    let service = format!(
        "{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {{type: {service_type}, \
         selector: {{app: web}}, ports: [{{port: 80}}]}}}}"
    );
    let steps = r#"(at: "60s", do: kubectl("delete node n2")), (at: "3m", do: restart("deployment/web")),
        (at: "5m", do: crash(target: kubelet("n2"), for: "1s"))"#;
    let traffic = format!(
        r#"traffic: [(name: "users", service: "web", rate: constant(5), start: "40s", {client_fields})], steps:"#
    );
    let scenario = scenario_of(&[&deployment("image: nginx", "nodeName: n1"), &service], steps);
    run_until(&scenario.replace("steps:", &traffic), &[], 0)
}

#[test]
fn deleted_node_gets_no_requests_until_it_registers_again() {
    let mut run = run_with_deleted_node("ClusterIP", "");
    assert_eq!(lost_between(&mut run, 240, 360), 0);
    let machine = run.sim().world().runtime("n2").expect("a machine");
    assert!(machine.health_check_result(&prova_api::ObjectKey::new("default", "web")).is_some());
}

#[test]
fn losses_at_the_node_port_of_a_deleted_node_are_blamed_on_its_rules() {
    let mut run = run_with_deleted_node("NodePort", r#"from: outside, via: "n2""#);
    assert!(lost_between(&mut run, 240, 290) > 0);
    let text = findings(&run, "users");
    assert!(text.contains("kube-proxy rules") && text.contains("node/n2 was deleted"), "{text}");
}

#[test]
fn write_fails_if_the_source_of_the_volume_is_read_only() {
    let container = "image: busybox, command: [sh, -c, 'echo x > /v/f && sleep 3600'], \
                     volumeMounts: [{name: v, mountPath: /v}]";
    for source in [
        "nfs: {server: files, path: /",
        "iscsi: {targetPortal: disks, iqn: 'iqn.2001-04.com.example:a', lun: 0",
    ] {
        for is_read_only in [false, true] {
            let volumes = format!("volumes: [{{name: v, {source}, readOnly: {is_read_only}}}}}]");
            let run = run_until(&scenario_of(&[&deployment(container, &volumes)], ""), &[], 60);
            let text = findings(&run, "deployment/web").to_lowercase();
            assert_eq!(text.contains("read-only"), is_read_only, "{volumes}: {text}");
        }
    }
}
