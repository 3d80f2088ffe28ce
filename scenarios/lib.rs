//! The built-in scenarios, manifests and exercises, as embedded files.
//!
//! A package can only embed files from its own directory, so this directory is a package. Cargo excludes
//! subdirectories that have a `Cargo.toml`, so the kit's is named `Cargo.toml.in`.

use include_dir::{Dir, include_dir};

/// The folder `scenarios`.
pub static SCENARIOS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR");
