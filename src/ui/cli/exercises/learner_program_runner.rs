//! Sets up and compiles a learner's program, and queries it during a run.

#![expect(clippy::disallowed_methods, reason = "waiting for a subprocess needs a thread")]

use std::io::{BufRead as _, BufReader, ErrorKind, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::Duration;

use crate::course::embedded_assets;
use crate::course::exercise_schema::Exercise;
use crate::course::learner_program::{ProgramRole, run_with_program};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::learner_program::LearnerProgramMessage;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exercises::answer_sources::AnswerSources;
use crate::cli::exercises::grade_workspace::CLASS_ENV_VAR;
use crate::cli::exercises::learner_workspace;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, print_stderr};
use crate::cli::output::file_error;
use crate::cli::workspace_root::locate;

const REPLY_TIMEOUT: Duration = Duration::from_secs(10);
/// The files of the embedded `prova-kit` crate: each embedded name and its name in the learner's directory.
const KIT_FILES: [(&str, &str); 2] =
    [("Cargo.toml.in", "Cargo.toml"), ("src/lib.rs", "src/lib.rs")];

/// Compiles the learner's program, runs it in the exercise, and saves its actions as the learner's scenario.
///
/// Errors: the exit code, after reporting a file error, a missing compiler or a faulty program.
pub(crate) fn build_and_run_with_progress(
    exercise: &Exercise,
    part: &ProgramRole,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let lang = screen.lang;
    let source = source_path(exercise);
    screen.write_line(&LearnerProgramMessage::Builds.fill(lang, &[("file", source.as_str())]));
    screen.flush();
    build_and_run(exercise, part, lang).map_err(|(text, exit)| {
        screen.error(&format!("{}: {text}", CliMessage::Error.text(lang)));
        exit
    })?;
    screen.write_line(&LearnerProgramMessage::Wrote.fill(lang, &[("file", exercise.desk_file())]));
    let args = [("file", source), ("id", exercise.id.clone())];
    screen.write_suggestion(&LearnerProgramMessage::Edit.fill(lang, &args));
    Ok(())
}

/// Like `build_and_run_with_progress`, without printing progress.
///
/// Errors: returns the error message together with the exit code.
pub(crate) fn build_and_run(
    exercise: &Exercise,
    part: &ProgramRole,
    lang: Lang,
) -> Result<(), (String, CliExit)> {
    let source = source_path(exercise);
    AnswerSources::new(exercise)
        .check(&source)
        .map_err(|reason| (format!("{source}: {reason}"), CliExit::Invalid))?;
    create_package(exercise).map_err(|error| (error.text(lang), CliExit::Io))?;
    let folder = locate(&package_dir(exercise));
    build(&folder, lang).map_err(|text| (text, CliExit::Invalid))?;
    let binary = format!("{folder}/target/debug/program{}", std::env::consts::EXE_SUFFIX);
    let mut program =
        LearnerProcess::spawn(&binary).map_err(|error| (error.to_string(), CliExit::Io))?;
    let mut ask = |question: &str| program.send_query(question, lang);
    let text =
        run_with_program(exercise, part, &mut ask, lang).map_err(|text| (text, CliExit::Failed))?;
    let file = exercise.desk_file();
    learner_workspace::write_file(&file, &text)
        .map_err(|error| (file_error::write_error_mapper(&file)(error).text(lang), CliExit::Io))
}

fn package_dir(exercise: &Exercise) -> String {
    format!("{}/{}", embedded_assets::WORKSPACE_DIR, exercise.id)
}

pub(crate) fn source_path(exercise: &Exercise) -> String {
    format!("{}/src/main.rs", package_dir(exercise))
}

/// Restores the starter program. Returns the name of the backup of the learner's version.
pub(crate) fn restore_starter_program(
    exercise: &Exercise,
) -> Result<Option<String>, file_error::FileAccessError> {
    let backup = learner_workspace::back_up(&source_path(exercise))?;
    create_package(exercise)?;
    Ok(backup)
}

/// Creates the learner's package if it is missing, and updates the kit crate.
fn create_package(exercise: &Exercise) -> Result<(), file_error::FileAccessError> {
    let write = |name: &str, text: &str| {
        learner_workspace::write_file(name, text).map_err(file_error::write_error_mapper(name))
    };
    for (embedded, file) in KIT_FILES {
        let text = embedded_assets::text(&format!("scenarios/kit/{embedded}")).unwrap_or_default();
        let name = format!("{}/kit/{file}", embedded_assets::WORKSPACE_DIR);
        // Write only if the content differs, because a new mtime makes Cargo recompile.
        if std::fs::read_to_string(locate(&name)).ok().as_deref() != Some(text) {
            write(&name, text)?;
        }
    }
    crate::cli::exercises::started_revision::record_started_revision(
        exercise,
        &source_path(exercise),
        &format!("{}/Cargo.toml", package_dir(exercise)),
    );
    let template = if exercise.lang == Lang::En { "main.en.rs" } else { "main.rs" };
    let starter =
        embedded_assets::text(&embedded_assets::exercise_file_path(&exercise.id, template))
            .unwrap_or_default();
    for (file, text) in [("Cargo.toml", MANIFEST), ("src/main.rs", starter)] {
        let name = format!("{}/{file}", package_dir(exercise));
        if !Path::new(&locate(&name)).exists() {
            write(&name, text)?;
        }
    }
    Ok(())
}

/// The manifest of a learner's program. `[workspace]` keeps it out of any enclosing workspace.
const MANIFEST: &str = r#"[package]
name = "program"
version = "0.1.0"
edition = "2021"

[dependencies]
prova-kit = { path = "../kit" }

[workspace]
"#;

/// Runs `cargo build`, whose output is shown to the learner.
fn build(folder: &str, lang: Lang) -> Result<(), String> {
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--quiet", "--offline"]).env_remove(CLASS_ENV_VAR);
    cargo.args(["--manifest-path", &format!("{folder}/Cargo.toml")]);
    cargo.args(["--target-dir", &format!("{folder}/target")]);
    match cargo.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(LearnerProgramMessage::NotBuilt.text(lang).to_owned()),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Err(LearnerProgramMessage::NoCargo.text(lang).to_owned())
        }
        Err(error) => Err(error.to_string()),
    }
}

/// A running learner program that answers queries over stdin and stdout.
struct LearnerProcess {
    child: Child,
    stdin: Option<ChildStdin>,
    lines: Receiver<String>,
}

impl LearnerProcess {
    fn spawn(binary: &str) -> std::io::Result<LearnerProcess> {
        let mut command = Command::new(binary);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).env_remove(CLASS_ENV_VAR);
        let mut child = command.spawn()?;
        let (stdin, stdout) = (child.stdin.take(), child.stdout.take());
        let (sender, lines) = channel();
        std::thread::spawn(move || {
            let lines = stdout.into_iter().flat_map(|out| BufReader::new(out).lines());
            for line in lines.map_while(Result::ok) {
                match line.strip_prefix(':') {
                    Some(answer) if sender.send(answer.to_owned()).is_err() => return,
                    Some(_) => {}
                    // Ignore an empty line, which serves only to terminate any preceding output from the
                    // program.
                    None if line.is_empty() => {}
                    // Forward the program's own output to the learner.
                    None => print_stderr(&format!("  | {line}")),
                }
            }
        });
        Ok(LearnerProcess { child, stdin, lines })
    }

    fn send_query(&mut self, question: &str, lang: Lang) -> Result<Vec<String>, String> {
        let ended =
            || LearnerProgramMessage::Ended.fill(lang, &[("question", question.trim_end())]);
        let stdin = self.stdin.as_mut().ok_or_else(ended)?;
        let result = stdin.write_all(format!("{question}\n").as_bytes());
        result.and_then(|()| stdin.flush()).map_err(|_| ended())?;
        let mut answer = Vec::new();
        loop {
            match self.lines.recv_timeout(REPLY_TIMEOUT) {
                Ok(line) if line.is_empty() => return Ok(answer),
                Ok(line) => answer.push(line),
                Err(RecvTimeoutError::Disconnected) => return Err(ended()),
                Err(RecvTimeoutError::Timeout) => {
                    let seconds = REPLY_TIMEOUT.as_secs().to_string();
                    let args = [("seconds", seconds.as_str()), ("question", question.trim_end())];
                    return Err(LearnerProgramMessage::Silent.fill(lang, &args));
                }
            }
        }
    }
}

impl Drop for LearnerProcess {
    /// Closes the program's stdin, and kills it in case it hangs.
    fn drop(&mut self) {
        drop(self.stdin.take());
        drop(self.child.kill());
        drop(self.child.wait());
    }
}
