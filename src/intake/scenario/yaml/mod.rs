//! YAML and JSON texts: documents with places, read as `kubectl` reads them.

mod json;
mod kubectl_compat;
mod merge;
mod reader;
mod scalar;
pub(crate) mod scan;
mod size;
mod syntax_errors;

pub use reader::{Document, read};
