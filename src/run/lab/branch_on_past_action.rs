//! A user action in the past, which starts a branch as a client's write does.

use super::action_journal::UserAction;
use super::timeline::Timeline;

impl Timeline {
    /// Does something now, without the user actions that lie after the cursor. Returns the timeline
    /// as it was, if there were any.
    #[doc(hidden)]
    pub fn act_on_new_branch(&mut self, action: UserAction) -> Option<Timeline> {
        let left = self.leave_later_actions();
        self.act(action);
        left
    }
}
