//! Cross-field validation of a pod's volumes, mounts, host ports and probes.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateVolumes`
//! `ValidateVolumeMounts` `validateHostNetwork` `validateInitContainers` `validateHandler`.

use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::{Probe, RestartPolicy};
use crate::api::{Container, PodSpec};

use super::pod_volumes::{check_descending_path, check_volume};
use crate::validation::FieldError;
use crate::validation::object_meta::check_dns_label;

/// Validates the volumes, and that every mount refers to one.
pub(crate) fn check_volumes(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    for (index, volume) in spec.volumes.iter().enumerate() {
        let at = || format!("{path}.volumes[{index}].name");
        if volume.name.is_empty() {
            errors.push(FieldError::required(at(), ""));
        } else if !is_dns1123_label(&volume.name) {
            check_dns_label(at(), &volume.name, errors);
        } else if spec.volumes[..index].iter().any(|other| other.name == volume.name) {
            errors.push(FieldError::duplicate(at(), &volume.name));
        }
        let raw = spec.rest.get("volumes").and_then(|volumes| volumes.get(index));
        check_volume(volume, raw, &|| format!("{path}.volumes[{index}]"), errors);
    }
    for (list, containers) in
        [("initContainers", &spec.init_containers), ("containers", &spec.containers)]
    {
        for (index, container) in containers.iter().enumerate() {
            let at = || format!("{path}.{list}[{index}].volumeMounts");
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
    for (index, mount) in container.volume_mounts.iter().enumerate() {
        let path = |field: &str| format!("{}[{index}].{field}", at());
        if mount.name.is_empty() {
            errors.push(FieldError::required(path("name"), ""));
        } else if !spec.volumes.iter().any(|volume| volume.name == mount.name) {
            errors.push(FieldError::not_found(path("name"), &mount.name));
        }
        let others = &container.volume_mounts[..index];
        if mount.mount_path.is_empty() {
            errors.push(FieldError::required(path("mountPath"), ""));
        } else if others.iter().any(|other| other.mount_path == mount.mount_path) {
            let detail = "must be unique";
            errors.push(FieldError::invalid_text(path("mountPath"), &mount.mount_path, detail));
        }
        if !mount.sub_path.is_empty() {
            // Upstream omits the mount's index from the path.
            check_descending_path(&mount.sub_path, &|| format!("{}.subPath", at()), errors);
        }
    }
}

/// With `hostNetwork`, a host port must equal its container port.
///
/// Simplified: upstream defaults unset host ports before validation.
pub(crate) fn check_host_ports(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if !spec.host_network {
        return;
    }
    for (container, index) in spec.containers.iter().zip(0..) {
        for (port, number) in container.ports.iter().zip(0..) {
            if port.host_port != 0 && port.host_port != port.container_port {
                let path = format!("{path}.containers[{index}].ports[{number}].hostPort");
                let detail = "must match `containerPort` when `hostNetwork` is true";
                errors.push(FieldError::invalid(path, port.host_port.to_string(), detail));
            }
        }
    }
}

/// Init containers other than sidecars cannot have probes or lifecycle hooks.
pub(crate) fn check_init_container(
    container: &Container,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    if container.restart_policy == Some(RestartPolicy::Always) {
        return;
    }
    for (field, is_set) in [
        ("lifecycle", container.lifecycle.is_some()),
        ("livenessProbe", container.liveness_probe.is_some()),
        ("readinessProbe", container.readiness_probe.is_some()),
        ("startupProbe", container.startup_probe.is_some()),
    ] {
        if is_set {
            let detail = "may not be set for init containers without restartPolicy=Always";
            errors.push(FieldError::forbidden(format!("{}.{field}", at()), detail));
        }
    }
}

pub(crate) fn check_exactly_one_handler(
    handlers: &[(&str, bool)],
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let mut present = handlers.iter().filter(|(_, is_set)| *is_set);
    if present.next().is_none() {
        errors.push(FieldError::required(at(), "must specify a handler type"));
    }
    for (handler, _) in present {
        let detail = "may not specify more than 1 handler type";
        errors.push(FieldError::forbidden(format!("{}.{handler}", at()), detail));
    }
}

/// A probe must have exactly one handler.
pub(crate) fn check_handlers(probe: &Probe, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    let handlers = [
        ("exec", probe.exec.is_some()),
        ("httpGet", probe.http_get.is_some()),
        ("tcpSocket", probe.tcp_socket.is_some()),
        ("grpc", probe.grpc.is_some()),
    ];
    check_exactly_one_handler(&handlers, at, errors);
}

#[cfg(test)]
mod tests {
    use crate::api::{Kind, Object};
    use serde_json::json;

    #[test]
    fn rejects_inconsistent_ports_probes_mounts_and_volumes() {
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
        let errors = crate::api::validation::validate_create(&pod);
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
