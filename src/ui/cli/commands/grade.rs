//! `prova grade`: grades a directory of student submissions and prints a table.

mod archive;
mod class_folder;
mod copied_journals;
mod exam_files;
mod exams;
mod exercise_folders;
mod exercises;
mod grading_process;
mod html_report;
mod html_task;
mod incident_choice;
mod saved_time;
mod student_names;
mod students;
mod submissions;
pub(super) mod table;

use std::path::Path;

use clap::{ArgAction, ArgMatches};
use indicatif::ProgressBar;

use crate::course::embedded_assets;
use crate::kernel::{OrderedSet, StableSort as _};
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::escaping::shell_quote;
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
use crate::cli::output::temporary_dirs::exit_if_interrupted;
use crate::cli::shared_options;
use exercise_folders::short_id;
use exercises::{StudentGrader, StudentGrades};
use grading_process::SubprocessGrader;
use incident_choice::{is_known_incident, selects};
use students::{Class, Student};
use submissions::{Submissions, is_zip_file, parent};

use crate::cli::environment::env_var;

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "grade", alias: "notlandir", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let exercises = positional_arg(lang, "exercises", "ALIŞTIRMA", GradeCommandText::Exercises);
    let word = if lang == Lang::En { "WORD" } else { "SÖZCÜK" };
    subcommand(lang, names, GradeCommandText::About, "KLASÖR [ALIŞTIRMA]...")
        .arg(positional_arg(lang, "folder", "KLASÖR", GradeCommandText::Folder).required(true))
        .arg(exercises.action(ArgAction::Append))
        .arg(option(lang, ("class", "sinif"), "AD", HelpText::LearnClass))
        .arg(option(
            lang,
            ("students-in", "ogrenci-klasoru"),
            "KLASÖR",
            GradeCommandText::StudentsIn,
        ))
        .arg(flag(
            lang,
            "run-programs",
            Some("programlari-calistir"),
            GradeCommandText::RunPrograms,
        ))
        .arg(option(lang, ("exam", "sinav"), "DOSYA", ExamText::ExamHelp).conflicts_with_all([
            "exercises",
            "class",
            "students-in",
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
    let is_exam =
        matches.contains_id("exam") || Path::new(&folder).is_file() && !is_zip_file(&folder);
    let graded = if is_exam { Graded::Exam } else { Graded::Exercises };
    let submissions = Submissions::open(&folder, graded, lang)
        .map_err(|error| report_error(&error, CliExit::Io, screen))?;
    if matches.contains_id(if is_exam { "exercises" } else { "secret" }) {
        return Err(report_error(ExamText::NeedsCodes.text(lang), CliExit::Usage, screen));
    }
    check_outputs(graded, matches, screen)?;
    for remark in table::limit_remarks(&submissions.skipped, lang) {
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
    let students_in = read_students_in(submissions, matches, screen)?;
    let prefixes = shared_options::string_values(matches, "exercises");
    let found = students::find_students(submissions, students_in.as_deref(), &prefixes);
    if !found.students.values().any(Student::has_handed_in) {
        report_layout(&found, submissions, matches, screen);
        let text = GradeCommandText::NoStudents.fill(lang, &[("folder", &folder)]);
        let text = format!("{text}\n  {}", ExamText::NeedsCodes.text(lang));
        return Err(report_error(&text, CliExit::Io, screen));
    }
    let Selection { known, unknown } = select_exercises(&prefixes, &found, screen)?;
    let ids = [known.as_slice(), unknown.as_slice()].concat();
    let exercises = known.iter().map(|id| learn_subcommands::load_exercise(id, screen));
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
        // A failure to create the folder is ignored here, because each student's grade reports the same error.
        shared_runs: archive::create_temporary_folder().ok(),
        lang,
    };
    let progress = progress_bar(found.students.len() * known.len(), screen);
    let mut rows = Vec::new();
    for (name, student) in &found.students {
        let grader = StudentGrader { submissions, student, grader: &grader };
        let mut row = grader.grade(name, &exercises, &|| progress.inc(1));
        row.grades.extend(unknown.iter().map(|id| grader.unknown_exercise(id)));
        rows.push(row);
    }
    progress.finish_and_clear();
    for (column, exercise) in exercises.iter().enumerate() {
        if exercise.incident.is_some() {
            copied_journals::mark_copies(&mut rows, column, exercise, lang);
        }
    }
    // A signal also ends the grading processes or removes their files, so the grades would be incomplete.
    exit_if_interrupted();
    report_layout(&found, submissions, matches, screen);
    if ids.is_empty() {
        // A table without exercises would give every student a zero.
        for remark in rows.iter().flat_map(|row| table::remarks(row, lang)) {
            screen.error(&remark);
        }
        let text = GradeCommandText::NothingReadable.fill(lang, &[("folder", &folder)]);
        let text = format!("{text}\n  {}", ExamText::NeedsCodes.text(lang));
        return Err(report_error(&text, CliExit::Io, screen));
    }
    report_unused_choice(&ids, &found, screen);
    write_grades(&ids, rows, grader.class.is_some(), matches, screen)
}

/// The value of `--students-in` as a path of the submissions.
///
/// Errors: the exit code, after reporting that there is no such folder.
fn read_students_in(
    submissions: &Submissions,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<Option<String>, CliExit> {
    let Some(folder) = shared_options::string_value(matches, "students-in") else {
        return Ok(None);
    };
    let names = path_components(&folder);
    // A shell completes the path from the current directory, so it may begin with the input.
    let without_input = names.strip_prefix(path_components(&submissions.name).as_slice());
    for candidate in [Some(names.as_slice()), without_input].into_iter().flatten() {
        let path = candidate.join("/");
        if path.is_empty() || submissions.below(&path).iter().any(|entry| entry.path != path) {
            return Ok(Some(path));
        }
    }
    let args = [("input", submissions.shown("")), ("folder", folder.clone())];
    let text = GradeCommandText::NoSuchFolder.fill(screen.lang, &args);
    Err(report_error(&text, CliExit::Usage, screen))
}

fn path_components(path: &str) -> Vec<&str> {
    path.split(['/', '\\']).filter(|name| !["", "."].contains(name)).collect()
}

/// Names the chosen exercises if nobody has handed in any of them, because a prefix is then probably wrong.
fn report_unused_choice(ids: &[&str], class: &Class<'_>, screen: &mut CliScreen) {
    let handed_in: OrderedSet<&str> =
        class.students.values().flat_map(|student| student.folders.keys().copied()).collect();
    if ids.iter().any(|id| handed_in.contains(id)) {
        return;
    }
    let chosen = Vec::from_iter(ids.iter().map(|id| short_id(id))).join(", ");
    let found = Vec::from_iter(handed_in.iter().map(|id| short_id(id))).join(", ");
    let found = if found.is_empty() { "-".to_owned() } else { found };
    let args = [("chosen", chosen), ("found", found)];
    screen.error(&GradeCommandText::NoneHandedIn.fill(screen.lang, &args));
}

/// The command that grades the same exercises with the students of the folder `path`. It has a placeholder for
/// the secret word of the class.
fn command_for_folder(path: &str, matches: &ArgMatches, screen: &CliScreen) -> String {
    let mut words = vec!["prova".to_owned(), VERB.name.to_owned()];
    words.extend(shared_options::string_value(matches, "folder"));
    words.extend(shared_options::string_values(matches, "exercises"));
    words.extend(screen.course.iter().flat_map(|course| ["--course".to_owned(), course.clone()]));
    if matches.contains_id("class") {
        words.extend(["--class", "WORD"].map(str::to_owned));
    }
    if matches.get_flag("run-programs") {
        words.push("--run-programs".to_owned());
    }
    words.extend(["--students-in", if path.is_empty() { "." } else { path }].map(str::to_owned));
    Vec::from_iter(words.iter().map(|word| shell_quote(word))).join(" ")
}

/// Prints the remarks that belong to no student's row.
fn report_layout(
    class: &Class<'_>,
    submissions: &Submissions,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    let mut report_reading = |text: GradeCommandText, path: &str, other_reading: &str| {
        let command = command_for_folder(other_reading, matches, screen);
        let args = [("folder", submissions.shown(path)), ("command", command)];
        screen.error(&table::replace_control_chars(&text.fill(lang, &args)));
    };
    if let Some(path) = class.folder.ambiguous_student {
        report_reading(GradeCommandText::TakenAsStudent, path, path);
    }
    if !class.folder.path.is_empty() && !matches.contains_id("students-in") {
        report_reading(
            GradeCommandText::TakenAsClass,
            class.folder.path,
            parent(class.folder.path),
        );
    }
    for path in &class.unassigned {
        let remark = GradeCommandText::NoOwner.fill(lang, &[("file", submissions.shown(path))]);
        screen.error(&table::replace_control_chars(&remark));
    }
}

fn write_grades(
    ids: &[&str],
    mut rows: Vec<StudentGrades>,
    has_class_seeds: bool,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let (lang, value) = (screen.lang, |name| shared_options::string_value(matches, name));
    let folder = value("folder").unwrap_or_default();
    let is_csv = matches.get_flag("csv") || matches.contains_id("out");
    if matches.get_flag("json") {
        table_file::write_text(
            value("out"),
            &table::json_line(&table::to_json(ids, &rows, has_class_seeds, lang)),
            &[&folder],
            screen,
        )?;
    } else if is_csv {
        table_file::write_table(&table::to_csv(ids, &rows, lang), &[&folder], matches, screen)?;
        for remark in rows.iter().flat_map(|row| table::remarks(row, lang)) {
            screen.error(&remark);
        }
    }
    // JSON and CSV keep the order of the characters' codes, on which scripts may rely.
    rows.stable_sort_by_key(|row| table::alphabetical_key(&row.name));
    if !is_csv && !matches.get_flag("json") {
        table::print_table(ids, &rows, screen);
    }
    if matches.contains_id("html") {
        table_file::write_text(
            value("html"),
            &table::to_html(ids, &rows, lang),
            &[&folder],
            screen,
        )?;
    }
    Ok(CliExit::Success)
}

/// The IDs of the table's exercises.
struct Selection<'s> {
    known: Vec<&'s str>,
    /// The exercises that students have handed in, of a course that is not loaded.
    unknown: Vec<&'s str>,
}

/// Returns the exercises that match the given prefixes. If no prefixes are given, returns every exercise that
/// at least one student has started.
fn select_exercises<'s>(
    prefixes: &'s [String],
    class: &Class<'s>,
    screen: &mut CliScreen,
) -> Result<Selection<'s>, CliExit> {
    let handed_in: OrderedSet<&str> =
        class.students.values().flat_map(|student| student.folders.keys().copied()).collect();
    let mut known: Vec<&str> = embedded_assets::exercise_ids();
    known.extend(handed_in.iter().copied().filter(|id| is_known_incident(id)));
    let mut unknown = Vec::from_iter(handed_in.iter().copied().filter(|id| !known.contains(id)));
    for prefix in prefixes {
        if known.iter().chain(&unknown).any(|id| selects(prefix, id)) {
            continue;
        }
        if !is_known_incident(prefix) {
            let text = GradeCommandText::NoExercise.fill(screen.lang, &[("prefix", prefix)]);
            return Err(report_error(&text, CliExit::Usage, screen));
        }
        // Nobody has handed in this incident.
        known.push(prefix);
    }
    let is_selected = |id: &&str| match prefixes {
        [] => handed_in.contains(id),
        _ => prefixes.iter().any(|prefix| selects(prefix, id)),
    };
    known.retain(is_selected);
    unknown.retain(is_selected);
    Ok(Selection { known, unknown })
}

fn progress_bar(steps: usize, screen: &CliScreen) -> ProgressBar {
    let is_hidden = screen.options.quiet || screen.options.plain;
    if is_hidden { ProgressBar::hidden() } else { ProgressBar::new(steps as u64) }
}

fn report_error(text: &str, exit: CliExit, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    exit
}
