//! Output safety: no file is lost, write failures are reported, and text is escaped.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use super::{FAILING, MANIFEST, PASSING, process_exit_code, scenario, stderr_text, stdout_text};

mod files;
mod lasting_sessions;
mod quiet_runs;
mod reopened_sessions;
mod request_loops;
mod sharing;
#[cfg(feature = "book")]
mod site;
mod text;
mod typed_text;
mod unfinished_jobs;

/// An empty folder with a scenario that passes, one that fails, and a manifest.
fn test_dir(name: &str) -> PathBuf {
    let dir = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("output").join(name);
    let _ = std::fs::remove_dir_all(&dir);
    write_file(&dir, "green.ron", &scenario(PASSING));
    write_file(&dir, "red.ron", &scenario(FAILING));
    write_file(&dir, "web.yaml", MANIFEST);
    dir
}

fn write_file(dir: &Path, name: &str, text: &str) {
    let path = dir.join(name);
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(path, text).unwrap();
}

fn read(dir: &Path, name: &str) -> String {
    std::fs::read_to_string(dir.join(name)).unwrap()
}

/// The names in a folder, sorted.
fn file_names(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).unwrap();
    let mut file_names: Vec<String> =
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    file_names.sort();
    file_names
}

/// Sets a command to English and pipes its streams.
fn prepare(mut command: Command, dir: &Path) -> Command {
    command.current_dir(dir).env("PROVA_LANG", "en").env_remove("PROVA_COURSE");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Builds the command for a line `prova ARGUMENTS` without using a shell. Arguments may be quoted.
fn command(line: &str, dir: &Path) -> Command {
    let mut command = crate::program::command();
    command.args(shlex::split(line.strip_prefix("prova ").unwrap()).unwrap());
    prepare(command, dir)
}

/// The command for a line of bash, with `prova` on the `PATH`.
fn bash(line: &str, dir: &Path) -> Command {
    let folder = Path::new(env!("CARGO_BIN_EXE_prova")).parent().unwrap();
    let mut command = crate::program::isolated_command("bash");
    command.args(["-o", "pipefail", "-c", &format!("PATH=\"$0:$PATH\"; {line}")]).arg(folder);
    prepare(command, dir)
}

/// Runs a command with `input` on its standard input.
#[track_caller]
fn assert_exits(expected: i32, command: &mut Command, input: &str) -> Output {
    let mut child = command.spawn().unwrap();
    write_to_stdin(&mut child, input);
    let output = child.wait_with_output().unwrap();
    assert_eq!(
        process_exit_code(&output),
        expected,
        "{command:?}\n{}{}",
        stdout_text(&output),
        stderr_text(&output)
    );
    output
}

#[track_caller]
fn assert_exit_code(expected: i32, line: &str, dir: &Path) -> Output {
    assert_exits(expected, &mut command(line, dir), "")
}

#[track_caller]
fn assert_bash_exit_code(expected: i32, line: &str, dir: &Path) -> Output {
    assert_exits(expected, &mut bash(line, dir), "")
}

fn write_to_stdin(child: &mut Child, text: &str) {
    child.stdin.as_mut().unwrap().write_all(text.as_bytes()).unwrap();
}

/// Polls a condition that depends on another process.
#[track_caller]
#[expect(clippy::disallowed_methods, reason = "another process takes real time")]
fn wait_until(condition: impl Fn() -> bool) {
    for _ in 0..6_000 {
        if condition() {
            return;
        }
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    panic!("it never came about");
}

fn file_contains(dir: &Path, name: &str, part: &str) -> bool {
    std::fs::read(dir.join(name)).is_ok_and(|bytes| String::from_utf8_lossy(&bytes).contains(part))
}
