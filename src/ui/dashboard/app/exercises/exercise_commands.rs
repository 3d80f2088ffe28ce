//! Exercise commands other than answering: hints, the exercise list, reset, solution and editor.

use crate::course::exercise_schema::localized_exercise;
use crate::course::{ExerciseState, embedded_assets};
use crate::dashboard::app::HostEffect;
use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::menus::prompt_actions::MenuAction;
use crate::dashboard::app::menus::prompt_overlay::{MenuItem, PromptKind};
use crate::dashboard::app::screen::build_screen::PageCache;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::{
    GradingStatus, exercise_title, format_revealed_hints, next_exercise, state_label,
};
use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::dashboard::general;
use crate::ui_texts::incidents::IncidentText;

use super::Exercises;

impl Exercises {
    /// Handles the `h` key. Shows feedback on any recognized mistake, followed by the hints up to and
    /// including the next level.
    pub(crate) fn show_next_hint(&mut self, ui: &mut UiState) {
        let lang = ui.display.lang;
        let Some(exercise_session) = &self.exercise_session else { return };
        let (id, total) =
            (exercise_session.exercise.id.clone(), exercise_session.exercise.hints.len());
        let before = self.progress.exercises.get(&id).map_or(0, |record| record.hint);
        let level = self.progress.next_hint(&id, total);
        let mut lines = Vec::new();
        // Don't report a mistake before the first attempt.
        let tried = self.progress.exercises.get(&id).is_some_and(|record| record.attempts > 0);
        if let GradingStatus::Judged(attempt) = &exercise_session.status
            && let Some((_, note)) = attempt.verdict.note.as_ref().filter(|_| tried)
        {
            lines.push(ExercisePanelText::MistakeNote.fill(lang, &[("note", note.as_str())]));
        }
        lines.extend(
            format_revealed_hints(&exercise_session.exercise, level, lang)
                .iter()
                .map(Text::letters),
        );
        if usize::try_from(before).is_ok_and(|before| before >= total) {
            lines.push(ui.words().text(ExercisePanelText::HintLast));
        }
        ui.effects.push(HostEffect::Progress(id));
        ui.cache = PageCache::default();
        let last = lines.len().saturating_sub(1);
        ui.show_text(PromptKind::Hint, ExercisePanelText::HintTitle.text(lang), &lines.join("\n"));
        if let Some(overlay) = &mut ui.overlay {
            overlay.selected = Some(last);
        }
    }

    /// Handles `l`: lists all exercises with their states.
    pub(crate) fn open_exercise_list(&self, ui: &mut UiState) {
        let (lang, ascii) = (ui.display.lang, ui.display.ascii);
        let ids = embedded_assets::exercise_ids();
        let done = ids.iter().filter(|id| self.progress.state(id) == ExerciseState::Done).count();
        let args = [("done", done.to_string()), ("all", ids.len().to_string())];
        let title = ExercisePanelText::ListTitle.fill(lang, &args);
        let current = self.exercise_session.as_ref().map(|session| session.exercise.id.clone());
        let selected = ids.iter().position(|id| current.as_deref() == Some(*id));
        let items = ids.iter().filter_map(|id| {
            let exercise = localized_exercise(id, lang)?.value?;
            let (role, state) = state_label(self.progress.state(id));
            let args =
                [("title", exercise.title.clone()), ("minutes", exercise.minutes.to_string())];
            let mut description = Text::state(role, state.text(lang), ascii).and(Role::Plain, "  ");
            if exercise.incident.is_some() {
                description = description
                    .and(Role::Mark, format!("{}: ", ExercisePanelText::Incident.text(lang)));
            }
            let description =
                description.and(Role::Plain, ExercisePanelText::ListItem.fill(lang, &args));
            Some(MenuItem::new(
                Text::plain(*id),
                description,
                MenuAction::OpenExercise((*id).to_owned()),
            ))
        });
        let items = items.collect();
        let label = general::DashboardText::NarrowLabel.text(lang);
        ui.open_prompt_with_title(PromptKind::Exercises, &title, Some(label), items);
        if let Some(overlay) = &mut ui.overlay {
            overlay.selected = selected;
        }
    }

    /// Handles `r`: asks for confirmation before resetting the exercise.
    pub(crate) fn confirm_reset(&self, ui: &mut UiState) {
        let lang = ui.display.lang;
        if self.exercise_session.is_none() {
            ui.notify(Role::Unknown, ui.words().text(ExercisePanelText::NoExercise));
            return;
        }
        let text = |key: ExercisePanelText| Text::plain(key.text(lang));
        let items = vec![
            MenuItem::new(text(ExercisePanelText::AgainNo), Text::default(), MenuAction::Cancel),
            MenuItem::new(
                text(ExercisePanelText::AgainYes),
                text(ExercisePanelText::AgainYesHow),
                MenuAction::ResetExercise,
            ),
        ];
        ui.open_prompt_with_title(
            PromptKind::ConfirmReset,
            ExercisePanelText::AgainTitle.text(lang),
            None,
            items,
        );
    }

    /// Handles `s`: shows the solution if the exercise is done or skipped.
    pub(crate) fn show_solution(&mut self, ui: &mut UiState) {
        let lang = ui.display.lang;
        let Some(exercise_session) = &self.exercise_session else {
            ui.notify(Role::Unknown, ui.words().text(ExercisePanelText::NoExercise));
            return;
        };
        let id = &exercise_session.exercise.id;
        if !matches!(self.progress.state(id), ExerciseState::Done | ExerciseState::Skipped) {
            ui.notify(Role::Unknown, ui.words().text(ExercisePanelText::SolutionLater));
            return;
        }
        self.progress.mark_solution_shown(id);
        ui.effects.push(HostEffect::Progress(id.clone()));
        ui.cache = PageCache::default();
        let cause = self.revealed_cause().map(|cause| cause.replace('`', "") + "\n\n");
        let text = cause.unwrap_or_default() + &exercise_session.exercise.solution_text();
        ui.show_text(PromptKind::Text, ExercisePanelText::SolutionTitle.text(lang), &text);
    }

    /// Marks an incident as skipped, and shows its cause and solution in an overlay. The review then appears
    /// in the task panel.
    pub(super) fn give_up(&mut self, ui: &mut UiState, kubectl: &mut KubectlPrompt) {
        let Some(session) = &self.exercise_session else { return };
        let record = self.progress.of(&session.exercise.id);
        if record.state != ExerciseState::Done {
            record.state = ExerciseState::Skipped;
        }
        // Also print the solution at the prompt, because the browser's workbench shows only the prompt.
        let title = ExercisePanelText::SolutionTitle.text(ui.display.lang);
        kubectl.print_section(title, &session.exercise.solution_text());
        kubectl.close();
        ui.set_playing(false);
        self.show_solution(ui);
        self.revealed_cause()
            .iter()
            .for_each(|cause| kubectl.print_course_text(Role::Plain, cause));
    }

    /// Marks the exercise as skipped and opens the next one.
    pub(crate) fn skip_exercise(&mut self, ui: &mut UiState, kubectl: &mut KubectlPrompt) {
        let lang = ui.display.lang;
        let Some(id) = self.exercise_session.as_ref().map(|session| session.exercise.id.clone())
        else {
            ui.notify(Role::Unknown, ui.words().text(ExercisePanelText::NoExercise));
            return;
        };
        if ui.warn_if_unsaved() {
            return;
        }
        // The first skip shows the solution and the review. A second skip leaves the incident.
        let is_open = matches!(self.progress.state(&id), ExerciseState::New | ExerciseState::Tried);
        let has_review = self.exercise_session.as_ref().is_some_and(|session| {
            crate::course::review::command_count(&session.journal.text) > 0
                || session.exercise.incident.is_some() && session.exercise.chapter.is_empty()
        });
        if is_open && has_review && !self.is_in_exam() {
            return self.give_up(ui, kubectl);
        }
        let record = self.progress.of(&id);
        if record.state != ExerciseState::Done {
            record.state = ExerciseState::Skipped;
        }
        ui.effects.push(HostEffect::Progress(id.clone()));
        if let Some(next) = next_exercise(&id, &self.progress, self.lesson_chapter) {
            self.open_exercise_or_notify(ui, kubectl, &next);
        }
        ui.notify(
            Role::Mark,
            ExercisePanelText::WasSkipped.fill(lang, &[("title", exercise_title(&id, lang))]),
        );
    }

    /// Handles `e`: asks the host to open an exercise file in an editor. In an incident, opens the kubectl
    /// prompt instead.
    pub(crate) fn edit_exercise_file(&self, ui: &mut UiState, kubectl: &mut KubectlPrompt) {
        let Some(exercise_session) = &self.exercise_session else {
            return ui.notify(Role::Unknown, ui.words().text(ExercisePanelText::NoExercise));
        };
        let files = exercise_session.exercise.learner_paths();
        if self.is_in_incident() && ui.session.is_some() {
            kubectl.open_kubectl(ui, self.prompt_greeting());
        } else if files.len() > 1 && !ui.is_in_browser {
            let item = |file: String| {
                MenuItem::new(Text::plain(file.as_str()), Text::default(), MenuAction::Edit(file))
            };
            let items = files.into_iter().map(item).collect();
            ui.open_prompt_with_title(
                PromptKind::Menu,
                IncidentText::WhichFile.text(ui.display.lang),
                None,
                items,
            );
        } else {
            // The browser's editor opens all files at once.
            ui.effects.extend(files.into_iter().take(1).map(HostEffect::Edit));
        }
    }
}
