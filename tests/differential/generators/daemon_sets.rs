//! DaemonSets: selectors, tolerations, surges, stuck updates and revisions.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut template = make_pod("agent", 1, true);
    set_placement(&mut template, rng.variant(5));
    let selector = json!({"matchLabels": {"app": "agent"}});
    let strategy = rng.pick_json(json!([
        {"type": "OnDelete"},
        {"rollingUpdate": {"maxUnavailable": 1}},
        {"rollingUpdate": {"maxUnavailable": "50%"}},
        {"rollingUpdate": {"maxUnavailable": 0, "maxSurge": 1}},
        {"rollingUpdate": {"maxUnavailable": 0, "maxSurge": "100%"}},
    ]));
    let is_rolling = strategy["type"].is_null();
    let spec = json!({"selector": selector, "template": template, "updateStrategy": strategy});
    situation.create(DAEMON_SET, "agent", json!({"spec": spec}));
    situation.settle();
    // A partial rollout updates an arbitrary subset of nodes, so do not change pod placement while it is in
    // progress.
    let mut is_mixed = false;
    for round in 0..3 {
        match rng.next_below(7) {
            0 | 1 if !is_mixed => {
                set_placement(&mut template, rng.next_below(5));
                set_spec(situation, DAEMON_SET, "agent", json!({"template": template}));
                is_mixed = !is_rolling;
            }
            2 if is_rolling || round == 0 => {
                situation.pick(POD, "app=agent", rng.next_below(3)).delete(POD, "$NAME")
            }
            action => {
                let version = if action == 3 && round > 0 { 1 } else { round + 2 };
                let gets_ready = action < 5;
                template["spec"]["containers"] =
                    make_pod("agent", version, gets_ready)["spec"]["containers"].take();
                set_spec(situation, DAEMON_SET, "agent", json!({"template": template}));
                is_mixed = !gets_ready || !is_rolling;
            }
        }
        situation.settle();
    }
    if !is_rolling {
        situation.pick(POD, "app=agent", 0).delete(POD, "$NAME");
        situation.settle();
    }
}

fn set_placement(template: &mut Value, choice: usize) {
    let spec = &mut template["spec"];
    for field in ["nodeSelector", "affinity", "tolerations"] {
        spec[field] = Value::Null;
    }
    match choice {
        0 => spec["nodeSelector"] = json!({HOSTNAME: "n2"}),
        1 => spec["nodeSelector"] = json!({"disk": "none"}),
        2 => {
            spec["tolerations"] =
                json!([{"key": "node-role.kubernetes.io/control-plane", "operator": "Exists"}])
        }
        3 => {
            let terms = json!([{"matchExpressions": [{"key": HOSTNAME, "operator": "NotIn", "values": ["n1"]}]}]);
            spec["affinity"] = json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}});
        }
        _ => {}
    }
}
