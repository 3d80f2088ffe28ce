//! Bars that compare pod resource requests with node capacity.

use crate::api::quantity::QuantityFormat;
use crate::api::{Node, Quantity};
use crate::dashboard::page_model::ResourceUsageBar;
use crate::observe::RequestTotals;
use crate::ui_texts::{Lang, localize_decimal};

/// Builds CPU, memory and pod count bars that compare requests with the nodes' total allocatable resources.
pub(super) fn resource_bars(
    nodes: &[&Node],
    requested: RequestTotals,
    lang: Lang,
) -> Vec<ResourceUsageBar> {
    let allocatable = |name: &str| -> i64 {
        let amount = |node: &&Node| {
            let found = node.status.allocatable.get(name);
            found.map_or(0, if name == "cpu" { Quantity::milli_value } else { Quantity::value })
        };
        nodes.iter().map(amount).sum()
    };
    let (cpu, cpu_total) = (requested.cpu, allocatable("cpu"));
    let (memory, memory_total) = (requested.memory, allocatable("memory"));
    let (count, max) = (requested.pods, allocatable("pods"));
    vec![
        build_usage_bar(
            "cpu",
            cpu,
            cpu_total,
            format!("{} / {}", format_cores(cpu, lang), format_cores(cpu_total, lang)),
        ),
        build_usage_bar(
            "memory",
            memory,
            memory_total,
            format!("{} / {}", format_bytes(memory), format_bytes(memory_total)),
        ),
        build_usage_bar("pods", count, max, format!("{count} / {max}")),
    ]
}

fn build_usage_bar(name: &str, used: i64, total: i64, label: String) -> ResourceUsageBar {
    let (used, total) = (u64::try_from(used).unwrap_or(0), u64::try_from(total).unwrap_or(0));
    ResourceUsageBar { name: name.to_owned(), used, of: total, words: label }
}

/// Formats millicores as cores, such as `1,5` or `0,25`.
fn format_cores(milli: i64, lang: Lang) -> String {
    let text = format!("{}.{:03}", milli / 1_000, milli % 1_000);
    localize_decimal(lang, text.trim_end_matches('0').trim_end_matches('.'))
}

/// Formats memory such as `512Mi`, rounding values above 1 MiB down to whole MiB.
fn format_bytes(bytes: i64) -> String {
    let rounded = if bytes >= 1 << 20 { bytes >> 20 << 20 } else { bytes };
    Quantity::from_units(rounded, QuantityFormat::BinarySI).to_string()
}
