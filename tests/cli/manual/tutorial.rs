//! Follows the pages that are tutorials: writes their files, runs their commands and compares the output.

use std::path::Path;

use super::read_page;
use crate::{folder, process_exit_code, stderr_text, stdout_text};

/// Runs the command of a `console` block. A line `…` in the block matches any lines, and `> FILE` saves the output.
fn assert_transcript(block: &str, exit_code: i32, directory: &Path) {
    let (command, expected) = block.split_once('\n').unwrap();
    let (command, file) = command.split_once(" > ").unwrap_or((command, ""));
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

    if !file.is_empty() {
        return std::fs::write(directory.join(file), stdout).unwrap();
    }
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

/// Follows a page. Its `yaml` blocks are saved under the names in `manifests`, and a `diff` block edits the first.
fn follow_page(name: &str, manifests: &[&str]) {
    let directory = folder(name);
    let (manifest, mut names) = (directory.join(manifests[0]), manifests.iter());
    let page = read_page(format!("book/manual/{name}.md"));
    assert!(page.contains("```console failed\n"), "{name} has no failing run");
    for block in page.split("```").skip(1).step_by(2) {
        match block.split_once('\n').unwrap() {
            ("yaml", text) => std::fs::write(directory.join(names.next().unwrap()), text).unwrap(),
            ("ron", text) => std::fs::write(directory.join("crash.ron"), text).unwrap(),
            ("diff", text) => {
                let (old, new) = text.strip_prefix('-').unwrap().split_once("\n+").unwrap();
                std::fs::write(&manifest, read_page(&manifest).replace(old, new.trim_end()))
                    .unwrap();
            }
            ("console", text) => assert_transcript(text, 0, &directory),
            ("console failed", text) => assert_transcript(text, 1, &directory),
            ("console inconclusive", text) => assert_transcript(text, 7, &directory),
            // This one needs a real cluster.
            ("sh", text) if text.starts_with("kubectl get ") => {}
            (info, _) => panic!("a `{info}` block would not be checked"),
        }
    }
}

#[test]
fn tutorial_transcripts_match_actual_cli_output() {
    follow_page("tutorial", &["web.yaml"]);
}

#[test]
fn own_cluster_transcripts_match_actual_cli_output() {
    follow_page("your-own-cluster", &["web.yaml", "deny.yaml"]);
}
