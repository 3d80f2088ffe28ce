//! `prova learn`: the learner's files, the grading loop and its front ends.

pub(super) mod answer_sources;
pub(super) mod custom_course;
pub(super) mod grade_workspace;
pub(super) mod incident_review;
pub(crate) mod incident_shell;
pub(super) mod learn_subcommands;
pub(super) mod learner_program_runner;
pub(super) mod learner_workspace;
pub(super) mod lesson_progress_file;
pub(super) mod line_mode;
mod print_verdict;
pub(super) mod repair_progress;
pub(super) mod shared_runs;
pub(super) mod started_revision;
pub(super) mod user_data;
pub(super) mod verify_chapters;
pub(super) mod verify_course;
pub(super) mod watcher;
