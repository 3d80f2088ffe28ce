//! Records that a learner saw an exercise's solution before solving it, for the remarks of a grade.

use super::learner_progress::{ExerciseState, LearnerProgress};
use crate::exercises::exercise_schema::Exercise;

/// The file that repeats the record in the exercise's folder, because students do not hand in their progress
/// file.
pub const MARKER_FILE: &str = ".solution-shown";

/// Stored among a record's unknown fields, which every release keeps and merges.
const FIELD: &str = "solution_shown";

#[doc(hidden)]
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
}

/// Whether `text` contains the reference solution, including lines that a learner would not write
/// identically: its comments, or a script instead of a journal's recorded requests.
pub fn is_pasted_solution(exercise: &Exercise, text: &str) -> bool {
    let (solution, starters) = (exercise.solution_text(), exercise.starter_files());
    let is_distinctive = |line: &str| {
        (exercise.incident.is_some() || line.starts_with('#') || line.starts_with("//"))
            && !starters.iter().any(|(_, starter)| starter.contains(line))
    };
    let mut lines = solution.lines().map(str::trim);
    lines.clone().any(is_distinctive) && lines.all(|line| text.contains(line))
}
