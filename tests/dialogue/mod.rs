//! Golden transcript tests: text files of commands and their expected output.
//!
//! ```text
//! # A comment.
//! command and its arguments
//! ----
//! the expected lines, up to the next empty line
//! ```
//! `.ci/rewrite-golden-files` writes the actual output into the files; review the diff afterwards.

#![expect(clippy::disallowed_methods, reason = "PROVA_REWRITE updates golden files")]

use std::path::Path;

/// Checks every dialogue in `tests/dialogues/<folder>`. `setup` creates a fresh state for each.
pub(crate) fn run_dialogues<P>(
    folder: &str,
    setup: impl Fn() -> P,
    execute: impl Fn(&mut P, &str) -> String,
) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/dialogues").join(folder);
    let mut files: Vec<_> = std::fs::read_dir(&folder)
        .expect("the folder of dialogues is there")
        .map(|entry| entry.expect("the folder can be read").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "txt"))
        .collect();
    files.sort();
    assert!(!files.is_empty(), "there are dialogues in {}", folder.display());
    let rewrite = std::env::var("PROVA_REWRITE").is_ok_and(|value| value == "1");
    let mut failures = Vec::new();
    for file in files {
        let text = std::fs::read_to_string(&file).expect("a dialogue can be read");
        let mut state = setup();
        let actual = replay(&text, |command| execute(&mut state, command));
        if rewrite {
            std::fs::write(&file, &actual).expect("a dialogue can be written");
        } else if actual != text {
            failures.push(format!(
                "{}:\n{}",
                file.display(),
                format_first_difference(&text, &actual)
            ));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Returns the text with every response regenerated.
fn replay(text: &str, mut execute: impl FnMut(&str) -> String) -> String {
    let mut out = String::new();
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        out.push_str(line);
        out.push('\n');
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        for old in lines.by_ref() {
            if old.is_empty() {
                break;
            }
        }
        out.push_str("----\n");
        let output = execute(line);
        out.push_str(if output.is_empty() { "ok\n" } else { &output });
        out.push('\n');
    }
    // End the text with exactly one newline, regardless of the number of blocks.
    format!("{}\n", out.trim_end())
}

/// The first differing line, with context.
fn format_first_difference(expected: &str, got: &str) -> String {
    let same = expected.lines().zip(got.lines()).take_while(|(a, b)| a == b).count();
    let show = |text: &str| text.lines().skip(same).take(8).collect::<Vec<_>>().join("\n    ");
    let before: Vec<&str> = expected.lines().take(same).collect();
    let context = before[before.len().saturating_sub(6)..].join("\n    ");
    format!(
        "  line {}:\n    {context}\n  expected:\n    {}\n  got:\n    {}\n",
        same + 1,
        show(expected),
        show(got)
    )
}
