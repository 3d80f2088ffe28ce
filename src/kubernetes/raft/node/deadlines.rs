//! Advances many ticks at once, for callers whose ticks are too short to simulate individually.

use super::{Node, RoleState};
use crate::log_value_types::Data;

impl<D: Data, S: Clone> Node<D, S> {
    /// Returns the number of ticks until the next timer fires, which is at least 1. For `jitter`, see
    /// [`Node::tick`].
    #[doc(hidden)]
    pub fn ticks_until_due(&mut self, jitter: impl FnOnce(u32) -> u32) -> u32 {
        let left = if matches!(self.state, RoleState::Leader(_)) {
            let heartbeat = self.config.heartbeat_tick.saturating_sub(self.clock.heartbeat_elapsed);
            heartbeat.min(self.config.election_tick.saturating_sub(self.clock.election_elapsed))
        } else if self.is_promotable() {
            self.randomized_election_timeout(jitter).saturating_sub(self.clock.election_elapsed)
        } else {
            self.config.election_tick
        };
        left.max(1)
    }

    /// Advances by `ticks`, but not past the first due timer, as a paused process would.
    ///
    /// Invariant: never used with lease reads, which must record every tick.
    #[doc(hidden)]
    pub fn advance_ticks(&mut self, ticks: u32, mut jitter: impl FnMut(u32) -> u32) {
        let Some(idle) = ticks.min(self.ticks_until_due(&mut jitter)).checked_sub(1) else {
            return;
        };
        // Use saturating addition, because the election timer is never reset on a member that cannot start
        // an election.
        self.clock.election_elapsed =
            self.clock.election_elapsed.saturating_add(idle).min(u32::MAX - 1);
        if matches!(self.state, RoleState::Leader(_)) {
            self.clock.heartbeat_elapsed += idle;
        }
        self.lease_promised = self.lease_promised.saturating_sub(idle);
        self.tick(jitter);
    }
}
