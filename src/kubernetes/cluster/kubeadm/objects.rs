//! The objects in `kube-system`, as `kubeadm init` and a network agent create them.
//!
//! Simplified: only CoreDNS mounts its configuration, which is shortened. kube-proxy's ConfigMap and host
//! paths are omitted, and the file contents are not simulated. CoreDNS and etcd always use the versions of
//! the newest Kubernetes. Control plane pods have no probes, because their processes are simulated
//! separately.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::priority_class::SYSTEM_CLASSES;
use crate::api::{ConfigMap, DaemonSet, Deployment, Kind, Object, Pod, Resource, Service, Str};

use super::super::kubernetes_versions::KubernetesVersion;

/// Source: kubernetes/kubernetes:cmd/kubeadm/app/constants/constants.go `CoreDNSVersion`.
const COREDNS_IMAGE: &str = "registry.k8s.io/coredns/coredns:v1.14.7";
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/constants/constants.go `DefaultEtcdVersion`.
const ETCD_IMAGE: &str = "registry.k8s.io/etcd:3.7.1-0";
/// Source: kubernetes-sigs/kind:pkg/build/nodeimage/const_cni.go.
const KINDNET_IMAGE: &str = "docker.io/kindest/kindnetd:v20250512-df8de77b";

const NODE_CRITICAL: &str = "system-node-critical";
const CLUSTER_CRITICAL: &str = "system-cluster-critical";

/// Parses and defaults a manifest defined in this file.
fn parse_object<R: Resource>(kind: Kind, json: Value) -> Arc<R> {
    let mut object = Object::from_json(kind, json).expect("the built-in object is well formed");
    object.complete();
    R::of(&object).expect("it has its own kind").clone()
}

/// The value of a system PriorityClass.
pub(super) fn system_class_priority(class: &str) -> i32 {
    SYSTEM_CLASSES.iter().find(|(name, _)| *name == class).map_or(0, |(_, value)| *value)
}

/// The DaemonSet `kube-proxy`.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/proxy/manifests.go.
pub(super) fn kube_proxy_daemon_set(version: KubernetesVersion) -> Arc<DaemonSet> {
    let command = ["/usr/local/bin/kube-proxy", "--config=/var/lib/kube-proxy/config.conf"];
    let container = json!({
        "name": "kube-proxy",
        "image": format!("registry.k8s.io/kube-proxy:v{version}.0"),
        "imagePullPolicy": "IfNotPresent",
        "command": command,
        "securityContext": {"privileged": true},
    });
    node_daemon_set("kube-proxy", json!({"k8s-app": "kube-proxy"}), &container)
}

/// The DaemonSet of the network agent, which provides pod networking on each node.
///
/// Source: kubernetes-sigs/kind:pkg/build/nodeimage/const_cni.go. Flannel has the same requests.
pub(super) fn kindnet_daemon_set() -> Arc<DaemonSet> {
    let size = json!({"cpu": "100m", "memory": "50Mi"});
    let container = json!({
        "name": "kindnet-cni",
        "image": KINDNET_IMAGE,
        "resources": {"requests": size, "limits": size},
        "securityContext": {"capabilities": {"add": ["NET_RAW", "NET_ADMIN"]}},
    });
    node_daemon_set(
        "kindnet",
        json!({"app": "kindnet", "k8s-app": "kindnet", "tier": "node"}),
        &container,
    )
}

/// Builds a node-critical DaemonSet that tolerates all taints.
fn node_daemon_set(name: &str, labels: Value, container: &Value) -> Arc<DaemonSet> {
    let (key, value) = labels.as_object().and_then(|map| map.iter().next()).expect("it has labels");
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
    parse_object(Kind::DaemonSet, json)
}

/// The Deployment `coredns`.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
pub(super) fn coredns_deployment() -> Arc<Deployment> {
    let labels = json!({"k8s-app": "kube-dns"});
    let probe = |path: &str, port: i32| json!({"httpGet": {"path": path, "port": port}});
    let mut liveness = probe("/health", 8080);
    liveness["initialDelaySeconds"] = json!(60);
    liveness["timeoutSeconds"] = json!(5);
    liveness["failureThreshold"] = json!(5);
    let container = json!({
        "name": "coredns",
        "image": COREDNS_IMAGE,
        "imagePullPolicy": "IfNotPresent",
        "args": ["-conf", "/etc/coredns/Corefile"],
        "volumeMounts": [{"name": "config-volume", "mountPath": "/etc/coredns", "readOnly": true}],
        "resources": {"limits": {"memory": "170Mi"}, "requests": {"cpu": "100m", "memory": "70Mi"}},
        "ports": [
            {"containerPort": 53, "name": "dns", "protocol": "UDP"},
            {"containerPort": 53, "name": "dns-tcp", "protocol": "TCP"},
            {"containerPort": 9153, "name": "metrics", "protocol": "TCP"},
        ],
        "livenessProbe": liveness,
        "readinessProbe": probe("/ready", 8181),
    });
    let term =
        json!({"labelSelector": {"matchLabels": labels}, "topologyKey": "kubernetes.io/hostname"});
    let affinity = json!({"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [
        {"weight": 100, "podAffinityTerm": term},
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
    parse_object(Kind::Deployment, json)
}

/// The ConfigMap with CoreDNS's configuration.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
pub(super) fn coredns_config_map() -> Arc<ConfigMap> {
    let plugins =
        ["errors", "health", "ready", "kubernetes cluster.local", "forward . /etc/resolv.conf"];
    let file = format!(".:53 {{\n    {}\n}}\n", plugins.join("\n    "));
    let metadata = json!({"namespace": "kube-system", "name": "coredns"});
    parse_object(Kind::ConfigMap, json!({"metadata": metadata, "data": {"Corefile": file}}))
}

/// The `kube-dns` Service, which pods use as their name server.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
pub(super) fn kube_dns_service(address: &Str) -> Arc<Service> {
    let port = |name: &str, port: i32, protocol: &str| json!({"name": name, "port": port, "protocol": protocol, "targetPort": port});
    let labels = json!({
        "k8s-app": "kube-dns",
        "kubernetes.io/cluster-service": "true",
        "kubernetes.io/name": "CoreDNS",
    });
    let uid = super::stable_uid(Kind::Service, &super::dns_service_key());
    let json = json!({
        "metadata": {
            "namespace": "kube-system", "name": "kube-dns", "uid": uid, "labels": labels,
            "creationTimestamp": crate::api::Time::default(),
        },
        "spec": {
            "clusterIP": address,
            "selector": {"k8s-app": "kube-dns"},
            "ports": [port("dns", 53, "UDP"), port("dns-tcp", 53, "TCP"), port("metrics", 9153, "TCP")],
        },
    });
    parse_object(Kind::Service, json)
}

/// Builds the static pods of a control plane machine. The etcd pod is included if the machine hosts an etcd
/// member.
///
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/{controlplane/manifests.go,etcd/local.go}.
pub(super) fn control_plane_pods(version: KubernetesVersion, with_etcd: bool) -> Vec<Arc<Pod>> {
    let image_of = |name: &str| format!("registry.k8s.io/{name}:v{version}.0");
    let rows = [
        ("kube-apiserver", image_of("kube-apiserver"), json!({"cpu": "250m"})),
        ("kube-controller-manager", image_of("kube-controller-manager"), json!({"cpu": "200m"})),
        ("kube-scheduler", image_of("kube-scheduler"), json!({"cpu": "100m"})),
        ("etcd", ETCD_IMAGE.to_owned(), json!({"cpu": "100m", "memory": "100Mi"})),
    ];
    let components = rows.into_iter().filter(|(name, ..)| with_etcd || *name != "etcd");
    components
        .map(|(name, image, requests)| {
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
                "priority": system_class_priority(NODE_CRITICAL),
                "containers": [container],
            });
            let metadata = json!({"namespace": "kube-system", "name": name, "labels": labels});
            parse_object(Kind::Pod, json!({"metadata": metadata, "spec": spec}))
        })
        .collect()
}
