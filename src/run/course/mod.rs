//! The course: chapters, exercises and quizzes as data, and the grading of a learner's solutions.
//!
//! | file | what lives there |
//! |---|---|
//! | `shelf` | the embedded assets, and the learner's files that override them |
//! | `read` | deserialization from RON, with the diagnostics of the scenario language |
//! | `chapter`, `prose` | a chapter: front matter, timed passages, plain text |
//! | `correction` | corrections of the course notes |
//! | `row` | course topics and the runs that demonstrate them |
//! | `quiz` | questions with known answers |
//! | `exercise` | the schema of `exercise.ron` |
//! | `english` | the English translation of an exercise |
//! | `scenario_texts` | English translations of the scenarios |
//! | `answer` | the learner's answers |
//! | `judge` | the learner's file against its exercise: runs, sentences, causes |
//! | `attempt` | one save: its verdict, and the runs to look at |
//! | `program` | a program of the learner's that takes part in a run |
//! | `questions` | predictions beside outcomes |
//! | `mistakes` | errors that many make |
//! | `verify` `variants` | what an author is told about an exercise; its near-misses |
//! | `progress` | what the learner has done, as text |
//! | `revision` | whether an exercise has changed since a learner began it |
//! | `salvage` | what can still be read of a progress file that is broken |
//!
//! This module opens no file: the learner's texts come in through
//! [`Sources`](crate::scenario::source::Sources).
//!
//! Floor: 6
//! Imports: api, kernel, observe, scenario, lab, tell, texts

pub mod answer;
pub mod attempt;
pub mod chapter;
pub mod correction;
pub mod english;
pub mod exercise;
pub mod judge;
mod mistakes;
pub mod program;
pub mod progress;
mod prose;
pub mod questions;
pub mod quiz;
pub mod read;
#[doc(hidden)]
pub mod revision;
pub mod row;
pub mod salvage;
pub mod scenario_texts;
pub mod shelf;
pub mod variants;
pub mod verify;

pub use attempt::{Attempt, Stretch, attempt};
pub use chapter::{Chapter, chapter};
pub use exercise::{Exercise, exercise};
pub use judge::{Line, Verdict, Work, judge, more_seeds, work};
pub use progress::{Progress, Record, State};
