//! `kubectl replace`.

use crate::argument_parser::DryRun;
use crate::context::Context;
use crate::error::{Result, VerbResultExt, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::verbs::mutation_helpers::{
    LAST_APPLIED, require_files, with_last_applied, with_saved_config,
};
use crate::verbs::{FILE_FLAGS, VALIDATE_FLAG, Verb, WRITE_FLAGS, delete};

pub(super) const VERB: Verb = Verb {
    name: "replace",
    aliases: &[],
    usage: "-f FILE",
    summary: "Replace a resource by file name",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        VALIDATE_FLAG,
        output_formats::FLAGS,
        delete::FLAGS,
        "save-config !raw= !subresource=",
    ],
    run,
};

const MANAGER: &str = "kubectl-replace";

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    require_files(args)?;
    let printer = Printer::new(cx)?;
    let is_forced = args.is_flag_enabled("force");
    if let Some(flag) =
        ["grace-period", "timeout"].into_iter().find(|flag| args.get(flag).is_some() && !is_forced)
    {
        return fail(format!("--{flag} must have --force specified"));
    }
    if is_forced && printer.dry_run != DryRun::None {
        return fail("--dry-run can not be used when --force is set");
    }
    let selection =
        cx.select_objects(SelectOptions { is_offline: true, ..SelectOptions::default() })?;
    if is_forced {
        let mut options = delete::build_delete_options(args)?;
        if args.get("grace-period").is_none() {
            options.remove("", "gracePeriodSeconds");
        }
        delete::delete_all(cx, &selection.items, &options, true, selection.errors.clone())?;
    }
    cx.for_each_selected_object(&selection, |cx, item| {
        let object = replace(cx, &printer, item)?;
        printer.print(cx, &object, "replaced")
    })
}

fn replace(
    cx: &mut Context<'_>,
    printer: &Printer,
    item: &ResourceInfo,
) -> Result<serde_json::Value> {
    let mut object = match item.object.annotation(LAST_APPLIED) {
        Some(_) => with_last_applied(&item.object),
        None => with_saved_config(cx.args, &item.object),
    };
    if printer.is_client_dry_run() {
        return Ok(object);
    }
    if cx.args.is_flag_enabled("force") {
        object.remove("metadata", "resourceVersion");
        return cx.send_write_request("POST", &item.collection_path(), MANAGER, &object);
    }
    if object.str_at("metadata.resourceVersion").is_empty()
        && let Ok(current) = cx.get(&item.path()).catch_failure()?
    {
        object.set_value_at("metadata.resourceVersion", current.str_at("metadata.resourceVersion"));
    }
    cx.send_write_request("PUT", &item.path(), MANAGER, &object)
        .map_err(|error| error.with_source("replacing", &item.source))
}
