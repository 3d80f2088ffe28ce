//! "What would have helped": one case for each kind of candidate, and the changes that must not be offered.

use serde_json::{Value, json};

use super::{Scenario, deployment, items, kubectl, service};
use crate::{folder, prova, stdout_text};

const TRAFFIC: &str =
    r#"traffic: [(name: "users", service: "web", rate: constant(10), start: "45s")]"#;

/// Confirms all remedies, and returns the texts of the remedies.
fn remedy_texts(scenario: &Scenario) -> Vec<String> {
    let explanation = scenario.json(&["explain"]);
    scenario.confirm_remedies(&explanation);
    let texts = items(&explanation["remedies"]).iter().map(|remedy| remedy["text"].as_str());
    texts.map(|text| text.unwrap().to_owned()).collect()
}

fn assert_best_passes(scenario: &Scenario, parts: &[&str]) {
    let texts = remedy_texts(scenario);
    let best = texts.first().unwrap_or_else(|| panic!("{}", scenario.output(&["explain"])));
    assert!(parts.iter().chain(&["the run passes"]).all(|part| best.contains(part)), "{texts:?}");
}

fn shop(container: &Value) -> Vec<Value> {
    let mut fields = json!({"image": "shop/web:v1", "ports": [{"containerPort": 8080}]});
    fields.as_object_mut().unwrap().extend(container.as_object().unwrap().clone());
    vec![deployment("web", &fields), service("web", "web", 8080)]
}

#[test]
fn value_that_the_diagnosis_compared_is_corrected() {
    let settings = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}, "data": {"colour": "red"}});
    let variable = json!([{"name": "C", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "color"}}}]);
    let cases = [
        (json!({}), service("web", "web", 81), "targetPort of service/web to 80"),
        (json!({}), service("web", "webb", 80), "selector of service/web to app=web"),
        (
            json!({"envFrom": [{"configMapRef": {"name": "setings"}}]}),
            settings.clone(),
            "to settings",
        ),
        (json!({"env": variable}), settings.clone(), "key of deployment/web to colour"),
        (json!({"readinessProbe": {"httpGet": {"port": 81}}}), settings.clone(), "httpGet.port"),
        (json!({"resources": {"limits": {"memory": "1Mi"}}}), settings.clone(), "limits.memory"),
        (json!({"resources": {"requests": {"memory": "128Gi"}}}), settings.clone(), "to 128Mi"),
        (json!({"resources": {"requests": {"cpu": "12"}}}), settings, "requests.cpu"),
    ];
    for (container, other, expected) in cases {
        let objects = vec![deployment("web", &container), other];
        assert_best_passes(&Scenario::new("values", objects, r#"until: "2m""#), &[expected]);
    }
}

#[test]
fn question_before_the_end_gets_the_remedies_of_the_whole_run() {
    let objects = vec![deployment("web", &json!({})), service("web", "web", 81)];
    let scenario = Scenario::new("early", objects, r#"until: "2m""#);
    let remedies = scenario.json(&["explain", "service/web", "--at", "60s"])["remedies"].take();
    assert_eq!(remedies[0]["passes"], true, "{remedies}");
}

#[test]
fn two_faults_get_one_remedy_with_two_commands() {
    let probe = json!({"readinessProbe": {"tcpSocket": {"port": 81}}});
    let objects = vec![deployment("web", &probe), service("web", "web", 82)];
    assert_best_passes(
        &Scenario::new("two", objects, r#"until: "2m""#),
        &["targetPort", "tcpSocket.port"],
    );
}

#[test]
fn slow_start_gets_a_startup_probe_and_keeps_its_liveness_probe() {
    let objects =
        shop(&json!({"livenessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 3}}));
    let fields = r#"until: "3m", cluster: (images: {"shop/web": (start: "30s", ready: "30s")})"#;
    assert_best_passes(&Scenario::new("startup", objects, fields), &["startupProbe"]);
}

#[test]
fn rollout_that_loses_requests_gets_a_readiness_probe() {
    let fields = format!(
        r#"until: "3m", cluster: (images: {{"shop/web": (start: "10s", ready: "10s")}}), {TRAFFIC},
        expect: [requests(lost_at_most: 5)]"#
    );
    // Without this hook, the old pods lose requests too, and no single change makes the run pass.
    let hook = json!({"lifecycle": {"preStop": {"sleep": {"seconds": 5}}}});
    let scenario = Scenario::new("readiness", shop(&hook), &fields)
        .step(70, r#"set_image("deployment/web", "shop/web:v2")"#);
    assert_best_passes(&scenario, &["readinessProbe"]);
}

#[test]
fn recreate_strategy_is_named_for_its_outage_and_replaced() {
    let probe = json!({"readinessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 2},
        "lifecycle": {"preStop": {"sleep": {"seconds": 5}}}});
    let mut objects = shop(&probe);
    objects[0]["spec"]["strategy"] = json!({"type": "Recreate"});
    let fields = format!(r#"until: "2m", {TRAFFIC}, expect: [requests(lost_at_most: 0)]"#);
    let scenario = Scenario::new("recreate", objects, &fields)
        .step(60, r#"set_image("deployment/web", "shop/web:v2")"#);
    assert!(scenario.text(&["explain", "users"]).contains("has the Recreate strategy"));
    assert_best_passes(&scenario, &["RollingUpdate"]);
}

#[test]
fn budget_that_blocks_a_drain_is_changed_and_not_deleted() {
    let budget = json!({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "web"},
        "spec": {"maxUnavailable": 0, "selector": {"matchLabels": {"app": "web"}}}});
    let fields = r#"until: "3m", cluster: (nodes: [(name: "n", count: 2)])"#;
    let scenario = Scenario::new("budget", vec![deployment("web", &json!({})), budget], fields);
    assert_best_passes(&scenario.step(40, r#"drain("n1")"#), &["maxUnavailable: 1"]);
}

#[test]
fn remedy_does_not_undo_a_step() {
    let objects = vec![deployment("web", &json!({})), service("web", "web", 80)];
    let scenario = Scenario::new("undo", objects, r#"until: "2m""#).step(
        40,
        &kubectl(r#"patch service web -p '{"spec":{"ports":[{"port":80,"targetPort":81}]}}'"#),
    );
    assert_eq!(scenario.blamed(&["explain"]), [40]);
    assert_eq!(remedy_texts(&scenario), [""; 0]);
}

#[test]
fn remedy_does_not_borrow_an_unrelated_or_replace_a_deleted_object() {
    let secret =
        |name: &str| json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}});
    let web = deployment("web", &json!({"envFrom": [{"secretRef": {"name": "web-keys"}}]}));
    let unrelated =
        Scenario::new("unrelated", vec![web.clone(), secret("payments")], r#"until: "2m""#);
    let deleted = Scenario::new(
        "deleted",
        vec![web, secret("web-keys"), secret("web-key")],
        r#"until: "2m""#,
    )
    .step(30, &kubectl("delete secret web-keys"))
    .step(40, r#"restart("deployment/web")"#);
    for scenario in [unrelated, deleted] {
        assert_eq!(scenario.json(&["run"])["status"], "failed");
        assert_eq!(remedy_texts(&scenario), [""; 0]);
    }
}

#[test]
fn budget_that_only_blocks_the_drain_is_no_remedy() {
    let fields = format!(
        r#"until: "3m", cluster: (nodes: [(name: "n", count: 1)]), {TRAFFIC}, expect: [requests(lost_at_most: 0)]"#
    );
    let scenario = Scenario::new("blocked", shop(&json!({})), &fields).step(60, r#"drain("n1")"#);
    assert_eq!(remedy_texts(&scenario), [""; 0]);
    assert!(scenario.text(&["explain"]).contains("none makes the whole run pass"));
}

#[test]
fn setting_is_offered_with_its_measured_effect_only_where_it_helps() {
    let explain = |args: &[&str]| {
        let args = [&["explain"], args, &["--lang", "en"]].concat();
        stdout_text(&prova(&args, &folder("replayed-settings")))
    };
    let text = explain(&["node-failure", "orders"]);
    let (_, remedies) = text.split_once("What would have helped").expect(&text);
    let (words, rest) = remedies.split_once("\n    --set ").expect(&text);
    let words = words.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains("evict pods after 150 s instead of 300 s: "), "{text}");
    assert!(words.ends_with("lost instead of 783 (all clients: 808 instead of 1,125)"), "{text}");
    assert!(rest.starts_with("default-unreachable-toleration-seconds=150\n"), "{text}");
    let text = explain(&["kubelet-certificate"]);
    assert!(!text.contains("--set node-monitor-grace-period"), "{text}");
}

#[test]
fn no_wait_is_shortened_below_its_floor() {
    let fields = format!(r#"until: "4m", {TRAFFIC}, expect: [requests(lost_at_most: 0)]"#);
    let mut objects = shop(&json!({}));
    objects[0]["spec"]["replicas"] = json!(1);
    // The Recreate strategy rules out more replicas, so only settings remain.
    objects[0]["spec"]["strategy"] = json!({"type": "Recreate"});
    let mut scenario =
        Scenario::new("floors", objects, &fields).step(60, r#"crash(host_of("deployment/web"))"#);
    let settings = ["default-unreachable-toleration-seconds=100", "node-monitor-grace-period=38s"];
    scenario.options.extend(settings.iter().flat_map(|one| ["--set", one]).map(str::to_owned));
    let remedies = scenario.json(&["explain"])["remedies"].take();
    let offered: Vec<&str> =
        items(&remedies).iter().filter_map(|one| one["set"].as_str()).collect();
    assert_eq!(
        offered,
        ["default-unreachable-toleration-seconds=30", "node-monitor-grace-period=20s"]
    );
}

#[test]
fn slow_pull_gets_no_faster_network() {
    let fields =
        format!(r#"until: "4m", cluster: (images: {{"shop/web": (size: "4Gi")}}), {TRAFFIC}"#);
    let scenario = Scenario::new("pull", shop(&json!({})), &fields);
    assert!(scenario.json(&["run"])["requests"]["lost"].as_u64() > Some(100));
    assert!(!scenario.text(&["explain", "users"]).contains("--set"));
}

#[test]
fn key_or_label_with_another_meaning_is_not_offered() {
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "db"}, "stringData": {"DB_HOST": "db"}});
    let variable =
        json!([{"name": "P", "valueFrom": {"secretKeyRef": {"name": "db", "key": "DB_PORT"}}}]);
    let mut other_architecture = deployment("web", &json!({}));
    other_architecture["spec"]["template"]["spec"]["nodeSelector"] =
        json!({"kubernetes.io/arch": "arm64"});
    let cases = [
        vec![deployment("web", &json!({"env": variable})), secret],
        vec![other_architecture],
        vec![deployment("web", &json!({})), service("payments", "payments", 80)],
    ];
    for objects in cases {
        let scenario = Scenario::new("meaning", objects, r#"until: "2m""#);
        assert_eq!(scenario.json(&["run"])["status"], "failed");
        assert_eq!(remedy_texts(&scenario), [""; 0]);
    }
}

#[test]
fn rehearsed_fault_gets_no_advice_that_only_postpones_it() {
    let limited = json!({"resources": {"limits": {"memory": "128Mi"}}});
    let fields = r#"until: "2m", traffic: [(name: "users", service: "web", rate: constant(50), start: "45s")],
        cluster: (images: {"shop/web": (stop: "50ms")})"#;
    let cases = [
        (r#"memory_leak(of: "deployment/web", by: "150Mi", over: "20s")"#, "limits.memory of"),
        (r#"scale("deployment/web", 0)"#, "preStop hook that"),
    ];
    for (step, advice) in cases {
        let scenario = Scenario::new("postponed", shop(&limited), fields).step(100, step);
        let text = scenario.text(&["explain", "users"]);
        assert!(text.contains("cause: at 100"), "{text}");
        assert!(!text.contains(advice) && !text.contains("correct the step"), "{text}");
    }
}

#[test]
fn each_client_gets_only_the_remedy_for_its_own_losses() {
    let objects =
        ["web", "api"].map(|name| [deployment(name, &json!({})), service(name, name, 81)]);
    let fields = r#"until: "2m", traffic: [(name: "few", service: "web", rate: constant(1), start: "45s"),
        (name: "many", service: "api", rate: constant(30), start: "45s")]"#;
    let scenario = Scenario::new("clients", objects.concat(), fields);
    for (subject, service) in [("few", "web"), ("many", "api"), ("service/web", "web")] {
        let remedies = scenario.json(&["explain", subject])["remedies"].take();
        let [remedy] = items(&remedies) else { panic!("{subject}: {remedies}") };
        let text = remedy["text"].as_str().unwrap();
        assert!(text.contains(&format!("targetPort of service/{service} to 80:")), "{text}");
        assert_eq!(text.contains(": 0 requests lost instead of"), !subject.contains('/'), "{text}");
        assert_eq!(scenario.with_remedy(remedy).json(&["run"])["requests"]["lost"], remedy["lost"]);
    }
}

#[test]
fn workload_gets_its_remedy_although_another_one_still_fails_the_run() {
    let probe = json!({"readinessProbe": {"tcpSocket": {"port": 81}}});
    let objects = vec![deployment("web", &probe), deployment("api", &probe)];
    let scenario = Scenario::new("workloads", objects, r#"until: "2m""#);
    let remedies = scenario.json(&["explain", "deployment/web"])["remedies"].take();
    let [remedy] = items(&remedies) else { panic!("{remedies}") };
    let effect =
        "of deployment/web to 80: this repairs deployment/web; the run still does not pass";
    assert!(remedy["text"].as_str().unwrap().ends_with(effect), "{remedy}");
    let repaired = scenario.with_remedy(remedy);
    assert_eq!(repaired.json(&["explain", "deployment/web"])["diagnosis"], json!([]));
    assert_eq!(repaired.json(&["run"])["status"], "failed");
}

#[test]
fn quota_is_raised_for_the_missing_pods() {
    let quota = json!({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team"},
        "spec": {"hard": {"requests.cpu": "500m"}}});
    let web = deployment("web", &json!({"resources": {"requests": {"cpu": "400m"}}}));
    let scenario = Scenario::new("quota", vec![quota, web], r#"until: "2m""#);
    assert_best_passes(&scenario, &["raise requests.cpu of quota default/team to 800m"]);
}

#[test]
fn remedy_is_for_the_service_at_which_the_requests_were_lost() {
    let probe = json!({"readinessProbe": {"tcpSocket": {"port": 80}}});
    let objects = ["front", "back"].map(|name| [deployment(name, &probe), service(name, name, 80)]);
    let fields = r#"until: "2m", expect: [requests(lost_at_most: 0)],
        traffic: [(name: "users", service: "front", through: ["back"], rate: constant(40), start: "45s")]"#;
    let scenario =
        Scenario::new("tiers", objects.concat(), fields).step(60, r#"restart("deployment/back")"#);
    assert_best_passes(&scenario, &["deployment/back a preStop hook"]);
}

#[test]
fn pending_pod_gets_no_hook_for_the_requests_that_an_earlier_rollout_lost() {
    let probe = json!({"readinessProbe": {"tcpSocket": {"port": 80}}});
    let objects = vec![deployment("web", &probe), service("web", "web", 80)];
    let fields = r#"until: "2m", traffic: [(name: "users", service: "web", rate: constant(40), start: "45s")],
        expect: [eventually(that: ready("deployment/web"))]"#;
    let scenario = Scenario::new("pending-hook", objects, fields)
        .step(60, r#"restart("deployment/web")"#)
        .step(100, r#"crash(scheduler(1))"#)
        .step(101, r#"scale("deployment/web", 5)"#);
    assert!(scenario.text(&["explain", "users"]).contains("a preStop hook that"));
    let text = scenario.text(&["explain", "pod/web"]);
    assert!(text.contains("no scheduler leads") && !text.contains("a preStop hook that"), "{text}");
}

#[test]
fn run_that_passes_is_not_said_to_need_a_change_to_pass() {
    let fields = format!(
        r#"until: "3m", cluster: (nodes: [(name: "n", count: 1)]), {TRAFFIC}, expect: [requests(lost_at_least: 1)]"#
    );
    let scenario = Scenario::new("passing", shop(&json!({})), &fields).step(60, r#"drain("n1")"#);
    assert_eq!(scenario.json(&["run"])["status"], "passed");
    let text = scenario.text(&["explain"]);
    assert!(text.contains("none saves requests") && !text.contains("run pass"), "{text}");
}
