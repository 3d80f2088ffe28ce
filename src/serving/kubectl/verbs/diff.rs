//! `kubectl diff`: compares live objects with the result of a server-side dry run.
//!
//! Source: kubernetes/kubectl:pkg/cmd/diff/diff.go.

use prova_apimachinery::yaml;
use prova_kernel::StableSort as _;
use prova_shell::commands::unified_diff;
use serde_json::Value;

use crate::api_client::with_query;
use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::verbs::apply::{APPLY_PATCH, CLIENT_SIDE_MANAGER, three_way_patch};
use crate::verbs::mutation_helpers::{LAST_APPLIED, require_files, with_last_applied};
use crate::verbs::{FILE_FLAGS, Verb};

pub(super) const VERB: Verb = Verb {
    name: "diff",
    aliases: &[],
    usage: "-f FILE",
    summary: "Show what applying a file would change",
    flags: &[
        FILE_FLAGS,
        "l/selector= server-side force-conflicts field-manager= show-managed-fields \
         concurrency=int !prune !prune-allowlist=",
    ],
    run,
};

/// Exit code 1 means that there are differences, so failures exit with 2.
fn run(cx: &mut Context<'_>) -> Result {
    match diff_files(cx).catch_failure()? {
        Ok(text) if text.is_empty() => Ok(()),
        Ok(text) => cx.print(text).and(Err(Error::Exit(String::new(), 1))),
        Err(error) => Err(error.reword(|error| Error::Exit(error.to_stderr_text(), 2))),
    }
}

fn diff_files(cx: &mut Context<'_>) -> Result<String> {
    require_files(cx.args)?;
    let selection =
        cx.select_all(SelectOptions { is_offline: true, ..SelectOptions::default() })?;
    let mut diffs = Vec::new();
    for item in &selection.items {
        diffs.push(cx.run_once(|cx| diff_object(cx, item))?);
    }
    diffs.stable_sort();
    Ok(diffs.iter().map(|diff| diff.as_str()).collect())
}

fn diff_object(cx: &mut Context<'_>, item: &ResourceInfo) -> Result<String> {
    let live = if item.name.is_empty() { None } else { cx.get(&item.path()).ignore_not_found()? };
    let mut live = live.unwrap_or_default();
    let mut merged = dry_run_apply(cx, item, &live)?;
    if item.resource.kind == "Secret" {
        mask_secret(&mut live, &mut merged);
    }
    let [old, new] = [live, merged].map(|mut object| {
        if object.is_null() {
            return String::new();
        } else if !cx.args.is_flag_enabled("show-managed-fields") {
            object.remove("metadata", "managedFields");
        }
        yaml::to_string(&object)
    });
    let version = item.resource.api_version().replace('/', ".");
    let file = format!("{version}.{}.{}.{}", item.resource.kind, item.namespace, item.name);
    let (from, to) = (format!("/tmp/LIVE/{file}"), format!("/tmp/MERGED/{file}"));
    let header = format!("diff -u -N {from} {to}\n--- {from}\n+++ {to}\n");
    Ok(if old == new { String::new() } else { header + &unified_diff(&old, &new, 3) })
}

fn dry_run_apply(cx: &mut Context<'_>, item: &ResourceInfo, live: &Value) -> Result<Value> {
    let [object, collection] =
        [item.path(), item.collection_path()].map(|path| path + "?dryRun=All");
    if cx.args.is_flag_enabled("server-side") {
        let force = cx.args.is_flag_enabled("force-conflicts").to_string();
        return cx.patch(
            &with_query(&object, &[("force", &force)]),
            "kubectl",
            APPLY_PATCH,
            &item.object,
        );
    } else if live.is_null() {
        return cx.send_write_request("POST", &collection, CLIENT_SIDE_MANAGER, &item.object);
    }
    // Leave the last-applied annotation unchanged, because the diff would otherwise show every change twice.
    let mut modified = with_last_applied(&item.object);
    modified.remove("metadata.annotations", LAST_APPLIED);
    let (patch_type, patch) = three_way_patch(item, &modified, live)?;
    cx.patch(&object, CLIENT_SIDE_MANAGER, patch_type, &patch)
}

fn mask_secret(live: &mut Value, merged: &mut Value) {
    let (old, new) = (live["data"].clone(), merged["data"].clone());
    for (secret, other, mask) in [(live, new, "*** (before)"), (merged, old, "*** (after)")] {
        for (key, value) in
            secret.get_mut("data").and_then(Value::as_object_mut).into_iter().flatten()
        {
            let is_changed = other.get(key).is_some_and(|other| other != value);
            *value = if is_changed { mask } else { "***" }.into();
        }
        if secret.annotation(LAST_APPLIED).is_some() {
            secret.insert("metadata.annotations", LAST_APPLIED, "***");
        }
    }
}
