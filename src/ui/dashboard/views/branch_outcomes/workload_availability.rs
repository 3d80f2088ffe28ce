//! The availability of each workload in a run: the periods with fewer working pods than desired.
//!
//! A pod counts while it is Ready and its machine is running. This reflects what clients experience, since
//! Kubernetes detects a dead machine much later.

use crate::api::{Kind, Object, ObjectKey, Str, well_known_constants};
use crate::cluster::ActorRole;
use crate::dashboard::picture::AvailabilityGap;
use crate::kernel::{KernelNote, OrderedMap, OrderedSet, SimTime, Slot};
use crate::observe::{FactKind, ObjectChange, Observation};
use crate::wire::Note;

type WorkloadKey = (Kind, ObjectKey);

/// Tracks a workload's replicas while the recorded history of the run is replayed.
#[derive(Default)]
struct ReplicaTally {
    desired: usize,
    available: usize,
    open: Option<AvailabilityGap>,
    history: AvailabilityHistory,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct AvailabilityHistory {
    /// The initial startup period, which lasts until all pods are first available. It does not count as an
    /// outage by itself.
    pub(super) start: Option<AvailabilityGap>,
    /// The periods after startup during which the workload had too few available pods.
    pub(super) gaps: Vec<AvailabilityGap>,
}

#[derive(Clone)]
struct TrackedPod {
    workload: WorkloadKey,
    node: Str,
    ready: bool,
    /// Whether the pod crashed with its machine, regardless of its reported status.
    crashed: bool,
}

/// Computes availability by replaying facts in order.
#[derive(Default)]
struct AvailabilityTracker {
    workloads: OrderedMap<WorkloadKey, ReplicaTally>,
    pods: OrderedMap<ObjectKey, TrackedPod>,
    /// The Deployment that owns each ReplicaSet.
    owners: OrderedMap<ObjectKey, ObjectKey>,
    down_nodes: OrderedSet<Str>,
}

pub(super) fn availability_by_workload(
    observation: &Observation,
) -> OrderedMap<ObjectKey, AvailabilityHistory> {
    let mut tracker = AvailabilityTracker::default();
    for (_, fact) in observation.facts.iter() {
        let affected = match &fact.what {
            FactKind::Changed(change) => tracker.on_object_changed(change),
            FactKind::Noted(Note::Kernel(note)) => {
                let machine = |slot: Slot| {
                    let is_machine =
                        matches!(observation.directory.role(slot), Some(ActorRole::Runtime(_)));
                    let machine = observation.directory.machine_of(slot).filter(|_| is_machine)?;
                    Some(machine.name.clone())
                };
                tracker.on_machine_event(*note, machine)
            }
            FactKind::Noted(_) => continue,
        };
        affected.iter().for_each(|workload| tracker.update_gaps(workload, fact.at));
    }
    let histories =
        tracker.workloads.into_iter().map(|((_, key), ReplicaTally { open, mut history, .. })| {
            history.gaps.extend(open);
            (key, history)
        });
    histories.collect()
}

impl AvailabilityTracker {
    /// Returns the workloads whose availability may have changed.
    fn on_object_changed(&mut self, change: &ObjectChange) -> Vec<WorkloadKey> {
        if change.key.namespace == well_known_constants::NS_KUBE_SYSTEM {
            return Vec::new();
        }
        let count = |number: i32| usize::try_from(number).unwrap_or(0);
        let workload = (change.kind, change.key.clone());
        let desired = match &change.new {
            Some(Object::Deployment(object)) => count(object.spec.replicas),
            Some(Object::StatefulSet(object)) => count(object.spec.replicas),
            Some(Object::ReplicationController(object)) => count(object.spec.replicas),
            Some(Object::DaemonSet(object)) => count(object.status.desired_number_scheduled),
            Some(Object::ReplicaSet(object)) => match object.metadata.controller() {
                Some(owner) => {
                    let deployment =
                        ObjectKey::new(change.key.namespace.clone(), owner.name.clone());
                    self.owners.insert(change.key.clone(), deployment);
                    return Vec::new();
                }
                None => count(object.spec.replicas),
            },
            None if self.workloads.contains_key(&workload) => 0,
            Some(_) | None if change.kind == Kind::Pod => return self.on_pod_changed(change),
            Some(_) | None => return Vec::new(),
        };
        self.workloads.entry(workload.clone()).or_default().desired = desired;
        vec![workload]
    }

    fn on_pod_changed(&mut self, change: &ObjectChange) -> Vec<WorkloadKey> {
        let Some(Object::Pod(pod)) = change.either() else { return Vec::new() };
        let Some(owner) = pod.metadata.controller() else { return Vec::new() };
        let key = ObjectKey::new(change.key.namespace.clone(), owner.name.clone());
        let workload = match (owner.kind, self.owners.get(&key)) {
            (Kind::ReplicaSet, Some(deployment)) => (Kind::Deployment, deployment.clone()),
            (kind, _) => (kind, key),
        };
        let node = pod.spec.node_name.clone();
        let before = self.remove_pod(&change.key);
        if change.new.is_some() {
            let ready = pod.is_ready() && !pod.is_terminal() && !pod.metadata.is_terminating();
            // Trust the reported status again once the machine is back up.
            let crashed =
                before.is_some_and(|tracked| tracked.crashed) && self.down_nodes.contains(&node);
            let tracked = TrackedPod { workload: workload.clone(), node, ready, crashed };
            self.insert_pod(change.key.clone(), tracked);
        }
        vec![workload]
    }

    fn is_available(&self, tracked: &TrackedPod) -> bool {
        tracked.ready && !tracked.crashed && !self.down_nodes.contains(&tracked.node)
    }

    fn remove_pod(&mut self, key: &ObjectKey) -> Option<TrackedPod> {
        let tracked = self.pods.remove(key)?;
        if self.is_available(&tracked) {
            let count = self.workloads.entry(tracked.workload.clone()).or_default();
            count.available = count.available.saturating_sub(1);
        }
        Some(tracked)
    }

    fn insert_pod(&mut self, key: ObjectKey, tracked: TrackedPod) {
        if self.is_available(&tracked) {
            self.workloads.entry(tracked.workload.clone()).or_default().available += 1;
        }
        self.pods.insert(key, tracked);
    }

    /// Handles a crash, pause, restart or resume. Only whole machines are considered.
    fn on_machine_event(
        &mut self,
        note: KernelNote,
        machine: impl Fn(Slot) -> Option<Str>,
    ) -> Vec<WorkloadKey> {
        let (slot, is_down, crashes) = match note {
            KernelNote::Crashed(slot) => (slot, true, true),
            KernelNote::Paused(slot) => (slot, true, false),
            KernelNote::Restarted(slot) | KernelNote::Resumed(slot) => (slot, false, false),
            KernelNote::Lost { .. } | KernelNote::Held { .. } => return Vec::new(),
        };
        let Some(name) = machine(slot) else { return Vec::new() };
        let on_node = self.pods.iter().filter(|(_, tracked)| tracked.node == name);
        let on_node: Vec<ObjectKey> = on_node.map(|(key, _)| key.clone()).collect();
        let removed: Vec<(ObjectKey, TrackedPod)> = on_node
            .into_iter()
            .filter_map(|key| Some((key.clone(), self.remove_pod(&key)?)))
            .collect();
        if is_down {
            self.down_nodes.insert(name);
        } else {
            self.down_nodes.remove(&name);
        }
        let mut affected = Vec::new();
        for (key, tracked) in removed {
            affected.push(tracked.workload.clone());
            self.insert_pod(key, TrackedPod { crashed: tracked.crashed || crashes, ..tracked });
        }
        affected
    }

    /// Starts, updates or ends the current period during which the workload has too few available pods.
    fn update_gaps(&mut self, workload: &WorkloadKey, at: SimTime) {
        let Some(count) = self.workloads.get_mut(workload) else { return };
        let (available, desired) = (count.available, count.desired);
        let short = available < desired;
        if count.history.start.is_none_or(|start| start.until.is_none()) {
            let start = &mut count.history.start;
            if desired > 0 && start.is_none() {
                *start = Some(AvailabilityGap {
                    from: at,
                    until: None,
                    works: available,
                    wanted: desired,
                });
            }
            if let Some(start) = start.as_mut().filter(|_| !short) {
                start.until = Some(at);
            }
            return;
        }
        match (short, &mut count.open) {
            (true, None) => {
                count.open = Some(AvailabilityGap {
                    from: at,
                    until: None,
                    works: available,
                    wanted: desired,
                })
            }
            (true, Some(gap)) => {
                (gap.works, gap.wanted) = (gap.works.min(available), gap.wanted.max(desired));
            }
            (false, Some(gap)) => {
                let closed = AvailabilityGap { until: Some(at), ..*gap };
                count.open = None;
                // Ignore gaps of zero length.
                count.history.gaps.extend((closed.from < at).then_some(closed));
            }
            (false, None) => {}
        }
    }
}
