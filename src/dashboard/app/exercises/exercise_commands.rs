//! Exercise commands other than answering: hints, the exercise list, reset, solution and editor.

use crate::course::exercise_schema::localized_exercise;
use crate::course::{ExerciseState, embedded_assets};
use crate::dashboard::app::Effect;
use crate::dashboard::app::build_screen::Cache;
use crate::dashboard::app::kubectl_prompt::Prompt;
use crate::dashboard::app::prompt_actions::Doing;
use crate::dashboard::app::prompt_overlay::{Ask, Item};
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::{Standing, hints, next_after, word};
use crate::dashboard::page_model::{Role, Text};
use crate::texts::Key as _;
use crate::texts::dashboard::exercise_panel::Task as Say;
use crate::texts::dashboard::general;
use crate::texts::incidents::Incidents;

use super::Exercises;

impl Exercises {
    /// `h` in an exercise: the note of a known error, then the rungs, one more than before.
    pub(crate) fn next_hint(&mut self, ui: &mut UiState) {
        let lang = ui.look.lang;
        let Some(sitting) = &self.sitting else { return };
        let (id, all) = (sitting.exercise.id.clone(), sitting.exercise.hints.len());
        let before = self.progress.exercises.get(&id).map_or(0, |record| record.hint);
        let rung = self.progress.next_hint(&id, all);
        let mut lines = Vec::new();
        // Whoever has not tried yet has made no error.
        let tried = self.progress.exercises.get(&id).is_some_and(|record| record.attempts > 0);
        if let Standing::Judged(attempt) = &sitting.standing
            && let Some((_, note)) = attempt.verdict.note.as_ref().filter(|_| tried)
        {
            lines.push(Say::MistakeNote.fill(lang, &[("note", note.as_str())]));
        }
        lines.extend(hints(&sitting.exercise, rung, lang).iter().map(Text::letters));
        if usize::try_from(before).is_ok_and(|before| before >= all) {
            lines.push(ui.words().text(Say::HintLast));
        }
        ui.effects.push(Effect::Progress(id));
        ui.cache = Cache::default();
        let last = lines.len().saturating_sub(1);
        ui.show_text(Ask::Hint, Say::HintTitle.text(lang), &lines.join("\n"));
        if let Some(overlay) = &mut ui.overlay {
            overlay.chosen = Some(last);
        }
    }

    /// `l`: every exercise with its state.
    pub(crate) fn ask_exercises(&self, ui: &mut UiState) {
        let (lang, ascii) = (ui.look.lang, ui.look.ascii);
        let ids = embedded_assets::exercise_ids();
        let done = ids.iter().filter(|id| self.progress.state(id) == ExerciseState::Done).count();
        let args = [("done", done.to_string()), ("all", ids.len().to_string())];
        let title = Say::ListTitle.fill(lang, &args);
        let here = self.sitting.as_ref().map(|sitting| sitting.exercise.id.clone());
        let chosen = ids.iter().position(|id| here.as_deref() == Some(*id));
        let items = ids.iter().filter_map(|id| {
            let of = localized_exercise(id, lang)?.value?;
            let (role, state) = word(self.progress.state(id));
            let args = [("title", of.title.clone()), ("minutes", of.minutes.to_string())];
            let mut about = Text::state(role, state.text(lang), ascii).and(Role::Plain, "  ");
            if of.incident.is_some() {
                about = about.and(Role::Mark, format!("{}: ", Say::Incident.text(lang)));
            }
            let about = about.and(Role::Plain, Say::ListItem.fill(lang, &args));
            Some(Item::new(Text::plain(*id), about, Doing::Sit((*id).to_owned())))
        });
        let items = items.collect();
        let label = general::Say::NarrowLabel.text(lang);
        ui.ask_titled(Ask::Exercises, &title, Some(label), items);
        if let Some(overlay) = &mut ui.overlay {
            overlay.chosen = chosen;
        }
    }

    /// `r`: asks before the start comes back.
    pub(crate) fn ask_again(&self, ui: &mut UiState) {
        let lang = ui.look.lang;
        if self.sitting.is_none() {
            ui.tell(Role::Unknown, ui.words().text(Say::NoExercise));
            return;
        }
        let say = |key: Say| Text::plain(key.text(lang));
        let items = vec![
            Item::new(say(Say::AgainNo), Text::default(), Doing::Nothing),
            Item::new(say(Say::AgainYes), say(Say::AgainYesHow), Doing::Again),
        ];
        ui.ask_titled(Ask::Again, Say::AgainTitle.text(lang), None, items);
    }

    /// `s`: the solution, when the exercise is done.
    pub(crate) fn show_solution(&self, ui: &mut UiState) {
        let lang = ui.look.lang;
        let Some(sitting) = &self.sitting else {
            ui.tell(Role::Unknown, ui.words().text(Say::NoExercise));
            return;
        };
        let id = &sitting.exercise.id;
        if !matches!(self.progress.state(id), ExerciseState::Done | ExerciseState::Skipped) {
            ui.tell(Role::Unknown, ui.words().text(Say::SolutionLater));
            return;
        }
        let text = sitting.exercise.solution_text();
        ui.show_text(Ask::Text, Say::SolutionTitle.text(lang), &text);
    }

    /// Leaves the exercise out, and opens the next one.
    pub(crate) fn skip(&mut self, ui: &mut UiState, kubectl: &mut Prompt) {
        let lang = ui.look.lang;
        let Some(id) = self.sitting.as_ref().map(|sitting| sitting.exercise.id.clone()) else {
            ui.tell(Role::Unknown, ui.words().text(Say::NoExercise));
            return;
        };
        if ui.warned() {
            return;
        }
        let record = self.progress.of(&id);
        if record.state != ExerciseState::Done {
            record.state = ExerciseState::Skipped;
        }
        ui.effects.push(Effect::Progress(id.clone()));
        if let Some(next) = next_after(&id, |id| self.progress.state(id)) {
            self.sit_or_tell(ui, kubectl, next);
        }
        ui.tell(Role::Mark, Say::WasSkipped.fill(lang, &[("id", id)]));
    }

    /// `e`: the host opens one of the learner's files in an editor. An incident has the prompt instead.
    pub(crate) fn edit(&self, ui: &mut UiState, kubectl: &mut Prompt) {
        let Some(sitting) = &self.sitting else {
            return ui.tell(Role::Unknown, ui.words().text(Say::NoExercise));
        };
        let files = sitting.exercise.learner_paths();
        if self.is_in_incident() && ui.stage.is_some() {
            kubectl.open_kubectl(ui, self.prompt_greeting());
        } else if files.len() > 1 && !ui.is_in_browser {
            let item = |file: String| {
                Item::new(Text::plain(file.as_str()), Text::default(), Doing::Edit(file))
            };
            let items = files.into_iter().map(item).collect();
            ui.ask_titled(Ask::Menu, Incidents::WhichFile.text(ui.look.lang), None, items);
        } else {
            // The browser's editor has all of the files.
            ui.effects.extend(files.into_iter().take(1).map(Effect::Edit));
        }
    }
}
