//! Requests fail as soon as a dependency is unavailable: a webhook, cluster DNS or a backend.

use super::{assert_contains_all, dir_with_file, run_ok};

/// Runs a scenario, asserts that its expectations hold, and returns its output.
fn assert_passes(name: &str, scenario: &str) -> String {
    run_ok(&["run", "a.ron"], &dir_with_file(name, "a.ron", scenario))
}

/// An admission webhook that runs in a pod on `n1` and takes one second to review each ConfigMap.
const WEBHOOK: &str = r#"
{apiVersion: v1, kind: Pod, metadata: {name: guard, labels: {app: guard}},
 spec: {restartPolicy: Never, containers: [{name: c, image: "a/guard:1", ports: [{containerPort: 8443}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: guard},
 spec: {selector: {app: guard}, ports: [{port: 443, targetPort: 8443}]}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: a},
 webhooks: [{name: guard.a.example, clientConfig: {service: {name: guard, namespace: default, port: 443}},
  timeoutSeconds: 3, sideEffects: None, admissionReviewVersions: [v1],
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}],
  objectSelector: {matchLabels: {a: b}}}]}"#;

#[test]
fn webhook_call_fails_as_soon_as_its_pod_is_unavailable() {
    let create = |name: &str| {
        let meta = format!("{{name: {name}, labels: {{a: b}}}}");
        format!(r#"apply(inline("{{apiVersion: v1, kind: ConfigMap, metadata: {meta}}}"))"#)
    };
    let (early, late) = (create("early"), create("late"));
    let deny_all = r#"apply(inline("{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p}, spec: {podSelector: {}}}"))"#;
    let timeout = "context deadline exceeded";
    for (at, fault, error) in [
        ("39s", r#"crash(node("n1"))"#, timeout),
        ("39s", r#"partition(a: [node("n1")], b: [control_plane(1)], one_way: true)"#, timeout),
        ("39s", r#"hang(of: "pod/guard")"#, timeout),
        ("39s", r#"slow_app(of: "pod/guard", by: "2s")"#, timeout),
        ("35s", deny_all, timeout),
        ("40500ms", r#"crash(node("n1"))"#, timeout),
        ("40500ms", r#"container_crash(of: "pod/guard")"#, "EOF"),
    ] {
        let scenario = format!(
            r##"(title: "t", until: "50s",
            cluster: (nodes: [(name: "n1")], webhooks: {{"guard.a.example": (latency: "1s")}}),
            apply: [inline(r#"{WEBHOOK}"#)],
            steps: [(at: "30s", do: {early}), (at: "40s", do: {late}), (at: "{at}", do: {fault})],
            expect: [
                eventually(that: exists("configmap/early")),
                never(that: exists("configmap/late")),
                eventually(that: answer(to: "kubectl apply", says: "{error}", failed: true)),
            ])"##
        );
        assert_passes("failures-webhook", &scenario);
    }
}

#[test]
fn authorization_webhook_adds_latency_and_can_be_unreachable() {
    let scenario = r##"(title: "t", until: "3m", cluster: (nodes: [(name: "n1")], settings: {
        "authorization-mode": "Node,RBAC,Webhook", "authorization-webhook-cache-authorized-ttl": "0s",
        "authorization-webhook-config-file": r#"{"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": {"user": "deniz", "namespace": "*", "resource": "*"}}"#}),
        apply: [inline("{apiVersion: v1, kind: List, items: [
            {apiVersion: v1, kind: ConfigMap, metadata: {name: a}},
            {apiVersion: v1, kind: ConfigMap, metadata: {name: b}}]}")],
        steps: [
            (at: "10s", do: use_context(user: "deniz")),
            (at: "10s", do: authorization_webhook(latency: "4s")),
            (at: "20s", do: delete("configmap/a")),
            (at: "40s", do: delete("configmap/b")),
            (at: "42s", do: authorization_webhook()),
            (at: "60s", do: authorization_webhook(latency: "31s")),
            (at: "61s", do: delete("configmap/b")),
            (at: "110s", do: crash(apiserver(1), for: "5s")),
            (at: "112s", do: authorization_webhook(latency: "10ms")),
            (at: "150s", do: delete("configmap/b")),
        ],
        expect: [
            always(that: exists("configmap/a"), from: "10s", until: "24s"),
            eventually(that: not(exists("configmap/a")), from: "24s", within: "5s"),
            eventually(that: answer(to: "kubectl delete", says: "connection refused"), within: "45s"),
            eventually(that: answer(to: "kubectl delete", says: "deadline exceeded"), within: "92s"),
            always(that: exists("configmap/b"), from: "10s", until: "150s"),
            eventually(that: not(exists("configmap/b")), from: "150s", within: "5s"),
        ])"##;
    assert_passes("failures-authorizer", scenario);
}

/// A web server behind a NodePort.
const WEB: &str = r#"
{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}},
 spec: {containers: [{name: c, image: nginx, ports: [{containerPort: 80}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: web},
 spec: {type: NodePort, selector: {app: web}, ports: [{name: http, port: 80}]}}"#;

#[test]
fn dns_outage_breaks_service_names_but_not_node_ports() {
    let cut = r#"partition(a: [control_plane(1)], b: [node("n1")], one_way: true)"#;
    for (fault, dns_queries) in [
        ("crash(control_plane(1))", true),
        (cut, true),
        (r#"hang(of: "deployment/kube-system/coredns")"#, false),
        (r#"slow_app(of: "deployment/kube-system/coredns", by: "3s")"#, false),
    ] {
        let scenario = format!(
            r##"(title: "t", until: "55s", apply: [inline(r#"{WEB}"#)],
            cluster: (nodes: [(name: "n1")], settings: {{"dns-queries": {dns_queries}}}),
            traffic: [
                (name: "in", service: "web", from: node("n1"), rate: constant(5), start: "30s", even: true),
                (name: "out", service: "web", from: outside, rate: constant(5), start: "30s"),
            ],
            steps: [(at: "40s", do: {fault})],
            expect: [
                requests(traffic: "in", lost_at_most: 0, until: "40s"),
                requests(traffic: "in", lost_at_least: 60),
                requests(traffic: "out", lost_at_most: 0),
            ])"##
        );
        let output = assert_passes("failures-dns", &scenario);
        assert_contains_all(&output, &["the cluster's DNS does not answer"]);
        assert!(!output.contains(DNS_ASSUMPTION), "{output}");
    }
}

const DNS_ASSUMPTION: &str = "Names were assumed to resolve";

#[test]
fn control_plane_outage_loses_no_requests_and_reports_dns_assumption() {
    let scenario = |steps: &str| {
        format!(
            r##"(title: "t", until: "4m", cluster: (nodes: [(name: "n1")]), apply: [inline(r#"{WEB}"#)],
            traffic: [(name: "in", service: "web", from: node("n1"), rate: constant(5), start: "30s")],
            steps: [{steps}], expect: [requests(lost_at_most: 0)])"##
        )
    };
    let dead = scenario(r#"(at: "40s", do: crash(target: control_plane(1), for: "1m"))"#);
    assert_contains_all(
        &assert_passes("failures-dns-assumed", &dead),
        &[DNS_ASSUMPTION, "--set dns-queries=true"],
    );
    assert!(!assert_passes("failures-dns-assumed", &scenario("")).contains(DNS_ASSUMPTION));
    let dir = dir_with_file("failures-dns-assumed", "a.ron", &dead);
    assert_contains_all(&run_ok(&["sweep", "a.ron", "--seeds", "1..2"], &dir), &[DNS_ASSUMPTION]);
    let frame =
        |keys| run_ok(&["frame", "a.ron", "--at", "60s", "--size", "160x45", "--keys", keys], &dir);
    assert_contains_all(&frame("7"), &[DNS_ASSUMPTION]);
    assert_contains_all(&frame("1"), &["DNS is assumed to work."]);
}
