//! Validates the host ports of a pod's containers.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `AccumulateUniqueHostPorts`.

use crate::api::{Container, PodSpec};

use super::FieldError;

/// Checks that no two containers that run together want one port of the machine.
pub(super) fn check_shared_ports(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let path = |list: &str, place: usize| format!("{path}.{list}[{place}]");
    let mut taken = Vec::new();
    for (place, container) in spec.containers.iter().enumerate() {
        check_ports_of(container, &|| path("containers", place), &mut taken, errors);
    }
    // They run one after the other, and upstream numbers them all as the first.
    for container in spec.init_containers.iter() {
        check_ports_of(container, &|| path("initContainers", 0), &mut Vec::new(), errors);
    }
}

/// Protocol, address and number of a port of the machine.
type HostPort<'a> = (&'a str, &'a str, i32);

fn check_ports_of<'a>(
    container: &'a Container,
    at: &dyn Fn() -> String,
    taken: &mut Vec<HostPort<'a>>,
    errors: &mut Vec<FieldError>,
) {
    for (number, port) in container.ports.iter().enumerate().filter(|(_, it)| it.host_port != 0) {
        let protocol = if port.protocol.is_empty() { "TCP" } else { port.protocol.as_str() };
        let own = (protocol, port.host_ip.as_str(), port.host_port);
        if taken.contains(&own) {
            let path = format!("{}.ports[{number}].hostPort", at());
            let shown = format!("{}/{}/{}", own.0, own.1, own.2);
            errors.push(FieldError::duplicate(path, &shown));
        } else {
            taken.push(own);
        }
    }
}
