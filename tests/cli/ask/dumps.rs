//! Small clusters, as `kubectl get … -A -o json` prints them.

use serde_json::{Value, json};

/// A marker in every environment variable, argument and Secret, to detect leaks.
pub(super) const CANARY: &str = "canary-must-never-be-shown";

const TIMESTAMP: &str = "2026-05-01T00:00:00Z";

#[derive(Default)]
pub(super) struct Dump(pub(super) Vec<Value>);

/// Recursively merges `overrides` into `base`.
fn merge(base: &mut Value, overrides: &Value) {
    match overrides.as_object().filter(|_| base.is_object()) {
        Some(fields) => fields.iter().for_each(|(name, value)| merge(&mut base[name], value)),
        None => *base = overrides.clone(),
    }
}

fn true_conditions(kinds: &[&str]) -> Value {
    kinds
        .iter()
        .map(|kind| json!({"type": kind, "status": "True", "lastTransitionTime": TIMESTAMP}))
        .collect()
}

fn owner_references(object: &Value) -> Value {
    let (meta, version) = (&object["metadata"], &object["apiVersion"]);
    json!([{"apiVersion": version, "kind": object["kind"], "name": meta["name"], "uid": meta["uid"], "controller": true}])
}

pub(super) fn pod_spec(name: &str, cpu: &str) -> Value {
    json!({"containers": [{
        "name": "app", "image": format!("shop/{name}:1"), "ports": [{"containerPort": 8080}],
        "args": [format!("--password={CANARY}")], "env": [{"name": "PASSWORD", "value": CANARY}],
        "resources": {"requests": {"cpu": cpu}},
        "readinessProbe": {"httpGet": {"path": "/", "port": 8080}, "periodSeconds": 5},
    }]})
}

impl Dump {
    /// Creates a dump with one 4-core node for each (name, zone) pair.
    pub(super) fn with_nodes(nodes: &[(&str, &str)]) -> Dump {
        let mut dump = Dump::default();
        for (name, zone) in nodes {
            let size = json!({"cpu": "4", "memory": "16Gi", "pods": "110"});
            let pool = name.split('-').next().unwrap();
            let labels = json!({"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone, "pool": pool});
            let status = json!({"capacity": size, "allocatable": size, "conditions": true_conditions(&["Ready"]),
                "nodeInfo": {"kubeletVersion": "v1.33.4"}});
            dump.add_object(
                ("v1", "Node", name),
                json!({"metadata": {"namespace": "", "labels": labels}, "status": status}),
            );
        }
        dump.add_object(("v1", "Secret", "key"), json!({"stringData": {"key": CANARY}}));
        dump
    }

    /// Adds an object to the namespace `shop`.
    pub(super) fn add_object(
        &mut self,
        (version, kind, name): (&str, &str, &str),
        rest: Value,
    ) -> Value {
        let uid = format!("a0000000-0000-4000-8000-{:012}", self.0.len());
        let mut object = json!({"apiVersion": version, "kind": kind, "metadata": {
            "name": name, "namespace": "shop", "uid": uid, "resourceVersion": "7", "generation": 1, "creationTimestamp": TIMESTAMP,
        }});
        merge(&mut object, &rest);
        self.0.push(object.clone());
        object
    }

    pub(super) fn patch(&mut self, name: &str, overrides: &Value) {
        merge(
            self.0.iter_mut().find(|object| object["metadata"]["name"] == name).unwrap(),
            overrides,
        );
    }

    pub(super) fn add_pod(&mut self, (name, node): (&str, &str), spec: &Value, metadata: Value) {
        let tolerates = |key: &str| json!({"key": format!("node.kubernetes.io/{key}"), "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300});
        let mut spec = spec.clone();
        merge(
            &mut spec,
            &json!({"nodeName": node, "tolerations": [tolerates("not-ready"), tolerates("unreachable")]}),
        );
        let status = json!({
            "phase": "Running", "podIP": format!("10.128.0.{}", self.0.len()), "startTime": TIMESTAMP,
            "conditions": true_conditions(&["Initialized", "Ready", "ContainersReady", "PodScheduled"]),
            "containerStatuses": [{"name": "app", "ready": true, "started": true, "restartCount": 0,
                "image": spec["containers"][0]["image"], "state": {"running": {"startedAt": TIMESTAMP}}}],
        });
        self.add_object(
            ("v1", "Pod", name),
            json!({"metadata": metadata, "spec": spec, "status": status}),
        );
    }

    /// A Deployment with a Service, and a pod on each of these nodes.
    pub(super) fn add_deployment(
        &mut self,
        (name, cpu): (&str, &str),
        nodes: &[&str],
        overrides: &Value,
    ) {
        let mut spec = pod_spec(name, cpu);
        merge(&mut spec, overrides);
        let (count, labels) = (nodes.len(), json!({"app": name, "pod-template-hash": "h"}));
        let workload = |labels: &Value, metadata: Value| {
            json!({
                "metadata": metadata,
                "spec": {"replicas": count, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}},
                "status": {"replicas": count, "readyReplicas": count, "availableReplicas": count, "observedGeneration": 1},
            })
        };
        let top = self.add_object(
            ("apps/v1", "Deployment", name),
            workload(&json!({"app": name}), json!({})),
        );
        let metadata = json!({"labels": labels, "ownerReferences": owner_references(&top)});
        let set = self.add_object(
            ("apps/v1", "ReplicaSet", &format!("{name}-h")),
            workload(&labels, metadata),
        );
        for (number, node) in nodes.iter().enumerate() {
            let metadata = json!({"labels": labels, "ownerReferences": owner_references(&set)});
            self.add_pod((&format!("{name}-h-{number}"), node), &spec, metadata);
        }
        let spec = json!({"clusterIP": format!("10.96.1.{}", self.0.len()), "selector": {"app": name},
            "ports": [{"port": 80, "protocol": "TCP", "targetPort": 8080}]});
        self.add_object(("v1", "Service", name), json!({ "spec": spec }));
    }

    /// Adds a DaemonSet and its Service to a single-node cluster.
    pub(super) fn add_daemon_set(&mut self, name: &str, node: &str) {
        let (labels, spec) = (json!({"app": name}), pod_spec(name, "500m"));
        let template = json!({"metadata": {"labels": labels}, "spec": spec});
        let rest = json!({"spec": {"selector": {"matchLabels": labels}, "template": template}});
        let set = self.add_object(("apps/v1", "DaemonSet", name), rest);
        let metadata = json!({"labels": labels, "ownerReferences": owner_references(&set)});
        self.add_pod((&format!("{name}-0"), node), &spec, metadata);
        let spec = json!({"clusterIP": "10.96.2.1", "selector": labels, "ports": [{"port": 8080}]});
        self.add_object(("v1", "Service", name), json!({ "spec": spec }));
    }

    pub(super) fn set_crash_looping(&mut self, pod: &str) {
        let containers = json!([{"name": "app", "ready": false, "restartCount": 9, "image": "shop/bad:1",
            "state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": {"exitCode": 1}}}]);
        let conditions = json!([{"type": "Ready", "status": "False"}]);
        self.patch(
            pod,
            &json!({"status": {"containerStatuses": containers, "conditions": conditions}}),
        );
    }

    pub(super) fn add_pdb(&mut self, name: &str, mut spec: Value) {
        spec["selector"] = json!({"matchLabels": {"app": name}});
        self.add_object(("policy/v1", "PodDisruptionBudget", name), json!({ "spec": spec }));
    }

    pub(super) fn to_json_string(&self) -> String {
        serde_json::to_string_pretty(&json!({"apiVersion": "v1", "kind": "List", "items": self.0}))
            .unwrap()
    }
}

/// Builds a cluster with six old nodes and two new ones. Each old node runs a large pod protected by a
/// PodDisruptionBudget.
pub(super) fn cluster_under_upgrade() -> Dump {
    let old = ["old-1", "old-2", "old-3", "old-4", "old-5", "old-6"];
    let nodes: Vec<(&str, &str)> =
        old.iter().chain(&["new-1", "new-2"]).map(|name| (*name, "a")).collect();
    let mut dump = Dump::with_nodes(&nodes);
    dump.add_deployment(("checkout", "2500m"), &old, &json!({}));
    dump.add_pdb("checkout", json!({"maxUnavailable": 1}));
    dump
}

/// Three zones. `payments` and `search` run in one zone, `payments` is pinned to it, and `web` has a spread
/// constraint.
pub(super) fn three_zone_cluster() -> Dump {
    let mut dump = Dump::with_nodes(&[("a-1", "a"), ("b-1", "b"), ("b-2", "b"), ("c-1", "c")]);
    dump.add_deployment(
        ("payments", "1"),
        &["b-1", "b-2"],
        &json!({"nodeSelector": {"pool": "b"}}),
    );
    dump.add_deployment(("search", "500m"), &["b-1", "b-2"], &json!({}));
    let rule = json!({"maxSkew": 1, "topologyKey": "topology.kubernetes.io/zone", "whenUnsatisfiable": "DoNotSchedule",
        "labelSelector": {"matchLabels": {"app": "web"}}});
    dump.add_deployment(
        ("web", "250m"),
        &["a-1", "b-1", "c-1"],
        &json!({"topologySpreadConstraints": [rule]}),
    );
    dump
}

/// Builds a cluster with two nodes and two `web` pods, whose HPA metric is at half of its target.
pub(super) fn two_node_cluster() -> Dump {
    let mut dump = Dump::with_nodes(&[("n-1", "a"), ("n-2", "a")]);
    dump.add_deployment(("web", "500m"), &["n-1", "n-2"], &json!({}));
    let cpu = |field: &str, value: Value| json!([{"type": "Resource", "resource": {"name": "cpu", field: value}}]);
    dump.add_object(("autoscaling/v2", "HorizontalPodAutoscaler", "web-scaler"), json!({
        "spec": {"minReplicas": 2, "maxReplicas": 4, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "metrics": cpu("target", json!({"type": "Utilization", "averageUtilization": 80}))},
        "status": {"currentReplicas": 2, "desiredReplicas": 2,
            "currentMetrics": cpu("current", json!({"averageUtilization": 40, "averageValue": "200m"}))},
    }));
    dump
}
