//! DaemonSet controller: runs a pod on every eligible node.
//!
//! Each pod specifies its node through node affinity, and the scheduler binds it. A sync claims pods, finds
//! the current revision, creates and deletes pods, advances any rolling update, prunes the history and
//! updates the status.
//!
//! Soft state: the expectations, the backoff of failed pods and the cached status counts are kept only in
//! memory. A restarted controller starts from a fresh list.
//!
//! | File | Contents |
//! |---|---|
//! | `node_eligibility` | node eligibility, and building the pod for a node |
//! | `plan_pod_changes` | pods to create and delete; rolling updates |
//! | `per_node_status` `status_cache` | per-node status counts, cached between syncs |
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

use crate::api::{DaemonSet, Kind, Node, Object, ObjectKey, Pod, Resource};
use crate::client::BackOff;
use crate::kernel::{OrderedMap, Span};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::expectations::Expectations;
use super::informers::InformerEvent;
use super::pod_control::{
    affected_owners, cached_controller_key, is_relevant_pod_change, owners_to_sync,
};

use node_eligibility::NodeEligibility;
use sync::DaemonSetControllerState;
pub use sync::DaemonSetSync;

/// The initial and maximum backoff before a failed pod is replaced.
/// Source: kubernetes/kubernetes:cmd/kube-controller-manager/app/apps.go
/// (`startDaemonSetController`).
const FAILED_POD_BACKOFF: (Span, Span) = (Span::secs(1), Span::mins(15));

#[derive(Clone, Debug)]
pub struct DaemonSetController {
    state: DaemonSetControllerState,
}

impl Controller for DaemonSetController {
    type Key = ObjectKey;
    type Progress = Box<DaemonSetSync>;

    const NAME: &'static str = "daemonset-controller";
    const ACCOUNT: &'static str = "daemon-set-controller";
    const KINDS: &'static [Kind] =
        &[Kind::DaemonSet, Kind::Pod, Kind::Node, Kind::ControllerRevision];

    fn new(_config: &Config) -> Self {
        let failed_pods_backoff = BackOff::new(FAILED_POD_BACKOFF.0, FAILED_POD_BACKOFF.1);
        let (expectations, status_caches) = (Expectations::default(), OrderedMap::new());
        DaemonSetController {
            state: DaemonSetControllerState { expectations, failed_pods_backoff, status_caches },
        }
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_daemonset_syncs
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.on_pod_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<Node>() {
            self.on_node_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<DaemonSet>() {
            let is_replaced =
                |old: &DaemonSet| new.is_none_or(|new| new.metadata.uid != old.metadata.uid);
            if let Some(old) = old.filter(|old| is_replaced(old)) {
                self.state.expectations.forget(&old.key());
                self.state.status_caches.remove(&old.metadata.uid);
            }
            queue.add(change.key());
        } else if change.old.is_some() || change.object().meta().controller().is_none() {
            // Every change of a revision needs a sync, except its creation by its owner.
            // Source: daemon_controller.go `addHistory`, `updateHistory`, `deleteHistory`.
            let versions =
                (change.old.as_ref().map(Object::meta), change.new.as_ref().map(Object::meta));
            let keys = owners_to_sync::<DaemonSet>(view, versions, |set| &set.spec.selector);
            keys.into_iter().for_each(|key| queue.add(key));
        }
    }

    fn looks_through(&self, view: &ControllerView<'_>, key: &ObjectKey) -> usize {
        let set = view.caches.get::<DaemonSet>(key);
        let pods = set.map_or(0, |set| view.caches.count_controlled_by::<Pod>(set.metadata.uid));
        pods + view.caches.all::<Node>().len()
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<Box<DaemonSetSync>> {
        match view.caches.get::<DaemonSet>(key) {
            Some(set) => DaemonSetSync::start_sync(view, &mut self.state, set),
            None => {
                self.state.expectations.forget(key);
                ReconcilePlan::done()
            }
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _key: &ObjectKey,
        sync: Box<DaemonSetSync>,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<Box<DaemonSetSync>> {
        sync.resume_sync(view, &mut self.state, &answers)
    }
}

impl DaemonSetController {
    fn on_pod_changed(
        &mut self,
        view: &ControllerView<'_>,
        (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if !is_relevant_pod_change(old, new) {
            return;
        }
        let owner_uid = |pod: &Pod| {
            pod.metadata
                .controller()
                .filter(|owner| owner.kind == Kind::DaemonSet)
                .map(|owner| owner.uid)
        };
        if let Some((pod, cache)) =
            old.and_then(|pod| Some((pod, self.state.status_caches.get_mut(&owner_uid(pod)?)?)))
        {
            cache.remove(pod);
        }
        if let Some((pod, cache)) =
            new.and_then(|pod| Some((pod, self.state.status_caches.get_mut(&owner_uid(pod)?)?)))
        {
            cache.add_pod(pod);
        }
        if let Some(pod) = new.or(old)
            && let Some(key) = cached_controller_key::<DaemonSet>(view, &pod.metadata)
        {
            let is_deleted = new.is_none_or(|pod| pod.metadata.is_terminating());
            if is_deleted {
                self.state.expectations.deletion_observed(&key, pod.metadata.uid);
            } else if old.is_none() {
                self.state.expectations.creation_observed(&key);
            }
        }
        let keys = affected_owners::<DaemonSet>(view, (old, new), |set| &set.spec.selector);
        keys.into_iter().for_each(|key| queue.add(key));
    }

    /// Enqueues the DaemonSets for which the node's eligibility changed.
    fn on_node_changed(
        &mut self,
        view: &ControllerView<'_>,
        (old, new): (Option<&Arc<Node>>, Option<&Arc<Node>>),
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let (Some(old), Some(new)) = (old, new)
            && old.metadata.labels == new.metadata.labels
            && old.spec.taints == new.spec.taints
        {
            return;
        }
        if let Some(node) = new.or(old) {
            self.state
                .status_caches
                .values_mut()
                .for_each(|cache| cache.mark_stale(&node.metadata.name));
        }
        for set in view.caches.all::<DaemonSet>().iter() {
            let eligibility = NodeEligibility::of(&set.spec.template.spec);
            let affected = match (old, new) {
                (Some(old), Some(new)) => eligibility.is_affected(old, new),
                (Some(node), None) | (None, Some(node)) => eligibility.verdict(node).run,
                (None, None) => false,
            };
            if affected {
                queue.add(set.key());
            }
        }
    }
}
