//! The schema of `exercise.ron`.

use serde::Deserialize;

use crate::kernel::{OrderedMap, StableSort as _};
use crate::scenario::LoadOutcome;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::simulation_texts::Lang;

use super::exercise_translation;
pub use super::incident_journal::Incident;
use super::solution_variants::Variant;
use crate::assets::{embedded_assets, ron_loader};
pub use crate::grader::grading_cases::{GradingCase, TextEdit};
use crate::grader::learner_program::ProgramRole as Role;
use crate::lessons::markdown_to_blocks;
pub use crate::solution_rules::built_in_rules::BuiltIn;
pub use crate::solution_rules::object_rules::{ObjectRule, RuleLine};

/// The kind of task in an exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Kind")]
pub enum ExerciseKind {
    /// Predicts what a run will show.
    T,
    /// Investigates a run to answer questions.
    B,
    /// Repairs a scenario.
    O,
    /// Edits a scenario to produce a given outcome.
    Y,
    /// Writes a program that takes part in the run. Its actions become the graded scenario.
    K,
}

impl ExerciseKind {
    /// Whether the learner edits an answer file rather than a scenario.
    pub fn answers(self) -> bool {
        matches!(self, ExerciseKind::T | ExerciseKind::B)
    }

    /// The name of the file that the learner edits.
    pub fn file(self) -> &'static str {
        if self.answers() { "answer.ron" } else { "scenario.ron" }
    }
}

/// A part of a scenario that the learner must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Part")]
pub enum ScenarioPart {
    /// The scenario's timed steps.
    Steps,
    /// The manifests that the scenario applies.
    Apply,
    /// The clients that generate traffic.
    Traffic,
    /// The nodes.
    Nodes,
    /// The programs that the container images run.
    Images,
    /// The configuration of the network links.
    Links,
    /// The responses of admission webhooks.
    Webhooks,
    /// The flags of the cluster's components.
    Settings,
    /// The number of control planes.
    ControlPlanes,
    /// The number of etcd members.
    Etcd,
    /// The end of the run.
    Until,
    /// The seed.
    Seed,
}

impl ScenarioPart {
    /// The keyword used in exercise files.
    pub fn word(self) -> &'static str {
        match self {
            ScenarioPart::Steps => "steps",
            ScenarioPart::Apply => "apply",
            ScenarioPart::Traffic => "traffic",
            ScenarioPart::Nodes => "nodes",
            ScenarioPart::Images => "images",
            ScenarioPart::Links => "links",
            ScenarioPart::Webhooks => "webhooks",
            ScenarioPart::Settings => "settings",
            ScenarioPart::ControlPlanes => "control_planes",
            ScenarioPart::Etcd => "etcd",
            ScenarioPart::Until => "until",
            ScenarioPart::Seed => "seed",
        }
    }
}

/// An exercise.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Exercise {
    /// The exercise ID, which is also its directory name.
    pub id: String,
    /// The chapter ID.
    pub chapter: String,
    /// The title.
    pub title: String,
    /// The kind of task.
    pub kind: ExerciseKind,
    /// The estimated duration in minutes. Default: 10.
    #[serde(default = "default_minutes")]
    pub minutes: u32,
    /// The hints for the exercise, one for each of the four hint levels.
    pub hints: Vec<String>,
    /// The parts of the scenario that must not change.
    #[serde(default)]
    pub keep: Vec<ScenarioPart>,
    /// The maximum number of steps from the starter scenario that the solution may keep. The learner may not
    /// add steps.
    #[serde(default)]
    pub shrink_to: Option<usize>,
    /// The manifests that the learner edits, in place of a scenario.
    #[serde(default)]
    pub files: Vec<String>,
    /// Files that are provided to the learner for reference.
    #[serde(default)]
    pub given: Vec<String>,
    /// Set for an incident, in which the learner repairs a running cluster with kubectl.
    #[serde(default)]
    pub incident: Option<Incident>,
    /// The rules that the learner's objects must satisfy.
    #[serde(default)]
    pub rules: Vec<RuleLine>,
    /// Built-in rules that do not apply.
    #[serde(default)]
    pub waives: Vec<BuiltIn>,
    /// Additional runs under different conditions.
    #[serde(default)]
    pub cases: Vec<GradingCase>,
    /// The checks that must pass.
    #[serde(default)]
    pub checks: Vec<CheckLine>,
    /// The role of the learner's program.
    #[serde(default)]
    pub program: Option<Role>,
    /// The scenario that the questions are about.
    #[serde(default)]
    pub scenario: Option<String>,
    /// The questions.
    #[serde(default)]
    pub questions: Vec<ExerciseQuestion>,
    /// Common mistakes.
    #[serde(default)]
    pub misconceptions: Vec<Misconception>,
    /// Variants of the solution that must fail.
    #[serde(default)]
    pub almost: Vec<Variant>,
    /// Variants of the solution that must still pass.
    #[serde(default)]
    pub also_right: Vec<Variant>,
    /// The explanation shown once the exercise is solved.
    #[serde(default)]
    pub debrief: Debrief,
    /// The language of the exercise's texts.
    #[serde(skip)]
    pub lang: Lang,
    /// Maps answers written in the other supported language to their equivalents in the exercise's language.
    #[serde(skip)]
    pub other_words: OrderedMap<String, String>,
    /// English question names, by original name. An answer file may use either.
    #[serde(skip)]
    pub english_names: OrderedMap<String, String>,
    /// Replacements for Turkish text in the starter file.
    #[serde(skip)]
    pub start: OrderedMap<String, String>,
}

/// The explanation shown after an exercise is solved.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Debrief {
    /// An explanation of why the solution works.
    pub why: BilingualText,
    /// How the problem occurs in real clusters.
    pub real: BilingualText,
    /// Additional explanations that are shown before `why` if they apply to the learner's solution.
    #[serde(default)]
    pub did: Vec<DebriefPassage>,
}

/// A part of the post-exercise explanation that applies to one particular solution.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
#[serde(rename = "Passage")]
pub struct DebriefPassage {
    /// The rule that identifies this kind of solution.
    pub when: ObjectRule,
    /// The Turkish text.
    pub tr: String,
    /// The English text. Default: the Turkish text.
    #[serde(default)]
    pub en: String,
}

/// A text in both languages.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(rename = "Both")]
pub struct BilingualText {
    /// The Turkish text.
    pub tr: String,
    /// The English text. Default: the Turkish text.
    #[serde(default)]
    pub en: String,
}

impl BilingualText {
    /// Returns the text in `lang`, falling back to Turkish.
    pub fn text(&self, lang: Lang) -> &str {
        match lang {
            Lang::En if !self.en.is_empty() => &self.en,
            Lang::Tr | Lang::En => &self.tr,
        }
    }
}

fn default_minutes() -> u32 {
    10
}

/// A check that must pass.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct CheckLine {
    /// The check name. Default: its 1-based position.
    #[serde(default)]
    pub name: Option<String>,
    /// The case that the check applies to. Default: the base run.
    #[serde(default)]
    pub case: Option<String>,
    /// The expectation to check.
    pub that: Expectation,
    /// In an incident, whether times are measured from when the learner gets access, instead of from the end
    /// of the settling period.
    #[serde(default)]
    pub meanwhile: bool,
}

/// A question.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Question")]
pub struct ExerciseQuestion {
    /// The field name in the answer file.
    pub name: String,
    /// The question text.
    pub ask: String,
    /// The unit of the answer. Default: none.
    #[serde(default)]
    pub unit: String,
    /// The source of the correct answer.
    pub is: ExpectedAnswer,
    /// The allowed deviation. Default: exact match.
    #[serde(default)]
    pub tolerance: Tolerance,
}

/// The source of a question's correct answer.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Truth")]
pub enum ExpectedAnswer {
    /// The number of seconds until a predicate first becomes true.
    First(FirstOccurrence),
    /// The value of a metric measured during the run.
    Measure(String),
    /// A number of events.
    Count(EventCountQuery),
    /// The percentage of responses to these clients that came from the client's own node.
    Near(String),
    /// A fixed text answer.
    Text(ExpectedText),
    /// An ordered list of words.
    Order(ExpectedOrder),
}

/// The first time at which a predicate holds.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "First")]
pub struct FirstOccurrence {
    /// The predicate.
    pub that: Predicate,
    /// The start of the window. Default: the start of the run.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// The time from which the seconds are measured. Default: `from`.
    #[serde(default)]
    pub since: Option<Duration>,
}

/// Counts the matching events in a time window.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Counted")]
pub struct EventCountQuery {
    /// The events to count.
    pub of: Events,
    /// The start of the window. Default: the start of the run.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// The end of the window. Default: the end of the run.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
}

/// The correct answer to a text question, and the expectations that verify it against the run.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Worded")]
pub struct ExpectedText {
    /// The expected word.
    pub is: String,
    /// Expectations that must hold in the run; otherwise the exercise is invalid.
    #[serde(default)]
    pub proof: Vec<Expectation>,
}

/// The correct answer to an ordering question, and the expectations that verify it against the run.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Ordered")]
pub struct ExpectedOrder {
    /// The right order.
    pub is: Vec<String>,
    /// Expectations that must hold in the run; otherwise the exercise is invalid.
    #[serde(default)]
    pub proof: Vec<Expectation>,
}

/// The allowed deviation from the correct answer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
pub enum Tolerance {
    /// An exact match.
    #[default]
    Exact,
    /// Within a duration.
    Within(Duration),
    /// Within a percentage of the correct value.
    Percent(f64),
    /// Within an absolute difference.
    Number(f64),
}

impl Tolerance {
    /// The allowed absolute deviation from the correct value `truth`.
    pub fn room(self, truth: f64) -> f64 {
        match self {
            Tolerance::Exact => 0.0,
            Tolerance::Within(span) => span.0.as_secs_f64(),
            Tolerance::Percent(share) => truth.abs() * share / 100.0,
            Tolerance::Number(margin) => margin,
        }
    }
}

/// A common mistake.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Misconception {
    /// The name of the misconception.
    pub name: String,
    /// A sample file that contains the mistake.
    pub sample: String,
    /// The feedback for the learner.
    pub note: String,
    /// The conditions that identify the mistake; all must match. Default: any failure.
    #[serde(default)]
    pub when: Vec<MisconceptionCondition>,
}

/// A condition that identifies a misconception.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
#[serde(rename = "When")]
pub struct MisconceptionCondition {
    /// The name of a check, question or `keep.…` rule that must have failed.
    pub failed: Option<String>,
    /// A rule that the learner's objects satisfy.
    pub that: Option<ObjectRule>,
    /// The question whose answer must be within the range or equal to `text`.
    pub answer: Option<String>,
    /// The setting whose value must be within the range. Durations are compared in seconds.
    pub setting: Option<String>,
    /// The answer text to match.
    pub text: Option<String>,
    /// Lower bound.
    pub from: Option<f64>,
    /// Upper bound.
    pub to: Option<f64>,
}

impl Exercise {
    /// The name of a check, or its 1-based position if unnamed.
    pub fn check_name(&self, number: usize) -> String {
        let name = self.checks.get(number).and_then(|check| check.name.clone());
        name.unwrap_or_else(|| (number + 1).to_string())
    }

    /// The path of the file that the learner edits, relative to the working directory.
    pub fn desk_file(&self) -> String {
        self.learner_paths().into_iter().next().unwrap_or_default()
    }

    /// The task as blocks of text.
    pub fn blocks(&self) -> Vec<markdown_to_blocks::TextBlock> {
        markdown_to_blocks::parse_blocks(&self.markdown())
    }

    pub fn blocks_with_backticks(&self) -> Vec<markdown_to_blocks::TextBlock> {
        markdown_to_blocks::parse_blocks_keeping_backticks(&self.markdown())
    }

    /// The task without its title and without Markdown, for a terminal of this width.
    pub fn plain_task(&self, columns: usize) -> String {
        markdown_to_blocks::to_plain_text(&self.blocks(), columns)
    }

    fn markdown(&self) -> String {
        // In Turkish, `60.` is an ordinal number. Task descriptions never contain numbered lists.
        let lines = self.text().lines().map(|line| {
            let content = line.trim_start_matches(['-', '*', ' ']);
            let prefix = &line[..line.len() - content.len()];
            match content.split_once(". ") {
                Some((number, rest)) if number.chars().all(|ch| ch.is_ascii_digit()) => {
                    format!("{prefix}{number}\\. {rest}\n")
                }
                Some(_) | None => format!("{line}\n"),
            }
        });
        lines.collect()
    }

    /// The task description.
    pub fn text(&self) -> &'static str {
        let file = |name: &str| {
            embedded_assets::text(&embedded_assets::exercise_file_path(&self.id, name))
        };
        let translation = if self.lang == Lang::En { file("text.en.md") } else { None };
        translation.or_else(|| file("text.md")).unwrap_or_default()
    }

    /// The contents of the starter file.
    pub fn start_text(&self) -> String {
        self.starter_files().into_iter().next().map(|(_, text)| text).unwrap_or_default()
    }

    /// Translates the titles and notes of an embedded file into the exercise's language.
    pub fn worded(&self, text: &str) -> String {
        // Replace longer strings first, because one string may be a substring of another.
        let mut texts: Vec<_> = self.start.iter().collect();
        texts.stable_sort_by_key(|(turkish, _)| std::cmp::Reverse(turkish.len()));
        let text = self.with_own_names(text);
        texts
            .into_iter()
            .fold(text, |text, (turkish, translation)| text.replace(turkish, translation))
    }
}

/// Reads an `exercise.ron`.
pub fn parse(name: &str, text: &str) -> LoadOutcome<Exercise> {
    ron_loader::from_str(name, text, "exercise")
}

/// Loads an embedded exercise with its texts in `lang`. Returns `None` for an unknown ID.
pub fn localized_exercise(id: &str, lang: Lang) -> Option<LoadOutcome<Exercise>> {
    let path = embedded_assets::exercise_file_path(id, "exercise.ron");
    let mut loaded = parse(&path, embedded_assets::text(&path)?);
    // The ID is used as the learner's directory name, so the file must not override it.
    if let Some(exercise) = &mut loaded.value {
        id.clone_into(&mut exercise.id);
    }
    let english = exercise_translation::load_english(id).and_then(|loaded| loaded.value);
    if let Some((exercise, english)) = loaded.value.as_mut().zip(english) {
        exercise.english_names.clone_from(&english.names);
        match lang {
            Lang::En => exercise.apply_translation(english),
            Lang::Tr => {
                let words =
                    english.words.into_iter().map(|(translation, other)| (other, translation));
                exercise.other_words = words.collect();
            }
        }
    }
    Some(loaded)
}
