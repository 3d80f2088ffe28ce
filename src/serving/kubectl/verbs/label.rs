//! `kubectl label`, and helpers shared with `kubectl annotate`.

use prova_apimachinery::kubectl_rules::labels;
use prova_apimachinery::merge_patch;
use serde_json::Value;

use crate::api_client::MERGE_PATCH;
use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Result, aggregate_errors, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::verbs::mutation_helpers::{record_change_cause, split_objects_and_changes};
use crate::verbs::{FILE_FLAGS, Verb, WRITE_FLAGS};

pub(super) const VERB: Verb = Verb {
    name: "label",
    aliases: &[],
    usage: "(TYPE NAME... | TYPE/NAME... | -f FILE) (KEY=VALUE | KEY-)...",
    summary: "Update the labels on a resource",
    flags: FLAGS,
    run,
};

pub(super) const FLAGS: &[&str] = &[
    FILE_FLAGS,
    WRITE_FLAGS,
    output_formats::FLAGS,
    "all A/all-namespaces l/selector= field-selector= list overwrite resource-version= !local \
     record",
];

/// A key with its new value; `None` removes the key.
pub(super) type KeyChange<'a> = (&'a str, Option<&'a str>);

pub(super) fn label_value_error(value: &str) -> Option<&'static str> {
    let is_inner = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    if value.len() > 63 {
        Some("must be no more than 63 characters")
    } else if !value.chars().all(is_inner) || value.trim_matches(['-', '_', '.']) != value {
        Some(
            "a valid label must be an empty string or consist of alphanumeric characters, '-', \
             '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  \
             or 'my_value',  or '12345', regex used for validation is \
             '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')",
        )
    } else {
        None
    }
}

/// Parses the operands of `label` or `annotate`. `noun` names an entry in error messages.
pub(super) fn parse_changes<'a>(
    args: &'a KubectlArgs,
    noun: &str,
) -> Result<(&'a [String], Vec<KeyChange<'a>>)> {
    let (objects, specs) = split_objects_and_changes(args, noun)?;
    let change = |spec: &'a String| match spec.split_once('=') {
        Some((key, value)) => (key, Some(value)),
        None => (spec.strip_suffix('-').unwrap_or(spec), None),
    };
    let changes: Vec<_> = specs.iter().map(change).collect();
    if changes.is_empty() && !args.is_flag_enabled("list") {
        return fail(format!("at least one {noun} update is required"));
    }
    if args.is_flag_enabled("list") && !args.get_str("output").is_empty() {
        return fail("--list and --output may not be specified together");
    }
    Ok((objects, changes))
}

/// The keys that are both set and removed.
pub(super) fn conflicting_keys<'a>(changes: &[KeyChange<'a>]) -> Vec<&'a str> {
    let conflicts =
        changes.iter().filter(|(key, value)| value.is_some() && changes.contains(&(key, None)));
    conflicts.map(|(key, _)| *key).collect()
}

/// Returns the keys, and their current values, that cannot be changed because `--overwrite` was not given.
pub(super) fn find_overwrite_conflicts<'a>(
    args: &KubectlArgs,
    map: &'a Value,
    changes: &[KeyChange<'a>],
) -> Vec<(&'a str, &'a str)> {
    let conflict = |(key, new): &(&'a str, Option<&str>)| {
        Some((*key, labels::overwritten_value(map, key, *new)?))
    };
    changes.iter().filter(|_| !args.is_flag_enabled("overwrite")).filter_map(conflict).collect()
}

/// Updates the map `metadata.FIELD`. Returns the locally modified object and the server's response.
pub(super) fn update_metadata(
    cx: &mut Context<'_>,
    printer: &Printer,
    item: &ResourceInfo,
    field: &str,
    changes: &[KeyChange<'_>],
) -> Result<(Value, Value)> {
    let (args, path) = (cx.args, format!("metadata.{field}"));
    let mut changed = item.object.clone();
    record_change_cause(args, &mut changed);
    for (key, value) in changes {
        match value {
            Some(value) => changed.insert(&path, key, *value),
            None => drop(changed.remove(&path, key)),
        }
    }
    if printer.is_client_dry_run() || args.is_flag_enabled("list") {
        return Ok((changed.clone(), changed));
    }
    let mut patch = merge_patch::create_two_way_patch(&item.object, &changed);
    patch.set_unless_empty("metadata.resourceVersion", args.get_str("resource-version"));
    let stored = cx.patch(&item.path(), &format!("kubectl-{}", args.path), MERGE_PATCH, &patch)?;
    Ok((changed, stored))
}

/// Implements `--list`.
pub(super) fn print_entries(
    cx: &mut Context<'_>,
    item: &ResourceInfo,
    is_single: bool,
    field: &str,
    object: &Value,
) -> Result {
    if !is_single {
        let (kind, group, name) = (&item.resource.kind, &item.resource.group, &item.name);
        cx.println(format!("Listing {field} for {kind}.{group}/{name}:"))?;
    }
    let indent = if is_single { "" } else { " " };
    object["metadata"]
        .string_entries_at(field)
        .iter()
        .try_for_each(|(key, value)| cx.println(format!("{indent}{key}={value}")))
}

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let printer = Printer::new(cx)?;
    let (objects, changes) = parse_changes(args, "label")?;
    for (key, value) in changes.iter().filter_map(|(key, value)| Some((key, (*value)?))) {
        if value.contains('=') {
            return fail(format!("invalid label spec: {key}={value}"));
        } else if let Some(problem) = label_value_error(value) {
            return fail(format!(
                "invalid label value: {}: {problem}",
                quote(&format!("{key}={value}"))
            ));
        }
    }
    if !conflicting_keys(&changes).is_empty() {
        return fail("can not both modify and remove a label in the same command");
    }
    let selection = cx.select_objects(SelectOptions::by_name(objects))?;
    if !selection.is_single && args.get("resource-version").is_some() {
        return fail("--resource-version may only be used with a single resource");
    }
    cx.for_each_selected_object(&selection, |cx, item| {
        let labels = item.object.value_at("metadata.labels");
        for (key, _) in
            changes.iter().filter(|(key, value)| value.is_none() && labels[key].is_null())
        {
            if !printer.is_client_dry_run() {
                cx.println(format!("label {} not found.", quote(key)))?;
            }
        }
        let conflict = |(key, old)| labels::overwrite_error(key, old).into();
        aggregate_errors(
            find_overwrite_conflicts(args, labels, &changes).into_iter().map(conflict).collect(),
        )?;
        let (changed, _) = update_metadata(cx, &printer, item, "labels", &changes)?;
        if args.is_flag_enabled("list") {
            return print_entries(cx, item, selection.is_single, "labels", &changed);
        }
        let new_labels = changed.value_at("metadata.labels");
        let is_shorter = new_labels.to_string().len() < labels.to_string().len();
        let operation = match new_labels == labels {
            true => "not labeled",
            false if is_shorter && !args.is_flag_enabled("overwrite") => "unlabeled",
            false => "labeled",
        };
        printer.print(cx, &changed, operation)
    })
}
