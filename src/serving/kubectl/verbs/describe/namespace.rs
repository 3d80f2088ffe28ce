//! Formats `kubectl describe` output for a Namespace and its ResourceQuotas and LimitRanges.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::context::Context;
use crate::error::Result;
use crate::go_formatting::non_empty_or;
use crate::json_field_access::JsonFieldAccess;
use crate::resource_discovery;
use crate::verbs::describe::output_templates::{
    LABELS_AND_ANNOTATIONS, NAME, NAME_AND_NAMESPACE, fill_template, format_list_section,
};

pub(super) fn describe_namespace(cx: &mut Context<'_>, namespace: &Value) -> Result<String> {
    let quotas = cx.list(
        &resource_discovery::resource_path("v1", "resourcequotas", namespace.name(), ""),
        "",
        "",
    )?;
    let ranges = cx.list(
        &resource_discovery::resource_path("v1", "limitranges", namespace.name(), ""),
        "",
        "",
    )?;
    let mut text = fill_template(
        namespace,
        &[NAME, LABELS_AND_ANNOTATIONS, "Status:\t{status.phase}\n"].concat(),
    );
    text += &format_list_section(
        namespace,
        "status.conditions",
        "Conditions:\n  Type\tStatus\tLastTransitionTime\tReason\tMessage\n  \
         ----\t------\t------------------\t------\t-------\n",
        "  {type}\t{status}\t{lastTransitionTime:time}\t{reason}\t{message}\n",
    );
    text += if quotas.is_empty() { "\nNo resource quota.\n" } else { "\nResource Quotas\n" };
    for quota in &quotas {
        text += &format!("  Name:\t{}\n{}", quota.name(), format_quota(quota, "  ", "---"));
    }
    if ranges.is_empty() {
        return Ok(text + "\nNo LimitRange resource.\n");
    }
    Ok(format!("{text}\nResource Limits\n{}", format_limits(&ranges, " ")))
}

pub(super) fn describe_quota(_: &mut Context<'_>, quota: &Value) -> Result<String> {
    Ok(fill_template(quota, NAME_AND_NAMESPACE) + &format_quota(quota, "", "----"))
}

fn format_quota(quota: &Value, indent: &str, rule: &str) -> String {
    let mut scopes = quota.strings_at("spec.scopes");
    scopes.sort_unstable();
    let mut text = if scopes.is_empty() {
        String::new()
    } else {
        format!("{indent}Scopes:\t{}\n", scopes.join(", "))
    };
    for scope in scopes {
        let pods = match scope {
            "Terminating" => {
                "have an active deadline. These pods have a limited lifespan on a node before \
                 being actively terminated by the system"
            }
            "NotTerminating" => {
                "do not have an active deadline. These pods usually include long running pods \
                 whose container command is not expected to terminate"
            }
            "BestEffort" => {
                "do not have resource requirements set. These pods have a best effort quality of \
                 service"
            }
            "NotBestEffort" => {
                "have at least one resource requirement set. These pods have a burstable or \
                 guaranteed quality of service"
            }
            _ => continue,
        };
        text += &format!("{}* Matches all pods that {pods}.\n", non_empty_or(indent, " "));
    }
    text += &format!("{indent}Resource\tUsed\tHard\n{indent}--------\t{rule}\t{rule}\n");
    for (resource, hard) in quota.string_entries_at("status.hard") {
        text += &format!(
            "{indent}{resource}\t{}\t{hard}\n",
            non_empty_or(quota.value_at("status.used")[resource].str_at(""), "0")
        );
    }
    text
}

pub(super) fn describe_limit_range(_: &mut Context<'_>, range: &Value) -> Result<String> {
    Ok(fill_template(range, NAME_AND_NAMESPACE) + &format_limits(std::slice::from_ref(range), ""))
}

fn format_limits(ranges: &[Value], indent: &str) -> String {
    let mut text = format!(
        "{indent}Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request \
         Ratio\n{indent}----\t--------\t---\t---\t---------------\t-------------\
         \t-----------------------\n"
    );
    let columns = ["min", "max", "defaultRequest", "default", "maxLimitRequestRatio"];
    for limit in ranges.iter().flat_map(|range| range.array_at("spec.limits")) {
        let resources: BTreeSet<&str> = columns
            .iter()
            .flat_map(|key| limit.string_entries_at(key))
            .map(|(name, _)| name)
            .collect();
        for resource in resources {
            let cells = columns.map(|key| non_empty_or(limit[key][resource].str_at(""), "-"));
            text +=
                &format!("{indent}{}\t{resource}\t{}\n", limit.str_at("type"), cells.join("\t"));
        }
    }
    text
}
