//! The grades of a class as text, CSV and JSON.

use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr as _;

use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang, fold_case_and_diacritics};

use super::StudentGrades;
use super::exercise_folders::short_id;
use super::html_report::{self, StudentReport};
use super::html_task::{TaskReport, items, text_of};
use crate::cli::output::console::CliScreen;

/// The number of exercise columns in a text table. Further exercises go into another table.
const EXERCISES_PER_TABLE: usize = 10;
/// The limits keep a student's remarks below the 32,767 characters that a cell of Excel holds.
const MAX_REMARKS: usize = 10;
const MAX_REMARK_CHARS: usize = 1_200;

fn grade_result(grade: &Value) -> &str {
    grade["result"].as_str().unwrap_or_default()
}

/// Whether the teacher should check this grade, because the student viewed the solution or submitted the same
/// recorded API writes as another student.
fn needs_review(grade: &Value) -> bool {
    grade["solution_shown"] == true || grade["same_journal_as"].get(0).is_some()
}

/// The remarks on a student's files and grades, which every form of output carries.
pub(super) fn remarks(row: &StudentGrades, lang: Lang) -> Vec<String> {
    let name = &row.name;
    let on_files = limit_remarks(&row.file_remarks, lang);
    let mut lines: Vec<String> = on_files.iter().map(|text| format!("{name}: {text}")).collect();
    lines.extend(remarks_on_grades(row, &format!("{name}, ")));
    lines.iter().map(|line| replace_control_chars(line)).collect()
}

/// A student's remarks as one cell of a table, which has their name in another.
fn remarks_cell(row: &StudentGrades, lang: Lang) -> String {
    let remarks = [row.file_remarks.clone(), remarks_on_grades(row, "")].concat();
    limit_remarks(&remarks, lang).join("; ")
}

/// The remarks on a student's grades. `prefix` precedes the exercise's ID in each.
fn remarks_on_grades(row: &StudentGrades, prefix: &str) -> Vec<String> {
    let mut lines = Vec::new();
    let listed = &row.file_remarks[..row.file_remarks.len().min(MAX_REMARKS)];
    for grade in &row.grades {
        let (id, reason) = (text_of(&grade["id"]), text_of(&grade["why"]));
        let remarks: Vec<&str> = items(&grade["remarks"]).map(text_of).collect();
        if !remarks.is_empty() {
            let mark = if needs_review(grade) { "* " } else { "" };
            lines.push(format!("{mark}{prefix}{id}: {}", remarks.join("; ")));
        }
        if let Some(first_line) = reason.lines().next()
            && !listed.iter().any(|remark| remark == reason)
        {
            lines.push(format!("{prefix}{}: {first_line}", short_id(id)));
        }
    }
    lines
}

fn passed_count(row: &StudentGrades) -> usize {
    row.grades.iter().filter(|grade| grade_result(grade) == "passed").count()
}

/// The number of exercises that `passed` leaves out although they may be right.
fn ungraded_count(row: &StudentGrades) -> usize {
    row.grades.iter().filter(|grade| grade_result(grade) == "not-graded").count()
}

/// The key that sorts names by the Turkish alphabet, whatever their case: each letter without its diacritic, and
/// whether it is the later one of a pair such as `c` and `ç`, or `ı` and `i`.
pub(super) fn alphabetical_key(name: &str) -> Vec<(String, bool)> {
    let mut key: Vec<(String, bool)> = Vec::new();
    for ch in name.chars() {
        // macOS stores the diacritics in file names as separate characters.
        if let (Some(last), '\u{300}'..='\u{36f}') = (key.last_mut(), ch) {
            last.1 |= ch != '\u{302}';
        } else {
            key.push((fold_case_and_diacritics(&ch.to_string()), "çÇğĞiİîöÖşŞüÜ".contains(ch)));
        }
    }
    key
}

/// Formats the grades in the `prova.class/1` schema.
pub(super) fn to_json(
    ids: &[&str],
    rows: &[StudentGrades],
    has_class_seeds: bool,
    lang: Lang,
) -> Value {
    let student = |row: &StudentGrades| {
        json!({
            "name": row.name, "handed_in": row.has_handed_in, "remarks": remarks(row, lang),
            "folder": row.workspaces.first(),
            "other_folders": row.workspaces.get(1..).unwrap_or_default(),
            "passed": passed_count(row), "of": ids.len(), "ungraded": ungraded_count(row),
            "exercises": row.grades,
        })
    };
    json!({
        "schema": "prova.class/1", "version": env!("CARGO_PKG_VERSION"), "class": has_class_seeds,
        "exercises": ids, "students": rows.iter().map(student).collect::<Vec<_>>(),
    })
}

pub(super) fn to_html(ids: &[&str], rows: &[StudentGrades], lang: Lang) -> String {
    let student = |row: &StudentGrades| {
        let task = |(id, grade): (&&str, &Value)| {
            let failed = grade["checks"]
                .as_array()
                .into_iter()
                .flatten()
                .filter(|check| check["held"] == false);
            let mut grade = grade.clone();
            grade["failures"] = failed
                .map(|check| json!({"requirement": check["demand"], "seen": check["seen"]}))
                .collect();
            let title = grade["title"].as_str().unwrap_or_default();
            TaskReport {
                title: format!("{id} · {title}"),
                text: "",
                causes: vec![((*id).to_owned(), title.to_owned())],
                grade,
            }
        };
        // A remark has only the first line of an error.
        let reasons = row.grades.iter().map(|grade| text_of(&grade["why"]));
        let errors = reasons.filter(|reason| reason.contains('\n')).map(str::to_owned);
        StudentReport {
            name: row.name.clone(),
            marks: vec![format!("{} / {}", passed_count(row), ids.len())],
            result: None,
            source: String::new(),
            remarks: remarks(row, lang).into_iter().chain(errors).collect(),
            tasks: ids.iter().zip(&row.grades).map(task).collect(),
        }
    };
    let headings =
        [GradeCommandText::Student, GradeCommandText::Passed].map(|key| key.text(lang).to_owned());
    html_report::to_html(&headings, &rows.iter().map(student).collect::<Vec<_>>(), lang)
}

/// Formats the grades as CSV with a byte order mark, which Excel needs to read UTF-8.
pub(super) fn to_csv(ids: &[&str], rows: &[StudentGrades], lang: Lang) -> String {
    let mut text = String::from('\u{feff}')
        + &csv_line([&["student", "passed", "of"], ids, &["ungraded", "remarks"]].concat());
    for row in rows {
        let (passed, total) = (passed_count(row).to_string(), ids.len().to_string());
        let start = [row.name.as_str(), &passed, &total];
        let end = [ungraded_count(row).to_string(), remarks_cell(row, lang)];
        let results = row.grades.iter().map(grade_result);
        text += &csv_line(start.into_iter().chain(results).chain(end.iter().map(String::as_str)));
    }
    text
}

pub(crate) fn csv_line<'c>(cells: impl IntoIterator<Item = &'c str>) -> String {
    cells.into_iter().map(escape_csv_cell).collect::<Vec<_>>().join(",") + "\n"
}

/// Escapes a cell so that no spreadsheet treats it as a formula, whether it splits at commas or semicolons.
pub(crate) fn escape_csv_cell(text: &str) -> String {
    let mut safe = String::new();
    let mut is_at_start = true;
    for ch in replace_control_chars(text).chars() {
        if is_at_start && matches!(ch, '=' | '+' | '-' | '@') {
            safe.push('\'');
        }
        is_at_start = ch == ';' || is_at_start && (ch == '"' || ch.is_whitespace());
        safe.push(ch);
    }
    if safe.contains([',', ';', '"']) { format!("\"{}\"", safe.replace('"', "\"\"")) } else { safe }
}

pub(super) fn replace_control_chars(text: &str) -> String {
    escape_unprintable(&text.replace(char::is_control, " ")).into_owned()
}

/// Shortens the first `MAX_REMARKS` remarks to printable lines, and adds a line that counts any omitted ones.
pub(super) fn limit_remarks(remarks: &[String], lang: Lang) -> Vec<String> {
    let shorten = |remark: &String| {
        // A remark begins with a path and ends with the cause, so its middle is left out.
        let mut chars: Vec<char> = replace_control_chars(remark).chars().collect();
        if chars.len() > MAX_REMARK_CHARS {
            chars.drain(MAX_REMARK_CHARS / 2..chars.len() - MAX_REMARK_CHARS / 2);
            chars[MAX_REMARK_CHARS / 2] = '…';
        }
        String::from_iter(chars)
    };
    let rest = remarks.len().saturating_sub(MAX_REMARKS);
    let more = (rest > 0).then(|| ExamText::MoreRemarks.fill(lang, &[("count", rest.to_string())]));
    remarks.iter().take(MAX_REMARKS).map(shorten).chain(more).collect()
}

/// Serializes a JSON report as one line that ends in a newline, with unprintable characters escaped.
pub(super) fn json_line(report: &Value) -> String {
    format!("{}\n", escape_unprintable(&report.to_string()))
}

/// Prints the table, its legend, and the reasons for missing grades.
pub(super) fn print_table(ids: &[&str], rows: &[StudentGrades], screen: &mut CliScreen) {
    let lang = screen.lang;
    let (heading, total) =
        (GradeCommandText::Student.text(lang), GradeCommandText::Passed.text(lang));
    let names: Vec<String> = rows.iter().map(|row| replace_control_chars(&row.name)).collect();
    let width = names.iter().map(|name| name.width()).fold(heading.width(), usize::max);
    let pad =
        |text: &str, to: usize| format!("{text}{}", " ".repeat(to.saturating_sub(text.width())));
    for start in (0..ids.len().max(1)).step_by(EXERCISES_PER_TABLE) {
        let labels: Vec<String> = ids
            .iter()
            .skip(start)
            .take(EXERCISES_PER_TABLE)
            .map(|id| short_id(id).to_owned())
            .collect();
        screen.write_line(&format!(
            "{}  {}  {}",
            pad(heading, width),
            pad(total, 6),
            labels.join(" ")
        ));
        for (row, name) in rows.iter().zip(&names) {
            let score = format!("{}/{}", passed_count(row), ids.len());
            let mut line = format!("{}  {}  ", pad(name, width), pad(&score, 6));
            for (grade, label) in row.grades.iter().skip(start).zip(&labels) {
                line += &result_symbol(grade_result(grade), screen);
                line += &pad(if needs_review(grade) { "*" } else { "" }, label.width());
            }
            screen.write_line(line.trim_end());
        }
        screen.write_line("");
    }
    let marks = ["passed", "failed"].map(|result| (result, result_symbol(result, screen)));
    screen.write_line(&GradeCommandText::Legend.fill(lang, &marks));
    for remark in rows.iter().flat_map(|row| remarks(row, lang)) {
        screen.write_line(&remark);
    }
}

fn result_symbol(result: &str, screen: &CliScreen) -> String {
    match result {
        "passed" if screen.options.plain => "+".to_owned(),
        "failed" if screen.options.plain => "x".to_owned(),
        "passed" => screen.status_mark(true),
        "failed" => screen.status_mark(false),
        "invalid" => "!".to_owned(),
        "missing" => "-".to_owned(),
        _ => "?".to_owned(),
    }
}
