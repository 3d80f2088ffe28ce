//! Manages the learner's workspace, which contains their exercise files, progress and key bindings. The
//! exercise files are never overwritten.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Once;

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::exercise_schema::Exercise;
use crate::course::incident_journal;
use crate::course::learner_progress::{LearnerProgress, parse};
use crate::course::review::adds_only_reads;
use crate::course::shown_solutions::MARKER_FILE;
use crate::dashboard::effective_keymap::Keymap;
use crate::dashboard::hosting::{self, FileStore};
use crate::dashboard::key_bindings_parser;
use crate::scenario::render_diagnostics::render_single_line;
use crate::scenario::source::Sources;
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::course::CourseMessage;
use crate::ui_texts::output_files::OutputFileText;

use crate::cli::exercises::answer_sources::AnswerSources;
use crate::cli::exercises::user_data;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::atomic_write;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::{FileAccessError, wrap_read_error, write_error_mapper};
use crate::cli::output::newer_format_files::check_progress_version;
use crate::cli::output::set_aside::{rename_unique, replace_keeping_former, set_aside};
use crate::cli::run_setup::show_errors;
use crate::cli::windows_support::display_path;
use crate::cli::workspace_root::{self, STATE_DIR, WorkspaceLocation, locate};

/// The user's custom key bindings for the dashboard.
const KEYS_FILE: &str = ".prova/tuslar.ron";
pub(crate) const PROGRESS_FILE: &str = hosting::PROGRESS_FILE;
/// The suffix for the backup of a corrupt progress file.
const CORRUPT_SUFFIX: &str = ".bozuk";

/// A `FileStore` backed by the workspace.
pub(super) struct WorkspaceDir(AnswerSources);

impl WorkspaceDir {
    pub(super) fn for_exercise(exercise: &Exercise) -> WorkspaceDir {
        WorkspaceDir(AnswerSources::new(exercise))
    }
}

impl FileStore for WorkspaceDir {
    type Error = FileAccessError;

    fn sources(&self) -> &dyn Sources {
        &self.0
    }

    fn exists(&self, name: &str) -> bool {
        Path::new(&locate(name)).exists()
    }

    fn create(&mut self, name: &str, text: &str) -> Result<(), FileAccessError> {
        match validate_workspace_path(name).and_then(|path| {
            user_data::begin_workspace(|| atomic_write::create_new_file(&path, text.as_bytes()))
        }) {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => {
                Err(write_error_mapper(name)(error))
            }
            Ok(()) | Err(_) => Ok(()),
        }
    }

    fn replace(&mut self, name: &str, text: &str) -> Result<(), FileAccessError> {
        write_file(name, text).map_err(write_error_mapper(name))
    }

    fn move_to_backup(&mut self, name: &str) -> Result<Option<String>, FileAccessError> {
        back_up(name)
    }
}

/// Creates the starter and task files that do not exist yet.
pub(crate) fn create_files(exercise: &Exercise) -> Result<(), FileAccessError> {
    hosting::create_exercise_files(exercise, &mut WorkspaceDir::for_exercise(exercise))
}

/// Restores the starter files. Returns the name of the backup of the learner's version.
pub(crate) fn restore_starter_files(
    exercise: &Exercise,
) -> Result<Option<String>, FileAccessError> {
    // Take the lock, because another process may have checked the journal for changes and be about to write
    // it.
    let lock = exercise.incident.as_ref().and_then(|_| atomic_write::acquire_state_dir_lock().ok());
    let backup =
        hosting::back_up_learner_files(exercise, &mut WorkspaceDir::for_exercise(exercise))?;
    drop(lock);
    create_files(exercise)?;
    Ok(backup)
}

/// Renames a file to a backup name and returns that name, or `None` if the file does not exist.
pub(crate) fn back_up(name: &str) -> Result<Option<String>, FileAccessError> {
    match validate_workspace_path(name).and_then(|path| set_aside(&path)) {
        Ok(old) => Ok(Some(old)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(write_error_mapper(name)(error)),
    }
}

/// The state of the progress file.
enum StoredProgress {
    Missing,
    Valid(LearnerProgress),
    Corrupt,
}

fn read_progress() -> Result<StoredProgress, FileAccessError> {
    let bytes = match crate::cli::read_text_file::read(locate(PROGRESS_FILE))
        .map(String::into_bytes)
    {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(StoredProgress::Missing),
        Err(error) => return Err(wrap_read_error(PROGRESS_FILE, error)),
    };
    check_progress_version(PROGRESS_FILE, &bytes)?;
    let text = String::from_utf8(bytes).ok();
    let stored = text.and_then(|text| parse(PROGRESS_FILE, &text).value);
    Ok(stored.map_or(StoredProgress::Corrupt, StoredProgress::Valid))
}

/// Moves a corrupt progress file to an unused name and returns that name.
fn back_up_corrupt_progress(_lock: &atomic_write::StateDirLock) -> Result<String, FileAccessError> {
    let file = locate(PROGRESS_FILE);
    rename_unique(Path::new(&file), &format!("{file}{CORRUPT_SUFFIX}"))
        .map_err(write_error_mapper(PROGRESS_FILE))
}

/// Loads the progress. If the file is corrupt, returns empty progress and the name of its backup.
pub(crate) fn load_or_recover_progress()
-> Result<(LearnerProgress, Option<String>), FileAccessError> {
    // Reading takes no lock, so that it works in a read-only folder and creates nothing.
    match read_progress()? {
        StoredProgress::Missing => Ok((LearnerProgress::default(), None)),
        StoredProgress::Valid(progress) => Ok((progress, None)),
        StoredProgress::Corrupt => load_or_recover_locked(
            &atomic_write::acquire_state_dir_lock().map_err(write_error_mapper(PROGRESS_FILE))?,
        ),
    }
}

fn load_or_recover_locked(
    lock: &atomic_write::StateDirLock,
) -> Result<(LearnerProgress, Option<String>), FileAccessError> {
    match read_progress()? {
        StoredProgress::Missing => Ok((LearnerProgress::default(), None)),
        StoredProgress::Valid(progress) => Ok((progress, None)),
        StoredProgress::Corrupt => {
            Ok((LearnerProgress::default(), Some(back_up_corrupt_progress(lock)?)))
        }
    }
}

/// Says once which workspace is used, if the current folder lies inside another folder's `alistirmalar`. Returns the
/// warning about a nested workspace, for the dashboard to show.
pub(crate) fn announce_workspace(screen: &mut CliScreen) -> Option<String> {
    static ANNOUNCED: Once = Once::new();
    match workspace_root::location() {
        WorkspaceLocation::Here => None,
        WorkspaceLocation::Above { root, .. } => {
            let args = [("folder", display_path(root))];
            let notice = OutputFileText::WorkspaceAbove.fill(screen.lang, &args);
            ANNOUNCED.call_once(|| screen.print_info(&notice));
            None
        }
        WorkspaceLocation::Nested { outer } => {
            let args = [("folder", display_path(outer))];
            let warning = OutputFileText::WorkspaceNested.fill(screen.lang, &args);
            ANNOUNCED.call_once(|| screen.print_info(&warning));
            Some(warning)
        }
    }
}

/// Loads the progress from the workspace, falling back to the user's data directory. If the file is
/// corrupt, backs it up, prints a warning, and returns the warning for the dashboard to show.
pub(crate) fn load_progress(
    screen: &mut CliScreen,
) -> Result<(LearnerProgress, Option<String>), CliExit> {
    let nested = announce_workspace(screen);
    let (mut progress, backup) =
        load_or_recover_progress().map_err(|error| error.report(screen))?;
    if !atomic_write::is_path_taken(Path::new(&locate(PROGRESS_FILE))) {
        progress = user_data::load_progress();
    }
    let warning = backup.map(|backup| {
        CourseMessage::SetAside
            .fill(screen.lang, &[("file", PROGRESS_FILE), ("aside", backup.as_str())])
    });
    if let Some(warning) = &warning {
        screen.error(warning);
    }
    Ok((progress, warning.or(nested)))
}

/// The backups of corrupt progress files, oldest first.
pub(crate) fn list_corrupt_backups() -> Result<Vec<String>, FileAccessError> {
    let prefix = format!("{PROGRESS_FILE}{CORRUPT_SUFFIX}");
    let entries = match std::fs::read_dir(locate(STATE_DIR)) {
        Ok(entries) => entries,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(wrap_read_error(STATE_DIR, error)),
    };
    let mut backups: Vec<(u64, String)> = Vec::new();
    for entry in entries {
        let entry = entry.map_err(|error| wrap_read_error(PROGRESS_FILE, error))?;
        let name = format!("{STATE_DIR}/{}", entry.file_name().to_string_lossy());
        let number = match name.strip_prefix(&prefix) {
            Some("") => Some(1),
            Some(rest) => rest.strip_prefix('-').and_then(|number| number.parse().ok()),
            None => None,
        };
        backups.extend(number.map(|number| (number, name)));
    }
    backups.sort_unstable();
    Ok(backups.into_iter().map(|(_, name)| name).collect())
}

pub(crate) fn read_bytes(name: &str) -> Result<Vec<u8>, FileAccessError> {
    crate::cli::read_text_file::read(locate(name))
        .map(String::into_bytes)
        .map_err(|error| wrap_read_error(name, error))
}

/// Whether the exercise's file exists and differs from the starter, ignoring line endings.
pub(crate) fn is_edited(exercise: &Exercise) -> bool {
    let text = exercise.learner_text(&AnswerSources::new(exercise));
    !text.is_empty() && !exercise.is_starter_text(&text)
}

/// Loads the user's key bindings. On an error the defaults are used; the message is printed and also returned
/// for the dashboard.
pub(crate) fn load_keymap(screen: &mut CliScreen) -> (Keymap, Option<String>) {
    let lang = screen.lang;
    let text = match crate::cli::read_text_file::read(locate(KEYS_FILE)) {
        Ok(text) => text,
        Err(error) if error.kind() == ErrorKind::NotFound => return (Keymap::default(), None),
        Err(error) => {
            let failure = wrap_read_error(KEYS_FILE, error);
            failure.report(screen);
            return (Keymap::default(), Some(failure.text(lang)));
        }
    };
    let loaded = key_bindings_parser::parse_bindings_file(KEYS_FILE, &text);
    if let Some(keys) = loaded.value {
        return (keys, None);
    }
    show_errors(&loaded.diagnostics, &loaded.files, false, screen);
    let first = loaded
        .diagnostics
        .first()
        .map(|diagnostic| render_single_line(diagnostic, &loaded.files, lang));
    let args = [("file", KEYS_FILE.to_owned()), ("why", first.unwrap_or_default())];
    (Keymap::default(), Some(CliMessage::DefaultKeys.fill(lang, &args)))
}

/// Updates the progress file under the lock, so that concurrent processes do not overwrite each other's
/// changes.
fn update_progress(change: impl FnOnce(&mut LearnerProgress)) -> Result<(), FileAccessError> {
    let lock = atomic_write::acquire_state_dir_lock().map_err(write_error_mapper(PROGRESS_FILE))?;
    let (mut stored, _) = load_or_recover_locked(&lock)?;
    change(&mut stored);
    if !atomic_write::is_path_taken(Path::new(&locate(PROGRESS_FILE))) {
        stored.merge(&user_data::load_progress());
    }
    let result =
        write_file(PROGRESS_FILE, &stored.to_text()).map_err(write_error_mapper(PROGRESS_FILE));
    // The data directory may be this directory, and the lock is not reentrant.
    drop(lock);
    user_data::save_progress(&stored);
    result
}

/// Merges the record of one exercise into the progress on the disk.
pub(crate) fn save_record(progress: &LearnerProgress, id: &str) -> Result<(), FileAccessError> {
    if progress.is_solution_shown(id) {
        let marker = format!("{WORKSPACE_DIR}/{id}/{MARKER_FILE}");
        write_file(&marker, "").map_err(write_error_mapper(&marker))?;
    }
    update_progress(|stored| hosting::merge_exercise_progress(stored, progress, id))
}

/// Merges these records into the progress file, keeping the better record for each exercise.
pub(crate) fn merge_progress(progress: &LearnerProgress) -> Result<(), FileAccessError> {
    update_progress(|stored| stored.merge(progress))
}

/// Atomically replaces a file of the workspace. A journal that gains no write to the cluster keeps its
/// modification time, because `prova grade` chooses among a student's copies by that time.
///
/// Errors: the file cannot be written.
pub(crate) fn write_file(name: &str, text: &str) -> std::io::Result<()> {
    let path = validate_workspace_path(name)?;
    let old = crate::cli::read_text_file::read_decoded(&path).ok();
    // The new text may derive from the old one, whose invalid bytes were replaced when it was read.
    if old.as_ref().is_some_and(|old| old.has_invalid_bytes) {
        return replace_keeping_former(&path, text.as_bytes()).map(drop);
    }
    let is_same_answer = path.ends_with(incident_journal::FILE)
        && old.is_some_and(|old| adds_only_reads(&old.text, text));
    if is_same_answer {
        return atomic_write::replace_keeping_time(&path, text.as_bytes());
    }
    user_data::begin_workspace(|| atomic_write::replace_file(&path, text.as_bytes()))
}

/// The path of a workspace file. Rejects a name, derived from an exercise id, that would escape the workspace.
fn validate_workspace_path(name: &str) -> std::io::Result<PathBuf> {
    if atomic_write::is_contained_path(name) {
        Ok(locate(name).into())
    } else {
        Err(ErrorKind::InvalidFilename.into())
    }
}

/// Like [`load_progress`], but a newer format version is only a warning, because the dashboard can run
/// scenarios without progress.
pub(crate) fn load_progress_or_warn(
    screen: &mut CliScreen,
) -> Result<(LearnerProgress, Option<String>), CliExit> {
    let bytes = read_bytes(PROGRESS_FILE).unwrap_or_default();
    let Err(error) = check_progress_version(PROGRESS_FILE, &bytes) else {
        return load_progress(screen);
    };
    let warning = error.text(screen.lang);
    screen.error(&warning);
    Ok((LearnerProgress::default(), Some(warning)))
}
