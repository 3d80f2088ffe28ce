//! The learner's progress file. It is readable, mergeable and preserves unknown fields. Newer format versions
//! are rejected.

use std::fmt::Write as _;

use crate::kernel::{OrderedMap, fnv};
use crate::scenario::LoadOutcome;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::format_version::NewerFormatVersion;
use crate::scenario::source::{SourceFile, SourceLocation};
use crate::scenario::syntax_tree::{MapEntry, SyntaxNode, Value};
use crate::simulation_texts::diagnostics::course as codes;
use crate::simulation_texts::escaping::quote_ron_string;

use crate::assets::ron_loader::RonLoader;
use crate::exercises::learner_answers::LearnerAnswer;
use crate::grader::grading::{GradeReport, Submission};

/// The version of the file.
pub const VERSION: i128 = 1;

/// The fields of a record.
pub(super) const FIELDS: [&str; 7] =
    ["state", "attempts", "hint", "first", "prediction", "seeds", "solved_by"];

/// The completion state of an exercise.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ExerciseState {
    /// Not started.
    #[default]
    New,
    /// Tried, not yet solved.
    Tried,
    /// Solved.
    Done,
    /// Skipped.
    Skipped,
}

impl ExerciseState {
    const ALL: [ExerciseState; 4] =
        [ExerciseState::New, ExerciseState::Tried, ExerciseState::Done, ExerciseState::Skipped];

    /// The keyword used in the progress file.
    pub fn word(self) -> &'static str {
        match self {
            ExerciseState::New => "new",
            ExerciseState::Tried => "tried",
            ExerciseState::Done => "done",
            ExerciseState::Skipped => "skipped",
        }
    }
}

/// The progress on one exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExerciseRecord {
    /// The completion state.
    pub state: ExerciseState,
    /// The number of graded attempts.
    pub attempts: u64,
    /// The last hint level shown.
    pub hint: u64,
    /// The learner's first complete set of predictions, keyed by question name. It is never overwritten.
    pub first: OrderedMap<String, String>,
    /// The learner's most recent predictions, keyed by question name.
    pub prediction: OrderedMap<String, String>,
    /// The number of additional random seeds with which the solution passed.
    pub seeds: u64,
    /// The fingerprint of the file that solved the exercise.
    pub solved_by: String,
    /// Unknown fields from other versions, preserved verbatim.
    pub rest: Vec<(String, String)>,
}

impl ExerciseRecord {
    /// Merges another record of the same exercise (state, attempts and hints) without losing progress.
    pub fn take_what_it_lacks(&mut self, other: ExerciseRecord) {
        // `Tried` and `Skipped` can occur in either order, so the existing state wins.
        let rank = |state: ExerciseState| match state {
            ExerciseState::New => 0,
            ExerciseState::Tried | ExerciseState::Skipped => 1,
            ExerciseState::Done => 2,
        };
        if rank(other.state) > rank(self.state) {
            self.state = other.state;
            (self.seeds, self.solved_by) = (other.seeds, other.solved_by);
        }
        self.attempts = self.attempts.max(other.attempts);
        self.hint = self.hint.max(other.hint);
        if self.prediction.is_empty() {
            self.prediction = other.prediction;
        }
        if self.first.is_empty() {
            self.first = other.first;
        }
        merge_unknown_fields(&mut self.rest, &other.rest);
    }
}

/// The contents of the progress file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LearnerProgress {
    /// The records, by exercise ID.
    pub exercises: OrderedMap<String, ExerciseRecord>,
    /// Unknown fields from other versions, preserved verbatim.
    pub rest: Vec<(String, String)>,
}

impl LearnerProgress {
    /// Returns the record of an exercise, creating it if needed.
    pub fn of(&mut self, id: &str) -> &mut ExerciseRecord {
        self.exercises.entry(id.to_owned()).or_default()
    }

    /// Merges `record` into the stored record. Returns whether it changed.
    pub fn take_better(&mut self, id: &str, record: ExerciseRecord) -> bool {
        let existing = self.exercises.get(id).cloned().unwrap_or_default();
        let mut merged = existing.clone();
        merged.take_what_it_lacks(record);
        let changed = merged != existing;
        if changed {
            self.exercises.insert(id.to_owned(), merged);
        }
        changed
    }

    pub fn merge(&mut self, other: &LearnerProgress) {
        for (id, record) in &other.exercises {
            self.take_better(id, record.clone());
        }
        self.take_rest(&other.rest);
    }

    /// Adds the unknown fields that are not already present.
    pub fn take_rest(&mut self, rest: &[(String, String)]) {
        merge_unknown_fields(&mut self.rest, rest);
    }

    /// Records a graded submission: stores its prediction and, if it is complete, counts the attempt.
    pub fn tried(&mut self, id: &str, work: &Submission, verdict: &GradeReport) {
        let record = self.of(id);
        if let Submission::Answers(answers) = work {
            let answered = answers.iter().filter(|(_, answer)| **answer != LearnerAnswer::Hole);
            record.prediction =
                answered.map(|(name, answer)| (name.clone(), answer.shown())).collect();
        }
        // An incomplete answer does not count as an attempt.
        if verdict.open.is_empty() {
            if record.first.is_empty() {
                record.first = record.prediction.clone();
            }
            record.attempts += 1;
            if record.state != ExerciseState::Done {
                record.state = ExerciseState::Tried;
            }
        }
    }

    /// Marks the exercise as solved by `text`, which passed `seeds` additional seeds.
    pub fn solved(&mut self, id: &str, text: &str, seeds: u64) {
        let record = self.of(id);
        record.state = ExerciseState::Done;
        record.seeds = seeds;
        record.solved_by = fingerprint(text);
    }

    /// Advances to the next hint level, up to `levels`, and returns it.
    pub fn next_hint(&mut self, id: &str, levels: usize) -> usize {
        let record = self.of(id);
        let level = (usize::try_from(record.hint).unwrap_or(levels) + 1).min(levels);
        record.hint = u64::try_from(level).unwrap_or(0);
        level
    }

    /// The completion state of an exercise.
    pub fn state(&self, id: &str) -> ExerciseState {
        self.exercises.get(id).map_or(ExerciseState::New, |record| record.state)
    }

    /// Serializes the progress file.
    pub fn to_text(&self) -> String {
        // Writing to a String cannot fail; the results are dropped on purpose here.
        let mut out = format!("(\n    version: {VERSION},\n");
        for (key, value) in &self.rest {
            let _ = writeln!(out, "    {key}: {value},");
        }
        out.push_str("    exercises: {\n");
        for (id, record) in &self.exercises {
            let _ = writeln!(out, "        {}: (", quote_ron_string(id));
            let _ = writeln!(out, "            state: {},", record.state.word());
            let _ = writeln!(out, "            attempts: {},", record.attempts);
            let _ = writeln!(out, "            hint: {},", record.hint);
            for (key, answers) in [("first", &record.first), ("prediction", &record.prediction)] {
                let pairs = answers.iter();
                let pairs = pairs.map(|(name, value)| {
                    format!("{}: {}", quote_ron_string(name), quote_ron_string(value))
                });
                let pairs = pairs.collect::<Vec<String>>().join(", ");
                let _ = writeln!(out, "            {key}: {{{pairs}}},");
            }
            let _ = writeln!(out, "            seeds: {},", record.seeds);
            let _ =
                writeln!(out, "            solved_by: {},", quote_ron_string(&record.solved_by));
            for (key, value) in &record.rest {
                let _ = writeln!(out, "            {key}: {value},");
            }
            out.push_str("        ),\n");
        }
        out.push_str("    },\n)\n");
        out
    }
}

/// Parses the progress file. Invalid content is reported as an error.
pub fn parse(name: &str, text: &str) -> LoadOutcome<LearnerProgress> {
    let mut reading = RonLoader::default();
    let id = reading.add_source_file(name, text);
    let tree = reading.parse_tree(id);
    let file = reading.files.get(id).cloned();
    let progress = tree.zip(file).and_then(|(tree, file)| {
        if let Some(later) = NewerFormatVersion::from_tree(&tree, VERSION) {
            reading.diagnostics.push(later.to_diagnostic(&codes::PROGRESS_VERSION, id));
            return None;
        }
        let parsed = parse_progress(&tree, &file);
        if parsed.is_none() {
            let location = SourceLocation { file: id, span: tree.span };
            reading
                .diagnostics
                .push(Diagnostic::error(&codes::BAD_PROGRESS, location).arg("file", name));
        }
        parsed
    });
    reading.finish(progress)
}

fn parse_progress(tree: &SyntaxNode, file: &SourceFile) -> Option<LearnerProgress> {
    if !matches!(tree.value, Value::Fields(..)) {
        return None;
    }
    tree.get("version").and_then(SyntaxNode::int)?;
    let mut progress = LearnerProgress::default();
    for entry in tree.entries() {
        match entry.key.as_str() {
            "version" => {}
            "exercises" => {
                for exercise in entry.value.entries() {
                    progress
                        .exercises
                        .insert(exercise.key.clone(), parse_record(&exercise.value, file)?);
                }
            }
            other => progress.rest.push((other.to_owned(), source_text(&entry.value, file))),
        }
    }
    Some(progress)
}

pub(super) fn source_text(node: &SyntaxNode, file: &SourceFile) -> String {
    file.slice(node.span).to_owned()
}

fn parse_record(node: &SyntaxNode, file: &SourceFile) -> Option<ExerciseRecord> {
    let mut record = ExerciseRecord::default();
    node.entries().iter().try_for_each(|entry| parse_field(&mut record, entry, file))?;
    Some(record)
}

/// Parses one field into `record`. Returns `None` if the value is invalid.
pub(super) fn parse_field(
    record: &mut ExerciseRecord,
    entry: &MapEntry,
    file: &SourceFile,
) -> Option<()> {
    let value = &entry.value;
    let number = || value.int().and_then(|number| u64::try_from(number).ok());
    match entry.key.as_str() {
        "state" => {
            let Value::Word(word) = &value.value else { return None };
            record.state = ExerciseState::ALL.into_iter().find(|state| state.word() == word)?;
        }
        "attempts" => record.attempts = number()?,
        "hint" => record.hint = number()?,
        "seeds" => record.seeds = number()?,
        "solved_by" => record.solved_by = value.text()?.to_owned(),
        key @ ("first" | "prediction") => {
            let all = if key == "first" { &mut record.first } else { &mut record.prediction };
            for pair in value.entries() {
                all.insert(pair.key.clone(), pair.value.text()?.to_owned());
            }
        }
        other => record.rest.push((other.to_owned(), source_text(value, file))),
    }
    Some(())
}

/// The FNV-1a hash of a text, used to recognize a solution.
pub fn fingerprint(text: &str) -> String {
    format!("{:016x}", fnv::hash_64(text))
}

fn merge_unknown_fields(existing: &mut Vec<(String, String)>, rest: &[(String, String)]) {
    for (key, value) in rest {
        if existing.iter().all(|(name, _)| name != key) {
            existing.push((key.clone(), value.clone()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_trip_preserves_unknown_fields() {
        let mut progress = LearnerProgress::default();
        let record = progress.of("14-a");
        record.state = ExerciseState::Done;
        record.attempts = 3;
        record.prediction.insert("an".to_owned(), "tırnak \" ve \\".to_owned());
        let text = progress.to_text();
        assert_eq!(parse("p", &text).value, Some(progress));
        let later = text
            .replace("hint: 0,", "hint: 0, mood: (good: [1, 2]),")
            .replace("version: 1,", "version: 1, school: \"ODTÜ\",");
        let round_tripped =
            parse("p", &later).value.map(|parsed| parsed.to_text()).unwrap_or_default();
        assert!(
            round_tripped.contains("mood: (good: [1, 2]),")
                && round_tripped.contains("school: \"ODTÜ\",")
        );
    }

    #[test]
    fn merging_exercise_records_keeps_highest_state_and_attempt_count() {
        let new_record = |state, attempts, hint| ExerciseRecord {
            state,
            attempts,
            hint,
            ..ExerciseRecord::default()
        };
        let mut progress = LearnerProgress::default();
        assert!(
            !progress.take_better("a", ExerciseRecord::default()),
            "an empty record says nothing"
        );
        assert!(progress.take_better("a", new_record(ExerciseState::Tried, 2, 4)));
        assert!(
            !progress.take_better("a", new_record(ExerciseState::Skipped, 0, 0)),
            "it was tried since"
        );
        let mut done = new_record(ExerciseState::Done, 1, 0);
        (done.seeds, done.solved_by) = (20, "abc".to_owned());
        done.rest.push(("mood".to_owned(), "good".to_owned()));
        assert!(progress.take_better("a", done.clone()));
        assert!(!progress.take_better("a", done), "idempotent");
        let record = progress.of("a").clone();
        assert_eq!((record.state, record.attempts, record.hint), (ExerciseState::Done, 2, 4));
        assert_eq!((record.seeds, record.solved_by.as_str(), record.rest.len()), (20, "abc", 1));
        assert!(progress.take_better("a", new_record(ExerciseState::Tried, 9, 0)));
        let record = progress.of("a");
        assert_eq!((record.state, record.attempts, record.seeds), (ExerciseState::Done, 9, 20));
        *progress.of("b") = new_record(ExerciseState::Skipped, 0, 0);
        assert!(progress.take_better("b", new_record(ExerciseState::Tried, 3, 0)));
        assert_eq!((progress.state("b"), progress.of("b").attempts), (ExerciseState::Skipped, 3));
    }

    #[test]
    fn malformed_file_reports_errors() {
        for text in
            ["", "(", "[1]", "(exercises: {})", "(version: 1, exercises: {\"a\": (state: x)})"]
        {
            assert!(parse("p", text).value.is_none(), "{text}");
            assert!(parse("p", text).has_errors(), "{text}");
        }
    }
}
