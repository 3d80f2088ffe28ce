//! Converts between the stored versions and `autoscaling/v1` and `events.k8s.io/v1`.

use prova_api::Kind;
use serde_json::{Map, Value, json};

use crate::served_resources::ServedResource;

/// Pairs each Event field name in `v1` with its equivalent in `events.k8s.io/v1`.
///
/// Source: kubernetes/kubernetes:pkg/apis/events/v1/conversion.go.
const EVENT_FIELDS: [(&str, &str); 7] = [
    ("involvedObject", "regarding"),
    ("message", "note"),
    ("reportingComponent", "reportingController"),
    ("source", "deprecatedSource"),
    ("firstTimestamp", "deprecatedFirstTimestamp"),
    ("lastTimestamp", "deprecatedLastTimestamp"),
    ("count", "deprecatedCount"),
];

/// Fields missing from `autoscaling/v1`, and the annotations that preserve them in a round trip.
///
/// Simplified: the annotations hold the fields in the form of `autoscaling/v2`.
/// Source: kubernetes/kubernetes:pkg/apis/autoscaling/v1/conversion.go.
const ROUND_TRIP_ANNOTATIONS: [(&str, &str, &str); 4] = [
    ("spec", "metrics", "autoscaling.alpha.kubernetes.io/metrics"),
    ("spec", "behavior", "autoscaling.alpha.kubernetes.io/behavior"),
    ("status", "conditions", "autoscaling.alpha.kubernetes.io/conditions"),
    ("status", "currentMetrics", "autoscaling.alpha.kubernetes.io/current-metrics"),
];

const TARGET_CPU: &str = "targetCPUUtilizationPercentage";
const CURRENT_CPU: &str = "currentCPUUtilizationPercentage";

fn is_autoscaler_v1(resource: &ServedResource) -> bool {
    resource.kind == Kind::HorizontalPodAutoscaler && resource.version == "v1"
}

fn is_events_v1(resource: &ServedResource) -> bool {
    resource.kind == Kind::Event && !resource.group.is_empty()
}

/// Converts the JSON of a stored object to the resource's version.
pub(super) fn to_served(resource: &ServedResource, json: &mut Value) {
    if is_autoscaler_v1(resource) {
        autoscaler_to_v1(json);
    } else if is_events_v1(resource) {
        rename_fields(json, EVENT_FIELDS);
    }
}

/// Converts a client's JSON to the stored version.
pub(super) fn from_served(resource: &ServedResource, json: &mut Value) -> Result<(), String> {
    if is_autoscaler_v1(resource) {
        autoscaler_from_v1(json)?;
    } else if is_events_v1(resource) {
        rename_fields(json, EVENT_FIELDS.map(|(stored, served)| (served, stored)));
    }
    Ok(())
}

fn rename_fields(json: &mut Value, names: [(&str, &str); 7]) {
    let Some(fields) = json.as_object_mut() else { return };
    for (from, to) in names {
        if let Some(value) = fields.remove(from) {
            fields.insert(to.to_owned(), value);
        }
    }
}

fn object_at<'a>(json: &'a mut Value, pointer: &str) -> Option<&'a mut Map<String, Value>> {
    json.pointer_mut(pointer)?.as_object_mut()
}

fn take_field(json: &mut Value, part: &str, field: &str) -> Option<Value> {
    json.get_mut(part)?.as_object_mut()?.remove(field)
}

/// The utilization of a CPU metric. `side` is `target` or `current`.
fn cpu_utilization<'a>(metric: &'a Value, side: &str) -> Option<&'a Value> {
    let resource = metric.get("resource").filter(|resource| resource["name"] == "cpu")?;
    resource[side].get("averageUtilization")
}

fn cpu_metric(percent: &Value) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": percent});
    json!({"type": "Resource", "resource": {"name": "cpu", "target": target}})
}

fn autoscaler_to_v1(json: &mut Value) {
    let first_cpu = |metrics: &Value, side: &str| {
        metrics.as_array()?.iter().find_map(|metric| cpu_utilization(metric, side)).cloned()
    };
    if let Some(percent) = first_cpu(&json["status"]["currentMetrics"], "current") {
        json["status"][CURRENT_CPU] = percent;
    }
    if let Some(percent) = first_cpu(&json["spec"]["metrics"], "target") {
        if json["spec"]["metrics"] == json!([cpu_metric(&percent)]) {
            take_field(json, "spec", "metrics");
        }
        json["spec"][TARGET_CPU] = percent;
    }
    for (part, field, annotation) in ROUND_TRIP_ANNOTATIONS {
        if let Some(value) = take_field(json, part, field).filter(|value| *value != json!([])) {
            json["metadata"]["annotations"][annotation] = value.to_string().into();
        }
    }
}

fn autoscaler_from_v1(json: &mut Value) -> Result<(), String> {
    for (part, field, annotation) in ROUND_TRIP_ANNOTATIONS {
        let carried =
            object_at(json, "/metadata/annotations").and_then(|map| map.remove(annotation));
        let Some(Value::String(text)) = carried else { continue };
        let value = serde_json::from_str(&text)
            .map_err(|error| format!("annotation {annotation}: {error}"))?;
        if let Some(fields) = object_at(json, &format!("/{part}")) {
            fields.insert(field.to_owned(), value);
        }
    }
    take_field(json, "status", CURRENT_CPU);
    let cpu_target = take_field(json, "spec", TARGET_CPU).map(|percent| cpu_metric(&percent));
    let Some(spec) = object_at(json, "/spec") else { return Ok(()) };
    let Value::Array(metrics) = spec.entry("metrics").or_insert_with(|| json!([])) else {
        return Ok(());
    };
    let position = metrics.iter().position(|metric| cpu_utilization(metric, "target").is_some());
    let replaced = position.map_or(metrics.len()..metrics.len(), |index| index..index + 1);
    metrics.splice(replaced, cpu_target);
    Ok(())
}
