//! The public methods of [`App`] that delegate to one of its parts.

use crate::course::LearnerProgress;
use crate::course::exercise_revision::RevisionStatus;
use crate::course::lesson_progress::LessonProgress;
use crate::dashboard::effective_keymap::{Keymap, Words};
use crate::dashboard::page_model::Role;
use crate::texts::Lang;

use super::build_screen::Cache;
use super::{App, News};

impl App {
    /// Which key does what.
    #[must_use]
    pub fn keys(&self) -> &Keymap {
        &self.ui.keys
    }

    /// The keys are others from now on.
    pub fn set_keys(&mut self, keys: Keymap) {
        self.ui.keys = keys;
        self.ui.cache = Cache::default();
    }

    /// Whether the host serves the timeline.
    #[must_use]
    pub fn is_served(&self) -> bool {
        self.ui.is_served()
    }

    /// Sets the pace to a multiple of real time, at most to the fastest pace.
    pub fn set_speed(&mut self, factor: u32) {
        self.ui.set_speed(factor);
    }

    /// Plays or pauses.
    pub fn set_playing(&mut self, is_playing: bool) {
        self.ui.set_playing(is_playing);
    }

    /// A word for the reader, until the next key.
    pub fn tell(&mut self, role: Role, text: impl Into<String>) {
        self.ui.tell(role, text);
    }

    /// A run plays.
    #[must_use]
    pub fn is_playing(&self) -> bool {
        self.ui.is_playing()
    }

    /// The reader's language and keys, for texts that name a key.
    #[must_use]
    pub fn words(&self) -> Words<'_> {
        self.ui.words()
    }

    /// Opens an exercise; the host is asked to lay out its files and to watch them.
    ///
    /// Errors: there is none of this id, or its own file is broken, in words.
    pub fn sit(&mut self, id: &str) -> Result<(), String> {
        self.exercises.sit(&mut self.ui, &mut self.kubectl, id)
    }

    /// The revision of the exercise that the learner's folder shows, before its file is judged.
    #[doc(hidden)]
    pub fn set_revision(&mut self, folder: RevisionStatus) {
        self.exercises.set_revision(folder);
    }

    /// What became of the learner's file; news of an exercise that is no longer open is dropped by
    /// the host.
    pub fn news(&mut self, news: News) {
        self.exercises.news(&mut self.ui, &mut self.kubectl, news);
    }

    /// What a question of the open exercise is called in this file of answers.
    #[must_use]
    pub fn question_in<'a>(&'a self, name: &'a str, file: &str) -> &'a str {
        self.exercises.question_in(name, file)
    }

    /// The progress, for the host to write.
    #[must_use]
    pub fn progress(&self) -> &LearnerProgress {
        self.exercises.progress()
    }

    /// The id of the open exercise.
    #[must_use]
    #[doc(hidden)]
    pub fn open_exercise(&self) -> Option<&str> {
        self.exercises.open_exercise()
    }

    /// Takes in whatever is better in a progress from elsewhere.
    #[doc(hidden)]
    pub fn take_progress(&mut self, other: &LearnerProgress) {
        self.exercises.take_progress(&mut self.ui, other);
    }

    /// Gives the dashboard what earlier sessions stored of the lessons.
    #[doc(hidden)]
    pub fn set_lessons(&mut self, lessons: LessonProgress) {
        self.lessons.set_lessons(lessons);
    }

    /// The progress in the lessons, if it has changed since the last call.
    #[doc(hidden)]
    pub fn unsaved_lessons(&mut self) -> Option<&LessonProgress> {
        self.lessons.unsaved_lessons()
    }

    /// The language, if the user has switched it since the last call.
    #[doc(hidden)]
    pub fn unsaved_language(&mut self) -> Option<Lang> {
        self.lessons.unsaved_language(&self.ui)
    }

    /// Opens the guided path where the learner stopped, or in the chapter of this id.
    #[doc(hidden)]
    pub fn resume_course(&mut self, chapter: Option<&str>) {
        self.with_lessons(|lessons, cx| lessons.resume_course(cx, chapter));
    }

    /// Opens a chapter at the first question of its quiz. Looking alone records nothing.
    #[doc(hidden)]
    pub fn open_quiz(&mut self, chapter: &str) {
        self.with_lessons(|lessons, cx| lessons.open_quiz(cx, chapter));
    }

    /// The reader waits for a moment that is being played to.
    #[must_use]
    pub fn is_chasing(&self) -> bool {
        self.lessons.is_chasing(&self.ui)
    }

    /// The id of the chapter that the guided path is in.
    #[must_use]
    #[doc(hidden)]
    pub fn open_chapter_id(&self) -> Option<&str> {
        self.lessons.open_chapter_id()
    }

    /// The progress in the lessons.
    #[must_use]
    #[doc(hidden)]
    pub fn lessons(&self) -> &LessonProgress {
        self.lessons.lessons()
    }
}
