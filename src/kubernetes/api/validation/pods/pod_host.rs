//! Validates a pod's hostnames, and the process and user namespaces that it shares with its node.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodSpec`
//! `ValidateHostAliases` `validateHostUsers`.

use serde_json::Value;

use crate::api::PodSpec;
use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain};
use crate::api::priority_class::check_preemption_policy;

use super::pod_dns::{check_dns, check_ip};
use crate::validation::object_meta::{check_dns_label, check_dns_subdomain};
use crate::validation::{FieldError, indexed_items};

/// The maximum length of a Linux hostname, in bytes.
const HOSTNAME_LENGTH_MAX: usize = 64;

/// Validates a pod's hostnames, DNS settings and host namespaces.
pub(crate) fn check_host_settings(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if spec.rest.is_empty() {
        return;
    }
    let text = |field: &str| spec.rest.get(field).and_then(Value::as_str).unwrap_or("");
    let flag_is = |field: &str, value: bool| spec.rest.get(field) == Some(&value.into());
    for field in ["hostname", "subdomain"] {
        let name = text(field);
        if !name.is_empty() && !is_dns1123_label(name) {
            check_dns_label(format!("{path}.{field}"), name, errors);
        }
    }
    for (index, alias) in indexed_items(spec.rest.get("hostAliases")) {
        let path = |field: &str| format!("{path}.hostAliases[{index}].{field}");
        check_ip(alias["ip"].as_str().unwrap_or(""), path("ip"), errors);
        for (index, name) in indexed_items(alias.get("hostnames")) {
            let name = name.as_str().unwrap_or("");
            if !is_dns1123_subdomain(name) {
                let path = path(&format!("hostnames[{index}]"));
                check_dns_subdomain(path, name, errors);
            }
        }
    }
    check_dns(text("dnsPolicy"), spec.rest.get("dnsConfig"), path, errors);
    check_preemption_policy(
        text("preemptionPolicy"),
        || format!("{path}.preemptionPolicy"),
        errors,
    );
    if flag_is("hostUsers", false) {
        // Upstream capitalizes two of these field names.
        let shared = [
            ("hostNetwork", spec.host_network),
            ("HostPID", flag_is("hostPID", true)),
            ("HostIPC", flag_is("hostIPC", true)),
        ];
        for (field, _) in shared.iter().filter(|(_, shares)| *shares) {
            let detail = "when `hostUsers` is false";
            errors.push(FieldError::forbidden(format!("{path}.{field}"), detail));
        }
    }
    if flag_is("shareProcessNamespace", true) && flag_is("hostPID", true) {
        let path = format!("{path}.securityContext.shareProcessNamespace");
        let detail = "ShareProcessNamespace and HostPID cannot both be enabled";
        errors.push(FieldError::invalid(path, "true", detail));
    }
    check_hostname_override(spec, path, errors);
}

/// Validates `hostnameOverride`.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validatePodHostName`.
fn check_hostname_override(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let Some(name) = spec.rest.get("hostnameOverride").and_then(Value::as_str) else { return };
    let path = || format!("{path}.hostnameOverride");
    if spec.rest.get("setHostnameAsFQDN") == Some(&true.into()) {
        let detail = "may not be specified when setHostnameAsFQDN is true";
        errors.push(FieldError::forbidden(path(), detail));
    }
    if spec.host_network {
        let detail = "may not be specified when hostNetwork is true";
        errors.push(FieldError::forbidden(path(), detail));
    }
    if name.len() > HOSTNAME_LENGTH_MAX {
        errors.push(FieldError::too_long(path(), HOSTNAME_LENGTH_MAX));
    }
    if !is_dns1123_subdomain(name) {
        check_dns_subdomain(path(), name, errors);
    }
}
