//! Replays a finished run without expectations, to find out whether a step caused a restart, and whether a
//! guessed pull time caused a missed deadline.

use std::sync::Arc;

use crate::api::Pod;
use crate::final_health::pod_faults::{recent_restarts, steps_before_restart};
use crate::final_health::{FinalHealth, UnhealthyReason, root_owner};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::scenario::Plan;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::{Run, RunOptions, Variation};

use super::program_findings::subject_of_cause;
use super::{Verdict, VerdictCause, VerdictStatus};

/// How far an exit may shift in a replay and still count as the same one.
const TIME_MARGIN: Span = Span::secs(15);

/// The settings from which a pull time is guessed, and the values with which a pull takes no time.
const INSTANT_PULLS: [(&str, &str); 3] = [
    ("containerd.image-size-min", "0"),
    ("containerd.image-size-max", "0"),
    ("containerd.image-registry-latency", "0s"),
];

/// Plays to the end of the plan, with bounded memory.
fn play_to_end(mut replay: Run) -> Run {
    while !replay.is_over() {
        replay.play_until(replay.now() + Span::mins(10));
        replay.prune_facts();
    }
    replay
}

/// Adds the workloads with a recent restart that also happens without the steps that preceded it.
pub(super) fn add_uncaused_restarts(run: &Run, health: &mut FinalHealth) {
    let Some(model) = run.seen().filter(|_| run.is_over()).map(|seen| &seen.model) else { return };
    let mut by_steps: OrderedMap<Vec<usize>, Vec<(&Pod, SimTime)>> = OrderedMap::new();
    for pod in model.of::<Pod>() {
        for container in recent_restarts(pod, run.now()) {
            let (root, end) = (root_owner(pod, model), container.last_state.terminated.as_ref());
            if !health.unhealthy.contains_key(&root) && !health.exempt.contains(&root) {
                let exit = end.map(|end| (pod, end.finished_at.0));
                by_steps.entry(steps_before_restart(run, container)).or_default().extend(exit);
            }
        }
    }
    for (steps, exits) in by_steps.into_iter().filter(|(steps, _)| !steps.is_empty()) {
        let replay = Variation::without(steps).start_until(run, run.now()).map(play_to_end);
        let Some(replayed) = replay.as_ref().and_then(Run::seen) else { continue };
        for (pod, at) in exits {
            let root = root_owner(pod, model);
            let pods = replayed.model.pods_of(root.0, &root.1).into_iter();
            let mut ends =
                (pods.flat_map(|pod| recent_restarts(pod, run.now()))).filter_map(|container| {
                    Some(container.last_state.terminated.as_ref()?.finished_at.0)
                });
            if ends.any(|end| end.since(at).max(at.since(end)) <= TIME_MARGIN) {
                health.unhealthy.entry(root).or_insert(UnhealthyReason::Again(pod.metadata.key()));
            }
        }
    }
}

/// Makes a missed deadline inconclusive if the workload does not fail when guessed pulls take no time.
pub(super) fn doubt_pull_times(verdict: &mut Verdict, run: &Run) {
    let Some(observation) = run.seen().filter(|_| run.plan().is_bare && run.is_over()) else {
        return;
    };
    let failed = |verdict: &Verdict| -> Vec<_> {
        let reasons =
            verdict.reasons.iter().filter(|reason| reason.status == VerdictStatus::Failed);
        reasons.filter_map(|reason| subject_of_cause(run, &reason.cause)).collect()
    };
    let mut late = failed(verdict);
    late.retain(|workload| observation.outcomes.timed_out.contains_key(workload));
    // The replay has these settings, so it starts no further replay.
    if late.is_empty()
        || INSTANT_PULLS.iter().all(|(name, _)| run.plan().cluster.settings.contains_key(*name))
    {
        return;
    }
    let mut plan = Plan { until: run.now(), ..Plan::clone(run.plan()) };
    for (name, value) in INSTANT_PULLS {
        plan.cluster.settings.entry(name.to_owned()).or_insert(value.to_owned());
    }
    let options = RunOptions { seed: Some(run.sim().seed()), observe: true };
    let Ok(mut replay) = Run::new(Arc::new(plan), options) else { return };
    replay.sync_actions(run.actions());
    let certain = failed(&play_to_end(replay).report().verdict);
    for workload in late.iter().filter(|workload| !certain.contains(workload)) {
        verdict.doubt(|cause| subject_of_cause(run, cause).as_ref() == Some(workload));
        let caveat = Caveat::about(workload, PULL_TIME_FIELD, CaveatKind::Fails);
        verdict.add_reason(VerdictStatus::Inconclusive, VerdictCause::Caveat(caveat));
    }
}

/// The field of the caveat about a guessed pull time.
pub const PULL_TIME_FIELD: &str = "spec.containers[].image (pull)";
