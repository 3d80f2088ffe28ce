//! Creates an object, and records its first field manager.

use prova_api::omitted_values::restore_markers;
use prova_api::{Kind, Object};
use prova_apimachinery::managed_fields::{self, Manager};
use prova_apimachinery::message::Response;
use prova_apimachinery::time;
use prova_kernel::SimTime;
use prova_wire::api::{ApiCall, Status, StatusReason};
use serde_json::{Map, Value};

use super::{WriteCall, WriteRequest, request_body, response};
use crate::auth::service_account_jwt::unix_seconds;
use crate::resource_routing::ResourceRoute;
use crate::{RestContext, convert};

/// Handles `POST`, and `PUT` for kinds that allow create-on-update.
pub(super) fn create(
    env: RestContext<'_>,
    route: &ResourceRoute,
    mut json: Value,
) -> Result<WriteRequest, Response> {
    let refuse = |status: Status| response::failure_response(&status, route);
    request_body::reconcile_body_with_url(route, &mut json).map_err(refuse)?;
    let warnings = request_body::validate_fields(route, &mut json).map_err(|reason| {
        refuse(Status::new(
            StatusReason::BadRequest,
            request_body::decode_error_message(route, &reason),
        ))
    })?;
    // `kubectl create job --from` copies a CronJob's template, and `kubectl debug --copy-to` a pod.
    restore_markers(&mut json, &|| {
        let original =
            if route.resource.kind == Kind::Job { Kind::CronJob } else { route.resource.kind };
        let mut originals = env.sim.world().stored(original);
        originals.retain(|object| object.meta().namespace == route.namespace.as_str());
        originals
    });
    let mut object = super::client_times::to_recorded_object(route, json, None).map_err(refuse)?;
    let mut defaulted = defaulted_object_json(route, &object);
    managed_fields::update_field_ownership(
        &route.resource.schema,
        None,
        &mut defaulted,
        &field_manager(route, env.sim.now()),
    );
    copy_managed_fields(&mut object, &defaulted);
    Ok(WriteRequest { warnings, ..build_create_request(object) })
}

pub(super) fn build_create_request(object: Object) -> WriteRequest {
    WriteRequest {
        calls: vec![WriteCall::new(ApiCall::Create { object })],
        ..WriteRequest::default()
    }
}

/// The object as the field manager sees it: defaulted, with canonical quantities.
pub(super) fn defaulted_object_json(route: &ResourceRoute, object: &Object) -> Value {
    let mut defaulted = object.clone();
    defaulted.complete();
    convert::to_served(&route.resource, &defaulted, 0)
}

/// The field manager of a request at `now`.
pub(super) fn field_manager(route: &ResourceRoute, now: SimTime) -> Manager {
    Manager {
        name: route.query.get("fieldManager").unwrap_or("unknown").to_owned(),
        api_version: route.resource.api_version(),
        subresource: route.subresource.clone(),
        time: time::format(unix_seconds(now, 0), None),
        has_status_subresource: route.resource.subresources.contains(&"status"),
    }
}

/// Sets the object's `managedFields` to those of `json`.
pub(super) fn copy_managed_fields(object: &mut Object, json: &Value) {
    let rest = &mut object.meta_mut().rest;
    let mut metadata: Map<String, Value> =
        rest.get("metadata").and_then(Value::as_object).cloned().unwrap_or_default();
    match json.pointer("/metadata/managedFields") {
        Some(entries) => metadata.insert("managedFields".to_owned(), entries.clone()),
        None => metadata.remove("managedFields"),
    };
    rest.set("metadata", (!metadata.is_empty()).then_some(Value::Object(metadata)));
}
