//! Writes to the terminal and to files: narration, verdicts, reports and recordings.

pub(super) mod atomic_write;
pub(super) mod console;
pub(super) mod folded_diagnostics;
pub(super) mod io_error_messages;
pub(super) mod junit;
pub(super) mod narrate;
pub(super) mod output_files;
pub(super) mod print_verdict;
pub(super) mod progress;
pub(super) mod recording_format;
pub(super) mod run_summary;
pub(super) mod usage_errors;
