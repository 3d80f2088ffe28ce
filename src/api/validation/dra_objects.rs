//! Validates DRA objects: DeviceClasses, ResourceClaims and ResourceSlices.
//!
//! Simplified: a selector's types and cost are not looked at, nor the bounds of shared capacities, nor
//! whether a namespace allows `adminAccess`.
//! Source: kubernetes/kubernetes:pkg/apis/resource/validation/validation.go; the limits are those of
//! kubernetes/api:resource/v1/types.go.

use serde_json::Value;

use crate::api::cel::Expression;

use super::field_rule_engine::Rule::{
    AtMost, Between, Driver, Fields, Forbidden, Key, Label, LabelValue, Optional, Subdomain,
    Unique, With, Word,
};
use super::field_rule_engine::{NEEDED, Row, hold, is_zero};
use super::field_rules_by_kind::check_only_marks;
use super::object_meta::no_subdomain;
use super::{FieldError, items, text};

/// Most requests, constraints, configurations or selectors in one list.
const LIST_MAX: usize = 32;
/// Longest name of an attribute or a capacity, without its domain \[bytes\].
const NAME_LENGTH_MAX: usize = 32;
const EFFECTS: [&str; 3] = ["NoExecute", "NoSchedule", "None"];
const ABOVE_ZERO: &str = "must be greater than zero";

/// A DeviceClass.
pub(super) const CLASS: &[Row] =
    &[("spec", &[Fields(SELECTORS)]), ("spec.config[]", &[Fields(CONFIGURATION)])];

/// A ResourceClaim.
pub(super) const CLAIM: &[Row] = &[
    ("spec.devices.requests", &[AtMost(LIST_MAX), Unique("name")]),
    ("spec.devices.requests[]", &[With(check_request)]),
    ("spec.devices.requests[].name", &[NEEDED, Label]),
    ("spec.devices.requests[].exactly", &[Fields(WANTED), With(check_count)]),
    ("spec.devices.requests[].firstAvailable", &[AtMost(8), Unique("name")]),
    ("spec.devices.requests[].firstAvailable[]", &[Fields(WANTED), With(check_count)]),
    ("spec.devices.requests[].firstAvailable[].name", &[NEEDED, Label]),
    ("spec.devices.constraints", &[AtMost(LIST_MAX)]),
    ("spec.devices.constraints[]", &[With(check_constraint)]),
    ("spec.devices.constraints[].requests", &[Unique("")]),
    ("spec.devices.config", &[AtMost(LIST_MAX)]),
    ("spec.devices.config[]", &[Fields(CONFIGURATION)]),
    ("spec.devices.config[].requests", &[Unique("")]),
    ("spec.devices", &[With(check_references)]),
];

/// A ResourceClaimTemplate.
pub(super) const TEMPLATE: &[Row] =
    &[("spec.metadata", &[With(check_only_marks)]), ("spec", &[Fields(CLAIM)])];

/// A ResourceSlice.
pub(super) const SLICE: &[Row] = &[
    ("spec.driver", &[Optional, Driver]),
    ("spec.nodeName", &[Subdomain]),
    ("spec.pool.name", &[Optional, AtMost(253), With(check_pool)]),
    ("spec.pool.generation", &[Between(0, i64::MAX, "must be greater than or equal to zero")]),
    ("spec.sharedCounters", &[Unique("name")]),
    ("spec.sharedCounters[].name", &[NEEDED, Label]),
    ("spec.sharedCounters[].counters", &[NEEDED]),
    ("spec.devices[]", &[Fields(DEVICE), With(check_device)]),
    ("spec", &[With(check_reach)]),
];

const SELECTORS: &[Row] =
    &[("selectors", &[AtMost(LIST_MAX)]), ("selectors[].cel", &[NEEDED, With(check_expression)])];

const CONFIGURATION: &[Row] = &[
    ("opaque", &[NEEDED]),
    ("opaque.driver", &[NEEDED, Driver]),
    ("opaque.parameters", &[NEEDED, With(check_object)]),
];

const WANTED: &[Row] = &[
    ("deviceClassName", &[NEEDED, Subdomain]),
    ("allocationMode", &[Optional, Word(&["All", "ExactCount"])]),
    ("count", &[Between(0, i64::MAX, ABOVE_ZERO)]),
    ("tolerations[]", &[With(check_toleration)]),
    ("tolerations[].key", &[Optional, Key]),
    ("tolerations[].operator", &[Optional, Word(&["Equal", "Exists"])]),
    ("tolerations[].value", &[LabelValue]),
    ("tolerations[].effect", &[Optional, Word(&EFFECTS)]),
];

const DEVICE: &[Row] = &[
    ("attributes{}", &[With(check_attribute)]),
    ("attributes{}.string", &[AtMost(64)]),
    ("attributes{}.version", &[AtMost(64), With(check_version)]),
    ("taints[].key", &[NEEDED, Key]),
    ("taints[].value", &[LabelValue]),
    ("taints[].effect", &[NEEDED, Word(&EFFECTS)]),
    ("consumesCounters[].counterSet", &[NEEDED, Label]),
    ("consumesCounters[].counters", &[NEEDED]),
    ("bindingConditions[]", &[Key]),
    ("bindingFailureConditions[]", &[Key]),
];

fn has(value: &Value, field: &str) -> bool {
    !is_zero(&value[field])
}

fn check_expression(cel: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let written = text(cel, "expression");
    let undeclared = |name| format!("undeclared reference to '{name}' (in container '')");
    // Simplified: where `cel.bind` gives names of its own, names are not looked at.
    let unknown =
        |own: Expression| own.undeclared(&["device"]).filter(|_| !written.contains("cel.bind("));
    let wrong = Expression::read(written).map(|own| unknown(own).map(undeclared));
    if let Some(why) = wrong.unwrap_or_else(Some) {
        let why = format!("compilation failed: {why}");
        errors.push(FieldError::invalid_text(format!("{path}.expression"), written, &why));
    }
}

fn check_object(value: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if !value.is_object() {
        let why = "must be a valid JSON object";
        errors.push(FieldError::invalid_text(path, "<value omitted>", why));
    }
}

fn check_request(request: &Value, path: &str, errors: &mut Vec<FieldError>) {
    const ONE: &str = "exactly one of `exactly` or `firstAvailable` is required";
    let (exactly, first) = (has(request, "exactly"), has(request, "firstAvailable"));
    // Until v1beta1 the class stood beside the name.
    if !exactly && !first && !has(request, "deviceClassName") {
        errors.push(FieldError::required(path, ONE));
    } else if exactly && first {
        let why = format!("{ONE}, but multiple fields are set");
        errors.push(FieldError::invalid(path, "null", &why));
    }
}

/// Who wants all names no number.
fn check_count(wanted: &Value, path: &str, errors: &mut Vec<FieldError>) {
    hold(wanted, path, SELECTORS, errors);
    if text(wanted, "allocationMode") == "All" && has(wanted, "count") {
        let why = "must not be specified when allocationMode is 'All'";
        errors.push(FieldError::invalid_json(format!("{path}.count"), &wanted["count"], why));
    }
}

fn check_toleration(own: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if text(own, "operator") == "Exists" && has(own, "value") {
        let why = "must be empty for operator `Exists`";
        errors.push(FieldError::invalid_text(format!("{path}.value"), text(own, "value"), why));
    }
}

fn check_constraint(constraint: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let mut fields = ["matchAttribute", "distinctAttribute"].into_iter();
    let Some(field) = fields.find(|own| constraint.get(own).is_some()) else {
        return errors.push(FieldError::required(format!("{path}.matchAttribute"), ""));
    };
    let (name, path) = (text(constraint, field), format!("{path}.{field}"));
    check_name(name, &path, errors);
    if !name.is_empty() && !name.contains('/') {
        errors.push(FieldError::invalid_text(path, name, "must include a domain"));
    }
}

/// Constraints and configurations speak of requests that the claim has.
fn check_references(devices: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let is_known = |name: &str| {
        let (name, part) = name.split_once('/').map_or((name, None), |(a, b)| (a, Some(b)));
        items(devices.get("requests")).any(|(_, request)| {
            let mut parts = items(request.get("firstAvailable"));
            text(request, "name") == name
                && part.is_none_or(|part| parts.any(|(_, own)| text(own, "name") == part))
        })
    };
    for list in ["constraints", "config"] {
        for (place, own) in items(devices.get(list)) {
            for (number, name) in items(own.get("requests")) {
                if !is_known(name.as_str().unwrap_or_default()) {
                    let path = format!("{path}.{list}[{place}].requests[{number}]");
                    let why = "must be the name of a request in the claim or the name of a request \
                               and a subrequest separated by '/'";
                    errors.push(FieldError::invalid_json(path, name, why));
                }
            }
        }
    }
}

/// Checks the name of an attribute or a capacity: `model`, `gpu.example.com/model`.
fn check_name(name: &str, path: &str, errors: &mut Vec<FieldError>) {
    const IDENTIFIER: &str = "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')";
    let (domain, own) = name.split_once('/').map_or((None, name), |(a, b)| (Some(a), b));
    if let Some(domain) = domain {
        no_subdomain(path, &domain.to_ascii_lowercase(), errors);
    }
    let fits = own.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    if own.is_empty() {
        errors.push(FieldError::required(path, "name required"));
    } else if own.len() > NAME_LENGTH_MAX {
        errors.push(FieldError::too_long(path, NAME_LENGTH_MAX));
    } else if !fits || own.starts_with(|first: char| first.is_ascii_digit()) {
        errors.push(FieldError::invalid_text(path, own, IDENTIFIER));
    }
}

fn check_pool(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    name.as_str().unwrap_or_default().split('/').for_each(|part| no_subdomain(path, part, errors));
}

fn check_attribute(attribute: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let why = "exactly one value must be specified";
    match attribute.as_object().map_or(0, serde_json::Map::len) {
        0 => errors.push(FieldError::required(path, why)),
        1 => {}
        _ => errors.push(FieldError::invalid_json(path, attribute, why)),
    }
}

fn check_version(version: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if semver::Version::parse(version.as_str().unwrap_or_default()).is_err() {
        let why = "must be a string compatible with semver.org spec 2.0.0";
        errors.push(FieldError::invalid_json(path, version, why));
    }
}

/// What the fields of a device ask of each other.
fn check_device(device: &Value, path: &str, errors: &mut Vec<FieldError>) {
    const WHOLE: &[Row] =
        &[("capacity{}.requestPolicy", &[Forbidden("allowMultipleAllocations must be true")])];
    for field in ["attributes", "capacity"] {
        for (name, _) in device[field].as_object().into_iter().flatten() {
            check_name(name, &format!("{path}.{field}[{name}]"), errors);
        }
    }
    if device["allowMultipleAllocations"] != true {
        hold(device, path, WHOLE, errors);
    }
    let (good, bad) = ("bindingConditions", "bindingFailureConditions");
    for (one, other) in [(good, bad), (bad, good)] {
        if has(device, one) && !has(device, other) {
            let why = format!("{other} are required to use {one}");
            errors.push(FieldError::invalid(format!("{path}.{other}"), "null", &why));
        }
    }
}

/// Which machines reach a device is said by the slice, or by each of its devices.
fn check_reach(spec: &Value, path: &str, errors: &mut Vec<FieldError>) {
    const WAYS: &str = "`nodeName`, `nodeSelector`";
    for field in ["allNodes", "perDeviceNodeSelection"].into_iter().filter(|own| spec[own] == false)
    {
        let why = "must be either unset or set to true";
        errors.push(FieldError::invalid(format!("{path}.{field}"), "false", why));
    }
    let is_by_device = spec["perDeviceNodeSelection"] == true;
    for (place, device) in items(spec.get("devices")) {
        let ways = ["nodeName", "nodeSelector", "allNodes"].map(|own| device.get(own));
        let why = match (ways.iter().flatten().count(), is_by_device) {
            (0, false) | (1, true) => continue,
            (_, true) => format!("exactly one of {WAYS}, or `allNodes` is required"),
            (_, false) => format!(
                "{WAYS} and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in \
                 the ResourceSlice spec"
            ),
        };
        errors.push(FieldError::invalid(format!("{path}.devices[{place}]"), "null", &why));
    }
}
