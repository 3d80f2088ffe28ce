//! The load balancer in front of the API servers: layer 4, health checks, round robin.
//!
//! The load balancer only selects a server for each new connection. It takes several health checks to detect
//! a failed server, and clients are affected during that time.
//!
//! Source: the HAProxy that kubeadm's guide to highly available clusters sets up
//! (`option httpchk GET /healthz`, `inter 2s fall 3`).

use crate::kernel::{Slot, Span};
use crate::setting;
use crate::wire::api::ApiReply;
use crate::wire::apiserver_balancer_messages::BalancerIn;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::setting_definition::Setting;
use crate::wire::{Cx, Msg};

/// The load balancer's health check settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BalancerConfig {
    /// The interval between health checks. Default: 2 s.
    pub check_interval: Span,
    /// The number of consecutive failed checks that mark a server down. Default: 3.
    pub fall: u32,
    /// The number of consecutive successful checks that mark a server up. Default: 1.
    ///
    /// Simplified: HAProxy's default is 2, but it assumes at startup that servers are up.
    pub rise: u32,
}

impl Default for BalancerConfig {
    fn default() -> Self {
        BalancerConfig { check_interval: Span::secs(2), fall: 3, rise: 1 }
    }
}

/// The load balancer settings that a scenario can change.
pub const BALANCER_SETTINGS: &[Setting<BalancerConfig>] = &[
    setting!(
        BalancerConfig,
        check_interval,
        "haproxy-inter",
        "HAProxy configuration manual, `inter`",
        "100ms"
    ),
    setting!(BalancerConfig, fall, "haproxy-fall", "HAProxy configuration manual, `fall`", "1"),
    setting!(BalancerConfig, rise, "haproxy-rise", "HAProxy configuration manual, `rise`", "1"),
];

#[derive(Clone, Copy, Debug)]
struct BackendHealth {
    slot: Slot,
    up: bool,
    check_pending: bool,
    /// The number of consecutive health checks whose result differs from the current value of `up`.
    streak: u32,
}

/// The load balancer actor.
#[derive(Clone, Debug)]
pub struct ApiLoadBalancer {
    config: BalancerConfig,
    servers: Vec<BackendHealth>,
    next: usize,
}

impl ApiLoadBalancer {
    /// Creates a load balancer for these API servers.
    pub fn new(config: BalancerConfig, servers: &[Slot]) -> Self {
        let unknown =
            |slot: &Slot| BackendHealth { slot: *slot, up: false, check_pending: false, streak: 0 };
        ApiLoadBalancer { config, servers: servers.iter().map(unknown).collect(), next: 0 }
    }

    /// Starts the process and runs the first health check immediately.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: crate::kernel::StartReason) {
        self.send_health_checks(cx);
    }

    /// Discards all health state.
    pub fn crash(&mut self) {
        for server in &mut self.servers {
            *server = BackendHealth { up: false, check_pending: false, streak: 0, ..*server };
        }
    }

    /// Handles an incoming message.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: BalancerIn) {
        match msg {
            BalancerIn::Connect => {
                let chosen = self.pick_server();
                cx.stream(from, Msg::Api(ApiReply::Connected(chosen)));
            }
            BalancerIn::CheckHealth => self.send_health_checks(cx),
            BalancerIn::Healthy => {
                let rise = self.config.rise;
                if let Some(server) = self.server_mut(from) {
                    server.check_pending = false;
                    server.record_check(true, rise);
                }
            }
            BalancerIn::Refused(slot) => {
                if let Some(server) = self.server_mut(slot) {
                    server.check_pending = false;
                    server.record_check(false, 1);
                }
            }
        }
    }

    /// The servers currently marked healthy.
    pub fn healthy(&self) -> impl Iterator<Item = Slot> {
        self.servers.iter().filter(|server| server.up).map(|server| server.slot)
    }

    fn server_mut(&mut self, slot: Slot) -> Option<&mut BackendHealth> {
        self.servers.iter_mut().find(|server| server.slot == slot)
    }

    /// Picks the next healthy server, round-robin.
    fn pick_server(&mut self) -> Option<Slot> {
        let count = self.servers.len();
        let index = (0..count)
            .map(|step| (self.next + step) % count)
            .find(|index| self.servers[*index].up)?;
        self.next = index + 1;
        Some(self.servers[index].slot)
    }

    /// Sends a health check to every server. If the previous check got no response, it counts as a failure.
    fn send_health_checks(&mut self, cx: &mut Cx<'_>) {
        cx.after(self.config.check_interval, Msg::Balancer(BalancerIn::CheckHealth));
        let fall = self.config.fall;
        for server in &mut self.servers {
            if server.check_pending {
                server.record_check(false, fall);
            }
            server.check_pending = true;
            cx.stream(server.slot, Msg::ApiServer(ApiServerIn::Healthz));
        }
    }
}

impl BackendHealth {
    fn record_check(&mut self, healthy: bool, threshold: u32) {
        if healthy == self.up {
            self.streak = 0;
            return;
        }
        self.streak += 1;
        if self.streak >= threshold {
            self.up = healthy;
            self.streak = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_are_round_robin_over_healthy_servers() {
        let mut balancer =
            ApiLoadBalancer::new(BalancerConfig::default(), &[Slot(1), Slot(2), Slot(3)]);
        assert_eq!(balancer.pick_server(), None);
        for index in [0, 2] {
            balancer.servers[index].record_check(true, 1);
        }
        let chosen: Vec<_> = (0..4).filter_map(|_| balancer.pick_server()).collect();
        assert_eq!(chosen, [Slot(1), Slot(3), Slot(1), Slot(3)]);
    }

    #[test]
    fn server_is_marked_down_after_three_failed_checks() {
        let mut server = BackendHealth { slot: Slot(1), up: true, check_pending: false, streak: 0 };
        for up in [true, true, false] {
            server.record_check(false, 3);
            assert_eq!(server.up, up);
        }
        server.record_check(true, 1);
        assert!(server.up);
        server.record_check(false, 3);
        server.record_check(true, 3);
        server.record_check(false, 3);
        assert!(server.up, "only checks in a row count");
    }
}
