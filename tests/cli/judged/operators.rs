//! Pods that an operator creates or labels.

use super::ExpectedOutcome::{self, Failed, Inconclusive, Passed};
use super::assert_exit_codes;

const DEFINITION: &str = include_str!("../../../scenarios/manifests/prometheus-definition.yaml");
const OPERATOR: &str = include_str!("../../../scenarios/manifests/prometheus-operator.yaml");

fn service_manifest(selector: &str, port: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: Service, metadata: {{name: s}}, \
         spec: {{selector: {{{selector}}}, ports: [{{port: 80, targetPort: {port}}}]}}}}"
    )
}

/// Applies the CRD, the operator and then a Prometheus with these fields, and checks the result.
fn run_prometheus(operator: &str, fields: &str, more: &str, expected: ExpectedOutcome) {
    let dir =
        super::dir_with_file("judged-operator", "a.yaml", &format!("{DEFINITION}---\n{operator}"));
    let manifest = format!(
        "{{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {{name: p}}, spec: {{{fields}}}}}\n---\n{more}"
    );
    std::fs::write(dir.join("b.yaml"), manifest).expect("a file in the test's folder");
    let args = ["run", "a.yaml", "b.yaml", "--nodes", "2", "--lang", "en", "--plain"];
    assert_eq!(expected.describe_mismatch(&super::prova(&args, &dir)), None, "{fields}");
}

#[test]
fn prometheus_resource_passes_only_if_operator_can_start_its_pods() {
    let claim = |class: &str| {
        format!(
            "storage: {{volumeClaimTemplate: {{spec: {{{class} resources: {{requests: {{storage: 1Gi}}}}}}}}}}"
        )
    };
    let rows = [
        (
            Passed,
            "replicas: 2, ruleSelector: {}".to_owned(),
            service_manifest("prometheus: p", "web"),
        ),
        (Passed, claim(""), String::new()),
        (
            Failed("storageclass…\"none\" not found"),
            claim("storageClassName: none,"),
            String::new(),
        ),
        (
            Failed("Insufficient memory"),
            "resources: {requests: {memory: 1Ti}}".to_owned(),
            String::new(),
        ),
        (Failed("secret \"none\" not found"), "secrets: [none]".to_owned(), String::new()),
        (
            Failed("serviceaccount \"none\" not found"),
            "serviceAccountName: none".to_owned(),
            String::new(),
        ),
        (
            Failed("prometheus/p: 0 ready of 1"),
            "resources: {requests: {cpu: 2}, limits: {cpu: 1}}".to_owned(),
            String::new(),
        ),
        (Passed, "resources: {requests: {cpu: 2}, limits: {cpu: 2}}".to_owned(), String::new()),
        (Inconclusive("spec.version"), "version: v1.8.0".to_owned(), String::new()),
        (Inconclusive("spec.scrapeTimeout"), "scrapeTimeout: 1m".to_owned(), String::new()),
        (Inconclusive("spec.thanos"), "thanos: {version: v0.39.0}".to_owned(), String::new()),
        (Inconclusive("Prometheus/default/p: spec "), "resources: much".to_owned(), String::new()),
    ];
    for (expected, fields, more) in rows {
        run_prometheus(OPERATOR, &fields, &more, expected);
    }
    let without_rights = OPERATOR.replace("[statefulsets]", "[deployments]");
    let for_others =
        OPERATOR.replace("{name: operator,", "{name: operator, args: [--namespaces=a],");
    let without_secrets = OPERATOR.replace("secrets, ", "");
    let by_name =
        OPERATOR.replace(r#"resources: ["*"]"#, "resources: [prometheuses, prometheuses/status]");
    run_prometheus(&by_name, "", "", Passed);
    run_prometheus(&without_rights, "", "", Failed("prometheus-operator…create statefulsets"));
    run_prometheus(&without_secrets, "", "", Inconclusive("create secrets"));
    run_prometheus(&for_others, "", "", Inconclusive("--namespaces"));
}

#[test]
fn longhorn_manager_requires_permission_to_update_pods() {
    let managers = |verb: &str| {
        format!(
            "{{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {{name: r}}, \
             rules: [{{apiGroups: [''], resources: [pods], verbs: [{verb}]}}]}}\n---\n\
             {{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {{name: r}}, roleRef: \
             {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: r}}, \
             subjects: [{{kind: ServiceAccount, name: default, namespace: default}}]}}\n---\n\
             {{apiVersion: apps/v1, kind: DaemonSet, metadata: {{name: m}}, spec: {{selector: {{matchLabels: {{a: b}}}}, \
             template: {{metadata: {{labels: {{a: b}}}}, spec: {{containers: [{{name: m, image: \
             \"longhornio/longhorn-manager:v1.10.0\", ports: [{{containerPort: 9502}}]}}]}}}}}}}}\n---\n{}",
            service_manifest("longhorn.io/admission-webhook: longhorn-admission-webhook", "9502")
        )
    };
    assert_exit_codes(
        "judged-longhorn",
        &[
            (Passed, managers("update")),
            (Failed("DaemonSet/default/m…update pods"), managers("get")),
        ],
    );
}

#[test]
fn run_fails_if_a_stopped_operator_leaves_a_replica_missing() {
    let source = include_str!("../../../scenarios/operator.ron");
    let steps = &source[..source.find("    expect: [").expect("expectations")];
    let steps = steps
        .replace(
            r#""manifests/prometheus-definition.yaml""#,
            &format!("inline(r#\"{DEFINITION}\"#)"),
        )
        .replace(r#""manifests/prometheus-operator.yaml""#, &format!("inline(r#\"{OPERATOR}\"#)"));
    for (expected, replicas) in [(Passed, 1), (Failed("prometheus/ana: 2 ready of 3"), 0)] {
        let text = steps.replace(r#"operator", 1)"#, &format!(r#"operator", {replicas})"#)) + ")";
        assert_eq!(super::exit_code_mismatch("judged-owed", "s.ron", &text, expected), None);
    }
}
