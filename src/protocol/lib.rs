//! The Kubernetes API protocol as pure functions over JSON.
//!
//! Layer: 0
//! Imports: none

mod go;
pub mod jsonpath;
pub mod merge_patch;
pub mod message;
pub mod schema;
pub mod time;
pub mod yaml;
