//! Deletion: propagation policies, finalizers, several owners, and namespaces.

use super::*;

const POLICIES: [&str; 3] = ["Background", "Foreground", "Orphan"];

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let policy = POLICIES[rng.variant(12) / 4];
    match rng.variant(4) {
        0 => deployment_deletion_steps(situation, rng, policy),
        1 => owner_chain_steps(situation, rng, policy),
        2 => add_two_owner_steps(situation, rng, policy),
        _ => namespace_deletion_steps(situation, rng),
    }
}

fn deployment_deletion_steps(situation: &mut TestCase, rng: &mut SplitMix64, policy: &str) {
    let deployment = make_workload(1 + rng.next_below(2), make_pod("web", 1, true));
    situation.create(DEPLOYMENT, "web", deployment.clone());
    situation.settle();
    let with_finalizer = rng.pick(&[POD, REPLICA_SET]);
    situation.pick(with_finalizer, "app=web", 0).add_merge_patch_step(
        with_finalizer,
        "$NAME",
        json!({"metadata": {"finalizers": [FINALIZER], "labels": {"held": "yes"}}}),
    );
    situation.settle();
    situation.delete_with_propagation(DEPLOYMENT, "web", policy);
    situation.settle();
    set_finalizers(situation.pick(with_finalizer, "held=yes", 0), with_finalizer, "$NAME", &[]);
    situation.settle();
    situation.create(DEPLOYMENT, "web", deployment);
    situation.settle();
}

fn create_named(situation: &mut TestCase, name: &str, mut metadata: Value) {
    metadata["labels"] = json!({"name": name});
    situation.create(CONFIG_MAP, name, json!({"metadata": metadata}));
}

/// Builds an owner reference to the ConfigMap selected for the request.
fn owner_references(blocks: bool) -> Value {
    json!([{"apiVersion": "v1", "kind": "ConfigMap", "name": "$NAME", "uid": "$UID", "blockOwnerDeletion": blocks}])
}

fn owner_chain_steps(situation: &mut TestCase, rng: &mut SplitMix64, policy: &str) {
    let names = ["top", "middle", "bottom"];
    let with_finalizer = rng.pick(&["top", "middle", "bottom", "bottom"]);
    for (index, name) in names.into_iter().enumerate() {
        let mut metadata =
            if name == with_finalizer { json!({"finalizers": [FINALIZER]}) } else { json!({}) };
        if index > 0 {
            metadata["ownerReferences"] = owner_references(!rng.sample_one_in(4));
            situation.pick(CONFIG_MAP, &format!("name={}", names[index - 1]), 0);
        }
        create_named(situation, name, metadata);
    }
    situation.settle();
    situation.delete_with_propagation(CONFIG_MAP, rng.pick(&["top", "top", "middle"]), policy);
    situation.settle();
    set_finalizers(situation, CONFIG_MAP, with_finalizer, &[FINALIZER, "example.com/late"]);
    situation.settle();
    set_finalizers(situation, CONFIG_MAP, with_finalizer, &[]);
    situation.settle();
}

fn add_two_owner_steps(situation: &mut TestCase, rng: &mut SplitMix64, policy: &str) {
    create_named(situation, "left", json!({}));
    create_named(situation, "right", json!({}));
    create_named(situation, "shared", json!({}));
    for name in ["name=left", "name=right"] {
        let patch =
            json!({"metadata": {"ownerReferences": owner_references(rng.sample_one_in(2))}});
        situation.pick(CONFIG_MAP, name, 0).patch(
            crate::situation::STRATEGIC,
            CONFIG_MAP,
            "shared",
            patch,
        );
    }
    let mut missing_owner = owner_references(false);
    missing_owner[0]["name"] = json!(rng.pick(&["left", "nobody"]));
    missing_owner[0]["uid"] = json!("00000000-0000-4000-8000-000000000000");
    create_named(situation, "dangling", json!({"ownerReferences": missing_owner}));
    situation.settle();
    situation.delete_with_propagation(CONFIG_MAP, "left", policy);
    situation.settle();
    situation.delete_with_propagation(CONFIG_MAP, "right", rng.pick(&POLICIES));
    situation.settle();
}

fn namespace_deletion_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let is_held = !rng.sample_one_in(3);
    let finalizers =
        &[FINALIZER, "example.com/audit"][..if is_held { 1 + rng.next_below(2) } else { 0 }];
    create_named(situation, "settings", json!({"finalizers": finalizers}));
    situation.create(SECRET, "password", json!({}));
    if rng.sample_one_in(2) {
        situation.create(
            REPLICA_SET,
            "web",
            make_workload(1 + rng.next_below(2), make_pod("web", 1, true)),
        );
    }
    situation.settle();
    situation.delete(NAMESPACE, "$NS");
    if is_held {
        // The controller starts after a delay, and deletes the other kinds once the pods are gone.
        situation.wait_until(SECRET, "password", "/metadata/name", Value::Null);
        create_named(situation, "late", json!({}));
        situation.delete(NAMESPACE, "$NS");
        set_finalizers(situation, CONFIG_MAP, "settings", &[]);
    }
    situation.wait_until(NAMESPACE, "$NS", "/metadata/name", Value::Null);
    create_named(situation, "later", json!({}));
}
