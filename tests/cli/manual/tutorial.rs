//! Follows the tutorial: writes its files, runs its commands and compares their output.

use std::path::Path;

use super::read_page;
use crate::{folder, process_exit_code, stderr_text, stdout_text};

/// Runs the command of a `console` block. A line `…` in the block matches any lines.
fn assert_transcript(block: &str, exit_code: i32, directory: &Path) {
    let (command, expected) = block.split_once('\n').unwrap();
    let args = command.strip_prefix("$ prova ").unwrap().split(' ');
    let mut program = crate::program::command();
    program.args(args).current_dir(directory).env("PROVA_LANG", "en");
    let output = program.output().unwrap();
    let stdout = stdout_text(&output);
    assert_eq!(
        process_exit_code(&output),
        exit_code,
        "{command}\n{stdout}{}",
        stderr_text(&output)
    );

    let mut actual_lines = stdout.lines();
    let mut may_skip = false;
    for line in expected.lines() {
        if line != "…" {
            let actual = actual_lines.find(|actual| !may_skip || *actual == line);
            assert_eq!(actual, Some(line), "{command}\n{stdout}");
        }
        may_skip = line == "…";
    }
    assert!(may_skip || actual_lines.next().is_none(), "{command} prints more:\n{stdout}");
}

#[test]
fn tutorial_transcripts_match_actual_cli_output() {
    let directory = folder("tutorial");
    let manifest = directory.join("web.yaml");
    let page = read_page("book/manual/tutorial.md");
    assert!(page.contains("```console failed\n"), "the tutorial has no failing run");
    for block in page.split("```").skip(1).step_by(2) {
        match block.split_once('\n').unwrap() {
            ("yaml", text) => std::fs::write(&manifest, text).unwrap(),
            ("ron", text) => std::fs::write(directory.join("crash.ron"), text).unwrap(),
            ("diff", text) => {
                let (old, new) = text.strip_prefix('-').unwrap().split_once("\n+").unwrap();
                std::fs::write(&manifest, read_page(&manifest).replace(old, new.trim_end()))
                    .unwrap();
            }
            ("console", text) => assert_transcript(text, 0, &directory),
            ("console failed", text) => assert_transcript(text, 1, &directory),
            (info, _) => panic!("a `{info}` block would not be checked"),
        }
    }
}
