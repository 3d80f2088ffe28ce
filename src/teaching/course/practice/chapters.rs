//! The chapters that a learner has reached, and the practice topics that they cover.

use crate::saved_progress::learner_progress::{ExerciseState, LearnerProgress};
use crate::saved_progress::lesson_progress::{ChapterRecord, LessonProgress};
use crate::simulation_texts::{Key as _, Lang};

use super::messages::PracticeText;

/// The chapter that completes what a topic's causes need.
const TOPIC_CHAPTERS: [(&str, u8); 16] = [
    ("images", 3),
    ("access", 4),
    ("scheduling", 6),
    ("probes", 7),
    ("resources", 7),
    ("services", 9),
    ("config", 10),
    ("dns", 10),
    ("nodes", 14),
    ("rollouts", 15),
    ("storage", 16),
    ("scaling", 17),
    ("jobs", 19),
    ("pods", 20),
    ("ingress", 21),
    ("network", 21),
];
/// A newcomer practises the topics up to this chapter. Level 3 needs two topics.
const FIRST_CHAPTERS: u8 = 4;

/// The number of the furthest chapter that a learner has reached, or 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReachedChapter(u8);

impl ReachedChapter {
    pub fn in_lessons(lessons: &LessonProgress) -> ReachedChapter {
        let chapters = lessons.chapters.iter();
        let begun = chapters.filter(|(_, record)| **record != ChapterRecord::default());
        ReachedChapter(0).or_any_of(begun.map(|(id, _)| id).chain([&lessons.last]))
    }

    /// Also counts the chapters of the exercises that the learner has tried.
    #[must_use]
    pub fn with_exercises(self, progress: &LearnerProgress) -> ReachedChapter {
        let records = progress.exercises.iter();
        let tried = records.filter(|(_, record)| record.state != ExerciseState::New);
        self.or_any_of(tried.map(|(id, _)| id))
    }

    fn or_any_of<'i>(self, ids: impl Iterator<Item = &'i String>) -> ReachedChapter {
        let numbers = ids.filter_map(|id| id.split('-').next()?.parse().ok());
        ReachedChapter(numbers.fold(self.0, u8::max))
    }

    /// The last chapter whose topics are drawn.
    pub fn last_drawn(self) -> u8 {
        self.0.max(FIRST_CHAPTERS)
    }

    /// A teacher's own topic belongs to no chapter, so it is always covered.
    pub fn covers(self, topic: &str) -> bool {
        TOPIC_CHAPTERS.iter().all(|(name, chapter)| *name != topic || *chapter <= self.last_drawn())
    }

    /// Tells the learner where incidents without a topic come from.
    pub fn notice(self, lang: Lang) -> String {
        let is_new = self.0 < FIRST_CHAPTERS;
        let key = if is_new { PracticeText::FirstChapters } else { PracticeText::ReachedChapters };
        key.fill(lang, &[("chapter", self.last_drawn().to_string())])
    }
}
