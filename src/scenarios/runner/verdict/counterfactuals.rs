//! Replays a finished run, to find out whether a step caused a restart, whether a guessed pull time caused a missed
//! deadline, and how an expectation turns out without some steps.
//!
//! Invariant: a replay starts no further replay, and the states of one timeline share the results.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use crate::api::pod_status::ContainerStatus;
use crate::api::{Kind, ObjectKey, Pod};
use crate::final_health::pod_faults::{recent_restarts, steps_before_restart};
use crate::final_health::{FinalHealth, UnhealthyReason, root_owner};
use crate::judge::ExpectationOutcome;
use crate::kernel::{Digest, OrderedMap, SimTime, Span};
use crate::missed_steps::RetainedMatches;
use crate::scenario::Plan;
use crate::scenario::caveats::{Caveat, CaveatField, CaveatKind};
use crate::scenario::expect::Expectation;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::{Run, RunOptions, Variation};

use super::check::{Check, CheckContext, Finding, InputKind};
use super::claim_data::DataHistory;
use super::program_findings::subject_of_cause;
use super::{Verdict, VerdictCause, VerdictStatus};

pub(super) const PULL_TIMES: Check = Check { name: "pull-times", find: pull_times };

/// How far an exit may shift in a replay and still count as the same one.
const TIME_MARGIN: Span = Span::secs(15);

/// The settings from which a pull time is guessed, and the values with which a pull takes no time.
const INSTANT_PULLS: [(&str, &str); 3] = [
    ("containerd.image-size-min", "0"),
    ("containerd.image-size-max", "0"),
    ("containerd.image-registry-latency", "0s"),
];

type ObjectId = (Kind, ObjectKey);

/// The workloads that some replays found, with the digest and time of the run's end.
type CachedResult = Arc<OnceLock<((Digest, SimTime), Vec<ObjectId>)>>;

/// The replays behind the verdict of a run. The run's clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct VerdictReplays {
    uncaused_restarts: CachedResult,
    certain_failures: CachedResult,
    /// If the run is itself a replay, the workloads whose restarts no step excuses.
    inherited: Option<Vec<ObjectId>>,
    count: Arc<AtomicUsize>,
    /// The history of the workloads' data, read from facts before they were pruned, so that no replay is needed for it.
    pub(crate) data_history: DataHistory,
    pub(crate) retained_matches: RetainedMatches,
}

impl VerdictReplays {
    pub(crate) fn forget_results(&mut self) {
        (self.uncaused_restarts, self.certain_failures) = Default::default();
    }

    /// Counts a replay, and returns its state.
    pub(crate) fn start(&self) -> VerdictReplays {
        self.count.fetch_add(1, Ordering::Relaxed);
        VerdictReplays { count: self.count.clone(), ..VerdictReplays::default() }
    }
}

impl Run {
    /// The number of replays of this run, of its clones and of those replays.
    #[doc(hidden)]
    pub fn replay_count(&self) -> usize {
        self.replays.count.load(Ordering::Relaxed)
    }

    /// Makes this replay judge restarts by the verdict of `original`, instead of by replays of its own. An
    /// added step excuses no restart of a workload that has failed, because it is meant to end those restarts.
    pub(crate) fn inherit_restarts(&mut self, original: &Run, adds_steps: bool) {
        let is_of_manifests = InputKind::of(original.plan()) == InputKind::Manifests;
        let report = (original.is_over() && is_of_manifests).then(|| original.report());
        let reasons = report.iter().flat_map(|report| &report.verdict.reasons);
        let failed = reasons
            .filter(|_| adds_steps)
            .filter_map(|reason| subject_of_cause(original, &reason.cause));
        let uncaused = original.replays.uncaused_restarts.get().map(|(_, workloads)| workloads);
        self.replays.inherited =
            Some(failed.chain(uncaused.into_iter().flatten().cloned()).collect());
    }
}

fn cached(cache: &CachedResult, run: &Run, replay: impl Fn() -> Vec<ObjectId>) -> Vec<ObjectId> {
    let end = (run.sim().digest(), run.now());
    let (cached_end, workloads) = cache.get_or_init(|| (end, replay()));
    if *cached_end == end { workloads.clone() } else { replay() }
}

/// Plays to the end of the plan, with bounded memory. Only the replay's outcomes and objects are read.
fn play_to_end(mut replay: Run) -> Run {
    replay.skip_causes();
    while !replay.is_over() {
        replay.play_until(replay.now() + Span::mins(10));
        replay.prune_facts();
    }
    replay
}

/// Plays another plan with the seed and the user's actions of `run`, up to the same time.
pub(super) fn replay_plan(run: &Run, plan: Plan) -> Option<Run> {
    let options = RunOptions { seed: Some(run.sim().seed()), observe: true };
    let mut replay = Run::new(Arc::new(Plan { until: run.now(), ..plan }), options).ok()?;
    replay.sync_actions(run.actions());
    replay.replays = VerdictReplays { inherited: Some(Vec::new()), ..run.replays.start() };
    Some(play_to_end(replay))
}

/// Plays a variation of `run` up to `until`, and returns the outcome of one more expectation in it.
pub(super) fn replay_expectation(
    run: &Run,
    variation: &Variation,
    expectation: Expectation,
    until: SimTime,
) -> Option<ExpectationOutcome> {
    // The plan's own expectations stay, because they can affect how the cluster starts.
    let mut plan = Plan { until, ..variation.apply(run.plan()) };
    plan.expect.push(Spanned::bare(expectation));
    let options = RunOptions { seed: Some(run.sim().seed()), observe: true };
    let mut replay = Run::new(Arc::new(plan), options).ok()?;
    replay.sync_actions(&variation.kept_actions(run));
    replay.replays = VerdictReplays { inherited: Some(Vec::new()), ..run.replays.start() };
    play_to_end(replay).outcomes().pop()
}

pub(super) const fn is_replay(run: &Run) -> bool {
    run.replays.inherited.is_some()
}

/// Adds the workloads with a recent restart that also happens without the steps that preceded it.
pub(super) fn add_uncaused_restarts(run: &Run, input: InputKind, health: &mut FinalHealth) {
    let Some(model) = run.seen().filter(|_| run.is_over()).map(|seen| &seen.model) else { return };
    let restarted: Vec<(ObjectId, &Pod)> = (model.of::<Pod>())
        .filter(|pod| recent_restarts(pod, run.now()).next().is_some())
        .map(|pod| (root_owner(pod, model), pod))
        .filter(|(root, _)| !health.unhealthy.contains_key(root) && !health.exempt.contains(root))
        .collect();
    let replay =
        || cached(&run.replays.uncaused_restarts, run, || replay_restarts(run, input, &restarted));
    let uncaused = run.replays.inherited.clone().unwrap_or_else(replay);
    for (root, pod) in restarted.into_iter().filter(|(root, _)| uncaused.contains(root)) {
        health.unhealthy.entry(root).or_insert(UnhealthyReason::Again(pod.metadata.key()));
    }
}

fn replay_restarts(run: &Run, input: InputKind, restarted: &[(ObjectId, &Pod)]) -> Vec<ObjectId> {
    let exit_time =
        |container: &ContainerStatus| Some(container.last_state.terminated.as_ref()?.finished_at.0);
    let mut by_steps: OrderedMap<Vec<usize>, Vec<(&ObjectId, SimTime)>> = OrderedMap::new();
    for (root, pod) in restarted {
        for container in recent_restarts(pod, run.now()) {
            let exit = exit_time(container).map(|at| (root, at));
            by_steps.entry(steps_before_restart(run, input, container)).or_default().extend(exit);
        }
    }
    let mut uncaused = Vec::new();
    for (steps, exits) in by_steps.into_iter().filter(|(steps, _)| !steps.is_empty()) {
        let replay = Variation::without(steps).start_until(run, run.now()).map(play_to_end);
        let Some(replayed) = replay.as_ref().and_then(Run::seen) else { continue };
        for (root, at) in exits {
            let pods = replayed.model.pods_of(root.0, &root.1).into_iter();
            let mut ends =
                pods.flat_map(|pod| recent_restarts(pod, run.now())).filter_map(exit_time);
            if ends.any(|end| end.since(at).max(at.since(end)) <= TIME_MARGIN) {
                uncaused.push(root.clone());
            }
        }
    }
    uncaused
}

/// Makes a missed deadline inconclusive if the workload does not fail when guessed pulls take no time.
fn pull_times(cx: &CheckContext<'_>) -> Vec<Finding> {
    let run = cx.run;
    let Some(observation) = run.seen().filter(|_| run.is_over()) else { return Vec::new() };
    let failed = |verdict: &Verdict| -> Vec<_> {
        let reasons =
            verdict.reasons.iter().filter(|reason| reason.status == VerdictStatus::Failed);
        reasons.filter_map(|reason| subject_of_cause(run, &reason.cause)).collect()
    };
    let mut late = failed(&cx.earlier);
    late.retain(|workload| observation.outcomes.timed_out.contains_key(workload));
    if late.is_empty()
        || is_replay(run)
        || INSTANT_PULLS.iter().all(|(name, _)| run.plan().cluster.settings.contains_key(*name))
    {
        return Vec::new();
    }
    let certain = cached(&run.replays.certain_failures, run, || {
        let mut plan = Plan::clone(run.plan());
        for (name, value) in INSTANT_PULLS {
            plan.cluster.settings.entry(name.to_owned()).or_insert(value.to_owned());
        }
        let Some(replay) = replay_plan(run, plan) else { return late.clone() };
        failed(&replay.report().verdict)
    });
    let mut findings = Vec::new();
    for workload in late.iter().filter(|workload| !certain.contains(workload)) {
        let failures = cx.failures(|cause| subject_of_cause(run, cause).as_ref() == Some(workload));
        let caveat = Caveat::about(workload, CaveatField::PullTime, CaveatKind::Fails);
        findings.push(Finding::Downgrade(failures));
        findings.push(Finding::inconclusive(VerdictCause::Caveat(caveat)));
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replay_records_no_causes() {
        let mut run = Run::of_fields(r#"steps: [(at: "20s", do: cordon("n1"))]"#);
        run.finish();
        let replay = replay_plan(&run, Plan::clone(run.plan())).unwrap();
        assert_eq!(replay.sim().digest(), run.sim().digest());
        assert!(run.has_recorded_causes() && !replay.has_recorded_causes());
    }
}
