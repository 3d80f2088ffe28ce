//! One history of a session, with the scenario source from which it runs.

use crate::cluster::BuildError;
use crate::scenario::insert_source_entry::{with_field, with_setting};
use crate::scenario::remove_source_entry::without_step;
use crate::{ForkChange, Timeline};

use super::format_time_field;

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
}

impl Branch {
    /// Creates a branch that writes may change. See [`Branch::source`].
    pub fn new(source: Option<String>, timeline: Timeline) -> Branch {
        Branch { name: String::new(), source, timeline, origin: None, remedy: None }
    }

    /// See [`Branch::name`].
    #[must_use]
    pub fn with_name(self, name: &str) -> Branch {
        Branch { name: name.to_owned(), ..self }
    }

    /// With an origin, the branch is an original run, and a write to it starts a new branch.
    #[must_use]
    pub fn with_origin(self, origin: Option<BranchOrigin>) -> Branch {
        Branch { origin, ..self }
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

    pub(super) fn fork(&self, change: ForkChange) -> Result<Branch, BuildError> {
        let source = self.source().and_then(|source| apply_change_to_source(source, &change));
        Ok(Branch::new(source, self.timeline.fork_off(change)?))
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
