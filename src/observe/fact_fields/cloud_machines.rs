//! The fields of facts about cloud machines that are added and removed.

use crate::api::{Kind, ObjectKey};
use crate::wire::cloud_provider_messages::{MachineEventKind, MachineNote};

use super::FactFields;

/// What a cloud did with a machine, which its node is called after.
pub(super) fn told(it: &MachineNote) -> FactFields {
    let what = match it.what {
        MachineEventKind::Ordered => "machine.ordered",
        MachineEventKind::Booted => "machine.booted",
        MachineEventKind::Returned => "machine.returned",
        MachineEventKind::Exhausted => {
            return FactFields::new("machine.exhausted").with("group", &it.group);
        }
    };
    let node = ObjectKey::new("", it.machine.clone());
    FactFields::of(what, Kind::Node, &node).with("group", &it.group)
}
