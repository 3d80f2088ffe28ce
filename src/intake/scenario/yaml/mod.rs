//! YAML and JSON texts: documents with places, read as `kubectl` reads them.

mod json;
mod mend;
mod merge;
mod reader;
mod scalar;
pub(crate) mod scan;
mod size;
mod syntax;

pub use reader::{Document, read};
