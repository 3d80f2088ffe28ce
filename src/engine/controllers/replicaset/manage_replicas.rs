//! Creates missing pods and deletes surplus ones.
//!
//! Pods are made in batches of 1, 2, 4, 8 …: when the first one is refused (a quota, an admission
//! rule), the others would be too, and the API server is spared the storm.
//!
//! Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set.go (`manageReplicas`,
//! `slowStartBatch`) and pkg/controller/controller_utils.go (`RealPodControl`).

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, ObjectMeta, Pod, ReplicaSet, Resource};
use crate::wire::api::{ApiCall, DeleteOptions, Status, StatusReason};

use super::super::controller_ref_manager::owner_reference;
use super::super::controller_trait::{Answer, Plan, View, Voice};
use super::super::pod_control::{creations, deletions};
use super::deletion_order::{Ranking, pods_to_delete};
use super::{Phase, ReplicaSetController, Replicated, SyncState};

/// Most pods that one look makes or deletes.
/// Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set.go `BurstReplicas`.
pub(super) const BURST_REPLICAS: usize = 500;
/// Size of the first batch.
/// Source: kubernetes/kubernetes:pkg/controller/controller_utils.go `SlowStartInitialBatchSize`.
pub(super) const SLOW_START_INITIAL_BATCH_SIZE: usize = 1;

/// Pods that are being made.
#[derive(Clone, Copy, Debug)]
pub(super) struct Batch {
    /// Of this batch.
    size: usize,
    /// Of later ones.
    left: usize,
}

impl<O: Replicated> ReplicaSetController<O> {
    /// Makes or deletes what differs; then the status.
    pub(super) fn manage(&mut self, view: &View<'_>, look: SyncState) -> Plan<SyncState> {
        let have = look.pods.counts(&look.rs, view.now).replicas;
        let have = usize::try_from(have).unwrap_or(0);
        let want = usize::try_from(look.rs.spec.replicas).unwrap_or(0);
        if !look.may_manage || have == want {
            return Self::report(view, look, false);
        }
        let key = look.rs.key();
        if have < want {
            let count = (want - have).min(BURST_REPLICAS);
            self.expectations.expect_creations(&key, count, view.now);
            let size = SLOW_START_INITIAL_BATCH_SIZE.min(count);
            Self::create(look, Batch { size, left: count - size })
        } else {
            self.delete(view, look, (have - want).min(BURST_REPLICAS))
        }
    }

    fn create(mut look: SyncState, batch: Batch) -> Plan<SyncState> {
        let call = ApiCall::Create { object: pod_from_template(O::KIND, &look.rs).into() };
        look.doing = Phase::Create(batch);
        Plan::then(vec![call; batch.size], look)
    }

    pub(super) fn created(
        &mut self,
        view: &View<'_>,
        key: &ObjectKey,
        (mut look, batch): (SyncState, Batch),
        answers: Vec<Answer>,
    ) -> Plan<SyncState> {
        let mut voice = Voice::about(O::KIND, &look.rs.metadata);
        let refused = creations(&mut voice, &answers);
        look.failed(&refused);
        let missing = refused.len();
        if missing > 0 {
            // The informer will show neither these nor the ones that were not tried.
            self.expectations.creations_observed(key, missing + batch.left);
        }
        if missing > 0 || batch.left == 0 {
            return Self::report(view, look, false).saying(voice.said);
        }
        let size = (batch.size * 2).min(batch.left);
        Self::create(look, Batch { size, left: batch.left - size }).saying(voice.said)
    }

    fn delete(&mut self, view: &View<'_>, mut look: SyncState, count: usize) -> Plan<SyncState> {
        let ranking = Ranking::at(view.now);
        let related = related_sets(view, &look.rs);
        let related =
            related.iter().flat_map(|rs| view.caches.controlled_by::<Pod>(rs.metadata.uid));
        let pods = pods_to_delete(look.pods.listed(), related, count, ranking);
        let uids = pods.iter().map(|pod| pod.metadata.uid);
        self.expectations.expect_deletions(&look.rs.key(), uids, view.now);
        let delete = |pod: &Arc<Pod>| ApiCall::Delete {
            kind: Kind::Pod,
            key: pod.key(),
            options: DeleteOptions::default(),
        };
        let calls = pods.iter().map(delete).collect();
        look.doing = Phase::Delete(pods);
        Plan::then(calls, look)
    }

    pub(super) fn deleted(
        &mut self,
        view: &View<'_>,
        key: &ObjectKey,
        (mut look, pods): (SyncState, Vec<Arc<Pod>>),
        answers: Vec<Answer>,
    ) -> Plan<SyncState> {
        let mut voice = Voice::about(O::KIND, &look.rs.metadata);
        let expectations = (&mut self.expectations, key);
        look.failed(&deletions(&mut voice, expectations, &pods, &answers));
        Self::report(view, look, false).saying(voice.said)
    }
}

impl SyncState {
    /// Keeps the first refusal: the status tells it.
    fn failed(&mut self, refused: &[&Status]) {
        if let Some(first) = refused.first() {
            self.failure.get_or_insert_with(|| first.message.clone());
        }
    }
}

/// The ReplicaSets of the same Deployment, this one among them.
fn related_sets(view: &View<'_>, rs: &Arc<ReplicaSet>) -> Vec<Arc<ReplicaSet>> {
    match rs.metadata.controller() {
        Some(owner) => view.caches.controlled_by::<ReplicaSet>(owner.uid).cloned().collect(),
        None => vec![rs.clone()],
    }
}

/// A pod as the template says, with the ReplicaSet (or what stands for one) as its controller.
#[must_use]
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

/// Whether the API server refused because the namespace is being deleted.
///
/// Simplified: upstream marks the refusal with the cause `NamespaceTerminating`; here its
/// sentence tells.
#[must_use]
pub fn is_namespace_terminating(status: &Status) -> bool {
    status.reason == StatusReason::Forbidden
        && status.message.contains("because it is being terminated")
}
