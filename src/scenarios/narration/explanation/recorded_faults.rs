//! Looks up the causes that a run records: the fault that stopped a process or cut a link, and the command that
//! deleted an object.
//!
//! Invariant: a fact is returned only if it changed the state. A second crash of a dead process, or a partition
//! of a machine that is already cut off, is never returned.

use crate::api::{Kind, Object, ObjectKey};
use crate::cluster::EtcdVoters;
use crate::kernel::{KernelNote, OrderedMap, OrderedSet, Slot};
use crate::observe::{FactId, FactKind};
use crate::wire::{FaultEffect, FaultKind, Note};

use super::Finding;
use super::explainer::Explainer;

/// The exits that an etcd member reports itself, each with the faults that ask for it.
const REQUESTED_EXITS: [(FaultKind, &[FaultKind]); 2] = [
    (FaultKind::MemberStopped, &[FaultKind::StopMember, FaultKind::ShutDown]),
    (FaultKind::WriteTorn, &[FaultKind::TornWrite]),
];

/// The recorded causes of the first `count` findings to arise. Empty if fewer findings have recorded causes.
pub(super) fn earliest_causes<'f>(
    findings: impl IntoIterator<Item = &'f Finding>,
    count: usize,
) -> Vec<FactId> {
    let mut causes: Vec<&[FactId]> = findings.into_iter().map(|one| &one.recorded[..]).collect();
    causes.retain(|facts| !facts.is_empty());
    causes.sort_unstable_by_key(|facts| (facts.iter().max().copied(), *facts));
    if causes.len() < count { Vec::new() } else { causes[..count].concat() }
}

/// The largest number of working voters that one of them reaches, including itself.
pub(super) fn largest_group(
    voters: &EtcdVoters,
    works: impl Fn(Slot) -> bool,
    is_cut: impl Fn(Slot, Slot) -> bool,
) -> usize {
    let working = || voters.started.iter().copied().filter(|slot| works(*slot));
    working().map(|from| working().filter(|to| !is_cut(from, *to)).count()).max().unwrap_or(0)
}

impl Explainer<'_> {
    /// The first stops and partitions that together cost etcd its quorum and still last, earliest first. Empty if
    /// the recorded faults alone would leave a quorum.
    pub(super) fn faults_behind_lost_quorum(&self, voters: &EtcdVoters) -> Vec<FactId> {
        let (mut stops, mut cuts) = (OrderedMap::new(), OrderedMap::new());
        for (index, &slot) in voters.started.iter().enumerate() {
            let stop = (!self.is_running(slot)).then(|| self.stop_fault(slot)).flatten();
            if let Some(fault) = stop.and_then(|stop| self.requested_stop(stop, slot)) {
                stops.insert(slot, fault);
            }
            for &peer in &voters.started[..index] {
                for fault in self.cutting_faults(slot, &[peer], 1) {
                    cuts.insert((slot, peer), fault);
                    cuts.insert((peer, slot), fault);
                }
            }
        }
        let cost_quorum = |faults: &[FactId]| {
            let is_among = |fault: Option<&FactId>| fault.is_some_and(|id| faults.contains(id));
            let works = |slot: Slot| !is_among(stops.get(&slot));
            let alive = largest_group(voters, works, |a, b| is_among(cuts.get(&(a, b))));
            alive + voters.unstarted.len() < voters.majority()
        };

        let all: OrderedSet<FactId> = stops.values().chain(cuts.values()).copied().collect();
        let all: Vec<FactId> = all.into_iter().collect();
        let count = (1..=all.len()).find(|count| cost_quorum(&all[..*count])).unwrap_or(0);
        let mut needed = all[..count].to_vec();
        for fault in &all[..count] {
            let others: Vec<FactId> = needed.iter().copied().filter(|id| id != fault).collect();
            if cost_quorum(&others) {
                needed = others;
            }
        }
        needed
    }

    /// The fault, or the process's own report of its exit, with which a process stopped. `None` if it runs.
    pub(super) fn stop_fault(&self, slot: Slot) -> Option<FactId> {
        for (id, note) in self.notes_except_requests(self.end()) {
            let Note::Kernel(note) = note else { continue };
            if [KernelNote::Crashed(slot), KernelNote::Paused(slot)].contains(note) {
                return self.fault_behind_stop(id, slot);
            } else if [KernelNote::Restarted(slot), KernelNote::Resumed(slot)].contains(note) {
                break;
            }
        }
        None
    }

    /// A fault is reported just before it stops its processes.
    fn fault_behind_stop(&self, stop: FactId, slot: Slot) -> Option<FactId> {
        let at = self.time_of(stop);
        let mut simultaneous = self.notes(stop).take_while(|(id, _)| self.time_of(*id) == at);
        let fault = simultaneous.find(|(_, note)| {
            matches!(note, Note::Fault { effect: FaultEffect::Silences, actors, .. } if actors.contains(&slot))
        });
        fault.map(|(id, _)| id)
    }

    /// The fault of the step that led to `stop`. `None` if the process exited without being asked to.
    pub(super) fn requested_stop(&self, stop: FactId, slot: Slot) -> Option<FactId> {
        if self.fact(stop)?.actor != slot {
            return Some(stop);
        }
        let Note::Fault { kind: exit, .. } = self.note(stop)? else { return None };
        let (_, requests) = REQUESTED_EXITS.iter().find(|(kind, _)| kind == exit)?;

        // The first request since the process started is the one that it acted on.
        let life = self.notes(stop).take_while(
            |(_, note)| !matches!(note, Note::Kernel(KernelNote::Restarted(other)) if *other == slot),
        );
        let requested = life.filter(|(_, note)| {
            matches!(note, Note::Fault { kind, actors, .. } if requests.contains(kind) && actors.contains(&slot))
        });
        requested.last().map(|(id, _)| id)
    }

    /// The fault that stopped the winner of the election `won` while it still led.
    pub(super) fn stop_of_leader(&self, won: FactId) -> Option<FactId> {
        let slot = self.fact(won)?.actor;
        let mut later: Vec<_> =
            self.notes_except_requests(self.end()).take_while(|(id, _)| *id > won).collect();
        later.reverse();

        let mut pause = None;
        for (id, note) in later {
            if let Note::Kernel(note) = note {
                if *note == KernelNote::Crashed(slot) {
                    return self
                        .requested_stop(self.fault_behind_stop(pause.unwrap_or(id), slot)?, slot);
                } else if *note == KernelNote::Paused(slot) {
                    pause = Some(id);
                } else if *note == KernelNote::Resumed(slot) {
                    pause = None;
                }
            } else if matches!(note, Note::Leading { .. } | Note::Raft(_))
                && self.fact(id)?.actor == slot
            {
                // It stepped down by itself.
                return None;
            }
        }
        self.fault_behind_stop(pause?, slot)
    }

    /// The crash or the pause that stopped containerd. Its actor keeps running, because it also models the containers.
    pub(super) fn daemon_fault(&self, runtime: Slot, wanted: FaultKind) -> Option<FactId> {
        let mut first = None;
        for (id, note) in self.notes_except_requests(self.end()) {
            let Note::Fault { kind, effect, actors, .. } = note else { continue };
            if *effect == FaultEffect::Mends && actors.contains(&runtime) {
                break;
            } else if *kind == wanted && actors.contains(&runtime) {
                first = Some(id);
            }
        }
        first
    }

    /// The partitions that first cut a process off from `count` of its peers, and have not healed. Empty if it
    /// is cut off from fewer.
    pub(super) fn cutting_faults(&self, slot: Slot, peers: &[Slot], count: usize) -> Vec<FactId> {
        let mut events: Vec<_> =
            peers.iter().filter_map(|peer| self.run.partition_between(slot, *peer)).collect();
        if events.len() < count {
            return Vec::new();
        }
        events.sort_unstable();
        events.truncate(count);
        events.dedup();

        let faults = events.into_iter().map(|event| {
            let found = self.facts(self.end()).find(|(_, fact)| {
                fact.event == event && matches!(fact.what, FactKind::Noted(Note::Fault { .. }))
            });
            found.map(|(id, _)| id)
        });
        faults.collect::<Option<_>>().unwrap_or_default()
    }

    /// The command that deleted an object. `None` if a controller did.
    pub(super) fn deleting_command(&self, kind: Kind, key: &ObjectKey) -> Option<FactId> {
        let is_live = |object: &Object| !object.meta().is_terminating();
        let deletion = self.latest_change(self.end(), (kind, key), |change| {
            change.old.as_ref().is_some_and(is_live) && !change.new.as_ref().is_some_and(is_live)
        })?;
        let mut causes = self.observation.facts.causes(deletion);
        causes.find(|id| matches!(self.note(*id), Some(Note::Kubectl { outcome: None, .. })))
    }
}
