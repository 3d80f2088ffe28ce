//! The subresources that are only created: `eviction`, `binding` and `token`.
//!
//! Source: kubernetes/kubernetes:pkg/registry/core/{pod,serviceaccount}/storage.

use prova_engine::api::Str;
use prova_engine::kernel::Span;
use prova_engine::wire::api::ApiCall;
use prova_engine::wire::credentials::TokenRequest;
use prova_protocol::message::Response;
use serde_json::Value;

use super::delete::{Options, options};
use super::{Call, Write, bad_request};
use crate::resource_routing::Route;

/// Source: kubernetes/kubernetes:pkg/apis/authentication/validation/validation.go.
const TOKEN_SECONDS_MAX: u64 = 1 << 32;

type Create = fn(&Route, &Value) -> Result<Write, Response>;

/// The handler of the route's subresource, if it is one of these.
pub(super) fn named(route: &Route) -> Option<Create> {
    match route.subresource.as_str() {
        "eviction" => Some(eviction),
        "binding" => Some(binding),
        "token" => Some(token),
        _ => None,
    }
}

fn eviction(route: &Route, body: &Value) -> Result<Write, Response> {
    if body["metadata"]["name"] != route.name.as_str() {
        return Err(bad_request("name in URL does not match name in Eviction object"));
    }
    let Options { options, precondition, dry_run } = options(route, &body["deleteOptions"])?;
    let call = ApiCall::Evict { pod: route.key(), options };
    let calls = vec![Call { call, spelled: None, updated: precondition }];
    Ok(Write { calls, dry_run, warnings: Vec::new() })
}

fn binding(route: &Route, body: &Value) -> Result<Write, Response> {
    if body["metadata"]["name"] != route.name.as_str() {
        return Err(bad_request("name in URL does not match name in Binding object"));
    }
    let Some(node) = body["target"]["name"].as_str().filter(|name| !name.is_empty()) else {
        return Err(Response::failure(500, "InternalError", "target.name: Required value"));
    };
    let uid = serde_json::from_value::<Option<_>>(body["metadata"]["uid"].clone());
    let uid = uid.map_err(|error| bad_request(&format!("metadata.uid: {error}")))?;
    let call = ApiCall::Bind { pod: route.key(), uid: uid.unwrap_or_default(), node: node.into() };
    Ok(Write { calls: vec![Call::plain(call)], ..Write::default() })
}

fn token(route: &Route, body: &Value) -> Result<Write, Response> {
    let spec = &body["spec"];
    let seconds = spec["expirationSeconds"].as_i64().map(|it| u64::try_from(it).unwrap_or(0));
    if seconds.is_some_and(|seconds| seconds > TOKEN_SECONDS_MAX) {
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
    Ok(Write { calls: vec![Call::plain(call)], ..Write::default() })
}
