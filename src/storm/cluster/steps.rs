//! The faults, user actions and changes of etcd's members of a `cluster` storm.

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::storm::draw::{FaultMix, item, moment, one_of, percent, spelled};
use crate::storm::plan::Step;

use super::START;
use super::topology::Topology;
use super::workloads::{Extra, Shape, Workload};

/// A fault may last so long beyond the time in which faults begin.
const TAIL: Span = Span::secs(20);

/// The faults after which a member must be replaced.
const DESTROYS_DATA: &[&str] = &["lose_disk", "corrupt_disk", "old_disk"];

/// The key of the taint that users put on nodes.
pub(super) const TAINT: &str = "example.com/maintenance";

pub(super) fn draw(random: &mut Stream, topology: &Arc<Topology>, time: Span) -> Vec<Step> {
    let per_minute = |count: u64| (count * time.as_millis()).div_ceil(Span::mins(1).as_millis());
    // Only one member of a run ever loses its data or its place: two could cost the quorum for good.
    let victim = (topology.etcd >= 3).then(|| random.between(1, topology.etcd));
    let fits = |step: &Step| {
        let is_repairable = !destroys_data(step) || victim.is_some() && member_of(step) == victim;
        is_repairable && step.end() <= START + time + TAIL
    };
    let mix = FaultMix::new(random, topology.clone(), weight);
    let mut steps = Vec::new();
    for _ in 0..per_minute(one_of(random, [2, 4, 6, 10, 16])) {
        let at = moment(random, START, time);
        if percent(random, 20) {
            let longest = (START + time + TAIL).saturating_sub(at).as_secs().min(90);
            steps.extend(spelled(at, &outage(random, topology, longest)));
        } else {
            steps.extend(mix.draw(random, at, fits));
        }
    }
    for _ in 0..per_minute(one_of(random, [2, 5, 9])) {
        let at = moment(random, START, time);
        steps.extend(user_action(random, topology).map(|words| Step::new(at, words)));
    }
    if let Some(member) = victim.filter(|_| percent(random, 40)) {
        let (at, pause) = (moment(random, START, time), Span::secs(random.between(1, 7)));
        steps.extend(replacement(member, (at, pause), percent(random, 50)));
    }
    steps
}

/// Faults of machines and the network stir up the most.
fn weight(word: &str) -> usize {
    if ["crash", "pause", "partition"].contains(&word) { 5 } else { 1 }
}

pub(super) fn destroys_data(step: &Step) -> bool {
    step.fault.as_ref().is_some_and(|fault| DESTROYS_DATA.contains(&fault.word()))
}

/// The member that a step names: `etcd(2)` or `etcd-2`.
pub(super) fn member_of(step: &Step) -> Option<u64> {
    let (_, rest) = step.words.split_once("etcd(").or(step.words.split_once(" etcd-"))?;
    rest.get(..1)?.parse().ok()
}

/// Removes a member and adds it again with an empty disk, with a pause between the commands.
pub(super) fn replacement(member: u64, (at, pause): (Span, Span), as_learner: bool) -> Vec<Step> {
    let learner = if as_learner { " --learner" } else { "" };
    let mut all = vec![
        format!("etcdctl(\"member remove etcd-{member}\")"),
        format!("etcdctl(\"member add etcd-{member}{learner}\")"),
        format!("recover(etcd({member}))"),
    ];
    all.extend(as_learner.then(|| format!("etcdctl(\"member promote etcd-{member}\")")));
    (0..)
        .zip(all)
        .map(|(place, words)| Step::new(at + pause.saturating_mul(place), words))
        .collect()
}

/// A fault that a blind draw seldom makes: it cuts a machine off altogether, or strikes a leader.
fn outage(random: &mut Stream, topology: &Topology, longest: u64) -> String {
    let lasting = format!("for: \"{}s\"", random.between(longest / 3, longest).max(1));
    let planes: Vec<String> =
        (1..=topology.control_planes).map(|own| format!("control_plane({own})")).collect();
    let nodes = topology.nodes();
    let node = item(random, &nodes).cloned().unwrap_or_default();
    if percent(random, 50) {
        return format!("partition([node({node:?})], [{}], {lasting})", planes.join(", "));
    }
    let leader = one_of(random, ["controller_manager", "scheduler", "etcd"]);
    format!("{}(leader({leader}), {lasting})", one_of(random, ["pause", "crash"]))
}

fn user_action(random: &mut Stream, topology: &Topology) -> Option<String> {
    let nodes = topology.nodes();
    let node = item(random, &nodes)?;
    match random.below(12) {
        0..=2 => Some(format!("drain({node:?}, force: true, timeout: \"20s\")")),
        3 => Some(format!("taint({node:?}, {TAINT:?}, effect: NoExecute)")),
        4 => Some(format!("uncordon({node:?})")),
        _ => {
            let workload = item(random, &topology.workloads)?;
            Some(action_on(random, workload))
        }
    }
}

fn action_on(random: &mut Stream, workload: &Workload) -> String {
    let (of, Workload { name, shape, replicas, .. }) = (workload.reference(), workload);
    let delete = |random: &mut Stream| {
        let cascade = one_of(random, ["background", "foreground"]);
        format!("kubectl(\"delete {of} --cascade={cascade} --wait=false\")")
    };
    if workload.has(Extra::Finalizer) && percent(random, 25) {
        return release(workload);
    }
    if matches!(shape, Shape::Pod | Shape::Job) {
        let is_forced = *shape == Shape::Pod && percent(random, 40);
        return if is_forced { format!("delete({of:?}, grace: \"0s\")") } else { delete(random) };
    }
    let ordinal = (*shape == Shape::StatefulSet).then(|| random.below(*replicas).to_string());
    let pods = format!("pod/{name}-{}", ordinal.as_deref().unwrap_or("*"));
    match random.below(12) {
        0..=2 if workload.is_scalable() => format!("scale({of:?}, {})", random.below(replicas + 4)),
        3 | 4 => format!("set_image({of:?}, \"shop/{name}:v{}\")", random.between(2, 4)),
        5 if *shape == Shape::Deployment => format!("rollback({of:?})"),
        6 | 7 => format!("delete({pods:?})"),
        8 | 9 => format!("delete({pods:?}, grace: \"0s\")"),
        10 => delete(random),
        _ => format!("restart({of:?})"),
    }
}

/// Removes the user's finalizer, which is the first, and leaves those of Kubernetes.
pub(super) fn release(workload: &Workload) -> String {
    let (path, name) = ("/metadata/finalizers/0", super::workloads::FINALIZER);
    let patch = format!(
        r#"[{{"op":"test","path":"{path}","value":"{name}"}},{{"op":"remove","path":"{path}"}}]"#
    );
    format!("kubectl(r#\"patch {} --type=json -p '{patch}'\"#)", workload.reference())
}
