//! The committed state: every object at etcd's last committed revision.
//!
//! Each etcd member reports the revisions that it applies. The first report of a revision updates this state,
//! so it never runs ahead of the cluster or applies a revision twice.

mod snapshot_restore;

use std::sync::Arc;

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{
    EndpointSlice, KeyRef, Kind, Object, ObjectKey, Pod, PodPhase, Resource, Str, Uid,
};
use crate::kernel::{OrderedMap, SharedMap, SimTime, SortedMap};
use crate::wire::etcd::{Revision, Value};
use crate::wire::observer_notes::AppliedRevision;

use super::endpoint_slice_index::EndpointSliceIndex;
use super::pod_counts_by_node::PodCountsByNode;
use super::pods_by_owner::PodsByOwner;
use super::unsettled_workloads::UnsettledWorkloads;

/// A change to one object.
#[derive(Clone, Debug)]
pub struct ObjectChange {
    /// The revision of the change.
    pub revision: Revision,
    /// The object's kind.
    pub kind: Kind,
    /// The object's namespace and name.
    pub key: ObjectKey,
    /// The previous state; `None` for a creation.
    pub old: Option<Object>,
    /// The new state; `None` for a deletion.
    pub new: Option<Object>,
}

impl ObjectChange {
    /// The new state, or the last state of a deleted object.
    pub fn either(&self) -> Option<&Object> {
        self.new.as_ref().or(self.old.as_ref())
    }
}

/// All objects at one revision.
#[derive(Clone, Debug, Default)]
pub struct CommittedState {
    /// Whether Events and Leases are reported as changes but not stored.
    brief: bool,
    revision: Revision,
    /// The number of revisions skipped by snapshot restores.
    skipped: Revision,
    objects: SharedMap<(Kind, ObjectKey), CommittedObject>,
    /// The sorted keys. Updated only on creation and deletion.
    order: SortedMap<(Kind, ObjectKey), ()>,
    /// Cached pod counts by phase, to avoid scanning up to 150,000 pods per query.
    phases: OrderedMap<PodPhase, u64>,
    /// The number of objects of each kind.
    counts: OrderedMap<Kind, usize>,
    pod_counts: PodCountsByNode,
    /// The objects that have not reached their desired state.
    backlog: UnsettledWorkloads,
    by_controller: PodsByOwner,
    slices: EndpointSliceIndex,
    encryption_prefixes: SharedMap<(Kind, ObjectKey), Str>,
    /// Maps etcd keys to objects, because a deletion carries only the etcd key.
    keys: SharedMap<Str, (Kind, ObjectKey)>,
}

/// An object with the time and revision of its last change.
#[derive(Clone, Debug)]
struct CommittedObject {
    object: Object,
    changed: (SimTime, Revision),
}

impl CommittedState {
    /// Creates an empty state. With `brief`, Events and Leases are not stored.
    pub fn new(brief: bool) -> Self {
        CommittedState { brief, ..CommittedState::default() }
    }

    /// The last revision seen.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// How many revisions were written.
    pub fn writes(&self) -> Revision {
        self.revision - self.skipped
    }

    /// Applies a revision and returns its changes. Returns none if it was already applied.
    pub fn apply(&mut self, at: SimTime, applied: &AppliedRevision) -> Vec<ObjectChange> {
        if applied.revision <= self.revision {
            return Vec::new();
        }
        self.revision = applied.revision;
        let revision = applied.revision;
        let mut changes = Vec::with_capacity(applied.changes.len());
        for (key, value) in &applied.changes {
            changes.extend(match value {
                // Report the change without storing the object.
                Some(Value::Object(object)) if self.brief && is_high_volume(object.kind()) => {
                    let (kind, key, new) = (object.kind(), object.key(), Some(object.clone()));
                    Some(ObjectChange { revision, kind, key, old: None, new })
                }
                Some(value) => {
                    self.record_encryption(value);
                    let object = value.object_at(revision);
                    object.map(|object| self.put(at, revision, key, &object))
                }
                None => self.delete(revision, key),
            });
        }
        changes
    }

    fn put(&mut self, at: SimTime, revision: Revision, key: &Str, object: &Object) -> ObjectChange {
        let (kind, name) = (object.kind(), object.key());
        let entry = CommittedObject { object: object.clone(), changed: (at, revision) };
        let old = match self.objects.get_mut(&KeyRef::from(&name).of(kind)) {
            Some(existing) => Some(std::mem::replace(existing, entry)),
            None => self.objects.insert((kind, name.clone()), entry),
        };
        let old = old.map(|entry| entry.object);
        self.update_indexes(old.as_ref(), Some(object));
        if old.is_none() {
            *self.counts.entry(kind).or_default() += 1;
            self.keys.insert(key.clone(), (kind, name.clone()));
            self.order.add((kind, name.clone()), ());
        }
        ObjectChange { revision, kind, key: name, old, new: Some(object.clone()) }
    }

    fn delete(&mut self, revision: Revision, key: &Str) -> Option<ObjectChange> {
        let id = self.keys.remove(key)?;
        Some(self.remove(revision, id))
    }

    fn remove(&mut self, revision: Revision, id: (Kind, ObjectKey)) -> ObjectChange {
        let old = self.objects.remove(&id).map(|entry| entry.object);
        self.order.remove(&id);
        self.encryption_prefixes.remove(&id);
        self.update_indexes(old.as_ref(), None);
        let (kind, key) = id;
        if let Some(count) = self.counts.get_mut(&kind).filter(|_| old.is_some()) {
            *count = count.saturating_sub(1);
        }
        ObjectChange { revision, kind, key, old, new: None }
    }

    fn update_indexes(&mut self, old: Option<&Object>, new: Option<&Object>) {
        self.by_controller.apply_object_change(old, new);
        self.slices.update(old, new);
        self.backlog.update(old, new);
        let (old, new) = (as_pod(old), as_pod(new));
        self.pod_counts.apply_pod_change(old, new);
        if old.zip(new).is_some_and(|(old, new)| old.status.phase == new.status.phase) {
            return;
        }
        if let Some(pod) = old.filter(|pod| !is_system_pod(pod)) {
            let count = self.phases.entry(pod.status.phase).or_default();
            *count = count.saturating_sub(1);
        }
        if let Some(pod) = new.filter(|pod| !is_system_pod(pod)) {
            *self.phases.entry(pod.status.phase).or_default() += 1;
        }
    }

    /// The number of pods in a phase, excluding `kube-system`.
    pub fn in_phase(&self, phase: PodPhase) -> u64 {
        self.phases.get(&phase).copied().unwrap_or(0)
    }

    fn record_encryption(&mut self, value: &Value) {
        let Some(object) = value.as_object() else { return };
        let id = || (object.kind(), object.key());
        match value.seal() {
            Some(prefix) => drop(self.encryption_prefixes.insert(id(), prefix.clone())),
            None if self.encryption_prefixes.is_empty() => {}
            None => drop(self.encryption_prefixes.remove(&id())),
        }
    }

    /// The encryption prefix of an object's stored value, if it is encrypted in etcd.
    pub fn seal(&self, kind: Kind, key: &ObjectKey) -> Option<&Str> {
        self.encryption_prefixes.get(&(kind, key.clone()))
    }

    /// Triggers the lazy sorting of all indexes. Latency-sensitive callers should call this often to avoid
    /// one large sort.
    pub fn keep_order(&self) {
        let _ = self.order.keys().next();
        let _ = self.by_controller.owned_keys(Uid::new(0), Kind::Pod).next();
        let _ = self.pod_counts.nodes().next();
    }

    /// Looks up an object by kind and key.
    pub fn get(&self, kind: Kind, key: &ObjectKey) -> Option<&Object> {
        self.named(kind, key.into())
    }

    /// Like `get`, with a borrowed namespace and name.
    pub fn named(&self, kind: Kind, key: KeyRef<'_>) -> Option<&Object> {
        self.objects.get(&key.of(kind)).map(|entry| &entry.object)
    }

    fn get_by_id(&self, id: &(Kind, ObjectKey)) -> Option<&Object> {
        self.objects.get(id).map(|entry| &entry.object)
    }

    /// When an object last changed, and at which revision.
    pub fn changed(&self, kind: Kind, key: &ObjectKey) -> Option<(SimTime, Revision)> {
        self.objects.get(&KeyRef::from(key).of(kind)).map(|entry| entry.changed)
    }

    /// All objects of one kind, sorted by key.
    pub fn all(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.ids_of_kind(kind).filter_map(|id| self.get_by_id(id))
    }

    /// Iterates over the sorted keys of all objects of one kind. This is much cheaper than iterating over the
    /// objects.
    pub fn keys(&self, kind: Kind) -> impl Iterator<Item = &ObjectKey> {
        self.ids_of_kind(kind).map(|(_, key)| key)
    }

    fn ids_of_kind(&self, kind: Kind) -> impl Iterator<Item = &(Kind, ObjectKey)> {
        let from = (kind, ObjectKey::default());
        let ids = self.order.from(&from).map(|(id, ())| id);
        ids.take_while(move |(other_kind, _)| *other_kind == kind)
    }

    /// All objects of one kind and namespace, sorted by name.
    pub fn in_namespace(&self, kind: Kind, namespace: &Str) -> impl Iterator<Item = &Object> {
        let from = (kind, ObjectKey::new(namespace.clone(), ""));
        let namespace = namespace.clone();
        self.order
            .from(&from)
            .map(|(id, ())| id)
            .take_while(move |(other_kind, key)| *other_kind == kind && key.namespace == namespace)
            .filter_map(|id| self.get_by_id(id))
    }

    /// All objects of one kind and namespace whose names begin with `prefix`, sorted by name.
    #[doc(hidden)]
    pub fn objects_with_name_prefix<'m>(
        &'m self,
        kind: Kind,
        (namespace, prefix): (&'m str, &'m str),
    ) -> impl Iterator<Item = &'m Object> {
        let ids = self.order.from(&(kind, ObjectKey::new(namespace, prefix)));
        ids.map(|(id, ())| id)
            .take_while(move |(other_kind, key)| {
                *other_kind == kind && key.namespace == namespace && key.name.starts_with(prefix)
            })
            .filter_map(|id| self.get_by_id(id))
    }

    /// Iterates over all objects of the resource type `R`.
    pub fn of<R: Resource>(&self) -> impl Iterator<Item = &R> {
        self.all(R::KIND).filter_map(|object| R::of(object).map(AsRef::as_ref))
    }

    /// All objects of every kind.
    pub fn everything(&self) -> impl Iterator<Item = &Object> {
        self.order.keys().filter_map(|id| self.get_by_id(id))
    }

    /// The DNS records of a Service, assuming that the cluster DNS is up to date.
    pub fn records(&self, service: &ObjectKey) -> Vec<crate::wire::dns::DnsRecord> {
        let Some(Object::Service(object)) = self.get(Kind::Service, service) else {
            return Vec::new();
        };
        crate::wire::dns::records(object, self.slices_of(service))
    }

    /// The EndpointSlices of a Service, by name.
    pub fn slices_of(&self, service: &ObjectKey) -> Vec<&Arc<EndpointSlice>> {
        let slices = self
            .slices
            .slice_keys_for_service(service)
            .filter_map(|key| self.get(Kind::EndpointSlice, key));
        slices.filter_map(EndpointSlice::of).collect()
    }

    /// The number of ready endpoints of a Service.
    ///
    /// An endpoint has no port if no pod port matches `targetPort`. Such endpoints are counted only for
    /// headless Services.
    /// Source: kubernetes/kubernetes:staging/src/k8s.io/endpointslice/utils.go `getEndpointPorts`.
    pub fn ready_endpoints(&self, service: &ObjectKey) -> usize {
        let headless = matches!(self.get(Kind::Service, service), Some(Object::Service(svc)) if svc.spec.is_headless());
        let usable =
            self.slices_of(service).into_iter().filter(|slice| headless || !slice.ports.is_empty());
        let ready = |slice: &Arc<EndpointSlice>| {
            slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready).count()
        };
        usable.map(ready).sum()
    }

    /// The number of objects of a kind.
    pub fn count(&self, kind: Kind) -> usize {
        self.counts.get(&kind).copied().unwrap_or(0)
    }

    /// The objects that have not reached their desired state.
    pub fn backlog(&self) -> &UnsettledWorkloads {
        &self.backlog
    }

    /// The pods by node and state.
    pub fn tally(&self) -> &PodCountsByNode {
        &self.pod_counts
    }

    /// The pods of a node, sorted by key. An empty name selects unscheduled pods.
    pub fn pods_on(&self, node: &Str) -> impl Iterator<Item = &Pod> {
        let keys = self.pod_counts.keys_on(node);
        keys.filter_map(|key| self.get(Kind::Pod, key)).filter_map(Pod::of).map(AsRef::as_ref)
    }

    /// Returns the pods that a workload controls, a Service selects or a node runs, sorted by key. For a pod,
    /// returns that pod.
    pub fn pods_of(&self, kind: Kind, key: &ObjectKey) -> Vec<&Pod> {
        match self.get(kind, key) {
            None => Vec::new(),
            Some(Object::Pod(pod)) => vec![pod.as_ref()],
            Some(Object::Node(node)) => self.pods_on(&node.metadata.name).collect(),
            Some(Object::Service(service)) => {
                let selector = &service.spec.selector;
                let pods = self.in_namespace(Kind::Pod, &key.namespace);
                let pods =
                    pods.filter(|_| !selector.is_empty()).filter_map(|pod| as_pod(Some(pod)));
                pods.filter(|pod| pod.metadata.labels.contains_all(selector)).collect()
            }
            Some(owner) => {
                let owners = self.pod_controller_uids(owner);
                let keys =
                    owners.iter().flat_map(|uid| self.by_controller.owned_keys(*uid, Kind::Pod));
                let mut keys: Vec<&ObjectKey> = keys.collect();
                keys.sort_unstable();
                keys.into_iter().filter_map(|key| as_pod(self.get(Kind::Pod, key))).collect()
            }
        }
    }

    /// Counts a workload's pods by phase and readiness, without scanning them. Returns `None` if `owner` is
    /// not a workload.
    pub fn count_pods_of(
        &self,
        owner: &Object,
        filter: impl Fn(PodPhase, bool) -> bool,
    ) -> Option<u64> {
        if matches!(owner, Object::Pod(_) | Object::Node(_) | Object::Service(_)) {
            return None;
        }
        let owners = self.pod_controller_uids(owner);
        Some(owners.into_iter().map(|uid| self.by_controller.count_pods(uid, &filter)).sum())
    }

    /// The direct controllers of a workload's pods: a Deployment's ReplicaSets, a CronJob's Jobs, or the
    /// workload itself.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other kinds own their pods directly")]
    fn pod_controller_uids(&self, owner: &Object) -> Vec<Uid> {
        let uid = owner.meta().uid;
        let child_kind = match owner {
            Object::Deployment(_) => Kind::ReplicaSet,
            Object::CronJob(_) => Kind::Job,
            _ => return vec![uid],
        };
        let children = self
            .by_controller
            .owned_keys(uid, child_kind)
            .filter_map(|key| self.get(child_kind, key));
        children.map(|object| object.meta().uid).collect()
    }
}

/// Whether objects of this kind are too numerous to store when the run is recorded with reduced detail.
fn is_high_volume(kind: Kind) -> bool {
    matches!(kind, Kind::Event | Kind::Lease)
}

/// Whether a pod is in `kube-system`.
pub fn is_system_pod(pod: &Pod) -> bool {
    pod.metadata.namespace == NS_KUBE_SYSTEM
}

fn as_pod(object: Option<&Object>) -> Option<&Pod> {
    object.and_then(Pod::of).map(AsRef::as_ref)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Deployment, ObjectMeta, OwnerReference, ReplicaSet};

    fn make_metadata(name: &str, uid: u64, owner: Option<(Kind, u64)>) -> ObjectMeta {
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

    fn make_pod(name: &str, owner: Option<(Kind, u64)>, phase: PodPhase) -> Object {
        let mut pod = Pod { metadata: make_metadata(name, 100, owner), ..Pod::default() };
        pod.status.phase = phase;
        Arc::new(pod).into_object()
    }

    #[test]
    fn workload_pod_index_tracks_creates_updates_and_deletes() {
        let mut model = CommittedState::new(false);
        let mut revision = 0;
        let mut apply = |model: &mut CommittedState, name: &str, object: Option<Object>| {
            revision += 1;
            let changes = vec![(Str::from(name), object.map(Value::Object))];
            let applied = AppliedRevision { member: 1, revision, changes };
            let _ = model.apply(SimTime::ZERO, &applied);
        };
        let web = Deployment { metadata: make_metadata("web", 1, None), ..Deployment::default() };
        apply(&mut model, "web", Some(web.into()));
        for (name, uid) in [("web-a", 2), ("web-b", 3)] {
            let metadata = make_metadata(name, uid, Some((Kind::Deployment, 1)));
            apply(&mut model, name, Some(ReplicaSet { metadata, ..ReplicaSet::default() }.into()));
        }
        let set = |uid| Some((Kind::ReplicaSet, uid));
        apply(&mut model, "p1", Some(make_pod("p1", set(3), PodPhase::Running)));
        apply(&mut model, "p2", Some(make_pod("p2", set(2), PodPhase::Pending)));
        apply(&mut model, "p3", Some(make_pod("p3", None, PodPhase::Running)));
        let query = |model: &CommittedState, kind: Kind, name: &str| {
            let key = ObjectKey::new("default", name);
            let pods = model.pods_of(kind, &key);
            let names: Vec<&str> = pods.iter().map(|pod| pod.metadata.name.as_str()).collect();
            let owner = model.get(kind, &key).expect("it is there");
            let running = model.count_pods_of(owner, |phase, _| phase == PodPhase::Running);
            (names.join(" "), running)
        };
        assert_eq!(query(&model, Kind::Deployment, "web"), ("p1 p2".into(), Some(1)));
        assert_eq!(query(&model, Kind::ReplicaSet, "web-a"), ("p2".into(), Some(0)));
        assert_eq!(query(&model, Kind::Pod, "p3"), ("p3".into(), None));
        apply(&mut model, "p2", Some(make_pod("p2", set(2), PodPhase::Running)));
        apply(&mut model, "p3", Some(make_pod("p3", set(2), PodPhase::Running)));
        apply(&mut model, "p1", None);
        assert_eq!(query(&model, Kind::Deployment, "web"), ("p2 p3".into(), Some(2)));
        apply(&mut model, "p2", Some(make_pod("p2", None, PodPhase::Running)));
        assert_eq!(query(&model, Kind::Deployment, "web"), ("p3".into(), Some(1)));
    }
}
