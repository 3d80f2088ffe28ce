//! The course: chapters, exercises and quizzes as data, and the grading of a learner's solutions.
//!
//! | File | Contents |
//! |---|---|
//! | `embedded_assets` | the embedded assets, and the learner's files that override them |
//! | `ron_loader` | deserialization from RON, with the diagnostics of the scenario language |
//! | `chapter`, `markdown_to_blocks` | a chapter: front matter, timed passages, plain text |
//! | `chapter_pieces` `lesson_steps` | splits a chapter at its directives and into lesson steps |
//! | `lesson_scenes` `lesson_figures` | the runs, views, tables and charts of a lesson |
//! | `lesson_positions` | finds a stored position again after the text has changed |
//! | `option_order` | the order in which options are shown |
//! | `glossary` | term lookup and English annotations |
//! | `lesson_progress` | lesson position, predictions and quiz results |
//! | `course_note_corrections` | corrections of the course notes |
//! | `topic_to_run_table` | course topics and the runs that demonstrate them |
//! | `quiz` | questions with known answers |
//! | `quiz_gift` | quizzes in Moodle's GIFT format |
//! | `review` | what each command of a repair was worth |
//! | `weakening` | the rule that a repair weakens nothing |
//! | `exam` | exam codes, and the file that a student hands in |
//! | `shown_solutions` | whether a learner has seen an exercise's solution |
//! | `exercise_schema` | the schema of `exercise.ron` |
//! | `exercise_translation` | the English translation of an exercise |
//! | `scenario_translations` | English translations of the scenarios |
//! | `learner_answers` | the learner's answers |
//! | `typed_answers` `verdict_wording` | units and choices in answers; a verdict as the learner reads it |
//! | `grading` | grades the learner's file |
//! | `exercise_files` `incident_journal` | the learner's manifests on a hidden scenario; the journal of an incident |
//! | `grading_runs` `grading_cases` `grading_seeds` `grading_texts` | grading runs, extra cases, further seeds and grader messages |
//! | `object_rules` `object_fields` `object_links` `stored_objects` `equivalent_values` `access_rules` | rules on the learner's objects, their fields and their permissions |
//! | `built_in_rules` `run_verdict_rule` | default rules for incidents and manifest exercises |
//! | `exercise_attempt` | the verdict and runs of one attempt |
//! | `learner_program` | runs an exercise with the learner's program |
//! | `prediction_checks` | compares predictions with outcomes |
//! | `common_mistakes` | detection of common mistakes |
//! | `exercise_author_checks` `solution_variants` | exercise validation; near misses |
//! | `practice` | generated incidents |
//! | `learner_progress` | the learner's progress file |
//! | `exercise_revision` | whether an exercise has changed since a learner began it |
//! | `progress_recovery` | recovery of a corrupt progress file |
//!
//! This module does not open files. It reads the learner's files through
//! [`Sources`](crate::scenario::source::Sources).
//!
//! Layer: 6
//! Imports: api, kernel, programs, observe, scenario, lab, narration, texts, wire

// Modules have the same `crate::` path in every package.
extern crate self as course;
use prova_run::{api, kernel, lab, narration, observe, programs, scenario, texts, wire};

mod access_rules;
mod aliases;
mod built_in_rules;
pub mod chapter;
mod chapter_pieces;
mod common_mistakes;
pub mod course_note_corrections;
pub mod embedded_assets;
mod equivalent_values;
#[doc(hidden)]
pub mod exam;
pub mod exercise_attempt;
pub mod exercise_author_checks;
mod exercise_files;
#[doc(hidden)]
pub mod exercise_revision;
pub mod exercise_schema;
pub mod exercise_translation;
#[doc(hidden)]
pub mod glossary;
pub mod grading;
mod grading_cases;
mod grading_runs;
#[doc(hidden)]
pub mod grading_seeds;
#[doc(hidden)]
pub mod grading_texts;
#[doc(hidden)]
pub mod incident_journal;
pub mod learner_answers;
pub mod learner_program;
pub mod learner_progress;
mod lesson_figures;
mod lesson_positions;
#[doc(hidden)]
pub mod lesson_progress;
mod lesson_scenes;
#[doc(hidden)]
pub mod lesson_steps;
mod markdown_to_blocks;
mod object_fields;
mod object_links;
mod object_rules;
#[doc(hidden)]
pub mod option_order;
#[doc(hidden)]
pub mod practice;
pub mod prediction_checks;
pub mod progress_recovery;
pub mod quiz;
#[doc(hidden)]
pub mod quiz_gift;
#[doc(hidden)]
pub mod review;
pub mod ron_loader;
mod run_verdict_rule;
pub mod scenario_translations;
#[doc(hidden)]
pub mod shown_solutions;
pub mod solution_variants;
mod stored_objects;
pub mod topic_to_run_table;
#[doc(hidden)]
pub mod typed_answers;
mod verdict_wording;
mod weakening;

#[doc(hidden)]
pub use crate::aliases::course::*;

pub use chapter::{Chapter, chapter};
pub use exercise_attempt::{ExerciseAttempt, GradedRun, grade_attempt};
pub use exercise_schema::{Exercise, load_embedded_exercise};
pub use grading::{
    CheckResult, GradeReport, Submission, grade_extra_seeds, grade_submission, load_submission,
};
pub use learner_progress::{ExerciseRecord, ExerciseState, LearnerProgress};
