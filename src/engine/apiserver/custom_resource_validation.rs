//! Defaults and validates custom resources according to their CustomResourceDefinition.
//!
//! A field that the definition does not know leaves. A person is refused for it: `kubectl apply` asks the
//! server to be strict, and `kubectl label` does not.
//!
//! Simplified: each write reads the definition from etcd, where upstream holds all of them in memory;
//! without a definition anything goes; nobody is asked to convert an object from one version to another
//! (`spec.conversion`), so that its fields stay as they are; and a change never takes the status, even if
//! that has no door of its own.
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/customresource_handler.go,
//! pkg/registry/customresource/strategy.go.

use std::sync::Arc;

use crate::api::custom_resources;
use crate::api::validation::FieldError;
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{Kind, Object, ObjectKey, Str, Unstructured};

use super::admission::{Attributes, Operation, Stop};
use super::authenticate::Class;
use super::registry::Outcome;
use super::status_errors;

/// The definition of the kind that is written, if it has one.
///
/// Errors: it has to be looked up first.
fn definition(call: &Attributes<'_>) -> Result<Option<Object>, Stop> {
    if !custom_resources::is_defined_by_crd(call.kind) || call.operation == Operation::Delete {
        return Ok(None);
    }
    let name = Str::from(format!("{}.{}", call.kind.plural(), call.kind.group()));
    call.find_object(Kind::CustomResourceDefinition, ObjectKey { namespace: Str::new(), name })
}

/// Makes sure that the definition is at hand, before anything is decided that would be decided again.
///
/// Errors: it has to be looked up first.
pub(super) fn look_up(call: &Attributes<'_>) -> Result<(), Stop> {
    definition(call).map(drop)
}

/// Gives an object the fields that its definition knows, with their defaults.
///
/// Errors: `BadRequest` or `Invalid`, when a person has written a field that there is not; `NotFound`, when
/// nobody serves the version of a new object.
pub(super) fn settle(call: &Attributes<'_>, object: &mut Object) -> Result<(), Stop> {
    let Some(Object::Stored(own)) = definition(call)? else { return Ok(()) };
    if call.operation == Operation::Create {
        if !serves(&own, call.kind) {
            return Err(status_errors::no_such_resource().into());
        }
        if custom_resources::has_status_subresource(&own, object) {
            object.meta_mut().rest.set("status", None);
        }
    }
    let written = object.clone();
    let mut unknown = custom_resources::prune_and_default(&own, object);
    if let Some(mut applied) = call.old.and_then(|_| applied(&written)) {
        unknown = custom_resources::prune_and_default(&own, &mut applied);
    }
    if unknown.is_empty() || !is_by_person(call) || only_labels(&written, call.old) {
        return Ok(());
    }
    let unknown: Vec<String> = unknown.iter().map(|own| format!("unknown field {own:?}")).collect();
    let why = format!("strict decoding error: {}", unknown.join(", "));
    if call.operation == Operation::Update {
        // Upstream names no kind here.
        let shown = written.to_json().to_string();
        let said = format!(" \"\" is invalid: patch: Invalid value: {shown:?}: {why}");
        return Err(status_errors::refuse(crate::wire::api::StatusReason::Invalid, said).into());
    }
    let (kind, version) = (call.kind.name(), call.kind.api_version());
    let version = version.rsplit('/').next().unwrap_or_default();
    let said = format!("{kind} in version {version:?} cannot be handled as a {kind}: {why}");
    Err(status_errors::bad_request(said).into())
}

fn is_by_person(call: &Attributes<'_>) -> bool {
    call.who.is_some_and(|who| who.class == Class::Person)
}

fn serves(definition: &Unstructured, kind: Kind) -> bool {
    definition.definition().is_some_and(|own| own.serves(kind.api_version()))
}

/// What a person has written of an object that changes. The rest may come from another version, or from the
/// time before the definition was changed, and leaves silently.
fn applied(object: &Object) -> Option<Object> {
    let text = object.meta().annotations.get(&ANNOTATION_LAST_APPLIED)?;
    let mut written: serde_json::Value = serde_json::from_str(text).ok()?;
    crate::api::json_deserializer::remove_nulls(written.get_mut("metadata")?);
    Object::from_json(object.kind(), written).ok()
}

/// Whether a change is one of labels alone; what is applied has a new annotation, too.
fn only_labels(new: &Object, old: Option<&Object>) -> bool {
    let Some(old) = old else { return false };
    let mut new = new.clone();
    new.meta_mut().labels = old.meta().labels.clone();
    new == *old
}

/// A person writes an object in the version of his choice, whatever it was before.
fn take_version(call: &Attributes<'_>, object: &mut Object) -> Result<(), Stop> {
    let Some(Object::Stored(definition)) = definition(call)? else { return Ok(()) };
    if let Object::Stored(own) = object
        && is_by_person(call)
        && !custom_resources::is_same_version(own.kind, call.kind)
        && serves(&definition, call.kind)
    {
        Arc::make_mut(own).kind = call.kind;
    }
    Ok(())
}

/// What the definition refuses.
///
/// Errors: it has to be looked up first.
pub(super) fn faults(call: &Attributes<'_>, object: &Object) -> Result<Vec<FieldError>, Stop> {
    let Some(Object::Stored(own)) = definition(call)? else { return Ok(Vec::new()) };
    Ok(custom_resources::check(&own, object, call.old))
}

/// The same for a change, which may turn out to be none.
///
/// Errors: as [`settle`] has them; `Invalid`.
pub(super) fn settle_change(call: &Attributes<'_>, outcome: &mut Outcome) -> Result<(), Stop> {
    let (Outcome::Put(next), Some(old)) = (&mut *outcome, call.old) else { return Ok(()) };
    if !custom_resources::is_defined_by_crd(call.kind) || call.operation != Operation::Update {
        return Ok(());
    }
    take_version(call, next)?;
    settle(call, next)?;
    let errors = faults(call, next)?;
    if !errors.is_empty() {
        return Err(status_errors::invalid(call.kind, &call.key.name, &errors).into());
    }
    let mut same = next.clone();
    same.meta_mut().generation = old.meta().generation;
    if same == *old {
        *outcome = Outcome::Unchanged;
    }
    Ok(())
}
