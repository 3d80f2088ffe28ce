//! Loads stored progress and merges it with progress from other tabs and imported files.
//!
//! Invariant: a stored file is never overwritten, only merged or renamed as a backup.

use prova_course::LearnerProgress;
use prova_course::learner_progress::{VERSION, parse};
use prova_course::lesson_progress::LessonProgress;
use prova_course::progress_recovery::recover_progress;
use prova_dashboard::hosting::{self, LESSONS_FILE, PROGRESS_FILE};
use prova_scenario::format_version::NewerFormatVersion;
use prova_ui_texts::Key as _;

use crate::history::HISTORY_FILE;
use crate::host::BrowserHost;
use crate::texts::WebMessage;
use crate::workspace::{DASHBOARD_FOLDER, user_file_name};

/// If `text` is exercise or lesson progress, returns the name of its storage file.
pub(crate) fn progress_file_for(text: &str) -> Option<&'static str> {
    let has_field = |field: &str| text.lines().any(|line| line.trim_start().starts_with(field));
    let is_ron = text.trim_start().starts_with('(') && has_field("version:");
    [("exercises:", PROGRESS_FILE), ("chapters:", LESSONS_FILE)]
        .into_iter()
        .find_map(|(field, file)| (is_ron && has_field(field)).then_some(file))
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
        self.store.update_cache(name, text.clone());
        match name {
            PROGRESS_FILE | LESSONS_FILE if is_removed => {}
            HISTORY_FILE if conflict => self.merge_history(&text.unwrap_or_default()),
            HISTORY_FILE if is_removed => self.app.restore_prompt_history(Vec::new()),
            HISTORY_FILE => self.load_history(),
            PROGRESS_FILE => self.merge_progress(),
            LESSONS_FILE => self.merge_lessons(conflict),
            _ => {
                if let Some(exercise) = &self.grader.exercise {
                    let Ok(()) = hosting::create_exercise_files(exercise, &mut self.store);
                }
                self.grader.on_file_changed(name, &mut self.app, &self.store, false);
                self.follow_session(name);
                if let Some(short) = user_file_name(DASHBOARD_FOLDER, name) {
                    self.update_prompt_copy(short);
                }
            }
        }
    }

    pub(crate) fn import_progress(&mut self, kind: &str, text: &str) -> Result<(), WebMessage> {
        if NewerFormatVersion::from_text(text, VERSION).is_some() {
            return Err(WebMessage::NewerVersion);
        } else if kind == PROGRESS_FILE {
            let progress = parse(kind, text).value.ok_or(WebMessage::Unreadable)?;
            self.app.merge_progress(&progress);
            self.merge_progress();
        } else {
            let mut lessons = LessonProgress::parse(text).ok_or(WebMessage::Unreadable)?;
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
        Ok(())
    }
}
