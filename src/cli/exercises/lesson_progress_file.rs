//! The progress in the lessons on disk: `.prova/dersler.ron`, and its copy among the user's data.

use std::path::Path;

use crate::course::lesson_progress::LessonProgress;
use crate::dashboard::hosting::LESSONS;

use crate::cli::exercises::user_data;
use crate::cli::output::file_error::{Trouble, trouble};
use crate::cli::read_text_file;

const NAME: &str = "dersler.ron";

fn of(path: &Path) -> Option<LessonProgress> {
    LessonProgress::parse(&read_text_file::read(path).ok()?)
}

fn copied() -> LessonProgress {
    user_data::copy(NAME).and_then(|path| of(&path)).unwrap_or_default()
}

/// The progress of this folder, or the user's if the folder has none that can be read.
pub(in crate::cli) fn read() -> LessonProgress {
    of(Path::new(LESSONS)).unwrap_or_else(copied)
}

/// Merges a progress into both files.
///
/// Errors: the folder's file cannot be written.
pub(in crate::cli) fn save(own: &LessonProgress) -> Result<(), Trouble> {
    let mut merged = own.clone();
    let written = user_data::update(Path::new(LESSONS), LessonProgress::parse, |known| {
        merged = known.unwrap_or_else(copied);
        merged.take(own);
        merged.to_text()
    });
    if let Some(path) = user_data::copy(NAME) {
        let _ = user_data::update(&path, LessonProgress::parse, |known| {
            let mut known = known.unwrap_or_default();
            known.take(&merged);
            known.to_text()
        });
    }
    written.map_err(trouble(LESSONS))
}
