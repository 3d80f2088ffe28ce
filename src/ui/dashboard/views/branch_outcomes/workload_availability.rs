//! The numbers of ready and desired pods of each workload over a run, and whether etcd had a leader.
//!
//! A pod counts while it is Ready and its machine is running, since Kubernetes detects a dead machine much later.

use crate::api::{Kind, Object, ObjectKey, Str, well_known_constants};
use crate::cluster::ActorRole;
use crate::dashboard::picture::AvailabilityGap;
use crate::kernel::{KernelNote, OrderedMap, OrderedSet, SimTime};
use crate::observe::{FactKind, Observation};
use crate::wire::Note;
use crate::wire::etcd::member_number;
use crate::wire::observer_notes::{RaftNote, RaftRole};

pub(super) type WorkloadKey = (Kind, ObjectKey);

/// Consecutive periods with constant counts. Those with too few ready pods are the gaps.
pub(super) type Periods = Vec<AvailabilityGap>;

/// The kinds that are counted, owners before their dependents.
const KINDS: [Kind; 6] = [
    Kind::Deployment,
    Kind::StatefulSet,
    Kind::DaemonSet,
    Kind::ReplicationController,
    Kind::ReplicaSet,
    Kind::Pod,
];

struct TrackedPod {
    workload: WorkloadKey,
    node: Str,
    is_ready: bool,
    /// Whether the pod crashed with its machine, regardless of its reported status.
    has_crashed: bool,
}

/// Computes availability by replaying facts in order.
#[derive(Default)]
struct AvailabilityTracker {
    now: SimTime,
    workloads: OrderedMap<WorkloadKey, Periods>,
    pods: OrderedMap<ObjectKey, TrackedPod>,
    /// The Deployment that owns each ReplicaSet.
    owners: OrderedMap<ObjectKey, ObjectKey>,
    down_nodes: OrderedSet<Str>,
}

/// Changes the counts from `at` on.
fn update(periods: &mut Periods, at: SimTime, change: impl FnOnce(&mut AvailabilityGap)) {
    let (works, wanted) = periods.last().map_or((0, 0), |last| (last.works, last.wanted));
    let mut next = AvailabilityGap { from: at, until: None, works, wanted };
    change(&mut next);
    periods.pop_if(|last| last.from == at);
    match periods.last_mut() {
        Some(last) if (last.works, last.wanted) == (next.works, next.wanted) => last.until = None,
        Some(last) => {
            last.until = Some(at);
            periods.push(next);
        }
        None => periods.push(next),
    }
}

/// The periods with and without a leader that is neither crashed nor frozen.
pub(super) fn etcd_leadership(observation: &Observation) -> Periods {
    let (mut periods, mut leader, mut frozen) = (Periods::new(), None, OrderedSet::new());
    for (_, fact) in observation.facts.iter() {
        if let FactKind::Noted(Note::Raft(RaftNote::Role { member, role, .. })) = &fact.what {
            let member = member_number(*member);
            let other = leader.filter(|leader| *leader != member);
            leader = (*role == RaftRole::Leader).then_some(member).or(other);
        } else if let FactKind::Noted(Note::Kernel(
            note @ (KernelNote::Crashed(slot)
            | KernelNote::Paused(slot)
            | KernelNote::Resumed(slot)),
        )) = &fact.what
            && let Some(ActorRole::Etcd(index)) = observation.directory.role(*slot)
        {
            let member = u64::from(index) + 1;
            leader.take_if(|leader| *leader == member && matches!(note, KernelNote::Crashed(_)));
            frozen.remove(&member);
            frozen.extend(matches!(note, KernelNote::Paused(_)).then_some(member));
        } else {
            continue;
        }
        let works = usize::from(leader.is_some_and(|leader| !frozen.contains(&leader)));
        update(&mut periods, fact.at, |next| (next.works, next.wanted) = (works, 1));
    }
    periods
}

pub(super) fn availability_by_workload(
    observation: &Observation,
) -> OrderedMap<WorkloadKey, Periods> {
    // The objects of a cluster dump exist before the first fact.
    let mut initial: OrderedMap<WorkloadKey, Option<&Object>> = OrderedMap::new();
    for (_, fact) in observation.facts.iter() {
        let FactKind::Changed(change) = &fact.what else { continue };
        initial.entry((change.kind, change.key.clone())).or_insert(change.old.as_ref());
    }
    let mut tracker = AvailabilityTracker::default();
    for kind in KINDS {
        for key in observation.model.keys(kind) {
            initial.entry((kind, key.clone())).or_insert(observation.model.get(kind, key));
        }
        for (id, object) in initial.iter().filter(|(id, _)| id.0 == kind) {
            tracker.on_object_changed(id.clone(), *object);
        }
    }
    for (_, fact) in observation.facts.iter() {
        tracker.now = fact.at;
        match &fact.what {
            FactKind::Changed(change) => {
                tracker.on_object_changed((change.kind, change.key.clone()), change.new.as_ref());
            }
            FactKind::Noted(Note::Kernel(note)) => tracker.on_machine_event(*note, observation),
            FactKind::Noted(_) => {}
        }
    }
    tracker.workloads
}

impl AvailabilityTracker {
    fn on_object_changed(&mut self, id: WorkloadKey, object: Option<&Object>) {
        if id.1.namespace == well_known_constants::NS_KUBE_SYSTEM || !KINDS.contains(&id.0) {
            return;
        }
        let owner = object.and_then(|object| object.meta().controller());
        let owner = owner
            .map(|owner| (owner.kind, ObjectKey::new(id.1.namespace.clone(), owner.name.clone())));
        let desired = match (object, owner) {
            (_, owner) if id.0 == Kind::Pod => return self.on_pod_changed(id.1, object, owner),
            (Some(Object::ReplicaSet(_)), Some((_, deployment))) => {
                self.owners.insert(id.1, deployment);
                return;
            }
            (Some(Object::DaemonSet(set)), _) => set.status.desired_number_scheduled,
            (Some(object), _) => object.replicas().unwrap_or(0),
            (None, _) => 0,
        };
        let desired = usize::try_from(desired).unwrap_or(0);
        update(self.workloads.entry(id).or_default(), self.now, |next| next.wanted = desired);
    }

    fn on_pod_changed(&mut self, key: ObjectKey, pod: Option<&Object>, owner: Option<WorkloadKey>) {
        let before = self.remove_pod(&key);
        let (Some(Object::Pod(pod)), Some(owner)) = (pod, owner) else { return };
        let deployment = self.owners.get(&owner.1).filter(|_| owner.0 == Kind::ReplicaSet);
        let workload = deployment.map_or(owner, |key| (Kind::Deployment, key.clone()));
        let node = pod.spec.node_name.clone();
        let is_ready = pod.is_ready() && !pod.is_terminal() && !pod.metadata.is_terminating();
        // Trust the reported status again once the machine is back up.
        let has_crashed =
            before.is_some_and(|tracked| tracked.has_crashed) && self.down_nodes.contains(&node);
        self.insert_pod(key, TrackedPod { workload, node, is_ready, has_crashed });
    }

    fn count_pod(&mut self, pod: &TrackedPod, change: isize) {
        if pod.is_ready && !pod.has_crashed && !self.down_nodes.contains(&pod.node) {
            let periods = self.workloads.entry(pod.workload.clone()).or_default();
            update(periods, self.now, |next| next.works = next.works.saturating_add_signed(change));
        }
    }

    fn remove_pod(&mut self, key: &ObjectKey) -> Option<TrackedPod> {
        self.pods.remove(key).inspect(|pod| self.count_pod(pod, -1))
    }

    fn insert_pod(&mut self, key: ObjectKey, pod: TrackedPod) {
        self.count_pod(&pod, 1);
        self.pods.insert(key, pod);
    }

    /// Handles a crash, pause, restart or resume. Only whole machines are considered.
    fn on_machine_event(&mut self, note: KernelNote, observation: &Observation) {
        let (slot, is_down, crashes) = match note {
            KernelNote::Crashed(slot) => (slot, true, true),
            KernelNote::Paused(slot) => (slot, true, false),
            KernelNote::Restarted(slot) | KernelNote::Resumed(slot) => (slot, false, false),
            KernelNote::Lost { .. } | KernelNote::Held { .. } => return,
        };
        let directory = &observation.directory;
        let (Some(ActorRole::Runtime(_)), Some(machine)) =
            (directory.role(slot), directory.machine_of(slot))
        else {
            return;
        };
        let on_node = self.pods.iter().filter(|(_, pod)| pod.node == machine.name);
        let on_node: Vec<ObjectKey> = on_node.map(|(key, _)| key.clone()).collect();
        let removed: Vec<(TrackedPod, ObjectKey)> =
            on_node.into_iter().filter_map(|key| Some((self.remove_pod(&key)?, key))).collect();
        self.down_nodes.remove(&machine.name);
        self.down_nodes.extend(is_down.then(|| machine.name.clone()));
        for (pod, key) in removed {
            self.insert_pod(key, TrackedPod { has_crashed: pod.has_crashed || crashes, ..pod });
        }
    }
}
