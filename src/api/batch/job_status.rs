//! `JobStatus`, and how kubectl prints it.

use serde::{Deserialize, Serialize};

use crate::api::conditions::Conditions;
use crate::api::job::{COMPLETE, FAILED, FAILURE_TARGET, Job, SUCCESS_CRITERIA_MET, SUSPENDED};
use crate::api::meta::{Str, Time, Uid};
use crate::api::printer_columns::{self, Column};

/// What a Job counted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct JobStatus {
    /// Complete, Failed, Suspended, FailureTarget, SuccessCriteriaMet.
    #[serde(skip_serializing_if = "Conditions::is_empty", with = "crate::api::conditions::probed")]
    pub conditions: Conditions,
    /// When it began, or was last resumed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_time: Option<Time>,
    /// When it was complete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub completion_time: Option<Time>,
    /// Pods that have not ended and are not being deleted.
    #[serde(skip_serializing_if = "is_zero")]
    pub active: i32,
    /// Pods that ended well.
    #[serde(skip_serializing_if = "is_zero")]
    pub succeeded: i32,
    /// Pods that failed.
    #[serde(skip_serializing_if = "is_zero")]
    pub failed: i32,
    /// Pods that are being deleted and have not ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub terminating: Option<i32>,
    /// Indexes that are done: `0,2-4`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub completed_indexes: Str,
    /// Indexes that failed, when failures count for each.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failed_indexes: Option<Str>,
    /// Pods that ended and are not in the counts yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uncounted_terminated_pods: Option<UncountedTerminatedPods>,
    /// Active pods that are ready.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ready: Option<i32>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands a reference")]
fn is_zero(value: &i32) -> bool {
    *value == 0
}

/// Pods that ended and are not in the counts yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct UncountedTerminatedPods {
    /// Well.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub succeeded: Vec<Uid>,
    /// Badly.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub failed: Vec<Uid>,
}

pub(crate) const COLUMNS: &[Column<Job>] = &[
    Column::NAME,
    Column::new("Status", status),
    Column::new("Completions", completions),
    Column::new("Duration", duration),
    Column::AGE,
    Column::CONTAINERS,
    Column::IMAGES,
    Column::wide("Selector", |it, _| {
        it.spec
            .selector
            .as_ref()
            .map_or_else(|| printer_columns::or_none(""), printer_columns::selector)
    }),
];

fn status(job: &Job, _: Time) -> String {
    let is = |condition: &Str| job.status.conditions.is_true(condition);
    let word = match () {
        () if is(&COMPLETE) => "Complete",
        () if is(&FAILED) => "Failed",
        () if job.metadata.is_terminating() => "Terminating",
        () if is(&SUSPENDED) => "Suspended",
        () if is(&FAILURE_TARGET) => "FailureTarget",
        () if is(&SUCCESS_CRITERIA_MET) => "SuccessCriteriaMet",
        () => "Running",
    };
    word.to_owned()
}

fn completions(job: &Job, _: Time) -> String {
    let done = job.status.succeeded;
    match (job.spec.completions, job.spec.parallelism) {
        (Some(wanted), _) => format!("{done}/{wanted}"),
        (None, Some(parallelism)) if parallelism > 1 => format!("{done}/1 of {parallelism}"),
        (None, _) => format!("{done}/1"),
    }
}

fn duration(job: &Job, now: Time) -> String {
    let end = job.status.completion_time.unwrap_or(now);
    let took = job.status.start_time.map(|start| printer_columns::since(Some(start), end));
    took.unwrap_or_default()
}
