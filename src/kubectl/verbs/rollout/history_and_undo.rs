//! `kubectl rollout history` and `kubectl rollout undo`.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::api_client::{JSON_PATCH, STRATEGIC_PATCH};
use crate::error::{Catch, Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::Json;
use crate::label_selector_text;
use crate::object_selection::Item;
use crate::output_formats::{self, Format, Printer};
use crate::resource_discovery;
use crate::suspend_and_resume::Context;
use crate::tab_writer;
use crate::verbs::describe::template_text;
use crate::verbs::mutation_helpers::LAST_APPLIED;
use crate::verbs::rollout::{REVISION, USAGE, group_kind, select};
use crate::verbs::{FILES, Verb, find_pod_and_container};

pub(in crate::verbs) const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

/// The annotations of a Deployment that a rollback leaves as they are.
const KEPT: [&str; 6] = [
    LAST_APPLIED,
    REVISION,
    "deployment.kubernetes.io/revision-history",
    "deployment.kubernetes.io/desired-replicas",
    "deployment.kubernetes.io/max-replicas",
    "deprecated.deployment.rollback.to",
];

pub(in crate::verbs) const HISTORY: Verb = Verb {
    name: "rollout history",
    aliases: &[],
    usage: USAGE,
    summary: "View the revisions of a workload",
    flags: &[FILES, output_formats::FLAGS, "l/selector= revision=int"],
    run: history,
};

pub(in crate::verbs) const UNDO: Verb = Verb {
    name: "rollout undo",
    aliases: &[],
    usage: USAGE,
    summary: "Roll back to a previous revision",
    flags: &[FILES, output_formats::FLAGS, "l/selector= to-revision=int dry-run=?unchanged"],
    run: undo,
};

/// The ReplicaSets or ControllerRevisions of a workload, by revision. `tool` names what fails without them.
fn revisions(cx: &mut Context<'_>, item: &Item, tool: &str) -> Result<BTreeMap<i64, Value>> {
    let plural = match group_kind(item).as_str() {
        "Deployment.apps" => "replicasets",
        "DaemonSet.apps" | "StatefulSet.apps" => "controllerrevisions",
        other => return fail(format!("no {tool} has been implemented for {}", quote(other))),
    };
    let path = resource_discovery::path("apps/v1", plural, &item.namespace, "");
    let mut found = cx.list(&path, &label_selector_text::pod_selector(&item.object), "")?;
    found.retain(|revision| find_pod_and_container::is_controlled_by(revision, &item.object));
    let number = |revision: &Value| {
        revision
            .annotation(REVISION)
            .and_then(|text| text.parse().ok())
            .unwrap_or(revision.int("revision"))
    };
    Ok(found.into_iter().map(|revision| (number(&revision), revision)).collect())
}

fn template_of(revision: &Value) -> Value {
    let mut template = revision
        .at(if revision.has("data") { "data.spec.template" } else { "spec.template" })
        .clone();
    template.remove("", "$patch");
    template
}

/// Whether two pod templates are equal apart from the label `pod-template-hash`.
pub(in crate::verbs) fn same_template(a: &Value, b: &Value) -> bool {
    let plain = |template: &Value| {
        let mut template = template.clone();
        template.remove("metadata.labels", "pod-template-hash");
        template.remove("metadata", "creationTimestamp");
        template
    };
    plain(a) == plain(b)
}

fn history(cx: &mut Context<'_>) -> Result {
    let printer = Printer::typed(cx)?;
    let wanted = cx.args.int("revision").unwrap_or(0);
    let selection = select(cx)?;
    cx.visit(&selection, |cx, item| {
        let mut revisions = revisions(cx, item, "history viewer")?;
        let is_empty = revisions.is_empty();
        revisions.retain(|number, _| wanted == 0 || *number == wanted);
        if revisions.is_empty() && !is_empty {
            return fail("unable to find the specified revision");
        }
        if printer.format != Format::Report {
            for (index, revision) in revisions.values().enumerate() {
                let mut object = if revision.has("data") { &item.object } else { revision }.clone();
                object.set("spec.template", template_of(revision));
                printer.print_next(cx, &object, "", index == 0)?;
            }
            return Ok(());
        }
        let text = match revisions.get(&wanted).filter(|_| wanted > 0) {
            _ if is_empty => "\nNo rollout history found.".to_owned(),
            Some(revision) => {
                let mut template = template_of(revision);
                if let Some(cause) =
                    revision.annotation(CHANGE_CAUSE).filter(|_| !revision.has("data"))
                {
                    template.insert("metadata.annotations", CHANGE_CAUSE, cause);
                }
                format!("with revision #{wanted}\n{}", template_text(&template))
            }
            None => {
                let row = |(number, revision): (&i64, &Value)| {
                    format!("{number}\t{}\n", revision.annotation(CHANGE_CAUSE).unwrap_or("<none>"))
                };
                tab_writer::description(&format!(
                    "\nREVISION\tCHANGE-CAUSE\n{}",
                    revisions.iter().map(row).collect::<String>()
                ))
            }
        };
        printer.print(cx, &item.object, &text)
    })
}

fn undo(cx: &mut Context<'_>) -> Result {
    let printer = Printer::typed(cx)?;
    let selection = select(cx)?;
    cx.visit(&selection, |cx, item| {
        let operation = roll_back(cx, &printer, item)?;
        printer.print(cx, &item.object, &operation)
    })
}

/// Returns the report.
fn roll_back(cx: &mut Context<'_>, printer: &Printer, item: &Item) -> Result<String> {
    let (wanted, is_deployment) =
        (cx.args.int("to-revision").unwrap_or(0), item.resource.kind == "Deployment");
    let revisions = revisions(cx, item, "rollbacker")?;
    let revision = match if wanted == 0 {
        revisions.values().nth_back(1)
    } else {
        revisions.get(&wanted)
    } {
        Some(revision) => revision,
        None if wanted != 0 => {
            return fail(format!("unable to find specified revision {wanted} in history"));
        }
        None if is_deployment => {
            return fail(format!("no rollout history found for deployment {}", quote(&item.name)));
        }
        None => return fail("no last revision to roll back to"),
    };
    let mut template = template_of(revision);
    if printer.is_client_dry_run() {
        return Ok(format!(
            "{}{}",
            if is_deployment { "" } else { "will roll back to " },
            template_text(&template)
        ));
    } else if item.object.is_true("spec.paused") {
        return fail(
            "you cannot rollback a paused deployment; resume it first with 'kubectl rollout \
             resume' and try again",
        );
    } else if same_template(&template, item.object.at("spec.template")) {
        return Ok(format!(
            "skipped rollback (current template already matches revision {wanted})"
        ));
    }
    let result = if is_deployment {
        template.remove("metadata.labels", "pod-template-hash");
        let own = item
            .object
            .pairs("metadata.annotations")
            .into_iter()
            .filter(|(key, _)| KEPT.contains(key));
        let restored = revision
            .pairs("metadata.annotations")
            .into_iter()
            .filter(|(key, _)| !KEPT.contains(key));
        let patch = json!([
            {"op": "replace", "path": "/spec/template", "value": template},
            {"op": "replace", "path": "/metadata/annotations", "value": own.chain(restored).collect::<Value>()},
        ]);
        cx.patch(&item.path(), "", JSON_PATCH, &patch)
    } else {
        cx.patch(&item.path(), "", STRATEGIC_PATCH, &revision["data"])
    };
    result.or_say(|error| format!("failed restoring revision {wanted}: {error}"))?;
    Ok("rolled back".to_owned())
}
