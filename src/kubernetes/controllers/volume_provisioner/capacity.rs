//! A CSI driver's storage capacity: provisioning a volume consumes it, and deleting one frees it.
//!
//! Simplified: upstream, the CSIStorageCapacity mirrors the driver's state; here it is the only record.
//! Volume expansion consumes no capacity.
//! Source: kubernetes-csi/external-provisioner:pkg/capacity/capacity.go.

use crate::api::persistent_volume::VolumeNodeAffinity;
use crate::api::pod::{NodeSelector, NodeSelectorTerm};
use crate::api::storage_capacity::CsiStorageCapacity;
use crate::api::{Kind, LabelRequirement, Node, Operator, PersistentVolume};
use crate::wire::api::{ApiCall, ObjectPart};

use super::ControllerView;

/// The driver's error when it has no capacity.
pub(super) const EXHAUSTED: &str =
    "rpc error: code = ResourceExhausted desc = not enough free space";

fn capacities_for_class(view: &ControllerView<'_>, class: &str) -> Vec<CsiStorageCapacity> {
    view.caches
        .all_stored(Kind::CSIStorageCapacity)
        .filter_map(|object| CsiStorageCapacity::of(object, class))
        .collect()
}

fn size_bytes(volume: &PersistentVolume) -> i64 {
    volume.spec.capacity.get("storage").map_or(0, |quantity| quantity.value())
}

/// Places a new volume in a topology with enough capacity, accessible from `node` if given. Returns the
/// capacity update, or `None` if capacity is not tracked.
///
/// Errors: no topology has enough capacity.
pub(super) fn reserve_capacity(
    view: &ControllerView<'_>,
    volume: &mut PersistentVolume,
    node: Option<&Node>,
) -> Result<Option<ApiCall>, &'static str> {
    let capacities = capacities_for_class(view, &volume.spec.storage_class_name);
    if capacities.is_empty() {
        return Ok(None);
    }
    let bytes = size_bytes(volume);
    let is_accessible = |capacity: &CsiStorageCapacity| {
        node.is_none_or(|node| capacity.is_near(&node.metadata.labels))
    };
    let capacity = capacities
        .iter()
        .find(|capacity| capacity.holds(bytes) && is_accessible(capacity))
        .ok_or(EXHAUSTED)?;
    if let Some(topology) = capacity.topology.as_ref().filter(|selector| !selector.is_empty()) {
        let labels = topology.match_labels.iter().map(|(key, value)| LabelRequirement {
            key: key.clone(),
            operator: Operator::In,
            values: vec![value.clone()],
        });
        let match_expressions = labels.chain(topology.match_expressions.iter().cloned()).collect();
        let term = NodeSelectorTerm { match_expressions, ..NodeSelectorTerm::default() };
        let required = Some(NodeSelector { node_selector_terms: vec![term] });
        volume.spec.node_affinity = Some(VolumeNodeAffinity { required });
    }
    Ok(Some(ApiCall::Update { object: capacity.changed_by(-bytes), part: ObjectPart::Main }))
}

/// The update that frees a volume's capacity, or `None` if capacity is not tracked.
pub(super) fn release_capacity(
    view: &ControllerView<'_>,
    volume: &PersistentVolume,
) -> Option<ApiCall> {
    let reaches = |capacity: &CsiStorageCapacity| {
        let mut nodes = view.caches.all::<Node>().iter().map(|node| &node.metadata);
        nodes.any(|node| capacity.is_near(&node.labels) && volume.is_near(&node.name, &node.labels))
    };
    let capacity =
        capacities_for_class(view, &volume.spec.storage_class_name).into_iter().find(reaches)?;
    Some(ApiCall::Update {
        object: capacity.changed_by(size_bytes(volume)),
        part: ObjectPart::Main,
    })
}
