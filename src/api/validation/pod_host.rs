//! Validates a pod's hostnames, and the process and user namespaces that it shares with its node.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodSpec`
//! `ValidateHostAliases` `validateHostUsers`.

use serde_json::Value;

use crate::api::PodSpec;
use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain};
use crate::api::priority_class::check_preemption_policy;

use super::object_meta::{no_label, no_subdomain};
use super::pod_dns::{check_dns, check_ip};
use super::{FieldError, items};

/// Longest name of a machine, in Linux \[bytes\].
const HOSTNAME_LENGTH_MAX: usize = 64;

/// Checks names, DNS and namespaces of a pod.
pub(super) fn check_host(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    if spec.rest.is_empty() {
        return;
    }
    let text = |field: &str| spec.rest.get(field).and_then(Value::as_str).unwrap_or("");
    let is = |field: &str, value: bool| spec.rest.get(field) == Some(&value.into());
    for field in ["hostname", "subdomain"] {
        let name = text(field);
        if !name.is_empty() && !is_dns1123_label(name) {
            no_label(format!("{path}.{field}"), name, errors);
        }
    }
    for (place, alias) in items(spec.rest.get("hostAliases")) {
        let path = |field: &str| format!("{path}.hostAliases[{place}].{field}");
        check_ip(alias["ip"].as_str().unwrap_or(""), path("ip"), errors);
        for (place, name) in items(alias.get("hostnames")) {
            let name = name.as_str().unwrap_or("");
            if !is_dns1123_subdomain(name) {
                let path = path(&format!("hostnames[{place}]"));
                no_subdomain(path, name, errors);
            }
        }
    }
    check_dns(text("dnsPolicy"), spec.rest.get("dnsConfig"), path, errors);
    check_preemption_policy(
        text("preemptionPolicy"),
        || format!("{path}.preemptionPolicy"),
        errors,
    );
    if is("hostUsers", false) {
        // Upstream writes two of them with capitals.
        let shared = [
            ("hostNetwork", spec.host_network),
            ("HostPID", is("hostPID", true)),
            ("HostIPC", is("hostIPC", true)),
        ];
        for (field, _) in shared.iter().filter(|(_, shares)| *shares) {
            let why = "when `hostUsers` is false";
            errors.push(FieldError::forbidden(format!("{path}.{field}"), why));
        }
    }
    if is("shareProcessNamespace", true) && is("hostPID", true) {
        let path = format!("{path}.securityContext.shareProcessNamespace");
        let why = "ShareProcessNamespace and HostPID cannot both be enabled";
        errors.push(FieldError::invalid(path, "true", why));
    }
    check_override(spec, path, errors);
}

/// Checks the name that a pod gives itself in place of its own.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validatePodHostName`.
fn check_override(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let Some(name) = spec.rest.get("hostnameOverride").and_then(Value::as_str) else { return };
    let path = || format!("{path}.hostnameOverride");
    if spec.rest.get("setHostnameAsFQDN") == Some(&true.into()) {
        let why = "may not be specified when setHostnameAsFQDN is true";
        errors.push(FieldError::forbidden(path(), why));
    }
    if spec.host_network {
        let why = "may not be specified when hostNetwork is true";
        errors.push(FieldError::forbidden(path(), why));
    }
    if name.len() > HOSTNAME_LENGTH_MAX {
        errors.push(FieldError::too_long(path(), HOSTNAME_LENGTH_MAX));
    }
    if !is_dns1123_subdomain(name) {
        no_subdomain(path(), name, errors);
    }
}
