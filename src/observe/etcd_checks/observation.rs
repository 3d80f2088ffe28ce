//! Feeds the checks with the events and notes of a run.

use crate::cluster::{ActorRole, Cluster, Directory};
use crate::etcd::Member;
use crate::kernel::{DropReason, Event, EventId, KernelNote, NoteRecord, Slot};
use crate::raft::{Body, Position, VoteKind};
use crate::wire::etcd::{EtcdIn, EtcdRequest};
use crate::wire::{FaultEffect, Msg, Note};

use crate::observe::Observation;
use crate::observe::invalidation_journal::Entry;

use super::EtcdChecks;
use super::member_state::Inspect as _;
use super::reference_store::Base;

/// The fault after which a disk silently lacks what was synced to it. A member notices a corrupt disk
/// and exits, and one with a lost disk comes back under a new id, so those two excuse nothing.
const OLD_DISK: &str = "old_disk";

/// The faults of clocks, each with its name in traces when it strikes the monotonic clock, by which etcd
/// measures leases.
const CLOCK_FAULTS: [(&str, &str); 3] = [
    ("clock_drift", "clock_drift"),
    ("clock_jump", "monotonic_jump"),
    ("clock_jump", "monotonic_stall"),
];

/// What a member reports when it exits where etcd panics.
const PANICKED: &str = "member_panicked";

impl Observation {
    /// Checks all properties of etcd from now on, in place of the cheap checks of Raft's notes.
    #[doc(hidden)]
    pub fn check_etcd(&mut self, world: &Cluster) {
        if self.etcd_checks.is_none() && world.etcd().len() > 0 {
            let mut checks = EtcdChecks { lease_reads: self.lease_reads, ..EtcdChecks::default() };
            checks.begin(world, EventId::NONE);
            self.etcd_checks = Some(Box::new(checks));
            self.invariants.skips_raft = true;
        }
    }

    /// Names the setting with which leaders answer reads without asking a quorum.
    #[doc(hidden)]
    pub fn allow_lease_reads(&mut self, setting: Option<&'static str>) {
        self.lease_reads = setting;
    }

    /// The checks of etcd's properties, if they run.
    #[doc(hidden)]
    #[must_use]
    pub fn etcd_checks(&self) -> Option<&EtcdChecks> {
        self.etcd_checks.as_deref()
    }

    #[inline]
    pub(crate) fn run_etcd_checks(&mut self, world: &Cluster, notes: &[NoteRecord<Note>]) {
        let Some(checks) = &mut self.etcd_checks else { return };
        checks.after(world, notes);
        // `before` finds violations too, so the last summary is that of the event before.
        let summary = checks.summary();
        if std::mem::replace(&mut checks.last_summary, summary) != summary {
            self.changes += 1;
            self.journal.push(Entry::Etcd);
        }
    }
}

impl EtcdChecks {
    /// Whether a fault with this name lies outside the model that Raft and leases assume.
    #[must_use]
    pub fn is_beyond_the_model(fault: &str) -> bool {
        fault == OLD_DISK || CLOCK_FAULTS.iter().any(|(word, _)| *word == fault)
    }

    /// Takes the state of the member that has applied most for the truth so far.
    fn begin(&mut self, world: &Cluster, event: EventId) {
        let Some(member) = world.etcd().max_by_key(|member| member.marks().applied) else { return };
        let (store, index) = (member.store(), member.marks().applied);
        let base = Base {
            revision: store.revision(),
            compacted: store.compacted(),
            pairs: world.stored_pairs(""),
            leases: store.lessor().by_expiry(),
            alarms: store.alarms().copied().collect(),
        };
        let entry = Position { index, term: member.term_at(index).unwrap_or(0) };
        self.restart_at(world.etcd().len(), entry, base);
        self.since = event;
        self.inspect_all(world);
    }

    pub(crate) fn before(&mut self, event: &Event<Msg>, directory: &Directory) {
        (self.findings.now, self.findings.event) = (event.at, event.id);
        let Msg::Etcd(message) = &event.msg else { return };
        self.acting = place_of(event.to.slot, directory);
        if let EtcdIn::Client { request, .. } = message {
            if let EtcdRequest::LeaseRevoke(lease) = **request {
                self.leases.released(lease);
            }
        } else if let EtcdIn::Peer(message) = message
            && event.id > self.since
        {
            if matches!(message.body, Body::VoteResponse { kind: VoteKind::Vote, granted: true }) {
                self.vote(message.from, message.term, message.to);
            } else if matches!(message.body, Body::TimeoutNow) {
                self.elections.successor = Some((message.to, message.term));
            }
        }
    }

    fn after(&mut self, world: &Cluster, notes: &[NoteRecord<Note>]) {
        let mut is_disturbed = false;
        for noted in notes {
            is_disturbed |= self.take_disturbance(noted, world);
        }
        let acting = self.acting.take();
        if is_disturbed {
            self.inspect_all(world);
        } else if let Some(place) = acting {
            self.inspect(place, &|place| world.etcd_member(place));
        }
        for noted in notes {
            if let Note::Applied(applied) = &noted.note {
                self.check_revision(applied);
            } else if let Note::EtcdClient(note) = &noted.note {
                self.client(note, |slot| place_of(slot, world.directory()));
            }
        }
        if self.has_lost_track {
            self.begin(world, self.since);
        }
    }

    fn inspect_all(&mut self, world: &Cluster) {
        for place in 0..world.etcd().len() {
            self.inspect::<Member>(place, &|place| world.etcd_member(place));
        }
        self.update_convergence();
    }

    /// Takes in a fault or a change in the life of a process; whether a member may have changed.
    fn take_disturbance(&mut self, noted: &NoteRecord<Note>, world: &Cluster) -> bool {
        self.findings.now = noted.at;
        let place = |slot: Slot| place_of(slot, world.directory());
        if let Note::Kernel(kernel) = &noted.note {
            let (slot, is_up, is_new_life) = match *kernel {
                KernelNote::Crashed(slot) => (slot, false, true),
                KernelNote::Restarted(slot) => (slot, true, true),
                KernelNote::Paused(slot) => (slot, false, false),
                KernelNote::Resumed(slot) => (slot, true, false),
                KernelNote::Lost { from, to, why: DropReason::Cut, .. } => {
                    if place(from).and(place(to)).is_some() {
                        self.elections.last_cut = Some(noted.at);
                    }
                    return false;
                }
                KernelNote::Lost { .. } | KernelNote::Held { .. } => return false,
            };
            let Some(view) = place(slot).and_then(|place| self.views.get_mut(place)) else {
                return false;
            };
            (view.is_down, view.is_new_life) = (!is_up, view.is_new_life || is_new_life);
            self.has_uneven_ticks |= matches!(kernel, KernelNote::Paused(_));
            self.findings.event = noted.event;
            return true;
        }
        if let Note::Restored(_) = &noted.note {
            self.findings.fork = None;
            self.begin(world, noted.event);
        }
        let Note::Fault { name, effect, actors, target, .. } = &noted.note else { return false };
        if *effect != FaultEffect::Changes {
            (self.last_fault, self.served) = (noted.at, (false, false));
        }
        for place in actors.iter().filter_map(|slot| place(*slot)) {
            self.fault(place, name);
            if *name == PANICKED {
                let reason = target.split_once(" (").and_then(|(_, rest)| rest.strip_suffix(')'));
                self.panicked(place, reason.unwrap_or(target));
            }
        }
        true
    }

    /// A fault has struck the member in a place.
    pub fn fault(&mut self, place: usize, name: &'static str) {
        let Some(view) = self.views.get_mut(place) else { return };
        // The disk of a member that is down may be another one now.
        view.is_new_life |= view.is_down;
        if name.starts_with(OLD_DISK) {
            view.damage = Some(OLD_DISK);
        } else if let Some((word, _)) = CLOCK_FAULTS.iter().find(|(_, told)| *told == name) {
            view.wrong_clock = Some(word);
            self.has_uneven_ticks = true;
        }
    }
}

fn place_of(slot: Slot, directory: &Directory) -> Option<usize> {
    let ActorRole::Etcd(place) = directory.role(slot)? else { return None };
    usize::try_from(place).ok()
}
