//! Tests that new pods are admitted, scheduled and started in the same way as the existing pods in the
//! cluster dump.

use serde_json::{Value, json};

use super::dumps::{Dump, pod_spec};
use super::{ask_and_verify, assert_contains, dir_with_dump};

const DRAIN: &str = "drain-all -l pool=old";
const PODS: [&str; 2] = ["web-h-0", "web-h-1"];

/// A dump with two nodes, each running one pod that requests 1500m of CPU. `admitted` is merged into the
/// pods' specs but not into the template, as an admission webhook would do.
fn cluster(template: &Value, admitted: &Value) -> Dump {
    let mut dump = Dump::with_nodes(&[("old-1", "a"), ("new-1", "a")]);
    dump.add_deployment(("web", "1500m"), &["old-1", "new-1"], template);
    PODS.iter().for_each(|pod| dump.patch(pod, &json!({"spec": admitted})));
    dump
}

fn proxy(cpu: &str) -> Value {
    json!({"name": "proxy", "image": "mesh/proxy:1", "resources": {"requests": {"cpu": cpu}}})
}

fn with_sidecar(cpu: &str) -> Value {
    json!({"containers": [pod_spec("web", "1500m")["containers"][0], proxy(cpu)]})
}

fn ask(name: &str, dump: &Dump, question: &str, status: &str) -> Value {
    ask_and_verify(question, status, &dir_with_dump(&format!("fidelity-{name}"), dump))
}

#[test]
fn replacements_get_what_admission_added() {
    let term = json!({"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}});
    let affinity =
        json!({"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}});
    for (admitted, cause) in [
        (with_sidecar("600m"), "Insufficient cpu"),
        (json!({"initContainers": [proxy("2100m")]}), "Insufficient cpu"),
        (pod_spec("web", "2100m"), "Insufficient cpu"),
        (json!({"runtimeClassName": "kata", "overhead": {"cpu": "600m"}}), "Insufficient cpu"),
        (json!({"nodeSelector": {"pool": "old"}}), "pool=old"),
        (json!({"affinity": affinity}), "anti-affinity"),
    ] {
        let answer = ask("admitted", &cluster(&json!({}), &admitted), DRAIN, "failed");
        assert_contains(&answer["first_break"], cause);
    }
    ask("admitted", &cluster(&json!({}), &with_sidecar("400m")), DRAIN, "passed");
}

#[test]
fn an_injected_toleration_opens_a_tainted_node() {
    let mut dump =
        cluster(&json!({}), &json!({"tolerations": [{"key": "team", "operator": "Exists"}]}));
    dump.patch("new-1", &json!({"spec": {"taints": [{"key": "team", "effect": "NoSchedule"}]}}));
    ask("toleration", &dump, DRAIN, "passed");
}

#[test]
fn an_injected_gate_is_inconclusive() {
    let mut dump = cluster(&json!({}), &json!({"readinessGates": [{"conditionType": "lb/ready"}]}));
    let conditions = ["Ready", "lb/ready"].map(|kind| json!({"type": kind, "status": "True"}));
    PODS.iter().for_each(|pod| dump.patch(pod, &json!({"status": {"conditions": conditions}})));
    assert_contains(&ask("gate", &dump, DRAIN, "inconclusive")["not_simulated"], "readinessGates");
}

#[test]
fn a_new_revision_and_a_new_workload_get_the_sidecar() {
    let dir = dir_with_dump("fidelity-new", &cluster(&json!({}), &with_sidecar("600m")));
    let answer = ask_and_verify("rollout shop/web", "failed", &dir);
    assert_contains(&answer["first_break"], "Insufficient cpu");
    for (labels, status) in
        [(json!({}), "failed"), (json!({"sidecar.istio.io/inject": "false"}), "passed")]
    {
        let metadata = json!({"name": "new", "namespace": "shop", "labels": labels});
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod_spec("new", "1500m")});
        std::fs::write(dir.join("new.json"), pod.to_string()).unwrap();
        ask_and_verify("fits new.json", status, &dir);
    }
}

#[test]
fn annotations_affect_only_the_sidecar_of_their_injector() {
    let mut admitted = with_sidecar("600m");
    admitted["containers"][1]["name"] = "istio-proxy".into();
    let mut dump = cluster(&json!({}), &admitted);
    let namespace =
        json!({"metadata": {"namespace": "", "labels": {"istio-injection": "enabled"}}});
    dump.add_object(("v1", "Namespace", "shop"), namespace);
    let dir = dir_with_dump("fidelity-annotations", &dump);
    for (cpu, annotations, status) in [
        ("1500m", json!({"sidecar.istio.io/inject": "false"}), "passed"),
        ("1500m", json!({"vault.hashicorp.com/agent-inject": "false"}), "failed"),
        ("1500m", json!({"linkerd.io/inject": "disabled"}), "failed"),
        ("500m", json!({}), "passed"),
        ("500m", json!({"sidecar.istio.io/proxyCPU": "2"}), "failed"),
    ] {
        let metadata = json!({"name": "new", "namespace": "shop", "annotations": annotations});
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod_spec("new", cpu)});
        std::fs::write(dir.join("new.json"), pod.to_string()).unwrap();
        ask_and_verify("fits new.json", status, &dir);
    }
}

#[test]
fn a_pod_that_has_long_been_stuck_does_not_serve() {
    for (node, since, status) in [
        ("new-1", "2026-04-28T00:00:00Z", "failed"),
        ("", "2026-04-28T00:00:00Z", "failed"),
        ("new-1", "2026-04-30T23:59:55Z", "passed"),
    ] {
        let mut dump = cluster(&json!({}), &json!({}));
        let pending = json!({"phase": "Pending", "podIP": "",
            "conditions": [{"type": "Ready", "status": "False", "lastTransitionTime": since}],
            "containerStatuses": [{"name": "app", "state": {"waiting": {"reason": "ContainerCreating"}}}]});
        dump.patch(PODS[1], &json!({"spec": {"nodeName": node}, "status": pending}));
        ask("stuck", &dump, "lose-node old-1", status);
    }
}

#[test]
fn a_class_is_assumed_only_if_the_dump_lists_none() {
    let mut dump = cluster(&json!({"priorityClassName": "gold"}), &json!({}));
    ask("class", &dump, DRAIN, "passed");
    let class = json!({"metadata": {"namespace": ""}, "value": 1});
    dump.add_object(("scheduling.k8s.io/v1", "PriorityClass", "silver"), class);
    assert_contains(&ask("class", &dump, DRAIN, "failed"), "no PriorityClass with name gold");
}

#[test]
fn pods_that_a_webhook_denies_in_the_dump_are_still_denied() {
    let mut dump = cluster(&json!({}), &json!({}));
    let message = "admission webhook \"guard\" denied the request: unsigned image";
    let condition = json!({"type": "ReplicaFailure", "status": "True", "message": message});
    dump.patch("web-h", &json!({"status": {"conditions": [condition]}}));
    assert_contains(&ask("denied", &dump, DRAIN, "failed"), "unsigned image");
}

#[test]
fn what_runs_in_the_dump_can_run_again() {
    let container = json!({"name": "app", "image": "registry.corp.test/web:1", "imagePullPolicy": "Always",
        "volumeMounts": [{"name": "keys", "mountPath": "/keys"}]});
    let volume = json!({"name": "keys", "csi": {"driver": "secrets-store.csi.k8s.io"}});
    let mut dump = cluster(
        &json!({"os": {"name": "windows"}, "containers": [container], "volumes": [volume]}),
        &json!({}),
    );
    for node in ["old-1", "new-1"] {
        dump.patch(node, &json!({"metadata": {"labels": {"kubernetes.io/os": "windows"}}}));
    }
    let rule = json!({"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"]});
    let webhook = json!({"name": "warden.example.com", "failurePolicy": "Fail", "rules": [rule],
        "clientConfig": {"url": "https://warden.example.com/pods"}});
    let kind = ("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "warden");
    dump.add_object(kind, json!({"metadata": {"namespace": ""}, "webhooks": [webhook]}));
    ask("runs", &dump, DRAIN, "passed");
}

#[test]
fn omitted_controllers_are_reconstructed_from_their_pods() {
    let mut dump = cluster(&json!({}), &json!({}));
    for (kind, name) in [("DaemonSet", "agent"), ("StatefulSet", "cache")] {
        let owner =
            json!({"apiVersion": "apps/v1", "kind": kind, "name": name, "controller": true});
        for (number, node) in ["old-1", "new-1"].into_iter().enumerate() {
            let metadata = json!({"labels": {"app": name}, "ownerReferences": [owner]});
            dump.add_pod((&format!("{name}-{number}"), node), &pod_spec(name, "100m"), metadata);
        }
    }
    let answer = ask("owners", &dump, DRAIN, "passed");
    assert_contains(&answer["assumptions"], "StatefulSet, DaemonSet");
    dump.patch("new-1", &json!({"spec": {"unschedulable": true}}));
    assert_contains(&ask("owners", &dump, DRAIN, "failed")["workloads"], "statefulset/shop/cache");
}

#[test]
fn the_autoscaler_grows_the_pool_that_has_the_gpus() {
    let mut dump = Dump::with_nodes(&[("new-1", "a"), ("old-1", "a")]);
    let gpu = json!({"example.com/gpu": "1"});
    dump.patch("old-1", &json!({"status": {"capacity": gpu, "allocatable": gpu}}));
    let container = json!({"name": "app", "image": "shop/train:1", "resources": {"limits": gpu}});
    dump.add_deployment(("train", "1"), &["old-1"], &json!({"containers": [container]}));
    ask("gpu", &dump, &format!("{DRAIN} --autoscale 1"), "passed");
}

#[test]
fn pods_with_masked_addresses_are_separate_endpoints() {
    let mut spec = pod_spec("web", "500m");
    spec["containers"][0]["lifecycle"] = json!({"preStop": {"sleep": {"seconds": 3}}});
    spec["containers"][0]["readinessProbe"]["initialDelaySeconds"] = 10.into();
    let mut dump = cluster(&spec, &json!({}));
    PODS.iter().for_each(|pod| dump.patch(pod, &json!({"status": {"podIP": "***HIDDEN***"}})));
    ask("masked", &dump, "rollout shop/web", "passed");
}

#[test]
fn a_node_autoscaler_cannot_help_a_pod_that_needs_one_host() {
    for (selector, status) in [
        (json!({"pool": "old"}), "inconclusive"),
        (json!({"kubernetes.io/hostname": "old-1"}), "failed"),
    ] {
        let mut dump = cluster(&json!({"nodeSelector": selector}), &json!({}));
        dump.patch("new-1", &json!({"metadata": {"labels": {"karpenter.sh/nodepool": "all"}}}));
        ask("pinned", &dump, DRAIN, status);
    }
}

#[test]
fn a_pre_stop_hook_of_unknown_duration_is_inconclusive() {
    for (command, status) in [("/app/quiesce", "inconclusive"), ("true", "failed")] {
        let mut spec = pod_spec("web", "500m");
        spec["containers"][0]["lifecycle"] = json!({"preStop": {"exec": {"command": [command]}}});
        let answer = ask("hook", &cluster(&spec, &json!({})), "rollout shop/web", status);
        assert_eq!(answer.to_string().contains("is unknown"), status == "inconclusive");
    }
}
