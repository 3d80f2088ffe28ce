//! The option `--out` of the teacher's commands. It exists because Windows PowerShell changes the encoding of
//! output that `>` redirects.
//!
//! Invariant: only an empty file, or an earlier output of the same kind, is replaced. A person may have edited
//! that output, so it is set aside, unless it is a page.

use std::io::ErrorKind;
use std::path::Path;

use clap::{Arg, ArgMatches};

use crate::course::embedded_assets;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::text_encoding::without_mark;
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::exam::class_list::{STUDENT_COLUMNS, folded_words, split_rows};
use super::grade::table::escape_csv_cell;
use crate::cli::clap_command_tree::{flag, option};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::{wrap_read_error, write_error_mapper};
use crate::cli::output::{atomic_write, set_aside};
use crate::cli::read_text_file;
use crate::cli::serving::boot_served_cluster::report_failure;
use crate::cli::shared_options::string_value;
use crate::cli::workspace_root::has_form_of_id;

/// The last heading of the exercises' table for a spreadsheet. A table of an earlier release lacks this column, so a
/// plain `remarks` there is a column that the teacher has added.
const EXERCISE_REMARKS: &str = "remarks (Prova)";

/// The Turkish translations of the tables' headings and result values. The class list parser accepts these
/// headings, so an exported list of exam codes can be read back.
const TURKISH: [(&str, &str); 18] = [
    ("student", "Ad Soyad"),
    ("idnumber", "Öğrenci No"),
    ("email", "E-posta"),
    ("username", "Kullanıcı Adı"),
    ("code", "Kod"),
    ("total", "Toplam"),
    ("of", "Alıştırma Sayısı"),
    ("ungraded", "Notlandırılmayan"),
    ("result", "Sonuç"),
    ("remarks", "Açıklama"),
    (EXERCISE_REMARKS, "Açıklama (Prova)"),
    ("passed", "geçti"),
    ("failed", "kaldı"),
    ("graded", "notlandırıldı"),
    ("missing", "teslim edilmedi"),
    ("invalid", "okunamadı"),
    ("other-code", "başka kod"),
    ("not-graded", "notlandırılmadı"),
];

/// The kind of an output file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OutputKind {
    Codes,
    Questions,
    Table(Graded),
    Json(Graded),
    Page(Graded),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Graded {
    Exam,
    Exercises,
}

impl OutputKind {
    /// Recognizes an output of this or an earlier release by its headings, in either language.
    fn of(text: &str) -> Option<OutputKind> {
        let has = |tag: &str, heading: &dyn Fn(Lang) -> &'static str| {
            [Lang::Tr, Lang::En]
                .iter()
                .any(|lang| text.contains(&format!("{tag}{}", heading(*lang))))
        };
        if text.starts_with("$CATEGORY: Prova/") {
            Some(OutputKind::Questions)
        } else if text.starts_with("<!doctype html>\n") {
            let is_exam = has("<th>", &|lang| ExamText::Total.text(lang));
            let is_report = has("<h1>", &|lang| GradeCommandText::ReportTitle.text(lang))
                && has("<th>", &|lang| GradeCommandText::Student.text(lang));
            is_report.then_some(OutputKind::Page(if is_exam {
                Graded::Exam
            } else {
                Graded::Exercises
            }))
        } else if text.starts_with('{') {
            match serde_json::from_str::<serde_json::Value>(text).ok()?["schema"].as_str()? {
                "prova.exam-grades/1" => Some(OutputKind::Json(Graded::Exam)),
                "prova.class/1" => Some(OutputKind::Json(Graded::Exercises)),
                _ => None,
            }
        } else {
            OutputKind::of_table(without_mark(text).lines().next()?)
        }
    }

    fn of_table(headings: &str) -> Option<OutputKind> {
        let remarks = if headings.contains(';') { EXERCISE_REMARKS } else { "remarks" };
        let headings = headings.split([',', ';']).map(|cell| cell.trim_matches('"')).map(|cell| {
            TURKISH
                .iter()
                .find(|(_, turkish)| *turkish == cell)
                .map_or(cell, |(english, _)| *english)
        });
        let headings: Vec<&str> = headings.collect();
        let is_part = |cell: &&str| cell.starts_with("part ") || cell.starts_with("Soru ");
        // If the teacher has added a column, do not treat the table as an earlier output that may be replaced.
        match (headings.strip_prefix(&STUDENT_COLUMNS[..]), &headings[..]) {
            (Some(["code"]), _) => Some(OutputKind::Codes),
            (Some(["total", parts @ .., "result", "remarks"]), _) => {
                parts.iter().all(is_part).then_some(OutputKind::Table(Graded::Exam))
            }
            (_, ["student", "passed", "of", ids @ ..]) => {
                let known = embedded_assets::exercise_ids();
                let endings: [&[&str]; 2] = [&["ungraded", remarks], &["ungraded"]];
                let ids = endings.iter().find_map(|end| ids.strip_suffix(*end)).unwrap_or(ids);
                ids.iter()
                    .all(|id| known.contains(id) || has_form_of_id(id))
                    .then_some(OutputKind::Table(Graded::Exercises))
            }
            _ => None,
        }
    }
}

/// Whether the file at `path`, which was listed as `name`, is an earlier output that was set aside.
pub(super) fn is_former_output(name: &str, path: &Path) -> bool {
    set_aside::is_set_aside_name(name)
        && read_text_file::read(path).is_ok_and(|text| OutputKind::of(&text).is_some())
}

pub(super) fn out_arg(lang: Lang) -> Arg {
    option(lang, ("out", "cikti"), "DOSYA", ExamText::OutHelp)
}

pub(super) fn moodle_arg(lang: Lang) -> Arg {
    flag(lang, "moodle", None, ExamText::MoodleHelp).requires("out")
}

fn translate(word: &str, lang: Lang) -> String {
    match (TURKISH.iter().find(|(english, _)| *english == word), word.strip_prefix("part ")) {
        (Some((_, turkish)), _) if lang == Lang::Tr => (*turkish).to_owned(),
        (_, Some(number)) if lang == Lang::Tr => format!("Soru {number}"),
        _ => word.to_owned(),
    }
}

/// Checks that an output of this kind may be written to `file`, and returns the text that it would replace.
///
/// Errors: the exit code, after reporting the refusal.
pub(super) fn check_target(
    file: &str,
    kind: Option<OutputKind>,
    inputs: &[&str],
    screen: &mut CliScreen,
) -> Result<String, CliExit> {
    let metadata = match std::fs::symlink_metadata(file) {
        Err(error) if error.kind() == ErrorKind::NotFound && has_workbook_name(file) => {
            return Err(refuse(ExamText::OutIsWorkbook, file, screen));
        }
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(String::new()),
        result => result.map_err(|error| write_error_mapper(file)(error).report(screen))?,
    };
    if !metadata.is_file() {
        return Err(refuse(ExamText::OutIsSpecial, file, screen));
    }
    let target = atomic_write::resolve_symlinks(Path::new(file));
    // Everything in a graded folder is an input, except for an earlier output directly in that folder.
    let is_input = |input: &Path| {
        target.starts_with(input) && (target.parent() != Some(input) || metadata.len() == 0)
    };
    if inputs.iter().flat_map(std::fs::canonicalize).any(|input| is_input(&input)) {
        return Err(refuse(ExamText::OutIsInput, file, screen));
    }
    let old = read_text_file::read_decoded(file)
        .map_err(|error| wrap_read_error(file, error).report(screen))?;
    // A workbook is a binary file, so the advice to save it as UTF-8 would be wrong.
    let is_workbook = super::exam::workbook::is_workbook(old.text.as_bytes());
    if let Some(line) = old.unreadable_line().filter(|_| !is_workbook) {
        let args = [("file", file), ("line", &line.to_string())];
        return Err(report_failure(
            screen,
            &ExamText::OutNotUtf8.fill(screen.lang, &args),
            CliExit::Io,
        ));
    }
    if metadata.len() > 0 && (kind.is_none() || OutputKind::of(&old.text) != kind) {
        return Err(refuse(ExamText::OutIsOther, file, screen));
    }
    Ok(old.text)
}

/// Whether a spreadsheet would expect a workbook under this name, and so refuse to open text.
fn has_workbook_name(file: &str) -> bool {
    let extension = Path::new(file).extension().unwrap_or_default();
    ["xlsx", "xlsm", "ods"].iter().any(|known| extension.eq_ignore_ascii_case(known))
}

fn refuse(reason: ExamText, file: &str, screen: &mut CliScreen) -> CliExit {
    report_failure(screen, &reason.fill(screen.lang, &[("file", file)]), CliExit::Io)
}

fn names_by_code(table: &str) -> OrderedMap<String, String> {
    let has_semicolons = table.lines().next().is_some_and(|headings| headings.contains(';'));
    let rows = split_rows(table, if has_semicolons { b';' } else { b',' }).into_iter().skip(1);
    let rows = rows.filter_map(|(_, cells)| cells.last().cloned().zip(cells.first().cloned()));
    rows.filter(|(code, _)| !code.is_empty()).collect()
}

/// The old and the new owner of a code that goes to another student. A corrected spelling is no such move,
/// because then neither name has another code in the other table.
fn find_moved_code<'t>(
    old: &'t OrderedMap<String, String>,
    new: &'t OrderedMap<String, String>,
) -> Option<(&'t String, &'t String)> {
    let words = |name: &String| Vec::from_iter(OrderedSet::from_iter(folded_words(name)));
    let [losers, gainers] = [(old, new), (new, old)].map(|(table, other)| {
        let changed =
            table.iter().filter(|(code, name)| other.get(*code).map(words) != Some(words(name)));
        changed
            .map(|(_, name)| words(name))
            .filter(|name| !name.is_empty())
            .collect::<OrderedSet<_>>()
    });
    old.iter().filter_map(|(code, name)| Some((name, new.get(code)?))).find(|(from, to)| {
        // Two students' names may differ only in their order or their diacritics.
        let is_reissued =
            |(code, name): (&String, &String)| name == *from && old.get(code) != Some(name);
        from != to && !from.is_empty() && new.iter().any(is_reissued)
            || words(from) != words(to)
                && (gainers.contains(&words(from)) || losers.contains(&words(to)))
    })
}

/// Writes to `file`, or to standard output if `file` is `None`. Fails if [`check_target`] refuses the file.
pub(super) fn write_text(
    file: Option<String>,
    text: &str,
    inputs: &[&str],
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let Some(file) = file else {
        screen.write(text);
        return Ok(());
    };
    let kind = OutputKind::of(text);
    let old = check_target(&file, kind, inputs, screen)?;
    // A code list may be reissued with more students, but every code must stay, and stay with its student.
    if kind == Some(OutputKind::Codes) {
        let (old, new) = (names_by_code(&old), names_by_code(text));
        if let Some((student, other)) = find_moved_code(&old, &new) {
            let args = [("file", &file), ("student", student), ("other", other)];
            let error = ExamText::OutMovesCode.fill(screen.lang, &args);
            return Err(report_failure(screen, &error, CliExit::Io));
        } else if old.keys().any(|code| !new.contains_key(code)) {
            return Err(refuse(ExamText::OutHasOtherCodes, &file, screen));
        }
    }
    if matches!(kind, Some(OutputKind::Page(_))) {
        atomic_write::replace_file(Path::new(&file), text.as_bytes())
            .map_err(|error| write_error_mapper(&file)(error).report(screen))?;
    } else {
        set_aside::write_editable_file(&file, text, screen)?;
    }
    screen.print_info(&ExamText::Written.fill(screen.lang, &[("file", &file)]));
    Ok(())
}

/// Writes a comma-separated table. With `--out` it uses semicolons, which Excel expects in the Turkish
/// locale.
pub(super) fn write_table(
    csv: &str,
    inputs: &[&str],
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let (file, lang) = (string_value(matches, "out"), screen.lang);
    if file.is_none() || matches.get_flag("moodle") {
        return write_text(file, csv, inputs, screen);
    }
    let mut text = String::from('\u{feff}');
    let mut rows = split_rows(csv, b',');
    if OutputKind::of(csv) == Some(OutputKind::Table(Graded::Exercises))
        && let Some(heading) = rows.first_mut().and_then(|(_, headings)| headings.last_mut())
    {
        EXERCISE_REMARKS.clone_into(heading);
    }
    let is_students_text = |column: usize| {
        rows[0].1.get(column).is_some_and(|heading| STUDENT_COLUMNS.contains(&heading.as_str()))
    };
    for (row, (_, cells)) in rows.iter().enumerate() {
        let cell = |(column, cell): (usize, &String)| {
            escape_csv_cell(&if row > 0 && is_students_text(column) {
                cell.clone()
            } else {
                translate(cell, lang)
            })
        };
        text += &(cells.iter().enumerate().map(cell).collect::<Vec<_>>().join(";") + "\r\n");
    }
    write_text(file, &text, inputs, screen)
}
