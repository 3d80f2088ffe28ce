//! `kubectl rollout undo`.

use prova_apimachinery::kubectl_rules::rollout::{self, template_of};
use serde_json::json;

use crate::api_client::{JSON_PATCH, STRATEGIC_PATCH};
use crate::context::Context;
use crate::error::{Result, VerbResultExt};
use crate::object_selection::ResourceInfo;
use crate::output_formats::{self, Printer};
use crate::verbs::describe::describe_pod_template;
use crate::verbs::rollout::{USAGE, select_workloads};
use crate::verbs::{FILE_FLAGS, Verb};

use super::history::list_revisions;

pub(in crate::verbs) const UNDO: Verb = Verb {
    name: "rollout undo",
    aliases: &[],
    usage: USAGE,
    summary: "Roll back to a previous revision",
    flags: &[FILE_FLAGS, output_formats::FLAGS, "l/selector= to-revision=int dry-run=?unchanged"],
    run: run_undo,
};

fn run_undo(cx: &mut Context<'_>) -> Result {
    let printer = Printer::for_typed_objects(cx)?;
    let selection = select_workloads(cx)?;
    cx.for_each_selected_object(&selection, |cx, item| {
        let operation = roll_back(cx, &printer, item)?;
        printer.print(cx, &item.object, &operation)
    })
}

/// Returns the result message.
fn roll_back(cx: &mut Context<'_>, printer: &Printer, item: &ResourceInfo) -> Result<String> {
    let (requested, is_deployment) =
        (cx.args.get_int("to-revision").unwrap_or(0), item.resource.kind == "Deployment");
    let revisions = list_revisions(cx, item, "rollbacker")?;
    let revision = rollout::find_rollback_revision(&item.object, &revisions, requested)?;
    if printer.is_client_dry_run() {
        return Ok(format!(
            "{}{}",
            if is_deployment { "" } else { "will roll back to " },
            describe_pod_template(&template_of(revision))
        ));
    } else if let Some(report) = rollout::skipped_undo_message(&item.object, revision, requested)? {
        return Ok(report);
    }
    let result = if is_deployment {
        let (template, annotations) =
            rollout::rollback_template_and_annotations(&item.object, revision);
        let patch = json!([
            {"op": "replace", "path": "/spec/template", "value": template},
            {"op": "replace", "path": "/metadata/annotations", "value": annotations},
        ]);
        cx.patch(&item.path(), "", JSON_PATCH, &patch)
    } else {
        cx.patch(&item.path(), "", STRATEGIC_PATCH, &revision["data"])
    };
    result.map_err_message(|error| format!("failed restoring revision {requested}: {error}"))?;
    Ok("rolled back".to_owned())
}
