//! Step operations on etcd's data: snapshot, disk loss, restore and encryption.

use std::sync::Arc;

use crate::api::Str;
use crate::cluster::{ActorRole, Encryption};
use crate::kernel::{ActorState, OrderedSet, Slot};
use crate::scenario::steps::Telling;
use crate::wire::Note;
use crate::wire::etcd::Revision;

use super::StepContext;

impl StepContext<'_> {
    /// Saves what the first member that answers has applied, under a name; false when none does.
    ///
    /// A member without a leader answers, too.
    /// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/maintenance.go, `Snapshot`.
    pub fn save_snapshot(&mut self, name: &str) -> bool {
        let at = self.sim.now();
        let members = self.of_role(|role| matches!(role, ActorRole::Etcd(_)));
        let member = members.into_iter().find(|slot| self.serves(*slot));
        let role = member.and_then(|slot| self.world().directory().role(slot));
        let Some(ActorRole::Etcd(member)) = role else { return false };
        let Some(backup) = self.sim.world_mut().save_snapshot(member, at) else { return false };
        self.active.backups.insert(name.to_owned(), backup);
        true
    }

    /// Whether a member of etcd lives and belongs to its cluster.
    pub fn serves(&self, slot: Slot) -> bool {
        self.sim.state(slot) == ActorState::Running && !self.world().is_shut_out(slot)
    }

    /// Whether a process is an etcd member that cannot start, and that nobody waits for.
    pub fn is_shut_out(&self, slot: Slot) -> bool {
        self.world().is_shut_out(slot) && !self.world().is_awaited(slot)
    }

    /// A member of etcd dies, and its data directory with it.
    pub fn lose_disk(&mut self, slot: Slot) {
        self.crash(slot);
        let Some(ActorRole::Etcd(member)) = self.world().directory().role(slot) else { return };
        let number = usize::try_from(member).expect("a member has a small number");
        if let Some(member) = self.sim.world_mut().etcd_member_mut(number) {
            member.disk_mut().lose();
        }
    }

    /// With what a snapshot is encrypted that the API servers have no key for any more; none when there
    /// is no such file.
    pub fn lacks_keys_of(&self, name: &str) -> Option<OrderedSet<Str>> {
        Some(self.world().lacks_keys_of(self.active.backups.get(name)?))
    }

    /// Makes a new cluster of etcd out of a snapshot, as Kubernetes' documentation wants it: the API
    /// servers stop first and start last. Gives how many members have started, and of how many; nothing
    /// happens when there is no such file.
    ///
    /// Simplified: it takes no time; whoever wants to see the hours that a person needs writes the
    /// step so much later.
    /// Source: kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd.
    pub fn restore_snapshot(
        &mut self,
        told: &Telling,
        name: &str,
        bump: Revision,
    ) -> (usize, usize) {
        let Some(backup) = self.active.backups.get(name).cloned() else { return (0, 0) };
        let up = |slot: &Slot| self.sim.state(*slot) != ActorState::Crashed;
        let mut servers = self.of_role(|role| matches!(role, ActorRole::ApiServer(_)));
        servers.retain(up);
        let all = self.of_role(|role| matches!(role, ActorRole::Etcd(_)));
        let mut members = all.clone();
        members.retain(|slot| up(slot) || self.has_machine(*slot));
        let counts = (members.len(), all.len());
        let touched: Vec<Slot> = servers.iter().chain(&members).copied().collect();
        let event = self.tell(told, name.to_owned(), &touched);
        servers.iter().chain(&all).for_each(|slot| self.crash(*slot));
        let restored = self.sim.world_mut().restore_snapshot(&backup, bump);
        self.sim.note(event, Note::Restored(Arc::new(restored)));
        members.into_iter().chain(servers).for_each(|slot| self.start(slot));
        counts
    }

    /// The API servers start again with another way to encrypt what they store.
    ///
    /// # Errors
    /// Something is stored that they could not read then: with what it is encrypted. Simplified: the
    /// real ones would start, and fail whenever they are asked for it.
    pub fn encrypt(
        &mut self,
        told: &Telling,
        target: String,
        encryption: &Encryption,
    ) -> Result<(), OrderedSet<Str>> {
        self.sim.world_mut().set_encryption(encryption)?;
        let mut servers = self.of_role(|role| matches!(role, ActorRole::ApiServer(_)));
        servers.retain(|slot| self.sim.state(*slot) != ActorState::Crashed);
        self.tell(told, target, &servers);
        servers.iter().for_each(|slot| self.crash(*slot));
        servers.into_iter().for_each(|slot| self.start(slot));
        Ok(())
    }

    /// Whether a member of etcd that is down has a machine to start on. One that has its machine alone gets it back.
    fn has_machine(&self, slot: Slot) -> bool {
        let machine = self.world().directory().machine_of(slot);
        let up = |other: &Slot| *other != slot && self.sim.state(*other) != ActorState::Crashed;
        machine.is_none_or(|it| it.slots.len() == 1 || it.slots.iter().any(up))
    }

    /// Every process of a role, in the order of the machines.
    pub fn of_role(&self, wanted: fn(ActorRole) -> bool) -> Vec<Slot> {
        let directory = self.world().directory();
        let slots = directory.machines().iter().flat_map(|machine| machine.slots.clone());
        slots.filter(|slot| directory.role(*slot).is_some_and(wanted)).collect()
    }
}
