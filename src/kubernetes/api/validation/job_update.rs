//! Validates Job updates: parallelism and deadline may change, and so may scheduling constraints
//! and resources while the Job has no pods.
//!
//! Source: kubernetes/kubernetes:pkg/apis/batch/validation/validation.go `ValidateJobSpecUpdate`.

use std::sync::Arc;

use crate::api::job::{CompletionMode, JobSpec, SUSPENDED};
use crate::api::{Container, Job};

use super::FieldError;
use super::job_policy::{format_failure_policy, format_success_policy};
use super::pods::pod_update::has_same_pod_affinity;
use super::workloads::check_immutable;

const IMMUTABLE: &str = "field is immutable";

/// Rejects changes to the immutable fields of a Job.
pub(crate) fn check_job_update(job: &Job, stored: &Job, errors: &mut Vec<FieldError>) {
    let (new, old) = (&job.spec, &stored.spec);
    check_completions(new, old, errors);
    check_immutable("selector", &new.selector, &old.selector, errors);
    check_template(new, stored, errors);
    check_immutable("completionMode", &new.completion_mode, &old.completion_mode, errors);
    if new.pod_failure_policy != old.pod_failure_policy {
        let value =
            new.pod_failure_policy.as_ref().map_or("null".to_owned(), format_failure_policy);
        errors.push(FieldError::invalid("spec.podFailurePolicy", value, IMMUTABLE));
    }
    let limits = [new.backoff_limit_per_index, old.backoff_limit_per_index];
    check_immutable("backoffLimitPerIndex", &limits[0], &limits[1], errors);
    check_immutable("managedBy", &new.managed_by, &old.managed_by, errors);
    if new.success_policy != old.success_policy {
        let value = new.success_policy.as_ref().map_or("null".to_owned(), format_success_policy);
        errors.push(FieldError::invalid("spec.successPolicy", value, IMMUTABLE));
    }
}

/// An indexed Job's `completions` can only change together with `parallelism`. Source: as above,
/// `validateCompletions`.
fn check_completions(new: &JobSpec, old: &JobSpec, errors: &mut Vec<FieldError>) {
    if new.completion_mode != CompletionMode::Indexed {
        check_immutable("completions", &new.completions, &old.completions, errors);
    } else if new.completions.is_some()
        && new.completions != old.completions
        && new.completions != new.parallelism
    {
        let detail = "can only be modified in tandem with spec.parallelism";
        errors.push(FieldError::invalid_json("spec.completions", &new.completions, detail));
    }
}

/// Source: as above, `validatePodTemplateUpdate` `validatePodResourceUpdatesOnly`.
fn check_template(new: &JobSpec, stored: &Job, errors: &mut Vec<FieldError>) {
    let old = &stored.spec.template;
    if !allows_template_changes(stored) {
        if new.template != *old {
            errors.push(FieldError::invalid("spec.template", "{}", IMMUTABLE));
        }
        return;
    }
    let (new, mut allowed) = (&new.template.spec, old.spec.clone());
    allowed.node_selector = new.node_selector.clone();
    allowed.tolerations = new.tolerations.clone();
    allowed.scheduling_gates.clone_from(&new.scheduling_gates);
    if has_same_pod_affinity(new.affinity.as_deref(), old.spec.affinity.as_deref()) {
        allowed.affinity.clone_from(&new.affinity);
    }
    allowed.containers = merge_container_resources(&new.containers, &old.spec.containers);
    allowed.init_containers =
        merge_container_resources(&new.init_containers, &old.spec.init_containers);
    if *new != allowed {
        errors.push(FieldError::invalid("spec.template.spec", "{}", IMMUTABLE));
    }
}

/// Whether a Job is suspended and has no active pods, so that scheduling constraints and resources can
/// change.
///
/// Source: kubernetes/kubernetes:pkg/registry/batch/job/strategy.go `shouldAllowMutablePodTemplate`.
fn allows_template_changes(job: &Job) -> bool {
    let status = &job.status;
    let is_stopped = status.start_time.is_none() || status.conditions.is_true(&SUSPENDED);
    job.spec.suspend && is_stopped && status.active == 0
}

/// Returns the stored containers with their resources taken from `new`.
fn merge_container_resources(new: &[Container], stored: &[Container]) -> Arc<[Container]> {
    let mut containers = stored.to_vec();
    if new.len() == containers.len() {
        for (container, new) in
            containers.iter_mut().zip(new).filter(|(container, new)| container.name == new.name)
        {
            container.resources = new.resources.clone();
        }
    }
    containers.into()
}
