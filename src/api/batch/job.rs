//! Job: runs pods to completion.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::defaulting;
use crate::api::job_policy::{PodFailurePolicy, SuccessPolicy};
use crate::api::kind_behavior::{Describe, status_with_conditions};
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::{LabelSelector, Labels};
use crate::api::meta::{ObjectMeta, Str};
use crate::api::pod::{PodSpec, PodTemplateSpec};
use crate::api::printer_columns::Column;
use crate::api::validation::{FieldError, job, job_update, workloads};

pub use crate::api::batch::job_status::{JobStatus, UncountedTerminatedPods};

macro_rules! words {
    ($($(#[$doc:meta])* $name:ident = $text:literal;)*) => {
        $($(#[$doc])* pub const $name: Str = arcstr::literal!($text);)*
    };
}

// Source: kubernetes/api:batch/v1/types.go.
words! {
    /// Label of a Job's pods: the Job's uid.
    LABEL_CONTROLLER_UID = "batch.kubernetes.io/controller-uid";
    /// Label of a Job's pods: the Job's name.
    LABEL_JOB_NAME = "batch.kubernetes.io/job-name";
    /// The same, as it was spelled before 1.27.
    LEGACY_LABEL_CONTROLLER_UID = "controller-uid";
    /// The same, as it was spelled before 1.27.
    LEGACY_LABEL_JOB_NAME = "job-name";
    /// Condition: it has done what it should.
    COMPLETE = "Complete";
    /// Condition: it has failed.
    FAILED = "Failed";
    /// Condition: it is about to fail.
    FAILURE_TARGET = "FailureTarget";
    /// Condition: it is about to be complete.
    SUCCESS_CRITERIA_MET = "SuccessCriteriaMet";
    /// Condition: it waits.
    SUSPENDED = "Suspended";
}

/// Runs pods until enough of them have ended well.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Job {
    /// Name.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: JobSpec,
    /// What was counted.
    pub status: JobStatus,
}

/// The wanted state of a Job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct JobSpec {
    /// How many pods run at once. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parallelism: Option<i32>,
    /// How many must end well; unset: one is enough, and the others are waited for. Default: 1 when
    /// `parallelism` is unset, too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub completions: Option<i32>,
    /// Longest time that it may run \[s\]; unset: for ever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub active_deadline_seconds: Option<i64>,
    /// Which failures count, and which end the Job.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod_failure_policy: Option<PodFailurePolicy>,
    /// When an indexed Job is complete before all indexes are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub success_policy: Option<SuccessPolicy>,
    /// How many failed pods it takes to fail the Job, less one. Default: 6, or without end when
    /// failures count for each index.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backoff_limit: Option<i32>,
    /// The same for each index.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backoff_limit_per_index: Option<i32>,
    /// How many indexes may fail; unset: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_failed_indexes: Option<i32>,
    /// Which pods are its own; the API server writes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// Whether the selector is the user's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub manual_selector: Option<bool>,
    /// How its pods look.
    pub template: PodTemplateSpec,
    /// How long it stays after its end \[s\]; unset: for ever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ttl_seconds_after_finished: Option<i32>,
    /// Whether each completion has a number.
    pub completion_mode: CompletionMode,
    /// Whether it waits.
    pub suspend: bool,
    /// When a pod that is being deleted gets a successor.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod_replacement_policy: Option<PodReplacementPolicy>,
    /// Another controller that looks after it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub managed_by: Option<Str>,
}

/// Whether each completion has a number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CompletionMode {
    /// One is like the other.
    #[default]
    NonIndexed,
    /// Each index must end well once.
    Indexed,
}

/// When a pod that is being deleted gets a successor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PodReplacementPolicy {
    /// At once.
    TerminatingOrFailed,
    /// When it has ended.
    Failed,
}

impl Job {
    /// Whether it is complete or has failed.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        let conditions = &self.status.conditions;
        conditions.is_true(&COMPLETE) || conditions.is_true(&FAILED)
    }

    /// The labels that tie pods to this very Job. What somebody has written in their place stays,
    /// and is refused.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/batch/job/strategy.go, `generateSelector`.
    fn generate_selector(&mut self) {
        if self.spec.manual_selector == Some(true) {
            return;
        }
        let (uid, name) = (Str::from(self.metadata.uid.to_string()), &self.metadata.name);
        let labels = &mut self.spec.template.metadata.labels;
        for (label, value) in own_labels(&uid, name) {
            if labels.get(&label).is_none() {
                *labels = labels.with(label, value);
            }
        }
        let selector = self.spec.selector.get_or_insert_default();
        if selector.match_labels.get(&LABEL_CONTROLLER_UID).is_none() {
            selector.match_labels = selector.match_labels.with(LABEL_CONTROLLER_UID, uid);
        }
    }
}

/// The labels that each pod of a Job has, by its uid and its name.
pub(crate) fn own_labels(uid: &Str, name: &Str) -> [(Str, Str); 4] {
    [
        (LABEL_CONTROLLER_UID, uid.clone()),
        (LABEL_JOB_NAME, name.clone()),
        (LEGACY_LABEL_CONTROLLER_UID, uid.clone()),
        (LEGACY_LABEL_JOB_NAME, name.clone()),
    ]
}

impl JobSpec {
    /// Source: kubernetes/kubernetes:pkg/apis/batch/v1/defaults.go, `SetDefaults_Job`.
    fn fill(&mut self) {
        if self.completions.is_none() && self.parallelism.is_none() {
            self.completions = Some(1);
        }
        self.parallelism.get_or_insert(1);
        let endless = self.backoff_limit_per_index.is_some();
        self.backoff_limit.get_or_insert(if endless { i32::MAX } else { 6 });
        let waits = self.pod_failure_policy.is_some();
        self.pod_replacement_policy.get_or_insert(if waits {
            PodReplacementPolicy::Failed
        } else {
            PodReplacementPolicy::TerminatingOrFailed
        });
    }

    const fn lacks(&self) -> bool {
        self.parallelism.is_none()
            || self.backoff_limit.is_none()
            || self.pod_replacement_policy.is_none()
    }

    /// Fills in what nobody stated.
    pub(crate) fn complete(&mut self) {
        self.fill();
        defaulting::pod_spec(&mut self.template.spec);
    }
}

impl Describe for Job {
    const FACTS: Facts =
        facts!(Job, "jobs", [], "batch/v1", NAMESPACED, "jobs", COUNTED, Simulated);
    const TYPICAL_SIZE: usize = 1_600;
    const COLUMNS: &'static [Column<Self>] = crate::api::batch::job_status::COLUMNS;
    status_with_conditions!();

    fn template(&self) -> Option<&PodTemplateSpec> {
        Some(&self.spec.template)
    }

    fn pod_spec_mut(&mut self) -> Option<&mut PodSpec> {
        Some(&mut self.spec.template.spec)
    }

    fn prepare_for_create(&mut self) {
        self.status = JobStatus::default();
        self.generate_selector();
        // Upstream's default makes both one map, so the generated labels appear on the Job, too.
        if self.metadata.labels.is_empty() {
            self.metadata.labels = self.spec.template.metadata.labels.clone();
        }
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    fn complete(this: &mut Arc<Self>) {
        if this.spec.lacks() || defaulting::lacks(&this.spec.template.spec) {
            Arc::make_mut(this).spec.complete();
        }
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        job::check_own(self, errors);
        self.check_whole(errors);
    }

    /// Source: as above, `ValidateJobSpecUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check_whole(errors);
        job_update::check(self, stored, errors);
    }
}

impl Job {
    /// What is checked when it is made and whenever it changes.
    fn check_whole(&self, errors: &mut Vec<FieldError>) {
        job::check_name(self, errors);
        job::check_spec(&self.spec, "spec", errors);
        let nothing = LabelSelector::default();
        let selector = self.spec.selector.as_ref().unwrap_or(&nothing);
        if selector.is_empty() {
            errors.push(FieldError::required("spec.selector", ""));
        }
        workloads::check_template_meta(selector, &self.spec.template, errors);
    }

    /// The labels of its pods.
    #[must_use]
    pub const fn pod_labels(&self) -> &Labels {
        &self.spec.template.metadata.labels
    }
}

#[cfg(test)]
mod tests;
