//! Step operations on the machine of an etcd member: its clock, its disk, its messages.

use crate::cluster::ActorRole;
use crate::etcd::{Member, MemberFault};
use crate::kernel::{ActorState, Slot};
use crate::scenario::faults::{heal, recover};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::Telling;
use crate::scenario::steps::election_trial::ElectionTrial;
use crate::scenario::target::Target;
use crate::wire::etcd::{EtcdIn, EtcdTimer};

use super::{Ending, StepContext};

/// A fault of a member that lasts until it is healed. A later one of its kind takes its place.
#[derive(Clone, Debug)]
pub(super) struct Lasting {
    number: u64,
    slot: Slot,
    /// The name by which a step can heal it alone.
    name: Option<String>,
    /// What ends it.
    cure: MemberFault,
}

/// How a fault of a member ends.
#[derive(Clone, Debug)]
pub enum MemberEnding {
    /// The lasting fault with this number is healed.
    Heal(u64),
    /// Its disk works again, and it starts if it has exited.
    Disk(Slot, MemberFault),
    /// It starts after it was stopped in order.
    Start(Slot),
    /// It starts from the copy of its disk.
    OldDisk(Slot),
    /// An election trial goes on; with the leader that was told to crash, and its term.
    Trial(ElectionTrial, Option<(Slot, u64)>),
}

impl StepContext<'_> {
    /// Turns a disk fault of a member on, and off again after `duration`.
    pub(in crate::scenario) fn fail_member_disk(
        &mut self,
        description: &'static Telling,
        target: &Target,
        duration: Option<Duration>,
        fault: fn(bool) -> MemberFault,
    ) {
        for slot in self.strike(description, target) {
            self.strike_member(slot, fault(true));
            let ending = MemberEnding::Disk(slot, fault(false));
            self.ends(duration, &heal::OVER, Ending::Member(ending));
        }
    }

    fn member_number(&self, slot: Slot) -> Option<usize> {
        let Some(ActorRole::Etcd(number)) = self.world().directory().role(slot) else {
            return None;
        };
        usize::try_from(number).ok()
    }

    /// The member of etcd in a slot.
    pub(crate) fn member(&self, slot: Slot) -> Option<&Member> {
        self.world().etcd_member(self.member_number(slot)?)
    }

    fn change_member(&mut self, slot: Slot, change: impl FnOnce(&mut Member)) {
        let Some(number) = self.member_number(slot) else { return };
        self.sim.intervene(slot, 22);
        if let Some(member) = self.sim.world_mut().etcd_member_mut(number) {
            change(member);
        }
    }

    /// Begins or ends a fault of a member; nothing happens to another process.
    pub(crate) fn strike_member(&mut self, slot: Slot, fault: MemberFault) {
        let now = self.now();
        self.change_member(slot, |member| member.strike(fault, now));
    }

    /// Tells that something strikes one member, or all, with `detail` beside its name.
    pub(crate) fn strike_members(
        &mut self,
        told: &Telling,
        target: Option<&Target>,
        detail: &str,
    ) -> Vec<Slot> {
        let all = || self.of_role(|role| matches!(role, ActorRole::Etcd(_)));
        let slots = target.map_or_else(all, |target| self.processes(target));
        if let Some(target) = target.filter(|_| slots.is_empty()) {
            return self.strike(told, target);
        }
        let whom = if target.is_some() { self.name_of(&slots) } else { "etcd".to_owned() };
        self.tell(told, format!("{whom} ({detail})"), &slots);
        slots
    }

    /// Begins a fault that lasts for its time, or until `heal` ends it with `cure`.
    pub(crate) fn afflict(
        &mut self,
        slots: &[Slot],
        (fault, cure): (MemberFault, MemberFault),
        (name, lasting): (Option<&str>, Option<Duration>),
    ) {
        self.active.last_member_fault += 1;
        let number = self.active.last_member_fault;
        for slot in slots.iter().copied() {
            self.active.members.retain(|old| (old.slot, old.cure) != (slot, cure));
            self.active.members.push(Lasting { number, slot, name: name.map(str::to_owned), cure });
            self.strike_member(slot, fault);
        }
        self.ends(lasting, &heal::OVER, Ending::Member(MemberEnding::Heal(number)));
    }

    /// Heals the faults of members that have this name; all when none is given.
    pub(super) fn heal_members(&mut self, name: Option<&str>) {
        self.cure(|fault| name.is_none() || fault.name.as_deref() == name);
    }

    fn cure(&mut self, is_meant: impl Fn(&Lasting) -> bool) -> Vec<Slot> {
        let cured: Vec<Lasting> = self.active.members.extract_if(.., |it| is_meant(it)).collect();
        cured.iter().for_each(|fault| self.strike_member(fault.slot, fault.cure));
        cured.iter().map(|fault| fault.slot).collect()
    }

    /// Whoever starts a member by hand has freed its disk, and ends a hand-over that hangs.
    pub(crate) fn prepare_member(&mut self, slot: Slot) {
        self.strike_member(slot, MemberFault::FullDisk(false));
        self.strike_member(slot, MemberFault::TornWrite(false));
        self.finish_stopping(slot);
    }

    fn finish_stopping(&mut self, slot: Slot) {
        if self.member(slot).is_some_and(Member::is_stopping) {
            self.crash(slot);
        }
    }

    /// Sends SIGTERM to a member; nothing happens to another process.
    pub(crate) fn stop_member(&mut self, slot: Slot) {
        if self.member(slot).is_some() && self.sim.state(slot) != ActorState::Crashed {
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
            self.tell(&recover::RECOVERED, self.name_of(&[slot]), &[slot]);
            self.start(slot);
        }
    }
}

impl MemberEnding {
    pub(super) fn carry_out(self, told: &'static Telling, hands: &mut StepContext<'_>) {
        match self {
            MemberEnding::Heal(number) => {
                // A step may have healed it before.
                let slots = hands.cure(|fault| fault.number == number);
                let names: Vec<String> = slots.iter().map(|slot| hands.name_of(&[*slot])).collect();
                if !slots.is_empty() {
                    hands.tell(told, names.join(", "), &slots);
                }
            }
            MemberEnding::Disk(slot, cure) => {
                hands.strike_member(slot, cure);
                if hands.sim.state(slot) != ActorState::Crashed {
                    hands.tell(told, hands.name_of(&[slot]), &[slot]);
                }
                hands.start_if_down(slot);
            }
            MemberEnding::Start(slot) => {
                hands.finish_stopping(slot);
                hands.start_if_down(slot);
            }
            MemberEnding::OldDisk(slot) if hands.member(slot).is_some_and(Member::has_old_disk) => {
                hands.tell(told, hands.name_of(&[slot]), &[slot]);
                hands.crash(slot);
                hands.change_member(slot, Member::restore_old_disk);
                hands.start_if_down(slot);
            }
            // The member was replaced, or its cluster restored, and the copy went with it.
            MemberEnding::OldDisk(_) => {}
            MemberEnding::Trial(trial, victim) => hands.go_on_with_trial(trial, victim),
        }
    }
}
