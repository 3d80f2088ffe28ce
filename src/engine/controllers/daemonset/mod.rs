//! DaemonSet controller: runs a pod on every eligible node.
//!
//! It makes a pod for each such node and leaves the binding to the scheduler; the pod's affinity
//! names the node. One look: claim, find the revision of the template, make and delete what differs,
//! then the next step of an update, the history, the status.
//!
//! Soft state: what was made or deleted and is not yet seen in the cache, how long failed pods
//! must wait, and the counts. A restarted controller looks at a fresh list.
//!
//! | file | what lives there |
//! |---|---|
//! | `node_eligibility` | eligible nodes; the pod for one node |
//! | `plan_pod_changes` | pods to create and delete; rolling updates |
//! | `per_node_status` `status_cache` | each node's status counts; their cache between syncs |
//! | `sync` | the state machine of one sync |
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon.

pub mod node_eligibility;
mod per_node_status;
pub mod plan_pod_changes;
mod status_cache;
mod sync;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::api::{DaemonSet, Kind, Node, ObjectKey, Pod, Resource};
use crate::client::BackOff;
use crate::kernel::{OrderedMap, Span};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::expectations::Expectations;
use super::informers::Change;
use super::pod_control::{concerned, matters, owner_of};

use node_eligibility::Eligibility;
use sync::Memory;
pub use sync::SyncState;

#[doc(hidden)]
pub use crate::aliases::controllers_daemonset::*;

/// How long a failed pod stays at first, and at most.
/// Source: kubernetes/kubernetes:cmd/kube-controller-manager/app/apps.go
/// (`startDaemonSetController`).
const FAILED_PODS: (Span, Span) = (Span::secs(1), Span::mins(15));

/// The DaemonSet controller.
#[derive(Clone, Debug)]
pub struct DaemonSetController {
    memory: Memory,
}

impl Controller for DaemonSetController {
    type Key = ObjectKey;
    type Progress = Box<SyncState>;

    const NAME: &'static str = "daemonset-controller";
    const ACCOUNT: &'static str = "daemon-set-controller";
    const KINDS: &'static [Kind] = &[Kind::DaemonSet, Kind::Pod, Kind::Node];

    fn new(_config: &Config) -> Self {
        let failed = BackOff::new(FAILED_PODS.0, FAILED_PODS.1);
        let (expectations, tallies) = (Expectations::default(), OrderedMap::new());
        DaemonSetController { memory: Memory { expectations, failed, tallies } }
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_daemonset_syncs
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.pod_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<Node>() {
            self.node_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<DaemonSet>() {
            let another =
                |old: &DaemonSet| new.is_none_or(|new| new.metadata.uid != old.metadata.uid);
            if let Some(old) = old.filter(|old| another(old)) {
                self.memory.expectations.forget(&old.key());
                self.memory.tallies.remove(&old.metadata.uid);
            }
            queue.add(change.key());
        }
    }

    fn looks_through(&self, view: &View<'_>, key: &ObjectKey) -> usize {
        let set = view.caches.get::<DaemonSet>(key);
        let pods = set.map_or(0, |set| view.caches.count_controlled_by::<Pod>(set.metadata.uid));
        pods + view.caches.all::<Node>().len()
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Box<SyncState>> {
        match view.caches.get::<DaemonSet>(key) {
            Some(set) => SyncState::begin(view, &mut self.memory, set),
            None => {
                self.memory.expectations.forget(key);
                Plan::done()
            }
        }
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        _key: &ObjectKey,
        look: Box<SyncState>,
        answers: Vec<Answer>,
    ) -> Plan<Box<SyncState>> {
        look.answered(view, &mut self.memory, &answers)
    }
}

impl DaemonSetController {
    fn pod_changed(
        &mut self,
        view: &View<'_>,
        (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
        queue: &mut Queue<'_, ObjectKey>,
    ) {
        if !matters(old, new) {
            return;
        }
        let set_of = |pod: &Pod| {
            pod.metadata.controller().filter(|own| own.kind == Kind::DaemonSet).map(|own| own.uid)
        };
        if let Some((pod, tally)) =
            old.and_then(|pod| Some((pod, self.memory.tallies.get_mut(&set_of(pod)?)?)))
        {
            tally.remove(pod);
        }
        if let Some((pod, tally)) =
            new.and_then(|pod| Some((pod, self.memory.tallies.get_mut(&set_of(pod)?)?)))
        {
            tally.add(pod);
        }
        if let Some(pod) = new.or(old)
            && let Some(key) = owner_of::<DaemonSet>(view, &pod.metadata)
        {
            let goes = new.is_none_or(|pod| pod.metadata.is_terminating());
            if goes {
                self.memory.expectations.deletion_observed(&key, pod.metadata.uid);
            } else if old.is_none() {
                self.memory.expectations.creation_observed(&key);
            }
        }
        let keys = concerned::<DaemonSet>(view, (old, new), |set| &set.spec.selector);
        keys.into_iter().for_each(|key| queue.add(key));
    }

    /// A node concerns the sets that it suits now and did not before, or the other way round.
    fn node_changed(
        &mut self,
        view: &View<'_>,
        (old, new): (Option<&Arc<Node>>, Option<&Arc<Node>>),
        queue: &mut Queue<'_, ObjectKey>,
    ) {
        if let (Some(old), Some(new)) = (old, new)
            && old.metadata.labels == new.metadata.labels
            && old.spec.taints == new.spec.taints
        {
            return;
        }
        if let Some(node) = new.or(old) {
            self.memory.tallies.values_mut().for_each(|tally| tally.touch(&node.metadata.name));
        }
        for set in view.caches.all::<DaemonSet>().iter() {
            let eligibility = Eligibility::of(&set.spec.template.spec);
            let concerns = match (old, new) {
                (Some(old), Some(new)) => eligibility.is_affected(old, new),
                (Some(node), None) | (None, Some(node)) => eligibility.verdict(node).run,
                (None, None) => false,
            };
            if concerns {
                queue.add(set.key());
            }
        }
    }
}
