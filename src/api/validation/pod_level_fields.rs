//! Validates a pod's service account, gates, groups and resource claims, and its pod-level
//! resources.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodSpec`
//! `validatePodResources` `validatePodResourceClaim` `validateSysctls`.

use serde_json::Value;

use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain, is_user_id};
use crate::api::{PodSpec, Quantity};
use crate::kernel::OrderedSet;

use super::container_resources::check_one;
use super::object_meta::{check_key, no_label, no_subdomain};
use super::{FieldError, items, text};

const SYSCTL: &str = "must have at most 253 characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
/// How the names of huge pages begin.
const HUGE_PAGES: &str = "hugepages-";
/// Resources that a pod can ask for as a whole.
/// Source: kubernetes/component-helpers:resource/helpers.go `SupportedPodLevelResources`.
const OF_PODS: [&str; 3] = ["cpu", HUGE_PAGES, "memory"];

/// Checks the names in the spec of a pod, and its own resources.
pub(super) fn check(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let named = [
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
    for (field, name) in named {
        if !name.is_empty() && !is_dns1123_subdomain(name) {
            no_subdomain(format!("{path}.{field}"), name, errors);
        }
    }
    let mut gates = OrderedSet::new();
    for (place, gate) in spec.scheduling_gates.iter().enumerate() {
        let path = format!("{path}.schedulingGates[{place}]");
        check_key(&gate.name, &path, errors);
        if !gates.insert(&gate.name) {
            errors.push(FieldError::duplicate(path, &gate.name));
        }
    }
    if spec.rest.is_empty() {
        return;
    }
    if let Some(class) = spec.rest.get("runtimeClassName").and_then(Value::as_str) {
        no_subdomain(format!("{path}.runtimeClassName"), class, errors);
    }
    for (place, gate) in items(spec.rest.get("readinessGates")) {
        let path = format!("{path}.readinessGates[{place}].conditionType");
        check_key(text(gate, "conditionType"), &path, errors);
    }
    check_context(spec, path, errors);
    check_claims(spec, path, errors);
    if let Some(own) = spec.rest.get("resources") {
        check_whole(own, spec, &format!("{path}.resources"), errors);
    }
}

/// Groups and settings of the kernel for the whole pod.
fn check_context(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let path = format!("{path}.securityContext");
    for (place, group) in items(spec.rest.at("/securityContext/supplementalGroups")) {
        let group = group.as_i64().unwrap_or(-1);
        if !is_user_id(group) {
            let why = "must be between 0 and 2147483647, inclusive";
            let path = format!("{path}.supplementalGroups[{place}]");
            errors.push(FieldError::invalid(path, group.to_string(), why));
        }
    }
    let mut names = OrderedSet::new();
    for (place, sysctl) in items(spec.rest.at("/securityContext/sysctls")) {
        let (name, path) = (text(sysctl, "name"), format!("{path}.sysctls[{place}].name"));
        if name.is_empty() {
            errors.push(FieldError::required(path, ""));
        } else if !is_sysctl(name) {
            errors.push(FieldError::invalid_text(path, name, SYSCTL));
        } else if !names.insert(name) {
            errors.push(FieldError::duplicate(path, name));
        } else if spec.rest.get("hostIPC") == Some(&Value::Bool(true)) && is_of_ipc(name) {
            let why = "may not be specified when 'hostIPC' is true";
            errors.push(FieldError::invalid_text(path, name, why));
        } else if spec.host_network && name.replace('/', ".").starts_with("net.") {
            let why = "may not be specified when 'hostNetwork' is true";
            errors.push(FieldError::invalid_text(path, name, why));
        }
    }
}

fn is_sysctl(name: &str) -> bool {
    let is_plain = |own: char| own.is_ascii_lowercase() || own.is_ascii_digit();
    let fits = |part: &str| {
        part.starts_with(is_plain)
            && part.ends_with(is_plain)
            && part.chars().all(|own| is_plain(own) || own == '-' || own == '_')
    };
    name.len() <= 253 && name.split(['.', '/']).all(fits)
}

/// Source: kubernetes/component-helpers:node/util/sysctl/namespace.go.
fn is_of_ipc(name: &str) -> bool {
    let name = name.replace('/', ".");
    name == "kernel.sem"
        || ["kernel.shm", "kernel.msg", "fs.mqueue."].iter().any(|own| name.starts_with(own))
}

/// Devices come from one claim each.
fn check_claims(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let mut names = OrderedSet::new();
    for (place, claim) in items(spec.rest.get("resourceClaims")) {
        let (name, path) = (text(claim, "name"), format!("{path}.resourceClaims[{place}]"));
        if name.is_empty() {
            errors.push(FieldError::required(format!("{path}.name"), ""));
        } else if !names.insert(name) {
            errors.push(FieldError::duplicate(format!("{path}.name"), name));
        } else if !is_dns1123_label(name) {
            no_label(format!("{path}.name"), name, errors);
        }
        let ways = ["resourceClaimName", "resourceClaimTemplateName"];
        for way in ways.iter().filter(|way| claim.get(way).is_some()) {
            let named = text(claim, way);
            if !is_dns1123_subdomain(named) {
                no_subdomain(format!("{path}.{way}"), named, errors);
            }
        }
        let why = match ways.iter().filter(|way| claim.get(way).is_some()).count() {
            0 => "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`",
            1 => continue,
            _ => {
                "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified"
            }
        };
        errors.push(FieldError::invalid(path, claim.to_string(), why));
    }
}

/// What a pod asks for as a whole has room for all its containers.
///
/// Simplified: of the containers those that run together are added up, without sidecars.
/// Source: as above, `validatePodResourceConsistency`.
fn check_whole(own: &Value, spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let list = |field: &str| -> Vec<(&str, Quantity)> {
        let amounts = own.get(field).and_then(Value::as_object).into_iter().flatten();
        let amount = |value: &Value| {
            value.as_str().map_or_else(|| value.to_string().parse(), str::parse).ok()
        };
        amounts.filter_map(|(name, value)| Some((name.as_str(), amount(value)?))).collect()
    };
    let (requests, limits) = (list("requests"), list("limits"));
    for (field, amounts) in [("requests", &requests), ("limits", &limits)] {
        for (name, amount) in amounts {
            let at = || format!("{path}.{field}[{name}]");
            if OF_PODS.contains(name) || name.starts_with(HUGE_PAGES) {
                check_one(name, amount, &at, errors);
            } else {
                errors.push(FieldError::not_supported(at(), name, &OF_PODS));
            }
        }
    }
    if own.get("claims").is_some() {
        let why = "claims may not be set for Resources at pod-level";
        errors.push(FieldError::forbidden(format!("{path}.claims"), why));
    }
    for (name, request) in &requests {
        let limit = limits.iter().find(|(own, _)| own == name);
        if let Some((_, limit)) = limit.filter(|(_, limit)| request > limit) {
            let why = format!("must be less than or equal to {name} limit of {limit}");
            let path = format!("{path}.requests");
            errors.push(FieldError::invalid_text(path, &request.to_string(), &why));
        }
        let asked = spec.containers.iter().filter_map(|it| it.resources.requests.get(*name));
        let Some(sum) = asked.copied().reduce(Quantity::plus) else { continue };
        if sum > *request {
            let why =
                format!("must be greater than or equal to aggregate container requests of {sum}");
            let path = format!("{path}.requests[{name}]");
            errors.push(FieldError::invalid_text(path, &request.to_string(), &why));
        }
    }
    for (place, container) in spec.containers.iter().enumerate() {
        for (name, most) in &limits {
            let limit = container.resources.limits.get(*name).filter(|limit| *limit > most);
            if let Some(limit) = limit {
                let why = format!("must be less than or equal to pod limits of {most}");
                let path = format!("{path}.containers[{place}][{name}].limits");
                errors.push(FieldError::invalid_text(path, &limit.to_string(), &why));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::{Kind, Object, validation};

    #[test]
    fn what_a_pod_names_must_be_names() {
        let claim = json!({"accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "1Gi"}}});
        let scratch = |metadata: Value| {
            json!([{"name": "v", "ephemeral": {
                "volumeClaimTemplate": {"metadata": metadata, "spec": claim}}}])
        };
        let said = |name: &str, field: &str, value: Value| -> Vec<String> {
            let resources = json!({"requests": {"cpu": "500m"}, "limits": {"cpu": "1"}});
            let mut spec =
                json!({"containers": [{"name": "c", "image": "x", "resources": resources}]});
            spec[field] = value;
            let json = json!({"metadata": {"name": name, "namespace": "default"}, "spec": spec});
            let mut pod = Object::from_json(Kind::Pod, json).expect("a pod");
            pod.complete();
            validation::create(&pod).iter().map(ToString::to_string).collect()
        };
        assert_eq!(said("p", "volumes", scratch(json!({"labels": {"a": "b"}}))), [""; 0]);
        assert_eq!(said("p", "resources", json!({"requests": {"cpu": "1"}})), [""; 0]);
        let long = "p".repeat(253);
        for (name, field, value, wanted) in [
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
            ("p", "volumes", scratch(json!({"name": "own"})), "metadata.name: Forbidden: cannot"),
            (&long, "volumes", scratch(json!({})), "must be no more than 253 characters"),
        ] {
            let errors = said(name, field, value);
            assert!(errors.iter().any(|own| own.contains(wanted)), "{field}: {errors:?}");
        }
    }
}
