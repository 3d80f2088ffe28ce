//! Records that a learner viewed an exercise's solution before solving it, so that the grade can mention
//! this.

use super::learner_progress::{ExerciseState, LearnerProgress};
use crate::exercises::exercise_schema::Exercise;
use crate::grader::grading_texts::GradingMessage;
use crate::practice::Request;
use crate::simulation_texts::Key as _;

/// A marker file in the exercise's folder that also records that the solution was shown. It is needed because
/// students do not hand in their progress file.
pub const MARKER_FILE: &str = ".solution-shown";

/// The name of the flag in the progress record. It is stored with the record's unknown fields, because every
/// release preserves and merges those.
const FIELD: &str = "solution_shown";

impl LearnerProgress {
    /// Records that the solution was shown, unless the exercise is already solved.
    pub fn mark_solution_shown(&mut self, id: &str) {
        if self.state(id) != ExerciseState::Done && !self.is_solution_shown(id) {
            self.of(id).rest.push((FIELD.to_owned(), "true".to_owned()));
        }
    }

    pub fn is_solution_shown(&self, id: &str) -> bool {
        let record = self.exercises.get(id);
        record.is_some_and(|record| record.rest.iter().any(|(name, _)| name == FIELD))
    }

    /// The explanation that a pass shows, once the learner has solved or given up an incident. An exam has
    /// none. That of a course's incident describes the repair, so it counts as a part of the solution.
    pub fn revealed_cause(&self, exercise: &Exercise) -> Option<String> {
        let (state, why) = (self.state(&exercise.id), exercise.debrief.why.text(exercise.lang));
        let is_practice = Request::from_practice_id(&exercise.id).is_some();
        let is_revealed = state == ExerciseState::Done
            || state == ExerciseState::Skipped && is_practice
            || self.is_solution_shown(&exercise.id);
        let key =
            if is_practice { GradingMessage::Cause } else { GradingMessage::WhySolutionWorks };
        (is_revealed && exercise.incident.is_some() && !why.is_empty())
            .then(|| key.fill(exercise.lang, &[("why", why)]))
    }
}

/// Whether `text` contains the reference solution, including lines that a learner would not write
/// identically: its comments, or a script instead of a journal's recorded requests.
pub fn is_pasted_solution(exercise: &Exercise, text: &str) -> bool {
    let (solution, starters) = (exercise.solution_text(), exercise.starter_files());
    let is_distinctive = |line: &str| {
        (exercise.incident.is_some() || line.starts_with('#') || line.starts_with("//"))
            && !starters.iter().any(|(_, starter)| starter.contains(line))
    };
    // A journal repeats each typed command in a comment, so only a line of its own is a copy.
    let is_copied = |line: &str| match exercise.incident {
        Some(_) => line.is_empty() || text.lines().any(|written| written.trim() == line),
        None => text.contains(line),
    };
    let mut lines = solution.lines().map(str::trim);
    lines.clone().any(is_distinctive) && lines.all(is_copied)
}
