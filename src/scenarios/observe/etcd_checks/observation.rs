//! Passes the events and notes of a run to the checks.

use crate::cluster::{ActorRole, Cluster, Directory};
use crate::etcd::Member;
use crate::kernel::{DropReason, Event, EventId, KernelNote, NoteRecord, Slot};
use crate::raft::{MessageBody, Position, VoteKind};
use crate::wire::etcd::{EtcdIn, EtcdRequest};
use crate::wire::{FaultEffect, FaultKind, FaultSubject, Msg, Note};

use crate::observe::Observation;
use crate::observe::invalidation_journal::JournalEntry;

use super::EtcdChecks;
use super::member_state::InspectMember as _;
use super::reference_store::StoreBaseline;

impl Observation {
    /// Enables the full etcd property checks, replacing the lightweight checks on Raft notes.
    #[doc(hidden)]
    pub fn enable_etcd_checks(&mut self, world: &Cluster) {
        if self.etcd_checks.is_none() && world.etcd().len() > 0 {
            let mut checks = EtcdChecks { lease_reads: self.lease_reads, ..EtcdChecks::default() };
            checks.reset_from_cluster(world, EventId::NONE);
            self.etcd_checks = Some(Box::new(checks));
            self.invariants.skips_raft = true;
        }
    }

    /// Records the setting that lets leaders serve reads without a quorum.
    #[doc(hidden)]
    pub fn set_lease_read_setting(&mut self, setting: Option<&'static str>) {
        self.lease_reads = setting;
    }

    /// The etcd property checks, if enabled.
    #[doc(hidden)]
    pub fn etcd_checks(&self) -> Option<&EtcdChecks> {
        self.etcd_checks.as_deref()
    }

    #[inline]
    pub(crate) fn run_etcd_checks(&mut self, world: &Cluster, notes: &[NoteRecord<Note>]) {
        let Some(checks) = &mut self.etcd_checks else { return };
        checks.run_post_event_checks(world, notes);
        // `observe_incoming_event` also finds violations, so compare with the previous event's summary.
        let summary = checks.predicate_fingerprint();
        if std::mem::replace(&mut checks.last_summary, summary) != summary {
            self.changes += 1;
            self.journal.push(JournalEntry::Etcd);
        }
    }
}

impl EtcdChecks {
    /// Whether the fault violates the assumptions of Raft or leases.
    pub fn is_outside_fault_model(fault: &str) -> bool {
        [FaultKind::OldDisk, FaultKind::ClockDrift, FaultKind::ClockJump]
            .map(FaultKind::name)
            .contains(&fault)
    }

    /// Uses the member with the highest applied index as the new baseline.
    fn reset_from_cluster(&mut self, world: &Cluster, event: EventId) {
        let Some(member) = world.etcd().max_by_key(|member| member.observed_state().applied) else {
            return;
        };
        let (store, index) = (member.store(), member.observed_state().applied);
        let base = StoreBaseline {
            revision: store.revision(),
            compacted: store.compacted(),
            pairs: world.stored_pairs(""),
            leases: store.lessor().by_expiry(),
            alarms: store.alarms().copied().collect(),
        };
        let entry = Position { index, term: member.term_at(index).unwrap_or(0) };
        self.reset_to_baseline(world.etcd().len(), entry, base);
        self.since = event;
        self.inspect_all_members(world);
    }

    pub(crate) fn observe_incoming_event(&mut self, event: &Event<Msg>, directory: &Directory) {
        (self.results.now, self.results.event) = (event.at, event.id);
        let Msg::Etcd(message) = &event.msg else { return };
        self.active_member = member_index(event.to.slot, directory);
        if let EtcdIn::Client { request, .. } = message {
            if let EtcdRequest::LeaseRevoke(lease) = **request {
                self.leases.on_revoke_requested(lease);
            }
        } else if let EtcdIn::Peer(message) = message
            && event.id > self.since
        {
            if matches!(
                message.body,
                MessageBody::VoteResponse { kind: VoteKind::Vote, granted: true }
            ) {
                self.record_vote(message.from, message.term, message.to);
            } else if matches!(message.body, MessageBody::TimeoutNow) {
                self.elections.successor = Some((message.to, message.term));
            }
        }
    }

    fn run_post_event_checks(&mut self, world: &Cluster, notes: &[NoteRecord<Note>]) {
        let mut had_fault = false;
        for record in notes {
            had_fault |= self.handle_fault_note(record, world);
        }
        let active = self.active_member.take();
        if had_fault {
            self.inspect_all_members(world);
        } else if let Some(index) = active {
            self.inspect_member(index, &|index| world.etcd_member(index));
        }
        for record in notes {
            if let Note::Applied(applied) = &record.note {
                self.check_revision(applied);
            } else if let Note::EtcdClient(note) = &record.note {
                self.on_client_note(note, |slot| member_index(slot, world.directory()));
            }
        }
        if self.needs_reset {
            self.reset_from_cluster(world, self.since);
        }
    }

    fn inspect_all_members(&mut self, world: &Cluster) {
        for index in 0..world.etcd().len() {
            self.inspect_member::<Member>(index, &|index| world.etcd_member(index));
        }
        self.update_convergence();
    }

    /// Handles a fault or process lifecycle note. Returns whether a member may have changed.
    fn handle_fault_note(&mut self, record: &NoteRecord<Note>, world: &Cluster) -> bool {
        self.results.now = record.at;
        let index_of = |slot: Slot| member_index(slot, world.directory());
        if let Note::Kernel(kernel) = &record.note {
            let (slot, is_up, restarted) = match *kernel {
                KernelNote::Crashed(slot) => (slot, false, true),
                KernelNote::Restarted(slot) => (slot, true, true),
                KernelNote::Paused(slot) => (slot, false, false),
                KernelNote::Resumed(slot) => (slot, true, false),
                KernelNote::Lost { from, to, why: DropReason::Cut, .. } => {
                    if index_of(from).and(index_of(to)).is_some() {
                        self.elections.last_partition_drop = Some(record.at);
                    }
                    return false;
                }
                KernelNote::Lost { .. } | KernelNote::Held { .. } => return false,
            };
            let Some(view) = index_of(slot).and_then(|index| self.views.get_mut(index)) else {
                return false;
            };
            (view.is_down, view.restarted) = (!is_up, view.restarted || restarted);
            self.has_uneven_ticks |= matches!(kernel, KernelNote::Paused(_));
            self.results.event = record.event;
            return true;
        }
        if let Note::Restored(_) = &record.note {
            self.results.fork = None;
            self.reset_from_cluster(world, record.event);
        }
        let Note::Fault { kind, effect, actors, target, .. } = &record.note else { return false };
        if *effect != FaultEffect::Changes {
            (self.last_fault, self.served) = (record.at, (false, false));
            self.samples.sent_before_fault = self.samples.sent;
        }
        for index in actors.iter().filter_map(|slot| index_of(*slot)) {
            self.on_fault(index, *kind);
            if *kind == FaultKind::MemberPanicked
                && let FaultSubject::Detailed { detail, .. } = &**target
            {
                self.on_panic(index, detail);
            }
        }
        true
    }

    pub fn on_fault(&mut self, index: usize, kind: FaultKind) {
        let Some(view) = self.views.get_mut(index) else { return };
        // The disk may have been replaced while the member was down.
        view.restarted |= view.is_down;
        // Only an old disk silently loses synced data. A member exits if its disk is corrupt, and rejoins with
        // a new ID if its disk is lost.
        if matches!(kind, FaultKind::OldDisk | FaultKind::OldDiskRestored) {
            view.disk_fault = Some(FaultKind::OldDisk.name());
        }

        // etcd's leases use the monotonic clock, so a jump of the wall clock alone cannot cause a
        // violation.
        let is_jump = matches!(kind, FaultKind::MonotonicJump | FaultKind::MonotonicStall);
        if is_jump || kind == FaultKind::ClockDrift {
            let step = if is_jump { FaultKind::ClockJump } else { kind };
            view.clock_fault = Some(step.name());
            self.has_uneven_ticks = true;
        }
    }
}

fn member_index(slot: Slot, directory: &Directory) -> Option<usize> {
    let ActorRole::Etcd(index) = directory.role(slot)? else { return None };
    usize::try_from(index).ok()
}
