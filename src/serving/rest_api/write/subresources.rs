//! The create-only subresources: `eviction`, `binding` and `token`.
//!
//! Source: kubernetes/kubernetes:pkg/registry/core/{pod,serviceaccount}/storage.

use std::sync::Arc;

use prova_api::{Labels, Object, Str};
use prova_apimachinery::message::Response;
use prova_kernel::{SimTime, Span};
use prova_wire::api::{ApiCall, Status};
use prova_wire::credentials::TokenRequest;
use prova_wire::external_writes::UpdatedObject;
use serde_json::Value;

use super::delete::{ParsedDeleteOptions, parse_delete_options};
use super::{WriteCall, WriteRequest, bad_request};
use crate::resource_routing::ResourceRoute;

/// Source: kubernetes/kubernetes:pkg/apis/authentication/validation/validation.go.
const MAX_TOKEN_SECONDS: u64 = 1 << 32;

type SubresourceHandler = fn(&ResourceRoute, &Value) -> Result<WriteRequest, Response>;

/// Returns the handler if the route is for the `eviction`, `binding` or `token` subresource.
pub(super) fn subresource_handler(route: &ResourceRoute) -> Option<SubresourceHandler> {
    match route.subresource.as_str() {
        "eviction" => Some(create_eviction),
        "binding" => Some(create_binding),
        "token" => Some(create_token),
        _ => None,
    }
}

fn create_eviction(route: &ResourceRoute, body: &Value) -> Result<WriteRequest, Response> {
    if body["metadata"]["name"] != route.name.as_str() {
        return Err(bad_request("name in URL does not match name in Eviction object"));
    }
    let ParsedDeleteOptions { options, precondition, dry_run, .. } =
        parse_delete_options(route, &body["deleteOptions"])?;
    let call = ApiCall::Evict { pod: route.key(), options };
    let calls = vec![WriteCall { call, verb_override: None, updated: precondition }];
    Ok(WriteRequest { calls, dry_run, warnings: Vec::new() })
}

/// The annotations of a Binding, which are added to the pod.
#[derive(Debug)]
struct BindingAnnotations(Labels);

impl UpdatedObject for BindingAnnotations {
    fn updated(&self, current: &Object, _: SimTime) -> Result<Object, Status> {
        let mut pod = current.clone();
        let kept = current.meta().annotations.iter().filter(|(key, _)| self.0.get(key).is_none());
        pod.meta_mut().annotations =
            kept.chain(self.0.iter()).map(|(key, value)| (key.clone(), value.clone())).collect();
        Ok(pod)
    }
}

fn create_binding(route: &ResourceRoute, body: &Value) -> Result<WriteRequest, Response> {
    if body["metadata"]["name"] != route.name.as_str() {
        return Err(bad_request("name in URL does not match name in Binding object"));
    }
    let Some(node) = body["target"]["name"].as_str().filter(|name| !name.is_empty()) else {
        return Err(Response::failure(500, "InternalError", "target.name: Required value"));
    };
    let uid = serde_json::from_value::<Option<_>>(body["metadata"]["uid"].clone());
    let uid = uid.map_err(|error| bad_request(&format!("metadata.uid: {error}")))?;
    let call = ApiCall::Bind { pod: route.key(), uid: uid.unwrap_or_default(), node: node.into() };
    let annotations =
        serde_json::from_value::<Option<Labels>>(body["metadata"]["annotations"].clone());
    let annotations =
        annotations.map_err(|error| bad_request(&format!("metadata.annotations: {error}")))?;
    let updated =
        annotations.map(|added| Arc::new(BindingAnnotations(added)) as Arc<dyn UpdatedObject>);
    Ok(WriteRequest {
        calls: vec![WriteCall { call, verb_override: None, updated }],
        ..WriteRequest::default()
    })
}

fn create_token(route: &ResourceRoute, body: &Value) -> Result<WriteRequest, Response> {
    let spec = &body["spec"];
    let seconds = spec["expirationSeconds"].as_i64().map(|secs| u64::try_from(secs).unwrap_or(0));
    if seconds.is_some_and(|seconds| seconds > MAX_TOKEN_SECONDS) {
        let message = "spec.expirationSeconds: may not specify a duration larger than 2^32 seconds";
        return Err(Response::failure(422, "Invalid", message));
    }
    let bound = &spec["boundObjectRef"];
    if !bound.is_null() && bound["kind"] != "Pod" {
        let message = "tokens bound to anything but a Pod are not simulated";
        return Err(bad_request(message));
    }
    let audiences = spec["audiences"].as_array().into_iter().flatten();
    let request = TokenRequest {
        audiences: audiences.filter_map(Value::as_str).map(Str::from).collect(),
        lifetime: seconds.map(Span::secs),
        pod: bound["name"].as_str().map(Str::from),
    };
    let call = ApiCall::Token { account: route.key(), request: Box::new(request) };
    Ok(WriteRequest { calls: vec![WriteCall::new(call)], ..WriteRequest::default() })
}
