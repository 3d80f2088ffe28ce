//! Final health checks for runs without Kubernetes and without expectations.
//!
//! There are no API objects, so this inspects the machines and the clients' latest requests: containers can
//! be running while requests still go to a stale address.

use crate::api::Str;
use crate::kernel::{ActorState, OrderedSet, SimTime};
use crate::runtime::PodActivity;

use super::run::Run;

/// A manually started container that is down, or a client whose requests fail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostFailure {
    /// Some containers on a machine are not running.
    Containers {
        /// The machine name.
        machine: Str,
        /// Whether the machine itself is off or frozen.
        is_off: bool,
        /// The containers that should be running but are not, in plan order.
        down: Vec<Str>,
    },
    /// A client that lost at least a fifth of its recent requests.
    Client {
        /// The client name.
        name: Str,
        /// The number of recent requests that were lost.
        lost: u32,
        /// The total number of recent requests.
        of: u32,
    },
}

/// All host and client failures. Empty in a run with Kubernetes.
pub fn host_failures(run: &Run) -> Vec<HostFailure> {
    if run.plan().manual_deployment.is_none() {
        return Vec::new();
    }
    let machines = run.plan().cluster.nodes.iter();
    let containers = machines.filter_map(|machine| {
        let HostContainers { is_off, down, .. } = host_containers(run, &machine.name);
        let machine = Str::from(machine.name.as_str());
        (!down.is_empty()).then_some(HostFailure::Containers { machine, is_off, down })
    });
    containers.chain(failing_clients(run)).collect()
}

/// The clients that are losing requests at the end of the run, with or without Kubernetes.
pub fn failing_clients(run: &Run) -> impl Iterator<Item = HostFailure> {
    let clients = run.seen().into_iter().flat_map(|observation| &observation.metrics.clients);
    clients.filter_map(|(name, counts)| {
        let (lost, total) = counts.lately();
        (lost > 0 && lost * 5 >= total).then(|| HostFailure::Client {
            name: name.clone(),
            lost,
            of: total,
        })
    })
}

/// The manually started containers of one machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostContainers {
    /// Whether the machine is off or frozen.
    pub is_off: bool,
    /// The number of containers that should be running.
    pub planned: usize,
    /// The planned containers that are not running.
    pub down: Vec<Str>,
}

/// The state of the containers on a machine without Kubernetes.
pub fn host_containers(run: &Run, machine: &str) -> HostContainers {
    let (sim, now) = (run.sim(), run.now());
    let containers = run.plan().manual_deployment.iter().flat_map(|plan| &plan.containers);
    let containers = containers.filter(|container| container.machine == machine);
    let planned =
        containers.filter(|container| container.at.is_none_or(|at| at <= now.since(SimTime::ZERO)));
    let planned: Vec<&Str> = planned.map(|container| &container.name).collect();
    let slot = sim.world().runtime_of(machine);
    let is_off = slot.is_some_and(|slot| sim.state(slot) != ActorState::Running);
    let running = sim.world().aboard(machine, now).into_iter();
    let running = running.filter(|(_, state)| !is_off && *state != PodActivity::Rests);
    let running: OrderedSet<Str> = running.map(|(pod, _)| pod.metadata.name.clone()).collect();
    let down = planned.iter().filter(|name| !running.contains(**name));
    HostContainers {
        is_off,
        planned: planned.len(),
        down: down.map(|name| (*name).clone()).collect(),
    }
}
