//! Fuzzes the loader: no input makes it panic or hang, and its diagnostics render in both languages.

use std::fs;
use std::path::Path;

use proptest::prelude::*;

use prova_scenario::diagnostic::Diagnostics;
use prova_scenario::source::{InMemorySources, ReadError, SourceFiles};
use prova_scenario::syntax_tree::SyntaxNode;
use prova_scenario::{self as scenario, Overrides, render_diagnostics, ron};
use prova_ui_texts::Lang;

/// The inputs to mutate: every valid scenario and manifest.
fn seed_corpus() -> Vec<(String, String)> {
    let mut texts = Vec::new();
    collect_files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios"), &mut texts);
    texts.sort();
    assert!(texts.len() >= 20, "the scenarios are gone");
    texts
}

fn collect_files(folder: &Path, texts: &mut Vec<(String, String)>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.to_string_lossy().into_owned();
        if path.is_dir() {
            collect_files(&path, texts);
        } else if scenario::load::classify_manifest_name(&name).is_some() {
            texts.push((name.clone(), fs::read_to_string(&path).unwrap()));
        }
    }
}

/// Loads `text` and renders all diagnostics, to expose panics in either step.
fn load_and_render(name: &str, text: &str) {
    let sources = InMemorySources::new().with(name, text);
    let loaded = scenario::load(&[name], &Overrides::default(), &sources);
    for lang in [Lang::Tr, Lang::En] {
        let rendered =
            render_diagnostics::render_all_with_summary(&loaded.diagnostics, &loaded.files, lang);
        assert!(!rendered.chars().any(|ch| ch.is_control() && ch != '\n'), "{rendered:?}");
    }
    for diagnostic in &loaded.diagnostics {
        let value = render_diagnostics::to_json(diagnostic, &loaded.files, Lang::En);
        assert!(value["code"].is_string());
    }
    assert!(loaded.value.is_some() || loaded.has_errors(), "no plan, and nobody says why");
}

/// YAML and RON syntax tokens, and some troublesome characters.
const TOKENS: &[&str] = &[
    "(",
    ")",
    "[",
    "]",
    "{",
    "}",
    ",",
    ":",
    "\"",
    "'",
    "\\",
    "#",
    "r#\"",
    "\"#",
    "/*",
    "*/",
    "//",
    "- ",
    "? ",
    ": ",
    "---\n",
    "...\n",
    "&a ",
    "*a",
    "<<: ",
    "!!str ",
    "|\n",
    ">-\n",
    "\t",
    "\n",
    " ",
    "\u{0}",
    "ğ",
    "İ",
    "\u{202e}",
    "\u{feff}",
    "💥",
    "-1",
    "1e999",
    "0x",
    "null",
    "~",
    "yes",
    "Some(",
    "None",
    "999999999999999999999999",
    "\"60s\"",
    "crash(",
    "apiVersion",
    "kind",
    "%YAML 1.2\n",
    "@",
    "`",
    "\r",
    "\u{85}",
    "\u{2028}",
];

/// The position (in thousandths of the text), the token index and the number of bytes to remove.
type TextEdit = (usize, usize, usize);

fn mutate(text: &str, changes: &[TextEdit]) -> String {
    let mut out = text.to_owned();
    for (position, token, removed) in changes {
        let mut at = (out.len() * position / 1000).min(out.len());
        while !out.is_char_boundary(at) {
            at -= 1;
        }
        let mut end = (at + removed).min(out.len());
        while !out.is_char_boundary(end) {
            end += 1;
        }
        out.replace_range(at..end, TOKENS[token % TOKENS.len()]);
    }
    out
}

fn text_edits_strategy() -> impl Strategy<Value = Vec<TextEdit>> {
    prop::collection::vec((0usize..=1000, 0usize..TOKENS.len(), 0usize..12), 1..8)
}

proptest! {
    #![proptest_config(crate::size::proptest_config(32, 256))]

    #[test]
    fn random_bytes_never_panic(bytes in prop::collection::vec(any::<u8>(), 0..400)) {
        let text = String::from_utf8_lossy(&bytes);
        load_and_render("x.yaml", &text);
        load_and_render("x.ron", &text);
    }

    #[test]
    fn random_tokens_never_panic(words in prop::collection::vec(0usize..TOKENS.len(), 0..80)) {
        let text: String = words.iter().map(|word| TOKENS[*word]).collect();
        load_and_render("x.yaml", &text);
        load_and_render("x.ron", &text);
        load_and_render("x.ron", &format!("(title: \"x\", {text})"));
    }

    #[test]
    fn mutations_of_valid_texts_never_panic(seed in any::<prop::sample::Index>(), changes in text_edits_strategy()) {
        let seeds = seed_corpus();
        let (name, text) = seed.get(&seeds);
        load_and_render(name, &mutate(text, &changes));
    }

    /// The `ron` crate accepts whatever our parser accepts, except the common mixed form `crash(node("n1"),
    /// for: "30s")`.
    #[test]
    fn ron_crate_accepts_what_our_parser_accepts(seed in any::<prop::sample::Index>(), changes in text_edits_strategy()) {
        let seeds: Vec<_> = seed_corpus().into_iter().filter(|(name, _)| name.ends_with(".ron")).collect();
        let text = mutate(&seed.get(&seeds).1, &changes);
        if parse_ron(&text).is_some_and(|tree| !has_mixed_arguments(&tree)) {
            prop_assert!(is_ron(&text), "accepted, but not RON: {text}");
        }
    }
}

/// Parses with our RON parser. Returns `None` on errors.
fn parse_ron(text: &str) -> Option<SyntaxNode> {
    let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
    let id = files.add("x.ron", text);
    let file = files.get(id).unwrap().clone();
    ron::parse_ron_file(&file, id, &mut diagnostics).filter(|_| !diagnostics.has_errors())
}

fn is_accepted_by_own_parser(text: &str) -> bool {
    parse_ron(text).is_some()
}

/// Whether positional arguments precede named ones anywhere in the tree.
fn has_mixed_arguments(node: &SyntaxNode) -> bool {
    let entries = node.entries();
    entries.iter().any(|entry| entry.key.is_empty() || has_mixed_arguments(&entry.value))
        || node.items().iter().any(has_mixed_arguments)
}

/// Whether the `ron` crate accepts the text.
fn is_ron(text: &str) -> bool {
    // The crate requires a newline after a trailing comment.
    let text = format!("{}\n", text.trim_start_matches('\u{feff}'));
    ::ron::from_str::<Box<::ron::value::RawValue>>(&text).is_ok()
}

#[test]
fn ron_crate_accepts_every_scenario_in_the_repository() {
    let all = seed_corpus().into_iter().filter(|(name, _)| !name.contains("invalid"));
    let invalid = all.filter(|(name, text)| {
        name.ends_with(".ron") && !(is_accepted_by_own_parser(text) && is_ron(text))
    });
    let names: Vec<String> = invalid.map(|(name, _)| name).collect();
    assert!(names.is_empty(), "{names:#?}");
}

#[test]
fn unreadable_file_produces_a_diagnostic() {
    let errors = [ReadError::NotFound, ReadError::NotUtf8, ReadError::Other("x".to_owned())];
    for error in errors {
        let sources = move |_: &str| -> Result<String, ReadError> { Err(error.clone()) };
        for name in ["x.ron", "x.yaml", "x.txt", ""] {
            let loaded = scenario::load(&[name], &Overrides::default(), &sources);
            assert!(loaded.value.is_none() && loaded.has_errors(), "{name}");
        }
        let two = scenario::load(&["a.ron", "b.ron"], &Overrides::default(), &sources);
        assert!(two.value.is_none() && two.has_errors());
    }
}

/// Regression test for a case found by the property test above.
#[test]
fn parser_rejects_named_fields_on_some_none_and_true() {
    for text in ["(a: Some(at: 1))", "(a: None(at: 1))", "(a: true(at: 1))"] {
        assert!(!is_accepted_by_own_parser(text) && !is_ron(text), "{text}");
    }
    assert!(is_accepted_by_own_parser("(a: Some(1), b: crash(at: 1))"));
}
