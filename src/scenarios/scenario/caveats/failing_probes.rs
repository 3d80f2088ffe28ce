//! Finds the probes that can never succeed, even if a run ends before they have any effect.

use crate::api::pod_probes::Probe;
use crate::api::{Container, PodSpec};
use crate::images::container_index::ContainerIndex;
use crate::images::rules::{probe_host, probe_port};
use crate::images::{Catalog, commands};

/// Returns the field path of each probe that targets a closed port, an undeclared port name or an unknown path,
/// or uses the wrong protocol.
pub fn find_failing_probes(catalog: &Catalog, spec: &PodSpec) -> Vec<String> {
    let containers = || spec.init_containers.iter().chain(&*spec.containers);
    let is_closed = |port: i32| {
        let is_deaf = |container: &Container| {
            commands::known_ports(catalog, container).is_some_and(|ports| !ports.contains(&port))
        };
        containers().all(is_deaf)
    };
    let mut fields = Vec::new();
    for (index, container) in (0..).map(ContainerIndex).zip(containers()) {
        let probes = [
            ("startupProbe", &container.startup_probe),
            ("readinessProbe", &container.readiness_probe),
            ("livenessProbe", &container.liveness_probe),
        ];
        for (name, probe) in probes {
            let Some(probe) = probe else { continue };
            if probe_port(container, probe).is_some_and(|port| port == 0 || is_closed(port))
                || asks_the_node(probe) && !spec.host_network
                || commands::known_probe_failure(catalog, (spec, index), probe).is_some()
            {
                fields.push(format!("containers[{}].{name}", container.name));
            }
        }
    }
    fields
}

/// Whether a probe's host is a loopback address. The kubelet sends the probe, so that address refers to the
/// node and not the pod.
fn asks_the_node(probe: &Probe) -> bool {
    commands::is_loopback(probe_host(probe))
}
