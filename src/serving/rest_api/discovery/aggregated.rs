//! The aggregated discovery document. It is serialized without a JSON tree, because every kubectl command reads it.
//!
//! Keep the fields of each struct in alphabetical order. serde writes them as they are declared, and the keys of the
//! other responses are sorted.
//!
//! Source: kubernetes/api:apidiscovery/v2/types.go.

use prova_apimachinery::message::{JSON, Response};
use serde::Serialize;

use super::{DiscoveryEntry, chunk_by_group, chunk_by_version, is_unavailable};
use crate::{RestContext, content_negotiation, served_resources};

const GROUP: &str = "apidiscovery.k8s.io";
const API_VERSION: &str = "apidiscovery.k8s.io/v2";
const KIND: &str = "APIGroupDiscoveryList";

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct GroupList<'a> {
    api_version: &'static str,
    items: Vec<Group<'a>>,
    kind: &'static str,
    metadata: Metadata<'a>,
}

#[derive(Serialize)]
struct Metadata<'a> {
    #[serde(skip_serializing_if = "str::is_empty")]
    name: &'a str,
}

#[derive(Serialize)]
struct Group<'a> {
    metadata: Metadata<'a>,
    versions: Vec<Version<'a>>,
}

#[derive(Serialize)]
struct Version<'a> {
    freshness: &'static str,
    resources: Vec<Resource<'a>>,
    version: &'a str,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Resource<'a> {
    #[serde(skip_serializing_if = "<[String]>::is_empty")]
    categories: &'a [String],
    resource: &'a str,
    response_kind: ResponseKind,
    scope: &'static str,
    #[serde(skip_serializing_if = "<[String]>::is_empty")]
    short_names: &'a [String],
    singular_resource: &'a str,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    subresources: Vec<Subresource>,
    verbs: &'a [&'static str],
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Subresource {
    response_kind: ResponseKind,
    subresource: &'static str,
    verbs: &'static [&'static str],
}

#[derive(Serialize)]
struct ResponseKind {
    group: &'static str,
    kind: String,
    version: &'static str,
}

impl ResponseKind {
    /// `group` is `None` for a kind of the resource's own group and version.
    fn new(kind: String, group: Option<&'static str>) -> ResponseKind {
        let version = if group.is_some() { "v1" } else { "" };
        ResponseKind { group: group.unwrap_or_default(), kind, version }
    }
}

fn describe_resource(entry: &DiscoveryEntry) -> Resource<'_> {
    let describe_subresource = |&subresource: &&'static str| {
        let (kind, group) = entry.subresource_kind(subresource);
        let verbs = served_resources::subresource_verbs(subresource);
        Subresource { response_kind: ResponseKind::new(kind, group), subresource, verbs }
    };
    Resource {
        categories: &entry.categories,
        resource: &entry.plural,
        response_kind: ResponseKind::new(entry.kind.clone(), None),
        scope: if entry.namespaced { "Namespaced" } else { "Cluster" },
        short_names: &entry.short_names,
        singular_resource: &entry.singular,
        subresources: entry.subresources.iter().map(describe_subresource).collect(),
        verbs: &entry.verbs,
    }
}

/// `entries` are those of one group.
fn describe_group<'a>(env: RestContext<'_>, entries: &'a [DiscoveryEntry]) -> Group<'a> {
    let name = entries.first().map_or("", |entry| &entry.group);
    let freshness = if is_unavailable(env, name) { "Stale" } else { "Current" };
    let mut versions = Vec::new();
    for entries in chunk_by_version(entries) {
        let version = entries.first().map_or("", |entry| &entry.version);
        let resources = entries.iter().map(describe_resource).collect();
        versions.push(Version { freshness, resources, version });
    }
    Group { metadata: Metadata { name }, versions }
}

/// The aggregated discovery document, or `None` if the `Accept` header prefers the unaggregated one.
pub(super) fn response(
    env: RestContext<'_>,
    entries: &[DiscoveryEntry],
    accept: &str,
) -> Result<Option<Response>, Response> {
    let range = content_negotiation::negotiate_media_range(accept, |range| {
        (range.kind, range.group, range.version) == (KIND, GROUP, "v2")
    })?;
    if range.kind.is_empty() {
        return Ok(None);
    }

    let items = chunk_by_group(entries).map(|entries| describe_group(env, entries)).collect();
    let list =
        GroupList { api_version: API_VERSION, items, kind: KIND, metadata: Metadata { name: "" } };
    let mut body = serde_json::to_vec(&list).expect("strings and lists are valid JSON");
    body.push(b'\n');
    let content_type = format!("{JSON};g={GROUP};v=v2;as={KIND}");
    Ok(Some(Response { status: 200, content_type, body, ..Response::default() }))
}
