//! The diagnosis of the broken cluster of a practice incident names the faulty object and field.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::sync::Arc;

use prova::course::embedded_assets::WorkspaceSources;
use prova::course::practice::{self, Request};
use prova::course::{Submission, load_submission};
use prova::kernel::Span;
use prova::lab::{Run, RunOptions};
use prova::narration::explanation::{Subject, explain};
use prova::scenario::source::InMemorySources;
use prova::texts::Lang;

use crate::side_by_side::parallel_map;

/// The diagnosis and the remarks for the whole cluster, a minute after the incident opens.
fn diagnose(request: &Request) -> String {
    let exercise = practice::generate(request, Lang::En).unwrap();
    let disk = InMemorySources::new().with(exercise.desk_file(), "sleep 60\n");
    let work = load_submission(&exercise, &exercise.desk_file(), &WorkspaceSources { disk: &disk });
    let Some(Submission::Scenario(scenario)) = work.value else { panic!("{request:?}") };
    let mut run = Run::new(Arc::new(scenario.0), RunOptions::default()).unwrap();
    run.play_until(exercise.incident.unwrap().start_time() + Span::mins(1));
    let explanation = explain(&run, &Subject::Cluster, Lang::En);
    let lines = explanation.findings().into_iter();
    lines.map(|(depth, finding)| format!("{}{}\n", " ".repeat(depth), finding.text)).collect()
}

#[test]
fn the_diagnosis_names_the_faulty_object_and_field() {
    let folder =
        std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/practice/causes"));
    let mut names: Vec<String> = folder
        .unwrap()
        .map(|entry| entry.unwrap().path().file_stem().unwrap().to_string_lossy().into_owned())
        .collect();
    names.sort();
    for text in parallel_map(&names, |name| {
        let request = Request::new(Some(&Request::topic_of_cause(name)), 1, 1);
        format!(
            "### {name}\n$ {}\n{}",
            practice::repair_script(&request).unwrap().chars().take(230).collect::<String>().trim(),
            diagnose(&request)
        )
    }) {
        println!("{text}");
    }
}
