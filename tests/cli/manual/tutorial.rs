//! Follows the pages that are tutorials: writes their files, runs their commands and compares the output.

use std::path::Path;

use super::samples::should_update_snapshots;
use super::{read_page, repository_root};
use crate::{folder, process_exit_code, stderr_text, stdout_text};

/// Whether a documented line stands for an actual one. While golden files are rewritten, their numbers may differ.
fn is_same_line(documented: &str, actual: &str) -> bool {
    let words = |line: &str| line.replace(|ch: char| ch.is_ascii_digit() || " ,.".contains(ch), "");
    documented == actual || should_update_snapshots() && words(documented) == words(actual)
}

/// Runs the command of a `console` block. A line `…` in the block matches any lines, and `> FILE` saves the output.
/// Returns the block with the actual lines.
pub(super) fn assert_transcript(block: &str, exit_code: i32, directory: &Path) -> String {
    let (command, expected) = block.split_once('\n').unwrap();
    let mut rewritten = format!("{command}\n");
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
        std::fs::write(directory.join(file), stdout).unwrap();
        return block.to_owned();
    }
    let mut actual_lines = stdout.lines();
    let mut may_skip = false;
    for mut line in expected.lines() {
        if line != "…" {
            let actual = actual_lines.find(|actual| !may_skip || is_same_line(line, actual));
            let actual = actual.filter(|actual| is_same_line(line, actual));
            line = actual.unwrap_or_else(|| panic!("{command} lacks {line:?}:\n{stdout}"));
        }
        rewritten.extend([line, "\n"]);
        may_skip = line == "…";
    }
    assert!(may_skip || actual_lines.next().is_none(), "{command} prints more:\n{stdout}");
    rewritten
}

fn assert_options_exist(script: &str) {
    let command = script.lines().find(|line| line.contains("prova run ")).unwrap();
    let help = stdout_text(&crate::program::command().args(["run", "--help"]).output().unwrap());
    for option in command.split(' ').filter(|word| word.starts_with('-')) {
        assert!(help.split([' ', ',', '\n']).any(|word| word == option), "{option}\n{help}");
    }
}

/// Follows a page. Its `yaml` blocks are saved under the names in `manifests`, and a `diff` block edits the first.
fn follow_page(name: &str, manifests: &[&str]) {
    let directory = folder(name);
    let (manifest, mut names) = (directory.join(manifests[0]), manifests.iter());
    let path = repository_root().join(format!("book/manual/{name}.md"));
    let page = read_page(&path);
    let mut rewritten = page.clone();
    let mut run = |block: &str, exit_code: i32| {
        rewritten = rewritten.replace(block, &assert_transcript(block, exit_code, &directory));
    };
    assert!(page.contains("```console failed\n"), "{name} has no failing run");
    for block in page.split("```").skip(1).step_by(2) {
        match block.split_once('\n').unwrap() {
            // A step of a CI job needs a real cluster, so only its options are checked.
            ("yaml", text) if text.contains("kubectl get ") => assert_options_exist(text),
            ("yaml", text) => std::fs::write(directory.join(names.next().unwrap()), text).unwrap(),
            ("ron", text) => std::fs::write(directory.join("crash.ron"), text).unwrap(),
            ("diff", text) => {
                let (old, new) = text.strip_prefix('-').unwrap().split_once("\n+").unwrap();
                std::fs::write(&manifest, read_page(&manifest).replace(old, new.trim_end()))
                    .unwrap();
            }
            ("console", text) => run(text, 0),
            ("console failed", text) => run(text, 1),
            ("console inconclusive", text) => run(text, 7),
            // This one needs a real cluster.
            ("sh", text) if text.starts_with("kubectl get ") => {}
            (info, _) => panic!("a `{info}` block would not be checked"),
        }
    }
    if rewritten != page {
        std::fs::write(path, rewritten).unwrap();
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
