//! `JobStatus`, and how kubectl prints it.

use serde::{Deserialize, Serialize};

use crate::api::conditions::Conditions;
use crate::api::job::{COMPLETE, FAILED, FAILURE_TARGET, Job, SUCCESS_CRITERIA_MET, SUSPENDED};
use crate::api::meta::{Str, Time, Uid};
use crate::api::printer_columns::{self, Column};

/// The observed state of a Job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct JobStatus {
    /// The `Complete`, `Failed`, `Suspended`, `FailureTarget` and `SuccessCriteriaMet` conditions.
    #[serde(skip_serializing_if = "Conditions::is_empty", with = "crate::api::conditions::probed")]
    pub conditions: Conditions,
    /// The time when the Job started or was last resumed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_time: Option<Time>,
    /// The time when the Job completed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub completion_time: Option<Time>,
    /// The number of pending and running pods that are not terminating.
    #[serde(skip_serializing_if = "is_zero")]
    pub active: i32,
    /// The number of succeeded pods.
    #[serde(skip_serializing_if = "is_zero")]
    pub succeeded: i32,
    /// The number of failed pods.
    #[serde(skip_serializing_if = "is_zero")]
    pub failed: i32,
    /// The number of terminating pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub terminating: Option<i32>,
    /// The completed indexes, such as `0,2-4`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub completed_indexes: Str,
    /// The failed indexes, if `backoffLimitPerIndex` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failed_indexes: Option<Str>,
    /// Terminated pods that are not counted yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uncounted_terminated_pods: Option<UncountedTerminatedPods>,
    /// Active pods that are ready.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ready: Option<i32>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(value: &i32) -> bool {
    *value == 0
}

/// Terminated pods that are not yet counted in the Job's status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct UncountedTerminatedPods {
    /// The UIDs of succeeded pods.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub succeeded: Vec<Uid>,
    /// The UIDs of failed pods.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub failed: Vec<Uid>,
}

pub(crate) const COLUMNS: &[Column<Job>] = &[
    Column::NAME,
    Column::new("Status", format_status),
    Column::new("Completions", format_completions),
    Column::new("Duration", format_duration),
    Column::AGE,
    Column::CONTAINERS,
    Column::IMAGES,
    Column::wide("Selector", |job, _| {
        job.spec
            .selector
            .as_ref()
            .map_or_else(|| printer_columns::or_none(""), printer_columns::selector)
    }),
];

fn format_status(job: &Job, _: Time) -> String {
    let has_condition = |condition: &Str| job.status.conditions.is_true(condition);
    let status = match () {
        () if has_condition(&COMPLETE) => "Complete",
        () if has_condition(&FAILED) => "Failed",
        () if job.metadata.is_terminating() => "Terminating",
        () if has_condition(&SUSPENDED) => "Suspended",
        () if has_condition(&FAILURE_TARGET) => "FailureTarget",
        () if has_condition(&SUCCESS_CRITERIA_MET) => "SuccessCriteriaMet",
        () => "Running",
    };
    status.to_owned()
}

fn format_completions(job: &Job, _: Time) -> String {
    let done = job.status.succeeded;
    match (job.spec.completions, job.spec.parallelism) {
        (Some(desired), _) => format!("{done}/{desired}"),
        (None, Some(parallelism)) if parallelism > 1 => format!("{done}/1 of {parallelism}"),
        (None, _) => format!("{done}/1"),
    }
}

fn format_duration(job: &Job, now: Time) -> String {
    let end = job.status.completion_time.unwrap_or(now);
    let elapsed = job.status.start_time.map(|start| printer_columns::format_age(Some(start), end));
    elapsed.unwrap_or_default()
}
