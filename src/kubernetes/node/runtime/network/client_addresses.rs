//! The port at which a client calls a Service. A real caller does not learn that a Service's ports changed.
//!
//! Simplified: a caller's configuration is read only from its environment variables.

use crate::api::service::{ServicePort, ServiceType};
use crate::api::{Container, ObjectKey, Service, Str};
use crate::images::commands::classify_url;
use crate::runtime::Runtime;
use crate::wire::node_machine_messages::{DialRequest, EntryPoint};

use super::dns_resolver::resolve_service;
use super::service_routing::uses_dns;

/// The port of a [`DialRequest`] whose address the Service does not offer over TCP.
pub(super) const CLOSED_PORT: i32 = -1;
const HTTP_PORT: i32 = 80;
/// In a variable whose name ends with one of these words, `api:2` is an image with its tag, and not an address.
const IMAGE_WORDS: [&str; 3] = ["IMAGE", "TAG", "VERSION"];

/// The address at which one client calls one Service.
#[derive(Clone, Debug, Default)]
#[doc(hidden)]
pub struct ClientAddress {
    /// The Service port of the first call, or 0 while the Service has had none to call.
    port: i32,
    /// The node port of the first call, or 0 if the client does not call one.
    node_port: i32,
    /// The variable that last gave the calling pod a port.
    variable: Option<Str>,
    /// Whether the client has called the external IP of a load balancer.
    uses_load_balancer: bool,
    /// Whether a Service to which an ingress controller routed this client has ever had a TCP port.
    backend_had_tcp: bool,
    /// What the latest call did not find.
    pub missing: Option<MissingAddress>,
}

/// An address that a client calls, but its Service does not offer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum MissingAddress {
    TcpPort(i32),
    LoadBalancer,
}

pub(super) fn tcp_ports(service: &Service) -> impl Iterator<Item = &ServicePort> {
    service.spec.ports.iter().filter(|port| matches!(port.protocol.as_str(), "" | "TCP"))
}

/// The variables of a container that name a Service, each with the port that it states. `X_HOST` may have its
/// port in `X_PORT`.
fn addresses_of<'c>(
    container: &'c Container,
    (namespace, service): (&'c str, &'c ObjectKey),
) -> impl Iterator<Item = (&'c Str, Option<i32>)> {
    let value = |name: &str| Some(&container.env.iter().rfind(|entry| entry.name == name)?.value);
    let mentions = container.env.iter().filter(|entry| {
        entry.value.contains(service.name.as_str())
            && !IMAGE_WORDS.iter().any(|word| entry.name.trim_end_matches("_NAME").ends_with(word))
    });
    mentions.filter_map(move |entry| {
        let mut url = value(&entry.name)?.to_string();
        if let Some((name, _)) = url.split_once("$(").and_then(|(_, rest)| rest.split_once(')')) {
            url = url.replace(&format!("$({name})"), value(name)?);
        }
        let named = classify_url(&if url.contains("://") { url } else { format!("tcp://{url}") })?;
        let separate = || value(&format!("{}PORT", entry.name.strip_suffix("HOST")?))?.parse().ok();
        (service.name == named.service
            && service.namespace == named.namespace.as_deref().unwrap_or(namespace))
        .then(|| (&entry.name, named.port.or_else(separate)))
    })
}

impl ClientAddress {
    /// Whether an ingress controller may call `backend` only over TCP. As for a client's own calls, a Service that
    /// has always had only UDP ports is exempt.
    pub(super) fn requires_tcp(&mut self, backend: &Service) -> bool {
        self.backend_had_tcp |= tcp_ports(backend).next().is_some();
        self.backend_had_tcp
    }
}

impl Runtime {
    /// The Service port that a connection reaches: the one in the calling pod's variable, or else the one
    /// behind the address of the client's first call.
    #[doc(hidden)]
    pub fn port_to_dial(&self, dial: &DialRequest, address: &mut ClientAddress) -> i32 {
        address.missing = None;
        let Some(rules) = resolve_service(&self.rules, &dial.service) else { return dial.port };
        let service = &rules.service;
        if address.uses_load_balancer && service.spec.kind != ServiceType::LoadBalancer {
            address.missing = Some(MissingAddress::LoadBalancer);
            return CLOSED_PORT;
        }
        if address.port == 0 {
            let is_external = !uses_dns(&self.rules, dial);
            let lacks_tcp = !service.spec.ports.is_empty() && tcp_ports(service).next().is_none();
            if lacks_tcp || is_external && !service.is_on_nodes() {
                return dial.port;
            }
            let first = tcp_ports(service).find(|port| dial.port == 0 || port.port == dial.port);
            let uses_node_port = dial.door == EntryPoint::NodePort
                || is_external && service.spec.kind == ServiceType::NodePort;
            address.port = first.map_or(dial.port, |port| port.port);
            address.node_port = first.filter(|_| uses_node_port).map_or(0, |port| port.node_port);
        }
        address.uses_load_balancer |= address.node_port == 0
            && service.ingress().next().is_some()
            && !uses_dns(&self.rules, dial);
        let number = match address.node_port {
            0 => self.configured_port((dial, service), address).unwrap_or(address.port),
            node_port => node_port,
        };
        if number == 0 || address.node_port == 0 && service.spec.is_headless() {
            return number;
        }
        let offered =
            |port: &ServicePort| if address.node_port == 0 { port.port } else { port.node_port };
        let open = tcp_ports(service).find(|port| offered(port) == number);
        address.missing = open.is_none().then_some(MissingAddress::TcpPort(number));
        open.map_or(CLOSED_PORT, |port| port.port)
    }

    /// The port in the calling pod's environment. A variable that has lost its port means port 80.
    fn configured_port(
        &self,
        (dial, service): (&DialRequest, &Service),
        address: &mut ClientAddress,
    ) -> Option<i32> {
        let key = dial.pod.as_ref()?;
        let mut pods = self.sandboxes.values().map(|sandbox| &sandbox.pod);
        let pod = pods
            .find(|pod| pod.metadata.name == key.name && pod.metadata.namespace == key.namespace)?;
        let containers = pod.spec.containers.iter();
        let is_tcp = |number: i32| tcp_ports(service).any(|port| port.port == number);
        let is_udp =
            |number| !is_tcp(number) && service.spec.ports.iter().any(|port| port.port == number);
        // Of several variables, prefer the one used before, then one with an open port, then one without a port.
        let (is_known, name, port) = containers
            .flat_map(|container| addresses_of(container, (&key.namespace, &dial.service)))
            .map(|(name, port)| (address.variable.as_ref() == Some(name), name, port))
            .filter(|(is_known, _, port)| *is_known || !port.is_some_and(is_udp))
            .min_by_key(|(is_known, _, port)| {
                (!is_known, *port != Some(address.port), !port.is_some_and(is_tcp), port.is_some())
            })?;
        let port = port.or(is_known.then_some(HTTP_PORT))?;
        address.variable = Some(name.clone());
        Some(port)
    }
}
