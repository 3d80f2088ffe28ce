//! Finds the workspace: the folder that contains `alistirmalar` and `.prova`.
//!
//! It is the current folder, unless that is a workspace's `alistirmalar` or lies within an exercise's folder there.
//! No other subfolder counts, because it may hold a student's hand-in or another course.
//! The process never changes its directory, because file arguments stay relative to the current folder.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use crate::cli::windows_support::display_path;
use crate::course::embedded_assets::{WORKSPACE_DIR, exercise_ids};
use crate::course::exercise_revision::{FINGERPRINT_FILE, TASK_FILE};
use crate::course::practice::Request;

/// The folder for progress, sessions and key bindings.
pub(crate) const STATE_DIR: &str = ".prova";

/// Where the workspace is, as seen from the current folder.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum WorkspaceLocation {
    /// The current folder.
    Here,
    /// The current folder, which has its own `alistirmalar` although it lies inside the workspace `outer`.
    /// Earlier releases created such copies, and the work in them must still open.
    Nested { outer: PathBuf },
    /// The folder `root`, which is `levels` above the current one.
    Above { root: PathBuf, levels: usize },
}

/// The location of the workspace. It is decided once, so that a command never uses two workspaces.
pub(crate) fn location() -> &'static WorkspaceLocation {
    static LOCATION: OnceLock<WorkspaceLocation> = OnceLock::new();
    LOCATION.get_or_init(|| find_workspace(&std::env::current_dir().unwrap_or_default()))
}

/// The path from the workspace to the current folder, if they differ.
pub(crate) fn current_subfolder() -> Option<String> {
    let WorkspaceLocation::Above { root, .. } = location() else { return None };
    Some(display_path(std::env::current_dir().ok()?.strip_prefix(root).ok()?))
}

fn find_workspace(current: &Path) -> WorkspaceLocation {
    for (depth, folder) in current.ancestors().enumerate() {
        let Some(root) = folder.parent() else { break };
        if !is_exercises_folder(folder, root) {
            continue;
        }
        if current.join(WORKSPACE_DIR).is_dir() {
            return WorkspaceLocation::Nested { outer: root.to_owned() };
        }
        let child = current.strip_prefix(folder).ok().and_then(|path| path.iter().next());
        if child.is_none_or(|name| is_exercise(&folder.join(name))) {
            return WorkspaceLocation::Above { root: root.to_owned(), levels: depth + 1 };
        }
        break;
    }
    WorkspaceLocation::Here
}

/// Whether a folder in `alistirmalar` is that of an exercise, a practice incident or an exam's part.
fn is_exercise(folder: &Path) -> bool {
    let name = folder.file_name().unwrap_or_default().to_string_lossy().to_ascii_lowercase();
    if exercise_ids().iter().any(|id| id.eq_ignore_ascii_case(&name)) {
        return true;
    }
    if Request::from_id(&name).is_some() {
        return true;
    }
    // Otherwise it may be an exercise of a course that is not loaded. A renamed copy of a known
    // exercise also has a revision file, so exclude the numbers of known exercises.
    let has_known_number = exercise_ids().iter().any(|id| id.get(..5) == name.get(..5));
    has_form_of_id(&name) && !has_known_number && folder.join(FINGERPRINT_FILE).is_file()
}

/// Whether a name has a chapter of two digits, a letter and a title, such as `23-a-bolge-kaybi`.
pub(crate) fn has_form_of_id(name: &str) -> bool {
    matches!(name.as_bytes(), [b'0'..=b'9', b'0'..=b'9', b'-', b'a'..=b'z', b'-', _, ..])
}

/// Whether a folder's name could be the ID of an exercise of a course that is not loaded. A renamed copy of a
/// known exercise or of a generated incident keeps a part of its ID, or has a name such as `ID (2)`.
pub(crate) fn may_be_of_another_course(name: &str) -> bool {
    name.starts_with(char::is_alphanumeric)
        && name.chars().all(|ch| ch.is_alphanumeric() || "-_".contains(ch))
        && !name.match_indices(['-', '_']).any(|(end, _)| Request::from_id(&name[..end]).is_some())
        && Request::from_id(name).is_none()
        && !exercise_ids().iter().any(|id| name.contains(id))
}

/// Whether `folder` is the `alistirmalar` of a workspace in `root`. The name alone is not enough, because it is
/// an ordinary Turkish word that a student may give to any folder.
fn is_exercises_folder(folder: &Path, root: &Path) -> bool {
    // Windows and macOS find the folder by any spelling of its name.
    let has_name = folder.file_name().is_some_and(|name| name.eq_ignore_ascii_case(WORKSPACE_DIR));
    if !has_name || !root.join(WORKSPACE_DIR).is_dir() {
        return false;
    }
    if root.join(STATE_DIR).is_dir() {
        return true;
    }
    let ids = exercise_ids();
    let mut entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    entries.any(|entry| {
        ids.iter().any(|id| entry.file_name() == *id) || entry.path().join(TASK_FILE).is_file()
    })
}

/// Converts the name of a file in the workspace, such as `.prova/ilerleme.ron`, to a path from the current folder.
pub(crate) fn locate(name: &str) -> String {
    match location() {
        WorkspaceLocation::Here | WorkspaceLocation::Nested { .. } => name.to_owned(),
        WorkspaceLocation::Above { levels, .. } => format!("{}{name}", "../".repeat(*levels)),
    }
}

/// The absolute path of the workspace.
pub(crate) fn workspace_folder() -> PathBuf {
    let folder = Path::new(".").join(locate(""));
    folder.canonicalize().unwrap_or(folder)
}

/// The inverse of [`locate`]: a name for `file` that stays valid if the workspace is renamed or copied. It is
/// absolute for a file outside the workspace.
pub(crate) fn name_in_workspace(file: &str) -> String {
    let path = Path::new(".").join(file);
    let folder = path.parent().and_then(|folder| folder.canonicalize().ok());
    let Some((folder, name)) = folder.zip(path.file_name()) else { return file.to_owned() };
    let path = folder.join(name);
    match path.strip_prefix(workspace_folder()) {
        Ok(inside) => inside.to_string_lossy().replace(std::path::MAIN_SEPARATOR, "/"),
        Err(_) => display_path(&path),
    }
}

/// Like [`locate`] for a name below `alistirmalar`. Any other name is relative to the current folder already.
/// The two cannot be confused, because a current folder with its own `alistirmalar` is the workspace.
pub(crate) fn locate_if_exercise_file(name: &str) -> String {
    if Path::new(name).starts_with(WORKSPACE_DIR) { locate(name) } else { name.to_owned() }
}
