//! CSIStorageCapacity: a driver's remaining capacity for a storage class in a topology segment.
//!
//! The objects are stored as raw JSON. This module reads the fields that the scheduler and the provisioner
//! use.
//!
//! If a driver enables capacity tracking but a storage class has no CSIStorageCapacity object, no node is
//! considered to have capacity for that class.
//!
//! Simplified: drivers do not publish these objects. A scenario has to create them.
//! Source: kubernetes/api:storage/v1/types.go;
//! kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go `hasEnoughCapacity`.

use serde::Deserialize as _;
use serde_json::Value;

use crate::api::quantity::QuantityFormat;
use crate::api::{LabelSelector, Labels, Object, PersistentVolumeClaim, Quantity};

/// The capacity of one storage class in one topology segment.
#[derive(Clone, Debug)]
pub struct CsiStorageCapacity {
    /// The underlying CSIStorageCapacity.
    object: Object,
    /// Selects the nodes that can access the storage. If unset, none can.
    pub topology: Option<LabelSelector>,
    /// The remaining capacity in bytes, if known.
    pub left: Option<i64>,
    /// The maximum size of a volume in bytes. Defaults to the remaining capacity.
    max_volume_size: Option<i64>,
}

impl CsiStorageCapacity {
    /// Parses a CSIStorageCapacity. Returns `None` if it is for another class.
    pub fn of(object: &Object, class: &str) -> Option<CsiStorageCapacity> {
        let rest = &object.meta().rest;
        let bytes = |field: &str| Some(Quantity::deserialize(rest.get(field)?).ok()?.value());
        (rest.get("storageClassName")? == class).then(|| CsiStorageCapacity {
            object: object.clone(),
            topology: rest
                .get("nodeTopology")
                .and_then(|json| LabelSelector::deserialize(json).ok()),
            left: bytes("capacity"),
            max_volume_size: bytes("maximumVolumeSize"),
        })
    }

    /// Whether a node with these labels can access the storage.
    pub fn is_near(&self, labels: &Labels) -> bool {
        self.topology.as_ref().is_some_and(|selector| selector.matches(labels))
    }

    /// Whether the scheduler considers the capacity sufficient for a volume of this size.
    pub fn offers(&self, bytes: i64) -> bool {
        self.max_volume_size.or(self.left).is_some_and(|max| max >= bytes)
    }

    /// Whether a volume of this size can actually be provisioned.
    pub fn holds(&self, bytes: i64) -> bool {
        self.offers(bytes) && self.left.is_none_or(|left| left >= bytes)
    }

    /// Returns a copy of the object with `bytes` added to its capacity.
    pub fn changed_by(&self, bytes: i64) -> Object {
        let mut object = self.object.clone();
        let left = self
            .left
            .map(|left| Quantity::from_units(left.saturating_add(bytes), QuantityFormat::BinarySI));
        object.meta_mut().rest.set("capacity", left.map(|left| left.to_string().into()));
        object
    }
}

/// Whether a CSIDriver enables capacity-aware scheduling.
pub fn is_capacity_tracking_enabled(driver: &Object) -> bool {
    driver.meta().rest.at("/spec/storageCapacity") == Some(&Value::Bool(true))
}

/// Returns a claim's storage request in bytes.
pub fn requested_bytes(claim: &PersistentVolumeClaim) -> i64 {
    claim.spec.resources.requests.get("storage").map_or(0, Quantity::value)
}
