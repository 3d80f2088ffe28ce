//! One history of a session, with the scenario source from which it runs.

use std::sync::Arc;

use crate::cluster::BuildError;
use crate::kernel::SimTime;
use crate::scenario::insert_source_entry::{with_field, with_setting};
use crate::scenario::plan::Plan;
use crate::scenario::remove_source_entry::without_step;
use crate::{ForkChange, RunOptions, Timeline};

use super::format_time_field;
use super::saved::SavedSession;

/// Identifies a run that the user has not changed: the scenario's own, or one that was graded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BranchOrigin {
    /// The case of an exercise, if it has several.
    pub case: Option<String>,
    /// The seed.
    pub seed: u64,
}

/// A named alternative timeline.
#[derive(Debug)]
pub struct Branch {
    pub(super) name: String,
    pub(super) source: Option<String>,
    pub(super) timeline: Timeline,
    pub(super) origin: Option<BranchOrigin>,
    pub(super) remedy: Option<usize>,
    pub(super) kubeconfigs: Vec<(SimTime, String)>,
    /// The times of the saved session from which the branch was opened.
    pub(super) saved: Option<SavedTimes>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct SavedTimes {
    pub(super) clock: SimTime,
    pub(super) end: SimTime,
    pub(super) scenario_end: SimTime,
}

impl Branch {
    /// Creates a branch that writes may change. See [`Branch::source`].
    pub fn new(source: Option<String>, timeline: Timeline) -> Branch {
        let given = timeline.run().plan().kubeconfig.iter();
        let kubeconfigs = given.map(|text| (SimTime::ZERO, text.clone())).collect();
        Branch {
            name: String::new(),
            source,
            timeline,
            origin: None,
            remedy: None,
            kubeconfigs,
            saved: None,
        }
    }

    /// Starts a plan at time zero. If its source is a saved session, the user's steps become actions again, and her
    /// bookmarks and her namespace return.
    ///
    /// Errors: the cluster cannot be built, which never happens for a validated plan.
    pub fn open(source: Option<String>, plan: Arc<Plan>) -> Result<Branch, BuildError> {
        let options = RunOptions::default();
        match source.as_deref().and_then(|text| SavedSession::read(text, &plan)) {
            Some(saved) => Branch::reopen(saved, &plan, plan.until, options),
            None => Ok(Branch::new(source, Timeline::new(plan, options)?)),
        }
    }

    /// `loaded` is the plan of the whole file. The timeline lasts until `until`.
    pub(super) fn reopen(
        saved: SavedSession,
        loaded: &Plan,
        until: SimTime,
        options: RunOptions,
    ) -> Result<Branch, BuildError> {
        let SavedSession { source, plan, actions, notes } = saved;
        let plan = Arc::new(Plan { until, ..plan });
        let mut timeline = Timeline::with_actions(plan, options, &actions)?;
        let bookmarks = notes.bookmarks.into_iter();
        timeline.user_bookmarks =
            bookmarks.map(|(name, at)| (name, SimTime::from_nanos(at))).collect();

        let mut branch = Branch::new(Some(source), timeline);
        let kubeconfigs = notes.kubeconfigs.into_iter();
        branch.kubeconfigs.extend(kubeconfigs.map(|(at, text)| (SimTime::from_nanos(at), text)));
        let scenario_end = notes.scenario_end.map_or(loaded.until, SimTime::from_nanos);
        branch.saved = Some(SavedTimes {
            clock: loaded.resume_time(),
            end: loaded.until,
            scenario_end: scenario_end.min(loaded.until),
        });
        Ok(branch)
    }

    /// See [`Branch::name`].
    #[must_use]
    pub fn with_name(self, name: &str) -> Branch {
        Branch { name: name.to_owned(), ..self }
    }

    /// With an origin, the branch is an original run, and a write to it starts a new branch. A branch that has
    /// actions is none.
    #[must_use]
    pub fn with_origin(self, origin: Option<BranchOrigin>) -> Branch {
        if self.timeline.actions().is_empty() { Branch { origin, ..self } } else { self }
    }

    /// See [`Branch::remedy_for`].
    #[must_use]
    pub fn with_remedy_for(self, remedy: Option<usize>) -> Branch {
        Branch { remedy, ..self }
    }

    /// Describes how the branch differs. Empty for the first branch.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The scenario source without the user's actions. `None` if the run cannot be written as a scenario.
    pub fn source(&self) -> Option<&str> {
        self.source.as_deref()
    }

    /// The timeline.
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// Whether this is a run that the user has not changed.
    pub fn is_original(&self) -> bool {
        self.origin.is_some()
    }

    /// For a remedy's fork, the number of the branch that it improves.
    pub fn remedy_for(&self) -> Option<usize> {
        self.remedy
    }

    /// Each version of the prompt's kubeconfig, which holds the current namespace, with the time of its writing.
    pub fn kubeconfigs(&self) -> &[(SimTime, String)] {
        &self.kubeconfigs
    }

    /// Like [`Branch::kubeconfigs`], but empty if the scenario's own is the only one.
    pub(super) fn own_kubeconfigs(&self) -> &[(SimTime, String)] {
        match self.kubeconfigs.as_slice() {
            [(_, only)] if self.timeline.run().plan().kubeconfig.as_ref() == Some(only) => &[],
            all => all,
        }
    }

    pub(super) fn fork(&self, change: ForkChange) -> Result<Branch, BuildError> {
        let source = self.source().and_then(|source| apply_change_to_source(source, &change));
        let fork = Branch::new(source, self.timeline.fork_off(change)?);
        Ok(Branch { kubeconfigs: self.kubeconfigs.clone(), ..fork })
    }

    /// Call this when the timeline has got another end.
    pub(super) fn write_end_to_source(&mut self) {
        let until = format_time_field(self.timeline.end());
        self.source = self.source().and_then(|source| with_field(source, &["until"], &until));
    }
}

/// Returns `None` if the change cannot be expressed in the scenario source.
fn apply_change_to_source(source: &str, change: &ForkChange) -> Option<String> {
    match change {
        // The user's actions are added when the text is rendered.
        ForkChange::Nothing | ForkChange::Act(_) | ForkChange::WithoutAction(_) => {
            Some(source.to_owned())
        }
        ForkChange::Seed(seed) => with_field(source, &["seed"], &seed.to_string()),
        ForkChange::Setting(name, value) => with_setting(source, name, value),
        ForkChange::WithoutStep(number) => without_step(source, *number),
    }
}
