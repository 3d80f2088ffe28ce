//! The committed state: every object at etcd's last committed revision.
//!
//! Each etcd member notes the revisions that it applies; the first member to apply one makes it
//! visible here, so the model never runs ahead of the cluster and never sees a revision twice.

mod snapshot_restore;

use std::sync::Arc;

use crate::api::EndpointSlice;
use crate::api::KeyRef;
use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::PodPhase;
use crate::api::Resource;
use crate::api::Str;
use crate::api::Uid;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::kernel::SimTime;
use crate::kernel::SortedMap;
use crate::kernel::{OrderedMap, SharedMap};
use crate::wire::etcd::{Revision, Value};
use crate::wire::observer_notes::AppliedRevision;

use super::endpoint_slice_index::Slices;
use super::pod_counts_by_node::Tally;
use super::pods_by_owner::Owned;
use super::unsettled_workloads::Backlog;

/// One object that changed.
#[derive(Clone, Debug)]
pub struct Change {
    /// The revision.
    pub revision: Revision,
    /// Which kind.
    pub kind: Kind,
    /// Which object.
    pub key: ObjectKey,
    /// As it was before; none when it was created.
    pub old: Option<Object>,
    /// As it is now; none when it was deleted.
    pub new: Option<Object>,
}

impl Change {
    /// The object: as it is now, or as it last was.
    #[must_use]
    pub fn either(&self) -> Option<&Object> {
        self.new.as_ref().or(self.old.as_ref())
    }
}

/// All objects at one revision.
#[derive(Clone, Debug, Default)]
pub struct Model {
    /// Events and Leases are passed on, but not kept.
    brief: bool,
    revision: Revision,
    /// Revisions that were never written: a restored etcd begins later.
    skipped: Revision,
    objects: SharedMap<(Kind, ObjectKey), Kept>,
    /// The keys in their order; only touched when an object comes or goes.
    order: SortedMap<(Kind, ObjectKey), ()>,
    /// How many pods there are in each phase, since 150,000 are not counted at every look.
    phases: OrderedMap<PodPhase, u64>,
    /// How many objects there are of each kind.
    counts: OrderedMap<Kind, usize>,
    /// The pods by node and state.
    tally: Tally,
    /// What is not as it should be yet.
    backlog: Backlog,
    /// The pods by controller.
    owned: Owned,
    /// The EndpointSlices by Service.
    slices: Slices,
    /// With what the encrypted objects are encrypted.
    seals: SharedMap<(Kind, ObjectKey), Str>,
    /// Where an etcd key leads, since a deletion names only the key.
    keys: SharedMap<Str, (Kind, ObjectKey)>,
}

/// One object, and when and at which revision it was last changed.
#[derive(Clone, Debug)]
struct Kept {
    object: Object,
    changed: (SimTime, Revision),
}

impl Model {
    /// An empty model; a brief one keeps neither Events nor Leases.
    #[must_use]
    pub fn new(brief: bool) -> Self {
        Model { brief, ..Model::default() }
    }

    /// The last revision seen.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// How many revisions were written.
    #[must_use]
    pub fn writes(&self) -> Revision {
        self.revision - self.skipped
    }

    /// Takes a revision in; what changed by it, unless it was known already.
    pub fn apply(&mut self, at: SimTime, applied: &AppliedRevision) -> Vec<Change> {
        if applied.revision <= self.revision {
            return Vec::new();
        }
        self.revision = applied.revision;
        let revision = applied.revision;
        let mut changes = Vec::with_capacity(applied.changes.len());
        for (key, value) in &applied.changes {
            changes.extend(match value {
                // Counted and not kept.
                Some(Value::Object(object)) if self.brief && passes(object.kind()) => {
                    let (kind, key, new) = (object.kind(), object.key(), Some(object.clone()));
                    Some(Change { revision, kind, key, old: None, new })
                }
                Some(value) => {
                    self.note_seal(value);
                    let object = value.object_at(revision);
                    object.map(|object| self.put(at, revision, key, &object))
                }
                None => self.delete(revision, key),
            });
        }
        changes
    }

    fn put(&mut self, at: SimTime, revision: Revision, key: &Str, object: &Object) -> Change {
        let (kind, name) = (object.kind(), object.key());
        let kept = Kept { object: object.clone(), changed: (at, revision) };
        let old = match self.objects.get_mut(&KeyRef::from(&name).of(kind)) {
            Some(known) => Some(std::mem::replace(known, kept)),
            None => self.objects.insert((kind, name.clone()), kept),
        };
        let old = old.map(|kept| kept.object);
        self.count_pod(old.as_ref(), Some(object));
        if old.is_none() {
            *self.counts.entry(kind).or_default() += 1;
            self.keys.insert(key.clone(), (kind, name.clone()));
            self.order.add((kind, name.clone()), ());
        }
        Change { revision, kind, key: name, old, new: Some(object.clone()) }
    }

    fn delete(&mut self, revision: Revision, key: &Str) -> Option<Change> {
        let place = self.keys.remove(key)?;
        Some(self.remove(revision, place))
    }

    fn remove(&mut self, revision: Revision, place: (Kind, ObjectKey)) -> Change {
        let old = self.objects.remove(&place).map(|kept| kept.object);
        self.order.remove(&place);
        self.seals.remove(&place);
        self.count_pod(old.as_ref(), None);
        let (kind, key) = place;
        if let Some(count) = self.counts.get_mut(&kind).filter(|_| old.is_some()) {
            *count = count.saturating_sub(1);
        }
        Change { revision, kind, key, old, new: None }
    }

    fn count_pod(&mut self, old: Option<&Object>, new: Option<&Object>) {
        self.owned.change(old, new);
        self.slices.change(old, new);
        self.backlog.change(old, new);
        let (old, new) = (pod_of(old), pod_of(new));
        self.tally.change(old, new);
        if old.zip(new).is_some_and(|(old, new)| old.status.phase == new.status.phase) {
            return;
        }
        if let Some(pod) = old.filter(|pod| !is_of_system(pod)) {
            let count = self.phases.entry(pod.status.phase).or_default();
            *count = count.saturating_sub(1);
        }
        if let Some(pod) = new.filter(|pod| !is_of_system(pod)) {
            *self.phases.entry(pod.status.phase).or_default() += 1;
        }
    }

    /// How many pods there are in a phase, those of `kube-system` left out.
    #[must_use]
    pub fn in_phase(&self, phase: PodPhase) -> u64 {
        self.phases.get(&phase).copied().unwrap_or(0)
    }

    fn note_seal(&mut self, value: &Value) {
        let Some(object) = value.as_object() else { return };
        let place = || (object.kind(), object.key());
        match value.seal() {
            Some(seal) => drop(self.seals.insert(place(), seal.clone())),
            None if self.seals.is_empty() => {}
            None => drop(self.seals.remove(&place())),
        }
    }

    /// How an object begins on etcd's disk when it is encrypted there.
    #[must_use]
    pub fn seal(&self, kind: Kind, key: &ObjectKey) -> Option<&Str> {
        self.seals.get(&(kind, key.clone()))
    }

    /// Asks for the order of everything. New keys are sorted only when somebody does, all at once; so
    /// whoever must never wait long asks often.
    pub fn keep_order(&self) {
        let _ = self.order.keys().next();
        let _ = self.owned.keys(Uid::new(0), Kind::Pod).next();
        let _ = self.tally.nodes().next();
    }

    /// One object.
    #[must_use]
    pub fn get(&self, kind: Kind, key: &ObjectKey) -> Option<&Object> {
        self.named(kind, key.into())
    }

    /// The same, for whoever has its namespace and name and no key.
    #[must_use]
    pub fn named(&self, kind: Kind, key: KeyRef<'_>) -> Option<&Object> {
        self.objects.get(&key.of(kind)).map(|kept| &kept.object)
    }

    fn kept(&self, place: &(Kind, ObjectKey)) -> Option<&Object> {
        self.objects.get(place).map(|kept| &kept.object)
    }

    /// When an object last changed, and at which revision.
    #[must_use]
    pub fn changed(&self, kind: Kind, key: &ObjectKey) -> Option<(SimTime, Revision)> {
        self.objects.get(&KeyRef::from(key).of(kind)).map(|kept| kept.changed)
    }

    /// All objects of one kind, sorted by key.
    pub fn all(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.places(kind).filter_map(|place| self.kept(place))
    }

    /// The keys of all objects of one kind, sorted; far cheaper than the objects.
    pub fn keys(&self, kind: Kind) -> impl Iterator<Item = &ObjectKey> {
        self.places(kind).map(|(_, key)| key)
    }

    fn places(&self, kind: Kind) -> impl Iterator<Item = &(Kind, ObjectKey)> {
        let from = (kind, ObjectKey::default());
        let all = self.order.from(&from).map(|(place, ())| place);
        all.take_while(move |(found, _)| *found == kind)
    }

    /// All objects of one kind and namespace, sorted by name.
    pub fn in_namespace(&self, kind: Kind, namespace: &Str) -> impl Iterator<Item = &Object> {
        let from = (kind, ObjectKey::new(namespace.clone(), ""));
        let namespace = namespace.clone();
        self.order
            .from(&from)
            .map(|(place, ())| place)
            .take_while(move |(found, key)| *found == kind && key.namespace == namespace)
            .filter_map(|place| self.kept(place))
    }

    /// All objects of one kind and namespace whose names begin with `prefix`, sorted by name.
    #[doc(hidden)]
    pub fn with_prefix<'m>(
        &'m self,
        kind: Kind,
        (namespace, prefix): (&'m str, &'m str),
    ) -> impl Iterator<Item = &'m Object> {
        let all = self.order.from(&(kind, ObjectKey::new(namespace, prefix)));
        all.map(|(place, ())| place)
            .take_while(move |(found, key)| {
                *found == kind && key.namespace == namespace && key.name.starts_with(prefix)
            })
            .filter_map(|place| self.kept(place))
    }

    /// All objects of one kind, typed.
    pub fn of<R: Resource>(&self) -> impl Iterator<Item = &R> {
        self.all(R::KIND).filter_map(|object| R::of(object).map(AsRef::as_ref))
    }

    /// All objects of every kind.
    pub fn everything(&self) -> impl Iterator<Item = &Object> {
        self.order.keys().filter_map(|place| self.kept(place))
    }

    /// What the cluster's DNS says of a Service, once it has heard of everything that is stored.
    #[must_use]
    pub fn records(&self, service: &ObjectKey) -> Vec<crate::wire::dns::DnsRecord> {
        let Some(Object::Service(own)) = self.get(Kind::Service, service) else {
            return Vec::new();
        };
        crate::wire::dns::records(own, self.slices_of(service))
    }

    /// The EndpointSlices of a Service, by name.
    #[must_use]
    pub fn slices_of(&self, service: &ObjectKey) -> Vec<&Arc<EndpointSlice>> {
        let slices = self.slices.of(service).filter_map(|key| self.get(Kind::EndpointSlice, key));
        slices.filter_map(EndpointSlice::of).collect()
    }

    /// How many addresses behind a Service take requests.
    ///
    /// An address without a port takes none, unless it is only looked up by name: no pod has a port of
    /// the name that `targetPort` gives.
    /// Source: kubernetes/kubernetes:staging/src/k8s.io/endpointslice/utils.go `getEndpointPorts`.
    #[must_use]
    pub fn ready_endpoints(&self, service: &ObjectKey) -> usize {
        let headless = matches!(self.get(Kind::Service, service), Some(Object::Service(it)) if it.spec.is_headless());
        let usable =
            self.slices_of(service).into_iter().filter(|slice| headless || !slice.ports.is_empty());
        let ready = |slice: &Arc<EndpointSlice>| {
            slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready).count()
        };
        usable.map(ready).sum()
    }

    /// How many objects of one kind there are.
    #[must_use]
    pub fn count(&self, kind: Kind) -> usize {
        self.counts.get(&kind).copied().unwrap_or(0)
    }

    /// What is not as it should be yet.
    #[must_use]
    pub fn backlog(&self) -> &Backlog {
        &self.backlog
    }

    /// The pods by node and state.
    #[must_use]
    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// The pods of one node, sorted by key; of the empty name, those without a node.
    pub fn pods_on(&self, node: &Str) -> impl Iterator<Item = &Pod> {
        let keys = self.tally.keys_on(node);
        keys.filter_map(|key| self.get(Kind::Pod, key)).filter_map(Pod::of).map(AsRef::as_ref)
    }

    /// The pods that a workload controls, a Service selects or a node runs; a pod itself. Sorted by
    /// key.
    #[must_use]
    pub fn pods_of(&self, kind: Kind, key: &ObjectKey) -> Vec<&Pod> {
        match self.get(kind, key) {
            None => Vec::new(),
            Some(Object::Pod(pod)) => vec![pod.as_ref()],
            Some(Object::Node(node)) => self.pods_on(&node.metadata.name).collect(),
            Some(Object::Service(service)) => {
                let selector = &service.spec.selector;
                let all = self.in_namespace(Kind::Pod, &key.namespace);
                let all = all.filter(|_| !selector.is_empty()).filter_map(|pod| pod_of(Some(pod)));
                all.filter(|pod| pod.metadata.labels.contains_all(selector)).collect()
            }
            Some(owner) => {
                let owners = self.controllers_of(owner);
                let keys = owners.iter().flat_map(|uid| self.owned.keys(*uid, Kind::Pod));
                let mut keys: Vec<&ObjectKey> = keys.collect();
                keys.sort_unstable();
                keys.into_iter().filter_map(|key| pod_of(self.get(Kind::Pod, key))).collect()
            }
        }
    }

    /// How many pods a workload controls that stand so, by phase and readiness; none when the object
    /// is no workload. It costs the same however many there are.
    #[must_use]
    pub fn count_pods_of(
        &self,
        owner: &Object,
        fits: impl Fn(PodPhase, bool) -> bool,
    ) -> Option<u64> {
        if matches!(owner, Object::Pod(_) | Object::Node(_) | Object::Service(_)) {
            return None;
        }
        let owners = self.controllers_of(owner);
        Some(owners.into_iter().map(|uid| self.owned.how_many(uid, &fits)).sum())
    }

    /// Who controls the pods of a workload: a Deployment's ReplicaSets, a CronJob's Jobs, or itself.
    #[expect(clippy::wildcard_enum_match_arm, reason = "all others have their pods themselves")]
    fn controllers_of(&self, owner: &Object) -> Vec<Uid> {
        let uid = owner.meta().uid;
        let between = match owner {
            Object::Deployment(_) => Kind::ReplicaSet,
            Object::CronJob(_) => Kind::Job,
            _ => return vec![uid],
        };
        let all = self.owned.keys(uid, between).filter_map(|key| self.get(between, key));
        all.map(|object| object.meta().uid).collect()
    }
}

/// Whether the objects of a kind are so many that a brief model leaves them out.
fn passes(kind: Kind) -> bool {
    matches!(kind, Kind::Event | Kind::Lease)
}

/// Whether a pod belongs to the cluster itself.
#[must_use]
pub fn is_of_system(pod: &Pod) -> bool {
    pod.metadata.namespace == NS_KUBE_SYSTEM
}

fn pod_of(object: Option<&Object>) -> Option<&Pod> {
    object.and_then(Pod::of).map(AsRef::as_ref)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Deployment;
    use crate::api::ObjectMeta;
    use crate::api::OwnerReference;
    use crate::api::ReplicaSet;

    fn meta(name: &str, uid: u64, owner: Option<(Kind, u64)>) -> ObjectMeta {
        let reference = |(kind, uid): (Kind, u64)| OwnerReference {
            kind,
            name: "owner".into(),
            uid: Uid::new(uid),
            controller: true,
            block_owner_deletion: true,
        };
        ObjectMeta {
            uid: Uid::new(uid),
            owner_references: owner.map(reference).into_iter().collect(),
            ..ObjectMeta::named("default", name)
        }
    }

    fn pod(name: &str, owner: Option<(Kind, u64)>, phase: PodPhase) -> Object {
        let mut pod = Pod { metadata: meta(name, 100, owner), ..Pod::default() };
        pod.status.phase = phase;
        Arc::new(pod).into_object()
    }

    #[test]
    fn the_pods_of_a_workload_are_known_and_counted_as_they_come_change_and_go() {
        let mut model = Model::new(false);
        let mut revision = 0;
        let mut apply = |model: &mut Model, name: &str, object: Option<Object>| {
            revision += 1;
            let changes = vec![(Str::from(name), object.map(Value::Object))];
            let applied = AppliedRevision { member: 1, revision, changes };
            let _ = model.apply(SimTime::ZERO, &applied);
        };
        let web = Deployment { metadata: meta("web", 1, None), ..Deployment::default() };
        apply(&mut model, "web", Some(web.into()));
        for (name, uid) in [("web-a", 2), ("web-b", 3)] {
            let metadata = meta(name, uid, Some((Kind::Deployment, 1)));
            apply(&mut model, name, Some(ReplicaSet { metadata, ..ReplicaSet::default() }.into()));
        }
        let set = |uid| Some((Kind::ReplicaSet, uid));
        apply(&mut model, "p1", Some(pod("p1", set(3), PodPhase::Running)));
        apply(&mut model, "p2", Some(pod("p2", set(2), PodPhase::Pending)));
        apply(&mut model, "p3", Some(pod("p3", None, PodPhase::Running)));
        let told = |model: &Model, kind: Kind, name: &str| {
            let key = ObjectKey::new("default", name);
            let pods = model.pods_of(kind, &key);
            let names: Vec<&str> = pods.iter().map(|pod| pod.metadata.name.as_str()).collect();
            let owner = model.get(kind, &key).expect("it is there");
            let runs = model.count_pods_of(owner, |phase, _| phase == PodPhase::Running);
            (names.join(" "), runs)
        };
        assert_eq!(told(&model, Kind::Deployment, "web"), ("p1 p2".into(), Some(1)));
        assert_eq!(told(&model, Kind::ReplicaSet, "web-a"), ("p2".into(), Some(0)));
        assert_eq!(told(&model, Kind::Pod, "p3"), ("p3".into(), None));
        apply(&mut model, "p2", Some(pod("p2", set(2), PodPhase::Running)));
        apply(&mut model, "p3", Some(pod("p3", set(2), PodPhase::Running)));
        apply(&mut model, "p1", None);
        assert_eq!(told(&model, Kind::Deployment, "web"), ("p2 p3".into(), Some(2)));
        apply(&mut model, "p2", Some(pod("p2", None, PodPhase::Running)));
        assert_eq!(told(&model, Kind::Deployment, "web"), ("p3".into(), Some(1)));
    }
}
