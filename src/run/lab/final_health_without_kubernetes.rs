//! Finds what is down at the end of a run without Kubernetes that has no expectations.
//!
//! There are no objects to ask. So the machines themselves are looked at, whoever knows of it, and the
//! customers' last orders: containers can run and still find nobody behind an old address.

use crate::api::Str;
use crate::kernel::{ActorState, OrderedSet, SimTime};
use crate::runtime::PodActivity;

use super::run::Run;

/// What a person started and does not run, or whom it does not serve.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostFailure {
    /// These containers of a machine do not run.
    Containers {
        /// The machine.
        machine: Str,
        /// Whether the machine itself is off or frozen.
        is_off: bool,
        /// Those that should run by now and do not, in the order of the plan.
        down: Vec<Str>,
    },
    /// A client gets no answer, or none to at least a fifth of its last requests.
    Client {
        /// Its name.
        name: Str,
        /// So many of its last requests were lost.
        lost: u32,
        /// So many were looked at.
        of: u32,
    },
}

/// Everything of that kind; nothing in a run with Kubernetes.
#[must_use]
pub fn fallen(run: &Run) -> Vec<HostFailure> {
    if run.plan().by_hand.is_none() {
        return Vec::new();
    }
    let machines = run.plan().cluster.nodes.iter();
    let containers = machines.filter_map(|machine| {
        let HostContainers { is_off, down, .. } = aboard(run, &machine.name);
        let machine = Str::from(machine.name.as_str());
        (!down.is_empty()).then_some(HostFailure::Containers { machine, is_off, down })
    });
    containers.chain(unanswered(run)).collect()
}

/// The clients that lose requests at the end, with Kubernetes or without.
pub fn unanswered(run: &Run) -> impl Iterator<Item = HostFailure> {
    let clients = run.seen().into_iter().flat_map(|seen| &seen.metrics.clients);
    clients.filter_map(|(name, counts)| {
        let (lost, of) = counts.lately();
        (lost > 0 && lost * 5 >= of).then(|| HostFailure::Client { name: name.clone(), lost, of })
    })
}

/// The containers that a person has on one machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostContainers {
    /// Whether the machine is off or frozen.
    pub is_off: bool,
    /// Containers that should run by now.
    pub planned: usize,
    /// Those of them that do not.
    pub down: Vec<Str>,
}

/// How the containers of a machine without Kubernetes stand.
#[must_use]
pub fn aboard(run: &Run, machine: &str) -> HostContainers {
    let (sim, now) = (run.sim(), run.now());
    let own = run.plan().by_hand.iter().flat_map(|plan| &plan.containers);
    let own = own.filter(|own| own.machine == machine);
    let planned = own.filter(|own| own.at.is_none_or(|at| at <= now.since(SimTime::ZERO)));
    let planned: Vec<&Str> = planned.map(|own| &own.name).collect();
    let slot = sim.world().runtime_of(machine);
    let is_off = slot.is_some_and(|slot| sim.state(slot) != ActorState::Running);
    let living = sim.world().aboard(machine, now).into_iter();
    let living = living.filter(|(_, life)| !is_off && *life != PodActivity::Rests);
    let living: OrderedSet<Str> = living.map(|(pod, _)| pod.metadata.name.clone()).collect();
    let down = planned.iter().filter(|name| !living.contains(**name));
    HostContainers {
        is_off,
        planned: planned.len(),
        down: down.map(|name| (*name).clone()).collect(),
    }
}
