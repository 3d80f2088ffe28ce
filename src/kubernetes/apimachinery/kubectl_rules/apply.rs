//! The three-way merge of a client-side `kubectl apply`.
//!
//! Source: kubernetes/kubectl:pkg/cmd/apply/patcher.go `patchSimple`.

use serde_json::Value;

use crate::schema::Schema;
use crate::{merge_patch, strategic_merge};

/// Creates a strategic merge patch, or a JSON merge patch for a kind without a built-in schema.
///
/// # Errors
/// A list item lacks its merge key.
pub fn create_patch(
    schema: Option<&Schema>,
    last_applied: &Value,
    manifest: &Value,
    live: &Value,
) -> Result<Value, String> {
    match schema {
        Some(schema) => {
            strategic_merge::create_three_way_patch(schema, last_applied, manifest, live)
        }
        None => Ok(merge_patch::create_three_way_patch(last_applied, manifest, live)),
    }
}

/// Returns the object that results when the API server applies the patch from [`create_patch`] to `live`.
///
/// # Errors
/// A list item lacks its merge key, or the API server would refuse the patch.
pub fn merge(
    schema: Option<&Schema>,
    last_applied: &Value,
    manifest: &Value,
    live: &Value,
) -> Result<Value, String> {
    let patch = create_patch(schema, last_applied, manifest, live)?;
    if let Some(schema) = schema {
        return strategic_merge::apply(schema, live, &patch);
    }
    let mut merged = live.clone();
    json_patch::merge(&mut merged, &patch);
    Ok(merged)
}
