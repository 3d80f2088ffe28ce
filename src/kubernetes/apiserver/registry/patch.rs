//! Patches: partial updates of an object, regardless of its resource version.
//!
//! Simplified: components send typed changes (see `wire::api::Patch`) instead of strategic merge patches and
//! server-side applies. Users send JSON merge patches.

use std::sync::Arc;

use prova_apimachinery::normal_form;
use serde_json::Value;

use crate::api::conditions::Conditions;
use crate::api::pod_resize::is_resize_condition;
use crate::api::{Condition, Labels, Node, Object, OwnerReference, Str, Taint, Uid};
use crate::wire::api::{ApiCall, ObjectPart, Patch, Status};

use super::super::admission::Tolerations;
use super::super::status_errors::{bad_request, no_such_resource, uid_conflict};
use super::WriteOutcome;
use super::resize::resize_pod;
use super::update::{finish_update, update};

/// Computes the result of a patch request.
///
/// Errors: `Conflict` if the UID precondition fails, or `Invalid`.
pub(super) fn patch(
    current: &Object,
    patch: &Patch,
    tolerations: Option<&Tolerations>,
) -> Result<WriteOutcome, Status> {
    let mut next = current.clone();
    let part = match patch {
        Patch::Merge(json) => return merge_patch(current, json, tolerations),
        Patch::Status(desired) => {
            check_uid(current, desired.meta().uid)?;
            if desired.kind() != current.kind() {
                return Err(bad_request("the object provided is unrecognized"));
            }
            merge_status(&mut next, current, desired);
            ObjectPart::Status
        }
        Patch::Conditions(conditions) => {
            merge_conditions(&mut next, conditions).ok_or_else(no_such_resource)?;
            ObjectPart::Status
        }
        Patch::Unscheduled { conditions, nominated } => {
            merge_conditions(&mut next, conditions).ok_or_else(no_such_resource)?;
            let Object::Pod(pod) = &mut next else { return Err(no_such_resource()) };
            if let Some(node) = nominated {
                Arc::make_mut(pod).status.nominated_node_name = node.clone();
            }
            ObjectPart::Status
        }
        Patch::Taints { add, remove } => {
            patch_taints(node_mut(&mut next)?, add, remove);
            ObjectPart::Main
        }
        Patch::Unschedulable(unschedulable) => {
            node_mut(&mut next)?.spec.unschedulable = *unschedulable;
            ObjectPart::Main
        }
        Patch::Labels(changes) => {
            let meta = next.meta_mut();
            meta.labels = apply_label_changes(&meta.labels, changes);
            ObjectPart::Main
        }
        Patch::Annotations(changes) => {
            let meta = next.meta_mut();
            meta.annotations = apply_label_changes(&meta.annotations, changes);
            ObjectPart::Main
        }
        Patch::Scale(replicas) => {
            if !next.set_replicas(*replicas) {
                return Err(no_such_resource());
            }
            ObjectPart::Scale
        }
        Patch::Resize { container, requests, limits } => {
            next = resize_pod(current, container, (requests, limits))?;
            ObjectPart::Resize
        }
        Patch::Owner { owner, adopt, uid, finalizer } => {
            check_uid(current, *uid)?;
            adopt_or_release_object(&mut next, owner, *adopt);
            if let Some(finalizer) = finalizer {
                next.meta_mut().set_finalizer(finalizer, *adopt);
            }
            ObjectPart::Main
        }
        Patch::RemoveFinalizers(finalizers) => {
            remove_finalizers(&mut next, finalizers);
            ObjectPart::Finalize
        }
    };
    finish_update(current, next, part)
}

fn check_uid(current: &Object, uid: Uid) -> Result<(), Status> {
    let meta = current.meta();
    if uid.is_unset() || uid == meta.uid {
        return Ok(());
    }
    Err(uid_conflict(current.kind(), &meta.name, (uid, meta.uid)))
}

fn node_mut(object: &mut Object) -> Result<&mut Node, Status> {
    if let Object::Node(node) = object { Ok(Arc::make_mut(node)) } else { Err(no_such_resource()) }
}

/// Copies the status from `desired`. Existing conditions that `desired` does not include are kept.
fn merge_status(next: &mut Object, current: &Object, desired: &Object) {
    next.take_status(desired);
    if let (Object::Pod(next), Object::Pod(desired)) = (&mut *next, desired) {
        let statuses = desired.ephemeral_container_statuses();
        if !statuses.is_empty() {
            Arc::make_mut(next).set_ephemeral_container_statuses(&statuses);
        }
    }
    let Some(existing) = current.conditions() else { return };
    // Fast path: the patch usually repeats all existing conditions in order, so its list can be shared.
    let covers_existing = |newer: &Conditions| {
        let is_first = |(index, kind): (usize, &Str)| {
            condition_types(newer).take(index).all(|other| other != kind)
        };
        condition_types(newer).take(existing.0.len()).eq(condition_types(existing))
            && condition_types(newer).enumerate().all(is_first)
    };
    if next.conditions().is_some_and(covers_existing) {
        return;
    }
    if let Some(conditions) = next.conditions_mut() {
        let newer = std::mem::replace(&mut conditions.0, existing.0.clone());
        upsert_conditions(&mut conditions.0, &newer);
        // The kubelet clears resize conditions by omitting them.
        if matches!(desired, Object::Pod(_)) {
            let is_reported = |kind: &Str| newer.iter().any(|condition| condition.kind == *kind);
            conditions.0.retain(|condition| {
                !is_resize_condition(&condition.kind) || is_reported(&condition.kind)
            });
        }
    }
}

fn condition_types(conditions: &Conditions) -> impl Iterator<Item = &Str> {
    conditions.0.iter().map(|condition| &condition.kind)
}

fn merge_conditions(next: &mut Object, newer: &[Condition]) -> Option<()> {
    upsert_conditions(&mut next.conditions_mut()?.0, newer);
    Some(())
}

fn upsert_conditions(conditions: &mut Vec<Condition>, newer: &[Condition]) {
    for condition in newer {
        match conditions.iter_mut().find(|existing| existing.kind == condition.kind) {
            Some(existing) => existing.clone_from(condition),
            None => conditions.push(condition.clone()),
        }
    }
}

fn patch_taints(node: &mut Node, add: &[Taint], remove: &[Taint]) {
    let same = |left: &Taint, right: &Taint| left.key == right.key && left.effect == right.effect;
    let taints = &mut node.spec.taints;
    taints.retain(|existing| !remove.iter().any(|removed| same(existing, removed)));
    for new in add {
        match taints.iter_mut().find(|existing| same(existing, new)) {
            Some(existing) => existing.clone_from(new),
            None => taints.push(new.clone()),
        }
    }
}

fn apply_label_changes(labels: &Labels, changes: &[(Str, Option<Str>)]) -> Labels {
    changes.iter().fold(labels.clone(), |labels, (key, value)| match value {
        Some(value) => labels.with(key.clone(), value.clone()),
        None => labels.without(key),
    })
}

fn adopt_or_release_object(object: &mut Object, owner: &OwnerReference, adopt: bool) {
    let owners = &mut object.meta_mut().owner_references;
    owners.retain(|existing| existing.uid != owner.uid);
    if adopt {
        owners.push(owner.clone());
    }
}

fn remove_finalizers(object: &mut Object, finalizers: &[Str]) {
    object.meta_mut().finalizers.retain(|existing| !finalizers.contains(existing));
    if let Object::Namespace(namespace) = object {
        Arc::make_mut(namespace).spec.finalizers.retain(|existing| !finalizers.contains(existing));
    }
}

/// Applies an RFC 7386 merge patch and processes the result as an update.
fn merge_patch(
    current: &Object,
    patch: &Value,
    tolerations: Option<&Tolerations>,
) -> Result<WriteOutcome, Status> {
    let mut json = current.to_json();
    json_patch::merge(&mut json, patch);
    // Skip normalization for Events: components patch them frequently, and always write their fields in the
    // same form.
    let next = if matches!(current, Object::Event(_)) {
        Object::from_json(current.kind(), json)
    } else {
        decode_patched(current, &json)
    };
    let next = next.map_err(|error| bad_request(format!("the patch does not fit: {error}")))?;
    update(current, &next, ObjectPart::Main, tolerations)
}

/// Applies a merge patch to a workload, with the template defaults of the `legacy-templates` setting. Returns
/// `None` for any other call.
pub(crate) fn legacy_patch(
    current: &Object,
    call: &ApiCall,
) -> Option<Result<WriteOutcome, Status>> {
    let ApiCall::Patch { patch, .. } = call else { return None };
    let (Patch::Merge(patch), Some(_)) = (&**patch, current.template()) else { return None };
    let mut json = current.to_json();
    json_patch::merge(&mut json, patch);
    let mut next = Object::from_json(current.kind(), json).ok()?;
    next.apply_legacy_template_defaults();
    Some(update(current, &next, ObjectPart::Main, None))
}

/// Decodes a patched object, keeping the stored form of each field whose meaning is unchanged. A changed pod
/// template is kept exactly as written, so that its hash does not depend on the previous template.
fn decode_patched(current: &Object, written: &Value) -> Result<Object, serde_json::Error> {
    let decode = |json| normal_form::decode_object(current.kind(), json, &mut |_| {});
    let mut json = written.clone();
    normal_form::use_stored_spelling(current.kind(), &mut json, &current.to_json());
    if let Some(template) = written.pointer("/spec/template") {
        let mut defaulted = decode(json.clone())?;
        defaulted.complete();
        if defaulted.template() != current.template() {
            json["spec"]["template"] = template.clone();
        }
    }
    decode(json)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{ConfigMap, ObjectMeta, TaintEffect};
    use serde_json::json;

    fn apply_test_patch(object: &Object, change: &Patch) -> Result<WriteOutcome, Status> {
        patch(object, change, None)
    }

    fn expect_put(outcome: Result<WriteOutcome, Status>) -> Object {
        match outcome {
            Ok(WriteOutcome::Put(object)) => object,
            other => panic!("no write: {other:?}"),
        }
    }

    #[test]
    fn merge_patch_follows_rfc_7386() {
        // These test cases are the examples in RFC 7386, appendix A, that have an object as the top-level
        // value.
        let check = |mut target: Value, patch: Value, expected: Value| {
            json_patch::merge(&mut target, &patch);
            assert_eq!(target, expected);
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
    fn merge_patch_sets_a_field_and_is_idempotent() {
        let metadata = ObjectMeta::named("default", "settings");
        let map: Object = ConfigMap { metadata, ..ConfigMap::default() }.into();
        let next =
            expect_put(apply_test_patch(&map, &Patch::Merge(json!({"data": {"colour": "red"}}))));
        assert_eq!(next.to_json()["data"], json!({"colour": "red"}));
        let same = apply_test_patch(&next, &Patch::Merge(json!({"data": {"colour": "red"}})));
        assert!(matches!(same, Ok(WriteOutcome::Unchanged)));
    }

    #[test]
    fn taints_are_matched_by_key_and_effect() {
        let metadata = ObjectMeta::named("", "n1");
        let node: Object = Node { metadata, ..Node::default() }.into();
        let taint = Taint { key: "k".into(), effect: TaintEffect::NoExecute, ..Taint::default() };
        let add = Patch::Taints { add: vec![taint.clone()], remove: vec![] };
        let tainted = expect_put(apply_test_patch(&node, &add));
        assert!(matches!(apply_test_patch(&tainted, &add), Ok(WriteOutcome::Unchanged)));
        let clean = expect_put(apply_test_patch(
            &tainted,
            &Patch::Taints { add: vec![], remove: vec![taint] },
        ));
        assert!(matches!(clean, Object::Node(node) if node.spec.taints.is_empty()));
    }

    #[test]
    fn owner_patch_adds_and_removes_the_finalizer() {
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
        let owner_patch = |adopt| Patch::Owner {
            owner: owner.clone(),
            adopt,
            uid: Uid::default(),
            finalizer: finalizer.clone(),
        };
        let owned = expect_put(apply_test_patch(&map, &owner_patch(true)));
        assert_eq!((owned.meta().finalizers.len(), owned.meta().owner_references.len()), (1, 1));
        assert!(matches!(
            apply_test_patch(&owned, &owner_patch(true)),
            Ok(WriteOutcome::Unchanged)
        ));
        assert_eq!(expect_put(apply_test_patch(&owned, &owner_patch(false))), map);
    }

    #[test]
    fn removing_the_last_finalizer_deletes_a_terminating_object() {
        let mut metadata = ObjectMeta::named("default", "settings");
        metadata.finalizers = vec!["example.com/a".into(), "example.com/b".into()].into();
        metadata.deletion_timestamp = Some(Default::default());
        metadata.deletion_grace_period_seconds = Some(0);
        let map: Object = ConfigMap { metadata, ..ConfigMap::default() }.into();
        let first = expect_put(apply_test_patch(
            &map,
            &Patch::RemoveFinalizers(vec!["example.com/a".into()]),
        ));
        let last = apply_test_patch(&first, &Patch::RemoveFinalizers(vec!["example.com/b".into()]));
        assert!(matches!(last, Ok(WriteOutcome::Delete(_))));
    }
}
