//! The TARGETS column of `kubectl get hpa`: the current and the target value of each metric.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go `formatHPAMetrics`.

use serde_json::Value;

use crate::horizontal_pod_autoscaler::HorizontalPodAutoscaler;
use crate::meta::Time;
use crate::printer_columns;

const MAX_SHOWN_METRICS: usize = 2;
const UNKNOWN: &str = "<unknown>";

/// Formats the column, for example `cpu: 23%/80%, 50m/100m + 1 more...`.
pub(crate) fn format_targets(scaler: &HorizontalPodAutoscaler, _: Time) -> String {
    let mut json = serde_json::json!({"spec": {"metrics": scaler.spec.metrics}});
    scaler.metadata.rest.put_back(&mut json);
    let metrics = json.pointer("/spec/metrics").and_then(Value::as_array);
    let measured = |index: usize| scaler.status.current_metrics.get(index);
    let metrics = metrics.into_iter().flatten().enumerate();
    let mut cells: Vec<String> =
        metrics.map(|(index, metric)| format_target(metric, measured(index))).collect();
    let more = cells.len().saturating_sub(MAX_SHOWN_METRICS);
    cells.truncate(MAX_SHOWN_METRICS);
    let text = printer_columns::or_none(&cells.join(", "));
    if more == 0 { text } else { format!("{text} + {more} more...") }
}

fn format_target(metric: &Value, measured: Option<&Value>) -> String {
    let (source, is_resource) = match metric["type"].as_str().unwrap_or_default() {
        "External" => ("external", false),
        "Pods" => ("pods", false),
        "Object" => ("object", false),
        "Resource" => ("resource", true),
        "ContainerResource" => ("containerResource", true),
        _ => return "<unknown type>".to_owned(),
    };
    let (spec, current) = (&metric[source], measured.map(|status| &status[source]["current"]));
    let amount = |from: Option<&Value>, field: &str| -> Option<String> {
        let value = from?.get(field)?;
        value
            .as_str()
            .map(str::to_owned)
            .or_else(|| value.as_i64().map(|number| number.to_string()))
    };
    let used = |field: &str| amount(current, field);
    let target = |field: &str| amount(Some(&spec["target"]), field);
    let as_percent = |number: String| format!("{number}%");
    let average = target("averageValue");
    let (used, target, suffix) = match (average, is_resource) {
        (Some(target), _) => {
            let is_total = ["external", "object"].contains(&source);
            let used = used("averageValue");
            (used, target, if is_total { " (avg)" } else { "" })
        }
        (None, true) => {
            let used = used("averageUtilization").map(as_percent);
            let target = target("averageUtilization").map(as_percent);
            (used, target.unwrap_or_else(|| "<auto>".to_owned()), "")
        }
        (None, false) => (used("value"), target("value").unwrap_or_default(), ""),
    };
    let used = used.unwrap_or_else(|| UNKNOWN.to_owned());
    let text = format!("{used}/{target}{suffix}");
    match spec["name"].as_str() {
        Some(name) if is_resource => format!("{name}: {text}"),
        Some(_) | None => text,
    }
}
