//! The branches of the open run as scenario sources, from which a host can open all of them again.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::course::exercise_attempt::FIRST_SEED;
use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::{Branch, ComparisonBase};
use crate::runner::{RunOptions, Timeline};
use crate::scenario::Plan;

/// One branch of a run.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct BranchSource {
    /// How the branch differs. Empty for the first branch.
    pub name: String,
    /// The scenario source, with the user's actions as its steps.
    pub text: String,
    /// Whether this is an unchanged run, on which an action creates a new branch.
    pub is_original: bool,
    /// For a remedy's fork, the number of the branch that it improves.
    pub remedy: Option<usize>,
}

/// The numbers of the branch that is shown, and of the branch with which it is compared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct BranchSelection {
    pub current: usize,
    pub compared: Option<usize>,
}

impl App {
    /// The number of user actions in each branch. It changes whenever [`App::branch_sources`] does.
    pub fn branch_action_counts(&self) -> Vec<usize> {
        let branches = self.ui.session.iter().flat_map(|session| &session.branches);
        branches.map(|branch| branch.timeline.actions().len()).collect()
    }

    pub fn branch_selection(&self) -> Option<BranchSelection> {
        let session = self.ui.session.as_ref()?;
        let compared = match session.comparison {
            Some(ComparisonBase::Branch(number)) => Some(number),
            Some(ComparisonBase::Moment(..)) | None => None,
        };
        Some(BranchSelection { current: session.current, compared })
    }

    /// Each branch, or `None` for one that cannot be written as a scenario.
    pub fn branch_sources(&self) -> Vec<Option<BranchSource>> {
        let source = |branch: &Branch| {
            let (run, text) = (branch.timeline.known(), branch.text.as_deref()?);
            let text = if run.actions().is_empty() {
                run.with_trial_times(text)
            } else {
                run.session_source(text)?
            };
            let (name, is_original) = (branch.name.clone(), branch.origin.is_some());
            Some(BranchSource { name, text, is_original, remedy: branch.remedy })
        };
        self.ui.session.iter().flat_map(|session| &session.branches).map(source).collect()
    }

    /// Replaces the branches of the open run. Each comes with the plan that was loaded from its source.
    ///
    /// Errors: a cluster cannot be built. The run is then unchanged.
    pub fn replace_branches(
        &mut self,
        sources: Vec<(BranchSource, Arc<Plan>)>,
        selection: BranchSelection,
    ) -> Result<(), String> {
        let count = sources.len();
        let Some(session) = &mut self.ui.session else { return Ok(()) };
        if selection.current >= count {
            return Ok(());
        }
        let mut branches = Vec::new();
        for (source, plan) in sources {
            let timeline = Timeline::new(plan, RunOptions::default());
            branches.push(Branch {
                name: source.name,
                text: Some(source.text),
                timeline: timeline.map_err(|error| error.to_string())?,
                origin: source.is_original.then_some((None, FIRST_SEED)),
                remedy: source.remedy.filter(|number| *number < count),
            });
        }
        session.stop();
        (session.branches, session.current) = (branches, selection.current);
        session.clear_branch_specific_targets();
        Ok(())
    }

    /// Opens the comparison of a selection, if it has one.
    pub fn restore_comparison(&mut self, selection: BranchSelection) {
        let count = self.branch_action_counts().len();
        if let Some(number) = selection.compared.filter(|number| *number < count) {
            self.ui.compare_with_branch(number);
        }
    }
}
