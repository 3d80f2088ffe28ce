//! The user's data folder: a copy of the progress, which seeds a folder that has none, and the
//! language of the dashboard.
//!
//! Invariant: the copy is a convenience. Whatever goes wrong with it is no error, and grading
//! neither reads nor writes it.

use std::io;
use std::path::{Path, PathBuf};

use crate::course::learner_progress::{Progress, parse};
use crate::course::progress_recovery::salvage;
use crate::texts::Lang;

use crate::cli::environment::variable;
use crate::cli::exercises::grade_workspace::CLASS;
use crate::cli::output::atomic_write;
use crate::cli::output::newer_format_files::refuse_progress;
use crate::cli::read_text_file;

const PROGRESS: &str = "ilerleme.ron";
const LANGUAGE: &str = "dil";

/// Prova's folder among the user's data; none if there is no home.
fn folder() -> Option<PathBuf> {
    let named =
        |name: &str| std::env::var_os(name).map(PathBuf::from).filter(|it| it.is_absolute());
    let home = |below: &str| named("HOME").filter(|home| home.is_dir()).map(|it| it.join(below));
    let usual = || match std::env::consts::OS {
        "windows" => named("APPDATA"),
        "macos" => home("Library/Application Support"),
        _ => home(".local/share"),
    };
    Some(named("XDG_DATA_HOME").or_else(usual)?.join("prova"))
}

/// The path of a copy. Whoever has set the word of a class works in other people's folders.
pub(in crate::cli) fn copy(name: &str) -> Option<PathBuf> {
    folder().filter(|_| variable(CLASS).is_none()).map(|folder| folder.join(name))
}

/// Replaces a file with what `change` makes of its value, while other programs wait. A damaged
/// file is kept under another name.
///
/// Errors: it cannot be read or written, or has a later format version.
pub(in crate::cli) fn update<T>(
    path: &Path,
    parse: impl Fn(&str) -> Option<T>,
    change: impl FnOnce(Option<T>) -> String,
) -> io::Result<()> {
    let _lock = atomic_write::lock_at(&path.with_file_name("lock"))?;
    let text = match read_text_file::read(path) {
        Ok(text) => Some(text),
        Err(why) if why.kind() == io::ErrorKind::NotFound => None,
        Err(why) => return Err(why),
    };
    if let Some(later) = text.as_ref().and_then(|it| refuse_progress("", it.as_bytes()).err()) {
        return Err(later.cause());
    }
    let known = text.as_deref().and_then(parse);
    let is_damaged = text.is_some() && known.is_none();
    let changed = change(known);
    if is_damaged {
        super::learner_workspace::renamed(path, &format!("{}.bozuk", path.display()))?;
    }
    if text.as_ref() == Some(&changed) {
        return Ok(());
    }
    atomic_write::replace(path, changed.as_bytes())
}

/// What can be read of the copy of the exercises' progress.
pub(in crate::cli) fn progress() -> Progress {
    let text = copy(PROGRESS).and_then(|path| read_text_file::read(path).ok());
    text.map(|text| salvage(PROGRESS, text.as_bytes()).progress).unwrap_or_default()
}

/// Merges a folder's progress into the copy.
pub(in crate::cli) fn keep_progress(own: &Progress) {
    let Some(path) = copy(PROGRESS) else { return };
    let merged = |known: Option<Progress>| {
        let mut known = known.unwrap_or_else(progress);
        known.take_all_better(own);
        known.to_text()
    };
    let _ = update(&path, |text| parse(PROGRESS, text).value, merged);
}

/// The language that was last chosen in the dashboard.
pub(in crate::cli) fn language() -> Option<Lang> {
    Lang::from_code(read_text_file::read(folder()?.join(LANGUAGE)).ok()?.trim())
}

pub(in crate::cli) fn keep_language(lang: Lang) {
    if let Some(folder) = folder() {
        let _ =
            atomic_write::replace(&folder.join(LANGUAGE), format!("{}\n", lang.code()).as_bytes());
    }
}
