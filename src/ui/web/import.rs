//! Merges an export, or a folder of the installed program, into the workspace.
//!
//! Invariant: an import removes no text. Of two different versions of a file, one is kept under another name.

use std::collections::BTreeSet;

use prova_course::Exercise;
use prova_course::answer_recheck::answer_passes;
use prova_course::embedded_assets::WORKSPACE_DIR;
use prova_course::exam::ExamFile;
use prova_course::exercise_revision::{FINGERPRINT_FILE, TASK_FILE, workspace_path};
use prova_course::exercise_schema::localized_exercise;
use prova_scenario::source::InMemorySources;
use prova_scenario::text_encoding::{DecodedFile, unreadable_line};
use prova_ui_texts::diagnostics::input::InputLimitMessage;
use prova_ui_texts::{Key as _, Lang};

use crate::exam_copies::preferred_exam;
use crate::grader::has_work;
use crate::history::HISTORY_FILE;
use crate::host::BrowserHost;
use crate::progress::progress_file_for;
use crate::sessions::SESSION_STEM;
use crate::store::file_name;
use crate::texts::WebMessage;
use crate::workbench::run_has_steps;
use crate::workspace::{
    IMPORTED_SUFFIX, REPLACED_SUFFIX, exercise_of, is_exam_file, is_exercise, kept_version_of,
};

/// The manifest that the page's editor stores.
const EDITOR_MANIFEST: &str = "manifest.yaml";

/// Maps a file under an export's `.prova/` to its name in the workspace. Returns `None` for other files.
fn hidden_name(name: &str) -> Option<String> {
    let (_, inner) = name.split_once(".prova/").filter(|_| !name.contains("../"))?;
    if let Some(original) = inner.strip_prefix("workspace/") {
        return Some(original.to_owned());
    }
    let is_work = ["files/", "oturum", "workbench-"].iter().any(|start| inner.starts_with(start));
    (is_work || inner.contains(".bozuk")).then(|| format!(".prova/{inner}"))
}

/// The name in the workspace of an exercise's file, an exam or the editor's manifest, in whatever folder it
/// came.
fn visible_name(name: &str, text: &str) -> Option<String> {
    // A browser or the student may have renamed a downloaded exam.
    if let Ok(exam) = ExamFile::parse(text) {
        return Some(exam.code().file_name());
    }
    let parts: Vec<&str> = name.rsplit('/').collect();
    match parts.as_slice() {
        [file, id, ..] if is_exercise(id) && !file.is_empty() => {
            Some(format!("{WORKSPACE_DIR}/{id}/{file}"))
        }
        [file, ..] if is_exam_file(file) || *file == EDITOR_MANIFEST => Some((*file).to_owned()),
        _ => None,
    }
}

impl BrowserHost {
    pub(crate) fn import_files(&mut self, files: Vec<(String, DecodedFile)>) {
        let lang = self.lang();
        let (mut lines, mut imported, mut is_bad) = (Vec::new(), Vec::new(), false);
        for (name, decoded) in files {
            if name.ends_with(HISTORY_FILE) {
                self.merge_history(&decoded.text);
                continue;
            }
            let hidden = hidden_name(&name);
            let warning = decoded.warning(&name, lang);
            let text = decoded.text;
            let outcome = if let Some(kind) = progress_file_for(&text).filter(|_| hidden.is_none())
            {
                self.import_progress(kind, &text)
            } else if let Some(stored) = hidden.or_else(|| visible_name(&name, &text)) {
                if let Some(line) = unreadable_line(&text, false) {
                    let reason =
                        InputLimitMessage::NotUtf8.fill(lang, &[("line", line.to_string())]);
                    lines.push(format!("{name}: {reason}"));
                    is_bad = true;
                    continue;
                }
                is_bad |= warning.is_some();
                lines.extend(warning);
                imported.push((stored, text));
                continue;
            } else {
                WebMessage::NotImported
            };
            is_bad |= outcome != WebMessage::Merged;
            lines.push(outcome.fill(lang, &[("file", &name)]));
        }

        let preferred = self.exercises_improved_by(&imported);
        for (name, text) in &imported {
            let is_preferred = exercise_of(name).is_some_and(|id| preferred.contains(id));
            lines.extend(self.import_file(name, text, is_preferred));
        }
        self.store.migrate_chapter_edits();
        if !imported.is_empty() {
            lines.push(WebMessage::Imported.fill(lang, &[("count", imported.len().to_string())]));
        }
        self.show_message(lines.join("\n"), is_bad);
        self.list_contents();
    }

    fn has_other_text(&self, name: &str, text: &str) -> bool {
        self.store.user_text(name).is_some_and(|current| current != text)
    }

    /// The exercises whose imported answer is better than a different one in the workspace.
    fn exercises_improved_by<'f>(&self, files: &'f [(String, String)]) -> BTreeSet<&'f str> {
        let conflicts = files.iter().filter(|(name, text)| self.has_other_text(name, text));
        let mut ids: BTreeSet<&str> = conflicts.filter_map(|(name, _)| exercise_of(name)).collect();
        ids.retain(|id| {
            let exercise = localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value);
            exercise.is_some_and(|exercise| self.is_improved_by(&exercise, files))
        });
        ids
    }

    /// An answer with work is better than one without, and one that passes is better than one that fails.
    fn is_improved_by(&self, exercise: &Exercise, files: &[(String, String)]) -> bool {
        let folder = workspace_path(exercise, "");
        let mut merged = InMemorySources::new();
        for (name, text) in self.store.files_in(&folder) {
            merged = merged.with(name.clone(), text.clone());
        }
        for (name, text) in files.iter().filter(|(name, _)| name.starts_with(&folder)) {
            merged = merged.with(name.clone(), text.clone());
        }
        if !has_work(exercise, &self.store) {
            return has_work(exercise, &merged);
        }
        let record = self.app.progress().exercises.get(&exercise.id);
        let solved_by = record.map_or("", |record| &record.solved_by);
        !answer_passes(exercise, &self.store, solved_by)
            && answer_passes(exercise, &merged, solved_by)
    }

    /// Stores an imported file. If the workspace has another text under its name, returns a notice that says
    /// where both are.
    fn import_file(&mut self, name: &str, text: &str, is_preferred: bool) -> Option<String> {
        let present = self.store.user_text(name).filter(|present| *present != text);
        let Some(present) = present.map(str::to_owned) else {
            self.adopt_import(name, text);
            return None;
        };
        if let Some(original) = kept_version_of(name) {
            self.store.keep_version(original, IMPORTED_SUFFIX, text);
            return None;
        }
        if name.starts_with(SESSION_STEM) {
            if self.store.files_in(SESSION_STEM).iter().all(|(_, stored)| *stored != text) {
                self.store.store_file_only(&self.store.unused_name(SESSION_STEM, ".ron"), text);
            }
            return None;
        }
        // The task's text and its fingerprint are not the learner's work, so they get no kept
        // version. They are imported only if the imported answer is preferred.
        if exercise_of(name).is_some() && [TASK_FILE, FINGERPRINT_FILE].contains(&file_name(name)) {
            if is_preferred {
                self.adopt_import(name, text);
            }
            return None;
        }

        let replacement = if is_exam_file(name) {
            preferred_exam(&present, text)
        } else {
            (is_preferred || run_has_steps(name, text) && !run_has_steps(name, &present))
                .then(|| text.to_owned())
        };
        let (message, aside) = match replacement {
            Some(replacement) => {
                let aside = self.store.keep_version(name, REPLACED_SUFFIX, &present);
                self.adopt_import(name, &replacement);
                (WebMessage::ImportPreferred, aside)
            }
            None => {
                (WebMessage::ImportConflict, self.store.keep_version(name, IMPORTED_SUFFIX, text))
            }
        };
        Some(message.fill(self.lang(), &[("file", name), ("aside", &aside)]))
    }

    fn adopt_import(&mut self, name: &str, text: &str) {
        if self.store.user_text(name) != Some(text) {
            self.store.store_file_only(name, text);
            self.grader.on_file_changed(name, &mut self.app, &self.store, false);
        }
    }
}
