//! The TARGETS column of `kubectl get hpa`: the current and the target value of each metric.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go `formatHPAMetrics`.

use serde_json::Value;

use super::horizontal_pod_autoscaler::HorizontalPodAutoscaler;
use super::meta::Time;
use super::printer_columns;

/// So many metrics are shown.
const SHOWN: usize = 2;
const UNKNOWN: &str = "<unknown>";

/// `cpu: 23%/80%, 50m/100m + 1 more...`
pub(super) fn targets(scaler: &HorizontalPodAutoscaler, _: Time) -> String {
    let mut json = serde_json::json!({"spec": {"metrics": scaler.spec.metrics}});
    scaler.metadata.rest.put_back(&mut json);
    let metrics = json.pointer("/spec/metrics").and_then(Value::as_array);
    let measured = |place: usize| scaler.status.current_metrics.get(place);
    let metrics = metrics.into_iter().flatten().enumerate();
    let mut all: Vec<String> =
        metrics.map(|(place, metric)| target(metric, measured(place))).collect();
    let more = all.len().saturating_sub(SHOWN);
    all.truncate(SHOWN);
    let shown = printer_columns::or_none(&all.join(", "));
    if more == 0 { shown } else { format!("{shown} + {more} more...") }
}

fn target(metric: &Value, measured: Option<&Value>) -> String {
    let (source, is_resource) = match metric["type"].as_str().unwrap_or_default() {
        "External" => ("external", false),
        "Pods" => ("pods", false),
        "Object" => ("object", false),
        "Resource" => ("resource", true),
        "ContainerResource" => ("containerResource", true),
        _ => return "<unknown type>".to_owned(),
    };
    let (own, now) = (&metric[source], measured.map(|own| &own[source]["current"]));
    let amount = |from: Option<&Value>, field: &str| -> Option<String> {
        let value = from?.get(field)?;
        value.as_str().map(str::to_owned).or_else(|| value.as_i64().map(|own| own.to_string()))
    };
    let used = |field: &str| amount(now, field);
    let wanted = |field: &str| amount(Some(&own["target"]), field);
    let as_percent = |number: String| format!("{number}%");
    let average = wanted("averageValue");
    let (used, wanted, word) = match (average, is_resource) {
        (Some(wanted), _) => {
            let of_all = ["external", "object"].contains(&source);
            let used = used("averageValue");
            (used, wanted, if of_all { " (avg)" } else { "" })
        }
        (None, true) => {
            let used = used("averageUtilization").map(as_percent);
            let wanted = wanted("averageUtilization").map(as_percent);
            (used, wanted.unwrap_or_else(|| "<auto>".to_owned()), "")
        }
        (None, false) => (used("value"), wanted("value").unwrap_or_default(), ""),
    };
    let used = used.unwrap_or_else(|| UNKNOWN.to_owned());
    let text = format!("{used}/{wanted}{word}");
    match own["name"].as_str() {
        Some(name) if is_resource => format!("{name}: {text}"),
        Some(_) | None => text,
    }
}
