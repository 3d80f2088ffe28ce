//! Finds the steps that cause a problem: those that the run recorded, or else by replaying it without each step.
//!
//! Invariant: a replay names a step only if it could have shown the problem, and does not have it or loses almost
//! none of its requests. For a few requests, the step must also be on their causal chain.
//! A step that accounts for at least a third of the lost requests, but not for all, is reported with the number that
//! are lost without it.
//!
//! | File | Contents |
//! |---|---|
//! | `recorded` | the causes that need no replay |
//! | `commands` | the steps that are named and omitted together |
//! | `later_steps` | the steps that came after a problem had begun |
//! | `obstacles` | the replays that cannot show a problem |
//! | `problem` `sighting` `same_problem` | a problem, and whether a replay has it too |
//! | `chance` | differences between replays that may be noise |
//! | `renamed_pods` | steps that miss their pod, because a replay names it differently |
//! | `report` | the sentences of the result, and its effect on a causal chain |

mod chance;
mod commands;
mod later_steps;
mod obstacles;
mod problem;
mod recorded;
mod renamed_pods;
mod report;
mod same_problem;
mod sighting;

use crate::kernel::{OrderedMap, OrderedSet, SimTime, StableSort as _};
use crate::runner::{Interruption, Replays, Run, Variation};

use chance::{NOISE_THRESHOLD, TracedLosses};
use commands::Command;
pub use problem::{Problem, top_level_owner};
use renamed_pods::NamedPods;
pub use report::{BlamedStep, Causes};
use sighting::Sighting;

/// A replay that loses at most this percentage of a problem's requests does not have that problem. Even a
/// harmless drain loses a few.
const NEGLIGIBLE_LOSS_PERCENT: u64 = 5;
/// A replay without each step costs the square of the number of steps, so a run with at least this many steps gets a
/// partial search of at most this many replays.
const REPLAY_BUDGET: usize = 20;
/// How many of the last steps before a problem a partial search tries first.
const RECENT_STEPS: usize = 2;

/// What is known about the cause of one problem.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Attribution {
    /// The run recorded the steps with these numbers as the cause.
    Recorded(Vec<usize>),
    /// The problem disappears if any one of the steps with these numbers is omitted.
    Steps(Vec<usize>),
    /// If this step is omitted, the problem disappears, but the same object has a different problem.
    HidingStep(usize),
    /// The problem began with the first of the steps with these numbers. The others came later, and prolong it or
    /// decide its present form.
    Successive(Vec<usize>),
    /// The problem occurs even if all steps are omitted.
    NoStep,
    /// The expected state is never reached, whether the steps run or not.
    NeverHappens,
    /// The problem remains if any single step is omitted, and disappears if all steps are omitted.
    NoSingleStep,
    /// Omitting a step spares a few requests, but no such step is on their causal chain.
    Chance,
    /// The replays would exceed the event limit.
    OverLimit,
    /// A partial search has found no cause.
    OverBudget,
    /// The replays prove nothing: those that lack the problem could not have shown it, or even an unchanged one
    /// lacks it, as with a pod's problem that its workload does not report.
    Unproven,
}

/// A step whose omission greatly reduces the number of lost requests, but not to zero.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Contribution {
    step: usize,
    lost_without: u64,
    lost_with: u64,
}

/// The result for one problem.
#[derive(Clone, Debug)]
struct Conclusion {
    problem: Problem,
    attribution: Attribution,
    /// The steps that account for some of the lost requests, the largest contribution first.
    contributions: Vec<Contribution>,
    /// The steps that are told as having come after the problem began.
    later: Vec<usize>,
    /// Whether some earlier steps were never omitted alone, and so may be causes too.
    is_partial: bool,
    /// Whether the problem is an expectation that holds without any one of the attributed steps.
    holds_without: bool,
}

/// An incremental search for the causes of some problems of a run.
#[derive(Clone, Debug)]
pub struct CauseSearch {
    problems: Vec<Problem>,
    /// The problems whose causes are recorded. They are not in `problems`.
    recorded: Vec<Conclusion>,
    steps: Vec<Command>,
    /// The times at which every replay is inspected. All problems share the same replays.
    stops: Vec<SimTime>,
    replays: Replays<Vec<Sighting>>,
    /// The omitted steps of each replay so far.
    replayed: OrderedSet<Vec<usize>>,
    /// The traced losses, by the index of their problem.
    traced: OrderedMap<usize, TracedLosses>,
    named_pods: NamedPods,
}

/// Searches for the causes of problems of a run, without pausing.
pub fn find_causes(run: &Run, problems: Vec<Problem>) -> Causes {
    if problems.is_empty() {
        return Causes::default();
    }
    CauseSearch::new(run, problems).advance(u64::MAX).unwrap_or_default()
}

impl CauseSearch {
    pub fn new(run: &Run, mut problems: Vec<Problem>) -> CauseSearch {
        for index in (1..problems.len()).rev() {
            if problems[..index].contains(&problems[index]) {
                problems.remove(index);
            }
        }
        let steps = Command::all_of(run);
        let mut recorded = Vec::new();
        problems.retain(|problem| {
            let Some(numbers) = recorded::steps(run, &problem.recorded, &steps) else {
                return true;
            };
            recorded.push(Conclusion {
                problem: problem.clone(),
                attribution: Attribution::Recorded(numbers),
                contributions: Vec::new(),
                later: Vec::new(),
                is_partial: false,
                holds_without: false,
            });
            false
        });

        let mut stops: Vec<SimTime> =
            problems.iter().flat_map(|problem| problem.stops(run)).collect();
        stops.sort_unstable();
        stops.dedup();
        CauseSearch {
            named_pods: NamedPods::new(run, &steps),
            problems,
            recorded,
            steps,
            stops,
            replays: Replays::new(run),
            replayed: OrderedSet::new(),
            traced: OrderedMap::new(),
        }
    }

    /// Replays at most `events` events. Returns the result if the search has ended.
    pub fn advance(&mut self, events: u64) -> Option<Causes> {
        self.replays.allow(events);
        let mut conclusions = self.recorded.clone();
        for index in 0..self.problems.len() {
            let problem = self.problems[index].clone();
            let earlier = self.steps.iter().filter(|step| step.at <= problem.at);
            let mut steps: Vec<usize> = earlier.map(|step| step.number).collect();
            if steps.is_empty() {
                continue;
            }
            let step_count = steps.len();
            let found = self.attribute(index, &mut steps);
            let attribution = match found.and_then(|found| self.without_chance(index, found)) {
                Ok(attribution) => attribution,
                Err(Interruption::Paused) => return None,
                Err(_) if self.is_budget_spent() => Attribution::OverBudget,
                Err(_) => Attribution::OverLimit,
            };
            let (attribution, holds_without) = match self.check_expectation(index, &attribution) {
                Err(Interruption::Paused) => return None,
                checked => checked.unwrap_or((attribution, false)),
            };
            let contributions = match self.contributions(index, &steps, &attribution) {
                Err(Interruption::Paused) => return None,
                found => found.unwrap_or_default(),
            };
            let is_partial = steps.len() < step_count && !attribution.is_undetermined();
            let later = self.later_steps(index, &attribution);
            let attribution = self.with_first_causes(index, &steps, attribution).ok()?;
            conclusions.push(Conclusion {
                problem,
                attribution,
                contributions,
                later,
                is_partial,
                holds_without,
            });
        }
        Some(Causes::new(self.replays.original(), &self.steps, conclusions))
    }

    /// Returns the attribution, and whether the expectation holds without each of its steps. If an expectation
    /// is unmet without all steps too, only a step that breaks its object is a cause.
    fn check_expectation(
        &mut self,
        index: usize,
        attribution: &Attribution,
    ) -> Result<(Attribution, bool), Interruption> {
        let mut holds = matches!(attribution, Attribution::Steps(_));
        for &step in attribution.steps() {
            holds = holds && self.without(index, &[step])?.holds;
        }
        let all_steps: Vec<usize> = self.steps.iter().map(|step| step.number).collect();
        let (problem, run) = (&self.problems[index], self.replays.original());
        let is_about_state = problem.written_expectation(run).is_some() && !problem.is_loss(run);
        let never_happens = problem.is_awaited(run) && *attribution == Attribution::NoStep
            || is_about_state
                && !holds
                && !attribution.is_undetermined()
                && self.without(index, &all_steps)?.is_present
                && self.without(index, &[])?.class.is_none();
        Ok((if never_happens { Attribution::NeverHappens } else { attribution.clone() }, holds))
    }

    fn is_budget_spent(&self) -> bool {
        self.steps.len() >= REPLAY_BUDGET && self.replayed.len() >= REPLAY_BUDGET
    }

    /// Returns the observations about the problem at `index` in a replay that omits these steps.
    fn without(&mut self, index: usize, omitted: &[usize]) -> Result<Sighting, Interruption> {
        let key = omitted.to_vec();
        if self.is_budget_spent() && !self.replayed.contains(&key) {
            return Err(Interruption::OverLimit);
        }
        let (problems, original) = (&self.problems, self.replays.original().clone());
        let examine = |replay: &Run, stop: SimTime, sightings: &mut Vec<Sighting>| {
            sightings.resize(problems.len(), Sighting::default());
            for (problem, sighting) in problems.iter().zip(sightings) {
                problem.examine(&original, replay, stop, sighting);
                sighting.missed_steps = self.named_pods.missed_steps(replay);
            }
        };
        let commands = self.steps.iter().filter(|command| omitted.contains(&command.number));
        let steps = commands.flat_map(|command| &command.steps);
        let variation = Variation::without(steps.map(|step| step.number));
        let sightings = self.replays.result(&variation, &self.stops, &examine)?;
        self.replayed.insert(key);
        let mut sighting = sightings.get(index).cloned().unwrap_or_default();
        if sighting.lost > 0 && !omitted.is_empty() && !self.problems[index].is_failure() {
            let lost_with = self.without(index, &[])?.lost;
            sighting.is_present = sighting.lost * 100 > lost_with * NEGLIGIBLE_LOSS_PERCENT;
        }
        if !sighting.is_present && !omitted.is_empty() && sighting.obstacles.is_any() {
            sighting.is_blind = sighting.has_new_obstacle(&self.without(index, &[])?);
        }
        Ok(sighting)
    }

    /// Finds the cause among `steps`. A partial search leaves only the steps that it has tried in that list.
    fn attribute(
        &mut self,
        index: usize,
        steps: &mut Vec<usize>,
    ) -> Result<Attribution, Interruption> {
        if !self.replays.can_afford(steps.len().min(REPLAY_BUDGET)) {
            return Err(Interruption::OverLimit);
        }
        if self.problems[index].is_diagnosed() && !self.without(index, &[])?.is_present {
            return Ok(Attribution::Unproven);
        }
        if self.steps.len() < REPLAY_BUDGET || steps.len() <= REPLAY_BUDGET / 4 {
            return self.compare_replays(index, steps);
        }
        let candidates = self.candidates(index, steps)?;
        let all_steps = std::mem::replace(steps, candidates);
        let attribution = self.compare_replays(index, steps)?;
        if !attribution.steps().is_empty() {
            return Ok(attribution);
        }
        let attribution = self.attribute_without_all(index, &all_steps)?;
        Ok(if attribution == Attribution::NoSingleStep {
            Attribution::OverBudget
        } else {
            attribution
        })
    }

    /// The steps that a partial search tries: the most recent ones and, unless one of them is needed, the step
    /// with which the problem first appears, which is found by bisection.
    fn candidates(&mut self, index: usize, steps: &[usize]) -> Result<Vec<usize>, Interruption> {
        let (older, recent) = steps.split_at(steps.len() - RECENT_STEPS);
        for &step in recent {
            if !has_problem(&self.without(index, &[step])?) {
                return Ok(recent.to_vec());
            }
        }
        let (mut healthy, mut broken) = (0, older.len());
        while broken - healthy > 1 {
            let kept = usize::midpoint(healthy, broken);
            if has_problem(&self.without(index, &steps[kept..])?) {
                broken = kept;
            } else {
                healthy = kept;
            }
        }
        Ok([&older[healthy..broken], recent].concat())
    }

    /// Finds the steps that account for at least a third of the lost requests, but not for all of them.
    fn contributions(
        &mut self,
        index: usize,
        steps: &[usize],
        attribution: &Attribution,
    ) -> Result<Vec<Contribution>, Interruption> {
        let mut found = Vec::new();
        if *attribution == Attribution::OverLimit
            || !self.problems[index].is_loss(self.replays.original())
        {
            return Ok(found);
        }
        let is_exact =
            self.problems[index].is_failure() || matches!(attribution, Attribution::HidingStep(_));
        for &step in steps {
            let (lost_with, lost_without) =
                (self.without(index, &[])?.lost, self.without(index, &[step])?.lost);
            if self.without(index, &[step])?.is_blind {
                continue;
            }
            let is_explained =
                attribution.steps().contains(&step) && (is_exact || lost_without == 0);
            if !is_explained
                && lost_with >= NOISE_THRESHOLD
                && lost_without * 3 <= lost_with * 2
                && !self.may_be_chance(index, step)?
            {
                found.push(Contribution { step, lost_without, lost_with });
            }
        }
        found.stable_sort_by_key(|contribution| contribution.lost_without);
        Ok(found)
    }

    fn compare_replays(
        &mut self,
        index: usize,
        steps: &[usize],
    ) -> Result<Attribution, Interruption> {
        let sightings = steps.iter().map(|step| self.without(index, &[*step]));
        let sightings = sightings.collect::<Result<Vec<_>, _>>()?;
        let positions = 0..steps.len();
        let mut needed: Vec<usize> = positions.filter(|at| disproves(&sightings[*at])).collect();
        // The step that creates an object is trivially required for each of its problems. It counts as a
        // cause only if the problem's other preconditions already hold.
        let creation = sightings.iter().rposition(|sighting| sighting.lacks_object);
        let is_last = creation.is_some() && needed.last() < creation.as_ref();
        if !needed.is_empty() && !is_last {
            let needed = self.without_repairs(index, steps, needed)?;
            return Ok(Attribution::Steps(needed.iter().map(|at| steps[*at]).collect()));
        }
        let original = self.without(index, &[])?;
        if let Some(creation) = creation
            && self.introduces(index, steps, creation, &original)?
        {
            needed.push(creation);
        }
        if !needed.is_empty() {
            return Ok(Attribution::Steps(needed.iter().map(|at| steps[*at]).collect()));
        }
        // If two steps break one object in different ways, omitting either one still leaves it broken.
        for (position, sighting) in sightings.iter().enumerate() {
            if !sighting.lacks_object
                && !is_same_class(sighting, &original)
                && self.introduces(index, steps, position, &original)?
            {
                return Ok(Attribution::HidingStep(steps[position]));
            }
        }
        // A step that creates a faulty object causes its losses, even if requests fail in another way without
        // it, as with the 503 of an Ingress with a wrong port and the 404 without that Ingress.
        let has_other_losses = |sighting: &Sighting| {
            sighting.lacks_faulty_object
                && sighting.loss_kinds.iter().all(|kind| !original.loss_kinds.contains(kind))
        };
        if let Some(position) = sightings.iter().rposition(has_other_losses) {
            return Ok(Attribution::HidingStep(steps[position]));
        }
        let attribution = self.attribute_without_all(index, steps)?;
        if attribution == Attribution::NoSingleStep && !sightings.iter().all(has_problem) {
            return Ok(Attribution::Unproven);
        }
        Ok(attribution)
    }

    /// Attributes a problem that remains whichever of `steps` is omitted.
    fn attribute_without_all(
        &mut self,
        index: usize,
        steps: &[usize],
    ) -> Result<Attribution, Interruption> {
        let bare = self.without(index, steps)?;
        if !has_problem(&bare) || !is_same_class(&bare, &self.without(index, &[])?) {
            return Ok(Attribution::NoSingleStep);
        }
        // A step after the failure may break the same expectation again, and so hide the first cause.
        let later = self.steps.iter().filter(|step| step.at > self.problems[index].at);
        let later: Vec<usize> = later.map(|step| step.number).collect();
        if !self.problems[index].is_failure()
            || self.without(index, &[steps, &later].concat())?.is_present
        {
            return Ok(Attribution::NoStep);
        }
        for &step in steps.iter().rev() {
            if self.without(index, &later)?.is_present
                && !self.without(index, &[&[step], &later[..]].concat())?.is_present
            {
                return Ok(Attribution::HidingStep(step));
            }
        }
        Ok(Attribution::NoSingleStep)
    }

    /// Removes the needed steps that only undo an earlier step, such as the scale-up after a scale to zero.
    /// Without both, the other needed steps still break a healthy object. Stopping an operator that a step
    /// installed is no such repair, because the object is never healthy without the operator.
    fn without_repairs(
        &mut self,
        index: usize,
        steps: &[usize],
        needed: Vec<usize>,
    ) -> Result<Vec<usize>, Interruption> {
        let mut kept = needed.clone();
        for &position in needed.iter().filter(|_| needed.len() > 1) {
            let earlier = (0..position).filter(|other| !needed.contains(other));
            let omitted: Vec<usize> = earlier.chain([position]).map(|at| steps[at]).collect();
            if omitted.len() == 1 || kept.len() == 1 {
                continue;
            }
            let is_repair = self.without(index, &omitted).and_then(|sighting| {
                Ok(has_problem(&sighting) && disproves(&self.without(index, steps)?))
            });
            match is_repair {
                Ok(is_repair) => kept.retain(|other| *other != position || !is_repair),
                Err(Interruption::Paused) => return Err(Interruption::Paused),
                Err(_) => break,
            }
        }
        Ok(kept)
    }

    /// Whether the step at `position` alone causes the problem, when run after the longest sequence of
    /// earlier steps that leaves the object healthy. False for a repair that only reveals an older problem.
    fn introduces(
        &mut self,
        index: usize,
        steps: &[usize],
        position: usize,
        original: &Sighting,
    ) -> Result<bool, Interruption> {
        for kept in (0..=position).rev() {
            let before = self.without(index, &steps[kept..])?;
            if !has_problem(&before) && (before.lacks_object || !before.is_blind) {
                let others = [&steps[kept..position], &steps[position + 1..]].concat();
                let sighting = self.without(index, &others)?;
                return Ok(has_problem(&sighting) && is_same_class(&sighting, original));
            }
        }
        Ok(false)
    }
}

fn has_problem(sighting: &Sighting) -> bool {
    sighting.is_present && !sighting.lacks_object
}

/// Whether a replay could have shown the problem, and does not have it.
fn disproves(sighting: &Sighting) -> bool {
    !sighting.is_present && !sighting.lacks_object && !sighting.is_blind
}

/// Whether two problems have the same class. An unclassified problem matches every class.
fn is_same_class(left: &Sighting, right: &Sighting) -> bool {
    left.class.zip(right.class).is_none_or(|(left, right)| left == right)
}
