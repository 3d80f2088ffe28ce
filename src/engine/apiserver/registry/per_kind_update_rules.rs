//! Per-kind write strategies.
//!
//! Source: kubernetes/kubernetes:pkg/registry/*/*/strategy.go.

use crate::api::Kind;

/// Whether changes of the spec are counted in `metadata.generation`.
pub(super) const fn counts_generations(kind: Kind) -> bool {
    kind.facts().counts_generations
}

/// Whether an update may leave the version out and win over everybody.
pub(super) const fn allows_unconditional_update(kind: Kind) -> bool {
    !matches!(kind, Kind::Lease)
}
