//! Per-kind write strategies.
//!
//! Source: kubernetes/kubernetes:pkg/registry/*/*/strategy.go.

use crate::api::{Kind, Object};

/// Whether spec changes increment `metadata.generation`.
pub(super) const fn tracks_generation(kind: Kind) -> bool {
    kind.facts().counts_generations
}

/// Whether an update increments `metadata.generation`. A Deployment's annotations also count, because its
/// controller copies them to the ReplicaSets.
///
/// Source: kubernetes/kubernetes:pkg/registry/apps/deployment/strategy.go `PrepareForUpdate`.
pub(super) fn is_new_generation(next: &Object, current: &Object) -> bool {
    let annotations_changed =
        current.kind() == Kind::Deployment && next.meta().annotations != current.meta().annotations;
    tracks_generation(current.kind()) && (annotations_changed || !next.same_spec(current))
}

/// Whether an update may omit the resource version and overwrite unconditionally.
pub(super) const fn allows_unconditional_update(kind: Kind) -> bool {
    !matches!(kind, Kind::Lease)
}
