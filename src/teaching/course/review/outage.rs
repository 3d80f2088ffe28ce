//! Finds an outage that the learner caused and the repair did not need.
//!
//! The fault loses requests too, so the run is compared with replays that leave out some of the commands.

use crate::exercises::exercise_schema::Exercise;
use crate::grader::grading::start_run;
use crate::grader::grading_cases::GradingRun;
use crate::kernel::Span;
use crate::runner::{Run, Variation};
use crate::scenario::plan::Plan;

use super::{is_application_request, journal_steps, load_plan, reference_script};

/// Runs are compared in windows of this length, and less than one window's requests is no outage. In shorter
/// windows, a fault that loses only some requests would often lose none by chance.
const WINDOW_SECS: u64 = 20;
/// The simulated time for all replays, because every passing attempt may need them.
const TIME_BUDGET: Span = Span::hours(4);
const MAX_REPLAYS: u64 = 12;

fn window_of(second: u64) -> usize {
    usize::try_from(second / WINDOW_SECS).unwrap_or(0)
}

/// The lost requests in each window.
fn losses(run: &Run) -> Vec<u64> {
    let mut windows = vec![0; window_of(run.now().as_secs()) + 1];
    let seconds = run.seen().into_iter().flat_map(|observation| observation.request_rate.seconds());
    for (counts, second) in seconds.zip(0..=run.now().as_secs()) {
        windows[window_of(second)] += u64::from(counts.lost);
    }
    windows
}

/// The requests that are lost in the windows in which `other` loses none.
fn excess(losses: &[u64], other: &[u64]) -> u64 {
    losses.iter().zip(other).filter(|(_, other)| **other == 0).map(|(lost, _)| lost).sum()
}

fn replay_losses(plan: Plan, seed: u64) -> Option<Vec<u64>> {
    let until = plan.until;
    let mut run = start_run(plan.with_expectations([]).into(), Some(seed)).ok()?;
    run.skip_causes();
    run.play_until(until);
    Some(losses(&run))
}

/// The requests that even the reference repair loses, for example by restarting a single replica.
fn unavoidable_losses(exercise: &Exercise, seed: u64) -> Option<u64> {
    let plan = load_plan(exercise, reference_script(exercise)).ok()?;
    let plan = GradingRun::default().build_plan(exercise, &plan).ok()?;
    let steps = journal_steps(&plan, exercise.incident.as_ref()?.start_time());
    let unrepaired = replay_losses(Variation::without(steps).apply(&plan), seed)?;
    Some(excess(&replay_losses(plan, seed)?, &unrepaired))
}

/// A lower bound of the requests that the learner's commands lost needlessly. `run` is the finished base run.
pub(crate) fn find_own_outage(exercise: &Exercise, run: &Run) -> Option<u64> {
    let (plan, seed, lost) = (run.plan(), run.sim().seed(), losses(run));
    let steps = journal_steps(plan, exercise.incident.as_ref()?.start_time());
    let second = |step: &usize| plan.steps[*step].at.as_secs();
    let requests: u64 =
        run.seen()?.request_rate.seconds().map(|counts| u64::from(counts.all())).sum();
    let threshold = (requests * WINDOW_SECS / run.now().as_secs().max(1)).max(1);
    // The requests of one command arrive within a second, except those of a loop.
    let is_one_command = |a: &usize, b: &usize| {
        let [is_a_request, is_b_request] =
            [a, b].map(|step| is_application_request(&plan.steps[*step]));
        is_a_request == is_b_request && (is_a_request || second(a) == second(b))
    };
    let mut suspects: Vec<&[usize]> = steps.chunk_by(is_one_command).collect();
    suspects.retain(|command| {
        lost.iter().skip(window_of(second(&command[0]))).sum::<u64>() >= threshold
    });
    let from = |command: &[usize]| {
        Vec::from_iter(steps.iter().copied().filter(|step| *step >= command[0]))
    };
    let all = from(suspects.first()?);
    let singles =
        suspects.iter().rev().filter(|command| **command != all).map(|command| command.to_vec());
    // The last suffix may be a single command, which has been tried.
    let suffixes = suspects.iter().skip(1).map(|command| from(command));
    let suffixes = suffixes.filter(|suffix| !suspects.contains(&suffix.as_slice()));
    let omissions = [all.clone()].into_iter().chain(singles).chain(suffixes);
    let budget = (TIME_BUDGET.as_nanos() / run.now().as_nanos().max(1)).clamp(2, MAX_REPLAYS);
    let mut unavoidable = None;
    omissions.zip(0..budget).find_map(|(omitted, _)| {
        let saved = excess(&lost, &replay_losses(Variation::without(omitted).apply(plan), seed)?);
        let saved = Some(saved).filter(|saved| *saved >= threshold)?;
        let unavoidable =
            unavoidable.get_or_insert_with(|| unavoidable_losses(exercise, seed).unwrap_or(0));
        saved.checked_sub(*unavoidable).filter(|needless| *needless >= threshold)
    })
}
