//! A CSI driver's storage capacity: provisioning a volume consumes it, and deleting one frees it.
//!
//! Simplified: upstream the driver knows its room, and the CSIStorageCapacity follows it; here that object is
//! all that is known. A volume that grows takes nothing more.
//! Source: kubernetes-csi/external-provisioner:pkg/capacity/capacity.go.

use crate::api::persistent_volume::VolumeNodeAffinity;
use crate::api::pod::{NodeSelector, NodeSelectorTerm};
use crate::api::storage_capacity::Capacity;
use crate::api::{Kind, LabelRequirement, Node, Operator, PersistentVolume};
use crate::wire::api::{ApiCall, Part};

use super::View;

/// What a driver answers that has no room.
pub(super) const EXHAUSTED: &str =
    "rpc error: code = ResourceExhausted desc = not enough free space";

fn of_class(view: &View<'_>, class: &str) -> Vec<Capacity> {
    view.caches
        .all_stored(Kind::CSIStorageCapacity)
        .filter_map(|own| Capacity::of(own, class))
        .collect()
}

fn size(volume: &PersistentVolume) -> i64 {
    volume.spec.capacity.get("storage").map_or(0, |own| own.value())
}

/// Puts a new volume where there is room for it, near `node` if one is chosen; the call that takes the room,
/// unless there is no end to it.
///
/// Errors: there is none.
pub(super) fn take(
    view: &View<'_>,
    volume: &mut PersistentVolume,
    node: Option<&Node>,
) -> Result<Option<ApiCall>, &'static str> {
    let all = of_class(view, &volume.spec.storage_class_name);
    if all.is_empty() {
        return Ok(None);
    }
    let bytes = size(volume);
    let is_near = |own: &Capacity| node.is_none_or(|node| own.is_near(&node.metadata.labels));
    let room = all.iter().find(|own| own.holds(bytes) && is_near(own)).ok_or(EXHAUSTED)?;
    if let Some(topology) = room.topology.as_ref().filter(|own| !own.is_empty()) {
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
    Ok(Some(ApiCall::Update { object: room.changed_by(-bytes), part: Part::Main }))
}

/// The call that gives the room of a volume back; none where nobody counts it.
pub(super) fn give_back(view: &View<'_>, volume: &PersistentVolume) -> Option<ApiCall> {
    let reaches = |room: &Capacity| {
        let mut nodes = view.caches.all::<Node>().iter().map(|node| &node.metadata);
        nodes.any(|node| room.is_near(&node.labels) && volume.is_near(&node.name, &node.labels))
    };
    let room = of_class(view, &volume.spec.storage_class_name).into_iter().find(reaches)?;
    Some(ApiCall::Update { object: room.changed_by(size(volume)), part: Part::Main })
}
