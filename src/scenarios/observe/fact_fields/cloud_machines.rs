//! The fields of facts about cloud machines that are added and removed.

use crate::api::{Kind, ObjectKey};
use crate::wire::cloud_provider_messages::{MachineEventKind, MachineNote};

use super::FactFields;

/// Describes a cloud machine event. The node has the same name as its machine.
pub(super) fn describe_machine_note(note: &MachineNote) -> FactFields {
    let name = match note.what {
        MachineEventKind::Ordered => "machine.ordered",
        MachineEventKind::Booted => "machine.booted",
        MachineEventKind::Returned => "machine.returned",
        MachineEventKind::Exhausted => {
            return FactFields::new("machine.exhausted").with_field("group", &note.group);
        }
    };
    let node = ObjectKey::new("", note.machine.clone());
    FactFields::for_object(name, Kind::Node, &node).with_field("group", &note.group)
}
