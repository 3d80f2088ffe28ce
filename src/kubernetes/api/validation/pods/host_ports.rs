//! Validates the host ports of a pod's containers.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `AccumulateUniqueHostPorts`.

use crate::api::{Container, PodSpec};

use crate::validation::FieldError;

/// Checks that containers that run concurrently do not use the same host port.
pub(crate) fn check_host_port_conflicts(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let path = |list: &str, index: usize| format!("{path}.{list}[{index}]");
    let mut taken = Vec::new();
    for (index, container) in spec.containers.iter().enumerate() {
        accumulate_host_ports(container, &|| path("containers", index), &mut taken, errors);
    }
    // Init containers run in sequence, so they cannot conflict. Upstream reports each as index 0.
    for container in spec.init_containers.iter() {
        accumulate_host_ports(container, &|| path("initContainers", 0), &mut Vec::new(), errors);
    }
}

/// The protocol, host IP and port number.
type HostPortKey<'a> = (&'a str, &'a str, i32);

fn accumulate_host_ports<'a>(
    container: &'a Container,
    at: &dyn Fn() -> String,
    taken: &mut Vec<HostPortKey<'a>>,
    errors: &mut Vec<FieldError>,
) {
    for (index, port) in container.ports.iter().enumerate().filter(|(_, port)| port.host_port != 0)
    {
        let protocol = if port.protocol.is_empty() { "TCP" } else { port.protocol.as_str() };
        let key = (protocol, port.host_ip.as_str(), port.host_port);
        if taken.contains(&key) {
            let path = format!("{}.ports[{index}].hostPort", at());
            let value = format!("{}/{}/{}", key.0, key.1, key.2);
            errors.push(FieldError::duplicate(path, &value));
        } else {
            taken.push(key);
        }
    }
}
