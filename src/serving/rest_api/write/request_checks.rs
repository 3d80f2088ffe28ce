//! Checks the options and the body of a client's create, update or patch before it is journaled.
//!
//! Source: kubernetes/apimachinery:pkg/apis/meta/v1/validation/validation.go `ValidateCreateOptions`.

use prova_api::Kind;
use prova_api::validation::FieldError;
use prova_apimachinery::message::{Request, Response};
use serde_json::Value;

use super::{bad_request, duplicate_fields, request_body};
use crate::resource_routing::ResourceRoute;
use crate::status_responses::{field_error_cause, invalid_object_response};

const MAX_MANAGER_BYTES: usize = 128;
const FIELD_VALIDATIONS: [&str; 4] = ["", "Ignore", "Strict", "Warn"];

pub(super) fn check_request(
    route: &ResourceRoute,
    request: &Request,
    body: &Value,
) -> Result<(), Response> {
    check_options(route, &request.method)?;
    let is_patch = request.method == "PATCH";
    if !is_patch && route.subresource != "scale" && matches!(route.resource.kind, Kind::Custom(_)) {
        check_type_fields(route, body)?;
    }
    if route.query.get("fieldValidation") != Some("Strict") {
        return Ok(());
    }
    let duplicates = duplicate_fields::find(&request.body);
    if duplicates.is_empty() {
        return Ok(());
    }
    let reason = format!("strict decoding error: {}", duplicates.join(", "));
    Err(if is_patch {
        invalid_object_response(
            "",
            &[field_error_cause(&FieldError::invalid_text("patch", "", &reason))],
        )
    } else {
        bad_request(&request_body::decode_error_message(route, &reason))
    })
}

fn check_options(route: &ResourceRoute, method: &str) -> Result<(), Response> {
    let option = |name| route.query.get(name).unwrap_or_default();
    let error = if option("fieldManager").len() > MAX_MANAGER_BYTES {
        FieldError::too_long("fieldManager", MAX_MANAGER_BYTES)
    } else if !FIELD_VALIDATIONS.contains(&option("fieldValidation")) {
        FieldError::not_supported("fieldValidation", option("fieldValidation"), &FIELD_VALIDATIONS)
    } else {
        return Ok(());
    };
    let verb = match method {
        "POST" => "Create",
        "PUT" => "Update",
        _ => "Patch",
    };
    Err(invalid_object_response(
        &format!("{verb}Options.meta.k8s.io"),
        &[field_error_cause(&error)],
    ))
}

/// Checks `kind` and `apiVersion` in the body of a custom resource. Unlike for built-in objects, they are not
/// inferred from the URL.
fn check_type_fields(route: &ResourceRoute, body: &Value) -> Result<(), Response> {
    let is_missing = |field: &str| body[field].as_str().is_none_or(str::is_empty);
    let (kind, version) = (&route.resource.kind_name, route.resource.api_version());
    Err(bad_request(&if is_missing("kind") {
        format!(
            "the object provided is unrecognized (must be of type {kind}): Object 'Kind' is missing"
        )
    } else if is_missing("apiVersion") {
        format!(
            "the API version in the data () does not match the expected API version ({version})"
        )
    } else {
        return Ok(());
    }))
}
