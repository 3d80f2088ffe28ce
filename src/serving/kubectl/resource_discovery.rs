//! API discovery, and the resolution of resource type names.

use std::sync::Arc;

use prova_api::command_failure::ErrorDetail;
use prova_apimachinery::message::Request;
use serde::Deserialize;

use crate::context::Context;
use crate::error::{Result, fail_without_target};
use crate::go_formatting::{quote, url_encode};

const AGGREGATED_ACCEPT: &str =
    "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json";

/// One version of a resource type.
#[derive(Debug, Default)]
pub(crate) struct ApiResource {
    pub(crate) group: String,
    pub(crate) version: String,
    pub(crate) kind: String,
    pub(crate) plural: String,
    pub(crate) singular: String,
    pub(crate) is_namespaced: bool,
    pub(crate) has_scale: bool,
    pub(crate) short_names: Vec<String>,
    pub(crate) categories: Vec<String>,
    pub(crate) verbs: Vec<String>,
}

/// The path of a collection, or of an object when `name` is not empty.
pub(crate) fn resource_path(
    api_version: &str,
    plural: &str,
    namespace: &str,
    name: &str,
) -> String {
    let root = if api_version.contains('/') { "apis" } else { "api" };
    let mut path = format!("/{root}/{api_version}");
    if !namespace.is_empty() {
        path += &format!("/namespaces/{}", url_encode(namespace));
    }
    path += &format!("/{plural}");
    if !name.is_empty() {
        path += &format!("/{}", url_encode(name));
    }
    path
}

/// Returns `name.group`, or just `name` for the core API group.
pub(crate) fn qualified_name(name: &str, group: &str) -> String {
    if group.is_empty() { name.to_owned() } else { format!("{name}.{group}") }
}

impl ApiResource {
    pub(crate) fn api_version(&self) -> String {
        format!("{}/{}", self.group, self.version).trim_start_matches('/').to_owned()
    }

    pub(crate) fn path(&self, namespace: &str, name: &str) -> String {
        let namespace = if self.is_namespaced { namespace } else { "" };
        resource_path(&self.api_version(), &self.plural, namespace, name)
    }

    /// Returns the kind qualified with its API group, such as `deployment.apps`.
    pub(crate) fn qualified_kind(&self) -> String {
        qualified_name(&self.kind.to_lowercase(), &self.group)
    }

    /// Formats the group, version and resource, such as `apps/v1, Resource=deployments`.
    pub(crate) fn format_gvr(&self) -> String {
        format!("{}/{}, Resource={}", self.group, self.version, self.plural)
    }

    /// Formats the group, version and kind, such as `apps/v1, Kind=Deployment`.
    pub(crate) fn format_gvk(&self) -> String {
        format!("{}/{}, Kind={}", self.group, self.version, self.kind)
    }
}

/// All resource types, in the server's order of preference.
#[derive(Debug, Default)]
pub(crate) struct Discovery {
    pub(crate) resources: Vec<Arc<ApiResource>>,
    pub(crate) api_versions: Vec<String>,
    /// The group versions whose server does not answer. Like client-go, the other lists leave them out.
    pub(crate) stale_versions: Vec<String>,
}

/// The fields of an aggregated discovery document that kubectl reads.
///
/// Source: kubernetes/api:apidiscovery/v2/types.go.
#[derive(Default, Deserialize)]
#[serde(default)]
struct GroupList {
    items: Vec<Group>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Group {
    metadata: Metadata,
    versions: Vec<Version>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    name: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Version {
    version: String,
    freshness: String,
    resources: Vec<Resource>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Resource {
    resource: String,
    singular_resource: String,
    response_kind: ResponseKind,
    scope: String,
    subresources: Vec<Subresource>,
    short_names: Vec<String>,
    categories: Vec<String>,
    verbs: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ResponseKind {
    kind: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Subresource {
    subresource: String,
}

impl Discovery {
    fn add_group(&mut self, Group { metadata, versions }: Group) {
        for Version { version, freshness, mut resources } in versions {
            let api_version = format!("{}/{version}", metadata.name);
            if freshness == "Stale" {
                self.stale_versions.push(api_version);
                continue;
            }

            self.api_versions.push(api_version.trim_start_matches('/').to_owned());
            resources.retain(|entry| !entry.response_kind.kind.is_empty());
            for entry in resources {
                self.resources.push(Arc::new(ApiResource {
                    group: metadata.name.clone(),
                    version: version.clone(),
                    kind: entry.response_kind.kind,
                    plural: entry.resource,
                    singular: entry.singular_resource,
                    is_namespaced: entry.scope == "Namespaced",
                    has_scale: entry.subresources.iter().any(|sub| sub.subresource == "scale"),
                    short_names: entry.short_names,
                    categories: entry.categories,
                    verbs: entry.verbs,
                }));
            }
        }
    }

    /// Returns each resource type once, in its preferred version.
    pub(crate) fn preferred_resources(&self) -> Vec<&Arc<ApiResource>> {
        let mut seen = std::collections::BTreeSet::new();
        self.resources.iter().filter(|r| seen.insert((&r.group, &r.plural))).collect()
    }

    /// Resolves `NAME`, `NAME.GROUP` or `NAME.VERSION.GROUP`. NAME is a plural, singular, kind or short name,
    /// and GROUP may be a prefix.
    pub(crate) fn find_resource(&self, type_name: &str) -> Result<Arc<ApiResource>> {
        let lower = type_name.to_lowercase();
        let (name, rest) = lower.split_once('.').unwrap_or((&lower, ""));
        let is_full = |r: &ApiResource| {
            [&r.plural, &r.singular, &r.kind.to_lowercase()].contains(&&name.to_owned())
        };
        let full = self.resources.iter().filter(|r| is_full(r));
        let short = self.resources.iter().filter(|r| r.short_names.iter().any(|s| s == name));
        let matching: Vec<_> = full.chain(short).collect();
        let exact = |r: &ApiResource| rest.split_once('.') == Some((&r.version, &r.group));
        let found = (matching.iter().find(|r| exact(r)))
            .or_else(|| matching.iter().find(|r| r.group == rest))
            .or_else(|| matching.iter().find(|r| r.group.starts_with(rest)));
        match found {
            Some(resource) => Ok(Arc::clone(resource)),
            None => {
                let name = type_name.split('.').next().unwrap_or_default();
                fail_without_target(format!(
                    "the server doesn't have a resource type {}",
                    quote(name)
                ))
                .map_err(|error| error.with_detail(ErrorDetail::UnknownResourceType))
            }
        }
    }

    pub(crate) fn find_by_kind(&self, api_version: &str, kind: &str) -> Option<Arc<ApiResource>> {
        self.resources.iter().find(|r| r.kind == kind && r.api_version() == api_version).cloned()
    }

    /// Resolves a comma-separated list of resource types and categories, such as `all,ing`.
    pub(crate) fn find_all(&self, type_names: &str) -> Result<Vec<Arc<ApiResource>>> {
        let mut found: Vec<Arc<ApiResource>> = Vec::new();
        for type_name in type_names.split(',') {
            let mut members: Vec<_> = self.preferred_resources().into_iter().cloned().collect();
            members.retain(|resource| resource.categories.iter().any(|c| c == type_name));
            if members.is_empty() {
                members.push(self.find_resource(type_name)?);
            }
            members.retain(|new| !found.iter().any(|old| Arc::ptr_eq(old, new)));
            found.extend(members);
        }
        Ok(found)
    }
}

impl Context<'_> {
    /// Warns when the short name in `TYPE` or `TYPE/NAME` belongs to several resource types.
    pub(crate) fn warn_if_ambiguous(&mut self, operand: &str) -> Result {
        let discovery = self.get_or_fetch_discovery()?;
        for name in operand.split('/').take(1).flat_map(|types| types.split(',')) {
            let matching = discovery
                .preferred_resources()
                .into_iter()
                .filter(|r| r.short_names.iter().any(|short| short == name));
            for other in matching.skip(1) {
                let (name, other) = (quote(name), qualified_name(&other.plural, &other.group));
                self.warn(&format!(
                    "short name {name} could also match lower priority resource {other}"
                ));
            }
        }
        Ok(())
    }

    /// The server's resource types, requested once for each invocation.
    pub(crate) fn get_or_fetch_discovery(&mut self) -> Result<Arc<Discovery>> {
        if let Some(discovery) = &self.replay.discovery {
            return Ok(discovery.clone());
        }
        let lists: [GroupList; 2] = self.run_unlogged(|cx| {
            let request =
                |path| Request { accept: AGGREGATED_ACCEPT.into(), ..Request::new("GET", path) };
            Ok([cx.send_typed(&request("/api"))?, cx.send_typed(&request("/apis"))?])
        })?;
        let mut discovery = Discovery::default();
        for group in lists.into_iter().flat_map(|list| list.items) {
            discovery.add_group(group);
        }
        Ok(self.replay.discovery.insert(Arc::new(discovery)).clone())
    }
}
