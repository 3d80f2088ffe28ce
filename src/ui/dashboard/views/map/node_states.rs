//! Collects the reported and the actual state of every machine.

use crate::api::{
    ConditionStatus, KeyRef, Kind, Node, ObjectKey, Resource as _, Str, Taint, well_known_constants,
};
use crate::cluster::ClusterMachine;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    MAX_NODE_CARDS, MachineFault, NodeView, PodDisplayState, ReportedStatus, ZoneView,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::details::process_detail::is_control_plane;
use crate::dashboard::views::shared_helpers::{last_heartbeat, natural_sort_key};
use crate::kernel::{ActorState, OrderedMap, OrderedSet, SimTime, Span, StableSort as _};
use crate::narration::explanation::machine_fault;
use crate::observe::{FactId, FactKind, PodStateGroup, ResponseCounts};
use crate::scenario::plan::NodePlan;
use crate::wire::{FaultKind, Note};

use super::pod_states::{self, VersionLabels};

/// Data that is read once and shared by all nodes.
struct NodeScanContext {
    answers: OrderedMap<Str, ResponseCounts>,
    grace: Span,
    /// Whether there are too many nodes to inspect each one.
    is_large: bool,
}

/// Groups the worker nodes by zone. Control plane nodes are not drawn.
///
/// Every planned machine has a fixed position, so nodes do not move when others register or are deleted.
pub(super) fn build_zones(cx: &ViewContext<'_>, versions: &VersionLabels) -> Vec<ZoneView> {
    let zones = workers_by_zone(cx);
    let shared =
        build_scan_context(cx, zones.values().map(Vec::len).sum::<usize>() > MAX_NODE_CARDS);
    let booting = cx.run.sim().world().booting();
    let zone = |(name, mut workers): (&str, Vec<(&str, Option<&Node>)>)| {
        workers.stable_sort_by_key(|(name, _)| natural_sort_key(name));
        let capacity = workers.len();
        let indexed = workers.into_iter().enumerate();
        let nodes = indexed.filter_map(|(index, (name, object))| match object {
            Some(object) => {
                Some(build_registered_node_view(cx, (index, object), &shared, versions))
            }
            None if booting.contains(name) => {
                Some(build_booting_node_view((index, name), shared.grace))
            }
            None => build_unregistered_node_view(cx, (index, name), &shared, versions),
        });
        let target = Some(Target::Named(format!("zone/{name}")));
        ZoneView { target, nodes: nodes.collect(), room: capacity, name: name.into() }
    };
    zones.into_iter().map(zone).collect()
}

/// The worker names in each zone, with the Node object if the worker has registered.
fn workers_by_zone<'s>(
    cx: &ViewContext<'s>,
) -> OrderedMap<&'s str, Vec<(&'s str, Option<&'s Node>)>> {
    let (directory, model) = (&cx.seen.directory, &cx.seen.model);
    let get_node = |name: &str| {
        let found = model.named(Kind::Node, KeyRef { namespace: "", name });
        found.and_then(Node::of).map(|node| &**node)
    };
    let mut zones: OrderedMap<&str, Vec<(&str, Option<&Node>)>> = OrderedMap::new();
    let registers = |plan: &&NodePlan| plan.known.as_ref().is_none_or(|spec| spec.registers);
    let cluster = &cx.run.plan().cluster;
    let spares = cluster.groups.iter().flat_map(|group| &group.spares);
    for plan in cluster.nodes.iter().chain(spares).filter(registers) {
        let name = plan.name.as_str();
        zones.entry(planned_node_zone(plan)).or_default().push((name, get_node(name)));
    }
    let runs_control_plane = |host: &&ClusterMachine| {
        host.slots.iter().filter_map(|slot| directory.role(*slot)).any(is_control_plane)
    };
    let planes = directory
        .machines()
        .iter()
        .take_while(runs_control_plane)
        .filter_map(|host| get_node(&host.name));
    let planned: Vec<&Node> = zones.values().flatten().filter_map(|(_, object)| *object).collect();
    // Search for manually created Nodes only if the counts show that some exist.
    if planned.len() + planes.count() < model.count(Kind::Node) {
        let planned: OrderedSet<&Str> = planned.iter().map(|node| &node.metadata.name).collect();
        for node in model.of::<Node>().filter(|node| !planned.contains(&node.metadata.name)) {
            let name = node.metadata.name.as_str();
            if directory.machine(name).filter(runs_control_plane).is_none() {
                let zone = node
                    .metadata
                    .labels
                    .get(&well_known_constants::LABEL_ZONE)
                    .map_or("", Str::as_str);
                zones.entry(zone).or_default().push((name, Some(node)));
            }
        }
    }
    zones
}

fn planned_node_zone(plan: &NodePlan) -> &str {
    if let Some(spec) = &plan.known {
        let labels = spec.known.as_ref().map_or(&spec.labels, |node| &node.metadata.labels);
        let zone = if spec.tells_zone { spec.zone.as_str() } else { "" };
        return labels.get(&well_known_constants::LABEL_ZONE).map_or(zone, Str::as_str);
    }
    let label = plan.labels.get(well_known_constants::LABEL_ZONE.as_str());
    plan.zone.as_ref().or(label).map_or("", String::as_str)
}

fn build_scan_context(cx: &ViewContext<'_>, is_large: bool) -> NodeScanContext {
    let world = cx.run.sim().world();
    let mut answers = cx.seen.request_rate.of_late(cx.run.now());
    count_pending_as_lost(cx, &mut answers);
    NodeScanContext { answers, grace: world.silence_allowed().unwrap_or_default(), is_large }
}

/// Counts in-flight requests to a crashed or frozen machine as lost, although the clients are still waiting.
pub(super) fn count_pending_as_lost(
    cx: &ViewContext<'_>,
    answers: &mut OrderedMap<Str, ResponseCounts>,
) {
    let (sim, directory) = (cx.run.sim(), &cx.seen.directory);
    for (machine, pod, _) in
        sim.world().clients().iter().flat_map(|client| client.under_way(sim.now()))
    {
        let pod = pod.and_then(|key| cx.seen.model.get(Kind::Pod, key));
        let pod = pod.and_then(crate::api::Pod::of).map(|pod| pod.spec.node_name.clone());
        let name = pod.or_else(|| Some(directory.machine_of(machine)?.name.clone()));
        let Some(name) = name else { continue };
        let dead = sim.world().runtime_of(&name).is_some_and(|slot| {
            matches!(sim.state(slot), ActorState::Crashed | ActorState::Paused)
        });
        if dead {
            answers.entry(name).or_default().lost += 1;
        }
    }
}

/// A running machine whose Node object does not exist yet or was deleted.
fn build_unregistered_node_view(
    cx: &ViewContext<'_>,
    (index, name): (usize, &str),
    shared: &NodeScanContext,
    versions: &VersionLabels,
) -> Option<NodeView> {
    let world = cx.run.sim().world();
    let was_registered = cx.seen.facts.newest(Kind::Node, &ObjectKey::new("", name)).is_some();
    if shared.is_large && !was_registered {
        return None;
    }
    world.runtime_of(name).filter(|slot| !world.has_no_machine(*slot))?;
    let fault = machine_fault(cx.run, name);
    if fault.is_some_and(|fault| !was_registered || fault == MachineFault::Dead) {
        return None;
    }
    let mut node = build_booting_node_view((index, name), shared.grace);
    if was_registered {
        (node.belief, node.fault) = (ReportedStatus::Deleted, fault);
        node.answers = shared.answers.get(name).copied().unwrap_or_default();
        if !shared.is_large {
            node.pods = pod_states::pods_on_node(cx, &node.name, fault, versions);
        }
    }
    Some(node)
}

/// A machine that was powered on or requested from the cloud and has not registered yet.
fn build_booting_node_view((index, name): (usize, &str), grace: Span) -> NodeView {
    NodeView {
        target: Target::Object(Kind::Node, ObjectKey::new("", name)),
        name: name.into(),
        place: index,
        belief: ReportedStatus::Nothing,
        beat: None,
        grace,
        is_monitored: true,
        fault: None,
        was_shut_down: false,
        cordoned: false,
        pressure: None,
        pods: Vec::new(),
        cpu: 0,
        taken: 0,
        answers: ResponseCounts::default(),
    }
}

fn build_registered_node_view(
    cx: &ViewContext<'_>,
    (index, object): (usize, &Node),
    shared: &NodeScanContext,
    versions: &VersionLabels,
) -> NodeView {
    let name = &object.metadata.name;
    let reported = match object.status.conditions.status(&well_known_constants::READY) {
        Some(ConditionStatus::True) => ReportedStatus::Ready,
        Some(ConditionStatus::False) | None => ReportedStatus::NotReady,
        Some(ConditionStatus::Unknown) => ReportedStatus::Unknown,
    };
    let fault = machine_fault(cx.run, name);
    let pods = if shared.is_large {
        Vec::new()
    } else {
        pod_states::pods_on_node(cx, name, fault, versions)
    };
    // Maintenance ends a drain by switching the machine off, which a scenario writes as a crash.
    let is_drained = object.spec.unschedulable
        && pods.is_empty()
        && !shared.is_large
        && was_cordoned_before_fault(cx, object);
    // In a large cluster, read heartbeats only for unhealthy nodes, and skip allocatable CPU.
    let needs_heartbeat = !shared.is_large || fault.is_some() || reported != ReportedStatus::Ready;
    let heartbeat = needs_heartbeat.then(|| last_heartbeat(cx, name)).flatten();
    let cpu = (!shared.is_large)
        .then(|| object.status.allocatable.get(&well_known_constants::CPU))
        .flatten();
    let cpu = cpu.map_or(0, |cpu| cpu.milli_value());
    let mut answers = shared.answers.get(name).copied().unwrap_or_default();
    // Do not show the requests that a failed node served before its failure.
    if matches!(fault, Some(MachineFault::Dead | MachineFault::Frozen)) && answers.lost > 0 {
        answers.served = 0;
    }
    NodeView {
        target: Target::Object(Kind::Node, object.metadata.key()),
        name: name.clone(),
        place: index,
        belief: reported,
        beat: heartbeat.map(|at| cx.run.now().since(at)),
        grace: heartbeat
            .and_then(|at| detection_delay(cx, at, shared.grace))
            .unwrap_or(shared.grace),
        is_monitored: true,
        fault,
        was_shut_down: fault == Some(MachineFault::Dead) && (is_drained || was_shut_down(cx, name)),
        cordoned: object.spec.unschedulable,
        pressure: pressure_condition(object),
        pods,
        cpu,
        taken: if shared.is_large { 0 } else { requested_cpu(cx, name) },
        answers,
    }
}

/// The time from a node's last heartbeat to the check that marks the node `Unknown`. The grace period starts
/// at the check that sees the heartbeat, and the first check at or after its end detects the failure.
fn detection_delay(cx: &ViewContext<'_>, heartbeat: SimTime, grace: Span) -> Option<Span> {
    let (next_check, period) = cx.run.sim().world().next_node_check()?;
    let until_seen =
        next_check.since(heartbeat.min(next_check)).as_nanos().checked_rem(period.as_nanos())?;
    let checks = grace.as_nanos().div_ceil(period.as_nanos());
    Some(Span::nanos(until_seen) + period.saturating_mul(checks))
}

/// When a machine last went down, and by which fault. A later step on the dead machine changes neither.
pub(super) fn last_crash(cx: &ViewContext<'_>, name: &str) -> Option<(SimTime, Option<FactId>)> {
    cx.seen.facts.last_crash(cx.run.sim().world().runtime_of(name)?)
}

fn was_cordoned_before_fault(cx: &ViewContext<'_>, node: &Node) -> bool {
    let fault = last_crash(cx, &node.metadata.name).and_then(|(_, id)| cx.seen.facts.get(id?));
    let mut taints = node.spec.taints.iter();
    let cordon = taints.find(|taint| taint.key == well_known_constants::TAINT_UNSCHEDULABLE);
    cordon.and_then(|taint| taint.time_added).zip(fault).is_some_and(|(at, fault)| at.0 < fault.at)
}

/// Whether the machine went down by a graceful shutdown, or has never been on.
fn was_shut_down(cx: &ViewContext<'_>, name: &str) -> bool {
    let last = last_crash(cx, name).and_then(|(_, id)| cx.seen.facts.get(id?));
    let world = cx.run.sim().world();
    // The cluster autoscaler deprovisions a machine before its Node is deleted.
    world.runtime_of(name).is_some_and(|slot| world.has_no_machine(slot))
        || last.is_some_and(|fact| {
            matches!(
                fact.what,
                FactKind::Noted(Note::Fault { kind: FaultKind::Off | FaultKind::OffFromStart, .. })
            )
        })
}

/// The node's first pressure condition. Checks the taints, which is fast because most nodes have none.
fn pressure_condition(node: &Node) -> Option<Str> {
    static PRESSURE_TAINTS: [(Str, Str); 3] = [
        (well_known_constants::TAINT_MEMORY_PRESSURE, well_known_constants::MEMORY_PRESSURE),
        (well_known_constants::TAINT_DISK_PRESSURE, well_known_constants::DISK_PRESSURE),
        (well_known_constants::TAINT_PID_PRESSURE, well_known_constants::PID_PRESSURE),
    ];
    let lookup = |taint: &Taint| PRESSURE_TAINTS.iter().find(|(key, _)| *key == taint.key);
    node.spec.taints.iter().find_map(lookup).map(|(_, condition)| condition.clone())
}

/// The total CPU requests of a node's pods.
fn requested_cpu(cx: &ViewContext<'_>, name: &str) -> i64 {
    PodStateGroup::asked(cx.seen.model.tally().on(name)).cpu
}

/// The state shown for all pods of a crashed or frozen machine, regardless of their previous state.
pub(super) fn pod_state_for_fault(fault: Option<MachineFault>) -> Option<PodDisplayState> {
    matches!(fault, Some(MachineFault::Dead | MachineFault::Frozen))
        .then_some(PodDisplayState::Gone)
}
