//! Node lifecycle controller: detects failed nodes and marks them with conditions and taints.
//!
//! | file | what lives there |
//! |---|---|
//! | `heartbeat_monitor` | the heartbeat grace period, and the conditions after it |
//! | `zone_eviction_rates` | per-zone eviction rates |
//! | `condition_taints` | taints derived from conditions |
//! | `config` | the flags |
//! | `health_check_writes` | the updates after a node health check |
//!
//! The death of a node, step by step: its Lease is no longer renewed; 50 s later a look at all
//! nodes (every 5 s) finds it silent and writes its conditions as Unknown; at once the taint
//! `unreachable:NoSchedule` keeps new pods away and the node's pods are marked as not ready, so
//! that Services drop them; when its turn has come (one node in 10 s and zone) the taint
//! `unreachable:NoExecute` is added, and the taint eviction controller ends the pods as their
//! tolerations allow. Steps follow one another only through objects, never by a call.
//!
//! Soft state: when each node was last heard of, which nodes have been told of, whose pods must
//! still be marked, how the zones are. A new manager gives every node a whole grace period.
//!
//! Simplified: upstream's pools of workers (8 for nodes, 4 for pods, 30 for the monitor) are one;
//! a failed write of a status is tried again by the queue instead of five times in place; labels
//! for operating system and architecture are not reconciled.
//!
//! Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go.

pub mod condition_taints;
mod config;
mod health_check_writes;
pub mod heartbeat_monitor;
pub mod zone_eviction_rates;

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::{NS_KUBE_NODE_LEASE, READY};
use crate::api::{Kind, Lease, Node, ObjectKey, Pod, Resource, Str, Uid};
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{ApiCall, Spelling};

use super::controller_trait::{Answer, Controller, Plan, Queue, View, is_failure};
use super::informers::Change;
use condition_taints::NoExecute;
pub use config::Config;
use health_check_writes::{mark, pod_not_ready};
use heartbeat_monitor::Health;
use zone_eviction_rates::{Count, Turn, Zone, Zones};

#[doc(hidden)]
pub use crate::aliases::controllers_node_lifecycle::*;

/// How many keys are worked on at once.
/// Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go
/// `scheduler.UpdateWorkerSize`.
const WORKERS: u32 = 30;
/// How often upstream looks whose turn it is to be emptied.
/// Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/scheduler/timed_workers.go
/// `NodeEvictionPeriod`.
const NODE_EVICTION_PERIOD: Span = Span::millis(100);

const NODE_NOT_READY: Str = arcstr::literal!("NodeNotReady");
const REGISTERED_NODE: Str = arcstr::literal!("RegisteredNode");
const REMOVING_NODE: Str = arcstr::literal!("RemovingNode");

/// The node lifecycle controller.
#[derive(Clone, Debug, Default)]
pub struct NodeLifecycleController {
    nodes: OrderedMap<Str, Known>,
    /// Nodes that are gone and have not been told of.
    gone: OrderedMap<Str, Uid>,
    zones: Zones,
}

/// What is remembered of a node.
#[derive(Clone, Debug)]
struct Known {
    health: Health,
    zone: Zone,
    /// Whether the node has been told of.
    registered: bool,
    /// Its NoExecute taints must come off, whatever its conditions say.
    clear: bool,
    /// Its pods could not all be marked.
    marks_missing: bool,
}

/// What there is to look at.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// The health of a node.
    Health(Str),
    /// The NoSchedule taints of a node.
    NoSchedule(Str),
    /// Whose turn it is in a zone to get a NoExecute taint.
    Turn(Zone),
    /// A pod that came to a node that is not ready.
    Pod(ObjectKey),
}

/// What the calls under way are for.
#[derive(Clone, Debug)]
pub enum Phase {
    /// The node's conditions are written; before, its Ready condition was this.
    Write(ConditionStatus),
    /// These pods are marked as not ready.
    Mark {
        /// The pods.
        pods: Vec<Arc<Pod>>,
        /// Calls that stand before those of the pods.
        first: usize,
    },
    /// A node gets its NoExecute taint.
    Taint(Str),
}

impl Controller for NodeLifecycleController {
    type Key = Key;
    type Progress = Phase;

    const NAME: &'static str = "node-lifecycle-controller";
    const ACCOUNT: &'static str = "node-controller";
    const EVENT_SOURCE: &'static str = "node-controller";
    const KINDS: &'static [Kind] = &[Kind::Node, Kind::Pod];

    fn new(_config: &super::Config) -> Self {
        NodeLifecycleController::default()
    }

    fn workers(_config: &super::Config) -> u32 {
        WORKERS
    }

    fn period(config: &super::Config) -> Option<Span> {
        Some(config.node_lifecycle.monitor_period)
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call).filter(|_| call.kind() == Kind::Pod)
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Key>) {
        if let Some((old, new)) = change.of::<Node>() {
            match (old, new) {
                (Some(old), None) => self.forget(old),
                (_, Some(node)) => self.node_changed(view, node, queue),
                (None, None) => {}
            }
        } else if let Some((old, Some(pod))) = change.of::<Pod>() {
            let moved = old.is_none_or(|old| old.spec.node_name != pod.spec.node_name);
            if moved && belongs_to_lost_node(view, pod) {
                queue.add(Key::Pod(pod.key()));
            }
        }
    }

    fn tick(&mut self, view: &View<'_>, queue: &mut Queue<'_, Key>) {
        self.gone.keys().for_each(|name| queue.add(Key::Health(name.clone())));
        let counts = self.look_at_all(view, queue);
        match self.zones.judge(&counts, &view.config.node_lifecycle, view.now.0) {
            Turn::None => {}
            Turn::AllDown => self.stop_emptying(view, queue),
            Turn::Recovered => {
                self.nodes.values_mut().for_each(|known| known.health.restart(view.now));
            }
        }
        for zone in counts.keys() {
            if self.zones.queue(zone).is_some_and(|waiting| waiting.head().is_some()) {
                queue.add(Key::Turn(zone.clone()));
            }
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &Key) -> Plan<Phase> {
        match key {
            Key::Health(name) => self.check(view, name),
            Key::NoSchedule(name) => match node(view, name) {
                Some(node) => Plan::last(condition_taints::call(
                    node,
                    condition_taints::no_schedule(node, view.now),
                )),
                None => Plan::done(),
            },
            Key::Turn(zone) => self.take_turn(view, zone),
            Key::Pod(key) => match view.caches.get::<Pod>(key) {
                Some(pod) if belongs_to_lost_node(view, pod) => {
                    mark(view, Vec::new(), vec![pod.clone()])
                }
                Some(_) | None => Plan::done(),
            },
        }
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        key: &Key,
        progress: Phase,
        answers: Vec<Answer>,
    ) -> Plan<Phase> {
        match (progress, key) {
            (Phase::Write(before), Key::Health(name)) => {
                if answers.iter().any(is_failure) {
                    return Plan::retry();
                }
                self.follow_up(view, name, (before, ConditionStatus::Unknown), Vec::new())
            }
            (Phase::Mark { pods, first }, key) => {
                let answers = &answers[first.min(answers.len())..];
                if let Key::Health(name) = key
                    && let Some(known) = self.nodes.get_mut(name)
                {
                    known.marks_missing = answers.iter().any(is_failure);
                }
                let marked = pods.iter().zip(answers).filter(|(_, answer)| answer.is_ok());
                Plan::done().saying(marked.map(|(pod, _)| pod_not_ready(pod)).collect())
            }
            (Phase::Taint(name), Key::Turn(zone)) => {
                let Some(waiting) = self.zones.queue(zone) else { return Plan::done() };
                if answers.iter().any(is_failure) {
                    waiting.again(name);
                }
                match waiting.head() {
                    Some(_) => Plan::done_until(NODE_EVICTION_PERIOD),
                    None => Plan::done(),
                }
            }
            (Phase::Write(_) | Phase::Taint(_), _) => Plan::done(),
        }
    }
}

impl NodeLifecycleController {
    /// How the zones were last judged.
    pub fn zones(&self) -> impl Iterator<Item = (&Zone, zone_eviction_rates::ZoneState)> {
        self.zones.states()
    }

    fn forget(&mut self, node: &Node) {
        let name = &node.metadata.name;
        if let Some(known) = self.nodes.remove(name) {
            if let Some(waiting) = self.zones.queue(&known.zone) {
                waiting.remove(name);
            }
            if known.registered {
                self.gone.insert(name.clone(), node.metadata.uid);
            }
        }
    }

    fn node_changed(&mut self, view: &View<'_>, node: &Node, queue: &mut Queue<'_, Key>) {
        let name = &node.metadata.name;
        if !condition_taints::no_schedule(node, view.now).is_empty() {
            queue.add(Key::NoSchedule(name.clone()));
        }
        let Some(known) = self.nodes.get_mut(name) else { return };
        let zone = Zone::of(node);
        if zone != known.zone {
            if let Some(waiting) = self.zones.queue(&known.zone) {
                waiting.remove(name);
            }
            self.zones.ensure(&zone, &view.config.node_lifecycle);
            known.zone = zone;
        }
        // Only this controller writes Unknown: the node begins to wait without another look.
        let unknown = ConditionStatus::Unknown;
        if node.status.conditions.status(&READY) == Some(unknown)
            && condition_taints::no_execute(node, unknown, view.now) == NoExecute::Wait
            && self.zones.queue(&known.zone).is_some_and(|waiting| waiting.add(name))
        {
            queue.add(Key::Turn(known.zone.clone()));
        }
    }

    /// Looks at every node and wants those to be worked on of which something must be written.
    fn look_at_all(
        &mut self,
        view: &View<'_>,
        queue: &mut Queue<'_, Key>,
    ) -> OrderedMap<Zone, Count> {
        let config = &view.config.node_lifecycle;
        let mut counts: OrderedMap<Zone, Count> = OrderedMap::new();
        let namespace = NS_KUBE_NODE_LEASE;
        // Nodes and Leases both come in the order of their names.
        let mut leases = view.caches.in_namespace::<Lease>(&namespace).peekable();
        for node in view.caches.all::<Node>().iter() {
            let name = &node.metadata.name;
            while leases.next_if(|lease| lease.metadata.name < *name).is_some() {}
            let lease = leases.next_if(|lease| lease.metadata.name == *name);
            let (known, zones) = (look(&mut self.nodes, view, node, lease), &mut self.zones);
            let written = node.status.conditions.status(&READY);
            let silent = known.health.is_silent(config, view.now);
            let ready = if silent { Some(ConditionStatus::Unknown) } else { written };
            if !known.registered {
                zones.ensure(&known.zone, config);
            }
            let mut work = !known.registered || known.marks_missing || known.clear;
            work |= silent && written != Some(ConditionStatus::Unknown);
            if node.metadata.labels.get(&zone_eviction_rates::LABEL_EXCLUDE_DISRUPTION).is_none() {
                match counts.get_mut(&known.zone) {
                    Some(count) => count.add(ready),
                    None => counts.entry(known.zone.clone()).or_default().add(ready),
                }
            }
            // A node whose conditions are only about to be written would have its turn too early.
            if let (Some(ready), Some(waiting)) = (ready, zones.queue(&known.zone))
                && written == Some(ready)
            {
                work |= decide(view, node, ready, waiting);
            }
            if work {
                queue.add(Key::Health(name.clone()));
            }
        }
        counts
    }

    /// All zones are down: nobody waits any longer, and NoExecute taints come off.
    fn stop_emptying(&mut self, view: &View<'_>, queue: &mut Queue<'_, Key>) {
        for node in view.caches.all::<Node>().iter() {
            let name = &node.metadata.name;
            let Some(known) = self.nodes.get_mut(name) else { continue };
            if let Some(waiting) = self.zones.queue(&known.zone) {
                waiting.remove(name);
            }
            if !condition_taints::cleared(node).is_empty() {
                known.clear = true;
                queue.add(Key::Health(name.clone()));
            }
        }
    }
}

/// What is known of a node after a look at it.
fn look<'a>(
    nodes: &'a mut OrderedMap<Str, Known>,
    view: &View<'_>,
    node: &Node,
    lease: Option<&Arc<Lease>>,
) -> &'a mut Known {
    let lease = lease.map(Arc::as_ref);
    let known = nodes.entry(node.metadata.name.clone());
    known
        .and_modify(|known| {
            known.health = Health::look(Some(known.health), node, lease, view.now);
        })
        .or_insert_with(|| Known {
            health: Health::look(None, node, lease, view.now),
            zone: Zone::of(node),
            registered: false,
            clear: false,
            marks_missing: false,
        })
}

/// Lets a node wait for its NoExecute taint, or no longer; whether its taints must change now.
fn decide(
    view: &View<'_>,
    node: &Node,
    ready: ConditionStatus,
    waiting: &mut zone_eviction_rates::TaintQueue,
) -> bool {
    let name = &node.metadata.name;
    match condition_taints::no_execute(node, ready, view.now) {
        NoExecute::Now(change) => {
            if ready == ConditionStatus::True {
                waiting.remove(name);
            }
            !change.is_empty()
        }
        NoExecute::Wait => {
            waiting.lacks_taint(name);
            waiting.add(name);
            false
        }
        NoExecute::Done => false,
    }
}

/// Whether a pod that says that it is ready stands on a node that is not.
fn belongs_to_lost_node(view: &View<'_>, pod: &Pod) -> bool {
    let ready = |node: &Arc<Node>| node.status.conditions.status(&READY);
    !pod.spec.node_name.is_empty()
        && heartbeat_monitor::not_ready(pod, view.now).is_some()
        && node(view, &pod.spec.node_name)
            .and_then(ready)
            .is_some_and(|ready| ready != ConditionStatus::True)
}

fn node<'a>(view: &View<'a>, name: &Str) -> Option<&'a Arc<Node>> {
    view.caches.get::<Node>(&ObjectKey { namespace: Str::new(), name: name.clone() })
}

#[cfg(test)]
mod tests;
