//! Tests diagnoses in which another fact, or the wording of a message, could be mistaken for the cause.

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

#[test]
fn output_of_a_probe_is_not_taken_for_its_timeout() {
    let probe = |script: &str| {
        let probe = json!({"exec": {"command": ["sh", "-c", script]}});
        diagnosis(&probed("probe-output", &json!({"readinessProbe": probe})), &["deployment/web"])
    };
    let (printed, slow) = (probe("echo the database timed out; exit 1"), probe("sleep 5"));
    assert!(printed.contains("readinessProbe") && !printed.contains("no answer"), "{printed}");
    assert!(slow.contains("no answer within 1 s"), "{slow}");
}

#[test]
fn probe_of_each_container_is_explained_with_its_own_output() {
    let container = |name: &str| {
        let script = format!("echo {name} | tr a-z A-Z; exit 1");
        json!({"name": name, "image": "busybox:1.36", "command": ["sleep", "3600"],
            "readinessProbe": {"exec": {"command": ["sh", "-c", script]}}})
    };
    let mut scenario = probed("two-probes", &json!({}));
    scenario.objects[0]["spec"]["template"]["spec"]["containers"] =
        json!([container("first"), container("second")]);
    let text = diagnosis(&scenario, &["deployment/web"]);
    for name in ["first", "second"] {
        assert_eq!(text.contains(name), text.contains(&name.to_uppercase()), "{text}");
    }
    assert!(text.contains("FIRST") || text.contains("SECOND"), "{text}");
}
