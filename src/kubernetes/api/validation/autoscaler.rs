//! Validates a HorizontalPodAutoscaler: bounds, target, metrics and behavior.
//!
//! Source: kubernetes/kubernetes:pkg/apis/autoscaling/validation/validation.go.

use serde_json::{Value, json};

use crate::api::horizontal_pod_autoscaler::{CrossVersionObjectReference, HorizontalPodAutoscaler};
use crate::api::name_syntax::is_dns1123_label;
use crate::api::{Kind, Quantity};

use super::object_meta::{check_dns_label, check_path_segment};
use super::pods::container_resources::check_resource_name;
use super::{FieldError, check_non_negative, indexed_items, str_field};

/// The maximum stabilization window and policy period.
/// Source: as above, `MaxStabilizationWindowSeconds`, `MaxPeriodSeconds`.
const MAX_WINDOW_SECONDS: i64 = 3600;
const MAX_PERIOD_SECONDS: i64 = 1800;

/// The metric source fields in validation order, each with its metric type.
const SOURCES: [(&str, &str); 5] = [
    ("object", "Object"),
    ("external", "External"),
    ("pods", "Pods"),
    ("resource", "Resource"),
    ("containerResource", "ContainerResource"),
];
const TYPES: [&str; 5] = ["ContainerResource", "External", "Object", "Pods", "Resource"];

/// Checks a new HorizontalPodAutoscaler.
pub(crate) fn check_autoscaler(scaler: &HorizontalPodAutoscaler, errors: &mut Vec<FieldError>) {
    check_spec(scaler, true, errors);
}

/// Validates an update. The API version of an unchanged target is not checked, so objects accepted by older
/// Kubernetes versions can still be updated.
///
/// Source: kubernetes/kubernetes:pkg/registry/autoscaling/horizontalpodautoscaler/strategy.go
/// `validationOptionsForHorizontalPodAutoscaler`.
pub(crate) fn check_update(
    scaler: &HorizontalPodAutoscaler,
    stored: &HorizontalPodAutoscaler,
    errors: &mut Vec<FieldError>,
) {
    let (new, old) = (&scaler.spec.scale_target_ref, &stored.spec.scale_target_ref);
    check_spec(scaler, (new.kind, &new.api_version) != (old.kind, &old.api_version), errors);
}

fn check_spec(scaler: &HorizontalPodAutoscaler, is_new: bool, errors: &mut Vec<FieldError>) {
    let spec = &scaler.spec;
    check_non_negative(spec.min_replicas, "spec.minReplicas", errors);
    let value = spec.max_replicas.to_string();
    if spec.max_replicas < 1 {
        errors.push(FieldError::invalid("spec.maxReplicas", value, "must be greater than 0"));
    } else if spec.max_replicas < spec.min_replicas {
        let detail = "must be greater than or equal to `minReplicas`";
        errors.push(FieldError::invalid("spec.maxReplicas", value, detail));
    }
    check_target_ref(&spec.scale_target_ref, is_new, errors);
    // Only resource metrics are typed, so validate the raw JSON.
    let mut raw = json!({"spec": {"metrics": spec.metrics, "behavior": spec.behavior}});
    scaler.metadata.rest.put_back(&mut raw);
    let raw = &raw["spec"];
    for (index, metric) in indexed_items(raw.get("metrics")) {
        check_metric(metric, &format!("spec.metrics[{index}]"), errors);
    }
    let needs_no_pods =
        |(_, metric): (usize, &Value)| ["Object", "External"].contains(&str_field(metric, "type"));
    if spec.min_replicas == 0 && !indexed_items(raw.get("metrics")).any(needs_no_pods) {
        let detail = "must specify at least one Object or External metric to support scaling to zero replicas";
        errors.push(FieldError::forbidden("spec.metrics", detail));
    }
    for field in ["scaleUp", "scaleDown"] {
        let rules = &raw["behavior"][field];
        if rules.is_object() {
            check_scaling_rules(rules, &format!("spec.behavior.{field}"), errors);
        }
    }
}

/// Simplified: before 1.34, any API version was accepted, and an autoscaler without one scaled nothing.
///
/// Source: as above, `ValidateCrossVersionObjectReference`, `ValidateAPIVersion`.
fn check_target_ref(
    target: &CrossVersionObjectReference,
    is_new: bool,
    errors: &mut Vec<FieldError>,
) {
    let path = "spec.scaleTargetRef";
    for (field, value) in [("kind", target.kind.name()), ("name", target.name.as_str())] {
        let path = format!("{path}.{field}");
        if value.is_empty() {
            errors.push(FieldError::required(path, ""));
        } else {
            check_path_segment(&path, value, errors);
        }
    }
    let version = target.api_version.as_str();
    let group = version.split_once('/').map_or("", |(group, _)| group);
    let detail = if version.matches('/').count() > 1 {
        format!("unexpected GroupVersion string: {version}")
    } else if group.is_empty() && target.kind != Kind::ReplicationController {
        "apiVersion must specify API group".to_owned()
    } else {
        return;
    };
    if is_new {
        errors.push(FieldError::invalid_text(format!("{path}.apiVersion"), version, &detail));
    }
}

/// Source: as above, `validateMetricSpec`.
fn check_metric(metric: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let kind = str_field(metric, "type");
    if kind.is_empty() {
        errors.push(FieldError::required(at("type"), "must specify a metric source type"));
    }
    if !TYPES.contains(&kind) {
        errors.push(FieldError::not_supported(at("type"), kind, &TYPES));
    }
    let present: Vec<&str> = SOURCES
        .iter()
        .map(|(field, _)| *field)
        .filter(|field| metric.get(field).is_some_and(Value::is_object))
        .collect();
    if let Some(first) = present.first() {
        check_metric_source(first, &metric[first], &at(first), errors);
    }
    let expected = SOURCES.iter().find(|(_, ty)| *ty == kind).map_or("", |(field, _)| field);
    if !expected.is_empty() && !present.contains(&expected) {
        let detail = "must populate information for the given metric source";
        errors.push(FieldError::required(at(expected), detail));
    }
    if present.len() > 1 {
        let others = present.iter().filter(|field| **field != expected);
        let detail = "must populate the given metric source only";
        errors.extend(others.map(|field| FieldError::forbidden(at(field), detail)));
    }
}

/// Validates one of the five metric sources.
fn check_metric_source(name: &str, source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    if name == "object" {
        check_described_object(&source["describedObject"], &at("describedObject"), errors);
    }
    match name {
        "object" | "external" | "pods" => match str_field(&source["metric"], "name") {
            "" => {
                errors.push(FieldError::required(at("metric.name"), "must specify a metric name"));
            }
            metric => check_path_segment(&at("metric.name"), metric, errors),
        },
        _ => match str_field(source, "name") {
            "" => errors.push(FieldError::required(at("name"), "must specify a resource name")),
            resource if name == "containerResource" => {
                check_resource_name(resource, &|| at("name"), errors);
            }
            _ => {}
        },
    }
    if name == "containerResource" {
        match str_field(source, "container") {
            "" => errors.push(FieldError::required(at("container"), "must specify a container")),
            container if !is_dns1123_label(container) => {
                check_dns_label(at("container"), container, errors)
            }
            _ => {}
        }
    }
    check_metric_target(&source["target"], &at("target"), errors);
    check_target_values(name, &source["target"], &at("target"), errors);
}

fn check_described_object(object: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for field in ["kind", "name"] {
        let value = str_field(object, field);
        if value.is_empty() {
            errors.push(FieldError::required(format!("{path}.{field}"), ""));
        }
        check_path_segment(&format!("{path}.{field}"), value, errors);
    }
    let version = str_field(object, "apiVersion");
    if version.matches('/').count() > 1 {
        let detail = format!("unexpected GroupVersion string: {version}");
        errors.push(FieldError::invalid_text(format!("{path}.apiVersion"), version, &detail));
    }
}

/// Source: as above, `validateMetricTarget`.
fn check_metric_target(target: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let kind = str_field(target, "type");
    if kind.is_empty() {
        let detail = "must specify a metric target type";
        errors.push(FieldError::required(format!("{path}.type"), detail));
    }
    if !["Utilization", "Value", "AverageValue"].contains(&kind) {
        let detail = "must be either Utilization, Value, or AverageValue";
        errors.push(FieldError::invalid_text(format!("{path}.type"), kind, detail));
    }
    for field in ["value", "averageValue"] {
        let amount = quantity_field(target, field);
        if let Some(amount) = amount.filter(|amount| amount.nano <= 0) {
            let path = format!("{path}.{field}");
            errors.push(FieldError::invalid_text(path, &amount.to_string(), "must be positive"));
        }
    }
    let percent = target.get("averageUtilization").and_then(Value::as_i64);
    if let Some(percent) = percent.filter(|percent| *percent < 1) {
        let path = format!("{path}.averageUtilization");
        errors.push(FieldError::invalid(path, percent.to_string(), "must be greater than 0"));
    }
}

/// Checks the required and mutually exclusive target fields of a source.
fn check_target_values(source: &str, target: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let is_set = |field: &str| target.get(field).is_some_and(|value| !value.is_null());
    let mut require = |field: &str, detail: &str| {
        errors.push(FieldError::required(format!("{path}.{field}"), detail));
    };
    let (value, average, percent) =
        (is_set("value"), is_set("averageValue"), is_set("averageUtilization"));
    let conflict = match source {
        "object" if !value && !average => {
            return require("averageValue", "must set either a target value or averageValue");
        }
        "external" if !value && !average => {
            let detail = "must set either a target value for metric or a per-pod target";
            return require("averageValue", detail);
        }
        "pods" if !average => {
            return require("averageValue", "must specify a positive target averageValue");
        }
        "resource" | "containerResource" if !average && !percent => {
            let detail = "must set either a target raw value or a target utilization";
            return require("averageUtilization", detail);
        }
        "external" if value && average => {
            ("value", "may not set both a target value for metric and a per-pod target")
        }
        "resource" | "containerResource" if average && percent => {
            ("averageValue", "may not set both a target raw value and a target utilization")
        }
        _ => return,
    };
    errors.push(FieldError::forbidden(format!("{path}.{}", conflict.0), conflict.1));
}

/// Source: as above, `validateScalingRules`.
fn check_scaling_rules(rules: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(window) = rules.get("stabilizationWindowSeconds").and_then(Value::as_i64) {
        let path = format!("{path}.stabilizationWindowSeconds");
        check_number_in_range(window, (0, MAX_WINDOW_SECONDS), path, errors);
    }
    let choice = str_field(rules, "selectPolicy");
    if !["", "Disabled", "Max", "Min"].contains(&choice) {
        let path = format!("{path}.selectPolicy");
        errors.push(FieldError::not_supported(path, choice, &["Disabled", "Max", "Min"]));
    }
    if indexed_items(rules.get("policies")).next().is_none() {
        let detail = "must specify at least one Policy";
        errors.push(FieldError::required(format!("{path}.policies"), detail));
    }
    for (index, policy) in indexed_items(rules.get("policies")) {
        let at = |field: &str| format!("{path}.policies[{index}].{field}");
        let (kind, allowed) = (str_field(policy, "type"), ["Percent", "Pods"]);
        if !allowed.contains(&kind) {
            errors.push(FieldError::not_supported(at("type"), kind, &allowed));
        }
        let number = |field: &str| policy.get(field).and_then(Value::as_i64).unwrap_or(0);
        check_number_in_range(number("value"), (1, i64::MAX), at("value"), errors);
        let period = number("periodSeconds");
        check_number_in_range(period, (1, MAX_PERIOD_SECONDS), at("periodSeconds"), errors);
    }
    if let Some(tolerance) = quantity_field(rules, "tolerance").filter(|value| value.nano < 0) {
        let detail = "must be greater than or equal to 0";
        let path = format!("{path}.tolerance");
        errors.push(FieldError::invalid_text(path, &tolerance.to_string(), detail));
    }
}

fn check_number_in_range(
    value: i64,
    bounds: (i64, i64),
    path: String,
    errors: &mut Vec<FieldError>,
) {
    let (min, max) = bounds;
    let detail = if value < min && min == 0 {
        "must be greater than or equal to zero".to_owned()
    } else if value < min {
        "must be greater than zero".to_owned()
    } else if value > max {
        format!("must be less than or equal to {max}")
    } else {
        return;
    };
    errors.push(FieldError::invalid(path, value.to_string(), &detail));
}

fn quantity_field(parent: &Value, field: &str) -> Option<Quantity> {
    serde_json::from_value(parent.get(field)?.clone()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn validates_min_and_max_replicas() {
        let mut scaler = HorizontalPodAutoscaler::default();
        scaler.spec.scale_target_ref.name = "web".into();
        let validate = |scaler: &HorizontalPodAutoscaler| {
            let mut errors = Vec::new();
            check_autoscaler(scaler, &mut errors);
            errors.len()
        };
        assert_eq!(validate(&scaler), 1);
        scaler.spec.max_replicas = 3;
        assert_eq!(validate(&scaler), 0);
        scaler.spec.min_replicas = 4;
        assert_eq!(validate(&scaler), 1);
    }

    #[test]
    fn scale_target_requires_an_api_group() {
        let scaler = |target: Value| -> HorizontalPodAutoscaler {
            let spec = json!({"maxReplicas": 3, "scaleTargetRef": target});
            serde_json::from_value(json!({"spec": spec})).expect("an autoscaler")
        };
        let validate = |target: Value| {
            let mut errors = Vec::new();
            check_autoscaler(&scaler(target), &mut errors);
            errors.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        let no_group = |version: &str| {
            let detail = "apiVersion must specify API group";
            [format!("spec.scaleTargetRef.apiVersion: Invalid value: {version:?}: {detail}")]
        };
        assert_eq!(validate(json!({"kind": "Deployment", "name": "web"})), no_group(""));
        let core = json!({"apiVersion": "v1", "kind": "Deployment", "name": "web"});
        assert_eq!(validate(core.clone()), no_group("v1"));
        assert_eq!(validate(json!({"kind": "ReplicationController", "name": "web"})), [""; 0]);
        // An unknown kind is only detected when the autoscaler tries to scale it.
        let old = json!({"apiVersion": "extensions/v1beta1", "kind": "Deployment", "name": "web"});
        assert_eq!(validate(old), [""; 0]);
        let no_kind = validate(json!({"apiVersion": "apps/v1", "name": "web"}));
        assert_eq!(no_kind, ["spec.scaleTargetRef.kind: Required value"]);
        let stored = scaler(core);
        let mut errors = Vec::new();
        check_update(&stored, &stored, &mut errors);
        assert_eq!(errors, [], "an accepted object can still be updated");
    }
}
