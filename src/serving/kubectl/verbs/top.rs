//! `kubectl top`.

use std::cmp::Reverse;

use prova_kernel::StableSort as _;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::{SECOND_NANOS, format_duration};
use crate::json_field_access::JsonFieldAccess;
use crate::quantity::{Quantity, QuantityExt};
use crate::verbs::{Verb, get};
use crate::{resource_discovery, tab_writer};

const FLAGS: &str = "l/selector= no-headers sort-by= use-protocol-buffers !show-swap";
const METRICS: &str = "metrics.k8s.io/v1beta1";

pub(super) const POD: Verb = Verb {
    name: "top pod",
    aliases: &["pods", "po"],
    usage: "[POD | -l SELECTOR]",
    summary: "Display the CPU and memory usage of pods",
    flags: &[FLAGS, "A/all-namespaces field-selector= containers sum"],
    run: run_top_pods,
};

pub(super) const NODE: Verb = Verb {
    name: "top node",
    aliases: &["nodes", "no"],
    usage: "[NODE | -l SELECTOR]",
    summary: "Display the CPU and memory usage of nodes",
    flags: &[FLAGS, "show-capacity"],
    run: run_top_nodes,
};

/// Fetches a single object by name, or lists the objects that match the selectors.
fn get_or_list(
    cx: &mut Context<'_>,
    api_version: &str,
    plural: &str,
    namespace: &str,
) -> Result<Vec<Value>> {
    let args = cx.args;
    match args.operands.first() {
        Some(name) => Ok(vec![cx.get(&resource_discovery::resource_path(
            api_version,
            plural,
            namespace,
            name,
        ))?]),
        None => cx.list(
            &resource_discovery::resource_path(api_version, plural, namespace, ""),
            args.get_str("selector"),
            args.get_str("field-selector"),
        ),
    }
}

fn fetch_metrics(
    cx: &mut Context<'_>,
    plural: &str,
    namespace: &str,
    selector_flag: &str,
) -> Result<Vec<Value>> {
    let args = cx.args;
    if args.operands.len() > 1 {
        return args.usage_error(format!("{} [NAME | -l label]", plural.trim_end_matches('s')));
    } else if !["", "cpu", "memory"].contains(&args.get_str("sort-by")) {
        return fail("--sort-by accepts only cpu or memory");
    } else if !args.operands.is_empty()
        && args.get("selector").or(args.get("field-selector")).is_some()
    {
        return fail(format!("only one of NAME or {selector_flag} can be provided"));
    } else if !cx.get_or_fetch_discovery()?.api_versions.iter().any(|version| version == METRICS) {
        return fail("Metrics API not available");
    }
    let mut metrics = get_or_list(cx, METRICS, plural, namespace)?;
    sort_by_usage(&mut metrics, args.get_str("sort-by"));
    Ok(metrics)
}

/// The usage of a node, a container, or all containers of a pod.
fn resource_usage(metrics: &Value, resource: &str) -> Quantity {
    let parts = metrics.array_at("containers").iter().chain([metrics]);
    parts.fold(Quantity::default(), |sum, part| {
        sum.plus(Quantity::parse_or_zero(part["usage"].str_at(resource)))
    })
}

fn sort_by_usage(metrics: &mut [Value], resource: &str) {
    metrics.stable_sort_by_key(|entry| {
        let amount = if resource.is_empty() { 0 } else { resource_usage(entry, resource).millis() };
        (
            Reverse(amount),
            entry.namespace().to_owned(),
            entry.name().to_owned(),
            entry.display_at("name"),
        )
    });
}

fn format_usage_cells(metrics: &[&Value]) -> [String; 2] {
    let sum = |resource| {
        metrics
            .iter()
            .fold(Quantity::default(), |sum, entry| sum.plus(resource_usage(entry, resource)))
    };
    [format!("{}m\t", sum("cpu").millis()), format!("{}Mi\t", sum("memory").value() >> 20)]
}

fn run_top_nodes(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let metrics = fetch_metrics(cx, "nodes", "", "--selector")?;
    if metrics.is_empty() {
        return fail("metrics not available yet");
    }
    let nodes = get_or_list(cx, "v1", "nodes", "")?;
    let mut text = if args.is_flag_enabled("no-headers") {
        ""
    } else {
        "NAME\tCPU(cores)\tCPU(%)\tMEMORY(bytes)\tMEMORY(%)\t\n"
    }
    .to_owned();
    let total_path = if args.is_flag_enabled("show-capacity") {
        "status.capacity"
    } else {
        "status.allocatable"
    };
    for entry in &metrics {
        text += &format!("{}\t", entry.name());
        let node = nodes.iter().find(|node| node.name() == entry.name());
        for (resource, cell) in ["cpu", "memory"].into_iter().zip(format_usage_cells(&[entry])) {
            text += &cell;
            if let Some(node) = node {
                text += &format!(
                    "{}%\t",
                    resource_usage(entry, resource).percent_of(Quantity::parse_or_zero(
                        node.value_at(total_path).str_at(resource)
                    ))
                );
            }
        }
        text += "\n";
    }
    for node in nodes.iter().filter(|node| !metrics.iter().any(|entry| entry.name() == node.name()))
    {
        text += &format!("{}\t{}\n", node.name(), "<unknown>\t".repeat(4));
    }
    cx.print(tab_writer::align_table(&text))
}

fn run_top_pods(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut metrics = fetch_metrics(cx, "pods", args.list_namespace(), "selector")?;
    if metrics.is_empty() {
        return explain_missing_metrics(cx);
    }
    let (with_namespace, with_containers) =
        (args.list_namespace().is_empty(), args.is_flag_enabled("containers"));
    let leading = [(with_namespace, "NAMESPACE\t"), (with_containers, "POD\t")];
    let leading: Vec<_> = leading
        .iter()
        .filter(|(is_on, _)| *is_on && !args.is_flag_enabled("no-headers"))
        .map(|(_, title)| *title)
        .collect();
    let mut text = leading.concat()
        + if args.is_flag_enabled("no-headers") {
            ""
        } else {
            "NAME\tCPU(cores)\tMEMORY(bytes)\t\n"
        };
    for pod in &mut metrics {
        let namespace =
            if with_namespace { format!("{}\t", pod.namespace()) } else { String::new() };
        let start = format!("{namespace}{}\t", pod.name());
        if !with_containers {
            text += &format!("{start}{}\n", format_usage_cells(&[pod]).concat());
            continue;
        }
        sort_by_usage(pod.array_at_mut("containers"), args.get_str("sort-by"));
        for container in pod.array_at("containers") {
            text += &format!(
                "{start}{}\t{}\n",
                container.str_at("name"),
                format_usage_cells(&[container]).concat()
            );
        }
    }
    if args.is_flag_enabled("sum") {
        let (indent, all) = ("\t".repeat(leading.len() + 1), metrics.iter().collect::<Vec<_>>());
        text += &format!(
            "{indent}________\t________\t\n{indent}{}\n",
            format_usage_cells(&all).concat()
        );
    }
    cx.print(tab_writer::align_table(&text))
}

fn explain_missing_metrics(cx: &mut Context<'_>) -> Result {
    let pods = get_or_list(cx, "v1", "pods", cx.args.namespace())?;
    for pod in &pods {
        let (created, _) =
            prova_apimachinery::time::parse(pod.str_at("metadata.creationTimestamp"))
                .unwrap_or_default();
        let age_nanos = cx.now_nanos.saturating_sub(created.saturating_mul(SECOND_NANOS));
        if age_nanos > 120 * SECOND_NANOS {
            let (namespace, name, age) = (pod.namespace(), pod.name(), format_duration(age_nanos));
            return fail(format!("Metrics not available for pod {namespace}/{name}, age: {age}"));
        }
    }
    if !pods.is_empty() {
        return fail("metrics not available yet");
    }
    get::print_no_resources(cx, true);
    Ok(())
}
