//! Operations that scenario steps perform on etcd data: saving snapshots, erasing disks, restoring snapshots
//! and configuring encryption.

use std::sync::Arc;

use crate::api::Str;
use crate::cluster::{ActorRole, EncryptionConfiguration};
use crate::kernel::{ActorState, OrderedSet, Slot};
use crate::steps::FaultDescription;
use crate::wire::etcd::Revision;
use crate::wire::{FaultSubject, Note};

use super::StepContext;

impl super::ActiveFaults {
    /// When the etcd snapshot with this name was last saved.
    pub fn snapshot_time(&self, name: &str) -> Option<crate::kernel::SimTime> {
        self.backups.get(name).map(|backup| backup.at)
    }
}

impl StepContext<'_> {
    /// Saves a named snapshot from the first available member. Returns `false` if there is none.
    ///
    /// A member can serve a snapshot without a leader.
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

    /// Whether an etcd member is running and belongs to the cluster.
    pub fn serves(&self, slot: Slot) -> bool {
        self.sim.state(slot) == ActorState::Running && !self.world().is_shut_out(slot)
    }

    /// Whether the process is an etcd member that cannot start and is not expected to join.
    pub fn is_shut_out(&self, slot: Slot) -> bool {
        self.world().is_shut_out(slot) && !self.world().is_awaited(slot)
    }

    /// Crashes an etcd member and erases its data directory.
    pub fn lose_disk(&mut self, slot: Slot) {
        self.crash(slot);
        let Some(ActorRole::Etcd(member)) = self.world().directory().role(slot) else { return };
        let number = usize::try_from(member).expect("member indexes are small");
        if let Some(member) = self.sim.world_mut().etcd_member_mut(number) {
            member.disk_mut().lose();
        }
    }

    /// The snapshot's encryption keys that the API servers no longer have; `None` if there is no such
    /// snapshot.
    pub fn lacks_keys_of(&self, name: &str) -> Option<OrderedSet<Str>> {
        Some(self.world().lacks_keys_of(self.active.backups.get(name)?))
    }

    /// Restores etcd from a snapshot as the Kubernetes documentation describes: the API servers stop first
    /// and start last. Returns the started and total member counts. Does nothing if the snapshot does not
    /// exist.
    ///
    /// Simplified: the restore is instantaneous. To model the operator's time, schedule the step later.
    /// Source: kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd.
    pub fn restore_snapshot(
        &mut self,
        description: &FaultDescription,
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
        let event = self.report_fault(description, FaultSubject::name(name), &touched);
        servers.iter().chain(&all).for_each(|slot| self.crash(*slot));
        let restored = self.sim.world_mut().restore_snapshot(&backup, bump);
        self.sim.note(event, Note::Restored(Arc::new(restored)));
        members.into_iter().chain(servers).for_each(|slot| self.start(slot));
        counts
    }

    /// Restarts the API servers with a new encryption configuration.
    ///
    /// Errors: the missing keys, if stored data would become unreadable. Simplified: real API servers would
    /// start and then fail to read that data.
    pub fn encrypt(
        &mut self,
        description: &FaultDescription,
        target: FaultSubject,
        encryption: &EncryptionConfiguration,
    ) -> Result<(), OrderedSet<Str>> {
        self.sim.world_mut().set_encryption(encryption)?;
        let mut servers = self.of_role(|role| matches!(role, ActorRole::ApiServer(_)));
        servers.retain(|slot| self.sim.state(*slot) != ActorState::Crashed);
        self.report_fault(description, target, &servers);
        servers.iter().for_each(|slot| self.crash(*slot));
        servers.into_iter().for_each(|slot| self.start(slot));
        Ok(())
    }

    /// Returns whether a machine is available to restart a crashed etcd member. A dedicated etcd machine is
    /// always considered available.
    fn has_machine(&self, slot: Slot) -> bool {
        let machine = self.world().directory().machine_of(slot);
        let up = |other: &Slot| *other != slot && self.sim.state(*other) != ActorState::Crashed;
        machine.is_none_or(|machine| machine.slots.len() == 1 || machine.slots.iter().any(up))
    }

    /// Returns all processes whose role matches `has_role`, in machine order.
    pub fn of_role(&self, has_role: fn(ActorRole) -> bool) -> Vec<Slot> {
        let directory = self.world().directory();
        let slots = directory.machines().iter().flat_map(|machine| machine.slots.clone());
        slots.filter(|slot| directory.role(*slot).is_some_and(has_role)).collect()
    }
}
