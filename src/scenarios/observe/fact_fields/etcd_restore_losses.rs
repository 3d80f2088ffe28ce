//! The fields that describe the data lost by an etcd restore.

use crate::wire::etcd_restore_losses::{EtcdRestoreReport, RevertedObject};

use super::FactFields;

/// Describes the changes lost by a restore: the counts, and the names of objects without a controller.
pub(super) fn describe_restore(restored: &EtcdRestoreReport) -> FactFields {
    let names = |objects: &[RevertedObject]| {
        let top_level = objects.iter().filter(|object| object.is_own);
        let name = |object: &RevertedObject| {
            let kind = object.kind.name().to_ascii_lowercase();
            let is_default = matches!(object.key.namespace.as_str(), "" | "default");
            let key = &object.key;
            if is_default { format!("{kind}/{}", key.name) } else { format!("{kind}/{key}") }
        };
        top_level.map(name).collect::<Vec<_>>().join(", ")
    };
    let losses = &restored.forgotten;
    FactFields::new("etcd.restored")
        .with_field("saved_ns", restored.saved.as_nanos())
        .with_field("revision", restored.revision)
        .with_field("made", losses.made.len())
        .with_field("made_names", names(&losses.made))
        .with_field("deleted", losses.deleted.len())
        .with_field("deleted_names", names(&losses.deleted))
        .with_field("changed", losses.changed.len())
}
