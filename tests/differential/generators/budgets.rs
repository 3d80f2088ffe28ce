//! PodDisruptionBudgets and evictions: limits, unhealthy pods, unmanaged pods and overlaps.

use super::*;

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    let is_managed = dice.variant(3) != 0;
    let replicas = 2 + dice.below(2);
    let has_unready = dice.one_in(2);
    if is_managed {
        situation.create(REPLICA_SET, "web", workload(replicas, pod("web", 1, true)));
        situation.rest();
        // Replacements never get ready, so each eviction uses up the budget for good.
        let spec = json!({"template": pod("web", 2, false), "replicas": replicas + usize::from(has_unready)});
        set_spec(situation, REPLICA_SET, "web", spec);
    } else {
        for name in &["alpha", "beta", "gamma"][..replicas] {
            situation.create(POD, name, pod("web", 1, !has_unready || *name != "beta"));
        }
    }
    situation.rest();
    let mut spec = limit(dice);
    spec["selector"] = dice.among(json!([{"matchLabels": {"app": "web"}}, {"matchLabels": {"app": "web"}}, {"matchLabels": {"app": "web"}}, {}]));
    if dice.one_in(3) {
        spec["unhealthyPodEvictionPolicy"] = json!("AlwaysAllow");
    }
    situation.create(BUDGET, "web", json!({"spec": spec}));
    situation.rest();
    for round in 0..3 {
        if round == 2 && dice.one_in(2) {
            set_spec(situation, BUDGET, "web", limit(dice));
            situation.rest();
        }
        evict(situation, dice.below(4), if dice.one_in(6) { "?dryRun=All" } else { "" });
        situation.rest();
    }
    if dice.one_in(4) {
        situation.create(
            BUDGET,
            "second",
            json!({"spec": {"minAvailable": 0, "selector": {"matchLabels": {"app": "web"}}}}),
        );
        situation.rest();
        evict(situation, 0, "");
    }
}

fn limit(dice: &mut Dice) -> Value {
    let mut spec = json!({"minAvailable": null, "maxUnavailable": null});
    let field = dice.pick(&["minAvailable", "maxUnavailable"]);
    spec[field] = dice.among(json!([0, 1, 1, 1, 2, "34%", "50%", "100%"]));
    spec
}

fn evict(situation: &mut Situation, index: usize, query: &str) {
    let eviction =
        json!({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "$NAME"}});
    situation.pick(POD, "app=web", index).send(
        "POST",
        POD,
        &format!("$NAME/eviction{query}"),
        eviction,
    );
}
