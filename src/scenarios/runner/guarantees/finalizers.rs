//! Checks that an object is not deleted before its finalizers are removed.
//!
//! Removing the last finalizer of a terminating object deletes it immediately, so the deletion does not show
//! who removed it. A third-party finalizer may therefore disappear only if a user's API request removes it.
//!
//! Simplified: for built-in finalizers, only checks that the object was terminating before its deletion.
//! Source: kubernetes.io/docs/concepts/overview/working-with-objects/finalizers.

use crate::api::{ObjectMeta, Str};
use crate::observe::ObjectChange;
use crate::observe::step_log::StepLog;
use crate::wire::step_reports::SafeguardOverride;

use super::GuaranteeViolation;

pub(super) fn find_lost_finalizer(
    change: &ObjectChange,
    steps: &StepLog,
) -> Option<GuaranteeViolation> {
    let old = change.old.as_ref()?.meta();
    let new = change.new.as_ref().map(|object| object.meta());
    let is_deleted_at_once = new.is_none() && !old.is_terminating();
    let is_released = |name: &Str| {
        steps.has_user_overridden(old.uid, SafeguardOverride::FinalizerRemoval(name.clone()))
    };
    let lost = old.finalizers.iter().find(|name| {
        let is_kept = new.is_some_and(|new| new.finalizers.contains(name));
        !is_kept && (is_deleted_at_once || is_user_finalizer(name) && !is_released(name))
    })?;

    let now = if new.is_some() { "finalizers []" } else { "NotFound" };
    Some(GuaranteeViolation::new(change.kind, &change.key, format!("finalizers [{lost}] → {now}")))
}

pub(super) fn has_user_finalizer(meta: &ObjectMeta) -> bool {
    meta.finalizers.iter().any(is_user_finalizer)
}

/// Built-in finalizers have no domain, or one under `kubernetes.io` or `k8s.io`.
fn is_user_finalizer(finalizer: &Str) -> bool {
    let is_built_in =
        |domain: &str| domain.ends_with("kubernetes.io") || domain.ends_with("k8s.io");
    finalizer.split_once('/').is_some_and(|(domain, _)| !is_built_in(domain))
}
