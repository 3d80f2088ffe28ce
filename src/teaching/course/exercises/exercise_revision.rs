//! Detects whether a learner's file was started from the current revision of its exercise.
//!
//! The following sources of evidence are used, in order of reliability:
//! - the exercise's [`fingerprint`], saved next to the learner's file when it is created;
//! - for directories from 0.1.0 or earlier, which have none: the saved task text and that release's
//!   fingerprints;
//! - the file itself, compared with the `earlier.ron`, `earlier-2.ron` … of the exercise;
//! - the progress record, which identifies the exact text that solved the exercise.
//!
//! No fingerprints from 0.1.0 are known for a teacher's own exercise. If a file without a fingerprint does not match
//! the structure of such an exercise, the learner is told that the exercise "may have" changed. If the teacher has
//! changed only the checks, the change goes unnoticed, unless the file had passed before.

use std::fmt::Write as _;

use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::schema::Scenario;
use crate::scenario::source::{Sources, resolve_relative_path};
use crate::scenario::syntax_tree::{Identifier, SyntaxNode, Value};
use crate::simulation_texts::version_compatibility::VersionCompatibilityMessage;
use crate::simulation_texts::{Key as _, Lang, fold_case_and_diacritics};

use super::exercise_files::HIDDEN_SCENARIO_FILE;
use super::exercise_schema::{Exercise, ExpectedAnswer};
use super::learner_answers::{LearnerAnswer, LearnerAnswers};
use crate::assets::embedded_assets;
use crate::assets::ron_loader::{self, RonLoader};
use crate::grader::grading::{self, CheckResult, GradeReport, Submission};
use crate::grader::prediction_checks;
use crate::saved_progress::learner_progress::{self, ExerciseRecord, ExerciseState};

/// The fingerprint file in the learner's exercise directory.
pub const FINGERPRINT_FILE: &str = "revision.txt";
/// The file in the learner's exercise directory that contains the task description.
pub const TASK_FILE: &str = "text.md";

/// The tasks of release 0.1.0 that have since changed only in wording: the exercise's ID, the number of
/// words, and the fingerprint of those words joined by spaces.
const REWORDED_TASKS: &str = include_str!("reworded-tasks.txt");

/// The ID and fingerprint of each exercise in release 0.1.0, which did not write a [`FINGERPRINT_FILE`].
const FINGERPRINTS_0_1_0: &str = include_str!("revisions-0.1.0.txt");

/// Pairs of an exercise's old and new fingerprint, for changes that do not invalidate its correct answers.
const EQUIVALENT_REVISIONS: [(&str, &str); 12] = [
    // In 12-a, the member with the old log asks for votes first.
    ("ec83cb957cedb449", "c97816e8b5b7dec8"),
    // In 02-b, 09-f, 14-a and 14-c, wider tolerances cover the earlier detection of a silent node.
    ("9f2274852eb6bb53", "6de317567da3d81f"),
    ("6008322a88c5bfbb", "862622992ce3371e"),
    ("cb75d3e8f0caa430", "3f6a6f69404f158a"),
    ("8d9492e864d842fb", "90d5f1a1eb51cc2d"),
    // In 21-b, 21-c, 21-x and 22-y, the Gateway API is also served as v1beta1.
    ("ea624384a7def07e", "6e6872e13342ce05"),
    ("037e884b6324f8ee", "06c9db1b7e10a13d"),
    ("9021b6bf623e09ad", "c16e975ab6d9087c"),
    ("624b2c62937d590a", "9449de91b220f02f"),
    // In 04-x, the built-in rule on permissions replaces a narrower one.
    ("c303ce7428a2fa4a", "882319c56ce87cca"),
    // In 10-x, a variable that holds no secret may be plain text.
    ("4b7f8a8a5bbe953b", "cfebb43f29e933f5"),
    // In 19-b, two checks no longer pass for want of Jobs.
    ("7321d17327735888", "28136064b3bf96f1"),
];

/// The fields of an `exercise.ron` that decide whether a file passes.
const GRADED_FIELDS: [&str; 12] = [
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
/// Fields that do not affect grading: prose, and fields that the exercise's checks replace.
const UNGRADED_FIELDS: [&str; 7] =
    ["title", "notes", "note", "otherwise", "ask", "bookmarks", "expect"];

/// How a learner's file relates to the current revision of the exercise.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum RevisionStatus {
    /// The file was started from the current revision.
    #[default]
    Current,
    /// The file was started from a different revision.
    Changed,
    /// The file's original revision was not recorded.
    Unknown,
    /// The file passed before but fails now.
    SolvedBefore,
}

impl RevisionStatus {
    /// Determines the status from the learner's exercise directory.
    pub fn from_workspace(exercise: &Exercise, disk: &dyn Sources) -> RevisionStatus {
        // The id of an incident from Prova's own templates always gives the same cluster and task, so its
        // journal stays valid even if a later release checks more.
        let request = crate::practice::Request::from_id(&exercise.id);
        if request.is_some_and(|request| u8::try_from(request.edition).is_ok()) {
            return RevisionStatus::Current;
        }
        let compare = |recorded: &str| {
            let (recorded, current) = (recorded.trim(), fingerprint(exercise));
            if recorded == current || EQUIVALENT_REVISIONS.contains(&(recorded, current.as_str())) {
                RevisionStatus::Current
            } else {
                RevisionStatus::Changed
            }
        };
        if let Ok(recorded) = disk.read(&workspace_path(exercise, FINGERPRINT_FILE)) {
            return compare(&recorded);
        }
        match disk.read(&workspace_path(exercise, TASK_FILE)) {
            Ok(task) if !is_current_task(exercise, &task) && !is_reworded_task(exercise, &task) => {
                return RevisionStatus::Changed;
            }
            // Prova did not create this directory. (Programming exercises never had a task file.)
            Err(_) if exercise.program.is_none() => return RevisionStatus::Current,
            Ok(_) | Err(_) => {}
        }
        let is_custom = |file: &&str| {
            embedded_assets::is_custom(&embedded_assets::exercise_file_path(&exercise.id, file))
        };
        if ["exercise.ron", "start.ron"].iter().any(is_custom) {
            return RevisionStatus::Unknown;
        }
        let mut released = FINGERPRINTS_0_1_0.lines().filter_map(|line| line.split_once(' '));
        let recorded = released.find(|(id, _)| *id == exercise.id);
        recorded.map_or(RevisionStatus::Unknown, |(_, recorded)| compare(recorded))
    }

    /// Refines the status using the learner's file, which is `None` if it cannot be parsed.
    ///
    /// The status remains unknown only if the file does not match the structure of the current revision.
    #[must_use]
    pub fn refine_with_submission(
        self,
        exercise: &Exercise,
        work: Option<&Submission>,
    ) -> RevisionStatus {
        match work.filter(|work| !matches_current_revision(exercise, work)) {
            Some(work) if matches_earlier_revision(exercise, work) => RevisionStatus::Changed,
            None if self == RevisionStatus::Unknown => RevisionStatus::Current,
            Some(_) | None => self,
        }
    }

    /// Updates the revision status from the progress record after the submission `text` has failed grading.
    #[must_use]
    pub fn refine_after_failure(
        self,
        record: Option<&ExerciseRecord>,
        text: &str,
    ) -> RevisionStatus {
        let solved = |record: &ExerciseRecord| {
            record.state == ExerciseState::Done
                && record.solved_by == learner_progress::fingerprint(text)
        };
        let is_regression = self != RevisionStatus::Changed && record.is_some_and(solved);
        if is_regression { RevisionStatus::SolvedBefore } else { self }
    }

    /// The notice to show the learner, or `None` for the current revision.
    pub fn notice(self) -> Option<VersionCompatibilityMessage> {
        match self {
            RevisionStatus::Current => None,
            RevisionStatus::Changed => Some(VersionCompatibilityMessage::ExerciseChanged),
            RevisionStatus::Unknown => Some(VersionCompatibilityMessage::ExerciseMayHaveChanged),
            RevisionStatus::SolvedBefore => Some(VersionCompatibilityMessage::SolvedBefore),
        }
    }

    /// Whether to record the verdict in the progress. Failures that an exercise change may have caused are
    /// not recorded.
    pub fn counts(self, verdict: &GradeReport) -> bool {
        self == RevisionStatus::Current || verdict.passed()
    }

    /// Rewrites messages that would blame the learner for a change in the exercise. Failed checks stay
    /// failed.
    pub fn neutralize_messages(self, verdict: &mut GradeReport, lang: Lang) {
        if self == RevisionStatus::Current {
            return;
        }
        verdict.note = None;
        for line in &mut verdict.lines {
            let Some(part) = changed_part(line) else { continue };
            line.demand = VersionCompatibilityMessage::PartOfCurrent.fill(lang, &[("part", part)]);
            line.seen = VersionCompatibilityMessage::PartDiffers.text(lang).to_owned().into();
        }
    }
}

/// The path of a file in the learner's folder of an exercise.
pub fn workspace_path(exercise: &Exercise, file: &str) -> String {
    format!("{}/{}/{file}", embedded_assets::WORKSPACE_DIR, exercise.id)
}

/// Whether a text holds the current task, in either language. The learner may have added notes.
pub fn is_current_task(exercise: &Exercise, text: &str) -> bool {
    let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let files = ["text.md", "text.en.md"].iter();
    let tasks: Vec<&str> = files
        .filter_map(|file| {
            embedded_assets::text(&embedded_assets::exercise_file_path(&exercise.id, file))
        })
        .collect();
    let text = words(text);
    tasks.is_empty() || tasks.iter().any(|task| text.contains(&words(task)))
}

/// Whether `text` contains an earlier wording of the exercise's task.
fn is_reworded_task(exercise: &Exercise, text: &str) -> bool {
    let words: Vec<&str> = text.split_whitespace().collect();
    let rows = REWORDED_TASKS.lines().filter_map(|line| line.strip_prefix(exercise.id.as_str()));
    rows.filter_map(|row| row.strip_prefix(' ')?.split_once(' ')).any(|(count, recorded)| {
        let is_task = |part: &[&str]| learner_progress::fingerprint(&part.join(" ")) == recorded;
        count.parse().is_ok_and(|count| words.windows(count).any(is_task))
    })
}

/// Hashes everything that affects grading: the checks or questions, the starter file, the scenario and their
/// manifests. Ignores prose, comments and formatting.
///
/// Invariant: fingerprints are stored in learners' directories, so the algorithm must never change.
pub fn fingerprint(exercise: &Exercise) -> String {
    let path = |file: &str| embedded_assets::exercise_file_path(&exercise.id, file);
    let mut text = String::new();
    if let Some(root) = parse_asset(&path("exercise.ron")) {
        for (field, value) in
            GRADED_FIELDS.iter().filter_map(|field| Some((field, root.get(field)?)))
        {
            text.push_str(field);
            write_canonical(value, &path("exercise.ron"), &mut text);
        }
    }
    let scenario = exercise.kind.answers().then(|| prediction_checks::scenario_path(exercise));
    let scenario =
        scenario.or_else(|| exercise.has_hidden_scenario().then(|| path(HIDDEN_SCENARIO_FILE)));
    for file in std::iter::once(path("start.ron")).chain(scenario) {
        if let Some(root) = parse_asset(&file) {
            write_canonical(&root, &file, &mut text);
        }
    }
    if exercise.has_hidden_scenario() {
        text.extend(exercise.reference_texts(false).iter().map(|start| strip_yaml_comments(start)));
    }
    learner_progress::fingerprint(&text)
}

fn parse_asset(path: &str) -> Option<SyntaxNode> {
    let mut loader = RonLoader::default();
    let id = loader.add_source_file(path, embedded_assets::text(path)?);
    loader.parse_tree(id)
}

/// Appends the canonical form of a value from `file`.
fn write_canonical(node: &SyntaxNode, file: &str, out: &mut String) {
    let name = |name: &Option<Identifier>| name.as_ref().map(|name| name.text.clone());
    let label = match &node.value {
        Value::Null | Value::Seq(_) | Value::Map(_) => String::new(),
        Value::Bool(value) => value.to_string(),
        Value::Int(value) => value.to_string(),
        Value::Float(value) => value.to_string(),
        Value::Word(word) => word.clone(),
        Value::Tuple(word, _) | Value::Fields(word, _) => name(word).unwrap_or_default(),
        Value::Str(text) => {
            let is_manifest = [".yaml", ".yml", ".json"].iter().any(|end| text.ends_with(end));
            let manifest = is_manifest
                .then(|| embedded_assets::text(&resolve_relative_path(file, text)))
                .flatten();
            strip_yaml_comments(manifest.unwrap_or(text))
        }
    };
    // Writing to a String cannot fail.
    let _ = write!(out, "{label}(");
    node.items().iter().for_each(|item| write_canonical(item, file, out));
    let has_fields = matches!(node.value, Value::Fields(..));
    for entry in node.entries() {
        if !(has_fields && UNGRADED_FIELDS.contains(&entry.key.as_str())) {
            let _ = write!(out, "{}:", entry.key);
            write_canonical(&entry.value, file, out);
        }
    }
    out.push(')');
}

/// Removes YAML comment lines and blank lines, and normalizes line endings.
pub(super) fn strip_yaml_comments(text: &str) -> String {
    let lines = text.lines().map(str::trim_end);
    let content = lines.filter(|line| !line.is_empty() && !line.trim_start().starts_with('#'));
    content.collect::<Vec<_>>().join("\n")
}

/// The part of the starter file that a `keep.*` check reports as changed.
fn changed_part(line: &CheckResult) -> Option<&str> {
    line.name.strip_prefix("keep.").filter(|part| *part != "few")
}

/// Whether a scenario preserves the parts of `start` that the exercise requires.
fn preserves_required_parts(exercise: &Exercise, start: &str, learner: &Scenario) -> bool {
    ron_loader::from_str::<Scenario>("start.ron", start, "scenario").value.is_some_and(|start| {
        let lines = grading::protected_part_violations(exercise, &start, learner, Lang::En);
        lines.iter().all(|line| changed_part(line).is_none())
    })
}

/// The choices of an ordering question, as a set.
fn normalized_choices(words: &[String]) -> OrderedSet<String> {
    words.iter().map(|word| fold_case_and_diacritics(word.trim())).collect()
}

/// The answered questions, with the set of choices for each ordering question.
fn answer_structure(answers: &LearnerAnswers) -> OrderedMap<&str, OrderedSet<String>> {
    let words = |answer: &LearnerAnswer| match answer {
        LearnerAnswer::List(words) => normalized_choices(words),
        LearnerAnswer::Hole | LearnerAnswer::Number(_) | LearnerAnswer::Text(_) => {
            OrderedSet::new()
        }
    };
    answers.iter().map(|(name, answer)| (name.as_str(), words(answer))).collect()
}

/// Whether the file has the structure of the current exercise, regardless of correctness.
fn matches_current_revision(exercise: &Exercise, work: &Submission) -> bool {
    let answers = match work {
        Submission::Answers(answers) => exercise.translate_answers(answers),
        Submission::Scenario(scenario) if grading::is_hidden_scenario(exercise, &scenario.1) => {
            return true;
        }
        Submission::Scenario(scenario) => {
            let start = embedded_assets::text(&embedded_assets::exercise_file_path(
                &exercise.id,
                "start.ron",
            ));
            return start
                .is_none_or(|start| preserves_required_parts(exercise, start, &scenario.1));
        }
    };
    answers.len() == exercise.questions.len()
        && exercise.questions.iter().all(|question| {
            match (answers.get(&question.name), &question.is) {
                (Some(LearnerAnswer::List(words)), ExpectedAnswer::Order(order)) => {
                    normalized_choices(words) == normalized_choices(&order.is)
                }
                (answer, _) => answer.is_some(),
            }
        })
}

/// Whether the file has the structure of one of the exercise's `earlier*.ron` samples.
fn matches_earlier_revision(exercise: &Exercise, work: &Submission) -> bool {
    let numbered = (2..).map(|number| format!("earlier-{number}.ron"));
    let files = std::iter::once("earlier.ron".to_owned()).chain(numbered);
    let text = |file: &str| {
        embedded_assets::text(&embedded_assets::exercise_file_path(&exercise.id, file))
    };
    let mut samples = files.map_while(|file| Some((text(&file)?, file)));
    samples.any(|(text, file)| match work {
        Submission::Scenario(scenario) => {
            !grading::is_hidden_scenario(exercise, &scenario.1) && preserves_required_parts(exercise, text, &scenario.1)
        }
        Submission::Answers(answers) => matches!(
            grading::load_embedded(exercise, &file).value,
            Some(Submission::Answers(earlier)) if answer_structure(&earlier) == answer_structure(answers)
        ),
    })
}
