//! Runs the tables that show, for every fault, a run in which it strikes and one in which it cannot, and that a step
//! and the same command in `kubectl(…)` are judged alike.
//!
//! Each paragraph of a table is one run, which its rows share. `#` begins a comment.
//!
//! | Line | Meaning |
//! |---|---|
//! | `with FIELD: VALUE` | a field of the scenario |
//! | `expect EXPECTATION` | an expectation that must hold, which shows the effect of a fault |
//! | `TIME ACTION => ok` | a step about which the verdict says nothing |
//! | `TIME ACTION => CODE: TEXT` | a step that makes the run inconclusive, with a part of the message |
//! | `TIME ACTION => remark CODE: TEXT` | a step that only gets a remark |

use std::sync::Arc;

use prova_runner::{Run, RunOptions, Verdict, VerdictCause};
use prova_scenario::source::{InMemorySources, Sources as _};
use prova_scenario::steps::Action;
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;

use crate::common::RepositoryFiles;
use crate::side_by_side::parallel_map;

fn read_file(name: &str) -> String {
    RepositoryFiles.read(&format!("tests/scenarios/language_faults/{name}")).expect(name)
}

struct Row<'t> {
    at: &'t str,
    action: &'t str,
    result: &'t str,
}

impl<'t> Row<'t> {
    fn parse(line: &'t str) -> Option<Row<'t>> {
        if !line.starts_with(|ch: char| ch.is_ascii_digit()) {
            return None;
        }
        let (step, result) = line.split_once(" => ").expect(line);
        let (at, action) = step.split_once(' ').expect(line);
        Some(Row { at, action, result })
    }
}

/// What the verdict says about the step whose action begins at `offset`, in the notation of the tables.
fn result_at(verdict: &Verdict, scenario: &str, offset: usize) -> String {
    let reasons = verdict.reasons.iter().map(|reason| ("", &reason.cause));
    let remarks = verdict.remarks.iter().map(|cause| ("remark ", cause));

    let mut results = Vec::new();
    for (prefix, cause) in reasons.chain(remarks) {
        if let VerdictCause::Untested(found) = cause
            && found.offset_in(scenario) == Some(offset)
        {
            results.push(format!("{prefix}{}: {}", found.code, found.text(Lang::En)));
        }
    }
    if results.is_empty() { "ok".to_owned() } else { results.join("; ") }
}

/// Runs a paragraph, and describes each of its lines that the run contradicts.
fn mismatches(paragraph: &str) -> Vec<String> {
    let lines_after =
        |prefix: &'static str| paragraph.lines().filter_map(move |line| line.strip_prefix(prefix));
    let fields: Vec<&str> = lines_after("with ").collect();
    let expectations: Vec<&str> = lines_after("expect ").collect();
    let mut scenario = format!(
        "(title: \"t\", {}, expect: [{}], steps: [\n",
        fields.join(", "),
        expectations.join(", ")
    );
    let mut rows = Vec::new();
    for row in paragraph.lines().filter_map(Row::parse) {
        scenario += &format!("(at: \"{}\", do: ", row.at);
        let offset = scenario.len();
        scenario += &format!("{}),\n", row.action);
        rows.push((row, offset));
    }
    scenario += "])";

    let sources = InMemorySources::new()
        .with("s.ron", scenario.clone())
        .with("app.yaml", read_file("app.yaml"));
    let loaded = load(&["s.ron"], &Overrides::default(), &sources);
    let Some(plan) = loaded.value else {
        return loaded.diagnostics.iter().map(|diagnostic| diagnostic.message(Lang::En)).collect();
    };
    let report = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan").finish();

    let mut found = Vec::new();
    for (expectation, outcome) in expectations.iter().zip(&report.outcomes) {
        if outcome.is_broken() {
            found.push(format!("{expectation}\n  gives {outcome:?}"));
        }
    }
    for (row, offset) in rows {
        let actual = result_at(&report.verdict, &scenario, offset);
        let (code, phrase) = row.result.split_once(": ").unwrap_or((row.result, ""));
        if !actual.starts_with(code) || !actual.contains(phrase) {
            found.push(format!("{} {} => {}\n  gives {actual}", row.at, row.action, row.result));
        }
    }
    found
}

fn assert_table(name: &str) {
    let table = read_file(name);
    let paragraphs: Vec<&str> = table.split("\n\n").collect();
    let found = parallel_map(&paragraphs, |paragraph| mismatches(paragraph)).concat();
    assert!(found.is_empty(), "{name}:\n{}", found.join("\n"));
}

#[test]
fn every_fault_has_a_row_in_which_it_strikes_and_one_in_which_it_cannot() {
    let table = read_file("faults.txt");
    let rows: Vec<Row<'_>> = table.lines().filter_map(Row::parse).collect();

    for fault in &Action::WORDS[..Action::FAULTS.len()] {
        let call = format!("{fault}(");
        let of_fault = rows.iter().filter(|row| row.action.starts_with(&call));
        let results: Vec<&str> = of_fault.map(|row| row.result).collect();
        assert!(results.contains(&"ok"), "faults.txt has no row in which `{fault}` strikes");
        assert!(
            results.iter().any(|result| result.starts_with("no-")),
            "faults.txt has no row in which `{fault}` cannot strike"
        );
    }
}

#[test]
fn faults_are_judged_by_whether_they_struck() {
    assert_table("faults.txt");
}

#[test]
fn commands_are_judged_alike_as_steps_and_through_kubectl() {
    assert_table("commands.txt");
}
