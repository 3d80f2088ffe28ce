//! `kubectl scale`.

use serde_json::json;

use crate::api_client::MERGE_PATCH;
use crate::argument_parser::DryRun;
use crate::context::Context;
use crate::error::{Result, VerbResultExt, aggregate_errors, fail, fail_without_target};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::verbs::mutation_helpers::patch_change_cause;
use crate::verbs::{FILE_FLAGS, Verb};

pub(super) const VERB: Verb = Verb {
    name: "scale",
    aliases: &[],
    usage: "(TYPE NAME... | TYPE/NAME... | -f FILE) --replicas=COUNT",
    summary: "Set a new size for a deployment, replica set or stateful set",
    flags: &[
        FILE_FLAGS,
        output_formats::FLAGS,
        "all l/selector= dry-run=?unchanged replicas=int current-replicas=int resource-version= \
         timeout=duration record",
    ],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    args.require_flags(&["replicas"])?;
    let printer = Printer::new(cx)?;
    let Some(replicas) = args.get_int("replicas").filter(|count| *count >= 0) else {
        return fail(
            "The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0",
        );
    };
    let is_offline = args.get("filename").is_some();
    let selection =
        cx.select_objects(SelectOptions { is_offline, ..SelectOptions::by_name(&args.operands) })?;
    if selection.items.len() > 1 && args.get("resource-version").is_some() {
        return fail("cannot use --resource-version with multiple resources");
    }
    if selection.items.is_empty() {
        aggregate_errors(selection.errors.clone())
            .map_err_message(|error| format!("no objects passed to scale {error}"))?;
        return fail_without_target("no objects passed to scale");
    }
    cx.repeat_until_done(0, |cx, index: &mut usize| {
        let Some(item) = selection.items.get(*index) else { return Ok(Some(())) };
        if !printer.is_client_dry_run() {
            scale(cx, item, replicas)?;
            patch_change_cause(cx, item, "")?;
        }
        *index += 1;
        printer.print(cx, &item.object, "scaled").map(|()| None)
    })?;
    aggregate_errors(selection.errors.clone())
}

fn scale(cx: &mut Context<'_>, item: &ResourceInfo, replicas: i64) -> Result {
    let (args, target) = (cx.args, format!("{}/scale", item.path()));
    let (expected, version) =
        (args.get_int("current-replicas").filter(|n| *n >= 0), args.get_str("resource-version"));
    if expected.is_none() && version.is_empty() {
        cx.patch(&target, "", MERGE_PATCH, &json!({"spec": {"replicas": replicas}}))?;
    } else {
        let mut scale = cx.get(&target)?;
        let (actual, actual_version) =
            (scale.i64_at("spec.replicas"), scale.str_at("metadata.resourceVersion"));
        if let Some(expected) = expected.filter(|expected| *expected != actual) {
            return fail(format!("Expected replicas to be {expected}, was {actual}"));
        } else if !version.is_empty() && version != actual_version {
            return fail(format!(
                "Expected resource version to be {version}, was {actual_version}"
            ));
        }
        scale.set_value_at("spec.replicas", replicas);
        cx.send_write_request("PUT", &target, "", &scale)?;
    }
    let deadline = cx.deadline(args.duration_nanos("timeout").unwrap_or(0));
    let Some(deadline) = deadline.filter(|_| args.dry_run().is_ok_and(|d| d == DryRun::None))
    else {
        return Ok(());
    };
    cx.repeat_until_done((), |cx, ()| {
        let scale = cx.get(&target)?;
        if scale.i64_at("spec.replicas") != replicas || scale.i64_at("status.replicas") == replicas
        {
            Ok(Some(()))
        } else if cx.now_nanos >= deadline {
            fail(format!("timed out waiting for {} to be synced", quote(&item.name)))
        } else {
            cx.sleep(1000).map(|()| None)
        }
    })
}
