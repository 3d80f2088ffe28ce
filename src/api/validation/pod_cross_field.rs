//! Validates a pod across its fields: containers against volumes, host ports and probes.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateVolumes`
//! `ValidateVolumeMounts` `validateHostNetwork` `validateInitContainers` `validateHandler`.

use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::{Probe, RestartPolicy};
use crate::api::{Container, PodSpec};

use super::FieldError;
use super::object_meta::no_label;
use super::pod_volumes::{check_below, check_volume};

/// Checks volumes, and that every mount has one.
pub(super) fn check_volumes(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    for (place, volume) in spec.volumes.iter().enumerate() {
        let at = || format!("{path}.volumes[{place}].name");
        if volume.name.is_empty() {
            errors.push(FieldError::required(at(), ""));
        } else if !is_dns1123_label(&volume.name) {
            no_label(at(), &volume.name, errors);
        } else if spec.volumes[..place].iter().any(|other| other.name == volume.name) {
            errors.push(FieldError::duplicate(at(), &volume.name));
        }
        let left = spec.rest.get("volumes").and_then(|all| all.get(place));
        check_volume(volume, left, &|| format!("{path}.volumes[{place}]"), errors);
    }
    for (list, containers) in
        [("initContainers", &spec.init_containers), ("containers", &spec.containers)]
    {
        for (place, container) in containers.iter().enumerate() {
            let at = || format!("{path}.{list}[{place}].volumeMounts");
            check_mounts(spec, container, &at, errors);
        }
    }
}

fn check_mounts(
    spec: &PodSpec,
    container: &Container,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (place, mount) in container.volume_mounts.iter().enumerate() {
        let path = |field: &str| format!("{}[{place}].{field}", at());
        if mount.name.is_empty() {
            errors.push(FieldError::required(path("name"), ""));
        } else if !spec.volumes.iter().any(|volume| volume.name == mount.name) {
            errors.push(FieldError::not_found(path("name"), &mount.name));
        }
        let others = &container.volume_mounts[..place];
        if mount.mount_path.is_empty() {
            errors.push(FieldError::required(path("mountPath"), ""));
        } else if others.iter().any(|other| other.mount_path == mount.mount_path) {
            let why = "must be unique";
            errors.push(FieldError::invalid_text(path("mountPath"), &mount.mount_path, why));
        }
        if !mount.sub_path.is_empty() {
            // Upstream leaves the place of the mount out.
            check_below(&mount.sub_path, &|| format!("{}.subPath", at()), errors);
        }
    }
}

/// On the network of the machine a port of the container is a port of the machine.
///
/// Simplified: upstream fills in host ports that are not written before it looks.
pub(super) fn check_host_ports(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if !spec.host_network {
        return;
    }
    for (container, place) in spec.containers.iter().zip(0..) {
        for (port, number) in container.ports.iter().zip(0..) {
            if port.host_port != 0 && port.host_port != port.container_port {
                let path = format!("{path}.containers[{place}].ports[{number}].hostPort");
                let why = "must match `containerPort` when `hostNetwork` is true";
                errors.push(FieldError::invalid(path, port.host_port.to_string(), why));
            }
        }
    }
}

/// Who ends before the others begin is not asked how it is.
pub(super) fn check_init(
    container: &Container,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    if container.restart_policy == Some(RestartPolicy::Always) {
        return;
    }
    for (field, there) in [
        ("lifecycle", container.lifecycle.is_some()),
        ("livenessProbe", container.liveness_probe.is_some()),
        ("readinessProbe", container.readiness_probe.is_some()),
        ("startupProbe", container.startup_probe.is_some()),
    ] {
        if there {
            let why = "may not be set for init containers without restartPolicy=Always";
            errors.push(FieldError::forbidden(format!("{}.{field}", at()), why));
        }
    }
}

/// Of several ways to do something exactly one is chosen.
pub(super) fn check_one_way(
    ways: &[(&str, bool)],
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let mut there = ways.iter().filter(|(_, there)| *there);
    if there.next().is_none() {
        errors.push(FieldError::required(at(), "must specify a handler type"));
    }
    for (way, _) in there {
        let why = "may not specify more than 1 handler type";
        errors.push(FieldError::forbidden(format!("{}.{way}", at()), why));
    }
}

/// A probe asks in exactly one way.
pub(super) fn check_handlers(probe: &Probe, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    let ways = [
        ("exec", probe.exec.is_some()),
        ("httpGet", probe.http_get.is_some()),
        ("tcpSocket", probe.tcp_socket.is_some()),
        ("grpc", probe.grpc.is_some()),
    ];
    check_one_way(&ways, at, errors);
}

#[cfg(test)]
mod tests {
    use crate::api::{Kind, Object};
    use serde_json::json;

    #[test]
    fn the_parts_of_a_pod_must_fit() {
        let pod = json!({"metadata": {"name": "p", "namespace": "default"}, "spec": {
            "hostNetwork": true,
            "initContainers": [{"name": "i", "image": "x", "readinessProbe": {"exec": {}}}],
            "containers": [{
                "name": "c", "image": "x",
                "ports": [{"containerPort": 80, "hostPort": 81}, {"containerPort": 82}],
                "livenessProbe": {"periodSeconds": 5},
                "startupProbe": {"exec": {"command": ["a"]}, "tcpSocket": {"port": 1}},
                "volumeMounts": [{"name": "a", "mountPath": "/a"}, {"name": "b", "mountPath": "/a"}],
            }],
            "volumes": [{"name": "a"}, {"name": "a"}, {"name": "A"}],
        }});
        let mut pod = Object::from_json(Kind::Pod, pod).expect("a pod");
        pod.complete();
        let errors = crate::api::validation::create(&pod);
        let mut paths: Vec<&str> = errors.iter().map(|error| error.path.as_str()).collect();
        paths.sort_unstable();
        assert_eq!(
            paths,
            [
                "spec.containers[0].livenessProbe",
                "spec.containers[0].ports[0].hostPort",
                "spec.containers[0].startupProbe.tcpSocket",
                "spec.containers[0].volumeMounts[1].mountPath",
                "spec.containers[0].volumeMounts[1].name",
                "spec.initContainers[0].readinessProbe",
                "spec.volumes[1].name",
                "spec.volumes[2].name",
            ]
        );
    }
}
