//! Starts a new timeline branch when the user performs an action after rewinding. A write from an API client
//! has the same effect.

use super::action_journal::UserAction;
use super::timeline::Timeline;

impl Timeline {
    /// Performs an action and drops the user actions after the cursor. Returns the previous timeline if any
    /// were dropped.
    #[doc(hidden)]
    pub fn act_on_new_branch(&mut self, action: UserAction) -> Option<Timeline> {
        let left = self.drop_later_actions();
        self.act(action);
        left
    }
}
