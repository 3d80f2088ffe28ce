//! `prova grade`: grades a directory of student submissions and prints a table.

mod archive;
mod copied_journals;
mod exam_files;
mod exams;
mod html_report;
mod html_task;
mod student_names;
mod students;
pub(super) mod table;

use std::path::Path;

use clap::{ArgAction, ArgMatches};
use indicatif::ProgressBar;
use serde_json::Value;

use crate::course::embedded_assets;
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use super::table_file::{self, Graded, OutputKind};
use crate::cli::clap_command_tree::{flag, option, positional_arg, subcommand};
use crate::cli::exercises::{grade_workspace, learn_subcommands};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::atomic_write::resolve_symlinks;
use crate::cli::output::console::CliScreen;
use crate::cli::output::io_error_messages;
use crate::cli::shared_options;
use archive::Submissions;
use students::{Student, SubprocessGrader};

use crate::cli::environment::env_var;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "grade", alias: "notlandir", define, run };

/// A student's grades, one for each exercise, in the output format of `learn --once --json`.
struct StudentGrades {
    student: Student,
    grades: Vec<Value>,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let exercises = positional_arg(lang, "exercises", "ALIŞTIRMA", GradeCommandText::Exercises);
    let word = if lang == Lang::En { "WORD" } else { "SÖZCÜK" };
    subcommand(lang, names, GradeCommandText::About, "KLASÖR [ALIŞTIRMA]...")
        .arg(positional_arg(lang, "folder", "KLASÖR", GradeCommandText::Folder).required(true))
        .arg(exercises.action(ArgAction::Append))
        .arg(option(lang, ("class", "sinif"), "AD", HelpText::LearnClass))
        .arg(flag(
            lang,
            "run-programs",
            Some("programlari-calistir"),
            GradeCommandText::RunPrograms,
        ))
        .arg(option(lang, ("exam", "sinav"), "DOSYA", ExamText::ExamHelp).conflicts_with_all([
            "exercises",
            "class",
            "run-programs",
        ]))
        .arg(
            option(lang, ("points", "puanlar"), "N,…", ExamText::PointsHelp)
                .value_delimiter(',')
                .value_parser(clap::value_parser!(u16))
                .requires("exam"),
        )
        .arg(option(lang, ("secret", "gizli"), word, ExamText::RevealHelp))
        // This option tells a grading subprocess to report failures in detail. Its value is the student
        // identifier that, together with `--secret`, must produce the exam code.
        .arg(clap::Arg::new("details-for").long("details-for").hide(true))
        .arg(flag(lang, "csv", None, GradeCommandText::Csv).conflicts_with("json"))
        .arg(flag(lang, "json", None, HelpText::Json))
        .args([
            table_file::out_arg(lang),
            table_file::moodle_arg(lang).conflicts_with("json"),
            super::learn::review_arg(),
        ])
        .arg(option(lang, ("html", "rapor"), "DOSYA", GradeCommandText::HtmlHelp))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let resolve =
        |name: &str| matches.get_one::<String>(name).map(|file| resolve_symlinks(Path::new(file)));
    if let Some(file) =
        matches.get_one::<String>("html").filter(|_| resolve("html") == resolve("out"))
    {
        let text = ExamText::OutIsInput.fill(screen.lang, &[("file", file)]);
        return report_error(&text, CliExit::Usage, screen);
    }
    grade_submissions(matches, screen).unwrap_or_else(|exit| exit)
}

/// Validates `--out` and `--html` before grading, which may take minutes, and before either file is written.
fn check_outputs(
    graded: Graded,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let value = |name| matches.get_one::<String>(name).map(String::as_str);
    let inputs: Vec<&str> = ["folder", "exam"].into_iter().filter_map(value).collect();
    let out =
        if matches.get_flag("json") { OutputKind::Json(graded) } else { OutputKind::Table(graded) };
    for (file, kind) in [(value("out"), out), (value("html"), OutputKind::Page(graded))] {
        file.map(|file| table_file::check_target(file, Some(kind), &inputs, screen)).transpose()?;
    }
    Ok(())
}

/// The exit code reflects whether the table was produced, not the students' results.
fn grade_submissions(matches: &ArgMatches, screen: &mut CliScreen) -> Result<CliExit, CliExit> {
    let lang = screen.lang;
    let folder = shared_options::string_value(matches, "folder").unwrap_or_default();
    let submissions = Submissions::open(&folder, lang)
        .map_err(|error| report_error(&error, CliExit::Io, screen))?;
    let is_exam = submissions.root().is_file() || matches.contains_id("exam");
    if matches.contains_id(if is_exam { "exercises" } else { "secret" }) {
        return Err(report_error(ExamText::NeedsCodes.text(lang), CliExit::Usage, screen));
    }
    check_outputs(if is_exam { Graded::Exam } else { Graded::Exercises }, matches, screen)?;
    for remark in table::limit_remarks(&submissions.skipped_remarks(lang), lang) {
        screen.error(&remark);
    }
    if is_exam {
        exams::grade_exams(&submissions, matches, screen)
    } else {
        grade_exercises(&submissions, matches, screen)
    }
}

fn grade_exercises(
    submissions: &Submissions,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let lang = screen.lang;
    let folder = shared_options::string_value(matches, "folder").unwrap_or_default();
    let students = students::find_students(submissions, lang).map_err(|error| {
        report_error(
            &format!("{folder}: {}", io_error_messages::describe_io_error(&error, lang)),
            CliExit::Io,
            screen,
        )
    })?;
    if !students.iter().any(Student::has_work) {
        let text = GradeCommandText::NoStudents.fill(lang, &[("folder", &folder)]);
        let text = format!("{text}\n  {}", ExamText::NeedsCodes.text(lang));
        return Err(report_error(&text, CliExit::Io, screen));
    }
    let ids =
        select_exercises(&shared_options::string_values(matches, "exercises"), &students, screen)?;
    let exercises = ids.iter().map(|id| learn_subcommands::load_exercise(id, screen));
    let exercises = exercises.collect::<Result<Vec<_>, CliExit>>()?;
    let class = shared_options::string_value(matches, "class")
        .or_else(|| env_var(grade_workspace::CLASS_ENV_VAR));
    let runs_programs = matches.get_flag("run-programs");
    let wants_reviews = matches.contains_id("html");
    let grader = SubprocessGrader {
        class,
        course: screen.course.clone(),
        runs_programs,
        wants_reviews,
        lang,
    };
    let progress = progress_bar(students.len() * ids.len(), screen);
    let row = |student: Student| {
        let grades = exercises.iter().map(|exercise| grader.grade(&student, exercise));
        let grades = grades.inspect(|_| progress.inc(1)).collect();
        StudentGrades { student, grades }
    };
    let mut rows: Vec<StudentGrades> = students.into_iter().map(row).collect();
    progress.finish_and_clear();
    for (column, exercise) in exercises.iter().enumerate() {
        if exercise.incident.is_some() {
            copied_journals::mark_copies(&mut rows, column, exercise, lang);
        }
    }
    for Student { workspace, other_workspaces, .. } in rows.iter_mut().map(|row| &mut row.student) {
        workspace
            .iter_mut()
            .chain(other_workspaces)
            .for_each(|path| *path = submissions.shown_path(path));
    }
    submissions.exit_if_interrupted();
    write_grades((&ids, &rows), grader.class.is_some(), matches, screen)
}

fn write_grades(
    (ids, rows): (&[&str], &[StudentGrades]),
    has_class_seeds: bool,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let (lang, value) = (screen.lang, |name| shared_options::string_value(matches, name));
    let folder = value("folder").unwrap_or_default();
    if matches.get_flag("json") {
        table_file::write_text(
            value("out"),
            &table::json_line(&table::to_json(ids, rows, has_class_seeds)),
            &[&folder],
            screen,
        )?;
    } else if matches.get_flag("csv") || matches.contains_id("out") {
        table_file::write_table(&table::to_csv(ids, rows), &[&folder], matches, screen)?;
        let notices = rows.iter().filter_map(|row| row.student.workspace_notice(lang));
        let notices = notices.chain(rows.iter().flat_map(table::review_remarks));
        let notices = notices.chain(rows.iter().flat_map(|row| table::unread_remarks(row, lang)));
        notices.for_each(|notice| screen.error(&notice));
    } else {
        table::print_table(ids, rows, screen);
    }
    if matches.contains_id("html") {
        table_file::write_text(
            value("html"),
            &table::to_html(ids, rows, lang),
            &[&folder],
            screen,
        )?;
    }
    Ok(CliExit::Success)
}

/// Returns the exercises that match the given prefixes. If no prefixes are given, returns every exercise that
/// at least one student has started.
fn select_exercises(
    prefixes: &[String],
    students: &[Student],
    screen: &mut CliScreen,
) -> Result<Vec<&'static str>, CliExit> {
    let mut ids = embedded_assets::exercise_ids();
    if let Some(prefix) =
        prefixes.iter().find(|prefix| !ids.iter().any(|id| id.starts_with(*prefix)))
    {
        let text = GradeCommandText::NoExercise.fill(screen.lang, &[("prefix", prefix)]);
        return Err(report_error(&text, CliExit::Usage, screen));
    }
    ids.retain(|id| match prefixes {
        [] => students.iter().any(|student| student.has_started(id)),
        _ => prefixes.iter().any(|prefix| id.starts_with(prefix)),
    });
    Ok(ids)
}

fn progress_bar(steps: usize, screen: &CliScreen) -> ProgressBar {
    let is_hidden = screen.options.quiet || screen.options.plain;
    if is_hidden { ProgressBar::hidden() } else { ProgressBar::new(steps as u64) }
}

fn report_error(text: &str, exit: CliExit, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    exit
}
