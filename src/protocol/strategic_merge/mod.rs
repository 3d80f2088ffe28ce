//! Strategic merge patches: applying them as the API server does, creating them as kubectl does.
//!
//! Source: kubernetes/apimachinery:pkg/util/strategicpatch/patch.go.

mod apply_patch;
mod create_patch;
mod list_order;

use serde_json::{Map, Value};

use crate::schema::Schema;
use apply_patch::Merge;
use create_patch::Diff;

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
    let mut merged = object(current)?;
    Merge::IntoObject.maps(schema.root(), &mut merged, &object(patch)?)?;
    Ok(merged.into())
}

/// The patch that turns `original` into `modified`, as for `kubectl edit`.
///
/// # Errors
/// A list item lacks its merge key.
pub fn two_way(schema: &Schema, original: &Value, modified: &Value) -> Result<Value, String> {
    let diff = Diff { has_changes: true, has_deletions: true };
    Ok(diff.maps(schema.root(), &object(original)?, &object(modified)?, false)?.into())
}

/// The patch of `kubectl apply`: it sets what differs from `current`, and deletes what `original`
/// had and `modified` has not. `original` may be null.
///
/// # Errors
/// A list item lacks its merge key.
pub fn three_way(
    schema: &Schema,
    original: &Value,
    modified: &Value,
    current: &Value,
) -> Result<Value, String> {
    let modified = object(modified)?;
    let part = |from: &Value, has_deletions: bool| {
        let diff = Diff { has_changes: !has_deletions, has_deletions };
        diff.maps(schema.root(), &object(from)?, &modified, false)
    };
    let (changes, mut patch) = (part(current, false)?, part(original, true)?);
    Merge::IntoPatch.maps(schema.root(), &mut patch, &changes)?;
    Ok(patch.into())
}

fn object(value: &Value) -> Result<Object, String> {
    let object = value.as_object().cloned().or_else(|| value.is_null().then(Map::new));
    object.ok_or_else(|| "invalid JSON document".to_owned())
}
