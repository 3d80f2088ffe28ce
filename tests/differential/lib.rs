//! The differential test: one driver runs generated test cases ("situations") against `prova serve` and
//! against a real control plane. `book/manual/differential-test.md` describes the method.
//!
//! | file | contents |
//! |---|---|
//! | `situation` `kinds` `generators` | test steps; the kinds that they use; seeded generators |
//! | `driver` | runs test cases concurrently against a `ControlPlane` |
//! | `client` `real` `prova` | HTTPS from a kubeconfig; the two servers |
//! | `normalize` `names` | normalization of objects and generated values |
//! | `record` | records and their text form |
//! | `compare` `allowed` | record comparison and allowed differences |
//! | `commands` | recording, storing and checking |
//! | `node` | the comparison with a real node |

mod allowed;
mod client;
mod commands;
mod compare;
mod driver;
mod generators;
mod kinds;
mod names;
mod node;
mod normalize;
mod prova;
mod real;
mod record;
mod situation;
#[cfg(test)]
mod tests;

pub use commands::{
    GeneratorSelection, check_against_records, format_selected_steps, record,
    store_reproducible_records,
};
pub use node::{
    check_node_records, differing_node_records, node_record_names, store_reproducible_node_records,
};

pub type Result<T> = std::result::Result<T, String>;

fn read(path: &std::path::Path) -> Result<String> {
    std::fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))
}

fn package_path(name: &str) -> std::path::PathBuf {
    std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(name)
}

/// Returns the elements of a JSON array, or an empty slice if the value is not an array.
fn array_or_empty(value: &serde_json::Value) -> &[serde_json::Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Returns the contents of a JSON string, or an empty string if the value is not a string.
fn str_or_empty(value: &serde_json::Value) -> &str {
    value.as_str().unwrap_or_default()
}
