//! The state machine of one StatefulSet sync.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set{,_control}.go and
//! stateful_pod_control.go (the Events).

mod status_update;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::stateful_set::StatefulSetStatus;
use crate::api::{
    ControllerRevision, Kind, Object, ObjectKey, PersistentVolumeClaim, Pod, Resource, StatefulSet,
    Str,
};
use crate::kernel::{OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Status, StatusReason};
use crate::wire::decision_reasons::ReasonNote;

use super::super::controller_ref_manager::claim_objects;
use super::super::controller_revisions;
use super::super::controller_revisions::{
    RevisionHistory, RevisionOwner, RevisionSearch, RevisionSearchStep,
};
use super::super::controller_trait::{
    CallResult, ControllerView, EventBuilder, ReconcilePlan, is_failure,
};
use super::super::pod_control::{AdoptionProgress, AdoptionState};
use super::super::replicaset::status::time_until_available;
use super::plan_pod_changes::{
    MAX_BATCH_SIZE, PodOperation, PodOperationKind, StatefulSetSnapshot,
};
use super::pod_identity::{TemplateRevision, pod_revision_label};
use super::settled_pods::SettledPods;
use super::{plan_pod_changes, pod_identity, status};

/// The state of one StatefulSet sync.
#[derive(Clone, Debug)]
pub struct StatefulSetSync {
    set: Arc<StatefulSet>,
    /// The pods of the StatefulSet. An incremental sync omits the pods that need no changes.
    pods: Vec<Arc<Pod>>,
    /// The revision history, oldest first. It may exclude revisions used by pods that an incremental sync
    /// skips.
    revisions: Vec<Arc<ControllerRevision>>,
    /// The remaining operations, grouped by phase.
    phases: VecDeque<VecDeque<PodOperation>>,
    /// The slow-start batch size.
    batch: usize,
    status: StatefulSetStatus,
    /// The current and update revisions at the start of the sync.
    live: [Str; 2],
    /// The number of pods deleted by the rolling update.
    replaced: i32,
    failed: bool,
    events: EventBuilder,
    phase: StatefulSetPhase,
}

/// The step of the sync that is waiting for API responses.
#[derive(Clone, Debug)]
enum StatefulSetPhase {
    ClaimPods(AdoptionState<Pod>),
    FindRevision(RevisionSearch),
    CreatePvcs(Vec<PodOperation>),
    ApplyOperations(Vec<PodOperation>),
    /// Updating the status. The flag is `true` on the second attempt.
    UpdateStatus(bool),
    Reread,
    CleanUp,
    Idle,
}

impl StatefulSetSync {
    pub(super) fn start_sync(
        view: &ControllerView<'_>,
        set: &Arc<StatefulSet>,
        cache: &mut Option<SettledPods>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let mut sync = Box::new(StatefulSetSync {
            set: set.clone(),
            pods: Vec::new(),
            revisions: Vec::new(),
            phases: VecDeque::new(),
            batch: 1,
            status: StatefulSetStatus::default(),
            live: [Str::new(), Str::new()],
            replaced: 0,
            failed: false,
            events: EventBuilder::about(Kind::StatefulSet, &set.metadata),
            phase: StatefulSetPhase::Idle,
        });
        let meta = &set.metadata;
        let orphans = view.caches.adoptable_orphans::<Pod>(&meta.namespace, &set.spec.selector);
        let mut orphans = orphans.filter(|pod| pod_identity::is_member_of(set, pod)).peekable();
        if orphans.peek().is_none()
            && let Some(reason) = sync.plan_incremental_sync(view, cache)
        {
            return sync.run_next_batch(view).because(Some(reason));
        }
        let owned = view.caches.controlled_by::<Pod>(meta.uid);
        let claims = claim_objects(meta, &set.spec.selector, owned, orphans);
        let claimed = AdoptionState::begin(claims, (Kind::StatefulSet, meta));
        sync.on_pods_claimed(view, claimed)
    }

    /// Plans a sync that skips the pods known to need no changes. Returns `None` if a full sync is needed to
    /// write revisions or release a pod.
    fn plan_incremental_sync(
        &mut self,
        view: &ControllerView<'_>,
        cache: &mut Option<SettledPods>,
    ) -> Option<ReasonNote> {
        let set = &self.set;
        let RevisionSearchStep::There(history) = RevisionSearch::begin(view, &revision_owner(set))
        else {
            return None;
        };
        let [current, update] = current_and_update_revisions(set, &history);
        let live = [current.revision.clone(), update.revision.clone()];
        cache.take_if(|settled| !settled.is_valid_for(set, &live));
        let settled = cache.get_or_insert_with(|| SettledPods::new(view, set, &live));
        let claim = build_claim_lookup(view, set);
        let without_pods = snapshot_without_pods(view, set, (&current, &update), &claim);
        let pods = settled.reevaluate_pods(view, &without_pods)?;
        let mut candidates = settled.rolling_update_candidates(&without_pods, &pods);
        candidates.extend(pods.iter().cloned());
        let state = StatefulSetSnapshot { pods: &candidates, ..without_pods };
        let phases = plan_pod_changes::plan_for_ordinals(&state, &mut settled.unsettled_ordinals());
        let reason = state.rollout_reason(&phases);
        self.phases = phases.into_iter().map(VecDeque::from).collect();
        let names = (&current.revision, &update.revision, history.collisions);
        self.status = status::calculate_status(set, &pods, names, view.now);
        settled.add_to_status(&mut self.status);
        (self.live, self.pods, self.revisions) = (live, pods, history.revisions);
        self.revisions.retain(|revision| !settled.uses_revision(&revision.metadata.name));
        Some(reason)
    }

    fn send_calls(
        mut self: Box<Self>,
        calls: Vec<ApiCall>,
        phase: StatefulSetPhase,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        self.phase = phase;
        let events = self.events.take();
        ReconcilePlan::then(calls, self).with_events(events)
    }

    pub(super) fn resume_sync(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let set = self.set.clone();
        let owner = (Kind::StatefulSet, &set.metadata);
        match std::mem::replace(&mut self.phase, StatefulSetPhase::Idle) {
            StatefulSetPhase::ClaimPods(claiming) => {
                self.on_pods_claimed(view, claiming.answered(owner, &results))
            }
            StatefulSetPhase::FindRevision(search) => {
                self.on_revision_step(view, search.answered(&revision_owner(&set), &results))
            }
            StatefulSetPhase::CreatePvcs(operations) => {
                self.on_pvcs_created(view, operations, &results)
            }
            StatefulSetPhase::ApplyOperations(operations) => {
                self.on_operations_done(view, &operations, results)
            }
            StatefulSetPhase::UpdateStatus(is_retry) => {
                self.on_status_updated(view, is_retry, &results)
            }
            StatefulSetPhase::Reread => self.on_refetched(view, &results),
            StatefulSetPhase::CleanUp | StatefulSetPhase::Idle => {
                self.failed |= results.iter().any(is_failure);
                self.finish_sync(view)
            }
        }
    }

    fn on_pods_claimed(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        claimed: AdoptionProgress<Pod>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        match claimed {
            AdoptionProgress::Failed => return ReconcilePlan::retry(),
            AdoptionProgress::Asks(calls, claiming) => {
                return self.send_calls(calls, StatefulSetPhase::ClaimPods(claiming));
            }
            AdoptionProgress::Owned(pods) => self.pods = pods,
        }
        let step = RevisionSearch::begin(view, &revision_owner(&self.set));
        self.on_revision_step(view, step)
    }

    /// Plans the pod operations once the update revision exists.
    fn on_revision_step(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        step: RevisionSearchStep,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let history = match step {
            RevisionSearchStep::Failed => return ReconcilePlan::retry(),
            RevisionSearchStep::Asks(calls, search) => {
                return self.send_calls(calls, StatefulSetPhase::FindRevision(search));
            }
            RevisionSearchStep::There(history) => history,
        };
        let set = self.set.clone();
        let [current, update] = current_and_update_revisions(&set, &history);
        let names = (&current.revision, &update.revision, history.collisions);
        self.status = status::calculate_status(&set, &self.pods, names, view.now);
        let claim = build_claim_lookup(view, &set);
        let without_pods = snapshot_without_pods(view, &set, (&current, &update), &claim);
        let state = StatefulSetSnapshot { pods: &self.pods, ..without_pods };
        let phases = plan_pod_changes::plan_operations(&state);
        let reason = state.rollout_reason(&phases);
        self.phases = phases.into_iter().map(VecDeque::from).collect();
        self.live = [current.revision, update.revision];
        self.revisions = history.revisions;
        self.run_next_batch(view).because(Some(reason))
    }

    /// Runs the next batch, or updates the status if none remains.
    fn run_next_batch(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        while self.phases.front().is_some_and(VecDeque::is_empty) {
            self.phases.pop_front();
            self.batch = 1;
        }
        let Some(pending) = self.phases.front_mut().filter(|_| !self.failed) else {
            self.status.current_replicas -= self.replaced;
            status::complete_update(&self.set, &mut self.status);
            return self.update_status(view, false);
        };
        let operations: Vec<PodOperation> =
            pending.drain(..self.batch.min(pending.len())).collect();
        self.batch = (self.batch * 2).min(MAX_BATCH_SIZE);
        let create = |object: &Object| ApiCall::Create { object: object.clone() };
        let claims: Vec<ApiCall> =
            operations.iter().flat_map(|operation| &operation.claims).map(create).collect();
        if claims.is_empty() {
            self.apply_operations(view, operations)
        } else {
            self.send_calls(claims, StatefulSetPhase::CreatePvcs(operations))
        }
    }

    fn on_pvcs_created(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        operations: Vec<PodOperation>,
        results: &[CallResult],
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let mut results = results.iter();
        let mut ready = Vec::with_capacity(operations.len());
        for operation in operations {
            let mut errors = Vec::new();
            for claim in &operation.claims {
                let (pod, set) = (&operation.pod.metadata.name, &self.set.metadata.name);
                let name = &claim.meta().name;
                match results.next() {
                    Some(Err(error)) => {
                        errors.push(format!("failed to create PVC {name}: {}", error.message));
                        if error.reason != StatusReason::AlreadyExists {
                            let text = format!(
                                "create Claim {name} for Pod {pod} in StatefulSet {set} failed error: {}",
                                error.message
                            );
                            self.events.warn("FailedCreate", text);
                        }
                    }
                    Some(Ok(_)) | None => {
                        let text =
                            format!("create Claim {name} Pod {pod} in StatefulSet {set} success");
                        self.events.say("SuccessfulCreate", text);
                    }
                }
            }
            if errors.is_empty() {
                ready.push(operation);
                continue;
            }
            self.failed = true;
            if matches!(operation.act, PodOperationKind::Create) {
                self.record_operation_event(&operation, Err(&errors.join(", ")));
            }
        }
        self.apply_operations(view, ready)
    }

    /// Applies pod operations whose PersistentVolumeClaims already exist.
    fn apply_operations(
        self: Box<Self>,
        view: &ControllerView<'_>,
        operations: Vec<PodOperation>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let calls: Vec<ApiCall> = operations.iter().flat_map(operation_calls).collect();
        if calls.is_empty() {
            self.run_next_batch(view)
        } else {
            self.send_calls(calls, StatefulSetPhase::ApplyOperations(operations))
        }
    }

    fn on_operations_done(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        operations: &[PodOperation],
        results: Vec<CallResult>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let mut results = results.into_iter();
        for operation in operations {
            let responses = results.by_ref().take(operation_calls(operation).len());
            let errors: Vec<Status> = responses.filter_map(Result::err).collect();
            let deletes = matches!(operation.act, PodOperationKind::Delete(_));
            let already_deleted =
                |error: &Status| deletes && error.reason == StatusReason::NotFound;
            let error = errors.into_iter().find(|error| !already_deleted(error));
            self.replaced += i32::from(
                matches!(operation.act, PodOperationKind::Delete(true)) && error.is_none(),
            );
            match error {
                None => self.record_operation_event(operation, Ok(())),
                Some(error) => {
                    self.failed = true;
                    // `AlreadyExists` means a race or a stale cache; the next sync sees the pod.
                    if error.reason != StatusReason::AlreadyExists {
                        self.record_operation_event(operation, Err(&error.message));
                    }
                }
            }
        }
        self.run_next_batch(view)
    }

    fn record_operation_event(&mut self, operation: &PodOperation, outcome: Result<(), &str>) {
        let (verb, success, failure) = match operation.act {
            PodOperationKind::Nothing => return,
            PodOperationKind::Create => ("create", "SuccessfulCreate", "FailedCreate"),
            PodOperationKind::Delete(_) => ("delete", "SuccessfulDelete", "FailedDelete"),
            PodOperationKind::Update(_) => ("update", "SuccessfulUpdate", "FailedUpdate"),
        };
        let subject = format!(
            "{verb} Pod {} in StatefulSet {}",
            operation.pod.metadata.name, self.set.metadata.name
        );
        match outcome {
            Ok(()) => self.events.say(success, format!("{subject} successful")),
            Err(error) => self.events.warn(failure, format!("{subject} failed error: {error}")),
        }
    }

    /// Deletes unused revisions beyond the history limit.
    fn delete_old_revisions(
        self: Box<Self>,
        view: &ControllerView<'_>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let live = [self.live[0].as_str(), self.live[1].as_str()];
        let calls = truncate_history(&self.set, &self.revisions, &self.pods, live);
        if calls.is_empty() {
            self.finish_sync(view)
        } else {
            self.send_calls(calls, StatefulSetPhase::CleanUp)
        }
    }

    /// Finishes the sync, and retries it if it failed. Also schedules another sync for the time when
    /// the next ready pod becomes available.
    fn finish_sync(
        self: Box<Self>,
        view: &ControllerView<'_>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let min_ready = self.set.spec.min_ready_seconds;
        let waits = |pod: &Arc<Pod>| time_until_available(pod, min_ready, view.now);
        let pods = if min_ready > 0 { self.pods.as_slice() } else { &[] };
        let after = pods.iter().filter_map(waits).filter(|span| *span > Span::ZERO).min();
        ReconcilePlan::finish(self.failed, after).with_events(self.events.said)
    }
}

fn current_and_update_revisions(
    set: &StatefulSet,
    history: &RevisionHistory,
) -> [TemplateRevision; 2] {
    let is_current =
        |revision: &&Arc<ControllerRevision>| revision.metadata.name == set.status.current_revision;
    let current = history.revisions.iter().find(is_current).unwrap_or(&history.present);
    [current, &history.present].map(|revision| TemplateRevision {
        revision: revision.metadata.name.clone(),
        template: revision.kept_template().unwrap_or_else(|| set.spec.template.clone()),
    })
}

/// Returns a function that looks up claims by name in the StatefulSet's namespace.
fn build_claim_lookup<'v>(
    view: &ControllerView<'v>,
    set: &StatefulSet,
) -> impl Fn(&str) -> Option<Arc<PersistentVolumeClaim>> + use<'v> {
    let (caches, namespace) = (view.caches, set.metadata.namespace.clone());
    move |name| caches.get(&ObjectKey::new(namespace.clone(), name)).cloned()
}

fn snapshot_without_pods<'a>(
    view: &ControllerView<'_>,
    set: &'a StatefulSet,
    versions: (&'a TemplateRevision, &'a TemplateRevision),
    claim: &'a dyn Fn(&str) -> Option<Arc<PersistentVolumeClaim>>,
) -> StatefulSetSnapshot<'a> {
    let max_unavailable = view.config.max_unavailable_stateful_set;
    StatefulSetSnapshot { set, versions, pods: &[], claim, now: view.now, max_unavailable }
}

fn revision_owner(set: &StatefulSet) -> RevisionOwner<'_> {
    RevisionOwner {
        kind: Kind::StatefulSet,
        meta: &set.metadata,
        selector: &set.spec.selector,
        template: &set.spec.template,
        collisions: set.status.collision_count,
        releases: false,
    }
}

/// The API calls of an operation, excluding claim creation.
fn operation_calls(operation: &PodOperation) -> Vec<ApiCall> {
    match &operation.act {
        PodOperationKind::Nothing => Vec::new(),
        PodOperationKind::Create => vec![ApiCall::Create { object: operation.pod.clone().into() }],
        PodOperationKind::Delete(_) => {
            let (kind, key) = (Kind::Pod, operation.pod.key());
            vec![ApiCall::Delete { kind, key, options: DeleteOptions::default() }]
        }
        PodOperationKind::Update(calls) => calls.clone(),
    }
}

/// Deletes the oldest revisions beyond the limit. Revisions in use are not counted.
///
/// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_control.go
/// (`truncateHistory`).
pub fn truncate_history(
    set: &StatefulSet,
    revisions: &[Arc<ControllerRevision>],
    pods: &[Arc<Pod>],
    live: [&str; 2],
) -> Vec<ApiCall> {
    let limit = usize::try_from(set.spec.revision_history_limit).unwrap_or(usize::MAX);
    if revisions.len() <= limit {
        return Vec::new();
    }
    let in_use = pods.iter().map(|pod| pod_revision_label(pod));
    let live: OrderedSet<&str> = live.into_iter().chain(in_use).collect();
    let is_old =
        |revision: &&Arc<ControllerRevision>| !live.contains(Str::as_str(&revision.metadata.name));
    let old: Vec<_> = revisions.iter().filter(is_old).collect();
    let excess = old.len().saturating_sub(limit);
    old[..excess]
        .iter()
        .map(|revision| controller_revisions::delete_revision_call(revision))
        .collect()
}
