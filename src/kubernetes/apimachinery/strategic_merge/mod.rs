//! Strategic merge patches: applying them as the API server does, creating them as kubectl does.
//!
//! Source: kubernetes/apimachinery:pkg/util/strategicpatch/patch.go.

mod apply_patch;
mod create_patch;
mod list_order;

use serde_json::{Map, Value};

use crate::schema::Schema;
use apply_patch::MergeMode;
use create_patch::DiffOptions;

const PATCH: &str = "$patch";
const RETAIN_KEYS: &str = "$retainKeys";
const DELETE_FROM_LIST: &str = "$deleteFromPrimitiveList/";
const SET_ORDER: &str = "$setElementOrder/";

type Object = Map<String, Value>;

/// Applies a patch.
///
/// # Errors
/// The API server's message for a malformed directive or a list item without its merge key.
pub fn apply(schema: &Schema, current: &Value, patch: &Value) -> Result<Value, String> {
    let mut merged = to_object(current)?;
    MergeMode::IntoObject.merge_maps(schema.root(), &mut merged, &to_object(patch)?)?;
    Ok(merged.into())
}

/// The patch that turns `original` into `modified`, as for `kubectl edit`.
///
/// # Errors
/// A list item lacks its merge key.
pub fn create_two_way_patch(
    schema: &Schema,
    original: &Value,
    modified: &Value,
) -> Result<Value, String> {
    let diff = DiffOptions { has_changes: true, has_deletions: true };
    Ok(diff.diff_maps(schema.root(), &to_object(original)?, &to_object(modified)?, false)?.into())
}

/// The `kubectl apply` patch: sets the fields that differ from `current`, and deletes those in `original` but
/// not in `modified`. `original` may be null.
///
/// # Errors
/// A list item lacks its merge key.
pub fn create_three_way_patch(
    schema: &Schema,
    original: &Value,
    modified: &Value,
    current: &Value,
) -> Result<Value, String> {
    let modified = to_object(modified)?;
    let part = |from: &Value, has_deletions: bool| {
        let diff = DiffOptions { has_changes: !has_deletions, has_deletions };
        diff.diff_maps(schema.root(), &to_object(from)?, &modified, false)
    };
    let (changes, mut patch) = (part(current, false)?, part(original, true)?);
    MergeMode::IntoPatch.merge_maps(schema.root(), &mut patch, &changes)?;
    Ok(patch.into())
}

fn to_object(value: &Value) -> Result<Object, String> {
    let object = value.as_object().cloned().or_else(|| value.is_null().then(Map::new));
    object.ok_or_else(|| "invalid JSON document".to_owned())
}
