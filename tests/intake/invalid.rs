//! Every broken text under `scenarios/invalid/` gives exactly the findings beside it.
//!
//! `PROVA_REWRITE=1 cargo test --test intake invalid` writes the `.expected` files anew; whoever does that
//! reads the difference.

#![expect(clippy::disallowed_methods, reason = "the switch that rewrites golden files")]
#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::fs;
use std::path::{Path, PathBuf};

use prova::scenario::source::ReadError;
use prova::scenario::{self, Overrides, render_diagnostics};
use prova::texts::Lang;

/// Fewer broken texts than this would mean that some were lost.
const TEXTS_MIN: usize = 60;

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/invalid")
}

fn read(name: &str) -> Result<String, ReadError> {
    let bytes = fs::read(folder().join(name)).map_err(|_| ReadError::NotFound)?;
    String::from_utf8(bytes).map_err(|_| ReadError::NotUtf8)
}

fn broken_texts() -> Vec<String> {
    let entries = fs::read_dir(folder()).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> =
        names.filter(|name| scenario::load::is_manifest(name).is_some()).collect();
    names.sort();
    names
}

#[test]
fn every_broken_text_gives_its_golden_findings() {
    let rewrite = std::env::var("PROVA_REWRITE").is_ok();
    let names = broken_texts();
    assert!(names.len() >= TEXTS_MIN, "only {} broken texts", names.len());
    let mut differences = String::new();
    for name in names {
        let loaded = scenario::load(&[&name], &Overrides::default(), &read);
        let shown = render_diagnostics::all_to_text(&loaded.diagnostics, &loaded.files, Lang::Tr);
        let golden = folder().join(format!("{name}.expected"));
        if rewrite {
            fs::write(&golden, &shown).unwrap();
        } else if fs::read_to_string(&golden).unwrap_or_default() != shown {
            differences.push_str(&format!("=== {name}\n{shown}\n"));
        }
    }
    assert!(differences.is_empty(), "these findings changed:\n{differences}");
}

#[test]
fn every_broken_text_has_a_finding_and_every_finding_speaks_both_languages() {
    for name in broken_texts() {
        let loaded = scenario::load(&[&name], &Overrides::default(), &read);
        assert!(!loaded.diagnostics.is_empty(), "{name} is not broken");
        for found in &loaded.diagnostics {
            for lang in [Lang::Tr, Lang::En] {
                let text = render_diagnostics::to_text(found, &loaded.files, lang);
                let holes = prova::texts::placeholders(&text);
                let inside: Vec<_> =
                    holes.iter().filter(|hole| text.contains(&format!("{{{hole}}}"))).collect();
                let known = loaded
                    .files
                    .iter()
                    .any(|file| inside.iter().any(|hole| file.text.contains(**hole)));
                assert!(inside.is_empty() || known, "{name}: an unfilled hole in\n{text}");
            }
            let json = render_diagnostics::to_json(found, &loaded.files, Lang::En);
            assert!(json["line"].as_u64() >= Some(1) && json["code"].is_string(), "{name}: {json}");
        }
    }
}

/// Codes whose texts are too large or not UTF-8; `tests/cli/input` makes those.
const INPUT_CODES: &[&str] = &["P0008", "P0009", "P0117", "P0118", "P0166", "P0542"];

/// Codes that no scenario can cause: they are about files that cannot be had, about chapters and
/// the learner's progress (the tests of `course` hold those), about a reader's own keys (those of
/// `dashboard::key_bindings_parser` do), about what is typed during a run (`tests/dashboard/main.rs` does), about
/// objects too large to keep here (`manifest::json_to_api_types` makes one), and about whole dumps
/// (`tests/scenarios/dumps.rs` has one).
const FILE_CODES: &[&str] = &[
    "P0002", "P0003", "P0005", "P0006", "P0336", "P0420", "P0601", "P0602", "P0603", "P0801",
    "P0802", "P0803", "P0804", "P0901", "P0902", "P0903", "P0904", "P0905", "P0906", "P0907",
    "P0908",
];

#[test]
fn every_code_stands_in_a_golden_file() {
    let golden: String = broken_texts()
        .iter()
        .map(|name| fs::read_to_string(folder().join(format!("{name}.expected"))).unwrap())
        .collect();
    let missing: Vec<&str> = prova::texts::diagnostics::all()
        .map(|entry| entry.code)
        .filter(|code| !golden.contains(&format!("[{code}]")) && !FILE_CODES.contains(code))
        .filter(|code| !INPUT_CODES.contains(code))
        // `tests/cli/catalog.rs` shows those of catalogue entries, in both languages.
        .filter(|code| !code.starts_with("P07"))
        .collect();
    assert!(missing.is_empty(), "no broken text shows {missing:?}");
}

/// The findings of one manifest.
fn findings(text: &str) -> Vec<scenario::diagnostic::Diagnostic> {
    let read = |_: &str| Ok::<_, ReadError>(text.to_owned());
    scenario::load::manifests(&["a.yaml"], &read).diagnostics
}

#[test]
fn objects_are_refused_and_taken_as_by_a_real_api_server() {
    use serde_json::Value;
    let (mut object, mut wrong) = (Value::Null, Vec::new());
    let lines = include_str!("../samples/verdicts.txt").lines();
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (verdict, rest) = line.split_once(' ').unwrap();
        let changed = if verdict == "object" {
            object = serde_json::from_str(rest).unwrap();
            object.clone()
        } else {
            let (pointer, value) = rest.split_once(' ').unwrap();
            let (parent, field) = pointer.rsplit_once('/').unwrap();
            let mut changed = object.clone();
            match (changed.pointer_mut(parent).unwrap(), serde_json::from_str(value).unwrap()) {
                (Value::Array(items), value) => items[field.parse::<usize>().unwrap()] = value,
                (Value::Object(fields), Value::Null) => drop(fields.remove(field)),
                (parent, value) => parent[field] = value,
            }
            changed
        };
        let found = findings(&changed.to_string());
        let is_refused =
            found.iter().any(|own| own.severity == scenario::diagnostic::Severity::Error);
        if is_refused != (verdict == "refused") {
            wrong.push(format!("{}: {line}", object["kind"]));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
