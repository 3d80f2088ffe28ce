//! The revision of an exercise that a learner began with: recorded on disk, and reported.

use crate::course::Exercise;
use crate::course::exercise_revision::Revision;
use crate::dashboard::hosting;
use crate::texts::Key as _;
use crate::texts::version_compatibility::Compatibility;

use crate::cli::exercises::learner_workspace::Folder;
use crate::cli::input_sources::Shelf;
use crate::cli::output::console::{Paint, Screen};

/// [`hosting::record_revision`] in the current folder.
pub(in crate::cli) fn record(exercise: &Exercise, own: &str, companion: &str) {
    hosting::record_revision(exercise, own, companion, &mut Folder::of(exercise));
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
