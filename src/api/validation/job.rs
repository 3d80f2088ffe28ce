//! Validates Jobs and the Job template of a CronJob.
//!
//! Source: kubernetes/kubernetes:pkg/apis/batch/validation/validation.go.

use crate::api::job::{CompletionMode, JobSpec, PodReplacementPolicy, own_labels};
use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::RestartPolicy;
use crate::api::{Job, Labels, Str};

use super::object_meta::check_domain_path;
use super::pod::check_spec as check_pod_spec;
use super::{FieldError, job_policy, not_negative};

/// Most pods at once, and most failed indexes, of an indexed Job.
/// Source: as above, `maxParallelismForIndexedJob`, `maxFailedIndexesForIndexedJob`.
const INDEXED_MAX: i32 = 100_000;
/// From how many completions on an indexed Job that counts failures for each index may have fewer of
/// both. Source: as above, `completionsSoftLimit`.
const COMPLETIONS_SOFT_LIMIT: i32 = 100_000;
/// How many then. Source: as above, `parallelismLimitForHighCompletions`,
/// `maxFailedIndexesLimitForHighCompletions`.
const HIGH_COMPLETIONS_MAX: i32 = 10_000;
/// Longest name of another controller. Source: as above, `maxManagedByLength`.
const MANAGED_BY_LENGTH_MAX: usize = 63;

/// Finds what is wrong with the spec of a Job; `path` is its own.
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
        not_negative(value.unwrap_or(0), format!("{path}.{field}"), errors);
    }
    if spec.max_failed_indexes.is_some() && spec.backoff_limit_per_index.is_none() {
        let why = "when maxFailedIndexes is specified";
        errors.push(FieldError::required(format!("{path}.backoffLimitPerIndex"), why));
    }
    if let Some(name) = &spec.managed_by {
        let path = format!("{path}.managedBy");
        check_domain_path(name, &path, errors);
        if name.len() > MANAGED_BY_LENGTH_MAX {
            errors.push(FieldError::too_long(path, MANAGED_BY_LENGTH_MAX));
        }
    }
    if spec.completion_mode == CompletionMode::Indexed {
        check_indexed(spec, path, errors);
    } else {
        check_not_indexed(spec, path, errors);
    }
    if let Some(policy) = &spec.pod_failure_policy {
        job_policy::check_failure(policy, spec, &format!("{path}.podFailurePolicy"), errors);
    }
    check_template(spec, path, errors);
}

/// The name of an indexed Job is the beginning of its pods' host names.
pub(crate) fn check_name(job: &Job, errors: &mut Vec<FieldError>) {
    let (spec, name) = (&job.spec, &job.metadata.name);
    let completions = spec.completions.filter(|completions| *completions > 0);
    let Some(completions) = completions.filter(|_| spec.completion_mode == CompletionMode::Indexed)
    else {
        return;
    };
    let longest = format!("{name}-{}", completions - 1);
    if !is_dns1123_label(&longest) {
        let why = format!("will not able to create pod with invalid DNS label: {longest}");
        errors.push(FieldError::invalid_text("metadata.name", name, &why));
    }
}

/// Whether a Job takes its own pods only, unless somebody has said that the selector is his: one that
/// was read from a cluster and is made anew still names the old Job.
///
/// Source: as above, `validateGeneratedSelector`.
pub(crate) fn check_own(job: &Job, errors: &mut Vec<FieldError>) {
    let JobSpec { selector, template, manual_selector, .. } = &job.spec;
    let Some(selector) = selector.as_ref().filter(|_| *manual_selector != Some(true)) else {
        return;
    };
    let wanted = own_labels(&Str::from(job.metadata.uid.to_string()), &job.metadata.name);
    for (label, value) in &wanted {
        let path = || format!("spec.template.metadata.labels[{label}]");
        let why = format!("must be '{value}'");
        match template.metadata.labels.get(label) {
            Some(found) if found == value => {}
            Some(_) => {
                errors.push(FieldError::invalid_json(path(), &template.metadata.labels, &why));
            }
            None => errors.push(FieldError::required(path(), &why)),
        }
    }
    let own = wanted.into_iter().fold(Labels::default(), |all, (key, value)| all.with(key, value));
    if !selector.matches(&own) {
        let why = "`selector` not auto-generated";
        errors.push(FieldError::invalid_json("spec.selector", selector, why));
    }
}

fn check_indexed(spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    let Some(completions) = spec.completions else {
        let why = "when completion mode is Indexed";
        return errors.push(FieldError::required(format!("{path}.completions"), why));
    };
    let mut at_most = |field: &str, value: Option<i32>, most: i32, why: &str| {
        if let Some(value) = value.filter(|value| *value > most) {
            let why = format!("must be less than or equal to {why}");
            errors.push(FieldError::invalid(format!("{path}.{field}"), value.to_string(), &why));
        }
    };
    let (pods, failed) = (spec.parallelism, spec.max_failed_indexes);
    let why = format!("{INDEXED_MAX} when completion mode is Indexed");
    at_most("parallelism", pods, INDEXED_MAX, &why);
    at_most("maxFailedIndexes", failed, completions, "completions");
    at_most("maxFailedIndexes", failed, INDEXED_MAX, &INDEXED_MAX.to_string());
    if completions > COMPLETIONS_SOFT_LIMIT && spec.backoff_limit_per_index.is_some() {
        let why = format!(
            "{HIGH_COMPLETIONS_MAX} when completions are above {COMPLETIONS_SOFT_LIMIT} and used with backoff limit per index"
        );
        at_most("parallelism", pods, HIGH_COMPLETIONS_MAX, &why);
        at_most("maxFailedIndexes", failed, HIGH_COMPLETIONS_MAX, &why);
        if failed.is_none() {
            let why =
                format!("must be specified when completions is above {COMPLETIONS_SOFT_LIMIT}");
            errors.push(FieldError::required(format!("{path}.maxFailedIndexes"), &why));
        }
    }
    if let Some(policy) = &spec.success_policy {
        job_policy::check_success(policy, completions, &format!("{path}.successPolicy"), errors);
    }
}

fn check_not_indexed(spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    let given = [
        ("backoffLimitPerIndex", spec.backoff_limit_per_index.map(|value| value.to_string())),
        ("maxFailedIndexes", spec.max_failed_indexes.map(|value| value.to_string())),
        ("successPolicy", spec.success_policy.as_ref().map(job_policy::show_success)),
    ];
    for (field, value) in given {
        if let Some(value) = value {
            let why = "requires indexed completion mode";
            errors.push(FieldError::invalid(format!("{path}.{field}"), value, why));
        }
    }
}

fn check_template(spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    check_pod_spec(&spec.template.spec, &format!("{path}.template.spec"), errors);
    let policy = spec.template.spec.restart_policy;
    let place = format!("{path}.template.spec.restartPolicy");
    if policy == RestartPolicy::Always {
        let why = "valid values: \"OnFailure\", \"Never\"";
        errors.push(FieldError::required(place, why));
    } else if spec.pod_failure_policy.is_some() && policy != RestartPolicy::Never {
        let why = "only \"Never\" is supported when podFailurePolicy is specified";
        errors.push(FieldError::invalid_text(place, &format!("{policy:?}"), why));
    }
    let replaces_early =
        spec.pod_replacement_policy == Some(PodReplacementPolicy::TerminatingOrFailed);
    if spec.pod_failure_policy.is_some() && replaces_early {
        let place = format!("{path}.podReplacementPolicy");
        errors.push(FieldError::not_supported(place, "TerminatingOrFailed", &["Failed"]));
    }
}
