//! What the program writes: no file is lost, no failed write passes, and text stays text.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Output, Stdio};

use super::{BREAKS, HOLDS, MANIFEST, code, err, out, scenario};

mod files;
mod sharing;
#[cfg(feature = "book")]
mod site;
mod text;

/// An empty folder with a scenario that passes, one that fails, and a manifest.
fn place(name: &str) -> PathBuf {
    let place = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("output").join(name);
    let _ = std::fs::remove_dir_all(&place);
    put(&place, "green.ron", &scenario(HOLDS));
    put(&place, "red.ron", &scenario(BREAKS));
    put(&place, "web.yaml", MANIFEST);
    place
}

fn put(place: &Path, name: &str, text: &str) {
    let path = place.join(name);
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(path, text).unwrap();
}

fn read(place: &Path, name: &str) -> String {
    std::fs::read_to_string(place.join(name)).unwrap()
}

/// The names in a folder, sorted.
fn names(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).unwrap();
    let mut names: Vec<String> =
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

/// Starts a line of bash, in which `prova` is the program and speaks English.
fn start(line: &str, place: &Path) -> Child {
    let folder = Path::new(env!("CARGO_BIN_EXE_prova")).parent().unwrap();
    let mut command = crate::program::isolated("bash");
    command.args(["-o", "pipefail", "-c", &format!("PATH=\"$0:$PATH\"; {line}")]).arg(folder);
    command.current_dir(place).env("PROVA_LANG", "en").env_remove("PROVA_COURSE");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
}

fn shell(line: &str, place: &Path) -> Output {
    start(line, place).wait_with_output().unwrap()
}

/// Runs a line that must end with this exit code.
#[track_caller]
fn ends(wanted: i32, line: &str, place: &Path) -> Output {
    let output = shell(line, place);
    assert_eq!(code(&output), wanted, "{line}\n{}{}", out(&output), err(&output));
    output
}

fn type_into(child: &mut Child, text: &str) {
    child.stdin.as_mut().unwrap().write_all(text.as_bytes()).unwrap();
}

/// Waits until another process has brought something about.
#[track_caller]
#[expect(clippy::disallowed_methods, reason = "another process takes real time")]
fn until(holds: impl Fn() -> bool) {
    for _ in 0..6_000 {
        if holds() {
            return;
        }
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    panic!("it never came about");
}

fn has(place: &Path, name: &str, part: &str) -> bool {
    std::fs::read(place.join(name)).is_ok_and(|it| String::from_utf8_lossy(&it).contains(part))
}
