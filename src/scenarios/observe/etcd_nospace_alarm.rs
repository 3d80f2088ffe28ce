//! Detects etcd's NOSPACE alarm. No object records it, because all writes fail.

use crate::cluster::Cluster;
use crate::kernel::{Event, EventId, NoteRecord, SimTime, Slot};
use crate::wire::etcd::AlarmType;
use crate::wire::{FaultEffect, FaultKind, FaultSubject, Msg, Note};

use super::{FactId, Observation};

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NoSpaceAlarm {
    /// The etcd member that is handling the current event, and the event's time. Only events handled by a
    /// member can change the alarm.
    member: Option<(Slot, SimTime)>,
    /// The ID of the fact recorded when the NOSPACE alarm was raised, or `None` if the alarm is not active.
    raised: Option<FactId>,
}

impl NoSpaceAlarm {
    pub(super) fn track_handling_member(&mut self, event: &Event<Msg>) {
        self.member = matches!(event.msg, Msg::Etcd(_)).then_some((event.to.slot, event.at));
    }
}

impl Observation {
    /// Records the alarm once a majority has applied it. A crashed member's alarm may be stale.
    pub(super) fn check_nospace_alarm(&mut self, world: &Cluster) {
        let Some((actor, at)) = self.alarm.member.take() else { return };
        let full = world.etcd().filter(|member| member.store().has_alarm(AlarmType::NoSpace));
        if full.count() * 2 <= world.etcd().len() {
            self.alarm.raised = None;
        } else if self.alarm.raised.is_none() {
            self.alarm.raised = u32::try_from(self.facts.len()).ok().map(FactId);
            let note = Note::Fault {
                kind: FaultKind::EtcdFull,
                effect: FaultEffect::Harms,
                target: FaultSubject::AllMembers.into(),
                actors: [].into(),
                machines: [].into(),
                pods: [].into(),
            };
            self.facts.record_note(
                &NoteRecord { at, event: EventId::NONE, actor, note },
                &self.directory,
            );
        }
    }

    /// Returns the ID of the fact recorded when etcd raised its NOSPACE alarm, or `None` if the alarm is not
    /// active.
    #[doc(hidden)]
    pub fn active_nospace_alarm_fact(&self) -> Option<FactId> {
        self.alarm.raised
    }
}
