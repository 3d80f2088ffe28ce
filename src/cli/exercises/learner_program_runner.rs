//! Sets up and compiles a learner's program, and queries it during a run.

#![expect(clippy::disallowed_methods, reason = "whoever waits for a program needs a thread")]

use std::io::{BufRead as _, BufReader, ErrorKind, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::Duration;

use crate::course::embedded_assets;
use crate::course::exercise_schema::Exercise;
use crate::course::learner_program::{Part, play};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::learner_program::Program;

use crate::cli::exercises::grade_workspace::CLASS;
use crate::cli::exercises::learner_workspace;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Screen, whisper};
use crate::cli::output::file_error;

/// How long a program may think.
const PATIENCE: Duration = Duration::from_secs(10);
/// The crate that programs are written with, as it travels with Prova: each file's embedded name
/// and its name in the learner's folder.
const KIT: [(&str, &str); 2] = [("Cargo.toml.in", "Cargo.toml"), ("src/lib.rs", "src/lib.rs")];

/// Compiles the learner's program, lets it take part in the exercise's run, and writes what it did
/// where the learner's scenario is looked for.
///
/// Errors: a file does not obey, there is no compiler, the program is wrong; after the complaint.
pub(in crate::cli) fn rehearse(
    exercise: &Exercise,
    part: &Part,
    screen: &mut Screen,
) -> Result<(), Exit> {
    let lang = screen.lang;
    let source = source(exercise);
    screen.line(&Program::Builds.fill(lang, &[("file", source.as_str())]));
    screen.flush();
    perform(exercise, part, lang).map_err(|(text, exit)| {
        screen.complain(&format!("{}: {text}", Talk::Error.text(lang)));
        exit
    })?;
    screen.line(&Program::Wrote.fill(lang, &[("file", exercise.desk_file())]));
    let args = [("file", source), ("id", exercise.id.clone())];
    screen.line(&Program::Edit.fill(lang, &args));
    Ok(())
}

/// The same without a word.
///
/// Errors: what went wrong, and the exit code for it.
pub(in crate::cli) fn perform(
    exercise: &Exercise,
    part: &Part,
    lang: Lang,
) -> Result<(), (String, Exit)> {
    lay_out(exercise).map_err(|it| (it.text(lang), Exit::Files))?;
    let folder = folder(exercise);
    build(&folder, lang).map_err(|text| (text, Exit::Invalid))?;
    let binary = format!("{folder}/target/debug/program{}", std::env::consts::EXE_SUFFIX);
    let mut program = Asked::start(&binary).map_err(|why| (why.to_string(), Exit::Files))?;
    let mut ask = |question: &str| program.ask(question, lang);
    let text = play(exercise, part, &mut ask, lang).map_err(|text| (text, Exit::Failed))?;
    let file = exercise.desk_file();
    learner_workspace::put(&file, &text)
        .map_err(|why| (file_error::trouble(&file)(why).text(lang), Exit::Files))
}

fn folder(exercise: &Exercise) -> String {
    format!("{}/{}", embedded_assets::DESK, exercise.id)
}

/// The file that the learner writes.
pub(in crate::cli) fn source(exercise: &Exercise) -> String {
    format!("{}/src/main.rs", folder(exercise))
}

/// The program as it was in the beginning; the learner's is kept under another name, which is
/// returned.
pub(in crate::cli) fn reset(exercise: &Exercise) -> Result<Option<String>, file_error::Trouble> {
    let kept = learner_workspace::put_away(&source(exercise))?;
    lay_out(exercise)?;
    Ok(kept)
}

/// The learner's package, where it is not there yet, and the crate that it is written with.
fn lay_out(exercise: &Exercise) -> Result<(), file_error::Trouble> {
    let write = |name: &str, text: &str| {
        learner_workspace::put(name, text).map_err(file_error::trouble(name))
    };
    for (embedded, file) in KIT {
        let text = embedded_assets::text(&format!("scenarios/kit/{embedded}")).unwrap_or_default();
        let name = format!("{}/kit/{file}", embedded_assets::DESK);
        // Written anew only where it is another: its time tells cargo whether to compile it again.
        if std::fs::read_to_string(&name).ok().as_deref() != Some(text) {
            write(&name, text)?;
        }
    }
    crate::cli::exercises::started_revision::record(
        exercise,
        &source(exercise),
        &format!("{}/Cargo.toml", folder(exercise)),
    );
    let own = if exercise.lang == Lang::En { "main.en.rs" } else { "main.rs" };
    let start =
        embedded_assets::text(&embedded_assets::path_of(&exercise.id, own)).unwrap_or_default();
    for (file, text) in [("Cargo.toml", MANIFEST), ("src/main.rs", start)] {
        let name = format!("{}/{file}", folder(exercise));
        if !Path::new(&name).exists() {
            write(&name, text)?;
        }
    }
    Ok(())
}

/// The package of a learner's program. It is a workspace of its own, wherever it lies.
const MANIFEST: &str = r#"[package]
name = "program"
version = "0.1.0"
edition = "2021"

[dependencies]
prova-kit = { path = "../kit" }

[workspace]
"#;

/// Compiles; what the compiler says goes to the learner.
fn build(folder: &str, lang: Lang) -> Result<(), String> {
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--quiet", "--offline"]).env_remove(CLASS);
    cargo.args(["--manifest-path", &format!("{folder}/Cargo.toml")]);
    cargo.args(["--target-dir", &format!("{folder}/target")]);
    match cargo.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(Program::NotBuilt.text(lang).to_owned()),
        Err(why) if why.kind() == ErrorKind::NotFound => {
            Err(Program::NoCargo.text(lang).to_owned())
        }
        Err(why) => Err(why.to_string()),
    }
}

/// A program that answers.
struct Asked {
    child: Child,
    stdin: Option<ChildStdin>,
    lines: Receiver<String>,
}

impl Asked {
    fn start(binary: &str) -> std::io::Result<Asked> {
        let mut command = Command::new(binary);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).env_remove(CLASS);
        let mut child = command.spawn()?;
        let (stdin, stdout) = (child.stdin.take(), child.stdout.take());
        let (sender, lines) = channel();
        std::thread::spawn(move || {
            let lines = stdout.into_iter().flat_map(|out| BufReader::new(out).lines());
            for line in lines.map_while(Result::ok) {
                match line.strip_prefix(':') {
                    Some(answer) if sender.send(answer.to_owned()).is_err() => return,
                    Some(_) => {}
                    // The end of a line that the program had begun.
                    None if line.is_empty() => {}
                    // What the learner prints is for the learner.
                    None => whisper(&format!("  | {line}")),
                }
            }
        });
        Ok(Asked { child, stdin, lines })
    }

    fn ask(&mut self, question: &str, lang: Lang) -> Result<Vec<String>, String> {
        let ended = || Program::Ended.fill(lang, &[("question", question.trim_end())]);
        let stdin = self.stdin.as_mut().ok_or_else(ended)?;
        let asked = stdin.write_all(format!("{question}\n").as_bytes());
        asked.and_then(|()| stdin.flush()).map_err(|_| ended())?;
        let mut answer = Vec::new();
        loop {
            match self.lines.recv_timeout(PATIENCE) {
                Ok(line) if line.is_empty() => return Ok(answer),
                Ok(line) => answer.push(line),
                Err(RecvTimeoutError::Disconnected) => return Err(ended()),
                Err(RecvTimeoutError::Timeout) => {
                    let seconds = PATIENCE.as_secs().to_string();
                    let args = [("seconds", seconds.as_str()), ("question", question.trim_end())];
                    return Err(Program::Silent.fill(lang, &args));
                }
            }
        }
    }
}

impl Drop for Asked {
    /// The end of its questions ends a program; one that hangs is ended by force.
    fn drop(&mut self) {
        drop(self.stdin.take());
        drop(self.child.kill());
        drop(self.child.wait());
    }
}
