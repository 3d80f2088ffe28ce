//! `kubectl rollout`: restart, pause and resume, and what all its verbs share.

mod history_and_undo;
mod status;

use std::sync::Arc;

use prova_protocol::time;
use serde_json::Value;

use crate::error::{Catch, Result, fail};
use crate::go_formatting::{SECOND_NANOS, quote};
use crate::json_field_access::Json;
use crate::object_selection::{Item, Select, Selection};
use crate::output_formats::{self, Printer};
use crate::resource_discovery::qualified;
use crate::suspend_and_resume::Context;
use crate::verbs::{FILES, Verb, get, mutation_helpers};

pub(super) use history_and_undo::{CHANGE_CAUSE, HISTORY, UNDO, same_template};
pub(super) use status::STATUS;

const USAGE: &str = "(TYPE [NAME...] | TYPE/NAME... | -f FILE)";
const REVISION: &str = "deployment.kubernetes.io/revision";

pub(super) const RESTART: Verb = Verb {
    name: "rollout restart",
    aliases: &[],
    usage: USAGE,
    summary: "Restart the pods of a workload",
    flags: &[FILES, output_formats::FLAGS, "l/selector= field-manager="],
    run: |cx| update(cx, "restarted", restart),
};

pub(super) const PAUSE: Verb = Verb {
    name: "rollout pause",
    summary: "Mark a deployment as paused",
    run: |cx| update(cx, "paused", pause),
    ..RESTART
};

pub(super) const RESUME: Verb = Verb {
    name: "rollout resume",
    summary: "Resume a paused deployment",
    run: |cx| update(cx, "resumed", resume),
    ..RESTART
};

fn select(cx: &mut Context<'_>) -> Result<Arc<Selection>> {
    let args = cx.args;
    if args.operands.is_empty() && args.get("filename").is_none() {
        return fail("required resource not specified");
    } else if let Some(revision) = args.int("revision").filter(|revision| *revision < 0) {
        return fail(format!("revision must be a positive integer: {revision}"));
    }
    let selection = cx.select(Select::listed(&args.operands))?;
    if selection.items.is_empty()
        && selection.errors.is_empty()
        && !["rollout history", "rollout undo"].contains(&&*args.path)
    {
        get::note_nothing_found(cx, true);
    }
    Ok(selection)
}

/// As in `Deployment.apps`.
fn group_kind(item: &Item) -> String {
    qualified(&item.resource.kind, &item.resource.group)
}

/// Changes an object at a time in Unix seconds, or says why not.
type Change = fn(&mut Value, i64) -> Option<&'static str>;

fn update(cx: &mut Context<'_>, operation: &str, change: Change) -> Result {
    let printer = Printer::typed(cx)?;
    let selection = select(cx)?;
    let now_seconds = cx.now_nanos / SECOND_NANOS;
    cx.visit(&selection, |cx, item| {
        let mut changed = item.object.clone();
        if let Some(problem) = change(&mut changed, now_seconds) {
            let resource = qualified(&item.resource.plural, &item.resource.group);
            return fail(format!("error: {resource} {} {problem}", quote(&item.name)));
        } else if changed == item.object {
            return fail(format!(
                "failed to create patch for {}: if restart has already been triggered within the \
                 past second, please wait before attempting to trigger another",
                item.name
            ));
        }
        let result = mutation_helpers::send(cx, &printer, item, "kubectl-rollout", changed);
        printer.print(cx, &result.or_say(|error| format!("failed to patch: {error}"))?, operation)
    })
}

fn restart(object: &mut Value, now_seconds: i64) -> Option<&'static str> {
    if !matches!(object.text("kind"), "Deployment" | "DaemonSet" | "StatefulSet") {
        return Some("restarting is not supported");
    } else if object.is_true("spec.paused") {
        return Some("can't restart paused deployment (run rollout resume first)");
    }
    object.insert(
        "spec.template.metadata.annotations",
        "kubectl.kubernetes.io/restartedAt",
        time::format(now_seconds, None),
    );
    None
}

fn pause(object: &mut Value, _: i64) -> Option<&'static str> {
    if object["kind"] != "Deployment" {
        return Some("pausing is not supported");
    }
    (std::mem::replace(object.slot("spec.paused"), true.into()) == true)
        .then_some("is already paused")
}

fn resume(object: &mut Value, _: i64) -> Option<&'static str> {
    if object["kind"] != "Deployment" {
        return Some("resuming is not supported");
    }
    (object.remove("spec", "paused") != Some(true.into())).then_some("is not paused")
}
