//! Checks that an object is not deleted before its finalizers are removed.
//!
//! Removing the last finalizer of a terminating object deletes it immediately, so the deletion does not show
//! who removed it. A third-party finalizer may therefore disappear only after a user has started editing the
//! object.
//!
//! Simplified: for built-in finalizers, only checks that the object was terminating before its deletion.
//! Source: kubernetes.io/docs/concepts/overview/working-with-objects/finalizers.

use crate::api::{Kind, ObjectKey, ObjectMeta, Str};
use crate::kernel::OrderedMap;
use crate::observe::ObjectChange;

use super::{GuaranteeViolation, command_mentions_name};

#[derive(Clone, Debug, Default)]
pub(super) struct FinalizerChecker {
    /// Maps each object with a user finalizer to whether a command may have removed it.
    tracked: OrderedMap<(Kind, ObjectKey), bool>,
}

impl FinalizerChecker {
    pub(super) fn on_command(&mut self, command: &str) {
        let begins = |words: &[&str]| words.iter().any(|word| command.starts_with(word));
        let edits_one = begins(&["kubectl patch", "PATCH ", "PUT "]);
        let edits_any = begins(&["kubectl apply", "kubectl replace"]);
        for ((_, key), is_released) in &mut self.tracked {
            *is_released |= edits_any || edits_one && command_mentions_name(command, &key.name);
        }
    }

    pub(super) fn on_change(&mut self, change: &ObjectChange) -> Option<GuaranteeViolation> {
        let [old, new] =
            [&change.old, &change.new].map(|side| side.as_ref().map(|object| object.meta()));
        if [old, new].iter().flatten().all(|meta| meta.finalizers.is_empty()) {
            return None;
        }
        let id = (change.kind, change.key.clone());
        let is_released = self.tracked.get(&id) == Some(&true);
        if new.is_some_and(has_user_finalizer) {
            self.tracked.entry(id).or_insert(false);
        } else {
            self.tracked.remove(&id);
        }
        let old = old?;
        let is_deleted_at_once = new.is_none() && !old.is_terminating();
        let lost = old.finalizers.iter().find(|name| {
            let is_kept = new.is_some_and(|new| new.finalizers.contains(name));
            !is_kept && (is_deleted_at_once || is_user_finalizer(name) && !is_released)
        })?;
        let now = if new.is_some() { "finalizers []" } else { "NotFound" };
        Some(GuaranteeViolation::new(
            change.kind,
            &change.key,
            format!("finalizers [{lost}] → {now}"),
        ))
    }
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
