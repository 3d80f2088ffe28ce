//! Replays submitted exam files, and prints the points as text, CSV or JSON.

use std::path::Path;

use clap::ArgMatches;
use rayon::prelude::*;
use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr as _;

use crate::course::exam::{ExamCode, ExamFile};
use crate::course::review::whole_commands;
use crate::course::{CheckResult, GradeReport, practice};
use crate::kernel::OrderedSet;
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::exam_files::{HandIn, assign_files, read_exam_file};
use super::grading_process::SubprocessGrader;
use super::html_report::{self, StudentReport};
use super::html_task::{TaskReport, items, text_of};
use super::submissions::Submissions;
use super::table::{csv_line, json_line, limit_remarks, replace_control_chars};
use super::{progress_bar, report_error};
use crate::cli::commands::exam::class_list::{ListedStudent, STUDENT_COLUMNS};
use crate::cli::commands::exam::class_list_file::read_class_list;
use crate::cli::commands::exam::storage;
use crate::cli::commands::table_file;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::wrap_read_error;
use crate::cli::output::temporary_dirs::exit_if_interrupted;
use crate::cli::shared_options;

/// Moodle's default maximum grade.
const DEFAULT_TOTAL: usize = 100;

struct ExamGrade {
    hand_in: HandIn,
    /// A JSON object for each exam part, with the fields `result`, `points` and `of` (the maximum points). A
    /// part that was not graded also has the reason in `why`.
    parts: Vec<Value>,
    /// The remarks for the tables: those on the file, and then those on each part.
    remarks: Vec<String>,
}

/// How much is reported about a failed requirement. Observed values give hints, and a student can run
/// `prova grade` too.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Details {
    Hidden,
    /// The observed value, if the requirement held until the student changed the cluster.
    OwnChanges,
    /// The observed value and its cause. This needs the secret word.
    All,
}

/// Grades the files under `input` for the students and exam codes listed in the `--exam` file. Without that
/// option, grades a single file using the exam code stored in it.
pub(super) fn grade_exams(
    submissions: &Submissions,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let (lang, list) = (screen.lang, shared_options::string_value(matches, "exam"));
    let input = &shared_options::string_value(matches, "folder").unwrap_or_default();
    // Reject `--html` without the list of codes. Otherwise students could grade their own file and read its
    // review during the exam.
    let has_unowned_secret = matches.contains_id("secret") && !matches.contains_id("details-for");
    if list.is_none() && (matches.contains_id("html") || has_unowned_secret) {
        return Err(report_error(ExamText::NeedsCodes.text(lang), CliExit::Usage, screen));
    }
    let mut class = match &list {
        Some(list) => read_codes(list, screen)?,
        None => vec![read_single_file(input, screen)?],
    };
    check_secret(&mut class, matches, screen)?;
    let unassigned = assign_files(submissions, &mut class, lang)
        .map_err(|error| wrap_read_error(input, error).report(screen))?;
    let count = class.first().map_or(1, |row| row.code.part_count());
    let points = points_per_part(matches, count).ok_or_else(|| {
        report_error(
            &ExamText::PointsCount.fill(lang, &[("count", count.to_string())]),
            CliExit::Usage,
            screen,
        )
    })?;
    let grader = SubprocessGrader {
        class: None,
        course: screen.course.clone(),
        runs_programs: false,
        wants_reviews: matches.contains_id("html"),
        shared_runs: None,
        lang,
    };
    let progress = progress_bar(class.len(), screen);
    let grade = |mut hand_in: HandIn| {
        hand_in.choose_file(&grader, &points);
        let parts = grade_parts(&mut hand_in, &grader, matches);
        progress.inc(1);
        ExamGrade::new(hand_in, parts, &points, lang)
    };
    let grades: Vec<ExamGrade> = class.into_par_iter().map(grade).collect();
    progress.finish_and_clear();
    exit_if_interrupted();
    let exit = write_grades((&grades, &points), &unassigned, matches, screen)?;
    let reported = limit_remarks(&submissions.skipped, lang);
    let lines = unassigned.iter().map(|remark| replace_control_chars(remark));
    lines
        .filter(|line| !matches.get_flag("json") && !reported.contains(line))
        .for_each(|line| screen.error(&line));
    Ok(exit)
}

/// Finds the students whose codes were issued with the word of `--secret`. Each code is checked, because a
/// student could add their code to a list that they have issued themselves.
///
/// Errors: the exit code, after reporting that the secret word matches no exam code.
fn check_secret(
    class: &mut [HandIn],
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let (lang, value) = (screen.lang, |name| shared_options::string_value(matches, name));
    let Some(secret) = value("secret") else { return Ok(()) };
    for row in &mut *class {
        let mut keys = row.student.possible_keys().chain(value("details-for"));
        row.secret_key = keys.find(|key| row.code.is_issued_with(&secret, key));
        row.remarks.extend(
            row.secret_key.is_none().then(|| ExamText::SecretFitsOthers.text(lang).to_owned()),
        );
    }
    if class.iter().all(|row| row.secret_key.is_none()) {
        return Err(report_error(ExamText::WrongSecret.text(lang), CliExit::Usage, screen));
    }
    Ok(())
}

/// Grades a student's parts: in a separate process for a class, and in this process for a single file.
fn grade_parts(
    hand_in: &mut HandIn,
    grader: &SubprocessGrader,
    matches: &ArgMatches,
) -> Vec<Value> {
    let (lang, count) = (grader.lang, hand_in.code.part_count());
    let (is_review, wants_details) =
        (matches.get_one("review") == Some(&true), matches.contains_id("details-for"));
    let may_review =
        (is_review || wants_details || grader.wants_reviews) && may_review(hand_in, lang);
    let details = match &hand_in.secret_key {
        Some(_) => Details::All,
        None if may_review => Details::OwnChanges,
        None => Details::Hidden,
    };
    let mut parts = match &hand_in.file {
        None => vec![json!({"result": hand_in.problem}); count],
        Some((path, _)) if matches.contains_id("exam") => {
            let key = hand_in.secret_key.as_deref();
            let secret = key.and(shared_options::string_value(matches, "secret"));
            let options = [
                (key.is_some() || grader.wants_reviews)
                    .then(|| format!("--details-for={}", key.unwrap_or("-"))),
                secret.map(|secret| format!("--secret={secret}")),
            ];
            let parts = grader
                .grade_exam_file(&path.on_disk, &Vec::from_iter(options.into_iter().flatten()));
            parts.unwrap_or_else(|error| {
                vec![json!({"result": "not-graded", "why": error.to_string()}); count]
            })
        }
        Some((_, file)) if is_review && may_review => {
            (0..count).map(|part| review(file, part, lang)).collect()
        }
        Some((_, file)) => (0..count).map(|part| replay(file, part, details, lang)).collect(),
    };
    if let Some((_, file)) = hand_in.file.as_ref().filter(|_| wants_details) {
        for (index, part) in parts.iter_mut().enumerate() {
            let exercise = file.code().exercise(index, lang).ok();
            part["commands"] =
                json!(exercise.map(|exercise| whole_commands(&exercise, file.journal(index))));
        }
    }
    let requests = (details == Details::All).then(|| hand_in.code.requests().unwrap_or_default());
    for (part, request) in parts.iter_mut().zip(requests.iter().flatten()) {
        let causes = practice::explain_causes(request, lang).into_iter();
        part["causes"] = causes.map(|(name, why)| json!({"name": name, "why": why})).collect();
        part["reference"] = json!(practice::repair_script(request).ok());
    }
    parts
}

fn write_grades(
    (grades, points): (&[ExamGrade], &[usize]),
    unassigned: &[String],
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let (lang, value) = (screen.lang, |name| shared_options::string_value(matches, name));
    let inputs = ["folder", "exam"].map(|name| value(name).unwrap_or_default());
    let inputs = inputs.each_ref().map(String::as_str);
    if matches.get_flag("json") {
        let report = json!({
            "schema": "prova.exam-grades/1", "version": env!("CARGO_PKG_VERSION"),
            "of": points.iter().sum::<usize>(), "unassigned": unassigned,
            "students": grades.iter().map(ExamGrade::to_json).collect::<Vec<_>>(),
        });
        table_file::write_text(value("out"), &json_line(&report), &inputs, screen)?;
    } else if matches.get_flag("csv") || matches.contains_id("out") {
        table_file::write_table(&to_csv(grades, points.len()), &inputs, matches, screen)?;
        blank_identifier_notice(grades, lang)
            .iter()
            .for_each(|notice| screen.error(&replace_control_chars(notice)));
    } else {
        print_table(grades, points, screen);
    }
    if matches.contains_id("html") {
        table_file::write_text(value("html"), &to_html(grades, points, lang), &inputs, screen)?;
    }
    Ok(CliExit::Success)
}

/// Returns a warning if an identifier column is blank for some students. Moodle cancels the whole import if
/// the column that identifies users has a blank cell.
fn blank_identifier_notice(grades: &[ExamGrade], lang: Lang) -> Option<String> {
    let students = || grades.iter().map(|grade| &grade.hand_in.student);
    let (mut complete, mut gaps) = (Vec::new(), Vec::new());
    for (column, name) in STUDENT_COLUMNS.into_iter().enumerate().skip(1) {
        let blank: Vec<&str> = students()
            .filter(|student| student.cells()[column].is_empty())
            .map(ListedStudent::label)
            .collect();
        if blank.is_empty() {
            complete.push(name);
        } else if blank.len() < grades.len() {
            gaps.push(format!("{name} ({})", blank.join(", ")));
        }
    }
    let key =
        if complete.is_empty() { ExamText::NoCompleteColumn } else { ExamText::BlankIdentifier };
    (!gaps.is_empty())
        .then(|| key.fill(lang, &[("gaps", gaps.join("; ")), ("complete", complete.join(", "))]))
}

fn to_html(grades: &[ExamGrade], points: &[usize], lang: Lang) -> String {
    let count = points.len();
    let student = |grade: &ExamGrade| {
        let HandIn { student, code, file, remarks, secret_key, .. } = &grade.hand_in;
        // Without a file the student may not have started the exam, so showing the task needs the secret
        // word.
        let is_task_shown = file.is_some() || secret_key.is_some();
        let requests = code.requests().ok().filter(|_| is_task_shown).unwrap_or_default();
        let task = |(index, (request, part)): (usize, (&practice::Request, &Value))| {
            let causes = secret_key.as_ref().map(|_| practice::explain_causes(request, lang));
            let numbers = [("part", (index + 1).to_string()), ("count", count.to_string())];
            TaskReport {
                title: ExamText::PartHeading.fill(lang, &numbers),
                text: practice::generate(request, lang).map_or("", |exercise| exercise.text()),
                causes: causes.unwrap_or_default(),
                grade: part.clone(),
            }
        };
        StudentReport {
            name: student.full_label(),
            marks: grade.point_cells("?"),
            result: Some(grade.result()),
            source: file.as_ref().map_or_else(|| code.to_string(), |(path, _)| path.shown.clone()),
            remarks: remarks.clone(),
            tasks: requests.iter().zip(&grade.parts).enumerate().map(task).collect(),
        }
    };
    let total = format!("{} / {}", ExamText::Total.text(lang), points.iter().sum::<usize>());
    let parts = points.iter().zip(1..).map(|(max, number)| format!("#{number} / {max}"));
    let headings: Vec<String> = [GradeCommandText::Student.text(lang).to_owned(), total]
        .into_iter()
        .chain(parts)
        .chain([GradeCommandText::Outcome.text(lang).to_owned()])
        .collect();
    html_report::to_html(&headings, &grades.par_iter().map(student).collect::<Vec<_>>(), lang)
}

/// Whether the review of the student's commands may be shown. While the exam is still open, the review is
/// replaced by a remark, because it would tell the student which commands to undo. A teacher
/// who gives the secret word always gets it.
fn may_review(hand_in: &mut HandIn, lang: Lang) -> bool {
    let is_open = hand_in.secret_key.is_none() && storage::is_open(hand_in.code);
    hand_in.remarks.extend(is_open.then(|| ExamText::ReviewWithheld.text(lang).to_owned()));
    !is_open
}

fn review(file: &ExamFile, part: usize, lang: Lang) -> Value {
    let exercise = file.load(part, lang).ok().map(|(exercise, _)| exercise);
    let review = exercise
        .and_then(|exercise| crate::course::review::review(&exercise, file.journal(part)).ok()?);
    json!({"result": "not-graded", "review": review.map(|review| review.to_json(lang))})
}

fn read_codes(list: &str, screen: &mut CliScreen) -> Result<Vec<HandIn>, CliExit> {
    let (lang, mut class) = (screen.lang, Vec::<HandIn>::new());
    let mut codes = OrderedSet::new();
    for student in read_class_list(list, screen)? {
        let error =
            match ExamCode::parse(&student.code).and_then(|code| code.requests().map(|_| code)) {
                Err(_) if student.code.is_empty() => ExamText::NoCode.text(lang).to_owned(),
                Err(error) => error.text(lang),
                Ok(code)
                    if !codes.insert(code)
                        || class
                            .first()
                            .is_some_and(|row| row.code.part_count() != code.part_count()) =>
                {
                    ExamText::ConflictingCode.text(lang).to_owned()
                }
                Ok(code) => {
                    class.push(HandIn::new(student, code));
                    continue;
                }
            };
        return Err(report_error(
            &format!("{list}:{}: {error}", student.line),
            CliExit::Invalid,
            screen,
        ));
    }
    Ok(class)
}

fn read_single_file(name: &str, screen: &mut CliScreen) -> Result<HandIn, CliExit> {
    let file = read_exam_file(Path::new(name), screen.lang)
        .map_err(|(_, error)| report_error(&format!("{name}: {error}"), CliExit::Io, screen))?;
    let mut hand_in = HandIn::new(ListedStudent::named(&file.code().to_string()), file.code());
    hand_in.remarks.push(ExamText::OwnerUnchecked.text(screen.lang).to_owned());
    Ok(hand_in)
}

fn points_per_part(matches: &ArgMatches, count: usize) -> Option<Vec<usize>> {
    let given = matches.get_many::<u16>("points").into_iter().flatten();
    let given: Vec<usize> = given.map(|points| usize::from(*points)).collect();
    match given[..] {
        [] => Some((0..count).map(|part| (DEFAULT_TOTAL + part) / count).collect()),
        [points] => Some(vec![points; count]),
        _ => (given.len() == count).then_some(given),
    }
}

/// Grades one part by replaying its recorded API writes.
fn replay(file: &ExamFile, part: usize, details: Details, lang: Lang) -> Value {
    match file.is_attempted(part).then(|| file.grade(part, lang)) {
        None => json!({"result": "missing"}),
        Some(Ok(report)) => {
            let result = if report.passed() { "passed" } else { "failed" };
            let mut grade =
                json!({"result": result, "unmet": file.unmet_requirements(part, &report)});
            if !report.did.is_empty() {
                grade["remarks"] = json!(report.did);
            }
            if details != Details::Hidden && !report.passed() {
                let unrepaired = || ExamFile::start(file.code(), 0).grade(part, lang).ok();
                let unrepaired = (details == Details::OwnChanges).then(unrepaired).flatten();
                let failed = report.lines.iter().filter(|line| !line.held);
                grade["failures"] = failed
                    .map(|line| describe_failure(line, details, unrepaired.as_ref()))
                    .collect();
            }
            grade
        }
        Some(Err(error)) => json!({"result": "not-graded", "why": error.text(lang)}),
    }
}

/// Describes a failed check as JSON. `unrepaired` is the exam part's grade without the student's commands.
fn describe_failure(
    line: &CheckResult,
    details: Details,
    unrepaired: Option<&GradeReport>,
) -> Value {
    let held_before = unrepaired.is_some_and(|report| {
        report.lines.iter().all(|other| other.held || other.name != line.name)
    });
    let is_shown = details == Details::All || held_before;
    let cause = line.cause.as_ref().filter(|_| details == Details::All).map(|(_, text)| text);
    json!({
        "requirement": line.demand, "object": line.object.as_ref().filter(|_| is_shown),
        "seen": is_shown.then(|| line.seen.to_string()), "cause": cause,
    })
}

impl ExamGrade {
    fn new(mut hand_in: HandIn, mut parts: Vec<Value>, points: &[usize], lang: Lang) -> ExamGrade {
        let mut reasons = Vec::new();
        for (part, max) in parts.iter_mut().zip(points) {
            if hand_in.has_unread_file && part["result"] != "passed" {
                part["result"] = json!("not-graded");
            }
            let earned = if part["result"] == "passed" { *max } else { 0 };
            // An ungraded part has no points, because a zero would hide that the teacher must still grade it.
            part["points"] = json!((part["result"] != "not-graded").then_some(earned));
            part["of"] = json!(max);
            let reason = part["why"].as_str().and_then(|text| text.lines().next());
            reasons.extend(reason.map(str::to_owned));
        }
        reasons.append(&mut hand_in.remarks);
        reasons.dedup();
        hand_in.remarks = limit_remarks(&reasons, lang);
        for (part, number) in parts.iter().zip(1..) {
            reasons.extend(
                items(&part["remarks"]).map(|remark| format!("#{number}: {}", text_of(remark))),
            );
        }
        ExamGrade { hand_in, parts, remarks: limit_remarks(&reasons, lang) }
    }

    fn total(&self) -> Option<u64> {
        self.parts.iter().map(|part| part["points"].as_u64()).sum()
    }

    fn result(&self) -> &'static str {
        match (&self.hand_in.file, self.total()) {
            (None, _) => self.hand_in.problem,
            (Some(_), None) => "not-graded",
            (Some(_), Some(_)) => "graded",
        }
    }

    /// The total and the points of each part, with `unknown` for those that were not graded.
    fn point_cells(&self, unknown: &str) -> Vec<String> {
        let points =
            [self.total()].into_iter().chain(self.parts.iter().map(|part| part["points"].as_u64()));
        points
            .map(|points| points.map_or_else(|| unknown.to_owned(), |points| points.to_string()))
            .collect()
    }

    fn to_json(&self) -> Value {
        let HandIn { student, code, file, .. } = &self.hand_in;
        let ([name, id, email, username], file) = (student.cells(), file.as_ref());
        json!({
            "name": name, "idnumber": id, "email": email, "username": username, "code": code.to_string(),
            "result": self.result(), "points": self.total(), "parts": self.parts, "remarks": self.remarks,
            "file": file.map(|(path, _)| &path.shown),
            "started": file.map(|(_, file)| file.started()), "saved": file.map(|(_, file)| file.saved()),
            "changed": file.map(|(_, file)| file.changed()),
        })
    }
}

fn to_csv(grades: &[ExamGrade], count: usize) -> String {
    let parts: String = (1..=count).map(|number| format!("part {number},")).collect();
    let mut text = format!("\u{feff}{},total,{parts}result,remarks\n", STUDENT_COLUMNS.join(","));
    for grade in grades {
        let (points, remarks) = (grade.point_cells(""), grade.remarks.join("; "));
        let cells =
            grade.hand_in.student.cells().into_iter().chain(points.iter().map(String::as_str));
        text += &csv_line(cells.chain([grade.result(), &remarks]));
    }
    text
}

fn print_table(grades: &[ExamGrade], points: &[usize], screen: &mut CliScreen) {
    let lang = screen.lang;
    let label = |grade: &ExamGrade| replace_control_chars(grade.hand_in.student.label());
    let numbers = (1..=points.len()).map(|number| format!("#{number}"));
    let headings = [ExamText::Total.text(lang).to_owned()].into_iter().chain(numbers);
    let maxima = [points.iter().sum()].into_iter().chain(points.iter().copied());
    let mut rows: Vec<(String, Vec<String>)> = vec![
        (GradeCommandText::Student.text(lang).to_owned(), headings.collect()),
        (ExamText::Maximum.text(lang).to_owned(), maxima.map(|max| max.to_string()).collect()),
    ];
    rows.extend(grades.iter().map(|grade| (label(grade), grade.point_cells("?"))));
    let width = rows.iter().map(|(name, _)| name.width()).max().unwrap_or(0);
    for (name, cells) in rows {
        let cells: String = cells.iter().map(|cell| format!("{cell:>7}")).collect();
        screen.write_line(&format!("{name}{} {cells}", " ".repeat(width - name.width())));
    }
    screen.write_line("");
    for grade in grades {
        let missing = (grade.result() == "missing").then(|| ExamText::NoFile.text(lang));
        for remark in missing.into_iter().chain(grade.remarks.iter().map(String::as_str)) {
            screen.write_line(&format!("{}: {}", label(grade), replace_control_chars(remark)));
        }
    }
}
