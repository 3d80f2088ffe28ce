//! PodDisruptionBudgets and evictions: limits, unhealthy pods, unmanaged pods and overlaps.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let is_managed = rng.variant(3) != 0;
    let replicas = 2 + rng.next_below(2);
    let has_unready = rng.sample_one_in(2);
    if is_managed {
        situation.create(REPLICA_SET, "web", make_workload(replicas, make_pod("web", 1, true)));
        situation.settle();
        // Replacement pods never become ready, so each eviction permanently reduces the number of allowed
        // disruptions.
        let spec = json!({"template": make_pod("web", 2, false), "replicas": replicas + usize::from(has_unready)});
        set_spec(situation, REPLICA_SET, "web", spec);
    } else {
        for name in &["alpha", "beta", "gamma"][..replicas] {
            situation.create(POD, name, make_pod("web", 1, !has_unready || *name != "beta"));
        }
    }
    situation.settle();
    let mut spec = random_pdb_spec(rng);
    spec["selector"] = rng.pick_json(json!([{"matchLabels": {"app": "web"}}, {"matchLabels": {"app": "web"}}, {"matchLabels": {"app": "web"}}, {}]));
    if rng.sample_one_in(3) {
        spec["unhealthyPodEvictionPolicy"] = json!("AlwaysAllow");
    }
    situation.create(BUDGET, "web", json!({"spec": spec}));
    situation.settle();
    for round in 0..3 {
        if round == 2 && rng.sample_one_in(2) {
            set_spec(situation, BUDGET, "web", random_pdb_spec(rng));
            situation.settle();
        }
        evict(situation, rng.next_below(4), if rng.sample_one_in(6) { "?dryRun=All" } else { "" });
        situation.settle();
    }
    if rng.sample_one_in(4) {
        situation.create(
            BUDGET,
            "second",
            json!({"spec": {"minAvailable": 0, "selector": {"matchLabels": {"app": "web"}}}}),
        );
        situation.settle();
        evict(situation, 0, "");
    }
}

fn random_pdb_spec(rng: &mut SplitMix64) -> Value {
    let mut spec = json!({"minAvailable": null, "maxUnavailable": null});
    let field = rng.pick(&["minAvailable", "maxUnavailable"]);
    spec[field] = rng.pick_json(json!([0, 1, 1, 1, 2, "34%", "50%", "100%"]));
    spec
}

fn evict(situation: &mut TestCase, index: usize, query: &str) {
    let eviction =
        json!({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "$NAME"}});
    situation.pick(POD, "app=web", index).send(
        "POST",
        POD,
        &format!("$NAME/eviction{query}"),
        eviction,
    );
}
