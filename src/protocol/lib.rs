//! The Kubernetes API protocol as pure functions over JSON.
//!
//! Layer: 0
//! Imports: none

pub mod message;
