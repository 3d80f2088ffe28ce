//! Finds subfolders whose manifests were not loaded when their parent folder was given as an argument.

use std::path::Path;

use crate::scenario::load::classify_manifest_name;
use crate::ui_texts::diagnostics::charts::ChartText;
use crate::ui_texts::{Key as _, Lang};

use super::input_sources::list_dir;

/// The maximum number of folders to search. Symbolic link cycles could otherwise make the search endless.
const MAX_SEARCHED_FOLDERS: usize = 1_000;
const MAX_LISTED_FOLDERS: usize = 8;

/// Returns a note that lists the subfolders of `inputs` that contain manifests but no file from `loaded`.
pub(super) fn skipped_folders_note(
    inputs: &[String],
    loaded: &[String],
    lang: Lang,
) -> Option<String> {
    let mut folders: Vec<String> =
        inputs.iter().filter(|name| Path::new(name).is_dir()).cloned().collect();
    let (mut skipped, mut index) = (Vec::new(), 0);
    let is_loaded = |path: &String| {
        loaded.iter().any(|name| name.trim_start_matches("./") == path.trim_start_matches("./"))
    };
    while let Some(folder) = folders.get(index).filter(|_| index < MAX_SEARCHED_FOLDERS).cloned() {
        index += 1;
        let mut entries = list_dir(&folder).unwrap_or_default();
        entries.retain(|path| !path.rsplit('/').next().is_some_and(|name| name.starts_with('.')));
        folders.extend(entries.extract_if(.., |path| Path::new(path).is_dir()));
        entries.retain(|path| classify_manifest_name(path) == Some(true));
        if !entries.is_empty() && !entries.iter().any(is_loaded) && !skipped.contains(&folder) {
            skipped.push(folder);
        }
    }
    if skipped.len() > MAX_LISTED_FOLDERS {
        let more = skipped.split_off(MAX_LISTED_FOLDERS).len();
        skipped.push(format!("… (+{more})"));
    }
    (!skipped.is_empty())
        .then(|| ChartText::FoldersLeftOut.fill(lang, &[("names", skipped.join(", "))]))
}
