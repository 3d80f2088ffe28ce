//! Read-modify-write commands, implemented with the built-in kubectl's logic.

use prova_apimachinery::json_field_access::JsonFieldAccess as _;
use prova_apimachinery::kubectl_rules::{Rejection, job, labels, pod_template, rollout, taints};
use serde_json::{Value, json};

use crate::api::command_failure::FailureCause;
use crate::api::{Kind, Object, Str, Taint, Time};
use crate::kernel::{SimTime, Span};
use crate::wire::api::Patch;

/// A read-modify-write change to a workload.
#[derive(Clone, Debug)]
pub(super) enum WorkloadEdit {
    /// Sets a container's image, or every container's if `container` is empty.
    Image {
        container: Str,
        image: Str,
    },
    Undo {
        revision: i64,
    },
    Pause(bool),
    Restart,
}

pub(super) enum EditOutcome {
    /// The workload to write.
    Write(Object),
    /// The workload does not need to be updated. Contains the message to print.
    Skipped(Str),
}

impl WorkloadEdit {
    /// Applies the edit to a workload. `replica_sets` are the ReplicaSets in its namespace, which only
    /// `rollout undo` needs.
    ///
    /// Errors: kubectl's error message.
    pub(super) fn apply(
        &self,
        workload: &Object,
        replica_sets: &[Object],
        now: SimTime,
    ) -> Result<EditOutcome, Rejection> {
        let mut json = workload.to_json();
        let resource = format!("{}.apps", workload.kind().plural());
        let changed = |json: &Value, change| rollout::apply_change(json, &resource, &change);
        match self {
            WorkloadEdit::Image { container, image } => {
                let pattern = if container.is_empty() { "*" } else { container };
                pod_template::set_image(json.value_at_mut("spec.template.spec"), pattern, image)?;
            }
            WorkloadEdit::Undo { revision } => {
                let revisions =
                    rollout::owned_revisions(&json, replica_sets.iter().map(Object::to_json));
                let target = rollout::find_rollback_revision(&json, &revisions, *revision)?;
                if let Some(text) = rollout::skipped_undo_message(&json, target, *revision)? {
                    return Ok(EditOutcome::Skipped(text.into()));
                }
                let (template, annotations) =
                    rollout::rollback_template_and_annotations(&json, target);
                json.set_value_at("spec.template", template);
                json.set_value_at("metadata.annotations", annotations);
            }
            WorkloadEdit::Pause(true) => json = changed(&json, rollout::RolloutChange::Pause)?,
            WorkloadEdit::Pause(false) => json = changed(&json, rollout::RolloutChange::Resume)?,
            WorkloadEdit::Restart => {
                let second = Time(SimTime::ZERO + Span::secs(now.as_secs())).rfc3339();
                json = changed(&json, rollout::RolloutChange::Restart(second))?;
            }
        }
        Object::from_json(workload.kind(), json).map(EditOutcome::Write).map_err(invalid_object)
    }
}

/// Creates the Job `NAME-manual` from a CronJob.
///
/// Errors: the object has no valid Job template.
pub(super) fn job_from_cron_job(cron_job: &Object) -> Result<Object, Rejection> {
    let meta = cron_job.meta();
    let name = format!("{}-manual", meta.name);
    let mut json = json!({"metadata": {"name": name, "namespace": meta.namespace}});
    job::fill_from_cron_job(&mut json, &cron_job.to_json());
    Object::from_json(Kind::Job, json).map_err(invalid_object)
}

/// The error with which `kubectl taint` or `kubectl label` rejects `patch`, if any.
pub(super) fn patch_error(object: &Object, patch: &Patch) -> Option<Rejection> {
    if let Patch::Taints { add, remove } = patch {
        let as_json = |list: &[Taint]| list.iter().map(|taint| json!(taint)).collect::<Vec<_>>();
        let errors =
            taints::update_taints(&object.to_json(), (&as_json(add), &as_json(remove)), false);
        return errors.err()?.into_iter().reduce(|first, next| {
            Rejection::new(first.cause, format!("{}, {}", first.message, next.message))
        });
    }
    let Patch::Labels(changes) = patch else { return None };
    let json = object.to_json();
    changes.iter().find_map(|(key, value)| {
        let old =
            labels::overwritten_value(json.value_at("metadata.labels"), key, value.as_deref())?;
        Some(Rejection::new(FailureCause::Invalid, labels::overwrite_error(key, old)))
    })
}

fn invalid_object(error: impl ToString) -> Rejection {
    Rejection::new(FailureCause::Invalid, error.to_string())
}
