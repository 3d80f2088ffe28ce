//! Drives Raft with microsecond ticks and a single timer when the election timeout is a range.
//!
//! Before each event, Raft is advanced by the ticks that have elapsed. After the event, the timer is set to
//! the Raft node's next deadline.

use super::{ELECTION, Member, timer_msg};
use crate::kernel::{SimTime, Span};
use crate::timing::{FINE_TICK, count_fine_ticks};
use crate::wire::Cx;
use crate::wire::etcd::EtcdTimer;

#[derive(Debug, Clone, Copy)]
pub(super) struct RaftDeadlineTimer {
    /// The time, on the member's clock, up to which ticks have been delivered to Raft.
    ticked: SimTime,
    /// When the earliest timer fires, in simulation time. Later timers have no effect.
    fires_at: SimTime,
}

impl RaftDeadlineTimer {
    pub(super) fn starting_at(ticked: SimTime) -> Self {
        RaftDeadlineTimer { ticked, fires_at: SimTime::ZERO }
    }
}

/// The random part of an election timeout, in ticks.
pub(super) fn election_timeout_jitter(cx: &mut Cx<'_>, bound: u32) -> u32 {
    let value = cx.chance(ELECTION).below(u64::from(bound));
    u32::try_from(value).expect("the value is in range")
}

impl Member {
    pub(super) fn catch_up_ticks(&mut self, cx: &mut Cx<'_>) {
        let Some(deadline) = &mut self.deadline else { return };
        let elapsed = self.clock.monotonic_at(cx.now()).since(deadline.ticked);
        deadline.ticked += FINE_TICK * (elapsed.as_nanos() / FINE_TICK.as_nanos());
        self.node
            .advance_ticks(count_fine_ticks(elapsed), |bound| election_timeout_jitter(cx, bound));
    }

    pub(super) fn arm_raft_deadline_timer(&mut self, cx: &mut Cx<'_>) {
        let Some(deadline) = &mut self.deadline else { return };
        let ticks = self.node.ticks_until_due(|bound| election_timeout_jitter(cx, bound));
        let due = deadline.ticked + FINE_TICK * u64::from(ticks);
        let wait = self.clock.time_until(due, cx.now(), Span::mins(1));
        if deadline.fires_at <= cx.now() || cx.now() + wait < deadline.fires_at {
            deadline.fires_at = cx.now() + wait;
            cx.after(wait, timer_msg(EtcdTimer::Deadline));
        }
    }
}
