//! Grades one exercise or exam file in a process of its own.

#![expect(clippy::disallowed_methods, reason = "a time limit on a process needs a thread")]

use std::io::{self, Read as _};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;

use serde_json::Value;

use crate::course::Exercise;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exercises::{grade_workspace, shared_runs};
use crate::cli::output::temporary_dirs::TempDir;

/// The timeout for grading one exercise or exam file.
const TIME_LIMIT: Duration = Duration::from_secs(600);

/// Runs `prova learn ID --once --json` in a copy of a student's work. Each grade gets its own process, so
/// that one student's files cannot crash or stall the grading of others.
pub(super) struct SubprocessGrader {
    pub(super) class: Option<String>,
    pub(super) course: Option<String>,
    pub(super) runs_programs: bool,
    /// Whether to generate a review of the student's commands in each incident. Each review runs in a
    /// separate process, so that its failure cannot affect a grade.
    pub(super) wants_reviews: bool,
    /// The folder in which the processes share the results of their runs.
    pub(super) shared_runs: Option<TempDir>,
    pub(super) lang: Lang,
}

impl SubprocessGrader {
    pub(super) fn grade_exercise(
        &self,
        workspace: &Path,
        exercise: &Exercise,
    ) -> io::Result<Value> {
        let run = |is_review| self.run_grading_process(workspace, &exercise.id, is_review);
        let mut grade = run(false)?;
        if self.wants_reviews && exercise.incident.is_some() {
            let mut reviewed = run(true).unwrap_or_default();
            for field in ["review", "commands"] {
                grade[field] = reviewed[field].take();
            }
        }
        Ok(grade)
    }

    fn run_grading_process(&self, folder: &Path, id: &str, is_review: bool) -> io::Result<Value> {
        // Without its own exercises folder, a copy inside the teacher's workspace would be graded by that workspace.
        std::fs::create_dir_all(folder.join(crate::course::embedded_assets::WORKSPACE_DIR))?;
        let mut command = self.build_learn_command(id, is_review)?;
        command.current_dir(folder);
        self.run_for_report(command, |report| {
            report["exercises"].as_array()?.iter().find(|grade| grade["id"] == id).cloned()
        })
    }

    fn build_learn_command(&self, id: &str, is_review: bool) -> io::Result<Command> {
        let mut command =
            self.build_command(&["learn", id, "--once", &format!("--review={is_review}")])?;
        // A student's program runs as the same user, and could write forged results to the folder.
        if let Some(shared) = &self.shared_runs
            && !self.runs_programs
        {
            command
                .arg(format!("--{}", shared_runs::OPTION))
                .arg(std::path::absolute(shared.path())?);
        }
        Ok(command)
    }

    /// Grades an exam file, and returns the result of each part. `options` are passed to `prova grade`.
    pub(super) fn grade_exam_file(
        &self,
        file: &Path,
        options: &[String],
    ) -> io::Result<Vec<Value>> {
        let run = |is_review: bool| {
            let mut command = self.build_command(&["grade", &format!("--review={is_review}")])?;
            command.args(options).arg(std::path::absolute(file)?);
            self.run_for_report(command, |report| {
                report["students"][0]["parts"].as_array().cloned()
            })
        };
        let mut parts = run(false)?;
        let reviewed = self.wants_reviews.then(|| run(true).ok()).flatten().unwrap_or_default();
        parts
            .iter_mut()
            .zip(reviewed)
            .for_each(|(part, mut reviewed)| part["review"] = reviewed["review"].take());
        Ok(parts)
    }

    /// Runs `command`, parses the last line of its output as JSON, and extracts a value with `select`.
    ///
    /// Errors: the process's output, if `select` finds nothing in its last line.
    fn run_for_report<T>(
        &self,
        mut command: Command,
        select: impl FnOnce(&Value) -> Option<T>,
    ) -> io::Result<T> {
        let (mut output, writer) = io::pipe()?;
        let mut child = command.stdout(writer.try_clone()?).stderr(writer).spawn()?;
        // Drop the command, because it keeps the write end of the pipe open.
        drop(command);
        let (sender, receiver) = mpsc::channel();
        std::thread::spawn(move || {
            let mut bytes = Vec::new();
            sender.send(output.read_to_end(&mut bytes).map(|_| bytes))
        });
        let Ok(bytes) = receiver.recv_timeout(TIME_LIMIT) else {
            child.kill().and_then(|()| child.wait())?;
            let seconds = TIME_LIMIT.as_secs().to_string();
            return Err(io::Error::other(
                GradeCommandText::TooSlow.fill(self.lang, &[("seconds", seconds)]),
            ));
        };
        let status = child.wait()?.to_string();
        let mut text = String::from_utf8_lossy(&bytes?).into_owned();
        if text.trim().is_empty() {
            text = GradeCommandText::ProcessEnded.fill(self.lang, &[("status", status)]);
        }
        let report =
            text.lines().next_back().and_then(|line| serde_json::from_str::<Value>(line).ok());
        report.as_ref().and_then(select).ok_or_else(|| io::Error::other(text.trim().to_owned()))
    }

    fn build_command(&self, args: &[&str]) -> io::Result<Command> {
        let mut command = Command::new(std::env::current_exe()?);
        let lang = if self.lang == Lang::En { "en" } else { "tr" };
        command.args(args).args(["--json", "--lang", lang]).stdin(Stdio::null());
        command.envs(self.class.iter().map(|class| (grade_workspace::CLASS_ENV_VAR, class)));
        if let Some(course) = &self.course {
            command.arg("--course").arg(std::path::absolute(course)?);
        }
        Ok(command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::commands::argument_parsing::parse_command_line;
    use crate::cli::commands::grade::archive::create_temporary_folder;

    fn grader(runs_programs: bool) -> SubprocessGrader {
        SubprocessGrader {
            class: None,
            course: None,
            runs_programs,
            wants_reviews: true,
            shared_runs: Some(create_temporary_folder().expect("a folder")),
            lang: Lang::En,
        }
    }

    /// The shared folder that `prova learn` reads from its command line.
    fn passed_folder(grader: &SubprocessGrader, is_review: bool) -> Option<String> {
        let command = grader.build_learn_command("01-a", is_review).expect("a command");
        let mut words = vec!["prova".to_owned()];
        words.extend(command.get_args().map(|word| word.display().to_string()));
        let parsed = parse_command_line(&words, Lang::En).expect("a valid command line");
        parsed.matches.get_one(shared_runs::OPTION).cloned()
    }

    #[test]
    fn the_processes_of_a_grade_and_of_its_review_get_the_shared_folder() {
        let grader = grader(false);
        let shared = grader.shared_runs.as_ref().expect("a folder");
        let folder = std::path::absolute(shared.path()).expect("a path").display().to_string();

        for is_review in [false, true] {
            assert_eq!(passed_folder(&grader, is_review), Some(folder.clone()));
        }
    }

    #[test]
    fn no_process_gets_the_shared_folder_if_students_programs_run() {
        for is_review in [false, true] {
            assert_eq!(passed_folder(&grader(true), is_review), None);
        }
    }
}
