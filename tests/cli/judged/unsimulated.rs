//! Scenarios that would pass only because a feature is not simulated.

use super::ExpectedOutcome::{self, Inconclusive, Passed};
use super::{exit_code_mismatch, pod_manifest};

fn service_manifest(name: &str, fields: &str, port: &str) -> String {
    format!(
        "---\n{{apiVersion: v1, kind: Service, metadata: {{name: {name}}}, \
         spec: {{{fields} selector: {{app: p}}, ports: [{{port: 80, {port}}}]}}}}\n"
    )
}

#[test]
fn unsimulated_network_restrictions_are_inconclusive() {
    let two = format!("{}{}", service_manifest("a", "", ""), service_manifest("b", "", ""));
    let through = r#"through: ["b"]"#;
    let balancer = "type: LoadBalancer, loadBalancerSourceRanges: [10.9.0.0/24],";
    let rows = [
        (Passed, pod_manifest("", "") + &two, through, ""),
        (Passed, pod_manifest("dnsPolicy: Default,", "") + &two, "", ""),
        (
            Inconclusive("spec.dnsPolicy"),
            pod_manifest("dnsPolicy: Default,", "") + &two,
            through,
            "",
        ),
        (
            Inconclusive("spec.dnsPolicy"),
            pod_manifest("hostNetwork: true,", "") + &two,
            through,
            "",
        ),
        (
            Inconclusive("spec.ports[].protocol"),
            pod_manifest("", "") + &service_manifest("a", "", "protocol: UDP"),
            "",
            "",
        ),
        (
            Inconclusive("spec.loadBalancerSourceRanges"),
            pod_manifest("", "") + &service_manifest("a", balancer, ""),
            "",
            "",
        ),
        (
            Inconclusive("ServiceAccount/coredns"),
            pod_manifest("", "") + &two,
            "",
            r#"(at: "20s", do: delete("serviceaccount/kube-system/coredns"))"#,
        ),
    ];
    let run = |(expected, manifests, client, steps): &(ExpectedOutcome, String, &str, &str)| {
        let text = format!(
            r##"(title: "t", until: "40s", apply: [inline(r#"{manifests}"#)], steps: [{steps}],
            traffic: [(name: "c", service: "a", rate: constant(2), start: "30s", {client})],
            expect: [requests(lost_at_most: 0)])"##
        );
        exit_code_mismatch("judged-hindered", "s.ron", &text, *expected)
    };
    let mismatches: Vec<String> = rows.iter().filter_map(run).collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n\n"));
}

#[test]
fn ingress_with_a_source_denylist_is_inconclusive() {
    let controller = "{apiVersion: v1, kind: Pod, metadata: {name: i, labels: {app: i}}, spec: {containers: \
                [{name: c, image: ingress-nginx/controller:v1.13.0, ports: [{containerPort: 80}]}]}}\n---\n\
                {apiVersion: v1, kind: Service, metadata: {name: i}, spec: {type: NodePort, selector: {app: i}, ports: [{port: 80}]}}\n---\n\
                {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: nginx}, spec: {controller: k8s.io/ingress-nginx}}\n---\n\
                {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: i}, roleRef: \
                {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}, \
                subjects: [{kind: ServiceAccount, name: default, namespace: default}]}\n---\n";
    for (expected, key) in
        [(Passed, "ssl-redirect"), (Inconclusive("denylist-source-range"), "denylist-source-range")]
    {
        let ingress = format!(
            "---\n{{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: a, annotations: \
             {{nginx.ingress.kubernetes.io/{key}: x}}}}, spec: {{ingressClassName: nginx, defaultBackend: \
             {{service: {{name: a, port: {{number: 80}}}}}}}}}}"
        );
        let text = format!(
            r##"(title: "t", until: "40s", apply: [inline(r#"{controller}{}{}{ingress}"#)],
            traffic: [(name: "c", service: "a", from: outside, rate: constant(2), start: "30s")],
            expect: [requests(lost_at_most: 0)])"##,
            pod_manifest("", ""),
            service_manifest("a", "", "")
        );
        assert_eq!(exit_code_mismatch("judged-guard", "s.ron", &text, expected), None);
    }
}
