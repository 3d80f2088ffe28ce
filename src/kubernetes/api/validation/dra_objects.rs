//! Validates DRA objects: DeviceClasses, ResourceClaims and ResourceSlices.
//!
//! Simplified: does not check a selector's types and cost, the bounds of shared capacities, or whether the
//! namespace allows `adminAccess`.
//! Source: kubernetes/kubernetes:pkg/apis/resource/validation/validation.go; the limits are those of
//! kubernetes/api:resource/v1/types.go.

use serde_json::Value;

use crate::api::cel::Expression;

use super::field_rule_engine::FieldRule::{
    AtMost, Between, Custom, DnsLabel, DriverName, Fields, Forbidden, LabelKey, LabelValue, OneOf,
    Optional, Subdomain, Unique,
};
use super::field_rule_engine::{FieldPathRules, REQUIRED, check_against_rule_table, is_zero};
use super::field_rules_by_kind::check_template_object_meta;
use super::object_meta::check_dns_subdomain;
use super::{FieldError, indexed_items, str_field};

/// The maximum number of requests, constraints, configurations or selectors in a list.
const LIST_MAX: usize = 32;
/// The maximum length in bytes of an attribute or capacity name, without its domain.
const NAME_LENGTH_MAX: usize = 32;
const EFFECTS: [&str; 3] = ["NoExecute", "NoSchedule", "None"];
const ABOVE_ZERO: &str = "must be greater than zero";

pub(super) const CLASS_RULES: &[FieldPathRules] =
    &[("spec", &[Fields(SELECTORS)]), ("spec.config[]", &[Fields(CONFIGURATION)])];

pub(super) const CLAIM_RULES: &[FieldPathRules] = &[
    ("spec.devices.requests", &[AtMost(LIST_MAX), Unique("name")]),
    ("spec.devices.requests[]", &[Custom(check_request)]),
    ("spec.devices.requests[].name", &[REQUIRED, DnsLabel]),
    ("spec.devices.requests[].exactly", &[Fields(DEVICE_REQUEST), Custom(check_device_request)]),
    ("spec.devices.requests[].firstAvailable", &[AtMost(8), Unique("name")]),
    (
        "spec.devices.requests[].firstAvailable[]",
        &[Fields(DEVICE_REQUEST), Custom(check_device_request)],
    ),
    ("spec.devices.requests[].firstAvailable[].name", &[REQUIRED, DnsLabel]),
    ("spec.devices.constraints", &[AtMost(LIST_MAX)]),
    ("spec.devices.constraints[]", &[Custom(check_constraint)]),
    ("spec.devices.constraints[].requests", &[Unique("")]),
    ("spec.devices.config", &[AtMost(LIST_MAX)]),
    ("spec.devices.config[]", &[Fields(CONFIGURATION)]),
    ("spec.devices.config[].requests", &[Unique("")]),
    ("spec.devices", &[Custom(check_references)]),
];

pub(super) const TEMPLATE_RULES: &[FieldPathRules] =
    &[("spec.metadata", &[Custom(check_template_object_meta)]), ("spec", &[Fields(CLAIM_RULES)])];

pub(super) const SLICE_RULES: &[FieldPathRules] = &[
    ("spec.driver", &[Optional, DriverName]),
    ("spec.nodeName", &[Subdomain]),
    ("spec.pool.name", &[Optional, AtMost(253), Custom(check_pool_name)]),
    ("spec.pool.generation", &[Between(0, i64::MAX, "must be greater than or equal to zero")]),
    ("spec.sharedCounters", &[Unique("name")]),
    ("spec.sharedCounters[].name", &[REQUIRED, DnsLabel]),
    ("spec.sharedCounters[].counters", &[REQUIRED]),
    ("spec.devices[]", &[Fields(DEVICE), Custom(check_device)]),
    ("spec", &[Custom(check_node_selection)]),
];

const SELECTORS: &[FieldPathRules] = &[
    ("selectors", &[AtMost(LIST_MAX)]),
    ("selectors[].cel", &[REQUIRED, Custom(check_expression)]),
];

const CONFIGURATION: &[FieldPathRules] = &[
    ("opaque", &[REQUIRED]),
    ("opaque.driver", &[REQUIRED, DriverName]),
    ("opaque.parameters", &[REQUIRED, Custom(check_is_json_object)]),
];

const DEVICE_REQUEST: &[FieldPathRules] = &[
    ("deviceClassName", &[REQUIRED, Subdomain]),
    ("allocationMode", &[Optional, OneOf(&["All", "ExactCount"])]),
    ("count", &[Between(0, i64::MAX, ABOVE_ZERO)]),
    ("tolerations[]", &[Custom(check_toleration)]),
    ("tolerations[].key", &[Optional, LabelKey]),
    ("tolerations[].operator", &[Optional, OneOf(&["Equal", "Exists"])]),
    ("tolerations[].value", &[LabelValue]),
    ("tolerations[].effect", &[Optional, OneOf(&EFFECTS)]),
];

const DEVICE: &[FieldPathRules] = &[
    ("attributes{}", &[Custom(check_attribute)]),
    ("attributes{}.string", &[AtMost(64)]),
    ("attributes{}.version", &[AtMost(64), Custom(check_version)]),
    ("taints[].key", &[REQUIRED, LabelKey]),
    ("taints[].value", &[LabelValue]),
    ("taints[].effect", &[REQUIRED, OneOf(&EFFECTS)]),
    ("consumesCounters[].counterSet", &[REQUIRED, DnsLabel]),
    ("consumesCounters[].counters", &[REQUIRED]),
    ("bindingConditions[]", &[LabelKey]),
    ("bindingFailureConditions[]", &[LabelKey]),
];

fn is_field_set(value: &Value, field: &str) -> bool {
    !is_zero(&value[field])
}

fn check_expression(cel: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let source = str_field(cel, "expression");
    let undeclared = |name| format!("undeclared reference to '{name}' (in container '')");
    // Simplified: undeclared names are not checked in expressions that use `cel.bind`.
    let unknown =
        |expr: Expression| expr.undeclared(&["device"]).filter(|_| !source.contains("cel.bind("));
    let error = Expression::read(source).map(|expr| unknown(expr).map(undeclared));
    if let Some(detail) = error.unwrap_or_else(Some) {
        let detail = format!("compilation failed: {detail}");
        errors.push(FieldError::invalid_text(format!("{path}.expression"), source, &detail));
    }
}

fn check_is_json_object(value: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if !value.is_object() {
        let detail = "must be a valid JSON object";
        errors.push(FieldError::invalid_text(path, "<value omitted>", detail));
    }
}

fn check_request(request: &Value, path: &str, errors: &mut Vec<FieldError>) {
    const EXACTLY_ONE: &str = "exactly one of `exactly` or `firstAvailable` is required";
    let (exactly, first) =
        (is_field_set(request, "exactly"), is_field_set(request, "firstAvailable"));
    // Up to v1beta1, `deviceClassName` was a direct field of the request.
    if !exactly && !first && !is_field_set(request, "deviceClassName") {
        errors.push(FieldError::required(path, EXACTLY_ONE));
    } else if exactly && first {
        let detail = format!("{EXACTLY_ONE}, but multiple fields are set");
        errors.push(FieldError::invalid(path, "null", &detail));
    }
}

/// Validates the selectors, and that `count` is unset with allocation mode `All`.
fn check_device_request(request: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_against_rule_table(request, path, SELECTORS, errors);
    if str_field(request, "allocationMode") == "All" && is_field_set(request, "count") {
        let detail = "must not be specified when allocationMode is 'All'";
        errors.push(FieldError::invalid_json(format!("{path}.count"), &request["count"], detail));
    }
}

fn check_toleration(toleration: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if str_field(toleration, "operator") == "Exists" && is_field_set(toleration, "value") {
        let detail = "must be empty for operator `Exists`";
        errors.push(FieldError::invalid_text(
            format!("{path}.value"),
            str_field(toleration, "value"),
            detail,
        ));
    }
}

fn check_constraint(constraint: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let mut fields = ["matchAttribute", "distinctAttribute"].into_iter();
    let Some(field) = fields.find(|field| constraint.get(field).is_some()) else {
        return errors.push(FieldError::required(format!("{path}.matchAttribute"), ""));
    };
    let (name, path) = (str_field(constraint, field), format!("{path}.{field}"));
    check_attribute_name(name, &path, errors);
    if !name.is_empty() && !name.contains('/') {
        errors.push(FieldError::invalid_text(path, name, "must include a domain"));
    }
}

/// Constraints and configurations must refer to requests of the claim.
fn check_references(devices: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let is_known = |name: &str| {
        let (name, part) = name.split_once('/').map_or((name, None), |(a, b)| (a, Some(b)));
        indexed_items(devices.get("requests")).any(|(_, request)| {
            let mut parts = indexed_items(request.get("firstAvailable"));
            str_field(request, "name") == name
                && part.is_none_or(|part| parts.any(|(_, sub)| str_field(sub, "name") == part))
        })
    };
    for list in ["constraints", "config"] {
        for (index, entry) in indexed_items(devices.get(list)) {
            for (position, name) in indexed_items(entry.get("requests")) {
                if !is_known(name.as_str().unwrap_or_default()) {
                    let path = format!("{path}.{list}[{index}].requests[{position}]");
                    let detail = "must be the name of a request in the claim or the name of a request \
                               and a subrequest separated by '/'";
                    errors.push(FieldError::invalid_json(path, name, detail));
                }
            }
        }
    }
}

/// Checks the name of an attribute or a capacity: `model`, `gpu.example.com/model`.
fn check_attribute_name(name: &str, path: &str, errors: &mut Vec<FieldError>) {
    const IDENTIFIER: &str = "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')";
    let (domain, id) = name.split_once('/').map_or((None, name), |(a, b)| (Some(a), b));
    if let Some(domain) = domain {
        check_dns_subdomain(path, &domain.to_ascii_lowercase(), errors);
    }
    let valid = id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    if id.is_empty() {
        errors.push(FieldError::required(path, "name required"));
    } else if id.len() > NAME_LENGTH_MAX {
        errors.push(FieldError::too_long(path, NAME_LENGTH_MAX));
    } else if !valid || id.starts_with(|first: char| first.is_ascii_digit()) {
        errors.push(FieldError::invalid_text(path, id, IDENTIFIER));
    }
}

fn check_pool_name(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    name.as_str()
        .unwrap_or_default()
        .split('/')
        .for_each(|part| check_dns_subdomain(path, part, errors));
}

fn check_attribute(attribute: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let detail = "exactly one value must be specified";
    match attribute.as_object().map_or(0, serde_json::Map::len) {
        0 => errors.push(FieldError::required(path, detail)),
        1 => {}
        _ => errors.push(FieldError::invalid_json(path, attribute, detail)),
    }
}

fn check_version(version: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if semver::Version::parse(version.as_str().unwrap_or_default()).is_err() {
        let detail = "must be a string compatible with semver.org spec 2.0.0";
        errors.push(FieldError::invalid_json(path, version, detail));
    }
}

/// Validates the dependencies between a device's fields.
fn check_device(device: &Value, path: &str, errors: &mut Vec<FieldError>) {
    const EXCLUSIVE_DEVICE: &[FieldPathRules] =
        &[("capacity{}.requestPolicy", &[Forbidden("allowMultipleAllocations must be true")])];
    for field in ["attributes", "capacity"] {
        for (name, _) in device[field].as_object().into_iter().flatten() {
            check_attribute_name(name, &format!("{path}.{field}[{name}]"), errors);
        }
    }
    if device["allowMultipleAllocations"] != true {
        check_against_rule_table(device, path, EXCLUSIVE_DEVICE, errors);
    }
    let (success, failure) = ("bindingConditions", "bindingFailureConditions");
    for (field, other) in [(success, failure), (failure, success)] {
        if is_field_set(device, field) && !is_field_set(device, other) {
            let detail = format!("{other} are required to use {field}");
            errors.push(FieldError::invalid(format!("{path}.{other}"), "null", &detail));
        }
    }
}

/// Nodes are selected either by the slice or by each of its devices.
fn check_node_selection(spec: &Value, path: &str, errors: &mut Vec<FieldError>) {
    const FIELDS: &str = "`nodeName`, `nodeSelector`";
    for field in
        ["allNodes", "perDeviceNodeSelection"].into_iter().filter(|field| spec[field] == false)
    {
        let detail = "must be either unset or set to true";
        errors.push(FieldError::invalid(format!("{path}.{field}"), "false", detail));
    }
    let per_device = spec["perDeviceNodeSelection"] == true;
    for (index, device) in indexed_items(spec.get("devices")) {
        let selectors = ["nodeName", "nodeSelector", "allNodes"].map(|field| device.get(field));
        let detail = match (selectors.iter().flatten().count(), per_device) {
            (0, false) | (1, true) => continue,
            (_, true) => format!("exactly one of {FIELDS}, or `allNodes` is required"),
            (_, false) => format!(
                "{FIELDS} and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in \
                 the ResourceSlice spec"
            ),
        };
        errors.push(FieldError::invalid(format!("{path}.devices[{index}]"), "null", &detail));
    }
}
