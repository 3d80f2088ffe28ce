//! Generates Deployment test cases with rollouts that are stuck, paused, scaled, rolled back or superseded by
//! a newer rollout.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut replicas = 1 + rng.next_below(4);
    let mut versions = vec![make_pod("web", 1, !rng.sample_one_in(6))];
    let mut deployment = make_workload(replicas, versions[0].clone());
    deployment["spec"]["strategy"] = random_rollout_strategy(rng);
    deployment["spec"]["progressDeadlineSeconds"] = json!(2 * NEVER);
    deployment["spec"]["revisionHistoryLimit"] = json!(rng.pick(&[0, 1, 10, 10]));
    situation.create(DEPLOYMENT, "web", deployment);
    situation.settle();
    let mut is_paused = false;
    for round in 0..4 {
        match if round == 0 { rng.variant(3) } else { rng.next_below(11) } {
            action @ (0 | 1 | 3) => {
                let template = make_pod("web", versions.len() + 1, action != 0);
                let mut patch = json!({"spec": {"template": template}});
                if rng.sample_one_in(2) {
                    let cause = format!("release {}", versions.len() + 1);
                    patch["metadata"] =
                        json!({"annotations": {"kubernetes.io/change-cause": cause}});
                }
                situation.add_merge_patch_step(DEPLOYMENT, "web", patch);
                versions.push(template);
            }
            4 | 5 if versions.len() > 1 => {
                let earlier = rng.pick(&versions[..versions.len() - 1]);
                set_spec(situation, DEPLOYMENT, "web", json!({"template": earlier}));
            }
            6 => set_spec(
                situation,
                DEPLOYMENT,
                "web",
                json!({"strategy": random_rollout_strategy(rng)}),
            ),
            7 => situation.pick(POD, "app=web", rng.next_below(4)).delete(POD, "$NAME"),
            action if action == 2 || (is_paused && action >= 9) => {
                is_paused = !is_paused;
                set_spec(situation, DEPLOYMENT, "web", json!({"paused": is_paused}));
            }
            _ => {
                replicas = (replicas + 1 + rng.next_below(5)) % 6;
                scale(situation, DEPLOYMENT, "web", replicas);
            }
        }
        situation.settle();
    }
}

fn random_rollout_strategy(rng: &mut SplitMix64) -> Value {
    if rng.sample_one_in(5) {
        return json!({"type": "Recreate", "rollingUpdate": null});
    }
    let limits = rng.pick_json(json!([
        [1, 0],
        [0, 1],
        [2, 1],
        ["25%", "25%"],
        ["50%", 0],
        [0, "50%"],
        ["100%", "10%"]
    ]));
    json!({"type": "RollingUpdate", "rollingUpdate": {"maxSurge": limits[0], "maxUnavailable": limits[1]}})
}
