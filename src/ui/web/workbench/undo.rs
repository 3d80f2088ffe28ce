//! Undoes the student's latest change, and restores the steps that it discarded.

use prova_dashboard::page_model::Role;
use prova_kernel::{SimTime, Span};
use prova_ui_texts::Key as _;
use serde::{Deserialize, Serialize};

use super::{Step, Workbench};
use crate::texts::WebMessage;

/// How long after the last restored step the clock stands, so that the step has taken effect.
const RESTORE_DELAY: Span = Span::millis(300);

/// The steps that followed the time to which the student rewound before making a change.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub(super) struct DiscardedSteps {
    /// The number of steps that precede them.
    kept: usize,
    #[serde(with = "super::saved_work::compacted")]
    steps: Vec<Step>,
    undo_counts: Vec<usize>,
}

impl Workbench {
    /// Records an undo point before a command or a fault, so that `undo` reverts all of its steps together.
    pub(super) fn begin_change(&mut self) {
        (self.open.is_touched, self.host.expected_digest) = (true, None);
        self.open.is_following = false;
        self.host.app.extend_run();
        let now = self.now().as_nanos();
        let count = self.steps().iter().filter(|(at, _)| *at <= now).count();
        // Later undo points stay, because the command may only read.
        if let Err(index) = self.open.undo_counts.binary_search(&count) {
            self.open.undo_counts.insert(index, count);
        }
    }

    /// Saves the known steps after the first `kept` for `undo`, and tells the student that they were discarded.
    pub(super) fn keep_discarded_steps(&mut self, kept: usize) {
        let open = &mut self.open;
        let steps = open.known_steps.get(kept..).unwrap_or_default().to_vec();
        if steps.iter().all(|step| open.given_steps.contains(step)) {
            return;
        }
        open.discarded.push(DiscardedSteps { kept, steps, undo_counts: open.undo_counts.clone() });
        open.undo_counts.retain(|count| *count < kept);
        open.undo_counts.push(kept);
        // The message refers to the Undo button, which an exercise does not have.
        if self.host.app.current_exercise_id().is_none() {
            self.host.show_message(WebMessage::Discarded.text(self.host.lang()).to_owned(), false);
        }
    }

    pub(super) fn undo(&mut self) -> Result<(), String> {
        let steps = self.steps();
        let count = self.open.undo_counts.iter().rfind(|count| **count < steps.len());
        let Some(&count) = count.filter(|_| self.is_changed()) else { return Ok(()) };
        let (at, message) = match self.open.discarded.pop_if(|discarded| discarded.kept == count) {
            Some(discarded) => {
                self.replace_steps(&[&steps[..count], &discarded.steps[..]].concat(), self.end())?;
                self.open.undo_counts = discarded.undo_counts;
                (self.now() + RESTORE_DELAY, WebMessage::Restored)
            }
            None => {
                self.replace_steps(&steps[..count], self.end())?;
                (SimTime::from_nanos(steps[count].0.saturating_sub(1)), WebMessage::Undone)
            }
        };
        self.host.app.seek(at, None);
        self.open.is_playing = false;
        self.host.app.print_at_prompt(Role::Faint, message.text(self.host.lang()));
        Ok(())
    }
}
