//! Validates a pod's service account, gates, groups and resource claims, and its pod-level
//! resources.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodSpec`
//! `validatePodResources` `validatePodResourceClaim` `validateSysctls`.

use serde_json::Value;

use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain, is_user_id};
use crate::api::{PodSpec, Quantity};
use crate::kernel::OrderedSet;

use super::container_resources::check_resource_quantity;
use crate::validation::object_meta::{check_dns_label, check_dns_subdomain, check_label_key};
use crate::validation::{FieldError, indexed_items, str_field};

const INVALID_SYSCTL: &str = "must have at most 253 characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
const HUGE_PAGES_PREFIX: &str = "hugepages-";
/// The resources that can be set at pod level.
/// Source: kubernetes/component-helpers:resource/helpers.go `SupportedPodLevelResources`.
const POD_LEVEL_RESOURCES: [&str; 3] = ["cpu", HUGE_PAGES_PREFIX, "memory"];

/// Validates the names in a pod spec and its pod-level resources.
pub(crate) fn check_pod_level_fields(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let names = [
        ("serviceAccountName", spec.service_account_name.as_str()),
        ("priorityClassName", spec.priority_class_name.as_str()),
        (
            "serviceAccount",
            spec.rest
                .get("serviceAccount")
                .and_then(Value::as_str)
                .filter(|_| spec.service_account_name.is_empty())
                .unwrap_or(""),
        ),
    ];
    for (field, name) in names {
        if !name.is_empty() && !is_dns1123_subdomain(name) {
            check_dns_subdomain(format!("{path}.{field}"), name, errors);
        }
    }
    let mut gates = OrderedSet::new();
    for (index, gate) in spec.scheduling_gates.iter().enumerate() {
        let path = format!("{path}.schedulingGates[{index}]");
        check_label_key(&gate.name, &path, errors);
        if !gates.insert(&gate.name) {
            errors.push(FieldError::duplicate(path, &gate.name));
        }
    }
    if spec.rest.is_empty() {
        return;
    }
    if let Some(class) = spec.rest.get("runtimeClassName").and_then(Value::as_str) {
        check_dns_subdomain(format!("{path}.runtimeClassName"), class, errors);
    }
    for (index, gate) in indexed_items(spec.rest.get("readinessGates")) {
        let path = format!("{path}.readinessGates[{index}].conditionType");
        check_label_key(str_field(gate, "conditionType"), &path, errors);
    }
    check_groups_and_sysctls(spec, path, errors);
    check_resource_claims(spec, path, errors);
    if let Some(resources) = spec.rest.get("resources") {
        check_pod_resources(resources, spec, &format!("{path}.resources"), errors);
    }
}

fn check_groups_and_sysctls(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let path = format!("{path}.securityContext");
    for (index, group) in indexed_items(spec.rest.at("/securityContext/supplementalGroups")) {
        let group = group.as_i64().unwrap_or(-1);
        if !is_user_id(group) {
            let detail = "must be between 0 and 2147483647, inclusive";
            let path = format!("{path}.supplementalGroups[{index}]");
            errors.push(FieldError::invalid(path, group.to_string(), detail));
        }
    }
    let mut names = OrderedSet::new();
    for (index, sysctl) in indexed_items(spec.rest.at("/securityContext/sysctls")) {
        let (name, path) = (str_field(sysctl, "name"), format!("{path}.sysctls[{index}].name"));
        if name.is_empty() {
            errors.push(FieldError::required(path, ""));
        } else if !is_valid_sysctl_name(name) {
            errors.push(FieldError::invalid_text(path, name, INVALID_SYSCTL));
        } else if !names.insert(name) {
            errors.push(FieldError::duplicate(path, name));
        } else if spec.rest.get("hostIPC") == Some(&Value::Bool(true)) && is_ipc_sysctl(name) {
            let detail = "may not be specified when 'hostIPC' is true";
            errors.push(FieldError::invalid_text(path, name, detail));
        } else if spec.host_network && name.replace('/', ".").starts_with("net.") {
            let detail = "may not be specified when 'hostNetwork' is true";
            errors.push(FieldError::invalid_text(path, name, detail));
        }
    }
}

fn is_valid_sysctl_name(name: &str) -> bool {
    let is_alphanumeric = |ch: char| ch.is_ascii_lowercase() || ch.is_ascii_digit();
    let is_valid_segment = |part: &str| {
        part.starts_with(is_alphanumeric)
            && part.ends_with(is_alphanumeric)
            && part.chars().all(|ch| is_alphanumeric(ch) || ch == '-' || ch == '_')
    };
    name.len() <= 253 && name.split(['.', '/']).all(is_valid_segment)
}

/// Source: kubernetes/component-helpers:node/util/sysctl/namespace.go.
fn is_ipc_sysctl(name: &str) -> bool {
    let name = name.replace('/', ".");
    name == "kernel.sem"
        || ["kernel.shm", "kernel.msg", "fs.mqueue."].iter().any(|prefix| name.starts_with(prefix))
}

/// Checks that each resource claim has a unique name and exactly one source.
fn check_resource_claims(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let mut names = OrderedSet::new();
    for (index, claim) in indexed_items(spec.rest.get("resourceClaims")) {
        let (name, path) = (str_field(claim, "name"), format!("{path}.resourceClaims[{index}]"));
        if name.is_empty() {
            errors.push(FieldError::required(format!("{path}.name"), ""));
        } else if !names.insert(name) {
            errors.push(FieldError::duplicate(format!("{path}.name"), name));
        } else if !is_dns1123_label(name) {
            check_dns_label(format!("{path}.name"), name, errors);
        }
        let fields = ["resourceClaimName", "resourceClaimTemplateName"];
        for field in fields.iter().filter(|field| claim.get(field).is_some()) {
            let source = str_field(claim, field);
            if !is_dns1123_subdomain(source) {
                check_dns_subdomain(format!("{path}.{field}"), source, errors);
            }
        }
        let detail = match fields.iter().filter(|field| claim.get(field).is_some()).count() {
            0 => "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`",
            1 => continue,
            _ => {
                "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified"
            }
        };
        errors.push(FieldError::invalid(path, claim.to_string(), detail));
    }
}

/// Checks that the pod-level resources cover those of all containers.
///
/// Simplified: only regular containers are summed, not sidecars.
/// Source: as above, `validatePodResourceConsistency`.
fn check_pod_resources(
    resources: &Value,
    spec: &PodSpec,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let list = |field: &str| -> Vec<(&str, Quantity)> {
        let amounts = resources.get(field).and_then(Value::as_object).into_iter().flatten();
        let amount = |value: &Value| {
            value.as_str().map_or_else(|| value.to_string().parse(), str::parse).ok()
        };
        amounts.filter_map(|(name, value)| Some((name.as_str(), amount(value)?))).collect()
    };
    let (requests, limits) = (list("requests"), list("limits"));
    for (field, amounts) in [("requests", &requests), ("limits", &limits)] {
        for (name, amount) in amounts {
            let field_path = || format!("{path}.{field}[{name}]");
            if POD_LEVEL_RESOURCES.contains(name) || name.starts_with(HUGE_PAGES_PREFIX) {
                check_resource_quantity(name, amount, &field_path, errors);
            } else {
                errors.push(FieldError::not_supported(field_path(), name, &POD_LEVEL_RESOURCES));
            }
        }
    }
    if resources.get("claims").is_some() {
        let detail = "claims may not be set for Resources at pod-level";
        errors.push(FieldError::forbidden(format!("{path}.claims"), detail));
    }
    for (name, request) in &requests {
        let limit = limits.iter().find(|(resource, _)| resource == name);
        if let Some((_, limit)) = limit.filter(|(_, limit)| request > limit) {
            let detail = format!("must be less than or equal to {name} limit of {limit}");
            let path = format!("{path}.requests");
            errors.push(FieldError::invalid_text(path, &request.to_string(), &detail));
        }
        let amounts =
            spec.containers.iter().filter_map(|container| container.resources.requests.get(*name));
        let Some(sum) = amounts.copied().reduce(Quantity::plus) else { continue };
        if sum > *request {
            let detail =
                format!("must be greater than or equal to aggregate container requests of {sum}");
            let path = format!("{path}.requests[{name}]");
            errors.push(FieldError::invalid_text(path, &request.to_string(), &detail));
        }
    }
    for (index, container) in spec.containers.iter().enumerate() {
        for (name, max) in &limits {
            let limit = container.resources.limits.get(*name).filter(|limit| *limit > max);
            if let Some(limit) = limit {
                let detail = format!("must be less than or equal to pod limits of {max}");
                let path = format!("{path}.containers[{index}][{name}].limits");
                errors.push(FieldError::invalid_text(path, &limit.to_string(), &detail));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::{Kind, Object, validation};

    #[test]
    fn invalid_pod_level_fields_are_rejected() {
        let claim = json!({"accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "1Gi"}}});
        let ephemeral = |metadata: Value| {
            json!([{"name": "v", "ephemeral": {
                "volumeClaimTemplate": {"metadata": metadata, "spec": claim}}}])
        };
        let validate = |name: &str, field: &str, value: Value| -> Vec<String> {
            let resources = json!({"requests": {"cpu": "500m"}, "limits": {"cpu": "1"}});
            let mut spec =
                json!({"containers": [{"name": "c", "image": "x", "resources": resources}]});
            spec[field] = value;
            let json = json!({"metadata": {"name": name, "namespace": "default"}, "spec": spec});
            let mut pod = Object::from_json(Kind::Pod, json).expect("a pod");
            pod.complete();
            validation::validate_create(&pod).iter().map(ToString::to_string).collect()
        };
        assert_eq!(validate("p", "volumes", ephemeral(json!({"labels": {"a": "b"}}))), [""; 0]);
        assert_eq!(validate("p", "resources", json!({"requests": {"cpu": "1"}})), [""; 0]);
        let long = "p".repeat(253);
        for (name, field, value, expected) in [
            ("p", "serviceAccountName", json!("My_App"), "a lowercase RFC 1123 subdomain"),
            ("p", "priorityClassName", json!("Very High"), "a lowercase RFC 1123 subdomain"),
            ("p", "schedulingGates", json!([{"name": ""}]), "name part must be non-empty"),
            ("p", "resources", json!({"requests": {"cpu": "100m"}}), "aggregate container"),
            ("p", "resources", json!({"limits": {"cpu": "600m"}}), "pod limits of 600m"),
            (
                "p",
                "resources",
                json!({"limits": {"pids": "9"}}),
                "\"cpu\", \"hugepages-\", \"memory\"",
            ),
            ("p", "resourceClaims", json!([{"name": "gpu"}]), "must specify one of"),
            ("p", "securityContext", json!({"supplementalGroups": [-1]}), "between 0 and"),
            ("p", "tolerations", json!([{"key": "a b", "operator": "Exists"}]), "name part must"),
            ("p", "volumes", ephemeral(json!({"name": "own"})), "metadata.name: Forbidden: cannot"),
            (&long, "volumes", ephemeral(json!({})), "must be no more than 253 characters"),
        ] {
            let errors = validate(name, field, value);
            assert!(errors.iter().any(|error| error.contains(expected)), "{field}: {errors:?}");
        }
    }
}
