//! The objects in `kube-system`, as `kubeadm init` and a network agent create them.
//!
//! Simplified: only CoreDNS mounts its file, which is shorter here; kube-proxy's ConfigMap and folders of
//! the machine are left out, and what stands in those files is not simulated. CoreDNS and etcd have the versions of the newest
//! Kubernetes in older clusters, too. Probes of the control plane's pods are left out: its processes
//! are simulated beside their pods.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::priority_class::SYSTEM_CLASSES;
use crate::api::{ConfigMap, DaemonSet, Deployment, Kind, Object, Pod, Resource, Service, Str};

use super::super::kubernetes_versions::Version;

/// Source: kubernetes/kubernetes:cmd/kubeadm/app/constants/constants.go `CoreDNSVersion`.
const COREDNS: &str = "registry.k8s.io/coredns/coredns:v1.14.7";
/// Source: the same, `DefaultEtcdVersion`.
const ETCD: &str = "registry.k8s.io/etcd:3.7.1-0";
/// Source: kubernetes-sigs/kind:pkg/build/nodeimage/const_cni.go.
const KINDNET: &str = "docker.io/kindest/kindnetd:v20250512-df8de77b";

/// Important to each node, and to the cluster as a whole.
const NODE_CRITICAL: &str = "system-node-critical";
const CLUSTER_CRITICAL: &str = "system-cluster-critical";

/// Reads an object that stands in this file.
fn read<R: Resource>(kind: Kind, json: Value) -> Arc<R> {
    let mut object = Object::from_json(kind, json).expect("the object of this file has its shape");
    object.complete();
    R::of(&object).expect("it has its own kind").clone()
}

/// The priority that a class of the system stands for.
pub(super) fn priority_of(class: &str) -> i32 {
    SYSTEM_CLASSES.iter().find(|(name, _)| *name == class).map_or(0, |(_, value)| *value)
}

/// The DaemonSet `kube-proxy`.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/proxy/manifests.go.
pub(super) fn kube_proxy(version: Version) -> Arc<DaemonSet> {
    let command = ["/usr/local/bin/kube-proxy", "--config=/var/lib/kube-proxy/config.conf"];
    let container = json!({
        "name": "kube-proxy",
        "image": format!("registry.k8s.io/kube-proxy:v{version}.0"),
        "imagePullPolicy": "IfNotPresent",
        "command": command,
        "securityContext": {"privileged": true},
    });
    agent("kube-proxy", json!({"k8s-app": "kube-proxy"}), &container)
}

/// The DaemonSet of the network agent, which gives each node's pods their network.
///
/// Source: kubernetes-sigs/kind:pkg/build/nodeimage/const_cni.go; flannel's asks for as much.
pub(super) fn kindnet() -> Arc<DaemonSet> {
    let size = json!({"cpu": "100m", "memory": "50Mi"});
    let container = json!({
        "name": "kindnet-cni",
        "image": KINDNET,
        "resources": {"requests": size, "limits": size},
        "securityContext": {"capabilities": {"add": ["NET_RAW", "NET_ADMIN"]}},
    });
    agent("kindnet", json!({"app": "kindnet", "k8s-app": "kindnet", "tier": "node"}), &container)
}

/// A program that each node needs, whatever befalls it.
fn agent(name: &str, labels: Value, container: &Value) -> Arc<DaemonSet> {
    let (key, value) = labels.as_object().and_then(|own| own.iter().next()).expect("it has labels");
    let selector = json!({"matchLabels": {key.as_str(): value}});
    let spec = json!({
        "hostNetwork": true,
        "priorityClassName": NODE_CRITICAL,
        "serviceAccountName": name,
        "nodeSelector": {"kubernetes.io/os": "linux"},
        "tolerations": [{"operator": "Exists"}],
        "containers": [container],
    });
    let json = json!({
        "metadata": {"namespace": "kube-system", "name": name, "labels": labels, "generation": 1},
        "spec": {"selector": selector, "template": {"metadata": {"labels": labels}, "spec": spec}},
    });
    read(Kind::DaemonSet, json)
}

/// The Deployment `coredns`.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
pub(super) fn coredns() -> Arc<Deployment> {
    let labels = json!({"k8s-app": "kube-dns"});
    let probe = |path: &str, port: i32| json!({"httpGet": {"path": path, "port": port}});
    let mut alive = probe("/health", 8080);
    alive["initialDelaySeconds"] = json!(60);
    alive["timeoutSeconds"] = json!(5);
    alive["failureThreshold"] = json!(5);
    let container = json!({
        "name": "coredns",
        "image": COREDNS,
        "imagePullPolicy": "IfNotPresent",
        "args": ["-conf", "/etc/coredns/Corefile"],
        "volumeMounts": [{"name": "config-volume", "mountPath": "/etc/coredns", "readOnly": true}],
        "resources": {"limits": {"memory": "170Mi"}, "requests": {"cpu": "100m", "memory": "70Mi"}},
        "ports": [
            {"containerPort": 53, "name": "dns", "protocol": "UDP"},
            {"containerPort": 53, "name": "dns-tcp", "protocol": "TCP"},
            {"containerPort": 9153, "name": "metrics", "protocol": "TCP"},
        ],
        "livenessProbe": alive,
        "readinessProbe": probe("/ready", 8181),
    });
    let apart =
        json!({"labelSelector": {"matchLabels": labels}, "topologyKey": "kubernetes.io/hostname"});
    let affinity = json!({"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [
        {"weight": 100, "podAffinityTerm": apart},
    ]}});
    let spec = json!({
        "priorityClassName": CLUSTER_CRITICAL,
        "serviceAccountName": "coredns",
        "affinity": affinity,
        "nodeSelector": {"kubernetes.io/os": "linux"},
        "tolerations": [
            {"key": "CriticalAddonsOnly", "operator": "Exists"},
            {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"},
        ],
        "dnsPolicy": "Default",
        "containers": [container],
        "volumes": [{
            "name": "config-volume",
            "configMap": {"name": "coredns", "items": [{"key": "Corefile", "path": "Corefile"}]},
        }],
    });
    let json = json!({
        "metadata": {
            "namespace": "kube-system", "name": "coredns", "labels": labels, "generation": 1,
            "annotations": {"deployment.kubernetes.io/revision": "1"},
        },
        "spec": {
            "replicas": 2,
            "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxUnavailable": 1}},
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": spec},
        },
    });
    read(Kind::Deployment, json)
}

/// The file that CoreDNS reads.
///
/// Source: the same.
pub(super) fn corefile() -> Arc<ConfigMap> {
    let plugins =
        ["errors", "health", "ready", "kubernetes cluster.local", "forward . /etc/resolv.conf"];
    let file = format!(".:53 {{\n    {}\n}}\n", plugins.join("\n    "));
    let metadata = json!({"namespace": "kube-system", "name": "coredns"});
    read(Kind::ConfigMap, json!({"metadata": metadata, "data": {"Corefile": file}}))
}

/// The Service `kube-dns`, whose address every pod asks for names.
///
/// Source: the same.
pub(super) fn kube_dns(address: &Str) -> Arc<Service> {
    let port = |name: &str, port: i32, protocol: &str| json!({"name": name, "port": port, "protocol": protocol, "targetPort": port});
    let labels = json!({
        "k8s-app": "kube-dns",
        "kubernetes.io/cluster-service": "true",
        "kubernetes.io/name": "CoreDNS",
    });
    let json = json!({
        "metadata": {"namespace": "kube-system", "name": "kube-dns", "labels": labels},
        "spec": {
            "clusterIP": address,
            "selector": {"k8s-app": "kube-dns"},
            "ports": [port("dns", 53, "UDP"), port("dns-tcp", 53, "TCP"), port("metrics", 9153, "TCP")],
        },
    });
    read(Kind::Service, json)
}

/// The static pods of a control plane machine; etcd's only where a member stands there.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/{controlplane/manifests.go,etcd/local.go}.
pub(super) fn control_plane(version: Version, with_etcd: bool) -> Vec<Arc<Pod>> {
    let own = |name: &str| format!("registry.k8s.io/{name}:v{version}.0");
    let rows = [
        ("kube-apiserver", own("kube-apiserver"), json!({"cpu": "250m"})),
        ("kube-controller-manager", own("kube-controller-manager"), json!({"cpu": "200m"})),
        ("kube-scheduler", own("kube-scheduler"), json!({"cpu": "100m"})),
        ("etcd", ETCD.to_owned(), json!({"cpu": "100m", "memory": "100Mi"})),
    ];
    let made = rows.into_iter().filter(|(name, ..)| with_etcd || *name != "etcd");
    made.map(|(name, image, requests)| {
        let labels = json!({"component": name, "tier": "control-plane"});
        let container = json!({
            "name": name,
            "image": image,
            "imagePullPolicy": "IfNotPresent",
            "command": [name],
            "resources": {"requests": requests},
        });
        let spec = json!({
            "hostNetwork": true,
            "priorityClassName": NODE_CRITICAL,
            "priority": priority_of(NODE_CRITICAL),
            "containers": [container],
        });
        let metadata = json!({"namespace": "kube-system", "name": name, "labels": labels});
        read(Kind::Pod, json!({"metadata": metadata, "spec": spec}))
    })
    .collect()
}
