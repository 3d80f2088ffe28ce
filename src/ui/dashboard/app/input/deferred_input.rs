//! Holds back input while a run is extended for an action or a write, and then handles it in order.
//!
//! Most keys cancel a seek. Here that would drop the action, which cannot be performed before the run has a later end.
//!
//! Invariant: an action that has waited is performed, or a notice names it.

use std::collections::VecDeque;

use crate::dashboard::app::App;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::Role;
use crate::kernel::SimTime;
use crate::runner::UserAction;
use crate::ui_texts::dashboard::general::DashboardText;

#[derive(Debug)]
pub(in crate::app) enum DeferredInput {
    /// An action, and the cursor's time when it was entered.
    Action(Box<UserAction>, SimTime),
    Key(KeyPress),
    Paste(String),
    /// A click on the timeline.
    Scrub(u64),
}

impl App {
    /// The queue, if input has to wait.
    pub(in crate::app) fn deferred_input(&mut self) -> Option<&mut VecDeque<DeferredInput>> {
        let session = self.ui.session.as_mut()?;
        let must_wait = session.is_extending() || !session.seeking.deferred_input.is_empty();
        must_wait.then_some(&mut session.seeking.deferred_input)
    }

    /// Returns whether the key has to wait. Ctrl-C does not, and cancels all that waits.
    pub(super) fn defer_key(&mut self, press: KeyPress) -> bool {
        let Some(queue) = self.deferred_input() else { return false };
        if press.ctrl && press.key == Key::Letter('c') {
            // The key must not also quit, because nobody would see the notice.
            return self.cancel_deferred_input();
        }
        queue.push_back(DeferredInput::Key(press));
        true
    }

    /// Drops all that waits. Returns whether that included an action, which a notice then names.
    pub(in crate::app) fn cancel_deferred_input(&mut self) -> bool {
        let Some(queue) = self.deferred_input().map(std::mem::take) else { return false };
        self.ui.stop_playback();
        for input in queue {
            if let DeferredInput::Action(action, _) = input {
                self.report_dropped_action(&action);
                return true;
            }
        }
        false
    }

    fn report_dropped_action(&mut self, action: &UserAction) {
        let text = self.words().fill(DashboardText::ActionDropped, &[("words", &action.words)]);
        self.tell(Role::Warning, text);
    }

    /// Performs an action that waits for an extension, so that a host that is about to quit saves it.
    pub fn finish_deferred_action(&mut self) {
        let Some(session) = &mut self.ui.session else { return };
        session.seeking.deferred_input.retain(|input| matches!(input, DeferredInput::Action(..)));
        if session.seeking.deferred_input.is_empty() {
            return;
        }
        session.stop();
        session.live.extend(u64::MAX);
        while self.handle_deferred_input() {}
    }

    /// Handles one input, because each may start a seek. Returns whether there was one.
    pub(in crate::app) fn handle_deferred_input(&mut self) -> bool {
        let session = self.ui.session.as_mut().filter(|session| !session.is_extending());
        let Some(session) = session else { return false };
        let Some(input) = session.seeking.deferred_input.pop_front() else { return false };

        // With the rest in the queue, this input would be deferred again.
        let mut rest = std::mem::take(&mut session.seeking.deferred_input);
        match input {
            DeferredInput::Action(action, at) if at == session.now() => {
                if let Err(error) = self.apply_user_action(*action) {
                    self.tell(Role::Bad, error);
                }
            }
            // A button has moved the cursor. The later keys were meant to follow the action.
            DeferredInput::Action(action, _) => {
                rest.clear();
                self.report_dropped_action(&action);
            }
            DeferredInput::Scrub(share) => self.scrub(share),
            DeferredInput::Key(press) => self.press(press),
            DeferredInput::Paste(text) => self.paste(&text),
        }
        if let Some(session) = &mut self.ui.session {
            session.seeking.deferred_input.append(&mut rest);
        }
        true
    }
}
