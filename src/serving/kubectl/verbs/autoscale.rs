//! `kubectl autoscale`.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
use crate::output_formats::{self, Printer};
use crate::quantity::{Quantity, QuantityExt};
use crate::resource_discovery;
use crate::verbs::mutation_helpers::{record_change_cause, with_saved_config};
use crate::verbs::{FILE_FLAGS, Verb, WRITE_FLAGS};

pub(super) const VERB: Verb = Verb {
    name: "autoscale",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) [--min=COUNT] --max=COUNT [--cpu=TARGET]",
    summary: "Auto-scale a deployment, replica set or stateful set",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        output_formats::FLAGS,
        "min=int max=int cpu= memory= cpu-percent=int name= save-config record",
    ],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    if args.get("cpu-percent").is_some() {
        cx.eprintln(
            "Flag --cpu-percent has been deprecated, Use --cpu with percentage or resource \
             quantity format (e.g., '70%' for utilization or '500m' for milliCPU).",
        );
    }
    args.require_flags(&["max"])?;
    let printer = Printer::for_typed_objects(cx)?;
    let (min, max) = (args.get_int("min").unwrap_or(-1), args.get_int("max").unwrap_or(-1));
    let percent = args
        .get_int("cpu-percent")
        .filter(|percent| *percent > 0)
        .map(|percent| format!("{percent}%"));
    if max < 1 {
        return fail(format!("--max=MAXPODS is required and must be at least 1, max: {max}"));
    } else if max < min {
        return fail(format!(
            "--max=MAXPODS must be larger or equal to --min=MINPODS, max: {max}, min: {min}"
        ));
    } else if percent.is_some() && args.get("cpu").is_some() {
        return fail("--cpu-percent and --cpu are mutually exclusive");
    }
    let targets = [
        ("cpu", percent.as_deref().or(args.get("cpu")), "m"),
        ("memory", args.get("memory"), "Mi"),
    ];
    let metrics = targets
        .into_iter()
        .filter_map(|(name, target, unit)| Some(parse_resource_metric(name, target?, unit)));
    let metrics = metrics.collect::<Result<Vec<_>>>()?;
    let selection = cx.select_objects(SelectOptions::by_name(&args.operands))?;
    cx.for_each_selected_object(&selection, |cx, item| {
        let (kind, api_version) = (&item.resource.kind, item.resource.api_version());
        if !item.resource.has_scale {
            return fail(format!(
                "cannot autoscale a {kind}: could not find scale subresource for {} in discovery information",
                item.resource.format_gvr()
            ));
        }
        let mut autoscaler = json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": args.get("name").unwrap_or(&item.name)},
            "spec": {"maxReplicas": max, "scaleTargetRef": {"apiVersion": api_version, "kind": kind, "name": item.name}},
            "status": {"currentMetrics": null, "desiredReplicas": 0},
        });
        autoscaler.set_unless_empty("spec.minReplicas", min.max(0));
        autoscaler.set_unless_empty("spec.metrics", metrics.clone());
        record_change_cause(args, &mut autoscaler);
        if printer.is_client_dry_run() {
            return printer.print(cx, &autoscaler, "created");
        }
        let path = resource_discovery::resource_path("autoscaling/v2", "horizontalpodautoscalers", &item.namespace, "");
        let created = cx.send_write_request("POST", &path, "kubectl-autoscale", &with_saved_config(args, &autoscaler))?;
        printer.print(cx, &created, "autoscaled")
    })
}

/// Builds an HPA resource metric from a percentage or a quantity. A number without a suffix is given the unit
/// `unit`.
fn parse_resource_metric(name: &str, text: &str, unit: &str) -> Result<Value> {
    let target = if let Some(percent) = text.strip_suffix('%') {
        let percent: u32 =
            percent.parse().map_err(|_| format!("invalid percentage value: {percent}"))?;
        json!({"type": "Utilization", "averageUtilization": percent})
    } else {
        let quantity = Quantity::parse(&format!("{text}{unit}")).or(Quantity::parse(text));
        let quantity = quantity.ok_or(format!("invalid resource {name} value: {text}"))?;
        json!({"type": "AverageValue", "averageValue": quantity.to_string()})
    };
    Ok(json!({"type": "Resource", "resource": {"name": name, "target": target}}))
}
