//! `prova grade`: grades a folder of students into one table.

mod students;
mod table;

use std::path::Path;

use clap::{ArgAction, ArgMatches};
use indicatif::ProgressBar;
use serde_json::Value;

use crate::course::embedded_assets;
use crate::texts::cli::{Help, Talk};
use crate::texts::grade_command::Grading;
use crate::texts::{Key as _, Lang};

use super::Verb;
use crate::cli::clap_command_tree::{flag, option, positional, sub};
use crate::cli::exercises::{grade_workspace, learn_subcommands};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::output::io_error_messages;
use crate::cli::shared_options;
use students::{Grader, Student};

use crate::cli::environment::variable;

pub(super) const VERB: Verb = Verb { name: "grade", alias: "notlandir", define, run };

/// A student with one grade for each exercise, as `learn --once --json` writes it.
struct Row {
    student: Student,
    grades: Vec<Value>,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let exercises = positional(lang, "exercises", "ALIŞTIRMA", Grading::Exercises);
    sub(lang, names, Grading::About, "KLASÖR [ALIŞTIRMA]...")
        .arg(positional(lang, "folder", "KLASÖR", Grading::Folder).required(true))
        .arg(exercises.action(ArgAction::Append))
        .arg(option(lang, ("class", "sinif"), "AD", Help::LearnClass))
        .arg(flag(lang, "run-programs", Some("programlari-calistir"), Grading::RunPrograms))
        .arg(flag(lang, "csv", None, Grading::Csv).conflicts_with("json"))
        .arg(flag(lang, "json", None, Help::Json))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    grade(matches, screen).unwrap_or_else(|exit| exit)
}

/// The exit code says whether the table could be made, not how the students did.
fn grade(matches: &ArgMatches, screen: &mut Screen) -> Result<Exit, Exit> {
    let lang = screen.lang;
    let folder = shared_options::text(matches, "folder").unwrap_or_default();
    let students = students::find(Path::new(&folder)).map_err(|why| {
        refuse(&format!("{folder}: {}", io_error_messages::reason(&why, lang)), Exit::Files, screen)
    })?;
    if students.iter().all(|student| student.workspace.is_none()) {
        let text = Grading::NoStudents.fill(lang, &[("folder", &folder)]);
        return Err(refuse(&text, Exit::Files, screen));
    }
    let ids = chosen(&shared_options::texts(matches, "exercises"), &students, screen)?;
    let exercises = ids.iter().map(|id| learn_subcommands::open(id, screen));
    let exercises = exercises.collect::<Result<Vec<_>, Exit>>()?;
    let class = shared_options::text(matches, "class").or_else(|| variable(grade_workspace::CLASS));
    let runs_programs = matches.get_flag("run-programs");
    let grader = Grader { class, course: screen.course.clone(), runs_programs, lang };
    let progress = match screen.look.quiet || screen.look.plain {
        true => ProgressBar::hidden(),
        false => ProgressBar::new((students.len() * ids.len()) as u64),
    };
    let row = |student: Student| {
        let grades = exercises.iter().map(|exercise| grader.grade(&student, exercise));
        let grades = grades.inspect(|_| progress.inc(1)).collect();
        Row { student, grades }
    };
    let rows: Vec<Row> = students.into_iter().map(row).collect();
    progress.finish_and_clear();
    if matches.get_flag("json") {
        screen.line(&table::json(&ids, &rows, grader.class.is_some()).to_string());
    } else if matches.get_flag("csv") {
        screen.write(&table::csv(&ids, &rows));
    } else {
        table::print(&ids, &rows, screen);
    }
    Ok(Exit::Fine)
}

/// The exercises that the prefixes name; without any, those that somebody has begun.
fn chosen(
    prefixes: &[String],
    students: &[Student],
    screen: &mut Screen,
) -> Result<Vec<&'static str>, Exit> {
    let mut ids = embedded_assets::exercise_ids();
    if let Some(prefix) = prefixes.iter().find(|it| !ids.iter().any(|id| id.starts_with(*it))) {
        let text = Grading::NoExercise.fill(screen.lang, &[("prefix", prefix)]);
        return Err(refuse(&text, Exit::Usage, screen));
    }
    ids.retain(|id| match prefixes {
        [] => students.iter().any(|student| student.has_begun(id)),
        _ => prefixes.iter().any(|prefix| id.starts_with(prefix)),
    });
    Ok(ids)
}

fn refuse(text: &str, exit: Exit, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    exit
}
