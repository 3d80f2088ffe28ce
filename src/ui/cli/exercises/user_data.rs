//! The user's data directory. It stores the dashboard language and a copy of the progress, which initializes
//! new workspaces.
//!
//! Invariant: the copy is only a convenience. Errors on it are ignored, and grading neither reads nor writes
//! it.
//!
//! Invariant: a folder with work that this user did not begin, such as a hand-in, neither takes progress from the
//! copy nor adds any to it.

use std::io;
use std::path::{Path, PathBuf};

use crate::course::embedded_assets::WORKSPACE_DIR;
use crate::course::exercise_revision::FINGERPRINT_FILE;
use crate::course::learner_progress::{LearnerProgress, parse};
use crate::course::progress_recovery::recover_progress;
use crate::ui_texts::{Lang, fold_case_and_diacritics};

use crate::cli::environment::{data_dir, env_var};
use crate::cli::exercises::grade_workspace::CLASS_ENV_VAR;
use crate::cli::output::atomic_write;
use crate::cli::output::newer_format_files::check_progress_version;
use crate::cli::output::set_aside::rename_unique;
use crate::cli::read_text_file;
use crate::cli::workspace_root::{has_form_of_id, locate};

const PROGRESS_FILE: &str = "ilerleme.ron";
const LANGUAGE_FILE: &str = "dil";
/// The file that lists the ID of each workspace that this user began, one on each line.
const WORKSPACES_FILE: &str = "workspaces";

/// Returns the path of a file in the user's data directory. Returns `None` if `PROVA_CLASS` is set, because a
/// teacher is then working in students' directories.
pub(crate) fn user_copy_path(name: &str) -> Option<PathBuf> {
    data_dir().filter(|_| env_var(CLASS_ENV_VAR).is_none()).map(|folder| folder.join(name))
}

/// Like [`user_copy_path`], for a copy that the workspace takes from and adds to. Returns `None` in a folder with
/// work that this user did not begin.
pub(crate) fn shared_copy_path(name: &str) -> Option<PathBuf> {
    let path = user_copy_path(name)?;
    (!holds_work() || is_begun(Path::new(&locate(WORKSPACE_DIR)))).then_some(path)
}

/// Whether this user created this `alistirmalar`.
fn is_begun(exercises: &Path) -> bool {
    let begun = user_copy_path(WORKSPACES_FILE).and_then(|path| read_text_file::read(path).ok());
    let Some(id) = workspace_id(exercises) else { return false };
    begun.is_some_and(|begun| begun.lines().any(|line| line == id))
}

/// Runs `write`. If that puts the first exercise into the folder, records the workspace as this user's.
pub(crate) fn begin_workspace<T>(write: impl FnOnce() -> T) -> T {
    let is_new = !holds_work();
    let result = write();
    if is_new
        && let Some(id) = workspace_id(Path::new(&locate(WORKSPACE_DIR)))
        && let Some(path) = user_copy_path(WORKSPACES_FILE)
    {
        let append = |begun: Option<String>| format!("{}{id}\n", begun.unwrap_or_default());
        let _ = update_file(&path, |text| Some(text.to_owned()), append);
    }
    result
}

/// Whether the workspace has exercises or an exam file, in one of the shapes in which students hand them in.
fn holds_work() -> bool {
    let mut entries = std::fs::read_dir(locate(".")).into_iter().flatten().flatten();
    Path::new(&locate(WORKSPACE_DIR)).exists() || entries.any(|entry| is_work(&entry.path()))
}

fn is_work(path: &Path) -> bool {
    let name = fold_case_and_diacritics(&path.file_name().unwrap_or_default().to_string_lossy());
    if name.starts_with("exam-") && path.extension().is_some_and(|end| end == "json") {
        return true;
    }
    if has_form_of_id(&name) && path.is_dir() || path.join(FINGERPRINT_FILE).is_file() {
        return true;
    }
    // One of the user's own workspaces in a subfolder is no hand-in.
    let nested = path.join(WORKSPACE_DIR);
    if nested.is_dir() { !is_begun(&nested) } else { name.starts_with(WORKSPACE_DIR) }
}

/// Identifies a workspace by the creation time of its `alistirmalar`, or by its path on a file
/// system without such times. The time survives a move, and differs for a hand-in that is unpacked
/// in the same place. A marker file would not work, because it is copied with the folder.
fn workspace_id(exercises: &Path) -> Option<String> {
    let folder = exercises.canonicalize().ok()?;
    let created = folder.metadata().and_then(|metadata| metadata.created()).ok();
    Some(match created.and_then(|time| time.duration_since(std::time::UNIX_EPOCH).ok()) {
        Some(time) if !time.is_zero() => time.as_nanos().to_string(),
        _ => folder.display().to_string(),
    })
}

/// Updates a file with `change` while holding its lock. A corrupt file is backed up.
///
/// Errors: the file cannot be read or written, or has a newer format version.
pub(crate) fn update_file<T>(
    path: &Path,
    parse: impl Fn(&str) -> Option<T>,
    change: impl FnOnce(Option<T>) -> String,
) -> io::Result<()> {
    let _lock = atomic_write::acquire_lock_file(&path.with_file_name("lock"))?;
    let text = match read_text_file::read(path) {
        Ok(text) => Some(text),
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        Err(error) => return Err(error),
    };
    if let Some(error) =
        text.as_ref().and_then(|text| check_progress_version("", text.as_bytes()).err())
    {
        return Err(error.into_io_error());
    }
    let stored = text.as_deref().and_then(parse);
    let is_damaged = text.is_some() && stored.is_none();
    let changed = change(stored);
    if is_damaged {
        rename_unique(path, &format!("{}.bozuk", path.display()))?;
    }
    if text.as_ref() == Some(&changed) {
        return Ok(());
    }
    atomic_write::replace_file(path, changed.as_bytes())
}

/// Loads the exercise progress from the user's data directory, skipping any records that cannot be read.
pub(crate) fn load_progress() -> LearnerProgress {
    let text = shared_copy_path(PROGRESS_FILE).and_then(|path| read_text_file::read(path).ok());
    text.map(|text| recover_progress(PROGRESS_FILE, text.as_bytes()).progress).unwrap_or_default()
}

/// Merges a workspace's progress into the copy in the user's data directory.
pub(crate) fn save_progress(local: &LearnerProgress) {
    let Some(path) = shared_copy_path(PROGRESS_FILE) else { return };
    let merged = |stored: Option<LearnerProgress>| {
        let mut stored = stored.unwrap_or_else(load_progress);
        stored.merge(local);
        stored.to_text()
    };
    let _ = update_file(&path, |text| parse(PROGRESS_FILE, text).value, merged);
}

/// The language that was last chosen in the dashboard.
pub(crate) fn load_language() -> Option<Lang> {
    Lang::from_code(read_text_file::read(data_dir()?.join(LANGUAGE_FILE)).ok()?.trim())
}

pub(crate) fn save_language(lang: Lang) {
    if let Some(folder) = data_dir() {
        let _ = atomic_write::replace_file(
            &folder.join(LANGUAGE_FILE),
            format!("{}\n", lang.code()).as_bytes(),
        );
    }
}
