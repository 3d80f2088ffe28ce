//! Handles get and list requests.
//!
//! Source: kubernetes.io/docs/reference/using-api/api-concepts, "Semantics for get and list".

use prova_api::Object;
use prova_apimachinery::message::{Request, Response};
use prova_apiserver::etcd_keys;
use prova_wire::etcd::{KeyValue, Revision};
use serde_json::{Value, json};

use crate::derived::Collection;
use crate::etcd_reads::{self, EtcdReader};
use crate::list_options::{self, ContinueToken, ListOptions};
use crate::render_response::ResponseFormat;
use crate::resource_routing::ResourceRoute;
use crate::selectors::RequestSelectors;
use crate::{RequestOutcome, RestContext, api_server_reachability, status_responses};

/// Reads one object, or one of its subresources.
pub(crate) fn get(
    env: RestContext<'_>,
    route: &ResourceRoute,
    request: &Request,
) -> Result<RequestOutcome, Response> {
    let format = ResponseFormat::negotiate(request, &route.query, false)?;
    let storage = EtcdReader::new(env);
    match list_options::resource_version(&route.query)? {
        None if !api_server_reachability::has_quorum(env) => return Ok(RequestOutcome::Hangs),
        Some(requested) if requested > storage.revision => {
            return Err(status_responses::version_too_large_response(requested, storage.revision));
        }
        None | Some(_) => {}
    }
    let kind = route.resource.kind;
    let pair =
        Collection::new(env, kind).get(&etcd_keys::key(kind, &route.key()), storage.revision);
    let object = pair.as_deref().and_then(etcd_reads::decode_object);
    let object = object.ok_or_else(|| {
        status_responses::not_found(&route.resource.qualified_name(), &route.name)
    })?;
    let body = match route.subresource.as_str() {
        "scale" => format.render_scale(env, &route.resource, &object)?,
        _ => format.render_object(env, &route.resource, &object),
    };
    Ok(RequestOutcome::Response(Response::json(200, &body)))
}

/// Reads one page of a collection.
pub(crate) fn list(
    env: RestContext<'_>,
    route: &ResourceRoute,
    request: &Request,
) -> Result<RequestOutcome, Response> {
    let format = ResponseFormat::negotiate(request, &route.query, true)?;
    let options = ListOptions::parse(&route.query, false)?;
    let selectors = RequestSelectors::parse(&route.resource, &route.query)?;
    let is_cached = options.resource_version.is_some() && !options.is_exact;
    if !is_cached && !api_server_reachability::has_quorum(env) {
        return Ok(RequestOutcome::Hangs);
    }
    let storage = EtcdReader::new(env);
    let revision = list_revision(storage, &options)?;
    let prefix = etcd_reads::collection_prefix(route);
    let start = options.next_page.as_ref().map_or("", |page| &page.start);
    let range = etcd_reads::range_from(&prefix, start);
    let pairs = Collection::new(env, route.resource.kind).range(&range, revision);
    let mut selected = pairs.filter(|pair| is_selected(pair, &selectors));
    let page =
        selected.by_ref().take(options.limit).filter_map(|pair| etcd_reads::decode_object(&pair));
    let objects: Vec<Object> = page.collect();
    let mut metadata = json!({"resourceVersion": revision.to_string()});
    if let Some(next) = selected.next() {
        let start = next.key.strip_prefix(&prefix).unwrap_or_default().to_owned();
        metadata["continue"] = ContinueToken { revision, start }.encode().into();
        if selectors.is_empty() {
            metadata["remainingItemCount"] = (1 + selected.count()).into();
        }
    }
    Ok(RequestOutcome::Response(format.render_list(env, &route.resource, metadata, &objects)))
}

/// Lists the current objects that match the route's selectors.
///
/// Errors: 400 for an invalid selector.
pub(crate) fn list_matching_objects(
    env: RestContext<'_>,
    route: &ResourceRoute,
) -> Result<Vec<Object>, Response> {
    let selectors = RequestSelectors::parse(&route.resource, &route.query)?;
    let (storage, range) =
        (EtcdReader::new(env), etcd_reads::range_from(&etcd_reads::collection_prefix(route), ""));
    let pairs = storage.range(&range, storage.revision);
    Ok(pairs
        .filter(|pair| is_selected(pair, &selectors))
        .filter_map(etcd_reads::decode_object)
        .collect())
}

/// Whether a request for an object or a collection would apply to `object`.
pub fn selects(env: RestContext<'_>, request: &Request, object: &Object) -> bool {
    crate::resource_routing::resolve(env, request).is_ok_and(|route| {
        let covers = |wanted: &str, actual: &str| wanted.is_empty() || wanted == actual;
        route.resource.kind == object.kind()
            && covers(&route.namespace, &object.meta().namespace)
            && covers(&route.name, &object.meta().name)
            && RequestSelectors::parse(&route.resource, &route.query)
                .is_ok_and(|selectors| selectors.matches(object))
    })
}

pub(crate) fn is_selected(pair: &KeyValue, selectors: &RequestSelectors) -> bool {
    pair.value.as_object().is_some_and(|object| selectors.matches(object))
}

/// The revision that a list is read at.
fn list_revision(storage: EtcdReader<'_>, options: &ListOptions) -> Result<Revision, Response> {
    match (&options.next_page, options.resource_version) {
        (Some(ContinueToken { revision: 0, .. }), _) => Ok(storage.revision),
        // If a continue token refers to a future revision, it was issued before the simulation was rewound.
        (Some(page), _) if (storage.compacted..=storage.revision).contains(&page.revision) => {
            Ok(page.revision)
        }
        (Some(page), _) => Err(expired_token_response(page)),
        (None, Some(requested)) if requested > storage.revision => {
            Err(status_responses::version_too_large_response(requested, storage.revision))
        }
        (None, Some(requested)) if options.is_exact && requested < storage.compacted => {
            let message = "The resourceVersion for the provided list is too old.";
            Err(Response::failure(410, "Expired", message))
        }
        (None, Some(requested)) if options.is_exact => Ok(requested),
        (None, Some(_) | None) => Ok(storage.revision),
    }
}

/// Builds a 410 response with a token that continues at the latest revision.
///
/// Source: kubernetes/apiserver:pkg/storage/etcd3/errors.go `handleCompactedErrorForPaging`.
fn expired_token_response(page: &ContinueToken) -> Response {
    let message = "The provided continue parameter is too old to display a consistent list result. \
        You can start a new list without the continue parameter, or use the continue token in this \
        response to retrieve the remainder of the results.";
    let mut body = status_responses::failure_body(410, "Expired", message, Value::Null);
    body["metadata"]["continue"] = ContinueToken { revision: 0, ..page.clone() }.encode().into();
    Response::json(410, &body)
}
