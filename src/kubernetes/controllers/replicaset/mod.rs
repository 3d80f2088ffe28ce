//! ReplicaSet controller: maintains exactly the desired number of pods.
//!
//! A sync claims pods, creates or deletes the difference, and updates the status. Creations and deletions are
//! recorded as expectations, and no more are made until the cache shows them.
//!
//! Soft state: the expectations are kept only in memory. After a restart the controller at worst creates an
//! extra pod and deletes it again.
//!
//! | File | Contents |
//! |---|---|
//! | `manage_replicas` | creating pods in slow-start batches, and deleting surplus pods |
//! | `deletion_order` | the deletion order of pods |
//! | `status` | counts and the condition ReplicaFailure |
//! | `replication_controller` | ReplicationControllers, which are reconciled in the same way |
//!
//! Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set.go.

mod manage_replicas;
mod replication_controller;
pub use manage_replicas::{is_namespace_terminating, pod_from_template};
pub use replication_controller::ReplicaSetLike;
pub mod deletion_order;
pub mod status;

#[cfg(test)]
mod tests;

use std::marker::PhantomData;
use std::sync::Arc;

use crate::api::well_known_constants::READY;
use crate::api::{Kind, Object, ObjectKey, Pod, ReplicaSet, Resource, Str, Time};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, ObjectPart};

use super::config::Config;
use super::controller_ref_manager::{OwnershipClaims, claim_objects};
use super::controller_trait::{
    CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan, is_failure, response_object,
};
use super::expectations::Expectations;
use super::informers::InformerEvent;
use super::pod_control::cached_controller_key;

use deletion_order::is_active;
use manage_replicas::SlowStartBatch;
use status::ReplicaCounts;

/// The ReplicaSet controller. It is generic over the owner kind `O`, so that it also handles
/// ReplicationControllers.
#[derive(Clone, Debug)]
pub struct ReplicaSetController<O = ReplicaSet> {
    expectations: Expectations,
    marker: PhantomData<O>,
}

/// The state of one ReplicaSet sync.
#[derive(Clone, Debug)]
pub struct ReplicaSetSync {
    rs: Arc<ReplicaSet>,
    pods: ActivePods,
    /// Whether all expected pod creations and deletions had been observed when the pods were read from the
    /// cache.
    may_manage: bool,
    /// The first error from creating or deleting pods.
    failure: Option<Str>,
    phase: ReplicaSetPhase,
}

/// A ReplicaSet's active pods, as a list or only as counts.
#[derive(Clone, Debug)]
enum ActivePods {
    Listed(Vec<Arc<Pod>>),
    /// Only the pod counts, which are sufficient when no pod needs to be adopted, released or deleted.
    Counted(ReplicaCounts),
}

impl ActivePods {
    fn counts(&self, rs: &ReplicaSet, now: Time) -> ReplicaCounts {
        match self {
            ActivePods::Listed(pods) => ReplicaCounts::of(rs, pods, now),
            ActivePods::Counted(counts) => *counts,
        }
    }

    fn as_pod_slice(&self) -> &[Arc<Pod>] {
        match self {
            ActivePods::Listed(pods) => pods,
            ActivePods::Counted(_) => &[],
        }
    }
}

/// The step of the sync that is waiting for API responses.
#[derive(Clone, Debug)]
enum ReplicaSetPhase {
    /// Re-reading the owner before adopting.
    Recheck(OwnershipClaims<Pod>),
    /// Adopting and releasing pods.
    Claim(OwnershipClaims<Pod>),
    Create(SlowStartBatch),
    Delete(Vec<Arc<Pod>>),
    /// Updating the status. The flag is `true` on the second attempt.
    UpdateStatus(bool),
    /// Re-reading the ReplicaSet after a failed status update.
    Reread,
}

impl<O: ReplicaSetLike> Controller for ReplicaSetController<O> {
    type Key = ObjectKey;
    type Progress = ReplicaSetSync;

    const NAME: &'static str = O::CONTROLLER;
    const ACCOUNT: &'static str = O::EVENT_SOURCE;
    const EVENT_SOURCE: &'static str = O::EVENT_SOURCE;
    const KINDS: &'static [Kind] = &[O::KIND, Kind::Pod];

    fn new(_config: &Config) -> Self {
        ReplicaSetController { expectations: Expectations::default(), marker: PhantomData }
    }

    fn workers(config: &Config) -> u32 {
        O::workers(config)
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.on_pod_changed(view, old, new, queue);
        } else if let Some((old, new)) = change.of::<O>() {
            let is_replaced = |old: &O| new.is_none_or(|new| new.meta().uid != old.meta().uid);
            if let Some(old) = old.filter(|old| is_replaced(old)) {
                self.expectations.forget(&old.key());
            }
            queue.add(change.key());
        }
    }

    fn looks_through(&self, view: &ControllerView<'_>, key: &ObjectKey) -> usize {
        let rs = view.caches.get::<O>(key);
        rs.map_or(0, |rs| view.caches.count_controlled_by::<Pod>(rs.meta().uid))
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let Some(rs) = view.caches.get::<O>(key).map(O::as_set) else {
            self.expectations.forget(key);
            return ReconcilePlan::done();
        };
        let may_manage =
            self.expectations.satisfied(key, view.now) && !rs.metadata.is_terminating();
        let pods = ActivePods::Listed(Vec::new());
        let mut sync = ReplicaSetSync {
            rs,
            pods,
            may_manage,
            failure: None,
            phase: ReplicaSetPhase::UpdateStatus(false),
        };
        if let Some(counts) = cached_counts(view, &sync) {
            sync.pods = ActivePods::Counted(counts);
            return self.manage_replicas(view, sync);
        }
        let meta = &sync.rs.metadata;
        let owned = view.caches.controlled_by::<Pod>(meta.uid).filter(|pod| is_active(pod));
        let orphans = view.caches.adoptable_orphans::<Pod>(&key.namespace, &sync.rs.spec.selector);
        let orphans = orphans.filter(|pod| is_active(pod));
        let claims = claim_objects(meta, &sync.rs.spec.selector, owned, orphans);
        self.claim_pods(view, sync, claims)
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
        mut sync: ReplicaSetSync,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<ReplicaSetSync> {
        match std::mem::replace(&mut sync.phase, ReplicaSetPhase::Reread) {
            ReplicaSetPhase::Recheck(claims) => {
                let fresh = results.first();
                if !fresh.is_some_and(|fresh| {
                    OwnershipClaims::<Pod>::may_adopt(&sync.rs.metadata, fresh)
                }) {
                    return ReconcilePlan::retry();
                }
                let calls = claims.patches(O::KIND, &sync.rs.metadata);
                sync.phase = ReplicaSetPhase::Claim(claims);
                ReconcilePlan::then(calls, sync)
            }
            ReplicaSetPhase::Claim(claims) => self.on_pods_claimed(view, sync, claims, &results),
            ReplicaSetPhase::Create(batch) => self.on_pods_created(view, key, sync, batch, results),
            ReplicaSetPhase::Delete(pods) => self.on_pods_deleted(view, key, sync, pods, results),
            ReplicaSetPhase::UpdateStatus(is_retry) => {
                Self::on_status_updated(view, sync, is_retry, &results)
            }
            ReplicaSetPhase::Reread => Self::on_replica_set_refetched(view, sync, &results),
        }
    }
}

impl<O: ReplicaSetLike> ReplicaSetController<O> {
    fn on_pod_changed(
        &mut self,
        view: &ControllerView<'_>,
        old: Option<&Arc<Pod>>,
        new: Option<&Arc<Pod>>,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let (Some(old), Some(new)) = (old, new)
            && !affects_replica_set(old, new)
        {
            return;
        }
        let owner_key = |pod: Option<&Arc<Pod>>| {
            pod.and_then(|pod| cached_controller_key::<O>(view, &pod.metadata))
        };
        let (old_owner, new_owner) = (owner_key(old), owner_key(new));
        let is_terminating = |pod: &Arc<Pod>| pod.metadata.is_terminating();
        let (Some(pod), false) = (new, new.is_some_and(is_terminating)) else {
            // A pod that is deleted or terminating no longer counts as a replica.
            if let (Some(pod), Some(key)) = (new.or(old), new_owner.or(old_owner)) {
                self.expectations.deletion_observed(&key, pod.metadata.uid);
                if new.is_none() || !old.is_some_and(is_terminating) {
                    queue.add(key);
                }
            }
            return;
        };
        if old_owner != new_owner {
            old_owner.into_iter().for_each(|key| queue.add(key));
        }
        match (new_owner, old) {
            (Some(key), None) => {
                self.expectations.creation_observed(&key);
                queue.add(key);
            }
            (Some(key), Some(_)) => queue.add(key),
            (None, old) => {
                let same = |old: &Arc<Pod>| {
                    old.metadata.labels == pod.metadata.labels
                        && old.metadata.owner_references == pod.metadata.owner_references
                };
                if pod.metadata.controller().is_none() && !old.is_some_and(same) {
                    view.caches
                        .objects_with_matching_selector::<O>(&pod.metadata)
                        .for_each(|rs| queue.add(rs.key()));
                }
            }
        }
    }

    /// Adopts and releases pods if needed, then manages the replicas.
    fn claim_pods(
        &mut self,
        view: &ControllerView<'_>,
        mut sync: ReplicaSetSync,
        claims: OwnershipClaims<Pod>,
    ) -> ReconcilePlan<ReplicaSetSync> {
        if claims.is_settled() {
            sync.pods = ActivePods::Listed(claims.owned);
            return self.manage_replicas(view, sync);
        }
        let owner = &sync.rs.metadata;
        match claims.recheck(O::KIND, owner) {
            Some(call) => {
                sync.phase = ReplicaSetPhase::Recheck(claims);
                ReconcilePlan::then(vec![call], sync)
            }
            None => {
                let calls = claims.patches(O::KIND, owner);
                sync.phase = ReplicaSetPhase::Claim(claims);
                ReconcilePlan::then(calls, sync)
            }
        }
    }

    fn on_pods_claimed(
        &mut self,
        view: &ControllerView<'_>,
        mut sync: ReplicaSetSync,
        claims: OwnershipClaims<Pod>,
        results: &[CallResult],
    ) -> ReconcilePlan<ReplicaSetSync> {
        if results.iter().any(is_failure) {
            return ReconcilePlan::retry();
        }
        let mut pods = claims.owned;
        let adopted = results.iter().take(claims.adopt.len()).filter_map(response_object);
        pods.extend(adopted.filter_map(Object::as_kind::<Pod>).cloned());
        sync.pods = ActivePods::Listed(pods);
        self.manage_replicas(view, sync)
    }

    /// Writes the status if it changed.
    fn update_status(
        view: &ControllerView<'_>,
        mut sync: ReplicaSetSync,
        is_retry: bool,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let counts = sync.pods.counts(&sync.rs, view.now);
        let status = status::calculate_status(&sync.rs, counts, sync.failure.clone(), view.now);
        if status == sync.rs.status {
            return Self::finish_sync(view, &sync);
        }
        let mut rs = ReplicaSet::clone(&sync.rs);
        rs.status = status;
        sync.phase = ReplicaSetPhase::UpdateStatus(is_retry);
        let call = ApiCall::Update { object: O::of_set(rs), part: ObjectPart::Status };
        ReconcilePlan::then(vec![call], sync)
    }

    fn on_status_updated(
        view: &ControllerView<'_>,
        mut sync: ReplicaSetSync,
        is_retry: bool,
        results: &[CallResult],
    ) -> ReconcilePlan<ReplicaSetSync> {
        if results.iter().all(Result::is_ok) {
            return Self::finish_sync(view, &sync);
        }
        if is_retry {
            return ReconcilePlan::retry();
        }
        let call = ApiCall::Get { kind: O::KIND, key: sync.rs.key() };
        sync.phase = ReplicaSetPhase::Reread;
        ReconcilePlan::then(vec![call], sync)
    }

    fn on_replica_set_refetched(
        view: &ControllerView<'_>,
        mut sync: ReplicaSetSync,
        results: &[CallResult],
    ) -> ReconcilePlan<ReplicaSetSync> {
        let fresh =
            results.first().and_then(response_object).and_then(Object::as_kind::<O>).map(O::as_set);
        let Some(fresh) = fresh.filter(|rs| rs.metadata.uid == sync.rs.metadata.uid) else {
            return ReconcilePlan::retry();
        };
        // The pod counts were computed for the generation that was synced, so they must not be attributed to
        // a newer generation.
        let mut rs = ReplicaSet::clone(&fresh);
        rs.metadata.generation = sync.rs.metadata.generation;
        sync.rs = Arc::new(rs);
        Self::update_status(view, sync, true)
    }

    /// Finishes the sync, and retries it if it failed. Also schedules another sync for the time when
    /// the next ready pod becomes available.
    fn finish_sync(
        view: &ControllerView<'_>,
        sync: &ReplicaSetSync,
    ) -> ReconcilePlan<ReplicaSetSync> {
        let min_ready = sync.rs.spec.min_ready_seconds;
        let waits = |pod: &Arc<Pod>| status::time_until_available(pod, min_ready, view.now);
        // Without `minReadySeconds`, ready pods are available immediately.
        let pods = if min_ready > 0 { sync.pods.as_pod_slice() } else { &[] };
        let after = pods.iter().filter_map(waits).filter(|span| *span > Span::ZERO).min();
        ReconcilePlan::finish(sync.failure.is_some(), after)
    }
}

/// The cached counts, if the sync needs no pod list because there is nothing to adopt, release or delete.
fn cached_counts(view: &ControllerView<'_>, sync: &ReplicaSetSync) -> Option<ReplicaCounts> {
    let (meta, spec) = (&sync.rs.metadata, &sync.rs.spec);
    let counts = ReplicaCounts::kept(&sync.rs, view.caches.pod_counts(meta.uid))?;
    let mut orphans = view.caches.adoptable_orphans::<Pod>(&meta.namespace, &spec.selector);
    let claims = !meta.is_terminating() && orphans.any(|pod| is_active(pod));
    let too_many = sync.may_manage && counts.replicas > spec.replicas;
    (!claims && !too_many).then_some(counts)
}

/// Whether a pod update can affect its ReplicaSet's counts or ownership.
///
/// Upstream syncs after every pod update. With 150,000 pods, those no-op syncs would be most of the work.
fn affects_replica_set(old: &Pod, new: &Pod) -> bool {
    let ready = |pod: &Pod| {
        let ready = pod.status.conditions.get(&READY);
        ready.map(|ready| (ready.status, ready.last_transition_time))
    };
    old.metadata.uid != new.metadata.uid
        || old.metadata.owner_references != new.metadata.owner_references
        || old.metadata.labels != new.metadata.labels
        || is_active(old) != is_active(new)
        || ready(old) != ready(new)
}
