//! Caches a DaemonSet's status counts between syncs, so that only changed nodes are re-evaluated.
//!
//! Upstream goes through all nodes in every sync, and a look here takes that much virtual time. But with
//! 5,000 nodes a set is looked at thousands of times while its pods start, and the answer is the same.

use std::sync::Arc;

use crate::api::daemon_set::DaemonSetStatus;
use crate::api::{DaemonSet, Node, ObjectKey, Pod, Str};
use crate::kernel::{OrderedMap, OrderedSet};

use super::super::controller_trait::View;
use super::node_eligibility::target_node;
use super::per_node_status::Counts;
use super::plan_pod_changes::Survey;

/// What stands under the name of one node, whether that is there or not.
#[derive(Clone, Debug, Default)]
struct Place {
    pods: Vec<Arc<Pod>>,
    counts: Counts,
}

/// The pods of one set by their nodes, and what they come to.
#[derive(Clone, Debug)]
pub(super) struct Tally {
    /// The set and the hash of its revision, as they were when it was made.
    set: Arc<DaemonSet>,
    hash: Str,
    places: OrderedMap<Str, Place>,
    sum: Counts,
    /// Where something has changed, or will by time alone.
    stale: OrderedSet<Str>,
    /// Where a pod may have to come or go.
    unsettled: OrderedSet<Str>,
    /// Where a pod of an older revision is.
    outdated: OrderedSet<Str>,
    /// Whether a pod of the set was seen that does not fit its selector: all is counted anew then.
    has_strays: bool,
}

impl Tally {
    /// Everything is still to be counted.
    pub(super) fn new(view: &View<'_>, set: &Arc<DaemonSet>, hash: Str) -> Self {
        let mut tally = Tally {
            set: set.clone(),
            hash,
            places: OrderedMap::new(),
            sum: Counts::default(),
            stale: view.caches.all::<Node>().iter().map(|own| own.metadata.name.clone()).collect(),
            unsettled: OrderedSet::new(),
            outdated: OrderedSet::new(),
            has_strays: false,
        };
        view.caches.controlled_by::<Pod>(set.metadata.uid).for_each(|pod| tally.add(pod));
        tally
    }

    /// Whether it can go on counting for this state of its set.
    pub(super) fn is_of(&self, set: &DaemonSet, hash: &Str) -> bool {
        !self.has_strays && self.hash == *hash && self.set.spec == set.spec
    }

    /// Whether no pod is to be released by a set with this selector.
    pub(super) fn all_fit(&self, set: &DaemonSet) -> bool {
        !self.has_strays && self.set.spec.selector == set.spec.selector
    }

    /// A pod of the set is there, or has changed after [`Tally::remove`].
    pub(super) fn add(&mut self, pod: &Arc<Pod>) {
        if !self.set.spec.selector.matches(&pod.metadata.labels) {
            self.has_strays = true;
        } else if let Some(node) = target_node(pod) {
            self.places.entry(node.clone()).or_default().pods.push(pod.clone());
            self.touch(node);
        }
    }

    /// A pod is no longer as it was.
    pub(super) fn remove(&mut self, pod: &Pod) {
        let Some(node) = target_node(pod) else { return };
        if let Some(place) = self.places.get_mut(node) {
            place.pods.retain(|own| own.metadata.uid != pod.metadata.uid);
        }
        self.touch(node);
    }

    /// A node has come, gone or changed.
    pub(super) fn touch(&mut self, node: &Str) {
        self.stale.insert(node.clone());
    }

    /// Counts what has changed.
    pub(super) fn refresh(&mut self, view: &View<'_>) {
        let stale = std::mem::take(&mut self.stale);
        let survey = self.survey(view, &stale);
        let found: Vec<_> = stale.iter().map(|node| survey.standing(node)).collect();
        for (node, standing) in stale.iter().zip(found) {
            let place = self.places.entry(node.clone()).or_default();
            self.sum
                .replace(std::mem::replace(&mut place.counts, standing.counts), standing.counts);
            if place.pods.is_empty() && standing.counts == Counts::default() {
                self.places.remove(node);
            }
            let lists = [
                (&mut self.unsettled, standing.is_unsettled),
                (&mut self.outdated, standing.is_outdated),
                (&mut self.stale, standing.waits),
            ];
            for (list, belongs) in lists {
                if belongs {
                    list.insert(node.clone());
                } else {
                    list.remove(node);
                }
            }
        }
    }

    fn survey<'a>(&'a self, view: &View<'a>, names: &OrderedSet<Str>) -> Survey<'a> {
        let nodes =
            names.iter().filter_map(|name| view.caches.get(&ObjectKey::new("", name.clone())));
        let pods = names.iter().filter_map(|name| self.places.get(name)).flat_map(|own| &own.pods);
        Survey::new(&self.set, self.hash.clone(), nodes, pods, view.now)
    }

    /// The nodes for which the standing order may have work; it has none for the others.
    pub(super) fn unsettled<'a>(&'a self, view: &View<'a>) -> Survey<'a> {
        self.survey(view, &self.unsettled)
    }

    /// Whether an update has anything to replace.
    pub(super) fn has_old_pods(&self) -> bool {
        !self.outdated.is_empty()
    }

    /// See [`Counts::status`].
    pub(super) fn status(&self, set: &DaemonSet, collisions: i32, acted: bool) -> DaemonSetStatus {
        self.sum.status(set, collisions, acted)
    }
}
