//! The fields that describe the data lost by an etcd restore.

use crate::wire::etcd_restore_losses::{Lost, Restored};

use super::FactFields;

/// What a restored etcd does not know: how many objects, and the names of the first few that nobody
/// controls.
pub(super) fn told(it: &Restored) -> FactFields {
    let names = |all: &[Lost]| {
        let own = all.iter().filter(|one| one.is_own);
        let name = |one: &Lost| {
            let kind = one.kind.name().to_ascii_lowercase();
            let home = matches!(one.key.namespace.as_str(), "" | "default");
            let key = &one.key;
            if home { format!("{kind}/{}", key.name) } else { format!("{kind}/{key}") }
        };
        own.map(name).collect::<Vec<_>>().join(", ")
    };
    let forgotten = &it.forgotten;
    FactFields::new("etcd.restored")
        .with("saved_ns", it.saved.as_nanos())
        .with("revision", it.revision)
        .with("made", forgotten.made.len())
        .with("made_names", names(&forgotten.made))
        .with("deleted", forgotten.deleted.len())
        .with("deleted_names", names(&forgotten.deleted))
        .with("changed", forgotten.changed.len())
}
