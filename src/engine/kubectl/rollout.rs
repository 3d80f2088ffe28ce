//! `kubectl rollout undo`, `pause`, `resume` and `restart`: what each changes, and in which states
//! kubectl refuses it.
//!
//! Source: kubernetes/kubectl:pkg/polymorphichelpers/{rollback,objectpauser,objectresumer,
//! objectrestarter}.go; the messages are those of kubectl 1.34.3.

use std::sync::Arc;

use crate::api::well_known_constants::{
    ANNOTATION_LAST_APPLIED, ANNOTATION_REVISION, LABEL_POD_TEMPLATE_HASH,
};
use crate::api::{Deployment, Object, ReplicaSet, Resource as _, Str, Time};

/// The annotation that `kubectl rollout restart` sets on the template.
pub(super) const RESTARTED_AT: Str = arcstr::literal!("kubectl.kubernetes.io/restartedAt");

/// Annotations that an undo leaves as the Deployment has them; all others come from the ReplicaSet.
const NOT_ROLLED_BACK: [Str; 6] = [
    ANNOTATION_LAST_APPLIED,
    ANNOTATION_REVISION,
    arcstr::literal!("deployment.kubernetes.io/revision-history"),
    arcstr::literal!("deployment.kubernetes.io/desired-replicas"),
    arcstr::literal!("deployment.kubernetes.io/max-replicas"),
    arcstr::literal!("deprecated.deployment.rollback.to"),
];

/// What an undo comes to.
pub(super) enum Undo {
    /// The Deployment to write.
    Write(Box<Deployment>),
    /// Nothing is written; what the terminal shows.
    Skipped(Str),
}

fn refusal(deployment: &Deployment, why: &str) -> Str {
    arcstr::format!("error: deployments.apps \"{}\" {why}", deployment.metadata.name)
}

/// Pauses or resumes a Deployment.
///
/// Errors: it is in that state already.
pub(super) fn pause(deployment: &mut Deployment, paused: bool) -> Result<(), Str> {
    if deployment.spec.paused == paused {
        return Err(refusal(
            deployment,
            if paused { "is already paused" } else { "is not paused" },
        ));
    }
    deployment.spec.paused = paused;
    Ok(())
}

/// The value of [`RESTARTED_AT`] for a restart of `workload` at `now`.
///
/// Errors: it is a paused Deployment, or was restarted in the same second.
pub(super) fn restarted_at(workload: &Object, now: Time) -> Result<String, Str> {
    const UP_TO_THE_SECOND: usize = "2026-01-01T00:00:00".len();
    if let Some(paused) = Deployment::of(workload).filter(|deployment| deployment.spec.paused) {
        return Err(refusal(paused, "can't restart paused deployment (run rollout resume first)"));
    }
    let now = now.rfc3339();
    let last = workload.template().and_then(|it| it.metadata.annotations.get(&RESTARTED_AT));
    if last.is_some_and(|last| last.get(..UP_TO_THE_SECOND) == now.get(..UP_TO_THE_SECOND)) {
        return Err(arcstr::format!(
            "error: failed to create patch for {}: if restart has already been triggered within \
             the past second, please wait before attempting to trigger another",
            workload.meta().name
        ));
    }
    Ok(now)
}

fn revision_of(set: &ReplicaSet) -> i64 {
    let text = set.metadata.annotations.get(&ANNOTATION_REVISION);
    text.and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// Takes the template and the annotations of a revision; 0 means the one before the newest.
///
/// Errors: there is no such revision, or the Deployment is paused.
pub(super) fn undo(deployment: &Deployment, revision: i64, sets: &[Object]) -> Result<Undo, Str> {
    let meta = &deployment.metadata;
    let is_own =
        |set: &&Arc<ReplicaSet>| set.metadata.controller().is_some_and(|it| it.uid == meta.uid);
    let mut sets: Vec<_> = sets.iter().filter_map(ReplicaSet::of).filter(is_own).collect();
    sets.sort_by_key(|set| std::cmp::Reverse(revision_of(set)));
    let chosen = if revision == 0 {
        sets.get(1).ok_or_else(|| {
            arcstr::format!("error: no rollout history found for deployment \"{}\"", meta.name)
        })?
    } else {
        sets.iter().find(|set| revision_of(set) == revision).ok_or_else(|| {
            arcstr::format!("error: unable to find specified revision {revision} in history")
        })?
    };
    if deployment.spec.paused {
        return Err(arcstr::literal!(
            "error: you cannot rollback a paused deployment; resume it first with \
             'kubectl rollout resume' and try again"
        ));
    }
    let mut template = chosen.spec.template.clone();
    template.metadata.labels = template.metadata.labels.without(&LABEL_POD_TEMPLATE_HASH);
    if template == deployment.spec.template {
        return Ok(Undo::Skipped(arcstr::format!(
            "skipped rollback (current template already matches revision {revision})"
        )));
    }
    let kept = meta.annotations.iter().filter(|(key, _)| NOT_ROLLED_BACK.contains(key));
    let restored = chosen.metadata.annotations.iter();
    let restored = restored.filter(|(key, _)| !NOT_ROLLED_BACK.contains(key));
    let mut new = deployment.clone();
    new.spec.template = template;
    new.metadata.annotations =
        kept.chain(restored).map(|(key, value)| (key.clone(), value.clone())).collect();
    Ok(Undo::Write(Box::new(new)))
}
