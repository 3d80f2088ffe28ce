//! The revision of an exercise that a learner began with: recorded on disk, and reported.

use std::path::Path;

use crate::course::embedded_assets::Desk;
use crate::course::exercise_revision::{self, FINGERPRINT_FILE, Revision, TASK_FILE, beside};
use crate::course::{Exercise, work};
use crate::scenario::source::Sources as _;
use crate::texts::Key as _;
use crate::texts::version_compatibility::Compatibility;

use crate::cli::exercises::learner_workspace;
use crate::cli::input_sources::Shelf;
use crate::cli::output::console::{Paint, Screen};

/// Records the current revision, just before an exercise is laid out, unless the learner's file
/// `own` may be of another one. `companion` is a file that every version lays out beside it.
///
/// A failed write is not reported here: the writes that follow fail too, and say why.
pub(in crate::cli) fn record(exercise: &Exercise, own: &str, companion: &str) {
    let exists = |name: &str| Path::new(name).exists();
    let (file, task) = (beside(exercise, FINGERPRINT_FILE), beside(exercise, TASK_FILE));
    let disk = Shelf::new(exercise.lang);
    let is_new = !exists(own);
    if is_new
        && disk.read(&task).is_ok_and(|text| !exercise_revision::is_current_task(exercise, &text))
    {
        let _ = learner_workspace::put_away(&task);
    }
    let is_current = || {
        let folder = Revision::of_folder(exercise, &disk);
        let own = work(exercise, &exercise.desk_file(), &Desk { disk: &disk }).value;
        own.is_some() && folder.with_work(exercise, own.as_ref()) == Revision::Current
    };
    if is_new || !exists(&file) && (!exists(companion) || is_current()) {
        let _ = learner_workspace::put(
            &file,
            &format!("{}\n", exercise_revision::fingerprint(exercise)),
        );
    }
}

/// What the learner's folder shows.
pub(in crate::cli) fn of_folder(exercise: &Exercise) -> Revision {
    Revision::of_folder(exercise, &Shelf::new(exercise.lang))
}

/// Says that the exercise has changed, if it has, and how to begin its current revision.
pub(in crate::cli) fn tell(revision: Revision, id: &str, line_mode: bool, screen: &mut Screen) {
    let Some(notice) = revision.notice() else { return };
    let offer = if line_mode { Compatibility::ResetLine } else { Compatibility::ResetCommand };
    screen.wrapped("", notice.text(screen.lang), Paint::Warning, 0);
    screen.line(&offer.fill(screen.lang, &[("id", id)]));
}
