//! Validates APIServices, RuntimeClasses and CertificateSigningRequests.

use serde_json::Value;

use crate::api::Stored;
use crate::api::name_syntax::{
    dns1123_label_faults, dns1123_subdomain_faults, is_dns1035_label, is_dns1123_label,
    is_dns1123_subdomain, is_port_number,
};

use super::object_meta::{DNS1035, no_label, no_subdomain};
use super::pod::PORT_RANGE;
use super::{FieldError, items, text};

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

/// Checks what a certificate is asked for.
///
/// Simplified: the request itself is not read.
/// Source: kubernetes/kubernetes:pkg/apis/certificates/validation/validation.go.
pub(super) fn check_certificate_request(own: &Stored, errors: &mut Vec<FieldError>) {
    if items(own.at("/spec/usages")).next().is_none() {
        errors.push(FieldError::required("spec.usages", "usages must be provided"));
    }
    let signer = own.at("/spec/signerName").and_then(Value::as_str).unwrap_or("");
    check_signer(signer, "spec.signerName", errors);
}

/// Checks how a runtime is called.
///
/// Source: kubernetes/kubernetes:pkg/apis/node/validation/validation.go `ValidateRuntimeClass`.
pub(super) fn check_runtime_class(own: &Stored, errors: &mut Vec<FieldError>) {
    let handler = own.at("/handler").and_then(Value::as_str).unwrap_or("");
    if !is_dns1123_label(handler) {
        no_label("handler", handler, errors);
    }
}

/// Checks the name of somebody who signs certificates: `example.com/serving`.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/names.go `ValidateSignerName`.
pub(super) fn check_signer(signer: &str, path: &str, errors: &mut Vec<FieldError>) {
    if signer.is_empty() {
        return errors.push(FieldError::required(path, ""));
    }
    let Some((domain, name)) = signer.split_once('/').filter(|(_, name)| !name.contains('/'))
    else {
        let why = "must be a fully qualified domain and path of the form 'example.com/signer-name'";
        return errors.push(FieldError::invalid_text(path, signer, why));
    };
    for (part, faults_of) in [
        (domain, dns1123_label_faults as fn(&str) -> Vec<String>),
        (name, dns1123_subdomain_faults),
    ] {
        let wrong = part.split('.').find(|label| !faults_of(label).is_empty());
        for fault in wrong.map(faults_of).unwrap_or_default() {
            let why = format!("validating label {:?}: {fault}", wrong.unwrap_or_default());
            errors.push(FieldError::invalid_text(path, part, &why));
        }
    }
    if !domain.contains('.') {
        let why = "should be a domain with at least two segments separated by dots";
        errors.push(FieldError::invalid_text(path, domain, why));
    }
}
