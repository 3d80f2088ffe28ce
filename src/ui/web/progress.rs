//! Loads stored progress and merges it with progress from other tabs and imported files.
//!
//! Invariant: a stored file is never overwritten, only merged or renamed as a backup.

use std::collections::BTreeSet;

use prova_course::answer_recheck::answer_passes;
use prova_course::embedded_assets::{self, WORKSPACE_DIR};
use prova_course::exercise_schema::localized_exercise;
use prova_course::learner_progress::{VERSION, parse};
use prova_course::lesson_progress::LessonProgress;
use prova_course::progress_recovery::recover_progress;
use prova_course::{LearnerProgress, practice};
use prova_dashboard::hosting::{self, LESSONS_FILE, PROGRESS_FILE};
use prova_scenario::format_version::NewerFormatVersion;
use prova_scenario::source::InMemorySources;
use prova_scenario::text_encoding::{DecodedFile, unreadable_line};
use prova_ui_texts::Key as _;
use prova_ui_texts::Lang;
use prova_ui_texts::diagnostics::input::InputLimitMessage;

use crate::host::BrowserHost;
use crate::store::file_name;
use crate::texts::WebMessage;

/// The manifest that the page's editor stores.
const EDITOR_MANIFEST: &str = "manifest.yaml";

/// If `text` is exercise or lesson progress, returns the name of its storage file.
pub(crate) fn progress_file_for(text: &str) -> Option<&'static str> {
    let has_field = |field: &str| text.lines().any(|line| line.trim_start().starts_with(field));
    let is_ron = text.trim_start().starts_with('(') && has_field("version:");
    [("exercises:", PROGRESS_FILE), ("chapters:", LESSONS_FILE)]
        .into_iter()
        .find_map(|(field, file)| (is_ron && has_field(field)).then_some(file))
}

/// The storage name for an imported exercise file, session, exam or editor manifest, regardless of its source
/// directory.
fn stored_name(name: &str) -> Option<String> {
    let parts: Vec<&str> = name.rsplit('/').collect();
    let is_exercise = |id: &str| {
        embedded_assets::exercise_ids().contains(&id)
            || practice::Request::from_practice_id(id).is_some()
    };
    match parts.as_slice() {
        [file, ".prova", ..] if file.starts_with("oturum") || file.starts_with("workbench-") => {
            Some(format!(".prova/{file}"))
        }
        [file, id, ..] if is_exercise(id) && !file.is_empty() => {
            Some(format!("{WORKSPACE_DIR}/{id}/{file}"))
        }
        [file, ..] if file.starts_with("exam-") && file.ends_with(".json") => {
            Some((*file).to_owned())
        }
        [EDITOR_MANIFEST, ..] => Some(EDITOR_MANIFEST.to_owned()),
        _ => None,
    }
}

/// The ID of the exercise to which a stored file belongs.
fn exercise_of(name: &str) -> Option<&str> {
    name.strip_prefix(WORKSPACE_DIR)?.split('/').nth(1)
}

impl BrowserHost {
    /// Parses a stored file, or returns `None` for a newer format. A corrupt file is renamed and passed to
    /// `recover`.
    fn load_or_recover_file<T: Default>(
        &mut self,
        file: &'static str,
        read: fn(&str) -> Option<T>,
        recover: fn(&str) -> T,
    ) -> Option<T> {
        let Some(text) = self.store.text(file).map(str::to_owned) else {
            return Some(T::default());
        };
        if NewerFormatVersion::from_text(&text, VERSION).is_some() {
            if self.refused.insert(file) {
                self.warn(WebMessage::NewerVersion.fill(self.lang(), &[("file", file)]));
            }
            return None;
        }
        read(&text).or_else(|| {
            let backup = self.store.rename_with_suffix(file, ".bozuk")?;
            self.warn(
                WebMessage::BackedUp.fill(self.lang(), &[("file", file), ("aside", &backup)]),
            );
            Some(recover(&text))
        })
    }

    fn update_progress(&mut self, change: impl FnOnce(&mut LearnerProgress, &LearnerProgress)) {
        let recover = |text: &str| recover_progress(PROGRESS_FILE, text.as_bytes()).progress;
        let read = |text: &str| parse(PROGRESS_FILE, text).value;
        let Some(mut stored) = self.load_or_recover_file(PROGRESS_FILE, read, recover) else {
            return;
        };
        let before = self.store.text(PROGRESS_FILE).map(|_| stored.clone()).unwrap_or_default();
        change(&mut stored, self.app.progress());
        if stored != before {
            self.store.store_with_starter_files(PROGRESS_FILE, &stored.to_text());
        }
        self.app.merge_progress(&stored);
    }

    /// Stores the record of one exercise.
    pub(crate) fn save_record(&mut self, id: &str) {
        self.update_progress(|stored, current| {
            hosting::merge_exercise_progress(stored, current, id)
        });
    }

    /// Merges the stored and in-memory progress in both directions.
    pub(crate) fn merge_progress(&mut self) {
        self.update_progress(LearnerProgress::merge);
    }

    /// Merges lesson progress, keeping this tab's position. Saves only if `should_save`, so that two tabs do
    /// not trigger each other forever.
    pub(crate) fn merge_lessons(&mut self, should_save: bool) {
        let stored = self.load_or_recover_file(LESSONS_FILE, LessonProgress::parse, |_| {
            LessonProgress::default()
        });
        let Some(mut merged) = stored else { return };
        merged.take(self.app.lessons());
        if should_save {
            self.store.store_with_starter_files(LESSONS_FILE, &merged.to_text());
        }
        self.app.set_lesson_progress(merged);
    }

    /// The chapter at which a reload would resume.
    pub(crate) fn stored_chapter(&self) -> Option<String> {
        Some(LessonProgress::parse(self.store.text(LESSONS_FILE)?)?.last)
    }

    /// Handles a file change made by another tab.
    pub(crate) fn on_storage_changed(&mut self, name: &str, text: Option<String>, conflict: bool) {
        let is_removed = text.is_none();
        self.store.update_cache(name, text);
        match name {
            PROGRESS_FILE | LESSONS_FILE if is_removed => {}
            PROGRESS_FILE => self.merge_progress(),
            LESSONS_FILE => self.merge_lessons(conflict),
            _ => {
                if let Some(exercise) = &self.grader.exercise {
                    let Ok(()) = hosting::create_exercise_files(exercise, &mut self.store);
                }
                self.grader.on_file_changed(name, &mut self.app, &self.store, false);
            }
        }
    }

    /// Merges files from the CLI or from an export into browser storage.
    pub(crate) fn import_files(&mut self, files: Vec<(String, DecodedFile)>) {
        let (lang, mut lines, mut imported, mut is_bad) =
            (self.lang(), Vec::new(), Vec::new(), false);
        for (name, decoded) in files {
            if stored_name(&name).is_some() {
                if let Some(line) = unreadable_line(&decoded.text, false) {
                    let reason =
                        InputLimitMessage::NotUtf8.fill(lang, &[("line", line.to_string())]);
                    lines.push(format!("{name}: {reason}"));
                    is_bad = true;
                    continue;
                }
                lines.extend(decoded.warning(&name, lang));
                is_bad |= decoded.has_invalid_bytes;
            }
            let text = decoded.text;
            let is_copy = file_name(&name).contains(".bozuk");
            let outcome = match (progress_file_for(&text).filter(|_| !is_copy), stored_name(&name))
            {
                (Some(kind), _) => self.import_progress(kind, &text),
                (None, Some(stored)) => {
                    imported.push((stored, text));
                    continue;
                }
                (None, None) => WebMessage::NotImported,
            };
            is_bad |= outcome != WebMessage::Merged;
            lines.push(outcome.fill(lang, &[("file", &name)]));
        }
        let preferred = self.exercises_solved_by_import(&imported);
        for (name, text) in &imported {
            let is_preferred = exercise_of(name).is_some_and(|id| preferred.contains(id));
            lines.extend(self.import_user_file(name, text, is_preferred));
        }
        if !imported.is_empty() {
            lines.push(WebMessage::Imported.fill(lang, &[("count", imported.len().to_string())]));
        }
        self.show_message(lines.join("\n"), is_bad);
    }

    fn import_progress(&mut self, kind: &str, text: &str) -> WebMessage {
        if NewerFormatVersion::from_text(text, VERSION).is_some() {
            return WebMessage::NewerVersion;
        } else if kind == PROGRESS_FILE {
            let Some(progress) = parse(kind, text).value else { return WebMessage::Unreadable };
            self.app.merge_progress(&progress);
            self.merge_progress();
        } else {
            let Some(mut lessons) = LessonProgress::parse(text) else {
                return WebMessage::Unreadable;
            };
            // An older copy must not overwrite local predictions or their results.
            let mut current = self.app.lessons().clone();
            lessons.last.retain(|_| current.last.is_empty());
            for (id, local) in &current.chapters {
                lessons.of(id).guesses.retain(|name, _| !local.guesses.contains_key(name));
            }
            current.take(&lessons);
            self.app.set_lesson_progress(current);
            self.merge_lessons(true);
        }
        WebMessage::Merged
    }

    fn has_other_text(&self, name: &str, text: &str) -> bool {
        self.store.user_text(name).is_some_and(|current| current != text)
    }

    /// The exercises whose imported answer passes, while the stored one does not.
    fn exercises_solved_by_import<'f>(&self, files: &'f [(String, String)]) -> BTreeSet<&'f str> {
        let conflicts = files.iter().filter(|(name, text)| self.has_other_text(name, text));
        let mut ids: BTreeSet<&str> = conflicts.filter_map(|(name, _)| exercise_of(name)).collect();
        ids.retain(|id| {
            let Some(exercise) = localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value)
            else {
                return false;
            };
            let mut merged = InMemorySources::new();
            for (name, text) in self.store.files_in(&format!("{WORKSPACE_DIR}/{id}/")) {
                merged = merged.with(name.clone(), text.clone());
            }
            for (name, text) in files.iter().filter(|(name, _)| exercise_of(name) == Some(*id)) {
                merged = merged.with(name.clone(), text.clone());
            }
            let record = self.app.progress().exercises.get(*id);
            let solved_by = record.map_or("", |record| &record.solved_by);
            !answer_passes(&exercise, &self.store, solved_by)
                && answer_passes(&exercise, &merged, solved_by)
        });
        ids
    }

    /// Stores an imported file. If a stored file of that name differs, keeps both and returns a notice. The stored file
    /// is renamed if `is_preferred` is set, and the imported one otherwise.
    fn import_user_file(&mut self, name: &str, text: &str, is_preferred: bool) -> Option<String> {
        let has_conflict = self.has_other_text(name, text);
        if is_preferred || !has_conflict {
            let backup =
                if has_conflict { self.store.rename_with_suffix(name, ".eski") } else { None };
            self.store.store_file_only(name, text);
            self.grader.on_file_changed(name, &mut self.app, &self.store, false);
            return Some(
                WebMessage::ImportPreferred
                    .fill(self.lang(), &[("file", name), ("aside", &backup?)]),
            );
        }
        let preferred = format!("{name}.gelen");
        let is_known = self.store.text(&preferred) == Some(text);
        let backup = if is_known { preferred } else { self.store.unused_name(&preferred, "") };
        self.store.store_file_only(&backup, text);
        Some(WebMessage::ImportConflict.fill(self.lang(), &[("file", name), ("aside", &backup)]))
    }
}
