//! Tests that the chain of a problem leads back to its origin, and that a problem without one has no chain.

use prova_narration::explanation::Explanation;
use prova_runner::Run;
use prova_ui_texts::Lang;

use super::{built_in, deployment, explain_named, run_until, scenario_of};

fn run_with(cluster: &str, steps: &str, secs: u64) -> Run {
    let scenario = format!(r#"(title: "t", until: "4m", cluster: ({cluster}), steps: [{steps}])"#);
    run_until(&scenario, &[], secs)
}

fn root_of(run: &Run, subject: &str) -> Option<String> {
    explain_named(run, subject, Lang::En).root().map(|root| root.text.clone())
}

fn text_of(explanation: &Explanation) -> String {
    let lines = explanation.findings().into_iter().map(|(_, finding)| finding.text.as_str());
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn component_that_waits_for_its_lease_is_traced_to_its_crash_and_not_to_its_restart() {
    let steps = r#"(at: "60s", do: crash(controller_manager(1))), (at: "120s", do: recover(controller_manager(1)))"#;
    let run = run_with("", steps, 125);
    assert!(!explain_named(&run, "controller-manager", Lang::En).is_well());
    assert!(root_of(&run, "controller-manager").is_some_and(|root| root.contains("crashed")));
}

#[test]
fn missing_leader_is_not_traced_to_the_election_of_the_previous_one() {
    let steps =
        r#"(at: "30s", do: crash(leader(scheduler))), (at: "80s", do: crash(leader(scheduler)))"#;
    let mut run = run_with("control_planes: 3, etcd: 3", steps, 70);
    // While a standby leads, its election tells what followed the crash.
    let replaced = explain_named(&run, "scheduler", Lang::En);
    assert!(replaced.chain[0].text.contains("leads"), "{replaced:?}");

    run.play_until(prova_kernel::SimTime::from_secs(85));
    let leaderless = explain_named(&run, "scheduler", Lang::En);
    let times: Vec<u64> = leaderless.chain.iter().map(|link| link.at.as_secs()).collect();
    assert_eq!(times, [80], "{leaderless:?}");
}

#[test]
fn lost_orders_are_not_traced_to_the_installation() {
    let steps = r#"steps: [(at: "430s", do: recover(node("n2"))), (at: "450s", do: restart("deployment/database")),"#;
    let run = run_until(&built_in("node-failure").replace("steps: [", steps), &[], 500);
    let explanation = explain_named(&run, "cluster", Lang::En);
    assert!(text_of(&explanation).contains("orders are lost"), "{explanation:?}");
    assert!(explanation.chain.is_empty(), "{explanation:?}");
}

#[test]
fn service_whose_pods_have_a_problem_is_not_traced_to_the_installation() {
    let deletion =
        r#"(at: "73s", do: delete("service/backend")), (at: "113s", do: crash(node("n2"))),"#;
    let scale_up = r#"(at: "127s", do: scale("deployment/database", 20)),"#;
    let restart = r#"(at: "54s", do: container_crash("deployment/database")),"#;
    let cases = [
        (deletion, 117, "siparişler"),
        (scale_up, 161, "service/database"),
        (restart, 68, "service/database"),
    ];
    for (steps, secs, subject) in cases {
        let scenario = built_in("leader-election").replace("steps: [", &format!("steps: [{steps}"));
        let explanation = explain_named(&run_until(&scenario, &[], secs), subject, Lang::En);
        assert!(text_of(&explanation).contains("ready endpoints"), "{explanation:?}");
        let root = explanation.root().map(|root| &root.text);
        assert!(!root.is_some_and(|root| root.contains("kubectl apply")), "{explanation:?}");
    }
}

#[test]
fn service_that_waits_for_a_pod_of_the_same_name_is_traced_to_its_deletion() {
    let set = "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, \
        template: {metadata: {labels: {app: web}}, spec: {terminationGracePeriodSeconds: 1, containers: [{name: web, image: nginx, \
        readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 10}}]}}}}";
    let service = "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}";
    let scenario = scenario_of(&[set, service], r#"(at: "60s", do: delete("pod/web-0"))"#);
    let root = root_of(&run_until(&scenario, &[], 67), "service/web");
    assert!(root.as_ref().is_some_and(|root| root.contains("delete pod web-0")), "{root:?}");
}

#[test]
fn healthy_pod_keeps_the_chain_of_its_latest_change() {
    let run = run_until(&scenario_of(&[&deployment("image: nginx:1.27", "")], ""), &[], 60);
    assert!(root_of(&run, "pod/web").is_some_and(|root| root.contains("kubectl apply")));
}

#[test]
fn lossy_link_is_named_only_if_it_can_hinder_the_election() {
    let leaderless_texts = |loss: &str, later_steps: &str| {
        let steps = format!(
            r#"(at: "15s", do: crash(etcd(1))), (at: "40s", do: slow_link(etcd(2), etcd(3), loss: {loss})), {later_steps}"#
        );
        let mut run = run_with("control_planes: 3, etcd: 3", &steps, 40);
        let mut texts = Vec::new();
        for second in 41..90 {
            run.play_until(prova_kernel::SimTime::from_secs(second));
            let explanation = explain_named(&run, "etcd", Lang::En);
            let root = explanation.root().map_or("", |root| root.text.as_str());
            texts.push(format!("{}\nroot: {root}", text_of(&explanation)));
        }
        texts.retain(|text| text.contains("no leader"));
        assert!(!texts.is_empty());
        texts
    };

    for text in leaderless_texts("0.5", "") {
        let (findings, root) = text.split_once("root:").expect("a root");
        assert!(findings.contains("50% packet loss") && root.contains("packet loss"), "{text}");
    }
    let restart = r#"(at: "50s", do: crash(leader(etcd), for: "500ms"))"#;
    for text in leaderless_texts("0.01", restart) {
        assert!(!text.contains("packet loss"), "{text}");
    }
}

#[test]
fn quota_is_explained_only_by_its_own_refusals() {
    let quota = |name: &str, hard: &str| {
        format!(
            "{{apiVersion: v1, kind: ResourceQuota, metadata: {{name: {name}}}, spec: {{hard: {{{hard}}}}}}}"
        )
    };
    let web = deployment("image: nginx:1.27", "");
    for hard in ["pods: '0'", "requests.cpu: '1'"] {
        let (roomy, full) = (quota("team", "configmaps: '50'"), quota("team-pods", hard));
        let run = run_until(&scenario_of(&[&roomy, &full, &web], ""), &[], 60);
        let explain = |name: &str| {
            let key = prova_api::ObjectKey::new("default", name);
            let subject = super::Subject::Object(prova_api::Kind::ResourceQuota, key);
            text_of(&super::explain(&run, &subject, Lang::En))
        };
        assert!(explain("team-pods").contains("deployment/web"), "{hard}");
        assert_eq!(explain("team"), "", "{hard}");
    }
}
