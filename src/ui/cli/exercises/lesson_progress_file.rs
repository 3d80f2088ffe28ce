//! Stores lesson progress in `.prova/dersler.ron`, with a copy in the user's data directory.

use std::path::Path;

use crate::course::lesson_progress::LessonProgress;
use crate::course::practice::ReachedChapter;
use crate::dashboard::hosting::LESSONS_FILE;

use crate::cli::exercises::user_data;
use crate::cli::output::file_error::{FileAccessError, write_error_mapper};
use crate::cli::read_text_file;
use crate::cli::workspace_root::locate;

const FILE_NAME: &str = "dersler.ron";

fn read_progress_file(path: &Path) -> Option<LessonProgress> {
    LessonProgress::parse(&read_text_file::read(path).ok()?)
}

fn read_user_copy() -> LessonProgress {
    user_data::shared_copy_path(FILE_NAME)
        .and_then(|path| read_progress_file(&path))
        .unwrap_or_default()
}

/// Reads the workspace's progress, falling back to the user's copy.
pub(crate) fn load_lesson_progress() -> LessonProgress {
    read_progress_file(Path::new(&locate(LESSONS_FILE))).unwrap_or_else(read_user_copy)
}

pub(crate) fn reached_chapter() -> ReachedChapter {
    ReachedChapter::in_lessons(&load_lesson_progress())
}

/// Merges `progress` into both files.
///
/// Errors: the folder's file cannot be written.
pub(crate) fn save_lesson_progress(progress: &LessonProgress) -> Result<(), FileAccessError> {
    let mut merged = progress.clone();
    let file = locate(LESSONS_FILE);
    let result = user_data::update_file(Path::new(&file), LessonProgress::parse, |stored| {
        merged = stored.unwrap_or_else(read_user_copy);
        merged.take(progress);
        merged.to_text()
    });
    if let Some(path) = user_data::shared_copy_path(FILE_NAME) {
        let _ = user_data::update_file(&path, LessonProgress::parse, |stored| {
            let mut stored = stored.unwrap_or_default();
            stored.take(&merged);
            stored.to_text()
        });
    }
    result.map_err(write_error_mapper(LESSONS_FILE))
}
