//! The node pools that `--autoscale` can grow.

use std::sync::Arc;

use crate::api::well_known_constants::{CPU, LABEL_HOSTNAME, MEMORY};
use crate::api::{Node, Object, Quantity, Resource as _, Str};
use crate::ask::capacity::is_transient_taint;
use crate::ask::script::extended_resources;
use crate::ask::shortage::required_label_keys;
use crate::ask::survey::{is_control_plane, zone_of};
use crate::kernel::{OrderedMap, OrderedSet};

/// Returns one worker node from each pool in each zone, as a template for new nodes. Nodes belong to the same
/// pool if they have the same size, extended resources and taints, and agree on the labels that the dump's
/// pods require.
pub(super) fn pool_templates(objects: &[Object]) -> Vec<&Arc<Node>> {
    let mut keys: OrderedSet<Str> =
        objects.iter().filter_map(Object::pod_spec).flat_map(required_label_keys).collect();
    keys.remove(&LABEL_HOSTNAME);
    let mut pools = OrderedMap::new();
    for node in objects.iter().filter_map(Node::of).filter(|node| !is_control_plane(node)) {
        let taints = node.spec.taints.iter().filter(|taint| !is_transient_taint(taint));
        let taints: Vec<_> =
            taints.map(|taint| (&taint.key, &taint.value, taint.effect.name())).collect();
        let labels: Vec<_> = keys.iter().map(|key| node.metadata.labels.get(key)).collect();
        let amount = |name: &Str| node.status.capacity.get(name).map_or(0, Quantity::value);
        // Round memory down to whole GiB, because machines of the same type report slightly different
        // amounts.
        let size = (amount(&CPU), amount(&MEMORY) >> 30, extended_resources(node));
        pools.entry((zone_of(node), taints, size, labels)).or_insert(node);
    }
    pools.into_values().collect()
}
