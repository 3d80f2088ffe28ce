//! Patches: partial updates of an object, regardless of its resource version.
//!
//! Simplified: the components' strategic merge patches and server-side applies are typed changes
//! here (see `wire::api::Patch`); people's patches are JSON merge patches.

use std::sync::Arc;

use serde_json::Value;

use crate::api::conditions::Conditions;
use crate::api::pod_resize::is_resize_condition;
use crate::api::{Condition, Labels, Node, Object, OwnerReference, Str, Taint, Uid};
use crate::wire::api::{Part, Patch, Status};

use super::super::status_errors::{bad_request, no_such_resource, wrong_uid};
use super::Outcome;
use super::resize::resized;
use super::update::{complete, update};

/// What a patch comes to.
///
/// Errors: `Conflict` when an identity is given and is not the stored one; `Invalid`.
pub(super) fn patch(current: &Object, patch: &Patch) -> Result<Outcome, Status> {
    let mut next = current.clone();
    let part = match patch {
        Patch::Merge(json) => return merge_patch(current, json),
        Patch::Status(wanted) => {
            check_uid(current, wanted.meta().uid)?;
            if wanted.kind() != current.kind() {
                return Err(bad_request("the object provided is unrecognized"));
            }
            take_status(&mut next, current, wanted);
            Part::Status
        }
        Patch::Conditions(conditions) => {
            merge_conditions(&mut next, conditions).ok_or_else(no_such_resource)?;
            Part::Status
        }
        Patch::Unscheduled { conditions, nominated } => {
            merge_conditions(&mut next, conditions).ok_or_else(no_such_resource)?;
            let Object::Pod(pod) = &mut next else { return Err(no_such_resource()) };
            if let Some(node) = nominated {
                Arc::make_mut(pod).status.nominated_node_name = node.clone();
            }
            Part::Status
        }
        Patch::Taints { add, remove } => {
            taint(node_mut(&mut next)?, add, remove);
            Part::Main
        }
        Patch::Unschedulable(unschedulable) => {
            node_mut(&mut next)?.spec.unschedulable = *unschedulable;
            Part::Main
        }
        Patch::Labels(changes) => {
            let meta = next.meta_mut();
            meta.labels = relabel(&meta.labels, changes);
            Part::Main
        }
        Patch::Annotations(changes) => {
            let meta = next.meta_mut();
            meta.annotations = relabel(&meta.annotations, changes);
            Part::Main
        }
        Patch::Scale(replicas) => {
            if !next.set_replicas(*replicas) {
                return Err(no_such_resource());
            }
            Part::Scale
        }
        Patch::Resize { container, requests, limits } => {
            next = resized(current, container, (requests, limits))?;
            Part::Resize
        }
        Patch::Owner { owner, adopt, uid, finalizer } => {
            check_uid(current, *uid)?;
            own(&mut next, owner, *adopt);
            if let Some(finalizer) = finalizer {
                next.meta_mut().set_finalizer(finalizer, *adopt);
            }
            Part::Main
        }
        Patch::RemoveFinalizers(done) => {
            remove_finalizers(&mut next, done);
            Part::Finalize
        }
    };
    complete(current, next, part)
}

fn check_uid(current: &Object, uid: Uid) -> Result<(), Status> {
    let meta = current.meta();
    if uid.is_unset() || uid == meta.uid {
        return Ok(());
    }
    Err(wrong_uid(current.kind(), &meta.name, (uid, meta.uid)))
}

fn node_mut(object: &mut Object) -> Result<&mut Node, Status> {
    if let Object::Node(node) = object { Ok(Arc::make_mut(node)) } else { Err(no_such_resource()) }
}

/// Takes over the status of `wanted`; conditions that it does not name stay.
fn take_status(next: &mut Object, current: &Object, wanted: &Object) {
    next.take_status(wanted);
    let Some(known) = current.conditions() else { return };
    // Nearly always all that were there are said again, in their order: then the list is shared.
    let repeats = |newer: &Conditions| {
        let is_first = |(place, kind): (usize, &Str)| kinds(newer).take(place).all(|it| it != kind);
        kinds(newer).take(known.0.len()).eq(kinds(known)) && kinds(newer).enumerate().all(is_first)
    };
    if next.conditions().is_some_and(repeats) {
        return;
    }
    if let Some(conditions) = next.conditions_mut() {
        let newer = std::mem::replace(&mut conditions.0, known.0.clone());
        merge_into(&mut conditions.0, &newer);
        // A kubelet takes back what it said of a change of resources.
        if matches!(wanted, Object::Pod(_)) {
            let said = |kind: &Str| newer.iter().any(|own| own.kind == *kind);
            conditions.0.retain(|own| !is_resize_condition(&own.kind) || said(&own.kind));
        }
    }
}

fn kinds(conditions: &Conditions) -> impl Iterator<Item = &Str> {
    conditions.0.iter().map(|own| &own.kind)
}

fn merge_conditions(next: &mut Object, newer: &[Condition]) -> Option<()> {
    merge_into(&mut next.conditions_mut()?.0, newer);
    Some(())
}

fn merge_into(conditions: &mut Vec<Condition>, newer: &[Condition]) {
    for condition in newer {
        match conditions.iter_mut().find(|known| known.kind == condition.kind) {
            Some(known) => known.clone_from(condition),
            None => conditions.push(condition.clone()),
        }
    }
}

fn taint(node: &mut Node, add: &[Taint], remove: &[Taint]) {
    let same = |one: &Taint, two: &Taint| one.key == two.key && one.effect == two.effect;
    let taints = &mut node.spec.taints;
    taints.retain(|known| !remove.iter().any(|gone| same(known, gone)));
    for new in add {
        match taints.iter_mut().find(|known| same(known, new)) {
            Some(known) => known.clone_from(new),
            None => taints.push(new.clone()),
        }
    }
}

fn relabel(labels: &Labels, changes: &[(Str, Option<Str>)]) -> Labels {
    changes.iter().fold(labels.clone(), |labels, (key, value)| match value {
        Some(value) => labels.with(key.clone(), value.clone()),
        None => labels.without(key),
    })
}

fn own(object: &mut Object, owner: &OwnerReference, adopt: bool) {
    let owners = &mut object.meta_mut().owner_references;
    owners.retain(|known| known.uid != owner.uid);
    if adopt {
        owners.push(owner.clone());
    }
}

fn remove_finalizers(object: &mut Object, done: &[Str]) {
    object.meta_mut().finalizers.retain(|known| !done.contains(known));
    if let Object::Namespace(namespace) = object {
        Arc::make_mut(namespace).spec.finalizers.retain(|known| !done.contains(known));
    }
}

/// RFC 7386, then as an update that states what the patch states.
fn merge_patch(current: &Object, patch: &Value) -> Result<Outcome, Status> {
    let mut json = current.to_json();
    merge(&mut json, patch);
    let next = Object::from_json(current.kind(), json)
        .map_err(|error| bad_request(format!("the patch does not fit: {error}")))?;
    update(current, &next, Part::Main)
}

/// Objects are merged key by key, a null removes, anything else replaces.
fn merge(target: &mut Value, patch: &Value) {
    let Value::Object(changes) = patch else {
        target.clone_from(patch);
        return;
    };
    if !target.is_object() {
        *target = Value::Object(serde_json::Map::new());
    }
    let Some(fields) = target.as_object_mut() else { return };
    for (key, change) in changes {
        if change.is_null() {
            fields.remove(key);
        } else {
            merge(fields.entry(key.clone()).or_insert(Value::Null), change);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{ConfigMap, ObjectMeta, TaintEffect};
    use serde_json::json;

    fn patched(object: &Object, change: &Patch) -> Result<Outcome, Status> {
        patch(object, change)
    }

    fn put(outcome: Result<Outcome, Status>) -> Object {
        match outcome {
            Ok(Outcome::Put(object)) => object,
            other => panic!("no write: {other:?}"),
        }
    }

    #[test]
    fn a_merge_patch_follows_its_rfc() {
        // The table of RFC 7386, appendix A, as far as the root is an object.
        let check = |mut target: Value, patch: Value, want: Value| {
            merge(&mut target, &patch);
            assert_eq!(target, want);
        };
        check(json!({"a": "b"}), json!({"a": "c"}), json!({"a": "c"}));
        check(json!({"a": "b"}), json!({"b": "c"}), json!({"a": "b", "b": "c"}));
        check(json!({"a": "b"}), json!({"a": null}), json!({}));
        check(json!({"a": ["b"]}), json!({"a": "c"}), json!({"a": "c"}));
        check(
            json!({"a": {"b": "c"}}),
            json!({"a": {"b": "d", "c": null}}),
            json!({"a": {"b": "d"}}),
        );
        check(json!({}), json!({"a": {"bb": {"ccc": null}}}), json!({"a": {"bb": {}}}));
        check(json!(["a", "b"]), json!({"a": "b"}), json!({"a": "b"}));
    }

    #[test]
    fn a_person_changes_one_field() {
        let metadata = ObjectMeta::named("default", "settings");
        let map: Object = ConfigMap { metadata, ..ConfigMap::default() }.into();
        let next = put(patched(&map, &Patch::Merge(json!({"data": {"colour": "red"}}))));
        assert_eq!(next.to_json()["data"], json!({"colour": "red"}));
        let same = patched(&next, &Patch::Merge(json!({"data": {"colour": "red"}})));
        assert!(matches!(same, Ok(Outcome::Unchanged)));
    }

    #[test]
    fn taints_are_known_by_key_and_effect() {
        let metadata = ObjectMeta::named("", "n1");
        let node: Object = Node { metadata, ..Node::default() }.into();
        let taint = Taint { key: "k".into(), effect: TaintEffect::NoExecute, ..Taint::default() };
        let add = Patch::Taints { add: vec![taint.clone()], remove: vec![] };
        let tainted = put(patched(&node, &add));
        assert!(matches!(patched(&tainted, &add), Ok(Outcome::Unchanged)));
        let clean = put(patched(&tainted, &Patch::Taints { add: vec![], remove: vec![taint] }));
        assert!(matches!(clean, Object::Node(node) if node.spec.taints.is_empty()));
    }

    #[test]
    fn a_finalizer_comes_and_goes_with_the_owner() {
        let metadata = ObjectMeta::named("default", "settings");
        let map: Object = ConfigMap { metadata, ..ConfigMap::default() }.into();
        let owner = OwnerReference {
            kind: crate::api::Kind::Job,
            name: "sum".into(),
            uid: Uid::new(7),
            controller: true,
            block_owner_deletion: true,
        };
        let finalizer = Some(Str::from("example.com/a"));
        let own = |adopt| Patch::Owner {
            owner: owner.clone(),
            adopt,
            uid: Uid::default(),
            finalizer: finalizer.clone(),
        };
        let owned = put(patched(&map, &own(true)));
        assert_eq!((owned.meta().finalizers.len(), owned.meta().owner_references.len()), (1, 1));
        assert!(matches!(patched(&owned, &own(true)), Ok(Outcome::Unchanged)));
        assert_eq!(put(patched(&owned, &own(false))), map);
    }

    #[test]
    fn the_last_finalizer_takes_a_deleted_object_along() {
        let mut metadata = ObjectMeta::named("default", "settings");
        metadata.finalizers = vec!["example.com/a".into(), "example.com/b".into()].into();
        metadata.deletion_timestamp = Some(Default::default());
        metadata.deletion_grace_period_seconds = Some(0);
        let map: Object = ConfigMap { metadata, ..ConfigMap::default() }.into();
        let one = put(patched(&map, &Patch::RemoveFinalizers(vec!["example.com/a".into()])));
        let last = patched(&one, &Patch::RemoveFinalizers(vec!["example.com/b".into()]));
        assert!(matches!(last, Ok(Outcome::Delete(_))));
    }
}
