//! Grades the open exercise one seed at a time, so that the worker answers keys in between.

use std::ops::RangeInclusive;

use prova_course::exercise_attempt::MORE_SEEDS;
use prova_course::exercise_revision::RevisionStatus;
use prova_course::exercise_schema::localized_exercise;
use prova_course::{Exercise, Submission};
use prova_dashboard::app::{App, GradingUpdate};
use prova_dashboard::hosting;
use prova_dashboard::page_model::Role;
use prova_texts::Key as _;
use prova_texts::dashboard::exercise_panel::ExercisePanelText;
use serde_json::{Value, json};

use crate::store::Store;

#[derive(Debug, Default)]
pub(crate) struct Grader {
    pub(crate) exercise: Option<Exercise>,
    job: Option<Job>,
    /// A file was saved, and has no verdict yet.
    is_uncounted: bool,
}

#[derive(Debug)]
enum Job {
    FirstSeed,
    /// The further seeds. The learner waits for them only if the first has passed.
    Seeds {
        work: Box<Submission>,
        left: RangeInclusive<u64>,
        is_awaited: bool,
    },
}

impl Grader {
    /// Lays out the files of an exercise and grades what is there.
    pub(crate) fn open(&mut self, id: &str, app: &mut App, store: &mut Store) {
        let exercise = localized_exercise(id, app.look().lang).and_then(|loaded| loaded.value);
        *self = Grader { exercise, ..Grader::default() };
        let Some(exercise) = &self.exercise else { return };
        let Ok(()) = hosting::create_exercise_files(exercise, store);
        if let Some(notice) = exercise.legacy_format_notice(store) {
            app.tell(Role::Warning, notice);
        }
        self.restart(app, store, false);
    }

    /// The start again; what the learner had is kept under other names.
    pub(crate) fn reset(&mut self, app: &mut App, store: &mut Store) {
        let Some(exercise) = &self.exercise else { return };
        let Ok(old) = hosting::back_up_learner_files(exercise, store);
        let Ok(()) = hosting::create_exercise_files(exercise, store);
        let args = [("file", exercise.desk_file()), ("old", old.unwrap_or_else(|| "-".to_owned()))];
        self.is_uncounted = false;
        self.restart(app, store, false);
        app.tell(Role::Mark, ExercisePanelText::WasReset.fill(app.look().lang, &args));
    }

    /// Grades anew if the file belongs to the open exercise; `is_saved` counts it as an attempt.
    pub(crate) fn changed(&mut self, file: &str, app: &mut App, store: &Store, is_saved: bool) {
        if self.exercise.as_ref().is_some_and(|it| it.watched_files().iter().any(|own| own == file))
        {
            self.restart(app, store, is_saved);
        }
    }

    fn restart(&mut self, app: &mut App, store: &Store, is_saved: bool) {
        let Some(exercise) = &self.exercise else { return };
        app.set_revision(RevisionStatus::from_workspace(exercise, store));
        app.news(GradingUpdate::Judging);
        self.is_uncounted |= is_saved;
        self.job = Some(Job::FirstSeed);
    }

    /// Forgets an exercise that the learner has left.
    pub(crate) fn follow(&mut self, app: &App) {
        if self.exercise.as_ref().map(|it| it.id.as_str()) != app.open_exercise() {
            *self = Grader::default();
        }
    }

    /// Plays one seed; one that nobody waits for only if `is_idle`. True if it did.
    pub(crate) fn step(&mut self, app: &mut App, store: &Store, is_idle: bool) -> bool {
        let is_due = is_idle || self.is_awaited();
        let (Some(exercise), lang) = (&self.exercise, app.look().lang) else { return false };
        let Some(job) = self.job.take_if(|_| is_due) else { return false };
        match job {
            Job::FirstSeed => {
                let is_saved = std::mem::take(&mut self.is_uncounted);
                let (news, more) = hosting::grade(exercise, store, lang, is_saved);
                let is_awaited = matches!(&news, GradingUpdate::Judged { attempt, .. } if attempt.verdict.passed());
                let seeds = |work| Job::Seeds { work, left: MORE_SEEDS, is_awaited };
                self.job = more.map(Box::new).map(seeds);
                app.news(news);
            }
            Job::Seeds { work, mut left, is_awaited } => {
                let Some(seed) = left.next() else { return false };
                app.news(hosting::grade_seed(exercise, &work, seed, lang));
                self.job = (!left.is_empty()).then_some(Job::Seeds { work, left, is_awaited });
            }
        }
        true
    }

    pub(crate) fn is_awaited(&self) -> bool {
        matches!(self.job, Some(Job::FirstSeed | Job::Seeds { is_awaited: true, .. }))
    }

    /// How many seeds are done, of how many; null if nothing is graded.
    pub(crate) fn progress(&self) -> Value {
        let all = MORE_SEEDS.count() + 1;
        let done = match &self.job {
            None => return Value::Null,
            Some(Job::FirstSeed) => 0,
            Some(Job::Seeds { left, .. }) => all - left.clone().count(),
        };
        json!({ "done": done, "all": all, "awaited": self.is_awaited() })
    }
}
