//! Generates the faults, user actions and etcd membership changes of a `cluster` storm.

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::storm::draw::{
    FaultMix, choose, parse_fault, pick_random_value, random_time, sample_bool_with_percent,
};
use crate::storm::plan::StormStep;

use super::START;
use super::topology::ClusterTopology;
use super::workloads::{StormWorkload, StormWorkloadKind, WorkloadFeature};

/// How long a fault may outlast the fault injection window.
const MAX_FAULT_OVERRUN: Span = Span::secs(20);

/// The faults after which a member must be replaced.
const DESTROYS_DATA: &[&str] = &["lose_disk", "corrupt_disk", "old_disk"];

/// The key of the taint that users put on nodes.
pub(super) const TAINT: &str = "example.com/maintenance";

pub(super) fn generate_steps(
    rng: &mut Stream,
    topology: &Arc<ClusterTopology>,
    time: Span,
) -> Vec<StormStep> {
    let per_minute = |count: u64| (count * time.as_millis()).div_ceil(Span::mins(1).as_millis());
    // At most one member per run loses its data or membership; two could lose quorum permanently.
    let victim = (topology.etcd >= 3).then(|| rng.between(1, topology.etcd));
    let fits = |step: &StormStep| {
        let is_repairable =
            !is_data_destroying_step(step) || victim.is_some() && target_member(step) == victim;
        is_repairable && step.end_time() <= START + time + MAX_FAULT_OVERRUN
    };
    let mix = FaultMix::new(rng, topology.clone(), fault_weight);
    let mut steps = Vec::new();
    for _ in 0..per_minute(pick_random_value(rng, [2, 4, 6, 10, 16])) {
        let at = random_time(rng, START, time);
        if sample_bool_with_percent(rng, 20) {
            let longest = (START + time + MAX_FAULT_OVERRUN).saturating_sub(at).as_secs().min(90);
            steps.extend(parse_fault(at, &random_outage(rng, topology, longest)));
        } else {
            steps.extend(mix.sample(rng, at, fits));
        }
    }
    for _ in 0..per_minute(pick_random_value(rng, [2, 5, 9])) {
        let at = random_time(rng, START, time);
        steps.extend(random_user_action(rng, topology).map(|source| StormStep::new(at, source)));
    }
    if let Some(member) = victim.filter(|_| sample_bool_with_percent(rng, 40)) {
        let (at, pause) = (random_time(rng, START, time), Span::secs(rng.between(1, 7)));
        steps.extend(replace_member_steps(member, (at, pause), sample_bool_with_percent(rng, 50)));
    }
    steps
}

/// Machine and network faults are the most disruptive, so they get more weight.
fn fault_weight(word: &str) -> usize {
    if ["crash", "pause", "partition"].contains(&word) { 5 } else { 1 }
}

pub(super) fn is_data_destroying_step(step: &StormStep) -> bool {
    step.fault.as_ref().is_some_and(|fault| DESTROYS_DATA.contains(&fault.word()))
}

/// Parses the member ID from a step: `etcd(2)` or `etcd-2`.
pub(super) fn target_member(step: &StormStep) -> Option<u64> {
    let (_, rest) = step.source.split_once("etcd(").or(step.source.split_once(" etcd-"))?;
    rest.get(..1)?.parse().ok()
}

/// Removes a member and adds it again with an empty disk, with a pause between the commands.
pub(super) fn replace_member_steps(
    member: u64,
    (at, pause): (Span, Span),
    as_learner: bool,
) -> Vec<StormStep> {
    let learner = if as_learner { " --learner" } else { "" };
    let mut all = vec![
        format!("etcdctl(\"member remove etcd-{member}\")"),
        format!("etcdctl(\"member add etcd-{member}{learner}\")"),
        format!("recover(etcd({member}))"),
    ];
    all.extend(as_learner.then(|| format!("etcdctl(\"member promote etcd-{member}\")")));
    (0..)
        .zip(all)
        .map(|(index, source)| StormStep::new(at + pause.saturating_mul(index), source))
        .collect()
}

/// Generates a fault that uniform sampling rarely produces: it isolates a node or targets a leader.
fn random_outage(rng: &mut Stream, topology: &ClusterTopology, longest: u64) -> String {
    let duration = format!("for: \"{}s\"", rng.between(longest / 3, longest).max(1));
    let planes: Vec<String> =
        (1..=topology.control_planes).map(|number| format!("control_plane({number})")).collect();
    let nodes = topology.nodes();
    let node = choose(rng, &nodes).cloned().unwrap_or_default();
    if sample_bool_with_percent(rng, 50) {
        return format!("partition([node({node:?})], [{}], {duration})", planes.join(", "));
    }
    let leader = pick_random_value(rng, ["controller_manager", "scheduler", "etcd"]);
    format!("{}(leader({leader}), {duration})", pick_random_value(rng, ["pause", "crash"]))
}

fn random_user_action(rng: &mut Stream, topology: &ClusterTopology) -> Option<String> {
    let nodes = topology.nodes();
    let node = choose(rng, &nodes)?;
    match rng.below(12) {
        0..=2 => Some(format!("drain({node:?}, force: true, timeout: \"20s\")")),
        3 => Some(format!("taint({node:?}, {TAINT:?}, effect: NoExecute)")),
        4 => Some(format!("uncordon({node:?})")),
        _ => {
            let workload = choose(rng, &topology.workloads)?;
            Some(random_workload_action(rng, workload))
        }
    }
}

fn random_workload_action(rng: &mut Stream, workload: &StormWorkload) -> String {
    let (target, StormWorkload { name, shape, replicas, .. }) = (workload.reference(), workload);
    let delete = |rng: &mut Stream| {
        let cascade = pick_random_value(rng, ["background", "foreground"]);
        format!("kubectl(\"delete {target} --cascade={cascade} --wait=false\")")
    };
    if workload.has_feature(WorkloadFeature::Finalizer) && sample_bool_with_percent(rng, 25) {
        return finalizer_removal_action(workload);
    }
    if matches!(shape, StormWorkloadKind::Pod | StormWorkloadKind::Job) {
        let is_forced = *shape == StormWorkloadKind::Pod && sample_bool_with_percent(rng, 40);
        return if is_forced { format!("delete({target:?}, grace: \"0s\")") } else { delete(rng) };
    }
    let ordinal =
        (*shape == StormWorkloadKind::StatefulSet).then(|| rng.below(*replicas).to_string());
    let pods = format!("pod/{name}-{}", ordinal.as_deref().unwrap_or("*"));
    match rng.below(12) {
        0..=2 if workload.is_scalable() => {
            format!("scale({target:?}, {})", rng.below(replicas + 4))
        }
        3 | 4 => format!("set_image({target:?}, \"shop/{name}:v{}\")", rng.between(2, 4)),
        5 if *shape == StormWorkloadKind::Deployment => format!("rollback({target:?})"),
        6 | 7 => format!("delete({pods:?})"),
        8 | 9 => format!("delete({pods:?}, grace: \"0s\")"),
        10 => delete(rng),
        _ => format!("restart({target:?})"),
    }
}

/// Builds a step that removes the user's finalizer, which is first in the list. The Kubernetes finalizers are
/// kept.
pub(super) fn finalizer_removal_action(workload: &StormWorkload) -> String {
    let (path, name) = ("/metadata/finalizers/0", super::workloads::FINALIZER);
    let patch = format!(
        r#"[{{"op":"test","path":"{path}","value":"{name}"}},{{"op":"remove","path":"{path}"}}]"#
    );
    format!("kubectl(r#\"patch {} --type=json -p '{patch}'\"#)", workload.reference())
}
