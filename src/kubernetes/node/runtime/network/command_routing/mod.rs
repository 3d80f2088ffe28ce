//! Routes the requests of commands in pods, and of clients outside the cluster, by the rules on the nodes.
//!
//! | File | Contents |
//! |---|---|
//! | `name_resolution` | the hosts file, the search list and the cluster's DNS |
//!
//! Simplified: an endpoint is chosen at random even under IPVS, and session affinity never expires.

mod name_resolution;

use prova_shell::network::{NetworkReply, NetworkRequest};

use crate::api::{Kind, Object, ObjectKey, Service, Str};
use crate::kernel::{Purpose, Slot, Span, fnv};
use crate::runtime::Runtime;
use crate::wire::Cx;
use crate::wire::network_messages::{Exchange, LOOPBACK, tcp_endpoint};
use crate::wire::node_machine_messages::TargetEndpoint;

const ENDPOINT_STREAM: Purpose = Purpose::named("command endpoint");

/// The target pod's endpoint and node, or the reply to return if the request reaches no pod.
type Route = Result<(TargetEndpoint, Str), NetworkReply>;

/// The state for routing one request.
struct Router<'a, 'c> {
    cluster: &'a dyn ClusterNetwork,
    cx: &'a mut Cx<'c>,
    exchange: Exchange,
    /// The machine of the calling pod; `None` outside the cluster.
    local: Option<&'a Runtime>,
    assumes_dns: bool,
    /// Whether the request goes from a pod to the API server.
    is_api_request: bool,
}

/// Read access to the other nodes and to the stored objects. A request is routed in one step, so the router
/// reads them directly.
pub trait ClusterNetwork {
    /// The runtimes of all nodes. Empty if the simulated machines do not run Kubernetes.
    fn runtimes(&self) -> Box<dyn Iterator<Item = &Runtime> + '_>;
    fn runtime(&self, node: &str) -> Option<&Runtime>;
    fn runtime_of(&self, node: &str) -> Option<Slot>;
    fn is_on_control_plane(&self, runtime: Slot) -> bool;
    fn stored(&self, kind: Kind) -> Vec<Object>;
    fn find(&self, kind: Kind, key: &ObjectKey) -> Option<Object>;
}

/// The results of `route_request` that the cluster must record.
#[non_exhaustive]
pub struct RoutedRequest {
    /// The request, if it goes to the API server. It has not been sent.
    pub api_request: Option<Exchange>,
    /// Whether an unreachable DNS pod was assumed to answer.
    pub assumes_dns: bool,
}

/// Sends a request to the destination pod, or replies to the caller directly. `local` is the runtime of the
/// calling pod's node, or `None` if the caller is outside the cluster.
pub fn route_request<'a>(
    cluster: &'a dyn ClusterNetwork,
    cx: &'a mut Cx<'_>,
    local: Option<&'a Runtime>,
    exchange: Exchange,
) -> RoutedRequest {
    let mut router =
        Router { cluster, cx, exchange, local, assumes_dns: false, is_api_request: false };
    let route = router.route();
    let assumes_dns = router.assumes_dns;
    if router.is_api_request {
        return RoutedRequest { api_request: Some(router.exchange), assumes_dns };
    }
    router.send(route);
    RoutedRequest { api_request: None, assumes_dns }
}

fn is_address(host: &str) -> bool {
    host.split('.').count() == 4 && host.split('.').all(|octet| octet.parse::<u8>().is_ok())
}

impl<'a> Router<'a, '_> {
    fn machines(&self) -> impl Iterator<Item = &'a Runtime> + use<'a> {
        self.cluster.runtimes()
    }

    /// Whether packets pass in both directions between the client and a running node.
    fn can_reach(&mut self, node: &str) -> bool {
        let client = self.cx.me();
        self.cluster.runtime_of(node).is_some_and(|machine| {
            self.cx.is_up(machine)
                && [(client, machine), (machine, client)]
                    .into_iter()
                    .all(|pair| self.cx.base_latency(pair).is_some())
        })
    }

    fn not_simulated(&self) -> NetworkReply {
        NetworkReply::NotSimulated(self.exchange.destination().0.to_owned())
    }

    /// Picks an item at random, or by source address if `is_sticky`. The current time is included in the
    /// hash, because a read-only `exec` does not advance the random stream and would always get the same
    /// item.
    fn choose<T>(&mut self, items: Vec<T>, is_sticky: bool) -> Option<T> {
        let draw =
            (!is_sticky).then(|| self.cx.chance(ENDPOINT_STREAM).bits() ^ self.cx.now().as_nanos());
        let hash = fnv::hash_64(&format!("{} {draw:?}", self.exchange.source));
        let index = usize::try_from(hash >> 32).ok()?.checked_rem(items.len())?;
        items.into_iter().nth(index)
    }

    fn send(mut self, route: Route) {
        let route = route.and_then(|(target, node)| {
            let machine = self.cluster.runtime_of(&node).ok_or_else(|| self.not_simulated())?;
            let is_denied =
                self.local.is_some_and(|local| local.denies_egress(&self.exchange, &target));
            if is_denied || !self.can_reach(&node) {
                Err(self.exchange.timed_out())
            } else {
                Ok((machine, target))
            }
        });
        match route {
            Ok((machine, target)) => self.exchange.forward(self.cx, machine, target),
            Err(reply) => self.exchange.reply(self.cx, Span::ZERO, reply),
        }
    }

    fn route(&mut self) -> Route {
        let (host, port) = self.exchange.destination();
        let host = host.to_ascii_lowercase();
        if self.machines().next().is_none() {
            return Err(self.not_simulated());
        }
        if matches!(self.exchange.request, NetworkRequest::Resolve { .. }) {
            return Err(NetworkReply::Records(self.query(&host)?));
        }
        let (address, service) = self.resolve_host(&host)?;
        self.exchange.address.clone_from(&address);
        if address.starts_with("127.") || address == "0.0.0.0" {
            let (pod, local) =
                self.exchange.pod.clone().zip(self.local).ok_or_else(|| self.exchange.refused())?;
            let pod_ip = std::mem::replace(&mut self.exchange.source, LOOPBACK.into());
            return Ok((
                tcp_endpoint(pod.metadata.key(), &pod_ip, port.unwrap_or(0)),
                local.machine().node.clone(),
            ));
        }
        match (service, self.local) {
            (Some(service), Some(local)) => self.route_service(local, (&service, port), false),
            (Some(service), None) => self.route_load_balancer(&service, port),
            (None, _) => self.route_address(&address, port),
        }
    }

    fn route_address(&mut self, address: &str, port: Option<i32>) -> Route {
        let stored = self.cluster.stored(Kind::Service);
        let services = || stored.iter().filter_map(|object| object.as_kind::<Service>());
        if let Some(machine) = self.machines().find(|machine| machine.machine().address == address)
        {
            if !self.can_reach(&machine.machine().node) {
                return Err(self.exchange.timed_out());
            }
            let port =
                port.ok_or_else(|| NetworkReply::Connected { address: address.to_owned() })?;
            let node_port = services().find_map(|service| {
                let entry =
                    service.spec.ports.iter().find(|entry| entry.node_port == port && port != 0)?;
                Some((service.metadata.key(), entry.port))
            });
            if let Some((service, port)) = node_port {
                return self.route_service(machine, (&service, Some(port)), true);
            }
            // For a request from a pod, report an unknown port outside the NodePort range as not simulated
            // instead of refused, because a program on the node itself may listen on it.
            let is_closed = self.local.is_none() || (30_000..=32_767).contains(&port);
            let target = machine.find_host_port(port).ok_or_else(|| {
                if is_closed { self.exchange.refused() } else { self.not_simulated() }
            })?;
            return Ok((target, machine.machine().node.clone()));
        }
        if let Some(service) =
            services().find(|service| service.ingress().any(|ingress| ingress == address))
        {
            return self.route_load_balancer(&service.metadata.key(), port);
        }
        let service = services().find(|service| service.spec.cluster_ip == address);
        let pod = self.machines().find_map(|machine| Some((machine.pod_at(address)?, machine)));
        let is_in_pod_range = self.machines().any(|machine| {
            let prefix = machine.machine().pod_prefix.as_str();
            !prefix.is_empty() && address.starts_with(prefix)
        });
        match (self.local, service, pod) {
            (Some(local), Some(service), _) => {
                self.route_service(local, (&service.metadata.key(), port), false)
            }
            (Some(_), None, Some((pod, machine))) => Ok((
                tcp_endpoint(pod.metadata.key(), address, port.unwrap_or(0)),
                machine.machine().node.clone(),
            )),
            (local, None, None) if !is_in_pod_range => {
                // If a NetworkPolicy denies the egress, the request times out, even though its external
                // destination is not simulated.
                let target = tcp_endpoint(ObjectKey::new("", ""), address, port.unwrap_or(0));
                let is_dropped =
                    local.is_some_and(|local| local.denies_egress(&self.exchange, &target));
                Err(if is_dropped { self.exchange.timed_out() } else { self.not_simulated() })
            }
            // Time out if no pod has the address, or if the client has no route into the cluster.
            (None, ..) | (_, None, None) => Err(self.exchange.timed_out()),
        }
    }

    /// Routes a request through a Service's load balancer to a healthy, reachable node.
    ///
    /// Simplified: health check results take effect immediately.
    fn route_load_balancer(&mut self, service: &ObjectKey, port: Option<i32>) -> Route {
        let healthy =
            self.machines().filter(|machine| machine.health_check_result(service).is_some());
        let healthy: Vec<_> =
            healthy.filter(|machine| self.can_reach(&machine.machine().node)).collect();
        let entry = self.choose(healthy, false).ok_or_else(|| self.exchange.timed_out())?;
        self.route_service(entry, (service, port), true)
    }

    /// Routes a request by the kube-proxy rules of the node `entry`. A cluster IP is virtual, so packets that
    /// match no rule are dropped.
    fn route_service(
        &mut self,
        entry: &Runtime,
        (service, port): (&ObjectKey, Option<i32>),
        is_external: bool,
    ) -> Route {
        if service.namespace == "default" && service.name == "kubernetes" {
            self.is_api_request = self.local.is_some() && port == Some(443);
            return Err(self.not_simulated());
        }
        let matched = entry.rules(service).zip(port).filter(|(rules, port)| {
            let mut ports = rules.service.spec.ports.iter();
            ports.any(|entry| entry.port == *port && matches!(entry.protocol.as_str(), "" | "TCP"))
        });
        let (rules, port) = matched.ok_or_else(|| self.exchange.timed_out())?;
        let endpoints = entry
            .reachable_endpoints(rules, port, is_external)
            .ok_or_else(|| self.exchange.timed_out())?;
        let (target, node) = self
            .choose(endpoints, rules.service.affinity().is_some())
            .ok_or_else(|| self.exchange.refused())?;
        if is_external && node != entry.machine().node {
            let hop =
                self.cluster.runtime_of(&entry.machine().node).zip(self.cluster.runtime_of(&node));
            if hop.is_some_and(|hop| self.cx.base_latency(hop).is_none()) {
                return Err(self.exchange.timed_out());
            }
            // The node that forwards the request replaces the source address with its own (SNAT).
            self.exchange.source = entry.machine().address.clone();
        }
        Ok((target, node))
    }
}
