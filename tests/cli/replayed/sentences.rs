//! Tests that a diagnosis gives the reason that holds at its time, and no sentence that the run contradicts.

use serde_json::{Value, json};

use super::{Scenario, deployment, kubectl, service};
use crate::{folder, prova, stdout_text};

/// Checks that `text` has each of `parts`, and lacks those that begin with `!`.
#[track_caller]
pub(super) fn check(text: &str, parts: &[&str]) {
    for part in parts {
        let (wanted, part) = part.strip_prefix('!').map_or((true, *part), |part| (false, part));
        assert_eq!(text.contains(part), wanted, "{part}\n{text}");
    }
}

/// The findings and remarks of an explanation, without its history.
pub(super) fn findings(scenario: &Scenario, args: &[&str]) -> String {
    let explanation = scenario.json(&[&["explain"], args].concat());
    let lines =
        ["diagnosis", "remarks"].into_iter().flat_map(|part| super::items(&explanation[part]));
    lines.map(|line| line["text"].as_str().unwrap()).collect::<Vec<_>>().join("\n")
}

fn built_in(args: &[&str]) -> String {
    let output = prova(
        &[args, &["--lang", "en"]].concat(),
        &folder(&format!("sentences-{}", args.join("-"))),
    );
    stdout_text(&output).split_whitespace().collect::<Vec<_>>().join(" ")
}

pub(super) fn with(mut object: Value, pointer: &str, fields: &Value) -> Value {
    let target = object.pointer_mut(pointer).unwrap().as_object_mut().unwrap();
    target.extend(fields.as_object().unwrap().clone());
    object
}

pub(super) fn object(version: &str, kind: &str, name: &str, fields: &Value) -> Value {
    with(json!({"apiVersion": version, "kind": kind, "metadata": {"name": name}}), "", fields)
}

pub(super) fn job(container: &Value) -> Value {
    let pod = json!({"restartPolicy": "Never", "containers": [container]});
    object(
        "batch/v1",
        "Job",
        "call",
        &json!({"spec": {"backoffLimit": 0, "template": {"spec": pod}}}),
    )
}

pub(super) fn autoscaler(version: &str, kind: &str) -> Value {
    let target = json!({"apiVersion": version, "kind": kind, "name": "web"});
    let spec =
        json!({"scaleTargetRef": target, "maxReplicas": 10, "targetCPUUtilizationPercentage": 60});
    object("autoscaling/v1", "HorizontalPodAutoscaler", "web", &json!({"spec": spec}))
}

pub(super) const POD: &str = "/spec/template/spec";
const TWO_MINUTES: &str = r#"until: "2m""#;
const ETCD_ALONE: &str = "control_planes: 0, etcd: 3, nodes: []";

#[test]
fn service_waits_for_the_replacement_and_not_for_the_terminating_pod() {
    let text = built_in(&["explain", "node-failure", "service/database", "--at", "414s"]);
    check(&text, &["has no ready endpoints", "!stays Terminating", "readinessProbe", "n2 crashed"]);
}

#[test]
fn affinity_names_the_namespace_in_which_its_term_looks() {
    for (scope, expected) in [
        (json!({}), "own pod's namespace, default"),
        (json!({"namespaces": ["a"]}), "these namespaces: a"),
    ] {
        let term = json!({"labelSelector": {"matchLabels": {"k8s-app": "kube-dns"}}, "topologyKey": "kubernetes.io/hostname"});
        let affinity = json!({"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [with(term, "", &scope)]}});
        let web = with(deployment("web", &json!({})), POD, &json!({"affinity": affinity}));
        let text =
            findings(&Scenario::new("affinity", vec![web], TWO_MINUTES), &["deployment/web"]);
        check(&text, &["is in the namespace kube-system", expected]);
    }
}

#[test]
fn cluster_autoscaler_says_why_it_keeps_each_node() {
    let web = deployment("web", &json!({"resources": {"requests": {"cpu": "2200m"}}}));
    let fields = r#"until: "3m", cluster: (nodes: [(name: "n", count: 2, autoscale: (min: 1, max: 4))], addons: [cluster_autoscaler])"#;
    let text = findings(&Scenario::new("keeps", vec![web], fields), &["cluster-autoscaler"]);
    check(&text, &["node/n1", "node/n2", "scale-down-utilization-threshold"]);
}

#[test]
fn formula_counts_a_pending_pod_as_idle_and_omits_a_rejected_one() {
    let quota = object("v1", "ResourceQuota", "team", &json!({"spec": {"hard": {"pods": "3"}}}));
    // A quota rejects the fourth pod, or no node has room for it.
    let rejected = ["ceil(3 pods", "!Decision: 3 pods", "!counted as"];
    let pending = ["ceil(6 pods", "on 3 pods", "3 unready pods counted as 0%"];
    for (cpu, others, parts) in [("200m", vec![quota], rejected), ("2200m", Vec::new(), pending)] {
        let web = deployment(
            "web",
            &json!({"image": "shop/web:v1", "resources": {"requests": {"cpu": cpu}}}),
        );
        let objects =
            [vec![web, service("web", "web", 80), autoscaler("apps/v1", "Deployment")], others];
        let rate = if cpu == "200m" { 8 } else { 80 };
        let fields = format!(
            r#"until: "4m", cluster: (images: {{"shop/web": (request_cpu: "100ms")}}),
            traffic: [(name: "users", service: "web", rate: constant({rate}), start: "30s")]"#
        );
        let text = findings(&Scenario::new("counted", objects.concat(), &fields), &["hpa/web"]);
        check(&text, &parts);
    }
}

#[test]
fn autoscaler_with_a_wrong_kind_does_not_deny_its_workload() {
    for (version, kind) in [
        ("extensions/v1beta1", "Deployment"),
        ("apps/v1", "deployment"),
        ("apps/v1", "StatefulSet"),
    ] {
        let objects = vec![deployment("web", &json!({})), autoscaler(version, kind)];
        let text = findings(&Scenario::new("target", objects, TWO_MINUTES), &["hpa/web"]);
        check(
            &text,
            &[version, kind, r#"deployment/web has "apps/v1" and "Deployment""#, "!does not exist"],
        );
    }
}

#[test]
fn refused_drain_is_one_reason_of_the_verdict() {
    let web = with(
        deployment("web", &json!({})),
        POD,
        &json!({"volumes": [{"name": "tmp", "emptyDir": {}}]}),
    );
    let fields = r#"until: "2m", cluster: (nodes: [(name: "n1")])"#;
    let text = Scenario::new("drain", vec![web], fields)
        .step(60, &kubectl("drain n1 --ignore-daemonsets"))
        .text(&["run"]);
    let (_, reasons) = text.split_once("Not met:").unwrap();
    assert_eq!(reasons.matches("the command failed").count(), 1, "{text}");
    check(reasons, &["delete-emptydir-data"]);
}

#[test]
fn forbidden_request_names_its_api_group_and_the_bound_roles() {
    let rules =
        json!({"rules": [{"apiGroups": [""], "resources": ["deployments"], "verbs": ["list"]}]});
    let binding = json!({"subjects": [{"kind": "ServiceAccount", "name": "default"}],
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "reader"}});
    let objects = vec![
        object("rbac.authorization.k8s.io/v1", "Role", "reader", &rules),
        object("rbac.authorization.k8s.io/v1", "RoleBinding", "read", &binding),
        job(
            &json!({"name": "app", "image": "alpine/k8s:1.31.1", "command": ["kubectl", "get", "deployments"]}),
        ),
    ];
    let text = findings(&Scenario::new("forbidden", objects, TWO_MINUTES), &["job/call"]);
    check(
        &text,
        &[
            r#"namespace default: verbs: [list], apiGroups: ["apps"]"#,
            "Role reader (rolebinding/read)",
        ],
    );
}

#[test]
fn leader_that_exits_names_the_renew_deadline() {
    let scenario = Scenario::new("deadline", Vec::new(), r#"until: "3m""#)
        .step(60, r#"pause(etcd(1), for: "20s")"#);
    let text = findings(&scenario, &["controller-manager", "--at", "82s"]);
    check(&text, &["controller-manager-1 exited", "within 10 s (leader-elect-renew-deadline)"]);
    check(
        &scenario.text(&["run"]),
        &["scheduler-1 lost the lead", "renew-deadline", "!cp-1", "!a standby"],
    );
}

#[test]
fn default_of_a_limit_range_is_named_only_where_it_applies() {
    let limits = json!({"spec": {"limits": [{"type": "Container", "default": {"memory": "128Mi", "cpu": "1"}}]}});
    let range = object("v1", "LimitRange", "defaults", &limits);
    for (resources, expected) in [
        (json!({}), "limitrange/defaults"),
        (json!({"limits": {"memory": "100Mi"}}), "!limitrange"),
    ] {
        let env = json!([{"name": "MYSQL_ROOT_PASSWORD", "value": "example"}]);
        let db =
            deployment("db", &json!({"image": "mysql:8.4", "env": env, "resources": resources}));
        let text = findings(
            &Scenario::new("defaults", vec![range.clone(), db], TWO_MINUTES),
            &["deployment/db"],
        );
        check(&text, &["OOMKilled", expected]);
    }
}

#[test]
fn member_without_its_disk_is_told_its_next_step() {
    let one =
        Scenario::new("rejoin", Vec::new(), &format!(r#"until: "1m", cluster: ({ETCD_ALONE})"#))
            .step(10, "lose_disk(etcd(2))");
    let removed = one.clone().step(20, r#"etcdctl("member remove etcd-2")"#);
    let added = removed.clone().step(30, r#"etcdctl("member add etcd-2 --learner")"#);
    check(&findings(&one, &["etcd-2"]), &["member remove and member add"]);
    check(&findings(&removed, &["etcd-2"]), &["was removed", "!member remove"]);
    check(&findings(&added, &["etcd-2"]), &["has not been started", "!only after"]);
    check(
        &findings(&one.step(20, "lose_disk(etcd(3))"), &["etcd-2"]),
        &["snapshot restore", "!member add"],
    );
}

#[test]
fn object_that_precedes_its_namespace_is_told_the_order() {
    let web = with(deployment("web", &json!({})), "/metadata", &json!({"namespace": "shop"}));
    let scenario = Scenario::new(
        "order",
        vec![web, object("v1", "Namespace", "shop", &json!({}))],
        TWO_MINUTES,
    );
    check(&scenario.text(&["run"]), &["namespace/shop was created only afterwards"]);
    check(
        &findings(&scenario, &["deployment/shop/web"]),
        &["namespace/shop was created only afterwards"],
    );
}

#[test]
fn name_of_a_pod_is_explained_inside_the_cluster() {
    let rows = [
        ("store", "None", "store-0.svc1.default.svc.cluster.local", "serviceName"),
        ("store", "None", "store-0.svc1", "serviceName"),
        ("svc1", "", "store-0.svc1.default", "only a headless Service"),
        ("svc1", "None", "store-7.svc1.default.svc", "pod/store-7 does not exist"),
    ];
    for (subdomain, address, host, expected) in rows {
        let set = with(deployment("store", &json!({})), "", &json!({"kind": "StatefulSet"}));
        let script = format!("sleep 30; wget -qO- http://{host}");
        let objects = vec![
            with(set, "/spec", &json!({"serviceName": subdomain})),
            with(service("svc1", "store", 80), "/spec", &json!({"clusterIP": address})),
            job(&json!({"name": "app", "image": "busybox:1.36", "command": ["sh", "-c", script]})),
        ];
        let text = findings(&Scenario::new("pod-name", objects, TWO_MINUTES), &["job/call"]);
        check(&text, &[expected, "!outside the cluster"]);
    }
}

#[test]
fn returning_member_deposes_the_leader_with_its_higher_term() {
    let fields =
        format!(r#"until: "1m", cluster: ({ETCD_ALONE}, settings: {{"pre-vote": false}})"#);
    let calm =
        Scenario::new("deposed", Vec::new(), &fields).step(5, r#"etcdctl("move-leader etcd-1")"#);
    check(&calm.text(&["explain", "etcd"]), &["!higher term"]);
    let scenario = calm.step(15, r#"partition([etcd(3)], [etcd(1), etcd(2)], for: "30s")"#);
    check(
        &findings(&scenario, &["etcd", "--at", "45100ms"]),
        &["higher term", "of etcd-3", "pre-vote=false"],
    );
    check(&scenario.json(&["explain", "etcd"])["because"].to_string(), &["higher term"]);
}

#[test]
fn rollout_that_stops_all_pods_names_max_unavailable() {
    for (limit, expected) in
        [(json!("100%"), "covers all its replicas (2)"), (json!(1), "!covers all")]
    {
        let web = deployment(
            "web",
            &json!({"readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 10}}),
        );
        let web =
            with(web, "/spec", &json!({"strategy": {"rollingUpdate": {"maxUnavailable": limit}}}));
        let scenario =
            Scenario::new("stops-all", vec![web, service("web", "web", 80)], TWO_MINUTES)
                .step(60, r#"restart("deployment/web")"#);
        for subject in ["deployment/web", "service/web"] {
            check(&findings(&scenario, &[subject, "--at", "65s"]), &[expected]);
        }
    }
}

#[test]
fn only_a_database_loses_orders() {
    for (name, expected) in [("api", "!orders are lost"), ("shop-db", "orders are lost")] {
        let objects =
            ["web", name].map(|name| [deployment(name, &json!({})), service(name, name, 80)]);
        let fields = format!(
            r#"until: "2m", traffic: [(name: "users", service: "web", through: ["{name}"], rate: constant(5), start: "40s")]"#
        );
        let scenario = Scenario::new("orders", objects.concat(), &fields)
            .step(60, &format!(r#"restart("deployment/{name}")"#));
        check(&findings(&scenario, &[]), &[expected]);
    }
}

#[test]
fn file_mounted_with_sub_path_does_not_follow_its_config_map() {
    for (sub_path, expected) in [
        ("a", ["keep their old content", "!follow the new"]),
        ("", ["!old content", "follow the new"]),
    ] {
        let web = deployment(
            "web",
            &json!({"volumeMounts": [{"name": "page", "mountPath": "/page", "subPath": sub_path}]}),
        );
        let web =
            with(web, POD, &json!({"volumes": [{"name": "page", "configMap": {"name": "page"}}]}));
        let objects = vec![object("v1", "ConfigMap", "page", &json!({"data": {"a": "old"}})), web];
        let patch = kubectl(r#"patch configmap page -p '{"data":{"a":"new"}}'"#);
        check(
            &Scenario::new("sub-path", objects, r#"until: "4m""#).step(60, &patch).text(&["run"]),
            &expected,
        );
    }
}

#[test]
fn member_is_explained_by_its_own_step() {
    let fields = r#"until: "1m", cluster: (control_planes: 0, etcd: 5, nodes: [])"#;
    let scenario = Scenario::new("own-step", Vec::new(), fields)
        .step(10, "crash(etcd(1))")
        .step(20, "crash(etcd(2))");
    for (member, step) in [("etcd-1", 10), ("etcd-2", 20)] {
        // A step is named under each problem that it causes.
        let mut blamed = scenario.blamed(&["explain", member]);
        blamed.dedup();
        assert_eq!(blamed, [step], "{member}");
    }
}

#[test]
fn lost_lease_is_not_blamed_on_a_follower_that_the_quorum_does_not_need() {
    let fields = r#"until: "2m", cluster: (control_planes: 1, etcd: 5, nodes: [(name: "n1")])"#;
    let scenario = Scenario::new("needless", Vec::new(), fields)
        .step(10, r#"etcdctl("move-leader etcd-2")"#)
        .step(30, r#"crash(apiserver(1), for: "20s")"#)
        .step(35, r#"slow_disk(etcd(5), "2s")"#);
    let explanation = scenario.json(&["explain", "scheduler", "--at", "53s"]);
    check(&explanation["diagnosis"].to_string(), &["no scheduler leads", "!etcd-5"]);
    check(&explanation["because"].to_string(), &["apiserver-1", "!etcd-5"]);
}

#[test]
fn requests_through_an_ingress_are_counted_for_their_client() {
    check(
        &built_in(&["run", "front-door"]),
        &["requests (internet): 495 served, 154 lost", "! 0 served"],
    );
}

#[test]
fn outage_of_the_control_plane_is_diagnosed_once() {
    let text = built_in(&["run", "leader-election", "--set", "election-timeout=10s"]);
    assert_eq!(text.matches("etcd has no leader").count(), 1, "{text}");
}

#[test]
fn shell_without_input_is_told_that_it_needs_a_command() {
    let rows = [
        (json!({"image": "ubuntu"}), "has no input"),
        (json!({"image": "python:3.12"}), "has no input"),
        (json!({"command": ["/bin/bash"]}), "has no input"),
        (json!({"image": "ubuntu", "command": ["date"]}), "!has no input"),
        (json!({"image": "hello-world"}), "!has no input"),
    ];
    for (container, expected) in rows {
        let scenario = Scenario::new("prompt", vec![deployment("web", &container)], TWO_MINUTES);
        check(&findings(&scenario, &["deployment/web"]), &["exited with code 0", expected]);
    }
}

#[test]
fn sidecar_hint_follows_what_a_script_does_and_not_its_words() {
    for (script, expected) in [
        ("echo waiting until done; sleep infinity", "beside the others"),
        ("sleep 500", "!beside the others"),
    ] {
        let init =
            json!({"name": "init", "image": "busybox:1.36", "command": ["sh", "-c", script]});
        let web = with(deployment("web", &json!({})), POD, &json!({"initContainers": [init]}));
        let text = findings(&Scenario::new("sidecar", vec![web], TWO_MINUTES), &["deployment/web"]);
        check(&text, &["is still running", expected]);
    }
}

#[test]
fn external_member_has_one_name() {
    check(&built_in(&["run", "etcd-member"]), &["Still down: etcd-1", "!etcd-host"]);
}

#[test]
fn clients_of_built_in_scenarios_have_english_names() {
    for name in ["gateway", "ingress", "service-types", "which-pod"] {
        let text = built_in(&["run", name]);
        check(&text, &["requests (", "!ö", "!ı", "!ş", "!ü", "!buluttan", "!(adresle)", "!(yerel"]);
    }
}
