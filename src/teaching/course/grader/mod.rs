//! Grades a learner's solution by running it, and formats the verdict.
//!
//! | File | Contents |
//! |---|---|
//! | `grading` | grades the learner's file |
//! | `grading_runs` `grading_cases` `grading_seeds` | grading runs, extra test cases and additional seeds |
//! | `check_observation` `failure_details` | what a check observed; refused objects in a failed check |
//! | `scaling_margin` | how close an autoscaler was to adding pods when requests were lost |
//! | `regrading` | what must not cost a working repair its mark |
//! | `exercise_attempt` | the verdict and runs of one attempt |
//! | `answer_recheck` | whether a solved exercise's present files still pass |
//! | `learner_program` | runs an exercise with the learner's program |
//! | `prediction_checks` | compares predictions with outcomes |
//! | `common_mistakes` | detection of common mistakes |
//! | `grading_texts` `verdict_wording` | grader messages; rewording of verdicts for the learner |

mod answer_folder;
pub mod answer_recheck;
mod check_observation;
mod common_mistakes;
pub mod exercise_attempt;
mod failure_details;
pub mod grading;
pub(super) mod grading_cases;
pub(super) mod grading_runs;
pub mod grading_seeds;
pub mod grading_texts;
pub mod learner_program;
pub mod prediction_checks;
pub(super) mod regrading;
mod scaling_margin;
mod verdict_wording;
