//! Server-side apply, and the tracking of field owners in `metadata.managedFields`.
//!
//! Source: kubernetes/apimachinery:pkg/util/managedfields, and
//! kubernetes-sigs/structured-merge-diff:merge/update.go.
//! Simplified: paths are not converted between the versions of a kind.

mod entries;
mod set;
mod typed_value_operations;
mod validate_applied_config;

use serde_json::{Value, json};

use crate::go_formatting;
use crate::schema::{Schema, SchemaCursor};
use entries::{ManagerEntries, ManagerEntry, ManagerKey};
use set::FieldPathSet;
use typed_value_operations::{FieldSetDiff, field_set, remove_fields};

/// The annotation in which client-side apply keeps its configuration.
pub const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Metadata fields that never have a manager.
const UNOWNED_METADATA: &str = "f:name f:namespace f:creationTimestamp f:selfLink f:uid f:clusterName \
    f:generation f:managedFields f:resourceVersion";

/// The limit on the total size of the reported conflict paths.
///
/// Simplified: the real API server has no limit.
const MAX_CONFLICT_BYTES: usize = 256 << 10;

/// The field manager and endpoint of a write.
#[derive(Clone, Debug, Default)]
pub struct Manager {
    /// The name of the field manager, taken from the `fieldManager` parameter or from the start of the user
    /// agent.
    pub name: String,
    /// The API version of the object. A write to the `scale` subresource uses the parent object's version.
    pub api_version: String,
    /// The subresource being written: `status`, `scale`, or empty for the main resource. For `scale`, callers
    /// pass the parent object.
    pub subresource: String,
    /// The time of the write, in RFC 3339.
    pub time: String,
    /// Whether `status` is written only through its subresource.
    pub has_status_subresource: bool,
}

/// Why an apply failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ApplyError {
    /// Other managers own fields that would change: status 409.
    Conflict {
        /// The message of the Status.
        message: String,
        /// The message and the field of each cause of type `FieldManagerConflict`.
        causes: Vec<(String, String)>,
    },
    /// The request is malformed (HTTP 400).
    BadRequest(String),
    /// The configuration does not match the schema: status 500.
    Undeclared(String),
}

/// Applies a configuration to the live object, or creates one, and records the owners.
///
/// The result still contains fields that the API endpoint ignores, such as a `status` in the applied
/// configuration.
///
/// # Errors
/// See [`ApplyError`].
pub fn apply(
    schema: &Schema,
    live: Option<&Value>,
    applied: &Value,
    manager: &Manager,
    force: bool,
) -> Result<Value, ApplyError> {
    validate_apply(schema, live, applied, manager)?;
    let (shape, empty) = (schema.root(), json!({}));
    let mut entries = live.map(entries::parse_manager_entries).unwrap_or_default();
    if entries.is_empty()
        && let Some(live) = live
    {
        let name = "before-first-apply".to_owned();
        let first = Manager { name, ..manager.clone() };
        record_update(&mut entries, &compare_objects(schema, &empty, live, &first), &first);
    }
    let (live, owner) = (live.unwrap_or(&empty), ManagerKey::from_manager(manager, false));
    let last = entries.remove(&owner).unwrap_or_default();
    let mut fields = field_set(shape, applied);
    strip_ignored(&mut fields, schema, applied, manager);
    let mut owned = fields.clone();
    entries.values().for_each(|entry| owned.union_with(&entry.fields));
    strip_unowned(&mut fields);
    let merge = |live, drops_emptied| {
        let merged = typed_value_operations::merge(shape, live, applied);
        if last.fields.is_empty() {
            return merged;
        }
        remove_fields(
            shape,
            &merged,
            &fields_to_prune(shape, &merged, &last.fields, &owned),
            drops_emptied,
        )
    };
    // Ownership is computed on the normalized object, as a real API server stores it. The result is based on
    // the unmodified live object, so that untouched fields gain no empty values.
    let stored = normalize_for_storage(schema, live);
    let (mut merged, stored_merged) = (merge(live, true), merge(&stored, false));
    let comparison = compare_normalized(schema, &stored, &stored_merged, manager);
    if !force {
        let mut contested = comparison.changed.clone();
        if manager.name == "kubectl" {
            contested.subtract(&client_side_applied_fields(schema, live, manager));
        }
        check_conflicts(&entries, &contested)?;
    }
    release_ownership(&mut entries, &comparison);
    let time = if stored_merged == stored { last.time } else { manager.time.clone() };
    entries.insert(owner, ManagerEntry { api_version: manager.api_version.clone(), time, fields });
    if manager.name == "kubectl" {
        refresh_last_applied(&mut merged, applied);
    }
    entries::write_manager_entries(&mut merged, &entries);
    keep_times_if_unchanged(schema, live, &mut merged);
    Ok(merged)
}

/// Updates field ownership after a write other than an apply. `new` must already be defaulted.
///
/// The writer may replace `managedFields`, or clear it with `[{}]`. An existing object without
/// entries stays without them until its first apply.
pub fn update_field_ownership(
    schema: &Schema,
    live: Option<&Value>,
    new: &mut Value,
    manager: &Manager,
) {
    let sent = &new["metadata"]["managedFields"];
    let may_replace = manager.subresource.is_empty();
    let is_reset = may_replace && (*sent == json!([]) || *sent == json!([{}]));
    let mut entries =
        if may_replace { entries::parse_manager_entries(new) } else { ManagerEntries::new() };
    if entries.is_empty() && !is_reset {
        entries = live.map(entries::parse_manager_entries).unwrap_or_default();
    }
    if live.is_none() || !entries.is_empty() {
        let comparison = compare_objects(schema, live.unwrap_or(&json!({})), new, manager);
        record_update(&mut entries, &comparison, manager);
    }
    entries::write_manager_entries(new, &entries);
}

/// Restores the live object's entries if only their times differ, so that the write changes nothing.
/// Call it after defaulting: an apply may remove a field that then gets its old value back.
///
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/fieldmanager/equality.go.
pub fn keep_times_if_unchanged(schema: &Schema, live: &Value, new: &mut Value) {
    let without_times = |object: &Value| {
        let mut entries = entries::parse_manager_entries(object);
        entries.values_mut().for_each(|entry| entry.time.clear());
        (entries, normalize_for_storage(schema, object))
    };
    if without_times(live) == without_times(new) {
        entries::write_manager_entries(new, &entries::parse_manager_entries(live));
    }
}

fn validate_apply(
    schema: &Schema,
    live: Option<&Value>,
    applied: &Value,
    manager: &Manager,
) -> Result<(), ApplyError> {
    fn str_or_empty(value: &Value) -> &str {
        value.as_str().unwrap_or_default()
    }
    let (api_version, metadata) = (str_or_empty(&applied["apiVersion"]), &applied["metadata"]);
    let slash = if api_version.contains('/') { "" } else { "/" };
    let kind = format!("{slash}{api_version}, Kind={}", str_or_empty(&applied["kind"]));
    let is_other_kind =
        live.and_then(|live| live.get("kind")).is_some_and(|kind| *kind != applied["kind"]);
    if api_version != manager.api_version
        || is_other_kind
        || str_or_empty(&applied["kind"]).is_empty()
    {
        return Err(ApplyError::BadRequest(format!("invalid object type: {kind}")));
    }
    if !metadata["managedFields"].is_null() {
        return Err(ApplyError::BadRequest("metadata.managedFields must be nil".to_owned()));
    }
    validate_applied_config::validate(schema.root(), applied).map_err(|error| {
        let object = format!(
            "{}/{}; {kind}",
            str_or_empty(&metadata["namespace"]),
            str_or_empty(&metadata["name"])
        );
        ApplyError::Undeclared(format!("failed to create typed patch object ({object}): {error}"))
    })
}

/// Returns the object as the API server would store it, without `managedFields`.
fn normalize_for_storage(schema: &Schema, object: &Value) -> Value {
    let mut object = object.clone();
    entries::write_manager_entries(&mut object, &ManagerEntries::new());
    schema.normalize(&mut object);
    object
}

fn compare_objects(schema: &Schema, old: &Value, new: &Value, manager: &Manager) -> FieldSetDiff {
    compare_normalized(
        schema,
        &normalize_for_storage(schema, old),
        &normalize_for_storage(schema, new),
        manager,
    )
}

fn compare_normalized(
    schema: &Schema,
    old: &Value,
    new: &Value,
    manager: &Manager,
) -> FieldSetDiff {
    let mut comparison = typed_value_operations::compare(schema.root(), Some(old), Some(new));
    for set in [&mut comparison.changed, &mut comparison.removed] {
        strip_ignored(set, schema, new, manager);
        strip_unowned(set);
    }
    comparison
}

/// Removes the fields that the endpoint ignores.
///
/// Source: kubernetes/kubernetes:pkg/registry, the strategies' `GetResetFields`.
fn strip_ignored(set: &mut FieldPathSet, schema: &Schema, object: &Value, manager: &Manager) {
    if manager.subresource == "status" {
        let (status, mut metadata) = (set.take_child("f:status"), set.take_child("f:metadata"));
        if object["kind"] == "Deployment" {
            metadata.take_child("f:labels");
        }
        *set = FieldPathSet::new(false);
        set.set_child("f:status", status);
        set.set_child(
            "f:metadata",
            if schema.is_custom() { FieldPathSet::new(false) } else { metadata },
        );
    } else if manager.has_status_subresource {
        set.take_child("f:status");
    }
}

fn strip_unowned(set: &mut FieldPathSet) {
    set.is_member = false;
    set.take_child("f:apiVersion");
    set.take_child("f:kind");
    let mut metadata = set.take_child("f:metadata");
    metadata.is_member = false;
    UNOWNED_METADATA.split(' ').for_each(|element| drop(metadata.take_child(element)));
    set.set_child("f:metadata", metadata);
}

/// Removes changed and deleted fields from their previous managers.
fn release_ownership(entries: &mut ManagerEntries, comparison: &FieldSetDiff) {
    for entry in entries.values_mut() {
        entry.fields.subtract(&comparison.changed);
        entry.fields.subtract(&comparison.removed);
    }
}

fn record_update(entries: &mut ManagerEntries, comparison: &FieldSetDiff, manager: &Manager) {
    release_ownership(entries, comparison);
    if !comparison.changed.is_empty() {
        let entry = entries.entry(ManagerKey::from_manager(manager, true)).or_default();
        entry.fields.union_with(&comparison.changed);
        entry.api_version.clone_from(&manager.api_version);
        // The real API server does not record a timestamp for writes to the `scale` subresource.
        entry.time =
            if manager.subresource == "scale" { String::new() } else { manager.time.clone() };
    }
    entries::cap_update_managers(entries);
}

/// The fields that the manager applied last time and that no manager owns now.
fn fields_to_prune(
    shape: SchemaCursor<'_>,
    merged: &Value,
    last: &FieldPathSet,
    owned: &FieldPathSet,
) -> FieldPathSet {
    let (last, mut owned) = (last.clone(), owned.clone());
    // Never prune `metadata` itself, because it holds unowned fields such as the name.
    let mut metadata = owned.take_child("f:metadata");
    metadata.is_member = true;
    owned.set_child("f:metadata", metadata);
    let fields_of = |value: &Value| field_set(shape, value).with_named_parents(shape);
    let (all, last) = (fields_of(merged), last.with_named_parents(shape));
    let lost_without = |set: &FieldPathSet| {
        let mut lost = all.clone();
        lost.subtract(&fields_of(&remove_fields(shape, merged, set, false)));
        lost
    };
    let mut unowned = lost_without(&last);
    unowned.subtract(&owned.with_named_parents(shape));
    lost_without(&unowned).intersection(&last)
}

fn check_conflicts(entries: &ManagerEntries, changed: &FieldPathSet) -> Result<(), ApplyError> {
    let (mut causes, mut lines, mut budget) = (Vec::new(), Vec::new(), MAX_CONFLICT_BYTES);
    for (owner, entry) in entries {
        let (owner, mut paths) = (owner.describe(), Vec::new());
        entry.fields.intersection(changed).collect_paths("", &mut paths, &mut budget);
        if !paths.is_empty() {
            lines.push(format!("conflicts with {owner}:\n- {}", paths.join("\n- ")));
        }
        causes.extend(paths.into_iter().map(|path| (format!("conflict with {owner}"), path)));
    }
    let message = match &causes[..] {
        [] => return Ok(()),
        [(cause, path)] => format!("Apply failed with 1 conflict: {cause}: {path}"),
        all => format!("Apply failed with {} conflicts: {}", all.len(), lines.join("\n")),
    };
    Err(ApplyError::Conflict { message, causes })
}

/// The fields that still have the values of the last client-side apply. kubectl takes them over
/// without a conflict when it moves to server-side apply.
fn client_side_applied_fields(schema: &Schema, live: &Value, manager: &Manager) -> FieldPathSet {
    let text = live["metadata"]["annotations"][LAST_APPLIED].as_str().unwrap_or_default();
    let last: Value = serde_json::from_str(text).unwrap_or_default();
    if last["apiVersion"] != *manager.api_version {
        return FieldPathSet::new(false);
    }
    let mut fields = field_set(schema.root(), &last);
    let comparison = typed_value_operations::compare(
        schema.root(),
        Some(&last),
        Some(&normalize_for_storage(schema, live)),
    );
    fields.subtract(&comparison.changed);
    fields.subtract(&comparison.removed);
    fields
}

/// Updates the last-applied annotation if it exists, so that kubectl can switch back to client-side apply.
fn refresh_last_applied(merged: &mut Value, applied: &Value) {
    let annotations = merged.pointer_mut("/metadata/annotations");
    let Some(annotation) = annotations.and_then(|map| map.get_mut(LAST_APPLIED)) else { return };
    let mut applied = applied.clone();
    if let Some(Value::Object(map)) = applied.pointer_mut("/metadata/annotations") {
        map.remove(LAST_APPLIED);
    }
    *annotation = format!("{}\n", go_formatting::to_json(&applied)).into();
}
