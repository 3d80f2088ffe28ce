//! The changes lost when etcd is restored from a snapshot.

use std::sync::Arc;

use crate::kernel::SimTime;
use prova_api::{Kind, Object, ObjectKey};

use super::etcd::{KeyValue, Revision};

/// An etcd cluster restored from a snapshot.
#[derive(Clone, Debug)]
pub struct EtcdRestoreReport {
    /// When the snapshot was saved.
    pub saved: SimTime,
    /// The revision at which the new cluster begins.
    pub revision: Revision,
    /// The snapshot's contents, in key order.
    pub pairs: Vec<Arc<KeyValue>>,
    /// The changes made after the snapshot.
    pub forgotten: RevertedChanges,
}

/// The objects that a restore reverted, excluding Events and Leases.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RevertedChanges {
    /// Objects created after the snapshot, now lost.
    pub made: Vec<RevertedObject>,
    /// Objects deleted after the snapshot, now restored.
    pub deleted: Vec<RevertedObject>,
    /// Objects modified after the snapshot, now reverted.
    pub changed: Vec<RevertedObject>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RevertedObject {
    pub kind: Kind,
    pub key: ObjectKey,
    /// Whether the object has no controller, so a user probably created it.
    pub is_own: bool,
}

impl RevertedObject {
    /// Returns `None` for Events and Leases.
    pub fn of(object: &Object) -> Option<RevertedObject> {
        let (kind, key) = (object.kind(), object.key());
        let is_own = object.meta().controller().is_none();
        (!matches!(kind, Kind::Event | Kind::Lease)).then_some(RevertedObject { kind, key, is_own })
    }
}
