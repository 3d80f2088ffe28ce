//! What the course notes name, and which run shows it: `tests/rows.md` is written from `book/rows.ron` and
//! from what the scenarios did.
//!
//! `PROVA_REWRITE=1 cargo test --test scenarios` writes it anew; whoever does that reads the difference.

#![expect(clippy::disallowed_methods, reason = "PROVA_REWRITE asks for a new table")]

use std::collections::BTreeMap;
use std::path::Path;

use prova::course::topic_to_run_table::{self, TopicRow};
use prova::scenario::source::Sources as _;

/// How many rows table A of the course has.
const COUNT: usize = 163;

/// Of each expectation that was played, by its scenario and its note: its word, and whether it held.
pub(crate) type Played = BTreeMap<(String, String), (&'static str, bool)>;

/// Holds the table against what was played.
pub(crate) fn hold(played: &Played) {
    let text = crate::common::Files.read("book/rows.ron").expect("the file of the rows");
    let rows = topic_to_run_table::parse("book/rows.ron", &text).value.expect("rows");
    let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
    assert_eq!(ids, (1..=COUNT).map(|number| format!("A{number}")).collect::<Vec<_>>());
    let table = table(&rows, played);
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/rows.md");
    if std::env::var("PROVA_REWRITE").is_ok() {
        std::fs::write(&file, &table).expect("the table is written");
    }
    let known = std::fs::read_to_string(file).unwrap_or_default();
    let news: Vec<&str> = table.lines().filter(|line| !known.contains(line)).collect();
    assert!(known == table, "tests/rows.md is old:\n{}", news.join("\n"));
}

fn table(rows: &[TopicRow], played: &Played) -> String {
    let (prose, shown): (Vec<&TopicRow>, Vec<&TopicRow>) =
        rows.iter().partition(|own| own.scenario.is_empty());
    let mut lines = vec![
        "# What the course notes name".to_owned(),
        "\nWritten by `PROVA_REWRITE=1 cargo test --test scenarios`, which plays every scenario."
            .to_owned(),
        format!("\n## Shown by a run: {} of {COUNT}\n", shown.len()),
        "| id | what | scenario | expectation | held |\n|---|---|---|---|---|".to_owned(),
    ];
    for TopicRow { id, name, scenario, shows, .. } in shown {
        let found = played.get(&(scenario.clone(), shows.clone())).filter(|_| !shows.is_empty());
        let Some((word, true)) = found else {
            panic!("{id}: {scenario} does not show “{shows}”")
        };
        lines.push(format!("| {id} | {name} | `{scenario}` | `{word}` {shows} | yes |"));
    }
    lines.push(format!("\n## Taught by the book alone: {}\n", prose.len()));
    lines.push("| id | what | the book says |\n|---|---|---|".to_owned());
    lines.extend(prose.iter().map(|row| format!("| {} | {} | {} |", row.id, row.name, row.says)));
    lines.join("\n") + "\n"
}
