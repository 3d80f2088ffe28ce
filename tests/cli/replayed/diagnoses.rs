//! Diagnoses in which a second fact, or the wording of a message, could be taken for the reason.

use serde_json::{Value, json};

use super::{Scenario, deployment, kubectl, service};

fn shop(name: &str, client: &str) -> Scenario {
    let container = json!({"image": "shop/web:v1", "ports": [{"containerPort": 8080}],
        "readinessProbe": {"httpGet": {"port": 8080}, "periodSeconds": 3}});
    let objects = vec![deployment("web", &container), service("web", "web", 8080)];
    let traffic =
        format!(r#"name: "users", service: "web", rate: constant(3), start: "30s", {client}"#);
    Scenario::new(name, objects, &format!(r#"until: "2m", traffic: [({traffic})]"#))
}

fn diagnosis(scenario: &Scenario, args: &[&str]) -> String {
    scenario.json(&[&["explain"], args].concat())["diagnosis"].to_string()
}

fn probed(name: &str, container: &Value) -> Scenario {
    Scenario::new(name, vec![deployment("web", container)], r#"until: "2m""#)
}

#[test]
fn slow_pod_is_not_the_reason_for_an_unfinished_rollout() {
    let slow = shop("slow", "").step(50, r#"slow_app("deployment/web", by: "100ms")"#);
    let restarted = slow.clone().step(85, r#"restart("deployment/web")"#);
    let text = diagnosis(&restarted, &["deployment/web", "--at", "88s"]);
    assert!(text.contains("answers slowly") && !text.contains("has not finished"), "{text}");
    let stuck = slow.step(85, &kubectl("set image deployment/web app=nginx:88.88"));
    let text = diagnosis(&stuck, &["deployment/web"]);
    assert!(text.contains("has not finished") && text.contains("nginx:88.88"), "{text}");
    assert!(!text.contains("answers slowly"), "{text}");
}

#[test]
fn stale_service_rules_are_named_instead_of_a_missing_hook() {
    let scenario = shop("stale-rules", r#"from: node("n1")"#)
        .step(50, r#"crash(proxy("n1"))"#)
        .step(80, r#"restart("deployment/web")"#);
    let text = scenario.text(&["explain", "users"]);
    assert!(text.contains("kube-proxy on n1 does not run") && !text.contains("preStop"), "{text}");
}

#[test]
fn explanation_of_an_inconclusive_run_says_what_stays_open() {
    let container = json!({"image": "shop/web:v1", "livenessProbe": {"tcpSocket": {"port": 9090}}});
    let text = probed("inconclusive", &container).text(&["explain"]);
    assert!(text.contains("? inconclusive") && text.contains("9090"), "{text}");
}
