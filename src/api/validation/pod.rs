//! Validates pod specs (containers, ports, resources, probes, tolerations) and pod updates.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go.

use serde_json::{Value, json};

use crate::api::name_syntax::{
    is_dns1123_label, is_dns1123_subdomain, is_label_value, is_port_name, is_port_number,
    is_qualified_name, port_name_faults,
};
use crate::api::pod::{ContainerPort, Probe, RestartPolicy};
use crate::api::{Container, Pod, PodSpec, Taint, TaintEffect, Toleration};

use super::affinity::{check_affinity, check_spreading};
use super::container_handlers::check_hooks;
use super::container_resources::{check_overhead, check_resources};
use super::env::check_environment;
use super::host_ports::check_shared_ports;
use super::object_meta::{check_key, check_labels, check_value, no_label, no_subdomain};
use super::pod_cross_field::{check_handlers, check_host_ports, check_init, check_volumes};
use super::pod_host::check_host;
use super::pod_volumes::check_made_claims;
use super::security_annotations::{check_agreement, check_profiles};
use super::security_context::check_security;
use super::windows_pods::check_system;
use super::{
    FieldError, container_fields, items, not_negative, pod_level_fields, probe_targets, text,
};

pub(super) const PROTOCOLS: [&str; 3] = ["SCTP", "TCP", "UDP"];
pub(super) const PORT_RANGE: &str = "must be between 1 and 65535, inclusive";
/// Who mirrors a static pod says so with this.
pub(super) const MIRROR: &str = "kubernetes.io/config.mirror";
/// Pods that cost less are deleted first.
const DELETION_COST: &str = "controller.kubernetes.io/pod-deletion-cost";

/// Checks a pod.
pub(crate) fn check(pod: &Pod, errors: &mut Vec<FieldError>) {
    check_annotations(pod, errors);
    check_profiles(&pod.metadata.annotations, &pod.spec, "metadata.annotations", errors);
    check_spec(&pod.spec, "spec", errors);
    check_images(&pod.spec, errors);
    check_tokens(&pod.spec, errors);
    check_made_claims(pod, errors);
    check_new(&pod.spec, errors);
    check_agreement(pod, errors);
}

/// Checks the annotations that mean something to Kubernetes.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
/// `ValidatePodSpecificAnnotations`, pkg/apis/core/helper/helpers.go
/// `GetDeletionCostFromPodAnnotations`.
pub(super) fn check_annotations(pod: &Pod, errors: &mut Vec<FieldError>) {
    let annotations = &pod.metadata.annotations;
    let path = |key: &str| format!("metadata.annotations[{key}]");
    if let Some(value) = annotations.get(MIRROR)
        && pod.spec.node_name.is_empty()
    {
        let why = "must set spec.nodeName if mirror pod annotation is set";
        errors.push(FieldError::invalid_text(path(MIRROR), value, why));
    }
    if let Some(cost) = annotations.get(DELETION_COST) {
        let odd = cost.starts_with('+') || cost.starts_with('0') && cost != "0";
        if odd || cost.parse::<i32>().is_err() {
            let why = "must be a 32bit integer";
            errors.push(FieldError::invalid_text(path(DELETION_COST), cost, why));
        }
    }
}

/// Checks what is asked of new pods only, and not of templates.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodCreate`,
/// plugin/pkg/admission/runtimeclass/admission.go `validateOverhead`.
fn check_new(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    if !spec.node_name.is_empty() && !spec.scheduling_gates.is_empty() {
        let why = "cannot be set until all schedulingGates have been cleared";
        errors.push(FieldError::forbidden("spec.nodeName", why));
    }
    if spec.rest.get("ephemeralContainers").is_some_and(|own| own != &json!([])) {
        errors.push(FieldError::forbidden("spec.ephemeralContainers", "cannot be set on create"));
    }
    if !spec.overhead.is_empty() && spec.rest.get("runtimeClassName").is_none() {
        let why = "Pod Overhead set without corresponding RuntimeClass defined Overhead";
        errors.push(FieldError::forbidden("spec.overhead", why));
    }
}

/// Checks the names of images as only those of pods are checked: templates have ever been allowed a
/// blank, which something else replaces.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateContainerOnlyForPod`.
pub(super) fn check_images(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    for (list, containers) in
        [("containers", &spec.containers), ("initContainers", &spec.init_containers)]
    {
        for (place, container) in containers.iter().enumerate() {
            if container.image.trim() != container.image {
                let why = "must not have leading or trailing whitespace";
                let path = format!("spec.{list}[{place}].image");
                errors.push(FieldError::invalid_text(path, &container.image, why));
            }
        }
    }
    check_image_volumes(spec, errors);
}

/// Checks that a volume with the files of an image has one; in a template somebody else may add it.
fn check_image_volumes(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    for (place, volume) in items(spec.rest.get("volumes")) {
        if volume.get("image").is_some_and(|image| text(image, "reference").is_empty()) {
            let path = format!("spec.volumes[{place}].image.reference");
            errors.push(FieldError::required(path, ""));
        }
    }
}

/// Checks that a token belongs to somebody.
pub(super) fn check_tokens(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    if !spec.service_account_name.is_empty() {
        return;
    }
    for (volume, place) in spec.volumes.iter().zip(0..) {
        let sources = volume.projected.iter().flat_map(|projected| &projected.sources);
        let tokens = sources.enumerate().filter(|(_, it)| it.service_account_token.is_some());
        for (source, _) in tokens {
            let path =
                format!("spec.volumes[{place}].projected.sources[{source}].serviceAccountToken");
            let why = "must not be specified when serviceAccountName is not set";
            errors.push(FieldError::forbidden(path, why));
        }
    }
}

/// Checks the spec of a pod or of a template.
pub(crate) fn check_spec(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if spec.containers.is_empty() {
        errors.push(FieldError::required(format!("{path}.containers"), ""));
    }
    check_containers(spec, path, errors);
    check_volumes(spec, path, errors);
    check_host_ports(spec, path, errors);
    check_shared_ports(spec, path, errors);
    check_host(spec, path, errors);
    check_system(spec, path, errors);
    if !spec.overhead.is_empty() {
        check_overhead(&spec.overhead, &format!("{path}.overhead"), errors);
    }
    let lasts = 1..=i64::from(i32::MAX);
    if spec.active_deadline_seconds.is_some_and(|seconds| !lasts.contains(&seconds)) {
        let value = spec.active_deadline_seconds.unwrap_or(0).to_string();
        let why = "must be between 1 and 2147483647, inclusive";
        errors.push(FieldError::invalid(format!("{path}.activeDeadlineSeconds"), value, why));
    }
    if !spec.node_name.is_empty() && !is_dns1123_subdomain(&spec.node_name) {
        let path = format!("{path}.nodeName");
        no_subdomain(path, &spec.node_name, errors);
    }
    if !spec.node_selector.is_empty() {
        check_labels(&spec.node_selector, &format!("{path}.nodeSelector"), errors);
    }
    for (place, toleration) in spec.tolerations.iter().enumerate() {
        check_toleration(toleration, (path, place), errors);
    }
    pod_level_fields::check(spec, path, errors);
    check_spreading(spec, path, errors);
    check_affinity(spec, path, errors);
    check_security(spec, path, errors);
}

fn check_containers(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    for (list, containers) in
        [("initContainers", &spec.init_containers), ("containers", &spec.containers)]
    {
        for (place, container) in containers.iter().enumerate() {
            let at = || format!("{path}.{list}[{place}]");
            let earlier = containers[..place].iter();
            let others = if list == "initContainers" { spec.containers.iter() } else { [].iter() };
            let mut known = earlier.chain(others);
            if !container.name.is_empty() && known.any(|other| other.name == container.name) {
                errors.push(FieldError::duplicate(format!("{}.name", at()), &container.name));
            }
            check_container(container, &at, errors);
            let left = spec.rest.get(list).and_then(|all| all.get(place));
            check_environment(container, left, &at, errors);
            let os = spec.rest.at("/os/name").and_then(Value::as_str).unwrap_or("");
            let grace = spec.termination_grace_period_seconds;
            check_hooks(container, (grace, os), left, &at, errors);
            container_fields::check_rest((container, spec), left, &at, errors);
            if list == "initContainers" {
                check_init(container, &at, errors);
            }
            if list == "containers" || container.restart_policy == Some(RestartPolicy::Always) {
                check_probes(container, &at, errors);
            }
        }
    }
}

fn check_container(container: &Container, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    let Container { name, image, .. } = container;
    if name.is_empty() {
        errors.push(FieldError::required(format!("{}.name", at()), ""));
    } else if !is_dns1123_label(name) {
        no_label(format!("{}.name", at()), name, errors);
    }
    if image.is_empty() {
        errors.push(FieldError::required(format!("{}.image", at()), ""));
    }
    let policy = &container.image_pull_policy;
    if !["", "Always", "IfNotPresent", "Never"].contains(&policy.as_str()) {
        let known = ["Always", "IfNotPresent", "Never"];
        let path = format!("{}.imagePullPolicy", at());
        errors.push(FieldError::not_supported(path, policy, &known));
    }
    for (place, port) in container.ports.iter().enumerate() {
        let path = || format!("{}.ports[{place}]", at());
        check_port(port, &path, errors);
        let same = |other: &ContainerPort| other.name == port.name;
        if is_port_name(&port.name) && container.ports[..place].iter().any(same) {
            errors.push(FieldError::duplicate(format!("{}.name", path()), &port.name));
        }
    }
    check_resources(container, at, errors);
}

fn check_probes(container: &Container, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    for (field, probe) in [
        ("livenessProbe", &container.liveness_probe),
        ("readinessProbe", &container.readiness_probe),
        ("startupProbe", &container.startup_probe),
    ] {
        if let Some(probe) = probe {
            check_probe(probe, field, at, errors);
        }
    }
}

fn check_port(port: &ContainerPort, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if port.container_port == 0 {
        errors.push(FieldError::required(format!("{}.containerPort", at()), ""));
    } else if !is_port_number(port.container_port.into()) {
        let (path, value) = (format!("{}.containerPort", at()), port.container_port.to_string());
        errors.push(FieldError::invalid(path, value, PORT_RANGE));
    }
    if port.host_port != 0 && !is_port_number(port.host_port.into()) {
        let (path, value) = (format!("{}.hostPort", at()), port.host_port.to_string());
        errors.push(FieldError::invalid(path, value, PORT_RANGE));
    }
    if !port.name.is_empty() && !is_port_name(&port.name) {
        let faults = port_name_faults(&port.name);
        let error =
            |why: &String| FieldError::invalid_text(format!("{}.name", at()), &port.name, why);
        errors.extend(faults.iter().map(error));
    }
    if !port.protocol.is_empty() && !PROTOCOLS.contains(&port.protocol.as_str()) {
        let path = format!("{}.protocol", at());
        errors.push(FieldError::not_supported(path, &port.protocol, &PROTOCOLS));
    }
}

fn check_probe(probe: &Probe, field: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    check_handlers(probe, &|| format!("{}.{field}", at()), errors);
    probe_targets::check_asked(probe, &|| format!("{}.{field}", at()), errors);
    for (name, value) in [
        ("initialDelaySeconds", probe.initial_delay_seconds),
        ("timeoutSeconds", probe.timeout_seconds),
        ("periodSeconds", probe.period_seconds),
        ("successThreshold", probe.success_threshold),
        ("failureThreshold", probe.failure_threshold),
    ] {
        if value < 0 {
            not_negative(value, format!("{}.{field}.{name}", at()), errors);
        }
    }
    // 0 means unset; the default is 1.
    if field != "readinessProbe" && ![0, 1].contains(&probe.success_threshold) {
        let path = format!("{}.{field}.successThreshold", at());
        let value = probe.success_threshold.to_string();
        errors.push(FieldError::invalid(path, value, "must be 1"));
    }
}

pub(super) fn check_toleration(
    toleration: &Toleration,
    (path, place): (&str, usize),
    errors: &mut Vec<FieldError>,
) {
    let at = |field: &str| format!("{path}.tolerations[{place}].{field}");
    let Toleration { key, operator, value, effect, toleration_seconds } = toleration;
    if !key.is_empty() && !is_qualified_name(key) {
        check_key(key, &at("key"), errors);
    }
    if key.is_empty() && operator != "Exists" {
        let why = "operator must be Exists when `key` is empty, which means \"match all values and all keys\"";
        errors.push(FieldError::invalid_text(at("operator"), operator, why));
    }
    if toleration_seconds.is_some() && *effect != Some(TaintEffect::NoExecute) {
        let shown = effect.map_or("", TaintEffect::name);
        let why = "effect must be 'NoExecute' when `tolerationSeconds` is set";
        errors.push(FieldError::invalid_text(at("effect"), shown, why));
    }
    match operator.as_str() {
        "" | "Equal" if is_label_value(value) => {}
        "" | "Equal" => check_value(value, &at("operator"), errors),
        "Exists" if value.is_empty() => {}
        "Exists" => {
            let why = "value must be empty when `operator` is 'Exists'";
            errors.push(FieldError::invalid_text(at("operator"), value, why));
        }
        other => {
            let known = ["Equal", "Exists"];
            errors.push(FieldError::not_supported(at("operator"), other, &known));
        }
    }
}

/// Checks a node's taints: each key and effect once.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateNodeTaints`.
pub(crate) fn check_taints(taints: &[Taint], errors: &mut Vec<FieldError>) {
    for (place, taint) in taints.iter().enumerate() {
        let path = || format!("metadata.taints[{place}]");
        if !is_qualified_name(&taint.key) {
            check_key(&taint.key, &format!("{}.key", path()), errors);
        }
        if !is_label_value(&taint.value) {
            check_value(&taint.value, &format!("{}.value", path()), errors);
        }
        let same = |other: &Taint| other.key == taint.key && other.effect == taint.effect;
        if taints[..place].iter().any(same) {
            let Taint { key, value, effect, .. } = taint;
            let (key, value, effect) = (key.as_str(), value.as_str(), effect.name());
            let value = format!(
                "{{\"Key\":{key:?},\"Value\":{value:?},\"Effect\":{effect:?},\"TimeAdded\":null}}"
            );
            let detail = "taints must be unique by key and effect pair".to_owned();
            errors.push(FieldError { value, detail, ..FieldError::duplicate(path(), key) });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod(spec: Value) -> Pod {
        serde_json::from_value(json!({"spec": spec})).expect("a pod")
    }

    fn said(spec: Value) -> Vec<String> {
        let mut errors = Vec::new();
        check(&pod(spec), &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn every_error_of_a_pod_is_told_at_once() {
        assert_eq!(said(json!({})), ["spec.containers: Required value"]);
        let errors = said(json!({"containers": [
            {"name": "c", "image": " nginx ", "ports": [{"containerPort": 70000}]},
            {"name": "c", "resources": {"requests": {"cpu": "2"}, "limits": {"cpu": "1"}}},
        ]}));
        assert_eq!(
            errors,
            [
                "spec.containers[0].ports[0].containerPort: Invalid value: 70000: must be between 1 and 65535, inclusive",
                "spec.containers[1].name: Duplicate value: \"c\"",
                "spec.containers[1].image: Required value",
                "spec.containers[1].resources.requests: Invalid value: \"2\": must be less than or equal to cpu limit of 1",
                "spec.containers[0].image: Invalid value: \" nginx \": must not have leading or trailing whitespace",
            ]
        );
    }

    #[test]
    fn tolerations_must_make_sense() {
        let containers = json!([{"name": "c", "image": "x"}]);
        let errors = said(json!({"containers": containers, "tolerations": [
            {"operator": "Equal"}, {"key": "k", "operator": "Exists", "value": "v"},
            {"key": "k", "tolerationSeconds": 5, "effect": "NoSchedule"},
        ]}));
        assert_eq!(errors.len(), 3);
        assert!(errors[0].starts_with("spec.tolerations[0].operator: Invalid value: \"Equal\""));
    }
}
