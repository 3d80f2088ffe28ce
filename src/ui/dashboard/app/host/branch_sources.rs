//! The branches of the open run as scenario sources, from which a host can open all of them again.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::{ComparisonBase, scenario_origin};
use crate::runner::Branch;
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
    pub fn branch_selection(&self) -> Option<BranchSelection> {
        let session = self.ui.session.as_ref()?;
        let compared = match session.comparison {
            Some(ComparisonBase::Branch(number)) => Some(number),
            Some(ComparisonBase::Moment(..)) | None => None,
        };
        Some(BranchSelection { current: session.live.current_number(), compared })
    }

    /// Each branch, or `None` for one that cannot be written as a scenario.
    pub fn branch_sources(&self) -> Vec<Option<BranchSource>> {
        let Some(session) = &self.ui.session else { return Vec::new() };
        let source = |number: usize| {
            let branch = session.live.branch(number)?;
            Some(BranchSource {
                name: branch.name().to_owned(),
                text: session.live.text(number)?,
                is_original: branch.is_original(),
                remedy: branch.remedy_for(),
            })
        };
        (0..session.live.branch_count()).map(source).collect()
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
        let mut branches = Vec::new();
        for (source, plan) in sources {
            let branch = Branch::open(Some(source.text), plan)
                .map_err(|error| error.to_string())?
                .with_name(&source.name)
                .with_origin(source.is_original.then(|| scenario_origin(None)))
                .with_remedy_for(source.remedy.filter(|number| *number < count));
            branches.push(branch);
        }
        if session.live.replace_branches(branches, selection.current) {
            session.stop();
            session.clear_branch_specific_targets();
            session.closing.saved = true;
            self.kubectl.follow_opened_run(&self.ui);
        }
        Ok(())
    }

    /// Opens the comparison of a selection, if it has one.
    pub fn restore_comparison(&mut self, selection: BranchSelection) {
        let count = self.live_session().map_or(0, |live| live.branch_count());
        if let Some(number) = selection.compared.filter(|number| *number < count) {
            self.ui.compare_with_branch(number);
        }
    }
}
