//! `kubectl rollout restart`, `pause` and `resume`, and helpers shared by all rollout verbs.

mod history;
mod status;
mod undo;

use std::sync::Arc;

pub(super) use prova_apimachinery::kubectl_rules::rollout::is_same_pod_template;
use prova_apimachinery::kubectl_rules::rollout::{REVISION, RolloutChange, apply_change};
use prova_apimachinery::time;

use crate::context::Context;
use crate::error::{Result, VerbResultExt, fail};
use crate::go_formatting::SECOND_NANOS;
use crate::object_selection::{ObjectSelection, ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::resource_discovery::qualified_name;
use crate::verbs::{FILE_FLAGS, Verb, get, mutation_helpers};

pub(super) use history::{CHANGE_CAUSE, HISTORY};
pub(super) use status::STATUS;
pub(super) use undo::UNDO;

const USAGE: &str = "(TYPE [NAME...] | TYPE/NAME... | -f FILE)";

pub(super) const RESTART: Verb = Verb {
    name: "rollout restart",
    aliases: &[],
    usage: USAGE,
    summary: "Restart the pods of a workload",
    flags: &[FILE_FLAGS, output_formats::FLAGS, "l/selector= field-manager="],
    run: |cx| update_workloads(cx, "restarted", RolloutChange::Restart),
};

pub(super) const PAUSE: Verb = Verb {
    name: "rollout pause",
    summary: "Mark a deployment as paused",
    run: |cx| update_workloads(cx, "paused", |_| RolloutChange::Pause),
    ..RESTART
};

pub(super) const RESUME: Verb = Verb {
    name: "rollout resume",
    summary: "Resume a paused deployment",
    run: |cx| update_workloads(cx, "resumed", |_| RolloutChange::Resume),
    ..RESTART
};

fn select_workloads(cx: &mut Context<'_>) -> Result<Arc<ObjectSelection>> {
    let args = cx.args;
    if args.operands.is_empty() && args.get("filename").is_none() {
        return fail("required resource not specified");
    } else if let Some(revision) = args.get_int("revision").filter(|revision| *revision < 0) {
        return fail(format!("revision must be a positive integer: {revision}"));
    }
    let selection = cx.select_objects(SelectOptions::by_name_or_all(&args.operands))?;
    if selection.items.is_empty()
        && selection.errors.is_empty()
        && !["rollout history", "rollout undo"].contains(&&*args.path)
    {
        get::print_no_resources(cx, true);
    }
    Ok(selection)
}

/// Formats the kind and API group, such as `Deployment.apps`.
fn group_kind(item: &ResourceInfo) -> String {
    qualified_name(&item.resource.kind, &item.resource.group)
}

/// Patches each selected workload. The `change` callback receives the current time in RFC 3339 format.
fn update_workloads(
    cx: &mut Context<'_>,
    operation: &str,
    change: fn(String) -> RolloutChange,
) -> Result {
    let printer = Printer::for_typed_objects(cx)?;
    let selection = select_workloads(cx)?;
    let change = change(time::format(cx.now_nanos / SECOND_NANOS, None));
    cx.for_each_selected_object(&selection, |cx, item| {
        let resource = qualified_name(&item.resource.plural, &item.resource.group);
        let changed = apply_change(&item.object, &resource, &change)?;
        let result = mutation_helpers::send_patch(cx, &printer, item, "kubectl-rollout", changed);
        printer.print(
            cx,
            &result.map_err_message(|error| format!("failed to patch: {error}"))?,
            operation,
        )
    })
}
