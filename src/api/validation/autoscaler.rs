//! Validates a HorizontalPodAutoscaler: bounds, target, metrics and behavior.
//!
//! Source: kubernetes/kubernetes:pkg/apis/autoscaling/validation/validation.go.

use serde_json::{Value, json};

use crate::api::horizontal_pod_autoscaler::{CrossVersionObjectReference, HorizontalPodAutoscaler};
use crate::api::name_syntax::is_dns1123_label;
use crate::api::{Kind, Quantity};

use super::container_resources::check_resource_name;
use super::object_meta::{no_label, no_path_segment};
use super::{FieldError, items, not_negative, text};

/// Longest window and longest period \[s\].
/// Source: as above, `MaxStabilizationWindowSeconds`, `MaxPeriodSeconds`.
const WINDOW_SECONDS_MAX: i64 = 3600;
const PERIOD_SECONDS_MAX: i64 = 1800;

/// Fields of a metric in the order in which they are looked at, with the types that need them.
const SOURCES: [(&str, &str); 5] = [
    ("object", "Object"),
    ("external", "External"),
    ("pods", "Pods"),
    ("resource", "Resource"),
    ("containerResource", "ContainerResource"),
];
const TYPES: [&str; 5] = ["ContainerResource", "External", "Object", "Pods", "Resource"];

/// Checks a new HorizontalPodAutoscaler.
pub(crate) fn check(scaler: &HorizontalPodAutoscaler, errors: &mut Vec<FieldError>) {
    check_spec(scaler, true, errors);
}

/// Checks a changed HorizontalPodAutoscaler: the version of a target that stays is not looked at again.
/// Those that older versions of Kubernetes took can still be changed.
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
    not_negative(spec.min_replicas, "spec.minReplicas", errors);
    let shown = spec.max_replicas.to_string();
    if spec.max_replicas < 1 {
        errors.push(FieldError::invalid("spec.maxReplicas", shown, "must be greater than 0"));
    } else if spec.max_replicas < spec.min_replicas {
        let why = "must be greater than or equal to `minReplicas`";
        errors.push(FieldError::invalid("spec.maxReplicas", shown, why));
    }
    check_target_ref(&spec.scale_target_ref, is_new, errors);
    // Only the metrics of resources are simulated: the others are looked at as they were written.
    let mut written = json!({"spec": {"metrics": spec.metrics, "behavior": spec.behavior}});
    scaler.metadata.rest.put_back(&mut written);
    let written = &written["spec"];
    for (place, metric) in items(written.get("metrics")) {
        check_metric(metric, &format!("spec.metrics[{place}]"), errors);
    }
    let outside =
        |(_, metric): (usize, &Value)| ["Object", "External"].contains(&text(metric, "type"));
    if spec.min_replicas == 0 && !items(written.get("metrics")).any(outside) {
        let why = "must specify at least one Object or External metric to support scaling to zero replicas";
        errors.push(FieldError::forbidden("spec.metrics", why));
    }
    for field in ["scaleUp", "scaleDown"] {
        let rules = &written["behavior"][field];
        if rules.is_object() {
            check_rules(rules, &format!("spec.behavior.{field}"), errors);
        }
    }
}

/// Simplified: before 1.34 any version was taken, and an autoscaler without one scaled nothing.
///
/// Source: as above, `ValidateCrossVersionObjectReference`, `ValidateAPIVersion`.
fn check_target_ref(
    target: &CrossVersionObjectReference,
    is_new: bool,
    errors: &mut Vec<FieldError>,
) {
    let path = "spec.scaleTargetRef";
    for (field, own) in [("kind", target.kind.name()), ("name", target.name.as_str())] {
        let path = format!("{path}.{field}");
        if own.is_empty() {
            errors.push(FieldError::required(path, ""));
        } else {
            no_path_segment(&path, own, errors);
        }
    }
    let version = target.api_version.as_str();
    let group = version.split_once('/').map_or("", |(group, _)| group);
    let why = if version.matches('/').count() > 1 {
        format!("unexpected GroupVersion string: {version}")
    } else if group.is_empty() && target.kind != Kind::ReplicationController {
        "apiVersion must specify API group".to_owned()
    } else {
        return;
    };
    if is_new {
        errors.push(FieldError::invalid_text(format!("{path}.apiVersion"), version, &why));
    }
}

/// Source: as above, `validateMetricSpec`.
fn check_metric(metric: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    let kind = text(metric, "type");
    if kind.is_empty() {
        errors.push(FieldError::required(at("type"), "must specify a metric source type"));
    }
    if !TYPES.contains(&kind) {
        errors.push(FieldError::not_supported(at("type"), kind, &TYPES));
    }
    let given: Vec<&str> = SOURCES
        .iter()
        .map(|(field, _)| *field)
        .filter(|field| metric.get(field).is_some_and(Value::is_object))
        .collect();
    if let Some(first) = given.first() {
        check_source(first, &metric[first], &at(first), errors);
    }
    let wanted = SOURCES.iter().find(|(_, of)| *of == kind).map_or("", |(field, _)| field);
    if !wanted.is_empty() && !given.contains(&wanted) {
        let why = "must populate information for the given metric source";
        errors.push(FieldError::required(at(wanted), why));
    }
    if given.len() > 1 {
        let others = given.iter().filter(|field| **field != wanted);
        let why = "must populate the given metric source only";
        errors.extend(others.map(|field| FieldError::forbidden(at(field), why)));
    }
}

/// One of the five ways to say where a metric comes from.
fn check_source(name: &str, source: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("{path}.{field}");
    if name == "object" {
        check_described(&source["describedObject"], &at("describedObject"), errors);
    }
    match name {
        "object" | "external" | "pods" => match text(&source["metric"], "name") {
            "" => {
                errors.push(FieldError::required(at("metric.name"), "must specify a metric name"));
            }
            metric => no_path_segment(&at("metric.name"), metric, errors),
        },
        _ => match text(source, "name") {
            "" => errors.push(FieldError::required(at("name"), "must specify a resource name")),
            resource if name == "containerResource" => {
                check_resource_name(resource, &|| at("name"), errors);
            }
            _ => {}
        },
    }
    if name == "containerResource" {
        match text(source, "container") {
            "" => errors.push(FieldError::required(at("container"), "must specify a container")),
            own if !is_dns1123_label(own) => no_label(at("container"), own, errors),
            _ => {}
        }
    }
    check_metric_target(&source["target"], &at("target"), errors);
    check_aims(name, &source["target"], &at("target"), errors);
}

fn check_described(object: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for field in ["kind", "name"] {
        let own = text(object, field);
        if own.is_empty() {
            errors.push(FieldError::required(format!("{path}.{field}"), ""));
        }
        no_path_segment(&format!("{path}.{field}"), own, errors);
    }
    let version = text(object, "apiVersion");
    if version.matches('/').count() > 1 {
        let why = format!("unexpected GroupVersion string: {version}");
        errors.push(FieldError::invalid_text(format!("{path}.apiVersion"), version, &why));
    }
}

/// Source: as above, `validateMetricTarget`.
fn check_metric_target(target: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let kind = text(target, "type");
    if kind.is_empty() {
        let why = "must specify a metric target type";
        errors.push(FieldError::required(format!("{path}.type"), why));
    }
    if !["Utilization", "Value", "AverageValue"].contains(&kind) {
        let why = "must be either Utilization, Value, or AverageValue";
        errors.push(FieldError::invalid_text(format!("{path}.type"), kind, why));
    }
    for field in ["value", "averageValue"] {
        let amount = quantity(target, field);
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

/// Which of the aims must be there, and which exclude each other.
fn check_aims(source: &str, target: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let has = |field: &str| target.get(field).is_some_and(|own| !own.is_null());
    let mut miss = |field: &str, why: &str| {
        errors.push(FieldError::required(format!("{path}.{field}"), why));
    };
    let (value, average, percent) = (has("value"), has("averageValue"), has("averageUtilization"));
    let both = match source {
        "object" if !value && !average => {
            return miss("averageValue", "must set either a target value or averageValue");
        }
        "external" if !value && !average => {
            let why = "must set either a target value for metric or a per-pod target";
            return miss("averageValue", why);
        }
        "pods" if !average => {
            return miss("averageValue", "must specify a positive target averageValue");
        }
        "resource" | "containerResource" if !average && !percent => {
            let why = "must set either a target raw value or a target utilization";
            return miss("averageUtilization", why);
        }
        "external" if value && average => {
            ("value", "may not set both a target value for metric and a per-pod target")
        }
        "resource" | "containerResource" if average && percent => {
            ("averageValue", "may not set both a target raw value and a target utilization")
        }
        _ => return,
    };
    errors.push(FieldError::forbidden(format!("{path}.{}", both.0), both.1));
}

/// Source: as above, `validateScalingRules`.
fn check_rules(rules: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(window) = rules.get("stabilizationWindowSeconds").and_then(Value::as_i64) {
        let path = format!("{path}.stabilizationWindowSeconds");
        check_number(window, (0, WINDOW_SECONDS_MAX), path, errors);
    }
    let choice = text(rules, "selectPolicy");
    if !["", "Disabled", "Max", "Min"].contains(&choice) {
        let path = format!("{path}.selectPolicy");
        errors.push(FieldError::not_supported(path, choice, &["Disabled", "Max", "Min"]));
    }
    if items(rules.get("policies")).next().is_none() {
        let why = "must specify at least one Policy";
        errors.push(FieldError::required(format!("{path}.policies"), why));
    }
    for (place, policy) in items(rules.get("policies")) {
        let at = |field: &str| format!("{path}.policies[{place}].{field}");
        let (kind, known) = (text(policy, "type"), ["Percent", "Pods"]);
        if !known.contains(&kind) {
            errors.push(FieldError::not_supported(at("type"), kind, &known));
        }
        let number = |field: &str| policy.get(field).and_then(Value::as_i64).unwrap_or(0);
        check_number(number("value"), (1, i64::MAX), at("value"), errors);
        let period = number("periodSeconds");
        check_number(period, (1, PERIOD_SECONDS_MAX), at("periodSeconds"), errors);
    }
    if let Some(tolerance) = quantity(rules, "tolerance").filter(|own| own.nano < 0) {
        let why = "must be greater than or equal to 0";
        let path = format!("{path}.tolerance");
        errors.push(FieldError::invalid_text(path, &tolerance.to_string(), why));
    }
}

fn check_number(value: i64, bounds: (i64, i64), path: String, errors: &mut Vec<FieldError>) {
    let (least, most) = bounds;
    let why = if value < least && least == 0 {
        "must be greater than or equal to zero".to_owned()
    } else if value < least {
        "must be greater than zero".to_owned()
    } else if value > most {
        format!("must be less than or equal to {most}")
    } else {
        return;
    };
    errors.push(FieldError::invalid(path, value.to_string(), &why));
}

fn quantity(of: &Value, field: &str) -> Option<Quantity> {
    serde_json::from_value(of.get(field)?.clone()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_autoscaler_has_sane_bounds() {
        let mut scaler = HorizontalPodAutoscaler::default();
        scaler.spec.scale_target_ref.name = "web".into();
        let said = |scaler: &HorizontalPodAutoscaler| {
            let mut errors = Vec::new();
            check(scaler, &mut errors);
            errors.len()
        };
        assert_eq!(said(&scaler), 1);
        scaler.spec.max_replicas = 3;
        assert_eq!(said(&scaler), 0);
        scaler.spec.min_replicas = 4;
        assert_eq!(said(&scaler), 1);
    }

    #[test]
    fn a_target_needs_the_group_of_its_kind() {
        let scaler = |target: Value| -> HorizontalPodAutoscaler {
            let spec = json!({"maxReplicas": 3, "scaleTargetRef": target});
            serde_json::from_value(json!({"spec": spec})).expect("an autoscaler")
        };
        let said = |target: Value| {
            let mut errors = Vec::new();
            check(&scaler(target), &mut errors);
            errors.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        let no_group = |version: &str| {
            let why = "apiVersion must specify API group";
            [format!("spec.scaleTargetRef.apiVersion: Invalid value: {version:?}: {why}")]
        };
        assert_eq!(said(json!({"kind": "Deployment", "name": "web"})), no_group(""));
        let core = json!({"apiVersion": "v1", "kind": "Deployment", "name": "web"});
        assert_eq!(said(core.clone()), no_group("v1"));
        assert_eq!(said(json!({"kind": "ReplicationController", "name": "web"})), [""; 0]);
        // That no such kind is there shows only when it is to be scaled.
        let old = json!({"apiVersion": "extensions/v1beta1", "kind": "Deployment", "name": "web"});
        assert_eq!(said(old), [""; 0]);
        let nameless = said(json!({"apiVersion": "apps/v1", "name": "web"}));
        assert_eq!(nameless, ["spec.scaleTargetRef.kind: Required value"]);
        let stored = scaler(core);
        let mut errors = Vec::new();
        check_update(&stored, &stored, &mut errors);
        assert_eq!(errors, [], "what was taken once can still be changed");
    }
}
