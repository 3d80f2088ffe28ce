//! CronJob: creates Jobs on a schedule.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::ObjectReference;
use crate::api::conditions::Conditions;
use crate::api::cron_schedule::Schedule;
use crate::api::defaulting;
use crate::api::job::JobSpec;
use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::Labels;
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::pod::{PodSpec, PodTemplateSpec};
use crate::api::printer_columns::{self, Column};
use crate::api::time_zone::TimeZone;
use crate::api::validation::{FieldError, check_non_negative, job};

/// Creates Jobs on a schedule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CronJob {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: CronJobSpec,
    /// The observed state.
    pub status: CronJobStatus,
}

/// The desired state of a CronJob.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CronJobSpec {
    /// The schedule in cron format, such as `30 2 * * *`.
    pub schedule: Str,
    /// The schedule's time zone. Defaults to the controller manager's, which is UTC here.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<Str>,
    /// The deadline in seconds for starting a missed Job. Unset means no deadline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub starting_deadline_seconds: Option<i64>,
    /// How to handle a previous Job that is still running.
    pub concurrency_policy: ConcurrencyPolicy,
    /// Whether new Jobs are suspended.
    pub suspend: bool,
    /// The template for new Jobs.
    pub job_template: JobTemplateSpec,
    /// The number of successful Jobs to retain. Default: 3.
    pub successful_jobs_history_limit: i32,
    /// The number of failed Jobs to retain. Default: 1.
    pub failed_jobs_history_limit: i32,
}

impl Default for CronJobSpec {
    /// Source: kubernetes/kubernetes:pkg/apis/batch/v1/defaults.go, `SetDefaults_CronJob`.
    fn default() -> Self {
        CronJobSpec {
            schedule: Str::new(),
            time_zone: None,
            starting_deadline_seconds: None,
            concurrency_policy: ConcurrencyPolicy::default(),
            suspend: false,
            job_template: JobTemplateSpec::default(),
            successful_jobs_history_limit: 3,
            failed_jobs_history_limit: 1,
        }
    }
}

/// How a CronJob handles a previous Job that is still running.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ConcurrencyPolicy {
    /// Runs the Jobs concurrently.
    #[default]
    Allow,
    /// Skips the new Job.
    Forbid,
    /// Deletes the running Job and starts the new one.
    Replace,
}

/// The template from which a CronJob creates Jobs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct JobTemplateSpec {
    /// The labels and annotations of the Jobs.
    pub metadata: JobTemplateMeta,
    /// The spec of the Jobs.
    pub spec: JobSpec,
}

/// The metadata of Jobs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct JobTemplateMeta {
    /// The labels of the Jobs.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// The annotations of the Jobs.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub annotations: Labels,
}

/// The observed state of a CronJob.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CronJobStatus {
    /// The running Jobs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub active: Vec<ObjectReference>,
    /// The scheduled time of the most recent Job.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_schedule_time: Option<Time>,
    /// The time when a Job last completed successfully.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_successful_time: Option<Time>,
    /// The status conditions. The Kubernetes CronJob controller does not set any.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl CronJobSpec {
    /// Parses the schedule in the CronJob's time zone.
    ///
    /// Errors: the schedule or the time zone is invalid.
    pub fn times(&self) -> Result<Schedule, String> {
        let name = self.time_zone.as_deref().unwrap_or_default();
        let zone = TimeZone::named(name).ok_or_else(|| format!("unknown time zone {name}"))?;
        Schedule::parse(&self.schedule, zone)
    }
}

impl Describe for CronJob {
    const FACTS: KindMetadata =
        facts!(CronJob, "cronjobs", ["cj"], "batch/v1", NAMESPACED, "cronjobs", COUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Schedule", |cron, _| cron.spec.schedule.to_string()),
        Column::new("Timezone", |cron, _| {
            printer_columns::or_none(cron.spec.time_zone.as_deref().unwrap_or_default())
        }),
        Column::new("Suspend", |cron, _| {
            (if cron.spec.suspend { "True" } else { "False" }).to_owned()
        }),
        Column::new("Active", |cron, _| cron.status.active.len().to_string()),
        Column::new("Last Schedule", |cron, now| match cron.status.last_schedule_time {
            Some(last) => printer_columns::format_age(Some(last), now),
            None => printer_columns::or_none(""),
        }),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
        Column::wide("Selector", |cron, _| {
            let selector = cron.spec.job_template.spec.selector.as_ref();
            selector.map_or_else(|| printer_columns::or_none(""), printer_columns::selector)
        }),
    ];
    const TYPICAL_SIZE: usize = 1_600;

    fn template(&self) -> Option<&PodTemplateSpec> {
        Some(&self.spec.job_template.spec.template)
    }

    fn pod_spec(&self) -> Option<(&'static [&'static str], &PodSpec)> {
        let path = &["spec", "jobTemplate", "spec", "template", "spec"];
        Some((path, &self.spec.job_template.spec.template.spec))
    }

    fn pod_spec_mut(&mut self) -> Option<&mut PodSpec> {
        Some(&mut self.spec.job_template.spec.template.spec)
    }

    fn prepare_for_create(&mut self) {
        self.status = CronJobStatus::default();
    }

    fn take_status(&mut self, from: &Self) {
        self.status = from.status.clone();
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    /// Applies defaults. Job defaults are applied to the Jobs that the CronJob creates, not to its
    /// `jobTemplate`.
    fn complete(this: &mut Arc<Self>) {
        if defaulting::needs_defaults(&this.spec.job_template.spec.template.spec) {
            let template = &mut Arc::make_mut(this).spec.job_template.spec.template;
            defaulting::apply_pod_spec_defaults(&mut template.spec);
        }
    }

    /// The name must leave room for the timestamp suffix of Job names. Source:
    /// kubernetes/kubernetes:pkg/apis/batch/validation/validation.go, `ValidateCronJobCreate`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        check_spec(&self.spec, None, errors);
        let name = &self.metadata.name;
        if name.len() > MAX_NAME_LEN {
            let detail = format!("must be no more than {MAX_NAME_LEN} characters");
            errors.push(FieldError::invalid_text("metadata.name", name, &detail));
        }
    }

    /// Source: as above, `ValidateCronJobUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        check_spec(&self.spec, Some(&stored.spec), errors);
    }
}

const MAX_NAME_LEN: usize = 52;

/// Source: as above, `validateCronJobSpec`.
fn check_spec(spec: &CronJobSpec, stored: Option<&CronJobSpec>, errors: &mut Vec<FieldError>) {
    check_schedule(spec, stored, errors);
    if stored.is_none_or(|stored| stored.time_zone != spec.time_zone) {
        check_time_zone(spec, errors);
    }
    let deadline = spec.starting_deadline_seconds.unwrap_or(0);
    check_non_negative(deadline, "spec.startingDeadlineSeconds", errors);
    let limits = [
        ("successfulJobsHistoryLimit", spec.successful_jobs_history_limit),
        ("failedJobsHistoryLimit", spec.failed_jobs_history_limit),
    ];
    for (field, limit) in limits {
        check_non_negative(limit, format!("spec.{field}"), errors);
    }
    let template = &spec.job_template.spec;
    if let Some(selector) = &template.selector {
        let (path, detail) =
            ("spec.jobTemplate.spec.selector", "`selector` will be auto-generated");
        errors.push(FieldError::invalid_json(path, selector, detail));
    }
    if template.manual_selector == Some(true) {
        let path = "spec.jobTemplate.spec.manualSelector";
        let error = FieldError::not_supported(path, "", &["nil", "false"]);
        errors.push(FieldError { value: "true".to_owned(), ..error });
    }
    job::check_spec(template, "spec.jobTemplate.spec", errors);
}

/// Validates the schedule. A `TZ` prefix is allowed only if the stored schedule already has one. Source:
/// upstream's `validateScheduleFormat`.
fn check_schedule(spec: &CronJobSpec, stored: Option<&CronJobSpec>, errors: &mut Vec<FieldError>) {
    let (schedule, path) = (&spec.schedule, "spec.schedule");
    if schedule.is_empty() {
        return errors.push(FieldError::required(path, ""));
    }
    if let Err(detail) = Schedule::parse(schedule, TimeZone::default()) {
        errors.push(FieldError::invalid_text(path, schedule, &detail));
    }
    if !schedule.contains("TZ") {
        return;
    }
    let detail = if !stored.is_some_and(|stored| stored.schedule.contains("TZ")) {
        "cannot use TZ or CRON_TZ in schedule, use timeZone field instead"
    } else if spec.time_zone.is_some() {
        "cannot use both timeZone field and TZ or CRON_TZ in schedule"
    } else {
        return;
    };
    errors.push(FieldError::invalid_text(path, schedule, detail));
}

/// Source: as above, `validateTimeZone`.
fn check_time_zone(spec: &CronJobSpec, errors: &mut Vec<FieldError>) {
    let Some(zone) = &spec.time_zone else { return };
    let detail = if zone.is_empty() {
        "timeZone must be nil or non-empty string".to_owned()
    } else if zone.eq_ignore_ascii_case("local") {
        "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones"
            .to_owned()
    } else if TimeZone::named(zone).is_none() {
        format!("unknown time zone {zone}")
    } else {
        return;
    };
    errors.push(FieldError::invalid_text("spec.timeZone", zone, &detail));
}

#[cfg(test)]
mod tests {
    use crate::api::{Kind, Object};
    use serde_json::json;

    #[test]
    fn validates_schedule_time_zone_and_template() {
        let errors_for = |schedule: &str, zone: Option<&str>, policy: &str| {
            let pod =
                json!({"restartPolicy": policy, "containers": [{"name": "c", "image": "x:1"}]});
            let spec = json!({"schedule": schedule, "timeZone": zone,
                "jobTemplate": {"spec": {"template": {"spec": pod}}}});
            let mut object = Object::from_json(Kind::CronJob, json!({"spec": spec})).expect("one");
            object.complete();
            let mut errors = Vec::new();
            object.check(&mut errors);
            errors.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        assert_eq!(errors_for("0 3 * * *", Some("Europe/Istanbul"), "Never"), Vec::<String>::new());
        let want = "spec.schedule: Invalid value: \"every day\": expected exactly 5 fields, found 2: [every day]";
        assert_eq!(errors_for("every day", None, "Never"), [want]);
        assert_eq!(errors_for("@daily", Some("Mars/Olympus"), "OnFailure").len(), 1);
        assert_eq!(errors_for("@daily", None, "Always").len(), 1);
    }

    #[test]
    fn name_length_is_validated_only_on_create() {
        let with_name_length = |length: usize| {
            let pod =
                json!({"restartPolicy": "Never", "containers": [{"name": "c", "image": "x:1"}]});
            let json = json!({"metadata": {"name": "a".repeat(length)}, "spec":
                {"schedule": "@daily", "jobTemplate": {"spec": {"template": {"spec": pod}}}}});
            let mut object = Object::from_json(Kind::CronJob, json).expect("one");
            object.complete();
            object
        };
        let (mut errors, long) = (Vec::new(), with_name_length(53));
        long.check_update(&long, &mut errors);
        with_name_length(52).check(&mut errors);
        assert_eq!(errors, []);
        long.check(&mut errors);
        assert!(errors[0].to_string().ends_with("must be no more than 52 characters"));
    }
}
