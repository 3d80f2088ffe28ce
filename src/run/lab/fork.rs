//! Forks a run: the same run with one change.

use std::sync::Arc;

use crate::cluster::BuildError;
use crate::scenario::plan::Plan;

use super::action_journal::UserAction;
use super::incremental_seek::Goal;
use super::run::Run;
use super::timeline::Timeline;

/// What is changed.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// Nothing: the fork is the same until somebody acts.
    Nothing,
    /// A flag of a component has another value from the beginning on.
    Setting(String, String),
    /// Another seed from the beginning on.
    Seed(u64),
    /// The plan's step of this number is left out.
    WithoutStep(usize),
    /// The user action of this number is left out.
    WithoutAction(usize),
    /// Something is done at the cursor.
    Act(Box<UserAction>),
}

impl Change {
    /// Whether such a future must be played from the beginning: a flag or a seed cannot change
    /// under way.
    #[must_use]
    pub fn begins_anew(&self) -> bool {
        match self {
            Change::Setting(..)
            | Change::Seed(_)
            | Change::WithoutStep(_)
            | Change::WithoutAction(_) => true,
            Change::Nothing | Change::Act(_) => false,
        }
    }
}

impl Timeline {
    /// Drops the user actions that lie after the cursor. Returns the timeline as it was, if there were any.
    pub(super) fn leave_later_actions(&mut self) -> Option<Timeline> {
        let here = self.cursor();
        let first_later = self.actions().iter().position(|(at, _)| at > here.at)?;
        let (left, earlier) = (self.clone(), self.actions().until(here.at));
        let is_before = |run: &Run| run.steps() <= here.step && run.actions().len() <= first_later;
        let mut start = self.checkpoints.last(is_before).clone();
        if is_before(&start) {
            self.checkpoints.forget_after(start.steps());
            start.take_actions(&earlier);
            (self.cursor, self.frontier) = (start, None);
        } else {
            // A fork that began anew knows its actions from its first checkpoint on.
            *self = self.again(start.plan().clone(), &earlier, start.sim().seed()).ok()?;
        }
        while !self.go_on(Goal::Back(here), u64::MAX) {}
        Some(left)
    }

    /// A timeline of its own with one thing changed, with its cursor at the same time.
    ///
    /// Errors: the changed cluster cannot be built.
    pub fn fork(&self, change: Change) -> Result<Timeline, BuildError> {
        let anew = change.begins_anew();
        let mut forked = self.fork_off(change)?;
        if anew {
            forked.seek(self.cursor().at);
        }
        Ok(forked)
    }

    /// The same, but a future that begins anew stands at its beginning: for faces that play it to
    /// the present in bites.
    ///
    /// Errors: the changed cluster cannot be built.
    pub fn fork_off(&self, change: Change) -> Result<Timeline, BuildError> {
        let (plan, seed) = (self.run().plan(), self.run().sim().seed());
        let actions = self.run().actions();
        match change {
            Change::Nothing => Ok(self.clone()),
            Change::Setting(name, value) => {
                let mut changed = Plan::clone(plan);
                crate::scenario::settings::assign(&mut changed.cluster.settings, &name, &value);
                self.again(Arc::new(changed), actions, seed)
            }
            Change::Seed(seed) => self.again(plan.clone(), actions, seed),
            Change::WithoutStep(number) => {
                let mut changed = Plan::clone(plan);
                if number < changed.steps.len() {
                    changed.steps.remove(number);
                }
                self.again(Arc::new(changed), actions, seed)
            }
            Change::WithoutAction(number) => {
                self.again(plan.clone(), &actions.without(number), seed)
            }
            Change::Act(action) => {
                let mut forked = self.clone();
                forked.act(*action);
                Ok(forked)
            }
        }
    }
}
