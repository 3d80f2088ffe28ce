//! Tests root cause explanations: removes the scenario step that is reported as the root cause of a fact (a
//! recorded event), and checks that the fact no longer occurs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use prova_api::Kind;
use prova_kernel::{SimTime, Span};
use prova_narration::explanation::{Subject, explain};
use prova_observe::{Fact, Observation, describe_fact};
use prova_runner::{Run, RunOptions};
use prova_scenario::Plan;
use prova_ui_texts::Lang;

use crate::common::{load_builtin_plan, sampled_scenario_names};
use crate::side_by_side::parallel_map;

/// If a recorded event occurs at most this much later in the replay, it is treated as still occurring.
const TOLERANCE: Span = Span::secs(10);

/// The kinds of recorded event whose explanations are tested, each with the field that shows the direction of
/// the change.
const EXPLAINED_FACTS: [(&str, &str); 12] = [
    ("node.ready", "status"),
    ("node.tainted", "taints"),
    ("node.pressure", "holds"),
    ("pod.ready", "ready"),
    ("pod.restarted", ""),
    ("pod.failed", ""),
    ("pod.unschedulable", ""),
    ("object.created", ""),
    ("object.terminating", ""),
    ("object.scaled", ""),
    ("raft.role", "role"),
    ("lease.leader", ""),
];

/// The recorded events that also occur without their root cause. Each is listed with its scenario and the time of
/// the root cause in seconds.
const EXCEPTIONS: [(&str, u64, &str); 10] = [
    // The leader's crash and the `time_out` steps each cause an election, so neither is necessary.
    ("split-vote", 60, "raft.role candidate"),
    ("split-vote", 60, "raft.role follower"),
    ("split-vote", 60, "raft.role leader"),
    // The root cause is a control plane outage that delays another step, so these events only occur earlier.
    ("api-flood", 60, "object.scaled Deployment web"),
    ("harmless-alone", 480, "pod.ready frontend-58d569fd6 true"),
    ("high-availability", 240, "object.created Pod frontend-6fbd7cc8cd"),
    ("high-availability", 240, "object.scaled ReplicaSet frontend-6fbd7cc8cd"),
    ("high-availability", 240, "pod.ready frontend-6fbd7cc8cd true"),
    ("leader-election", 100, "pod.ready backend-7d5cdfddf4 true"),
    ("watch-gap", 30, "object.created Pod web"),
];

/// Describes a recorded event without the details that vary between replays: a pod's generated name, and the
/// winner of an election.
fn signature(observation: &Observation, fact: &Fact) -> Option<String> {
    let fields = describe_fact(fact, &observation.directory).into_iter().next()?;
    let (_, direction) = EXPLAINED_FACTS.iter().find(|(what, _)| *what == fields.what)?;
    let value = fields.fields.iter().find(|(name, _)| name == direction);
    assert!(value.is_some() || direction.is_empty(), "{} has no field {direction}", fields.what);
    let value = value.map_or("", |(_, value)| value);
    let object = match &fields.object {
        Some((Kind::Event, _)) => return None,
        Some((Kind::Pod, key)) => {
            let generated = key.name.rsplit_once('-').filter(|(_, suffix)| suffix.len() == 5);
            generated.map_or(key.name.as_str(), |(prefix, _)| prefix)
        }
        Some((_, key)) => key.name.as_str(),
        None => "",
    };
    let kind = fields.object.as_ref().filter(|_| fields.what.starts_with("object."));
    let kind = kind.map_or("", |(kind, _)| kind.name());
    let words = [fields.what, kind, object, value].into_iter().filter(|word| !word.is_empty());
    Some(words.collect::<Vec<_>>().join(" "))
}

fn count(run: &Run, wanted: &str, (from, to): (SimTime, SimTime)) -> usize {
    let observation = run.seen().expect("an observed run");
    let facts = observation.facts.iter().filter(|(_, fact)| (from..=to).contains(&fact.at));
    facts.filter(|(_, fact)| signature(observation, fact).as_deref() == Some(wanted)).count()
}

/// Groups recorded events by the time of the step that is their root cause. Each group maps an event's
/// signature to the time of its first occurrence.
fn facts_by_root(run: &Run) -> BTreeMap<SimTime, BTreeMap<String, SimTime>> {
    let observation = run.seen().expect("an observed run");
    let mut roots: BTreeMap<SimTime, BTreeMap<String, SimTime>> = BTreeMap::new();
    for (id, fact) in observation.facts.iter() {
        let Some(signature) = signature(observation, fact) else { continue };
        let explanation = explain(run, &Subject::Fact(id), Lang::En);
        let root = explanation.root().filter(|root| observation.facts.is_beginning(root.fact));
        if let Some(root) =
            root.filter(|root| run.plan().steps.iter().any(|step| step.at == root.at))
        {
            roots.entry(root.at).or_default().entry(signature).or_insert(fact.at);
        }
    }
    roots
}

/// Replays a scenario without each root cause step in turn. Returns the number of recorded events that were
/// checked, and the events that still occurred.
fn replay_without_roots(name: &str) -> (usize, Vec<(u64, String)>) {
    let start = |plan| Run::new(plan, RunOptions::default()).expect("a checked plan is built");
    let plan = load_builtin_plan(name);
    if !plan.steps.iter().any(|step| step.strikes()) {
        return (0, Vec::new());
    }
    let mut original = start(plan.clone());
    original.play_until(plan.until);
    let (mut checked, mut survivors) = (0, Vec::new());
    for (root, facts) in facts_by_root(&original) {
        let mut changed = Plan::clone(&plan);
        changed.steps.retain(|step| step.at != root);
        let mut replay = start(Arc::new(changed));
        for (signature, at) in facts {
            let period = (root, (at + TOLERANCE).min(plan.until));
            replay.play_until(period.1.max(replay.now()));
            if count(&replay, &signature, period) >= count(&original, &signature, period) {
                survivors.push((root.as_secs(), signature));
            }
            checked += 1;
        }
    }
    (checked, survivors)
}

#[test]
fn a_fact_does_not_happen_without_the_root_of_its_chain() {
    let mut names: BTreeSet<String> = sampled_scenario_names().into_iter().collect();
    names.extend(["node-failure", "stale-candidate"].map(str::to_owned));
    let names: Vec<String> = names.into_iter().collect();
    let results = parallel_map(&names, |name| replay_without_roots(name));
    let checked: usize = results.iter().map(|(checked, _)| checked).sum();
    let found = names.iter().zip(&results).flat_map(|(name, (_, survivors))| {
        survivors.iter().map(move |(secs, signature)| (name.as_str(), *secs, signature.as_str()))
    });
    let listed = EXCEPTIONS.iter().filter(|(name, ..)| names.iter().any(|other| other == name));
    let listed: BTreeSet<_> = listed.copied().collect();
    println!(
        "{checked} facts checked in {} scenarios",
        results.iter().filter(|(checked, _)| *checked > 0).count()
    );
    assert_eq!(found.collect::<BTreeSet<_>>(), listed);
    assert!(checked >= 50, "only {checked} facts have a step as their root");
}
