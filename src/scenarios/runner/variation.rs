//! Runs a scenario again with a change. Causes, remedies, `ask`, the review of incidents and the dashboard's
//! forks all describe their change as a [`Variation`].
//!
//! Invariant: a variation produces the same run as making the same edit in the scenario file.
//!
//! The searches for causes and for remedies start and cache their replays through `replays.rs`. The trials of `prova
//! ask` and the review of a learner's repair use `Variation` only to edit a plan. The review has its own search and
//! cache.
//!
//! Any change to a run shifts its random latencies, so two replays can differ by a few lost requests for no other
//! reason. Each search sets how large a difference must be to count: see `narration/explanation/causes/chance.rs`,
//! `ask/run_remedies/measurement.rs` and `course/review/effects.rs`.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::kernel::{EventId, OrderedSet, SimTime, StableSort as _};
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::settings::assign_setting;
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::spanned::Spanned;

use super::action_journal::{UserAction, UserActions};
use super::run::{Run, RunOptions};

/// The differences between a run and its replay. The default changes nothing.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Variation {
    /// The numbers of the steps to leave out. The plan's steps are numbered first, and then the user's actions.
    pub omitted: OrderedSet<usize>,
    /// The name and the new value of a setting.
    pub setting: Option<(String, String)>,
    /// The steps to add, with their times.
    pub added: Vec<(SimTime, UserAction)>,
}

impl Variation {
    /// Leaves out the steps with these numbers.
    pub fn without(steps: impl IntoIterator<Item = usize>) -> Variation {
        Variation { omitted: steps.into_iter().collect(), ..Variation::default() }
    }

    /// Changes a setting from the start of the run.
    pub fn with_setting(name: String, value: String) -> Variation {
        Variation { setting: Some((name, value)), ..Variation::default() }
    }

    /// Adds steps.
    pub fn with_steps(added: Vec<(SimTime, UserAction)>) -> Variation {
        Variation { added, ..Variation::default() }
    }

    /// Returns the changed plan.
    pub fn apply(&self, plan: &Plan) -> Plan {
        let kept = plan.steps.iter().enumerate().filter(|(number, _)| self.keeps(*number));
        let added = self.added.iter().map(|(at, step)| PlannedStep {
            at: *at,
            action: Spanned::bare(step.action.clone()),
            objects: step.objects.clone(),
            note: String::new(),
        });
        let mut steps: Vec<PlannedStep> = kept.map(|(_, step)| step.clone()).chain(added).collect();
        steps.stable_sort_by_key(|step| step.at);
        let mut changed = Plan { steps, ..plan.clone() };
        if let Some((name, value)) = &self.setting {
            assign_setting(&mut changed.cluster.settings, name, value);
        }
        changed
    }

    /// Schedules the added steps in a copy of a run that has not reached them yet. This avoids a second start
    /// of the cluster, but cannot leave out a step or change a setting.
    pub fn schedule_in(self, run: &mut Run) {
        assert!(self.omitted.is_empty() && self.setting.is_none(), "these need a new run");
        self.added.into_iter().for_each(|(at, step)| run.act_at(at, step));
    }

    fn keeps(&self, number: usize) -> bool {
        !self.omitted.contains(&number)
    }

    /// The user actions of `original` that the replay keeps.
    pub(super) fn kept_actions(&self, original: &Run) -> UserActions {
        original.actions().filtered(|index| self.keeps(original.plan().steps.len() + index))
    }

    /// Starts the replay of `original` at time zero, with the same seed.
    pub(super) fn start(&self, original: &Run) -> Option<Run> {
        self.start_until(original, original.plan().until)
    }

    /// Starts the replay of `original` at time zero, with the same seed and another end time.
    pub fn start_until(&self, original: &Run, until: SimTime) -> Option<Run> {
        let options = RunOptions { seed: Some(original.sim().seed()), observe: true };
        let plan = Plan { until, ..self.apply(original.plan()) };
        let mut replay = Run::new(Arc::new(plan), options).ok()?;
        replay.sync_actions(&self.kept_actions(original));
        replay.replays = original.replays.start();
        Some(replay)
    }
}

/// A step of the plan or a user action, which a [`Variation`] can leave out.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct NumberedStep {
    /// The number by which a variation names the step.
    pub number: usize,
    /// When the step runs.
    pub at: SimTime,
    /// What the step does.
    pub action: Action,
    /// The events that the step created. They are known only for a step that has run.
    pub events: Option<RangeInclusive<EventId>>,
    /// The events that the step created later, because it had to wait for its target or acts several times.
    pub later_events: Vec<RangeInclusive<EventId>>,
}

impl Run {
    /// The plan's steps and the user's actions, in the order in which they run.
    #[doc(hidden)]
    pub fn numbered_steps(&self) -> Vec<NumberedStep> {
        let planned = self.plan().steps.iter().map(|step| (step.at, &step.action.value));
        let performed = self.actions().iter().map(|(at, step)| (at, &step.action));
        let mut steps: Vec<NumberedStep> = (planned.chain(performed).enumerate())
            .map(|(number, (at, action))| NumberedStep {
                number,
                at,
                action: action.clone(),
                events: None,
                later_events: Vec::new(),
            })
            .collect();
        for executed in self.executed_steps() {
            if let Some(step) = steps.get_mut(executed.number) {
                step.events = Some(executed.events.clone());
            }
        }
        for (number, events) in self.executed_actions() {
            if let Some(step) = steps.get_mut(*number) {
                step.events = Some(events.clone());
            }
        }
        for (number, events) in self.executed_retries() {
            if let Some(step) = steps.get_mut(*number) {
                step.later_events.push(events.clone());
            }
        }
        steps.stable_sort_by_key(|step| step.at);
        steps
    }

    /// Runs the same plan, seed and user actions again, up to an earlier time.
    #[doc(hidden)]
    pub fn replay_until(&self, at: SimTime) -> Option<Run> {
        let mut replay = Variation::default().start(self)?;
        replay.play_until(at);
        Some(replay)
    }
}
