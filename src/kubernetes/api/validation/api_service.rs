//! Validates APIServices.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::name_syntax::{is_dns1035_label, is_dns1123_subdomain, is_port_number};

use super::object_meta::{DNS1035_ERROR, check_dns_subdomain};
use super::pods::pod::PORT_RANGE;
use super::{FieldError, str_field};

/// Source: kubernetes/kube-aggregator:pkg/apis/apiregistration/validation/validation.go
/// `ValidateAPIService`.
pub(super) fn check_api_service(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = object.at("/spec").unwrap_or(&Value::Null);
    let (group, version) = (str_field(spec, "group"), str_field(spec, "version"));
    let (name, expected) = (&object.metadata.name, format!("{version}.{group}"));
    if *name != expected {
        let detail = format!("must be `spec.version+\".\"+spec.group`: {expected:?}");
        errors.push(FieldError::invalid_text("metadata.name", name, &detail));
    }
    if group.is_empty() && version != "v1" {
        let detail = "only v1 may have an empty group and it better be legacy kube";
        errors.push(FieldError::required("spec.group", detail));
    } else if !group.is_empty() && !is_dns1123_subdomain(group) {
        check_dns_subdomain("spec.group", group, errors);
    }
    if !is_dns1035_label(version) {
        errors.push(FieldError::invalid_text("spec.version", version, DNS1035_ERROR));
    }
    for (field, max) in [("groupPriorityMinimum", 20_000), ("versionPriority", 1000)] {
        let value = spec.get(field).and_then(Value::as_i64).unwrap_or(0);
        if !(1..=max).contains(&value) {
            let detail = format!("must be positive and less than {max}");
            errors.push(FieldError::invalid(format!("spec.{field}"), value.to_string(), &detail));
        }
    }
    let skip_verify = spec.get("insecureSkipTLSVerify") == Some(&Value::Bool(true));
    let Some(service) = spec.get("service") else {
        if skip_verify {
            let detail = "local APIServices may not have insecureSkipTLSVerify";
            errors.push(FieldError::invalid("spec.insecureSkipTLSVerify", "true", detail));
        }
        return;
    };
    for field in ["namespace", "name"] {
        if str_field(service, field).is_empty() {
            errors.push(FieldError::required(format!("spec.service.{field}"), ""));
        }
    }
    let port = service.get("port").and_then(Value::as_i64);
    if let Some(port) = port.filter(|port| !is_port_number(*port)) {
        let detail = format!("port is not valid: {PORT_RANGE}");
        errors.push(FieldError::invalid("spec.service.port", port.to_string(), &detail));
    }
    if skip_verify && !str_field(spec, "caBundle").is_empty() {
        let detail = "may not be true if caBundle is present";
        errors.push(FieldError::invalid("spec.insecureSkipTLSVerify", "true", detail));
    }
}
