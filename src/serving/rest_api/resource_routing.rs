//! Resolves a request to a served resource and rejects unsupported methods.

use prova_api::{Kind, ObjectKey};
use prova_apimachinery::message::{Request, Response};

use crate::request_info::RequestInfo;
use crate::served_resources::{self, ServedResource};
use crate::{RestContext, status_responses};

pub(crate) use crate::request_info::QueryParams;

/// A request for a stored resource.
#[derive(Clone, Debug)]
pub(crate) struct ResourceRoute {
    pub(crate) resource: ServedResource,
    /// The requested namespace. Empty if the request covers all namespaces or the resource is cluster-scoped.
    pub(crate) namespace: String,
    /// The name of the requested object. Empty if the request is for the whole collection.
    pub(crate) name: String,
    pub(crate) subresource: String,
    pub(crate) query: QueryParams,
}

impl ResourceRoute {
    /// The key of the requested object.
    pub(crate) fn key(&self) -> ObjectKey {
        ObjectKey::new(self.namespace.as_str(), self.name.as_str())
    }
}

/// Resolves a request to its route.
///
/// Errors: 404 for an unknown path, 405 for an unsupported method.
pub(crate) fn resolve(env: RestContext<'_>, request: &Request) -> Result<ResourceRoute, Response> {
    resolve_target(env, &RequestInfo::parse(request))
}

/// Like `resolve`, for an already parsed request.
pub(crate) fn resolve_target(
    env: RestContext<'_>,
    target: &RequestInfo,
) -> Result<ResourceRoute, Response> {
    let resource = served_resources::find(env, (&target.group, &target.version, &target.plural));
    let Some(resource) = resource else {
        return Err(status_responses::no_such_path(&target.group));
    };
    let is_named = !target.name.is_empty();
    let subresource = target.subresource.as_str();
    let is_misplaced = match resource.namespaced {
        true => is_named && !target.is_in_namespace,
        false => target.is_in_namespace,
    };
    let is_unknown = !subresource.is_empty() && !resource.subresources.contains(&subresource);
    // Source: kubernetes/apiextensions-apiserver:pkg/apiserver/customresource_handler.go `ServeHTTP`.
    if is_unknown && !is_misplaced && resource.definition.is_some() {
        return Err(status_responses::not_found(&resource.qualified_name(), &target.name));
    }
    if is_misplaced || is_unknown || target.has_suffix && subresource != "proxy" {
        return Err(status_responses::no_such_resource());
    }
    let verbs: &[&str] = match () {
        () if !subresource.is_empty() => served_resources::subresource_verbs(subresource),
        () if is_named => &["get", "watch", "update", "patch", "delete"],
        () if resource.namespaced && !target.is_in_namespace => &["list", "watch"],
        () if resource.kind == Kind::Namespace => &["list", "watch", "create"],
        () => &["list", "watch", "create", "deletecollection"],
    };
    if !verbs.contains(&target.verb.as_str()) {
        return Err(status_responses::method_not_allowed());
    }
    Ok(ResourceRoute {
        resource,
        namespace: if target.is_in_namespace { target.namespace.clone() } else { String::new() },
        name: target.name.clone(),
        subresource: target.subresource.clone(),
        query: target.query.clone(),
    })
}
