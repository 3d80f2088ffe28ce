//! Creates missing pods and deletes surplus ones.
//!
//! Pods are created in batches of 1, 2, 4, 8 and so on. If a quota or admission rule rejects the first, the
//! rest would fail too, so they are not sent.
//!
//! Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set.go (`manageReplicas`,
//! `slowStartBatch`) and pkg/controller/controller_utils.go (`RealPodControl`).

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, ObjectMeta, Pod, ReplicaSet, Resource};
use crate::wire::api::{ApiCall, DeleteOptions, Status, StatusReason};
use crate::wire::decision_reasons::DecisionReason;

use super::super::controller_ref_manager::owner_reference;
use super::super::controller_trait::{CallResult, ControllerView, EventBuilder, ReconcilePlan};
use super::super::pod_control::{record_pod_creations, record_pod_deletions};
use super::deletion_order::{DeletionOrder, rank_pods_to_delete};
use super::{ReplicaSetController, ReplicaSetLike, ReplicaSetPhase, ReplicaSetSync};

/// The maximum number of pods that one sync creates or deletes.
/// Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set.go `BurstReplicas`.
pub(super) const BURST_REPLICAS: usize = 500;
/// Source: kubernetes/kubernetes:pkg/controller/controller_utils.go `SlowStartInitialBatchSize`.
pub(super) const SLOW_START_INITIAL_BATCH_SIZE: usize = 1;

#[derive(Clone, Copy, Debug)]
pub(super) struct SlowStartBatch {
    size: usize,
    /// The number of pods left for later batches.
    remaining: usize,
}

impl<O: ReplicaSetLike> ReplicaSetController<O> {
    /// Creates or deletes pods to match the replica count, then updates the status.
    pub(super) fn manage_replicas(
        &mut self,
        view: &ControllerView<'_>,
        sync: ReplicaSetSync,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let current = sync.pods.counts(&sync.rs, view.now).replicas;
        let current = usize::try_from(current).unwrap_or(0);
        let desired = usize::try_from(sync.rs.spec.replicas).unwrap_or(0);
        if !sync.may_manage || current == desired {
            return Self::update_status(view, sync, false);
        }
        let key = sync.rs.key();
        if current < desired {
            let count = (desired - current).min(BURST_REPLICAS);
            self.expectations.expect_creations(&key, count, view.now);
            let size = SLOW_START_INITIAL_BATCH_SIZE.min(count);
            Self::create_batch(sync, SlowStartBatch { size, remaining: count - size })
        } else {
            self.delete_pods(view, sync, (current - desired).min(BURST_REPLICAS))
        }
    }

    fn create_batch(
        mut sync: ReplicaSetSync,
        batch: SlowStartBatch,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let call = ApiCall::Create { object: pod_from_template(O::KIND, &sync.rs).into() };
        sync.phase = ReplicaSetPhase::Create(batch);
        ReconcilePlan::then(vec![call; batch.size], sync)
    }

    pub(super) fn on_pods_created(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
        mut sync: ReplicaSetSync,
        batch: SlowStartBatch,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let mut events = EventBuilder::about(O::KIND, &sync.rs.metadata);
        let errors = record_pod_creations(&mut events, &answers);
        sync.record_failure(&errors);
        let missing = errors.len();
        if missing > 0 {
            // The informer will never report the failed or skipped creations.
            self.expectations.creations_observed(key, missing + batch.remaining);
        }
        if missing > 0 || batch.remaining == 0 {
            return Self::update_status(view, sync, false).with_events(events.said);
        }
        let size = (batch.size * 2).min(batch.remaining);
        Self::create_batch(sync, SlowStartBatch { size, remaining: batch.remaining - size })
            .with_events(events.said)
    }

    fn delete_pods(
        &mut self,
        view: &ControllerView<'_>,
        mut sync: ReplicaSetSync,
        count: usize,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let ranking = DeletionOrder::at(view.now);
        let related = related_replica_sets(view, &sync.rs);
        let related =
            related.iter().flat_map(|rs| view.caches.controlled_by::<Pod>(rs.metadata.uid));
        let (pods, criteria) =
            rank_pods_to_delete(sync.pods.as_pod_slice(), related, count, ranking);
        let reason = criteria
            .map(|criteria| DecisionReason::PodDeletion(criteria).about(O::KIND, sync.rs.key()));
        let uids = pods.iter().map(|pod| pod.metadata.uid);
        self.expectations.expect_deletions(&sync.rs.key(), uids, view.now);
        let delete = |pod: &Arc<Pod>| ApiCall::Delete {
            kind: Kind::Pod,
            key: pod.key(),
            options: DeleteOptions::default(),
        };
        let calls = pods.iter().map(delete).collect();
        sync.phase = ReplicaSetPhase::Delete(pods);
        ReconcilePlan::then(calls, sync).because(reason)
    }

    pub(super) fn on_pods_deleted(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
        mut sync: ReplicaSetSync,
        pods: Vec<Arc<Pod>>,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let mut events = EventBuilder::about(O::KIND, &sync.rs.metadata);
        let expectations = (&mut self.expectations, key);
        sync.record_failure(&record_pod_deletions(&mut events, expectations, &pods, &answers));
        Self::update_status(view, sync, false).with_events(events.said)
    }
}

impl ReplicaSetSync {
    /// Keeps the first error for the ReplicaFailure condition.
    fn record_failure(&mut self, errors: &[&Status]) {
        if let Some(first) = errors.first() {
            self.failure.get_or_insert_with(|| first.message.clone());
        }
    }
}

/// The ReplicaSets of the same Deployment, including this one.
fn related_replica_sets(view: &ControllerView<'_>, rs: &Arc<ReplicaSet>) -> Vec<Arc<ReplicaSet>> {
    match rs.metadata.controller() {
        Some(owner) => view.caches.controlled_by::<ReplicaSet>(owner.uid).cloned().collect(),
        None => vec![rs.clone()],
    }
}

/// Builds a pod from the template, controlled by the ReplicaSet or ReplicationController.
pub fn pod_from_template(kind: Kind, rs: &ReplicaSet) -> Pod {
    let template = &rs.spec.template;
    let metadata = ObjectMeta {
        generate_name: format!("{}-", rs.metadata.name).into(),
        namespace: rs.metadata.namespace.clone(),
        labels: template.metadata.labels.clone(),
        annotations: template.metadata.annotations.clone(),
        owner_references: vec![owner_reference(kind, &rs.metadata)].into(),
        ..ObjectMeta::default()
    };
    Pod { metadata, spec: template.spec.clone(), ..Pod::default() }
}

/// Whether the request was rejected because the namespace is terminating.
///
/// Simplified: matches the message; upstream checks the status cause `NamespaceTerminating`.
pub fn is_namespace_terminating(status: &Status) -> bool {
    status.reason == StatusReason::Forbidden
        && status.message.contains("because it is being terminated")
}
