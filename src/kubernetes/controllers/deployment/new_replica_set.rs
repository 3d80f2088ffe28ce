//! Finds and updates the ReplicaSet for the current pod template, or creates it if it does not exist.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/sync.go (`getNewReplicaSet`).

use std::sync::Arc;

use crate::api::well_known_constants::{ANNOTATION_REVISION, LABEL_POD_TEMPLATE_HASH, PROGRESSING};
use crate::api::{
    ConditionStatus, Deployment, Kind, Object, ObjectKey, ObjectMeta, ReplicaSet, Str,
};
use crate::wire::api::{ApiCall, ObjectPart, Status, StatusReason};

use super::super::controller_ref_manager::owner_reference;
use super::super::controller_trait::{
    CallResult, ControllerView, PendingEvent, ReconcilePlan, response_object,
};
use super::super::replicaset::is_namespace_terminating;
use super::replica_counts::new_rs_new_replicas;
use super::revision_history::{annotate_new_replica_set, max_revision};
use super::status::{has_progress_deadline, reason};
use super::sync::{DeploymentStep, DeploymentSync};
use super::template_hash::{compute_hash, is_equal_ignoring_hash};

impl DeploymentSync {
    /// Brings the ReplicaSet and the Deployment's revision up to date, one write at a time.
    pub(super) fn sync_revision(
        &mut self,
        view: &ControllerView<'_>,
        create: bool,
    ) -> Vec<ApiCall> {
        let (new_rs, old) = self.split_new_and_old();
        let Some(rs) = new_rs else {
            if create {
                self.steps.push_front(DeploymentStep::Create);
            }
            return Vec::new();
        };
        let mut updated = ReplicaSet::clone(&rs);
        let annotated =
            annotate_new_replica_set(&self.deployment, &mut updated, max_revision(&old) + 1, true);
        let min_ready_seconds = self.deployment.spec.min_ready_seconds;
        if annotated || updated.spec.min_ready_seconds != min_ready_seconds {
            updated.spec.min_ready_seconds = min_ready_seconds;
            return vec![ApiCall::Update { object: updated.into(), part: ObjectPart::Main }];
        }
        let revision = rs.metadata.annotations.get(&ANNOTATION_REVISION).cloned();
        let mut changed = self.set_revision(revision.unwrap_or_default());
        let unknown = self.deployment.status.conditions.get(&PROGRESSING).is_none();
        if has_progress_deadline(&self.deployment) && unknown {
            let message = format!("Found new replica set \"{}\"", rs.metadata.name);
            let reason_and_message = (reason::FOUND_NEW_REPLICA_SET, message.into());
            self.set_progressing_condition(view, ConditionStatus::True, reason_and_message);
            changed = true;
        }
        if changed {
            self.steps.push_front(DeploymentStep::WriteRevision);
        }
        Vec::new()
    }

    pub(super) fn create_replica_set_call(&self) -> ApiCall {
        ApiCall::Create { object: self.new_replica_set().into() }
    }

    /// Builds the ReplicaSet for the current template, with its initial replica count.
    fn new_replica_set(&self) -> ReplicaSet {
        let deployment = &self.deployment;
        let hash = compute_hash(&deployment.spec.template, deployment.status.collision_count);
        let mut rs = ReplicaSet::default();
        rs.spec.min_ready_seconds = deployment.spec.min_ready_seconds;
        rs.spec.template = deployment.spec.template.clone();
        let labels =
            deployment.spec.template.metadata.labels.with(LABEL_POD_TEMPLATE_HASH, hash.clone());
        rs.spec.template.metadata.labels = labels.clone();
        rs.spec.selector = deployment.spec.selector.clone();
        rs.spec.selector.match_labels =
            rs.spec.selector.match_labels.with(LABEL_POD_TEMPLATE_HASH, hash.clone());
        rs.metadata = ObjectMeta {
            name: format!("{}-{hash}", deployment.metadata.name).into(),
            namespace: deployment.metadata.namespace.clone(),
            labels,
            owner_references: vec![owner_reference(Kind::Deployment, &deployment.metadata)].into(),
            ..ObjectMeta::default()
        };
        rs.spec.replicas = 0;
        rs.spec.replicas = new_rs_new_replicas(deployment, &self.sets, &rs);
        annotate_new_replica_set(deployment, &mut rs, max_revision(&self.sets) + 1, false);
        rs
    }

    pub(super) fn on_replica_set_created(
        mut self,
        view: &ControllerView<'_>,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<DeploymentSync> {
        let Some(answer) = answers.into_iter().next() else { return ReconcilePlan::retry() };
        match answer {
            Ok(_) => {
                let object = response_object(&answer).and_then(Object::as_kind::<ReplicaSet>);
                let Some(rs) = object.cloned() else { return ReconcilePlan::retry() };
                self.record_created_event(&rs);
                if has_progress_deadline(&self.deployment) {
                    let message = format!("Created new replica set \"{}\"", rs.metadata.name);
                    let reason_and_message = (reason::NEW_REPLICA_SET, message.into());
                    self.set_progressing_condition(view, ConditionStatus::True, reason_and_message);
                }
                self.copy_revision_from(&rs);
                self.steps.push_front(DeploymentStep::WriteRevision);
                self.sets.push(rs);
                self.continue_sync(view)
            }
            Err(status) if status.reason == StatusReason::AlreadyExists => {
                self.on_name_collision(view)
            }
            Err(status) if is_namespace_terminating(&status) => ReconcilePlan::done(),
            Err(status) => self.on_create_failed(view, &status),
        }
    }

    /// The name is taken: either the cache is stale or two templates have the same hash.
    fn on_name_collision(mut self, view: &ControllerView<'_>) -> ReconcilePlan<DeploymentSync> {
        let name = self.new_replica_set().metadata.name;
        let key = ObjectKey::new(self.deployment.metadata.namespace.clone(), name);
        let Some(rs) = view.caches.get::<ReplicaSet>(&key).cloned() else {
            return ReconcilePlan::retry();
        };
        if is_current_replica_set(&self.deployment, &rs) {
            self.copy_revision_from(&rs);
            self.steps.push_front(DeploymentStep::WriteRevision);
            self.sets.push(rs);
            return self.continue_sync(view);
        }
        let status = &mut Arc::make_mut(&mut self.deployment).status;
        status.collision_count = Some(status.collision_count.unwrap_or(0).saturating_add(1));
        self.fail_sync(view)
    }

    fn on_create_failed(
        mut self,
        view: &ControllerView<'_>,
        status: &Status,
    ) -> ReconcilePlan<DeploymentSync> {
        let name = self.new_replica_set().metadata.name;
        let message: Str =
            format!("Failed to create new replica set \"{name}\": {}", status.message).into();
        self.events.push(PendingEvent::warning(
            self.object_reference(),
            reason::FAILED_CREATE,
            message.clone(),
        ));
        if !has_progress_deadline(&self.deployment) {
            return ReconcilePlan::retry().with_events(self.events);
        }
        let reason_and_message = (reason::FAILED_CREATE, message);
        self.set_progressing_condition(view, ConditionStatus::False, reason_and_message);
        self.fail_sync(view)
    }

    /// Writes the status, then fails the sync.
    fn fail_sync(mut self, view: &ControllerView<'_>) -> ReconcilePlan<DeploymentSync> {
        self.steps.clear();
        self.steps.push_front(DeploymentStep::Fail);
        self.continue_sync(view)
    }

    fn copy_revision_from(&mut self, rs: &ReplicaSet) {
        let revision = rs.metadata.annotations.get(&ANNOTATION_REVISION).cloned();
        self.set_revision(revision.unwrap_or_default());
    }

    fn set_revision(&mut self, revision: Str) -> bool {
        let annotations = &self.deployment.metadata.annotations;
        if annotations.get(&ANNOTATION_REVISION) == Some(&revision) {
            return false;
        }
        let annotations = annotations.with(ANNOTATION_REVISION, revision);
        Arc::make_mut(&mut self.deployment).metadata.annotations = annotations;
        true
    }
}

/// Whether the Deployment controls the ReplicaSet and their templates match.
fn is_current_replica_set(deployment: &Deployment, rs: &ReplicaSet) -> bool {
    let owner = rs.metadata.controller();
    owner.is_some_and(|owner| owner.uid == deployment.metadata.uid)
        && is_equal_ignoring_hash(&deployment.spec.template, &rs.spec.template)
}
