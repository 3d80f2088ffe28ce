//! Serves the discovery documents, plain and aggregated, and the OpenAPI documents.
//!
//! Source: kubernetes/apimachinery:pkg/apis/meta/v1/types.go `APIResourceList`;
//! kubernetes/api:apidiscovery/v2/types.go.

use std::cmp::Reverse;

use prova_engine::api::Kind;
use prova_protocol::message::{JSON, Response};
use prova_protocol::openapi;
use serde_json::{Value, json};

use crate::served_resources::{self, Resource};
use crate::{Env, content_negotiation, resource_metrics, reviews, status_responses, version};

const AGGREGATED_GROUP: &str = "apidiscovery.k8s.io";
const AGGREGATED_KIND: &str = "APIGroupDiscoveryList";

const VERBS: [&str; 8] =
    ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

/// The built-in groups in the order of their priority, by which kubectl resolves an ambiguous name.
///
/// Source: kubernetes/kubernetes:pkg/controlplane/apiserver/aggregator.go.
const GROUP_ORDER: &str = "apiregistration apps events authentication authorization autoscaling \
    batch certificates networking policy rbac.authorization storage admissionregistration \
    apiextensions scheduling coordination node discovery resource flowcontrol.apiserver \
    storagemigration";

/// One resource in discovery, stored or not.
#[derive(Default)]
struct Entry {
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

impl Entry {
    fn stored(resource: Resource) -> Entry {
        let has = |verb: &&str| resource.kind != Kind::Namespace || *verb != "deletecollection";
        Entry {
            verbs: VERBS.into_iter().filter(has).collect(),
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

    /// A resource that is only created, and not stored.
    fn created(group: &str, kind: &str, namespaced: bool) -> Entry {
        let singular = kind.to_ascii_lowercase();
        Entry {
            group: group.to_owned(),
            version: "v1".to_owned(),
            plural: format!("{singular}s"),
            singular,
            kind: kind.to_owned(),
            namespaced,
            verbs: vec!["create"],
            ..Entry::default()
        }
    }

    fn metrics(plural: &str, kind: &str) -> Entry {
        Entry {
            group: resource_metrics::GROUP.to_owned(),
            version: resource_metrics::VERSION.to_owned(),
            plural: plural.to_owned(),
            kind: kind.to_owned(),
            namespaced: plural == "pods",
            verbs: vec!["get", "list"],
            ..Entry::default()
        }
    }

    /// The kind of a subresource's body, and its group where that is another one.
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

    /// Its `APIResource`, followed by those of its subresources.
    fn plain(&self) -> Vec<Value> {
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

    /// Its `APIResourceDiscovery`.
    fn aggregated(&self) -> Value {
        let response_kind = |kind: &str, group: Option<&str>| {
            let version = if group.is_some() { "v1" } else { "" };
            json!({"group": group.unwrap_or_default(), "version": version, "kind": kind})
        };
        let mut json = self.with_aliases(json!({
            "resource": self.plural, "singularResource": self.singular, "verbs": self.verbs,
            "responseKind": response_kind(&self.kind, None),
            "scope": if self.namespaced { "Namespaced" } else { "Cluster" },
        }));
        let subresources = self.subresources.iter().map(|subresource| {
            let (kind, group) = self.subresource_kind(subresource);
            json!({
                "subresource": subresource, "responseKind": response_kind(&kind, group),
                "verbs": served_resources::subresource_verbs(subresource),
            })
        });
        if !self.subresources.is_empty() {
            json["subresources"] = subresources.collect();
        }
        json
    }
}

/// Every resource, sorted by group, by version from the preferred one, and by name.
fn entries(env: Env<'_>) -> Vec<Entry> {
    let mut all: Vec<Entry> = served_resources::all(env).into_iter().map(Entry::stored).collect();
    all.push(Entry::created("", "Binding", true));
    let review = |(group, kind)| Entry::created(group, kind, kind == reviews::LOCAL);
    all.extend(reviews::KINDS.map(review));
    if env.sim.world().metrics_server().is_some() {
        all.extend([Entry::metrics("nodes", "NodeMetrics"), Entry::metrics("pods", "PodMetrics")]);
    }
    all.sort_by_cached_key(|entry| {
        let Entry { group, version, plural, .. } = entry;
        (group_rank(group), group.clone(), version_rank(version), version.clone(), plural.clone())
    });
    all
}

fn group_rank(group: &str) -> usize {
    let short = group.strip_suffix(".k8s.io").unwrap_or(group);
    let rank = GROUP_ORDER.split(' ').position(|own| own == short);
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

fn by_group(entries: &[Entry]) -> impl Iterator<Item = &[Entry]> {
    entries.chunk_by(|one, other| one.group == other.group)
}

fn by_version(entries: &[Entry]) -> impl Iterator<Item = &[Entry]> {
    entries.chunk_by(|one, other| one.group == other.group && one.version == other.version)
}

/// `/api` and the path below it.
pub(crate) fn core(env: Env<'_>, path: &[&str], accept: &str) -> Result<Response, Response> {
    let mut entries = entries(env);
    entries.retain(|entry| entry.group.is_empty());
    match path {
        [] => Ok(aggregated(&entries, accept)?.unwrap_or_else(|| {
            let versions = json!({
                "kind": "APIVersions", "versions": ["v1"], "serverAddressByClientCIDRs": [],
            });
            Response::json(200, &versions)
        })),
        ["v1"] => Ok(resource_list("v1", &entries)),
        _ => Err(status_responses::no_such_resource()),
    }
}

/// `/apis` and the paths below it.
pub(crate) fn groups(env: Env<'_>, path: &[&str], accept: &str) -> Result<Response, Response> {
    let mut entries = entries(env);
    let is_asked = |index: usize, own: &str| path.get(index).is_none_or(|asked| *asked == own);
    entries.retain(|own| {
        !own.group.is_empty() && is_asked(0, &own.group) && is_asked(1, &own.version)
    });
    match path {
        [] => Ok(aggregated(&entries, accept)?.unwrap_or_else(|| {
            let groups: Value = by_group(&entries).map(group).collect();
            Response::json(
                200,
                &json!({"kind": "APIGroupList", "apiVersion": "v1", "groups": groups}),
            )
        })),
        [name, ..] if entries.is_empty() => Err(status_responses::no_such_path(name)),
        [_] => {
            let mut json = group(&entries);
            (json["kind"], json["apiVersion"]) = ("APIGroup".into(), "v1".into());
            Ok(Response::json(200, &json))
        }
        [group, version] => {
            Ok(resource_list(&served_resources::api_version(group, version), &entries))
        }
        _ => Err(status_responses::no_such_resource()),
    }
}

/// The `APIGroup` of the entries of one group.
fn group(entries: &[Entry]) -> Value {
    let version = |entry: &Entry| {
        let group_version = served_resources::api_version(&entry.group, &entry.version);
        json!({"groupVersion": group_version, "version": entry.version})
    };
    let versions: Value = by_version(entries).filter_map(<[Entry]>::first).map(version).collect();
    let name = entries.first().map(|entry| &entry.group);
    json!({"name": name, "preferredVersion": versions[0], "versions": versions})
}

fn resource_list(group_version: &str, entries: &[Entry]) -> Response {
    let resources: Value = entries.iter().flat_map(Entry::plain).collect();
    let list = json!({
        "kind": "APIResourceList", "apiVersion": "v1", "groupVersion": group_version,
        "resources": resources,
    });
    Response::json(200, &list)
}

/// The aggregated document, if the client prefers it.
fn aggregated(entries: &[Entry], accept: &str) -> Result<Option<Response>, Response> {
    let range = content_negotiation::choose(accept, |range| {
        (range.kind, range.group, range.version) == (AGGREGATED_KIND, AGGREGATED_GROUP, "v2")
    })?;
    if range.kind.is_empty() {
        return Ok(None);
    }
    let version = |entries: &[Entry]| {
        let resources: Value = entries.iter().map(Entry::aggregated).collect();
        let version = entries.first().map(|entry| &entry.version);
        json!({"version": version, "resources": resources, "freshness": "Current"})
    };
    let item = |entries: &[Entry]| {
        let name = entries.first().map(|entry| &entry.group).filter(|name| !name.is_empty());
        let metadata = name.map_or_else(|| json!({}), |name| json!({"name": name}));
        json!({"metadata": metadata, "versions": by_version(entries).map(version).collect::<Value>()})
    };
    let list = json!({
        "kind": AGGREGATED_KIND, "apiVersion": format!("{AGGREGATED_GROUP}/v2"), "metadata": {},
        "items": by_group(entries).map(item).collect::<Value>(),
    });
    let content_type = format!("{JSON};g={AGGREGATED_GROUP};v=v2;as={AGGREGATED_KIND}");
    Ok(Some(Response { content_type, ..Response::json(200, &list) }))
}

/// `/`: the paths that name no resource.
pub(crate) fn root_paths(env: Env<'_>) -> Response {
    let fixed = "/api /api/v1 /apis /healthz /livez /openapi/v2 /openapi/v3 /readyz /version";
    let mut paths: Vec<String> = fixed.split(' ').map(str::to_owned).collect();
    for Entry { group, version, .. } in entries(env).iter().filter(|own| !own.group.is_empty()) {
        paths.extend([format!("/apis/{group}"), format!("/apis/{group}/{version}")]);
    }
    paths.sort();
    paths.dedup();
    Response::json(200, &json!({"paths": paths}))
}

/// `/openapi/v3` and the documents below it.
pub(crate) fn open_api_v3(env: Env<'_>, path: &[&str]) -> Result<Response, Response> {
    let describe = |resource: Resource| openapi::OpenApiResource {
        custom_schema: matches!(resource.kind, Kind::Custom(_)).then(|| {
            let stated = resource.definition.as_ref();
            let stated = stated.and_then(|own| own.pointer("/schema/openAPIV3Schema")).cloned();
            let open = || json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
            stated.unwrap_or_else(open)
        }),
        subresources: resource.subresources.iter().map(|name| (*name).to_owned()).collect(),
        group: resource.group,
        version: resource.version,
        kind: resource.kind_name,
        plural: resource.plural,
        namespaced: resource.namespaced,
    };
    let resources: Vec<_> = served_resources::all(env).into_iter().map(describe).collect();
    let document = match path {
        [] => Some(openapi::index(&resources)),
        ["api", version] => openapi::document("", version, &resources),
        ["apis", group, version] => openapi::document(group, version, &resources),
        _ => None,
    };
    document
        .map(|document| Response::json(200, &document))
        .ok_or_else(status_responses::no_such_page)
}

/// `/openapi/v2`: a document without definitions.
///
/// kubectl asks for it when version 3 lacks a kind, and reports "no matches for kind" only if it
/// gets one. An empty protobuf message has no bytes.
pub(crate) fn open_api_v2(env: Env<'_>, accept: &str) -> Response {
    if accept.contains("+protobuf") {
        let content_type = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf".to_owned();
        return Response { status: 200, content_type, ..Response::default() };
    }
    let info = json!({"title": "Kubernetes", "version": version::git_version(env)});
    Response::json(200, &json!({"swagger": "2.0", "info": info, "paths": {}, "definitions": {}}))
}
