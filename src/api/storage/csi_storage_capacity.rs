//! CSIStorageCapacity: a driver's remaining capacity for a storage class in a topology segment.
//!
//! The objects are kept as they were written; here is what the scheduler and the provisioner read in them.
//!
//! Where a driver asks the scheduler to heed its room and there is no such object for a class, no machine has any.
//!
//! Simplified: drivers here publish none by themselves; a scenario does it for them.
//! Source: kubernetes/api:storage/v1/types.go;
//! kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go `hasEnoughCapacity`.

use serde::Deserialize as _;
use serde_json::Value;

use crate::api::quantity::Format;
use crate::api::{LabelSelector, Labels, Object, PersistentVolumeClaim, Quantity};

/// The room for one class in one place.
#[derive(Clone, Debug)]
pub struct Capacity {
    /// The object that says so.
    object: Object,
    /// The machines that reach it; none: no machine does.
    pub topology: Option<LabelSelector>,
    /// How much is left \[bytes\]; none: nobody knows.
    pub left: Option<i64>,
    /// The largest volume that can be made \[bytes\]; none: as much as is left.
    largest: Option<i64>,
}

impl Capacity {
    /// What a CSIStorageCapacity says, if it is about `class`.
    #[must_use]
    pub fn of(object: &Object, class: &str) -> Option<Capacity> {
        let rest = &object.meta().rest;
        let bytes = |field: &str| Some(Quantity::deserialize(rest.get(field)?).ok()?.value());
        (rest.get("storageClassName")? == class).then(|| Capacity {
            object: object.clone(),
            topology: rest.get("nodeTopology").and_then(|own| LabelSelector::deserialize(own).ok()),
            left: bytes("capacity"),
            largest: bytes("maximumVolumeSize"),
        })
    }

    /// Whether a machine with these labels reaches it.
    #[must_use]
    pub fn is_near(&self, labels: &Labels) -> bool {
        self.topology.as_ref().is_some_and(|own| own.matches(labels))
    }

    /// Whether a volume of so many bytes can be made, as far as the scheduler can tell.
    #[must_use]
    pub fn offers(&self, bytes: i64) -> bool {
        self.largest.or(self.left).is_some_and(|most| most >= bytes)
    }

    /// Whether it really can.
    #[must_use]
    pub fn holds(&self, bytes: i64) -> bool {
        self.offers(bytes) && self.left.is_none_or(|left| left >= bytes)
    }

    /// The object with so many bytes more, or fewer.
    #[must_use]
    pub fn changed_by(&self, bytes: i64) -> Object {
        let mut object = self.object.clone();
        let left = self
            .left
            .map(|left| Quantity::from_units(left.saturating_add(bytes), Format::BinarySI));
        object.meta_mut().rest.set("capacity", left.map(|left| left.to_string().into()));
        object
    }
}

/// Whether a CSIDriver asks the scheduler to heed its capacity.
#[must_use]
pub fn is_tracked(driver: &Object) -> bool {
    driver.meta().rest.at("/spec/storageCapacity") == Some(&Value::Bool(true))
}

/// How much a claim asks for \[bytes\].
#[must_use]
pub fn wanted(claim: &PersistentVolumeClaim) -> i64 {
    claim.spec.resources.requests.get("storage").map_or(0, Quantity::value)
}
