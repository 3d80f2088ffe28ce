//! Resolves references between objects: from an Ingress, a Service, a budget, an autoscaler or a
//! NetworkPolicy to its workloads, and from a PersistentVolumeClaim to its volume.

use serde_json::Value;

use crate::api::network_policy::{PolicyDirection, PolicyRules};
use crate::api::{
    HorizontalPodAutoscaler, Kind, LabelSelector, Labels, Object, Operator, PodDisruptionBudget,
    Resource, Service, base64, json_deserializer,
};
use crate::images::addresses::{Address, SearchList, ServiceName};
use crate::simulation_texts::{Key as _, Lang};

use super::object_fields::{ObjectFields, PathSegments, parse_path};
use crate::grader::grading_texts::GradingMessage;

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

pub(super) fn pod_labels(workload: &ObjectFields) -> Option<&Labels> {
    Some(&workload.source.template()?.metadata.labels)
}

/// Whether a Service would send requests to the pods of a workload, if they shared a namespace.
pub(super) fn selects_pods_of(service: &ObjectFields, workload: &ObjectFields) -> bool {
    let selector = service.source.as_kind::<Service>().map(|service| &service.spec.selector);
    selector
        .zip(pod_labels(workload))
        .is_some_and(|(selector, labels)| !selector.is_empty() && labels.contains_all(selector))
}

/// Whether a budget, an autoscaler or a NetworkPolicy applies to the pods that a workload creates.
pub(super) fn governs(object: &ObjectFields, workload: &ObjectFields) -> bool {
    if object.key.namespace != workload.key.namespace {
        return false;
    }
    if let Some(autoscaler) = object.source.as_kind::<HorizontalPodAutoscaler>() {
        let target = &autoscaler.spec.scale_target_ref;
        return target.kind == workload.kind && target.name == workload.key.name;
    }
    pod_labels(workload).is_some_and(|labels| {
        match object.source.as_kind::<PodDisruptionBudget>() {
            Some(budget) => budget.spec.selector.iter().any(|selector| selector.matches(labels)),
            None => [PolicyDirection::Ingress, PolicyDirection::Egress]
                .into_iter()
                .any(|direction| isolates(object, direction, labels)),
        }
    })
}

/// The objects of one kind that [govern](governs) a workload.
pub(super) fn governing<'o, R: Resource>(
    workload: &'o ObjectFields,
    objects: &'o [ObjectFields],
) -> impl Iterator<Item = &'o R> {
    let objects = objects.iter().filter(|object| governs(object, workload));
    objects.filter_map(|object| Some(&**object.source.as_kind::<R>()?))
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
    let named = |name: &ServiceName| {
        let found = find_named(objects, Kind::Service, &name.service.namespace, &name.service.name);
        // The name of one pod does not lead to all the pods of its Service.
        found.filter(|_| name.pod.is_none())
    };
    let list = SearchList::of_namespace(namespace);
    let find = |host: &str| named(&list.find_service(host, &|name| named(name).is_some())?);
    let service = find(host)?;
    // The target of an alias is fully qualified, even without a final dot.
    let Some(target) = text_at(service, "spec.externalName") else { return Some(service) };
    find(&format!("{}.", target.trim_end_matches('.')))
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
    /// The scheme with any credentials, the host, the port and the path. A missing part is empty.
    pub(super) fn address_parts(&self) -> [&str; 4] {
        let Address { prefix, host, port, suffix, .. } = Address::parse(&self.text);
        [prefix, host, port.unwrap_or_default(), suffix]
    }

    /// The Service that the value names, as in `db`, `db.shop:5432` or `http://db/path`.
    pub(super) fn service<'s>(&self, objects: &'s [ObjectFields]) -> Option<&'s ObjectFields> {
        find_service(self.address_parts()[1], self.source.key.namespace.as_str(), objects)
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

/// Whether a selector requires an exact value for at least one label, and `labels` has all such values. Other
/// kinds of expression are ignored, because a future pod could satisfy them in more than one way.
fn is_pinned(selector: &Value, labels: &Labels) -> bool {
    let mut selector: LabelSelector = json_deserializer::read(selector).unwrap_or_default();
    selector
        .match_expressions
        .retain(|term| term.operator == Operator::In && term.values.len() == 1);
    !selector.is_empty() && selector.matches(labels)
}

fn isolates(policy: &ObjectFields, direction: PolicyDirection, labels: &Labels) -> bool {
    let Object::Stored(stored) = &policy.source else { return false };
    policy.kind == Kind::NetworkPolicy
        && PolicyRules::of(stored).is_some_and(|rules| rules.isolates(direction, labels))
}

/// A peer and a port that a NetworkPolicy allows. `Null` stands for any.
#[derive(Default)]
pub(super) struct Connection {
    pub(super) peer: Value,
    pub(super) port: Value,
}

impl Connection {
    pub(super) fn describe(&self, workload: &ObjectFields, lang: Lang) -> String {
        let text = |value: &Value| if value.is_null() { "*".to_owned() } else { value.to_string() };
        let args =
            [("object", workload.name()), ("peer", text(&self.peer)), ("port", text(&self.port))];
        GradingMessage::AllowedConnection.fill(lang, &args)
    }
}

/// The connections that NetworkPolicies allow for pods with these labels, or `None` if none isolates them.
pub(super) fn allowed_connections(
    namespace: &str,
    labels: &Labels,
    direction: PolicyDirection,
    objects: &[ObjectFields],
) -> Option<Vec<Connection>> {
    let (rules, peers) =
        if direction == PolicyDirection::Ingress { ("ingress", "from") } else { ("egress", "to") };
    let or_any = |list: &Value| {
        list.as_array().filter(|list| !list.is_empty()).cloned().unwrap_or(vec![Value::Null])
    };
    let mut allowed = None;
    let neighbors = objects.iter().filter(|object| object.key.namespace == namespace);
    for policy in neighbors.filter(|policy| isolates(policy, direction, labels)) {
        let allowed = allowed.get_or_insert_with(Vec::new);
        for rule in items(&policy.source.to_json()["spec"][rules]) {
            for mut port in or_any(&rule["ports"]) {
                if port.is_object() && port["protocol"].is_null() {
                    port["protocol"] = "TCP".into();
                }
                let peers = or_any(&rule[peers]).into_iter();
                allowed.extend(peers.map(|peer| Connection { peer, port: port.clone() }));
            }
        }
    }
    allowed
}

/// The connections of pods with these labels that `after` allows and `before` denies.
pub(super) fn new_connections(
    namespace: &str,
    labels: &Labels,
    direction: PolicyDirection,
    before: &[ObjectFields],
    after: &[ObjectFields],
) -> Vec<Connection> {
    let [given, mut now] = [before, after].map(|objects| {
        allowed_connections(namespace, labels, direction, objects)
            .unwrap_or(vec![Connection::default()])
    });
    let covers = |old: &Value, new: &Value| old.is_null() || old == new;
    now.retain(|new| {
        !given.iter().any(|old| covers(&old.peer, &new.peer) && covers(&old.port, &new.port))
    });
    now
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
        let labels = stored.map(|stored| stored.source.meta().labels.clone()).unwrap_or_default();
        is_pinned(&peer["namespaceSelector"], &labels.with("kubernetes.io/metadata.name", name))
    };
    objects
        .iter()
        .filter(|workload| {
            pod_labels(workload).is_some_and(|labels| is_pinned(&peer["podSelector"], labels))
        })
        .filter(|workload| is_in_scope(workload.key.namespace.as_str()))
        .collect()
}
