//! A learner's program that takes part in a run.
//!
//! While it thinks, the cluster's clock stands. What it answers becomes steps of the scenario: the run
//! can be played again, judged and looked at without the program.

use std::sync::Arc;

use serde::Deserialize;

use crate::api::name_syntax::is_dns1123_label;
use crate::api::{Node, Pod, Resource as _, ResourceList, Str};
use crate::kernel::{SimTime, Span};
use crate::lab::{Options, Timeline, UserAction};
use crate::observe::Observation;
use crate::scenario::action_with_objects;
use crate::scenario::expect::field_path::FieldPath;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::learner_program::Program;

use super::embedded_assets;
use super::exercise_schema::Exercise;
use super::grading::{self, Work};

/// How often a controller is asked.
const EVERY: Span = Span::secs(1);

/// The part that the program plays.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub enum Part {
    /// Keeps as many pods as are wanted.
    Controller(Controller),
    /// Chooses nodes for pods.
    Scorer(Scorer),
}

/// A controller of pods without an owner.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Controller {
    /// Its pods, by the beginning of their names: `pod/gise-*`.
    pub pods: ObjectRef,
    /// The object that says how many are wanted.
    pub wanted: ObjectRef,
    /// Where it says so.
    pub path: Spanned<FieldPath>,
    /// The manifest of a new pod, with `NAME` for its name.
    pub pod: String,
    /// When it begins.
    pub from: Duration,
}

/// A plugin of the scheduler.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Scorer {
    /// The manifest of a pod, with `NAME`, `NODE`, `CPU` and `MEMORY`.
    pub pod: String,
    /// The pods, in the order in which they come.
    pub pods: Vec<Coming>,
}

/// A pod that comes.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Coming {
    /// When.
    pub at: Duration,
    /// Its name.
    pub name: String,
    /// What it asks for \[thousandths of a core\].
    pub cpu: u64,
    /// What it asks for \[MiB\].
    pub memory: u64,
}

/// Whoever answers for the program: a question of several lines, an answer of several lines.
pub type Ask<'a> = dyn FnMut(&str) -> Result<Vec<String>, String> + 'a;

/// Plays the exercise's scenario with the program in it, and writes down what the program did: the
/// scenario with its steps.
///
/// Errors: the program did not answer, or something that cannot be done.
pub fn play(
    exercise: &Exercise,
    part: &Part,
    ask: &mut Ask<'_>,
    lang: Lang,
) -> Result<String, String> {
    let loaded = grading::shelved(exercise, "start.ron");
    let Some(Work::Scenario(both)) = loaded.value else { return Err(exercise.id.clone()) };
    let plan = Arc::new(both.0);
    let mut timeline = Timeline::new(plan, Options::default()).map_err(|why| why.to_string())?;
    match part {
        Part::Controller(own) => control(own, &mut timeline, ask, lang)?,
        Part::Scorer(own) => place(own, &mut timeline, ask, lang)?,
    }
    let written = timeline.actions().written_into(&exercise.start_text());
    written.ok_or_else(|| exercise.id.clone())
}

fn control(
    own: &Controller,
    timeline: &mut Timeline,
    ask: &mut Ask<'_>,
    lang: Lang,
) -> Result<(), String> {
    let mut at = SimTime::ZERO + own.from.0;
    while at < timeline.end() {
        timeline.seek(at);
        let question = timeline.run().seen().map(|seen| own.question(seen)).unwrap_or_default();
        for line in ask(&question)? {
            let words = match line.split_once(' ') {
                Some(("create", name)) if is_dns1123_label(name) => own.creation(name),
                Some(("delete", name)) if is_dns1123_label(name) => {
                    format!("delete(\"pod/{name}\")")
                }
                _ => return Err(Program::NotAnAnswer.fill(lang, &[("line", line.as_str())])),
            };
            act(timeline, words, lang)?;
        }
        at += EVERY;
    }
    Ok(())
}

impl Controller {
    fn question(&self, seen: &Observation) -> String {
        let key =
            |of: &ObjectRef| crate::api::ObjectKey::new(of.namespace.as_str(), of.name.as_str());
        let object = seen.model.get(self.wanted.kind, &key(&self.wanted));
        let json = object.map(crate::api::Object::to_json).unwrap_or_default();
        let wanted = self.path.value.find(&json);
        let wanted = wanted.as_str().map_or_else(|| wanted.to_string(), str::to_owned);
        let mut lines = format!("wanted {wanted}\n");
        for pod in seen.model.of::<Pod>() {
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

    fn creation(&self, name: &str) -> String {
        applied(&self.pod.replace("NAME", name))
    }
}

fn place(
    own: &Scorer,
    timeline: &mut Timeline,
    ask: &mut Ask<'_>,
    lang: Lang,
) -> Result<(), String> {
    for pod in &own.pods {
        timeline.seek(SimTime::ZERO + pod.at.0);
        let nodes = timeline.run().seen().map(|seen| roomy(pod, seen)).unwrap_or_default();
        let Coming { name, cpu, memory, .. } = pod;
        let question = format!("pod {name} {cpu} {memory}\n{}", nodes.concat());
        let mut best: Option<(u64, String)> = None;
        for line in ask(&question)? {
            let words: Vec<&str> = line.split(' ').collect();
            let scored = match words[..] {
                ["score", node, score] => score.parse().ok().map(|score: u64| (score, node)),
                _ => None,
            };
            let Some((score, node)) = scored.filter(|(score, _)| *score <= 100) else {
                return Err(Program::NotAScore.fill(lang, &[("line", line.as_str())]));
            };
            // Nodes come by name: the first of equals wins.
            if best.as_ref().is_none_or(|(most, _)| score > *most) {
                best = Some((score, node.to_owned()));
            }
        }
        // Without room anywhere the pod does not come: nobody could have placed it.
        if let Some((_, node)) = best {
            let text = own.pod.replace("NAME", name).replace("NODE", &node);
            let text = text.replace("CPU", &format!("{cpu}m"));
            act(timeline, applied(&text.replace("MEMORY", &format!("{memory}Mi"))), lang)?;
        }
    }
    Ok(())
}

/// The nodes on which a pod has room, a line for each, by name.
fn roomy(pod: &Coming, seen: &Observation) -> Vec<String> {
    let of = |list: &ResourceList, name: &str| list.get(name).copied().unwrap_or_default();
    let cpu = |list: &ResourceList| u64::try_from(of(list, "cpu").milli_value()).unwrap_or(0);
    let memory = |list: &ResourceList| u64::try_from(of(list, "memory").value() >> 20).unwrap_or(0);
    let mut lines = Vec::new();
    for node in seen.model.of::<Node>().filter(|node| node.spec.taints.is_empty()) {
        let name: &Str = &node.metadata.name;
        let asked: Vec<ResourceList> =
            seen.model.pods_on(name).map(|pod| pod.spec.requests()).collect();
        let cpu_booked: u64 = asked.iter().map(cpu).sum();
        let memory_booked: u64 = asked.iter().map(memory).sum();
        let (has_cpu, has_memory) =
            (cpu(&node.status.allocatable), memory(&node.status.allocatable));
        if cpu_booked + pod.cpu <= has_cpu && memory_booked + pod.memory <= has_memory {
            lines
                .push(format!("node {name} {has_cpu} {cpu_booked} {has_memory} {memory_booked}\n"));
        }
    }
    lines.sort();
    lines
}

fn applied(manifest: &str) -> String {
    format!("apply(inline(r#\"{manifest}\"#))")
}

fn act(timeline: &mut Timeline, words: String, lang: Lang) -> Result<(), String> {
    let (action, objects) = action_with_objects(&words, "", &embedded_assets::Shelf, lang)?;
    timeline.act(UserAction { objects, ..UserAction::new(action, words) });
    Ok(())
}
