//! Validates Gateway API objects by the rules that a real API server reads from their CRDs.
//!
//! Simplified: the rules of definitions are not read but written down here, so that they hold whatever
//! schema was installed. Of the filters of a route only the commonest rules are here.
//!
//! Source: kubernetes-sigs/gateway-api:config/crd/standard/gateway.networking.k8s.io_{gatewayclasses,
//! gateways,httproutes,referencegrants}.yaml.

use serde_json::Value;

use crate::api::Stored;
use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT, misread};
use crate::api::name_syntax::{is_dns1123_subdomain, is_wildcard_subdomain};

use super::{FieldError, items, text};

const HOST: &str = r"^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";
const WEIGHT_MAX: i64 = 1_000_000;
/// Whose routes a listener may take.
const WHENCE: [&str; 4] = ["All", "Selector", "Same", "None"];

/// Checks an object of the Gateway API; those of further kinds are kept unchecked.
pub(super) fn check_gateway(object: &Stored, errors: &mut Vec<FieldError>) {
    if object.kind == GATEWAY_CLASS {
        required(object.at("/spec"), "controllerName", "spec", errors);
    } else if object.kind == GATEWAY {
        required(object.at("/spec"), "gatewayClassName", "spec", errors);
        at_least_one(object, "listeners", errors);
        check_listeners(object.at("/spec/listeners"), errors);
    } else if object.kind == HTTP_ROUTE {
        check_route(object, errors);
    } else if object.kind == REFERENCE_GRANT {
        at_least_one(object, "from", errors);
        at_least_one(object, "to", errors);
    }
    // Simplified: the server names the field and the type that its schema wants.
    if errors.is_empty()
        && let Some(why) = misread(object)
    {
        errors.push(broken("spec", "object", &why));
    }
}

/// A rule in the language of expressions is broken: the value is not shown, only its type.
fn broken(path: impl Into<String>, kind: &str, why: &str) -> FieldError {
    FieldError::invalid_text(path, kind, why)
}

fn required(of: Option<&Value>, field: &str, path: &str, errors: &mut Vec<FieldError>) {
    if of.and_then(|own| own.get(field)).is_none_or(Value::is_null) {
        errors.push(FieldError::required(format!("{path}.{field}"), ""));
    }
}

fn at_least_one(object: &Stored, field: &str, errors: &mut Vec<FieldError>) {
    let path = format!("spec.{field}");
    match object.at(&format!("/spec/{field}")).and_then(Value::as_array) {
        None => errors.push(FieldError::required(path, "")),
        Some(own) if own.is_empty() => {
            let why = format!("{path} in body should have at least 1 items");
            errors.push(FieldError::invalid(path, "0", &why));
        }
        Some(_) => {}
    }
}

fn check_number(
    (of, field): (&Value, &str),
    (least, most): (i64, i64),
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let Some(own) = of.get(field).filter(|own| !own.is_null()) else { return };
    let path = format!("{path}.{field}");
    let Some(own) = own.as_i64() else {
        let kind = if own.is_string() { "string" } else { "number" };
        let why = format!("{path} in body must be of type integer: {kind:?}");
        return errors.push(FieldError::invalid_text(path, kind, &why));
    };
    let bound = if own < least {
        format!("greater than or equal to {least}")
    } else if own > most {
        format!("less than or equal to {most}")
    } else {
        return;
    };
    let why = format!("{path} in body should be {bound}");
    errors.push(FieldError::invalid(path, own.to_string(), &why));
}

fn check_host(host: &str, path: String, errors: &mut Vec<FieldError>) {
    if !is_dns1123_subdomain(host) && !is_wildcard_subdomain(host) {
        let why = format!("{path} in body should match '{HOST}'");
        errors.push(FieldError::invalid_text(path, host, &why));
    }
}

fn check_listeners(listeners: Option<&Value>, errors: &mut Vec<FieldError>) {
    let all = || items(listeners).map(|(_, own)| own);
    for (place, own) in items(listeners) {
        let path = format!("spec.listeners[{place}]");
        for field in ["name", "port", "protocol"] {
            required(Some(own), field, &path, errors);
        }
        check_number((own, "port"), (1, 65_535), &path, errors);
        let from = own.pointer("/allowedRoutes/namespaces/from").and_then(Value::as_str);
        if let Some(from) = from.filter(|own| !WHENCE.contains(own)) {
            let path = format!("{path}.allowedRoutes.namespaces.from");
            errors.push(FieldError::not_supported(path, from, &WHENCE));
        }
        if let Some(host) = own.get("hostname").and_then(Value::as_str) {
            check_host(host, format!("{path}.hostname"), errors);
        }
    }
    let mut rule = |holds: bool, why: &str| {
        if !holds {
            errors.push(broken("spec.listeners", "array", why));
        }
    };
    let speaks = |own: &Value, of: &[&str]| {
        of.iter().any(|name| name.eq_ignore_ascii_case(text(own, "protocol")))
    };
    let mode = |own: &Value| own.pointer("/tls/mode").and_then(Value::as_str).map(str::to_owned);
    rule(
        all().all(|own| !speaks(own, &["HTTP", "TCP", "UDP"]) || own.get("tls").is_none()),
        "tls must not be specified for protocols ['HTTP', 'TCP', 'UDP']",
    );
    rule(
        all().all(|own| !speaks(own, &["HTTPS"]) || mode(own).is_none_or(|it| it == "Terminate")),
        "tls mode must be Terminate for protocol HTTPS",
    );
    rule(
        all().all(|own| !speaks(own, &["TCP", "UDP"]) || text(own, "hostname").is_empty()),
        "hostname must not be specified for protocols ['TCP', 'UDP']",
    );
    let alone = |same: &dyn Fn(&Value, &Value) -> bool| {
        all().all(|one| all().filter(|other| same(one, other)).count() == 1)
    };
    let same = |fields: &'static [&str]| {
        move |one: &Value, other: &Value| fields.iter().all(|it| one.get(it) == other.get(it))
    };
    rule(alone(&same(&["name"])), "Listener name must be unique within the Gateway");
    rule(
        alone(&same(&["port", "protocol", "hostname"])),
        "Combination of port, protocol and hostname must be unique for each listener",
    );
}

fn check_route(route: &Stored, errors: &mut Vec<FieldError>) {
    for (place, host) in items(route.at("/spec/hostnames")) {
        check_host(host.as_str().unwrap_or(""), format!("spec.hostnames[{place}]"), errors);
    }
    for (place, parent) in items(route.at("/spec/parentRefs")) {
        required(Some(parent), "name", &format!("spec.parentRefs[{place}]"), errors);
    }
    for (place, rule) in items(route.at("/spec/rules")) {
        let path = format!("spec.rules[{place}]");
        for (number, own) in items(rule.get("matches")) {
            check_match(own, &format!("{path}.matches[{number}]"), errors);
        }
        let has = |kind: &str| {
            items(rule.get("filters")).filter(|(_, own)| text(own, "type") == kind).count()
        };
        if has("RequestRedirect") > 0 && items(rule.get("backendRefs")).next().is_some() {
            let why = "RequestRedirect filter must not be used together with backendRefs";
            errors.push(broken(&path, "object", why));
        }
        for kind in ["RequestHeaderModifier", "ResponseHeaderModifier", "RequestRedirect"] {
            if has(kind) > 1 {
                let why = format!("{kind} filter cannot be repeated");
                errors.push(broken(format!("{path}.filters"), "array", &why));
            }
        }
        for (number, backend) in items(rule.get("backendRefs")) {
            check_backend(backend, &format!("{path}.backendRefs[{number}]"), errors);
        }
    }
}

fn check_match(own: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (place, header) in items(own.get("headers")) {
        for field in ["name", "value"] {
            required(Some(header), field, &format!("{path}.headers[{place}]"), errors);
        }
    }
    let Some(own) = own.get("path") else { return };
    let known = ["Exact", "PathPrefix", "RegularExpression"];
    let kind = own.get("type").and_then(Value::as_str).unwrap_or("PathPrefix");
    if !known.contains(&kind) {
        return errors.push(FieldError::not_supported(format!("{path}.path.type"), kind, &known));
    }
    let value = own.get("value").and_then(Value::as_str).unwrap_or("/");
    if kind == "RegularExpression" {
        return;
    }
    let mut wrong = |why: &str| {
        let why = format!("{why} when type one of ['Exact', 'PathPrefix']");
        errors.push(broken(format!("{path}.path"), "object", &why));
    };
    if !value.starts_with('/') {
        wrong("value must be an absolute path and start with '/'");
    }
    for part in ["//", "/./", "/../", "%2f", "%2F", "#"] {
        if value.contains(part) {
            wrong(&format!("must not contain '{part}'"));
        }
    }
    for end in ["/..", "/."] {
        if value.ends_with(end) {
            wrong(&format!("must not end with '{end}'"));
        }
    }
}

fn check_backend(own: &Value, path: &str, errors: &mut Vec<FieldError>) {
    required(Some(own), "name", path, errors);
    check_number((own, "port"), (1, 65_535), path, errors);
    check_number((own, "weight"), (0, WEIGHT_MAX), path, errors);
    let is_service = text(own, "group").is_empty() && matches!(text(own, "kind"), "" | "Service");
    if is_service && own.get("port").is_none() {
        errors.push(broken(path, "object", "Must have port for Service reference"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn said(kind: Kind, json: Value) -> Vec<String> {
        let Ok(Object::Stored(own)) = Object::from_json(kind, json) else { panic!("{kind}") };
        let mut errors = Vec::new();
        check_gateway(&own, &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn routes_are_refused_in_the_words_of_their_definition() {
        let of = |rule: Value| said(HTTP_ROUTE, json!({"spec": {"rules": [rule]}}));
        let fine = json!({"matches": [{"path": {"type": "PathPrefix", "value": "/cart"}}],
            "backendRefs": [{"name": "cart", "port": 80, "weight": 90}]});
        assert_eq!(of(fine), [""; 0]);
        assert_eq!(
            of(json!({"backendRefs": [{"name": "cart", "weight": -1}]})),
            [
                "spec.rules[0].backendRefs[0].weight: Invalid value: -1: spec.rules[0].backendRefs[0].weight in body should be greater than or equal to 0",
                "spec.rules[0].backendRefs[0]: Invalid value: \"object\": Must have port for Service reference",
            ]
        );
        let text = of(json!({"matches": [{"headers": [{"name": "version", "value": 2}]}]}));
        assert!(text.len() == 1 && text[0].contains("expected a string"), "{text:?}");
        let text = of(json!({"backendRefs": [{"name": "cart", "port": 80, "weight": "90"}]}));
        assert!(
            text[0].ends_with(r#"weight in body must be of type integer: "string""#),
            "{text:?}"
        );
        assert_eq!(
            of(json!({"matches": [{"path": {"value": "cart"}}]})),
            [
                "spec.rules[0].matches[0].path: Invalid value: \"object\": value must be an absolute path and start with '/' when type one of ['Exact', 'PathPrefix']"
            ]
        );
    }

    #[test]
    fn the_listeners_of_a_gateway_can_be_told_apart() {
        let of = |listeners: Value| {
            said(GATEWAY, json!({"spec": {"gatewayClassName": "c", "listeners": listeners}}))
        };
        let web = json!({"name": "web", "port": 80, "protocol": "HTTP"});
        let shop = json!({"name": "shop", "port": 80, "protocol": "HTTP", "hostname": "a.example"});
        assert_eq!(of(json!([web, shop])), [""; 0]);
        assert_eq!(of(json!([web, web])).len(), 2);
        assert_eq!(
            of(json!([])),
            [
                "spec.listeners: Invalid value: 0: spec.listeners in body should have at least 1 items"
            ]
        );
    }
}
