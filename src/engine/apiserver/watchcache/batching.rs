//! Batches changes for watchers that asked not to receive each one immediately.
//!
//! All who asked for the same pace hear at the same moments, and of the same changes, so these are
//! put together once and lent to everybody: what a change costs does not depend on their number.

use std::sync::Arc;

use crate::kernel::{OrderedSet, SimTime, Span};
use crate::wire::api::{Pace, WatchChange};

use super::history::Change;

/// The watchers of one pace.
#[derive(Clone, Debug)]
pub(crate) struct Gathering {
    pub(super) pace: Pace,
    pub(super) followers: OrderedSet<u32>,
    /// What they have not heard yet, oldest first.
    waiting: Vec<Change>,
    /// When the next message would be due if they came evenly.
    even: SimTime,
}

impl Gathering {
    pub(super) fn new(pace: Pace) -> Self {
        let (followers, waiting) = (OrderedSet::new(), Vec::new());
        Gathering { pace, followers, waiting, even: SimTime::ZERO }
    }

    /// Adds a change; returns how long it has to wait if that is the first one, for an alarm.
    pub(super) fn push(&mut self, change: &Change, now: SimTime) -> Option<Span> {
        if self.followers.is_empty() {
            return None;
        }
        self.waiting.push(change.clone());
        (self.waiting.len() == 1).then(|| self.wait(now))
    }

    /// Whether something waits.
    pub(super) fn is_filled(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// How long the pace forbids a message.
    ///
    /// The same sums as those of kube-proxy (see `proxy`), so that its own pace finds nothing to do.
    pub(super) fn wait(&self, now: SimTime) -> Span {
        let slack = self.pace.period.saturating_mul(self.pace.burst.saturating_sub(1));
        self.even.since(now).saturating_sub(slack)
    }

    /// Takes what has gathered, for a message now.
    pub(super) fn take(&mut self, now: SimTime) -> Vec<Change> {
        self.even = self.even.max(now) + self.pace.period;
        std::mem::take(&mut self.waiting)
    }
}

/// Changes as those see them who watch everything, in one message.
pub(super) fn together(changes: &[Change]) -> Option<WatchChange> {
    let all: Arc<[WatchChange]> = changes.iter().filter_map(Change::told).collect();
    match &*all {
        [] => None,
        [one] => Some(one.clone()),
        [..] => Some(WatchChange::Several(all)),
    }
}
