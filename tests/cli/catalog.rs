//! Entries that a scenario or `--catalog` adds to the catalogue of programs.

use std::path::PathBuf;
use std::process::Output;

use prova_scenario::source::{InMemorySources, ReadError, Sources};
use prova_scenario::{Overrides, insert_source_entry, load, source_from_arguments};

use crate::{MANIFEST, folder, process_exit_code, prova, stderr_text, stdout_text};

/// A catalogue entry for a program that exits unless a required environment variable is set. The manifest
/// does not set it.
const NEEDS_TOKEN: &str = r#"(repositories: ["shop/web"], setup: (variables: [["TOKEN"]]))"#;

fn manifest() -> String {
    MANIFEST.replace("nginx:1", "shop/web:1")
}

fn scenario_with_programs(programs: &str) -> String {
    format!(
        r#"(title: "t", until: "40s", programs: [{programs}], apply: ["web.yaml"],
            expect: [settles(that: ready("deployment/web", 2))])"#
    )
}

/// A folder with `web.yaml`, the scenario `a.ron` and `entries/web.ron`.
fn create_dir(name: &str, programs: &str, entry: &str) -> PathBuf {
    let dir = folder(&format!("catalog-{name}"));
    std::fs::create_dir_all(dir.join("entries")).unwrap();
    for (file, text) in [
        ("web.yaml", &*manifest()),
        ("a.ron", &scenario_with_programs(programs)),
        ("entries/web.ron", entry),
    ] {
        std::fs::write(dir.join(file), text).unwrap();
    }
    dir
}

#[track_caller]
fn assert_exit_code(expected: i32, line: &str, dir: &PathBuf) -> Output {
    let output = prova(&line.split(' ').collect::<Vec<_>>(), dir);
    assert_eq!(
        process_exit_code(&output),
        expected,
        "{line}\n{}{}",
        stdout_text(&output),
        stderr_text(&output)
    );
    output
}

#[test]
fn scenario_catalog_entry_changes_the_outcome() {
    assert_exit_code(0, "run a.ron", &create_dir("none", "", NEEDS_TOKEN));
    assert_exit_code(1, "run a.ron", &create_dir("file", "\"entries/web.ron\"", NEEDS_TOKEN));
    assert_exit_code(
        1,
        "run a.ron",
        &create_dir("inline", &format!("inline(r#\"{NEEDS_TOKEN}\"#)"), ""),
    );
}

#[test]
fn catalog_option_works_before_and_after_the_subcommand() {
    let dir = create_dir("option", "", NEEDS_TOKEN);
    assert_exit_code(0, "run web.yaml --until 40s", &dir);
    assert_exit_code(1, "--catalog entries run a.ron", &dir);
    let output = assert_exit_code(1, "run web.yaml --until 40s --catalog entries", &dir);
    assert!(stdout_text(&output).contains("--catalog entries"), "the command that repeats the run");
}

#[test]
fn catalog_option_overrides_built_in_and_scenario_entries() {
    let entry = r#"(repositories: ["postgres", "shop/web"], runs: server)"#;
    let dir = create_dir("override", &format!("inline(r#\"{NEEDS_TOKEN}\"#)"), entry);
    std::fs::write(dir.join("db.yaml"), MANIFEST.replace("nginx:1", "postgres:17")).unwrap();
    for input in ["a.ron", "db.yaml --until 40s"] {
        assert_exit_code(1, &format!("run {input}"), &dir);
        assert_exit_code(0, &format!("run {input} --catalog entries"), &dir);
    }
}

#[test]
fn added_entries_affect_the_kubelet_and_caveats() {
    let dir = create_dir("user", "", r#"(repositories: ["shop/web"], users: [(user: uid(1000))])"#);
    let context = "      securityContext: {runAsNonRoot: true}\n      containers:";
    std::fs::write(dir.join("web.yaml"), manifest().replace("      containers:", context)).unwrap();
    assert_exit_code(7, "run web.yaml --until 40s", &dir);
    assert_exit_code(0, "run web.yaml --until 40s --catalog entries", &dir);
    let root = r#"(repositories: ["shop/web"], users: [(user: root)])"#;
    std::fs::write(dir.join("entries/web.ron"), root).unwrap();
    assert_exit_code(1, "run web.yaml --until 40s --catalog entries", &dir);
}

#[test]
fn recording_replays_after_the_catalog_directory_is_deleted() {
    let dir = create_dir("recording", "", NEEDS_TOKEN);
    assert_exit_code(1, "run a.ron --catalog entries --record r.jsonl", &dir);
    std::fs::remove_dir_all(dir.join("entries")).unwrap();
    assert_exit_code(0, "replay r.jsonl", &dir);
    assert_exit_code(6, "run a.ron --catalog entries", &dir);
    std::fs::create_dir(dir.join("entries")).unwrap();
    let output = assert_exit_code(6, "check a.ron --catalog entries --lang en", &dir);
    assert!(stderr_text(&output).contains("has no catalogue entry"), "{}", stderr_text(&output));
}

struct SourcesWithCatalog(InMemorySources);

impl Sources for SourcesWithCatalog {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        self.0.read(name)
    }

    fn catalog_files(&self) -> Vec<String> {
        vec!["entries/web.ron".to_owned()]
    }
}

#[test]
fn saved_session_preserves_custom_catalog_entries() {
    let files = InMemorySources::new()
        .with("web.yaml", manifest())
        .with("b.ron", r#"(repositories: ["b"])"#);
    let all = files
        .clone()
        .with("a.ron", scenario_with_programs("\"b.ron\""))
        .with("entries/web.ron", NEEDS_TOKEN);
    let (sources, overrides) = (SourcesWithCatalog(all), Overrides::default());
    let plan = load(&["a.ron"], &overrides, &sources).value.unwrap();
    let text = source_from_arguments::scenario_source(&["a.ron"], &overrides, &plan, &sources)
        .unwrap()
        .text;
    let name = "saved/session.ron";
    let saved = files.with(name, insert_source_entry::rebase_paths(&text, "a.ron", name).unwrap());
    let reloaded = load(&[name], &overrides, &saved).value.unwrap();
    assert_eq!(reloaded.cluster.catalog, plan.cluster.catalog);
    assert_ne!(reloaded.cluster.catalog, prova_images::Catalog::default());
}

#[test]
fn bad_entry_is_reported_with_location_and_hint_in_both_languages() {
    let entry = |field: &str| format!("(\n    repositories: [\"shop/web\"],\n    {field},\n)\n");
    for (text, parts) in [
        ("secret: hunter2".to_owned(), ["P0701", "web.ron:1:", "repositories"]),
        (entry("prots: [80]"), ["P0702", "web.ron:3:", "ports"]),
        (entry("memory: (versions: \"1..\")"), ["P0703", "web.ron:3:", "mebibytes"]),
        (entry("needs_net_bind_service: \"2\""), ["P0704", "web.ron:3:", "2..3"]),
        ("(repositories: [\"web:1\"])".to_owned(), ["P0705", "web.ron:1:", "library/"]),
        (entry("variants: [(repositories: [\"db\"])]"), ["P0706", "web.ron:3:", "repositories"]),
        (entry("ports: 80"), ["P0707", "web.ron:3:", "catalog.md"]),
    ] {
        let dir = create_dir("bad", "", &text);
        for (lang, help) in [("tr", "yardım"), ("en", "help")] {
            let stderr = stderr_text(&assert_exit_code(
                3,
                &format!("check a.ron --catalog entries --lang {lang}"),
                &dir,
            ));
            assert!(parts.iter().chain([&help]).all(|part| stderr.contains(part)), "{stderr}");
            assert!(!stderr.contains("hunter2"), "a file that is no entry is not quoted");
        }
    }
}
