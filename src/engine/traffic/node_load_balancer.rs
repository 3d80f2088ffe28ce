//! The external load balancer in front of the nodes: health-checks every node and sends clients
//! only to those that accept connections.
//!
//! Where clients come from outside and no cloud has put a balancer before the nodes, they know the
//! nodes' addresses and choose one themselves, dead or alive.
//!
//! Source: kubernetes-sigs/cloud-provider-azure:pkg/consts/consts.go,
//! `HealthProbeDefaultProbeInterval` and `HealthProbeDefaultNumOfProbe`; other clouds differ in the
//! numbers only.

use crate::api::ObjectKey;
use crate::kernel::{Purpose, Slot, Span, Ticket, Timer};
use crate::wire::Cx;
use crate::wire::node_machine_messages::{EntryPoint, RuntimeIn};
use crate::wire::traffic_client_messages::{TrafficIn, TrafficTimer};

use super::config::Config;

/// Which node an outside balancer chooses.
const BALANCE: Purpose = Purpose::named("balance");

/// Most machines behind one balancer; of more, it takes some that lie evenly among them.
/// Simplified: clouds have such limits too, from 25 machines (GKE) to some hundreds.
const MACHINES_MAX: usize = 100;

/// A balancer and what it knows of the machines behind it.
#[derive(Clone, Debug)]
pub(super) struct Balancer {
    backends: Vec<Backend>,
    /// How many of them are healthy.
    healthy: usize,
    /// The Service has the address of a cloud's balancer, as the nodes say.
    balanced: bool,
    round: Timer,
}

/// A machine behind a balancer.
#[derive(Clone, Copy, Debug)]
struct Backend {
    machine: Slot,
    healthy: bool,
    /// It answered the last check.
    answered: bool,
    /// Checks in a row without an answer.
    missed: u32,
    /// It is on its way out, and gets nobody new until it has fallen silent.
    leaves: bool,
}

impl Balancer {
    pub(super) fn new(machines: &[Slot]) -> Self {
        let count = machines.len().min(MACHINES_MAX);
        let evenly = (0..count).map(|place| machines[place * machines.len() / count]);
        let fresh = |machine| Backend {
            machine,
            healthy: false,
            answered: false,
            missed: 0,
            leaves: false,
        };
        let backends = evenly.map(fresh).collect();
        Balancer { backends, healthy: 0, balanced: false, round: Timer::default() }
    }

    /// The process dies; it knows nothing of the machines when it is back.
    pub(super) fn crash(&mut self) {
        let machines: Vec<Slot> = self.backends.iter().map(|own| own.machine).collect();
        *self = Balancer::new(&machines);
    }

    /// Looks who answered the last round of checks, and begins the next one.
    pub(super) fn check(&mut self, cx: &mut Cx<'_>, service: &ObjectKey, config: &Config) {
        for backend in &mut self.backends {
            if !std::mem::take(&mut backend.answered) {
                backend.missed += 1;
                backend.leaves &= backend.missed < config.health_check_threshold;
                if backend.healthy && backend.missed >= config.health_check_threshold {
                    backend.healthy = false;
                    self.healthy -= 1;
                }
            }
            cx.send(backend.machine, RuntimeIn::CheckHealth(service.clone()));
        }
        self.round.arm(cx, config.health_check_interval.max(Span::millis(1)), |ticket| {
            TrafficIn::Timer(TrafficTimer::CheckHealth(ticket)).into()
        });
    }

    pub(super) fn rings(&mut self, ticket: Ticket) -> bool {
        self.round.rings(ticket)
    }

    /// A machine takes connections; it says whether the Service has a cloud's balancer.
    pub(super) fn answered(&mut self, machine: Slot, balanced: bool) {
        self.balanced = balanced;
        if let Some(backend) = self.backends.iter_mut().find(|own| own.machine == machine) {
            (backend.answered, backend.missed) = (true, 0);
            let comes =
                !backend.leaves && !std::mem::replace(&mut backend.healthy, !backend.leaves);
            self.healthy += usize::from(comes);
        }
    }

    /// A cloud takes its machine back soon, or lets it stay after all: then the next check finds it.
    ///
    /// Source: kubernetes/cloud-provider:controllers/service/controller.go `nodeUntaintedPredicate`.
    pub(super) fn leaves(&mut self, machine: Slot, leaves: bool) {
        if let Some(backend) = self.backends.iter_mut().find(|own| own.machine == machine) {
            backend.leaves = leaves;
            if leaves {
                self.healthy -= usize::from(std::mem::take(&mut backend.healthy));
            }
        }
    }

    /// A machine for a new connection; none when there is none at all. When no machine is healthy,
    /// all are tried, since the checks may be wrong.
    pub(super) fn choose(&self, cx: &mut Cx<'_>, door: EntryPoint) -> Option<Slot> {
        let unchecked = match door {
            EntryPoint::Inside | EntryPoint::Any => false,
            EntryPoint::Outside => !self.balanced,
            EntryPoint::NodePort => true,
        };
        let all = self.healthy == 0 || unchecked;
        let count = if all { self.backends.len() } else { self.healthy };
        if count == 0 {
            return None;
        }
        let place = cx.chance(BALANCE).index(count);
        self.backends.iter().filter(|own| all || own.healthy).nth(place).map(|own| own.machine)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_that_stays_after_all_is_found_again() {
        let machine = Slot(1);
        let mut balancer = Balancer::new(&[machine]);
        for (leaves, healthy) in [(false, 1), (true, 0), (false, 1)] {
            balancer.leaves(machine, leaves);
            balancer.answered(machine, true);
            assert_eq!(balancer.healthy, healthy, "leaves: {leaves}");
        }
    }
}
