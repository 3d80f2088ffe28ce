//! Validates Job updates: parallelism and deadline may change, and so may scheduling constraints
//! and resources while the Job has no pods.
//!
//! Source: kubernetes/kubernetes:pkg/apis/batch/validation/validation.go `ValidateJobSpecUpdate`.

use std::sync::Arc;

use crate::api::job::{CompletionMode, JobSpec, SUSPENDED};
use crate::api::{Container, Job};

use super::FieldError;
use super::job_policy::{show_failure, show_success};
use super::pod_update::same_neighbours;
use super::workloads::is_kept;

const KEPT: &str = "field is immutable";

/// Checks that nothing changes in a Job that may not.
pub(crate) fn check(job: &Job, stored: &Job, errors: &mut Vec<FieldError>) {
    let (new, old) = (&job.spec, &stored.spec);
    check_completions(new, old, errors);
    is_kept("selector", &new.selector, &old.selector, errors);
    check_template(new, stored, errors);
    is_kept("completionMode", &new.completion_mode, &old.completion_mode, errors);
    if new.pod_failure_policy != old.pod_failure_policy {
        let shown = new.pod_failure_policy.as_ref().map_or("null".to_owned(), show_failure);
        errors.push(FieldError::invalid("spec.podFailurePolicy", shown, KEPT));
    }
    let limits = [new.backoff_limit_per_index, old.backoff_limit_per_index];
    is_kept("backoffLimitPerIndex", &limits[0], &limits[1], errors);
    is_kept("managedBy", &new.managed_by, &old.managed_by, errors);
    if new.success_policy != old.success_policy {
        let shown = new.success_policy.as_ref().map_or("null".to_owned(), show_success);
        errors.push(FieldError::invalid("spec.successPolicy", shown, KEPT));
    }
}

/// An indexed Job grows and shrinks together with the number of its pods. Source: as above,
/// `validateCompletions`.
fn check_completions(new: &JobSpec, old: &JobSpec, errors: &mut Vec<FieldError>) {
    if new.completion_mode != CompletionMode::Indexed {
        is_kept("completions", &new.completions, &old.completions, errors);
    } else if new.completions.is_some()
        && new.completions != old.completions
        && new.completions != new.parallelism
    {
        let why = "can only be modified in tandem with spec.parallelism";
        errors.push(FieldError::invalid_json("spec.completions", &new.completions, why));
    }
}

/// Source: as above, `validatePodTemplateUpdate` `validatePodResourceUpdatesOnly`.
fn check_template(new: &JobSpec, stored: &Job, errors: &mut Vec<FieldError>) {
    let old = &stored.spec.template;
    if !is_at_rest(stored) {
        if new.template != *old {
            errors.push(FieldError::invalid("spec.template", "{}", KEPT));
        }
        return;
    }
    let (new, mut allowed) = (&new.template.spec, old.spec.clone());
    allowed.node_selector = new.node_selector.clone();
    allowed.tolerations = new.tolerations.clone();
    allowed.scheduling_gates.clone_from(&new.scheduling_gates);
    if same_neighbours(new.affinity.as_deref(), old.spec.affinity.as_deref()) {
        allowed.affinity.clone_from(&new.affinity);
    }
    allowed.containers = with_resources(&new.containers, &old.spec.containers);
    allowed.init_containers = with_resources(&new.init_containers, &old.spec.init_containers);
    if *new != allowed {
        errors.push(FieldError::invalid("spec.template.spec", "{}", KEPT));
    }
}

/// Whether a Job is suspended and has no pods: they may be placed and sized differently then.
///
/// Source: kubernetes/kubernetes:pkg/registry/batch/job/strategy.go `shouldAllowMutablePodTemplate`.
fn is_at_rest(job: &Job) -> bool {
    let status = &job.status;
    let is_stopped = status.start_time.is_none() || status.conditions.is_true(&SUSPENDED);
    job.spec.suspend && is_stopped && status.active == 0
}

/// The stored containers with the new resources.
fn with_resources(new: &[Container], stored: &[Container]) -> Arc<[Container]> {
    let mut all = stored.to_vec();
    if new.len() == all.len() {
        for (own, new) in all.iter_mut().zip(new).filter(|(own, new)| own.name == new.name) {
            own.resources = new.resources.clone();
        }
    }
    all.into()
}
