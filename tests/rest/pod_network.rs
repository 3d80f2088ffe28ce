//! Tests requests from pods and from outside the cluster: DNS, kube-proxy rules, NetworkPolicies, and the
//! servers' responses and logs.

use prova_apimachinery::message::Request;
use serde_json::{Value, json};

use crate::session::RestSession;

const DEFAULT: &str = "/api/v1/namespaces/default";

fn object(kind: &str, name: &str, spec: &Value) -> Value {
    let version = if matches!(kind, "Pod" | "Service") { "v1" } else { "networking.k8s.io/v1" };
    json!({"apiVersion": version, "kind": kind, "metadata": {"name": name, "labels": {"app": name}}, "spec": spec})
}

fn server(name: &str, image: &str, args: &[&str], port: u16) -> [Value; 2] {
    let pod =
        json!({"nodeName": "n1", "containers": [{"name": "c", "image": image, "args": args}]});
    let service = json!({"type": "NodePort", "selector": {"app": name}, "ports": [{"port": 80, "targetPort": port}]});
    [object("Pod", name, &pod), object("Service", name, &service)]
}

fn cluster(objects: &[Value]) -> RestSession {
    let list = json!({"apiVersion": "v1", "kind": "List", "items": objects});
    RestSession::new(&format!(
        r##"(title: "t", until: "20m", cluster: (nodes: [(name: "n", count: 2)]), apply: [inline(r#"{list}"#)])"##
    ))
}

/// Runs a script in a new pod on the other node for 30 s, and returns its log.
fn run_client(session: &mut RestSession, name: &str, script: &str) -> String {
    let container = json!({"name": "c", "image": "busybox:1.36", "command": ["sh", "-c", script]});
    let spec = json!({"nodeName": "n2", "restartPolicy": "Never", "containers": [container]});
    assert_eq!(
        session.send("POST", &format!("{DEFAULT}/pods"), &object("Pod", name, &spec)).0,
        201
    );
    session.advance(30);
    session.run_kubectl(&format!("logs {name}")).1
}

#[track_caller]
fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no `{part}` in:\n{text}");
    }
}

#[test]
fn known_servers_answer_and_log() {
    let echo = server("echo", "hashicorp/http-echo:1.0", &["-text", "{pod} tea"], 5678);
    let mut session = cluster(&[server("web", "nginx:1.27", &[], 80), echo].concat());
    let log = run_client(
        &mut session,
        "a",
        "for u in web web.default/gone echo.default.svc; do wget -qO- $u; done",
    );
    assert_contains(&log, &["<title>Welcome to nginx!", "404 Not Found", "\n{pod} tea\n"]);
    let lines = ["start worker process", "\"GET / HTTP/1.1\" 200", "\"GET /gone HTTP/1.1\" 404"];
    assert_contains(&session.run_kubectl("logs web").1, &lines);
    session.assert_replays();
}

#[test]
fn each_obstacle_has_its_own_error() {
    let peer = json!({"podSelector": {"matchLabels": {"app": "friend"}}});
    let policy =
        json!({"podSelector": {"matchLabels": {"app": "web"}}, "ingress": [{"from": [peer]}]});
    let mut objects =
        [server("web", "nginx:1.27", &[], 80), server("wrong", "nginx:1.27", &[], 81)].concat();
    objects.push(object("NetworkPolicy", "web", &policy));
    let mut session = cluster(&objects);
    for (name, host, expected) in [
        ("friend", "web", "Welcome to nginx"),
        ("stranger", "web", "timed out"),
        ("target-port", "wrong", "Connection refused"),
        ("service-port", "wrong:81", "timed out"),
        ("name", "web.kube-system", "bad address"),
        ("internet", "example.com", "the response of example.com:80/ is not simulated"),
    ] {
        assert_contains(
            &run_client(&mut session, name, &format!("wget -T 2 -qO- {host}")),
            &[expected],
        );
    }
}

#[test]
fn no_script_branches_on_the_body_of_an_unknown_program() {
    let mut session = cluster(&server("api", "acme/api:1", &[], 80));
    assert_contains(&run_client(&mut session, "a", "wget -qO- api"), &["[prova] pod api answered"]);
    let discarded = run_client(&mut session, "c", "wget -qO /dev/null api/absent");
    assert_contains(&discarded, &["[prova] pod api answered"]);
    let log = run_client(&mut session, "b", "wget -qO- api | grep UP || echo down");
    assert!(log.contains("the output of wget is not simulated") && !log.contains("down"), "{log}");
}

#[test]
fn loop_of_requests_is_load_on_its_server() {
    let mut session = cluster(&server("php", "registry.k8s.io/hpa-example", &[], 80));
    run_client(&mut session, "a", "while true; do wget -qO /dev/null php; done");
    session.advance(30);
    let top = session.run_kubectl("top pod php --no-headers").1;
    let millicores =
        top.split_whitespace().nth(1).and_then(|cpu| cpu.trim_end_matches('m').parse::<u32>().ok());
    assert!(millicores > Some(500), "{top}");
}

#[test]
fn ingress_controller_forwards_by_host() {
    // The scenario installs the controller at 1 min.
    let mut session = RestSession::new(include_str!("../../scenarios/ingress.ron"));
    session.advance(95);
    let mut get = |host: &str| {
        let request = json!({"host": "magaza.example", "port": 80, "method": "GET", "path": "/", "headers": [["Host", host]]});
        session.send("POST", "/prova/network", &request).1
    };
    assert_contains(&get("magaza.example").to_string(), &["pod=vitrin-"]);
    assert_eq!(get("other.example")["status"], 404);
}

#[test]
fn clients_outside_reach_node_ports_proxies_and_forwarded_ports() {
    let mut session = cluster(&server("echo", "hashicorp/http-echo:1.0", &["-text=tea"], 5678));
    let spec = session.get(&format!("{DEFAULT}/services/echo")).1["spec"].clone();
    let mut get = |path: &str, host: &Value, port: &Value| {
        session
            .send("POST", path, &json!({"host": host, "port": port, "method": "GET", "path": "/"}))
            .1
    };
    let (network, node) = ("/prova/network", json!("n2"));
    assert_eq!(get(network, &node, &spec["ports"][0]["nodePort"])["body"], "tea\n");
    assert_eq!(get(network, &node, &json!(80))["outcome"], "refused");
    assert_eq!(get(network, &spec["clusterIP"], &json!(80))["outcome"], "timedOut");
    assert_eq!(get(network, &json!("echo"), &json!(80))["outcome"], "noName");
    assert_eq!(
        get(&format!("{DEFAULT}/pods/echo/portforward"), &node, &json!(5678))["body"],
        "tea\n"
    );
    for (path, status, body) in [
        ("pods/echo:5678/proxy/", 200, "tea"),
        ("services/http:echo:80/proxy/health?a=b", 200, r#"{"status":"ok"}"#),
        ("services/echo:81/proxy/", 503, "no service port 81"),
        ("pods/gone/proxy/", 404, "not found"),
    ] {
        let response =
            session.send_and_await_response(Request::new("GET", format!("{DEFAULT}/{path}")));
        assert_contains(&String::from_utf8_lossy(&response.body), &[body]);
        assert_eq!(response.status, status, "{path}");
    }
    let refused =
        session.run_kubectl(&format!("get --raw {DEFAULT}/pods/echo:5678/proxy/ --as ayse"));
    assert_contains(&refused.1, &["cannot get resource \"pods/proxy\""]);
    session.assert_replays();
}

#[test]
fn policy_judges_a_new_pod_by_its_own_labels() {
    let peer = json!({"podSelector": {"matchLabels": {"role": "friend"}}});
    let policy = json!({"podSelector": {}, "ingress": [{"from": [peer]}]});
    let [pod, service] = server("web", "nginx:1.27", &[], 80);
    let mut session = cluster(&[pod, service, object("NetworkPolicy", "web", &policy)]);
    session.advance(30);
    for (role, expected) in [("stranger", "timed out"), ("friend", "Welcome")].repeat(3) {
        let run = "run client --image=busybox:1.36 --rm --attach --restart=Never";
        let line = format!("{run} -l role={role} -- wget -T 2 -qO- web");
        assert_contains(&session.run_kubectl(&line).1, &[expected]);
    }
}

#[test]
fn http_probe_follows_the_served_files() {
    for (path, file) in [("/", "index.html"), ("/ready", "ready")] {
        let probe = json!({"httpGet": {"path": path, "port": 80}});
        let container = json!({"name": "c", "image": "nginx:1.27", "readinessProbe": probe});
        let mut session = cluster(&[object("Pod", "web", &json!({"containers": [container]}))]);
        session.advance(30);
        for (command, ready) in [("cp /etc/hostname", "1/1"), ("rm", "0/1"), ("touch", "1/1")] {
            let line = format!("exec web -- {command} /usr/share/nginx/html/{file}");
            assert_eq!(session.run_kubectl(&line), (0, String::new()));
            session.advance(45);
            assert_contains(&session.run_kubectl("get pod web").1, &[ready]);
        }
    }
}

#[test]
fn ubuntu_has_no_curl() {
    let mut session = cluster(&server("a", "ubuntu:24.04", &["sh", "-c", "curl a; sleep 99"], 80));
    session.advance(30);
    assert_contains(&session.run_kubectl("logs a").1, &["curl: not found"]);
}

#[test]
fn long_listing_goes_on_after_a_file_of_the_image() {
    let mut session = cluster(&server("web", "nginx:1.27", &[], 80));
    session.advance(30);
    let parts = ["? docker-entrypoint.sh\n", " var\n", "is not simulated"];
    assert_contains(&session.run_kubectl("exec web -- ls -l /").1, &parts);
}
