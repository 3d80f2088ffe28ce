//! Caveats: behavior that Prova does not simulate and that could change a verdict.
//!
//! Where a field or an object that nobody acts on yet decides on a real cluster, the answer is
//! neither yes nor no. Manifests that came alone are asked one question: does it all come up, and
//! stay up? In a scenario every expectation is a question of its own.
//!
//! What becomes simulated is no doubt any more: then its line in `outside`, or its whole file, is removed.

mod admission;
pub(super) mod client_requests;
pub(super) mod container_commands;
pub(super) mod dump_controllers;
mod host_volumes;
mod impossible_mounts;
mod missing_files;
pub(super) mod missing_ingress_controller;
mod missing_rbac_permissions;
pub(super) mod missing_service_account_tokens;
pub(super) mod network_policy_unspecified_caller;
mod nginx_config;
pub(super) mod object_index;
mod pod_node_prerequisites;
pub(super) mod predict_generated_secrets;
mod probes;
mod program_resource_requirements;
mod service_selectors;
mod service_target_ports;
pub(super) mod simulated_operator_outputs;
mod stateful_set_peer_dns;
pub(super) mod unreadable_dump_objects;

use super::expect::Expectation;
use super::expect::event_filter::EventFilter;
use super::expect::predicate::Predicate;
use super::scalar_types::ObjectRef;
use super::schema::Traffic;
use crate::api::persistent_volume_claim::class_of_template;
use crate::api::service::ServiceType;
use crate::api::storage_capacity::{Capacity, tracks_capacity};
use crate::api::{Kind, Object, PersistentVolumeClaim, Resource as _, StorageClass};
use crate::kernel::OrderedSet;
use crate::programs::Catalog;
use crate::scenario::manifest::Manifest;
use crate::scenario::syntax_tree::{Node, Value};
use object_index::Objects;

#[doc(hidden)]
pub use crate::aliases::scenario_caveats::*;

/// How something that is not simulated could turn the answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Turn {
    /// It could keep containers from starting.
    Waits,
    /// It could end though it is to run for ever.
    Ends,
    /// It could fail, or go on, though it is to succeed.
    Fails,
    /// Its ServiceAccount lacks a right, and a refused request could make the program fail.
    Forbidden,
    /// It could keep containers from being ready.
    Unready,
    /// Nobody could listen where requests go.
    Closed,
    /// It could write more than it may, and be evicted.
    Evicts,
    /// It could keep requests from arriving.
    Blocks,
    /// A program of the manifests could make what a pod waits for.
    Brings,
    /// It could refuse the object.
    Vetoes,
    /// It could refuse the object, and a scenario can say what it answers.
    Answers,
    /// It could let clients in from outside.
    Opens,
    /// A driver or a server beside the cluster must be there.
    Asks,
}

/// One thing that could turn the answer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Caveat {
    /// The object: `StatefulSet/default/db`.
    pub object: String,
    /// The field of it, or its kind.
    pub field: String,
    /// How.
    pub turn: Turn,
    /// The object, as expectations name it.
    of: ObjectRef,
    /// The only clients that it concerns; none means all.
    client: Option<String>,
    /// How many objects of a dump could not be read, this one first; 0 for every other caveat.
    left_out: usize,
}

/// The field that leads to a name outside the cluster.
const EXTERNAL_NAME: &str = "spec.externalName";

/// Everything in the manifests that could turn the answer about them.
pub(super) fn find(catalog: &Catalog, manifests: &[&Manifest]) -> Vec<Caveat> {
    let written = || manifests.iter().flat_map(|manifest| &manifest.objects).map(|it| &it.object);
    let made = simulated_operator_outputs::made(&written().collect::<Vec<_>>());
    let objects = || written().chain(&made);
    let all = Objects::of(objects().collect()).knowing(catalog);
    let bound = host_volumes::bound(&all);
    let mut doubts = Vec::new();
    for object in objects() {
        let mut doubt = |field: &str, turn: Turn| doubts.push(Caveat::new(object, field, turn));
        if let Some(spec) = object.pod_spec() {
            for (field, turn) in pod_node_prerequisites::undecided(spec, &all) {
                doubt(field, turn);
            }
            if pod_node_prerequisites::has_unknown_user(catalog, spec) {
                doubt("spec.containers[].securityContext.runAsNonRoot", Turn::Waits);
            }
        }
        doubts.extend(drivers(object, (&all, &bound)));
        if let Some(spec) = object.pod_spec() {
            doubts.extend(host_volumes::volumes(object, spec, (&all, &bound)));
            doubts.extend(container_commands::ends(object, spec, &all));
            doubts.extend(program_resource_requirements::lacks(catalog, object, spec));
            doubts.extend(service_target_ports::closed(object, spec, &all));
            doubts.extend(probes::failing(object, spec, &all));
            doubts.extend(stateful_set_peer_dns::unknown(object, spec, &all));
            doubts.extend(nginx_config::mistakes(object, spec, &all));
        }
        if let Object::Service(service) = object
            && service.spec.kind == ServiceType::ExternalName
            && service.alias_inside().is_none()
        {
            doubts.push(Caveat::new(object, EXTERNAL_NAME, Turn::Blocks));
        }
    }
    doubts.extend(admission::vetoes(&all));
    doubts.extend(missing_rbac_permissions::missing(&all));
    doubts.extend(missing_rbac_permissions::astray(&all));
    doubts.extend(missing_service_account_tokens::without_token(&all));
    doubts.extend(pod_node_prerequisites::held_back(manifests));
    doubts.extend(brought(manifests, &all));
    doubts.extend(simulated_operator_outputs::hindrances(&all));
    doubts.extend(service_selectors::services(manifests, &all));
    doubts.sort();
    doubts.dedup();
    doubts
}

/// ConfigMaps and Secrets that pods need and no manifest has, where a program of the manifests may
/// create such objects: Argo CD, for one, makes the password of its Redis itself.
fn brought(manifests: &[&Manifest], all: &Objects<'_>) -> Vec<Caveat> {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let is_there =
        |kind: Kind, namespace: &str, name: &str| all.named(kind, (namespace, name)).is_some();
    let mut doubts = Vec::new();
    for kind in [Kind::ConfigMap, Kind::Secret] {
        let makers = items().filter(|it| may(&it.node, "create", kind));
        let namespaces: OrderedSet<&str> =
            makers.map(|it| it.object.meta().namespace.as_str()).collect();
        for item in items().filter(|it| !namespaces.is_empty() && it.object.pod_spec().is_some()) {
            let namespace = item.object.meta().namespace.as_str();
            let mut needed = Vec::new();
            needs(&item.node, kind, &mut needed);
            needed.retain(|name| *name != "kube-root-ca.crt" && !is_there(kind, namespace, name));
            // A ClusterRole has no namespace and may be for every one.
            let is_near = namespaces.contains("") || namespaces.contains(namespace);
            if is_near && !needed.is_empty() {
                // A Service waits with its pods.
                let mut concerned = all.services_of(&item.object);
                concerned.push(&item.object);
                for name in needed {
                    let field = format!("{}/{name}", kind.name());
                    let doubt = |it| Caveat::about(it, &item.object, &field, Turn::Brings);
                    doubts.extend(concerned.iter().copied().map(doubt));
                }
            }
        }
    }
    doubts
}

/// Whether a role allows to do something with objects of a kind.
fn may(role: &Node, verb: &str, kind: Kind) -> bool {
    let rules = role.get("rules").map(Node::items).unwrap_or_default();
    let has = |rule: &Node, field: &str, word: &str| {
        let words = rule.get(field).map(Node::items).unwrap_or_default();
        words.iter().any(|it| it.text().is_some_and(|text| text == word || text == "*"))
    };
    rules.iter().any(|rule| has(rule, "resources", kind.facts().plural) && has(rule, "verbs", verb))
}

/// The names of all objects of a kind that a pod cannot start without.
fn needs<'a>(node: &'a Node, kind: Kind, found: &mut Vec<&'a str>) {
    let (keys, name): (&[&str], &str) = if kind == Kind::Secret {
        (&["secret", "secretRef", "secretKeyRef"], "secretName")
    } else {
        (&["configMap", "configMapRef", "configMapKeyRef"], "name")
    };
    for entry in node.entries() {
        let optional = entry.value.get("optional").is_some_and(|it| it.value == Value::Bool(true));
        if keys.contains(&entry.key.as_str()) && !optional {
            let named = entry.value.get(name).or_else(|| entry.value.get("name"));
            found.extend(named.and_then(Node::text));
        }
        needs(&entry.value, kind, found);
    }
    node.items().iter().for_each(|item| needs(item, kind, found));
}

/// Drivers that must make volumes for a pod or a claim, of which nobody here can tell whether they are
/// installed.
///
/// Those of clusters for learning are part of this cluster; classes that are not there at all are
/// missing, and no doubt.
fn drivers(
    object: &Object,
    (objects, bound): (&Objects<'_>, &host_volumes::Bound<'_>),
) -> Vec<Caveat> {
    let mut classes: Vec<&str> = Vec::new();
    let volumes = object.pod_spec().into_iter().flat_map(|spec| spec.volumes.iter());
    let claims = volumes.filter_map(|own| {
        let name = &own.persistent_volume_claim.as_ref()?.claim_name;
        objects.named(Kind::PersistentVolumeClaim, (&object.meta().namespace, name))
    });
    classes.extend(claims.filter_map(PersistentVolumeClaim::of).map(|own| own.class()));
    let volumes = object.pod_spec().into_iter().flat_map(|spec| spec.volumes.iter());
    let made_with_it =
        volumes.filter_map(|own| class_of_template(&own.ephemeral.get()?.volume_claim_template));
    classes.extend(made_with_it);
    if let Object::StatefulSet(set) = object {
        let templates = set.spec.volume_claim_templates.iter();
        classes.extend(templates.filter_map(|own| class_of_template(own)));
    }
    // A claim that no pod uses asks for its volume at once, unless its class waits for a pod, or the
    // manifests have a volume for it.
    let alone = PersistentVolumeClaim::of(object);
    let alone = alone.filter(|own| !bound.contains_key(&own.metadata.key())).map(|own| own.class());
    let asks = |own: &StorageClass| {
        let name = own.metadata.name.as_str();
        own.provisions() && !own.is_on_machines() && (classes.contains(&name) || !own.waits())
    };
    let names = classes.iter().copied().chain(alone);
    let found = names.filter_map(|name| objects.named(Kind::StorageClass, ("", name)));
    let found = found.filter(|own| StorageClass::of(own).is_some_and(|own| asks(own)));
    let mut doubts = Vec::new();
    for class in found {
        doubts.push(Caveat::about(object, class, "provisioner", Turn::Asks));
        if StorageClass::of(class).is_some_and(|own| awaits_capacity(own, objects)) {
            // A Service waits with its pods.
            let concerned = objects.services_of(object).into_iter().chain([object]);
            let doubt = |it| Caveat::about(it, class, "CSIStorageCapacity", Turn::Brings);
            doubts.extend(concerned.map(doubt));
        }
    }
    doubts
}

/// Whether pods of a class wait until its driver has published its room, as a driver that runs does by itself.
fn awaits_capacity(class: &StorageClass, objects: &Objects<'_>) -> bool {
    let mut published = objects.of_kind(Kind::CSIStorageCapacity);
    class.waits()
        && objects.named(Kind::CSIDriver, ("", &class.driver())).is_some_and(tracks_capacity)
        && published.all(|own| Capacity::of(own, &class.metadata.name).is_none())
}

impl Caveat {
    /// Something of `source` that decides on `object`.
    fn about(object: &Object, source: &Object, field: &str, turn: Turn) -> Caveat {
        let told = format!("{}/{}", source.kind().name(), source.key());
        Caveat { object: told, ..Caveat::new(object, field, turn) }
    }

    fn new(object: &Object, field: &str, turn: Turn) -> Caveat {
        let (kind, meta) = (object.kind(), object.meta());
        let (namespace, name) = (meta.namespace.to_string(), meta.name.to_string());
        Caveat {
            object: format!("{}/{}", kind.name(), object.key()),
            field: field.to_owned(),
            turn,
            of: ObjectRef { kind, namespace, name },
            client: None,
            left_out: 0,
        }
    }

    /// The object that it decides on.
    #[doc(hidden)]
    #[must_use]
    pub fn subject(&self) -> &ObjectRef {
        &self.of
    }

    /// Whether it could keep pods from being there and ready, whatever happens later.
    pub(super) fn holds_pods_back(&self) -> bool {
        self.turn != Turn::Blocks
    }

    /// Whether somebody calls the Service, if the doubt is about where that leads.
    pub(super) fn is_called(&self, traffic: &[Traffic]) -> bool {
        let of = (self.of.namespace.as_str(), self.of.name.as_str());
        self.field != EXTERNAL_NAME
            || traffic.iter().any(|own| super::check::split_service(&own.service.value) == of)
    }

    /// Whether a scenario leaves it open: how long a program runs is for the scenario to say, and what
    /// stands beside the cluster is there when a scenario uses it.
    pub(super) fn is_asked(&self) -> bool {
        let of_programs = [
            Turn::Ends,
            Turn::Fails,
            Turn::Unready,
            Turn::Evicts,
            Turn::Closed,
            Turn::Asks,
            Turn::Answers,
        ];
        !of_programs.contains(&self.turn)
    }

    /// Whether it could turn the outcome of an expectation that was `broken` or held.
    ///
    /// One that was broken may speak of anything in the namespace, or of no object at all: what is
    /// missing could have come from here. One that held must speak of the object, of its pods, or of
    /// what it rules.
    pub fn turns(&self, expectation: &Expectation, broken: bool) -> bool {
        if self.is_left_out() {
            return true;
        }
        if let Some(turns) = self.turns_in_dump(expectation, broken) {
            return turns;
        }
        if self.turn == Turn::Brings && !broken {
            return false;
        }
        if self.turn == Turn::Forbidden && self.of.kind == Kind::ServiceAccount {
            return !broken;
        }
        if let Some(client) = &self.client {
            let Expectation::Requests(it) = expectation else { return false };
            return it.traffic.as_ref().is_none_or(|own| own.value == *client);
        }
        let parts = match expectation {
            Expectation::Always(it) => vec![&it.that],
            Expectation::Never(it) => vec![&it.that],
            Expectation::Eventually(it) => vec![&it.that],
            Expectation::Settles(it) => vec![&it.that],
            Expectation::Before(it) => vec![&it.first, &it.then],
            Expectation::Count(it) => {
                let super::expect::count::Events::Event(filter) = &it.of;
                return self.told_by(filter, broken);
            }
            Expectation::Guarantee(_) => return broken,
            Expectation::Requests(_) | Expectation::Upkeep(_) => {
                return broken || self.turn == Turn::Blocks;
            }
        };
        parts.into_iter().any(|part| self.decides(part, broken))
    }

    fn decides(&self, predicate: &Predicate, broken: bool) -> bool {
        match predicate {
            Predicate::Ready(what) | Predicate::Available(what) => {
                self.is_near(&what.of.value, broken)
            }
            Predicate::RolledOut(what) | Predicate::Exists(what) | Predicate::Encrypted(what) => {
                self.is_near(&what.of.value, broken)
            }
            Predicate::Condition(what) => self.is_near(&what.of.value, broken),
            Predicate::Field(what) => self.is_near(&what.of.value, broken),
            Predicate::Data(what) => self.is_near(&what.of.value, broken),
            Predicate::Pods(what) => match &what.of {
                Some(of) => self.is_near(&of.value, broken),
                None => broken && self.turn != Turn::Blocks,
            },
            Predicate::Endpoints(what) => {
                let (namespace, _) = super::check::split_service(&what.service.value);
                broken && namespace == self.of.namespace && self.turn != Turn::Blocks
            }
            Predicate::Event(filter) => self.told_by(filter, broken),
            Predicate::Leader(_)
            | Predicate::Tainted(_)
            | Predicate::Cordoned(_)
            | Predicate::Can(_)
            | Predicate::WhoCan(_)
            | Predicate::Answer(_)
            | Predicate::Holds(_)
            | Predicate::Etcd(_)
            | Predicate::Linearizable(_)
            | Predicate::Audited(_) => false,
            Predicate::All(parts) | Predicate::Any(parts) => {
                parts.iter().any(|part| self.decides(part, broken))
            }
            Predicate::Not(part) => self.decides(part, broken),
        }
    }

    fn told_by(&self, filter: &EventFilter, broken: bool) -> bool {
        let nobody = broken && self.turn != Turn::Blocks;
        filter.about.as_ref().map_or(nobody, |about| self.is_near(&about.value, broken))
    }

    /// Whether an expectation that names `other` speaks of this object or of its pods; or, when that
    /// is enough, of its namespace.
    fn is_near(&self, other: &ObjectRef, namespace_is_enough: bool) -> bool {
        let Caveat { of, .. } = self;
        if other.kind == Kind::Namespace {
            return other.name == of.namespace && self.turn != Turn::Blocks;
        }
        if other.namespace != of.namespace {
            return false;
        }
        let namespace_is_enough = namespace_is_enough && self.turn != Turn::Brings;
        let start = other.name.trim_end_matches('*');
        let pods = format!("{}-", of.name);
        let named = start.starts_with(&pods) || other.is_pattern() && pods.starts_with(start);
        let spoken_of = other.kind == Kind::Pod && named
            || other.matches(of.kind, &of.namespace, &of.name)
            || namespace_is_enough;
        spoken_of && self.turn != Turn::Blocks
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::load::manifests;
    use crate::scenario::source::Texts;

    /// What is found in a file of manifests.
    pub(super) fn doubts(text: String) -> Vec<Caveat> {
        let sources = Texts::new().with("a.yaml", text);
        let read = manifests(&["a.yaml"], &sources).value.expect("manifests");
        find(Catalog::built_in(), &read.iter().collect::<Vec<_>>())
    }

    #[test]
    fn a_claim_without_a_pod_asks_the_driver_of_its_class() {
        let told = |mode: &str, more: &str| {
            let text = format!(
                "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {{name: fast}}\nprovisioner: \
                 nfs.example.com\nvolumeBindingMode: {mode}\n---\napiVersion: v1\nkind: PersistentVolumeClaim\n\
                 metadata: {{name: a}}\nspec: {{accessModes: [ReadWriteOnce], storageClassName: fast, resources: \
                 {{requests: {{storage: 1Gi}}}}}}\n{more}"
            );
            doubts(text).iter().filter(|own| own.turn == Turn::Asks).count()
        };
        let volume = "---\napiVersion: v1\nkind: PersistentVolume\nmetadata: {name: v}\nspec: {accessModes: \
                      [ReadWriteOnce], storageClassName: fast, capacity: {storage: 1Gi}, hostPath: {path: /x}}\n";
        assert_eq!(told("Immediate", ""), 1);
        assert_eq!(told("WaitForFirstConsumer", ""), 0, "nobody asks for it yet");
        assert_eq!(told("Immediate", volume), 0, "it gets this one");
    }
}
