//! How far a learner is in the lessons: the place, the predictions and the quizzes.
//!
//! It is a file of its own, because release 0.1.0 would take its records for damaged exercises when
//! it repairs a progress file.

use std::fmt::Write as _;

use crate::kernel::OrderedMap;
use crate::scenario::syntax_tree::Node;

use super::learner_progress::{VERSION, quoted};
use super::ron_loader::Reading;

/// How a prediction or a question went, the best last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// A guess was made, and the chapter marks no option as right.
    Made,
    /// Wrong.
    Wrong,
    /// Right.
    Right,
}

impl Outcome {
    /// The outcome of an answer.
    #[must_use]
    pub fn of(is_right: bool) -> Outcome {
        if is_right { Outcome::Right } else { Outcome::Wrong }
    }

    fn word(self) -> &'static str {
        match self {
            Outcome::Made => "made",
            Outcome::Wrong => "wrong",
            Outcome::Right => "right",
        }
    }
}

/// What is known about one chapter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChapterRecord {
    /// The step at which the learner stopped, from 0.
    pub step: usize,
    /// The furthest step.
    pub reached: usize,
    /// The learner came to the end of the text.
    pub is_read: bool,
    /// The option that was last chosen in each prediction, from 0.
    pub guesses: OrderedMap<String, usize>,
    /// How each prediction went the first time.
    pub predictions: OrderedMap<String, Outcome>,
    /// The best answer to each question of the quiz.
    pub quiz: OrderedMap<String, Outcome>,
}

impl ChapterRecord {
    /// Records an answer of the quiz, unless an earlier one was better.
    pub fn answered(&mut self, id: &str, outcome: Outcome) {
        let best = self.quiz.get(id).map_or(outcome, |known| outcome.max(*known));
        self.quiz.insert(id.to_owned(), best);
    }
}

/// The whole file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LessonProgress {
    /// The chapter in which the learner stopped; empty before the first step.
    pub last: String,
    /// By the ids of chapters.
    pub chapters: OrderedMap<String, ChapterRecord>,
}

impl LessonProgress {
    /// The record of a chapter, begun if there is none.
    pub fn of(&mut self, id: &str) -> &mut ChapterRecord {
        self.chapters.entry(id.to_owned()).or_default()
    }

    /// Takes in a later progress. Its place counts, and no result of either is lost.
    pub fn take(&mut self, later: &LessonProgress) {
        if !later.last.is_empty() {
            self.last.clone_from(&later.last);
        }
        for (id, other) in &later.chapters {
            let own = self.of(id);
            // Another program may have gone further in a chapter that `later` has left.
            own.step = if *id == later.last { other.step } else { own.step.max(other.step) };
            own.reached = own.reached.max(other.reached);
            own.is_read |= other.is_read;
            for (name, option) in &other.guesses {
                own.guesses.insert(name.clone(), *option);
            }
            for (name, outcome) in &other.predictions {
                own.predictions.entry(name.clone()).or_insert(*outcome);
            }
            for (question, outcome) in &other.quiz {
                own.answered(question, *outcome);
            }
        }
    }

    /// The text of the file.
    #[must_use]
    pub fn to_text(&self) -> String {
        fn map<T>(all: &OrderedMap<String, T>, value: impl Fn(&T) -> String) -> String {
            let pairs = all.iter().map(|(key, own)| format!("{}: {}", quoted(key), value(own)));
            format!("{{{}}}", pairs.collect::<Vec<_>>().join(", "))
        }
        let word = |outcome: &Outcome| quoted(outcome.word());
        let last = quoted(&self.last);
        let mut out = format!("(\n    version: {VERSION},\n    last: {last},\n    chapters: {{\n");
        for (id, own) in &self.chapters {
            let (step, reached, read) = (own.step, own.reached, own.is_read);
            // Writing to a String cannot fail.
            let _ = writeln!(out, "        {}: (", quoted(id));
            let _ = writeln!(out, "            step: {step}, reached: {reached}, read: {read},");
            let _ = writeln!(out, "            guesses: {},", map(&own.guesses, usize::to_string));
            let _ = writeln!(out, "            predictions: {},", map(&own.predictions, word));
            let _ = writeln!(out, "            quiz: {},\n        ),", map(&own.quiz, word));
        }
        out + "    },\n)\n"
    }

    /// Reads the file; none if it is damaged or of another format version.
    #[must_use]
    pub fn parse(text: &str) -> Option<LessonProgress> {
        let mut reading = Reading::default();
        let file = reading.add("", text);
        let tree = reading.tree(file).filter(|_| !reading.found.has_errors())?;
        tree.get("version")?.int().filter(|version| *version == VERSION)?;
        let last = tree.get("last").and_then(Node::text).unwrap_or_default().to_owned();
        Some(LessonProgress { last, chapters: entries(&tree, "chapters", record)? })
    }
}

fn entries<T>(
    node: &Node,
    key: &str,
    value: impl Fn(&Node) -> Option<T>,
) -> Option<OrderedMap<String, T>> {
    let all = node.get(key).map(Node::entries).unwrap_or_default().iter();
    all.map(|entry| Some((entry.key.clone(), value(&entry.value)?))).collect()
}

fn record(node: &Node) -> Option<ChapterRecord> {
    let number = |node: &Node| usize::try_from(node.int()?).ok();
    let outcome = |node: &Node| {
        let all = [Outcome::Made, Outcome::Wrong, Outcome::Right];
        all.into_iter().find(|outcome| node.text() == Some(outcome.word()))
    };
    Some(ChapterRecord {
        step: node.get("step").map_or(Some(0), number)?,
        reached: node.get("reached").map_or(Some(0), number)?,
        is_read: node.get("read").is_some_and(|read| read.json() == true),
        guesses: entries(node, "guesses", number)?,
        predictions: entries(node, "predictions", outcome)?,
        quiz: entries(node, "quiz", outcome)?,
    })
}
