//! Resolves references between objects: from an Ingress, a Service address or a NetworkPolicy to the
//! workloads that it refers to, and from a PersistentVolumeClaim to its volume.

use serde_json::Value;

use crate::api::{Kind, base64};

use super::object_fields::{ObjectFields, PathSegments, parse_path};

/// An environment variable of a workload's container.
pub(crate) struct Variable<'o> {
    pub(crate) name: String,
    pub(crate) text: String,
    /// The object that defines the value: the workload itself, a ConfigMap or a Secret.
    pub(crate) source: &'o ObjectFields,
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub(super) fn text_at<'o>(object: &'o ObjectFields, path: &str) -> Option<&'o str> {
    object.values.get(&parse_path(path))?.as_str()
}

pub(super) fn find_named<'o>(
    objects: &'o [ObjectFields],
    kind: Kind,
    namespace: &str,
    name: &str,
) -> Option<&'o ObjectFields> {
    objects.iter().find(|object| {
        object.kind == kind
            && object.key.namespace.as_str() == namespace
            && object.key.name.as_str() == name
    })
}

fn pod_labels(workload: &ObjectFields) -> Value {
    workload.source.to_json()["spec"]["template"]["metadata"]["labels"].clone()
}

/// Whether a Service would send requests to the pods of a workload, if they shared a namespace.
pub(super) fn selects_pods_of(service: &ObjectFields, workload: &ObjectFields) -> bool {
    if service.kind != Kind::Service {
        return false;
    }
    let (service, labels) = (service.source.to_json(), pod_labels(workload));
    let selector = service["spec"]["selector"].as_object().filter(|selector| !selector.is_empty());
    selector.is_some_and(|selector| selector.iter().all(|(key, value)| labels[key] == *value))
}

pub(super) fn serves(service: &ObjectFields, workload: &ObjectFields) -> bool {
    service.key.namespace == workload.key.namespace && selects_pods_of(service, workload)
}

/// Resolves a host name to a Service, relative to `namespace`. An ExternalName Service resolves to its
/// target.
fn find_service<'o>(
    host: &str,
    namespace: &str,
    objects: &'o [ObjectFields],
) -> Option<&'o ObjectFields> {
    let find = |host: &str| -> Option<&'o ObjectFields> {
        let host = host.trim_end_matches('.').trim_end_matches(".cluster.local");
        let host = host.trim_end_matches(".svc");
        let (name, namespace) = host.split_once('.').unwrap_or((host, namespace));
        find_named(objects, Kind::Service, namespace, name)
    };
    let service = find(host)?;
    text_at(service, "spec.externalName").map_or(Some(service), find)
}

pub(super) fn ingress_backends(object: &ObjectFields) -> impl Iterator<Item = &Value> {
    let is_backend = |path: &PathSegments| {
        object.kind == Kind::Ingress && path.ends_with(&["service", "name"].map(str::to_owned))
    };
    object.values.iter().filter(move |(path, _)| is_backend(path)).map(|(_, name)| name)
}

/// Whether an Ingress routes requests to a workload through any Service.
pub(super) fn leads_to(
    ingress: &ObjectFields,
    workload: &ObjectFields,
    objects: &[ObjectFields],
) -> bool {
    ingress_backends(ingress)
        .filter_map(|name| find_service(name.as_str()?, ingress.key.namespace.as_str(), objects))
        .any(|service| serves(service, workload))
}

impl Variable<'_> {
    /// The Service that the value names, as in `db`, `db.shop:5432` or `http://db/path`.
    pub(super) fn service<'s>(&self, objects: &'s [ObjectFields]) -> Option<&'s ObjectFields> {
        let address = self.text.split_once("://").map_or(self.text.as_str(), |(_, rest)| rest);
        find_service(address.split([':', '/']).next()?, self.source.key.namespace.as_str(), objects)
    }
}

/// The keys of a ConfigMap or Secret, as variables.
fn data_of(source: &ObjectFields) -> Vec<Variable<'_>> {
    let entries = source.values.iter().filter(|(path, _)| path[0] == "data");
    entries
        .filter_map(|(path, value)| {
            let mut text = value.as_str()?.to_owned();
            if source.kind == Kind::Secret {
                text = String::from_utf8(base64::decode_wrapped(&text)?).ok()?;
            }
            Some(Variable { name: path.get(1)?.clone(), text, source })
        })
        .collect()
}

/// The environment variables that the containers in a newly created pod of the workload would get.
pub(super) fn variables<'o>(
    workload: &'o ObjectFields,
    objects: &'o [ObjectFields],
) -> Vec<Variable<'o>> {
    let data = |kind: Kind, reference: &Value| -> Vec<Variable<'o>> {
        let name = reference["name"].as_str().unwrap_or_default();
        let source = find_named(objects, kind, workload.key.namespace.as_str(), name);
        source.map(data_of).unwrap_or_default()
    };
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let (json, mut all) = (workload.source.to_json(), Vec::new());
    for container in items(&json["spec"]["template"]["spec"]["containers"]) {
        let mut given: Vec<Variable<'o>> = Vec::new();
        for entry in items(&container["envFrom"]) {
            for (kind, field) in [(Kind::ConfigMap, "configMapRef"), (Kind::Secret, "secretRef")] {
                given.extend(data(kind, &entry[field]).into_iter().map(|variable| Variable {
                    name: text(&entry["prefix"]) + variable.name.as_str(),
                    ..variable
                }));
            }
        }
        for entry in items(&container["env"]) {
            let references = [(Kind::ConfigMap, "configMapKeyRef"), (Kind::Secret, "secretKeyRef")];
            let referred = references.into_iter().find_map(|(kind, field)| {
                let reference = &entry["valueFrom"][field];
                data(kind, reference).into_iter().find(|key| reference["key"] == key.name.as_str())
            });
            let (value, source) =
                referred.map_or((text(&entry["value"]), workload), |key| (key.text, key.source));
            given.push(Variable { name: text(&entry["name"]), text: value, source });
        }
        // If several variables have the same name, the last definition wins.
        while let Some(variable) = given.pop() {
            given.retain(|other| other.name != variable.name);
            all.push(variable);
        }
    }
    all
}

/// The name of the volume that is bound to a claim.
pub(super) fn volume_of<'o>(
    objects: &'o [ObjectFields],
    namespace: &str,
    claim: &str,
) -> Option<&'o str> {
    let claim = find_named(objects, Kind::PersistentVolumeClaim, namespace, claim)?;
    text_at(claim, "spec.volumeName").filter(|volume| !volume.is_empty())
}

fn is_selected(selector: &Value, labels: &Value) -> bool {
    let holds = |expression: &Value| {
        let label = &labels[expression["key"].as_str().unwrap_or_default()];
        let is_listed = items(&expression["values"]).any(|value| value == label);
        match expression["operator"].as_str().unwrap_or_default() {
            "In" => is_listed,
            "NotIn" => !is_listed,
            operator => label.is_null() == (operator == "DoesNotExist"),
        }
    };
    let mut required = selector["matchLabels"].as_object().into_iter().flatten();
    required.all(|(key, value)| labels[key] == *value)
        && items(&selector["matchExpressions"]).all(holds)
}

/// Whether a selector requires an exact value for at least one label, and `labels` has all such values. Other
/// kinds of expression are ignored, because a future pod could satisfy them in more than one way.
fn is_pinned(selector: &Value, labels: &Value) -> bool {
    let listed = items(&selector["matchExpressions"]).filter(|expression| {
        expression["operator"] == "In" && items(&expression["values"]).count() == 1
    });
    let mut fits: Vec<bool> = listed
        .map(|expression| {
            labels[expression["key"].as_str().unwrap_or_default()] == expression["values"][0]
        })
        .collect();
    let required = selector["matchLabels"].as_object().into_iter().flatten();
    fits.extend(required.map(|(key, value)| labels[key] == *value));
    !fits.is_empty() && !fits.contains(&false)
}

/// The peers from which NetworkPolicies allow ingress to a workload. A `Null` entry represents a rule that
/// allows all sources.
pub(super) fn admitted_peers(workload: &ObjectFields, objects: &[ObjectFields]) -> Vec<Value> {
    let (labels, mut peers) = (pod_labels(workload), Vec::new());
    let policies = objects.iter().filter(|policy| {
        policy.kind == Kind::NetworkPolicy && policy.key.namespace == workload.key.namespace
    });
    let policies = policies.map(|policy| policy.source.to_json());
    for policy in policies.filter(|policy| is_selected(&policy["spec"]["podSelector"], &labels)) {
        for rule in items(&policy["spec"]["ingress"]) {
            peers.extend(items(&rule["from"]).cloned());
            if items(&rule["from"]).next().is_none() {
                peers.push(Value::Null);
            }
        }
    }
    peers
}

/// The workloads that a peer of a NetworkPolicy in `namespace` selects by exact label values.
pub(super) fn named_by_peer<'o>(
    peer: &Value,
    namespace: &str,
    objects: &'o [ObjectFields],
) -> Vec<&'o ObjectFields> {
    let is_in_scope = |name: &str| {
        if peer["namespaceSelector"].is_null() {
            return name == namespace;
        }
        let stored = find_named(objects, Kind::Namespace, "", name);
        let mut labels = stored
            .and_then(|stored| stored.source.to_json()["metadata"]["labels"].as_object().cloned())
            .unwrap_or_default();
        labels.insert("kubernetes.io/metadata.name".to_owned(), Value::from(name));
        is_pinned(&peer["namespaceSelector"], &Value::Object(labels))
    };
    let workloads = objects.iter().filter(|object| object.source.template().is_some());
    workloads
        .filter(|workload| is_pinned(&peer["podSelector"], &pod_labels(workload)))
        .filter(|workload| is_in_scope(workload.key.namespace.as_str()))
        .collect()
}
