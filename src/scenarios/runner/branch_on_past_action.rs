//! Starts a new timeline branch when the user performs an action after rewinding. A write from an API client
//! has the same effect. Also simulates ahead to find out whether the cluster will reject the action.

use std::sync::Arc;

use crate::api::Str;
use crate::cluster::Cluster;
use crate::kernel::{Event, NoteDetailLevel, NoteRecord, Observer, Sim, Span};
use crate::scenario::steps::Action;
use crate::wire::recorded_command::RecordedCommand;
use crate::wire::{Msg, Note};

use super::action_journal::UserAction;
use super::run::Run;
use super::timeline::Timeline;

/// How far a copy of the simulation runs ahead to get the result of a command.
const LOOKAHEAD: Span = Span::secs(1);

/// An observer that collects the commands that finish, each with its error if it failed.
struct EndedCommands(Vec<(Arc<RecordedCommand>, Option<Str>)>);

impl Observer<Cluster> for EndedCommands {
    fn before(&mut self, _event: &Event<Msg>) {}

    fn after(&mut self, _world: &Cluster, notes: &mut Vec<NoteRecord<Note>>) {
        for record in notes.drain(..) {
            if let Note::Kubectl { command, outcome: Some(outcome) } = record.note {
                self.0.push((command, outcome.err()));
            }
        }
    }
}

fn upcoming_answers(mut sim: Sim<Cluster>) -> Vec<(Arc<RecordedCommand>, Option<Str>)> {
    let (end, mut ended) = (sim.now() + LOOKAHEAD, EndedCommands(Vec::new()));
    sim.observe(NoteDetailLevel::Brief);
    while sim.next_at().is_some_and(|at| at <= end) && sim.step(&mut ended) {}
    ended.0
}

/// Returns the error of the command that has started in `run` but not in the earlier state `before`.
fn command_error(run: &Run, before: Sim<Cluster>) -> Option<Str> {
    let mut answers = upcoming_answers(run.sim().clone());
    for (earlier, _) in upcoming_answers(before) {
        if let Some(index) = answers.iter().position(|(command, _)| *command == earlier) {
            answers.remove(index);
        }
    }
    answers.into_iter().find_map(|(_, error)| error)
}

/// Runs ahead and returns the error response, if any, to the last user action, which must be an API request.
fn request_error(mut run: Run) -> Option<Str> {
    run.play_on(LOOKAHEAD);
    run.response_for(run.actions().len().checked_sub(1)?)?.error().map(Into::into)
}

impl Timeline {
    /// Like `act_on_new_branch`, but returns the error if the cluster will reject the action. The error
    /// is found in a copy of the simulation, so the clock does not advance.
    #[doc(hidden)]
    pub fn act_and_foresee_rejection(&mut self, action: UserAction) -> Option<Str> {
        let before = self.run().sim().clone();
        let is_request = matches!(action.action, Action::Request(_));
        self.act_on_new_branch(action);
        let run = self.run();
        if is_request { request_error(run.clone()) } else { command_error(run, before) }
    }

    /// Performs an action and drops the user actions after the cursor.
    #[doc(hidden)]
    pub fn act_on_new_branch(&mut self, action: UserAction) {
        self.drop_later_actions();
        self.act(action);
    }
}
