//! Tracks whether the stored files of each solved exercise still pass, since these are what a teacher grades.

use std::collections::BTreeMap;

use prova_course::answer_recheck::AnswerRecheck;
use prova_course::embedded_assets::{self, WORKSPACE_DIR};
use prova_course::exercise_schema::localized_exercise;
use prova_course::learner_progress::fingerprint;
use prova_course::{Exercise, ExerciseState};
use prova_ui_texts::Key as _;
use prova_ui_texts::Lang;
use serde_json::Value;

use crate::host::BrowserHost;
use crate::labels::Labels;
use crate::protocol::PageCommand;
use crate::texts::WebMessage;
use crate::workspace::{REPLACED_SUFFIX, exercise_of};

#[derive(Debug, Default)]
pub(crate) struct SolvedAnswers {
    /// The version of the store for which `answers` is up to date.
    store_version: Option<u64>,
    answers: BTreeMap<&'static str, SolvedAnswer>,
}

#[derive(Debug)]
struct SolvedAnswer {
    exercise: Exercise,
    /// A fingerprint of the files and the progress record that `check` is about.
    inputs: String,
    check: AnswerRecheck,
}

impl SolvedAnswers {
    /// The state of each answer that is not known to pass.
    pub(crate) fn view(&self) -> Value {
        let states = self.answers.iter().filter_map(|(id, answer)| match answer.check {
            AnswerRecheck::Passes => None,
            AnswerRecheck::Fails => Some((*id, "failing")),
            AnswerRecheck::FirstSeed { .. } | AnswerRecheck::MoreSeeds { .. } => {
                Some((*id, "checking"))
            }
        });
        states.collect()
    }
}

impl BrowserHost {
    /// Starts a check for each solved exercise whose files have changed.
    pub(crate) fn refresh_solved_answers(&mut self) {
        let SolvedAnswers { store_version, answers } = &mut self.solved_answers;
        if store_version.replace(self.store.version()) == Some(self.store.version()) {
            return;
        }
        for id in embedded_assets::exercise_ids() {
            let record = self.app.progress().exercises.get(id);
            let Some(record) = record.filter(|record| record.state == ExerciseState::Done) else {
                continue;
            };
            let files = self.store.files_in(&format!("{WORKSPACE_DIR}/{id}/"));
            let inputs = fingerprint(&format!("{} {files:?}", record.solved_by));
            if answers.get(id).is_some_and(|answer| answer.inputs == inputs) {
                continue;
            }
            // An answer that is a Rust program is not checked again, because a browser cannot compile it.
            if let Some(exercise) = localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value)
                && exercise.program.is_none()
            {
                let check = AnswerRecheck::start(&exercise, &self.store, &record.solved_by);
                answers.insert(id, SolvedAnswer { exercise, inputs, check });
            }
        }
    }

    /// The exercise to check in idle time. The open one is left out, because the student is still changing it.
    pub(crate) fn next_unchecked_answer(&self) -> Option<&'static str> {
        let open = self.app.current_exercise_id();
        let mut answers = self.solved_answers.answers.iter();
        answers
            .find(|(id, answer)| answer.check.is_pending() && open != Some(**id))
            .map(|(id, _)| *id)
    }

    /// Grades one seed of the next unchecked answer.
    pub(crate) fn advance_answer_check(&mut self) {
        if let Some(id) = self.next_unchecked_answer()
            && let Some(answer) = self.solved_answers.answers.get_mut(id)
        {
            answer.check.advance(&answer.exercise, &self.store);
        }
    }

    /// Keeps the files of a solved exercise, if they still pass and `name`, one of them, is about to change.
    pub(crate) fn keep_passing_answer(&mut self, name: &str) {
        let Some(id) = exercise_of(name) else { return };
        let record = self.app.progress().exercises.get(id);
        let Some(record) = record.filter(|record| record.state == ExerciseState::Done) else {
            return;
        };
        let exercise = localized_exercise(id, self.lang()).and_then(|loaded| loaded.value);
        // An incident's journal only grows.
        let Some(exercise) = exercise.filter(|exercise| exercise.incident.is_none()) else {
            return;
        };
        let paths = exercise.watched_files();
        if !paths.iter().any(|path| path == name) {
            return;
        }
        // The first seed is enough, because keeping an answer too many does no harm.
        let mut check = AnswerRecheck::start(&exercise, &self.store, &record.solved_by);
        check.advance(&exercise, &self.store);
        if matches!(check, AnswerRecheck::Fails) {
            return;
        }
        for path in paths {
            let Some(text) = self.store.user_text(&path).map(str::to_owned) else { continue };
            let version = self.store.keep_version(&path, REPLACED_SUFFIX, &text);
            if path == name {
                self.outputs.push(PageCommand::AnswerKept { version });
            }
        }
    }

    /// Finishes all checks, and warns if an export holds a solved exercise that no longer passes, or lacks the
    /// open session.
    pub(crate) fn check_export(&mut self) {
        if self.is_session_too_large() {
            self.offer_session_download();
        }
        self.record_export();
        self.refresh_solved_answers();
        let labels = Labels::new(&self.store, self.lang());
        let mut failing = Vec::new();
        for (id, SolvedAnswer { exercise, check, .. }) in &mut self.solved_answers.answers {
            while check.is_pending() {
                check.advance(exercise, &self.store);
            }
            if matches!(check, AnswerRecheck::Fails) {
                failing.push(labels.task(id));
            }
        }
        if !failing.is_empty() {
            self.warn(WebMessage::ExportFails.fill(self.lang(), &[("names", failing.join("; "))]));
        }
    }
}
