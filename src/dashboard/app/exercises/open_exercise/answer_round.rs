//! The answer box asks one question after another, and keeps what is typed after the last from running as
//! hot keys.

use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::GradingStatus;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::{Role, Text};
use crate::texts::Key as _;
use crate::texts::dashboard::exercise_panel::ExercisePanelText;

use super::super::Exercises;

#[derive(Debug, Default)]
pub(super) struct AnswerRound {
    /// The questions after the one in the box.
    remaining: Vec<String>,
    /// The box has closed by itself, so the learner may still be typing answers.
    is_over: bool,
}

impl Exercises {
    /// Asks `first`, and then each question that is unanswered or not known to be right. Returns false if
    /// there is none.
    pub(super) fn begin_answer_round(&mut self, ui: &mut UiState, first: Option<&str>) -> bool {
        let Some(session) = &mut self.exercise_session else { return false };
        let is_due = |name: &String| match &session.status {
            GradingStatus::Judged(attempt) => match attempt.verdict.open.as_slice() {
                [] => !attempt.verdict.lines.iter().any(|line| line.held && line.name == *name),
                open => open.contains(name),
            },
            // The learner may begin before the file has been read.
            GradingStatus::Judging => !session.round.is_over,
            GradingStatus::Wrong(_) => false,
        };
        let names = session.exercise.questions.iter().map(|question| question.name.clone());
        let mut remaining: Vec<String> =
            names.filter(|name| first == Some(name) || is_due(name)).collect();
        let start = remaining.iter().position(|name| first == Some(name));
        remaining.rotate_left(start.unwrap_or(0));
        if remaining.is_empty() {
            return false;
        }
        session.round.remaining = remaining;
        self.ask_next_question(ui);
        true
    }

    /// Does not wait for the grader, since the next keys may come sooner.
    pub(crate) fn ask_next_question(&mut self, ui: &mut UiState) {
        let Some(session) = &mut self.exercise_session else { return };
        session.round.is_over = session.round.remaining.is_empty();
        if session.round.is_over {
            return;
        }
        let name = session.round.remaining.remove(0);
        let record = self.progress.exercises.get(&session.exercise.id);
        let given = record.and_then(|record| record.prediction.get(&name));
        let given = given
            .map(|answer| ExercisePanelText::Given.fill(ui.display.lang, &[("answer", answer)]));
        self.prompt_for_answer(ui, &name);
        if let Some(overlay) = &mut ui.overlay {
            overlay.text.extend(given.map(|given| Text::new(Role::Faint, given)));
        }
    }

    pub(crate) fn are_letters_answers(&self) -> bool {
        self.exercise_session.as_ref().is_some_and(|session| session.round.is_over)
    }

    /// After a round, a letter or digit begins the next. Other keys bring the hot keys back. Returns whether the
    /// key is used up.
    pub(crate) fn handle_key_after_answers(&mut self, ui: &mut UiState, press: KeyPress) -> bool {
        let is_guarded = self.are_letters_answers() && ui.overlay.is_none();
        let Some(session) = self.exercise_session.as_mut().filter(|_| is_guarded) else {
            return false;
        };
        let is_judging = matches!(session.status, GradingStatus::Judging);
        if press.typed().is_some_and(char::is_alphanumeric)
            || is_judging && matches!(press.key, Key::Enter | Key::Letter(' '))
        {
            if self.begin_answer_round(ui, None) {
                return false;
            }
            ui.notify(Role::Unknown, ExercisePanelText::AllAnswered.text(ui.display.lang));
            return true;
        }
        // Reading the verdict changes nothing.
        session.round.is_over =
            matches!(press.key, Key::Up | Key::Down | Key::PageUp | Key::PageDown);
        press.key == Key::Esc
    }

    /// Whether the verdict on a complete set of answers is shown.
    pub(crate) fn has_verdict(&self) -> bool {
        let status = self.exercise_session.as_ref().map(|session| &session.status);
        matches!(status, Some(GradingStatus::Judged(attempt)) if attempt.verdict.open.is_empty())
    }
}
