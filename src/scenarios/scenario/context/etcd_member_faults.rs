//! Injects and clears clock, disk and message faults on etcd members.

use crate::cluster::ActorRole;
use crate::etcd::{Member, MemberFault};
use crate::faults::{heal, recover};
use crate::kernel::{ActorState, EventId, Slot, intervention};
use crate::scalar_types::Duration;
use crate::steps::FaultDescription;
use crate::steps::election_trial::ElectionTrial;
use crate::target::FaultTarget;
use crate::wire::FaultSubject;
use crate::wire::etcd::{EtcdIn, EtcdTimer};
use crate::wire::step_reports::FaultOutcome;

use super::{FaultEnding, StepContext};

/// A member fault that is active until healed. A later fault of the same kind replaces it.
#[derive(Clone, Debug)]
pub(super) struct ActiveMemberFault {
    number: u64,
    slot: Slot,
    /// The name that a `heal` step can refer to.
    name: Option<String>,
    undo: MemberFault,
}

/// The action that ends a fault on an etcd member.
#[derive(Clone, Debug)]
pub enum MemberFaultEnding {
    /// Heals the fault with this number.
    Heal(u64),
    /// Repairs the disk and restarts the member if it has exited.
    Disk(Slot, MemberFault),
    /// Starts the member after a graceful stop.
    Start(Slot),
    /// Restarts the member from the saved copy of its disk.
    OldDisk(Slot),
    /// Continues an election trial, with the leader chosen to crash and its term.
    Trial(ElectionTrial, Option<(Slot, u64)>),
}

impl StepContext<'_> {
    /// Injects a disk fault into an etcd member and clears it after `duration`.
    pub(crate) fn fail_member_disk(
        &mut self,
        description: &'static FaultDescription,
        target: &FaultTarget,
        duration: Option<Duration>,
        fault: fn(bool) -> MemberFault,
    ) {
        for slot in self.report_fault_on(description, target) {
            self.inject_member_fault(slot, fault(true));
            let ending = MemberFaultEnding::Disk(slot, fault(false));
            self.schedule_end(duration, &heal::FAULT_ENDED, FaultEnding::Member(ending));
        }
    }

    fn member_number(&self, slot: Slot) -> Option<usize> {
        let Some(ActorRole::Etcd(number)) = self.world().directory().role(slot) else {
            return None;
        };
        usize::try_from(number).ok()
    }

    pub(crate) fn member(&self, slot: Slot) -> Option<&Member> {
        self.world().etcd_member(self.member_number(slot)?)
    }

    fn change_member(&mut self, slot: Slot, change: impl FnOnce(&mut Member)) {
        let Some(number) = self.member_number(slot) else { return };
        self.sim.intervene(slot, intervention::CHANGE_MEMBER);
        if let Some(member) = self.sim.world_mut().etcd_member_mut(number) {
            change(member);
        }
    }

    /// Sets or clears a fault, on whose outcome the member does not report. A no-op if `slot` is not an etcd member.
    pub(crate) fn apply_member_fault(&mut self, slot: Slot, fault: MemberFault) {
        let now = self.now();
        self.change_member(slot, |member| {
            member.strike(fault, now);
            member.track_fault(fault, EventId::NONE);
        });
    }

    /// Sets a fault, and has the member report when it strikes.
    pub(crate) fn inject_member_fault(&mut self, slot: Slot, fault: MemberFault) {
        self.apply_member_fault(slot, fault);
        self.track(slot, |member, origin| member.track_fault(fault, origin));

        // A running process has the new clock at once.
        let is_of_clock =
            matches!(fault, MemberFault::ClockDrift { .. } | MemberFault::ClockJump { .. });
        if is_of_clock && self.state(slot) != ActorState::Crashed {
            self.report_outcome(FaultOutcome::Struck);
        }
    }

    /// Has a member report its next fsync, after its disk was slowed.
    pub(crate) fn track_slow_disk(&mut self, slot: Slot) {
        self.track(slot, Member::track_slow_disk);
        if self.state(slot) != ActorState::Crashed {
            self.report_outcome(FaultOutcome::Idle);
        }
    }

    /// Gives a member the step's latest event, under which it reports. This is no intervention, so the digest stays.
    fn track(&mut self, slot: Slot, set_origin: impl FnOnce(&mut Member, EventId)) {
        let origin = self.sim.last_event();
        if let Some(number) = self.member_number(slot)
            && let Some(member) = self.sim.world_mut().etcd_member_mut(number)
        {
            set_origin(member, origin);
        }
    }

    /// Reports a fault on one or all etcd members, appending `detail` to the name. Returns the slots of the
    /// affected members.
    pub(crate) fn report_member_fault(
        &mut self,
        description: &FaultDescription,
        target: Option<&FaultTarget>,
        detail: &str,
    ) -> Vec<Slot> {
        let all = || self.of_role(|role| matches!(role, ActorRole::Etcd(_)));
        let slots = target.map_or_else(all, |target| self.processes(target));
        if let Some(target) = target.filter(|_| slots.is_empty()) {
            return self.report_fault_on(description, target);
        }
        let target =
            if target.is_some() { self.describe_slots(&slots) } else { FaultSubject::AllMembers };
        self.report_fault(description, target.with_detail(detail), &slots);
        slots
    }

    /// Starts a fault that is active for `duration` or until a `heal` step.
    pub(crate) fn start_member_fault(
        &mut self,
        slots: &[Slot],
        fault: MemberFault,
        undo: MemberFault,
        name: Option<&str>,
        duration: Option<Duration>,
    ) {
        self.active.last_member_fault += 1;
        let number = self.active.last_member_fault;
        for slot in slots.iter().copied() {
            self.active.members.retain(|old| (old.slot, old.undo) != (slot, undo));
            self.active.members.push(ActiveMemberFault {
                number,
                slot,
                name: name.map(str::to_owned),
                undo,
            });
            self.inject_member_fault(slot, fault);
        }
        self.schedule_end(
            duration,
            &heal::FAULT_ENDED,
            FaultEnding::Member(MemberFaultEnding::Heal(number)),
        );
    }

    /// Clears the etcd member faults with the given name, or all of them if `name` is `None`.
    pub(super) fn heal_members(&mut self, name: Option<&str>) {
        self.clear_member_faults(|fault| name.is_none() || fault.name.as_deref() == name);
    }

    fn clear_member_faults(&mut self, matches: impl Fn(&ActiveMemberFault) -> bool) -> Vec<Slot> {
        let cleared: Vec<ActiveMemberFault> =
            self.active.members.extract_if(.., |fault| matches(fault)).collect();
        cleared.iter().for_each(|fault| self.apply_member_fault(fault.slot, fault.undo));
        cleared.iter().map(|fault| fault.slot).collect()
    }

    /// Before a manual start, clears disk faults and ends a stuck leadership transfer.
    pub(crate) fn prepare_member_for_start(&mut self, slot: Slot) {
        self.apply_member_fault(slot, MemberFault::FullDisk(false));
        self.apply_member_fault(slot, MemberFault::TornWrite(false));
        self.crash_member_if_stopping(slot);
    }

    fn crash_member_if_stopping(&mut self, slot: Slot) {
        if self.member(slot).is_some_and(Member::is_stopping) {
            self.crash(slot);
        }
    }

    /// Sends SIGTERM. A no-op if `slot` is not an etcd member.
    pub(crate) fn stop_member(&mut self, slot: Slot) {
        if self.member(slot).is_none() {
            return;
        }
        if self.sim.state(slot) == ActorState::Crashed {
            self.report_outcome(FaultOutcome::AlreadyDown);
        } else {
            self.sim.inject(slot, EtcdIn::Timer(EtcdTimer::Stop));
        }
    }

    /// Keeps a copy of a member's data directory.
    pub(crate) fn copy_disk(&mut self, slot: Slot) {
        if let Some(number) = self.member_number(slot) {
            self.sim.world_mut().copy_etcd_disk(number);
        }
    }

    fn start_if_down(&mut self, slot: Slot) {
        if self.sim.state(slot) == ActorState::Crashed {
            self.report_fault(&recover::RECOVERED, self.describe_slots(&[slot]), &[slot]);
            self.start(slot);
        }
    }
}

impl MemberFaultEnding {
    pub(super) fn execute(self, description: &'static FaultDescription, cx: &mut StepContext<'_>) {
        match self {
            MemberFaultEnding::Heal(number) => {
                // An earlier `heal` step may already have cleared the fault.
                let slots = cx.clear_member_faults(|fault| fault.number == number);
                let names = slots.iter().map(|slot| cx.describe_slots(&[*slot])).collect();
                if !slots.is_empty() {
                    cx.report_fault(description, FaultSubject::List(names), &slots);
                }
            }
            MemberFaultEnding::Disk(slot, undo) => {
                cx.apply_member_fault(slot, undo);
                if cx.sim.state(slot) != ActorState::Crashed {
                    cx.report_fault(description, cx.describe_slots(&[slot]), &[slot]);
                }
                cx.start_if_down(slot);
            }
            MemberFaultEnding::Start(slot) => {
                cx.crash_member_if_stopping(slot);
                cx.start_if_down(slot);
            }
            MemberFaultEnding::OldDisk(slot)
                if cx.member(slot).is_some_and(Member::has_saved_disk_copy) =>
            {
                cx.report_fault(description, cx.describe_slots(&[slot]), &[slot]);
                cx.crash(slot);
                cx.change_member(slot, Member::restore_disk_copy);
                cx.report_outcome(FaultOutcome::Struck);
                cx.start_if_down(slot);
            }
            // The copy was lost when the member was replaced or the cluster restored.
            MemberFaultEnding::OldDisk(_) => {}
            MemberFaultEnding::Trial(trial, victim) => cx.advance_trial(trial, victim),
        }
    }
}
