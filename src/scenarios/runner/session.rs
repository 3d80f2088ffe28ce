//! A live run: its scenario source, its branches, the user's actions and its end.
//!
//! The shell, `serve`, the dashboard and the page drive a [`Session`], and keep only file names, storage and
//! pacing for themselves.
//!
//! | File | Contents |
//! |---|---|
//! | `branch` | one history of the run, with its source |
//! | `extension` | giving a run a later end |
//! | `text` `saved` | a branch as a scenario; the user's part of that text |

mod branch;
mod extension;
mod saved;
mod text;

use std::sync::Arc;

use crate::cluster::BuildError;
use crate::kernel::{SimTime, Span};
use crate::scenario::plan::{APPLY_AT, Plan};
use crate::{ForkChange, RunOptions, Timeline, UserAction};

pub use branch::{Branch, BranchOrigin};
pub use extension::ExtensionProgress;
use extension::PendingExtension;
use saved::SavedSession;
pub use saved::{BranchNotes, session_as_scenario};
pub use text::format_time_field;

/// The end of a run that has no limit. A hundred years is small enough that timers cannot overflow the clock.
pub const OPEN_END: SimTime = SimTime::from_secs(100 * 365 * 24 * 3600);

/// A second after the plan's manifests are applied.
const APPLIED_AT: SimTime = SimTime::from_secs(APPLY_AT.as_secs() + 1);

/// What a call of [`Session::write`] did. A later variant includes the earlier ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum WriteOutcome {
    /// No action was added or dropped.
    #[default]
    Unchanged,
    /// The current branch has further actions.
    Appended,
    /// The run continues on a new branch, and the previous one is as it was.
    Branched,
}

/// A run that the user changes while it plays.
///
/// Invariant: no write changes an original run or erases an action. Either starts a new branch.
#[derive(Debug)]
pub struct Session {
    path: String,
    /// Never empty.
    branches: Vec<Branch>,
    current: usize,
    /// The branch from whose state the current one has continued, if the last switch was of that kind.
    continued: Option<usize>,
    /// The end of the scenario, if the timelines go on beyond it without a limit.
    scenario_end: Option<SimTime>,
    /// Whether the user has changed anything since the session was started or reopened.
    is_touched: bool,
    /// Whether the session has something of hers besides actions and forks, such as a bookmark or a later end.
    has_side_changes: bool,
    extension: Option<PendingExtension>,
}

impl Session {
    /// Starts a session that ends with its plan, until it is extended. The manifests of the source are resolved
    /// against `path`.
    pub fn new(path: String, first: Branch) -> Session {
        Session {
            path,
            has_side_changes: first.saved.is_some(),
            branches: vec![first],
            current: 0,
            continued: None,
            scenario_end: None,
            is_touched: false,
            extension: None,
        }
    }

    /// Starts a session that needs no extension. Its text ends where the run has got to, but not before the
    /// scenario does, so that the whole scenario stays valid. Only if `is_resumed` are the steps of a saved session
    /// the user's; otherwise it is a scenario like any other.
    ///
    /// Errors: the cluster cannot be built, which never happens for a validated plan.
    pub fn open_ended(
        path: String,
        source: Option<String>,
        plan: &Plan,
        is_resumed: bool,
    ) -> Result<Session, BuildError> {
        // This run has no verdict, and an observer would keep every revision for as long as it runs.
        let options = RunOptions { seed: None, observe: false };
        let until = plan.until.max(OPEN_END);
        let resumed = source.as_deref().filter(|_| is_resumed);
        let first = match resumed.and_then(|text| SavedSession::read(text, plan)) {
            Some(saved) => {
                // Only the dashboard starts before the manifests are applied. A client expects their objects.
                let earliest = if saved.notes.has_fixed_end { APPLIED_AT } else { SimTime::ZERO };
                let clock = Some(plan.resume_time().max(earliest));
                Branch::reopen(saved, &Plan { clock, ..plan.clone() }, until, options)?
            }
            None => {
                let plan = Arc::new(Plan { until, ..plan.clone() });
                Branch::new(source, Timeline::new(plan, options)?)
            }
        };
        let scenario_end = first.saved.map_or(plan.until, |saved| saved.scenario_end);
        Ok(Session { scenario_end: Some(scenario_end), ..Session::new(path, first) })
    }

    /// The time at which the user left the current branch, if it was opened from a saved session.
    pub fn saved_clock(&self) -> Option<SimTime> {
        self.current_branch().saved.map(|saved| saved.clock)
    }

    /// Seeks to `at` in a session that has just been opened. If the user had rewound it, the run first gets as far
    /// as it had been, so that it keeps its end.
    pub fn resume_at(&mut self, at: SimTime) {
        if let Some(saved) = self.current_branch().saved
            && saved.end > saved.scenario_end.max(saved.clock)
        {
            self.timeline_mut().seek(saved.end);
        }
        self.timeline_mut().seek(at);
    }

    /// The scenario's path, against which its manifests are resolved.
    pub fn path(&self) -> &str {
        &self.path
    }

    /// The number of the current branch, from 0.
    pub fn current_number(&self) -> usize {
        self.current
    }

    /// The number of branches.
    pub fn branch_count(&self) -> usize {
        self.branches.len()
    }

    /// The branch with this number.
    pub fn branch(&self, number: usize) -> Option<&Branch> {
        self.branches.get(number)
    }

    /// The branch that is shown and written to.
    pub fn current_branch(&self) -> &Branch {
        &self.branches[self.current]
    }

    /// The branch with which the session began.
    pub fn first_branch(&self) -> &Branch {
        &self.branches[0]
    }

    /// The number of the original run with this case and seed.
    pub fn find_original(&self, origin: &BranchOrigin) -> Option<usize> {
        self.branches.iter().position(|branch| branch.origin.as_ref() == Some(origin))
    }

    /// The numbers of the branches that have an action which the current branch lacks.
    pub fn left_branches(&self) -> impl Iterator<Item = usize> {
        let current = self.timeline().actions();
        (0..self.branches.len()).filter(move |number| {
            let actions = self.branches[*number].timeline.actions();
            *number != self.current && actions.iter().ne(current.iter().take(actions.len()))
        })
    }

    /// Whether the current branch has just continued from the state of the branch `number`.
    pub fn continues(&self, number: usize) -> bool {
        self.continued == Some(number)
    }

    /// The timeline of the current branch.
    pub fn timeline(&self) -> &Timeline {
        &self.current_branch().timeline
    }

    /// The timeline of the current branch, for seeking. Actions go through [`Session::write`].
    pub fn timeline_mut(&mut self) -> &mut Timeline {
        self.timeline_of_mut(self.current)
    }

    /// Like [`Session::timeline_mut`], for the branch `number`, which must exist.
    pub fn timeline_of_mut(&mut self, number: usize) -> &mut Timeline {
        &mut self.branches[number].timeline
    }

    /// Whether the current branch differs from the scenario with which the session began.
    pub fn is_changed(&self) -> bool {
        let branch = self.current_branch();
        !branch.timeline.actions().is_empty()
            || branch.origin.is_none() && branch.source != self.first_branch().source
    }

    /// Whether the current branch is changed and has a source, or another branch with a source has actions.
    pub fn has_savable_changes(&self) -> bool {
        let mut savable = self.branches.iter().filter(|branch| branch.source.is_some());
        self.current_branch().source.is_some() && self.is_changed()
            || savable.any(|branch| !branch.timeline.actions().is_empty())
    }

    /// Whether the user has changed anything since the session was started or reopened. It stays true if she undoes
    /// every change, because a file must then be rewritten without them.
    pub fn is_touched(&self) -> bool {
        self.is_touched
    }

    /// Whether the session was reopened, or has a change that is neither an action nor a fork.
    pub fn has_side_changes(&self) -> bool {
        self.has_side_changes
    }

    /// Records a change that is neither an action nor a fork, such as a file that was written at the prompt.
    pub fn note_side_change(&mut self) {
        (self.is_touched, self.has_side_changes) = (true, true);
    }

    /// Sets a bookmark at the cursor, replacing any with the same name.
    pub fn set_bookmark(&mut self, name: &str) {
        self.timeline_mut().set_bookmark(name);
        self.note_side_change();
    }

    /// Replaces [`Branch::kubeconfigs`] of the current branch.
    pub fn set_kubeconfigs(&mut self, kubeconfigs: Vec<(SimTime, String)>) {
        if self.current_branch().kubeconfigs != kubeconfigs {
            self.branches[self.current].kubeconfigs = kubeconfigs;
            self.note_side_change();
        }
    }

    /// Lets `access` read and write the current timeline. The run continues on a new branch if `access` writes to an
    /// original run, or drops actions that lie after the cursor.
    pub fn write<T>(&mut self, access: impl FnOnce(&mut Timeline) -> T) -> (T, WriteOutcome) {
        let branch = &mut self.branches[self.current];
        let count = branch.timeline.actions().len();
        branch.timeline.is_original = branch.origin.is_some();
        let result = access(&mut branch.timeline);
        branch.timeline.is_original = false;

        let has_grown = branch.timeline.actions().len() != count;
        let abandoned = branch.timeline.take_abandoned();
        self.is_touched |= has_grown;
        if abandoned.is_empty() {
            let outcome = if has_grown { WriteOutcome::Appended } else { WriteOutcome::Unchanged };
            return (result, outcome);
        }
        let from = self.current;
        for previous in abandoned {
            self.continue_on_new_branch(previous);
        }
        self.continued = Some(from);
        (result, WriteOutcome::Branched)
    }

    /// Performs an action at the cursor. Like any write, it leaves the actions after the cursor on the old branch.
    pub fn perform(&mut self, action: UserAction) -> WriteOutcome {
        self.write(|timeline| timeline.act_on_new_branch(action)).1
    }

    /// Moves the current timeline to a new branch, and gives `previous` to the old one.
    fn continue_on_new_branch(&mut self, mut previous: Timeline) {
        previous.take_bookmarks_of(self.timeline());
        // Only the dashboard returns to a branch. The others only save it.
        if self.scenario_end.is_some() {
            previous.checkpoints.truncate_after(0);
        }
        let (from, source) = (self.current, self.current_branch().source.clone());
        let timeline = std::mem::replace(self.timeline_mut(), previous);
        let kubeconfigs = self.current_branch().kubeconfigs.clone();
        let number = self.add_branch(Branch { kubeconfigs, ..Branch::new(source, timeline) });
        self.switch_to(number);
        self.continued = Some(from);
    }

    /// Names the current branch after what distinguishes it.
    pub fn name_branch(&mut self, name: &str) {
        name.clone_into(&mut self.branches[self.current].name);
    }

    /// Adds a branch without switching to it, and returns its number.
    pub fn add_branch(&mut self, branch: Branch) -> usize {
        self.is_touched = true;
        self.branches.push(branch);
        self.branches.len() - 1
    }

    /// Makes the branch `number` the current one, if it exists.
    pub fn switch_to(&mut self, number: usize) {
        if number < self.branches.len() {
            (self.current, self.continued, self.extension) = (number, None, None);
        }
    }

    /// Switches to a new branch with one change. If [`ForkChange::begins_anew`], its cursor is at time zero.
    ///
    /// Errors: the changed cluster cannot be built.
    pub fn fork(&mut self, name: &str, change: ForkChange) -> Result<(), BuildError> {
        let continued = (!change.begins_anew()).then_some(self.current);
        let fork = self.current_branch().fork(change)?;
        let number = self.add_branch(fork.with_name(name));
        self.switch_to(number);
        self.continued = continued;
        Ok(())
    }

    /// Makes the current branch an original run.
    pub fn mark_as_original(&mut self, origin: BranchOrigin) {
        self.branches[self.current].origin = Some(origin);
    }

    /// Lets writes change the present branches themselves, for a run that nobody compares with its original.
    pub fn release_originals(&mut self) {
        self.branches.iter_mut().for_each(|branch| branch.origin = None);
    }

    /// Replaces all branches. Returns false, and changes nothing, if `current` is none of them.
    pub fn replace_branches(&mut self, branches: Vec<Branch>, current: usize) -> bool {
        if current >= branches.len() {
            return false;
        }
        self.has_side_changes = branches[current].saved.is_some();
        self.branches = branches;
        self.switch_to(current);
        true
    }

    /// Takes the user's bookmarks and branches from an earlier session of the same exercise.
    pub fn inherit_from(&mut self, earlier: Session) {
        for branch in &mut self.branches {
            let same = branch.origin.as_ref().and_then(|origin| earlier.find_original(origin));
            if let Some(number) = same {
                branch.timeline.take_bookmarks_of(&earlier.branches[number].timeline);
            }
        }
        let forks = earlier.branches.into_iter().filter(|branch| branch.origin.is_none());
        self.branches.extend(forks.map(|fork| Branch { remedy: None, ..fork }));
    }

    /// Starts the current branch again at time zero, with another scenario and without actions.
    ///
    /// Errors: the cluster cannot be built. The branch is then unchanged.
    pub fn restart(&mut self, plan: Plan, source: Option<String>) -> Result<(), BuildError> {
        let timeline = Timeline::new(Arc::new(plan), RunOptions::default())?;
        let branch = &mut self.branches[self.current];
        (branch.timeline, branch.source, self.extension) = (timeline, source, None);
        Ok(())
    }

    /// Replaces the actions of the current branch, which then lasts at least until `end`. The cursor stands at the
    /// last of them.
    ///
    /// Errors: the cluster cannot be built. The branch is then unchanged.
    pub fn replace_actions(
        &mut self,
        actions: Vec<(SimTime, UserAction)>,
        end: SimTime,
    ) -> Result<(), BuildError> {
        let branch = &mut self.branches[self.current];
        let mut plan = Arc::clone(branch.timeline.run().plan());
        let is_longer = end > plan.until;
        if is_longer {
            Arc::make_mut(&mut plan).until = end;
        }
        if is_longer || !branch.timeline.actions().is_empty() {
            branch.timeline = Timeline::new(plan, RunOptions::default())?;
        }
        if is_longer {
            branch.write_end_to_source();
        }

        for (at, action) in actions {
            branch.timeline.seek(at.saturating_sub(Span::nanos(1)));
            branch.timeline.act(action);
        }
        (branch.origin, self.extension, self.is_touched) = (None, None, true);
        Ok(())
    }
}
