//! Reports of a run: narration, verdicts, JUnit files and recordings.

mod changed_run;
mod final_state;
pub(super) mod junit;
pub(super) mod narrate;
pub(super) mod next_commands;
pub(super) mod output_files;
pub(super) mod print_verdict;
pub(super) mod recording_format;
pub(super) mod run_summary;
pub(super) mod untested;
