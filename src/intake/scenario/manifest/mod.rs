//! Kubernetes manifests: converts YAML trees to the objects of [`crate::api`].
//!
//! A document goes three ways at once. The types in `shapes` say whether its *shape* is that of
//! Kubernetes 1.37 (every unknown field and wrong type with its place); the tables in [`rules`] say what
//! is missing, and whether its *values* are ones the API server would take; `crate::api`'s own
//! types say what Prova simulates; everything else is kept, and listed as not simulated.

mod across;
mod causes;
mod convert;
mod definitions;
mod document;
mod folder;
mod kinds;
mod nulls;
mod refused;
pub mod rules;
mod shapes;
mod stored_only;
mod tidy;

pub use across::selects;
pub(crate) use across::{SYSTEM_NAMESPACES, check_together, missing_namespaces};
pub(crate) use convert::from_v1;
pub(crate) use definitions::{Definitions, further_applies, judges};
pub use document::{Manifest, ManifestObject, read};
pub(crate) use folder::check_folder;
pub(crate) use kinds::can_have;
pub(crate) use refused::check_defined;
pub(crate) use stored_only::note_stored_only;
