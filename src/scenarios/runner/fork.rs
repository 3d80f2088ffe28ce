//! Forks a run: the same run with one change.

use std::sync::Arc;

use crate::cluster::BuildError;
use crate::kernel::SimTime;

use super::action_journal::UserAction;
use super::incremental_seek::SeekTarget;
use super::run::Run;
use super::timeline::Timeline;
use super::variation::Variation;

/// The change that a fork applies.
#[derive(Clone, Debug, PartialEq)]
pub enum ForkChange {
    /// No change: the fork is identical until the user acts.
    Nothing,
    /// Overrides a component flag from the start of the run.
    Setting(String, String),
    /// Uses another seed from the start of the run.
    Seed(u64),
    /// Omits the plan step at this index.
    WithoutStep(usize),
    /// Omits the user action at this index.
    WithoutAction(usize),
    /// Performs an action at the cursor.
    Act(Box<UserAction>),
}

impl ForkChange {
    /// Whether the fork must be replayed from the start, as a flag or seed cannot change mid-run.
    pub fn begins_anew(&self) -> bool {
        match self {
            ForkChange::Setting(..)
            | ForkChange::Seed(_)
            | ForkChange::WithoutStep(_)
            | ForkChange::WithoutAction(_) => true,
            ForkChange::Nothing | ForkChange::Act(_) => false,
        }
    }
}

impl Timeline {
    /// Drops the user actions after the cursor. If there are any, the previous history is abandoned.
    pub(super) fn drop_later_actions(&mut self) {
        let cursor = self.cursor();
        if self.actions().latest_time() <= cursor.at {
            return;
        }
        let Some(first_later) = self.actions().iter().position(|(at, _)| at > cursor.at) else {
            return;
        };
        let earlier = self.actions().actions_until(cursor.at);
        let is_before =
            |run: &Run| run.steps() <= cursor.step && run.actions().len() <= first_later;
        let mut start = self.checkpoints.last_matching(is_before).clone();
        if is_before(&start) {
            self.abandon_copy();
            self.checkpoints.truncate_after(start.steps());
            start.sync_actions(&earlier);
        } else {
            // A fork that was replayed from the start already includes its user actions in its first
            // checkpoint. This cannot fail, because the cluster has been built before.
            let restarted = self.restart_with(start.plan().clone(), &earlier, start.sim().seed());
            let Ok(restarted) = restarted else { return };
            self.abandon_copy();
            (self.checkpoints, start) = (restarted.checkpoints, restarted.cursor);
        }
        (self.cursor, self.frontier) = (start, None);
        while !self.go_on(SeekTarget::Back(cursor), u64::MAX) {}
    }

    /// Seeks to `at`, and drops the user actions and the simulated states after it.
    #[doc(hidden)]
    pub fn rewind_to(&mut self, at: SimTime) {
        self.seek(at);
        self.drop_later_actions();
        self.checkpoints.truncate_after(self.cursor.steps());
        self.frontier = None;
    }

    /// Creates an independent timeline with one change and the cursor at the same time.
    ///
    /// Errors: the changed cluster cannot be built.
    pub fn fork(&self, change: ForkChange) -> Result<Timeline, BuildError> {
        let restarts = change.begins_anew();
        let mut forked = self.fork_off(change)?;
        if restarts {
            forked.seek(self.cursor().at);
        }
        Ok(forked)
    }

    /// Like `fork`, but if the fork must be replayed from the start, leaves it at time zero so that the front
    /// end can advance it incrementally.
    ///
    /// Errors: the changed cluster cannot be built.
    pub fn fork_off(&self, change: ForkChange) -> Result<Timeline, BuildError> {
        let run = self.run();
        let planned = run.plan().steps.len();
        match change {
            ForkChange::Nothing => Ok(self.clone()),
            ForkChange::Setting(name, value) => self.vary(&Variation::with_setting(name, value)),
            ForkChange::Seed(seed) => self.restart_with(run.plan().clone(), run.actions(), seed),
            ForkChange::WithoutStep(number) => {
                self.vary(&Variation::without((number < planned).then_some(number)))
            }
            ForkChange::WithoutAction(number) => {
                self.vary(&Variation::without([planned.saturating_add(number)]))
            }
            ForkChange::Act(action) => {
                let mut forked = self.clone();
                forked.act(*action);
                Ok(forked)
            }
        }
    }

    /// Creates a new timeline for a modified copy of the run, starting at time zero.
    ///
    /// Errors: the changed cluster cannot be built.
    #[doc(hidden)]
    pub fn vary(&self, variation: &Variation) -> Result<Timeline, BuildError> {
        let run = self.run();
        let plan = Arc::new(variation.apply(run.plan()));
        self.restart_with(plan, &variation.kept_actions(run), run.sim().seed())
    }
}
