//! Whether a learner's file was begun with the current revision of its exercise.
//!
//! The evidence, from the most reliable on:
//! - the exercise's [`fingerprint`], written beside the learner's file when it is laid out;
//! - in a folder of 0.1.0 or before, which has none: the task text that was laid out then, and the
//!   fingerprints of that release;
//! - the file itself, compared with the `earlier.ron`, `earlier-2.ron` … of the exercise;
//! - the progress, which knows the very text that solved the exercise.

use std::fmt::Write as _;

use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::schema::Scenario;
use crate::scenario::source::{Sources, join};
use crate::scenario::syntax_tree::{Name, Node, Value};
use crate::texts::version_compatibility::Compatibility;
use crate::texts::{Key as _, Lang, fold};

use super::exercise_files::STAGE;
use super::exercise_schema::{Exercise, Truth};
use super::grading::{self, Line, Verdict, Work};
use super::learner_answers::{Answer, Answers};
use super::learner_progress::{self, Record, State};
use super::ron_loader::{self, Reading};
use super::{embedded_assets, prediction_checks};

/// The file with the fingerprint, in the learner's folder of an exercise.
pub const FINGERPRINT_FILE: &str = "revision.txt";
/// The task text, in the same folder.
pub const TASK_FILE: &str = "text.md";

/// The id and the fingerprint of each exercise of 0.1.0, which wrote no [`FINGERPRINT_FILE`].
const OF_0_1_0: &str = include_str!("revisions-0.1.0.txt");

/// The fields of an `exercise.ron` that decide whether a file passes.
const JUDGED: [&str; 12] = [
    "kind",
    "keep",
    "shrink_to",
    "cases",
    "checks",
    "program",
    "scenario",
    "questions",
    "files",
    "incident",
    "rules",
    "waives",
];
/// Fields that decide nothing: prose, and what the exercise's own checks replace.
const UNJUDGED: [&str; 6] = ["title", "notes", "note", "ask", "bookmarks", "expect"];

/// How a learner's file relates to the exercise as it is now.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Revision {
    /// It was begun with this revision.
    #[default]
    Current,
    /// It was begun with another one.
    Changed,
    /// It was begun with a revision that was not recorded.
    Unknown,
    /// It solved the exercise once and fails now.
    SolvedBefore,
}

impl Revision {
    /// What the learner's folder of the exercise shows.
    #[must_use]
    pub fn of_folder(exercise: &Exercise, disk: &dyn Sources) -> Revision {
        let compared = |begun: &str| {
            if begun.trim() == fingerprint(exercise) {
                Revision::Current
            } else {
                Revision::Changed
            }
        };
        if let Ok(begun) = disk.read(&beside(exercise, FINGERPRINT_FILE)) {
            return compared(&begun);
        }
        match disk.read(&beside(exercise, TASK_FILE)) {
            Ok(task) if !is_current_task(exercise, &task) => return Revision::Changed,
            // No version laid this folder out. (That of a program never had a task text.)
            Err(_) if exercise.program.is_none() => return Revision::Current,
            Ok(_) | Err(_) => {}
        }
        let is_own =
            |file: &&str| embedded_assets::is_own(&embedded_assets::path_of(&exercise.id, file));
        if ["exercise.ron", "start.ron"].iter().any(is_own) {
            return Revision::Unknown;
        }
        let mut released = OF_0_1_0.lines().filter_map(|line| line.split_once(' '));
        let begun = released.find(|(id, _)| *id == exercise.id);
        begun.map_or(Revision::Unknown, |(_, begun)| compared(begun))
    }

    /// Adds what the learner's file shows; `None` is a file that cannot be read.
    ///
    /// A revision stays unknown only if the file does not fit the current one.
    #[must_use]
    pub fn with_work(self, exercise: &Exercise, work: Option<&Work>) -> Revision {
        match work.filter(|work| !fits_current(exercise, work)) {
            Some(work) if fits_earlier(exercise, work) => Revision::Changed,
            None if self == Revision::Unknown => Revision::Current,
            Some(_) | None => self,
        }
    }

    /// Adds what the progress knows about a text that has just failed.
    #[must_use]
    pub fn with_failure(self, record: Option<&Record>, text: &str) -> Revision {
        let solved = |record: &Record| {
            record.state == State::Done && record.solved_by == learner_progress::fingerprint(text)
        };
        let is_news = self != Revision::Changed && record.is_some_and(solved);
        if is_news { Revision::SolvedBefore } else { self }
    }

    /// What the learner is told; nothing about the current revision.
    #[must_use]
    pub fn notice(self) -> Option<Compatibility> {
        match self {
            Revision::Current => None,
            Revision::Changed => Some(Compatibility::ExerciseChanged),
            Revision::Unknown => Some(Compatibility::ExerciseMayHaveChanged),
            Revision::SolvedBefore => Some(Compatibility::SolvedBefore),
        }
    }

    /// Whether the verdict goes into the progress: a failure that the exercise may have caused
    /// does not.
    #[must_use]
    pub fn counts(self, verdict: &Verdict) -> bool {
        self == Revision::Current || verdict.passed()
    }

    /// Takes out of a verdict what would blame the learner for a change of the exercise. What
    /// failed still fails.
    pub fn remove_blame(self, verdict: &mut Verdict, lang: Lang) {
        if self == Revision::Current {
            return;
        }
        verdict.note = None;
        for line in &mut verdict.lines {
            let Some(part) = changed_part(line) else { continue };
            line.demand = Compatibility::PartOfCurrent.fill(lang, &[("part", part)]);
            line.seen = Compatibility::PartDiffers.text(lang).to_owned();
        }
    }
}

/// The path of a file in the learner's folder of an exercise.
#[must_use]
pub fn beside(exercise: &Exercise, file: &str) -> String {
    format!("{}/{}/{file}", embedded_assets::DESK, exercise.id)
}

/// Whether a text holds the current task, in either language. The learner may have added notes.
#[must_use]
pub fn is_current_task(exercise: &Exercise, text: &str) -> bool {
    let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let files = ["text.md", "text.en.md"].iter();
    let tasks: Vec<&str> = files
        .filter_map(|file| embedded_assets::text(&embedded_assets::path_of(&exercise.id, file)))
        .collect();
    let text = words(text);
    tasks.is_empty() || tasks.iter().any(|task| text.contains(&words(task)))
}

/// The fingerprint of what decides whether a file passes: the checks or questions, the start, the
/// scenario that is asked about, and their manifests. Prose, comments and layout are no part of it.
///
/// Invariant: learners' folders hold these values, so the way in which they are made never changes.
#[must_use]
pub fn fingerprint(exercise: &Exercise) -> String {
    let path = |file: &str| embedded_assets::path_of(&exercise.id, file);
    let mut text = String::new();
    if let Some(root) = tree(&path("exercise.ron")) {
        for (field, value) in JUDGED.iter().filter_map(|field| Some((field, root.get(field)?))) {
            text.push_str(field);
            canonical(value, &path("exercise.ron"), &mut text);
        }
    }
    let asked_about = exercise.kind.answers().then(|| prediction_checks::path(exercise));
    let asked_about = asked_about.or_else(|| exercise.has_stage().then(|| path(STAGE)));
    for file in std::iter::once(path("start.ron")).chain(asked_about) {
        if let Some(root) = tree(&file) {
            canonical(&root, &file, &mut text);
        }
    }
    if exercise.has_stage() {
        text.extend(exercise.authored(false).iter().map(|start| without_comments(start)));
    }
    learner_progress::fingerprint(&text)
}

fn tree(path: &str) -> Option<Node> {
    let mut reading = Reading::default();
    let id = reading.add(path, embedded_assets::text(path)?);
    reading.tree(id)
}

/// Appends a value of `file` in one spelling.
fn canonical(node: &Node, file: &str, out: &mut String) {
    let name = |name: &Option<Name>| name.as_ref().map(|name| name.text.clone());
    let own = match &node.value {
        Value::Null | Value::Seq(_) | Value::Map(_) => String::new(),
        Value::Bool(value) => value.to_string(),
        Value::Int(value) => value.to_string(),
        Value::Float(value) => value.to_string(),
        Value::Word(word) => word.clone(),
        Value::Tuple(word, _) | Value::Fields(word, _) => name(word).unwrap_or_default(),
        Value::Str(text) => {
            let is_manifest = [".yaml", ".yml", ".json"].iter().any(|end| text.ends_with(end));
            let manifest = is_manifest.then(|| embedded_assets::text(&join(file, text))).flatten();
            without_comments(manifest.unwrap_or(text))
        }
    };
    // Writing to a String cannot fail.
    let _ = write!(out, "{own}(");
    node.items().iter().for_each(|item| canonical(item, file, out));
    let has_fields = matches!(node.value, Value::Fields(..));
    for entry in node.entries() {
        if !(has_fields && UNJUDGED.contains(&entry.key.as_str())) {
            let _ = write!(out, "{}:", entry.key);
            canonical(&entry.value, file, out);
        }
    }
    out.push(')');
}

/// A text, which may be YAML, without comment lines, empty lines and the editor's line endings.
pub(super) fn without_comments(text: &str) -> String {
    let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim_end);
    let said = lines.filter(|line| !line.is_empty() && !line.trim_start().starts_with('#'));
    said.collect::<Vec<_>>().join("\n")
}

/// The part of the start that a line finds changed.
fn changed_part(line: &Line) -> Option<&str> {
    line.name.strip_prefix("keep.").filter(|part| *part != "few")
}

/// Whether a scenario has the parts of `start` that the exercise wants kept.
fn keeps(exercise: &Exercise, start: &str, learner: &Scenario) -> bool {
    ron_loader::one::<Scenario>("start.ron", start, "scenario").value.is_some_and(|start| {
        let lines = grading::not_kept(exercise, &start, learner, Lang::En);
        lines.iter().all(|line| changed_part(line).is_none())
    })
}

/// The words of an order, whatever their sequence.
fn choices(words: &[String]) -> OrderedSet<String> {
    words.iter().map(|word| fold(word.trim())).collect()
}

/// The questions that a file answers, each with the words that it puts in order.
fn form(answers: &Answers) -> OrderedMap<&str, OrderedSet<String>> {
    let words = |answer: &Answer| match answer {
        Answer::List(words) => choices(words),
        Answer::Hole | Answer::Number(_) | Answer::Text(_) => OrderedSet::new(),
    };
    answers.iter().map(|(name, answer)| (name.as_str(), words(answer))).collect()
}

/// Whether the file has the form of the current exercise, be its content right or wrong.
fn fits_current(exercise: &Exercise, work: &Work) -> bool {
    let answers = match work {
        Work::Answers(answers) => exercise.understood(answers),
        Work::Scenario(both) if grading::is_stage(exercise, &both.1) => return true,
        Work::Scenario(both) => {
            let start = embedded_assets::text(&embedded_assets::path_of(&exercise.id, "start.ron"));
            return start.is_none_or(|start| keeps(exercise, start, &both.1));
        }
    };
    answers.len() == exercise.questions.len()
        && exercise.questions.iter().all(|asked| match (answers.get(&asked.name), &asked.is) {
            (Some(Answer::List(words)), Truth::Order(order)) => {
                choices(words) == choices(&order.is)
            }
            (answer, _) => answer.is_some(),
        })
}

/// Whether the file has the form of an earlier revision that the exercise has a sample of.
fn fits_earlier(exercise: &Exercise, work: &Work) -> bool {
    let numbered = (2..).map(|number| format!("earlier-{number}.ron"));
    let files = std::iter::once("earlier.ron".to_owned()).chain(numbered);
    let text = |file: &str| embedded_assets::text(&embedded_assets::path_of(&exercise.id, file));
    let mut samples = files.map_while(|file| Some((text(&file)?, file)));
    samples.any(|(text, file)| match work {
        Work::Scenario(both) => {
            !grading::is_stage(exercise, &both.1) && keeps(exercise, text, &both.1)
        }
        Work::Answers(answers) => matches!(
            grading::shelved(exercise, &file).value,
            Some(Work::Answers(earlier)) if form(&earlier) == form(answers)
        ),
    })
}
