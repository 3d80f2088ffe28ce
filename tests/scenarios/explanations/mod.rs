//! Tests of explanations: the diagnosis of broken manifests, and the verification of causal chains and waits
//! by replay.
//!
//! Each built-in scenario with a fault is replayed without the step at which a fact's chain ends, and the fact must
//! no longer happen. `roots` lists the exceptions, in which the root is an outage of the control plane that only
//! delays what another step asks for. Each kind of wait must change with its setting or field.
//!
//! The `replayed` tests of the program `cli` add random scenarios. In 300 of them, every cause and remedy is
//! confirmed by editing the file, and the verdict is compared with `explain` and `curl`. In 200 more, a process is
//! stopped between other steps, and the cause must be that step alone. For those and the built-in scenarios of up
//! to 20 nodes, a second run confirms each phase's state, losses and common reasons, and bounds each wait.

mod autoscaler;
mod cpu;
mod diagnosis;
mod episodes;
mod faults;
mod load_generators;
mod machines;
mod origins;
mod overload;
mod programs;
mod reasons;
mod roots;
mod split_votes;
mod waits;
mod without_causes;
mod writers;

use std::sync::Arc;

use prova_api::ObjectKey;
use prova_kernel::SimTime;
use prova_narration::explanation::{Explanation, Subject, explain};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;

use crate::common::RepositoryFiles;

const FILE: &str = "scenarios/under-test.ron";

struct WithScenario<'t>(&'t str);

impl Sources for WithScenario<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        if name == FILE { Ok(self.0.to_owned()) } else { RepositoryFiles.read(name) }
    }
}

fn built_in(name: &str) -> String {
    RepositoryFiles.read(&format!("scenarios/{name}.ron")).expect("a built-in scenario")
}

/// A scenario with two workers that applies these YAML documents.
fn scenario_of(documents: &[&str], steps: &str) -> String {
    let manifests = documents.iter().map(|document| format!("inline(r#\"{document}\"#),"));
    let manifests: String = manifests.collect();
    format!(
        r#"(title: "t", until: "20m", cluster: (nodes: [(name: "n", count: 2)]), apply: [{manifests}], steps: [{steps}])"#
    )
}

/// A Deployment `web` with one replica. `container` and `pod` are further fields in YAML's flow style.
fn deployment(container: &str, pod: &str) -> String {
    format!(
        "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}}, spec: {{selector: {{matchLabels: \
         {{app: web}}}}, template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: web, \
         {container}}}], {pod}}}}}}}}}"
    )
}

fn run_until(scenario: &str, settings: &[String], secs: u64) -> Run {
    let overrides = Overrides { settings: settings.to_vec(), ..Overrides::default() };
    let loaded = load(&[FILE], &overrides, &WithScenario(scenario));
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}\n{scenario}", loaded.diagnostics));
    let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");
    run.play_until(SimTime::from_secs(secs));
    run
}

/// Explains a component, or the newest object whose `kind/name` begins with `subject`.
fn explain_named(run: &Run, subject: &str, lang: Lang) -> Explanation {
    let object = subject.split_once('/').map(|(kind, prefix)| {
        let kind = kind.parse().expect("a kind");
        let objects = run.seen().expect("an observed run").model.all(kind);
        let objects = objects.filter(|object| object.meta().name.starts_with(prefix));
        let newest = objects.max_by_key(|object| object.meta().creation_timestamp);
        Subject::Object(
            kind,
            newest.map_or(ObjectKey::new("default", prefix), |object| object.key()),
        )
    });
    explain(run, &object.or_else(|| Subject::named(run, subject)).expect("a subject"), lang)
}
