//! Validates Gateway API objects against the rules of their CRDs.
//!
//! Simplified: the CRDs' rules are hard-coded here, so they apply regardless of the installed schema. Only
//! the most common rules for route filters are included.
//!
//! Source: kubernetes-sigs/gateway-api:config/crd/standard/gateway.networking.k8s.io_{gatewayclasses,
//! gateways,httproutes,referencegrants}.yaml.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT, spec_parse_error};
use crate::api::name_syntax::{is_dns1123_subdomain, is_wildcard_subdomain};

use crate::validation::{FieldError, indexed_items, str_field};

const HOST: &str = r"^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";
const WEIGHT_MAX: i64 = 1_000_000;
/// The values of `allowedRoutes.namespaces.from`.
const FROM_NAMESPACES: [&str; 4] = ["All", "Selector", "Same", "None"];

/// Validates a Gateway API object. Kinds that are not simulated are not validated.
pub(crate) fn check_gateway(object: &Unstructured, errors: &mut Vec<FieldError>) {
    if object.kind == GATEWAY_CLASS {
        check_required(object.at("/spec"), "controllerName", "spec", errors);
    } else if object.kind == GATEWAY {
        check_required(object.at("/spec"), "gatewayClassName", "spec", errors);
        check_non_empty(object, "listeners", errors);
        check_listeners(object.at("/spec/listeners"), errors);
    } else if object.kind == HTTP_ROUTE {
        check_route(object, errors);
    } else if object.kind == REFERENCE_GRANT {
        check_non_empty(object, "from", errors);
        check_non_empty(object, "to", errors);
    }
    // Simplified: a real API server includes the field name and its expected type in the error.
    if errors.is_empty()
        && let Some(detail) = spec_parse_error(object)
    {
        errors.push(rule_violation("spec", "object", &detail));
    }
}

/// Builds the error for a failed CEL rule, which shows the value's type instead of the value.
fn rule_violation(path: impl Into<String>, kind: &str, detail: &str) -> FieldError {
    FieldError::invalid_text(path, kind, detail)
}

fn check_required(parent: Option<&Value>, field: &str, path: &str, errors: &mut Vec<FieldError>) {
    if parent.and_then(|parent| parent.get(field)).is_none_or(Value::is_null) {
        errors.push(FieldError::required(format!("{path}.{field}"), ""));
    }
}

fn check_non_empty(object: &Unstructured, field: &str, errors: &mut Vec<FieldError>) {
    let path = format!("spec.{field}");
    match object.at(&format!("/spec/{field}")).and_then(Value::as_array) {
        None => errors.push(FieldError::required(path, "")),
        Some(list) if list.is_empty() => {
            let detail = format!("{path} in body should have at least 1 items");
            errors.push(FieldError::invalid(path, "0", &detail));
        }
        Some(_) => {}
    }
}

fn check_field_in_range(
    parent: &Value,
    field: &str,
    min: i64,
    max: i64,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let Some(value) = parent.get(field).filter(|value| !value.is_null()) else { return };
    let path = format!("{path}.{field}");
    let Some(value) = value.as_i64() else {
        let kind = if value.is_string() { "string" } else { "number" };
        let detail = format!("{path} in body must be of type integer: {kind:?}");
        return errors.push(FieldError::invalid_text(path, kind, &detail));
    };
    let bound = if value < min {
        format!("greater than or equal to {min}")
    } else if value > max {
        format!("less than or equal to {max}")
    } else {
        return;
    };
    let detail = format!("{path} in body should be {bound}");
    errors.push(FieldError::invalid(path, value.to_string(), &detail));
}

fn check_host(host: &str, path: String, errors: &mut Vec<FieldError>) {
    if !is_dns1123_subdomain(host) && !is_wildcard_subdomain(host) {
        let detail = format!("{path} in body should match '{HOST}'");
        errors.push(FieldError::invalid_text(path, host, &detail));
    }
}

fn check_listeners(listeners: Option<&Value>, errors: &mut Vec<FieldError>) {
    let all = || indexed_items(listeners).map(|(_, listener)| listener);
    for (index, listener) in indexed_items(listeners) {
        let path = format!("spec.listeners[{index}]");
        for field in ["name", "port", "protocol"] {
            check_required(Some(listener), field, &path, errors);
        }
        check_field_in_range(listener, "port", 1, 65_535, &path, errors);
        let from = listener.pointer("/allowedRoutes/namespaces/from").and_then(Value::as_str);
        if let Some(from) = from.filter(|from| !FROM_NAMESPACES.contains(from)) {
            let path = format!("{path}.allowedRoutes.namespaces.from");
            errors.push(FieldError::not_supported(path, from, &FROM_NAMESPACES));
        }
        if let Some(host) = listener.get("hostname").and_then(Value::as_str) {
            check_host(host, format!("{path}.hostname"), errors);
        }
    }
    let mut require = |valid: bool, detail: &str| {
        if !valid {
            errors.push(rule_violation("spec.listeners", "array", detail));
        }
    };
    let has_protocol = |listener: &Value, protocols: &[&str]| {
        protocols.iter().any(|name| name.eq_ignore_ascii_case(str_field(listener, "protocol")))
    };
    let mode =
        |listener: &Value| listener.pointer("/tls/mode").and_then(Value::as_str).map(str::to_owned);
    require(
        all().all(|listener| {
            !has_protocol(listener, &["HTTP", "TCP", "UDP"]) || listener.get("tls").is_none()
        }),
        "tls must not be specified for protocols ['HTTP', 'TCP', 'UDP']",
    );
    require(
        all().all(|listener| {
            !has_protocol(listener, &["HTTPS"])
                || mode(listener).is_none_or(|mode| mode == "Terminate")
        }),
        "tls mode must be Terminate for protocol HTTPS",
    );
    require(
        all().all(|listener| {
            !has_protocol(listener, &["TCP", "UDP"]) || str_field(listener, "hostname").is_empty()
        }),
        "hostname must not be specified for protocols ['TCP', 'UDP']",
    );
    let is_unique = |same: &dyn Fn(&Value, &Value) -> bool| {
        all().all(|first| all().filter(|other| same(first, other)).count() == 1)
    };
    let same = |fields: &'static [&str]| {
        move |first: &Value, other: &Value| {
            fields.iter().all(|field| first.get(field) == other.get(field))
        }
    };
    require(is_unique(&same(&["name"])), "Listener name must be unique within the Gateway");
    require(
        is_unique(&same(&["port", "protocol", "hostname"])),
        "Combination of port, protocol and hostname must be unique for each listener",
    );
}

fn check_route(route: &Unstructured, errors: &mut Vec<FieldError>) {
    for (index, host) in indexed_items(route.at("/spec/hostnames")) {
        check_host(host.as_str().unwrap_or(""), format!("spec.hostnames[{index}]"), errors);
    }
    for (index, parent) in indexed_items(route.at("/spec/parentRefs")) {
        check_required(Some(parent), "name", &format!("spec.parentRefs[{index}]"), errors);
    }
    for (index, rule) in indexed_items(route.at("/spec/rules")) {
        let path = format!("spec.rules[{index}]");
        for (position, entry) in indexed_items(rule.get("matches")) {
            check_route_match(entry, &format!("{path}.matches[{position}]"), errors);
        }
        let count_filters = |kind: &str| {
            indexed_items(rule.get("filters"))
                .filter(|(_, filter)| str_field(filter, "type") == kind)
                .count()
        };
        if count_filters("RequestRedirect") > 0
            && indexed_items(rule.get("backendRefs")).next().is_some()
        {
            let detail = "RequestRedirect filter must not be used together with backendRefs";
            errors.push(rule_violation(&path, "object", detail));
        }
        for kind in ["RequestHeaderModifier", "ResponseHeaderModifier", "RequestRedirect"] {
            if count_filters(kind) > 1 {
                let detail = format!("{kind} filter cannot be repeated");
                errors.push(rule_violation(format!("{path}.filters"), "array", &detail));
            }
        }
        for (position, backend) in indexed_items(rule.get("backendRefs")) {
            check_backend(backend, &format!("{path}.backendRefs[{position}]"), errors);
        }
    }
}

fn check_route_match(entry: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (index, header) in indexed_items(entry.get("headers")) {
        for field in ["name", "value"] {
            check_required(Some(header), field, &format!("{path}.headers[{index}]"), errors);
        }
    }
    let Some(matcher) = entry.get("path") else { return };
    let allowed = ["Exact", "PathPrefix", "RegularExpression"];
    let kind = matcher.get("type").and_then(Value::as_str).unwrap_or("PathPrefix");
    if !allowed.contains(&kind) {
        return errors.push(FieldError::not_supported(format!("{path}.path.type"), kind, &allowed));
    }
    let value = matcher.get("value").and_then(Value::as_str).unwrap_or("/");
    if kind == "RegularExpression" {
        return;
    }
    let mut reject = |detail: &str| {
        let detail = format!("{detail} when type one of ['Exact', 'PathPrefix']");
        errors.push(rule_violation(format!("{path}.path"), "object", &detail));
    };
    if !value.starts_with('/') {
        reject("value must be an absolute path and start with '/'");
    }
    for part in ["//", "/./", "/../", "%2f", "%2F", "#"] {
        if value.contains(part) {
            reject(&format!("must not contain '{part}'"));
        }
    }
    for end in ["/..", "/."] {
        if value.ends_with(end) {
            reject(&format!("must not end with '{end}'"));
        }
    }
}

fn check_backend(backend: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_required(Some(backend), "name", path, errors);
    check_field_in_range(backend, "port", 1, 65_535, path, errors);
    check_field_in_range(backend, "weight", 0, WEIGHT_MAX, path, errors);
    let is_service = str_field(backend, "group").is_empty()
        && matches!(str_field(backend, "kind"), "" | "Service");
    if is_service && backend.get("port").is_none() {
        errors.push(rule_violation(path, "object", "Must have port for Service reference"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn validation_errors(kind: Kind, json: Value) -> Vec<String> {
        let Ok(Object::Stored(object)) = Object::from_json(kind, json) else { panic!("{kind}") };
        let mut errors = Vec::new();
        check_gateway(&object, &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn route_errors_match_the_crd_messages() {
        let check = |rule: Value| validation_errors(HTTP_ROUTE, json!({"spec": {"rules": [rule]}}));
        let valid = json!({"matches": [{"path": {"type": "PathPrefix", "value": "/cart"}}],
            "backendRefs": [{"name": "cart", "port": 80, "weight": 90}]});
        assert_eq!(check(valid), [""; 0]);
        assert_eq!(
            check(json!({"backendRefs": [{"name": "cart", "weight": -1}]})),
            [
                "spec.rules[0].backendRefs[0].weight: Invalid value: -1: spec.rules[0].backendRefs[0].weight in body should be greater than or equal to 0",
                "spec.rules[0].backendRefs[0]: Invalid value: \"object\": Must have port for Service reference",
            ]
        );
        let errors = check(json!({"matches": [{"headers": [{"name": "version", "value": 2}]}]}));
        assert!(errors.len() == 1 && errors[0].contains("expected a string"), "{errors:?}");
        let errors = check(json!({"backendRefs": [{"name": "cart", "port": 80, "weight": "90"}]}));
        assert!(
            errors[0].ends_with(r#"weight in body must be of type integer: "string""#),
            "{errors:?}"
        );
        assert_eq!(
            check(json!({"matches": [{"path": {"value": "cart"}}]})),
            [
                "spec.rules[0].matches[0].path: Invalid value: \"object\": value must be an absolute path and start with '/' when type one of ['Exact', 'PathPrefix']"
            ]
        );
    }

    #[test]
    fn gateway_listeners_must_be_present_and_unique() {
        let check = |listeners: Value| {
            validation_errors(
                GATEWAY,
                json!({"spec": {"gatewayClassName": "c", "listeners": listeners}}),
            )
        };
        let web = json!({"name": "web", "port": 80, "protocol": "HTTP"});
        let shop = json!({"name": "shop", "port": 80, "protocol": "HTTP", "hostname": "a.example"});
        assert_eq!(check(json!([web, shop])), [""; 0]);
        assert_eq!(check(json!([web, web])).len(), 2);
        assert_eq!(
            check(json!([])),
            [
                "spec.listeners: Invalid value: 0: spec.listeners in body should have at least 1 items"
            ]
        );
    }
}
