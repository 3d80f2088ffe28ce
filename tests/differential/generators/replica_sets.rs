//! ReplicaSets: adoption, release, the order of deletion, and selectors that overlap.

use super::*;

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    let strays = &["alpha", "beta", "gamma"][..1 + dice.below(3)];
    for (index, name) in strays.iter().enumerate() {
        let cost = [-20, 30, -10][index];
        situation.create(POD, name, costing(pod("web", 9, !dice.one_in(4)), cost));
    }
    situation.create(POD, "other", costing(pod("other", 9, true), 40));
    situation.rest();
    let mut replicas = 1 + dice.below(4);
    let mut set = workload(replicas, template(1, true));
    if dice.one_in(3) {
        set["spec"]["selector"] = json!({"matchExpressions": [{"key": "app", "operator": "In", "values": ["web", "api"]}]});
    }
    if dice.one_in(4) {
        set["spec"]["minReadySeconds"] = json!(NEVER);
    }
    situation.create(REPLICA_SET, "web", set.clone());
    situation.rest();
    for round in 0..3 {
        match if round == 0 { dice.variant(6) } else { dice.below(8) } {
            0 => situation.pick(POD, "app=web", dice.below(4)).merge(
                POD,
                "$NAME",
                labelled(dice.pick(&["api", "debug"])),
            ),
            1 => situation.merge(POD, "other", labelled("web")),
            2 => situation.pick(POD, "app=web", dice.below(4)).delete(POD, "$NAME"),
            3 => {
                let template = template(round + 2, dice.one_in(2));
                replicas += 1;
                set_spec(
                    situation,
                    REPLICA_SET,
                    "web",
                    json!({"replicas": replicas, "template": template}),
                );
            }
            4 if round == 0 => {
                situation.delete_with(REPLICA_SET, "web", "Orphan");
                situation.rest();
                situation.create(REPLICA_SET, "web", set.clone());
            }
            5 if round == 0 => {
                situation.create(REPLICA_SET, "rival", workload(1, template(7, true)))
            }
            4 => {
                let patch =
                    json!({"metadata": {"ownerReferences": null, "labels": {"app": "debug"}}});
                situation.pick(POD, "app=web", dice.below(4)).merge(POD, "$NAME", patch);
            }
            _ => {
                replicas = (replicas + 1 + dice.below(4)) % 5;
                scale(situation, REPLICA_SET, "web", replicas);
            }
        }
        situation.rest();
    }
}

fn template(version: usize, gets_ready: bool) -> Value {
    costing(pod("web", version, gets_ready), i32::try_from(version).unwrap_or_default())
}

fn costing(mut pod: Value, cost: i32) -> Value {
    pod["metadata"]["annotations"] =
        json!({"controller.kubernetes.io/pod-deletion-cost": cost.to_string()});
    pod
}

fn labelled(app: &str) -> Value {
    json!({"metadata": {"labels": {"app": app}}})
}
