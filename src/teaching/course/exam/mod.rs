//! Homework and exams: incidents without hints, generated from each student's exam code.
//!
//! | File | Contents |
//! |---|---|
//! | `code` | an exam's settings, a student's exam code, and the incidents generated from it |
//! | `file` | the file that a student hands in, with their commands and timestamps |
//! | `error` | errors and their messages |
//!
//! The caller passes in the time and stores the file.

mod code;
mod error;
mod file;

use sha2::{Digest as _, Sha256};

pub use code::{ExamCode, ExamSettings, MAX_MINUTES, MAX_PARTS};
pub use error::{ExamError, ExamErrorText};
pub use file::{ExamFile, PartCheck};

/// The first half of the SHA-256 of `fields`, each preceded by its length.
///
/// Invariant: issued codes and stored files depend on this function and on the fields that callers pass.
fn hash_fields(fields: &[&str]) -> u128 {
    let mut hasher = Sha256::new();
    for field in fields {
        hasher.update((field.len() as u64).to_be_bytes());
        hasher.update(field.as_bytes());
    }
    hasher.finalize().iter().take(16).fold(0, |hash, byte| hash << 8 | u128::from(*byte))
}
