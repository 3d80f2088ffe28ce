//! Decides whether a DNS lookup must be simulated with network messages or can be resolved directly.
//!
//! Nearly every connection starts with a lookup whose result is certain, so the messages are normally
//! skipped. Once any DNS pod is down, partitioned or slow, all queries are simulated over the network.
//!
//! Simplified: a crashed or partitioned control plane machine does not break DNS, unless `dns-queries` is
//! set. Both DNS pods run there after `kubeadm init`, but not in most other clusters, and the scenario did
//! not place them. The run reports when its result depends on this assumption.

use crate::kernel::{Slot, Span};
use crate::runtime::DnsLookupMode;
use crate::wire::Cx;
use crate::wire::node_machine_messages::DialRequest;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

/// The highest latency to a DNS pod that is small enough for clients not to notice.
const NEGLIGIBLE_LATENCY: Span = Span::millis(5);

impl Cluster {
    pub(super) fn dial(&mut self, cx: &mut Cx<'_>, node: u32, mut dial: DialRequest) {
        let lookups = self.decide_dns_lookup_mode(cx, node, &dial);
        let runtime = &mut self.nodes[node as usize].runtime;
        let mut address = (self.client_addresses.as_mut())
            .map(|addresses| addresses.entry((dial.client, dial.service.clone())).or_default());
        // An ingress controller takes the Service and the port from its rules.
        let is_routed = dial.pod.is_some() && dial.url.is_some();
        if let Some(address) = address.as_mut().filter(|_| !is_routed) {
            runtime.apply_address(cx.now(), &mut dial, address);
        }
        runtime.dial_as(cx, &dial, lookups, address);
        self.pass_route_reports(node);
    }

    /// Decides whether the current node must send DNS queries for a connection.
    fn decide_dns_lookup_mode(
        &mut self,
        cx: &mut Cx<'_>,
        node: u32,
        dial: &DialRequest,
    ) -> DnsLookupMode {
        let (local, now) = (cx.me(), cx.now());
        let runtime = &self.nodes[node as usize].runtime;
        let mut is_assumed = false;
        let all_answer = runtime.name_servers(dial).all(|(server, machine)| {
            let Some(remote) = machine else { return true };
            let Some(ActorRole::Runtime(n)) = self.directory.role(remote) else { return false };
            let is_reachable = cx.is_up(remote)
                && cx.is_near((local, remote), NEGLIGIBLE_LATENCY)
                && cx.is_near((remote, local), NEGLIGIBLE_LATENCY);
            let host = &self.nodes[n as usize].runtime;
            // After a machine restarts, proxy rules point to its old pods for a while.
            let is_lost = !is_reachable || self.assumes_dns && !host.listens_at(now, server);
            if is_lost && self.is_on_control_plane(remote) {
                is_assumed = true;
                return true;
            }
            is_reachable && host.answers_at_once(now, server)
        });
        self.assumes_dns |= all_answer && is_assumed && !runtime.always_asks();
        if all_answer { DnsLookupMode::AreAnswered } else { DnsLookupMode::Travel }
    }

    pub(super) fn is_on_control_plane(&self, slot: Slot) -> bool {
        let is_server =
            |slot: &Slot| matches!(self.directory.role(*slot), Some(ActorRole::ApiServer(_)));
        self.directory.machine_of(slot).is_some_and(|machine| machine.slots.iter().any(is_server))
    }

    /// Whether an API server could deny a request from a cluster component.
    pub fn misses_roles(&self) -> bool {
        self.api_servers.iter().any(|server| server.misses_roles())
    }

    /// Whether any lookup was assumed to succeed although a DNS pod on the control plane was unreachable.
    pub const fn assumes_dns(&self) -> bool {
        self.assumes_dns
    }
}
