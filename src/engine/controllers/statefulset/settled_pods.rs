//! Remembers between syncs which pods of a StatefulSet need nothing, so that a sync evaluates only
//! the others.
//!
//! Upstream goes through all pods in every sync, and a sync here takes that much virtual time. But a
//! large set is synced several times for each pod that starts, and the answer for the rest is the same.

use std::sync::Arc;

use crate::api::stateful_set::{StatefulSetStatus, UpdateStrategyType};
use crate::api::{ObjectKey, Pod, StatefulSet, Str};
use crate::kernel::{OrderedMap, OrderedSet, Shared};

use super::super::controller_trait::View;
use super::plan_pod_changes::{Situation, max_unavailable};
use super::pod_identity::{self, parent_and_ordinal, revision_of};
use super::status;

/// A pod whose ordinal lies so far beyond all settled ones stays unsettled, which bounds `gaps`.
const LEAP_MAX: i32 = 10_000;

/// What a pod adds to `replicas`, `readyReplicas`, `availableReplicas`, `currentReplicas` and
/// `updatedReplicas`.
type Counts = [i32; 5];

/// The pods of one set, for as long as its spec and its revisions stay the same.
#[derive(Clone, Debug)]
pub(super) struct SettledPods {
    set: Arc<StatefulSet>,
    /// The current revision and that of the update.
    revisions: [Str; 2],
    /// The pods that need nothing, by ordinal.
    settled: Shared<OrderedMap<i32, (Arc<Pod>, Counts)>>,
    /// The wanted ordinals of those that are unavailable.
    unavailable: Shared<OrderedSet<i32>>,
    /// The wanted ordinals of those that are available and outdated.
    outdated: Shared<OrderedSet<i32>>,
    /// How many of them have each revision.
    by_revision: OrderedMap<Str, usize>,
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
    pub(super) fn new(view: &View<'_>, set: &Arc<StatefulSet>, revisions: &[Str; 2]) -> Self {
        let pods = view.caches.controlled_by::<Pod>(set.metadata.uid);
        SettledPods {
            set: set.clone(),
            revisions: revisions.clone(),
            settled: Shared::default(),
            unavailable: Shared::default(),
            outdated: Shared::default(),
            by_revision: OrderedMap::new(),
            total: Counts::default(),
            unsettled: pods.map(|pod| pod.metadata.name.clone()).collect(),
            gaps: OrderedSet::new(),
            beyond: set.spec.start(),
        }
    }

    /// Whether it still holds for the set as it is now.
    pub(super) fn is_of(&self, set: &StatefulSet, revisions: &[Str; 2]) -> bool {
        self.set.metadata.uid == set.metadata.uid
            && self.revisions == *revisions
            && self.set.spec == set.spec
    }

    /// A pod changed.
    pub(super) fn touch(&mut self, name: &Str) {
        self.unsettle(parent_and_ordinal(name).1);
        self.unsettled.insert(name.clone());
    }

    /// The pod with this ordinal, or one of its claims, changed.
    pub(super) fn unsettle(&mut self, ordinal: i32) {
        let Some((pod, counts)) = self.settled.remove(&ordinal) else { return };
        self.total.iter_mut().zip(counts).for_each(|(sum, part)| *sum -= part);
        self.unsettled.insert(pod.metadata.name.clone());
        self.unavailable.remove(&ordinal);
        self.outdated.remove(&ordinal);
        if let Some(count) = self.by_revision.get_mut(revision_of(&pod)) {
            *count -= 1;
        }
        self.by_revision.retain(|_, count| *count > 0);
        if pod_identity::is_in_range(&self.set.spec, ordinal) {
            self.gaps.insert(ordinal);
        }
    }

    /// Evaluates the unsettled pods; returns those that remain so, by name.
    ///
    /// None: a pod is misnamed or no longer selected, and the sync must see all pods.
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
            if !pod_identity::identity_matches(set, pod)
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
        let revisions = (&self.revisions[0], &self.revisions[1], 0);
        let own = status::calculate(of.set, std::slice::from_ref(pod), revisions, of.now);
        let counts = [
            own.replicas,
            own.ready_replicas,
            own.available_replicas,
            own.current_replicas,
            own.updated_replicas,
        ];
        self.total.iter_mut().zip(counts).for_each(|(sum, part)| *sum += part);
        self.settled.insert(ordinal, (pod.clone(), counts));
        *self.by_revision.entry(revision_of(pod).into()).or_default() += 1;
        self.unsettled.remove(name);
        if pod_identity::is_in_range(&of.set.spec, ordinal) {
            if of.is_unavailable(pod) {
                self.unavailable.insert(ordinal);
            } else if self.revisions[1] != revision_of(pod) {
                self.outdated.insert(ordinal);
            }
            self.gaps.extend(self.beyond..ordinal);
            self.gaps.remove(&ordinal);
            self.beyond = self.beyond.max(ordinal.saturating_add(1));
        }
    }

    /// The settled pods that decide what a rolling update deletes next: all that are unavailable, and
    /// as many of the highest outdated ones as it may delete at once.
    pub(super) fn deciding_update(&self, of: &Situation<'_>, others: &[Arc<Pod>]) -> Vec<Arc<Pod>> {
        let (spec, [current, update]) = (&of.set.spec, &self.revisions);
        let is_updated = current == update
            && self.by_revision.keys().all(|revision| revision == update)
            && others.iter().all(|pod| *update == revision_of(pod));
        if is_updated || spec.update_strategy.kind != UpdateStrategyType::RollingUpdate {
            return Vec::new();
        }
        let bounds = spec.update_strategy.rolling_update.as_ref().filter(|_| of.max_unavailable);
        let most =
            max_unavailable(bounds.and_then(|it| it.max_unavailable.as_ref()), spec.replicas);
        let ordinals = self.unavailable.iter().chain(self.outdated.iter().rev().take(most));
        ordinals.filter_map(|it| self.settled.get(it)).map(|(pod, _)| pod.clone()).collect()
    }

    /// Whether a settled pod has this revision.
    pub(super) fn uses(&self, revision: &Str) -> bool {
        self.by_revision.contains_key(revision)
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
        let [replicas, ready, available, current, updated] = self.total;
        status.replicas += replicas;
        status.ready_replicas += ready;
        status.available_replicas += available;
        status.current_replicas += current;
        status.updated_replicas += updated;
    }
}
