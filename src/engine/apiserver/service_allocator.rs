//! Allocates the cluster IP and node ports of a Service.
//!
//! Both are chosen at random, as upstream does. Each allocation is a separate etcd key, written in the
//! Service's transaction, so two API servers cannot assign the same address.
//!
//! Source: kubernetes/kubernetes:pkg/registry/core/service/{ipallocator,portallocator}.

use std::sync::Arc;

use crate::api::service::ServiceType;
use crate::api::validation::FieldError;
use crate::api::{Describe, Object, Service};
use crate::kernel::Stream;
use crate::wire::etcd::Key;

use super::config::Config;
use super::etcd_keys;
use super::flag_types::Cidr;

/// The etcd keys that reserve a Service's cluster IP and node ports.
pub(super) fn allocation_keys(object: &Object) -> Vec<Key> {
    let Object::Service(service) = object else { return Vec::new() };
    let spec = &service.spec;
    let mut claims = Vec::new();
    if needs_cluster_ip(service) && !spec.cluster_ip.is_empty() {
        claims.push(etcd_keys::ip_address_key(&spec.cluster_ip));
    }
    if has_node_ports(service) {
        // Two protocols may share a port number.
        for port in spec.ports.iter().filter(|port| port.node_port != 0) {
            let claim = etcd_keys::node_port_key(port.node_port);
            if !claims.contains(&claim) {
                claims.push(claim);
            }
        }
    }
    claims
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

/// Assigns a Service's missing cluster IP and node ports.
pub(super) fn allocate_ip_and_node_ports(object: &mut Object, config: &Config, rng: &mut Stream) {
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
    use crate::kernel::{Purpose, Slot};

    fn allocated_service(kind: ServiceType) -> Object {
        let mut service = Service::default();
        service.spec.kind = kind;
        service.spec.ports.push(ServicePort { port: 80, ..ServicePort::default() });
        let mut object = service.into();
        let mut rng = Stream::new(1, Slot(1), Purpose::named("cluster-ip"));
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
        let mut rng = Stream::new(1, Slot(1), Purpose::named("cluster-ip"));
        let range = Config::default().service_cluster_ip_range;
        for _ in 0..1_000 {
            let address = random_address(range, &mut rng);
            assert!(range.contains(&address) && !address.starts_with("10.96.0."), "{address}");
        }
    }
}
