//! `kubectl edit`.
//!
//! Simplified: kubectl opens the editor again after an invalid change; here the command fails.

use prova_apimachinery::yaml;
use serde_json::Value;

use crate::api_client::into_list_items;
use crate::context::Context;
use crate::error::{Result, aggregate_errors, fail};
use crate::invocation_state_machine::IoRequest;
use crate::json_field_access::{JsonFieldAccess, go_json};
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, PrintFormat, Printer};
use crate::verbs::mutation_helpers::{
    LAST_APPLIED, record_change_cause, two_way_patch, with_last_applied,
};
use crate::verbs::{FILE_FLAGS, VALIDATE_FLAG, Verb};

pub(super) const VERB: Verb = Verb {
    name: "edit",
    aliases: &[],
    usage: "(TYPE [NAME...] | TYPE/NAME... | -f FILE)",
    summary: "Edit a resource on the server",
    flags: &[
        FILE_FLAGS,
        VALIDATE_FLAG,
        "o/output= field-manager= output-patch save-config subresource= !show-managed-fields \
         !windows-line-endings !template= !allow-missing-template-keys record",
    ],
    run,
};

const HEADER: &str = "\
# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
";

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    if !["", "yaml", "json"].contains(&args.get_str("output")) {
        return fail("the flag 'output' must be one of yaml|json");
    }
    let mut items = cx.select_all(SelectOptions::by_name_or_all(&args.operands))?.items.clone();
    for item in &mut items {
        item.object.remove("metadata", "managedFields");
    }
    let original = match &items[..] {
        [] => return fail("edit cancelled, no objects found"),
        [item] => item.object.clone(),
        _ => output_formats::to_list_object(items.iter().map(|item| item.object.clone()).collect()),
    };
    let text = match args.get_str("output") {
        "json" => output_formats::to_pretty_json(&original, false),
        _ => format!("{HEADER}{}", yaml::to_string(&original)),
    };
    let documents =
        cx.read_documents(IoRequest::Edit(text))?.into_iter().filter(|(_, d)| !d.is_null());
    let edited: Vec<Value> = documents
        .flat_map(|(_, d)| if d["kind"] == "List" { into_list_items(d) } else { vec![d] })
        .collect();
    if edited.is_empty() {
        cx.eprintln("Edit cancelled, saved file was empty.");
        return Ok(());
    }
    if edited.iter().eq(items.iter().map(|item| &item.object)) {
        cx.eprintln("Edit cancelled, no changes made.");
        return Ok(());
    }
    let mut printer = Printer::new(cx)?;
    printer.format = PrintFormat::Report;
    let errors = cx.for_each(&edited, |cx, object| {
        let identity = |o: &Value| {
            [o.str_at("apiVersion"), o.str_at("kind"), o.namespace(), o.name()].map(str::to_owned)
        };
        match items.iter().find(|item| identity(&item.object) == identity(object)) {
            Some(item) => save_edit(cx, &printer, item, object),
            None => fail("At least one of apiVersion, kind and name was changed"),
        }
    })?;
    aggregate_errors(errors)
}

fn save_edit(
    cx: &mut Context<'_>,
    printer: &Printer,
    item: &ResourceInfo,
    edited: &Value,
) -> Result {
    let args = cx.args;
    let saves_config =
        args.is_flag_enabled("save-config") && edited.annotation(LAST_APPLIED).is_some();
    let mut edited = if saves_config { with_last_applied(edited) } else { edited.clone() };
    record_change_cause(args, &mut edited);
    let Some((patch_type, patch)) = two_way_patch(item, &edited)? else {
        return printer.print(cx, &edited, "skipped");
    };
    if args.is_flag_enabled("output-patch") {
        cx.println(format!("Patch: {}", go_json(&patch)))?;
    }
    let target = format!("{}/{}", item.path(), args.get_str("subresource"));
    let patched = cx.patch(target.trim_end_matches('/'), "kubectl-edit", patch_type, &patch)?;
    printer.print(cx, &patched, "edited")
}
