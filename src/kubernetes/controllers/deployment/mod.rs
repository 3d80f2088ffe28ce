//! Deployment controller: performs rollouts and rollbacks by scaling ReplicaSets according to the strategy.
//!
//! The controller never modifies pods. It creates one ReplicaSet per template and, one step per sync, scales
//! the new one up and the old ones down. Each ReplicaSet status update triggers the next sync.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! | File | Contents |
//! |---|---|
//! | `sync` | the state machine of one sync, with sequential writes |
//! | `new_replica_set` | finding or creating the new ReplicaSet |
//! | `template_hash` | the template hash and the ReplicaSet that matches it |
//! | `rolling_update` `recreate` | the two strategies |
//! | `proportional_scaling` | proportional scaling during a rollout |
//! | `status` | counts, conditions, the progress deadline |
//! | `revision_history` | revision numbers and cleanup of old ReplicaSets |
//! | `replica_counts` | rollout bounds, replica totals and ReplicaSet ordering |
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/deployment_controller.go.

mod new_replica_set;
pub mod proportional_scaling;
pub mod recreate;
pub mod replica_counts;
pub mod revision_history;
pub mod rolling_update;
pub mod status;
mod sync;
pub mod template_hash;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::api::deployment::StrategyType;
use crate::api::{Deployment, Kind, ObjectKey, Pod, ReplicaSet, Resource};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

pub use sync::DeploymentSync;

#[derive(Clone, Debug)]
pub struct DeploymentController;

impl Controller for DeploymentController {
    type Key = ObjectKey;
    type Progress = DeploymentSync;

    const NAME: &'static str = "deployment-controller";
    const KINDS: &'static [Kind] = &[Kind::Deployment, Kind::ReplicaSet, Kind::Pod];
    /// Source: kubernetes/kubernetes:pkg/controller/deployment/deployment_controller.go
    /// `maxRetries`.
    const MAX_RETRIES: Option<u32> = Some(15);

    fn new(_config: &Config) -> Self {
        DeploymentController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_deployment_syncs
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if change.kind() == Kind::Deployment {
            queue.add(change.key());
        } else if let Some((old, new)) = change.of::<ReplicaSet>() {
            on_replica_set_changed(view, old, new, queue);
        } else if let Some((Some(pod), None)) = change.of::<Pod>() {
            on_pod_deleted(view, pod, queue);
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<DeploymentSync> {
        match view.caches.get::<Deployment>(key) {
            Some(deployment) => DeploymentSync::start_sync(view, deployment),
            None => ReconcilePlan::done(),
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _key: &ObjectKey,
        progress: DeploymentSync,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<DeploymentSync> {
        progress.resume_sync(view, answers)
    }
}

/// Enqueues the ReplicaSet's current and previous owners, or the Deployments that might adopt it.
fn on_replica_set_changed(
    view: &ControllerView<'_>,
    old: Option<&Arc<ReplicaSet>>,
    new: Option<&Arc<ReplicaSet>>,
    queue: &mut QueueHandle<'_, ObjectKey>,
) {
    let owner_key = |rs: Option<&Arc<ReplicaSet>>| rs.and_then(|rs| owning_deployment(view, rs));
    let (old_owner, new_owner) = (owner_key(old), owner_key(new));
    if old_owner != new_owner {
        old_owner.into_iter().for_each(|key| queue.add(key));
    }
    if let Some(key) = new_owner {
        return queue.add(key);
    }
    let Some(rs) = new.filter(|rs| rs.metadata.controller().is_none()) else { return };
    let same = |old: &Arc<ReplicaSet>| {
        old.metadata.labels == rs.metadata.labels
            && old.metadata.owner_references == rs.metadata.owner_references
    };
    if old.is_some_and(same) {
        return;
    }
    view.caches
        .objects_with_matching_selector::<Deployment>(&rs.metadata)
        .for_each(|owner| queue.add(owner.key()));
}

/// The `Recreate` strategy waits until the last old pod is deleted. Before 1.37, any remaining pod
/// suppresses this sync, even an evicted one.
///
/// Source: `deletePod`; kubernetes/kubernetes issue 128798.
fn on_pod_deleted(view: &ControllerView<'_>, pod: &Pod, queue: &mut QueueHandle<'_, ObjectKey>) {
    let owner = pod.metadata.controller().filter(|owner| owner.kind == Kind::ReplicaSet);
    let Some(owner) = owner else { return };
    let key = ObjectKey::new(pod.metadata.namespace.clone(), owner.name.clone());
    let rs = view.caches.get::<ReplicaSet>(&key).filter(|rs| rs.metadata.uid == owner.uid);
    let Some(key) = rs.and_then(|rs| owning_deployment(view, rs)) else { return };
    let Some(deployment) = view.caches.get::<Deployment>(&key) else { return };
    if deployment.spec.strategy.kind != StrategyType::Recreate {
        return;
    }
    let sets = view.caches.controlled_by::<ReplicaSet>(deployment.metadata.uid);
    let mut pods = sets.flat_map(|rs| view.caches.controlled_by::<Pod>(rs.metadata.uid));
    // A pod that is about to be removed triggers the sync itself.
    let is_awaited = |pod: &Arc<Pod>| {
        !pod.is_terminal() || pod.metadata.is_terminating() && pod.metadata.finalizers.is_empty()
    };
    let waits = if view.caches.minor_version < 37 {
        pods.next().is_some()
    } else {
        view.caches.controlled_by::<Pod>(owner.uid).any(is_awaited)
    };
    if !waits {
        queue.add(key);
    }
}

fn owning_deployment(view: &ControllerView<'_>, rs: &ReplicaSet) -> Option<ObjectKey> {
    let owner = rs.metadata.controller().filter(|owner| owner.kind == Kind::Deployment)?;
    let key = ObjectKey::new(rs.metadata.namespace.clone(), owner.name.clone());
    let deployment = view.caches.get::<Deployment>(&key)?;
    (deployment.metadata.uid == owner.uid).then_some(key)
}
