//! Validates pod specs (containers, ports, resources, probes, tolerations) and pod updates.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go.

use serde_json::{Value, json};

use crate::api::name_syntax::{
    is_dns1123_label, is_dns1123_subdomain, is_label_value, is_port_name, is_port_number,
    is_qualified_name, port_name_errors,
};
use crate::api::pod::{ContainerPort, Probe, RestartPolicy};
use crate::api::{Container, Pod, PodSpec, Taint, TaintEffect, Toleration};

use super::affinity::{check_affinity, check_topology_spread};
use super::container_handlers::check_hooks;
use super::container_resources::{check_overhead, check_resources};
use super::env::check_environment;
use super::host_ports::check_host_port_conflicts;
use super::pod_cross_field::{
    check_handlers, check_host_ports, check_init_container, check_volumes,
};
use super::pod_host::check_host_settings;
use super::pod_volumes::check_ephemeral_claim_names;
use super::security_annotations::{check_annotations_match_fields, check_profiles};
use super::security_context::check_security_contexts;
use super::windows_pods::check_os;
use super::{container_fields, pod_level_fields, probe_targets};
use crate::validation::object_meta::{
    check_dns_label, check_dns_subdomain, check_label_key, check_label_value, check_labels,
};
use crate::validation::{FieldError, check_non_negative, indexed_items, str_field};

pub(crate) const PROTOCOLS: [&str; 3] = ["SCTP", "TCP", "UDP"];
pub(crate) const PORT_RANGE: &str = "must be between 1 and 65535, inclusive";
/// The annotation that marks the mirror pod of a static pod.
pub(crate) const MIRROR: &str = "kubernetes.io/config.mirror";
/// Pods with a lower deletion cost are deleted first.
const DELETION_COST: &str = "controller.kubernetes.io/pod-deletion-cost";

pub(crate) fn check_pod(pod: &Pod, errors: &mut Vec<FieldError>) {
    check_annotations(pod, errors);
    check_profiles(&pod.metadata.annotations, &pod.spec, "metadata.annotations", errors);
    check_spec(&pod.spec, "spec", errors);
    check_images(&pod.spec, errors);
    check_token_projections(&pod.spec, errors);
    check_ephemeral_claim_names(pod, errors);
    check_create_only_rules(&pod.spec, errors);
    check_annotations_match_fields(pod, errors);
}

/// Validates the annotations that Kubernetes interprets.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
/// `ValidatePodSpecificAnnotations`, pkg/apis/core/helper/helpers.go
/// `GetDeletionCostFromPodAnnotations`.
pub(crate) fn check_annotations(pod: &Pod, errors: &mut Vec<FieldError>) {
    let annotations = &pod.metadata.annotations;
    let path = |key: &str| format!("metadata.annotations[{key}]");
    if let Some(value) = annotations.get(MIRROR)
        && pod.spec.node_name.is_empty()
    {
        let detail = "must set spec.nodeName if mirror pod annotation is set";
        errors.push(FieldError::invalid_text(path(MIRROR), value, detail));
    }
    if let Some(cost) = annotations.get(DELETION_COST) {
        let non_canonical = cost.starts_with('+') || cost.starts_with('0') && cost != "0";
        if non_canonical || cost.parse::<i32>().is_err() {
            let detail = "must be a 32bit integer";
            errors.push(FieldError::invalid_text(path(DELETION_COST), cost, detail));
        }
    }
}

/// The rules that apply only to new pods, not to templates.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodCreate`,
/// plugin/pkg/admission/runtimeclass/admission.go `validateOverhead`.
fn check_create_only_rules(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    if !spec.node_name.is_empty() && !spec.scheduling_gates.is_empty() {
        let detail = "cannot be set until all schedulingGates have been cleared";
        errors.push(FieldError::forbidden("spec.nodeName", detail));
    }
    if spec.rest.get("ephemeralContainers").is_some_and(|list| list != &json!([])) {
        errors.push(FieldError::forbidden("spec.ephemeralContainers", "cannot be set on create"));
    }
    if !spec.overhead.is_empty() && spec.rest.get("runtimeClassName").is_none() {
        let detail = "Pod Overhead set without corresponding RuntimeClass defined Overhead";
        errors.push(FieldError::forbidden("spec.overhead", detail));
    }
}

/// Rejects leading or trailing whitespace in image names. Templates are exempt, because they have always been
/// allowed to use a space as a placeholder.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateContainerOnlyForPod`.
pub(crate) fn check_images(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    for (list, containers) in
        [("containers", &spec.containers), ("initContainers", &spec.init_containers)]
    {
        for (index, container) in containers.iter().enumerate() {
            if container.image.trim() != container.image {
                let detail = "must not have leading or trailing whitespace";
                let path = format!("spec.{list}[{index}].image");
                errors.push(FieldError::invalid_text(path, &container.image, detail));
            }
        }
    }
    check_image_volumes(spec, errors);
}

/// An image volume needs a reference. Templates are exempt, because it may be added later.
fn check_image_volumes(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    for (index, volume) in indexed_items(spec.rest.get("volumes")) {
        if volume.get("image").is_some_and(|image| str_field(image, "reference").is_empty()) {
            let path = format!("spec.volumes[{index}].image.reference");
            errors.push(FieldError::required(path, ""));
        }
    }
}

/// A projected service account token requires `serviceAccountName`.
pub(crate) fn check_token_projections(spec: &PodSpec, errors: &mut Vec<FieldError>) {
    if !spec.service_account_name.is_empty() {
        return;
    }
    for (volume, index) in spec.volumes.iter().zip(0..) {
        let sources = volume.projected.iter().flat_map(|projected| &projected.sources);
        let tokens =
            sources.enumerate().filter(|(_, source)| source.service_account_token.is_some());
        for (source, _) in tokens {
            let path =
                format!("spec.volumes[{index}].projected.sources[{source}].serviceAccountToken");
            let detail = "must not be specified when serviceAccountName is not set";
            errors.push(FieldError::forbidden(path, detail));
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
    check_host_port_conflicts(spec, path, errors);
    check_host_settings(spec, path, errors);
    check_os(spec, path, errors);
    if !spec.overhead.is_empty() {
        check_overhead(&spec.overhead, &format!("{path}.overhead"), errors);
    }
    let valid_range = 1..=i64::from(i32::MAX);
    if spec.active_deadline_seconds.is_some_and(|seconds| !valid_range.contains(&seconds)) {
        let value = spec.active_deadline_seconds.unwrap_or(0).to_string();
        let detail = "must be between 1 and 2147483647, inclusive";
        errors.push(FieldError::invalid(format!("{path}.activeDeadlineSeconds"), value, detail));
    }
    if !spec.node_name.is_empty() && !is_dns1123_subdomain(&spec.node_name) {
        let path = format!("{path}.nodeName");
        check_dns_subdomain(path, &spec.node_name, errors);
    }
    if !spec.node_selector.is_empty() {
        check_labels(&spec.node_selector, &format!("{path}.nodeSelector"), errors);
    }
    for (index, toleration) in spec.tolerations.iter().enumerate() {
        check_toleration(toleration, (path, index), errors);
    }
    pod_level_fields::check_pod_level_fields(spec, path, errors);
    check_topology_spread(spec, path, errors);
    check_affinity(spec, path, errors);
    check_security_contexts(spec, path, errors);
}

fn check_containers(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    for (list, containers) in
        [("initContainers", &spec.init_containers), ("containers", &spec.containers)]
    {
        for (index, container) in containers.iter().enumerate() {
            let at = || format!("{path}.{list}[{index}]");
            let earlier = containers[..index].iter();
            let others = if list == "initContainers" { spec.containers.iter() } else { [].iter() };
            let mut siblings = earlier.chain(others);
            if !container.name.is_empty() && siblings.any(|other| other.name == container.name) {
                errors.push(FieldError::duplicate(format!("{}.name", at()), &container.name));
            }
            check_container(container, &at, errors);
            let raw = spec.rest.get(list).and_then(|items| items.get(index));
            check_environment(container, raw, &at, errors);
            let os = spec.rest.at("/os/name").and_then(Value::as_str).unwrap_or("");
            let grace = spec.termination_grace_period_seconds;
            check_hooks(container, grace, os, raw, &at, errors);
            container_fields::check_raw_fields((container, spec), raw, &at, errors);
            if list == "initContainers" {
                check_init_container(container, &at, errors);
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
        check_dns_label(format!("{}.name", at()), name, errors);
    }
    if image.is_empty() {
        errors.push(FieldError::required(format!("{}.image", at()), ""));
    }
    let policy = &container.image_pull_policy;
    if !["", "Always", "IfNotPresent", "Never"].contains(&policy.as_str()) {
        let allowed = ["Always", "IfNotPresent", "Never"];
        let path = format!("{}.imagePullPolicy", at());
        errors.push(FieldError::not_supported(path, policy, &allowed));
    }
    for (index, port) in container.ports.iter().enumerate() {
        let path = || format!("{}.ports[{index}]", at());
        check_port(port, &path, errors);
        let same = |other: &ContainerPort| other.name == port.name;
        if is_port_name(&port.name) && container.ports[..index].iter().any(same) {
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
        let details = port_name_errors(&port.name);
        let error = |detail: &String| {
            FieldError::invalid_text(format!("{}.name", at()), &port.name, detail)
        };
        errors.extend(details.iter().map(error));
    }
    if !port.protocol.is_empty() && !PROTOCOLS.contains(&port.protocol.as_str()) {
        let path = format!("{}.protocol", at());
        errors.push(FieldError::not_supported(path, &port.protocol, &PROTOCOLS));
    }
}

fn check_probe(probe: &Probe, field: &str, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    check_handlers(probe, &|| format!("{}.{field}", at()), errors);
    probe_targets::check_probe_handler(probe, &|| format!("{}.{field}", at()), errors);
    for (name, value) in [
        ("initialDelaySeconds", probe.initial_delay_seconds),
        ("timeoutSeconds", probe.timeout_seconds),
        ("periodSeconds", probe.period_seconds),
        ("successThreshold", probe.success_threshold),
        ("failureThreshold", probe.failure_threshold),
    ] {
        if value < 0 {
            check_non_negative(value, format!("{}.{field}.{name}", at()), errors);
        }
    }
    // 0 means unset; the default is 1.
    if field != "readinessProbe" && ![0, 1].contains(&probe.success_threshold) {
        let path = format!("{}.{field}.successThreshold", at());
        let value = probe.success_threshold.to_string();
        errors.push(FieldError::invalid(path, value, "must be 1"));
    }
}

pub(crate) fn check_toleration(
    toleration: &Toleration,
    (path, index): (&str, usize),
    errors: &mut Vec<FieldError>,
) {
    let at = |field: &str| format!("{path}.tolerations[{index}].{field}");
    let Toleration { key, operator, value, effect, toleration_seconds } = toleration;
    if !key.is_empty() && !is_qualified_name(key) {
        check_label_key(key, &at("key"), errors);
    }
    if key.is_empty() && operator != "Exists" {
        let detail = "operator must be Exists when `key` is empty, which means \"match all values and all keys\"";
        errors.push(FieldError::invalid_text(at("operator"), operator, detail));
    }
    if toleration_seconds.is_some() && *effect != Some(TaintEffect::NoExecute) {
        let name = effect.map_or("", TaintEffect::name);
        let detail = "effect must be 'NoExecute' when `tolerationSeconds` is set";
        errors.push(FieldError::invalid_text(at("effect"), name, detail));
    }
    match operator.as_str() {
        "" | "Equal" if is_label_value(value) => {}
        "" | "Equal" => check_label_value(value, &at("operator"), errors),
        "Exists" if value.is_empty() => {}
        "Exists" => {
            let detail = "value must be empty when `operator` is 'Exists'";
            errors.push(FieldError::invalid_text(at("operator"), value, detail));
        }
        other => {
            let allowed = ["Equal", "Exists"];
            errors.push(FieldError::not_supported(at("operator"), other, &allowed));
        }
    }
}

/// Validates a node's taints, which must be unique by key and effect.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateNodeTaints`.
pub(crate) fn check_taints(taints: &[Taint], errors: &mut Vec<FieldError>) {
    for (index, taint) in taints.iter().enumerate() {
        let path = || format!("metadata.taints[{index}]");
        if !is_qualified_name(&taint.key) {
            check_label_key(&taint.key, &format!("{}.key", path()), errors);
        }
        if !is_label_value(&taint.value) {
            check_label_value(&taint.value, &format!("{}.value", path()), errors);
        }
        let same = |other: &Taint| other.key == taint.key && other.effect == taint.effect;
        if taints[..index].iter().any(same) {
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

    fn make_pod(spec: Value) -> Pod {
        serde_json::from_value(json!({"spec": spec})).expect("a pod")
    }

    fn validation_errors(spec: Value) -> Vec<String> {
        let mut errors = Vec::new();
        check_pod(&make_pod(spec), &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn reports_all_pod_errors_at_once() {
        assert_eq!(validation_errors(json!({})), ["spec.containers: Required value"]);
        let errors = validation_errors(json!({"containers": [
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
    fn rejects_invalid_tolerations() {
        let containers = json!([{"name": "c", "image": "x"}]);
        let errors = validation_errors(json!({"containers": containers, "tolerations": [
            {"operator": "Equal"}, {"key": "k", "operator": "Exists", "value": "v"},
            {"key": "k", "tolerationSeconds": 5, "effect": "NoSchedule"},
        ]}));
        assert_eq!(errors.len(), 3);
        assert!(errors[0].starts_with("spec.tolerations[0].operator: Invalid value: \"Equal\""));
    }
}
