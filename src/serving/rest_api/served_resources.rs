//! The stored resources that the API serves: built-in kinds, and those of CustomResourceDefinitions.
//!
//! Source: the discovery documents of kube-apiserver.

use prova_api::{CustomKind, Kind, Object, ObjectKey, Unstructured, gateway};
use prova_apimachinery::schema::Schema;
use serde_json::Value;

use crate::RestContext;
use crate::etcd_reads::EtcdReader;

/// A resource in one served API version.
#[derive(Clone, Debug)]
pub(crate) struct ServedResource {
    /// The kind under which objects are stored. For a custom resource, it refers to the API version being
    /// served.
    pub(crate) kind: Kind,
    pub(crate) group: String,
    pub(crate) version: String,
    pub(crate) kind_name: String,
    pub(crate) plural: String,
    pub(crate) namespaced: bool,
    pub(crate) schema: Schema,
    /// For a custom resource, the matching entry in its CRD's `spec.versions`.
    pub(crate) definition: Option<Value>,
    /// For a custom resource, the schema of the storage version.
    pub(crate) storage_schema: Option<Value>,
    /// Whether a real API server would call a conversion webhook to serve this version.
    needs_conversion_webhook: bool,
    pub(crate) subresources: Vec<&'static str>,
    pub(crate) singular: String,
    pub(crate) list_kind: String,
    pub(crate) short_names: Vec<String>,
    pub(crate) categories: Vec<String>,
}

/// Additional served versions of built-in kinds.
const OTHER_VERSIONS: [(Kind, &str); 2] =
    [(Kind::HorizontalPodAutoscaler, "autoscaling/v1"), (Kind::Event, "events.k8s.io/v1")];

/// Maps each subresource to the resources that support it.
const SUBRESOURCES: [(&str, &str); 14] = [
    ("approval", "certificatesigningrequests"),
    ("attach", "pods"),
    ("binding", "pods"),
    ("ephemeralcontainers", "pods"),
    ("eviction", "pods"),
    ("exec", "pods"),
    ("finalize", "namespaces"),
    ("log", "pods"),
    ("portforward", "pods"),
    ("proxy", "nodes pods services"),
    ("resize", "pods"),
    ("scale", "deployments replicasets replicationcontrollers statefulsets"),
    (
        "status",
        "apiservices certificatesigningrequests cronjobs customresourcedefinitions daemonsets \
         deployments devicetaintrules flowschemas horizontalpodautoscalers ingresses jobs \
         namespaces nodes persistentvolumeclaims persistentvolumes podcertificaterequests \
         poddisruptionbudgets pods prioritylevelconfigurations replicasets replicationcontrollers \
         resourceclaims resourcequotas servicecidrs services statefulsets storageversionmigrations \
         validatingadmissionpolicies volumeattachments",
    ),
    ("token", "serviceaccounts"),
];

/// The resources of each category.
const CATEGORIES: [(&str, &str); 2] = [
    (
        "all",
        "cronjobs daemonsets deployments horizontalpodautoscalers jobs pods replicasets \
         replicationcontrollers services statefulsets",
    ),
    (
        "api-extensions",
        "apiservices customresourcedefinitions mutatingadmissionpolicies \
         mutatingadmissionpolicybindings mutatingwebhookconfigurations validatingadmissionpolicies \
         validatingadmissionpolicybindings validatingwebhookconfigurations",
    ),
];

impl ServedResource {
    pub(crate) fn api_version(&self) -> String {
        api_version(&self.group, &self.version)
    }

    /// The group-qualified name used in messages and CRD names: `pods`, `deployments.apps`.
    pub(crate) fn qualified_name(&self) -> String {
        let dot = if self.group.is_empty() { "" } else { "." };
        format!("{}{dot}{}", self.plural, self.group)
    }

    /// The warnings for every request to this version.
    pub(crate) fn warnings(&self, env: RestContext<'_>) -> Vec<String> {
        let unconverted = self.needs_conversion_webhook.then(|| {
            let name = self.qualified_name();
            format!(
                "the conversion webhook of {name} was not called: Prova changes only apiVersion"
            )
        });
        self.deprecation_warning(env).into_iter().chain(unconverted).collect()
    }

    fn deprecation_warning(&self, env: RestContext<'_>) -> Option<String> {
        if self.kind == Kind::Endpoints && minor_version(env) >= 33 {
            let text =
                "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice";
            return Some(text.to_owned());
        }
        let version = self.definition.as_ref().filter(|version| version["deprecated"] == true)?;
        let default = || format!("{} {} is deprecated", self.api_version(), self.kind_name);
        Some(version["deprecationWarning"].as_str().map_or_else(default, str::to_owned))
    }

    /// Builds the resource for a kind that needs no CRD.
    pub(crate) fn from_kind(kind: Kind, api_version: &str) -> ServedResource {
        let (group, version) = split_api_version(api_version);
        let listed_in = |table: &'static [(&'static str, &'static str)]| {
            // Search for the substring first, which is much faster than splitting. Every kubectl command runs
            // this for all kinds.
            let plural = kind.plural();
            let is_listed = move |resources: &str| {
                resources.contains(plural) && resources.split(' ').any(|name| name == plural)
            };
            table.iter().filter(move |(_, resources)| is_listed(resources)).map(|(name, _)| *name)
        };
        let has_status = matches!(kind, Kind::Custom(_)) && kind != gateway::REFERENCE_GRANT;
        ServedResource {
            kind,
            group: group.to_owned(),
            version: version.to_owned(),
            kind_name: kind.name().to_owned(),
            plural: kind.plural().to_owned(),
            namespaced: kind.is_namespaced(),
            schema: Schema::built_in(api_version, kind.name())
                .unwrap_or_else(|| Schema::custom(None)),
            definition: None,
            storage_schema: None,
            needs_conversion_webhook: false,
            subresources: listed_in(&SUBRESOURCES).chain(has_status.then_some("status")).collect(),
            singular: kind.name().to_ascii_lowercase(),
            list_kind: format!("{}List", kind.name()),
            short_names: kind.facts().short.iter().map(|name| (*name).to_owned()).collect(),
            categories: listed_in(&CATEGORIES).map(str::to_owned).collect(),
        }
    }

    /// Builds the resource for one entry of a CRD's `spec.versions`.
    fn from_crd(crd: &Unstructured, definition: &Value) -> Option<ServedResource> {
        let text = |pointer: &str| crd.at(pointer)?.as_str().filter(|text| !text.is_empty());
        let texts = |pointer: &str| {
            let items = crd.at(pointer).and_then(Value::as_array).into_iter().flatten();
            items.filter_map(Value::as_str).map(str::to_owned).collect()
        };
        let (group, version) = (text("/spec/group")?, definition["name"].as_str()?);
        let (kind, plural) = (text("/spec/names/kind")?, text("/spec/names/plural")?);
        let namespaced = text("/spec/scope") == Some("Namespaced");
        let has_subresource = |name: &&str| definition["subresources"][*name].is_object();
        let api_version = api_version(group, version);
        let storage =
            crd.at("/spec/versions")?.as_array()?.iter().find(|entry| entry["storage"] == true);
        Some(ServedResource {
            kind: Kind::Custom(CustomKind::defined(&api_version, kind, plural, namespaced)),
            group: group.to_owned(),
            version: version.to_owned(),
            kind_name: kind.to_owned(),
            plural: plural.to_owned(),
            namespaced,
            schema: Schema::custom(definition.pointer("/schema/openAPIV3Schema")),
            definition: Some(definition.clone()),
            storage_schema: storage
                .and_then(|entry| entry.pointer("/schema/openAPIV3Schema"))
                .cloned(),
            needs_conversion_webhook: text("/spec/conversion/strategy") == Some("Webhook")
                && definition["storage"] != true,
            subresources: ["scale", "status"].into_iter().filter(has_subresource).collect(),
            singular: text("/spec/names/singular").map_or(kind.to_ascii_lowercase(), str::to_owned),
            list_kind: text("/spec/names/listKind").map_or(format!("{kind}List"), str::to_owned),
            short_names: texts("/spec/names/shortNames"),
            categories: texts("/spec/names/categories"),
        })
    }
}

/// Formats an `apiVersion`, such as `v1` or `apps/v1`.
pub(crate) fn api_version(group: &str, version: &str) -> String {
    if group.is_empty() { version.to_owned() } else { format!("{group}/{version}") }
}

pub(crate) fn split_api_version(api_version: &str) -> (&str, &str) {
    api_version.split_once('/').unwrap_or(("", api_version))
}

/// The minor version of the cluster: 37 for 1.37.
pub(crate) fn minor_version(env: RestContext<'_>) -> u32 {
    let version = env.plan.cluster.kubernetes.to_string();
    version.rsplit('.').next().and_then(|minor| minor.parse().ok()).unwrap_or_default()
}

pub(crate) fn subresource_verbs(subresource: &str) -> &'static [&'static str] {
    match subresource {
        "binding" | "eviction" | "token" => &["create"],
        "attach" | "exec" | "portforward" => &["create", "get"],
        "proxy" => &["create", "delete", "get", "patch", "update"],
        "log" => &["get"],
        "finalize" => &["update"],
        _ => &["get", "patch", "update"],
    }
}

/// The resource with this group, version and plural name.
pub(crate) fn find(
    env: RestContext<'_>,
    (group, version, plural): (&str, &str, &str),
) -> Option<ServedResource> {
    let requested = api_version(group, version);
    let is_requested =
        |(kind, served): &(Kind, &str)| kind.plural() == plural && *served == requested;
    if let Some((kind, served)) = built_in_kinds(env).find(is_requested) {
        return Some(ServedResource::from_kind(kind, served));
    }
    let storage = EtcdReader::new(env);
    let key = ObjectKey::new("", format!("{plural}.{group}"));
    let Some(Object::Stored(crd)) = storage.get(Kind::CustomResourceDefinition, &key) else {
        return gateway_kinds_without_crd(storage)
            .find(is_requested)
            .map(|(kind, served)| ServedResource::from_kind(kind, served));
    };
    let definition = served_versions(&crd).find(|entry| entry["name"] == version)?;
    ServedResource::from_crd(&crd, definition)
        .filter(|resource| resource.group == group && resource.plural == plural)
}

/// The served resources of the wanted API groups: the built-in ones, then the custom ones.
pub(crate) fn list_served_resources(
    env: RestContext<'_>,
    is_wanted: &dyn Fn(&str) -> bool,
) -> Vec<ServedResource> {
    let kinds = built_in_kinds(env).chain(gateway_kinds_without_crd(EtcdReader::new(env)));
    let kinds = kinds.filter(|(_, served)| is_wanted(split_api_version(served).0));
    let mut all: Vec<ServedResource> =
        kinds.map(|(kind, served)| ServedResource::from_kind(kind, served)).collect();
    for object in env.sim.world().stored(Kind::CustomResourceDefinition) {
        if let Object::Stored(crd) = object
            && crd.at("/spec/group").and_then(Value::as_str).is_some_and(is_wanted)
        {
            all.extend(
                served_versions(&crd).filter_map(|version| ServedResource::from_crd(&crd, version)),
            );
        }
    }
    all
}

/// The built-in kinds that the cluster's feature gates allow, each with every served `apiVersion`.
fn built_in_kinds(env: RestContext<'_>) -> impl Iterator<Item = (Kind, &'static str)> {
    let server = env.sim.world().api_server_at(0);
    let stored = Kind::ALL.into_iter().map(|kind| (kind, kind.api_version()));
    let is_served = move |kind: Kind| server.is_none_or(|server| server.serves_kind(kind));
    stored.chain(OTHER_VERSIONS).filter(move |(kind, _)| is_served(*kind))
}

/// The kinds of the Gateway API that a scenario uses without installing their definitions.
fn gateway_kinds_without_crd(
    storage: EtcdReader<'_>,
) -> impl Iterator<Item = (Kind, &'static str)> {
    let is_defined = move |kind: Kind| {
        let key = ObjectKey::new("", format!("{}.{}", kind.plural(), kind.group()));
        storage.get(Kind::CustomResourceDefinition, &key).is_some()
    };
    let is_in_use = gateway::KINDS.into_iter().any(|kind| storage.has_objects_of_kind(kind));
    let kinds = gateway::KINDS.into_iter().filter(move |kind| is_in_use && !is_defined(*kind));
    kinds.map(|kind| (kind, kind.api_version()))
}

/// Iterates over the served versions in a CRD's `spec.versions`. Yields nothing until the CRD is established.
fn served_versions(crd: &Unstructured) -> impl Iterator<Item = &Value> {
    let items = |pointer: &str| crd.at(pointer).and_then(Value::as_array).into_iter().flatten();
    let is_refused =
        |condition: &Value| condition["type"] == "Established" && condition["status"] != "True";
    let is_established = !items("/status/conditions").any(is_refused);
    items("/spec/versions").filter(move |version| is_established && version["served"] == true)
}
