//! Shared helpers that find and load scenarios.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, Plan, load};

pub(crate) struct RepositoryFiles;

impl Sources for RepositoryFiles {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let other = |error: std::io::Error| {
            let missing = error.kind() == std::io::ErrorKind::NotFound;
            if missing { ReadError::NotFound } else { ReadError::Other(error.to_string()) }
        };
        std::fs::read_to_string(root().join(name)).map_err(other)
    }
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The sorted file stems of all scenarios that run as tests.
///
/// The scenarios in `scenarios/scale` are too large to run as tests. The manual explains how to run them.
pub(crate) fn scenario_names() -> Vec<String> {
    let folder = std::fs::read_dir(root().join("scenarios")).expect("the folder of scenarios");
    let paths = folder.map(|entry| entry.expect("a readable folder").path());
    let is_scenario = |path: &PathBuf| path.extension().is_some_and(|extension| extension == "ron");
    let stem = |path: PathBuf| path.file_stem().map(|stem| stem.to_string_lossy().into_owned());
    let mut names: Vec<String> = paths.filter(is_scenario).filter_map(stem).collect();
    names.sort();
    names
}

/// The names of all scenarios. At the small test size, returns only one scenario per part of the simulator.
pub(crate) fn sampled_scenario_names() -> Vec<String> {
    const SAMPLE: [&str; 8] = [
        "admission-webhook",
        "before-kubernetes",
        "ephemeral-volume",
        "ingress",
        "job",
        "leader-election",
        "node-shutdown",
        "preemption",
    ];
    if crate::size::is_full() { scenario_names() } else { SAMPLE.map(String::from).to_vec() }
}

/// Loads a built-in scenario. Panics if it has errors.
pub(crate) fn load_builtin_plan(name: &str) -> Arc<Plan> {
    let file = format!("scenarios/{name}.ron");
    let loaded = load(&[&file], &Overrides::default(), &RepositoryFiles);
    let found: Vec<String> =
        loaded.diagnostics.iter().map(|diagnostic| format!("{diagnostic:?}")).collect();
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{file}: {}", found.join("\n"))))
}
