//! Validates the ports and HTTP requests of probes and lifecycle hooks.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateHTTPGetAction`
//! `ValidatePortNumOrName`.

use crate::api::IntOrString;
use crate::api::name_syntax::{
    is_http_header_name, is_port_name, is_port_number, port_name_faults,
};
use crate::api::pod::Probe;
use crate::api::pod_probes::HttpGetAction;

use super::FieldError;
use super::pod::PORT_RANGE;

const HEADER: &str = "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')";

/// Checks a port that is named or numbered.
pub(super) fn check_target(
    port: &IntOrString,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    match port {
        IntOrString::Int(number) if is_port_number((*number).into()) => {}
        IntOrString::Int(number) => {
            errors.push(FieldError::invalid(at(), number.to_string(), PORT_RANGE));
        }
        IntOrString::String(name) if is_port_name(name) => {}
        IntOrString::String(name) => {
            let faults = port_name_faults(name);
            errors.extend(faults.iter().map(|why| FieldError::invalid_text(at(), name, why)));
        }
    }
}

/// Checks whom a probe asks.
pub(super) fn check_asked(probe: &Probe, at: &dyn Fn() -> String, errors: &mut Vec<FieldError>) {
    if probe.exec.as_ref().is_some_and(|own| own.command.is_empty()) {
        errors.push(FieldError::required(format!("{}.exec.command", at()), ""));
    }
    if let Some(own) = &probe.http_get {
        check_get(own, &|| format!("{}.httpGet", at()), errors);
    }
    if let Some(own) = &probe.tcp_socket {
        check_target(&own.port, &|| format!("{}.tcpSocket.port", at()), errors);
    }
    if let Some(own) = &probe.grpc {
        check_target(&IntOrString::Int(own.port), &|| format!("{}.grpc.port", at()), errors);
    }
}

/// Checks a request of a probe or of a hook.
pub(super) fn check_get(
    get: &HttpGetAction,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_target(&get.port, &|| format!("{}.port", at()), errors);
    if !["", "HTTP", "HTTPS"].contains(&get.scheme.as_str()) {
        let path = format!("{}.scheme", at());
        errors.push(FieldError::not_supported(path, &get.scheme, &["HTTP", "HTTPS"]));
    }
    for header in get.http_headers.iter().filter(|it| !is_http_header_name(&it.name)) {
        let path = format!("{}.httpHeaders", at());
        errors.push(FieldError::invalid_text(path, &header.name, HEADER));
    }
}
