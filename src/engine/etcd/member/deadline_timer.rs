//! Drives Raft with ticks of a microsecond and one timer, where the election time-out is a range.
//!
//! The ticks that have passed are handed to the node before each event, and the timer is set for
//! the node's next deadline after it.

use super::{ELECTION, Member, timer};
use crate::etcd::timing::{FINE_TICK, fine_ticks};
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::etcd::EtcdTimer;

/// The state of the timer.
#[derive(Debug, Clone, Copy)]
pub(super) struct Deadline {
    /// Up to when the node has had its ticks, by the member's clock.
    ticked: SimTime,
    /// The true time at which the earliest timer rings. Later ones ring without effect.
    rings: SimTime,
}

impl Deadline {
    pub(super) fn beginning_at(ticked: SimTime) -> Self {
        Deadline { ticked, rings: SimTime::ZERO }
    }
}

/// Draws a part of an election time-out, in ticks.
pub(super) fn jitter(cx: &mut Cx<'_>, bound: u32) -> u32 {
    let drawn = cx.chance(ELECTION).below(u64::from(bound));
    u32::try_from(drawn).expect("a draw is below its bound")
}

impl Member {
    pub(super) fn catch_up_ticks(&mut self, cx: &mut Cx<'_>) {
        let Some(deadline) = &mut self.deadline else { return };
        let passed = self.clock.at(cx.now()).since(deadline.ticked);
        deadline.ticked += FINE_TICK * (passed.as_nanos() / FINE_TICK.as_nanos());
        self.node.advance(fine_ticks(passed), |bound| jitter(cx, bound));
    }

    pub(super) fn set_deadline(&mut self, cx: &mut Cx<'_>) {
        let Some(deadline) = &mut self.deadline else { return };
        let ticks = self.node.ticks_until_due(|bound| jitter(cx, bound));
        let due = deadline.ticked + FINE_TICK * u64::from(ticks);
        let wait = self.clock.until(due, cx.now(), Span::mins(1));
        if deadline.rings <= cx.now() || cx.now() + wait < deadline.rings {
            deadline.rings = cx.now() + wait;
            cx.after(wait, timer(EtcdTimer::Deadline));
        }
    }
}
