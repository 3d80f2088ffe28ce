//! Writes to the terminal and to files: narration, verdicts, reports and recordings.

pub(super) mod atomic;
pub(super) mod console;
pub(super) mod destination;
pub(super) mod diagnostics;
pub(super) mod io_errors;
pub(super) mod junit;
pub(super) mod narrate;
pub(super) mod recording;
pub(super) mod report;
pub(super) mod usage_errors;
pub(super) mod verdict;
