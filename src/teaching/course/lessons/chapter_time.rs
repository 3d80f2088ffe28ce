//! The time that a chapter takes: the author's estimate for the lesson, and the sum over its exercises.

use crate::simulation_texts::{Key as _, Lang};

use super::chapter::{FrontMatter, chapter_source};
use super::optional_sections::optional_exercises;
use crate::assets::embedded_assets;
use crate::exercises::exercise_schema;

crate::texts! {
    /// The parts of a chapter's stated time.
    pub enum ChapterTimeText {
        Lesson { tr: "ders yaklaşık {minutes} dk", en: "lesson about {minutes} min" },
        Exercises { tr: "alıştırmalar {minutes} dk", en: "exercises {minutes} min" },
        WithOptional {
            tr: "alıştırmalar {minutes} dk (+{optional} dk isteğe bağlı)",
            en: "exercises {minutes} min (+{optional} min optional)",
        },
    }
}

/// The durations of a chapter's parts, in minutes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ChapterTime {
    pub lesson: u32,
    /// The exercises that are not optional.
    pub exercises: u32,
    pub optional_exercises: u32,
}

impl ChapterTime {
    /// Computes the times of the chapter `text`. `read` returns the file at a path in the repository.
    pub fn of(head: &FrontMatter, text: &str, read: impl Fn(&str) -> Option<String>) -> Self {
        let optional = optional_exercises(text);
        let mut time = ChapterTime { lesson: head.minutes, ..ChapterTime::default() };
        for id in &head.exercises {
            let path = embedded_assets::exercise_file_path(id, "exercise.ron");
            let exercise = read(&path).and_then(|text| exercise_schema::parse(&path, &text).value);
            let sum = if optional.contains(&id.as_str()) {
                &mut time.optional_exercises
            } else {
                &mut time.exercises
            };
            *sum = sum.saturating_add(exercise.map_or(0, |exercise| exercise.minutes));
        }
        time
    }

    /// Computes the times of a chapter of the embedded course, or of the teacher's own.
    pub fn of_embedded(head: &FrontMatter) -> Self {
        let text = chapter_source(&head.id, Lang::Tr).map_or("", |(_, text, _)| text);
        ChapterTime::of(head, text, |path| embedded_assets::text(path).map(str::to_owned))
    }

    /// Formats the times as `lesson about 30 min · exercises 69 min`.
    pub fn text(self, lang: Lang) -> String {
        let lesson = ChapterTimeText::Lesson.fill(lang, &[("minutes", self.lesson.to_string())]);
        let key = match (self.exercises, self.optional_exercises) {
            (0, 0) => return lesson,
            (_, 0) => ChapterTimeText::Exercises,
            (_, _) => ChapterTimeText::WithOptional,
        };
        let args = [
            ("minutes", self.exercises.to_string()),
            ("optional", self.optional_exercises.to_string()),
        ];
        format!("{lesson} · {}", key.fill(lang, &args))
    }
}
