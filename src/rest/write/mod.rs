//! Write requests: from HTTP to the simulated API server, and its answer back.
//!
//! A write is handled in two stages. [`normalize`] only reads: it refuses what is malformed, and turns
//! the rest into the form that is journaled. [`prepare`] and [`Prepared::submit`] send that form into the simulation, in the live
//! session and in every replay.
//!
//! | file | what lives there |
//! |---|---|
//! | `request_body` | request bodies: media types, YAML, field validation |
//! | `enum_errors` | the refusal of an unsupported enum value |
//! | `create` `update` `delete` | the API calls for each verb |
//! | `subresources` | eviction, binding and token |
//! | `in_flight` | a submitted write, until it is answered |
//! | `response` | the HTTP response to an answered write |

mod create;
mod delete;
mod enum_errors;
mod in_flight;
mod request_body;
mod response;
mod subresources;
mod update;

use std::sync::Arc;

use prova_engine::wire::api::{ApiCall, Spelling};
use prova_engine::wire::external_writes::UpdatedObject;
use prova_protocol::message::{Request, Response};
use serde_json::Value;

use crate::auth::{self, ANONYMOUS, Access};
use crate::resource_routing::Route;
use crate::status_responses::{bad_request, method_not_allowed};
use crate::{Env, convert};

pub use in_flight::{InFlight, Prepared, prepare};
pub use request_body::documents;
pub use response::Answered;

/// One API call of a write request.
#[derive(Clone, Debug)]
struct Call {
    call: ApiCall,
    /// The verb and subresource for authorization and audit, where the call's own differ.
    spelled: Option<Spelling>,
    updated: Option<Arc<dyn UpdatedObject>>,
}

/// What a write request asks of the API server.
#[derive(Clone, Debug, Default)]
struct Write {
    /// One call, or one for each object of a collection.
    calls: Vec<Call>,
    dry_run: bool,
    warnings: Vec<String>,
}

impl Call {
    fn plain(call: ApiCall) -> Call {
        Call { call, spelled: None, updated: None }
    }
}

/// The request as it is journaled: with a JSON body, virtual timestamps and an explicit field manager.
///
/// Errors: the response to a request that need not enter the simulation, because it is malformed or
/// its caller is unknown. A known user's forbidden request does enter it, and is audited there.
pub(crate) fn normalize(
    env: Env<'_>,
    route: Route,
    request: &Request,
) -> Result<Request, Response> {
    let user = auth::authenticate(env, &request.caller)?;
    let allowed = auth::authorize(env, &user, &access(&route, &request.method));
    if user.name == ANONYMOUS {
        allowed.clone()?;
    }
    let normalized = with_json_body(env, &route, request).and_then(|normalized| {
        let route = crate::resource_routing::resolve(env, &normalized)?;
        translate(env, &route, &normalized).map(|_| normalized)
    });
    normalized.map_err(|malformed| allowed.err().unwrap_or(malformed))
}

fn with_json_body(env: Env<'_>, route: &Route, request: &Request) -> Result<Request, Response> {
    let (content_type, mut json) = request_body::decode(request)?;
    let is_the_object = request.method != "DELETE" && subresources::named(route).is_none();
    if let Some(json) = json.as_mut().filter(|json| is_the_object && json.is_object()) {
        convert::shift_times(&route.resource.schema, json, env.time_offset.saturating_neg());
    }
    let mut target = request.target.clone();
    let names_manager = route.query.get("fieldManager").is_some_and(|name| !name.is_empty());
    if is_the_object && !names_manager && content_type != request_body::APPLY_PATCH {
        target.push(if target.contains('?') { '&' } else { '?' });
        target.push_str("fieldManager=");
        target.push_str(&manager_of(&request.user_agent));
    }
    Ok(Request {
        content_type: content_type.to_owned(),
        body: json.map(|json| json.to_string().into_bytes()).unwrap_or_default(),
        caller: request.caller.clone(),
        ..Request::new(&request.method, target)
    })
}

/// The default field manager: the user agent up to its first slash.
///
/// Simplified: characters that a query would have to escape are dropped.
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/create.go `prefixFromUserAgent`.
fn manager_of(user_agent: &str) -> String {
    let product = user_agent.split('/').next().unwrap_or_default().chars();
    let plain = product.filter(|letter| letter.is_ascii_alphanumeric() || "-._".contains(*letter));
    let name: String = plain.take(128).collect();
    if name.is_empty() { "unknown".to_owned() } else { name }
}

/// Source: kubernetes/apiserver:pkg/endpoints/request/requestinfo.go.
fn access<'a>(route: &'a Route, method: &str) -> Access<'a> {
    let verb = match method {
        "POST" => "create",
        "PUT" => "update",
        "PATCH" => "patch",
        _ if route.name.is_empty() => "deletecollection",
        _ => "delete",
    };
    Access {
        verb,
        group: &route.resource.group,
        resource: &route.resource.plural,
        subresource: &route.subresource,
        namespace: &route.namespace,
        name: &route.name,
        path: "",
    }
}

/// The API calls for a request with a JSON body.
fn translate(env: Env<'_>, route: &Route, request: &Request) -> Result<Write, Response> {
    let (content_type, json) = request_body::decode(request)?;
    let lacks_namespace = route.resource.namespaced && route.namespace.is_empty();
    let (is_named, is_main) = (!route.name.is_empty(), route.subresource.is_empty());
    let mut write = match (request.method.as_str(), subresources::named(route)) {
        _ if lacks_namespace => return Err(method_not_allowed()),
        ("POST", Some(subresource)) => subresource(route, &json.unwrap_or_default())?,
        ("POST", None) if !is_named => create::create(env, route, required(json)?)?,
        ("PUT" | "PATCH", None) if is_named => {
            update::update(env, route, request, (content_type, required(json)?))?
        }
        ("DELETE", None) if is_main => delete::delete(env, route, request, json.as_ref())?,
        _ => return Err(method_not_allowed()),
    };
    if let Some(value) = route.query.get("dryRun") {
        write.dry_run |= is_dry_run(value)?;
    }
    write.warnings.splice(..0, route.resource.deprecation(env));
    Ok(write)
}

/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/validation/validation.go `ValidateDryRun`.
fn is_dry_run(value: &str) -> Result<bool, Response> {
    if value == "All" {
        return Ok(true);
    }
    let message = format!("dryRun: Unsupported value: [{value:?}]: supported values: \"All\"");
    Err(Response::failure(422, "Invalid", &message))
}

fn required(json: Option<Value>) -> Result<Value, Response> {
    json.ok_or_else(|| bad_request("the request has no body"))
}
