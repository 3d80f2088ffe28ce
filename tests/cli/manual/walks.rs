//! Holds the walks against the source that they quote and the output that they show.
//!
//! Neither is rewritten automatically, so that the author rereads the text and the times around it.

use regex_lite::Regex;

use super::tutorial::assert_transcript;
use super::{code_blocks, read_page};
use crate::folder;

const WALKS: [&str; 3] = [
    "book/manual/walk-node-failure.md",
    "book/manual/walk-leader-election.md",
    "book/manual/walk-scale-up.md",
];

/// The text of the first function called `name`. It ends at the first brace with the indentation of its signature.
fn function_text<'s>(source: &'s str, name: &str) -> Option<&'s str> {
    let signature = Regex::new(&format!(r"(?m)^( *)(pub\S* )?(const )?fn {name}[(<]")).unwrap();
    let found = signature.captures(source)?;
    let rest = &source[found.get(0)?.start()..];
    let closing_brace = format!("\n{}}}", &found[1]);
    Some(&rest[..rest.find(&closing_brace)? + closing_brace.len()])
}

/// Whether `source` has the lines of `excerpt` one after another, ignoring indentation. A line `…` skips lines.
fn contains_excerpt(source: &str, excerpt: &str) -> bool {
    let source: Vec<&str> = source.lines().map(str::trim).collect();
    let excerpt: Vec<&str> = excerpt.lines().map(str::trim).collect();

    let mut rest = source.as_slice();
    for part in excerpt.split(|line| *line == "…").filter(|part| !part.is_empty()) {
        let Some(start) = rest.windows(part.len()).position(|lines| lines == part) else {
            return false;
        };
        rest = &rest[start + part.len()..];
    }
    true
}

#[test]
fn every_excerpt_is_in_the_function_that_its_link_names() {
    let link =
        Regex::new(r"\[`([\w.-]+)`\]\(\.\./\.\./([^)]+)\)(?::\n\n```(?:rust|ron)\n((?s).*?)```)?")
            .unwrap();
    for walk in WALKS {
        let page = read_page(walk);
        let mut checked = 0;
        for found in link.captures_iter(&page) {
            let name = &found[1];
            let path = &found[2];
            let file = read_page(path);
            let source =
                if path.ends_with(name) { Some(&*file) } else { function_text(&file, name) };
            let source =
                source.unwrap_or_else(|| panic!("{walk}: {path} has no function `{name}`"));

            if let Some(excerpt) = found.get(3) {
                let excerpt = excerpt.as_str();
                assert!(
                    contains_excerpt(source, excerpt),
                    "{walk}: `{name}` in {path} lacks:\n{excerpt}"
                );
                checked += 1;
            }
        }

        let blocks = page.matches("```").count() / 2;
        assert!(checked > 0, "{walk} has no excerpt");
        assert_eq!(
            checked + code_blocks(&page, "console").len(),
            blocks,
            "{walk}: each excerpt must follow a link to its function and a colon"
        );
    }
}

#[test]
fn an_excerpt_with_a_changed_missing_or_foreign_line_is_rejected() {
    let source = "fn first() {\n    a();\n    b();\n    c();\n}\n\nfn second() {\n    d();\n}\n";
    let function = function_text(source, "first").unwrap();
    assert!(contains_excerpt(function, "a();\nb();"));
    assert!(contains_excerpt(function, "a();\n…\nc();"));
    for excerpt in ["a(1);", "a();\nc();", "c();\n…\na();", "d();"] {
        assert!(!contains_excerpt(function, excerpt), "{excerpt}");
    }
    assert_eq!(function_text(source, "fir"), None);
}

#[test]
fn every_output_is_that_of_the_run() {
    for walk in WALKS {
        let page = read_page(walk);
        let blocks = code_blocks(&page, "console");
        assert!(!blocks.is_empty(), "{walk} shows no output");
        for block in blocks {
            assert_transcript(block, 0, &folder("walks"));
        }
    }
}
