//! The outcomes of a run's expectations, including the requests that are still in flight at its end.

use crate::api::{Object, Pod, Str};
use crate::final_health::jobs::{JobState, job_state};
use crate::final_health::services::completed_backend;
use crate::final_health::stale_status::is_down_with_node;
use crate::judge::{ExpectationEvaluator, ExpectationOutcome, MissingSample, SlowRequests};
use crate::kernel::{SimTime, Span};
use crate::observe::Observation;
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::verdict::InputKind;
use crate::verdict::expectation_subject::subject_of;

use super::Run;

/// How long a copy of a finished run waits for the requests in flight.
const GRACE_PERIOD: Span = Span::secs(10);

/// The number of simulation steps between two checks for an expectation that is certain to fail. The check is
/// not made after every step, because counting Events is slower than a step.
const FAILURE_POLL_STEPS: usize = 2_048;

/// Whether some containers of a pod have completed for good, and the others are ready.
fn is_partly_completed(pod: &Pod) -> bool {
    // Do not rely on `is_well` alone. On an unreachable node the container statuses stay ready, and only the pod's
    // `Ready` condition changes.
    let statuses = &pod.status.container_statuses;
    pod.is_well() && statuses.iter().any(|status| status.state.terminated.is_some())
}

impl Run {
    /// Runs until an expectation is certain to fail, and returns its index. `None` does not imply that the
    /// run passes. Only the report of [`Run::finish`] shows that.
    #[doc(hidden)]
    pub fn play_until_failure(&mut self) -> Option<usize> {
        loop {
            let failure = self.evaluator.find_certain_failure(self.now(), self.seen()?);
            if failure.is_some() || !(0..FAILURE_POLL_STEPS).all(|_| self.step()) {
                return failure;
            }
        }
    }

    /// The slow requests of the expectation at index `number`, if they violate its latency bound.
    #[doc(hidden)]
    pub fn slow_requests(&self, number: usize) -> Option<SlowRequests> {
        self.evaluator.slow_requests(number)
    }

    /// The outcome of each expectation if the run ended now. Cheaper than a full report.
    #[doc(hidden)]
    pub fn outcomes(&self) -> Vec<ExpectationOutcome> {
        if let Some(report) = self.final_report.get() {
            return report.outcomes.clone();
        }
        self.evaluate_expectations()
    }

    pub(super) fn evaluate_expectations(&self) -> Vec<ExpectationOutcome> {
        let Some(observation) = self.seen() else { return Vec::new() };
        let mut evaluator = self.evaluator.clone();
        if let Some(later) = self.finish_client_requests() {
            evaluator.copy_request_counters(&later.evaluator);
        }
        let mut outcomes = evaluator.outcomes_at(self.now(), observation);
        self.guarantees.iter().for_each(|guarantees| {
            guarantees.write_outcomes(&self.sim, observation, &mut outcomes)
        });
        let input = InputKind::of(&self.plan);
        for (expectation, outcome) in self.plan.expect.iter().zip(&mut outcomes) {
            if self.ends_before_window(&expectation.value) {
                // The run ended before the expectation's time window began, so nothing violated it. The
                // verdict reports it as untested.
                *outcome = ExpectationOutcome::Held(None);
            } else if input == InputKind::Manifests
                && outcome.is_broken()
                && let Some(id) = subject_of(&expectation.value)
                && let Some((uid, Some(_))) = observation.outcomes.applied.get(&id)
                && observation.outcomes.excused.contains(uid)
            {
                // An implicit expectation ends when its object has completed or a step deletes it.
                *outcome = ExpectationOutcome::Held(None);
            } else if input == InputKind::Manifests
                && outcome.is_broken()
                && let Some((kind, key)) = subject_of(&expectation.value)
                && let Some(object) = observation.model.get(kind, &key)
                && self.is_healthy_without_readiness(object, observation)
            {
                *outcome = ExpectationOutcome::Held(None);
            } else if outcome.is_broken()
                && subject_of(&expectation.value)
                    .is_some_and(|id| is_down_with_node(self, input, &id))
            {
                *outcome = ExpectationOutcome::Held(None);
            }
        }
        outcomes
    }

    /// Whether an object is healthy in a way that the predicate of its implicit expectation cannot express.
    fn is_healthy_without_readiness(&self, object: &Object, observation: &Observation) -> bool {
        if let Object::Job(job) = object {
            // A Job without a ready pod may be making progress.
            !matches!(job_state(self, InputKind::Manifests, job), JobState::Failed(_))
        } else if let Object::Pod(pod) = object {
            is_partly_completed(pod)
        } else if let Object::Service(service) = object {
            completed_backend(service, observation).is_some()
        } else {
            false
        }
    }

    pub(crate) fn evaluator(&self) -> &ExpectationEvaluator {
        &self.evaluator
    }

    /// What the expectation at index `number` had no sample of. A request in flight at the end can still be one.
    pub(crate) fn missing_sample(&self, number: usize) -> Option<MissingSample> {
        let missing = self.evaluator.missing_sample(number, self.now(), self.seen()?)?;
        let expectation = &self.plan.expect.get(number)?.value;
        if self.requests_in_flight(expectation, self.now()) == 0 {
            return Some(missing);
        }
        let later = self.finish_client_requests()?;
        later.evaluator.missing_sample(number, later.now(), later.seen()?)
    }

    /// Returns a client that meets `p99_at_least` in the expectation at index `number` only through timeouts. The
    /// requests in flight at the end count, as they do for the outcome.
    pub(crate) fn client_slow_only_by_timeouts(&self, number: usize) -> Option<Str> {
        let later = self.finish_client_requests();
        later.as_ref().unwrap_or(self).evaluator.client_slow_only_by_timeouts(number).cloned()
    }

    pub(crate) fn ends_before_window(&self, expectation: &Expectation) -> bool {
        let start = SimTime::ZERO + expectation.begins().0;
        start > SimTime::ZERO && start >= self.plan.until.max(self.now())
    }

    /// The number of unfinished requests that began in the expectation's window and before `end`.
    pub(crate) fn requests_in_flight(&self, expectation: &Expectation, end: SimTime) -> usize {
        let Expectation::Requests(spec) = expectation else { return 0 };
        let until = spec.until.as_ref().map_or(end, |until| end.min(SimTime::ZERO + until.value.0));
        let window = SimTime::ZERO + spec.from.value.0..until;
        let clients = self.sim.world().clients().iter().filter(|traffic| {
            spec.traffic.as_ref().is_none_or(|name| name.value == traffic.client().name.as_str())
        });
        clients
            .flat_map(|traffic| traffic.under_way(self.now()))
            .filter(|(_, _, sent)| window.contains(sent))
            .count()
    }

    /// The number of requests from the expectation's window that are still unfinished after the grace period.
    pub(crate) fn requests_without_result(&self, expectation: &Expectation) -> usize {
        let may_outlast = self.plan.traffic.iter().any(|traffic| traffic.timeout.0 > GRACE_PERIOD)
            && self.requests_in_flight(expectation, self.now()) > 0;
        let later = may_outlast.then(|| self.finish_client_requests()).flatten();
        later.map_or(0, |later| later.requests_in_flight(expectation, self.now()))
    }

    /// Continues a copy of a finished run until the in-flight requests that its expectations cover have
    /// ended. Using a copy leaves the run and its digest unchanged. Returns `None` if there are no such
    /// requests.
    fn finish_client_requests(&self) -> Option<Run> {
        let end = self.now();
        let is_waiting = |run: &Run| {
            self.plan.expect.iter().any(|expected| run.requests_in_flight(&expected.value, end) > 0)
        };
        let mut later = (end >= self.plan.until && is_waiting(self)).then(|| self.clone())?;
        later.evaluator.end_request_windows(end);
        while is_waiting(&later) && later.step_until(end + GRACE_PERIOD) {}
        Some(later)
    }
}
