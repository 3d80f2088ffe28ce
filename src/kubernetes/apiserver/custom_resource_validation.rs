//! Defaults and validates custom resources according to their CustomResourceDefinition.
//!
//! Unknown fields are pruned. A request from a human user is rejected instead, because `kubectl apply`
//! requests strict validation. A label-only change is not rejected, because `kubectl label` does not request
//! strict validation.
//!
//! Simplified: each write reads the CRD from etcd, whereas upstream caches all CRDs. Without a CRD, anything
//! is accepted. `spec.conversion` is ignored, so fields are the same in all versions. Only an external
//! client's update changes the status of a kind without a status subresource.
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/customresource_handler.go,
//! pkg/registry/customresource/strategy.go.

use std::sync::Arc;

use crate::api::validation::FieldError;
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{Kind, Object, ObjectKey, Str, Unstructured, custom_resources};
use crate::wire::api::{ApiCall, Patch};

use super::admission::{AdmissionStop, Attributes, Operation};
use super::auth::authenticate::UserClass;
use super::registry::WriteOutcome;
use super::status_errors;

/// The CRD of the kind being written, if any.
///
/// Errors: the CRD must be read from etcd first.
fn find_definition(call: &Attributes<'_>) -> Result<Option<Object>, AdmissionStop> {
    if !custom_resources::is_defined_by_crd(call.kind) || call.operation == Operation::Delete {
        return Ok(None);
    }
    let name = Str::from(format!("{}.{}", call.kind.plural(), call.kind.group()));
    call.find_object(Kind::CustomResourceDefinition, ObjectKey { namespace: Str::new(), name })
}

/// Loads the CRD early, so that later work does not have to be repeated.
///
/// Errors: the CRD must be read from etcd first.
pub(super) fn prefetch_definition(call: &Attributes<'_>) -> Result<(), AdmissionStop> {
    find_definition(call).map(drop)
}

/// Removes unknown fields and applies the CRD's defaults.
///
/// Errors: `BadRequest` or `Invalid` if a human user sent an unknown field. `NotFound` if a new object's
/// version is not served.
pub(super) fn prune_and_default(
    call: &Attributes<'_>,
    object: &mut Object,
) -> Result<(), AdmissionStop> {
    let Some(Object::Stored(crd)) = find_definition(call)? else { return Ok(()) };
    if call.operation == Operation::Create {
        if !serves_version(&crd, call.kind) {
            return Err(status_errors::no_such_resource().into());
        }
        if crd.metadata.is_terminating() {
            let detail = "create not allowed while custom resource definition is terminating";
            return Err(status_errors::forbidden(call.kind, &call.key.name, detail).into());
        }
        if custom_resources::has_status_subresource(&crd, object) {
            object.meta_mut().rest.set("status", None);
        }
    }
    let submitted = object.clone();
    let mut unknown = custom_resources::prune_and_default(&crd, object);
    if let Some(mut applied) = call.old.and_then(|_| parse_last_applied(&submitted)) {
        unknown = custom_resources::prune_and_default(&crd, &mut applied);
    }
    if unknown.is_empty() || !is_human_request(call) || has_only_label_changes(&submitted, call.old)
    {
        return Ok(());
    }
    let unknown: Vec<String> =
        unknown.iter().map(|field| format!("unknown field {field:?}")).collect();
    let reason = format!("strict decoding error: {}", unknown.join(", "));
    if call.operation == Operation::Update {
        // Upstream omits the kind from this message.
        let json = submitted.to_json().to_string();
        let message = format!(" \"\" is invalid: patch: Invalid value: {json:?}: {reason}");
        return Err(
            status_errors::error_status(crate::wire::api::StatusReason::Invalid, message).into()
        );
    }
    let (kind, version) = (call.kind.name(), call.kind.api_version());
    let version = version.rsplit('/').next().unwrap_or_default();
    let message = format!("{kind} in version {version:?} cannot be handled as a {kind}: {reason}");
    Err(status_errors::bad_request(message).into())
}

fn is_human_request(call: &Attributes<'_>) -> bool {
    call.user.is_some_and(|user| user.class == UserClass::Person)
}

fn serves_version(definition: &Unstructured, kind: Kind) -> bool {
    definition.definition().is_some_and(|crd| crd.serves(kind.api_version()))
}

/// Parses the last-applied annotation. Unknown fields that are not in the annotation may come from another
/// version or an older CRD, so they are pruned silently.
fn parse_last_applied(object: &Object) -> Option<Object> {
    let text = object.meta().annotations.get(&ANNOTATION_LAST_APPLIED)?;
    let mut json: serde_json::Value = serde_json::from_str(text).ok()?;
    crate::api::json_deserializer::remove_nulls(json.get_mut("metadata")?);
    Object::from_json(object.kind(), json).ok()
}

/// Whether an update changes only labels. This excludes `kubectl apply`, which also changes an annotation.
fn has_only_label_changes(new: &Object, old: Option<&Object>) -> bool {
    let Some(old) = old else { return false };
    let mut new = new.clone();
    new.meta_mut().labels = old.meta().labels.clone();
    new == *old
}

/// Switches the object to the API version that a human user requested.
fn adopt_request_version(call: &Attributes<'_>, object: &mut Object) -> Result<(), AdmissionStop> {
    let Some(Object::Stored(definition)) = find_definition(call)? else { return Ok(()) };
    if let Object::Stored(stored) = object
        && is_human_request(call)
        && !custom_resources::is_same_version(stored.kind, call.kind)
        && serves_version(&definition, call.kind)
    {
        Arc::make_mut(stored).kind = call.kind;
    }
    Ok(())
}

/// Validates an object against its CRD.
///
/// Errors: the CRD must be read from etcd first.
pub(super) fn schema_errors(
    call: &Attributes<'_>,
    object: &Object,
) -> Result<Vec<FieldError>, AdmissionStop> {
    let Some(Object::Stored(crd)) = find_definition(call)? else { return Ok(Vec::new()) };
    Ok(custom_resources::check(&crd, object, call.old))
}

/// The result of a controller's write to the `scale` subresource of a custom resource. Returns `None` for any
/// other request. The CRD must have been prefetched.
pub(super) fn scale_outcome(call: &Attributes<'_>, request: &ApiCall) -> Option<WriteOutcome> {
    let ApiCall::Patch { patch, .. } = request else { return None };
    let Patch::Scale(replicas) = **patch else { return None };
    let Ok(Some(Object::Stored(crd))) = find_definition(call) else { return None };
    let paths = custom_resources::ScalePaths::find(&crd, call.old?)?;
    paths.with_replicas(call.old?, replicas).map(WriteOutcome::Put)
}

/// The `metadata.generation` after an update. Defaults that are applied when the stored object is read do not
/// count as a change. A status change counts unless the CRD has a status subresource.
fn next_generation(crd: &Unstructured, next: &Object, old: &Object) -> i64 {
    let mut old = old.clone();
    custom_resources::prune_and_default(crd, &mut old);
    let is_same_status = custom_resources::has_status_subresource(crd, next)
        || next.meta().rest.get("status") == old.meta().rest.get("status");
    old.meta().generation + i64::from(!is_same_status || !next.same_spec(&old))
}

/// Prunes, defaults and validates an update, which may turn it into a no-op.
/// The REST layer has already reported the unknown fields of an external write.
///
/// Errors: returns `Invalid` if validation fails, or any error from [`prune_and_default`].
pub(super) fn prepare_update(
    call: &Attributes<'_>,
    outcome: &mut WriteOutcome,
    is_external: bool,
) -> Result<(), AdmissionStop> {
    let (WriteOutcome::Put(next), Some(old)) = (&mut *outcome, call.old) else { return Ok(()) };
    if !custom_resources::is_defined_by_crd(call.kind) || call.operation != Operation::Update {
        return Ok(());
    }
    adopt_request_version(call, next)?;
    if !is_external {
        prune_and_default(call, next)?;
    }
    if let Some(Object::Stored(crd)) = find_definition(call)? {
        custom_resources::prune_and_default(&crd, next);
        next.meta_mut().generation = next_generation(&crd, next, old);
    }
    let errors = schema_errors(call, next)?;
    if !errors.is_empty() {
        return Err(status_errors::invalid(call.kind, &call.key.name, &errors).into());
    }
    let mut normalized = next.clone();
    normalized.meta_mut().generation = old.meta().generation;
    if normalized == *old {
        *outcome = WriteOutcome::Unchanged;
    }
    Ok(())
}
