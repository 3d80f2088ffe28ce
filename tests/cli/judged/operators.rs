//! Pods that no manifest shows: a program of the manifests makes them, or labels them.

use super::{DOWN, UNTOLD, UP, all};

const DEFINITION: &str = include_str!("../../../scenarios/manifests/prometheus-definition.yaml");
const OPERATOR: &str = include_str!("../../../scenarios/manifests/prometheus-operator.yaml");

fn service(selector: &str, port: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: Service, metadata: {{name: s}}, \
         spec: {{selector: {{{selector}}}, ports: [{{port: 80, targetPort: {port}}}]}}}}"
    )
}

/// The exit code of the definition and the operator, and after them a Prometheus with these fields.
fn prometheus(operator: &str, fields: &str, more: &str) -> i32 {
    let place = super::with("judged-operator", "a.yaml", &format!("{DEFINITION}---\n{operator}"));
    let own = format!(
        "{{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {{name: p}}, spec: {{{fields}}}}}\n---\n{more}"
    );
    std::fs::write(place.join("b.yaml"), own).expect("a file in the test's folder");
    super::code(&super::prova(&["run", "a.yaml", "b.yaml", "--nodes", "2", "--plain"], &place))
}

#[test]
fn a_prometheus_stands_as_its_pods_do() {
    let claim = |class: &str| {
        format!(
            "storage: {{volumeClaimTemplate: {{spec: {{{class} resources: {{requests: {{storage: 1Gi}}}}}}}}}}"
        )
    };
    let rows = [
        (UP, "replicas: 2, ruleSelector: {}".to_owned(), service("prometheus: p", "web")),
        (UP, claim(""), String::new()),
        (DOWN, claim("storageClassName: none,"), String::new()),
        (DOWN, "resources: {requests: {memory: 1Ti}}".to_owned(), String::new()),
        (DOWN, "secrets: [none]".to_owned(), String::new()),
        (DOWN, "serviceAccountName: none".to_owned(), String::new()),
        (DOWN, "resources: {requests: {cpu: 2}, limits: {cpu: 1}}".to_owned(), String::new()),
        (UNTOLD, "version: v1.8.0".to_owned(), String::new()),
        (UNTOLD, "scrapeTimeout: 1m".to_owned(), String::new()),
        (UNTOLD, "thanos: {version: v0.39.0}".to_owned(), String::new()),
        (UNTOLD, "resources: much".to_owned(), String::new()),
    ];
    for (expected, fields, more) in rows {
        assert_eq!(prometheus(OPERATOR, &fields, &more), expected, "{fields}");
    }
    let without_rights = OPERATOR.replace("[statefulsets]", "[deployments]");
    let for_others =
        OPERATOR.replace("{name: operator,", "{name: operator, args: [--namespaces=a],");
    let without_secrets = OPERATOR.replace("secrets, ", "");
    let by_name =
        OPERATOR.replace(r#"resources: ["*"]"#, "resources: [prometheuses, prometheuses/status]");
    assert_eq!(prometheus(&by_name, "", ""), UP, "the role names the kind as its definition does");
    assert_eq!(prometheus(&without_rights, "", ""), DOWN, "its StatefulSet is refused");
    for operator in [without_secrets, for_others] {
        assert_eq!(prometheus(&operator, "", ""), UNTOLD, "{operator}");
    }
}

#[test]
fn the_managers_of_longhorn_label_themselves() {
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
            service("longhorn.io/admission-webhook: longhorn-admission-webhook", "9502")
        )
    };
    all("judged-longhorn", &[(UP, managers("update")), (DOWN, managers("get"))]);
}

#[test]
fn a_replica_that_a_stopped_operator_owes_is_missing_at_the_end() {
    let story = include_str!("../../../scenarios/operator.ron");
    let steps = &story[..story.find("    expect: [").expect("expectations")];
    let steps = steps
        .replace(
            r#""manifests/prometheus-definition.yaml""#,
            &format!("inline(r#\"{DEFINITION}\"#)"),
        )
        .replace(r#""manifests/prometheus-operator.yaml""#, &format!("inline(r#\"{OPERATOR}\"#)"));
    for (expected, replicas) in [(UP, 1), (DOWN, 0)] {
        let text = steps.replace(r#"operator", 1)"#, &format!(r#"operator", {replicas})"#)) + ")";
        assert_eq!(super::judged("judged-owed", "s.ron", &text, expected), None);
    }
}
