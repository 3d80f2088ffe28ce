//! Whatever bytes come in, the intake answers: it never panics, never hangs, and what it says can
//! be shown in both languages.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::fs;
use std::path::Path;

use proptest::prelude::*;

use prova::scenario::diagnostic::Diagnostics;
use prova::scenario::source::{InMemorySources, ReadError, SourceFiles};
use prova::scenario::syntax_tree::SyntaxNode;
use prova::scenario::{self, Overrides, render_diagnostics, ron};
use prova::texts::Lang;

/// Texts that mutations start from: every valid scenario and manifest.
fn seeds() -> Vec<(String, String)> {
    let mut texts = Vec::new();
    collect(&Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios"), &mut texts);
    texts.sort();
    assert!(texts.len() >= 20, "the scenarios are gone");
    texts
}

fn collect(folder: &Path, texts: &mut Vec<(String, String)>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.to_string_lossy().into_owned();
        if path.is_dir() {
            collect(&path, texts);
        } else if scenario::load::is_manifest(&name).is_some() {
            texts.push((name.clone(), fs::read_to_string(&path).unwrap()));
        }
    }
}

/// Loads a text under a name and shows all findings; panics where the intake or the renderer do.
fn swallow(name: &str, text: &str) {
    let sources = InMemorySources::new().with(name, text);
    let loaded = scenario::load(&[name], &Overrides::default(), &sources);
    for lang in [Lang::Tr, Lang::En] {
        let shown = render_diagnostics::all_to_text(&loaded.diagnostics, &loaded.files, lang);
        assert!(!shown.chars().any(|letter| letter.is_control() && letter != '\n'), "{shown:?}");
    }
    for found in &loaded.diagnostics {
        let value = render_diagnostics::to_json(found, &loaded.files, Lang::En);
        assert!(value["code"].is_string());
    }
    assert!(loaded.value.is_some() || loaded.has_errors(), "no plan, and nobody says why");
}

/// Letters that mean something to one of the two readers, and some that hurt.
const SPICE: &[&str] = &[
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

/// One change: where (in thousandths of the text), what, and how many bytes go.
type Change = (usize, usize, usize);

fn mutate(text: &str, changes: &[Change]) -> String {
    let mut out = text.to_owned();
    for (place, spice, gone) in changes {
        let mut at = (out.len() * place / 1000).min(out.len());
        while !out.is_char_boundary(at) {
            at -= 1;
        }
        let mut end = (at + gone).min(out.len());
        while !out.is_char_boundary(end) {
            end += 1;
        }
        out.replace_range(at..end, SPICE[spice % SPICE.len()]);
    }
    out
}

fn changes() -> impl Strategy<Value = Vec<Change>> {
    prop::collection::vec((0usize..=1000, 0usize..SPICE.len(), 0usize..12), 1..8)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 256, ..ProptestConfig::default() })]

    #[test]
    fn random_bytes_never_panic(bytes in prop::collection::vec(any::<u8>(), 0..400)) {
        let text = String::from_utf8_lossy(&bytes);
        swallow("x.yaml", &text);
        swallow("x.ron", &text);
    }

    #[test]
    fn random_words_never_panic(words in prop::collection::vec(0usize..SPICE.len(), 0..80)) {
        let text: String = words.iter().map(|word| SPICE[*word]).collect();
        swallow("x.yaml", &text);
        swallow("x.ron", &text);
        swallow("x.ron", &format!("(title: \"x\", {text})"));
    }

    #[test]
    fn mutations_of_valid_texts_never_panic(seed in any::<prop::sample::Index>(), changes in changes()) {
        let seeds = seeds();
        let (name, text) = seed.get(&seeds);
        swallow(name, &mutate(text, &changes));
    }

    /// What the reader of this program takes without complaint, the `ron` crate takes too; but for
    /// `crash(node("n1"), for: "30s")`, which everybody writes.
    #[test]
    fn accepted_ron_is_ron(seed in any::<prop::sample::Index>(), changes in changes()) {
        let seeds: Vec<_> = seeds().into_iter().filter(|(name, _)| name.ends_with(".ron")).collect();
        let text = mutate(&seed.get(&seeds).1, &changes);
        if accepted(&text).is_some_and(|tree| !mixes(&tree)) {
            prop_assert!(is_ron(&text), "accepted, but not RON: {text}");
        }
    }
}

/// The tree of a text that the reader of this program takes without complaint.
fn accepted(text: &str) -> Option<SyntaxNode> {
    let (mut files, mut found) = (SourceFiles::new(), Diagnostics::new());
    let id = files.add("x.ron", text);
    let file = files.get(id).unwrap().clone();
    ron::read(&file, id, &mut found).filter(|_| !found.has_errors())
}

fn accepts(text: &str) -> bool {
    accepted(text).is_some()
}

/// Whether values without names stand before values with names somewhere.
fn mixes(node: &SyntaxNode) -> bool {
    let entries = node.entries();
    entries.iter().any(|entry| entry.key.is_empty() || mixes(&entry.value))
        || node.items().iter().any(mixes)
}

/// Does the `ron` crate take the text?
fn is_ron(text: &str) -> bool {
    // A comment that ends with the text needs a line end there before the crate takes it.
    let text = format!("{}\n", text.trim_start_matches('\u{feff}'));
    ::ron::from_str::<Box<::ron::value::RawValue>>(&text).is_ok()
}

#[test]
fn every_scenario_of_the_repository_is_ron_to_the_ron_crate_as_well() {
    let all = seeds().into_iter().filter(|(name, _)| !name.contains("invalid"));
    let strange =
        all.filter(|(name, text)| name.ends_with(".ron") && !(accepts(text) && is_ron(text)));
    let names: Vec<String> = strange.map(|(name, _)| name).collect();
    assert!(names.is_empty(), "{names:#?}");
}

#[test]
fn a_text_that_cannot_be_had_is_a_finding() {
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

/// Found by the law above: these words are values, and have no fields.
#[test]
fn words_that_are_values_have_no_fields() {
    for text in ["(a: Some(at: 1))", "(a: None(at: 1))", "(a: true(at: 1))"] {
        assert!(!accepts(text) && !is_ron(text), "{text}");
    }
    assert!(accepts("(a: Some(1), b: crash(at: 1))"));
}
