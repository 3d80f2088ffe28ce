//! `kubectl rollout`: restart, pause and resume, and what all its verbs share.

mod history;
mod status;
mod undo;

use std::sync::Arc;

pub(super) use prova_protocol::kubectl_rules::rollout::same_template;
use prova_protocol::kubectl_rules::rollout::{Change, REVISION, changed};
use prova_protocol::time;

use crate::context::Context;
use crate::error::{Catch, Result, fail};
use crate::go_formatting::SECOND_NANOS;
use crate::object_selection::{Item, Select, Selection};
use crate::output_formats::{self, Printer};
use crate::resource_discovery::qualified;
use crate::verbs::{FILES, Verb, get, mutation_helpers};

pub(super) use history::{CHANGE_CAUSE, HISTORY};
pub(super) use status::STATUS;
pub(super) use undo::UNDO;

const USAGE: &str = "(TYPE [NAME...] | TYPE/NAME... | -f FILE)";

pub(super) const RESTART: Verb = Verb {
    name: "rollout restart",
    aliases: &[],
    usage: USAGE,
    summary: "Restart the pods of a workload",
    flags: &[FILES, output_formats::FLAGS, "l/selector= field-manager="],
    run: |cx| update(cx, "restarted", Change::Restart),
};

pub(super) const PAUSE: Verb = Verb {
    name: "rollout pause",
    summary: "Mark a deployment as paused",
    run: |cx| update(cx, "paused", |_| Change::Pause),
    ..RESTART
};

pub(super) const RESUME: Verb = Verb {
    name: "rollout resume",
    summary: "Resume a paused deployment",
    run: |cx| update(cx, "resumed", |_| Change::Resume),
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

/// `change` is given the present time in RFC 3339.
fn update(cx: &mut Context<'_>, operation: &str, change: fn(String) -> Change) -> Result {
    let printer = Printer::typed(cx)?;
    let selection = select(cx)?;
    let change = change(time::format(cx.now_nanos / SECOND_NANOS, None));
    cx.visit(&selection, |cx, item| {
        let resource = qualified(&item.resource.plural, &item.resource.group);
        let changed = changed(&item.object, &resource, &change)?;
        let result = mutation_helpers::send(cx, &printer, item, "kubectl-rollout", changed);
        printer.print(cx, &result.or_say(|error| format!("failed to patch: {error}"))?, operation)
    })
}
