//! A per-test directory in which the program runs.

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use prova_scenario::source::{ReadError, Sources};
use serde_json::Value;

/// The files of release 0.1.0.
pub(crate) fn release_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/compatibility/0.1.0")
}

pub(crate) struct TestDir(PathBuf);

#[derive(Debug, Default)]
pub(crate) struct CommandOutput {
    pub(crate) code: i32,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

impl CommandOutput {
    /// Returns whether stdout or stderr contains `text`, ignoring line wrapping.
    pub(crate) fn contains(&self, text: &str) -> bool {
        let unwrapped = |all: &String| all.split_whitespace().collect::<Vec<_>>().join(" ");
        [&self.stdout, &self.stderr].into_iter().any(|all| unwrapped(all).contains(text))
    }

    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.stdout).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }
}

impl TestDir {
    pub(crate) fn empty(name: &str) -> TestDir {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("compatibility").join(name);
        let _ = fs::remove_dir_all(&path);
        fs::create_dir_all(&path).unwrap();
        TestDir(path)
    }

    /// A directory with the files of a 0.1.0 user.
    pub(crate) fn with_release_files(name: &str) -> TestDir {
        let folder = TestDir::empty(name);
        for part in ["inputs", "stored"] {
            copy_dir(&release_dir().join(part), &folder.0);
        }
        folder
    }

    /// A copy of the files that release 0.2.0 stored.
    pub(crate) fn from_0_2_0(name: &str) -> TestDir {
        TestDir::from_release("0.2.0", name)
    }

    /// A copy of the files that a release stored.
    pub(crate) fn from_release(version: &str, name: &str) -> TestDir {
        let folder = TestDir::empty(&format!("{version}-{name}"));
        copy_dir(&release_dir().with_file_name(version).join("stored"), &folder.0);
        folder
    }

    pub(crate) fn read_file(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        let path = self.0.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    pub(crate) fn remove(&self, name: &str) {
        fs::remove_file(self.0.join(name)).unwrap();
    }

    /// Replaces the first occurrence of `old` in a file. The file must contain `old`.
    pub(crate) fn replace(&self, name: &str, old: &str, new: &str) {
        let text = self.read_file(name);
        assert!(text.contains(old), "{old} in {name}");
        self.write(name, &text.replacen(old, new, 1));
    }

    pub(crate) fn run(&self, line: &str) -> CommandOutput {
        self.run_with_stdin(&split_args(line), "")
    }

    /// Runs the program in English with an empty `PATH`.
    pub(crate) fn run_with_stdin(&self, args: &[&str], input: &str) -> CommandOutput {
        let mut command = crate::program::command();
        command.args(args).current_dir(&self.0).env("PROVA_LANG", "en").env("PATH", "");
        command.env_remove("PROVA_COURSE").env_remove("PROVA_CLASS");
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().unwrap();
        // A program that reads no input may have ended already.
        let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
        let output = child.wait_with_output().unwrap();
        let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
        let code = output.status.code().unwrap_or(-1);
        CommandOutput { code, stdout: text(output.stdout), stderr: text(output.stderr) }
    }
}

impl Sources for TestDir {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        fs::read_to_string(self.0.join(name)).map_err(|_| ReadError::NotFound)
    }
}

/// Splits a command line at whitespace, honoring single quotes.
pub(crate) fn split_args(line: &str) -> Vec<&str> {
    let parts = line.split('\'').zip([false, true].into_iter().cycle());
    parts
        .flat_map(
            |(part, quoted)| if quoted { vec![part] } else { part.split_whitespace().collect() },
        )
        .collect()
}

fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        if entry.path().is_dir() {
            copy_dir(&entry.path(), &to.join(entry.file_name()));
        } else {
            fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
        }
    }
}
