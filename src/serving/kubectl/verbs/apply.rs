//! Implements `kubectl apply`, both client-side and server-side.

use prova_apimachinery::kubectl_rules::apply::create_patch;
use serde_json::{Value, json};

use crate::api_client::{JSON_PATCH, MERGE_PATCH, STRATEGIC_PATCH, decode_json_body, with_query};
use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt, aggregate_errors, fail};
use crate::go_formatting::quote;
use crate::json_field_access::{JsonFieldAccess, go_json, is_empty};
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, PrintFormat, Printer};
use crate::verbs::mutation_helpers::{
    LAST_APPLIED, record_change_cause, require_files, with_last_applied,
};
use crate::verbs::{FILE_FLAGS, VALIDATE_FLAG, Verb, WRITE_FLAGS};

pub(super) const VERB: Verb = Verb {
    name: "apply",
    aliases: &[],
    usage: "-f FILE",
    summary: "Apply a configuration to a resource by file name",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        VALIDATE_FLAG,
        output_formats::FLAGS,
        "l/selector= server-side force-conflicts !subresource= !all !cascade=?background !force \
         !grace-period= !openapi-patch !overwrite !prune !prune-allowlist= !timeout= !wait record",
    ],
    run,
};

pub(super) const APPLY_PATCH: &str = "application/apply-patch+yaml";
pub(super) const CLIENT_SIDE_MANAGER: &str = "kubectl-client-side-apply";

const CONFLICT_ADVICE: &str =
    "Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the `--force-conflicts` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts";

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    require_files(args)?;
    let printer = Printer::new(cx)?;
    let is_server_side = args.is_flag_enabled("server-side");
    if args.is_flag_enabled("force-conflicts") && !is_server_side {
        return fail("--force-conflicts only works with --server-side");
    }
    if printer.is_client_dry_run() && is_server_side {
        return fail(
            "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)",
        );
    }
    let selection =
        cx.select_objects(SelectOptions { is_offline: true, ..SelectOptions::default() })?;
    if selection.items.is_empty() && selection.errors.is_empty() {
        return fail("no objects passed to apply");
    }
    let prints_objects = !matches!(printer.format, PrintFormat::Report | PrintFormat::Name);
    let start = (0, Vec::<Value>::new(), selection.errors.clone());
    cx.repeat_until_done(start, |cx, (index, objects, errors)| {
        let Some(item) = selection.items.get(*index) else {
            aggregate_errors(errors.clone())?;
            match &objects[..] {
                [] => {}
                [object] => printer.print(cx, object, "")?,
                _ => printer.print(
                    cx,
                    &json!({"apiVersion": "v1", "kind": "List", "metadata": {}, "items": objects}),
                    "",
                )?,
            }
            return Ok(Some(()));
        };
        let mut item = item.clone();
        record_change_cause(args, &mut item.object);
        match apply_object(cx, &printer, &item).catch_failure()? {
            Ok((object, _)) if prints_objects => objects.push(object),
            Ok((object, operation)) => printer.print(cx, &object, operation)?,
            Err(error) => errors.push(error),
        }
        *index += 1;
        Ok(None)
    })
}

fn apply_object(
    cx: &mut Context<'_>,
    printer: &Printer,
    item: &ResourceInfo,
) -> Result<(Value, &'static str)> {
    let prefix = item.object.str_at("metadata.generateName");
    if item.name.is_empty() && !prefix.is_empty() {
        return fail(format!("from {prefix}: cannot use generate name with apply"));
    }
    let (object, operation) = match cx.args.is_flag_enabled("server-side") {
        true => (server_side_apply(cx, item)?, "serverside-applied"),
        false => client_side_apply(cx, printer, item)?,
    };
    if object.has_value_at("metadata.deletionTimestamp") {
        let name = &item.name;
        cx.eprintln(format!(
            "Warning: Detected changes to resource {name} which is currently being deleted."
        ));
    }
    Ok((object, operation))
}

fn describe_item(item: &ResourceInfo) -> String {
    let (resource, kind) = (quote(&item.resource.format_gvr()), quote(&item.resource.format_gvk()));
    let (name, namespace) = (quote(&item.name), quote(&item.namespace));
    format!("Resource: {resource}, GroupVersionKind: {kind}\nName: {name}, Namespace: {namespace}")
}

fn client_side_apply(
    cx: &mut Context<'_>,
    printer: &Printer,
    item: &ResourceInfo,
) -> Result<(Value, &'static str)> {
    let mut modified = with_last_applied(&item.object);
    let read = |cx: &mut Context<'_>| {
        let found = if item.name.is_empty() {
            fail("resource name may not be empty")
        } else {
            cx.get(&item.path())
        };
        let action = format!(
            "retrieving current configuration of:\n{}\nfrom server for:",
            describe_item(item)
        );
        found.ignore_not_found().map_err(|error| error.with_source(&action, &item.source))
    };
    let Some(mut current) = read(cx)? else {
        remove_nulls(&mut modified);
        if !printer.is_client_dry_run() {
            modified.remove("metadata", "resourceVersion");
            let created = cx.send_write_request(
                "POST",
                &item.collection_path(),
                CLIENT_SIDE_MANAGER,
                &modified,
            );
            modified = created.map_err(|error| error.with_source("creating", &item.source))?;
        }
        return Ok((modified, "created"));
    };
    if printer.is_client_dry_run() {
        return Ok((current, "configured"));
    }
    if current.annotation(LAST_APPLIED).is_none() {
        cx.eprintln(format!(
            "Warning: resource {} is missing the {LAST_APPLIED} annotation which is required by \
             kubectl apply. kubectl apply should only be used on resources created declaratively \
             by either kubectl create --save-config or kubectl apply. The missing annotation will \
             be patched automatically.",
            item.short_name()
        ));
    }
    let mut retries = 0;
    loop {
        let (patch_type, patch) = three_way_patch(item, &modified, &current)?;
        if is_empty(&patch) {
            return Ok((current, "unchanged"));
        }
        match cx.patch(&item.path(), CLIENT_SIDE_MANAGER, patch_type, &patch).catch_failure()? {
            Ok(object) => return Ok((object, "configured")),
            Err(error) if error.status_code() == 409 && retries < 5 => {
                current = cx.get(&item.path())?
            }
            Err(error) => {
                let action = format!(
                    "applying patch:\n{}\nto:\n{}\nfor:",
                    go_json(&patch),
                    describe_item(item)
                );
                return Err(error
                    .with_source("patching", &item.source)
                    .with_source(&action, &item.source));
            }
        }
        retries += 1;
    }
}

pub(super) fn three_way_patch(
    item: &ResourceInfo,
    modified: &Value,
    current: &Value,
) -> Result<(&'static str, Value)> {
    let original = decode_json_body(
        crate::go_formatting::non_empty_or(
            current.annotation(LAST_APPLIED).unwrap_or_default(),
            "{}",
        )
        .as_bytes(),
    )?;
    let schema = item.schema();
    let patch = create_patch(schema.as_ref(), &original, modified, current)?;
    Ok((if schema.is_some() { STRATEGIC_PATCH } else { MERGE_PATCH }, patch))
}

fn remove_nulls(value: &mut Value) {
    if let Some(fields) = value.as_object_mut() {
        fields.retain(|_, field| !field.is_null());
        fields.values_mut().for_each(remove_nulls);
    }
    value.array_at_mut("").iter_mut().for_each(remove_nulls);
}

fn server_side_apply(cx: &mut Context<'_>, item: &ResourceInfo) -> Result<Value> {
    if item.name.is_empty() {
        return fail("resource name may not be empty");
    }
    let force = cx.args.is_flag_enabled("force-conflicts").to_string();
    let target = with_query(&item.path(), &[("force", &force)]);
    let applied = cx.patch(&target, "kubectl", APPLY_PATCH, &item.object).map_err(|error| {
        match error.status_code() {
            409 => Error::Message(format!("{error}\n{CONFLICT_ADVICE}")),
            _ => error,
        }
    })?;
    match upgrade_managed_fields(cx, item, applied.clone()).catch_failure()? {
        // The first apply has changed the object, so a failure of the second is only a warning.
        // Source: kubernetes/kubectl:pkg/cmd/apply/apply.go `warningMigrationReapplyFailed`.
        Ok(true) => {
            match cx.patch(&target, "kubectl", APPLY_PATCH, &item.object).catch_failure()? {
                Ok(object) => Ok(object),
                Err(error) => {
                    cx.eprintln(format!(
                    "Warning: failed to re-apply configuration after performing Server-Side Apply \
                     migration. This is non-fatal and will be retried next time you apply. Error: {error}"
                ));
                    Ok(applied)
                }
            }
        }
        Ok(false) => Ok(applied),
        Err(error) => {
            cx.eprintln(format!(
                "Warning: server rejected managed fields migration to Server-Side Apply. This is \
                 non-fatal and will be retried next time you apply. Error: {error}"
            ));
            Ok(applied)
        }
    }
}

/// Moves the fields of an earlier client-side apply to this manager, so that the next apply removes
/// those that the manifest no longer has. Returns whether there were any.
///
/// Source: kubernetes/client-go:util/csaupgrade/upgrade.go.
fn upgrade_managed_fields(
    cx: &mut Context<'_>,
    item: &ResourceInfo,
    mut object: Value,
) -> Result<bool> {
    let manager = cx.args.get("field-manager").unwrap_or("kubectl");
    let owns_annotation = |entry: &Value, operation: &str| {
        let annotations = entry.value_at("fieldsV1.f:metadata.f:annotations");
        entry["operation"] == operation && annotations.get(format!("f:{LAST_APPLIED}")).is_some()
    };
    let is_saved = object
        .array_at("metadata.managedFields")
        .iter()
        .any(|entry| owns_annotation(entry, "Apply"));
    if let Some(text) = object
        .annotation(LAST_APPLIED)
        .filter(|_| cx.args.get("field-manager").is_none() && !is_saved)
    {
        let mut part = json!({"apiVersion": object["apiVersion"], "kind": object["kind"]});
        part.set_value_at("metadata.name", object.name());
        part.set_unless_empty("metadata.namespace", object.namespace());
        part.insert("metadata.annotations", LAST_APPLIED, text);
        object = cx.patch(&item.path(), "kubectl-last-applied", APPLY_PATCH, &part)?;
    }
    let entries = object.array_at("metadata.managedFields").iter().cloned();
    let (old, mut remaining): (Vec<_>, Vec<_>) =
        entries.partition(|entry| owns_annotation(entry, "Update"));
    let is_ours = |entry: &&mut Value| entry["manager"] == manager && entry["operation"] == "Apply";
    let Some(ours) = remaining.iter_mut().find(is_ours).filter(|_| !old.is_empty()) else {
        return Ok(false);
    };
    old.iter()
        .for_each(|entry| json_patch::merge(ours.value_at_mut("fieldsV1"), &entry["fieldsV1"]));
    let patch = json!([
        {"op": "replace", "path": "/metadata/managedFields", "value": remaining},
        {"op": "replace", "path": "/metadata/resourceVersion", "value": object.value_at("metadata.resourceVersion")},
    ]);
    cx.patch(&item.path(), "kubectl", JSON_PATCH, &patch).map(|_| true)
}
