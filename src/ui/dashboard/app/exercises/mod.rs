//! The open exercise or incident, and the learner's exercise progress.

mod exercise_commands;
mod exercise_questions;
mod exercise_view;
mod further_seeds;
mod incident_review;
mod jump_to_violation;
mod lesson_exercise;
mod open_exercise;
mod open_incident;
mod status_line;
mod task_keys;

use crate::course::practice::ReachedChapter;
use crate::course::{ExerciseState, LearnerProgress};
use crate::dashboard::screen_model::Focus;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;

use super::HostEffect;
use super::input::selection::PaneNavigation;
use super::screen::build_screen::PageCache;
use super::ui_state::UiState;
use open_exercise::ExerciseSession;

pub use open_exercise::GradingUpdate;

#[derive(Debug)]
pub(super) struct Exercises {
    progress: LearnerProgress,
    /// The furthest chapter of the lessons, which limits the topics of practice.
    pub(super) lesson_chapter: ReachedChapter,
    /// The open exercise. Its runs are in `session`.
    exercise_session: Option<Box<ExerciseSession>>,
}

impl Exercises {
    pub(super) fn new(progress: LearnerProgress) -> Exercises {
        Exercises { progress, lesson_chapter: ReachedChapter::default(), exercise_session: None }
    }

    pub(super) fn is_open(&self) -> bool {
        self.exercise_session.is_some()
    }

    pub(super) fn exercise(&self) -> Option<&crate::course::Exercise> {
        self.exercise_session.as_ref().map(|session| &session.exercise)
    }

    pub(super) fn close_exercise(&mut self) {
        self.exercise_session = None;
    }

    /// Returns the selection state of the task panel, which is used while no run is open.
    pub(super) fn task_pane(&self) -> Option<&PaneNavigation> {
        self.exercise_session.as_ref().map(|session| &session.pane)
    }

    pub(super) fn task_pane_mut(&mut self) -> Option<&mut PaneNavigation> {
        self.exercise_session.as_mut().map(|session| &mut session.pane)
    }

    /// Records an exercise as skipped, unless it is solved.
    pub(super) fn mark_skipped(&mut self, ui: &mut UiState, id: &str) {
        if self.progress.state(id) != ExerciseState::Done {
            self.progress.of(id).state = ExerciseState::Skipped;
            ui.effects.push(HostEffect::Progress(id.to_owned()));
        }
    }

    /// The lines that the kubectl prompt prints when it first opens.
    pub(super) fn prompt_greeting(&self) -> &'static [KubectlPromptText] {
        match (self.is_in_incident(), self.is_open()) {
            (true, _) => &[],
            (false, true) => &[KubectlPromptText::Welcome, KubectlPromptText::InExercise],
            (false, false) => &[KubectlPromptText::Welcome],
        }
    }

    pub(super) fn is_task_focused(&self, ui: &UiState) -> bool {
        let focus = ui.session.as_ref().map(|session| session.focus);
        self.exercise_session.is_some() && focus.is_none_or(|focus| focus == Focus::Task)
    }

    pub(super) fn progress(&self) -> &LearnerProgress {
        &self.progress
    }

    /// Whether the exercise was solved.
    fn is_done(&self) -> bool {
        let id = self.exercise_session.as_ref().map(|session| session.exercise.id.as_str());
        id.is_some_and(|id| self.progress.state(id) == ExerciseState::Done)
    }

    pub(super) fn open_exercise(&self) -> Option<&str> {
        self.exercise_session.as_ref().map(|session| session.exercise.id.as_str())
    }

    pub(super) fn merge_progress(&mut self, ui: &mut UiState, other: &LearnerProgress) {
        self.progress.merge(other);
        ui.cache = PageCache::default();
    }
}
