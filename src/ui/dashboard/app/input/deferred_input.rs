//! Holds back input while a run is extended for an action or a write, and then handles it in order.
//!
//! Most keys cancel a seek. Here that would drop the action, which cannot be performed before the run has a later end.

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
}

impl App {
    /// The queue, if input has to wait.
    pub(super) fn deferred_input(&mut self) -> Option<&mut VecDeque<DeferredInput>> {
        let session = self.ui.session.as_mut()?;
        let must_wait = session.is_extending() || !session.deferred_input.is_empty();
        must_wait.then_some(&mut session.deferred_input)
    }

    /// Returns whether the key has to wait. Ctrl-C does not, and cancels all that waits.
    pub(super) fn defer_key(&mut self, press: KeyPress) -> bool {
        let Some(queue) = self.deferred_input() else { return false };
        if press.ctrl && press.key == Key::Letter('c') {
            queue.clear();
            self.ui.stop_playback();
            return false;
        }
        queue.push_back(DeferredInput::Key(press));
        true
    }

    /// Handles one input, because each may start a seek. Returns whether there was one.
    pub(in crate::app) fn handle_deferred_input(&mut self) -> bool {
        let session = self.ui.session.as_mut().filter(|session| !session.is_extending());
        let Some(session) = session else { return false };
        let Some(input) = session.deferred_input.pop_front() else { return false };

        // With the rest in the queue, this input would be deferred again.
        let mut rest = std::mem::take(&mut session.deferred_input);
        match input {
            DeferredInput::Action(action, at) if at == session.now() => {
                if let Err(error) = self.apply_user_action(*action) {
                    self.tell(Role::Bad, error);
                }
            }
            // A click has moved the cursor.
            DeferredInput::Action(..) => {
                let at = self.ui.format_current_time();
                let text = self.words().fill(DashboardText::StoppedHere, &[("at", at)]);
                self.tell(Role::Warning, text);
            }
            DeferredInput::Key(press) => self.press(press),
            DeferredInput::Paste(text) => self.paste(&text),
        }
        if let Some(session) = &mut self.ui.session {
            session.deferred_input.append(&mut rest);
        }
        true
    }
}
