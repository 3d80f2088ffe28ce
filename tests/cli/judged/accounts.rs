//! Controllers and in-cluster programs are limited by the RBAC roles of their service accounts.

use super::ExpectedOutcome::{Failed, Passed};
use super::{exit_code_mismatch, pod_manifest};

const REPLICA_SET: &str = "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: a}, spec: {replicas: 2, selector: \
    {matchLabels: {app: p}}, template: {metadata: {labels: {app: p}}, spec: {containers: [{name: c, image: nginx}]}}}}\n";
const SERVICE: &str = "---\n{apiVersion: v1, kind: Service, metadata: {name: a}, \
    spec: {selector: {app: p}, ports: [{port: 80}]}}\n";

/// Asserts that a scenario passes, but fails if `binding` is deleted at 20 s.
fn assert_requires_binding(
    binding: &str,
    manifests: &str,
    (steps, rest): (&str, &str),
    cause: &'static str,
) {
    for (expected, lost) in [(Passed, "system:monitoring"), (Failed(cause), binding)] {
        let text = format!(
            r##"(title: "t", apply: [inline(r#"{manifests}"#)],
            steps: [(at: "20s", do: delete("clusterrolebinding/{lost}")), {steps}], {rest})"##
        );
        let folder = format!("judged-account-{}", binding.replace(':', "-"));
        assert_eq!(exit_code_mismatch(&folder, "s.ron", &text, expected), None);
    }
}

fn expect_final_pods(count: u32) -> String {
    format!(
        r#"until: "70s", expect: [always(that: pods(of: "pod/a-*", exactly: {count}), from: "65s")]"#
    )
}

#[test]
fn controller_cannot_create_or_delete_without_its_role() {
    let binding = "system:controller:replicaset-controller";
    for (replicas, cause) in [
        (3, "replicaset-controller…--verb=create --resource=pods"),
        (1, "replicaset-controller…--verb=delete --resource=pods"),
    ] {
        let step = format!(r#"(at: "25s", do: scale("replicaset/a", {replicas}))"#);
        assert_requires_binding(binding, REPLICA_SET, (&step, &expect_final_pods(replicas)), cause);
    }
}

#[test]
fn garbage_collector_cannot_delete_pods_without_its_role() {
    let step = r#"(at: "25s", do: delete("replicaset/a"))"#;
    assert_requires_binding(
        "system:controller:generic-garbage-collector",
        REPLICA_SET,
        (step, &expect_final_pods(0)),
        "generic-garbage-collector…--resource=pods",
    );
}

/// Scenario fields for a client of Service `a` that must lose no request for 30 s from `start`.
fn expect_no_lost_requests(start: u32, client: &str) -> String {
    format!(
        r#"until: "{}s", traffic: [(name: "c", service: "a", rate: constant(2), start: "{start}s", {client})],
        expect: [requests(lost_at_most: 0)]"#,
        start + 30
    )
}

#[test]
fn new_coredns_pods_are_not_ready_without_their_role() {
    let step = r#"(at: "25s", do: delete("pod/kube-system/coredns-*"))"#;
    assert_requires_binding(
        "system:coredns",
        &format!("{REPLICA_SET}{SERVICE}"),
        (step, &expect_no_lost_requests(80, "")),
        "pod/kube-system/coredns…ContainersNotReady",
    );
}

#[test]
fn coredns_and_kube_proxy_miss_new_services_after_role_binding_is_deleted() {
    let late = format!(r##"(at: "11m", do: apply(inline(r#"{SERVICE}"#)))"##);
    for (binding, cause) in [
        ("system:coredns", "service a…NXDOMAIN"),
        ("kubeadm:node-proxier", "requests to service a…lost"),
    ] {
        assert_requires_binding(
            binding,
            REPLICA_SET,
            (&late, &expect_no_lost_requests(690, "")),
            cause,
        );
    }
}

/// An ingress controller in front of Service `a`, with read access to `resources`.
fn ingress_manifests(image: &str, controller: &str, resources: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: Pod, metadata: {{name: i, labels: {{app: i}}}}, spec: {{containers: \
         [{{name: c, image: \"{image}\", ports: [{{containerPort: 80}}]}}]}}}}\n---\n\
         {{apiVersion: v1, kind: Service, metadata: {{name: i}}, spec: {{type: NodePort, selector: {{app: i}}, ports: [{{port: 80}}]}}}}\n---\n\
         {{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {{name: c}}, spec: {{controller: {controller}}}}}\n---\n\
         {{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {{name: i}}, \
         rules: [{{apiGroups: ['*'], resources: [{resources}], verbs: [get, list, watch]}}]}}\n---\n\
         {{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {{name: i}}, roleRef: \
         {{apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: i}}, \
         subjects: [{{kind: ServiceAccount, name: default, namespace: default}}]}}\n---\n\
         {{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: a}}, spec: {{ingressClassName: c, \
         defaultBackend: {{service: {{name: a, port: {{number: 80}}}}}}}}}}\n---\n{}{SERVICE}",
        pod_manifest("", "")
    )
}

#[test]
fn ingress_controller_cannot_route_without_read_permissions() {
    let nginx = ("ingress-nginx/controller:v1.13.0", "k8s.io/ingress-nginx");
    let traefik = |image| (image, "traefik.io/ingress-controller");
    let all =
        "pods, services, secrets, configmaps, ingresses, ingressclasses, endpoints, endpointslices";
    let rows = [
        (Passed, nginx, "nothing"),
        (Failed("--verb=get --resource=pods"), nginx, "pods, "),
        (Failed("--verb=list --resource=ingresses"), nginx, "ingresses, "),
        (Passed, traefik("traefik:v3.5"), "pods, "),
        (
            Failed("--verb=list --resource=endpointslices"),
            traefik("traefik:v3.5"),
            ", endpointslices",
        ),
        (Passed, traefik("traefik:v3.0"), ", endpointslices"),
    ];
    for (expected, (image, controller), removed) in rows {
        let manifests = ingress_manifests(image, controller, &all.replace(removed, ""));
        let rest = expect_no_lost_requests(40, "from: outside");
        let text = format!(r##"(title: "t", apply: [inline(r#"{manifests}"#)], {rest})"##);
        assert_eq!(exit_code_mismatch("judged-account-door", "s.ron", &text, expected), None);
    }
}

#[test]
fn ingress_controller_needs_a_token_api_access_and_a_watched_namespace() {
    let base = ingress_manifests("ingress-nginx/controller:v1.13.0", "k8s.io/ingress-nginx", "'*'");
    let policy = |egress: &str| {
        format!(
            "{base}---\n{{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {{name: i}}, spec: \
             {{podSelector: {{matchLabels: {{app: i}}}}, policyTypes: [Egress], egress: [{{to: [{{podSelector: {{}}}}]}}, {egress}]}}}}"
        )
    };
    let watches = |name: &str| {
        base.replacen(
            "name: c,",
            &format!("name: c, args: [/nginx-ingress-controller, --watch-namespace, {name}],"),
            1,
        )
    };
    let rows = [
        (
            Failed("pod/i…CrashLoopBackOff…(Error, 255)"),
            base.replacen("spec: {", "spec: {automountServiceAccountToken: false, ", 1),
        ),
        (Failed("pod/i…CrashLoopBackOff…(Error, 255)"), policy("")),
        (Passed, policy("{ports: [{port: 6443}]}")),
        (Passed, watches("default")),
        (Failed("service i…(404"), watches("kube-public")),
    ];
    for (expected, manifests) in rows {
        let rest = expect_no_lost_requests(40, "from: outside");
        let text = format!(r##"(title: "t", apply: [inline(r#"{manifests}"#)], {rest})"##);
        assert_eq!(exit_code_mismatch("judged-account-token", "s.ron", &text, expected), None);
    }
}

#[test]
fn runtime_class_sets_node_selector_and_overhead() {
    let class = |fields: &str| {
        format!(
            "{{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {{name: r}}, handler: runc, {fields}}}\n---\n"
        )
    };
    let zone = "scheduling: {nodeSelector: {kubernetes.io/hostname: n2}}";
    let rows = [
        (Passed, class(zone), "", r#"field(of: "pod/p", path: "spec.nodeName", is: "n2")"#),
        (
            Passed,
            class("overhead: {podFixed: {cpu: 250m}}"),
            "",
            r#"field(of: "pod/p", path: "spec.overhead.cpu", is: "250m")"#,
        ),
        (
            Failed("Insufficient cpu"),
            class("overhead: {podFixed: {cpu: 99}}"),
            "",
            r#"ready(of: "pod/p")"#,
        ),
        (
            Failed("conflict: runtimeClass.scheduling.nodeSelector"),
            class(zone),
            "nodeSelector: {kubernetes.io/hostname: n1},",
            r#"exists(of: "pod/p")"#,
        ),
        (
            Failed("Overhead set without corresponding RuntimeClass"),
            class(""),
            "overhead: {cpu: 1m},",
            r#"exists(of: "pod/p")"#,
        ),
    ];
    for (expected, class, fields, predicate) in rows {
        let manifest = pod_manifest(&format!("runtimeClassName: r, {fields}"), "");
        let text = format!(
            r##"(title: "t", until: "30s", apply: [inline(r#"{class}{manifest}"#)], expect: [always(that: {predicate}, from: "25s")])"##
        );
        assert_eq!(exit_code_mismatch("judged-runtime-class", "s.ron", &text, expected), None);
    }
}

#[test]
fn conflicting_priorities_and_default_classes_are_rejected() {
    let class = |name: &str| {
        format!(
            "{{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {{name: {name}}}, value: 7, globalDefault: true}}\n---\n"
        )
    };
    let rows = [
        (Passed, class("a") + &pod_manifest("priorityClassName: a, priority: 7,", "")),
        (
            Failed("priority (0) must not be provided"),
            class("a") + &pod_manifest("priority: 0,", ""),
        ),
        (Passed, pod_manifest("priority: 0,", "")),
        (
            Failed("a is already marked as default"),
            class("a") + &pod_manifest("", "") + "---\n" + &class("b"),
        ),
    ];
    super::assert_exit_codes("judged-priority", &rows);
}
