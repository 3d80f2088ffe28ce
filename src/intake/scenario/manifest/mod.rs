//! Kubernetes manifests: converts YAML trees to the objects of [`crate::api`].
//!
//! A document goes three ways at once. The types in `schema_check` say whether its *shape* is that of
//! Kubernetes 1.37 (every unknown field and wrong type with its place); the tables in [`rules`] say what
//! is missing, and whether its *values* are ones the API server would take; `crate::api`'s own
//! types say what Prova simulates; everything else is kept, and listed as not simulated.

mod accepted_kinds;
mod common_error_causes;
mod cross_object_checks;
mod document_to_object;
mod explicit_nulls;
mod json_to_api_types;
mod normalize_to_stored_form;
mod prerequisites;
pub mod rules;
mod schema_check;
mod static_pod_checks;
mod unsimulated_objects;
mod validation_errors;

pub(crate) use accepted_kinds::can_have;
pub use cross_object_checks::selects;
pub(crate) use cross_object_checks::{SYSTEM_NAMESPACES, check_together, missing_namespaces};
pub use document_to_object::{Manifest, ManifestObject, read};
pub(crate) use json_to_api_types::from_v1;
pub(crate) use prerequisites::{Definitions, further_applies, judges};
pub(crate) use static_pod_checks::check_folder;
pub(crate) use unsimulated_objects::note_stored_only;
pub(crate) use validation_errors::check_defined;
