//! The learner's progress in the lessons: position, predictions and quizzes.
//!
//! This is a separate file because the progress repair in release 0.1.0 would treat these records as corrupt
//! exercises.

use std::fmt::Write as _;

use crate::kernel::OrderedMap;
use crate::scenario::syntax_tree::SyntaxNode;
use crate::simulation_texts::escaping::quote_ron_string;

use super::learner_progress::VERSION;
use crate::assets::ron_loader::RonLoader;
use crate::lessons::lesson_positions::{anchor, locate};

/// The result of a prediction or question, ordered from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AnswerOutcome {
    /// The learner answered a prediction that has no correct option.
    Made,
    /// The answer was incorrect.
    Wrong,
    /// The answer was correct.
    Right,
}

impl AnswerOutcome {
    /// Returns `Right` or `Wrong`, depending on `is_right`.
    pub fn of(is_right: bool) -> AnswerOutcome {
        if is_right { AnswerOutcome::Right } else { AnswerOutcome::Wrong }
    }

    fn as_str(self) -> &'static str {
        match self {
            AnswerOutcome::Made => "made",
            AnswerOutcome::Wrong => "wrong",
            AnswerOutcome::Right => "right",
        }
    }
}

/// The progress in one chapter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChapterRecord {
    /// The zero-based index of the step at which the learner stopped.
    pub step: usize,
    /// The index of the furthest step that the learner has reached.
    pub reached: usize,
    /// Whether the learner reached the end of the chapter.
    pub is_read: bool,
    /// The zero-based index of the option that the learner last chose for each prediction.
    pub guesses: OrderedMap<String, usize>,
    /// The result of the first attempt at each prediction.
    pub predictions: OrderedMap<String, AnswerOutcome>,
    /// The best answer to each question of the quiz.
    pub quiz: OrderedMap<String, AnswerOutcome>,
}

impl ChapterRecord {
    /// Records the result of a quiz question, unless an earlier attempt had a better result.
    pub fn answered(&mut self, id: &str, outcome: AnswerOutcome) {
        let best = self.quiz.get(id).map_or(outcome, |previous| outcome.max(*previous));
        self.quiz.insert(id.to_owned(), best);
    }
}

/// The contents of the lesson progress file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LessonProgress {
    /// The chapter in which the learner stopped; empty before the first step.
    pub last: String,
    /// The records, by chapter ID.
    pub chapters: OrderedMap<String, ChapterRecord>,
}

impl LessonProgress {
    /// Returns the record of a chapter, creating it if needed.
    pub fn of(&mut self, id: &str) -> &mut ChapterRecord {
        self.chapters.entry(id.to_owned()).or_default()
    }

    /// Merges newer progress into this record. The newer position in the course is used, and the results from
    /// both are kept.
    pub fn take(&mut self, later: &LessonProgress) {
        if !later.last.is_empty() {
            self.last.clone_from(&later.last);
        }
        for (id, other) in &later.chapters {
            let chapter = self.of(id);
            // Another process may have advanced further in a chapter that is no longer the current chapter
            // in `later`.
            chapter.step =
                if *id == later.last { other.step } else { chapter.step.max(other.step) };
            chapter.reached = chapter.reached.max(other.reached);
            chapter.is_read |= other.is_read;
            for (name, option) in &other.guesses {
                chapter.guesses.insert(name.clone(), *option);
            }
            for (name, outcome) in &other.predictions {
                chapter.predictions.entry(name.clone()).or_insert(*outcome);
            }
            for (question, outcome) in &other.quiz {
                chapter.answered(question, *outcome);
            }
        }
    }

    /// Serializes the progress file.
    pub fn to_text(&self) -> String {
        fn format_map<T>(all: &OrderedMap<String, T>, value: impl Fn(&T) -> String) -> String {
            let pairs = all
                .iter()
                .map(|(key, entry)| format!("{}: {}", quote_ron_string(key), value(entry)));
            format!("{{{}}}", pairs.collect::<Vec<_>>().join(", "))
        }
        let word = |outcome: &AnswerOutcome| quote_ron_string(outcome.as_str());
        let last = quote_ron_string(&self.last);
        let mut out = format!("(\n    version: {VERSION},\n    last: {last},\n    chapters: {{\n");
        for (id, chapter) in &self.chapters {
            let (step, reached, read) = (chapter.step, chapter.reached, chapter.is_read);
            // Writing to a String cannot fail.
            let _ = writeln!(out, "        {}: (", quote_ron_string(id));
            let _ = writeln!(out, "            step: {step}, reached: {reached}, read: {read},");
            for (key, number) in [("step", step), ("reached", reached)] {
                if let Some(anchor) = anchor(id, number) {
                    let _ =
                        writeln!(out, "            {key}_anchor: {},", quote_ron_string(&anchor));
                }
            }
            let _ = writeln!(
                out,
                "            guesses: {},",
                format_map(&chapter.guesses, usize::to_string)
            );
            let _ = writeln!(
                out,
                "            predictions: {},",
                format_map(&chapter.predictions, word)
            );
            let _ =
                writeln!(out, "            quiz: {},\n        ),", format_map(&chapter.quiz, word));
        }
        out + "    },\n)\n"
    }

    /// Parses the file. Returns `None` if it is corrupt or has another format version.
    pub fn parse(text: &str) -> Option<LessonProgress> {
        let mut reading = RonLoader::default();
        let file = reading.add_source_file("", text);
        let tree = reading.parse_tree(file).filter(|_| !reading.diagnostics.has_errors())?;
        tree.get("version")?.int().filter(|version| *version == VERSION)?;
        let last = tree.get("last").and_then(SyntaxNode::text).unwrap_or_default().to_owned();
        let mut chapters = parse_map(&tree, "chapters", parse_record)?;
        for (id, record) in &mut chapters {
            let stored = |key| tree.get("chapters")?.get(id)?.get(key)?.text();
            record.step = locate(id, record.step, stored("step_anchor"));
            record.reached = locate(id, record.reached, stored("reached_anchor"));
        }
        Some(LessonProgress { last, chapters })
    }
}

fn parse_map<T>(
    node: &SyntaxNode,
    key: &str,
    value: impl Fn(&SyntaxNode) -> Option<T>,
) -> Option<OrderedMap<String, T>> {
    let all = node.get(key).map(SyntaxNode::entries).unwrap_or_default().iter();
    all.map(|entry| Some((entry.key.clone(), value(&entry.value)?))).collect()
}

fn parse_record(node: &SyntaxNode) -> Option<ChapterRecord> {
    let number = |node: &SyntaxNode| usize::try_from(node.int()?).ok();
    let outcome = |node: &SyntaxNode| {
        let all = [AnswerOutcome::Made, AnswerOutcome::Wrong, AnswerOutcome::Right];
        all.into_iter().find(|outcome| node.text() == Some(outcome.as_str()))
    };
    Some(ChapterRecord {
        step: node.get("step").map_or(Some(0), number)?,
        reached: node.get("reached").map_or(Some(0), number)?,
        is_read: node.get("read").is_some_and(|read| read.json() == true),
        guesses: parse_map(node, "guesses", number)?,
        predictions: parse_map(node, "predictions", outcome)?,
        quiz: parse_map(node, "quiz", outcome)?,
    })
}
