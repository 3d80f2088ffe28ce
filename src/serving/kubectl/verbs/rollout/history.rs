//! `kubectl rollout history`.

use std::collections::BTreeMap;

use prova_apimachinery::kubectl_rules::rollout::{self, template_of};
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::ResourceInfo;
use crate::output_formats::{self, PrintFormat, Printer};
use crate::verbs::describe::describe_pod_template;
use crate::verbs::rollout::{USAGE, group_kind, select_workloads};
use crate::verbs::{FILE_FLAGS, Verb};
use crate::{label_selector_text, resource_discovery, tab_writer};

pub(in crate::verbs) const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

pub(in crate::verbs) const HISTORY: Verb = Verb {
    name: "rollout history",
    aliases: &[],
    usage: USAGE,
    summary: "View the revisions of a workload",
    flags: &[FILE_FLAGS, output_formats::FLAGS, "l/selector= revision=int"],
    run: run_history,
};

/// The ReplicaSets or ControllerRevisions of a workload, by revision. `tool` appears in the error for
/// unsupported kinds.
pub(super) fn list_revisions(
    cx: &mut Context<'_>,
    item: &ResourceInfo,
    tool: &str,
) -> Result<BTreeMap<i64, Value>> {
    let plural = match group_kind(item).as_str() {
        "Deployment.apps" => "replicasets",
        "DaemonSet.apps" | "StatefulSet.apps" => "controllerrevisions",
        other => return fail(format!("no {tool} has been implemented for {}", quote(other))),
    };
    let path = resource_discovery::resource_path("apps/v1", plural, &item.namespace, "");
    let found = cx.list(&path, &label_selector_text::pod_selector(&item.object), "")?;
    Ok(rollout::owned_revisions(&item.object, found))
}

fn run_history(cx: &mut Context<'_>) -> Result {
    let printer = Printer::for_typed_objects(cx)?;
    let requested = cx.args.get_int("revision").unwrap_or(0);
    let selection = select_workloads(cx)?;
    cx.for_each_selected_object(&selection, |cx, item| {
        let mut revisions = list_revisions(cx, item, "history viewer")?;
        let is_empty = revisions.is_empty();
        revisions.retain(|number, _| requested == 0 || *number == requested);
        if revisions.is_empty() && !is_empty {
            return fail("unable to find the specified revision");
        }
        if printer.format != PrintFormat::Report {
            for (index, revision) in revisions.values().enumerate() {
                let mut object =
                    if revision.has_value_at("data") { &item.object } else { revision }.clone();
                object.set_value_at("spec.template", template_of(revision));
                printer.print_next(cx, &object, "", index == 0)?;
            }
            return Ok(());
        }
        let text = match revisions.get(&requested).filter(|_| requested > 0) {
            _ if is_empty => "\nNo rollout history found.".to_owned(),
            Some(revision) => {
                let mut template = template_of(revision);
                if let Some(cause) =
                    revision.annotation(CHANGE_CAUSE).filter(|_| !revision.has_value_at("data"))
                {
                    template.insert("metadata.annotations", CHANGE_CAUSE, cause);
                }
                format!("with revision #{requested}\n{}", describe_pod_template(&template))
            }
            None => {
                let row = |(number, revision): (&i64, &Value)| {
                    format!("{number}\t{}\n", revision.annotation(CHANGE_CAUSE).unwrap_or("<none>"))
                };
                tab_writer::align_description(&format!(
                    "\nREVISION\tCHANGE-CAUSE\n{}",
                    revisions.iter().map(row).collect::<String>()
                ))
            }
        };
        printer.print(cx, &item.object, &text)
    })
}
