//! Runs a program written by the learner as a participant in the simulation.
//!
//! The simulation clock is paused while the program computes. Its responses become scenario steps, so the run
//! can be replayed, graded and inspected without the program.

use std::sync::Arc;

use serde::Deserialize;

use crate::api::name_syntax::is_dns1123_label;
use crate::api::{Node, Pod, Resource as _, ResourceList, Str};
use crate::kernel::{SimTime, Span, StableSort as _};
use crate::observe::Observation;
use crate::runner::{RunOptions, Timeline, UserAction};
use crate::scenario::expect::field_path::FieldPath;
use crate::scenario::parse_action_with_objects;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::simulation_texts::learner_program::LearnerProgramMessage;
use crate::simulation_texts::{Key as _, Lang};

use super::grading::{self, Submission};
use crate::assets::embedded_assets;
use crate::exercises::exercise_schema::Exercise;

/// The interval between queries to a controller program.
const POLL_INTERVAL: Span = Span::secs(1);

/// The role of the learner's program.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Part")]
pub enum ProgramRole {
    /// Maintains the desired number of pods.
    Controller(ControllerRole),
    /// Chooses nodes for pods.
    Scorer(Scorer),
}

/// The configuration for a learner's program that acts as a controller for pods without an owner.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Controller")]
pub struct ControllerRole {
    /// The name pattern of the pods that the controller manages, such as `pod/gise-*`.
    pub pods: ObjectRef,
    /// The object that holds the desired pod count.
    pub wanted: ObjectRef,
    /// The field path of the desired count.
    pub path: Spanned<FieldPath>,
    /// The manifest template for new pods. The placeholder `NAME` is replaced with the pod's name.
    pub pod: String,
    /// The start time.
    pub from: Duration,
}

/// The configuration for a learner's program that acts as a scheduler scoring plugin.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Scorer {
    /// The pod manifest template, with the placeholders `NAME`, `NODE`, `CPU` and `MEMORY`.
    pub pod: String,
    /// The pods, in arrival order.
    pub pods: Vec<PodArrival>,
}

/// A pod to schedule.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Coming")]
pub struct PodArrival {
    /// The arrival time.
    pub at: Duration,
    /// The pod name.
    pub name: String,
    /// The CPU request in millicores.
    pub cpu: u64,
    /// The memory request in MiB.
    pub memory: u64,
}

/// A callback that sends a multi-line query to the program and returns its response lines.
pub type ProgramQueryCallback<'a> = dyn FnMut(&str) -> Result<Vec<String>, String> + 'a;

/// Runs the exercise with the program and returns the scenario text with the program's actions as steps.
///
/// Errors: the program did not respond, or requested an invalid action.
pub fn run_with_program(
    exercise: &Exercise,
    part: &ProgramRole,
    ask: &mut ProgramQueryCallback<'_>,
    lang: Lang,
) -> Result<String, String> {
    let loaded = grading::load_embedded(exercise, "start.ron");
    let Some(Submission::Scenario(parsed)) = loaded.value else { return Err(exercise.id.clone()) };
    let plan = Arc::new(parsed.0);
    let mut timeline =
        Timeline::new(plan, RunOptions::default()).map_err(|error| error.to_string())?;
    match part {
        ProgramRole::Controller(role) => run_controller(role, &mut timeline, ask, lang)?,
        ProgramRole::Scorer(role) => run_scorer(role, &mut timeline, ask, lang)?,
    }
    let scenario = timeline.actions().written_into(&exercise.start_text());
    scenario.ok_or_else(|| exercise.id.clone())
}

fn run_controller(
    role: &ControllerRole,
    timeline: &mut Timeline,
    ask: &mut ProgramQueryCallback<'_>,
    lang: Lang,
) -> Result<(), String> {
    let mut at = SimTime::ZERO + role.from.0;
    while at < timeline.end() {
        timeline.seek(at);
        let question = timeline
            .run()
            .seen()
            .map(|observation| role.build_query(observation))
            .unwrap_or_default();
        for line in ask(&question)? {
            let step = match line.split_once(' ') {
                Some(("create", name)) if is_dns1123_label(name) => {
                    role.format_create_pod_step(name)
                }
                Some(("delete", name)) if is_dns1123_label(name) => {
                    format!("delete(\"pod/{name}\")")
                }
                _ => {
                    return Err(
                        LearnerProgramMessage::NotAnAnswer.fill(lang, &[("line", line.as_str())])
                    );
                }
            };
            execute_step(timeline, step, lang)?;
        }
        at += POLL_INTERVAL;
    }
    Ok(())
}

impl ControllerRole {
    fn build_query(&self, observation: &Observation) -> String {
        let key = |reference: &ObjectRef| {
            crate::api::ObjectKey::new(reference.namespace.as_str(), reference.name.as_str())
        };
        let object = observation.model.get(self.wanted.kind, &key(&self.wanted));
        let json = object.map(crate::api::Object::to_json).unwrap_or_default();
        let desired = self.path.value.find(&json);
        let desired = desired.as_str().map_or_else(|| desired.to_string(), str::to_owned);
        let mut lines = format!("wanted {desired}\n");
        for pod in observation.model.of::<Pod>() {
            let meta = pod.meta();
            if !self.pods.matches(crate::api::Kind::Pod, &meta.namespace, &meta.name) {
                continue;
            }
            let state = match (meta.is_terminating(), pod.is_ready()) {
                (true, _) => "leaving",
                (false, true) => "ready",
                (false, false) => "starting",
            };
            lines.push_str(&format!("pod {} {state}\n", meta.name));
        }
        lines
    }

    fn format_create_pod_step(&self, name: &str) -> String {
        format_apply_step(&self.pod.replace("NAME", name))
    }
}

fn run_scorer(
    role: &Scorer,
    timeline: &mut Timeline,
    ask: &mut ProgramQueryCallback<'_>,
    lang: Lang,
) -> Result<(), String> {
    for pod in &role.pods {
        timeline.seek(SimTime::ZERO + pod.at.0);
        let nodes = timeline
            .run()
            .seen()
            .map(|observation| feasible_nodes(pod, observation))
            .unwrap_or_default();
        let PodArrival { name, cpu, memory, .. } = pod;
        let question = format!("pod {name} {cpu} {memory}\n{}", nodes.concat());
        let mut best: Option<(u64, String)> = None;
        for line in ask(&question)? {
            let words: Vec<&str> = line.split(' ').collect();
            let scored = match words[..] {
                ["score", node, score] => score.parse().ok().map(|score: u64| (score, node)),
                _ => None,
            };
            let Some((score, node)) = scored.filter(|(score, _)| *score <= 100) else {
                return Err(LearnerProgramMessage::NotAScore.fill(lang, &[("line", line.as_str())]));
            };
            // Nodes are sorted by name; the first wins a tie.
            if best.as_ref().is_none_or(|(max, _)| score > *max) {
                best = Some((score, node.to_owned()));
            }
        }
        // A pod that fits on no node is skipped, since no scorer could place it.
        if let Some((_, node)) = best {
            let text = role.pod.replace("NAME", name).replace("NODE", &node);
            let text = text.replace("CPU", &format!("{cpu}m"));
            execute_step(
                timeline,
                format_apply_step(&text.replace("MEMORY", &format!("{memory}Mi"))),
                lang,
            )?;
        }
    }
    Ok(())
}

/// One line for each node that the pod fits on, sorted by name.
fn feasible_nodes(pod: &PodArrival, observation: &Observation) -> Vec<String> {
    let quantity = |list: &ResourceList, name: &str| list.get(name).copied().unwrap_or_default();
    let cpu = |list: &ResourceList| u64::try_from(quantity(list, "cpu").milli_value()).unwrap_or(0);
    let memory =
        |list: &ResourceList| u64::try_from(quantity(list, "memory").value() >> 20).unwrap_or(0);
    let mut lines = Vec::new();
    for node in observation.model.of::<Node>().filter(|node| node.spec.taints.is_empty()) {
        let name: &Str = &node.metadata.name;
        let requests: Vec<ResourceList> =
            observation.model.pods_on(name).map(|pod| pod.spec.requests()).collect();
        let cpu_used: u64 = requests.iter().map(cpu).sum();
        let memory_used: u64 = requests.iter().map(memory).sum();
        let (total_cpu, total_memory) =
            (cpu(&node.status.allocatable), memory(&node.status.allocatable));
        if cpu_used + pod.cpu <= total_cpu && memory_used + pod.memory <= total_memory {
            lines
                .push(format!("node {name} {total_cpu} {cpu_used} {total_memory} {memory_used}\n"));
        }
    }
    lines.stable_sort();
    lines
}

fn format_apply_step(manifest: &str) -> String {
    format!("apply(inline(r#\"{manifest}\"#))")
}

fn execute_step(timeline: &mut Timeline, step: String, lang: Lang) -> Result<(), String> {
    let (action, objects) =
        parse_action_with_objects(&step, "", &embedded_assets::EmbeddedSources, lang)?;
    timeline.act(UserAction { objects, ..UserAction::new(action, step) });
    Ok(())
}
