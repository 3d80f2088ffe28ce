//! Reviews a solved or skipped incident, and lets the learner retry from any of their commands.

use crate::course::review::{self, Effect, Review, ReviewText};
use crate::course::{Exercise, ExerciseState};
use crate::dashboard::app::screen::build_screen::PageCache;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::app::{App, HostEffect};
use crate::dashboard::exercise_panel::{GradingStatus, TaskItem};
use crate::dashboard::page_model::{Block, ChainLink, Role, Text};
use crate::ui_texts::Key as _;

use super::Exercises;

/// The journal (the learner's recorded commands) for which a review was requested, and the review once the
/// front end has computed it.
#[derive(Debug, Default)]
pub(super) struct ReviewState {
    journal: Option<String>,
    pub(super) review: Option<Review>,
    /// The notice that the prompt shows when it reopens after a retry.
    pub(super) retry_notice: Option<String>,
}

impl App {
    /// Returns the exercise and journal that the front end should review. Each request is returned only once,
    /// because a review takes seconds.
    pub fn take_review_request(&mut self) -> Option<(Exercise, String)> {
        let is_exam = self.exercises.is_in_exam();
        let session = self
            .exercises
            .exercise_session
            .as_mut()
            .filter(|session| session.exercise.incident.is_some() && !is_exam)?;
        let GradingStatus::Judged(attempt) = &session.status else { return None };
        let journal = match self.exercises.progress.state(&session.exercise.id) {
            _ if attempt.verdict.passed() => &session.text,
            // A skipped incident is reviewed only once. Otherwise every later command would start another
            // review.
            ExerciseState::Skipped if session.review.journal.is_none() => &session.journal.text,
            ExerciseState::New
            | ExerciseState::Tried
            | ExerciseState::Done
            | ExerciseState::Skipped => return None,
        };
        if session.review.journal.as_ref() == Some(journal) {
            return None;
        }
        session.review = ReviewState { journal: Some(journal.clone()), ..ReviewState::default() };
        Some((session.exercise.clone(), journal.clone()))
    }

    /// Shows the review of `journal`, unless a review of a different journal has been requested since.
    pub fn set_review(&mut self, journal: &str, review: Option<Review>) {
        let session = self.exercises.exercise_session.as_mut();
        if let Some(session) =
            session.filter(|session| session.review.journal.as_deref() == Some(journal))
        {
            session.review.review = review;
            self.ui.cache = PageCache::default();
        }
    }
}

impl Exercises {
    pub(super) fn is_review_selected(&self, ui: &UiState) -> bool {
        let selected = ui.session.as_ref().and_then(|session| session.panes.task.selected.as_ref());
        self.is_task_focused(ui)
            && matches!(
                selected.and_then(|line| TaskItem::of(line.target()?)),
                Some(TaskItem::Command(_))
            )
    }

    pub(super) fn review_blocks(&self, ui: &UiState) -> Vec<Block> {
        let Some(review) =
            self.exercise_session.as_ref().and_then(|session| session.review.review.as_ref())
        else {
            return Vec::new();
        };
        let (lang, ascii) = (ui.display.lang, ui.display.ascii);
        let links = review.commands.iter().flat_map(|command| {
            let role = match command.effect {
                Effect::Needed | Effect::Interchangeable => Role::Good,
                Effect::Harmful => Role::Bad,
                Effect::Partial | Effect::Undone | Effect::Undoes | Effect::Unknown => {
                    Role::Warning
                }
                Effect::Harmless => Role::Faint,
            };
            let target = Some(TaskItem::Command(command.number).target());
            let link =
                |depth, text| ChainLink { target: target.clone(), depth, at: String::new(), text };
            [
                link(0, Text::plain(format!("{}. {}", command.number, command.label(lang)))),
                link(1, Text::new(role, command.verdict(lang))),
            ]
        });
        // The panel is narrow, and has about 15 lines on a small terminal.
        let rows = review.condensed_chart(2, lang, ascii).into_iter().enumerate();
        let rows =
            rows.map(
                |(index, row)| {
                    if index == 0 { Text::plain(row) } else { Text::new(Role::Warning, row) }
                },
            );
        let rows = rows.map(|text| ChainLink { target: None, depth: 0, at: String::new(), text });
        let retry = ReviewText::RetryInPanel.text(lang).to_owned();
        let hints: Vec<String> = review.caveat(lang).into_iter().chain([retry]).collect();
        // List the learner's commands last, so that they are next to the initially selected link, which
        // follows the review.
        vec![
            Block::Heading(Text::new(Role::Title, ReviewText::Title.text(lang))),
            Block::Chain(rows.collect()),
            Block::Prose(vec![Text::new(Role::Faint, hints.join(" "))]),
            Block::Chain(links.collect()),
        ]
    }

    /// Rewinds the incident to just before the learner's command with this number. The front end then grades
    /// the journal of the commands that precede it.
    pub(super) fn retry_from(&mut self, ui: &mut UiState, number: usize) {
        let is_exam = self.is_in_exam();
        let Some(session) = &mut self.exercise_session else { return };
        let state = self.progress.state(&session.exercise.id);
        let is_finished = !is_exam && matches!(state, ExerciseState::Done | ExerciseState::Skipped);
        let journal = session.journal.text.clone();
        match review::retry(&session.exercise, &journal, number, is_finished) {
            Ok((copies, text)) => {
                let copy = copies.last().cloned().unwrap_or_default();
                let notice = ReviewText::Retried
                    .fill(ui.display.lang, &[("number", number.to_string()), ("file", copy)]);
                session.review.review = None;
                let keep = |file| HostEffect::Journal { file, text: journal.clone() };
                ui.effects.extend(copies.into_iter().map(keep));
                ui.effects.push(HostEffect::Write { file: session.exercise.desk_file(), text });
                session.review.retry_notice = Some(notice);
            }
            Err(error) => ui.notify(Role::Unknown, error),
        }
    }
}
