//! The history of the reasons that components recorded for their decisions, by object.
//!
//! Unlike a fact (a recorded simulation event), a reason is not narrated and is never a cause.

use std::sync::Arc;

use crate::api::{Kind, ObjectKey};
use crate::kernel::{ChunkedList, SharedMap, SimTime};
use crate::wire::decision_reasons::{DecisionReason, ReasonNote};

/// The recorded reasons of a run.
#[derive(Clone, Debug, Default)]
pub struct ReasonLog {
    entries: ChunkedList<LoggedReason, 64>,
    /// The index of each object's latest entry.
    latest: SharedMap<(Kind, ObjectKey), usize>,
}

#[derive(Clone, Debug)]
struct LoggedReason {
    at: SimTime,
    note: Arc<ReasonNote>,
    /// The index of the same object's previous entry.
    previous: Option<usize>,
}

impl ReasonLog {
    /// Records a reason, unless it repeats the object's latest one.
    pub(super) fn record(&mut self, at: SimTime, note: &Arc<ReasonNote>) {
        let previous = self.latest.get(&note.object).copied();
        let latest = previous.and_then(|index| self.entries.get(index));
        if latest.is_none_or(|latest| !note.reason.repeats(&latest.note.reason)) {
            self.latest.insert(note.object.clone(), self.entries.len());
            self.entries.push(LoggedReason { at, note: note.clone(), previous });
        }
    }

    /// The reasons about an object, latest first, each with the time at which it was first given.
    pub fn about(
        &self,
        kind: Kind,
        key: &ObjectKey,
    ) -> impl Iterator<Item = (SimTime, &DecisionReason)> + use<'_> {
        let latest = self.latest.get(&(kind, key.clone())).and_then(|i| self.entries.get(*i));
        std::iter::successors(latest, |entry| self.entries.get(entry.previous?))
            .map(|entry| (entry.at, &entry.note.reason))
    }
}
