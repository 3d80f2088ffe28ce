//! The public methods of [`App`] that delegate to one of its parts.

use crate::course::LearnerProgress;
use crate::course::exercise_revision::RevisionStatus;
use crate::course::lesson_progress::LessonProgress;
use crate::course::notes_appendix::NOTES_APPENDIX;
use crate::course::practice::ReachedChapter;
use crate::dashboard::effective_keymap::{Keymap, MessageFormatter};
use crate::dashboard::page_model::{Role, Target};
use crate::ui_texts::Lang;

use crate::dashboard::app::screen::build_screen::PageCache;
use crate::dashboard::app::{App, GradingUpdate};

impl App {
    /// The current key bindings.
    pub fn keys(&self) -> &Keymap {
        &self.ui.keys
    }

    /// Replaces the key bindings.
    pub fn set_keys(&mut self, keys: Keymap) {
        self.ui.keys = keys;
        self.ui.cache = PageCache::default();
    }

    /// Whether the host is serving the simulated cluster to API clients.
    pub fn is_served(&self) -> bool {
        self.ui.is_served()
    }

    /// Sets the playback speed to a multiple of real time, capped at the maximum.
    pub fn set_speed(&mut self, factor: u32) {
        self.ui.set_speed(factor);
    }

    /// Plays or pauses.
    pub fn set_playing(&mut self, is_playing: bool) {
        self.ui.set_playing(is_playing);
    }

    /// Shows a notice until the next key press.
    pub fn tell(&mut self, role: Role, text: impl Into<String>) {
        self.ui.notify(role, text);
    }

    /// Whether playback is running.
    pub fn is_playing(&self) -> bool {
        self.ui.is_playing()
    }

    /// The user's language and key bindings, for messages that mention a key.
    pub fn words(&self) -> MessageFormatter<'_> {
        self.ui.words()
    }

    /// Opens an exercise and asks the host to create and watch its files.
    ///
    /// Errors: the exercise does not exist or its definition is invalid.
    pub fn sit(&mut self, id: &str) -> Result<(), String> {
        self.exercises.open(&mut self.ui, &mut self.kubectl, id)
    }

    /// Sets the exercise revision detected from the learner's folder. Call this before grading.
    pub fn set_revision(&mut self, folder: RevisionStatus) {
        self.exercises.set_revision(folder);
    }

    /// Handles a grading update. The host drops updates for an exercise that is no longer open.
    pub fn news(&mut self, update: GradingUpdate) {
        self.exercises.on_grading_update(&mut self.ui, &mut self.kubectl, update);
    }

    /// Returns the name that the answer file `file` uses for a question of the open exercise.
    pub fn question_in<'a>(&'a self, name: &'a str, file: &str) -> &'a str {
        self.exercises.question_name(name, file)
    }

    /// The exercise progress, for the host to save.
    pub fn progress(&self) -> &LearnerProgress {
        self.exercises.progress()
    }

    /// The id of the open exercise.
    pub fn current_exercise_id(&self) -> Option<&str> {
        self.exercises.open_exercise()
    }

    /// Merges progress from another source, keeping the better records.
    pub fn merge_progress(&mut self, other: &LearnerProgress) {
        self.exercises.merge_progress(&mut self.ui, other);
    }

    /// Restores the lesson progress saved by earlier sessions.
    pub fn set_lesson_progress(&mut self, lessons: LessonProgress) {
        self.exercises.lesson_chapter = ReachedChapter::in_lessons(&lessons);
        self.lessons.set_lessons(lessons);
    }

    /// Returns the lesson progress if it has changed since the last call.
    pub fn take_unsaved_lessons(&mut self) -> Option<&LessonProgress> {
        self.lessons.unsaved_lessons()
    }

    /// The language, if the user has switched it since the last call.
    pub fn take_unsaved_language(&mut self) -> Option<Lang> {
        self.lessons.unsaved_language(&self.ui)
    }

    /// Opens `chapter`, which may also name the appendix on the original course notes. With `None`, opens the
    /// step where the learner left off.
    pub fn resume_course(&mut self, chapter: Option<&str>) {
        if chapter == Some(NOTES_APPENDIX) {
            self.close_scenario();
            return self.open_notes_target(&Target::Named(NOTES_APPENDIX.to_owned()));
        }
        self.with_lessons(|lessons, cx| lessons.resume_course(cx, chapter));
    }

    /// Opens a chapter at its first quiz question, without recording progress.
    pub fn open_quiz(&mut self, chapter: &str) {
        self.with_lessons(|lessons, cx| lessons.open_quiz(cx, chapter));
    }

    /// Whether a seek is in progress.
    pub fn is_chasing(&self) -> bool {
        self.lessons.is_seeking(&self.ui)
    }

    /// The ID of the open chapter.
    pub fn current_chapter_id(&self) -> Option<&str> {
        self.lessons.open_chapter_id()
    }

    /// The progress in the lessons.
    pub fn lessons(&self) -> &LessonProgress {
        self.lessons.lessons()
    }
}
