//! StatefulSets: order, partitions, ordinals, stuck updates and the retention of claims.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let has_claims = rng.variant(4) == 0;
    let mut replicas = if has_claims { 2 } else { 1 + rng.next_below(3) };
    let mut set = make_workload(replicas, make_pod("db", 1, has_claims || !rng.sample_one_in(6)));
    set["spec"]["serviceName"] = json!("db");
    set["spec"]["podManagementPolicy"] = json!(rng.pick(&["OrderedReady", "Parallel"]));
    if has_claims {
        return add_bound_claim_steps(situation, rng, set);
    }
    set["spec"]["updateStrategy"] = random_strategy(rng);
    situation.create(STATEFUL_SET, "db", set.clone());
    situation.settle();
    for round in 0..4 {
        match if round == 0 { rng.next_below(2) } else { rng.next_below(9) } {
            action @ (0 | 1) => {
                let template = make_pod("db", round + 2, action == 1);
                set_spec(situation, STATEFUL_SET, "db", json!({"template": template}));
            }
            2 => set_spec(
                situation,
                STATEFUL_SET,
                "db",
                json!({"template": set["spec"]["template"]}),
            ),
            3 => set_spec(
                situation,
                STATEFUL_SET,
                "db",
                json!({"updateStrategy": random_strategy(rng)}),
            ),
            4 | 5 => situation.pick(POD, "app=db", rng.next_below(3)).delete(POD, "$NAME"),
            6 => set_spec(
                situation,
                STATEFUL_SET,
                "db",
                json!({"ordinals": {"start": 1 + rng.next_below(2)}}),
            ),
            _ => {
                replicas = (replicas + 1 + rng.next_below(3)) % 4;
                scale(situation, STATEFUL_SET, "db", replicas);
            }
        }
        situation.settle();
    }
}

fn random_strategy(rng: &mut SplitMix64) -> Value {
    match rng.next_below(5) {
        0 => json!({"type": "OnDelete", "rollingUpdate": null}),
        choice => {
            json!({"type": "RollingUpdate", "rollingUpdate": {"partition": choice.saturating_sub(2)}})
        }
    }
}

/// The claims are bound before the pods exist; otherwise the scheduler would race with the binder.
fn add_bound_claim_steps(situation: &mut TestCase, rng: &mut SplitMix64, mut set: Value) {
    for (ordinal, size) in ["1Gi", "2Gi"].into_iter().enumerate() {
        situation.create(VOLUME, &format!("$NS-{ordinal}"), volume(&ordinal.to_string(), size));
    }
    situation.settle();
    for (ordinal, size) in ["1Gi", "2Gi"].into_iter().enumerate() {
        situation.create(CLAIM, &format!("data-db-{ordinal}"), claim(size));
    }
    for name in ["data-db-0", "data-db-1"] {
        situation.wait_until(CLAIM, name, "/status/phase", json!("Bound"));
    }
    let mut template = claim("1Gi");
    template["metadata"] = json!({"name": "data"});
    let mut retention = || {
        let policies = ["Retain", "Delete"];
        json!({"whenScaled": rng.pick(&policies), "whenDeleted": rng.pick(&policies)})
    };
    set["spec"]["volumeClaimTemplates"] = json!([template]);
    set["spec"]["persistentVolumeClaimRetentionPolicy"] = retention();
    situation.create(STATEFUL_SET, "db", set);
    situation.settle();
    scale(situation, STATEFUL_SET, "db", 1);
    situation.settle();
    set_spec(
        situation,
        STATEFUL_SET,
        "db",
        json!({"persistentVolumeClaimRetentionPolicy": retention()}),
    );
    situation.settle();
    situation.delete_with_propagation(
        STATEFUL_SET,
        "db",
        rng.pick(&["Background", "Background", "Orphan"]),
    );
    situation.settle();
}
