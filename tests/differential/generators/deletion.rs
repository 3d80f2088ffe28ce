//! Deletion: propagation policies, finalizers, several owners, and namespaces.

use super::*;

const POLICIES: [&str; 3] = ["Background", "Foreground", "Orphan"];

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    let policy = POLICIES[dice.variant(12) / 4];
    match dice.variant(4) {
        0 => deployment(situation, dice, policy),
        1 => chain(situation, dice, policy),
        2 => two_owners(situation, dice, policy),
        _ => namespace(situation, dice),
    }
}

fn deployment(situation: &mut Situation, dice: &mut Dice, policy: &str) {
    let deployment = workload(1 + dice.below(2), pod("web", 1, true));
    situation.create(DEPLOYMENT, "web", deployment.clone());
    situation.rest();
    let held = dice.pick(&[POD, REPLICA_SET]);
    situation.pick(held, "app=web", 0).merge(
        held,
        "$NAME",
        json!({"metadata": {"finalizers": [HOLD], "labels": {"held": "yes"}}}),
    );
    situation.rest();
    situation.delete_with(DEPLOYMENT, "web", policy);
    situation.rest();
    set_finalizers(situation.pick(held, "held=yes", 0), held, "$NAME", &[]);
    situation.rest();
    situation.create(DEPLOYMENT, "web", deployment);
    situation.rest();
}

fn create_named(situation: &mut Situation, name: &str, mut metadata: Value) {
    metadata["labels"] = json!({"name": name});
    situation.create(CONFIG_MAP, name, json!({"metadata": metadata}));
}

/// A reference to the ConfigMap that the request has picked.
fn owner(blocks: bool) -> Value {
    json!([{"apiVersion": "v1", "kind": "ConfigMap", "name": "$NAME", "uid": "$UID", "blockOwnerDeletion": blocks}])
}

fn chain(situation: &mut Situation, dice: &mut Dice, policy: &str) {
    let names = ["top", "middle", "bottom"];
    let held = dice.pick(&["top", "middle", "bottom", "bottom"]);
    for (index, name) in names.into_iter().enumerate() {
        let mut metadata = if name == held { json!({"finalizers": [HOLD]}) } else { json!({}) };
        if index > 0 {
            metadata["ownerReferences"] = owner(!dice.one_in(4));
            situation.pick(CONFIG_MAP, &format!("name={}", names[index - 1]), 0);
        }
        create_named(situation, name, metadata);
    }
    situation.rest();
    situation.delete_with(CONFIG_MAP, dice.pick(&["top", "top", "middle"]), policy);
    situation.rest();
    set_finalizers(situation, CONFIG_MAP, held, &[HOLD, "example.com/late"]);
    situation.rest();
    set_finalizers(situation, CONFIG_MAP, held, &[]);
    situation.rest();
}

fn two_owners(situation: &mut Situation, dice: &mut Dice, policy: &str) {
    create_named(situation, "left", json!({}));
    create_named(situation, "right", json!({}));
    create_named(situation, "shared", json!({}));
    for name in ["name=left", "name=right"] {
        let patch = json!({"metadata": {"ownerReferences": owner(dice.one_in(2))}});
        situation.pick(CONFIG_MAP, name, 0).patch(
            crate::situation::STRATEGIC,
            CONFIG_MAP,
            "shared",
            patch,
        );
    }
    let mut gone = owner(false);
    gone[0]["name"] = json!(dice.pick(&["left", "nobody"]));
    gone[0]["uid"] = json!("00000000-0000-4000-8000-000000000000");
    create_named(situation, "dangling", json!({"ownerReferences": gone}));
    situation.rest();
    situation.delete_with(CONFIG_MAP, "left", policy);
    situation.rest();
    situation.delete_with(CONFIG_MAP, "right", dice.pick(&POLICIES));
    situation.rest();
}

fn namespace(situation: &mut Situation, dice: &mut Dice) {
    let is_held = !dice.one_in(3);
    let finalizers = &[HOLD, "example.com/audit"][..if is_held { 1 + dice.below(2) } else { 0 }];
    create_named(situation, "settings", json!({"finalizers": finalizers}));
    situation.create(SECRET, "password", json!({}));
    if dice.one_in(2) {
        situation.create(REPLICA_SET, "web", workload(1 + dice.below(2), pod("web", 1, true)));
    }
    situation.rest();
    situation.delete(NAMESPACE, "$NS");
    if is_held {
        // The controller starts after a delay, and deletes the other kinds once the pods are gone.
        situation.rest_until(SECRET, "password", "/metadata/name", Value::Null);
        create_named(situation, "late", json!({}));
        situation.delete(NAMESPACE, "$NS");
        set_finalizers(situation, CONFIG_MAP, "settings", &[]);
    }
    situation.rest_until(NAMESPACE, "$NS", "/metadata/name", Value::Null);
    create_named(situation, "later", json!({}));
}
