//! The mutations and preconditions of `kubectl rollout restart`, `pause`, `resume` and `undo`.
//!
//! Source: kubernetes/kubectl:pkg/polymorphichelpers/{rollback,objectpauser,objectresumer,
//! objectrestarter}.go; the messages are those of kubectl 1.34.3.

use std::collections::BTreeMap;

use prova_api::command_failure::FailureCause;
use serde_json::Value;

use super::{LAST_APPLIED, Rejection, is_controlled_by};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;

/// The annotation that numbers a Deployment's ReplicaSets.
pub const REVISION: &str = "deployment.kubernetes.io/revision";

/// Deployment annotations that a rollback does not change.
const PRESERVED_ANNOTATIONS: [&str; 6] = [
    LAST_APPLIED,
    REVISION,
    "deployment.kubernetes.io/revision-history",
    "deployment.kubernetes.io/desired-replicas",
    "deployment.kubernetes.io/max-replicas",
    "deprecated.deployment.rollback.to",
];

/// A workload update that does not depend on other objects.
#[derive(Clone, Debug)]
pub enum RolloutChange {
    /// A `rollout restart`, with the restart time as an RFC 3339 timestamp in whole seconds.
    Restart(String),
    /// Pauses the rollout, as `rollout pause` does.
    Pause,
    /// Resumes a paused rollout, as `rollout resume` does.
    Resume,
}

/// Returns the updated workload. `resource` is its qualified resource name, such as `deployments.apps`.
///
/// Errors: the workload's kind or state does not allow the change.
pub fn apply_change(
    workload: &Value,
    resource: &str,
    change: &RolloutChange,
) -> Result<Value, Rejection> {
    let (mut new, kind) = (workload.clone(), workload.str_at("kind"));
    let is_paused = workload.is_true("spec.paused");
    let reject = |cause: FailureCause, reason: &str| {
        let message = format!("error: {resource} {} {reason}", quote(workload.name()));
        Err(Rejection::new(cause, message))
    };
    match change {
        RolloutChange::Restart(_)
            if !matches!(kind, "Deployment" | "DaemonSet" | "StatefulSet") =>
        {
            return reject(FailureCause::Invalid, "restarting is not supported");
        }
        RolloutChange::Restart(_) if is_paused => {
            return reject(
                FailureCause::Refused,
                "can't restart paused deployment (run rollout resume first)",
            );
        }
        RolloutChange::Restart(now) => {
            let annotations = "spec.template.metadata.annotations";
            new.insert(annotations, "kubectl.kubernetes.io/restartedAt", now.as_str());
        }
        RolloutChange::Pause if kind != "Deployment" => {
            return reject(FailureCause::Invalid, "pausing is not supported");
        }
        RolloutChange::Pause if is_paused => {
            return reject(FailureCause::Refused, "is already paused");
        }
        RolloutChange::Pause => new.set_value_at("spec.paused", true),
        RolloutChange::Resume if kind != "Deployment" => {
            return reject(FailureCause::Invalid, "resuming is not supported");
        }
        RolloutChange::Resume if !is_paused => {
            return reject(FailureCause::Refused, "is not paused");
        }
        RolloutChange::Resume => drop(new.remove("spec", "paused")),
    }
    if new == *workload {
        let message = format!(
            "failed to create patch for {}: if restart has already been triggered within the past \
             second, please wait before attempting to trigger another",
            workload.name()
        );
        return Err(Rejection::new(FailureCause::Refused, message));
    }
    Ok(new)
}

/// The ReplicaSets or ControllerRevisions controlled by a workload, keyed by revision.
pub fn owned_revisions(
    workload: &Value,
    candidates: impl IntoIterator<Item = Value>,
) -> BTreeMap<i64, Value> {
    let number = |revision: &Value| {
        let annotated = revision.annotation(REVISION).and_then(|text| text.parse().ok());
        annotated.unwrap_or(revision.i64_at("revision"))
    };
    let owned = candidates.into_iter().filter(|revision| is_controlled_by(revision, workload));
    owned.map(|revision| (number(&revision), revision)).collect()
}

/// The pod template of a ReplicaSet or ControllerRevision.
pub fn template_of(revision: &Value) -> Value {
    let path = if revision.has_value_at("data") { "data.spec.template" } else { "spec.template" };
    let mut template = revision.value_at(path).clone();
    template.remove("", "$patch");
    template
}

/// Whether two pod templates are equal apart from the label `pod-template-hash`.
pub fn is_same_pod_template(a: &Value, b: &Value) -> bool {
    let normalize = |template: &Value| {
        let mut template = template.clone();
        template.remove("metadata.labels", "pod-template-hash");
        template.remove("metadata", "creationTimestamp");
        template
    };
    normalize(a) == normalize(b)
}

/// Finds the revision to roll back to; 0 selects the previous revision.
///
/// Errors: the revision does not exist.
pub fn find_rollback_revision<'a>(
    workload: &Value,
    revisions: &'a BTreeMap<i64, Value>,
    to_revision: i64,
) -> Result<&'a Value, Rejection> {
    let target =
        if to_revision == 0 { revisions.values().nth_back(1) } else { revisions.get(&to_revision) };
    target.ok_or_else(|| {
        if to_revision != 0 {
            let message = format!("unable to find specified revision {to_revision} in history");
            return Rejection::new(FailureCause::NoRevision, message);
        }
        let message = if workload.str_at("kind") == "Deployment" {
            format!("no rollout history found for deployment {}", quote(workload.name()))
        } else {
            "no last revision to roll back to".to_owned()
        };
        Rejection::new(FailureCause::Refused, message)
    })
}

/// The message to print if the undo would change nothing.
///
/// Errors: the Deployment is paused.
pub fn skipped_undo_message(
    workload: &Value,
    revision: &Value,
    to_revision: i64,
) -> Result<Option<String>, Rejection> {
    if workload.is_true("spec.paused") {
        let message = "you cannot rollback a paused deployment; resume it first with 'kubectl \
                       rollout resume' and try again";
        return Err(Rejection::new(FailureCause::Refused, message));
    }
    let is_same = is_same_pod_template(&template_of(revision), workload.value_at("spec.template"));
    Ok(is_same.then(|| {
        format!("skipped rollback (current template already matches revision {to_revision})")
    }))
}

/// A Deployment's pod template and annotations after a rollback to a ReplicaSet.
pub fn rollback_template_and_annotations(
    deployment: &Value,
    replica_set: &Value,
) -> (Value, Value) {
    let mut template = template_of(replica_set);
    template.remove("metadata.labels", "pod-template-hash");
    let preserved = deployment.string_entries_at("metadata.annotations").into_iter();
    let restored = replica_set.string_entries_at("metadata.annotations").into_iter();
    let preserved = preserved.filter(|(key, _)| PRESERVED_ANNOTATIONS.contains(key));
    (
        template,
        preserved.chain(restored.filter(|(key, _)| !PRESERVED_ANNOTATIONS.contains(key))).collect(),
    )
}
