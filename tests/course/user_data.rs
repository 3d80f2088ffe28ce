//! The user data directory initializes new workspaces, stores the language, and is ignored by grading.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use crate::program::{command, unique_unused_path};

const PROGRESS: &str = ".prova/ilerleme.ron";

fn create_temp_dirs<const N: usize>() -> [PathBuf; N] {
    [(); N]
        .map(|()| unique_unused_path())
        .map(|dir| std::fs::create_dir_all(&dir).map(|()| dir).unwrap())
}

/// Returns the exit code, and stdout followed by stderr.
fn run_prova(line: &str, (dir, data): (&Path, &Path), input: &str) -> (i32, String) {
    let mut command = command();
    command.args(line.split(' ')).current_dir(dir).env("XDG_DATA_HOME", data);
    command.env_remove("PROVA_LANG").env_remove("PROVA_CLASS").env_remove("PROVA_COURSE");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap(), printed)
}

fn read_or_empty(path: PathBuf) -> String {
    std::fs::read_to_string(path).unwrap_or_default()
}

#[test]
fn progress_and_language_persist_across_working_directories() {
    let [first, second, data] = create_temp_dirs();
    run_prova("learn 02-a --skip", (&first, &data), "");
    run_prova("quiz 1", (&first, &data), "1\n");
    run_prova("dashboard --plain", (&first, &data), "enter\nL\n");
    let (_, printed) = run_prova("dashboard --plain", (&second, &data), "");
    assert!(printed.starts_with("1. Chapter 1") && printed.contains("predict"), "{printed}");
    assert!(
        run_prova("dashboard --plain --lang tr", (&second, &data), "").1.starts_with("1. Bölüm 1")
    );
    assert!(!second.join(".prova").exists(), "looking writes nothing");
    run_prova("learn 03-a --skip", (&second, &data), "");
    assert_eq!(read_or_empty(second.join(PROGRESS)).matches("skipped").count(), 2);
    assert!(read_or_empty(data.join("prova/dersler.ron")).contains("\"1-1\""));
    assert_eq!(read_or_empty(first.join(PROGRESS)).matches("skipped").count(), 1);
}

#[test]
fn grading_does_not_sync_progress_with_user_data() {
    let [teacher, student, empty, data, students_data] = create_temp_dirs();
    run_prova("learn 02-a --skip", (&teacher, &data), "");
    run_prova("learn 03-a --skip", (&student, &students_data), "");
    let before = read_or_empty(data.join("prova/ilerleme.ron"));
    for dir in [&student, &empty] {
        run_prova("learn 03-a --once --json", (dir, &data), "");
        run_prova("learn --list", (dir, &data), "");
    }
    assert!(before.contains("02-a") && before == read_or_empty(data.join("prova/ilerleme.ron")));
    assert!(
        !empty.join(".prova").exists() && !read_or_empty(student.join(PROGRESS)).contains("02-a")
    );
}

#[test]
fn unusable_user_data_is_ignored_and_preserved() {
    let [dir, data] = create_temp_dirs();
    let (copy, later) = (data.join("prova/ilerleme.ron"), "(version: 2, exercises: {})");
    std::fs::create_dir(data.join("prova")).unwrap();
    std::fs::write(&copy, later).unwrap();
    assert_eq!(run_prova("learn 02-a --skip", (&dir, &data), "").0, 0);
    // The data directory's path is a file.
    assert_eq!(run_prova("learn 03-a --skip", (&dir, &copy), "").0, 0);
    assert_eq!(read_or_empty(copy), later);
}

#[test]
fn lesson_flag_accepts_a_number_and_rejects_unknown_lessons() {
    let [dir, data] = create_temp_dirs();
    let (code, printed) = run_prova("frame --lesson 16", (&dir, &data), "");
    assert!(code == 0 && printed.contains("Bölüm 16"), "{printed}");
    let (code, printed) = run_prova("frame deleted-claim --lesson kalici", (&dir, &data), "");
    assert!(code == 2 && printed.contains("16-kalici-veri"), "{printed}");
}
