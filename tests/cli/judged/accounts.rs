//! Controllers and programs in pods do what the roles of their own accounts allow, and no more.

use super::Expected::{Failed, Passed};
use super::{judged, pod};

const SET: &str = "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: a}, spec: {replicas: 2, selector: \
    {matchLabels: {app: p}}, template: {metadata: {labels: {app: p}}, spec: {containers: [{name: c, image: nginx}]}}}}\n";
const SERVICE: &str = "---\n{apiVersion: v1, kind: Service, metadata: {name: a}, \
    spec: {selector: {app: p}, ports: [{port: 80}]}}\n";

/// Plays a scenario twice: it holds as it is, and breaks when `binding` is deleted at second 20.
fn needs(binding: &str, manifests: &str, (steps, rest): (&str, &str), cause: &'static str) {
    for (expected, lost) in [(Passed, "system:monitoring"), (Failed(cause), binding)] {
        let text = format!(
            r##"(title: "t", apply: [inline(r#"{manifests}"#)],
            steps: [(at: "20s", do: delete("clusterrolebinding/{lost}")), {steps}], {rest})"##
        );
        let folder = format!("judged-account-{}", binding.replace(':', "-"));
        assert_eq!(judged(&folder, "s.ron", &text, expected), None);
    }
}

fn pods_at_last(count: u32) -> String {
    format!(
        r#"until: "70s", expect: [always(that: pods(of: "pod/a-*", exactly: {count}), from: "65s")]"#
    )
}

#[test]
fn a_controller_neither_makes_nor_deletes_without_its_role() {
    let own = "system:controller:replicaset-controller";
    for (wanted, cause) in [
        (3, "replicaset-controller…--verb=create --resource=pods"),
        (1, "replicaset-controller…--verb=delete --resource=pods"),
    ] {
        let step = format!(r#"(at: "25s", do: scale("replicaset/a", {wanted}))"#);
        needs(own, SET, (&step, &pods_at_last(wanted)), cause);
    }
}

#[test]
fn pods_outlive_their_set_when_the_garbage_collector_has_no_role() {
    let step = r#"(at: "25s", do: delete("replicaset/a"))"#;
    needs(
        "system:controller:generic-garbage-collector",
        SET,
        (step, &pods_at_last(0)),
        "generic-garbage-collector…--resource=pods",
    );
}

/// A client of the Service `a` that loses nothing in the half minute from `start` on.
fn is_served(start: u32, client: &str) -> String {
    format!(
        r#"until: "{}s", traffic: [(name: "c", service: "a", rate: constant(2), start: "{start}s", {client})],
        expect: [requests(lost_at_most: 0)]"#,
        start + 30
    )
}

#[test]
fn new_pods_of_dns_are_not_ready_without_its_role() {
    let step = r#"(at: "25s", do: delete("pod/kube-system/coredns-*"))"#;
    needs(
        "system:coredns",
        &format!("{SET}{SERVICE}"),
        (step, &is_served(80, "")),
        "pod/kube-system/coredns…ContainersNotReady",
    );
}

#[test]
fn watches_outlast_a_role_and_what_comes_after_them_is_not_seen() {
    let late = format!(r##"(at: "11m", do: apply(inline(r#"{SERVICE}"#)))"##);
    for (binding, cause) in [
        ("system:coredns", "service a…NXDOMAIN"),
        ("kubeadm:node-proxier", "requests to service a…lost"),
    ] {
        needs(binding, SET, (&late, &is_served(690, "")), cause);
    }
}

/// An ingress controller before the Service `a`, whose account may read these resources.
fn door(image: &str, controller: &str, resources: &str) -> String {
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
        pod("", "")
    )
}

#[test]
fn an_ingress_controller_leads_nowhere_without_what_it_must_read() {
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
    for (expected, (image, controller), lacks) in rows {
        let manifests = door(image, controller, &all.replace(lacks, ""));
        let rest = is_served(40, "from: outside");
        let text = format!(r##"(title: "t", apply: [inline(r#"{manifests}"#)], {rest})"##);
        assert_eq!(judged("judged-account-door", "s.ron", &text, expected), None);
    }
}

#[test]
fn an_ingress_controller_needs_its_token_a_way_to_the_api_server_and_the_namespace() {
    let whole = door("ingress-nginx/controller:v1.13.0", "k8s.io/ingress-nginx", "'*'");
    let policy = |egress: &str| {
        format!(
            "{whole}---\n{{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {{name: i}}, spec: \
             {{podSelector: {{matchLabels: {{app: i}}}}, policyTypes: [Egress], egress: [{{to: [{{podSelector: {{}}}}]}}, {egress}]}}}}"
        )
    };
    let watches = |name: &str| {
        whole.replacen(
            "name: c,",
            &format!("name: c, args: [/nginx-ingress-controller, --watch-namespace, {name}],"),
            1,
        )
    };
    let rows = [
        (
            Failed("pod/i…CrashLoopBackOff…(Error, 255)"),
            whole.replacen("spec: {", "spec: {automountServiceAccountToken: false, ", 1),
        ),
        (Failed("pod/i…CrashLoopBackOff…(Error, 255)"), policy("")),
        (Passed, policy("{ports: [{port: 6443}]}")),
        (Passed, watches("default")),
        (Failed("service i…(404"), watches("kube-public")),
    ];
    for (expected, manifests) in rows {
        let rest = is_served(40, "from: outside");
        let text = format!(r##"(title: "t", apply: [inline(r#"{manifests}"#)], {rest})"##);
        assert_eq!(judged("judged-account-token", "s.ron", &text, expected), None);
    }
}

#[test]
fn a_pod_gets_what_its_runtime_class_says() {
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
    for (expected, class, fields, that) in rows {
        let own = pod(&format!("runtimeClassName: r, {fields}"), "");
        let text = format!(
            r##"(title: "t", until: "30s", apply: [inline(r#"{class}{own}"#)], expect: [always(that: {that}, from: "25s")])"##
        );
        assert_eq!(judged("judged-runtime-class", "s.ron", &text, expected), None);
    }
}

#[test]
fn priorities_are_not_stated_twice() {
    let class = |name: &str| {
        format!(
            "{{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {{name: {name}}}, value: 7, globalDefault: true}}\n---\n"
        )
    };
    let rows = [
        (Passed, class("a") + &pod("priorityClassName: a, priority: 7,", "")),
        (Failed("priority (0) must not be provided"), class("a") + &pod("priority: 0,", "")),
        (Passed, pod("priority: 0,", "")),
        (
            Failed("a is already marked as default"),
            class("a") + &pod("", "") + "---\n" + &class("b"),
        ),
    ];
    super::all("judged-priority", &rows);
}
