//! Resolves the resource of a permission check as kubectl does.
//!
//! Source: kubernetes/kubectl:pkg/cmd/auth/cani.go `resourceFor`.

use serde_json::Value;

use crate::api::rbac::RequestTarget;
use crate::api::{Kind, Object, gateway};
use crate::scenario::did_you_mean::find_similar_words;

/// The kinds whose objects can define additional resource names and verbs for permission checks.
pub(crate) const DEFINING_KINDS: [Kind; 3] =
    [Kind::CustomResourceDefinition, Kind::Role, Kind::ClusterRole];

/// Resources that have no stored kind of their own: the plural, the group and whether they are namespaced.
const VIRTUAL_RESOURCES: [(&str, &str, bool); 14] = [
    ("bindings", "", true),
    ("componentstatuses", "", false),
    ("events", "events.k8s.io", true),
    ("groups", "", false),
    ("localsubjectaccessreviews", "authorization.k8s.io", true),
    ("selfsubjectaccessreviews", "authorization.k8s.io", false),
    ("selfsubjectreviews", "authentication.k8s.io", false),
    ("selfsubjectrulesreviews", "authorization.k8s.io", false),
    ("signers", "certificates.k8s.io", false),
    ("subjectaccessreviews", "authorization.k8s.io", false),
    ("tokenreviews", "authentication.k8s.io", false),
    ("uids", "authentication.k8s.io", false),
    ("userextras", "authentication.k8s.io", false),
    ("users", "", false),
];

/// The subresources besides `status`, `scale` and `finalizers`, including those that the kubelet authorizes.
const SUBRESOURCES: [(&str, &str); 6] = [
    ("certificatesigningrequests", "approval"),
    ("namespaces", "finalize"),
    ("nodes", "checkpoint configz healthz log metrics pods proxy spec stats"),
    ("pods", "attach binding ephemeralcontainers eviction exec log portforward proxy resize"),
    ("serviceaccounts", "token"),
    ("services", "proxy"),
];

/// A resource as API discovery lists it.
#[derive(Clone, Debug)]
pub(crate) struct ResourceType<'a> {
    pub(crate) plural: &'a str,
    pub(crate) group: &'a str,
    /// The kind, unless the resource is virtual or defined by a CRD.
    pub(crate) kind: Option<Kind>,
    singulars: Vec<&'a str>,
    short_names: Vec<&'a str>,
    versions: Vec<&'a str>,
    is_namespaced: bool,
}

/// The target of a permission check, with its resource if the cluster serves one.
pub(crate) struct ResolvedTarget<'a> {
    pub(crate) target: RequestTarget<'a>,
    pub(crate) served: Option<ResourceType<'a>>,
}

/// The strings of a JSON array.
pub(crate) fn strings(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// The rules of the roles among `objects`.
pub(crate) fn role_rules<'a>(objects: &[&'a Object]) -> Vec<&'a Value> {
    objects.iter().filter_map(|role| role.meta().rest.at("/rules")?.as_array()).flatten().collect()
}

/// The built-in subresources of a resource, and those that a role names.
pub(crate) fn subresources_of<'a>(plural: &str, objects: &[&'a Object]) -> Vec<&'a str> {
    let rules = role_rules(objects).into_iter();
    let in_roles =
        rules.flat_map(|rule| strings(&rule["resources"])).filter_map(|name| name.split_once('/'));
    let listed = in_roles
        .chain(SUBRESOURCES)
        .filter(|(resource, _)| *resource == plural || *resource == "*");
    listed
        .flat_map(|(_, names)| names.split(' '))
        .chain(["status", "scale", "finalizers", "*"])
        .collect()
}

/// The built-in resources, followed by those of the CRDs among `objects`.
pub(crate) fn resource_types<'a>(objects: &[&'a Object]) -> Vec<ResourceType<'a>> {
    let stored = Kind::ALL.into_iter().chain(gateway::KINDS).map(|kind| ResourceType {
        plural: kind.plural(),
        group: kind.group(),
        kind: Some(kind),
        singulars: vec![kind.name()],
        short_names: kind.facts().short.to_vec(),
        versions: kind.api_version().rsplit('/').take(1).chain(["v1"]).collect(),
        // Treat Namespace as namespaced, because a RoleBinding can grant access to its own Namespace object.
        is_namespaced: kind.is_namespaced() || kind == Kind::Namespace,
    });
    let unstored = VIRTUAL_RESOURCES.map(|(plural, group, is_namespaced)| ResourceType {
        plural,
        group,
        kind: None,
        singulars: plural.strip_suffix('s').into_iter().collect(),
        short_names: Vec::new(),
        versions: vec!["v1"],
        is_namespaced,
    });
    stored.chain(unstored).chain(objects.iter().copied().filter_map(custom_resource_type)).collect()
}

fn custom_resource_type(crd: &Object) -> Option<ResourceType<'_>> {
    let spec = crd.meta().rest.at("/spec")?;
    let names = &spec["names"];
    Some(ResourceType {
        plural: names["plural"].as_str()?,
        group: spec["group"].as_str()?,
        kind: None,
        singulars: names["kind"].as_str().into_iter().chain(names["singular"].as_str()).collect(),
        short_names: strings(&names["shortNames"]).collect(),
        versions: spec["versions"]
            .as_array()?
            .iter()
            .filter_map(|version| version["name"].as_str())
            .collect(),
        is_namespaced: spec["scope"] == "Namespaced",
    })
}

/// Resolves `NAME`, `NAME.GROUP` or `NAME.VERSION.GROUP`. NAME is a plural, singular, kind or short name,
/// and GROUP may be a prefix.
fn find_type<'a>(text: &str, objects: &[&'a Object]) -> Option<ResourceType<'a>> {
    let (lower, types) = (text.to_lowercase(), resource_types(objects));
    let (name, group) = lower.split_once('.').unwrap_or((&lower, ""));
    let is_in = |names: &[&str]| names.iter().any(|other| other.eq_ignore_ascii_case(name));
    let full = types.iter().filter(|found| found.plural == name || is_in(&found.singulars));
    let named: Vec<_> =
        full.chain(types.iter().filter(|found| is_in(&found.short_names))).collect();
    let (version, versioned_group) = group.split_once('.').unwrap_or_default();
    let exact = named.iter().find(|found| {
        found.group == group || found.group == versioned_group && found.versions.contains(&version)
    });
    exact.or_else(|| named.iter().find(|found| found.group.starts_with(group))).copied().cloned()
}

/// Parses an RBAC target: a resource (`pods/log`, `deployments.apps`, `deploy`) or a non-resource URL
/// (`/healthz`).
pub fn parse_rbac_target(text: &str) -> RequestTarget<'_> {
    ResolvedTarget::parse(text, &[]).target
}

impl<'a> ResolvedTarget<'a> {
    fn parse(text: &'a str, objects: &[&'a Object]) -> Self {
        if text.starts_with('/') {
            return ResolvedTarget { target: RequestTarget::Url(text), served: None };
        }
        let (named, subresource) = text.split_once('/').unwrap_or((text, ""));
        let served = find_type(named, objects);
        let (resource, group) = match &served {
            Some(found) => (found.plural, found.group),
            None => named.split_once('.').unwrap_or((named, "")),
        };
        ResolvedTarget {
            target: RequestTarget::Resource { group, resource, subresource, name: "" },
            served,
        }
    }

    /// Resolves the resource in `text`, using the CRDs and roles in `objects` (see [`DEFINING_KINDS`]). As in
    /// kubectl, the text after a built-in kind and a slash is an object's name, unless it looks like a
    /// subresource.
    pub(crate) fn new(text: &'a str, objects: &[&'a Object]) -> Self {
        let mut resolved = ResolvedTarget::parse(text, objects);
        if let RequestTarget::Resource { resource, subresource, name, .. } = &mut resolved.target
            && !subresource.is_empty()
            && resolved.served.as_ref().is_some_and(|found| found.kind.is_some())
            && find_similar_words(subresource, subresources_of(resource, objects))
                .iter()
                .all(|similar| similar.len().abs_diff(subresource.len()) > 1)
        {
            std::mem::swap(subresource, name);
        }
        resolved
    }

    /// Restricts the target to one object, unless `object` is empty.
    pub(super) fn with_name(mut self, object: &'a str) -> Self {
        if let RequestTarget::Resource { name, .. } = &mut self.target
            && !object.is_empty()
        {
            *name = object;
        }
        self
    }

    /// The namespace whose RoleBindings apply: none for a URL or a cluster-scoped resource.
    pub(super) fn scope<'n>(&self, namespace: &'n str) -> &'n str {
        let is_namespaced = self.served.as_ref().is_none_or(|found| found.is_namespaced);
        if is_namespaced && !matches!(self.target, RequestTarget::Url(_)) { namespace } else { "" }
    }
}
