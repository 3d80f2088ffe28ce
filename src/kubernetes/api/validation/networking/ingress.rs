//! Validates Ingresses and IngressClasses.
//!
//! Source: kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::ingress::LEGACY_CLASS_ANNOTATION as CLASS;
use crate::api::name_syntax::{
    is_dns1123_label, is_dns1123_subdomain, is_port_name, is_port_number, port_name_errors,
};

use crate::validation::object_meta::{
    check_dns_label, check_dns_subdomain, check_domain_path, check_path_segment,
};
use crate::validation::pods::pod::PORT_RANGE;
use crate::validation::unstructured::check_host;
use crate::validation::{FieldError, indexed_items, str_field};

/// Source: as above, `maxLenIngressClassController`.
const CONTROLLER_LENGTH_MAX: usize = 250;

/// Validates the backends, class, paths and TLS settings of an Ingress.
pub(crate) fn check_ingress(ingress: &Unstructured, errors: &mut Vec<FieldError>) {
    let default = ingress.at("/spec/defaultBackend");
    if default.is_none() && indexed_items(ingress.at("/spec/rules")).next().is_none() {
        let detail = "either `defaultBackend` or `rules` must be specified";
        let value = ingress.at("/spec/rules").map_or("null".to_owned(), Value::to_string);
        errors.push(FieldError::invalid("spec", value, detail));
    }
    if let Some(backend) = default {
        check_backend(backend, "spec.defaultBackend", errors);
    }
    let class = ingress.at("/spec/ingressClassName").and_then(Value::as_str);
    let legacy = ingress.metadata.annotations.get(CLASS);
    if let Some(legacy) = legacy.filter(|value| class.is_some_and(|class| class != value.as_str()))
    {
        let detail = "must match `ingressClassName` when both are specified";
        errors.push(FieldError::invalid_text(format!("annotations.{CLASS}"), legacy, detail));
    }
    if let Some(class) = class.filter(|class| !is_dns1123_subdomain(class)) {
        check_dns_subdomain("spec.ingressClassName", class, errors);
    }
    for (number, rule) in indexed_items(ingress.at("/spec/rules")) {
        let paths = rule.pointer("/http/paths");
        if rule.get("http").is_some() && indexed_items(paths).next().is_none() {
            errors.push(FieldError::required(format!("spec.rules[{number}].http.paths"), ""));
        }
        for (index, path) in indexed_items(paths) {
            let at = |field: &str| format!("spec.rules[{number}].http.paths[{index}].{field}");
            check_path(path, &at, errors);
            check_backend(path.get("backend").unwrap_or(&Value::Null), &at("backend"), errors);
        }
    }
    for (index, tls) in indexed_items(ingress.at("/spec/tls")) {
        for (number, host) in indexed_items(tls.get("hosts")) {
            let (host, path) =
                (host.as_str().unwrap_or(""), format!("spec.tls[{index}].hosts[{number}]"));
            if host.contains('*') {
                check_host(host, &path, errors);
            } else if !is_dns1123_subdomain(host) {
                check_dns_subdomain(path, host, errors);
            }
        }
        let secret = str_field(tls, "secretName");
        if !secret.is_empty() && !is_dns1123_subdomain(secret) {
            let path = format!("spec.tls[{index}].secretName");
            check_dns_subdomain(path, secret, errors);
        }
    }
}

/// Source: as above, `validateHTTPIngressPath`.
fn check_path(path: &Value, at: &dyn Fn(&str) -> String, errors: &mut Vec<FieldError>) {
    let (value, kind) = (str_field(path, "path"), str_field(path, "pathType"));
    let allowed = ["Exact", "ImplementationSpecific", "Prefix"];
    if kind.is_empty() {
        return errors.push(FieldError::required(at("pathType"), "pathType must be specified"));
    }
    if !allowed.contains(&kind) {
        return errors.push(FieldError::not_supported(at("pathType"), kind, &allowed));
    }
    let is_custom = kind == "ImplementationSpecific";
    let mut reject =
        |detail: &str| errors.push(FieldError::invalid_text(at("path"), value, detail));
    if !(value.starts_with('/') || is_custom && value.is_empty()) {
        reject("must be an absolute path");
    }
    for part in ["//", "/./", "/../", "%2f", "%2F"] {
        if !is_custom && value.contains(part) {
            reject(&format!("must not contain '{part}'"));
        }
    }
    for end in ["/..", "/."] {
        if !is_custom && value.ends_with(end) {
            reject(&format!("cannot end with '{end}'"));
        }
    }
}

fn check_backend(backend: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let service = backend.get("service");
    if let Some(resource) = backend.get("resource") {
        if service.is_some() {
            let detail = "cannot set both resource and service backends";
            return errors.push(FieldError::invalid_text(path, "", detail));
        }
        return check_reference(resource, &format!("{path}.resource"), errors);
    }
    let Some(service) = service else {
        let detail = "resource or service backend is required";
        return errors.push(FieldError::invalid_text(path, "", detail));
    };
    if str_field(service, "name").is_empty() {
        errors.push(FieldError::required(format!("{path}.service.name"), ""));
    } else if !is_dns1123_label(str_field(service, "name")) {
        let path = format!("{path}.service.name");
        check_dns_label(path, str_field(service, "name"), errors);
    }
    let name = service.pointer("/port/name").and_then(Value::as_str).unwrap_or("");
    let number = service.pointer("/port/number").and_then(Value::as_i64).unwrap_or(0);
    match (name.is_empty(), number == 0) {
        (false, false) => {
            let detail = "cannot set both port name & port number";
            errors.push(FieldError::invalid_text(path, "", detail));
        }
        (true, true) => {
            errors.push(FieldError::required(path, "port name or number is required"));
        }
        (false, true) if !is_port_name(name) => {
            let details = port_name_errors(name);
            let path = format!("{path}.service.port.name");
            errors
                .extend(details.iter().map(|detail| FieldError::invalid_text(&path, name, detail)));
        }
        (true, false) if !is_port_number(number) => {
            let path = format!("{path}.service.port.number");
            errors.push(FieldError::invalid(path, number.to_string(), PORT_RANGE));
        }
        _ => {}
    }
}

/// Validates a typed object reference.
///
/// Source: as above, `validateIngressTypedLocalObjectReference`.
fn check_reference(reference: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(group) = reference.get("apiGroup").and_then(Value::as_str) {
        check_dns_subdomain(format!("{path}.apiGroup"), group, errors);
    }
    for field in ["kind", "name"] {
        let (value, path) = (str_field(reference, field), format!("{path}.{field}"));
        if value.is_empty() {
            errors.push(FieldError::required(path, ""));
        } else {
            check_path_segment(&path, value, errors);
        }
    }
}

/// Validates the controller name and parameters of an IngressClass.
///
/// Source: `validateIngressClassSpec`, `validateIngressClassParametersReference`.
pub(crate) fn check_ingress_class(class: &Unstructured, errors: &mut Vec<FieldError>) {
    let path = "spec.controller";
    let controller = class.at("/spec/controller").and_then(Value::as_str).unwrap_or("");
    if controller.len() > CONTROLLER_LENGTH_MAX {
        errors.push(FieldError::too_long(path, CONTROLLER_LENGTH_MAX));
    }
    check_domain_path(controller, path, errors);
    let Some(parameters) = class.at("/spec/parameters") else { return };
    check_reference(parameters, "spec.parameters", errors);
    let (path, scope) = ("spec.parameters.namespace", str_field(parameters, "scope"));
    match (scope, parameters.get("namespace").and_then(Value::as_str)) {
        ("", _) => errors.push(FieldError::required("spec.parameters.scope", "")),
        ("Namespace", Some(namespace)) => check_dns_label(path, namespace, errors),
        ("Namespace", None) => {
            errors.push(FieldError::required(path, "`parameters.scope` is set to 'Namespace'"));
        }
        ("Cluster", Some(_)) => {
            errors.push(FieldError::forbidden(path, "`parameters.scope` is set to 'Cluster'"));
        }
        ("Cluster", None) => {}
        (other, _) => {
            let (path, allowed) = ("spec.parameters.scope", ["Cluster", "Namespace"]);
            errors.push(FieldError::not_supported(path, other, &allowed));
        }
    }
}

/// Removes the errors that are tolerated on update: a conflicting class annotation, and invalid Secret names
/// or wildcard rules if the old Ingress already had any.
///
/// Source: as above, `ValidateIngressUpdate`.
pub(crate) fn ratchet_ingress_errors(
    (new, old): (&Unstructured, &Unstructured),
    old_errors: &[FieldError],
    errors: &mut Vec<FieldError>,
) {
    let is_secret = |error: &FieldError| error.path.ends_with(".secretName");
    let in_wildcard_rule = |ingress: &Unstructured, error: &FieldError| {
        indexed_items(ingress.at("/spec/rules")).any(|(index, rule)| {
            let path = format!("spec.rules[{index}].http");
            str_field(rule, "host").contains('*') && error.path.starts_with(&path)
        })
    };
    let secrets = old_errors.iter().any(is_secret);
    let rules = old_errors.iter().any(|error| in_wildcard_rule(old, error));
    errors.retain(|error| {
        let is_old = error.path.starts_with("annotations.")
            || secrets && is_secret(error)
            || rules && in_wildcard_rule(new, error);
        !is_old
    });
}
