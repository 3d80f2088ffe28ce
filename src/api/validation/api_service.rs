//! Validates APIServices.

use serde_json::Value;

use crate::api::Stored;
use crate::api::name_syntax::{is_dns1035_label, is_dns1123_subdomain, is_port_number};

use super::object_meta::{DNS1035, no_subdomain};
use super::pod::PORT_RANGE;
use super::{FieldError, text};

/// Checks an API that another server answers for.
///
/// Source: kubernetes/kube-aggregator:pkg/apis/apiregistration/validation/validation.go
/// `ValidateAPIService`.
pub(super) fn check_api_service(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    let (group, version) = (text(spec, "group"), text(spec, "version"));
    let (name, wanted) = (&own.metadata.name, format!("{version}.{group}"));
    if *name != wanted {
        let why = format!("must be `spec.version+\".\"+spec.group`: {wanted:?}");
        errors.push(FieldError::invalid_text("metadata.name", name, &why));
    }
    if group.is_empty() && version != "v1" {
        let why = "only v1 may have an empty group and it better be legacy kube";
        errors.push(FieldError::required("spec.group", why));
    } else if !group.is_empty() && !is_dns1123_subdomain(group) {
        no_subdomain("spec.group", group, errors);
    }
    if !is_dns1035_label(version) {
        errors.push(FieldError::invalid_text("spec.version", version, DNS1035));
    }
    for (field, most) in [("groupPriorityMinimum", 20_000), ("versionPriority", 1000)] {
        let value = spec.get(field).and_then(Value::as_i64).unwrap_or(0);
        if !(1..=most).contains(&value) {
            let why = format!("must be positive and less than {most}");
            errors.push(FieldError::invalid(format!("spec.{field}"), value.to_string(), &why));
        }
    }
    let skips = spec.get("insecureSkipTLSVerify") == Some(&Value::Bool(true));
    let Some(service) = spec.get("service") else {
        if skips {
            let why = "local APIServices may not have insecureSkipTLSVerify";
            errors.push(FieldError::invalid("spec.insecureSkipTLSVerify", "true", why));
        }
        return;
    };
    for field in ["namespace", "name"] {
        if text(service, field).is_empty() {
            errors.push(FieldError::required(format!("spec.service.{field}"), ""));
        }
    }
    let port = service.get("port").and_then(Value::as_i64);
    if let Some(port) = port.filter(|own| !is_port_number(*own)) {
        let why = format!("port is not valid: {PORT_RANGE}");
        errors.push(FieldError::invalid("spec.service.port", port.to_string(), &why));
    }
    if skips && !text(spec, "caBundle").is_empty() {
        let why = "may not be true if caBundle is present";
        errors.push(FieldError::invalid("spec.insecureSkipTLSVerify", "true", why));
    }
}
