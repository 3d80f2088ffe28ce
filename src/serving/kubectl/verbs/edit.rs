//! `kubectl edit`.
//!
//! Invariant: rejected text is opened again, or stored in a file that the command names.
//!
//! Source: kubernetes/kubectl:pkg/cmd/util/editor/editoptions.go `Run` and `preservedFile`.
//!
//! Simplified: a failure is worded as for `kubectl patch`, both on standard error and in the reopened file.

use prova_apimachinery::yaml;
use prova_kernel::fnv;
use serde_json::Value;

use crate::api_client::into_list_items;
use crate::context::{Context, unexpected_reply_error};
use crate::error::{Error, Result, VerbResultExt as _, aggregate_errors, fail};
use crate::invocation_state_machine::{IoReply, IoRequest};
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

/// How often the editor opens. A script as the editor may make another invalid change each time.
const MAX_ATTEMPTS: usize = 20;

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
    let is_json = args.get_str("output") == "json";
    let mut text = if is_json {
        output_formats::to_pretty_json(&original, false)
    } else {
        format!("{HEADER}{}", yaml::to_string(&original))
    };

    let mut rejected: Option<String> = None;
    for _ in 0..MAX_ATTEMPTS {
        let edited = match open_editor(cx, &text).catch_failure()? {
            Ok(edited) => edited,
            Err(error) => {
                rejected.map(|rejected| store_copy(cx, &rejected)).transpose()?;
                return Err(error);
            }
        };
        let is_repeated =
            rejected.is_some_and(|old| without_header(&old) == without_header(&edited));
        if is_repeated {
            rejected = Some(edited);
            break;
        }

        let documents = cx.read_documents(IoRequest::Manifests("edited-file".to_owned()));
        let error = match documents.catch_failure()? {
            Err(syntax_error) => syntax_error,
            Ok(documents) => match save_documents(cx, &items, documents).catch_failure()? {
                Ok(()) => return Ok(()),
                Err(error) if is_invalid(&error) => error,
                Err(error) => return fail_with_copy(cx, &edited, error),
            },
        };
        let failures = error.to_stderr_text();
        cx.eprint(&failures);
        let comments: String = failures.lines().map(|line| format!("# {line}\n")).collect();
        let header = if is_json { String::new() } else { format!("{HEADER}{comments}#\n") };
        text = header + without_header(&edited);
        rejected = Some(edited);
    }
    let error = Error::Message("Edit cancelled, no valid changes were saved.".to_owned());
    fail_with_copy(cx, &rejected.unwrap_or_default(), error)
}

fn open_editor(cx: &mut Context<'_>, text: &str) -> Result<String> {
    let reply = cx.request_io(|| IoRequest::Edit(text.to_owned()))?;
    let IoReply::Bytes(bytes) = &*reply else { return Err(unexpected_reply_error()) };
    Ok(String::from_utf8_lossy(bytes).into_owned())
}

/// Removes the comments at the top. kubectl removes all, and with them the `#!/bin/sh` of a script in a ConfigMap.
fn without_header(text: &str) -> &str {
    let header = text.split_inclusive('\n').take_while(|line| line.starts_with('#'));
    &text[header.map(str::len).sum::<usize>()..]
}

/// Whether another edit can repair the failure, unlike a conflict or a missing permission.
fn is_invalid(error: &Error) -> bool {
    if let Error::Many(errors) = error {
        return errors.iter().all(is_invalid);
    }
    [400, 422].contains(&error.status_code())
}

/// Writes the text to a file, and returns its path. A caller without files keeps the text in its own way.
fn store_copy(cx: &mut Context<'_>, text: &str) -> Result<Option<String>> {
    let extension = if cx.args.get_str("output") == "json" { "json" } else { "yaml" };
    // The name follows from the text, so that it is the same in every run and replaces no other copy.
    let path = format!("/tmp/kubectl-edit-{}.{extension}", fnv::hash_64(text) >> 32);
    let request = || IoRequest::WriteFile { path: path.clone(), bytes: text.into() };
    if cx.request_io(request).catch_failure()?.is_err() {
        return Ok(None);
    }
    cx.eprintln(format!("A copy of your changes has been stored to {path:?}"));
    Ok(Some(path))
}

fn fail_with_copy(cx: &mut Context<'_>, text: &str, error: Error) -> Result {
    if let Some(path) = store_copy(cx, text)?
        && ![0, 404].contains(&error.status_code())
    {
        cx.eprintln(format!("You can run `kubectl replace -f {path}` to try this update again."));
    }
    Err(error)
}

fn save_documents(
    cx: &mut Context<'_>,
    items: &[ResourceInfo],
    documents: Vec<(String, Value)>,
) -> Result {
    let documents = documents.into_iter().filter(|(_, d)| !d.is_null());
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
        let object = &with_original_namespace(object, items);
        match items.iter().find(|item| identity(&item.object) == identity(object)) {
            Some(item) => save_edit(cx, &printer, item, object),
            None => fail("At least one of apiVersion, kind and name was changed"),
        }
    })?;
    aggregate_errors(errors)
}

/// Gives an object whose `namespace` line was removed the namespace of its original, which kubectl finds by the UID.
///
/// Source: kubernetes/kubectl:pkg/cmd/util/editor/editoptions.go `visitToPatch`.
fn with_original_namespace(edited: &Value, items: &[ResourceInfo]) -> Value {
    let mut edited = edited.clone();
    let uid = &edited["metadata"]["uid"];
    let original = match items {
        [item] => Some(item),
        _ => items.iter().find(|item| item.object["metadata"]["uid"] == *uid),
    };
    let namespace = original.map_or("", |item| item.object.namespace());
    if edited.namespace().is_empty() && !namespace.is_empty() && edited["metadata"].is_object() {
        edited["metadata"]["namespace"] = namespace.into();
    }
    edited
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
