//! The leader's record of one follower's replication progress, with flow control.
//!
//! ```text
//!             accepted                      needs a compacted entry
//!   Probe ───────────────▶ Replicate      Probe/Replicate ───────────▶ Snapshot
//!     ▲ one append a heartbeat │ pipelined                   nothing is sent │
//!     └──── rejected / lost ───┘               accepted or reported ─────────┘
//! ```
//! Source: etcd-io/raft:tracker/progress.go, tracker/inflights.go.

use std::collections::VecDeque;

use super::log_value_types::Index;

/// How the leader replicates to one follower.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProgressState {
    /// The match index is unknown, so one append is sent at a time.
    Probe,
    /// The match index is known, so appends are pipelined.
    Replicate,
    /// A snapshot up to `pending` is in flight, so appends are paused.
    Snapshot {
        /// The index of the snapshot that was sent.
        pending: Index,
    },
}

impl ProgressState {
    /// The state's name in etcd's status output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Probe => "StateProbe",
            Self::Replicate => "StateReplicate",
            Self::Snapshot { .. } => "StateSnapshot",
        }
    }
}

/// Whether to send the follower an append at the next [`Ready`](super::Ready).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AppendDue {
    No,
    /// Send an append message only if there are new entries for the follower.
    IfEntries,
    /// Send even an empty append, to propagate the commit index or to probe.
    Always,
}

/// The leader's view of one member, itself included.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Progress {
    /// The highest index known to be replicated and persisted on the member.
    pub matched: Index,
    /// The next index to send.
    pub next: Index,
    /// The replication state.
    pub state: ProgressState,
    /// Whether the member has responded since the last quorum check.
    pub recent_active: bool,
    pub(super) due: AppendDue,
    paused: bool,
    sent_commit: Index,
    inflight: VecDeque<Index>,
    inflight_max: usize,
}

impl Progress {
    pub(super) fn new(last: Index, inflight_max: usize) -> Self {
        Self {
            matched: 0,
            next: last + 1,
            state: ProgressState::Probe,
            recent_active: false,
            due: AppendDue::No,
            paused: false,
            sent_commit: 0,
            inflight: VecDeque::new(),
            inflight_max,
        }
    }

    /// The number of in-flight appends.
    pub fn inflight(&self) -> usize {
        self.inflight.len()
    }

    /// Whether the window of unacknowledged appends is full.
    pub fn is_inflight_full(&self) -> bool {
        self.inflight.len() >= self.inflight_max
    }

    /// Whether appends to this follower are paused.
    pub fn is_paused(&self) -> bool {
        match self.state {
            ProgressState::Probe | ProgressState::Replicate => self.paused,
            ProgressState::Snapshot { .. } => true,
        }
    }

    pub(super) fn schedule_append(&mut self, due: AppendDue) {
        self.due = self.due.max(due);
    }

    fn reset_state(&mut self, state: ProgressState, next: Index) {
        self.state = state;
        self.next = next;
        self.paused = false;
        self.inflight.clear();
        self.sent_commit = self.sent_commit.min(next - 1);
    }

    /// Resumes probing, after the snapshot index if a snapshot was sent.
    pub(super) fn become_probe(&mut self) {
        let sent = match self.state {
            ProgressState::Snapshot { pending } => pending,
            ProgressState::Probe | ProgressState::Replicate => 0,
        };
        self.reset_state(ProgressState::Probe, self.matched.max(sent) + 1);
    }

    pub(super) fn become_replicate(&mut self) {
        self.reset_state(ProgressState::Replicate, self.matched + 1);
    }

    pub(super) fn become_snapshot(&mut self, pending: Index) {
        self.reset_state(ProgressState::Snapshot { pending }, pending + 1);
        self.sent_commit = pending;
    }

    /// Handles a failed snapshot transfer by probing the follower again from its last match index.
    pub(super) fn on_snapshot_failed(&mut self) {
        self.reset_state(ProgressState::Probe, self.matched + 1);
        self.paused = true;
    }

    /// Handles a delivered snapshot. Once the follower responds, probing resumes from the entry after the
    /// snapshot.
    pub(super) fn on_snapshot_delivered(&mut self) {
        self.become_probe();
        self.paused = true;
    }

    /// Unpauses replication after a heartbeat response.
    pub(super) fn resume(&mut self) {
        self.paused = false;
    }

    pub(super) fn record_sent_entries(&mut self, count: Index, commit: Index) {
        // A probe does not advance `next`, but its entries can still be committed.
        self.sent_commit = self.sent_commit.max(commit.min(self.next - 1 + count));
        match self.state {
            ProgressState::Probe => self.paused = count > 0,
            ProgressState::Replicate => {
                self.next += count;
                if count > 0 {
                    self.inflight.push_back(self.next - 1);
                }
                self.paused = self.is_inflight_full();
            }
            ProgressState::Snapshot { .. } => unreachable!("a snapshot pauses appends"),
        }
    }

    /// Records the commit index sent to the follower, capped at the last entry that it was sent.
    pub(super) fn record_sent_commit(&mut self, commit: Index) {
        self.sent_commit = self.sent_commit.max(commit.min(self.next - 1));
    }

    /// Whether sending `commit` could advance the follower's commit index.
    pub(super) fn can_bump_commit(&self, commit: Index) -> bool {
        self.sent_commit < commit.min(self.next - 1)
    }

    /// Handles an acknowledgement. Returns false if it is stale.
    pub(super) fn try_advance_match_index(&mut self, index: Index) -> bool {
        if index <= self.matched {
            return false;
        }
        self.matched = index;
        self.next = self.next.max(index + 1);
        true
    }

    /// Releases the in-flight appends up to an acknowledged index.
    pub(super) fn free_inflight(&mut self, index: Index) {
        while self.inflight.front().is_some_and(|last| *last <= index) {
            self.inflight.pop_front();
        }
        self.paused = self.is_inflight_full();
    }

    /// Moves `next` back after a rejection. Returns false if the rejection is stale.
    pub(super) fn try_rewind_next_index(&mut self, rejected: Index, hint: Index) -> bool {
        match self.state {
            ProgressState::Replicate => {
                let current = rejected > self.matched;
                if current {
                    self.next = self.matched + 1;
                    self.sent_commit = self.sent_commit.min(self.matched);
                }
                current
            }
            ProgressState::Probe | ProgressState::Snapshot { .. } => {
                // At most one append is in flight in these states, so any other response is stale.
                if self.next - 1 != rejected {
                    return false;
                }
                self.next = rejected.min(hint + 1).max(self.matched + 1);
                self.sent_commit = self.sent_commit.min(self.next - 1);
                self.paused = false;
                true
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stale_rejection_is_ignored() {
        // Each test case holds the inputs (`state`, `matched`, `next`, `rejected`, `hint`), followed by
        // whether `next` should change and its expected value.
        type RejectionTestCase = (ProgressState, Index, Index, Index, Index, bool, Index);
        let rows: [RejectionTestCase; 7] = [
            (ProgressState::Replicate, 5, 10, 5, 5, false, 10),
            (ProgressState::Replicate, 5, 10, 4, 4, false, 10),
            (ProgressState::Replicate, 5, 10, 9, 9, true, 6),
            (ProgressState::Probe, 0, 10, 5, 5, false, 10),
            (ProgressState::Probe, 0, 10, 9, 9, true, 9),
            (ProgressState::Probe, 0, 10, 9, 2, true, 3),
            (ProgressState::Probe, 7, 10, 9, 2, true, 8),
        ];
        for (state, matched, next, rejected, hint, moved, after) in rows {
            let mut progress = Progress::new(0, 8);
            (progress.state, progress.matched, progress.next) = (state, matched, next);
            assert_eq!(progress.try_rewind_next_index(rejected, hint), moved);
            assert_eq!(progress.next, after, "{state:?} {matched} {next} {rejected} {hint}");
        }
    }

    #[test]
    fn appends_pause_after_one_probe_or_when_the_inflight_window_is_full() {
        let mut progress = Progress::new(4, 2);
        progress.record_sent_entries(0, 0);
        assert!(!progress.is_paused(), "an empty probe costs nothing");
        progress.record_sent_entries(3, 0);
        assert!(progress.is_paused());
        assert_eq!(progress.next, 5, "a probe does not run ahead");
        progress.try_advance_match_index(4);
        progress.become_replicate();
        progress.record_sent_entries(1, 0);
        assert!(!progress.is_paused());
        progress.record_sent_entries(2, 0);
        assert!(progress.is_paused() && progress.next == 8);
        progress.free_inflight(5);
        assert!(!progress.is_paused() && progress.inflight() == 1);
    }

    #[test]
    fn probing_resumes_after_the_snapshot_index() {
        let mut progress = Progress::new(4, 2);
        progress.become_snapshot(20);
        assert!(progress.is_paused());
        progress.on_snapshot_delivered();
        assert_eq!((progress.next, progress.is_paused()), (21, true));
        progress.become_snapshot(30);
        progress.on_snapshot_failed();
        assert_eq!(progress.next, 1, "a failed snapshot proves nothing");
    }
}
