//! Validates Jobs and the Job template of a CronJob.
//!
//! Source: kubernetes/kubernetes:pkg/apis/batch/validation/validation.go.

use crate::api::job::{CompletionMode, JobSpec, PodReplacementPolicy, generated_labels};
use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::RestartPolicy;
use crate::api::{Job, Labels, Str};

use super::object_meta::check_domain_path;
use super::pods::pod::check_spec as check_pod_spec;
use super::{FieldError, check_non_negative, job_policy};

/// The maximum `parallelism` and `maxFailedIndexes` of an indexed Job.
/// Source: as above, `maxParallelismForIndexedJob`, `maxFailedIndexesForIndexedJob`.
const INDEXED_MAX: i32 = 100_000;
/// Above this many completions, a Job with `backoffLimitPerIndex` has lower limits. Source: as above,
/// `completionsSoftLimit`.
const COMPLETIONS_SOFT_LIMIT: i32 = 100_000;
/// The maximum `parallelism` and `maxFailedIndexes` above the soft limit. Source: as above,
/// `parallelismLimitForHighCompletions`, `maxFailedIndexesLimitForHighCompletions`.
const HIGH_COMPLETIONS_MAX: i32 = 10_000;
/// Source: as above, `maxManagedByLength`.
const MANAGED_BY_LENGTH_MAX: usize = 63;

/// Validates the Job spec at `path`.
pub(crate) fn check_spec(spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    let numbers = [
        ("parallelism", spec.parallelism.map(i64::from)),
        ("completions", spec.completions.map(i64::from)),
        ("activeDeadlineSeconds", spec.active_deadline_seconds),
        ("backoffLimit", spec.backoff_limit.map(i64::from)),
        ("ttlSecondsAfterFinished", spec.ttl_seconds_after_finished.map(i64::from)),
        ("backoffLimitPerIndex", spec.backoff_limit_per_index.map(i64::from)),
        ("maxFailedIndexes", spec.max_failed_indexes.map(i64::from)),
    ];
    for (field, value) in numbers {
        check_non_negative(value.unwrap_or(0), format!("{path}.{field}"), errors);
    }
    if spec.max_failed_indexes.is_some() && spec.backoff_limit_per_index.is_none() {
        let detail = "when maxFailedIndexes is specified";
        errors.push(FieldError::required(format!("{path}.backoffLimitPerIndex"), detail));
    }
    if let Some(name) = &spec.managed_by {
        let path = format!("{path}.managedBy");
        check_domain_path(name, &path, errors);
        if name.len() > MANAGED_BY_LENGTH_MAX {
            errors.push(FieldError::too_long(path, MANAGED_BY_LENGTH_MAX));
        }
    }
    if spec.completion_mode == CompletionMode::Indexed {
        check_indexed_job_spec(spec, path, errors);
    } else {
        check_non_indexed_job_spec(spec, path, errors);
    }
    if let Some(policy) = &spec.pod_failure_policy {
        job_policy::check_pod_failure_policy(
            policy,
            spec,
            &format!("{path}.podFailurePolicy"),
            errors,
        );
    }
    check_template(spec, path, errors);
}

/// The name of an indexed Job is the prefix of its pods' hostnames, which must be DNS labels.
pub(crate) fn check_name(job: &Job, errors: &mut Vec<FieldError>) {
    let (spec, name) = (&job.spec, &job.metadata.name);
    let completions = spec.completions.filter(|completions| *completions > 0);
    let Some(completions) = completions.filter(|_| spec.completion_mode == CompletionMode::Indexed)
    else {
        return;
    };
    let longest = format!("{name}-{}", completions - 1);
    if !is_dns1123_label(&longest) {
        let detail = format!("will not able to create pod with invalid DNS label: {longest}");
        errors.push(FieldError::invalid_text("metadata.name", name, &detail));
    }
}

/// Unless `manualSelector` is set, the selector must match only this Job's pods. This catches exported Jobs
/// that still have the old Job's UID.
///
/// Source: as above, `validateGeneratedSelector`.
pub(crate) fn check_generated_selector(job: &Job, errors: &mut Vec<FieldError>) {
    let JobSpec { selector, template, manual_selector, .. } = &job.spec;
    let Some(selector) = selector.as_ref().filter(|_| *manual_selector != Some(true)) else {
        return;
    };
    let expected = generated_labels(&Str::from(job.metadata.uid.to_string()), &job.metadata.name);
    for (label, value) in &expected {
        let path = || format!("spec.template.metadata.labels[{label}]");
        let detail = format!("must be '{value}'");
        match template.metadata.labels.get(label) {
            Some(actual) if actual == value => {}
            Some(_) => {
                errors.push(FieldError::invalid_json(path(), &template.metadata.labels, &detail));
            }
            None => errors.push(FieldError::required(path(), &detail)),
        }
    }
    let generated = expected
        .into_iter()
        .fold(Labels::default(), |labels, (key, value)| labels.with(key, value));
    if !selector.matches(&generated) {
        let detail = "`selector` not auto-generated";
        errors.push(FieldError::invalid_json("spec.selector", selector, detail));
    }
}

fn check_indexed_job_spec(spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    let Some(completions) = spec.completions else {
        let detail = "when completion mode is Indexed";
        return errors.push(FieldError::required(format!("{path}.completions"), detail));
    };
    let mut check_max = |field: &str, value: Option<i32>, max: i32, detail: &str| {
        if let Some(value) = value.filter(|value| *value > max) {
            let detail = format!("must be less than or equal to {detail}");
            errors.push(FieldError::invalid(format!("{path}.{field}"), value.to_string(), &detail));
        }
    };
    let (pods, failed) = (spec.parallelism, spec.max_failed_indexes);
    let detail = format!("{INDEXED_MAX} when completion mode is Indexed");
    check_max("parallelism", pods, INDEXED_MAX, &detail);
    check_max("maxFailedIndexes", failed, completions, "completions");
    check_max("maxFailedIndexes", failed, INDEXED_MAX, &INDEXED_MAX.to_string());
    if completions > COMPLETIONS_SOFT_LIMIT && spec.backoff_limit_per_index.is_some() {
        let detail = format!(
            "{HIGH_COMPLETIONS_MAX} when completions are above {COMPLETIONS_SOFT_LIMIT} and used with backoff limit per index"
        );
        check_max("parallelism", pods, HIGH_COMPLETIONS_MAX, &detail);
        check_max("maxFailedIndexes", failed, HIGH_COMPLETIONS_MAX, &detail);
        if failed.is_none() {
            let detail =
                format!("must be specified when completions is above {COMPLETIONS_SOFT_LIMIT}");
            errors.push(FieldError::required(format!("{path}.maxFailedIndexes"), &detail));
        }
    }
    if let Some(policy) = &spec.success_policy {
        job_policy::check_success_policy(
            policy,
            completions,
            &format!("{path}.successPolicy"),
            errors,
        );
    }
}

fn check_non_indexed_job_spec(spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    let fields = [
        ("backoffLimitPerIndex", spec.backoff_limit_per_index.map(|value| value.to_string())),
        ("maxFailedIndexes", spec.max_failed_indexes.map(|value| value.to_string())),
        ("successPolicy", spec.success_policy.as_ref().map(job_policy::format_success_policy)),
    ];
    for (field, value) in fields {
        if let Some(value) = value {
            let detail = "requires indexed completion mode";
            errors.push(FieldError::invalid(format!("{path}.{field}"), value, detail));
        }
    }
}

fn check_template(spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    check_pod_spec(&spec.template.spec, &format!("{path}.template.spec"), errors);
    let policy = spec.template.spec.restart_policy;
    let field_path = format!("{path}.template.spec.restartPolicy");
    if policy == RestartPolicy::Always {
        let detail = "valid values: \"OnFailure\", \"Never\"";
        errors.push(FieldError::required(field_path, detail));
    } else if spec.pod_failure_policy.is_some() && policy != RestartPolicy::Never {
        let detail = "only \"Never\" is supported when podFailurePolicy is specified";
        errors.push(FieldError::invalid_text(field_path, &format!("{policy:?}"), detail));
    }
    let replaces_early =
        spec.pod_replacement_policy == Some(PodReplacementPolicy::TerminatingOrFailed);
    if spec.pod_failure_policy.is_some() && replaces_early {
        let field_path = format!("{path}.podReplacementPolicy");
        errors.push(FieldError::not_supported(field_path, "TerminatingOrFailed", &["Failed"]));
    }
}
