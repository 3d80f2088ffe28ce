//! Records and reports the revision of an exercise that a learner started with.

use crate::course::Exercise;
use crate::course::exercise_revision::RevisionStatus;
use crate::dashboard::hosting;
use crate::ui_texts::Key as _;
use crate::ui_texts::version_compatibility::VersionCompatibilityMessage;

use crate::cli::exercises::answer_sources::AnswerSources;
use crate::cli::exercises::learner_workspace::WorkspaceDir;
use crate::cli::output::console::{CliScreen, CliTextStyle};

/// Calls [`hosting::record_revision`] for the learner's workspace.
pub(crate) fn record_started_revision(exercise: &Exercise, file: &str, companion: &str) {
    hosting::record_revision(exercise, file, companion, &mut WorkspaceDir::for_exercise(exercise));
}

/// Reads the revision from the learner's directory.
pub(crate) fn read_revision(exercise: &Exercise) -> RevisionStatus {
    RevisionStatus::from_workspace(exercise, &AnswerSources::new(exercise))
}

/// If the exercise has changed, prints a notice and how to restart with its current revision.
pub(crate) fn print_change_notice(
    revision: RevisionStatus,
    id: &str,
    line_mode: bool,
    screen: &mut CliScreen,
) {
    let Some(notice) = revision.notice() else { return };
    let hint = if line_mode {
        VersionCompatibilityMessage::ResetLine
    } else {
        VersionCompatibilityMessage::ResetCommand
    };
    screen.write_wrapped("", notice.text(screen.lang), CliTextStyle::Warning, 0);
    screen.write_suggestion(&hint.fill(screen.lang, &[("id", id)]));
}
