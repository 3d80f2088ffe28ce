//! The address at which a client calls a Service. A real caller does not learn that a Service's ports changed.
//!
//! Simplified: a caller's configuration is read only from its environment variables.

use crate::api::service::{ServicePort, ServiceType};
use crate::api::{Container, ObjectKey, Pod, Service, Str};
use crate::images::commands::classify_url;
use crate::runtime::Runtime;
use crate::wire::node_machine_messages::{DialRequest, EntryPoint};

use super::dns_resolver::resolve_service;
use super::service_routing::uses_dns;

/// The port of a [`DialRequest`] whose address the Service does not offer over TCP.
pub(super) const CLOSED_PORT: i32 = -1;
const HTTP_PORT: i32 = 80;
/// A variable whose name ends with one of these words, such as `API_HOST`, may have its port in `API_PORT`.
const HOST_WORDS: [&str; 4] = ["ADDR", "ADDRESS", "HOST", "HOSTNAME"];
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
    /// Whether the client has called a load balancer, and if so, whether that has had an external IP.
    load_balancer: Option<bool>,
    /// Whether a Service to which an ingress controller routed this client has ever had a TCP port.
    backend_had_tcp: bool,
    /// The Service of the latest call, and what the call did not find there.
    pub missing: Option<(ObjectKey, MissingAddress)>,
}

/// An address that a client calls, but its Service does not offer.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum MissingAddress {
    TcpPort(i32),
    LoadBalancer,
    /// The port in the variable with this name is not a number.
    InvalidPort(Str),
}

pub(super) fn tcp_ports(service: &Service) -> impl Iterator<Item = &ServicePort> {
    service.spec.ports.iter().filter(|port| matches!(port.protocol.as_str(), "" | "TCP"))
}

/// The Service that a variable names, and the port that it states. The port is [`CLOSED_PORT`] if it is not a
/// number.
fn read_address(
    container: &Container,
    namespace: &str,
    name: &str,
) -> Option<(ObjectKey, Option<i32>)> {
    let value = |name: &str| Some(&container.env.iter().rfind(|entry| entry.name == name)?.value);
    let mut url = value(name)?.to_string();
    if let Some((name, _)) = url.split_once("$(").and_then(|(_, rest)| rest.split_once(')')) {
        url = url.replace(&format!("$({name})"), value(name)?);
    }
    let url = if url.contains("://") { url } else { format!("tcp://{url}") };
    let named = classify_url(&url)?;
    let authority = url.split_once("://")?.1.split(['/', '?', '#']).next()?.rsplit('@').next()?;
    let written = authority.split([',', ';']).next()?.split_once(':');
    let separate = || {
        let prefix = HOST_WORDS.iter().find_map(|word| name.strip_suffix(word))?;
        value(&format!("{prefix}PORT"))?.parse().ok()
    };
    let port = written.map(|(_, port)| port.parse().unwrap_or(CLOSED_PORT));
    let key = ObjectKey::new(named.namespace.as_deref().unwrap_or(namespace), named.service);
    Some((key, port.or_else(separate).or(named.port)))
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
    /// Directs a connection to the address in the calling pod's variable, or else to the address of the client's
    /// first call.
    #[doc(hidden)]
    pub fn apply_address(&self, dial: &mut DialRequest, address: &mut ClientAddress) {
        if let Some(service) = self.configured_service(dial, address) {
            dial.service = service;
        }
        let port = self.port_to_dial(dial, address);
        dial.port = port.as_ref().map_or(CLOSED_PORT, |port| *port);
        address.missing = port.err().map(|missing| (dial.service.clone(), missing));
    }

    fn calling_pod(&self, dial: &DialRequest) -> Option<&Pod> {
        let key = dial.pod.as_ref()?;
        let mut pods = self.sandboxes.values().map(|sandbox| &*sandbox.pod);
        pods.find(|pod| pod.metadata.name == key.name && pod.metadata.namespace == key.namespace)
    }

    /// The Service that the caller's variable names now, if it exists.
    fn configured_service(&self, dial: &DialRequest, address: &ClientAddress) -> Option<ObjectKey> {
        let (name, pod) = (address.variable.as_ref()?, self.calling_pod(dial)?);
        let mut containers = pod.spec.containers.iter();
        let (service, _) = containers
            .find_map(|container| read_address(container, &pod.metadata.namespace, name))?;
        self.rules.get(&service).map(|_| service)
    }

    /// The Service port that a connection reaches.
    fn port_to_dial(
        &self,
        dial: &DialRequest,
        address: &mut ClientAddress,
    ) -> Result<i32, MissingAddress> {
        let Some(rules) = resolve_service(&self.rules, &dial.service) else { return Ok(dial.port) };
        let (service, is_external) = (&rules.service, !uses_dns(&self.rules, dial));
        if service.spec.kind != ServiceType::LoadBalancer {
            // Node ports are a usual replacement for a load balancer that never got an address.
            if address.load_balancer.is_some_and(|had_ip| had_ip || !service.is_on_nodes()) {
                return Err(MissingAddress::LoadBalancer);
            }
        } else if is_external && address.node_port == 0 && dial.door != EntryPoint::NodePort {
            address.load_balancer =
                address.load_balancer.max(Some(service.ingress().next().is_some()));
        }
        if address.port == 0 {
            let lacks_tcp = !service.spec.ports.is_empty() && tcp_ports(service).next().is_none();
            if lacks_tcp || is_external && !service.is_on_nodes() {
                return Ok(dial.port);
            }
            let first = tcp_ports(service).find(|port| dial.port == 0 || port.port == dial.port);
            let uses_node_port = dial.door == EntryPoint::NodePort
                || is_external && service.spec.kind == ServiceType::NodePort;
            address.port = first.map_or(dial.port, |port| port.port);
            address.node_port = first.filter(|_| uses_node_port).map_or(0, |port| port.node_port);
        }
        let number = match address.node_port {
            0 => self.configured_port((dial, service), address).unwrap_or(address.port),
            node_port => node_port,
        };
        if let Some(name) = address.variable.as_ref().filter(|_| number == CLOSED_PORT) {
            return Err(MissingAddress::InvalidPort(name.clone()));
        } else if number == 0 || address.node_port == 0 && service.spec.is_headless() {
            return Ok(number);
        }
        let offered =
            |port: &ServicePort| if address.node_port == 0 { port.port } else { port.node_port };
        let open = tcp_ports(service).find(|port| offered(port) == number);
        open.map(|port| port.port).ok_or(MissingAddress::TcpPort(number))
    }

    /// The port in the calling pod's environment. A variable that has lost its port means port 80.
    fn configured_port(
        &self,
        (dial, service): (&DialRequest, &Service),
        address: &mut ClientAddress,
    ) -> Option<i32> {
        let pod = self.calling_pod(dial)?;
        let variables = pod.spec.containers.iter().flat_map(|container| {
            let mentions = container.env.iter().filter(|entry| {
                entry.value.contains(dial.service.name.as_str())
                    && !IMAGE_WORDS
                        .iter()
                        .any(|word| entry.name.trim_end_matches("_NAME").ends_with(word))
            });
            mentions.filter_map(move |entry| {
                let (named, port) = read_address(container, &pod.metadata.namespace, &entry.name)?;
                (named == dial.service).then_some((&entry.name, port))
            })
        });
        let is_tcp = |number: i32| tcp_ports(service).any(|port| port.port == number);
        let is_unusable = |number| {
            number == CLOSED_PORT
                || !is_tcp(number) && service.spec.ports.iter().any(|port| port.port == number)
        };
        // Of several variables, prefer the one used before, then one with an open port, then one without a port.
        let (is_known, name, port) = variables
            .map(|(name, port)| (address.variable.as_ref() == Some(name), name, port))
            .filter(|(is_known, _, port)| *is_known || !port.is_some_and(is_unusable))
            .min_by_key(|(is_known, _, port)| {
                (!is_known, *port != Some(address.port), !port.is_some_and(is_tcp), port.is_some())
            })?;
        let port = port.or(is_known.then_some(HTTP_PORT))?;
        address.variable = Some(name.clone());
        Some(port)
    }
}
