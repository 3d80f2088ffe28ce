//! The external load balancer in front of the nodes: health-checks every node and sends clients
//! only to those that accept connections.
//!
//! Without a cloud load balancer, external clients pick a node address themselves, regardless of its health.
//!
//! Source: kubernetes-sigs/cloud-provider-azure:pkg/consts/consts.go,
//! `HealthProbeDefaultProbeInterval` and `HealthProbeDefaultNumOfProbe`; other clouds differ in the
//! numbers only.

use crate::api::ObjectKey;
use crate::kernel::{Purpose, Slot, Span, Timer, TimerToken};
use crate::wire::Cx;
use crate::wire::node_machine_messages::{EntryPoint, RuntimeIn};
use crate::wire::retransmission::send_packet;
use crate::wire::traffic_client_messages::{TrafficIn, TrafficTimer};

use super::config::Config;

/// The random stream for choosing a node.
const NODE_CHOICE_STREAM: Purpose = Purpose::named("balance");

/// The maximum number of backends. Larger clusters are sampled evenly.
/// Simplified: cloud providers also limit the number of backends, with limits ranging from 25 machines (GKE)
/// to several hundred.
const MAX_BACKENDS: usize = 100;

#[derive(Clone, Debug)]
pub(super) struct NodeLoadBalancer {
    backends: Vec<NodeBackend>,
    /// The number of healthy backends.
    healthy: usize,
    /// Whether the nodes report a cloud load balancer address for the Service.
    balanced: bool,
    check_timer: Timer,
}

#[derive(Clone, Copy, Debug)]
struct NodeBackend {
    machine: Slot,
    healthy: bool,
    /// Whether the node responded to the last check.
    answered: bool,
    /// The number of consecutive missed checks.
    missed: u32,
    /// The machine is being removed and gets no new connections. Cleared once it stops responding.
    draining: bool,
}

impl NodeLoadBalancer {
    pub(super) fn new(machines: &[Slot]) -> Self {
        let count = machines.len().min(MAX_BACKENDS);
        let evenly = (0..count).map(|index| machines[index * machines.len() / count]);
        let fresh = |machine| NodeBackend {
            machine,
            healthy: false,
            answered: false,
            missed: 0,
            draining: false,
        };
        let backends = evenly.map(fresh).collect();
        NodeLoadBalancer { backends, healthy: 0, balanced: false, check_timer: Timer::default() }
    }

    /// Discards all health state.
    pub(super) fn reset_health_state(&mut self) {
        let machines: Vec<Slot> = self.backends.iter().map(|backend| backend.machine).collect();
        *self = NodeLoadBalancer::new(&machines);
    }

    /// Evaluates the last round of health checks and starts the next.
    pub(super) fn run_health_checks(
        &mut self,
        cx: &mut Cx<'_>,
        service: &ObjectKey,
        config: &Config,
    ) {
        for backend in &mut self.backends {
            if !std::mem::take(&mut backend.answered) {
                backend.missed += 1;
                backend.draining &= backend.missed < config.health_check_threshold;
                if backend.healthy && backend.missed >= config.health_check_threshold {
                    backend.healthy = false;
                    self.healthy -= 1;
                }
            }
            send_packet(cx, backend.machine, RuntimeIn::CheckHealth(service.clone()));
        }
        self.check_timer.arm(cx, config.health_check_interval.max(Span::millis(1)), |ticket| {
            TrafficIn::Timer(TrafficTimer::CheckHealth(ticket)).into()
        });
    }

    pub(super) fn try_consume_check_timer(&mut self, ticket: TimerToken) -> bool {
        self.check_timer.rings(ticket)
    }

    /// Records a passed health check.
    pub(super) fn on_health_response(&mut self, machine: Slot, balanced: bool) {
        self.balanced = balanced;
        if let Some(backend) = self.backends.iter_mut().find(|backend| backend.machine == machine) {
            (backend.answered, backend.missed) = (true, 0);
            let recovered =
                !backend.draining && !std::mem::replace(&mut backend.healthy, !backend.draining);
            self.healthy += usize::from(recovered);
        }
    }

    /// Starts or stops draining a machine. Once draining stops, the machine gets traffic again after the next
    /// health check.
    ///
    /// Source: kubernetes/cloud-provider:controllers/service/controller.go `nodeUntaintedPredicate`.
    pub(super) fn set_draining(&mut self, machine: Slot, draining: bool) {
        if let Some(backend) = self.backends.iter_mut().find(|backend| backend.machine == machine) {
            backend.draining = draining;
            if draining {
                self.healthy -= usize::from(std::mem::take(&mut backend.healthy));
            }
        }
    }

    /// Picks a machine for a new connection, if there is any. Fails open if none is healthy, since the checks
    /// may be wrong.
    pub(super) fn choose_backend(&self, cx: &mut Cx<'_>, entry: EntryPoint) -> Option<Slot> {
        let unchecked = match entry {
            EntryPoint::Inside | EntryPoint::Any => false,
            EntryPoint::Outside => !self.balanced,
            EntryPoint::NodePort => true,
        };
        let all = self.healthy == 0 || unchecked;
        let count = if all { self.backends.len() } else { self.healthy };
        if count == 0 {
            return None;
        }
        let index = cx.chance(NODE_CHOICE_STREAM).index(count);
        self.backends
            .iter()
            .filter(|backend| all || backend.healthy)
            .nth(index)
            .map(|backend| backend.machine)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backend_becomes_healthy_again_when_draining_is_cancelled() {
        let machine = Slot(1);
        let mut balancer = NodeLoadBalancer::new(&[machine]);
        for (draining, healthy) in [(false, 1), (true, 0), (false, 1)] {
            balancer.set_draining(machine, draining);
            balancer.on_health_response(machine, true);
            assert_eq!(balancer.healthy, healthy, "leaves: {draining}");
        }
    }
}
