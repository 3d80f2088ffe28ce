//! Serves the discovery documents, plain and aggregated, and the OpenAPI documents.
//!
//! Source: kubernetes/apimachinery:pkg/apis/meta/v1/types.go `APIResourceList`.

mod aggregated;

use std::cmp::Reverse;

use prova_api::Kind;
use prova_apimachinery::message::Response;
use prova_apimachinery::{openapi, openapi_v2};
use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use crate::served_resources::{self, ServedResource};
use crate::{
    RestContext, api_server_reachability, resource_metrics, reviews, status_responses, version,
};

const VERBS: [&str; 8] =
    ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

/// The built-in groups in priority order, which kubectl uses to resolve ambiguous names.
///
/// Source: kubernetes/kubernetes:pkg/controlplane/apiserver/aggregator.go.
const GROUP_ORDER: &str = "apiregistration apps events authentication authorization autoscaling \
    batch certificates networking policy rbac.authorization storage admissionregistration \
    apiextensions scheduling coordination node discovery resource flowcontrol.apiserver \
    storagemigration";

/// A resource listed in API discovery, whether or not it is stored in etcd.
#[derive(Default)]
struct DiscoveryEntry {
    group: String,
    version: String,
    plural: String,
    singular: String,
    kind: String,
    namespaced: bool,
    verbs: Vec<&'static str>,
    short_names: Vec<String>,
    categories: Vec<String>,
    subresources: Vec<&'static str>,
}

impl DiscoveryEntry {
    fn from_resource(resource: ServedResource) -> DiscoveryEntry {
        let is_supported =
            |verb: &&str| resource.kind != Kind::Namespace || *verb != "deletecollection";
        DiscoveryEntry {
            verbs: VERBS.into_iter().filter(is_supported).collect(),
            group: resource.group,
            version: resource.version,
            plural: resource.plural,
            singular: resource.singular,
            kind: resource.kind_name,
            namespaced: resource.namespaced,
            short_names: resource.short_names,
            categories: resource.categories,
            subresources: resource.subresources,
        }
    }

    /// Builds the discovery entry for a resource that supports only `create` and is never stored.
    fn new_create_only(group: &str, kind: &str, namespaced: bool) -> DiscoveryEntry {
        let singular = kind.to_ascii_lowercase();
        DiscoveryEntry {
            group: group.to_owned(),
            version: "v1".to_owned(),
            plural: format!("{singular}s"),
            singular,
            kind: kind.to_owned(),
            namespaced,
            verbs: vec!["create"],
            ..DiscoveryEntry::default()
        }
    }

    fn for_metrics(plural: &str, kind: &str) -> DiscoveryEntry {
        DiscoveryEntry {
            group: resource_metrics::GROUP.to_owned(),
            version: resource_metrics::VERSION.to_owned(),
            plural: plural.to_owned(),
            kind: kind.to_owned(),
            namespaced: plural == "pods",
            verbs: vec!["get", "list"],
            ..DiscoveryEntry::default()
        }
    }

    /// The kind of a subresource's body, and its group if it differs from the parent's.
    fn subresource_kind(&self, subresource: &str) -> (String, Option<&'static str>) {
        let (kind, group) = match subresource {
            "attach" => ("PodAttachOptions", None),
            "binding" => ("Binding", None),
            "eviction" => ("Eviction", Some("policy")),
            "exec" => ("PodExecOptions", None),
            "portforward" => ("PodPortForwardOptions", None),
            "proxy" => return (format!("{}ProxyOptions", self.kind), None),
            "scale" => ("Scale", Some("autoscaling")),
            "token" => ("TokenRequest", Some("authentication.k8s.io")),
            _ => (self.kind.as_str(), None),
        };
        (kind.to_owned(), group)
    }

    fn with_aliases(&self, mut json: Value) -> Value {
        for (field, names) in [("shortNames", &self.short_names), ("categories", &self.categories)]
        {
            if !names.is_empty() {
                json[field] = json!(names);
            }
        }
        json
    }

    /// The `APIResource` entries of the resource and its subresources.
    fn to_api_resources(&self) -> Vec<Value> {
        let mut all = vec![self.with_aliases(json!({
            "name": self.plural, "singularName": self.singular, "namespaced": self.namespaced,
            "kind": self.kind, "verbs": self.verbs,
        }))];
        for subresource in &self.subresources {
            let (kind, group) = self.subresource_kind(subresource);
            let mut json = json!({
                "name": format!("{}/{subresource}", self.plural), "singularName": "",
                "namespaced": self.namespaced, "kind": kind,
                "verbs": served_resources::subresource_verbs(subresource),
            });
            if let Some(group) = group {
                (json["group"], json["version"]) = (group.into(), "v1".into());
            }
            all.push(json);
        }
        all
    }
}

/// Lists the resources of the wanted API groups, sorted by group, then by version with the preferred version first,
/// and then by name.
fn discovery_entries(
    env: RestContext<'_>,
    is_wanted: &dyn Fn(&str) -> bool,
) -> Vec<DiscoveryEntry> {
    let mut all: Vec<DiscoveryEntry> = served_resources::list_served_resources(env, is_wanted)
        .into_iter()
        .map(DiscoveryEntry::from_resource)
        .collect();
    all.push(DiscoveryEntry::new_create_only("", "Binding", true));
    let review = |(group, kind)| {
        DiscoveryEntry::new_create_only(group, kind, kind == reviews::LOCAL_REVIEW_KIND)
    };
    all.extend(reviews::KINDS.map(review));
    if env.sim.world().metrics_server().is_some() {
        all.extend([
            DiscoveryEntry::for_metrics("nodes", "NodeMetrics"),
            DiscoveryEntry::for_metrics("pods", "PodMetrics"),
        ]);
    }
    all.retain(|entry| is_wanted(&entry.group));
    all.stable_sort_by_key(|entry| {
        let DiscoveryEntry { group, version, plural, .. } = entry;
        (group_rank(group), group.clone(), version_rank(version), version.clone(), plural.clone())
    });
    all
}

fn group_rank(group: &str) -> usize {
    let short = group.strip_suffix(".k8s.io").unwrap_or(group);
    let rank = GROUP_ORDER.split(' ').position(|name| name == short);
    rank.unwrap_or(usize::MAX - usize::from(group != resource_metrics::GROUP))
}

/// Stable versions come before beta, alpha and all others; within each, higher numbers first.
///
/// Source: kubernetes/apimachinery:pkg/version/helpers.go `CompareKubeAwareVersionStrings`.
fn version_rank(version: &str) -> Reverse<Option<(u8, u32, u32)>> {
    let rank = |numbers: &str| {
        let before = |stage: u8, word: &str| {
            let (major, minor) = numbers.split_once(word)?;
            Some((stage, major.parse().ok()?, minor.parse().ok()?))
        };
        let stable = numbers.parse().ok().map(|major| (2, major, 0));
        stable.or_else(|| before(1, "beta")).or_else(|| before(0, "alpha"))
    };
    Reverse(version.strip_prefix('v').and_then(rank))
}

fn chunk_by_group(entries: &[DiscoveryEntry]) -> impl Iterator<Item = &[DiscoveryEntry]> {
    entries.chunk_by(|left, right| left.group == right.group)
}

fn chunk_by_version(entries: &[DiscoveryEntry]) -> impl Iterator<Item = &[DiscoveryEntry]> {
    entries.chunk_by(|left, right| left.group == right.group && left.version == right.version)
}

/// Serves `/api` and its subpaths.
pub(crate) fn serve_core_group(
    env: RestContext<'_>,
    path: &[&str],
    accept: &str,
) -> Result<Response, Response> {
    let entries = discovery_entries(env, &str::is_empty);
    match path {
        [] => Ok(aggregated::response(env, &entries, accept)?.unwrap_or_else(|| {
            let versions = json!({
                "kind": "APIVersions", "versions": ["v1"], "serverAddressByClientCIDRs": [],
            });
            Response::json(200, &versions)
        })),
        ["v1"] => Ok(resource_list_response("v1", &entries)),
        _ => Err(status_responses::no_such_resource()),
    }
}

/// Serves `/apis` and its subpaths.
pub(crate) fn serve_named_groups(
    env: RestContext<'_>,
    path: &[&str],
    accept: &str,
) -> Result<Response, Response> {
    let is_requested =
        |index: usize, name: &str| path.get(index).is_none_or(|segment| *segment == name);
    let mut entries = discovery_entries(env, &|group| !group.is_empty() && is_requested(0, group));
    entries.retain(|entry| is_requested(1, &entry.version));
    match path {
        [] => Ok(aggregated::response(env, &entries, accept)?.unwrap_or_else(|| {
            let groups: Value = chunk_by_group(&entries).map(api_group).collect();
            Response::json(
                200,
                &json!({"kind": "APIGroupList", "apiVersion": "v1", "groups": groups}),
            )
        })),
        [name, ..] if entries.is_empty() => Err(status_responses::no_such_path(name)),
        [_] => {
            let mut json = api_group(&entries);
            (json["kind"], json["apiVersion"]) = ("APIGroup".into(), "v1".into());
            Ok(Response::json(200, &json))
        }
        [group, _] if is_unavailable(env, group) => Err(resource_metrics::unavailable()),
        [group, version] => {
            Ok(resource_list_response(&served_resources::api_version(group, version), &entries))
        }
        _ => Err(status_responses::no_such_resource()),
    }
}

/// Builds an `APIGroup` object from the discovery entries of one group.
fn api_group(entries: &[DiscoveryEntry]) -> Value {
    let version = |entry: &DiscoveryEntry| {
        let group_version = served_resources::api_version(&entry.group, &entry.version);
        json!({"groupVersion": group_version, "version": entry.version})
    };
    let versions: Value =
        chunk_by_version(entries).filter_map(<[DiscoveryEntry]>::first).map(version).collect();
    let name = entries.first().map(|entry| &entry.group);
    json!({"name": name, "preferredVersion": versions[0], "versions": versions})
}

fn resource_list_response(group_version: &str, entries: &[DiscoveryEntry]) -> Response {
    let resources: Value = entries.iter().flat_map(DiscoveryEntry::to_api_resources).collect();
    let list = json!({
        "kind": "APIResourceList", "apiVersion": "v1", "groupVersion": group_version,
        "resources": resources,
    });
    Response::json(200, &list)
}

/// Whether the server behind an aggregated group does not answer. Discovery then marks its version as stale.
///
/// Simplified: the mark follows the server at once, and upstream only at its next download of the document.
/// Source: kubernetes/kube-aggregator:pkg/apiserver/handler_discovery.go `syncAPIService`.
fn is_unavailable(env: RestContext<'_>, group: &str) -> bool {
    group == resource_metrics::GROUP && !api_server_reachability::can_reach_metrics_server(env)
}

/// Serves `/`, which lists the non-resource paths.
pub(crate) fn serve_root_paths(env: RestContext<'_>) -> Response {
    let fixed = "/api /api/v1 /apis /healthz /livez /openapi/v2 /openapi/v3 /readyz /version";
    let mut paths: Vec<String> = fixed.split(' ').map(str::to_owned).collect();
    for DiscoveryEntry { group, version, .. } in discovery_entries(env, &|group| !group.is_empty())
    {
        paths.extend([format!("/apis/{group}"), format!("/apis/{group}/{version}")]);
    }
    paths.stable_sort();
    paths.dedup();
    Response::json(200, &json!({"paths": paths}))
}

fn open_api_resources(env: RestContext<'_>) -> Vec<openapi::OpenApiResource> {
    let describe = |resource: ServedResource| openapi::OpenApiResource {
        custom_schema: matches!(resource.kind, Kind::Custom(_)).then(|| {
            let schema = resource.definition.as_ref();
            let schema = schema.and_then(|crd| crd.pointer("/schema/openAPIV3Schema")).cloned();
            let open = || json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
            schema.unwrap_or_else(open)
        }),
        subresources: resource.subresources.iter().map(|name| (*name).to_owned()).collect(),
        group: resource.group,
        version: resource.version,
        kind: resource.kind_name,
        plural: resource.plural,
        namespaced: resource.namespaced,
    };
    served_resources::list_served_resources(env, &|_| true).into_iter().map(describe).collect()
}

/// Serves `/openapi/v3` and its documents.
pub(crate) fn serve_open_api_v3(env: RestContext<'_>, path: &[&str]) -> Result<Response, Response> {
    let resources = open_api_resources(env);
    let document = match path {
        [] => Some(openapi::build_v3_index(&resources)),
        ["api", version] => openapi::build_group_document("", version, &resources),
        ["apis", group, version] => openapi::build_group_document(group, version, &resources),
        _ => None,
    };
    document
        .map(|document| Response::json(200, &document))
        .ok_or_else(status_responses::no_such_page)
}

/// Serves `/openapi/v2`.
///
/// Simplified: it has no paths, and its definitions are served only as JSON.
///
/// kubectl requests this document when a kind is missing from OpenAPI v3, and reports "no matches for kind"
/// only if the request succeeds. An empty protobuf message is encoded as zero bytes.
pub(crate) fn serve_open_api_v2(env: RestContext<'_>, accept: &str) -> Response {
    if accept.contains("+protobuf") {
        let content_type = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf".to_owned();
        return Response { status: 200, content_type, ..Response::default() };
    }
    let info = json!({"title": "Kubernetes", "version": version::git_version(env)});
    let mut document = json!({"swagger": "2.0", "info": info, "paths": {}});
    document["definitions"] = openapi_v2::build_definitions(&open_api_resources(env)).into();
    Response::json(200, &document)
}
