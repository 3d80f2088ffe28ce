//! Allocates the cluster IP and node ports of a Service.
//!
//! Both are drawn at random, as upstream does; the claim is a key of its own, written in the same
//! transaction as the Service, so that two API servers cannot give one address twice.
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

/// Everything a Service claims.
pub(super) fn of(object: &Object) -> Vec<Key> {
    let Object::Service(service) = object else { return Vec::new() };
    let spec = &service.spec;
    let mut claims = Vec::new();
    if has_address(service) && !spec.cluster_ip.is_empty() {
        claims.push(etcd_keys::address(&spec.cluster_ip));
    }
    if has_node_ports(service) {
        // One number may serve two protocols.
        for port in spec.ports.iter().filter(|port| port.node_port != 0) {
            let claim = etcd_keys::node_port(port.node_port);
            if !claims.contains(&claim) {
                claims.push(claim);
            }
        }
    }
    claims
}

/// What is wrong with the address that a Service chose.
///
/// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/alloc.go.
pub(super) fn outside(object: &Object, config: &Config) -> Option<FieldError> {
    let Object::Service(service) = object else { return None };
    let address = &service.spec.cluster_ip;
    let range = config.service_cluster_ip_range;
    if !has_address(service) || address.is_empty() || range.contains(address) {
        return None;
    }
    let why = format!(
        "failed to allocate IP {address}: the provided network does not match the current range"
    );
    Some(FieldError::invalid_json("spec.clusterIPs", &[address], &why))
}

/// Gives a Service what it has not got yet.
pub(super) fn allocate(object: &mut Object, config: &Config, chance: &mut Stream) {
    let Object::Service(service) = object else { return };
    if has_address(service) && service.spec.cluster_ip.is_empty() {
        let address = draw(config.service_cluster_ip_range, chance);
        Arc::make_mut(service).spec.cluster_ip = address;
        // `clusterIPs` follows the address.
        Describe::complete(service);
    }
    let wants = has_node_ports(service);
    if service.spec.ports.iter().all(|port| (port.node_port != 0) == wants) {
        return;
    }
    let range = config.service_node_port_range;
    for port in &mut Arc::make_mut(service).spec.ports {
        if !wants {
            port.node_port = 0;
        } else if port.node_port == 0 {
            let drawn = chance.between(u64::from(range.first), u64::from(range.last));
            port.node_port = i32::try_from(drawn).unwrap_or(0);
        }
    }
}

fn has_address(service: &Service) -> bool {
    service.spec.kind != ServiceType::ExternalName && !service.spec.is_headless()
}

const fn has_node_ports(service: &Service) -> bool {
    matches!(service.spec.kind, ServiceType::NodePort | ServiceType::LoadBalancer)
}

/// An address above the band that is kept for those who choose their own.
///
/// The band holds min(max(16, size / 16), 256) addresses.
fn draw(range: Cidr, chance: &mut Stream) -> crate::api::Str {
    let size = range.size();
    let band = (size / 16).clamp(16, 256).min(size / 2);
    let last = u64::from(size - 2);
    let drawn = chance.between(u64::from(band).min(last), last);
    range.address(u32::try_from(drawn).unwrap_or(1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::service::ServicePort;
    use crate::kernel::{Purpose, Slot};

    fn allocated(kind: ServiceType) -> Object {
        let mut service = Service::default();
        service.spec.kind = kind;
        service.spec.ports.push(ServicePort { port: 80, ..ServicePort::default() });
        let mut object = service.into();
        let mut chance = Stream::new(1, Slot(1), Purpose::named("cluster-ip"));
        allocate(&mut object, &Config::default(), &mut chance);
        object
    }

    #[test]
    fn a_service_claims_an_address_and_its_node_ports() {
        let claims = of(&allocated(ServiceType::NodePort));
        assert_eq!(claims.len(), 2);
        assert!(claims[0].starts_with("/registry/ipaddresses/10."));
        assert!(claims[1].starts_with("/registry/ranges/servicenodeports/3"));
        assert_eq!(of(&allocated(ServiceType::ClusterIP)).len(), 1);
        assert!(of(&allocated(ServiceType::ExternalName)).is_empty());
    }

    #[test]
    fn an_address_outside_the_range_is_refused() {
        let mut service = Service::default();
        service.spec.cluster_ip = "192.168.0.1".into();
        let said = outside(&service.clone().into(), &Config::default()).map(|it| it.to_string());
        assert!(said.is_some_and(|text| text.starts_with("spec.clusterIPs: Invalid value")));
        service.spec.cluster_ip = "10.96.0.77".into();
        assert!(outside(&service.into(), &Config::default()).is_none());
    }

    #[test]
    fn drawn_addresses_lie_above_the_static_band() {
        let mut chance = Stream::new(1, Slot(1), Purpose::named("cluster-ip"));
        let range = Config::default().service_cluster_ip_range;
        for _ in 0..1_000 {
            let address = draw(range, &mut chance);
            assert!(range.contains(&address) && !address.starts_with("10.96.0."), "{address}");
        }
    }
}
