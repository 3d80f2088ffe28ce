//! Restores a learner's saved position in a lesson after the chapter has been edited.
//!
//! A step's number is saved with an anchor that identifies the step by content: its kind and name, and the
//! longest words at the start of its English text. Release 0.2.0 saved only the number, so the anchors for
//! its steps are looked up in a table. Release 0.1.0 saved no step numbers. A passage that was rewritten or
//! moved to another bookmark is listed in `moved-passages.txt`.

use std::cmp::Reverse;
use std::sync::OnceLock;

use crate::kernel::{OrderedMap, StableSort as _};
use crate::simulation_texts::Lang;

use super::lesson_steps::{LessonStep, WatchStep, load_lesson};
use super::markdown_to_blocks::TextBlock;
use crate::assets::embedded_assets::{chapter_paths, is_by_teacher};

const RELEASED_ANCHORS: &str = include_str!("lesson-steps-0.2.0.txt");
const MOVED_PASSAGES: &str = include_str!("moved-passages.txt");
const OPENING_WORDS: usize = 30;
const ANCHOR_WORDS: usize = 10;
const STEM_BYTES: usize = 6;
/// A step matches an anchor if it has the same name or contains at least this many of the anchor's words.
/// With a lower threshold, unrelated steps could match by chance.
const MIN_SCORE: usize = 8;

struct StepWords {
    key: String,
    /// Distinct ASCII words, in reading order.
    words: Vec<String>,
}

impl StepWords {
    fn of(step: &LessonStep, heading: Option<&String>) -> StepWords {
        let (key, texts) = match step {
            LessonStep::Read(blocks) => ("read".to_owned(), block_texts(blocks)),
            LessonStep::Predict(prediction) => (format!("predict:{}", prediction.name), vec![]),
            LessonStep::Watch(WatchStep { answers: Some(prediction), .. }) => {
                (format!("result:{}", prediction.name), vec![])
            }
            LessonStep::Watch(WatchStep { scenario, to, passage, .. }) => (
                format!("watch:{scenario}:{}", to.as_deref().unwrap_or_default()),
                block_texts(passage),
            ),
            LessonStep::Kubectl(step) => (
                format!("kubectl:{}:{}", step.moment.scenario, step.moment.bookmark),
                step.lines.iter().chain([&step.before]).chain(&step.after).collect(),
            ),
            LessonStep::Figure(figure) => (format!("figure:{}", figure.id), vec![]),
            LessonStep::Exercise(id) => (format!("exercise:{id}"), vec![]),
            LessonStep::Question(question) => (format!("question:{}", question.id), vec![]),
            LessonStep::Summary => ("summary".to_owned(), vec![]),
        };
        let mut words = Vec::new();
        for word in heading
            .into_iter()
            .chain(texts)
            .flat_map(|text| text.split(|ch: char| !ch.is_ascii_alphabetic()))
        {
            let word = word.to_ascii_lowercase();
            if word.len() > 3 && !words.contains(&word) {
                words.push(word);
            }
        }
        StepWords { key: key.replace(' ', "_"), words }
    }

    fn anchor(&self) -> String {
        let mut words: Vec<&String> = self.words.iter().take(OPENING_WORDS).collect();
        words.stable_sort_by_key(|word| Reverse(word.len()));
        let stems = words.iter().take(ANCHOR_WORDS).map(|word| &word[..word.len().min(STEM_BYTES)]);
        std::iter::once(self.key.as_str()).chain(stems).collect::<Vec<_>>().join(" ")
    }

    fn score(&self, anchor: &str) -> usize {
        let mut parts = anchor.split(' ');
        // A step with the anchor's name wins even against one that took over all its words.
        let weight = if self.key == "read" { 1 } else { ANCHOR_WORDS + 1 };
        usize::from(parts.next() == Some(&self.key)) * weight
            + parts.filter(|stem| self.words.iter().any(|word| word.starts_with(stem))).count()
    }
}

fn block_texts(blocks: &[TextBlock]) -> Vec<&String> {
    let texts = blocks.iter().flat_map(|block| match block {
        TextBlock::Heading(_, text)
        | TextBlock::Text(text)
        | TextBlock::Item(text)
        | TextBlock::Quote(text) => std::slice::from_ref(text),
        TextBlock::Code(texts) | TextBlock::Row(texts) => texts,
        TextBlock::Exercise(_) | TextBlock::Quiz(_) => &[],
    });
    texts.collect()
}

/// The steps of a built-in chapter. They are cached, because progress is saved at every step.
fn steps_of(chapter: &str) -> Option<&'static [StepWords]> {
    static CACHE: OnceLock<OrderedMap<String, OnceLock<Vec<StepWords>>>> = OnceLock::new();
    let cache = CACHE.get_or_init(|| {
        let paths = chapter_paths().into_iter().filter(|path| !is_by_teacher(path));
        paths.map(|path| (path, OnceLock::new())).collect()
    });
    Some(cache.get(&format!("book/src/{chapter}.md"))?.get_or_init(|| {
        let Some(Ok(lesson)) = load_lesson(chapter, Lang::En) else { return Vec::new() };
        let steps = lesson.steps.iter().enumerate();
        steps.map(|(index, step)| StepWords::of(step, lesson.headings.get(&index))).collect()
    }))
}

/// The anchor to store with the number of a step. The first step needs no anchor.
pub(crate) fn anchor(chapter: &str, step: usize) -> Option<String> {
    (step > 0).then(|| steps_of(chapter))??.get(step).map(StepWords::anchor)
}

/// Pairs of the start of an earlier anchor and the anchor that replaces it.
fn moved_passages() -> impl Iterator<Item = (&'static str, &'static str)> {
    MOVED_PASSAGES.lines().filter_map(|line| line.split_once(" -> "))
}

/// The scenarios and bookmarks under which earlier releases showed the scene at this bookmark.
pub fn former_bookmarks(scenario: &str, bookmark: &str) -> Vec<(&'static str, String)> {
    let key = format!("watch:{scenario}:{}", bookmark.replace(' ', "_"));
    let former = moved_passages().filter(|(_, new)| *new == key);
    let former = former.filter_map(|(old, _)| old.strip_prefix("watch:")?.split_once(':'));
    former.map(|(scenario, bookmark)| (scenario, bookmark.replace('_', " "))).collect()
}

/// The current number of a step that was stored with an earlier version of the chapter.
pub(crate) fn locate(chapter: &str, step: usize, anchor: Option<&str>) -> usize {
    let Some(steps) = (step > 0).then(|| steps_of(chapter)).flatten() else { return step };
    let find = |anchor: &str| {
        let is_moved =
            |(old, _): &(&str, &str)| format!("{anchor} ").starts_with(&format!("{old} "));
        let anchor = moved_passages().find(is_moved).map_or(anchor, |(_, new)| new);
        let scores = steps.iter().map(|words| words.score(anchor)).enumerate();
        let (index, score) =
            scores.max_by_key(|(index, score)| (*score, Reverse(index.abs_diff(step))))?;
        (score >= MIN_SCORE.min(anchor.split(' ').count())).then_some(index)
    };
    if let Some(anchor) = anchor {
        return find(anchor).unwrap_or(step);
    }
    let released = RELEASED_ANCHORS.lines().skip_while(|line| *line != chapter).skip(1);
    let released: Vec<&str> =
        released.take_while(|line| !line.is_empty()).take(step.saturating_add(1)).collect();
    // If the passage was removed, continue after the nearest earlier passage that still exists.
    let mut earlier = released.iter().rev().enumerate();
    earlier.find_map(|(gone, anchor)| Some(find(anchor)? + gone.min(1))).unwrap_or(step)
}
