//! `kubectl delete`.

use prova_apimachinery::message::{JSON, Request};
use serde_json::{Value, json};

use crate::argument_parser::{DryRun, KubectlArgs};
use crate::context::Context;
use crate::error::{Result, VerbResultExt, aggregate_errors, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::verbs::mutation_helpers::reject_all_with_selector;
use crate::verbs::{FILE_FLAGS, Verb, wait};

pub(super) const VERB: Verb = Verb {
    name: "delete",
    aliases: &[],
    usage: "(TYPE [NAME... | -l SELECTOR | --all] | TYPE/NAME... | -f FILE)",
    summary: "Delete resources",
    flags: &[
        FILE_FLAGS,
        FLAGS,
        "all A/all-namespaces l/selector= field-selector= dry-run=?unchanged ignore-not-found now \
         o/output= !i/interactive !raw=",
    ],
    run,
};

/// The flags that control deletion.
pub(super) const FLAGS: &str = "cascade=?background force grace-period=int timeout=duration wait";

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    reject_all_with_selector(args)?;
    let options = build_delete_options(args)?;
    if let Some(old @ ("true" | "false")) = args.get("cascade") {
        let new = options.str_at("propagationPolicy").to_lowercase();
        cx.eprintln(format!(
            "warning: --cascade={old} is deprecated (boolean value) and can be replaced with \
             --cascade={new}."
        ));
    }
    let selection = cx.select_objects(SelectOptions {
        is_offline: true,
        ..SelectOptions::by_name(&args.operands)
    })?;
    if !["", "name"].contains(&args.get_str("output")) {
        return fail(format!(
            "unexpected -o output mode: {}. We only support '-o name'",
            args.get_str("output")
        ));
    }
    if options["gracePeriodSeconds"] == 0 {
        cx.warn(
            "Immediate deletion does not wait for confirmation that the running resource has been \
             terminated. The resource may continue to run on the cluster indefinitely.",
        );
    }
    let selects = args.is_flag_enabled("all")
        || args.get("selector").or(args.get("field-selector")).is_some();
    let ignores_missing = args.get_bool("ignore-not-found").unwrap_or(selects);
    if selection.items.is_empty() {
        aggregate_errors(selection.errors.clone())?;
        return cx.println("No resources found");
    }
    delete_all(cx, &selection.items, &options, ignores_missing, selection.errors.clone())
}

pub(super) fn build_delete_options(args: &KubectlArgs) -> Result<Value> {
    let policy = match args.get("cascade").unwrap_or("background") {
        "background" | "true" => "Background",
        "foreground" => "Foreground",
        "orphan" | "false" => "Orphan",
        other => {
            return fail(format!(
                "invalid cascade value ({other}). Must be \"background\", \"foreground\", or \
                 \"orphan\""
            ));
        }
    };
    let mut options = json!({"propagationPolicy": policy});
    let grace = args.get_int("grace-period").filter(|seconds| *seconds >= 0);
    if args.is_flag_enabled("now") && grace.is_some() {
        return fail("--now and --grace-period cannot be specified together");
    }
    match (grace.or(args.is_flag_enabled("now").then_some(1)), args.is_flag_enabled("force")) {
        (None, false) => {}
        (None | Some(0), true) => options.set_value_at("gracePeriodSeconds", 0),
        (Some(_), true) => {
            return fail("--force and --grace-period greater than 0 cannot be specified together");
        }
        (Some(seconds), false) => options.set_value_at("gracePeriodSeconds", seconds.max(1)),
    }
    if args.dry_run()? == DryRun::Server {
        options.set_value_at("dryRun", ["All"]);
    }
    Ok(options)
}

/// Deletes the objects, and then waits until they are gone.
pub(super) fn delete_all(
    cx: &mut Context<'_>,
    items: &[ResourceInfo],
    options: &Value,
    ignores_missing: bool,
    errors: Vec<crate::error::Error>,
) -> Result {
    let (args, dry_run) = (cx.args, cx.args.dry_run()?);
    let uids = cx.repeat_until_done((Vec::<String>::new(), errors), |cx, (uids, errors)| {
        let Some(item) = items.get(uids.len()) else {
            return aggregate_errors(errors.clone())
                .map(|()| Some(std::sync::Arc::new(uids.clone())));
        };
        let result = delete_object(cx, item, options).catch_failure()?;
        uids.push(result.as_ref().cloned().unwrap_or_default());
        errors
            .extend(result.err().filter(|error| !(ignores_missing && error.status_code() == 404)));
        Ok(None)
    })?;
    if args.is_flag_disabled("wait") || dry_run != DryRun::None {
        return Ok(());
    }
    let deadline =
        *cx.run_once(|cx| Ok(cx.deadline(args.duration_nanos("timeout").unwrap_or(0))))?;
    let deleted: Vec<_> = items.iter().zip(uids.iter()).collect();
    let mut errors =
        cx.for_each(&deleted, |cx, (item, uid)| wait::wait_for_deletion(cx, item, uid, deadline))?;
    // Ignore wait errors for users who may delete but not watch.
    errors.retain(|error| !matches!(error.status_code(), 403 | 405));
    aggregate_errors(errors)
}

/// Returns the UID of the deleted object.
fn delete_object(cx: &mut Context<'_>, item: &ResourceInfo, options: &Value) -> Result<String> {
    let (args, dry_run) = (cx.args, cx.args.dry_run()?);
    if item.name.is_empty() {
        return fail("resource name may not be empty");
    }
    if !item.resource.is_namespaced
        && args.get("namespace").is_some()
        && !args.is_flag_enabled("all-namespaces")
    {
        cx.warn("deleting cluster-scoped resources, not scoped to the provided namespace");
    }
    let mut response = Value::Null;
    if dry_run != DryRun::Client {
        let request = Request::new("DELETE", item.path()).with_body(JSON, options);
        response = cx.send(request).map_err(|error| error.with_source("deleting", &item.source))?;
    }
    let (kind, name) = (item.resource.qualified_kind(), &item.name);
    let force = if options["gracePeriodSeconds"] == 0 { "force " } else { "" };
    let scope = if item.resource.is_namespaced {
        format!(" from {} namespace", item.namespace)
    } else {
        String::new()
    };
    match args.get_str("output") {
        "name" => cx.println(format!("{kind}/{name}"))?,
        _ => cx.println(format!("{kind} \"{name}\" {force}deleted{scope}{}", dry_run.suffix()))?,
    }
    Ok(crate::go_formatting::non_empty_or(
        response.str_at("metadata.uid"),
        response.str_at("details.uid"),
    )
    .to_owned())
}
