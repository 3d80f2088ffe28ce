//! Collects the reported and the actual state of every machine.

use crate::api::ConditionStatus;
use crate::api::KeyRef;
use crate::api::Kind;
use crate::api::Node as Told;
use crate::api::ObjectKey;
use crate::api::Resource as _;
use crate::api::Str;
use crate::api::Taint;
use crate::api::well_known_constants;
use crate::cluster::{Machine, Role as Seat};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Belief, CARDS_MAX, Fault, Node, PodLook, Zone};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::process_detail::is_control_plane;
use crate::dashboard::views::shared_helpers::{in_order, last_heartbeat};
use crate::kernel::{ActorState, OrderedMap, OrderedSet, Slot, Span};
use crate::observe::{Alike, Answers, What};
use crate::runtime::Runtime;
use crate::scenario::plan::NodePlan;
use crate::wire::Note;

use super::pod_states::{self, Versions};

/// What is read once for all machines.
struct Common {
    answers: OrderedMap<Str, Answers>,
    api_servers: Vec<Slot>,
    grace: Span,
    /// There are too many machines to look into each.
    crowded: bool,
}

/// The workers by zone; machines of the control plane are no part of the picture.
///
/// Every machine of the plan has its place from the beginning, so that a node never moves when
/// others register or go.
pub(super) fn zones(scene: &Scene<'_>, versions: &Versions) -> Vec<Zone> {
    let zones = placed(scene);
    let common = common(scene, zones.values().map(Vec::len).sum::<usize>() > CARDS_MAX);
    let booting = scene.run.sim().world().booting();
    let zone = |(name, mut places): (&str, Vec<(&str, Option<&Told>)>)| {
        places.sort_by_cached_key(|(name, _)| in_order(name));
        let room = places.len();
        let there = places.into_iter().enumerate();
        let nodes = there.filter_map(|(place, (name, told))| match told {
            Some(told) => Some(node(scene, (place, told), &common, versions)),
            None if booting.contains(name) => Some(boots((place, name), common.grace)),
            None => unregistered(scene, (place, name), &common, versions),
        });
        let target = Some(Target::Named(format!("zone/{name}")));
        Zone { target, nodes: nodes.collect(), room, name: name.into() }
    };
    zones.into_iter().map(zone).collect()
}

/// The names of the workers by zone, each with its Node where it has registered.
fn placed<'s>(scene: &Scene<'s>) -> OrderedMap<&'s str, Vec<(&'s str, Option<&'s Told>)>> {
    let (directory, model) = (&scene.seen.directory, &scene.seen.model);
    let told = |name: &str| {
        let found = model.named(Kind::Node, KeyRef { namespace: "", name });
        found.and_then(Told::of).map(|node| &**node)
    };
    let mut zones: OrderedMap<&str, Vec<(&str, Option<&Told>)>> = OrderedMap::new();
    let registers = |plan: &&NodePlan| plan.known.as_ref().is_none_or(|known| known.registers);
    let cluster = &scene.run.plan().cluster;
    let spares = cluster.groups.iter().flat_map(|group| &group.spares);
    for plan in cluster.nodes.iter().chain(spares).filter(registers) {
        let name = plan.name.as_str();
        zones.entry(zone_of(plan)).or_default().push((name, told(name)));
    }
    let rules = |host: &&Machine| {
        host.slots.iter().filter_map(|slot| directory.role(*slot)).any(is_control_plane)
    };
    let planes = directory.machines().iter().take_while(rules).filter_map(|host| told(&host.name));
    let planned: Vec<&Told> = zones.values().flatten().filter_map(|(_, told)| *told).collect();
    // Nodes that were written by hand are sought only where there are any.
    if planned.len() + planes.count() < model.count(Kind::Node) {
        let planned: OrderedSet<&Str> = planned.iter().map(|node| &node.metadata.name).collect();
        for node in model.of::<Told>().filter(|node| !planned.contains(&node.metadata.name)) {
            let name = node.metadata.name.as_str();
            if directory.machine(name).filter(rules).is_none() {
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

/// The zone that a machine's labels tell of.
fn zone_of(plan: &NodePlan) -> &str {
    if let Some(spec) = &plan.known {
        let labels = spec.known.as_ref().map_or(&spec.labels, |node| &node.metadata.labels);
        let zone = if spec.tells_zone { spec.zone.as_str() } else { "" };
        return labels.get(&well_known_constants::LABEL_ZONE).map_or(zone, Str::as_str);
    }
    let label = plan.labels.get(well_known_constants::LABEL_ZONE.as_str());
    plan.zone.as_ref().or(label).map_or("", String::as_str)
}

fn common(scene: &Scene<'_>, crowded: bool) -> Common {
    let sim = scene.run.sim();
    let world = sim.world();
    let slots = (0..scene.seen.directory.counts().control_planes)
        .map(|number| scene.seen.directory.slot(Seat::ApiServer(number)));
    let mut answers = scene.seen.flow.of_late(scene.run.now());
    waited_for(scene, &mut answers);
    Common {
        answers,
        api_servers: slots.filter(|slot| sim.state(*slot) == ActorState::Running).collect(),
        grace: world.silence_allowed().unwrap_or_default(),
        crowded,
    }
}

/// Requests on their way to a machine that answers nobody are lost, though the clients still wait.
pub(super) fn waited_for(scene: &Scene<'_>, answers: &mut OrderedMap<Str, Answers>) {
    let (sim, directory) = (scene.run.sim(), &scene.seen.directory);
    for (machine, pod, _) in
        sim.world().clients().iter().flat_map(crate::traffic::Traffic::under_way)
    {
        let pod = pod.and_then(|key| scene.seen.model.get(Kind::Pod, key));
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

/// A machine that works and has no Node: not yet, or no more.
fn unregistered(
    scene: &Scene<'_>,
    (place, name): (usize, &str),
    common: &Common,
    versions: &Versions,
) -> Option<Node> {
    let world = scene.run.sim().world();
    let was_known = scene.seen.facts.newest(Kind::Node, &ObjectKey::new("", name)).is_some();
    if common.crowded && !was_known {
        return None;
    }
    world.runtime_of(name).filter(|slot| !world.has_no_machine(*slot))?;
    let fault = fault(scene, name, common);
    if fault.is_some_and(|own| !was_known || own == Fault::Dead) {
        return None;
    }
    let mut node = boots((place, name), common.grace);
    if was_known {
        (node.belief, node.fault) = (Belief::Deleted, fault);
        node.answers = common.answers.get(name).copied().unwrap_or_default();
        if !common.crowded {
            node.pods = pod_states::aboard(scene, &node.name, fault, versions);
        }
    }
    Some(node)
}

/// A machine that was switched on, or ordered from a cloud, and is no node yet.
fn boots((place, name): (usize, &str), grace: Span) -> Node {
    Node {
        target: Target::Object(Kind::Node, ObjectKey::new("", name)),
        name: name.into(),
        place,
        belief: Belief::Nothing,
        beat: None,
        grace,
        fault: None,
        was_shut_down: false,
        cordoned: false,
        pressure: None,
        pods: Vec::new(),
        cpu: 0,
        taken: 0,
        answers: Answers::default(),
    }
}

fn node(
    scene: &Scene<'_>,
    (place, told): (usize, &Told),
    common: &Common,
    versions: &Versions,
) -> Node {
    let name = &told.metadata.name;
    let belief = match told.status.conditions.status(&well_known_constants::READY) {
        Some(ConditionStatus::True) => Belief::Ready,
        Some(ConditionStatus::False) | None => Belief::NotReady,
        Some(ConditionStatus::Unknown) => Belief::Unknown,
    };
    let fault = fault(scene, name, common);
    let pods =
        if common.crowded { Vec::new() } else { pod_states::aboard(scene, name, fault, versions) };
    // Among thousands only those in trouble are asked for their heartbeats, and none for its room.
    let is_told = !common.crowded || fault.is_some() || belief != Belief::Ready;
    let beat = is_told.then(|| last_heartbeat(scene, name)).flatten();
    let cpu = (!common.crowded)
        .then(|| told.status.allocatable.get(&well_known_constants::CPU))
        .flatten();
    let cpu = cpu.map_or(0, |cpu| cpu.milli_value());
    let mut answers = common.answers.get(name).copied().unwrap_or_default();
    // What was answered before the machine fell silent is no answer of the dead.
    if matches!(fault, Some(Fault::Dead | Fault::Frozen)) && answers.lost > 0 {
        answers.served = 0;
    }
    Node {
        target: Target::Object(Kind::Node, told.metadata.key()),
        name: name.clone(),
        place,
        belief,
        beat: beat.map(|at| scene.run.now().since(at)),
        grace: common.grace,
        fault,
        was_shut_down: fault == Some(Fault::Dead) && was_shut_down(scene, name),
        cordoned: told.spec.unschedulable,
        pressure: pressure(told),
        pods,
        cpu,
        taken: if common.crowded { 0 } else { asked(scene, name) },
        answers,
    }
}

/// Whether the last that was done to a machine was an orderly shutdown.
fn was_shut_down(scene: &Scene<'_>, name: &str) -> bool {
    let last = scene.seen.facts.fault_on(name).and_then(|id| scene.seen.facts.get(id));
    last.is_some_and(|own| matches!(own.what, What::Noted(Note::Fault { name: "off", .. })))
}

/// The first thing that runs short. The taint tells: most nodes have none, and need no second look.
fn pressure(node: &Told) -> Option<Str> {
    static ALL: [(Str, Str); 3] = [
        (well_known_constants::TAINT_MEMORY_PRESSURE, well_known_constants::MEMORY_PRESSURE),
        (well_known_constants::TAINT_DISK_PRESSURE, well_known_constants::DISK_PRESSURE),
        (well_known_constants::TAINT_PID_PRESSURE, well_known_constants::PID_PRESSURE),
    ];
    let named = |taint: &Taint| ALL.iter().find(|(key, _)| *key == taint.key);
    node.spec.taints.iter().find_map(named).map(|(_, condition)| condition.clone())
}

/// Processors that all pods of a node ask for.
fn asked(scene: &Scene<'_>, name: &str) -> i64 {
    Alike::asked(scene.seen.model.tally().on(name)).cpu
}

/// What is wrong with a machine, the worst first.
fn fault(scene: &Scene<'_>, name: &str, common: &Common) -> Option<Fault> {
    let (sim, directory) = (scene.run.sim(), &scene.seen.directory);
    let host = directory.machine(name)?;
    let find = |wanted: fn(Seat) -> bool| {
        let is = |slot: &&Slot| directory.role(**slot).is_some_and(wanted);
        host.slots.iter().find(is).copied()
    };
    let machine = find(|seat| matches!(seat, Seat::Runtime(_)))?;
    let kubelet = find(|seat| matches!(seat, Seat::Kubelet(_)))?;
    match sim.state(machine) {
        ActorState::Crashed => return Some(Fault::Dead),
        ActorState::Paused => return Some(Fault::Frozen),
        ActorState::Running => {}
    }
    let severed = |slot: &Slot| sim.links().severs(kubelet, *slot);
    let balancer = directory.slot(Seat::Balancer);
    let servers = &common.api_servers;
    if !servers.is_empty() && (servers.iter().all(severed) || severed(&balancer)) {
        return Some(Fault::Cut);
    }
    match sim.state(kubelet) {
        ActorState::Crashed => Some(Fault::KubeletDead),
        ActorState::Paused => Some(Fault::KubeletFrozen),
        ActorState::Running => {
            // Among thousands only those that were ever struck are looked into.
            let spared = common.crowded && scene.seen.facts.fault_on(name).is_none();
            let works = spared || sim.world().runtime(name).is_none_or(Runtime::daemon_up);
            let proxy = find(|seat| matches!(seat, Seat::Proxy(_)));
            let has_stopped = proxy.is_some_and(|slot| sim.state(slot) != ActorState::Running);
            if works { has_stopped.then_some(Fault::ProxyDead) } else { Some(Fault::RuntimeDead) }
        }
    }
}

/// Whether a pod on a machine with this fault answers nobody, whatever it did before.
pub(super) fn silenced(fault: Option<Fault>) -> Option<PodLook> {
    matches!(fault, Some(Fault::Dead | Fault::Frozen)).then_some(PodLook::Gone)
}
