//! The changes lost when etcd is restored from a snapshot.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::SimTime;

use super::etcd::{KeyValue, Revision};

/// A new cluster of etcd began with a snapshot.
#[derive(Clone, Debug)]
pub struct Restored {
    /// When the snapshot was saved.
    pub saved: SimTime,
    /// The revision at which the new cluster begins.
    pub revision: Revision,
    /// Everything that stands in it, in key order.
    pub pairs: Vec<Arc<KeyValue>>,
    /// What has happened since.
    pub forgotten: Forgotten,
}

/// Objects that are not as they were before the restore. Events and Leases, which come and go, are
/// left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Forgotten {
    /// Those that were made since: gone.
    pub made: Vec<Lost>,
    /// Those that were deleted since: back.
    pub deleted: Vec<Lost>,
    /// Those that have changed since: as they were.
    pub changed: Vec<Lost>,
}

/// One of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lost {
    /// Its kind.
    pub kind: Kind,
    /// Its name.
    pub key: ObjectKey,
    /// Whether a person made it, as far as one can tell: no other object controls it.
    pub is_own: bool,
}

impl Lost {
    /// The object, unless it is one that comes and goes.
    pub fn of(object: &Object) -> Option<Lost> {
        let (kind, key) = (object.kind(), object.key());
        let is_own = object.meta().controller().is_none();
        (!matches!(kind, Kind::Event | Kind::Lease)).then_some(Lost { kind, key, is_own })
    }
}
