//! The further seeds on which a repair is played, so that luck alone solves nothing.

use crate::course::grading::CheckResult;
use crate::dashboard::app::Effect;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::{Place, Seeds, Standing, fails_on_one_value, next_after};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::selectable_lines::Stop;
use crate::texts::Key as _;
use crate::texts::dashboard::exercise_panel::Task as Say;

use super::Exercises;

impl Exercises {
    /// Counts a further seed; the last one decides whether the exercise is solved.
    pub(super) fn further(&mut self, ui: &mut UiState, seed: u64, lines: Vec<CheckResult>) {
        let Some(sitting) = &mut self.sitting else { return };
        let Standing::Judged(attempt) = &sitting.standing else { return };
        let (first, seeds) = (attempt.verdict.passed(), &mut sitting.seeds);
        seeds.played += 1;
        // A seed cannot mend what it does not examine, such as a rule about the manifests.
        let is_examined = |failed: &CheckResult| {
            lines.iter().any(|line| line.name == failed.name)
                && !fails_on_one_value(&sitting.exercise, failed)
        };
        let mut failed = attempt.verdict.lines.iter().filter(|line| !line.held);
        if lines.iter().all(|line| line.held) && failed.all(is_examined) {
            seeds.passed.push(seed);
            // They come in any order; what is shown must not depend on it.
            seeds.passed.sort_unstable();
        } else if first && seeds.broken.as_ref().is_none_or(|(before, _)| seed < *before) {
            seeds.broken = Some((seed, lines));
        }
        if let Some((seed, _)) = seeds.broken.as_ref().filter(|_| seeds.is_done()) {
            let record = self.progress.exercises.get(&sitting.exercise.id);
            sitting.revision = sitting.revision.with_failure(record, &sitting.text);
            // The save was answered with what the first seed said.
            let told = Say::SeedBroken.fill(ui.look.lang, &[("seed", seed.to_string())]);
            return ui.tell(Role::Bad, told);
        }
        if first && seeds.is_done() {
            let id = sitting.exercise.id.clone();
            self.progress.solved(&id, &sitting.text, Seeds::all());
            let next = next_after(&id, |id| self.progress.state(id));
            let next = next.map(|next| Stop::On(Place::Exercise(next.to_owned()).target()));
            if let Some(stage) = &mut ui.stage {
                stage.task_pane.chosen = next;
            }
            ui.effects.push(Effect::Progress(id));
            ui.tell(Role::Good, ui.words().text(Say::SolvedNow));
            ui.close_hint(true);
        }
    }

    /// The status while a save that has passed is played on the further seeds; else none.
    pub(crate) fn confirming(&self, ui: &UiState) -> Option<Text> {
        let sitting = self.sitting.as_ref().filter(|_| !self.is_done())?;
        let Standing::Judged(attempt) = &sitting.standing else { return None };
        if !attempt.verdict.passed() || !attempt.wants_seeds() || sitting.seeds.is_done() {
            return None;
        }
        let args = [
            ("held", attempt.verdict.lines.len().to_string()),
            ("played", sitting.seeds.played.to_string()),
            ("all", Seeds::all().to_string()),
        ];
        let text = Say::Confirming.fill(ui.look.lang, &args);
        Some(Text::state(Role::Starting, text, ui.look.ascii))
    }
}
