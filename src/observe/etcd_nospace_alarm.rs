//! Notices when etcd raises its NOSPACE alarm. No object records that, since nothing can be written any more.

use crate::cluster::Cluster;
use crate::kernel::{Event, EventId, NoteRecord, SimTime, Slot};
use crate::wire::etcd::AlarmType;
use crate::wire::{FaultEffect, Msg, Note};

use super::{FactId, Observation};

/// The name of the fault that stands for the alarm.
#[doc(hidden)]
pub const ETCD_FULL: &str = "etcd_full";

/// What is known of the alarm.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Alarm {
    /// The member that handles the current event, and when: only such an event changes an alarm.
    member: Option<(Slot, SimTime)>,
    /// The fact that reported the alarm, while it is raised.
    raised: Option<FactId>,
}

impl Alarm {
    pub(super) fn before(&mut self, event: &Event<Msg>) {
        self.member = matches!(event.msg, Msg::Etcd(_)).then_some((event.to.slot, event.at));
    }
}

impl Observation {
    /// Records the alarm when a majority of the members has applied it; a dead member keeps an old one.
    pub(super) fn look_at_alarm(&mut self, world: &Cluster) {
        let Some((actor, at)) = self.alarm.member.take() else { return };
        let full = world.etcd().filter(|member| member.store().has_alarm(AlarmType::NoSpace));
        if full.count() * 2 <= world.etcd().len() {
            self.alarm.raised = None;
        } else if self.alarm.raised.is_none() {
            self.alarm.raised = u32::try_from(self.facts.len()).ok().map(FactId);
            let note = Note::Fault {
                name: ETCD_FULL,
                effect: FaultEffect::Harms,
                target: "etcd".into(),
                actors: [].into(),
                machines: [].into(),
                pods: [].into(),
            };
            self.facts.note(&NoteRecord { at, event: EventId::NONE, actor, note }, &self.directory);
        }
    }

    /// The fact that etcd became full, while its alarm is still raised.
    #[doc(hidden)]
    #[must_use]
    pub fn etcd_alarm(&self) -> Option<FactId> {
        self.alarm.raised
    }
}
