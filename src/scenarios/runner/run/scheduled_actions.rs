//! Schedules a run's actions: applying manifests, running steps, setting bookmarks and ending faults.

use std::ops::RangeInclusive;

use crate::etcd_properties;
use crate::kernel::{ChunkedList, EventId, OrderedMap, OrderedSet, SimTime, Span};
use crate::missed_steps::{ExecutedStep, Preconditions};
use crate::observe::CommittedState;
use crate::scenario::context::{DeferredAction, FaultEnding, StepContext};
use crate::scenario::plan::APPLY_AT;
use crate::scenario::steps::Action;
use crate::simulation_texts::Lang;

use super::Run;
use super::expectation_inputs::BegunStep;

#[derive(Clone, Debug)]
pub(super) enum AgendaEntry {
    /// Runs one of the plan's `kubectl apply` commands. Holds the command's index and the start time of the
    /// previous command.
    Apply(usize, SimTime),
    /// A plan step, by index.
    Step(usize),
    /// A user action, by index.
    Action(usize),
    /// A timed bookmark, by index.
    Bookmark(usize),
    /// A deferred action that ends or continues an earlier step, and the number of that step. The plan's steps
    /// are numbered first, and then the user's actions.
    Later(DeferredAction, Option<usize>),
    /// Wakes a waiting `kubectl` step.
    Wake,
}

/// The priority of actions that are scheduled for the same time. It is independent of insertion order, so a
/// user action runs in the same order as an equivalent scenario step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AgendaPriority {
    /// The priority for applying the plan's manifests.
    Apply,
    /// The priority for steps. The plan's steps run in order, followed by user actions.
    Step,
    Bookmark,
    /// The priority for deferred actions that end or continue earlier steps.
    Later,
}

/// The parts of the plan that have been executed.
#[derive(Clone, Debug, Default)]
pub(super) struct ExecutionLog {
    steps: ChunkedList<ExecutedStep>,
    /// The events that each user action created, with its number as a step.
    actions: ChunkedList<(usize, RangeInclusive<EventId>)>,
    /// The events that a step created when it was retried or repeated, with the number of that step.
    retries: ChunkedList<(usize, RangeInclusive<EventId>)>,
    /// The same for the other deferred actions, which continue or end a fault.
    continuations: ChunkedList<(usize, RangeInclusive<EventId>)>,
    /// The steps and the user actions, in the order in which they began.
    pub(super) begun: ChunkedList<BegunStep>,
    /// The events that started the initial `kubectl apply` commands.
    pub(super) applies: Vec<EventId>,
    /// When each trial Job began, by the index of its step.
    pub(super) trial_starts: OrderedMap<usize, SimTime>,
}

impl AgendaEntry {
    fn priority(&self) -> AgendaPriority {
        match self {
            AgendaEntry::Apply(..) => AgendaPriority::Apply,
            AgendaEntry::Step(_) | AgendaEntry::Action(_) => AgendaPriority::Step,
            AgendaEntry::Bookmark(_) => AgendaPriority::Bookmark,
            AgendaEntry::Later(..) | AgendaEntry::Wake => AgendaPriority::Later,
        }
    }
}

impl Run {
    pub(super) fn fill_agenda(&mut self) {
        let plan = self.plan.clone();
        if !plan.objects.is_empty() {
            self.schedule(APPLY_AT, AgendaEntry::Apply(0, APPLY_AT));
        }
        for (number, step) in plan.steps.iter().enumerate() {
            self.schedule(step.at, AgendaEntry::Step(number));
        }
        for (number, bookmark) in plan.bookmarks.iter().enumerate() {
            if let Some(at) = &bookmark.at {
                self.schedule(SimTime::ZERO + at.value.0, AgendaEntry::Bookmark(number));
            }
        }
    }

    /// Enables all etcd property checks from now on, even if the plan does not need them.
    pub fn check_etcd(&mut self) {
        if let Some(observation) = &mut self.observation {
            observation.enable_etcd_checks(self.sim.world());
        }
    }

    fn check_etcd_for(&mut self, action: &Action) {
        if etcd_properties::needs_checks(action) {
            self.check_etcd();
        }
    }

    pub(super) fn schedule(&mut self, at: SimTime, due: AgendaEntry) {
        self.entries += 1;
        self.agenda.insert((at, due.priority(), self.entries), due);
    }

    pub(crate) fn executed_steps(&self) -> impl Iterator<Item = &ExecutedStep> {
        self.executed.steps.iter()
    }

    pub(crate) fn executed_actions(
        &self,
    ) -> impl Iterator<Item = &(usize, RangeInclusive<EventId>)> {
        self.executed.actions.iter()
    }

    pub(crate) fn executed_retries(
        &self,
    ) -> impl Iterator<Item = &(usize, RangeInclusive<EventId>)> {
        self.executed.retries.iter()
    }

    /// The events of a step and of all its deferred actions.
    pub(crate) fn events_of_step(
        &self,
        step: &ExecutedStep,
    ) -> impl Iterator<Item = RangeInclusive<EventId>> {
        let deferred = self.executed.retries.iter().chain(self.executed.continuations.iter());
        let of_step = deferred.filter(|(number, _)| *number == step.number);
        std::iter::once(step.events.clone()).chain(of_step.map(|(_, events)| events.clone()))
    }

    /// The times of the plan's steps that have run and found what they act on.
    #[doc(hidden)]
    pub fn effective_step_times(&self) -> OrderedSet<SimTime> {
        let effective = self.executed_steps().filter(|step| !step.has_missed(self));
        effective.filter_map(|step| Some(self.plan.steps.get(step.number)?.at)).collect()
    }

    pub(crate) fn initial_applies(&self) -> &[EventId] {
        &self.executed.applies
    }

    /// Whether the action was deferred and is still waiting to be retried.
    pub(crate) fn is_retrying(&self, action: &Action) -> bool {
        self.agenda.values().any(|entry| {
            matches!(entry, AgendaEntry::Later(DeferredAction::Act(retry), _) if **retry == *action)
        })
    }

    /// If nothing matches the target of a step that is about to run, says so.
    pub fn describe_missing_target(&self, action: &Action, lang: Lang) -> Option<String> {
        // The first two wait for their container. Whether a static pod exists depends on the earlier steps.
        if matches!(
            action,
            Action::ContainerCrash(_) | Action::Write(_) | Action::RemoveManifest(_)
        ) {
            return None;
        }
        let (mut sim, mut active) = (self.sim.clone(), self.active.clone());
        let cx = StepContext::new(&mut sim, &mut active, &[]);
        // A partition takes effect as long as each side has one target.
        if let Action::Partition(step) = action
            && [&step.a, &step.b]
                .iter()
                .all(|side| side.iter().any(|one| !cx.sites(&one.value).is_empty()))
        {
            return None;
        }
        let unobserved = CommittedState::default();
        let model = self.observation.as_ref().map_or(&unobserved, |observation| &observation.model);
        let preconditions = Preconditions { cx: &cx, model, plan: &self.plan, earlier: &[] };
        preconditions.find_miss(action)?.describe_missing_target(lang)
    }

    /// Executes a step of the plan, and records whether its arguments and its target are in order.
    fn execute_step(&mut self, number: usize) -> Vec<(Span, DeferredAction)> {
        let plan = self.plan.clone();
        let (step, earlier) = (&plan.steps[number], &plan.steps[..number]);
        let miss = self.observation.as_ref().and_then(|observation| {
            let cx = StepContext::new(&mut self.sim, &mut self.active, &[]);
            Preconditions { cx: &cx, model: &observation.model, plan: &plan, earlier }
                .find_miss(&step.action.value)
        });
        let first = EventId(self.sim.last_event().0 + 1);
        self.begin_request((&step.action.value, &step.objects), None);
        let follow_ups = self.step_context(&step.objects).act(&step.action.value);
        let events = first..=self.sim.last_event();
        if let Some(observation) = &mut self.observation {
            observation.steps.record_execution(number, events.clone());
        }
        self.executed.steps.push(ExecutedStep { number, events, miss });
        follow_ups
    }

    /// Executes a deferred action. The events of a retry, and of the end of a shutdown, are recorded as those of
    /// its step.
    fn execute_follow_up(
        &mut self,
        follow_up: DeferredAction,
        step: Option<usize>,
    ) -> Vec<(Span, DeferredAction)> {
        let is_retry = matches!(
            follow_up,
            DeferredAction::Act(_) | DeferredAction::End(_, FaultEnding::PowerOff(_))
        );
        let first = EventId(self.sim.last_event().0 + 1);
        let follow_ups = self.step_context(&[]).go_on(follow_up);
        let events = first..=self.sim.last_event();
        if let Some(step) = step
            && !events.is_empty()
        {
            let ExecutionLog { retries, continuations, .. } = &mut self.executed;
            let list = if is_retry { retries } else { continuations };
            list.push((step, events));
        }
        follow_ups
    }

    pub(super) fn execute_next(&mut self) {
        let Some(((at, _, _), due)) = self.agenda.pop_first() else { return };
        let impact = self.announce_step(&due);
        let first = EventId(self.sim.last_event().0 + 1);
        let mut step = None;
        let follow_ups = match due {
            AgendaEntry::Apply(number, before) => {
                self.run_initial_apply(at, (number, before));
                Vec::new()
            }
            AgendaEntry::Step(number) if self.postpone_trial(number) => Vec::new(),
            AgendaEntry::Step(number) => {
                step = Some(number);
                self.execute_step(number)
            }
            AgendaEntry::Action(number) => {
                step = Some(self.plan.steps.len() + number);
                let entry = self.actions.get(number).expect("a scheduled action exists");
                self.check_etcd_for(&entry.action);
                self.begin_request((&entry.action, &entry.objects), Some(number));
                let follow_ups = self.step_context(&entry.objects).act(&entry.action);
                let events = first..=self.sim.last_event();
                self.executed.actions.push((self.plan.steps.len() + number, events));
                follow_ups
            }
            AgendaEntry::Bookmark(number) => {
                self.mark_bookmark_reached(number);
                Vec::new()
            }
            AgendaEntry::Wake => Vec::new(),
            AgendaEntry::Later(follow_up, number) => {
                step = number;
                self.execute_follow_up(follow_up, number)
            }
        };
        if let Some(impact) = impact {
            self.executed.begun.push(BegunStep {
                at,
                impact,
                events: first..=self.sim.last_event(),
            });
        }
        for (span, follow_up) in follow_ups {
            self.schedule(at + span, AgendaEntry::Later(follow_up, step));
        }
        self.flush();
    }
}
