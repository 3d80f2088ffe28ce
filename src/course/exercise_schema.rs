//! The schema of `exercise.ron`.

use serde::Deserialize;

use crate::kernel::OrderedMap;
use crate::scenario::Loaded;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::scalar_types::Duration;

use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::Lang;

pub use super::built_in_rules::BuiltIn;
pub use super::grading_cases::{Case, Edit};
pub use super::incident_journal::Incident;
use super::learner_program::Part as Role;
pub use super::object_rules::{Rule, RuleLine};
use super::solution_variants::Variant;
use super::{embedded_assets, exercise_translation, markdown_to_blocks, ron_loader};

/// What the learner does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub enum Kind {
    /// Predicts what a run will show.
    T,
    /// Finds something out.
    B,
    /// Repairs a scenario.
    O,
    /// Makes something happen.
    Y,
    /// Writes a program that takes part in the run; what it did is the scenario to be judged.
    K,
}

impl Kind {
    /// Whether the learner edits an answer and no scenario.
    #[must_use]
    pub fn answers(self) -> bool {
        matches!(self, Kind::T | Kind::B)
    }

    /// The name of the file that the learner edits.
    #[must_use]
    pub fn file(self) -> &'static str {
        if self.answers() { "answer.ron" } else { "scenario.ron" }
    }
}

/// A part of a scenario that must stay as it was.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    /// What happens.
    Steps,
    /// The manifests.
    Apply,
    /// The clients.
    Traffic,
    /// The machines.
    Nodes,
    /// The programs.
    Images,
    /// The network.
    Links,
    /// What admission webhooks answer.
    Webhooks,
    /// The flags.
    Settings,
    /// How many control planes.
    ControlPlanes,
    /// How many etcd members.
    Etcd,
    /// The end of the run.
    Until,
    /// The seed.
    Seed,
}

impl Part {
    /// The word that a file uses.
    #[must_use]
    pub fn word(self) -> &'static str {
        match self {
            Part::Steps => "steps",
            Part::Apply => "apply",
            Part::Traffic => "traffic",
            Part::Nodes => "nodes",
            Part::Images => "images",
            Part::Links => "links",
            Part::Webhooks => "webhooks",
            Part::Settings => "settings",
            Part::ControlPlanes => "control_planes",
            Part::Etcd => "etcd",
            Part::Until => "until",
            Part::Seed => "seed",
        }
    }
}

/// An exercise.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Exercise {
    /// Its id, which is the name of its folder.
    pub id: String,
    /// The id of its chapter.
    pub chapter: String,
    /// Its title.
    pub title: String,
    /// What the learner does.
    pub kind: Kind,
    /// How long it takes \[minutes\]. Default: 10.
    #[serde(default = "ten")]
    pub minutes: u32,
    /// The four rungs of the hint.
    pub hints: Vec<String>,
    /// Parts of the scenario that must stay.
    #[serde(default)]
    pub keep: Vec<Part>,
    /// So many of the start's steps may be left at most, and no others be there.
    #[serde(default)]
    pub shrink_to: Option<usize>,
    /// The manifests that the learner edits, in place of a scenario.
    #[serde(default)]
    pub files: Vec<String>,
    /// Files that the learner gets to read.
    #[serde(default)]
    pub given: Vec<String>,
    /// It is an incident: the learner repairs a running cluster with kubectl.
    #[serde(default)]
    pub incident: Option<Incident>,
    /// What must be true of the learner's objects.
    #[serde(default)]
    pub rules: Vec<RuleLine>,
    /// Built-in rules that do not apply.
    #[serde(default)]
    pub waives: Vec<BuiltIn>,
    /// Further runs.
    #[serde(default)]
    pub cases: Vec<Case>,
    /// What must hold.
    #[serde(default)]
    pub checks: Vec<CheckLine>,
    /// The part that a program of the learner's plays.
    #[serde(default)]
    pub program: Option<Role>,
    /// The scenario that the questions are about.
    #[serde(default)]
    pub scenario: Option<String>,
    /// The questions.
    #[serde(default)]
    pub questions: Vec<Question>,
    /// Errors that many make.
    #[serde(default)]
    pub misconceptions: Vec<Misconception>,
    /// Changes of the solution with which it must fail.
    #[serde(default)]
    pub almost: Vec<Variant>,
    /// Changes of the solution with which it must still pass.
    #[serde(default)]
    pub also_right: Vec<Variant>,
    /// What is told when it is solved.
    #[serde(default)]
    pub debrief: Debrief,
    /// The language of its texts.
    #[serde(skip)]
    pub lang: Lang,
    /// Its words in the other language, and what it says for them.
    #[serde(skip)]
    pub other_words: OrderedMap<String, String>,
    /// What its questions are called in English, by their names; a learner's file may use either.
    #[serde(skip)]
    pub english_names: OrderedMap<String, String>,
    /// What is put for Turkish texts of the file that the learner gets.
    #[serde(skip)]
    pub start: OrderedMap<String, String>,
}

/// What a learner takes along.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Debrief {
    /// Why it worked.
    pub why: Both,
    /// Where it happens in real clusters.
    pub real: Both,
    /// What is told before `why`, of some solutions only.
    #[serde(default)]
    pub did: Vec<Passage>,
}

/// A part of the debrief about one way to solve the exercise.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct Passage {
    /// How that way is recognized.
    pub when: Rule,
    /// In Turkish.
    pub tr: String,
    /// In English. Default: the Turkish.
    #[serde(default)]
    pub en: String,
}

/// A text in both languages.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Both {
    /// In Turkish.
    pub tr: String,
    /// In English. Default: the Turkish.
    #[serde(default)]
    pub en: String,
}

impl Both {
    /// In a language.
    #[must_use]
    pub fn text(&self, lang: Lang) -> &str {
        match lang {
            Lang::En if !self.en.is_empty() => &self.en,
            Lang::Tr | Lang::En => &self.tr,
        }
    }
}

fn ten() -> u32 {
    10
}

/// Something that must hold.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct CheckLine {
    /// Its name. Default: its number, from 1.
    #[serde(default)]
    pub name: Option<String>,
    /// The case in whose run it must hold. Default: the plain run.
    #[serde(default)]
    pub case: Option<String>,
    /// What.
    pub that: Expectation,
    /// In an incident: its times count from the opening, not from the end of the settling time.
    #[serde(default)]
    pub meanwhile: bool,
}

/// A question.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Question {
    /// Its name in the answer.
    pub name: String,
    /// What is asked.
    pub ask: String,
    /// The unit of the answer. Default: none.
    #[serde(default)]
    pub unit: String,
    /// Where the truth comes from.
    pub is: Truth,
    /// How far off an answer may be. Default: not at all.
    #[serde(default)]
    pub tolerance: Tolerance,
}

/// Where the truth of a question comes from.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub enum Truth {
    /// Seconds until something first holds.
    First(First),
    /// A measure of the run.
    Measure(String),
    /// A number of events.
    Count(Counted),
    /// How many of these clients' answers came from their own machine \[%\].
    Near(String),
    /// A word.
    Text(Worded),
    /// An order.
    Order(Ordered),
}

/// The first moment at which something holds.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct First {
    /// What.
    pub that: Predicate,
    /// From when. Default: the beginning.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// The moment from which the seconds count. Default: `from`.
    #[serde(default)]
    pub since: Option<Duration>,
}

/// How many events there are.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Counted {
    /// Which.
    pub of: Events,
    /// From when. Default: the beginning.
    #[serde(default)]
    pub from: Spanned<Duration>,
    /// Until when. Default: the end.
    #[serde(default)]
    pub until: Option<Spanned<Duration>>,
}

/// A word, and what proves it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Worded {
    /// The word.
    pub is: String,
    /// What must hold in the run, or the exercise itself is wrong.
    #[serde(default)]
    pub proof: Vec<Expectation>,
}

/// Words in an order, and what proves it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Ordered {
    /// The right order.
    pub is: Vec<String>,
    /// What must hold in the run, or the exercise itself is wrong.
    #[serde(default)]
    pub proof: Vec<Expectation>,
}

/// How far off an answer may be.
#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
pub enum Tolerance {
    /// Not at all.
    #[default]
    Exact,
    /// By a time.
    Within(Duration),
    /// By a share of the truth \[%\].
    Percent(f64),
    /// By a number.
    Number(f64),
}

impl Tolerance {
    /// How far off an answer may be where this is the truth.
    #[must_use]
    pub fn room(self, truth: f64) -> f64 {
        match self {
            Tolerance::Exact => 0.0,
            Tolerance::Within(span) => span.0.as_secs_f64(),
            Tolerance::Percent(share) => truth.abs() * share / 100.0,
            Tolerance::Number(room) => room,
        }
    }
}

/// An error that many make.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Misconception {
    /// Its name.
    pub name: String,
    /// A file that makes it.
    pub sample: String,
    /// What to tell the learner.
    pub note: String,
    /// How it is known; every line must fit. Default: any failure.
    #[serde(default)]
    pub when: Vec<When>,
}

/// One sign of a misconception.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct When {
    /// This check, question or `keep.…` failed.
    pub failed: Option<String>,
    /// This is true of the learner's objects.
    pub that: Option<Rule>,
    /// The answer to this question lies in the range, or is the text.
    pub answer: Option<String>,
    /// The value of this setting lies in the range \[s for times\].
    pub setting: Option<String>,
    /// The text.
    pub text: Option<String>,
    /// Lower bound.
    pub from: Option<f64>,
    /// Upper bound.
    pub to: Option<f64>,
}

impl Exercise {
    /// The name of a check: its own, or its number.
    #[must_use]
    pub fn check_name(&self, number: usize) -> String {
        let own = self.checks.get(number).and_then(|check| check.name.clone());
        own.unwrap_or_else(|| (number + 1).to_string())
    }

    /// The file that the learner edits, from the folder where Prova was started.
    #[must_use]
    pub fn desk_file(&self) -> String {
        self.desk_files().into_iter().next().unwrap_or_default()
    }

    /// The task as blocks of text.
    #[must_use]
    pub fn blocks(&self) -> Vec<markdown_to_blocks::Block> {
        // In Turkish `60.` is an ordinal; no task is a numbered list.
        let lines = self.text().lines().map(|line| {
            let begun = line.trim_start_matches(['-', '*', ' ']);
            let lead = &line[..line.len() - begun.len()];
            match begun.split_once(". ") {
                Some((number, rest)) if number.chars().all(|one| one.is_ascii_digit()) => {
                    format!("{lead}{number}\\. {rest}\n")
                }
                Some(_) | None => format!("{line}\n"),
            }
        });
        markdown_to_blocks::blocks(&lines.collect::<String>())
    }

    /// The task.
    #[must_use]
    pub fn text(&self) -> &'static str {
        let file = |name: &str| embedded_assets::text(&embedded_assets::path_of(&self.id, name));
        let own = if self.lang == Lang::En { file("text.en.md") } else { None };
        own.or_else(|| file("text.md")).unwrap_or_default()
    }

    /// The file that the learner gets.
    #[must_use]
    pub fn start_text(&self) -> String {
        self.handouts().into_iter().next().map(|(_, text)| text).unwrap_or_default()
    }

    /// A file of the shelf with its titles and notes in the exercise's own language.
    #[must_use]
    pub fn worded(&self, text: &str) -> String {
        // Longer texts first: one may be a part of another.
        let mut texts: Vec<_> = self.start.iter().collect();
        texts.sort_by_key(|(turkish, _)| std::cmp::Reverse(turkish.len()));
        let text = self.with_own_names(text);
        texts.into_iter().fold(text, |text, (turkish, own)| text.replace(turkish, own))
    }
}

/// Reads an `exercise.ron`.
#[must_use]
pub fn parse(name: &str, text: &str) -> Loaded<Exercise> {
    ron_loader::one(name, text, "exercise")
}

/// An exercise that travels with the program; none when there is no such id.
#[must_use]
pub fn exercise(id: &str) -> Option<Loaded<Exercise>> {
    spoken(id, Lang::Tr)
}

/// The same with its texts in a language.
#[must_use]
pub fn spoken(id: &str, lang: Lang) -> Option<Loaded<Exercise>> {
    let path = embedded_assets::path_of(id, "exercise.ron");
    let mut loaded = parse(&path, embedded_assets::text(&path)?);
    // The id names the learner's folder, so a file must not choose it.
    if let Some(exercise) = &mut loaded.value {
        id.clone_into(&mut exercise.id);
    }
    let english = exercise_translation::english(id).and_then(|loaded| loaded.value);
    if let Some((exercise, english)) = loaded.value.as_mut().zip(english) {
        exercise.english_names.clone_from(&english.names);
        match lang {
            Lang::En => exercise.speak_english(english),
            Lang::Tr => {
                let words = english.words.into_iter().map(|(own, other)| (other, own));
                exercise.other_words = words.collect();
            }
        }
    }
    Some(loaded)
}
