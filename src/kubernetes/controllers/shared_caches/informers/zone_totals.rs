//! Maintains the node count and total CPU of each zone.

use std::sync::Arc;

use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{Node, Str};
use crate::endpoint_slice::topology_hints::{ZoneAmounts, is_eligible_for_hints, zone_and_cpu};
use crate::kernel::OrderedMap;

/// Per-zone totals. Zero entries are removed.
#[derive(Clone, Debug, Default)]
pub(crate) struct ZoneTotals {
    nodes: ZoneAmounts,
    /// The total CPU of the nodes that are eligible for topology hints.
    cpu: ZoneAmounts,
    /// The number of nodes that are eligible for topology hints but have no zone or CPU information.
    unknown: i128,
}

fn add_to_zone_total(sums: &mut OrderedMap<Str, i128>, zone: &Str, amount: i128) {
    let sum = sums.entry(zone.clone()).or_default();
    *sum += amount;
    if *sum == 0 {
        sums.remove(zone);
    }
}

impl ZoneTotals {
    pub(super) fn update(&mut self, old: Option<&Arc<Node>>, new: Option<&Arc<Node>>) {
        new.into_iter().for_each(|node| self.adjust_node_totals(node, 1));
        old.into_iter().for_each(|node| self.adjust_node_totals(node, -1));
    }

    fn adjust_node_totals(&mut self, node: &Node, delta: i128) {
        if let Some(zone) = node.metadata.labels.get(&LABEL_ZONE) {
            add_to_zone_total(&mut self.nodes, zone, delta);
        }
        if is_eligible_for_hints(node) {
            match zone_and_cpu(node) {
                Some((zone, cpu)) => add_to_zone_total(&mut self.cpu, zone, cpu * delta),
                None => self.unknown += delta,
            }
        }
    }

    /// The zones that have nodes, sorted.
    pub(crate) fn zone_names(&self) -> impl Iterator<Item = &Str> {
        self.nodes.keys()
    }

    /// Equivalent to `topology_hints::cpu_by_zone` over all nodes.
    pub(crate) fn cpu_by_zone(&self) -> Option<&ZoneAmounts> {
        (self.unknown == 0 && self.cpu.len() > 1).then_some(&self.cpu)
    }
}
