//! Checks every event count in `performance.md` against a run.

use std::fs::File;
use std::process::Command;

use serde_json::Value;

use super::samples::should_update_snapshots;
use super::{read_page, repository_root};
use crate::{folder, process_exit_code, prova, size, stderr_text, stdout_text};

const PAGE: &str = "book/manual/performance.md";

/// The run that a table row describes.
#[derive(Debug)]
enum Workload {
    BuiltIn { name: String },
    LargeCluster { nodes: u64 },
    Dump { nodes: u64, pods: u64 },
}

impl Workload {
    fn from_row(header: &[&str], cells: &[&str]) -> Workload {
        match header[0] {
            "Scenario" => Workload::BuiltIn { name: cells[0].trim_matches('`').to_owned() },
            "N" => Workload::LargeCluster { nodes: parse_count(cells[0]) },
            "Nodes" => Workload::Dump { nodes: parse_count(cells[0]), pods: parse_count(cells[1]) },
            other => panic!("{PAGE}: no run is known for the table that begins with `{other}`"),
        }
    }

    fn needs_full_size(&self) -> bool {
        match self {
            Workload::BuiltIn { .. } => false,
            Workload::LargeCluster { nodes } => *nodes > 100,
            // The generator needs Python, and a plain `cargo test` must need only Rust.
            Workload::Dump { .. } => true,
        }
    }

    fn count_events(&self) -> u64 {
        match self {
            Workload::BuiltIn { name } => events_of_run(&[name.as_str()]),
            Workload::LargeCluster { nodes } => {
                let file = format!("scenarios/scale/{nodes}-nodes.ron");
                events_of_run(&[file.as_str()])
            }
            Workload::Dump { nodes, pods } => events_of_dump(*nodes, *pods),
        }
    }
}

fn events_of_run(args: &[&str]) -> u64 {
    let mut command = vec!["run", "-q", "--json"];
    command.extend_from_slice(args);
    let output = prova(&command, &repository_root());
    assert_eq!(process_exit_code(&output), 0, "{command:?}: {}", stderr_text(&output));

    let stdout = stdout_text(&output);
    let summary: Value = serde_json::from_str(stdout.lines().last().unwrap()).unwrap();
    summary["events_delivered"].as_u64().unwrap()
}

fn events_of_dump(nodes: u64, pods: u64) -> u64 {
    let dump = folder("performance").join("cluster.yaml");
    let status = Command::new("python3")
        .arg(repository_root().join(".ci/generate-dump"))
        .args([nodes.to_string(), pods.to_string()])
        .stdout(File::create(&dump).unwrap())
        .status()
        .expect("the full size needs python3");
    assert!(status.success(), ".ci/generate-dump {nodes} {pods}: {status}");

    let events = events_of_run(&[dump.to_str().unwrap(), "--until", "10m"]);
    std::fs::remove_file(dump).unwrap();
    events
}

fn parse_count(cell: &str) -> u64 {
    cell.replace(',', "").parse().unwrap_or_else(|_| panic!("{PAGE}: `{cell}` is not a count"))
}

fn format_count(count: u64) -> String {
    if count < 1000 {
        return count.to_string();
    }
    format!("{},{:03}", format_count(count / 1000), count % 1000)
}

fn split_row(row: &str) -> Vec<&str> {
    row.trim_matches('|').split('|').map(str::trim).collect()
}

#[test]
fn event_counts_match_the_runs() {
    let page = read_page(PAGE);
    let mut regenerated = page.clone();
    let mut stale = Vec::new();
    let mut tables = 0;

    for table in page.split("\n\n").filter(|paragraph| paragraph.starts_with('|')) {
        let header = split_row(table.lines().next().unwrap());
        let Some(column) = header.iter().position(|title| *title == "Events") else { continue };
        tables += 1;

        for row in table.lines().skip(2) {
            let mut cells = split_row(row);
            let workload = Workload::from_row(&header, &cells);
            if workload.needs_full_size() && !size::is_full() {
                continue;
            }
            let events = format_count(workload.count_events());
            if cells[column] != events {
                stale.push(format!("{workload:?} has {events} events, not {}", cells[column]));
                cells[column] = events.as_str();
                regenerated = regenerated.replace(row, &format!("| {} |", cells.join(" | ")));
            }
        }
    }

    assert!(tables >= 3, "only {tables} tables with event counts were found");
    assert!(should_update_snapshots() || stale.is_empty(), "{PAGE}:\n{}", stale.join("\n"));
    if regenerated != page {
        std::fs::write(repository_root().join(PAGE), regenerated).unwrap();
    }
}
