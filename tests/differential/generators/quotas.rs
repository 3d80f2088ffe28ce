//! ResourceQuotas and LimitRanges: usage, defaults, rejections and retries.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    match rng.variant(4) {
        0 => add_retry_steps(situation, rng),
        1 => add_object_count_steps(situation, rng),
        2 => add_compute_quota_steps(situation, rng),
        _ => add_limit_range_steps(situation, rng),
    }
}

fn pod_with_resources(resources: Value) -> Value {
    let mut pod = make_pod("web", 1, true);
    pod["spec"]["containers"][0]["resources"] = resources;
    pod
}

fn random_resources(rng: &mut SplitMix64) -> Value {
    rng.pick_json(json!([
        {},
        {"requests": {"cpu": "10m", "memory": "16Mi"}},
        {"requests": {"cpu": "25m"}},
        {"requests": {"cpu": "2m", "memory": "4Mi"}, "limits": {"cpu": "40m", "memory": "32Mi"}},
        {"limits": {"cpu": "20m", "memory": "24Mi"}},
        {"requests": {"cpu": "15m", "memory": "40Mi"}, "limits": {"cpu": "0.06", "memory": "64Mi"}},
    ]))
}

/// A ReplicaSet's pods are rejected until the cause is removed. The controller notices that only when it
/// retries.
fn add_retry_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let replicas = 2 + rng.next_below(2);
    let mut template = pod_with_resources(json!({"requests": {"cpu": "10m"}}));
    let obstacle = rng.next_below(4);
    match obstacle {
        0 => situation.create(QUOTA, "team", json!({"spec": {"hard": {"pods": "1"}}})),
        1 => situation.create(QUOTA, "team", json!({"spec": {"hard": {"limits.memory": "1Gi"}}})),
        2 => situation.create(
            LIMIT_RANGE,
            "sizes",
            json!({"spec": {"limits": [{"type": "Container", "min": {"cpu": "20m"}}]}}),
        ),
        _ => template["spec"]["serviceAccountName"] = json!("robot"),
    }
    situation.settle();
    let kind = rng.pick(&[REPLICA_SET, DEPLOYMENT]);
    situation.create(kind, "web", make_workload(replicas, template));
    situation.settle();
    match obstacle {
        0 => set_spec(situation, QUOTA, "team", json!({"hard": {"pods": "5"}})),
        1 => situation.create(
            LIMIT_RANGE,
            "sizes",
            json!({"spec": {"limits": [{"type": "Container", "default": {"memory": "32Mi"}}]}}),
        ),
        2 => situation.delete(LIMIT_RANGE, "sizes"),
        _ => situation.create(SERVICE_ACCOUNT, "robot", json!({})),
    }
    situation.wait_until(kind, "web", "/status/readyReplicas", json!(replicas));
}

fn add_object_count_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let node_port = json!({"spec": {"type": "NodePort", "ports": [{"port": 80}]}});
    let mut unbound = claim("2Gi");
    unbound["spec"]["storageClassName"] = json!("");
    let (kind, body, hard) = rng.pick(&[
        (SECRET, json!({}), json!({"secrets": "2"})),
        (CONFIG_MAP, json!({}), json!({"count/configmaps": "3"})),
        (SERVICE, node_port, json!({"services": "5", "services.nodeports": "2"})),
        (CLAIM, unbound, json!({"persistentvolumeclaims": "4", "requests.storage": "5Gi"})),
        (
            REPLICA_SET,
            make_workload(0, make_pod("web", 1, true)),
            json!({"count/replicasets.apps": "2"}),
        ),
    ]);
    let before = rng.next_below(4);
    let names = ["alpha", "beta", "gamma", "delta"];
    for name in &names[..before] {
        situation.create(kind, name, body.clone());
    }
    situation.settle();
    situation.create(QUOTA, "team", json!({"spec": {"hard": hard}}));
    situation.settle();
    for name in &names[before..] {
        situation.create(kind, name, body.clone());
        situation.settle();
    }
    situation.delete(kind, "alpha");
    situation.settle();
    situation.create(kind, "again", body);
    situation.settle();
}

fn add_compute_quota_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let spec = rng.pick_json(json!([
        {"hard": {"requests.cpu": "30m", "requests.memory": "64Mi"}},
        {"hard": {"cpu": "40m", "pods": "2"}},
        {"hard": {"limits.cpu": "70m", "limits.memory": "80Mi"}},
        {"hard": {"pods": "0"}, "scopes": ["BestEffort"]},
        {"hard": {"pods": "1", "requests.cpu": "1"}, "scopes": ["NotBestEffort", "NotTerminating"]},
    ]));
    situation.create(QUOTA, "team", json!({"spec": spec}));
    situation.settle();
    for name in ["alpha", "beta", "gamma", "delta"] {
        situation.create(POD, name, pod_with_resources(random_resources(rng)));
        situation.settle();
    }
    situation.pick(POD, "app=web", 0).delete(POD, "$NAME");
    situation.settle();
}

fn add_limit_range_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let limit = rng.pick_json(json!([
        {"type": "Container", "default": {"cpu": "20m", "memory": "32Mi"}},
        {"type": "Container", "defaultRequest": {"cpu": "5m"}, "max": {"cpu": "50m"}},
        {"type": "Container", "min": {"memory": "8Mi"}, "max": {"memory": "48Mi"}},
        {"type": "Container", "maxLimitRequestRatio": {"cpu": "4"}},
        {"type": "Pod", "max": {"cpu": "30m"}},
    ]));
    situation.create(LIMIT_RANGE, "sizes", json!({"spec": {"limits": [limit]}}));
    situation.settle();
    for name in ["alpha", "beta", "gamma", "delta"] {
        situation.create(POD, name, pod_with_resources(random_resources(rng)));
    }
    situation.settle();
}
