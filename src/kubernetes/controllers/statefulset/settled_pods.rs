//! Caches which pods of a StatefulSet are settled (need no action), so that a sync evaluates only the others.
//!
//! Upstream scans all pods in every sync, and a sync here costs the same simulated time. But a large
//! StatefulSet is synced several times per starting pod, with the same result for all other pods.

use std::sync::Arc;

use crate::api::stateful_set::{StatefulSetStatus, UpdateStrategyType};
use crate::api::{ObjectKey, Pod, StatefulSet, Str};
use crate::kernel::{OrderedMap, OrderedSet, Shared};

use super::super::controller_trait::ControllerView;
use super::plan_pod_changes::{StatefulSetSnapshot, max_unavailable};
use super::pod_identity::{self, parse_set_name_and_ordinal, pod_revision_label};
use super::status;

/// A pod whose ordinal is this far above the highest cached ordinal is not cached, which bounds the size of
/// `gaps`.
const MAX_ORDINAL_GAP: i32 = 10_000;

/// A pod's contribution to `replicas`, `readyReplicas`, `availableReplicas`, `currentReplicas` and
/// `updatedReplicas`.
type StatusCounters = [i32; 5];

/// A cache of the pods of one StatefulSet that need no action. It is valid while the spec and revisions are
/// unchanged.
#[derive(Clone, Debug)]
pub(super) struct SettledPods {
    set: Arc<StatefulSet>,
    /// The names of the StatefulSet's current revision and of the revision that it is being updated to.
    revisions: [Str; 2],
    /// The pods that need no action, by ordinal.
    settled: Shared<OrderedMap<i32, (Arc<Pod>, StatusCounters)>>,
    /// The ordinals, within the desired range, of the cached pods that are unavailable.
    unavailable: Shared<OrderedSet<i32>>,
    /// The ordinals, within the desired range, of the cached pods that are available but outdated.
    outdated: Shared<OrderedSet<i32>>,
    /// The number of cached pods per revision.
    by_revision: OrderedMap<Str, usize>,
    /// The sum of the status counters of all cached pods.
    total: StatusCounters,
    /// The names of the pods that the next sync must evaluate, including those changed since the last sync.
    unsettled: OrderedSet<Str>,
    /// The ordinals in the desired range, below `settled_end`, that have no cached pod.
    gaps: OrderedSet<i32>,
    /// An exclusive upper bound on the ordinals of the cached pods in the desired range.
    settled_end: i32,
}

impl SettledPods {
    /// Creates an empty cache, so that every pod must be evaluated.
    pub(super) fn new(
        view: &ControllerView<'_>,
        set: &Arc<StatefulSet>,
        revisions: &[Str; 2],
    ) -> Self {
        let pods = view.caches.controlled_by::<Pod>(set.metadata.uid);
        SettledPods {
            set: set.clone(),
            revisions: revisions.clone(),
            settled: Shared::default(),
            unavailable: Shared::default(),
            outdated: Shared::default(),
            by_revision: OrderedMap::new(),
            total: StatusCounters::default(),
            unsettled: pods.map(|pod| pod.metadata.name.clone()).collect(),
            gaps: OrderedSet::new(),
            settled_end: set.spec.start(),
        }
    }

    pub(super) fn is_valid_for(&self, set: &StatefulSet, revisions: &[Str; 2]) -> bool {
        self.set.metadata.uid == set.metadata.uid
            && self.revisions == *revisions
            && self.set.spec == set.spec
    }

    pub(super) fn invalidate_pod(&mut self, name: &Str) {
        self.invalidate_ordinal(parse_set_name_and_ordinal(name).1);
        self.unsettled.insert(name.clone());
    }

    /// Invalidates the cache entry for this ordinal. Call this when the pod or one of its claims changes.
    pub(super) fn invalidate_ordinal(&mut self, ordinal: i32) {
        let Some((pod, counts)) = self.settled.remove(&ordinal) else { return };
        self.total.iter_mut().zip(counts).for_each(|(sum, part)| *sum -= part);
        self.unsettled.insert(pod.metadata.name.clone());
        self.unavailable.remove(&ordinal);
        self.outdated.remove(&ordinal);
        if let Some(count) = self.by_revision.get_mut(pod_revision_label(&pod)) {
            *count -= 1;
        }
        self.by_revision.retain(|_, count| *count > 0);
        if pod_identity::is_in_range(&self.set.spec, ordinal) {
            self.gaps.insert(ordinal);
        }
    }

    /// Re-evaluates the pods that are not cached and returns those that may still need action, sorted by
    /// name.
    ///
    /// Returns `None` if a pod is misnamed or no longer matches the selector, which requires a full sync.
    pub(super) fn reevaluate_pods(
        &mut self,
        view: &ControllerView<'_>,
        state: &StatefulSetSnapshot<'_>,
    ) -> Option<Vec<Arc<Pod>>> {
        let (set, mut remaining) = (state.set, Vec::new());
        let names: Vec<Str> = self.unsettled.iter().cloned().collect();
        for name in names {
            let key = ObjectKey::new(set.metadata.namespace.clone(), name);
            let is_owned = |pod: &&Arc<Pod>| {
                pod.metadata.controller().is_some_and(|owner| owner.uid == set.metadata.uid)
            };
            let Some(pod) = view.caches.get::<Pod>(&key).filter(is_owned) else {
                self.unsettled.remove(&key.name);
                continue;
            };
            if !pod_identity::has_matching_identity(set, pod)
                || !set.spec.selector.matches(&pod.metadata.labels)
            {
                return None;
            }
            if pod_identity::ordinal(pod).saturating_sub(self.settled_end) < MAX_ORDINAL_GAP
                && state.is_settled(pod)
            {
                self.mark_settled(pod, state);
            } else {
                remaining.push(pod.clone());
            }
        }
        Some(remaining)
    }

    fn mark_settled(&mut self, pod: &Arc<Pod>, state: &StatefulSetSnapshot<'_>) {
        let (name, ordinal) = (&pod.metadata.name, pod_identity::ordinal(pod));
        let revisions = (&self.revisions[0], &self.revisions[1], 0);
        let pod_status =
            status::calculate_status(state.set, std::slice::from_ref(pod), revisions, state.now);
        let counts = [
            pod_status.replicas,
            pod_status.ready_replicas,
            pod_status.available_replicas,
            pod_status.current_replicas,
            pod_status.updated_replicas,
        ];
        self.total.iter_mut().zip(counts).for_each(|(sum, part)| *sum += part);
        self.settled.insert(ordinal, (pod.clone(), counts));
        *self.by_revision.entry(pod_revision_label(pod).into()).or_default() += 1;
        self.unsettled.remove(name);
        if pod_identity::is_in_range(&state.set.spec, ordinal) {
            if state.is_unavailable(pod) {
                self.unavailable.insert(ordinal);
            } else if self.revisions[1] != pod_revision_label(pod) {
                self.outdated.insert(ordinal);
            }
            self.gaps.extend(self.settled_end..ordinal);
            self.gaps.remove(&ordinal);
            self.settled_end = self.settled_end.max(ordinal.saturating_add(1));
        }
    }

    /// Returns the cached pods that the rolling update must consider: all unavailable pods, and the
    /// `maxUnavailable` outdated pods with the highest ordinals.
    pub(super) fn rolling_update_candidates(
        &self,
        state: &StatefulSetSnapshot<'_>,
        others: &[Arc<Pod>],
    ) -> Vec<Arc<Pod>> {
        let (spec, [current, update]) = (&state.set.spec, &self.revisions);
        let is_updated = current == update
            && self.by_revision.keys().all(|revision| revision == update)
            && others.iter().all(|pod| *update == pod_revision_label(pod));
        if is_updated || spec.update_strategy.kind != UpdateStrategyType::RollingUpdate {
            return Vec::new();
        }
        let bounds = spec.update_strategy.rolling_update.as_ref().filter(|_| state.max_unavailable);
        let max = max_unavailable(
            bounds.and_then(|bounds| bounds.max_unavailable.as_ref()),
            spec.replicas,
        );
        let ordinals = self.unavailable.iter().chain(self.outdated.iter().rev().take(max));
        ordinals
            .filter_map(|ordinal| self.settled.get(ordinal))
            .map(|(pod, _)| pod.clone())
            .collect()
    }

    /// Whether any cached pod uses this revision.
    pub(super) fn uses_revision(&self, revision: &Str) -> bool {
        self.by_revision.contains_key(revision)
    }

    /// Returns the ordinals in the desired range that have no cached pod, in ascending order.
    pub(super) fn unsettled_ordinals(&self) -> impl Iterator<Item = i32> {
        let in_range = |ordinal: &i32| pod_identity::is_in_range(&self.set.spec, *ordinal);
        let rest = (self.settled_end..=i32::MAX).take_while(in_range);
        let is_open = |ordinal: &i32| !self.settled.contains_key(ordinal);
        self.gaps.iter().copied().chain(rest.filter(is_open))
    }

    /// Adds the counts of the cached pods to a status that was computed from the other pods.
    pub(super) fn add_to_status(&self, status: &mut StatefulSetStatus) {
        let [replicas, ready, available, current, updated] = self.total;
        status.replicas += replicas;
        status.ready_replicas += ready;
        status.available_replicas += available;
        status.current_replicas += current;
        status.updated_replicas += updated;
    }
}
