//! Updates an object or one of its subresources.
//!
//! Source: kubernetes/apiserver:pkg/registry/rest/update.go, pkg/registry/generic/registry/store.go.

use std::sync::Arc;

use crate::api::validation::{self, FieldError};
use crate::api::{Kind, Object, ObjectMeta, Pod, Str};
use crate::wire::api::{Part, Status};

use super::super::status_errors::{
    bad_request, invalid, invalid_resource, no_such_resource, stale, wrong_uid,
};
use super::{Outcome, per_kind_update_rules};

/// What an update comes to.
///
/// Errors: `Conflict` when version or identity are not the stored ones; `Invalid`.
pub(super) fn update(current: &Object, wanted: &Object, part: Part) -> Result<Outcome, Status> {
    check_preconditions(current, wanted)?;
    let next = match part {
        Part::Main => wanted.clone(),
        Part::Status => {
            let mut next = current.clone();
            next.take_status(wanted);
            keep_annotations(&mut next, wanted);
            next
        }
        Part::Scale => {
            let mut next = current.clone();
            if !next.set_replicas(wanted.replicas().unwrap_or(0)) {
                return Err(no_such_resource());
            }
            next
        }
        Part::Finalize => finalized(current, wanted).ok_or_else(no_such_resource)?,
        // Whoever changes resources says which, by a patch.
        Part::Resize => return Err(no_such_resource()),
    };
    complete(current, next, part)
}

fn check_preconditions(current: &Object, wanted: &Object) -> Result<(), Status> {
    let kind = current.kind();
    let (meta, stored) = (wanted.meta(), current.meta());
    if wanted.kind() != kind {
        return Err(bad_request("the object provided is unrecognized"));
    }
    if !meta.uid.is_unset() && meta.uid != stored.uid {
        return Err(wrong_uid(kind, &stored.name, (meta.uid, stored.uid)));
    }
    if meta.resource_version == 0 && !per_kind_update_rules::allows_unconditional_update(kind) {
        let missing =
            FieldError::invalid("metadata.resourceVersion", "0", "must be specified for an update");
        return Err(invalid_resource(kind, &stored.name, &missing));
    }
    if meta.resource_version != 0 && meta.resource_version != stored.resource_version {
        return Err(stale(kind, &stored.name));
    }
    Ok(())
}

/// An update by a client outside the simulation, whose write also sets `managedFields` and status
/// fields that are not simulated.
///
/// Errors: as [`update`].
pub(crate) fn update_external(
    current: &Object,
    wanted: &Object,
    part: Part,
    includes_status: bool,
) -> Result<Outcome, Status> {
    let mut base = current.clone();
    let mut take = |field| base.meta_mut().rest.set(field, wanted.meta().rest.get(field).cloned());
    take("metadata");
    if part == Part::Status || includes_status {
        take("status");
    }
    let outcome = match (part, &base, wanted) {
        (Part::Resize, Object::Pod(pod), Object::Pod(resized)) => {
            check_preconditions(current, wanted)?;
            let mut next = Pod::clone(pod);
            if next.spec != resized.spec {
                next.tell_resources();
                next.spec = resized.spec.clone();
            }
            complete(&base, next.into(), part)?
        }
        _ => update(&base, wanted, part)?,
    };
    let is_unchanged = matches!(outcome, Outcome::Unchanged);
    Ok(if is_unchanged && base != *current { Outcome::Put(base) } else { outcome })
}

/// A Deployment's revision travels with its status: a status write keeps spec and labels as they
/// are, and takes the annotations.
///
/// Source: kubernetes/kubernetes:pkg/registry/apps/deployment/strategy.go
/// (`deploymentStatusStrategy.PrepareForUpdate`).
fn keep_annotations(next: &mut Object, wanted: &Object) {
    if let (Object::Deployment(next), Object::Deployment(wanted)) = (next, wanted) {
        Arc::make_mut(next).metadata.annotations = wanted.metadata.annotations.clone();
    }
}

fn finalized(current: &Object, wanted: &Object) -> Option<Object> {
    let (Object::Namespace(namespace), Object::Namespace(wanted)) = (current, wanted) else {
        return None;
    };
    let mut next = namespace.clone();
    Arc::make_mut(&mut next).spec.finalizers = wanted.spec.finalizers.clone();
    Some(Object::Namespace(next))
}

/// The common end of updates and patches: what the server owns is kept, changes are counted and
/// checked, and an object that only waited for its last finalizer goes.
pub(super) fn complete(current: &Object, mut next: Object, part: Part) -> Result<Outcome, Status> {
    keep_system_fields(next.meta_mut(), current.meta());
    if part == Part::Main {
        next.prepare_for_update(current);
        next.complete();
    }
    if next == *current {
        return Ok(Outcome::Unchanged);
    }
    if part != Part::Status {
        let resizes = part == Part::Resize;
        let check = if resizes { validation::resize } else { validation::validate_update };
        let errors = check(&next, current);
        if !errors.is_empty() {
            return Err(invalid(current.kind(), &current.meta().name, &errors));
        }
        if per_kind_update_rules::is_new_generation(&next, current) {
            next.meta_mut().generation += 1;
        }
    }
    if is_finished(&next) { Ok(Outcome::Delete(next)) } else { Ok(Outcome::Put(next)) }
}

/// What nobody but the server writes.
fn keep_system_fields(meta: &mut ObjectMeta, stored: &ObjectMeta) {
    meta.name = stored.name.clone();
    meta.namespace = stored.namespace.clone();
    meta.generate_name = stored.generate_name.clone();
    meta.uid = stored.uid;
    meta.resource_version = stored.resource_version;
    meta.generation = stored.generation;
    meta.creation_timestamp = stored.creation_timestamp;
    meta.deletion_timestamp = stored.deletion_timestamp;
    meta.deletion_grace_period_seconds = stored.deletion_grace_period_seconds;
}

/// Whether a deletion has nothing left to wait for.
///
/// Source: kubernetes/apiserver:pkg/registry/generic/registry/store.go,
/// `ShouldDeleteDuringUpdate`; kubernetes/kubernetes:pkg/registry/core/namespace/storage.
pub(crate) fn is_finished(object: &Object) -> bool {
    let meta = object.meta();
    meta.is_terminating()
        && meta.finalizers.is_empty()
        && meta.deletion_grace_period_seconds.unwrap_or(0) == 0
        && namespace_finalizers(object).is_empty()
}

/// The finalizers in a namespace's spec; other kinds have none there.
pub(super) fn namespace_finalizers(object: &Object) -> &[Str] {
    if object.kind() != Kind::Namespace {
        return &[];
    }
    object.as_kind::<crate::api::Namespace>().map_or(&[], |namespace| &namespace.spec.finalizers)
}
