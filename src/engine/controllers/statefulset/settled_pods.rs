//! Remembers between syncs which pods of a StatefulSet need nothing, so that a sync evaluates only
//! the others.
//!
//! Upstream goes through all pods in every sync, and a sync here takes that much virtual time. But a
//! large set is synced several times for each pod that starts, and the answer for the rest is the same.

use std::sync::Arc;

use crate::api::stateful_set::StatefulSetStatus;
use crate::api::{ObjectKey, Pod, StatefulSet, Str};
use crate::kernel::{OrderedMap, OrderedSet, Shared};

use super::super::controller_trait::View;
use super::plan_pod_changes::Situation;
use super::pod_identity::{self, parent_and_ordinal, revision_of};
use super::status;

/// A pod whose ordinal lies so far beyond all settled ones stays unsettled, which bounds `gaps`.
const LEAP_MAX: i32 = 10_000;

/// What a pod adds to `replicas`, `readyReplicas`, `availableReplicas` and `updatedReplicas`.
type Counts = [i32; 4];

/// The pods of one set, for as long as its spec and its revision stay the same.
#[derive(Clone, Debug)]
pub(super) struct SettledPods {
    set: Arc<StatefulSet>,
    revision: Str,
    /// The pods that need nothing, by ordinal.
    settled: Shared<OrderedMap<i32, (Str, Counts)>>,
    /// The sum of their counts.
    total: Counts,
    /// The names of all other pods, and of those that changed since the last sync.
    unsettled: OrderedSet<Str>,
    /// The wanted ordinals below `beyond` that have no settled pod.
    gaps: OrderedSet<i32>,
    /// No wanted ordinal from this one on has a settled pod.
    beyond: i32,
}

impl SettledPods {
    /// No pod of the set is known to be settled.
    pub(super) fn new(view: &View<'_>, set: &Arc<StatefulSet>, revision: &Str) -> Self {
        let pods = view.caches.controlled_by::<Pod>(set.metadata.uid);
        SettledPods {
            set: set.clone(),
            revision: revision.clone(),
            settled: Shared::default(),
            total: Counts::default(),
            unsettled: pods.map(|pod| pod.metadata.name.clone()).collect(),
            gaps: OrderedSet::new(),
            beyond: set.spec.start(),
        }
    }

    /// Whether it still holds for the set as it is now.
    pub(super) fn is_of(&self, set: &StatefulSet, revision: &Str) -> bool {
        self.set.metadata.uid == set.metadata.uid
            && self.revision == *revision
            && self.set.spec == set.spec
    }

    /// A pod changed.
    pub(super) fn touch(&mut self, name: &Str) {
        self.unsettle(parent_and_ordinal(name).1);
        self.unsettled.insert(name.clone());
    }

    /// The pod with this ordinal, or one of its claims, changed.
    pub(super) fn unsettle(&mut self, ordinal: i32) {
        let Some((name, counts)) = self.settled.remove(&ordinal) else { return };
        self.total.iter_mut().zip(counts).for_each(|(sum, part)| *sum -= part);
        self.unsettled.insert(name);
        if pod_identity::is_in_range(&self.set.spec, ordinal) {
            self.gaps.insert(ordinal);
        }
    }

    /// Evaluates the unsettled pods; returns those that remain so, by name.
    ///
    /// None: a pod is outdated, misnamed or no longer selected, and the sync must see all pods.
    pub(super) fn refresh(&mut self, view: &View<'_>, of: &Situation<'_>) -> Option<Vec<Arc<Pod>>> {
        let (set, mut remaining) = (of.set, Vec::new());
        let names: Vec<Str> = self.unsettled.iter().cloned().collect();
        for name in names {
            let key = ObjectKey::new(set.metadata.namespace.clone(), name);
            let is_own = |pod: &&Arc<Pod>| {
                pod.metadata.controller().is_some_and(|owner| owner.uid == set.metadata.uid)
            };
            let Some(pod) = view.caches.get::<Pod>(&key).filter(is_own) else {
                self.unsettled.remove(&key.name);
                continue;
            };
            if self.revision != revision_of(pod)
                || !pod_identity::identity_matches(set, pod)
                || !set.spec.selector.matches(&pod.metadata.labels)
            {
                return None;
            }
            if pod_identity::ordinal(pod).saturating_sub(self.beyond) < LEAP_MAX
                && of.is_settled(pod)
            {
                self.settle(pod, of);
            } else {
                remaining.push(pod.clone());
            }
        }
        Some(remaining)
    }

    fn settle(&mut self, pod: &Arc<Pod>, of: &Situation<'_>) {
        let (name, ordinal) = (&pod.metadata.name, pod_identity::ordinal(pod));
        let revisions = (&self.revision, &self.revision, 0);
        let own = status::calculate(of.set, std::slice::from_ref(pod), revisions, of.now);
        let counts =
            [own.replicas, own.ready_replicas, own.available_replicas, own.updated_replicas];
        self.total.iter_mut().zip(counts).for_each(|(sum, part)| *sum += part);
        self.settled.insert(ordinal, (name.clone(), counts));
        self.unsettled.remove(name);
        if pod_identity::is_in_range(&of.set.spec, ordinal) {
            self.gaps.extend(self.beyond..ordinal);
            self.gaps.remove(&ordinal);
            self.beyond = self.beyond.max(ordinal.saturating_add(1));
        }
    }

    /// The wanted ordinals that have no settled pod, in order.
    pub(super) fn open_ordinals(&self) -> impl Iterator<Item = i32> {
        let is_wanted = |ordinal: &i32| pod_identity::is_in_range(&self.set.spec, *ordinal);
        let rest = (self.beyond..=i32::MAX).take_while(is_wanted);
        let is_open = |ordinal: &i32| !self.settled.contains_key(ordinal);
        self.gaps.iter().copied().chain(rest.filter(is_open))
    }

    /// Adds the settled pods to a status that counts the others.
    pub(super) fn add_to(&self, status: &mut StatefulSetStatus) {
        let [replicas, ready, available, updated] = self.total;
        status.replicas += replicas;
        status.ready_replicas += ready;
        status.available_replicas += available;
        status.current_replicas += updated;
        status.updated_replicas += updated;
    }
}
