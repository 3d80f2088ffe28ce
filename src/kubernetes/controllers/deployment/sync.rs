//! The state machine of one Deployment sync.
//!
//! Upstream's `syncDeployment` makes sequential blocking writes. Here each write is a [`ReconcilePlan`] with
//! one call, and [`DeploymentSync`] keeps the latest objects returned by the API server as the base of the
//! next write.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/{deployment_controller,sync}.go.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::deployment::{DeploymentStatus, StrategyType};
use crate::api::well_known_constants::PROGRESSING;
use crate::api::{
    ConditionStatus, Deployment, Kind, Object, ObjectReference, Pod, ReplicaSet, Resource, Str,
};
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart};
use crate::wire::decision_reasons::{DecisionReason, ReasonNote, RolloutHold, RolloutLimit};

use super::super::controller_ref_manager::{OwnershipClaims, claim_objects};
use super::super::controller_trait::{
    CallResult, ControllerView, PendingEvent, ReconcilePlan, is_failure, response_object,
};
use super::proportional_scaling::{self, ScaleOperation};
use super::replica_counts::{
    max_replicas, replicas_annotations_need_update, set_replicas_annotations,
};
use super::status::{self, reason};
use super::{recreate, revision_history, rolling_update, template_hash};

const SCALING_REPLICA_SET: Str = arcstr::literal!("ScalingReplicaSet");
const SELECTING_ALL: Str = arcstr::literal!("SelectingAll");

/// The state of one Deployment sync.
#[derive(Clone, Debug)]
pub struct DeploymentSync {
    /// The latest version of the Deployment.
    pub(super) deployment: Arc<Deployment>,
    /// The latest versions of the Deployment's ReplicaSets.
    pub(super) sets: Vec<Arc<ReplicaSet>>,
    /// The ReplicaSet that matches the Deployment's template. During a sync, this field is updated only from
    /// API responses.
    new_rs: Option<Arc<ReplicaSet>>,
    pub(super) steps: VecDeque<DeploymentStep>,
    /// The sync step that is waiting for an API response.
    pub(super) current_step: DeploymentStep,
    /// The Kubernetes Events to record for the API calls that have completed so far.
    pub(super) events: Vec<PendingEvent>,
    /// What blocks the rollout. Stored until it is sent to the observers.
    reason: Option<ReasonNote>,
    /// Whether to requeue in order to check the progress deadline.
    is_rolling_out: bool,
    /// Whether an equivalent template that is written differently needs a new ReplicaSet.
    legacy_templates: bool,
}

/// One step of a sync. Most steps make at most one call.
#[derive(Clone, Debug)]
pub(super) enum DeploymentStep {
    /// Re-read the Deployment before adopting ReplicaSets.
    Recheck(OwnershipClaims<ReplicaSet>),
    /// Adopt and release ReplicaSets.
    Claim(OwnershipClaims<ReplicaSet>),
    /// The selector is empty: only update `observedGeneration`.
    SelectingAll,
    /// Set the paused or resumed condition.
    Pause,
    /// Update the new ReplicaSet, or create it if it is missing and `create` is set.
    Revision { create: bool },
    /// Create the new ReplicaSet.
    Create,
    /// Update the Deployment's revision and condition.
    WriteRevision,
    /// Write the status, then fail the sync.
    Fail,
    /// Choose the next steps from the strategy, pause state and replica count.
    ChooseStrategy,
    /// Plan the next step of a rolling update.
    Roll,
    /// Scale the old ReplicaSets to zero and wait for their pods.
    RecreateDown,
    /// Scale the new ReplicaSet up to the replica count.
    RecreateUp,
    /// Scale one ReplicaSet.
    Resize(ScaleOperation),
    /// Delete old ReplicaSets beyond the history limit.
    CleanUp,
    /// Write the status. `rollout` is set during a rollout.
    UpdateStatus { rollout: bool },
}

impl DeploymentSync {
    pub(super) fn start_sync(
        view: &ControllerView<'_>,
        deployment: &Arc<Deployment>,
    ) -> ReconcilePlan<DeploymentSync> {
        let meta = &deployment.metadata;
        let mut sync = DeploymentSync {
            deployment: deployment.clone(),
            sets: Vec::new(),
            new_rs: None,
            steps: VecDeque::from([
                DeploymentStep::Pause,
                DeploymentStep::Revision { create: false },
                DeploymentStep::ChooseStrategy,
            ]),
            current_step: DeploymentStep::ChooseStrategy,
            events: Vec::new(),
            reason: None,
            is_rolling_out: false,
            legacy_templates: view.config.legacy_templates,
        };
        if deployment.spec.selector.is_empty() {
            let message =
                "This deployment is selecting all pods. A non-empty selector is required.";
            sync.events.push(PendingEvent::warning(
                sync.object_reference(),
                SELECTING_ALL,
                message,
            ));
            sync.steps = VecDeque::from([DeploymentStep::SelectingAll]);
            return sync.run_steps(view);
        }
        if meta.is_terminating() {
            sync.steps.pop_front();
        }
        let owned = view.caches.controlled_by::<ReplicaSet>(meta.uid);
        let orphans =
            view.caches.adoptable_orphans::<ReplicaSet>(&meta.namespace, &deployment.spec.selector);
        let claims = claim_objects(meta, &deployment.spec.selector, owned, orphans);
        if claims.is_settled() {
            sync.sets = claims.owned;
        } else if claims.adopt.is_empty() {
            sync.steps.push_front(DeploymentStep::Claim(claims));
        } else {
            sync.steps.push_front(DeploymentStep::Recheck(claims));
        }
        sync.run_steps(view)
    }

    /// Executes steps until one makes a call or none remain.
    fn run_steps(mut self, view: &ControllerView<'_>) -> ReconcilePlan<DeploymentSync> {
        if !self.steps.is_empty() {
            self.new_rs = self.find_new_replica_set();
        }
        while let Some(step) = self.steps.pop_front() {
            let calls = self.execute_step(view, &step);
            if !calls.is_empty() {
                self.current_step = step;
                let (events, reason) = (std::mem::take(&mut self.events), self.reason.take());
                return ReconcilePlan::then(calls, self).with_events(events).because(reason);
            }
        }
        let after =
            self.is_rolling_out.then(|| status::progress_check_delay(&self.deployment, view.now));
        after
            .flatten()
            .map_or_else(ReconcilePlan::done, ReconcilePlan::done_until)
            .with_events(self.events)
            .because(self.reason)
    }

    /// Executes one step and returns its API calls.
    fn execute_step(&mut self, view: &ControllerView<'_>, step: &DeploymentStep) -> Vec<ApiCall> {
        match step {
            DeploymentStep::Recheck(claims) => {
                let owner = &self.deployment.metadata;
                claims.recheck(Kind::Deployment, owner).into_iter().collect()
            }
            DeploymentStep::Claim(claims) => {
                claims.patches(Kind::Deployment, &self.deployment.metadata)
            }
            DeploymentStep::SelectingAll => self.handle_empty_selector(),
            DeploymentStep::Pause => self.sync_paused_condition(view),
            DeploymentStep::Revision { create } => self.sync_revision(view, *create),
            DeploymentStep::Create => vec![self.create_replica_set_call()],
            DeploymentStep::WriteRevision | DeploymentStep::Fail => vec![self.status_update_call()],
            DeploymentStep::ChooseStrategy => self.choose_strategy(),
            DeploymentStep::Roll => self.plan_rolling_update(view),
            DeploymentStep::RecreateDown => self.scale_down_for_recreate(view),
            DeploymentStep::RecreateUp => self.scale_up_for_recreate(),
            DeploymentStep::Resize(resize) => {
                self.scale_replica_set_call(resize).into_iter().collect()
            }
            DeploymentStep::CleanUp => self.delete_old_replica_sets(),
            DeploymentStep::UpdateStatus { rollout } => self.update_status(view, *rollout),
        }
    }

    /// Continues with the results of the current step's calls.
    pub(super) fn resume_sync(
        mut self,
        view: &ControllerView<'_>,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<DeploymentSync> {
        match std::mem::replace(&mut self.current_step, DeploymentStep::ChooseStrategy) {
            DeploymentStep::Recheck(claims) => {
                let fresh = results.first();
                let owner = &self.deployment.metadata;
                if !fresh
                    .is_some_and(|fresh| OwnershipClaims::<ReplicaSet>::may_adopt(owner, fresh))
                {
                    return ReconcilePlan::retry();
                }
                self.steps.push_front(DeploymentStep::Claim(claims));
                return self.run_steps(view);
            }
            DeploymentStep::Claim(claims) => {
                if results.iter().any(is_failure) {
                    return ReconcilePlan::retry();
                }
                self.sets = claims.owned;
                let adopted = results.iter().take(claims.adopt.len()).filter_map(response_object);
                self.sets.extend(adopted.filter_map(Object::as_kind).cloned());
                return self.run_steps(view);
            }
            DeploymentStep::Create => return self.on_replica_set_created(view, results),
            DeploymentStep::CleanUp => {
                let failed = results.iter().any(is_failure);
                return if failed { ReconcilePlan::retry() } else { self.run_steps(view) };
            }
            DeploymentStep::Fail => return ReconcilePlan::retry().with_events(self.events),
            DeploymentStep::Resize(resize) => {
                if results.iter().all(Result::is_ok) {
                    self.record_scaled_event(&resize);
                }
            }
            DeploymentStep::SelectingAll
            | DeploymentStep::Pause
            | DeploymentStep::Revision { .. }
            | DeploymentStep::WriteRevision
            | DeploymentStep::ChooseStrategy
            | DeploymentStep::Roll
            | DeploymentStep::RecreateDown
            | DeploymentStep::RecreateUp
            | DeploymentStep::UpdateStatus { .. } => {}
        }
        for result in &results {
            match response_object(result) {
                Some(object) => self.store_written_object(object),
                None => return ReconcilePlan::retry().with_events(self.events),
            }
        }
        self.run_steps(view)
    }

    pub(super) fn continue_sync(self, view: &ControllerView<'_>) -> ReconcilePlan<DeploymentSync> {
        self.run_steps(view)
    }

    fn store_written_object(&mut self, object: &Object) {
        if let Some(deployment) = object.as_kind::<Deployment>() {
            self.deployment = deployment.clone();
        } else if let Some(rs) = object.as_kind::<ReplicaSet>() {
            for existing in &mut self.sets {
                if existing.metadata.uid == rs.metadata.uid {
                    *existing = rs.clone();
                }
            }
        }
    }

    pub(super) fn object_reference(&self) -> ObjectReference {
        ObjectReference::to(Kind::Deployment, &self.deployment.metadata)
    }

    pub(super) fn split_new_and_old(&self) -> (Option<Arc<ReplicaSet>>, Vec<Arc<ReplicaSet>>) {
        let old = template_hash::find_old_replica_sets(&self.sets, self.new_rs.as_ref());
        (self.new_rs.clone(), old)
    }

    fn find_new_replica_set(&self) -> Option<Arc<ReplicaSet>> {
        let new_rs = template_hash::find_new_replica_set(&self.deployment, &self.sets).cloned();
        let template = &self.deployment.spec.template;
        new_rs.filter(|rs| {
            !self.legacy_templates
                || template_hash::is_equal_ignoring_hash(&rs.spec.template, template)
        })
    }

    /// Writes the status and annotations of the working copy.
    pub(super) fn status_update_call(&self) -> ApiCall {
        ApiCall::Update { object: self.deployment.clone().into(), part: ObjectPart::Status }
    }

    pub(super) fn set_progressing_condition(
        &mut self,
        view: &ControllerView<'_>,
        condition_status: ConditionStatus,
        reason_and_message: (Str, Str),
    ) {
        let condition =
            status::new_condition(PROGRESSING, condition_status, reason_and_message, view.now);
        let deployment = Arc::make_mut(&mut self.deployment);
        status::set_condition(&mut deployment.status.conditions, condition);
    }

    fn handle_empty_selector(&mut self) -> Vec<ApiCall> {
        let generation = self.deployment.metadata.generation;
        if self.deployment.status.observed_generation >= generation {
            return Vec::new();
        }
        Arc::make_mut(&mut self.deployment).status.observed_generation = generation;
        vec![self.status_update_call()]
    }

    /// Pausing suspends the progress deadline, and resuming restarts it.
    fn sync_paused_condition(&mut self, view: &ControllerView<'_>) -> Vec<ApiCall> {
        let existing = self.deployment.status.conditions.get(&PROGRESSING);
        let has_reason =
            |expected: &Str| existing.is_some_and(|existing| existing.reason == *expected);
        if !status::has_progress_deadline(&self.deployment) || has_reason(&reason::TIMED_OUT) {
            return Vec::new();
        }
        let reason_and_message = match (self.deployment.spec.paused, has_reason(&reason::PAUSED)) {
            (true, false) => (reason::PAUSED, arcstr::literal!("Deployment is paused")),
            (false, true) => (reason::RESUMED, arcstr::literal!("Deployment is resumed")),
            (true, true) | (false, false) => return Vec::new(),
        };
        self.set_progressing_condition(view, ConditionStatus::Unknown, reason_and_message);
        vec![self.status_update_call()]
    }

    fn choose_strategy(&mut self) -> Vec<ApiCall> {
        let deployment = &self.deployment;
        let paused = deployment.spec.paused;
        if deployment.metadata.is_terminating() {
            self.steps.push_back(DeploymentStep::UpdateStatus { rollout: false });
        } else if paused || proportional_scaling::is_scaling_event(deployment, &self.sets) {
            let (new_rs, old) = self.split_new_and_old();
            let resizes =
                proportional_scaling::plan_scale_operations(deployment, new_rs.as_ref(), &old);
            self.steps.extend(resizes.into_iter().map(DeploymentStep::Resize));
            self.record_hold(None);
            self.steps.extend(paused.then_some(DeploymentStep::CleanUp));
            self.steps.push_back(DeploymentStep::UpdateStatus { rollout: false });
        } else {
            match deployment.spec.strategy.kind {
                StrategyType::RollingUpdate => {
                    self.steps
                        .extend([DeploymentStep::Revision { create: true }, DeploymentStep::Roll]);
                }
                StrategyType::Recreate => self.steps.push_back(DeploymentStep::RecreateDown),
            }
        }
        Vec::new()
    }

    fn plan_rolling_update(&mut self, view: &ControllerView<'_>) -> Vec<ApiCall> {
        if let (Some(new_rs), old) = self.split_new_and_old() {
            let resizes = rolling_update::next_rollout_step(&self.deployment, &new_rs, &old);
            let hold = || rolling_update::hold(view, &self.deployment, &new_rs, &old);
            self.record_hold(resizes.is_empty().then(hold).flatten());
            if resizes.is_empty() {
                self.clean_up_when_complete();
            }
            self.steps.extend(resizes.into_iter().map(DeploymentStep::Resize));
        }
        self.steps.push_back(DeploymentStep::UpdateStatus { rollout: true });
        Vec::new()
    }

    fn scale_down_for_recreate(&mut self, view: &ControllerView<'_>) -> Vec<ApiCall> {
        let (new_rs, old) = self.split_new_and_old();
        let resizes = recreate::plan_scale_old_sets_to_zero(&old);
        let is_new = |rs: &Arc<ReplicaSet>| {
            new_rs.as_ref().is_some_and(|new| new.metadata.uid == rs.metadata.uid)
        };
        let old_pods = self
            .sets
            .iter()
            .filter(|rs| !is_new(rs))
            .flat_map(|rs| view.caches.controlled_by::<Pod>(rs.metadata.uid));
        let mut old_pods = old_pods.filter(|pod| !pod.is_terminal()).peekable();
        let is_waiting = recreate::has_running_old_pods(&old, old_pods.peek().copied().into_iter());
        let hold = (resizes.is_empty() && is_waiting)
            .then(move || RolloutHold::by_pods(RolloutLimit::Recreate, old_pods));
        self.record_hold(hold);
        if resizes.is_empty() && !is_waiting {
            self.steps
                .extend([DeploymentStep::Revision { create: true }, DeploymentStep::RecreateUp]);
        } else {
            self.steps.extend(resizes.into_iter().map(DeploymentStep::Resize));
            self.steps.push_back(DeploymentStep::UpdateStatus { rollout: true });
        }
        Vec::new()
    }

    fn scale_up_for_recreate(&mut self) -> Vec<ApiCall> {
        if let (Some(new_rs), _) = self.split_new_and_old() {
            let resize = ScaleOperation::of(&new_rs, self.deployment.spec.replicas);
            self.steps.extend(resize.map(DeploymentStep::Resize));
        }
        self.clean_up_when_complete();
        self.steps.push_back(DeploymentStep::UpdateStatus { rollout: true });
        Vec::new()
    }

    fn record_hold(&mut self, hold: Option<RolloutHold>) {
        // Most Deployments have never had a rollout, and need no record.
        if self.sets.len() > usize::from(self.new_rs.is_some()) {
            let key = self.deployment.key();
            self.reason = Some(DecisionReason::Rollout(hold).about(Kind::Deployment, key));
        }
    }

    fn clean_up_when_complete(&mut self) {
        if status::is_complete(&self.deployment, &self.deployment.status) {
            self.steps.push_back(DeploymentStep::CleanUp);
        }
    }

    /// Updates the replica count and its annotations. Returns `None` if nothing changed.
    fn scale_replica_set_call(&self, resize: &ScaleOperation) -> Option<ApiCall> {
        let rs = self.sets.iter().find(|rs| rs.metadata.uid == resize.uid)?;
        let (desired, max) = (self.deployment.spec.replicas, max_replicas(&self.deployment));
        let same_size = rs.spec.replicas == resize.to;
        if same_size && !replicas_annotations_need_update(rs, desired, max) {
            return None;
        }
        let mut rs = ReplicaSet::clone(rs);
        rs.spec.replicas = resize.to;
        set_replicas_annotations(&mut rs, desired, max);
        Some(ApiCall::Update { object: rs.into(), part: ObjectPart::Main })
    }

    fn record_scaled_event(&mut self, resize: &ScaleOperation) {
        let ScaleOperation { from, to, .. } = *resize;
        let name = self.sets.iter().find(|rs| rs.metadata.uid == resize.uid);
        let Some(name) = name.map(|rs| &rs.metadata.name).filter(|_| from != to) else { return };
        let direction = if from < to { "up" } else { "down" };
        let message = format!("Scaled {direction} replica set {name} from {from} to {to}");
        self.events.push(PendingEvent::normal(
            self.object_reference(),
            SCALING_REPLICA_SET,
            message,
        ));
    }

    fn delete_old_replica_sets(&self) -> Vec<ApiCall> {
        let delete = |rs: &Arc<ReplicaSet>| ApiCall::Delete {
            kind: Kind::ReplicaSet,
            key: rs.key(),
            options: DeleteOptions::default(),
        };
        let (_, old) = self.split_new_and_old();
        revision_history::replica_sets_to_prune(&self.deployment, &old).iter().map(delete).collect()
    }

    fn update_status(&mut self, view: &ControllerView<'_>, rollout: bool) -> Vec<ApiCall> {
        self.is_rolling_out = rollout;
        let (new_rs, _) = self.split_new_and_old();
        let compute: fn(_, _, _, _) -> DeploymentStatus =
            if rollout { status::rollout_status } else { status::calculate_status };
        let status = compute(&self.deployment, &self.sets, new_rs.as_ref(), view.now);
        if status == self.deployment.status {
            return Vec::new();
        }
        Arc::make_mut(&mut self.deployment).status = status;
        vec![self.status_update_call()]
    }

    /// Records a scaling Event if the ReplicaSet was created with replicas.
    pub(super) fn record_created_event(&mut self, rs: &ReplicaSet) {
        if rs.spec.replicas > 0 {
            let (name, size) = (&rs.metadata.name, rs.spec.replicas);
            let message = format!("Scaled up replica set {name} from 0 to {size}");
            self.events.push(PendingEvent::normal(
                self.object_reference(),
                SCALING_REPLICA_SET,
                message,
            ));
        }
    }
}
