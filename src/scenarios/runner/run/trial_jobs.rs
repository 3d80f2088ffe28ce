//! Decides when the trial Job of a CronJob starts in a run of plain manifests.

use crate::api::pod::RestartPolicy;
use crate::api::{Object, Str};
use crate::kernel::{SimTime, Span};
use crate::runtime::PodActivity;
use crate::scenario::default_scenario::{is_healthy, should_have_pods, trial_of};
use crate::scenario::source_from_arguments::with_step_time;

use super::Run;
use super::scheduled_actions::AgendaEntry;

const POLL_INTERVAL: Span = Span::secs(1);

impl Run {
    /// Postpones the step if it is a trial Job that still has to wait for other workloads. It waits at most
    /// until half time.
    pub(super) fn postpone_trial(&mut self, number: usize) -> bool {
        let (now, half) = (self.now(), SimTime::from_secs(self.plan.until.as_secs() / 2));
        if trial_of(&self.plan, &self.plan.steps[number]).is_none() {
            return false;
        }
        let waits = now < half && !self.are_workloads_ready();
        if waits {
            self.schedule(now + POLL_INTERVAL, AgendaEntry::Step(number));
        } else {
            self.executed.trial_starts.insert(number, now);
        }
        waits
    }

    /// Reads the cluster instead of the observation, because observing a run must not change it.
    fn are_workloads_ready(&self) -> bool {
        let world = self.sim.world();
        let is_ready = |object: &Object| {
            is_healthy(object)
                || object.progress().is_some_and(|progress| progress.wanted == 0)
                || matches!(object, Object::Pod(pod) if pod.is_terminal())
                || matches!(object, Object::Job(job) if job.is_finished() || job.status.ready > Some(0))
        };
        let mut workloads = (self.plan.objects.iter())
            .filter(|object| should_have_pods(object))
            .filter_map(|object| world.find(object.kind(), &object.key()));
        // A pod without a readiness probe is ready before its program listens.
        let is_starting = |node: &Str| {
            let mut pods =
                world.runtime(node).into_iter().flat_map(|runtime| runtime.aboard(self.now()));
            pods.any(|(pod, activity)| {
                pod.spec.restart_policy == RestartPolicy::Always
                    && matches!(activity, PodActivity::Starts(_))
            })
        };
        workloads.all(|object| is_ready(&object)) && !world.node_names().any(is_starting)
    }

    /// The time at which a step of the plan ran, or else the earliest time at which it will.
    pub(crate) fn step_time(&self, number: usize) -> SimTime {
        self.executed.trial_starts.get(&number).copied().unwrap_or(self.plan.steps[number].at)
    }

    /// The number of trial Jobs that have begun.
    #[doc(hidden)]
    pub fn trial_count(&self) -> usize {
        self.executed.trial_starts.len()
    }

    /// Gives the trial Jobs in this run's scenario source the times at which they began. A copy of the run is
    /// played on to find the time of one that is still waiting.
    #[doc(hidden)]
    pub fn with_trial_times(&self, source: &str) -> String {
        let mut run = std::borrow::Cow::Borrowed(self);
        let steps = self.plan.steps.iter().enumerate();
        let trials = steps.filter(|(_, step)| trial_of(&self.plan, step).is_some());
        trials.fold(source.to_owned(), |text, (number, step)| {
            while !run.executed.trial_starts.contains_key(&number) && run.to_mut().step() {}
            with_step_time(&text, step, run.step_time(number)).unwrap_or(text)
        })
    }
}
