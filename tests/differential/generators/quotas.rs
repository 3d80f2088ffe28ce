//! ResourceQuotas and LimitRanges: usage, defaults, refusals, and the retries after them.

use super::*;

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    match dice.variant(4) {
        0 => retries(situation, dice),
        1 => counts(situation, dice),
        2 => compute(situation, dice),
        _ => limit_range(situation, dice),
    }
}

fn sized(resources: Value) -> Value {
    let mut pod = pod("web", 1, true);
    pod["spec"]["containers"][0]["resources"] = resources;
    pod
}

fn some_resources(dice: &mut Dice) -> Value {
    dice.among(json!([
        {},
        {"requests": {"cpu": "10m", "memory": "16Mi"}},
        {"requests": {"cpu": "25m"}},
        {"requests": {"cpu": "2m", "memory": "4Mi"}, "limits": {"cpu": "40m", "memory": "32Mi"}},
        {"limits": {"cpu": "20m", "memory": "24Mi"}},
        {"requests": {"cpu": "15m", "memory": "40Mi"}, "limits": {"cpu": "0.06", "memory": "64Mi"}},
    ]))
}

/// A ReplicaSet's pods are refused until the obstacle is removed; nothing but its retry tells it so.
fn retries(situation: &mut Situation, dice: &mut Dice) {
    let replicas = 2 + dice.below(2);
    let mut template = sized(json!({"requests": {"cpu": "10m"}}));
    let obstacle = dice.below(4);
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
    situation.rest();
    let kind = dice.pick(&[REPLICA_SET, DEPLOYMENT]);
    situation.create(kind, "web", workload(replicas, template));
    situation.rest();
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
    situation.rest_until(kind, "web", "/status/readyReplicas", json!(replicas));
}

fn counts(situation: &mut Situation, dice: &mut Dice) {
    let node_port = json!({"spec": {"type": "NodePort", "ports": [{"port": 80}]}});
    let mut unbound = claim("2Gi");
    unbound["spec"]["storageClassName"] = json!("");
    let (kind, body, hard) = dice.pick(&[
        (SECRET, json!({}), json!({"secrets": "2"})),
        (CONFIG_MAP, json!({}), json!({"count/configmaps": "3"})),
        (SERVICE, node_port, json!({"services": "5", "services.nodeports": "2"})),
        (CLAIM, unbound, json!({"persistentvolumeclaims": "4", "requests.storage": "5Gi"})),
        (REPLICA_SET, workload(0, pod("web", 1, true)), json!({"count/replicasets.apps": "2"})),
    ]);
    let before = dice.below(4);
    let names = ["alpha", "beta", "gamma", "delta"];
    for name in &names[..before] {
        situation.create(kind, name, body.clone());
    }
    situation.rest();
    situation.create(QUOTA, "team", json!({"spec": {"hard": hard}}));
    situation.rest();
    for name in &names[before..] {
        situation.create(kind, name, body.clone());
        situation.rest();
    }
    situation.delete(kind, "alpha");
    situation.rest();
    situation.create(kind, "again", body);
    situation.rest();
}

fn compute(situation: &mut Situation, dice: &mut Dice) {
    let spec = dice.among(json!([
        {"hard": {"requests.cpu": "30m", "requests.memory": "64Mi"}},
        {"hard": {"cpu": "40m", "pods": "2"}},
        {"hard": {"limits.cpu": "70m", "limits.memory": "80Mi"}},
        {"hard": {"pods": "0"}, "scopes": ["BestEffort"]},
        {"hard": {"pods": "1", "requests.cpu": "1"}, "scopes": ["NotBestEffort", "NotTerminating"]},
    ]));
    situation.create(QUOTA, "team", json!({"spec": spec}));
    situation.rest();
    for name in ["alpha", "beta", "gamma", "delta"] {
        situation.create(POD, name, sized(some_resources(dice)));
        situation.rest();
    }
    situation.pick(POD, "app=web", 0).delete(POD, "$NAME");
    situation.rest();
}

fn limit_range(situation: &mut Situation, dice: &mut Dice) {
    let limit = dice.among(json!([
        {"type": "Container", "default": {"cpu": "20m", "memory": "32Mi"}},
        {"type": "Container", "defaultRequest": {"cpu": "5m"}, "max": {"cpu": "50m"}},
        {"type": "Container", "min": {"memory": "8Mi"}, "max": {"memory": "48Mi"}},
        {"type": "Container", "maxLimitRequestRatio": {"cpu": "4"}},
        {"type": "Pod", "max": {"cpu": "30m"}},
    ]));
    situation.create(LIMIT_RANGE, "sizes", json!({"spec": {"limits": [limit]}}));
    situation.rest();
    for name in ["alpha", "beta", "gamma", "delta"] {
        situation.create(POD, name, sized(some_resources(dice)));
    }
    situation.rest();
}
