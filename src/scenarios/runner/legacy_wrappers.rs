//! Compatibility wrappers for names from before 0.1.0.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::cluster::BuildError;
use crate::kernel::{SimTime, StableSort as _};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::insert_source_entry::append_list_entries;
use crate::scenario::plan::Plan;

use super::predicate_across_seeds::{MultiSeedEvaluation, SeedPredicateIntervals};
use super::run::{Run, RunOptions};
use super::timeline::Timeline;

/// One user action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserActionEntry {
    /// The time at which the action takes effect.
    pub at: SimTime,
    /// The action in scenario syntax.
    pub words: String,
}

/// A copy of [`Timeline::actions`], sorted by time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Journal {
    entries: Vec<UserActionEntry>,
}

impl Journal {
    /// The actions.
    pub fn entries(&self) -> &[UserActionEntry] {
        &self.entries
    }

    /// Whether there is an action at this time.
    pub fn holds(&self, at: SimTime) -> bool {
        self.entries.iter().any(|entry| entry.at == at)
    }

    /// Appends the actions to a scenario's steps. Returns `None` if the text is not a scenario.
    pub fn written_into(&self, scenario: &str) -> Option<String> {
        let step = |entry: &UserActionEntry| {
            format!("(at: \"{}ns\", do: {})", entry.at.as_nanos(), entry.words)
        };
        append_list_entries(scenario, "steps", self.entries.iter().map(step))
    }
}

impl Timeline {
    /// A compatibility wrapper for [`Timeline::actions`] that keeps its former name and return type.
    #[doc(hidden)]
    pub fn journal(&self) -> Journal {
        let all = self.actions().iter();
        let mut entries: Vec<UserActionEntry> =
            all.map(|(at, action)| UserActionEntry { at, words: action.words.clone() }).collect();
        entries.stable_sort_by_key(|entry| entry.at);
        Journal { entries }
    }
}

/// Runs [`MultiSeedEvaluation`] to completion.
///
/// Errors: the cluster cannot be built.
pub fn evaluate_across_seeds(
    plan: &Arc<Plan>,
    predicate: &Predicate,
    seeds: RangeInclusive<u64>,
) -> Result<Vec<SeedPredicateIntervals>, BuildError> {
    let run = Run::new(plan.clone(), RunOptions::default())?;
    let mut runs = MultiSeedEvaluation::begin(&run, predicate, seeds);
    loop {
        if let Some(lines) = runs.go_on(u64::MAX)? {
            return Ok(lines);
        }
    }
}
