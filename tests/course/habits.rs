//! Tests 50 commonly used commands in the shell of an incident exercise.
//!
//! Each line of `habits.txt` has the form `input => expected substring of the output`. `⏎` marks a newline in
//! the input.

use std::fs::File;

use crate::teachers::{test_dir, write_file};

#[test]
fn all_habitual_commands_work_except_jq_and_docker() {
    let habits: Vec<_> =
        include_str!("habits.txt").lines().filter_map(|line| line.split_once(" =>")).collect();
    let lines =
        habits.iter().map(|(typed, _)| typed.replace(" ⏎ ", "\n") + "\necho \" exit=$?;;\"\n");
    let dir = test_dir("habits");
    write_file(&dir, "typed", &lines.collect::<String>());
    let mut command = crate::program::command();
    command.args(["learn", "03-x", "--line", "--lang", "tr"]).current_dir(&dir);
    let output =
        command.stdin(File::open(dir.join("typed")).expect("input")).output().expect("a run");
    let [stdout, stderr] =
        [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    let printed: Vec<&str> = stdout.split(";;\n").collect();
    assert_eq!((habits.len(), printed.len()), (50, 51), "{stdout}{stderr}");
    let failed = habits
        .iter()
        .zip(printed)
        .filter(|((_, part), text)| !text.contains(part.trim()) || !text.ends_with("exit=0"));
    let failed: Vec<&str> = failed.map(|((typed, _), _)| *typed).collect();
    assert_eq!(failed, ["kubectl get pod web -o json | jq .status.phase", "docker ps"], "{stderr}");
    assert!(stderr.contains("jsonpath"), "a refusal says what to use: {stderr}");
}
