//! Revision history: the revision number of each ReplicaSet, and cleanup of old ones.
//!
//! `kubectl rollout undo` patches the template back to an older one. That template's ReplicaSet is reused and
//! gets a *new* revision number; its previous number is kept in an annotation.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/util/deployment_util.go and sync.go.

use std::sync::Arc;

use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::well_known_constants::ANNOTATION_REVISION;
use crate::api::{Deployment, Labels, ReplicaSet, Str};
use crate::kernel::StableSort as _;

use super::replica_counts::{
    ANNOTATION_DESIRED_REPLICAS, ANNOTATION_MAX_REPLICAS, compare_by_creation, max_replicas,
    set_replicas_annotations,
};

/// The annotation that lists a ReplicaSet's previous revision numbers after rollbacks.
pub const ANNOTATION_REVISION_HISTORY: Str =
    arcstr::literal!("deployment.kubernetes.io/revision-history");
/// The maximum length of the revision history annotation. The oldest entries are dropped first.
const MAX_REVISION_HISTORY_CHARS: usize = 2000;

/// Deployment annotations that are not copied to its ReplicaSets.
const NOT_COPIED: [Str; 5] = [
    ANNOTATION_LAST_APPLIED,
    ANNOTATION_REVISION,
    ANNOTATION_REVISION_HISTORY,
    ANNOTATION_DESIRED_REPLICAS,
    ANNOTATION_MAX_REPLICAS,
];

/// Parses the revision annotation, defaulting to 0.
pub fn parse_revision_annotation(annotations: &Labels) -> i64 {
    annotations.get(&ANNOTATION_REVISION).and_then(|text| text.parse().ok()).unwrap_or(0)
}

pub fn max_revision(sets: &[Arc<ReplicaSet>]) -> i64 {
    sets.iter().map(|rs| parse_revision_annotation(&rs.metadata.annotations)).max().unwrap_or(0)
}

/// Copies the Deployment's annotations and revision to the new ReplicaSet. If the ReplicaSet has not been
/// created yet, also sets the replica count annotations. Returns whether anything changed.
pub fn annotate_new_replica_set(
    deployment: &Deployment,
    rs: &mut ReplicaSet,
    new_revision: i64,
    exists: bool,
) -> bool {
    let before = rs.metadata.annotations.clone();
    for (key, value) in deployment.metadata.annotations.iter() {
        if !NOT_COPIED.contains(key) && rs.metadata.annotations.get(key) != Some(value) {
            rs.metadata.annotations = rs.metadata.annotations.with(key.clone(), value.clone());
        }
    }
    let previous = before.get(&ANNOTATION_REVISION);
    if parse_revision_annotation(&before) < new_revision {
        let mut annotations = rs.metadata.annotations.clone();
        if let Some(previous) = previous {
            annotations = append_revision_history(&annotations, previous);
        }
        rs.metadata.annotations = annotations.with(ANNOTATION_REVISION, new_revision.to_string());
    }
    if !exists {
        let sizes = (deployment.spec.replicas, max_replicas(deployment));
        set_replicas_annotations(rs, sizes.0, sizes.1);
    }
    rs.metadata.annotations != before
}

fn append_revision_history(annotations: &Labels, previous: &str) -> Labels {
    let history = annotations.get(&ANNOTATION_REVISION_HISTORY).map_or("", Str::as_str);
    let mut list =
        if history.is_empty() { previous.to_owned() } else { format!("{history},{previous}") };
    while list.len() > MAX_REVISION_HISTORY_CHARS {
        match list.split_once(',') {
            Some((_, newer)) => list = newer.to_owned(),
            None => return annotations.clone(),
        }
    }
    annotations.with(ANNOTATION_REVISION_HISTORY, list)
}

/// The old ReplicaSets beyond the history limit, lowest revision first. Skips those that have pods, have a
/// stale status or are terminating.
pub fn replica_sets_to_prune(
    deployment: &Deployment,
    old: &[Arc<ReplicaSet>],
) -> Vec<Arc<ReplicaSet>> {
    let limit = deployment.spec.revision_history_limit;
    let mut alive: Vec<&Arc<ReplicaSet>> =
        old.iter().filter(|rs| !rs.metadata.is_terminating()).collect();
    let excess = match (usize::try_from(limit), limit == i32::MAX) {
        (Ok(limit), false) => alive.len().saturating_sub(limit),
        (Ok(_), true) | (Err(_), _) => 0,
    };
    alive.stable_sort_by(|a, b| {
        let revision_of = |rs: &ReplicaSet| parse_revision_annotation(&rs.metadata.annotations);
        revision_of(a).cmp(&revision_of(b)).then_with(|| compare_by_creation(a, b))
    });
    let empty = |rs: &&Arc<ReplicaSet>| {
        rs.status.replicas == 0
            && rs.spec.replicas == 0
            && rs.metadata.generation <= rs.status.observed_generation
    };
    alive.into_iter().take(excess).filter(empty).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rollback_assigns_a_new_revision_and_adds_the_old_one_to_the_history() {
        let deployment = Deployment::default();
        let mut rs = ReplicaSet::default();
        assert!(annotate_new_replica_set(&deployment, &mut rs, 1, true));
        assert!(!annotate_new_replica_set(&deployment, &mut rs, 1, true));
        assert!(annotate_new_replica_set(&deployment, &mut rs, 3, true));
        assert!(annotate_new_replica_set(&deployment, &mut rs, 5, true));
        assert_eq!(parse_revision_annotation(&rs.metadata.annotations), 5);
        let history = rs.metadata.annotations.get(&ANNOTATION_REVISION_HISTORY);
        assert_eq!(history.map(Str::as_str), Some("1,3"));
    }

    #[test]
    fn deployment_annotations_are_copied_except_internal_ones() {
        let mut deployment = Deployment::default();
        deployment.metadata.annotations = Labels::from_iter([
            (arcstr::literal!("kubernetes.io/change-cause"), arcstr::literal!("new image")),
            (ANNOTATION_LAST_APPLIED, arcstr::literal!("{}")),
        ]);
        let mut rs = ReplicaSet::default();
        assert!(annotate_new_replica_set(&deployment, &mut rs, 1, false));
        assert_eq!(rs.metadata.annotations.len(), 4); // The annotations are change-cause, revision, desired-replicas and max-replicas.
    }
}
