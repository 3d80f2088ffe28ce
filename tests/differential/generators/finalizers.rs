//! Deletion of an object that has finalizers and a dependent, and writes while it is terminating.

use super::samples::{NAME, Sample};
use super::*;

const SECOND_FINALIZER: &str = "example.com/second";

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let sample = Sample::for_seed(rng);
    let (kind, mut object) = (sample.kind, sample.object.clone());
    let second = rng.pick(&[SECOND_FINALIZER, SECOND_FINALIZER, "orphan", "foregroundDeletion"]);
    object["metadata"]["finalizers"] = json!([FINALIZER, second]);
    situation.create(kind, NAME, object);
    let owner = json!({"apiVersion": kind.api_version, "kind": kind.name, "name": NAME, "uid": "$UID",
        "blockOwnerDeletion": rng.sample_one_in(2)});
    let dependent = json!({"metadata": {"ownerReferences": [owner]}});
    situation.pick(kind, "app=a", 0).create(CONFIG_MAP, "dependent", dependent);
    situation.settle();
    match rng.pick(&[None, None, Some("Background"), Some("Foreground"), Some("Orphan")]) {
        Some(policy) => situation.delete_with_propagation(kind, NAME, policy),
        None => situation.delete(kind, NAME),
    }
    situation.settle();
    situation.send("GET", kind, NAME, Value::Null);
    for _ in 0..3 {
        match rng.next_below(5) {
            0 => set_finalizers(situation, kind, NAME, &[FINALIZER, "example.com/late"]),
            1 => set_finalizers(situation, kind, NAME, &[FINALIZER]),
            2 => situation.create(kind, NAME, sample.object.clone()),
            3 => situation.delete_with_propagation(kind, NAME, "Background"),
            _ => sample.patch(situation, &[("/metadata/labels/late".to_owned(), json!("yes"))]),
        }
    }
    set_finalizers(situation, kind, NAME, &[]);
    situation.settle();
    situation.send("GET", kind, NAME, Value::Null);
}
