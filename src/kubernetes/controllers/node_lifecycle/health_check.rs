//! The periodic health check of all nodes. It decides which nodes need a sync, and writes nothing itself.
//!
//! Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go
//! `monitorNodeHealth`.

use std::iter::Peekable;
use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::{NS_KUBE_NODE_LEASE, READY};
use crate::api::{Lease, Node, Str};
use crate::controller_trait::{ControllerView, QueueHandle};
use crate::kernel::OrderedMap;

use super::condition_taints::{self, NoExecuteAction};
use super::heartbeat_monitor::NodeHealthData;
use super::zone_eviction_rates::{LABEL_EXCLUDE_DISRUPTION, NodeZone, ReadyCounts, TaintQueue};
use super::{MonitoredNode, NodeLifecycleController, NodeLifecycleKey};

/// The result of one node's health check.
#[derive(Clone, Copy)]
enum NodeHealth {
    /// The Node has no Ready condition yet, and its startup grace period has not passed.
    Starting,
    /// The Node's Ready condition has this status, and needs no change.
    Recorded(ConditionStatus),
    /// The grace period has passed, but the Ready condition is not Unknown yet.
    TimedOut,
}

impl NodeLifecycleController {
    /// Checks every node, enqueues those that need an update, and returns the counts per zone.
    pub(super) fn monitor_node_health(
        &mut self,
        view: &ControllerView<'_>,
        queue: &mut QueueHandle<'_, NodeLifecycleKey>,
    ) -> OrderedMap<NodeZone, ReadyCounts> {
        let nodes: Vec<&Arc<Node>> = view.caches.all::<Node>().iter().collect();
        self.monitor_new_nodes(view, &nodes);
        let are_taint_queues_empty = !self.zones.tracks_nodes();
        let mut counts = OrderedMap::new();

        // Nodes, their states and their Leases are all sorted by name, so they can be iterated together
        // without lookups.
        let namespace = NS_KUBE_NODE_LEASE;
        let mut leases = view.caches.in_namespace::<Lease>(&namespace).peekable();
        let mut states = self.nodes.iter_mut();
        for node in nodes {
            let name = &node.metadata.name;
            let Some((_, state)) = states.find(|(other, _)| *other == name) else { break };
            if !state.registered {
                self.zones.ensure(&state.zone, &view.config.node_lifecycle);
            }

            let health = state.check_health(view, node, advance_to_lease(&mut leases, name));
            count_in_zone(&mut counts, &state.zone, node, health);

            let needs_write = match health {
                NodeHealth::Starting => false,
                // The node is queued for its taint only after its conditions are written.
                NodeHealth::TimedOut => true,
                // This is the usual case. There is nothing to undo, which saves the lookup of the zone.
                NodeHealth::Recorded(ConditionStatus::True)
                    if are_taint_queues_empty && node.spec.taints.is_empty() =>
                {
                    false
                }
                NodeHealth::Recorded(ready) => match self.zones.queue(&state.zone) {
                    Some(waiting) => update_taint_queue(view, node, ready, waiting),
                    None => false,
                },
            };
            if needs_write || state.has_pending_writes() {
                queue.add(NodeLifecycleKey::Health(name.clone()));
            }
        }
        counts
    }

    fn monitor_new_nodes(&mut self, view: &ControllerView<'_>, nodes: &[&Arc<Node>]) {
        if self.nodes.keys().eq(nodes.iter().map(|node| &node.metadata.name)) {
            return;
        }
        for node in nodes {
            self.nodes.entry(node.metadata.name.clone()).or_insert_with(|| MonitoredNode {
                health: NodeHealthData::observe(None, node, None, view.now),
                zone: NodeZone::of(node),
                registered: false,
                clear_taints: false,
                retry_pod_updates: false,
            });
        }
    }
}

impl MonitoredNode {
    fn check_health(
        &mut self,
        view: &ControllerView<'_>,
        node: &Node,
        lease: Option<&Lease>,
    ) -> NodeHealth {
        self.health = NodeHealthData::observe(Some(self.health), node, lease, view.now);

        let recorded = node.status.conditions.status(&READY);
        let is_silent = self.health.is_silent(&view.config.node_lifecycle, view.now);
        if is_silent && recorded != Some(ConditionStatus::Unknown) {
            return NodeHealth::TimedOut;
        }
        match recorded {
            Some(ready) => NodeHealth::Recorded(ready),
            None => NodeHealth::Starting,
        }
    }

    fn has_pending_writes(&self) -> bool {
        !self.registered || self.retry_pod_updates || self.clear_taints
    }
}

/// Returns the Lease called `name`, and skips those before it. `leases` must be sorted by name.
fn advance_to_lease<'a>(
    leases: &mut Peekable<impl Iterator<Item = &'a Arc<Lease>>>,
    name: &Str,
) -> Option<&'a Lease> {
    while leases.next_if(|lease| lease.metadata.name < *name).is_some() {}
    leases.next_if(|lease| lease.metadata.name == *name).map(Arc::as_ref)
}

/// Adds the node to the counts from which its zone's eviction rate is computed.
fn count_in_zone(
    counts: &mut OrderedMap<NodeZone, ReadyCounts>,
    zone: &NodeZone,
    node: &Node,
    health: NodeHealth,
) {
    if node.metadata.labels.get(&LABEL_EXCLUDE_DISRUPTION).is_some() {
        return;
    }

    let ready = match health {
        NodeHealth::Starting => None,
        NodeHealth::Recorded(ready) => Some(ready),
        NodeHealth::TimedOut => Some(ConditionStatus::Unknown),
    };
    // `entry` alone would clone the zone for every node.
    match counts.get_mut(zone) {
        Some(count) => count.add(ready),
        None => counts.entry(zone.clone()).or_default().add(ready),
    }
}

/// Adds the node to the taint queue or removes it. Returns whether its taints must change immediately.
fn update_taint_queue(
    view: &ControllerView<'_>,
    node: &Node,
    ready: ConditionStatus,
    waiting: &mut TaintQueue,
) -> bool {
    let name = &node.metadata.name;
    match condition_taints::no_execute_action(node, ready, view.now) {
        NoExecuteAction::Now(change) => {
            if ready == ConditionStatus::True {
                waiting.remove(name);
            }
            !change.is_empty()
        }
        NoExecuteAction::Wait => {
            waiting.lacks_taint(name);
            waiting.add(name);
            false
        }
        NoExecuteAction::Done => false,
    }
}
