//! Reruns an exercise solution with additional seeds, so that it cannot pass by luck.

use crate::course::ExerciseAttempt;
use crate::course::grading::CheckResult;
use crate::dashboard::app::HostEffect;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::{
    GradingStatus, SeedResults, TaskItem, fails_on_one_value, next_exercise,
};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::selectable_lines::LineSelection;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;

use super::Exercises;

impl SeedResults {
    /// Whether the attempt has passed with every seed so far, but some seeds have not been run yet.
    pub(crate) fn is_provisional(&self, attempt: &ExerciseAttempt) -> bool {
        attempt.verdict.passed()
            && attempt.wants_seeds()
            && self.broken.is_none()
            && !self.is_done()
    }
}

impl Exercises {
    /// Records the result of an additional seed. One failure fails the attempt at once, but a pass requires
    /// all seeds.
    pub(super) fn record_seed_result(
        &mut self,
        ui: &mut UiState,
        seed: u64,
        lines: Vec<CheckResult>,
    ) {
        let Some(exercise_session) = &mut self.exercise_session else { return };
        let GradingStatus::Judged(attempt) = &exercise_session.status else { return };
        let (first_passed, seeds) = (attempt.verdict.passed(), &mut exercise_session.seeds);
        seeds.played += 1;
        // A seed does not count as passing if it skipped a previously failed check, such as a rule about the
        // manifests.
        let is_checked = |failed: &CheckResult| {
            lines.iter().any(|line| line.name == failed.name)
                && !fails_on_one_value(&exercise_session.exercise, failed)
        };
        let mut failed = attempt.verdict.lines.iter().filter(|line| !line.held);
        if lines.iter().all(|line| line.held) && failed.all(is_checked) {
            seeds.passed.push(seed);
            // Results arrive in any order, so sort them for a stable display.
            seeds.passed.sort_unstable();
        } else if first_passed && seeds.broken.as_ref().is_none_or(|(before, _)| seed < *before) {
            seeds.broken = Some((seed, lines));
        }
        if let Some((seed, lines)) = &seeds.broken {
            if let Some(session) = &mut ui.session {
                let failed = lines.iter().position(|line| !line.held).map(TaskItem::Seed);
                session.panes.task.selected = failed.map(|item| LineSelection::On(item.target()));
            }
            let record = self.progress.exercises.get(&exercise_session.exercise.id);
            exercise_session.revision =
                exercise_session.revision.refine_after_failure(record, &exercise_session.text);
            // So far the user has only seen the result of the first seed.
            let message =
                ExercisePanelText::SeedBroken.fill(ui.display.lang, &[("seed", seed.to_string())]);
            return ui.notify(Role::Bad, message);
        }
        if first_passed && seeds.is_done() {
            let id = exercise_session.exercise.id.clone();
            self.progress.solved(&id, &exercise_session.text, SeedResults::all());
            let next = next_exercise(&id, &self.progress, self.lesson_chapter);
            let next = next.map(|next| LineSelection::On(TaskItem::Exercise(next).target()));
            if let Some(session) = &mut ui.session {
                session.panes.task.selected = next;
            }
            ui.effects.push(HostEffect::Progress(id));
            ui.notify(Role::Good, ui.words().text(ExercisePanelText::SolvedNow));
            ui.close_hint(true);
        }
    }

    /// The status text while a passing solution is rerun with additional seeds.
    pub(crate) fn seed_check_status(&self, ui: &UiState) -> Option<Text> {
        let exercise_session = self.exercise_session.as_ref()?;
        let GradingStatus::Judged(attempt) = &exercise_session.status else { return None };
        if !exercise_session.seeds.is_provisional(attempt) {
            return None;
        }
        let args = [
            ("held", attempt.verdict.lines.len().to_string()),
            ("played", exercise_session.seeds.played.to_string()),
            ("all", SeedResults::all().to_string()),
        ];
        let text = ExercisePanelText::Confirming.fill(ui.display.lang, &args);
        Some(Text::state(Role::Starting, text, ui.display.ascii))
    }
}
