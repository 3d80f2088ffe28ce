//! Resolves a request to a served resource, and refuses methods that its path does not have.

use prova_engine::api::{Kind, ObjectKey};
use prova_protocol::message::{Request, Response};

use crate::request_info::Target;
use crate::served_resources::{self, Resource};
use crate::{Env, status_responses};

pub(crate) use crate::request_info::Query;

/// A request for a stored resource.
#[derive(Clone, Debug)]
pub(crate) struct Route {
    pub(crate) resource: Resource,
    /// Empty for all namespaces, and for a cluster-scoped resource.
    pub(crate) namespace: String,
    /// Empty for the collection.
    pub(crate) name: String,
    pub(crate) subresource: String,
    pub(crate) query: Query,
}

impl Route {
    /// The key of the object that it names.
    pub(crate) fn key(&self) -> ObjectKey {
        ObjectKey::new(self.namespace.as_str(), self.name.as_str())
    }
}

/// The route of a request.
///
/// Errors: 404 for a path that is not served, 405 for a method that the path does not have.
pub(crate) fn resolve(env: Env<'_>, request: &Request) -> Result<Route, Response> {
    resolve_target(env, &Target::parse(request))
}

/// The same for a request that is parsed already.
pub(crate) fn resolve_target(env: Env<'_>, target: &Target) -> Result<Route, Response> {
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
    Ok(Route {
        resource,
        namespace: if target.is_in_namespace { target.namespace.clone() } else { String::new() },
        name: target.name.clone(),
        subresource: target.subresource.clone(),
        query: target.query.clone(),
    })
}
