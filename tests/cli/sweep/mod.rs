//! Sweeps beyond one report: shards and their merge, several series, and plots.

use std::path::PathBuf;
use std::process::Output;

use crate::{code, err, folder, out, prova};

mod plots;
mod recipes;
mod shards;

/// A short run whose number of events depends on the seed.
const SHORT: &str = r#"(title: "short", until: "3s", cluster: (nodes: [(name: "n1")]),
    expect: [eventually(that: leader(etcd))])"#;

/// An empty folder with the scenario `a.ron`.
fn fresh(name: &str, scenario: &str) -> PathBuf {
    std::fs::remove_dir_all(folder(name)).unwrap();
    crate::with(name, "a.ron", scenario)
}

/// `prova sweep`, in English unless the line names a language.
fn sweep(line: &str, place: &PathBuf) -> Output {
    let lang = if line.contains("--lang") { "" } else { "--lang en" };
    prova(&format!("sweep {lang} {line}").split_whitespace().collect::<Vec<_>>(), place)
}

/// Asserts the exit code and the parts of stderr, and that no result was printed.
#[track_caller]
fn says(line: &str, place: &PathBuf, wanted: i32, parts: &[&str]) -> String {
    let output = sweep(line, place);
    let said = err(&output);
    assert_eq!((code(&output), out(&output).as_str()), (wanted, ""), "{line}\n{said}");
    for part in parts {
        assert!(said.contains(part), "{line}: no `{part}` in\n{said}");
    }
    said
}
