//! `kubectl set`: changes to the pod template of a workload, and to the selector of a Service.

mod env;
mod selector;

use prova_api::command_failure::FailureCause;
use prova_apimachinery::kubectl_rules::pod_template::{set_image, update_matching_containers};
use serde_json::Value;

use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt, aggregate_errors, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::verbs::mutation_helpers::{self, reject_all_with_selector, split_objects_and_changes};
use crate::verbs::{FILE_FLAGS, Verb, WRITE_FLAGS, create, target_pod};

pub(super) use env::ENV;
pub(super) use selector::SELECTOR;

const FLAGS: &str = "all l/selector= !local";

pub(super) const IMAGE: Verb = Verb {
    name: "set image",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) CONTAINER=IMAGE...",
    summary: "Update the image of a pod template",
    flags: &[FILE_FLAGS, WRITE_FLAGS, output_formats::FLAGS, FLAGS, "record"],
    run: run_set_image,
};

pub(super) const RESOURCES: Verb = Verb {
    name: "set resources",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) [--requests=LIST] [--limits=LIST]",
    summary: "Update the resource requests and limits of a pod template",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        output_formats::FLAGS,
        FLAGS,
        "c/containers= requests= limits= record",
    ],
    run: run_set_resources,
};

pub(super) const SERVICE_ACCOUNT: Verb = Verb {
    name: "set serviceaccount",
    aliases: &["sa"],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) SERVICE_ACCOUNT",
    summary: "Update the service account of a pod template",
    flags: &[FILE_FLAGS, WRITE_FLAGS, output_formats::FLAGS, "all !local record"],
    run: run_set_service_account,
};

/// Modifies a pod spec and returns non-fatal errors.
type PodSpecUpdate<'a> =
    dyn FnMut(&mut Context<'_>, &ResourceInfo, &mut Value) -> Result<Vec<Error>> + 'a;

/// Updates the pod spec of every selected object. `messages` holds the success message and the description of
/// the update to use in error messages.
fn update_pod_specs(
    cx: &mut Context<'_>,
    operands: &[String],
    messages: [&str; 2],
    change: &mut PodSpecUpdate<'_>,
) -> Result {
    let printer = Printer::for_typed_objects(cx)?;
    let selection = cx.select_all(SelectOptions::by_name(operands))?;
    cx.for_each_selected_object(&selection, |cx, item| {
        let Some(path) = target_pod::spec_path(&item.resource.kind) else {
            let (name, go_type) = (item.short_name(), target_pod::go_type_name(&item.object));
            return fail(format!(
                "error: {name} the object is not a pod or does not have a pod template: {go_type}"
            ));
        };
        let mut changed = item.object.clone();
        let errors = change(cx, item, changed.value_at_mut(path))?;
        mutation_helpers::record_change_cause(cx.args, &mut changed);
        if changed != item.object && !cx.args.is_flag_enabled("list") {
            let result = mutation_helpers::send_patch(cx, &printer, item, "kubectl-set", changed);
            let result = result
                .map_err_message(|error| format!("failed to patch {} {error}", messages[1]))?;
            printer.print(cx, &result, messages[0])?;
        }
        aggregate_errors(errors)
    })
}

fn run_set_image(cx: &mut Context<'_>) -> Result {
    let (objects, changes) = split_objects_and_changes(cx.args, "image")?;
    let pairs = changes
        .iter()
        .map(|word| word.split_once('=').ok_or(format!("invalid image format: {word}").into()));
    let pairs = pairs.collect::<Result<Vec<_>>>()?;
    if pairs.is_empty() {
        cx.select_all(SelectOptions::by_name(objects))?;
        return fail("at least one image update is required");
    } else if pairs.len() > 1 && pairs.iter().any(|(name, _)| *name == "*") {
        return fail(
            "all containers are already specified by *, but saw more than one \
             container_name=container_image pairs",
        );
    }
    update_pod_specs(
        cx,
        objects,
        ["image updated", "image update to pod template:"],
        &mut |_, _, spec| {
            let errors =
                pairs.iter().filter_map(|(name, image)| set_image(spec, name, image).err());
            Ok(errors.map(Error::from).collect())
        },
    )
}

fn run_set_resources(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    reject_all_with_selector(args)?;
    if args.get("limits").or(args.get("requests")).is_none() {
        return fail(
            "you must specify an update to requests or limits (in the form of --requests/--limits)",
        );
    }
    let limits = ("resources.limits", create::parse_resource_list(args.get_str("limits"))?);
    let lists =
        [limits, ("resources.requests", create::parse_resource_list(args.get_str("requests"))?)];
    let pattern = args.get("containers").unwrap_or("*");
    let messages = ["resource requirements updated", "resources update to pod template"];
    update_pod_specs(cx, &args.operands, messages, &mut |_, _, spec| {
        let is_found = update_matching_containers::<Error>(spec, pattern, |container| {
            for (path, list) in &lists {
                list.string_entries_at("")
                    .into_iter()
                    .for_each(|(name, amount)| container.insert(path, name, amount));
            }
            Ok(())
        })?;
        if is_found {
            return Ok(Vec::new());
        }
        let message = format!("error: unable to find container named {pattern}");
        Ok(vec![Error::Message(message).with_cause(FailureCause::NoTarget)])
    })
}

fn run_set_service_account(cx: &mut Context<'_>) -> Result {
    let Some((account, objects)) = cx.args.operands.split_last() else {
        return fail("serviceaccount is required");
    };
    update_pod_specs(
        cx,
        objects,
        ["serviceaccount updated", "ServiceAccountName"],
        &mut |_, _, spec| {
            spec.set_value_at("serviceAccountName", account.as_str());
            Ok(Vec::new())
        },
    )
}
