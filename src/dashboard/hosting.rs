//! What every host of the dashboard does alike, whether its files lie on a disk or in a browser.

use crate::course::embedded_assets::{self, WorkspaceSources};
use crate::course::exercise_attempt::{attempt, grade_with_seed};
use crate::course::exercise_revision::{
    self, FINGERPRINT_FILE, RevisionStatus, TASK_FILE, workspace_path,
};
use crate::course::{
    Exercise, ExerciseRecord, ExerciseState, LearnerProgress, Submission, load_submission,
    ron_loader,
};
use crate::scenario::insert_source_entry::{reads, with_field};
use crate::scenario::source::Sources;
use crate::texts::dashboard::exercise_panel::Task;
use crate::texts::{Key as _, Lang};

use super::app::{App, News};
use super::cells::{Hit, What};
use super::default_key_bindings::Command;

/// The file with the progress in the exercises.
pub const PROGRESS: &str = ".prova/ilerleme.ron";
/// The file with the progress in the lessons.
pub const LESSONS: &str = ".prova/dersler.ron";

/// The fingerprint of the engine's behaviour: a hash of `tests/digests.txt`.
///
/// `tests/scenarios/determinism.rs` writes both files, and fails if either is stale.
#[must_use]
pub fn engine_fingerprint() -> String {
    include_str!("engine_fingerprint.txt").trim().to_owned()
}

/// This build, as links name it.
#[must_use]
pub fn link_version() -> String {
    let engine: String = engine_fingerprint().chars().take(8).collect();
    format!("{}-{engine}", env!("CARGO_PKG_VERSION"))
}

/// The learner's files.
pub trait FileStore {
    /// Why a write failed.
    type Error;

    /// The texts, for loading.
    fn sources(&self) -> &dyn Sources;

    /// Whether anything has this name.
    fn exists(&self, name: &str) -> bool;

    /// Creates a file; one that exists stays as it is.
    ///
    /// Errors: it cannot be written.
    fn create(&mut self, name: &str, text: &str) -> Result<(), Self::Error>;

    /// Creates or replaces a file.
    ///
    /// Errors: it cannot be written.
    fn replace(&mut self, name: &str, text: &str) -> Result<(), Self::Error>;

    /// Gives a file an unused name, which is returned; none if there is no such file.
    ///
    /// Errors: it cannot be renamed.
    fn put_away(&mut self, name: &str) -> Result<Option<String>, Self::Error>;
}

/// Creates those files of an exercise that are not there yet: the start and the task.
///
/// Errors: the first write that failed.
pub fn lay_out<S: FileStore>(exercise: &Exercise, store: &mut S) -> Result<(), S::Error> {
    let task = workspace_path(exercise, TASK_FILE);
    record_revision(exercise, &exercise.desk_file(), &task, store);
    let mut files = exercise.handouts().into_iter().chain([(task, exercise.text().to_owned())]);
    files.try_for_each(|(name, text)| store.create(&name, &text))
}

/// Renames the learner's files of an exercise, and returns their new names as a list.
///
/// Errors: the first that cannot be renamed.
pub fn put_away_work<S: FileStore>(
    exercise: &Exercise,
    store: &mut S,
) -> Result<Option<String>, S::Error> {
    let mut kept = Vec::new();
    for file in exercise.watched_files() {
        kept.extend(store.put_away(&file)?);
    }
    Ok((!kept.is_empty()).then(|| kept.join(", ")))
}

/// Records the current revision, just before an exercise is laid out, unless the learner's file
/// `own` may be of another one. `companion` is a file that every version lays out beside it.
///
/// A failed write is not reported here: the writes that follow fail too, and say why.
pub fn record_revision(
    exercise: &Exercise,
    own: &str,
    companion: &str,
    store: &mut impl FileStore,
) {
    let (file, task) =
        (workspace_path(exercise, FINGERPRINT_FILE), workspace_path(exercise, TASK_FILE));
    let is_new = !store.exists(own);
    let is_outdated = |text: String| !exercise_revision::is_current_task(exercise, &text);
    if is_new && store.sources().read(&task).is_ok_and(is_outdated) {
        let _ = store.put_away(&task);
    }
    let is_current = || {
        let disk = store.sources();
        let folder = RevisionStatus::from_workspace(exercise, disk);
        let own =
            load_submission(exercise, &exercise.desk_file(), &WorkspaceSources { disk }).value;
        own.is_some() && folder.with_work(exercise, own.as_ref()) == RevisionStatus::Current
    };
    if is_new || !store.exists(&file) && (!store.exists(companion) || is_current()) {
        let _ = store.replace(&file, &format!("{}\n", exercise_revision::fingerprint(exercise)));
    }
}

/// Grades the learner's files on the first seed. Also returns the work, if further seeds are to be
/// played with [`grade_seed`]. `saved` makes it count as an attempt.
#[must_use]
pub fn grade(
    exercise: &Exercise,
    disk: &dyn Sources,
    lang: Lang,
    saved: bool,
) -> (News, Option<Submission>) {
    let loaded = load_submission(exercise, &exercise.desk_file(), &WorkspaceSources { disk });
    let wrong = ron_loader::errors(&loaded, lang);
    let Some(own) = loaded.value else { return (News::Wrong(wrong), None) };
    let text = exercise.learner_text(disk);
    match attempt(exercise, own, lang) {
        Ok(tried) => {
            let more = tried.wants_seeds().then(|| tried.work.clone());
            (News::Judged { text, attempt: Box::new(tried), saved }, more)
        }
        Err(why) => (broken(why, lang), None),
    }
}

/// Grades the learner's work on a further seed.
#[must_use]
pub fn grade_seed(exercise: &Exercise, work: &Submission, seed: u64, lang: Lang) -> News {
    grade_with_seed(exercise, work, seed, lang)
        .map_or_else(|why| broken(why, lang), |lines| News::Seed { seed, lines })
}

fn broken(why: String, lang: Lang) -> News {
    News::Wrong(Task::Broken.fill(lang, &[("why", why)]))
}

/// The text of a file of answers with one more; none if the file cannot take it.
#[must_use]
pub fn with_answer(app: &App, text: &str, (name, value): (&str, &str)) -> Option<String> {
    with_field(text, &[app.question_in(name, text)], value).filter(|text| reads(text))
}

/// Merges this program's record of one exercise into the stored progress.
pub fn merge_record(stored: &mut LearnerProgress, progress: &LearnerProgress, id: &str) {
    // The file was lost or set aside while this program still knew its records.
    if *stored == LearnerProgress::default() {
        stored.clone_from(progress);
    } else if let Some(own) = progress.exercises.get(id) {
        let other = std::mem::take(stored.of(id));
        *stored.of(id) = merged(own.clone(), other);
    }
}

/// This program's record of an exercise with what another program has written meanwhile.
fn merged(mut own: ExerciseRecord, other: ExerciseRecord) -> ExerciseRecord {
    if !other.first.is_empty() {
        own.first.clone_from(&other.first);
    }
    // The record with more attempts has seen the later file.
    if other.attempts > own.attempts {
        own.prediction.clone_from(&other.prediction);
        if other.state == ExerciseState::Done {
            own.seeds = other.seeds;
            own.solved_by.clone_from(&other.solved_by);
        }
    }
    own.take_what_it_lacks(other);
    own
}

/// A click on a cell. Dragging moves along the timeline only. False if nothing is there.
pub fn click(app: &mut App, hits: &[Hit], (column, row): (u16, u16), is_drag: bool) -> bool {
    let Some(hit) = hits.iter().rev().find(|hit| hit.holds(column, row)) else { return false };
    match &hit.what {
        What::Strip => {
            let along = u64::from(column.saturating_sub(hit.area.x));
            app.scrub(along * 10_000 / u64::from(hit.area.width.saturating_sub(1).max(1)));
        }
        What::Stop(..) | What::Tab(_) if is_drag => {}
        What::Stop(focus, stop) => app.point(*focus, stop),
        What::Tab(view) => app.command(Command::View(*view)),
    }
    true
}

/// The ids of all chapters, in their order.
#[must_use]
pub fn chapter_ids() -> Vec<String> {
    let id = |path: &String| Some(path.strip_prefix("book/src/")?.strip_suffix(".md")?.to_owned());
    embedded_assets::chapters().iter().filter_map(id).collect()
}

/// The chapter that is meant: by its number, its id or the beginning of it.
#[must_use]
pub fn meant<'i>(named: &str, ids: &'i [String]) -> Option<&'i str> {
    let number = |id: &str| id.split('-').next().and_then(|number| number.parse::<u32>().ok());
    let own = named.parse::<u32>().ok();
    let mut begun = ids.iter().filter(|id| id.starts_with(named));
    let only = begun.next().filter(|_| begun.next().is_none());
    let exact = ids.iter().find(|id| own.is_some() && number(id) == own);
    exact.or(only).map(String::as_str)
}
