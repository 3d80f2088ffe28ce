//! The state machine of one DaemonSet sync.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go (`syncDaemonSet`,
//! `syncNodes`) and update.go (`constructHistory`, `cleanupHistory`).

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::stateful_set::UpdateStrategyType;
use crate::api::{ControllerRevision, DaemonSet, Kind, Node, ObjectKey, Pod, Resource, Str, Uid};
use crate::client::BackOff;
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart};
use crate::wire::decision_reasons::DecisionReason;

use super::super::controller_ref_manager::claim_objects;
use super::super::controller_revisions::{
    self, LABEL_REVISION, RevisionHistory, RevisionOwner, RevisionSearch, RevisionSearchStep,
};
use super::super::controller_trait::{
    CallResult, ControllerView, EventBuilder, ReconcilePlan, is_failure, refetched_object,
};
use super::super::expectations::Expectations;
use super::super::pod_control::{
    AdoptionProgress, AdoptionState, record_pod_creations, record_pod_deletions,
};
use super::super::replicaset::status::time_until_available;
use super::node_eligibility::DaemonPodBuilder;
use super::plan_pod_changes::{DaemonPodChanges, DaemonSetSnapshot, has_failed};
use super::status_cache::StatusCache;

/// The maximum number of pods that one step creates or deletes.
/// Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go `BurstReplicas`.
const BURST_REPLICAS: usize = 250;

/// The state that the controller keeps between syncs.
#[derive(Clone, Debug)]
pub(super) struct DaemonSetControllerState {
    pub(super) expectations: Expectations,
    /// The backoff for replacing failed pods, keyed by DaemonSet UID, generation and node name.
    pub(super) failed_pods_backoff: BackOff<(Uid, i64, Str)>,
    pub(super) status_caches: OrderedMap<Uid, StatusCache>,
}

/// The state of one DaemonSet sync.
#[derive(Clone, Debug)]
pub struct DaemonSetSync {
    set: Arc<DaemonSet>,
    history: RevisionHistory,
    pod_builder: Option<Arc<DaemonPodBuilder>>,
    /// Nodes whose pods will be created in later batches.
    create: VecDeque<Str>,
    delete: Vec<Arc<Pod>>,
    batch: usize,
    /// Whether the sync has reached the rolling update step.
    updating: bool,
    failed: bool,
    /// Whether the expectations were satisfied when the sync started.
    generation_observed: bool,
    requeue_after: Option<Span>,
    events: EventBuilder,
    phase: DaemonSetPhase,
}

#[derive(Clone, Debug)]
enum DaemonSetPhase {
    ClaimPods(AdoptionState<Pod>),
    FindRevision(RevisionSearch),
    Create,
    Delete,
    CleanUp,
    UpdateStatus(bool),
    Reread,
}

type DaemonSetPlan = ReconcilePlan<Box<DaemonSetSync>>;

impl DaemonSetSync {
    pub(super) fn start_sync(
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        set: &Arc<DaemonSet>,
    ) -> DaemonSetPlan {
        let mut sync = Box::new(DaemonSetSync {
            set: set.clone(),
            history: RevisionHistory::default(),
            pod_builder: None,
            create: VecDeque::new(),
            delete: Vec::new(),
            batch: 1,
            updating: false,
            failed: false,
            generation_observed: true,
            requeue_after: None,
            events: EventBuilder::about(Kind::DaemonSet, &set.metadata),
            phase: DaemonSetPhase::Reread,
        });
        let meta = &set.metadata;
        if set.spec.selector.is_empty() {
            let text = "This daemon set is selecting all pods. A non-empty selector is required.";
            sync.events.warn("SelectingAll", text.to_owned());
            return ReconcilePlan::done().with_events(sync.events.said);
        }
        if meta.is_terminating() {
            return ReconcilePlan::done();
        }
        let all_match =
            state.status_caches.get(&meta.uid).is_some_and(|cache| cache.all_pods_match(set));
        let owned = view.caches.controlled_by::<Pod>(meta.uid).take_while(|_| !all_match);
        let orphans = view.caches.adoptable_orphans::<Pod>(&meta.namespace, &set.spec.selector);
        let claims = claim_objects(meta, &set.spec.selector, owned, orphans);
        let claimed = AdoptionState::begin(claims, (Kind::DaemonSet, meta));
        sync.on_pods_claimed(view, state, claimed)
    }

    fn send_calls(
        mut self: Box<Self>,
        calls: Vec<ApiCall>,
        phase: DaemonSetPhase,
    ) -> DaemonSetPlan {
        self.phase = phase;
        let events = self.events.take();
        ReconcilePlan::then(calls, self).with_events(events)
    }

    pub(super) fn resume_sync(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        results: &[CallResult],
    ) -> DaemonSetPlan {
        let set = self.set.clone();
        let owner = (Kind::DaemonSet, &set.metadata);
        match std::mem::replace(&mut self.phase, DaemonSetPhase::Reread) {
            DaemonSetPhase::ClaimPods(claiming) => {
                self.on_pods_claimed(view, state, claiming.answered(owner, results))
            }
            DaemonSetPhase::FindRevision(search) => {
                self.on_revision_step(view, state, search.answered(&revision_owner(&set), results))
            }
            DaemonSetPhase::Create => self.on_pods_created(view, state, results),
            DaemonSetPhase::Delete => self.on_pods_deleted(view, state, results),
            DaemonSetPhase::CleanUp => {
                self.failed |= results.iter().any(is_failure);
                self.update_status(view, state, false)
            }
            DaemonSetPhase::UpdateStatus(is_retry) => {
                self.on_status_updated(view, is_retry, results)
            }
            DaemonSetPhase::Reread => self.on_daemon_set_refetched(view, state, results),
        }
    }

    fn on_pods_claimed(
        self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        claimed: AdoptionProgress<Pod>,
    ) -> DaemonSetPlan {
        match claimed {
            AdoptionProgress::Failed => return ReconcilePlan::retry(),
            AdoptionProgress::Asks(calls, claiming) => {
                return self.send_calls(calls, DaemonSetPhase::ClaimPods(claiming));
            }
            // Each step re-reads the pods from the cache.
            AdoptionProgress::Owned(_) => {}
        }
        let step = RevisionSearch::begin(view, &revision_owner(&self.set));
        self.on_revision_step(view, state, step)
    }

    fn on_revision_step(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        step: RevisionSearchStep,
    ) -> DaemonSetPlan {
        match step {
            RevisionSearchStep::Failed => return ReconcilePlan::retry(),
            RevisionSearchStep::Asks(calls, search) => {
                return self.send_calls(calls, DaemonSetPhase::FindRevision(search));
            }
            RevisionSearchStep::There(history) => self.history = history,
        }
        if !state.expectations.satisfied(&self.set.key(), view.now) {
            self.generation_observed = false;
            return self.update_status(view, state, false);
        }
        let mut changes =
            self.refresh_status_cache(view, state).snapshot_of_pending_nodes(view).manage();
        debug_assert!(
            is_large_cluster(view)
                || changes.node_and_pod_names()
                    == self.full_snapshot(view).manage().node_and_pod_names()
        );
        self.delete_terminated_pods(view, state, &mut changes);
        self.sync_nodes(view, state, changes)
    }

    /// Refreshes and returns the DaemonSet's status cache.
    fn refresh_status_cache<'m>(
        &self,
        view: &ControllerView<'_>,
        state: &'m mut DaemonSetControllerState,
    ) -> &'m StatusCache {
        let (set, hash) = (&self.set, controller_revisions::revision_hash(&self.history.present));
        let cached = state
            .status_caches
            .remove(&set.metadata.uid)
            .filter(|cache| cache.is_valid_for(set, &hash));
        let mut cache = cached.unwrap_or_else(|| StatusCache::new(view, set, hash));
        cache.recount_stale_nodes(view);
        state.status_caches.entry(set.metadata.uid).or_insert(cache)
    }

    /// A snapshot of all nodes and pods, which a rolling update needs.
    fn full_snapshot<'a>(&'a self, view: &ControllerView<'a>) -> DaemonSetSnapshot<'a> {
        let set = &self.set;
        let pods = view.caches.controlled_by::<Pod>(set.metadata.uid);
        let pods = pods.filter(|pod| set.spec.selector.matches(&pod.metadata.labels));
        let hash = controller_revisions::revision_hash(&self.history.present);
        DaemonSetSnapshot::new(set, hash, view.caches.all::<Node>().iter(), pods, view.now)
    }

    /// Failed pods are deleted with backoff, because the kubelet may keep rejecting them.
    fn delete_terminated_pods(
        &mut self,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        changes: &mut DaemonPodChanges,
    ) {
        let (now, set) = (view.now.0, self.set.clone());
        for pod in std::mem::take(&mut changes.ended) {
            let (name, node) = (&pod.metadata.name, &pod.spec.node_name);
            let description =
                format!("daemon pod {}/{name} on node {node}", pod.metadata.namespace);
            if has_failed(&pod) {
                let key = (set.metadata.uid, set.status.observed_generation, node.clone());
                if state.failed_pods_backoff.is_in_back_off_since_update(&key, now) {
                    let delay = state.failed_pods_backoff.get(&key);
                    self.requeue_after = Some(
                        self.requeue_after.map_or(delay, |requeue_after| requeue_after.min(delay)),
                    );
                    continue;
                }
                state.failed_pods_backoff.next(key, now, now);
                self.events.warn(
                    "FailedDaemonPod",
                    format!("Found failed {description}, will try to kill it"),
                );
            } else {
                let text = format!("Found succeeded {description}, will try to delete it");
                self.events.say("SucceededDaemonPod", text);
            }
            changes.delete.push(pod);
        }
    }

    /// Creates and deletes pods.
    fn sync_nodes(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        changes: DaemonPodChanges,
    ) -> DaemonSetPlan {
        let DaemonPodChanges { mut create, mut delete, .. } = changes;
        create.truncate(BURST_REPLICAS);
        delete.truncate(BURST_REPLICAS);
        let uids = delete.iter().map(|pod| pod.metadata.uid);
        state.expectations.expect(&self.set.key(), create.len(), uids, view.now);
        self.create = create.into();
        self.delete = delete;
        self.batch = 1;
        self.create_next_batch(view, state)
    }

    /// Creates the next batch of pods, or proceeds to the deletions.
    fn create_next_batch(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
    ) -> DaemonSetPlan {
        if self.create.is_empty() {
            let calls: Vec<ApiCall> = self.delete.iter().map(delete_pod_call).collect();
            return if calls.is_empty() {
                self.on_nodes_synced(view, state)
            } else {
                self.send_calls(calls, DaemonSetPhase::Delete)
            };
        }
        let hash = controller_revisions::revision_hash(&self.history.present);
        let set = &self.set;
        let pod_builder = self
            .pod_builder
            .get_or_insert_with(|| Arc::new(DaemonPodBuilder::new(set, &hash)))
            .clone();
        let count = self.batch.min(self.create.len());
        let create = |node: Str| ApiCall::Create { object: pod_builder.pod_for(&node).into() };
        let calls = self.create.drain(..count).map(create).collect();
        self.batch = count * 2;
        self.send_calls(calls, DaemonSetPhase::Create)
    }

    fn on_pods_created(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        results: &[CallResult],
    ) -> DaemonSetPlan {
        let mut missing = record_pod_creations(&mut self.events, results).len();
        if missing > 0 {
            self.failed = true;
            missing += self.create.len();
            self.create.clear();
            state.expectations.creations_observed(&self.set.key(), missing);
        }
        self.create_next_batch(view, state)
    }

    fn on_pods_deleted(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        results: &[CallResult],
    ) -> DaemonSetPlan {
        let pods = std::mem::take(&mut self.delete);
        let expectations = (&mut state.expectations, &self.set.key());
        let errors = record_pod_deletions(&mut self.events, expectations, &pods, results);
        self.failed |= !errors.is_empty();
        self.on_nodes_synced(view, state)
    }

    /// Continues with the rolling update, then with history cleanup.
    fn on_nodes_synced(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
    ) -> DaemonSetPlan {
        if self.failed {
            return self.update_status(view, state, false);
        }
        let is_rolling = self.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate;
        let satisfied = state.expectations.satisfied(&self.set.key(), view.now);
        if is_rolling && satisfied && !self.updating {
            self.updating = true;
            let has_work = self.refresh_status_cache(view, state).has_old_pods();
            let mut changes = if has_work {
                self.full_snapshot(view).update()
            } else {
                DaemonPodChanges::default()
            };
            let reason =
                DecisionReason::Rollout(changes.hold.take()).about(Kind::DaemonSet, self.set.key());
            return self.sync_nodes(view, state, changes).because(Some(reason));
        }
        let calls = self.plan_revision_deletions(view);
        if !calls.is_empty() {
            return self.send_calls(calls, DaemonSetPhase::CleanUp);
        }
        self.update_status(view, state, false)
    }

    /// Deletes the oldest unused revisions beyond the history limit.
    fn plan_revision_deletions(&self, view: &ControllerView<'_>) -> Vec<ApiCall> {
        let limit = usize::try_from(self.set.spec.revision_history_limit).unwrap_or(usize::MAX);
        let is_old = |revision: &&Arc<ControllerRevision>| {
            revision.metadata.uid != self.history.present.metadata.uid
        };
        let old: Vec<_> = self.history.revisions.iter().filter(is_old).collect();
        let excess = old.len().saturating_sub(limit);
        if excess == 0 {
            return Vec::new();
        }
        let pods = view.caches.controlled_by::<Pod>(self.set.metadata.uid);
        let live: OrderedSet<&Str> =
            pods.filter_map(|pod| pod.metadata.labels.get(&LABEL_REVISION)).collect();
        let unused = old
            .into_iter()
            .filter(|revision| !live.contains(&controller_revisions::revision_hash(revision)));
        unused
            .take(excess)
            .map(|revision| controller_revisions::delete_revision_call(revision))
            .collect()
    }

    /// Writes the status if it changed.
    fn update_status(
        self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        is_retry: bool,
    ) -> DaemonSetPlan {
        let (collisions, generation_observed) = (self.history.collisions, self.generation_observed);
        let status = self.refresh_status_cache(view, state).compute_status(
            &self.set,
            collisions,
            generation_observed,
        );
        debug_assert!(
            is_large_cluster(view)
                || status == self.full_snapshot(view).status(collisions, generation_observed)
        );
        if status == self.set.status {
            return self.finish_sync(view);
        }
        let mut set = DaemonSet::clone(&self.set);
        set.status = status;
        let call = ApiCall::Update { object: set.into(), part: ObjectPart::Status };
        self.send_calls(vec![call], DaemonSetPhase::UpdateStatus(is_retry))
    }

    fn on_status_updated(
        self: Box<Self>,
        view: &ControllerView<'_>,
        is_retry: bool,
        results: &[CallResult],
    ) -> DaemonSetPlan {
        if results.iter().all(Result::is_ok) {
            return self.finish_sync(view);
        }
        if is_retry {
            return ReconcilePlan::retry().with_events(self.events.said);
        }
        let call = ApiCall::Get { kind: Kind::DaemonSet, key: self.set.key() };
        self.send_calls(vec![call], DaemonSetPhase::Reread)
    }

    fn on_daemon_set_refetched(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        state: &mut DaemonSetControllerState,
        results: &[CallResult],
    ) -> DaemonSetPlan {
        let Some(fresh) = refetched_object(results, self.set.as_ref()) else {
            return ReconcilePlan::retry().with_events(self.events.said);
        };
        // The counts belong to the generation that was synced, not to a newer one.
        let mut set = DaemonSet::clone(fresh);
        set.metadata.generation = self.set.metadata.generation;
        self.set = Arc::new(set);
        self.update_status(view, state, true)
    }

    /// Finishes the sync, and retries it if it failed. Also requeues the DaemonSet for the time when a
    /// pod becomes available or its backoff expires.
    fn finish_sync(self: Box<Self>, view: &ControllerView<'_>) -> DaemonSetPlan {
        let min_ready = self.set.spec.min_ready_seconds;
        let mut requeue_after = self.requeue_after;
        if min_ready > 0 {
            let pods = view.caches.controlled_by::<Pod>(self.set.metadata.uid);
            let waits = pods.filter_map(|pod| time_until_available(pod, min_ready, view.now));
            requeue_after = waits.filter(|span| *span > Span::ZERO).chain(requeue_after).min();
        }
        ReconcilePlan::finish(self.failed, requeue_after).with_events(self.events.said)
    }
}

/// Whether the cluster is too large for the debug check that compares the status cache with a full scan.
fn is_large_cluster(view: &ControllerView<'_>) -> bool {
    view.caches.all::<Node>().len() > 50
}

fn revision_owner(set: &DaemonSet) -> RevisionOwner<'_> {
    RevisionOwner {
        kind: Kind::DaemonSet,
        meta: &set.metadata,
        selector: &set.spec.selector,
        template: &set.spec.template,
        collisions: set.status.collision_count,
        releases: true,
    }
}

fn delete_pod_call(pod: &Arc<Pod>) -> ApiCall {
    let key: ObjectKey = pod.key();
    ApiCall::Delete { kind: Kind::Pod, key, options: DeleteOptions::default() }
}
