//! Detects copied work by comparing the students' journals, the logs of the API writes made during an
//! incident exercise. Journals match if they contain the same writes at the same times.

use serde_json::{Value, json};

use crate::course::Exercise;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::StudentGrades;

/// Adds the field `same_journal_as` to every student's grade for one exercise. If a student's journal matches
/// another student's, also adds a remark to the grade.
pub(super) fn mark_copies(
    rows: &mut [StudentGrades],
    column: usize,
    exercise: &Exercise,
    lang: Lang,
) {
    let journal = |row: &mut StudentGrades| row.journals.remove(&exercise.id).unwrap_or_default();
    let texts: Vec<String> = rows.iter_mut().map(journal).collect();
    let journals: Vec<Vec<&str>> = texts.iter().map(|text| significant_lines(text)).collect();
    for index in 0..rows.len() {
        // Compare by prefix if the original passed, so that a copy is detected even if further writes were
        // appended to it.
        let contains = |copy: usize, original: usize| {
            !journals[original].is_empty()
                && journals[copy].starts_with(&journals[original])
                && (journals[copy].len() == journals[original].len()
                    || rows[original].grades[column]["result"] == "passed")
        };
        let names: Vec<String> = (0..rows.len())
            .filter(|other| *other != index && (contains(index, *other) || contains(*other, index)))
            .map(|other| rows[other].name.clone())
            .collect();
        let grade = &mut rows[index].grades[column];
        if !names.is_empty()
            && let Some(remarks) = grade.get_mut("remarks").and_then(Value::as_array_mut)
        {
            let args = [("names", names.join(", "))];
            remarks.push(json!(GradeCommandText::SameJournal.fill(lang, &args)));
        }
        grade["same_journal_as"] = json!(names);
    }
}

/// A journal's lines without comments and without the time that passed after its last write.
fn significant_lines(journal: &str) -> Vec<&str> {
    let mut lines: Vec<&str> = journal.lines().map(str::trim).collect();
    lines.retain(|line| !line.is_empty() && !line.starts_with('#'));
    while lines.pop_if(|line| line.starts_with("at ") || line.starts_with("sleep ")).is_some() {}
    lines
}
