//! Counts the nodes and the CPU of each zone as nodes change.

use std::sync::Arc;

use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{Node, Str};
use crate::controllers::endpoint_slice::topology_hints::{Zones, counts_for_hints, zone_and_cpu};
use crate::kernel::OrderedMap;

/// The totals; no zone has a zero.
#[derive(Clone, Debug, Default)]
pub(crate) struct ZoneTotals {
    nodes: Zones,
    /// The CPU of the nodes that count for topology hints.
    cpu: Zones,
    /// How many of those do not say their zone or their CPU.
    unknown: i128,
}

fn add(sums: &mut OrderedMap<Str, i128>, zone: &Str, amount: i128) {
    let sum = sums.entry(zone.clone()).or_default();
    *sum += amount;
    if *sum == 0 {
        sums.remove(zone);
    }
}

impl ZoneTotals {
    pub(super) fn change(&mut self, old: Option<&Arc<Node>>, new: Option<&Arc<Node>>) {
        new.into_iter().for_each(|node| self.count(node, 1));
        old.into_iter().for_each(|node| self.count(node, -1));
    }

    fn count(&mut self, node: &Node, by: i128) {
        if let Some(zone) = node.metadata.labels.get(&LABEL_ZONE) {
            add(&mut self.nodes, zone, by);
        }
        if counts_for_hints(node) {
            match zone_and_cpu(node) {
                Some((zone, cpu)) => add(&mut self.cpu, zone, cpu * by),
                None => self.unknown += by,
            }
        }
    }

    /// The zones that have nodes, sorted.
    pub(crate) fn names(&self) -> impl Iterator<Item = &Str> {
        self.nodes.keys()
    }

    /// What `topology_hints::cpu_by_zone` gives for all nodes.
    pub(crate) fn cpu(&self) -> Option<&Zones> {
        (self.unknown == 0 && self.cpu.len() > 1).then_some(&self.cpu)
    }
}
