//! Validates the ports and HTTP requests of probes and lifecycle hooks.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateHTTPGetAction`
//! `ValidatePortNumOrName`.

use crate::api::IntOrString;
use crate::api::name_syntax::{
    is_http_header_name, is_port_name, is_port_number, port_name_errors,
};
use crate::api::pod::Probe;
use crate::api::pod_probes::HttpGetAction;

use super::pod::PORT_RANGE;
use crate::validation::FieldError;

const HEADER_NAME_ERROR: &str = "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')";

pub(crate) fn check_port_number_or_name(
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
            let details = port_name_errors(name);
            errors.extend(
                details.iter().map(|message| FieldError::invalid_text(at(), name, message)),
            );
        }
    }
}

pub(crate) fn check_probe_handler(
    probe: &Probe,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    if probe.exec.as_ref().is_some_and(|action| action.command.is_empty()) {
        errors.push(FieldError::required(format!("{}.exec.command", at()), ""));
    }
    if let Some(action) = &probe.http_get {
        check_http_get(action, &|| format!("{}.httpGet", at()), errors);
    }
    if let Some(action) = &probe.tcp_socket {
        check_port_number_or_name(&action.port, &|| format!("{}.tcpSocket.port", at()), errors);
    }
    if let Some(action) = &probe.grpc {
        check_port_number_or_name(
            &IntOrString::Int(action.port),
            &|| format!("{}.grpc.port", at()),
            errors,
        );
    }
}

/// Validates the HTTP action of a probe or hook.
pub(crate) fn check_http_get(
    get: &HttpGetAction,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_port_number_or_name(&get.port, &|| format!("{}.port", at()), errors);
    if !["", "HTTP", "HTTPS"].contains(&get.scheme.as_str()) {
        let path = format!("{}.scheme", at());
        errors.push(FieldError::not_supported(path, &get.scheme, &["HTTP", "HTTPS"]));
    }
    for header in get.http_headers.iter().filter(|header| !is_http_header_name(&header.name)) {
        let path = format!("{}.httpHeaders", at());
        errors.push(FieldError::invalid_text(path, &header.name, HEADER_NAME_ERROR));
    }
}
