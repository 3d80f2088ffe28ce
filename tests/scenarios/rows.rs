//! Generates `tests/rows.md`, which maps course topics to scenarios, from `book/rows.ron` and the scenario
//! results.
//!
//! `.ci/rewrite-golden-files` regenerates it. Review the diff afterwards.

#![expect(clippy::disallowed_methods, reason = "PROVA_REWRITE updates the table")]

use std::collections::BTreeMap;
use std::path::Path;

use prova_course::topic_to_run_table::{self, TopicRow};
use prova_scenario::source::Sources as _;

/// The number of rows in table A of the course.
const ROW_COUNT: usize = 163;

/// Maps (scenario, note) to the expectation's operator and whether it held.
pub(crate) type ExpectationResults = BTreeMap<(String, String), (&'static str, bool)>;

pub(crate) fn assert_table_is_current(results: &ExpectationResults) {
    let text = crate::common::RepositoryFiles.read("book/rows.ron").expect("the file of the rows");
    let rows = topic_to_run_table::parse("book/rows.ron", &text).value.expect("rows");
    let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
    assert_eq!(ids, (1..=ROW_COUNT).map(|number| format!("A{number}")).collect::<Vec<_>>());
    let table = render_table(&rows, results);
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/rows.md");
    if std::env::var("PROVA_REWRITE").is_ok() {
        std::fs::write(&file, &table).expect("the table is written");
    }
    let stored = std::fs::read_to_string(file).unwrap_or_default();
    let new_lines: Vec<&str> = table.lines().filter(|line| !stored.contains(line)).collect();
    assert!(stored == table, "tests/rows.md is old:\n{}", new_lines.join("\n"));
}

fn render_table(rows: &[TopicRow], results: &ExpectationResults) -> String {
    let (prose, simulated): (Vec<&TopicRow>, Vec<&TopicRow>) =
        rows.iter().partition(|row| row.scenario.is_empty());
    let mut lines = vec![
        "# What the course notes name".to_owned(),
        "\nWritten by `.ci/rewrite-golden-files`, which runs every scenario.".to_owned(),
        format!("\n## Shown by a run: {} of {ROW_COUNT}\n", simulated.len()),
        "| id | what | scenario | expectation | held |\n|---|---|---|---|---|".to_owned(),
    ];
    for TopicRow { id, name, scenario, shows, .. } in simulated {
        let found = results.get(&(scenario.clone(), shows.clone())).filter(|_| !shows.is_empty());
        let Some((operator, true)) = found else {
            panic!("{id}: {scenario} does not show “{shows}”")
        };
        lines.push(format!("| {id} | {name} | `{scenario}` | `{operator}` {shows} | yes |"));
    }
    lines.push(format!("\n## Taught by the book alone: {}\n", prose.len()));
    lines.push("| id | what | the book says |\n|---|---|---|".to_owned());
    lines.extend(prose.iter().map(|row| format!("| {} | {} | {} |", row.id, row.name, row.says)));
    lines.join("\n") + "\n"
}
