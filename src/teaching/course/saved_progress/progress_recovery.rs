//! Recovers the readable records of a corrupt progress file.
//!
//! The normal parser rejects the whole file on any error. Recovery finds each record by its header, such as
//! `"14-b-alarmi-kisalt": (`, and parses it separately, so a missing bracket, truncation or stray lines
//! affect no other record.

use crate::scenario::format_version::NewerFormatVersion;

use super::learner_progress::{
    ExerciseRecord, FIELDS, LearnerProgress, VERSION, parse, parse_field, source_text,
};
use crate::assets::ron_loader::RonLoader;

/// The result of recovering a progress file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecoveredProgress {
    /// The readable records, with duplicates merged.
    pub progress: LearnerProgress,
    /// The IDs of the unreadable records.
    pub lost: Vec<String>,
}

/// Recovers records from arbitrary bytes. A newer format version yields no records.
pub fn recover_progress(name: &str, bytes: &[u8]) -> RecoveredProgress {
    let text = String::from_utf8_lossy(bytes);
    if NewerFormatVersion::from_text(&text, VERSION).is_some() {
        return RecoveredProgress::default();
    }
    let parsed = parse(name, &text).value;
    // A replacement character may be inside an ID, so treat such a file as corrupt.
    if let Some(progress) = parsed.filter(|_| !text.contains(char::REPLACEMENT_CHARACTER)) {
        return RecoveredProgress { progress, lost: Vec::new() };
    }
    let mut found = RecoveredProgress::default();
    found.progress.rest = recover_unknown_fields(&text);
    let headings = find_headers(&text);
    for (number, heading) in headings.iter().enumerate() {
        let end = headings.get(number + 1).map_or(text.len(), |next| next.start);
        match recover_record(&text[heading.value..end]) {
            Some(record) => {
                found.progress.take_better(heading.id, record);
            }
            None => found.lost.push(heading.id.to_owned()),
        }
    }
    found.lost.retain(|id| !found.progress.exercises.contains_key(id));
    found.lost.sort_unstable();
    found.lost.dedup();
    found
}

struct RecordHeader<'t> {
    id: &'t str,
    /// The offset of the opening quote.
    start: usize,
    /// The offset of the opening parenthesis.
    value: usize,
}

/// Finds every record header of the form `"id": (`. Matching restarts at each quotation mark, so an unclosed
/// string cannot hide a later header.
fn find_headers(text: &str) -> Vec<RecordHeader<'_>> {
    let quotes = text.match_indices('"');
    let heading = |(start, _): (usize, &str)| {
        let (id, tail) = text[start + 1..].split_once('"')?;
        let is_id = |ch: char| ch.is_alphanumeric() || matches!(ch, '-' | '_' | '.');
        let value = tail.trim_start().strip_prefix(':')?.trim_start();
        let fits = !id.is_empty() && id.chars().all(is_id) && value.starts_with('(');
        fits.then(|| RecordHeader { id, start, value: text.len() - value.len() })
    };
    quotes.filter_map(heading).collect()
}

/// Parses one record. `state` is required; other invalid fields are ignored.
fn recover_record(text: &str) -> Option<ExerciseRecord> {
    let mut reading = RonLoader::default();
    let id = reading.add_source_file("", text);
    let (tree, file) = (reading.parse_tree(id)?, reading.files.get(id).cloned()?);
    let mut record = ExerciseRecord::default();
    let mut has_state = false;
    for entry in tree.entries() {
        let is_valid = parse_field(&mut record, entry, &file).is_some();
        has_state |= is_valid && entry.key == "state";
    }
    record.rest.retain(|(_, value)| is_valid_ron(value));
    has_state.then_some(record)
}

/// Recovers unknown top-level fields written by other versions.
fn recover_unknown_fields(text: &str) -> Vec<(String, String)> {
    let mut reading = RonLoader::default();
    let id = reading.add_source_file("", text);
    let tree = reading.parse_tree(id);
    let Some((tree, file)) = tree.zip(reading.files.get(id).cloned()) else { return Vec::new() };
    // An extra bracket may have moved record fields to the top level.
    let other = |key: &str| !matches!(key, "version" | "exercises") && !FIELDS.contains(&key);
    let entries = tree.entries().iter().filter(|entry| other(&entry.key));
    let named = entries.map(|entry| (entry.key.clone(), source_text(&entry.value, &file)));
    named.filter(|(_, value)| is_valid_ron(value)).collect()
}

/// Whether a value can be written back verbatim without corrupting the file.
fn is_valid_ron(value: &str) -> bool {
    let mut reading = RonLoader::default();
    let id = reading.add_source_file("", value);
    reading.parse_tree(id).is_some() && !reading.diagnostics.has_errors()
}

#[cfg(test)]
mod tests {
    use super::super::learner_progress::ExerciseState;
    use super::*;

    /// Builds a progress file with one solved, one attempted and one skipped exercise.
    fn sample_file() -> String {
        let mut progress = LearnerProgress::default();
        for (id, state, attempts) in [
            ("a-1", ExerciseState::Done, 3),
            ("b-2", ExerciseState::Tried, 7),
            ("c-3", ExerciseState::Skipped, 0),
        ] {
            *progress.of(id) = ExerciseRecord { state, attempts, ..ExerciseRecord::default() };
        }
        progress.of("b-2").prediction.insert("an".to_owned(), "50".to_owned());
        progress.rest.push(("school".to_owned(), "\"ODTÜ\"".to_owned()));
        progress.to_text()
    }

    fn recovered_states(text: &str) -> Vec<(String, ExerciseState)> {
        let found = recover_progress("p", text.as_bytes()).progress.exercises;
        found.into_iter().map(|(id, record)| (id, record.state)).collect()
    }

    fn states_without(missing: &[&str]) -> Vec<(String, ExerciseState)> {
        let all = recovered_states(&sample_file());
        assert_eq!(all.len(), 3);
        all.into_iter().filter(|(id, _)| !missing.contains(&id.as_str())).collect()
    }

    #[test]
    fn corrupt_record_does_not_affect_others() {
        let text = sample_file();
        let deep_nesting = "(".repeat(200);
        let rows: [(&str, &str, &[&str]); 9] = [
            // Each test case has the original text, its corrupted replacement, and the IDs of the records
            // expected to be lost.
            ("state: tried", "state: denedim", &["b-2"]),
            ("state: tried", "state: ,", &["b-2"]),
            ("attempts: 7,", &deep_nesting, &[]),
            ("attempts: 7,", "attempts: yedi,", &[]),
            ("attempts: 7,", "attempts 7", &[]),
            ("{\"an\": \"50\"}", "{\"an\": \"50}", &[]),
            ("        ),\n        \"c-3\"", "        \"c-3\"", &[]),
            ("        ),\n        \"c-3\"", "        )),\n        \"c-3\"", &[]),
            ("    exercises: {", "<<<<<<< HEAD\n    exercises: {", &[]),
        ];
        for (right, corrupted, lost) in rows {
            let broken = text.replacen(right, corrupted, 1);
            assert!(parse("p", &broken).value.is_none(), "{corrupted}");
            assert_eq!(recovered_states(&broken), states_without(lost), "{corrupted}");
            assert_eq!(recover_progress("p", broken.as_bytes()).lost, lost, "{corrupted}");
        }
    }

    #[test]
    fn invalid_field_is_dropped_and_unknown_fields_are_kept() {
        let broken =
            sample_file().replace("attempts: 7,", "attempts: yedi, mood: (good: [1, 2]), bad: ,");
        let progress = recover_progress("p", broken.as_bytes()).progress;
        let record = &progress.exercises["b-2"];
        assert_eq!((record.attempts, record.prediction["an"].as_str()), (0, "50"));
        assert_eq!(record.rest, [("mood".to_owned(), "(good: [1, 2])".to_owned())]);
        assert_eq!(progress.rest, [("school".to_owned(), "\"ODTÜ\"".to_owned())]);
        assert_eq!(parse("p", &progress.to_text()).value, Some(progress), "it can be written");
    }

    #[test]
    fn truncated_file_keeps_the_remaining_records() {
        let text = sample_file();
        let mut max = 0;
        for end in 0..text.len() {
            let count = recover_progress("p", &text.as_bytes()[..end]).progress.exercises.len();
            assert!(count >= max, "{end}");
            max = count;
        }
        assert_eq!(max, 3);
        let offset = text.find("\"b-2\"").unwrap_or_default();
        assert_eq!(recovered_states(&text[offset..]), states_without(&["a-1"]));
    }

    #[test]
    fn recovery_ignores_garbage_input_and_skips_records_with_invalid_utf8() {
        for text in [&b""[..], b"merhaba", b"\xff\xfe\x00", b"(((((", b"\"a\": (", b"\"\": ()"] {
            assert_eq!(
                recover_progress("p", text).progress,
                LearnerProgress::default(),
                "{text:?}"
            );
        }
        assert_eq!(recover_progress("p", b"\"a\": (").lost, ["a"]);
        let mut bytes = sample_file().into_bytes();
        let at = sample_file().find("tried").unwrap_or_default();
        bytes[at] = 0xff;
        let found = recover_progress("p", &bytes);
        assert_eq!(found.lost, ["b-2"]);
        assert_eq!(found.progress.exercises.len(), 2);
    }

    #[test]
    fn recovery_prefers_the_completed_record_among_duplicates() {
        let both =
            "(version: 1, exercises: {\"a\": (state: done), \"a\": (state: tried, attempts: 9)})";
        assert_eq!(recovered_states(both), [("a".to_owned(), ExerciseState::Done)]);
    }
}
