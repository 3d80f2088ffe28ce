//! The built-in scenarios, manifests and exercises, as embedded files.
//!
//! A package can embed only what lies in its own folder, so this folder is a package. Cargo leaves
//! out every folder below it that has a `Cargo.toml`; that is why the kit's is `Cargo.toml.in`.

use include_dir::{Dir, include_dir};

/// The folder `scenarios`.
pub static SCENARIOS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR");
