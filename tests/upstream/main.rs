//! Runs the conformance cases in `tests/conformance` (or in `PROVA_VECTORS`) through the functions
//! that the simulated components themselves use, and prints a line per file.
//!
//! An unknown case kind counts as failed, not skipped. The run fails if any case fails, or if a file has no
//! runner or cannot be read.
//!
//! `cargo test --test upstream -- quantity` runs only the files whose name contains the word.

#![expect(clippy::disallowed_methods, reason = "PROVA_VECTORS names another folder of cases")]

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

mod cases;
#[path = "../etcd_harness/mod.rs"]
mod etcd_harness;

use cases::case::ConformanceCase;

struct FileResult {
    file: String,
    total: usize,
    /// The ID and the reason of each failed case. `None` if the file has no runner.
    failed: Option<Vec<(String, String)>>,
}

fn main() -> ExitCode {
    let folder = std::env::var("PROVA_VECTORS").map_or_else(
        |_| Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/conformance"),
        PathBuf::from,
    );
    // Silence the panic hook: a panic is reported as one failed case.
    std::panic::set_hook(Box::new(|_| {}));
    let filters: Vec<String> = std::env::args().skip(1).filter(|a| !a.starts_with('-')).collect();
    match run(&folder, &filters) {
        Ok(outcomes) => print_results(&outcomes),
        Err(error) => {
            println!("cannot run the cases in {}: {error}", folder.display());
            ExitCode::FAILURE
        }
    }
}

/// Runs the files that match `filters`, in name order.
fn run(folder: &Path, filters: &[String]) -> Result<Vec<FileResult>, String> {
    let mut outcomes = Vec::new();
    for group in ["k8s", "etcd"] {
        let mut paths: Vec<PathBuf> = match std::fs::read_dir(folder.join(group)) {
            Ok(entries) => entries.filter_map(|entry| entry.ok().map(|e| e.path())).collect(),
            Err(_) => continue,
        };
        paths.retain(|path| path.extension().is_some_and(|e| e == "json"));
        paths.sort();
        for path in paths {
            let stem = path.file_stem().unwrap_or_default().to_string_lossy();
            let file = format!("{group}/{stem}");
            if filters.is_empty() || filters.iter().any(|f| file.contains(f.as_str())) {
                let text = std::fs::read_to_string(&path).map_err(|e| format!("{file}: {e}"))?;
                outcomes.push(run_file(file, &text)?);
            }
        }
    }
    if outcomes.is_empty() && filters.is_empty() {
        return Err("no k8s/*.json or etcd/*.json there".to_owned());
    }
    Ok(outcomes)
}

fn run_file(file: String, text: &str) -> Result<FileResult, String> {
    let cases = ConformanceCase::read_all(text).map_err(|error| format!("{file}: {error}"))?;
    let total = cases.len();
    let runner = cases::RUNNERS.iter().find(|(name, _)| *name == file).map(|(_, run)| *run);
    let failed = runner.map(|runner| {
        cases
            .iter()
            .filter_map(|case| {
                let error = catch_unwind(AssertUnwindSafe(|| runner(case)))
                    .unwrap_or_else(|panic| Err(panic_text(panic.as_ref())))
                    .err()?;
                Some((case.id().to_owned(), error))
            })
            .collect()
    });
    Ok(FileResult { file, total, failed })
}

fn panic_text(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("no message");
    format!("panicked: {text}")
}

/// Prints the results and returns the exit code.
fn print_results(outcomes: &[FileResult]) -> ExitCode {
    let (mut passed_all, mut failed_all, mut not_run) = (0, 0, 0);
    for outcome in outcomes {
        let FileResult { file, total, failed } = outcome;
        let Some(failed) = failed else {
            println!("{file}: no runner ({total} cases)");
            not_run += total;
            continue;
        };
        let passed = total - failed.len();
        println!("{file}: {passed}/{total}");
        for (id, error) in failed {
            println!("    failed: {id}: {}", truncate_error(error));
        }
        passed_all += passed;
        failed_all += failed.len();
    }
    println!("{passed_all} passed, {failed_all} failed, {not_run} not yet run");
    if failed_all + not_run == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Joins the lines and truncates to 400 characters.
fn truncate_error(error: &str) -> String {
    let line = error.replace('\n', " ");
    if line.chars().count() <= 400 {
        line
    } else {
        line.chars().take(400).chain("…".chars()).collect()
    }
}
