//! Finds the changes that would have helped a run that fails or loses requests.
//!
//! A change that does not act on the diagnosed field or timeout must also help with the next seed, where saving one
//! or two requests does not count. If no change suffices alone, the corrections and the helpful commands are
//! replayed together.
//!
//! Invariant: every remedy has been replayed exactly as it is printed, and its effect is the measured one.
//!
//! | File | Contents |
//! |---|---|
//! | `candidates` | the changes that are worth a replay, and when to apply them |
//! | `corrections` | other values for the ports, labels, names, keys and limits that the diagnosis compared |
//! | `similar_names` | whether a name, key or label misspells another one or stands for it |
//! | `settings` | shorter values for the settings behind the waits |
//! | `scope` | the requests and objects that a remedy for a subject must improve |
//! | `measurement` | what a replay is judged by, and whether a change helps |
//! | `divergence` | the time from which a replay differs from the original run |
//! | `report` | the remedies and their sentences |

mod candidates;
mod corrections;
mod divergence;
mod measurement;
mod report;
mod scope;
mod settings;
mod similar_names;

use crate::ask::survey::WorkloadId;
use crate::kernel::{OrderedSet, SimTime, StableSort as _};
use crate::narration::explanation::{Subject, top_level_owner};
use crate::runner::{Interruption, Replays, Run, RunOptions, Variation};

use candidates::{Candidate, Change};
use measurement::{Measurement, faulty_objects};
pub use report::{Remedies, Remedy};
use scope::Scope;

/// The maximum number of remedies in a result.
const MAX_REMEDIES: usize = 3;
/// The maximum number of candidates that are replayed. The most specific ones come first.
const MAX_CANDIDATES: usize = 10;

/// The data that the remedy search collects from one replay.
#[derive(Clone, Debug, Default)]
struct Reading {
    measurement: Measurement,
    candidates: Vec<Candidate>,
    /// The unhealthy objects at each time at which the original run has a problem.
    unhealthy: OrderedSet<(SimTime, WorkloadId)>,
}

impl Reading {
    fn record_health(run: &Run, at: SimTime, reading: &mut Reading) {
        reading.unhealthy.extend(faulty_objects(run).into_iter().map(|object| (at, object)));
    }
}

/// An incremental search for remedies.
#[derive(Clone, Debug)]
pub(super) struct RemedySearch {
    subject: Subject,
    scope: Scope,
    /// Whether the question is about a pod that has not started.
    is_about_pending_pod: bool,
    /// The measurement of the unchanged run, once it is known.
    baseline: Option<Measurement>,
    /// The candidates, once they are known.
    candidates: Option<Vec<Candidate>>,
    replays: Replays<Reading>,
    /// The replays with the next seed, once a candidate needs them.
    second_seed: Option<Replays<Measurement>>,
}

impl RemedySearch {
    /// Prepares the search for changes that help `subject`. They are evaluated over the whole run, even if
    /// `run` has not finished.
    pub(super) fn new(run: &Run, subject: Subject) -> RemedySearch {
        let is_about_pending_pod = scope::is_about_pending_pod(run, &subject);
        // Use the owner: pods differ in a replay, and this pod may not exist when the problem begins.
        let subject = if let Subject::Object(kind, key) = subject {
            let (kind, key) = top_level_owner(run, (kind, key));
            Subject::Object(kind, key)
        } else {
            subject
        };
        let scope = Scope::of(run, &subject);
        RemedySearch {
            subject,
            scope,
            is_about_pending_pod,
            baseline: None,
            candidates: None,
            replays: Replays::new(run),
            second_seed: None,
        }
    }

    /// Replays at most `events` events. Returns the result if the search has ended.
    pub(super) fn advance(&mut self, events: u64) -> Option<Remedies> {
        self.replays.allow(events);
        self.second_seed.iter_mut().for_each(|replays| replays.allow(events));
        let mut found = Remedies { has_subject: self.scope != Scope::Run, ..Remedies::default() };
        match self.search(&mut found) {
            Ok(()) => {}
            Err(Interruption::Paused) => return None,
            // Report the event limit only if the baseline was measured. Otherwise the run may need no remedy.
            Err(_) => found.is_limited = self.baseline.is_some(),
        }
        found.remedies.stable_sort_by_key(Remedy::rank);
        found.remedies.truncate(MAX_REMEDIES);
        Some(found)
    }

    fn measure(&mut self, variation: &Variation) -> Result<Measurement, Interruption> {
        let (end, scope) = (self.replays.original().plan().until, &self.scope);
        let examine = |run: &Run, _: SimTime, reading: &mut Reading| {
            reading.measurement = Measurement::of(run, scope)
        };
        Ok(self.replays.result(variation, &[end], &examine)?.measurement)
    }

    fn find_baseline(&mut self) -> Result<Measurement, Interruption> {
        let (original, subject, scope) = (self.replays.original(), &self.subject, &self.scope);
        // If the run has problems only at its end, collect the candidates during this replay.
        let examine = |run: &Run, _: SimTime, reading: &mut Reading| {
            reading.measurement = Measurement::of(run, scope);
            candidates::collect(run, subject, &mut reading.candidates);
        };
        let end = [original.plan().until];
        let baseline = match &self.baseline {
            Some(baseline) => baseline.clone(),
            None if original.is_over() => Measurement::of(original, scope),
            None => self.replays.result(&Variation::default(), &end, &examine)?.measurement,
        };
        Ok(self.baseline.insert(baseline).clone())
    }

    /// Collects the candidates from the states in which the run has its problems.
    fn find_candidates(&mut self, baseline: &Measurement) -> Result<Vec<Candidate>, Interruption> {
        if let Some(candidates) = &self.candidates {
            return Ok(candidates.clone());
        }
        let (subject, moments) = (&self.subject, &baseline.problem_times);
        let examine = |run: &Run, at: SimTime, reading: &mut Reading| {
            Reading::record_health(run, at, reading);
            candidates::collect(run, subject, &mut reading.candidates);
        };
        let (original, mut reading) = (self.replays.original(), Reading::default());
        if moments[..] == [original.now()] {
            examine(original, original.now(), &mut reading);
        } else {
            reading = self.replays.result(&Variation::default(), moments, &examine)?;
        }
        reading.candidates.retain(|one| !(self.is_about_pending_pod && one.needs_running_pod()));
        reading.candidates.stable_sort_by_key(|candidate| candidate.priority);
        reading.candidates.truncate(MAX_CANDIDATES);
        Ok(self.candidates.insert(reading.candidates).clone())
    }

    fn search(&mut self, found: &mut Remedies) -> Result<(), Interruption> {
        let baseline = self.find_baseline()?;
        found.has_failed = baseline.has_failed();
        if !baseline.needs_remedy() {
            return Ok(());
        } else if !self.replays.can_afford(2) {
            return Err(Interruption::OverLimit);
        }
        let (mut combined, mut is_corrected) = (Vec::<Change>::new(), false);
        for candidate in self.find_candidates(&baseline)? {
            // Skip more general changes once correcting a field has fixed every problem.
            if !candidate.is_correction() && is_corrected {
                break;
            }
            let mut best: Option<(Remedy, &Change)> = None;
            for change in &candidate.alternatives {
                found.tried += 1;
                let remedy = self.try_changes(std::slice::from_ref(change), &baseline)?;
                if let Some(remedy) = remedy
                    && best.as_ref().is_none_or(|(best, _)| remedy.rank() < best.rank())
                    && (candidate.is_diagnosed || self.helps_with_second_seed(&remedy)?)
                {
                    best = Some((remedy, change));
                }
                // Try a larger change only if the original run failed and no alternative suffices yet.
                if !baseline.has_failed() || best.as_ref().is_some_and(|(best, _)| best.suffices) {
                    break;
                }
            }
            is_corrected |= candidate.is_correction()
                && best.as_ref().is_some_and(|(best, _)| best.suffices && best.lost_in_scope == 0);
            // Keep a correction that does not help alone, because a second fault may mask its effect.
            let correction = candidate.alternatives.first().filter(|_| candidate.is_correction());
            let change = best.as_ref().map(|(_, change)| *change).or(correction);
            combined.extend(change.filter(|change| change.is_command()).cloned());
            found.remedies.extend(best.map(|(remedy, _)| remedy));
        }
        let is_solved =
            |remedy: &Remedy| remedy.suffices || remedy.lost == 0 && !baseline.has_failed();
        if combined.len() > 1 && !found.remedies.iter().any(is_solved) {
            found.tried += 1;
            let best = found.remedies.iter().map(Remedy::rank).min();
            let remedy = self.try_changes(&combined, &baseline)?;
            found
                .remedies
                .extend(remedy.filter(|remedy| best.is_none_or(|best| remedy.rank() < best)));
        }
        Ok(())
    }

    fn helps_with_second_seed(&mut self, remedy: &Remedy) -> Result<bool, Interruption> {
        let (original, scope) = (self.replays.original(), &self.scope);
        let Some(replays) = &mut self.second_seed else {
            let seed = Some(original.sim().seed().wrapping_add(1));
            let options = RunOptions { seed, ..RunOptions::default() };
            let Ok(mut run) = Run::new(original.plan().clone(), options) else { return Ok(false) };
            original.actions().iter().for_each(|(at, action)| run.act_at(at, action.clone()));
            self.second_seed = Some(Replays::new(&run));
            // The next call of `advance` gives these replays their events.
            return Err(Interruption::Paused);
        };
        let examine =
            |run: &Run, _: SimTime, result: &mut Measurement| *result = Measurement::of(run, scope);
        let end = [original.plan().until];
        let before = replays.result(&Variation::default(), &end, &examine)?;
        Ok(!before.has_only_stray_losses()
            && replays.result(&remedy.variation(), &end, &examine)?.is_better_than(&before))
    }

    /// Replays some changes, and returns them as a remedy if they help.
    fn try_changes(
        &mut self,
        changes: &[Change],
        baseline: &Measurement,
    ) -> Result<Option<Remedy>, Interruption> {
        let variation = candidates::to_variation(changes);
        let measurement = self.measure(&variation)?;
        if !measurement.improves_on(baseline) {
            return Ok(None);
        }
        // A written expectation may require an outage, which a change can cause without saving any request.
        let (original, times) = (self.replays.original(), &baseline.problem_times);
        let is_transient = times.iter().any(|at| *at < original.plan().until);
        if is_transient
            && !original.plan().expects_health
            && !measurement.saves_requests_of(baseline)
        {
            let before =
                self.replays.result(&Variation::default(), times, &Reading::record_health)?;
            let after = self.replays.result(&variation, times, &Reading::record_health)?;
            if !after.unhealthy.is_subset(&before.unhealthy) {
                return Ok(None);
            }
        }
        // Any change of a pod template replaces the pods, which may by chance land on a node that does not fail.
        // So the change must also be better than a mere restart at the same time.
        if let Some(restart) = candidates::equivalent_restart(changes)
            && !measurement.is_better_than(&self.measure(&restart)?)
        {
            return Ok(None);
        }
        Ok(Some(Remedy::new(changes, &self.scope, baseline, &measurement)))
    }
}
