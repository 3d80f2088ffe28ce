//! Allocates the cluster IP, the node ports and the health check port of a Service.
//!
//! All are chosen at random, as upstream does. Each allocation is a separate etcd key, written in the
//! Service's transaction, so two API servers cannot assign the same address.
//!
//! Source: kubernetes/kubernetes:pkg/registry/core/service/{ipallocator,portallocator}.

use std::sync::Arc;

use serde_json::Value;

use crate::api::service::ServiceType;
use crate::api::validation::FieldError;
use crate::api::{Describe, Kind, Object, Service};
use crate::kernel::{Purpose, Stream};
use crate::wire::Cx;
use crate::wire::api::{Status, StatusReason};
use crate::wire::etcd::Key;

use super::config::Config;
use super::flag_types::{Cidr, NodePortRange};
use super::{etcd_keys, status_errors};

/// The random stream for Service IPs and node ports.
const CLUSTER_IP: Purpose = Purpose::named("cluster-ip");
/// The random stream for health check ports. It is separate, so that allocating one does not change the IPs
/// and ports of later Services.
const HEALTH_CHECK_PORT: Purpose = Purpose::named("health-check-port");

/// The etcd keys that reserve a Service's cluster IP and node ports.
pub(super) fn allocation_keys(object: &Object) -> Vec<Key> {
    let Object::Service(service) = object else { return Vec::new() };
    let spec = &service.spec;
    let mut claims = Vec::new();
    if needs_cluster_ip(service) && !spec.cluster_ip.is_empty() {
        claims.push(etcd_keys::ip_address_key(&spec.cluster_ip));
    }
    // Two protocols may share a port number.
    for claim in node_ports(service).into_iter().map(etcd_keys::node_port_key) {
        if !claims.contains(&claim) {
            claims.push(claim);
        }
    }
    claims
}

/// The node ports that a Service has, followed by its health check port.
fn node_ports(service: &Service) -> Vec<i32> {
    let ports = service.spec.ports.iter().filter(|_| has_node_ports(service));
    let ports = ports.map(|port| port.node_port).chain(health_check_port(service));
    ports.filter(|port| *port != 0).collect()
}

/// The health check port, which is 0 until it is allocated, or `None` if the Service needs none.
fn health_check_port(service: &Service) -> Option<i32> {
    let port = service.metadata.rest.at("/spec/healthCheckNodePort").and_then(Value::as_i64);
    (service.spec.kind == ServiceType::LoadBalancer && service.keeps_outside_local())
        .then(|| port.and_then(|port| i32::try_from(port).ok()).unwrap_or(0))
}

/// Validates the node ports that a Service requests.
///
/// Errors: a newly requested port is outside the node port range, or the health check port is one of the
/// Service's own node ports.
pub(super) fn check_node_port_range(
    object: &Object,
    stored: Option<&Object>,
    config: &Config,
) -> Result<(), Status> {
    let Object::Service(service) = object else { return Ok(()) };
    let NodePortRange { first, last } = config.service_node_port_range;
    let held = stored.map_or_else(Vec::new, allocation_keys);
    let is_refused = |port: &i32| {
        !(i32::from(first)..=i32::from(last)).contains(port)
            && !held.contains(&etcd_keys::node_port_key(*port))
    };
    if let Some(port) = health_check_port(service).filter(|port| *port != 0)
        && service.spec.ports.iter().any(|other| other.node_port == port)
    {
        return Err(health_check_port_error(port, "provided port is already allocated"));
    }
    let Some(port) = node_ports(service).into_iter().find(is_refused) else { return Ok(()) };
    let reason = format!(
        "provided port is not in the valid range. The range of valid ports is {first}-{last}"
    );
    Err(port_error(service, port, &reason))
}

/// The error for a requested port that cannot be allocated. For a health check port, the status is
/// `InternalError`.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/alloc.go `initNodePorts`
/// `allocHealthCheckNodePort`.
pub(super) fn port_error(service: &Service, number: i32, reason: &str) -> Status {
    let Some(index) = service.spec.ports.iter().position(|port| port.node_port == number) else {
        return health_check_port_error(number, reason);
    };
    let path = format!("spec.ports[{index}].nodePort");
    let error = FieldError::invalid(path, number.to_string(), reason);
    status_errors::invalid(Kind::Service, &service.metadata.name, &[error])
}

fn health_check_port_error(number: i32, reason: &str) -> Status {
    let message = format!(
        "Internal error occurred: failed to allocate requested HealthCheck NodePort {number}: {reason}"
    );
    status_errors::error_status(StatusReason::InternalError, message)
}

/// Returns an error if the requested cluster IP is outside the Service range.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/alloc.go.
pub(super) fn check_cluster_ip_range(object: &Object, config: &Config) -> Option<FieldError> {
    let Object::Service(service) = object else { return None };
    let address = &service.spec.cluster_ip;
    let range = config.service_cluster_ip_range;
    if !needs_cluster_ip(service) || address.is_empty() || range.contains(address) {
        return None;
    }
    let message = format!(
        "failed to allocate IP {address}: the provided network does not match the current range"
    );
    Some(FieldError::invalid_json("spec.clusterIPs", &[address], &message))
}

/// Assigns a Service's missing cluster IP, node ports and health check port.
pub(super) fn allocate(object: &mut Object, config: &Config, cx: &mut Cx<'_>) {
    allocate_ip_and_node_ports(object, config, cx.chance(CLUSTER_IP));
    if let Object::Service(service) = object
        && health_check_port(service) == Some(0)
    {
        let range = config.service_node_port_range;
        allocate_health_check_port(Arc::make_mut(service), range, cx.chance(HEALTH_CHECK_PORT));
    }
}

fn allocate_health_check_port(service: &mut Service, range: NodePortRange, rng: &mut Stream) {
    let start = rng.between(u64::from(range.first), u64::from(range.last));
    let start = u16::try_from(start).unwrap_or(range.first);
    // Avoid this Service's own node ports here, because the etcd transaction only detects conflicts with
    // other Services.
    let taken = node_ports(service);
    let mut candidates = (start..=range.last).chain(range.first..start).map(i32::from);
    if let Some(port) = candidates.find(|port| !taken.contains(port))
        && let Some(Value::Object(mut spec)) = service.metadata.rest.get("spec").cloned()
    {
        spec.insert("healthCheckNodePort".to_owned(), port.into());
        service.metadata.rest.set("spec", Some(Value::Object(spec)));
    }
}

fn allocate_ip_and_node_ports(object: &mut Object, config: &Config, rng: &mut Stream) {
    let Object::Service(service) = object else { return };
    if needs_cluster_ip(service) && service.spec.cluster_ip.is_empty() {
        let address = random_address(config.service_cluster_ip_range, rng);
        Arc::make_mut(service).spec.cluster_ip = address;
        // Derive `clusterIPs` from the new address.
        Describe::complete(service);
    }
    let needs_ports = has_node_ports(service);
    if service.spec.ports.iter().all(|port| (port.node_port != 0) == needs_ports) {
        return;
    }
    let range = config.service_node_port_range;
    for port in &mut Arc::make_mut(service).spec.ports {
        if !needs_ports {
            port.node_port = 0;
        } else if port.node_port == 0 {
            let number = rng.between(u64::from(range.first), u64::from(range.last));
            port.node_port = i32::try_from(number).unwrap_or(0);
        }
    }
}

fn needs_cluster_ip(service: &Service) -> bool {
    service.spec.kind != ServiceType::ExternalName && !service.spec.is_headless()
}

const fn has_node_ports(service: &Service) -> bool {
    matches!(service.spec.kind, ServiceType::NodePort | ServiceType::LoadBalancer)
}

/// Picks an address above the band reserved for static assignment.
///
/// The range reserved for static assignment contains `min(max(16, size / 16), 256)` addresses.
fn random_address(range: Cidr, rng: &mut Stream) -> crate::api::Str {
    let size = range.size();
    let band = (size / 16).clamp(16, 256).min(size / 2);
    let last = u64::from(size - 2);
    let number = rng.between(u64::from(band).min(last), last);
    range.address(u32::try_from(number).unwrap_or(1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::service::ServicePort;
    use crate::kernel::Slot;

    fn allocated_service(kind: ServiceType) -> Object {
        let mut service = Service::default();
        service.spec.kind = kind;
        service.spec.ports.push(ServicePort { port: 80, ..ServicePort::default() });
        let mut object = service.into();
        let mut rng = Stream::new(1, Slot(1), CLUSTER_IP);
        allocate_ip_and_node_ports(&mut object, &Config::default(), &mut rng);
        object
    }

    #[test]
    fn service_allocates_a_cluster_ip_and_node_ports() {
        let claims = allocation_keys(&allocated_service(ServiceType::NodePort));
        assert_eq!(claims.len(), 2);
        assert!(claims[0].starts_with("/registry/ipaddresses/10."));
        assert!(claims[1].starts_with("/registry/ranges/servicenodeports/3"));
        assert_eq!(allocation_keys(&allocated_service(ServiceType::ClusterIP)).len(), 1);
        assert!(allocation_keys(&allocated_service(ServiceType::ExternalName)).is_empty());
    }

    #[test]
    fn cluster_ip_outside_the_range_is_rejected() {
        let mut service = Service::default();
        service.spec.cluster_ip = "192.168.0.1".into();
        let message = check_cluster_ip_range(&service.clone().into(), &Config::default())
            .map(|error| error.to_string());
        assert!(message.is_some_and(|text| text.starts_with("spec.clusterIPs: Invalid value")));
        service.spec.cluster_ip = "10.96.0.77".into();
        assert!(check_cluster_ip_range(&service.into(), &Config::default()).is_none());
    }

    #[test]
    fn random_addresses_are_above_the_static_band() {
        let mut rng = Stream::new(1, Slot(1), CLUSTER_IP);
        let range = Config::default().service_cluster_ip_range;
        for _ in 0..1_000 {
            let address = random_address(range, &mut rng);
            assert!(range.contains(&address) && !address.starts_with("10.96.0."), "{address}");
        }
    }
}
