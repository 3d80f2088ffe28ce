//! Kubernetes manifests: converts YAML trees to the objects of [`crate::api`].
//!
//! A document goes three ways at once. The types in `type_schemas` say whether its *shape* is that of
//! Kubernetes 1.37 (every unknown field and wrong type with its place); the tables in [`rules`] say what
//! is missing, and whether its *values* are ones the API server would take; `crate::api`'s own
//! types say what Prova simulates; everything else is kept, and listed as not simulated.

mod causes;
mod convert;
mod crds;
mod cross_object;
mod document;
mod kinds;
mod normalize;
mod nulls;
pub mod rules;
mod static_pods;
mod stored_only;
mod type_schemas;
mod validation_errors;

pub(crate) use convert::from_v1;
pub(crate) use crds::{Definitions, further_applies, judges};
pub use cross_object::selects;
pub(crate) use cross_object::{SYSTEM_NAMESPACES, check_together, missing_namespaces};
pub use document::{Manifest, ManifestObject, read};
pub(crate) use kinds::can_have;
pub(crate) use static_pods::check_folder;
pub(crate) use stored_only::note_stored_only;
pub(crate) use validation_errors::check_defined;
