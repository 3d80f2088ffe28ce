//! Shares the results of runs among the students of a class.
//!
//! `prova grade` grades each answer in a process of its own, and gives all of them one private folder. The first
//! process with an answer stores its results there, in files that are named after what was run.

use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// The hidden option of `prova learn` with which `prova grade` passes the shared folder to each process.
pub(crate) const OPTION: &str = "shared-runs";

/// The result that another process has stored in `file`, if any.
pub(super) fn read<T: DeserializeOwned>(file: Option<&Path>) -> Option<T> {
    // A file that a killed process has cut off is not valid JSON.
    serde_json::from_slice(&std::fs::read(file?).ok()?).ok()
}

/// Stores a result for the other grading processes. A write error is ignored, because they then compute the
/// result themselves.
pub(super) fn store(file: Option<&Path>, result: &impl Serialize) {
    if let Some(file) = file
        && let Ok(bytes) = serde_json::to_vec(result)
    {
        let _ = std::fs::write(file, bytes);
    }
}
