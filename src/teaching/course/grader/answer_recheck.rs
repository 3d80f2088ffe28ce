//! Tells whether an exercise's present files pass. Progress records that an exercise was ever solved, but a
//! teacher grades the files as they are now.

use std::ops::RangeInclusive;

use crate::scenario::source::Sources;

use super::exercise_attempt::{MORE_SEEDS, first_seed};
use super::grading::{Submission, grade_submission, load_submission};
use super::grading_seeds::find_failing_seed;
use crate::assets::embedded_assets::WorkspaceSources;
use crate::exercises::exercise_revision::{RevisionStatus, workspace_path};
use crate::exercises::exercise_schema::Exercise;
use crate::review::SOLVED_FILE;
use crate::saved_progress::learner_progress::fingerprint;

/// A check that grades one seed at a time, so that the browser stays responsive.
#[derive(Debug)]
pub enum AnswerRecheck {
    Passes,
    Fails,
    /// The first seed is graded next. The additional seeds follow only if the answer was edited since it passed them.
    FirstSeed {
        is_edited: bool,
    },
    MoreSeeds {
        work: Box<Submission>,
        seeds: RangeInclusive<u64>,
    },
}

impl AnswerRecheck {
    /// Begins a check without running anything. `solved_by` is the fingerprint in the progress record.
    pub fn start(exercise: &Exercise, disk: &dyn Sources, solved_by: &str) -> AnswerRecheck {
        let text = exercise.learner_text(disk);
        let is_edited = fingerprint(&text) != solved_by;
        if is_edited || RevisionStatus::from_workspace(exercise, disk) != RevisionStatus::Current {
            return AnswerRecheck::FirstSeed { is_edited };
        }
        AnswerRecheck::Passes
    }

    pub fn is_pending(&self) -> bool {
        !matches!(self, AnswerRecheck::Passes | AnswerRecheck::Fails)
    }

    /// Grades the next seed.
    pub fn advance(&mut self, exercise: &Exercise, disk: &dyn Sources) {
        match self {
            AnswerRecheck::Passes | AnswerRecheck::Fails => {}
            AnswerRecheck::FirstSeed { is_edited } => {
                *self =
                    match passing_work(exercise, disk).or_else(|| solved_journal(exercise, disk)) {
                        Some(work) if *is_edited && exercise.needs_more_seeds() => {
                            AnswerRecheck::MoreSeeds { work: Box::new(work), seeds: MORE_SEEDS }
                        }
                        Some(_) => AnswerRecheck::Passes,
                        None => AnswerRecheck::Fails,
                    };
            }
            AnswerRecheck::MoreSeeds { work, seeds } => match seeds.next() {
                Some(seed) if find_failing_seed(exercise, work, seed..=seed) == Ok(None) => {}
                Some(_) => *self = AnswerRecheck::Fails,
                None => *self = AnswerRecheck::Passes,
            },
        }
    }
}

/// Whether the present files of a solved exercise still pass. Runs an [`AnswerRecheck`] to its end.
pub fn answer_passes(exercise: &Exercise, disk: &dyn Sources, solved_by: &str) -> bool {
    let mut check = AnswerRecheck::start(exercise, disk, solved_by);
    while check.is_pending() {
        check.advance(exercise, disk);
    }
    matches!(check, AnswerRecheck::Passes)
}

/// The learner's answer, if it passes the first seed.
fn passing_work(exercise: &Exercise, disk: &dyn Sources) -> Option<Submission> {
    if exercise.learner_text(disk).is_empty() {
        return None;
    }
    let work = load_submission(exercise, &exercise.desk_file(), &WorkspaceSources { disk }).value?;
    let report = grade_submission(exercise, &work, first_seed(exercise), exercise.lang).ok()?;
    report.passed().then_some(work)
}

/// The journal that was saved when the learner restarted a solved incident, if it passes. `prova grade` falls back to
/// that journal too.
fn solved_journal(exercise: &Exercise, disk: &dyn Sources) -> Option<Submission> {
    exercise.incident.as_ref()?;
    let journal = disk.read(&workspace_path(exercise, SOLVED_FILE)).ok()?;
    passing_work(exercise, &exercise.build_in_memory_workspace(vec![journal]))
}
