//! The names of the workspace's files, the migration of earlier ones, and the files that are answers.
//!
//! `book/theme/workbench/workspace.js` stores the workspace, and lists all of its folders.

use prova_course::embedded_assets::{self, WORKSPACE_DIR};
use prova_course::exercise_revision::{FINGERPRINT_FILE, TASK_FILE, workspace_path};
use prova_course::exercise_schema::localized_exercise;
use prova_course::review::SOLVED_FILE;
use prova_course::shown_solutions::MARKER_FILE;
use prova_course::{Exercise, practice};
use prova_dashboard::hosting::PROGRESS_FILE;
use prova_ui_texts::Lang;
use serde::Deserialize;

use crate::store::BrowserStore;

/// The folders of unchecked text, which only the page reads: the editor's drafts, and the answers in forms.
pub(crate) const DRAFTS: &str = ".prova/drafts/";
pub(crate) const FORM_ANSWERS: &str = ".prova/answers/";
pub(crate) const FILES_FOLDER: &str = ".prova/files/";
pub(crate) const RUN_PREFIX: &str = ".prova/workbench-run-";
/// The folder of the files that were dropped on the dashboard or written at its prompt.
pub(crate) const DASHBOARD_FOLDER: &str = ".prova/files/dashboard/";
/// The suffixes of a kept version that was replaced, and of one that came from an import.
pub(crate) const REPLACED_SUFFIX: &str = ".eski";
pub(crate) const IMPORTED_SUFFIX: &str = ".gelen";
/// Up to 0.13.0, one file with this prefix held all edited files of a chapter.
const CHAPTER_EDITS_PREFIX: &str = ".prova/workbench-files-";

/// The folder of the files that all scenes of a chapter share.
pub(crate) fn files_folder(chapter: &str) -> String {
    format!("{FILES_FOLDER}{}/", file_name_for_id(chapter))
}

/// The name of the stored run of a scene or a task.
pub(crate) fn run_name(id: &str) -> String {
    format!("{RUN_PREFIX}{}.json", file_name_for_id(id))
}

pub(crate) fn is_unchecked(name: &str) -> bool {
    name.starts_with(DRAFTS) || name.starts_with(FORM_ANSWERS)
}

/// The ID of the exercise in whose form an unchecked answer was given.
pub(crate) fn form_answer_of(name: &str) -> Option<&str> {
    let (id, _) = name.strip_prefix(FORM_ANSWERS)?.split_once('/')?;
    is_exercise(id).then_some(id)
}

/// The names and texts of an exercise's starter files, in both languages.
pub(crate) fn starter_files_of(id: &str) -> Vec<(String, String)> {
    // A practice incident has no file to edit, and is costly to generate.
    if !embedded_assets::exercise_ids().contains(&id) {
        return Vec::new();
    }
    let exercises =
        [Lang::Tr, Lang::En].into_iter().filter_map(|lang| localized_exercise(id, lang)?.value);
    exercises.flat_map(|exercise| exercise.starter_files()).collect()
}

pub(crate) fn file_name_for_id(id: &str) -> String {
    id.replace(|ch: char| !ch.is_alphanumeric(), "-")
}

/// For a kept version such as `web.yaml.eski-2`, the name of the file that it is a version of.
pub(crate) fn kept_version_of(name: &str) -> Option<&str> {
    let (stem, number) = name.rsplit_once('-').unwrap_or((name, ""));
    let unnumbered = if number.parse::<u64>().is_ok() { stem } else { name };
    [REPLACED_SUFFIX, IMPORTED_SUFFIX].iter().find_map(|suffix| unnumbered.strip_suffix(suffix))
}

/// The character that is appended to the stored name of a user's file, such as `a.eski`, that would
/// otherwise be mistaken for a kept version.
const NAME_ESCAPE: char = '~';

fn needs_escape(name: &str) -> bool {
    kept_version_of(name.trim_end_matches(NAME_ESCAPE)).is_some()
}

/// The workspace's name for a file that the user has called `name`.
pub(crate) fn stored_path(folder: &str, name: &str) -> String {
    let escape = if needs_escape(name) { NAME_ESCAPE.to_string() } else { String::new() };
    format!("{folder}{name}{escape}")
}

/// The inverse of [`stored_path`]. `None` for a kept version, and for a file of another folder.
pub(crate) fn user_file_name<'p>(folder: &str, path: &'p str) -> Option<&'p str> {
    let name = path.strip_prefix(folder)?;
    if needs_escape(name) { name.strip_suffix(NAME_ESCAPE) } else { Some(name) }
}

/// The ID of the course's exercise or the practice incident in whose folder a file is.
pub(crate) fn exercise_of(name: &str) -> Option<&str> {
    let (id, _) = name.strip_prefix(WORKSPACE_DIR)?.strip_prefix('/')?.split_once('/')?;
    is_exercise(id).then_some(id)
}

pub(crate) fn is_exercise(id: &str) -> bool {
    embedded_assets::exercise_ids().contains(&id)
        || practice::Request::from_practice_id(id).is_some()
}

pub(crate) fn is_exam_file(name: &str) -> bool {
    name.starts_with("exam-") && name.ends_with(".json")
}

#[derive(Deserialize)]
struct ChapterEdit {
    name: String,
    text: String,
}

impl BrowserStore {
    /// Gives each edited file of a chapter its own name. A file could have one edit for each language: the
    /// latest becomes the file, and the others its kept versions.
    pub(crate) fn migrate_chapter_edits(&mut self) {
        let lists = self.files_in(CHAPTER_EDITS_PREFIX).into_iter();
        let lists = Vec::from_iter(lists.map(|(name, text)| (name.clone(), text.clone())));
        for (name, text) in lists {
            let list_name = kept_version_of(&name).unwrap_or(&name);
            let chapter = list_name[CHAPTER_EDITS_PREFIX.len()..].trim_end_matches(".json");
            let Ok(edits) = serde_json::from_str::<Vec<ChapterEdit>>(&text) else { continue };
            for edit in edits.iter().rev() {
                let path = stored_path(&files_folder(chapter), &edit.name);
                if self.text(&path).is_none() {
                    self.store_file_only(&path, &edit.text);
                } else if self.text(&path) != Some(&edit.text) {
                    self.keep_version(&path, REPLACED_SUFFIX, &edit.text);
                }
            }
            self.remove(&name);
        }
    }

    /// The names of the files that `prova grade` reads. It may add a remark about any other file in
    /// a hand-in.
    pub(crate) fn answer_names(&self) -> Vec<String> {
        let mut answers = Vec::new();
        let mut loaded: Option<(&str, Option<Exercise>)> = None;
        for (name, _) in self.files_in("") {
            let is_answer = match exercise_of(name) {
                None => name == PROGRESS_FILE || is_exam_file(name),
                Some(id) => {
                    loaded.take_if(|(other, _)| *other != id);
                    let load =
                        || (id, localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value));
                    let (_, exercise) = loaded.get_or_insert_with(load);
                    exercise.as_ref().is_some_and(|exercise| self.is_graded(exercise, name))
                }
            };
            if is_answer {
                answers.push(name.clone());
            }
        }
        answers
    }

    fn is_graded(&self, exercise: &Exercise, name: &str) -> bool {
        let file = name.strip_prefix(&workspace_path(exercise, "")).unwrap_or(name);
        // An answer that is a scenario may name further manifests.
        let is_named = exercise.incident.is_none()
            && exercise.learner_text(self).contains(&format!("{file}\""));
        is_named
            || [TASK_FILE, FINGERPRINT_FILE, SOLVED_FILE, MARKER_FILE].contains(&file)
            || exercise.watched_files().iter().any(|path| path == name)
            || exercise.starter_files().iter().any(|(path, _)| path == name)
    }
}
