//! Grades the open exercise one seed at a time, so that the worker stays responsive.

use std::ops::RangeInclusive;

use prova_course::exercise_attempt::MORE_SEEDS;
use prova_course::exercise_revision::RevisionStatus;
use prova_course::exercise_schema::localized_exercise;
use prova_course::review::count_writes;
use prova_course::{Exercise, Submission};
use prova_dashboard::app::{App, GradingUpdate};
use prova_dashboard::hosting;
use prova_dashboard::page_model::Role;
use prova_scenario::source::Sources;
use prova_ui_texts::Key as _;
use prova_ui_texts::dashboard::exercise_panel::ExercisePanelText;
use serde_json::{Value, json};

use crate::store::BrowserStore;

#[derive(Debug, Default)]
pub(crate) struct IncrementalGrader {
    pub(crate) exercise: Option<Exercise>,
    job: Option<GradingPhase>,
    /// Whether a file has been saved but not graded yet.
    is_uncounted: bool,
    /// Whether the learner has asked for a verdict on the present files.
    pub(crate) is_requested: bool,
    /// Whether the files had work when grading began.
    pub(crate) has_work: bool,
}

/// Whether an answer differs from the starter files in more than its comments. A journal must have a write.
pub(crate) fn has_work(exercise: &Exercise, files: &dyn Sources) -> bool {
    let text = exercise.learner_text(files);
    if exercise.incident.is_some() {
        return count_writes(&text) > 0;
    }
    !text.is_empty() && !exercise.is_starter_text(&text)
}

#[derive(Debug)]
enum GradingPhase {
    FirstSeed,
    /// The review of an incident's journal, which runs after the verdict has been shown.
    Review(Box<Exercise>, String),
    /// The remaining seeds are being graded. The learner has to wait for them only if the first seed passed,
    /// and then only until one fails.
    Seeds {
        work: Box<Submission>,
        remaining: RangeInclusive<u64>,
        is_awaited: bool,
    },
}

impl IncrementalGrader {
    /// Creates the exercise's files and starts grading them.
    pub(crate) fn open_exercise(&mut self, id: &str, app: &mut App, store: &mut BrowserStore) {
        let exercise = localized_exercise(id, app.look().lang).and_then(|loaded| loaded.value);
        *self = IncrementalGrader { exercise, ..IncrementalGrader::default() };
        let Some(exercise) = &self.exercise else { return };
        let Ok(()) = hosting::create_exercise_files(exercise, store);
        if let Some(notice) = exercise.legacy_format_notice(store) {
            app.tell(Role::Warning, notice);
        }
        self.restart(app, store, false);
    }

    /// Restores the starter files, keeping backups of the learner's versions.
    pub(crate) fn restore_starter_files(&mut self, app: &mut App, store: &mut BrowserStore) {
        let Some(exercise) = &self.exercise else { return };
        let Ok(old) = hosting::back_up_learner_files(exercise, store);
        let Ok(()) = hosting::create_exercise_files(exercise, store);
        let args = [("file", exercise.desk_file()), ("old", old.unwrap_or_else(|| "-".to_owned()))];
        (self.is_uncounted, self.is_requested) = (false, false);
        self.restart(app, store, false);
        app.tell(Role::Mark, ExercisePanelText::WasReset.fill(app.look().lang, &args));
    }

    /// Grades the open exercise again if the file belongs to it. If `is_saved` is set, the change counts as
    /// an attempt.
    pub(crate) fn on_file_changed(
        &mut self,
        file: &str,
        app: &mut App,
        store: &BrowserStore,
        is_saved: bool,
    ) {
        if self
            .exercise
            .as_ref()
            .is_some_and(|exercise| exercise.watched_files().iter().any(|path| path == file))
        {
            self.restart(app, store, is_saved);
        }
    }

    fn restart(&mut self, app: &mut App, store: &BrowserStore, is_saved: bool) {
        let Some(exercise) = &self.exercise else { return };
        app.set_revision(RevisionStatus::from_workspace(exercise, store));
        app.news(GradingUpdate::Judging);
        self.is_uncounted |= is_saved;
        self.has_work = has_work(exercise, store);
        // An answer is stored only when it is checked, so stored work implies a check. An
        // incident's journal is stored after every command, so it implies none.
        let was_checked =
            if exercise.incident.is_some() { self.is_requested } else { self.has_work };
        self.is_requested = is_saved || was_checked;
        self.job = Some(GradingPhase::FirstSeed);
    }

    pub(crate) fn clear_if_closed(&mut self, app: &App) {
        if self.exercise.as_ref().map(|exercise| exercise.id.as_str()) != app.current_exercise_id()
        {
            *self = IncrementalGrader::default();
        }
    }

    /// Grades the next seed and returns whether a seed was graded. Background grading runs only if `is_idle`
    /// is set.
    pub(crate) fn grade_next_seed(
        &mut self,
        app: &mut App,
        store: &BrowserStore,
        is_idle: bool,
    ) -> bool {
        let is_due = is_idle || self.is_awaited();
        let (Some(exercise), lang) = (&self.exercise, app.look().lang) else { return false };
        let Some(job) = self.job.take_if(|_| is_due) else { return false };
        match job {
            GradingPhase::FirstSeed => {
                let is_saved = std::mem::take(&mut self.is_uncounted);
                let (update, more) = hosting::grade_learner_files(exercise, store, lang, is_saved);
                let is_awaited = matches!(&update, GradingUpdate::Judged { attempt, .. } if attempt.verdict.passed());
                let seeds = |work| GradingPhase::Seeds { work, remaining: MORE_SEEDS, is_awaited };
                self.job = more.map(Box::new).map(seeds);
                app.news(update);
                self.queue_review(app);
            }
            GradingPhase::Review(exercise, journal) => {
                app.set_review(
                    &journal,
                    prova_course::review::review(&exercise, &journal).ok().flatten(),
                );
            }
            GradingPhase::Seeds { work, mut remaining, is_awaited } => {
                let Some(seed) = remaining.next() else { return false };
                let (update, passed) = hosting::check_seed(exercise, &work, seed, lang);
                if is_awaited && !passed {
                    app.news(hosting::grade_seed(exercise, &work, seed, lang));
                    return true;
                }
                app.news(update);
                self.job = (!remaining.is_empty()).then_some(GradingPhase::Seeds {
                    work,
                    remaining,
                    is_awaited,
                });
            }
        }
        true
    }

    pub(crate) fn queue_review(&mut self, app: &mut App) {
        if self.job.is_none() {
            self.job = app
                .take_review_request()
                .map(|(exercise, journal)| GradingPhase::Review(Box::new(exercise), journal));
        }
    }

    pub(crate) fn is_at_first_seed(&self) -> bool {
        matches!(self.job, Some(GradingPhase::FirstSeed))
    }

    /// Whether a requested verdict or a review is pending. The workbench does no other grading in the
    /// background.
    pub(crate) fn is_awaited_or_reviewing(&self) -> bool {
        self.is_awaited() || matches!(self.job, Some(GradingPhase::Review(..)))
    }

    pub(crate) fn is_awaited(&self) -> bool {
        matches!(
            self.job,
            Some(GradingPhase::FirstSeed | GradingPhase::Seeds { is_awaited: true, .. })
        )
    }

    /// The completed and total seed counts, or null if grading is not running.
    pub(crate) fn progress(&self) -> Value {
        let total = MORE_SEEDS.count() + 1;
        let done = match &self.job {
            None => return Value::Null,
            Some(GradingPhase::FirstSeed) => 0,
            Some(GradingPhase::Review(..)) => total,
            Some(GradingPhase::Seeds { remaining, .. }) => total - remaining.clone().count(),
        };
        json!({ "done": done, "all": total, "awaited": self.is_awaited() })
    }
}
