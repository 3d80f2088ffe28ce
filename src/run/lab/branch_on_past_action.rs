//! Starts a new timeline branch when the user performs an action after rewinding. A write from an API client
//! has the same effect.

use crate::api::Str;
use crate::cluster::Cluster;
use crate::kernel::{Event, NoteDetailLevel, NoteRecord, Observer, Sim, Span};
use crate::wire::{Msg, Note};

use super::action_journal::UserAction;
use super::timeline::Timeline;

/// How far a copy of the simulation runs to learn the answer to a command.
const LOOKAHEAD: Span = Span::secs(1);

/// The errors of the commands that end while it observes.
struct CommandErrors(Vec<Str>);

impl Observer<Cluster> for CommandErrors {
    fn before(&mut self, _event: &Event<Msg>) {}

    fn after(&mut self, _world: &Cluster, notes: &mut Vec<NoteRecord<Note>>) {
        for record in notes.drain(..) {
            if let Note::Kubectl { outcome: Some(Err(error)), .. } = record.note {
                self.0.push(error);
            }
        }
    }
}

fn upcoming_errors(mut sim: Sim<Cluster>) -> Vec<Str> {
    let (end, mut errors) = (sim.now() + LOOKAHEAD, CommandErrors(Vec::new()));
    sim.observe(NoteDetailLevel::Brief);
    while sim.next_at().is_some_and(|at| at <= end) && sim.step(&mut errors) {}
    errors.0
}

impl Timeline {
    /// Like `act_on_new_branch`, but also returns the error with which the cluster is about to answer the
    /// action. The clock does not wait for that answer.
    #[doc(hidden)]
    pub fn act_and_foresee_rejection(
        &mut self,
        action: UserAction,
    ) -> (Option<Timeline>, Option<Str>) {
        let before = self.run().sim().clone();
        let left = self.act_on_new_branch(action);
        let mut errors = upcoming_errors(self.run().sim().clone());
        // Earlier commands may still be waiting for their own errors.
        let is_rejected = !errors.is_empty() && errors.len() > upcoming_errors(before).len();
        (left, errors.pop().filter(|_| is_rejected))
    }

    /// Performs an action and drops the user actions after the cursor. Returns the previous timeline if any
    /// were dropped.
    #[doc(hidden)]
    pub fn act_on_new_branch(&mut self, action: UserAction) -> Option<Timeline> {
        let left = self.drop_later_actions();
        self.act(action);
        left
    }
}
