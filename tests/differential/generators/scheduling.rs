//! Scheduling: selectors, taints, affinity, spreading, gates, bindings, and why a pod stays pending.

use super::*;

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    let node = dice.pick(&["n1", "n2", "n3"]);
    situation.create(POD, "anchor", pinned("anchor", json!({"nodeSelector": {HOSTNAME: node}})));
    situation.rest();
    match dice.variant(6) {
        0 => unfit(situation, dice),
        1 => affinity(situation, dice, node),
        2 => spreading(situation, dice),
        3 => gates(situation, dice),
        4 => binding(situation, dice),
        _ => priority(situation, dice),
    }
    situation.rest();
}

/// A pod for which at most one node is possible.
fn pinned(app: &str, mut spec: Value) -> Value {
    let mut pod = pod(app, 1, true);
    spec["containers"] = pod["spec"]["containers"].take();
    pod["spec"] = spec;
    pod["metadata"]["labels"]["pinned"] = json!("yes");
    pod
}

fn on_nodes(operator: &str, names: Value) -> Value {
    let terms =
        json!([{"matchExpressions": [{"key": HOSTNAME, "operator": operator, "values": names}]}]);
    json!({"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": terms}}}})
}

fn unfit(situation: &mut Situation, dice: &mut Dice) {
    let mut large = pinned("large", json!({}));
    let requests = dice.among(json!([{"cpu": "64"}, {"memory": "1Ti"}, {"cpu": "64", "memory": "1Ti"}, {"example.com/gpu": "1"}]));
    large["spec"]["containers"][0]["resources"] = json!({"limits": requests});
    situation.create(POD, "large", large);
    let selector = dice.among(
        json!([{"nodeSelector": {"disk": "ssd"}}, on_nodes("NotIn", json!(["n1", "n2", "n3"]))]),
    );
    situation.create(POD, "picky", pinned("picky", selector));
    situation.create(POD, "admin", pinned("admin", json!({"nodeSelector": {HOSTNAME: "cp-1"}})));
    situation.rest();
    let toleration = json!({"key": "node-role.kubernetes.io/control-plane", "operator": "Exists", "effect": dice.pick(&["NoSchedule", "NoExecute"])});
    let patch = json!([{"op": "add", "path": "/spec/tolerations/-", "value": toleration}]);
    situation.patch(crate::situation::JSON_PATCH, POD, "admin", patch);
}

fn affinity(situation: &mut Situation, dice: &mut Dice, node: &str) {
    let term = |app: &str| json!({REQUIRED: [{"labelSelector": {"matchLabels": {"app": app}}, "topologyKey": HOSTNAME}]});
    let wanted = dice.pick(&["anchor", "absent"]);
    situation.create(
        POD,
        "friend",
        pinned("friend", json!({"affinity": {"podAffinity": term(wanted)}})),
    );
    situation.rest();
    let mut spec = on_nodes("In", json!([node, dice.pick(&["n1", "n2", "n3"])]));
    spec["affinity"]["podAntiAffinity"] = term("anchor");
    situation.create(POD, "rival", pinned("rival", spec));
    situation.rest();
    situation.delete(POD, "anchor");
}

fn spreading(situation: &mut Situation, dice: &mut Dice) {
    let mut pod = pod("web", 1, true);
    let selector = json!({"matchLabels": {"app": "web"}});
    if dice.one_in(3) {
        pod["spec"]["affinity"] = json!({"podAntiAffinity": {REQUIRED: [{"labelSelector": selector, "topologyKey": HOSTNAME}]}});
    } else {
        // Unless taints are honoured, the empty control plane node counts as a domain.
        pod["spec"]["topologySpreadConstraints"] = json!([{
            "maxSkew": 1, "topologyKey": dice.pick(&[HOSTNAME, HOSTNAME, "topology.kubernetes.io/zone"]),
            "whenUnsatisfiable": "DoNotSchedule", "labelSelector": selector,
            "nodeTaintsPolicy": dice.pick(&["Honor", "Ignore"]),
        }]);
    }
    situation.create(REPLICA_SET, "web", workload(3, pod));
    situation.rest();
    scale(situation, REPLICA_SET, "web", 4 + dice.below(2));
}

fn gates(situation: &mut Situation, dice: &mut Dice) {
    let gates = json!([{"name": "example.com/quota"}, {"name": "example.com/review"}]);
    situation.create(POD, "gated", pinned("gated", json!({"schedulingGates": gates})));
    situation.rest();
    let node = dice.pick(&["n1", "n2", "n3", "n9"]);
    set_spec(
        situation,
        POD,
        "gated",
        json!({"nodeSelector": {HOSTNAME: node}, "schedulingGates": [gates[dice.below(2)]]}),
    );
    situation.rest();
    set_spec(situation, POD, "gated", json!({"schedulingGates": gates}));
    set_spec(situation, POD, "gated", json!({"schedulingGates": null}));
}

fn binding(situation: &mut Situation, dice: &mut Dice) {
    situation.create(POD, "manual", pinned("manual", json!({"schedulerName": "nobody"})));
    situation.create(
        POD,
        "direct",
        pinned("direct", json!({"nodeName": dice.pick(&["n1", "n3", "cp-1"])})),
    );
    situation.rest();
    for name in ["manual", dice.pick(&["manual", "anchor", "absent"])] {
        let target = json!({"kind": "Node", "name": dice.pick(&["n1", "n2", "cp-1"])});
        let binding = json!({"apiVersion": "v1", "kind": "Binding", "metadata": {"name": name}, "target": target});
        situation.send("POST", POD, &format!("{name}/binding"), binding);
    }
}

/// An important pod that cannot stand the anchor. Only that pod, of this namespace, can be its victim.
fn priority(situation: &mut Situation, dice: &mut Dice) {
    let policy = dice.pick(&["PreemptLowerPriority", "PreemptLowerPriority", "Never"]);
    situation.create(POD, "early", pinned("early", json!({"priorityClassName": "$NS"})));
    situation.create(
        PRIORITY_CLASS,
        "$NS",
        json!({"value": dice.pick(&[10, 1000]), "preemptionPolicy": policy}),
    );
    let node = dice.pick(&["n1", "n2", "n3"]);
    situation.create(POD, "victim", pinned("victim", json!({"nodeSelector": {HOSTNAME: node}})));
    situation.rest();
    let term =
        json!({"labelSelector": {"matchLabels": {"app": "victim"}}, "topologyKey": HOSTNAME});
    let affinity = json!({"podAntiAffinity": {REQUIRED: [term]}});
    let spec =
        json!({"priorityClassName": "$NS", "nodeSelector": {HOSTNAME: node}, "affinity": affinity});
    situation.create(POD, "urgent", pinned("urgent", spec));
    if policy != "Never" {
        situation.rest_until(POD, "urgent", "/status/phase", json!("Running"));
    }
}
