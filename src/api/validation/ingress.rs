//! Validates Ingresses and IngressClasses.
//!
//! Source: kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use serde_json::Value;

use crate::api::Stored;
use crate::api::ingress::OLDER_CLASS as CLASS;
use crate::api::name_syntax::{
    is_dns1123_label, is_dns1123_subdomain, is_port_name, is_port_number, port_name_faults,
};

use super::object_meta::{check_domain_path, no_label, no_path_segment, no_subdomain};
use super::pod::PORT_RANGE;
use super::unstructured::check_host;
use super::{FieldError, items, text};

/// Longest name of a controller. Source: as above, `maxLenIngressClassController`.
const CONTROLLER_LENGTH_MAX: usize = 250;

/// Checks what an Ingress leads to.
pub(super) fn check_ingress(ingress: &Stored, errors: &mut Vec<FieldError>) {
    let default = ingress.at("/spec/defaultBackend");
    if default.is_none() && items(ingress.at("/spec/rules")).next().is_none() {
        let why = "either `defaultBackend` or `rules` must be specified";
        let shown = ingress.at("/spec/rules").map_or("null".to_owned(), Value::to_string);
        errors.push(FieldError::invalid("spec", shown, why));
    }
    if let Some(backend) = default {
        check_backend(backend, "spec.defaultBackend", errors);
    }
    let class = ingress.at("/spec/ingressClassName").and_then(Value::as_str);
    let older = ingress.metadata.annotations.get(CLASS);
    if let Some(older) = older.filter(|own| class.is_some_and(|class| class != own.as_str())) {
        let why = "must match `ingressClassName` when both are specified";
        errors.push(FieldError::invalid_text(format!("annotations.{CLASS}"), older, why));
    }
    if let Some(class) = class.filter(|own| !is_dns1123_subdomain(own)) {
        no_subdomain("spec.ingressClassName", class, errors);
    }
    for (number, rule) in items(ingress.at("/spec/rules")) {
        let paths = rule.pointer("/http/paths");
        if rule.get("http").is_some() && items(paths).next().is_none() {
            errors.push(FieldError::required(format!("spec.rules[{number}].http.paths"), ""));
        }
        for (place, path) in items(paths) {
            let at = |field: &str| format!("spec.rules[{number}].http.paths[{place}].{field}");
            check_path(path, &at, errors);
            check_backend(path.get("backend").unwrap_or(&Value::Null), &at("backend"), errors);
        }
    }
    for (place, tls) in items(ingress.at("/spec/tls")) {
        for (number, host) in items(tls.get("hosts")) {
            let (host, path) =
                (host.as_str().unwrap_or(""), format!("spec.tls[{place}].hosts[{number}]"));
            if host.contains('*') {
                check_host(host, &path, errors);
            } else if !is_dns1123_subdomain(host) {
                no_subdomain(path, host, errors);
            }
        }
        let secret = text(tls, "secretName");
        if !secret.is_empty() && !is_dns1123_subdomain(secret) {
            let path = format!("spec.tls[{place}].secretName");
            no_subdomain(path, secret, errors);
        }
    }
}

/// Source: as above, `validateHTTPIngressPath`.
fn check_path(path: &Value, at: &dyn Fn(&str) -> String, errors: &mut Vec<FieldError>) {
    let (written, kind) = (text(path, "path"), text(path, "pathType"));
    let known = ["Exact", "ImplementationSpecific", "Prefix"];
    if kind.is_empty() {
        return errors.push(FieldError::required(at("pathType"), "pathType must be specified"));
    }
    if !known.contains(&kind) {
        return errors.push(FieldError::not_supported(at("pathType"), kind, &known));
    }
    let is_free = kind == "ImplementationSpecific";
    let mut wrong = |why: &str| errors.push(FieldError::invalid_text(at("path"), written, why));
    if !(written.starts_with('/') || is_free && written.is_empty()) {
        wrong("must be an absolute path");
    }
    for part in ["//", "/./", "/../", "%2f", "%2F"] {
        if !is_free && written.contains(part) {
            wrong(&format!("must not contain '{part}'"));
        }
    }
    for end in ["/..", "/."] {
        if !is_free && written.ends_with(end) {
            wrong(&format!("cannot end with '{end}'"));
        }
    }
}

fn check_backend(backend: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let service = backend.get("service");
    if let Some(resource) = backend.get("resource") {
        if service.is_some() {
            let why = "cannot set both resource and service backends";
            return errors.push(FieldError::invalid_text(path, "", why));
        }
        return check_reference(resource, &format!("{path}.resource"), errors);
    }
    let Some(service) = service else {
        let why = "resource or service backend is required";
        return errors.push(FieldError::invalid_text(path, "", why));
    };
    if text(service, "name").is_empty() {
        errors.push(FieldError::required(format!("{path}.service.name"), ""));
    } else if !is_dns1123_label(text(service, "name")) {
        let path = format!("{path}.service.name");
        no_label(path, text(service, "name"), errors);
    }
    let name = service.pointer("/port/name").and_then(Value::as_str).unwrap_or("");
    let number = service.pointer("/port/number").and_then(Value::as_i64).unwrap_or(0);
    match (name.is_empty(), number == 0) {
        (false, false) => {
            let why = "cannot set both port name & port number";
            errors.push(FieldError::invalid_text(path, "", why));
        }
        (true, true) => {
            errors.push(FieldError::required(path, "port name or number is required"));
        }
        (false, true) if !is_port_name(name) => {
            let faults = port_name_faults(name);
            let path = format!("{path}.service.port.name");
            errors.extend(faults.iter().map(|why| FieldError::invalid_text(&path, name, why)));
        }
        (true, false) if !is_port_number(number) => {
            let path = format!("{path}.service.port.number");
            errors.push(FieldError::invalid(path, number.to_string(), PORT_RANGE));
        }
        _ => {}
    }
}

/// Checks that something names an object of another kind.
///
/// Source: as above, `validateIngressTypedLocalObjectReference`.
fn check_reference(reference: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(group) = reference.get("apiGroup").and_then(Value::as_str) {
        no_subdomain(format!("{path}.apiGroup"), group, errors);
    }
    for field in ["kind", "name"] {
        let (own, path) = (text(reference, field), format!("{path}.{field}"));
        if own.is_empty() {
            errors.push(FieldError::required(path, ""));
        } else {
            no_path_segment(&path, own, errors);
        }
    }
}

/// Checks which program an IngressClass names, and what it gives to it.
///
/// Source: `validateIngressClassSpec`, `validateIngressClassParametersReference`.
pub(super) fn check_ingress_class(class: &Stored, errors: &mut Vec<FieldError>) {
    let path = "spec.controller";
    let controller = class.at("/spec/controller").and_then(Value::as_str).unwrap_or("");
    if controller.len() > CONTROLLER_LENGTH_MAX {
        errors.push(FieldError::too_long(path, CONTROLLER_LENGTH_MAX));
    }
    check_domain_path(controller, path, errors);
    let Some(parameters) = class.at("/spec/parameters") else { return };
    check_reference(parameters, "spec.parameters", errors);
    let (path, scope) = ("spec.parameters.namespace", text(parameters, "scope"));
    match (scope, parameters.get("namespace").and_then(Value::as_str)) {
        ("", _) => errors.push(FieldError::required("spec.parameters.scope", "")),
        ("Namespace", Some(namespace)) => no_label(path, namespace, errors),
        ("Namespace", None) => {
            errors.push(FieldError::required(path, "`parameters.scope` is set to 'Namespace'"));
        }
        ("Cluster", Some(_)) => {
            errors.push(FieldError::forbidden(path, "`parameters.scope` is set to 'Cluster'"));
        }
        ("Cluster", None) => {}
        (other, _) => {
            let (path, known) = ("spec.parameters.scope", ["Cluster", "Namespace"]);
            errors.push(FieldError::not_supported(path, other, &known));
        }
    }
}

/// Checks a changed Ingress: it may have two classes, and where a Secret or a rule for a wildcard was
/// wrong before, others may be, too.
///
/// Source: as above, `ValidateIngressUpdate`.
pub(super) fn forgive_ingress(
    (new, old): (&Stored, &Stored),
    known: &[FieldError],
    found: &mut Vec<FieldError>,
) {
    let is_secret = |error: &FieldError| error.path.ends_with(".secretName");
    let is_wild = |ingress: &Stored, error: &FieldError| {
        items(ingress.at("/spec/rules")).any(|(place, rule)| {
            let path = format!("spec.rules[{place}].http");
            text(rule, "host").contains('*') && error.path.starts_with(&path)
        })
    };
    let secrets = known.iter().any(is_secret);
    let rules = known.iter().any(|error| is_wild(old, error));
    found.retain(|error| {
        let is_known = error.path.starts_with("annotations.")
            || secrets && is_secret(error)
            || rules && is_wild(new, error);
        !is_known
    });
}
