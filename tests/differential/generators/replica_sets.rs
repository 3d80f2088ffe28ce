//! ReplicaSets: adoption, release, the order of deletion, and selectors that overlap.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let orphans = &["alpha", "beta", "gamma"][..1 + rng.next_below(3)];
    for (index, name) in orphans.iter().enumerate() {
        let cost = [-20, 30, -10][index];
        situation.create(
            POD,
            name,
            with_deletion_cost(make_pod("web", 9, !rng.sample_one_in(4)), cost),
        );
    }
    situation.create(POD, "other", with_deletion_cost(make_pod("other", 9, true), 40));
    situation.settle();
    let mut replicas = 1 + rng.next_below(4);
    let mut set = make_workload(replicas, template(1, true));
    if rng.sample_one_in(3) {
        set["spec"]["selector"] = json!({"matchExpressions": [{"key": "app", "operator": "In", "values": ["web", "api"]}]});
    }
    if rng.sample_one_in(4) {
        set["spec"]["minReadySeconds"] = json!(NEVER);
    }
    situation.create(REPLICA_SET, "web", set.clone());
    situation.settle();
    for round in 0..3 {
        match if round == 0 { rng.variant(6) } else { rng.next_below(8) } {
            0 => situation.pick(POD, "app=web", rng.next_below(4)).add_merge_patch_step(
                POD,
                "$NAME",
                app_label_patch(rng.pick(&["api", "debug"])),
            ),
            1 => situation.add_merge_patch_step(POD, "other", app_label_patch("web")),
            2 => situation.pick(POD, "app=web", rng.next_below(4)).delete(POD, "$NAME"),
            3 => {
                let template = template(round + 2, rng.sample_one_in(2));
                replicas += 1;
                set_spec(
                    situation,
                    REPLICA_SET,
                    "web",
                    json!({"replicas": replicas, "template": template}),
                );
            }
            4 if round == 0 => {
                situation.delete_with_propagation(REPLICA_SET, "web", "Orphan");
                situation.settle();
                situation.create(REPLICA_SET, "web", set.clone());
            }
            5 if round == 0 => {
                situation.create(REPLICA_SET, "rival", make_workload(1, template(7, true)))
            }
            4 => {
                let patch =
                    json!({"metadata": {"ownerReferences": null, "labels": {"app": "debug"}}});
                situation
                    .pick(POD, "app=web", rng.next_below(4))
                    .add_merge_patch_step(POD, "$NAME", patch);
            }
            _ => {
                replicas = (replicas + 1 + rng.next_below(4)) % 5;
                scale(situation, REPLICA_SET, "web", replicas);
            }
        }
        situation.settle();
    }
}

fn template(version: usize, gets_ready: bool) -> Value {
    with_deletion_cost(
        make_pod("web", version, gets_ready),
        i32::try_from(version).unwrap_or_default(),
    )
}

fn with_deletion_cost(mut pod: Value, cost: i32) -> Value {
    pod["metadata"]["annotations"] =
        json!({"controller.kubernetes.io/pod-deletion-cost": cost.to_string()});
    pod
}

fn app_label_patch(app: &str) -> Value {
    json!({"metadata": {"labels": {"app": app}}})
}
