//! Scheduling: selectors, taints, affinity, spreading, gates, bindings, and why a pod stays pending.

use super::*;

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let node = rng.pick(&["n1", "n2", "n3"]);
    situation.create(
        POD,
        "anchor",
        pinned_pod("anchor", json!({"nodeSelector": {HOSTNAME: node}})),
    );
    situation.settle();
    match rng.variant(6) {
        0 => add_unschedulable_steps(situation, rng),
        1 => add_affinity_steps(situation, rng, node),
        2 => add_topology_spread_steps(situation, rng),
        3 => add_scheduling_gate_steps(situation, rng),
        4 => add_binding_steps(situation, rng),
        _ => add_preemption_steps(situation, rng),
    }
    situation.settle();
}

/// A pod that fits on at most one node.
fn pinned_pod(app: &str, mut spec: Value) -> Value {
    let mut pod = make_pod(app, 1, true);
    spec["containers"] = pod["spec"]["containers"].take();
    pod["spec"] = spec;
    pod["metadata"]["labels"]["pinned"] = json!("yes");
    pod
}

fn node_affinity(operator: &str, names: Value) -> Value {
    let terms =
        json!([{"matchExpressions": [{"key": HOSTNAME, "operator": operator, "values": names}]}]);
    json!({"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": terms}}}})
}

fn add_unschedulable_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut large = pinned_pod("large", json!({}));
    let requests = rng.pick_json(json!([{"cpu": "64"}, {"memory": "1Ti"}, {"cpu": "64", "memory": "1Ti"}, {"example.com/gpu": "1"}]));
    large["spec"]["containers"][0]["resources"] = json!({"limits": requests});
    situation.create(POD, "large", large);
    let selector = rng.pick_json(
        json!([{"nodeSelector": {"disk": "ssd"}}, node_affinity("NotIn", json!(["n1", "n2", "n3"]))]),
    );
    situation.create(POD, "picky", pinned_pod("picky", selector));
    situation.create(
        POD,
        "admin",
        pinned_pod("admin", json!({"nodeSelector": {HOSTNAME: "cp-1"}})),
    );
    situation.settle();
    let toleration = json!({"key": "node-role.kubernetes.io/control-plane", "operator": "Exists", "effect": rng.pick(&["NoSchedule", "NoExecute"])});
    let patch = json!([{"op": "add", "path": "/spec/tolerations/-", "value": toleration}]);
    situation.patch(crate::situation::JSON_PATCH, POD, "admin", patch);
}

fn add_affinity_steps(situation: &mut TestCase, rng: &mut SplitMix64, node: &str) {
    let term = |app: &str| json!({REQUIRED: [{"labelSelector": {"matchLabels": {"app": app}}, "topologyKey": HOSTNAME}]});
    let target_app = rng.pick(&["anchor", "absent"]);
    situation.create(
        POD,
        "friend",
        pinned_pod("friend", json!({"affinity": {"podAffinity": term(target_app)}})),
    );
    situation.settle();
    let mut spec = node_affinity("In", json!([node, rng.pick(&["n1", "n2", "n3"])]));
    spec["affinity"]["podAntiAffinity"] = term("anchor");
    situation.create(POD, "rival", pinned_pod("rival", spec));
    situation.settle();
    situation.delete(POD, "anchor");
}

fn add_topology_spread_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut pod = make_pod("web", 1, true);
    let selector = json!({"matchLabels": {"app": "web"}});
    if rng.sample_one_in(3) {
        pod["spec"]["affinity"] = json!({"podAntiAffinity": {REQUIRED: [{"labelSelector": selector, "topologyKey": HOSTNAME}]}});
    } else {
        // Unless taints are honoured, the empty control plane node counts as a domain.
        pod["spec"]["topologySpreadConstraints"] = json!([{
            "maxSkew": 1, "topologyKey": rng.pick(&[HOSTNAME, HOSTNAME, "topology.kubernetes.io/zone"]),
            "whenUnsatisfiable": "DoNotSchedule", "labelSelector": selector,
            "nodeTaintsPolicy": rng.pick(&["Honor", "Ignore"]),
        }]);
    }
    situation.create(REPLICA_SET, "web", make_workload(3, pod));
    situation.settle();
    scale(situation, REPLICA_SET, "web", 4 + rng.next_below(2));
}

fn add_scheduling_gate_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let gates = json!([{"name": "example.com/quota"}, {"name": "example.com/review"}]);
    situation.create(POD, "gated", pinned_pod("gated", json!({"schedulingGates": gates})));
    situation.settle();
    let node = rng.pick(&["n1", "n2", "n3", "n9"]);
    set_spec(
        situation,
        POD,
        "gated",
        json!({"nodeSelector": {HOSTNAME: node}, "schedulingGates": [gates[rng.next_below(2)]]}),
    );
    situation.settle();
    set_spec(situation, POD, "gated", json!({"schedulingGates": gates}));
    set_spec(situation, POD, "gated", json!({"schedulingGates": null}));
}

fn add_binding_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    situation.create(POD, "manual", pinned_pod("manual", json!({"schedulerName": "nobody"})));
    situation.create(
        POD,
        "direct",
        pinned_pod("direct", json!({"nodeName": rng.pick(&["n1", "n3", "cp-1"])})),
    );
    situation.settle();
    for name in ["manual", rng.pick(&["manual", "anchor", "absent"])] {
        let target = json!({"kind": "Node", "name": rng.pick(&["n1", "n2", "cp-1"])});
        let binding = json!({"apiVersion": "v1", "kind": "Binding", "metadata": {"name": name}, "target": target});
        situation.send("POST", POD, &format!("{name}/binding"), binding);
    }
}

/// Creates a high-priority pod with anti-affinity to one pod in this namespace, which is thus its only
/// possible victim.
fn add_preemption_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let policy = rng.pick(&["PreemptLowerPriority", "PreemptLowerPriority", "Never"]);
    situation.create(POD, "early", pinned_pod("early", json!({"priorityClassName": "$NS"})));
    situation.create(
        PRIORITY_CLASS,
        "$NS",
        json!({"value": rng.pick(&[10, 1000]), "preemptionPolicy": policy}),
    );
    let node = rng.pick(&["n1", "n2", "n3"]);
    situation.create(
        POD,
        "victim",
        pinned_pod("victim", json!({"nodeSelector": {HOSTNAME: node}})),
    );
    situation.settle();
    let term =
        json!({"labelSelector": {"matchLabels": {"app": "victim"}}, "topologyKey": HOSTNAME});
    let affinity = json!({"podAntiAffinity": {REQUIRED: [term]}});
    let spec =
        json!({"priorityClassName": "$NS", "nodeSelector": {HOSTNAME: node}, "affinity": affinity});
    situation.create(POD, "urgent", pinned_pod("urgent", spec));
    if policy != "Never" {
        situation.wait_until(POD, "urgent", "/status/phase", json!("Running"));
    }
}
