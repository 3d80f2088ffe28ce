//! The course: chapters, exercises and quizzes as data, and the grading of a learner's solutions.
//!
//! | file | what lives there |
//! |---|---|
//! | `assets` | the embedded assets, and the learner's files that override them |
//! | `deserialize` | deserialization from RON, with the diagnostics of the scenario language |
//! | `chapter`, `markdown` | a chapter: front matter, timed passages, plain text |
//! | `correction` | corrections of the course notes |
//! | `topics` | course topics and the runs that demonstrate them |
//! | `quiz` | questions with known answers |
//! | `exercise` | the schema of `exercise.ron` |
//! | `english` | the English translation of an exercise |
//! | `scenario_translations` | English translations of the scenarios |
//! | `answer` | the learner's answers |
//! | `grading` | the learner's file against its exercise: runs, sentences, causes |
//! | `attempt` | one save: its verdict, and the runs to look at |
//! | `learner_program` | a program of the learner's that takes part in a run |
//! | `predictions` | predictions beside outcomes |
//! | `mistakes` | errors that many make |
//! | `verify` `solution_variants` | what an author is told about an exercise; its near-misses |
//! | `progress` | what the learner has done, as text |
//! | `revision` | whether an exercise has changed since a learner began it |
//! | `progress_recovery` | what can still be read of a progress file that is broken |
//!
//! This module opens no file: the learner's texts come in through
//! [`Sources`](crate::scenario::source::Sources).
//!
//! Layer: 6
//! Imports: api, kernel, observe, scenario, lab, tell, texts

pub mod answer;
pub mod assets;
pub mod attempt;
pub mod chapter;
pub mod correction;
pub mod deserialize;
pub mod english;
pub mod exercise;
pub mod grading;
pub mod learner_program;
mod markdown;
mod mistakes;
pub mod predictions;
pub mod progress;
pub mod progress_recovery;
pub mod quiz;
#[doc(hidden)]
pub mod revision;
pub mod scenario_translations;
pub mod solution_variants;
pub mod topics;
pub mod verify;

#[doc(hidden)]
pub use crate::aliases::course::*;

pub use attempt::{Attempt, Stretch, attempt};
pub use chapter::{Chapter, chapter};
pub use exercise::{Exercise, exercise};
pub use grading::{Line, Verdict, Work, judge, more_seeds, work};
pub use progress::{Progress, Record, State};
