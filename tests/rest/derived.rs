//! Tests API data that is computed from other state: Endpoints, the metrics server's objects and the flags of
//! the control plane pods.

use prova_apimachinery::kubectl_rules::LAST_APPLIED;
use prova_apimachinery::message::Request;
use prova_runner::ClientOutput;
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use serde_json::{Value, json};

use crate::session::{EMPTY, MERGE, RestSession, make_deployment};

const CORE: &str = "/api/v1/namespaces/default";
const METRICS_SERVER: &str = "/apis/apps/v1/namespaces/kube-system/deployments/metrics-server";

fn create(session: &mut RestSession, plural: &str, name: &str, mut object: Value) {
    object["metadata"] = json!({"name": name, "labels": {"app": "web"}});
    let (code, response) = session.send("POST", &format!("{CORE}/{plural}"), &object);
    assert_eq!(code, 201, "{response}");
}

fn create_pod(session: &mut RestSession, name: &str, port: (&str, u16), gates: &Value) {
    let container = json!({"name": "c", "image": "nginx:1.27", "ports": [{"name": port.0, "containerPort": port.1}]});
    create(
        session,
        "pods",
        name,
        json!({"spec": {"containers": [container], "readinessGates": gates}}),
    );
}

fn create_service(session: &mut RestSession, name: &str, selector: &Value) {
    let ports = json!([{"port": 80, "targetPort": "http"}]);
    create(session, "services", name, json!({"spec": {"selector": selector, "ports": ports}}));
}

/// Returns a command's output with single spaces between its words.
fn kubectl(session: &mut RestSession, line: &str) -> String {
    session.run_kubectl(line).1.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_prints(session: &mut RestSession, line: &str, part: &str) {
    let output = kubectl(session, line);
    assert!(output.contains(part), "{line}: {output}");
}

#[test]
fn endpoints_group_pods_by_port_and_readiness() {
    let mut session = RestSession::new(EMPTY);
    create_pod(&mut session, "ready", ("http", 80), &json!([]));
    create_pod(&mut session, "gated", ("http", 8080), &json!([{"conditionType": "a.example/b"}]));
    create_pod(&mut session, "portless", ("other", 80), &json!([]));
    create_service(&mut session, "web", &json!({"app": "web"}));
    create_service(&mut session, "web-empty", &json!({"app": "none"}));
    create(
        &mut session,
        "services",
        "web-all",
        json!({"spec": {"selector": {"app": "web"}, "clusterIP": "None"}}),
    );
    session.advance(60);
    let path = "{range .subsets[*]}<{..port}/{.addresses..name}/{.notReadyAddresses..name}>{end}.";
    assert_prints(
        &mut session,
        &format!("get ep web -o jsonpath='.{path}'"),
        ".<80/ready/><8080//gated>.",
    );
    assert_prints(&mut session, "get ep --chunk-size 1", "web-empty <none>");
    assert_prints(
        &mut session,
        "get ep -l service.kubernetes.io/headless -o yaml",
        "name: portless",
    );
    assert_prints(&mut session, "describe ep web", "NotReadyAddresses: 10.");
    assert_prints(&mut session, "get ep kubernetes", ":6443");
    assert_prints(&mut session, "get ep -n kube-system", ":53");
    assert_prints(&mut session, "get svc -n kube-system", "9153/TCP 90s");
    assert_prints(&mut session, "get svc kube-dns -n kube-system -o yaml", "uid:");
    assert_prints(&mut session, "delete ep web --as nobody", "Forbidden");
}

#[test]
fn service_without_selector_has_only_written_endpoints() {
    let mut session = RestSession::new(EMPTY);
    create_service(&mut session, "db", &json!({}));
    assert_prints(&mut session, "get ep db", "NotFound");
    let subsets = json!([{"addresses": [{"ip": "192.0.2.1"}], "ports": [{"port": 5432}]}]);
    create(&mut session, "endpoints", "db", json!({"subsets": subsets}));
    assert_prints(&mut session, "get ep", "db 192.0.2.1:5432");
    kubectl(&mut session, r#"patch svc db -p '{"spec":{"selector":{"app":"none"}}}'"#);
    assert_prints(&mut session, "get ep", "db <none>");
}

#[test]
fn written_endpoints_go_with_their_service() {
    let mut session = RestSession::new(EMPTY);
    create_service(&mut session, "db", &json!({}));
    let subsets = json!([{"addresses": [{"ip": "192.0.2.1"}], "ports": [{"port": 5432}]}]);
    create(&mut session, "endpoints", "db", json!({"subsets": subsets}));
    session.advance(5);
    kubectl(&mut session, "delete svc db --dry-run=server");
    assert_prints(&mut session, "get ep", "db 192.0.2.1:5432");
    kubectl(&mut session, "delete svc db");
    assert_prints(&mut session, "get ep db", "NotFound");
    session.advance(10);
    assert!(!kubectl(&mut session, "get endpointslices").contains("192.0.2.1"));
}

#[test]
fn watch_reports_each_change_of_endpoints_once() {
    let mut session = RestSession::new(EMPTY);
    create_pod(&mut session, "ready", ("http", 80), &json!([]));
    session.advance(40);
    let list = session.get(&format!("{CORE}/endpoints")).1;
    let version = list["metadata"]["resourceVersion"].as_str().expect("a version");
    create_service(&mut session, "web", &json!({"app": "web"}));
    for line in ["annotate svc web a=b", "delete pod ready", "delete svc web"] {
        session.advance(5);
        kubectl(&mut session, line);
    }
    session.send_and_await_output(Request::new(
        "GET",
        format!("{CORE}/endpoints?watch=1&resourceVersion={version}"),
    ));
    session.unread.extend(session.clients.poll(&mut session.timeline, true));
    let mut events = Vec::new();
    for (_, output) in &session.unread {
        if let ClientOutput::Data(bytes) = output {
            let lines = serde_json::Deserializer::from_slice(bytes).into_iter::<Value>().flatten();
            events.extend(
                lines.map(|event| json!([event["type"], event["object"]["subsets"].is_array()])),
            );
        }
    }
    assert_eq!(
        json!(events),
        json!([["ADDED", false], ["MODIFIED", true], ["MODIFIED", false], ["DELETED", false]])
    );
}

#[test]
fn metrics_server_objects_exist_only_with_the_add_on() {
    let mut session = RestSession::new(EMPTY);
    assert_prints(&mut session, "get deploy -A", "metrics-server 1/1");
    assert_prints(&mut session, "get deploy", "No resources found");
    assert_prints(&mut session, "get apiservices", "kube-system/metrics-server True");
    let mut session = RestSession::new(&EMPTY.replace("(nodes:", "(addons: [], nodes:"));
    assert_eq!(session.get(METRICS_SERVER).0, 404);
}

#[test]
fn applied_manifest_replaces_a_derived_object() {
    let mut session = RestSession::new(EMPTY);
    let manifest = make_deployment("metrics-server", 2).to_string();
    let patch = json!({"metadata": {"annotations": {LAST_APPLIED: manifest}}});
    assert_eq!(session.send_as("PATCH", METRICS_SERVER, (MERGE, &patch)).0, 201);
    session.advance(30);
    assert_prints(&mut session, "get deploy -A", "metrics-server 2/2");
    session.assert_replays();
}

#[test]
fn control_plane_pods_show_the_settings_as_flags() {
    let settings = r#"(settings: {"node-monitor-grace-period": "20s", "election-timeout": "2s",
        "HPAScaleToZero": "false", "apiserver-write-cost": "2ms"}, nodes:"#;
    let mut session = RestSession::new(&EMPTY.replace("(nodes:", settings));
    let flags = kubectl(&mut session, "get pods -n kube-system -o jsonpath={..command[*]}");
    for flag in [
        "--authorization-mode=Node,RBAC",
        "--node-monitor-grace-period=20s",
        "--election-timeout=2000",
        "--feature-gates=HPAScaleToZero=false",
    ] {
        assert!(flags.contains(flag), "{flag}: {flags}");
    }
    assert!(!flags.contains("write-cost") && !flags.contains("event-ttl"), "{flags}");
}

#[test]
fn managed_endpoints_accept_writes_and_go_with_their_service() {
    let mut session = RestSession::new(EMPTY);
    create_service(&mut session, "web", &json!({"app": "web"}));
    session.advance(5);
    let (collection, target) = (format!("{CORE}/endpoints"), format!("{CORE}/endpoints/web"));
    assert_eq!(session.send("POST", &collection, &json!({"metadata": {"name": "web"}})).0, 409);
    let stale = json!({"metadata": {"name": "web", "resourceVersion": "1"}});
    assert_eq!(session.send("PUT", &target, &stale).0, 409);
    let (code, output) = session.run_kubectl("delete ep web --timeout=5s");
    assert!(code == 0 && output.contains("deleted"), "{output}");
    assert_prints(&mut session, "label ep web tier=front", "labeled");
    assert_prints(&mut session, "annotate ep web note=kept", "annotated");
    assert_prints(&mut session, "get ep -l tier=front", "web <none>");
    create_pod(&mut session, "ready", ("http", 80), &json!([]));
    session.advance(40);
    assert_prints(&mut session, "get ep -l tier=front", "No resources found");
    let (_, patched) = session.send_as("PATCH", &target, (MERGE, &json!({})));
    assert_eq!(patched["metadata"]["annotations"]["note"], "kept");
    assert_eq!(patched["subsets"][0]["addresses"][0]["targetRef"]["name"], "ready");
    let patch = Request::new("PATCH", &target).with_body(MERGE, &json!({"subsets": null}));
    assert!(session.send_and_await_response(patch).warnings.concat().contains("has no effect"));
    kubectl(&mut session, "delete svc web");
    session.advance(5);
    assert_eq!(session.get(&target).0, 404);
    session.assert_replays();
}

#[test]
fn dump_of_a_simulated_cluster_loads_without_the_metrics_server() {
    let dump = RestSession::new(EMPTY).run_kubectl("get nodes,deploy,rs,pods -A -o yaml").1;
    assert!(dump.contains("name: metrics-server"));
    let sources = InMemorySources::new().with("dump.yaml", dump);
    let plan = load(&["dump.yaml"], &Overrides::default(), &sources).value.expect("a plan");
    let objects = &plan.cluster.snapshot.as_ref().expect("a snapshot").objects;
    let has = |name: &str| objects.iter().any(|object| object.meta().name == name);
    assert!(has("coredns") && !has("metrics-server"));
}
