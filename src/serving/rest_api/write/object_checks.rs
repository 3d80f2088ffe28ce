//! Validation rules that are checked only for external clients, because simulated components never violate
//! them.

use prova_api::validation::{self, FieldError};
use prova_api::{Kind, Object};
use prova_wire::api::{Status, StatusReason};
use serde_json::Value;

use super::status_updates;
use crate::convert;
use crate::resource_routing::ResourceRoute;
use crate::status_responses::{field_error_cause, invalid_status, reject_field_errors};

/// The default of etcd's `--max-request-bytes`.
const MAX_STORED_BYTES: usize = 1_572_864;

fn string_bytes(json: &Value) -> usize {
    match json {
        Value::String(text) => text.len(),
        Value::Array(items) => items.iter().map(string_bytes).sum(),
        Value::Object(fields) => fields.values().map(string_bytes).sum(),
        Value::Null | Value::Bool(_) | Value::Number(_) => 0,
    }
}

/// Rejects an object that exceeds etcd's request size limit. Simplified: for a kind that is stored as
/// protobuf, only the size of its strings is counted.
pub(super) fn check_size(route: &ResourceRoute, json: &Value) -> Result<(), Status> {
    let kind = route.resource.kind;
    let is_json = matches!(kind, Kind::Custom(_) | Kind::CustomResourceDefinition);
    let size = if is_json { json.to_string().len() } else { string_bytes(json) };
    // ConfigMaps and Secrets have a lower size limit, which validation reports instead.
    let has_own_limit = matches!(kind, Kind::ConfigMap | Kind::Secret);
    if size > MAX_STORED_BYTES && !has_own_limit && route.query.get("dryRun").is_none() {
        return Err(Status::new(StatusReason::InternalError, "etcdserver: request is too large"));
    }
    Ok(())
}

/// Applies the stricter rules of `events.k8s.io/v1`. `type_field` is the type as written, before it is defaulted.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/events.go `ValidateEventCreate`.
pub(super) fn check_create(
    route: &ResourceRoute,
    object: &Object,
    type_field: &str,
) -> Result<(), Status> {
    if route.resource.group != "events.k8s.io" {
        return Ok(());
    }
    // Exclude the errors common to all versions, because the API server reports them after it has generated
    // the name.
    let common = validation::validate_create(object);
    let mut errors = validation::validate_create_as(object, &route.resource.api_version());
    errors.retain(|error| !common.contains(error));
    if type_field.is_empty() {
        errors.push(FieldError::invalid_text("type", "", "has invalid value: "));
    }
    reject_field_errors(object.kind(), &object.meta().name, &errors)
}

/// Source: kubernetes/kubernetes:pkg/registry/*/*/strategy.go `AllowUnconditionalUpdate`.
fn needs_resource_version(kind: Kind) -> bool {
    let groups = [
        "admissionregistration.k8s.io",
        "apiextensions.k8s.io",
        "apiregistration.k8s.io",
        "node.k8s.io",
        "policy",
    ];
    matches!(
        kind,
        Kind::Custom(_)
            | Kind::CSIDriver
            | Kind::CSINode
            | Kind::CSIStorageCapacity
            | Kind::VolumeAttachment
    ) || groups.contains(&kind.group())
}

/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go `ValidateObjectMetaAccessorUpdate`.
pub(super) fn check_update(
    route: &ResourceRoute,
    object: &Object,
    current: &Object,
) -> Result<(), Status> {
    let (meta, stored) = (object.meta(), current.meta());
    if meta.resource_version == 0 && needs_resource_version(route.resource.kind) {
        let error =
            FieldError::invalid("metadata.resourceVersion", "0", "must be specified for an update");
        return Err(invalid_status(
            &route.resource.qualified_name(),
            &route.name,
            &[field_error_cause(&error)],
        ));
    }
    // If the resource version is stale, the API server reports a conflict instead of these validation errors.
    if meta.resource_version != 0 && meta.resource_version != stored.resource_version {
        return Ok(());
    }
    let served = |object| convert::to_response_json(&route.resource, object, 0);
    let mut errors = Vec::new();
    if !stored.is_terminating() {
        let detail = "field is immutable";
        errors.extend(
            meta.deletion_timestamp
                .map(|time| FieldError::invalid_json("metadata.deletionTimestamp", &time, detail)),
        );
        errors.extend(meta.deletion_grace_period_seconds.map(|seconds| {
            FieldError::invalid_json("metadata.deletionGracePeriodSeconds", &seconds, detail)
        }));
    }
    if route.subresource == "status" {
        errors.extend(status_updates::validate(
            route.resource.kind,
            &served(object),
            &served(current),
        ));
    }
    reject_field_errors(route.resource.kind, &route.name, &errors)
}
