//! The fields of facts about cloud machines that are added and removed.

use crate::api::{Kind, ObjectKey};
use crate::wire::cloud_provider_messages::{MachineDid, MachineNote};

use super::FactFields;

/// What a cloud did with a machine, which its node is called after.
pub(super) fn told(it: &MachineNote) -> FactFields {
    let what = match it.what {
        MachineDid::Ordered => "machine.ordered",
        MachineDid::Booted => "machine.booted",
        MachineDid::Returned => "machine.returned",
        MachineDid::Exhausted => {
            return FactFields::new("machine.exhausted").with("group", &it.group);
        }
    };
    let node = ObjectKey::new("", it.machine.clone());
    FactFields::of(what, Kind::Node, &node).with("group", &it.group)
}
