//! Creates JSON merge patches (RFC 7386) as kubectl does. `json_patch::merge` applies them.

use serde_json::{Map, Value};

/// The patch that turns `original` into `modified`; `{}` when two objects are equal.
pub fn create_two_way_patch(original: &Value, modified: &Value) -> Value {
    let (Value::Object(old), Value::Object(new)) = (original, modified) else {
        return modified.clone();
    };
    let removed = old.keys().filter(|key| !new.contains_key(*key));
    let mut patch: Map<_, _> = removed.map(|key| (key.clone(), Value::Null)).collect();
    for (key, value) in new.iter().filter(|(key, value)| old.get(*key) != Some(value)) {
        patch
            .insert(key.clone(), create_two_way_patch(old.get(key).unwrap_or(&Value::Null), value));
    }
    Value::Object(patch)
}

/// The `kubectl apply` patch for a custom kind: sets the fields that differ from `current`, and deletes those
/// in `original` but not in `modified`.
///
/// Source: kubernetes/apimachinery:pkg/util/jsonmergepatch/patch.go.
pub fn create_three_way_patch(original: &Value, modified: &Value, current: &Value) -> Value {
    let empty = Value::Object(Map::new());
    let part = |from: &Value, is_deletion| {
        let patch = create_two_way_patch(if from.is_null() { &empty } else { from }, modified);
        patch.as_object().map(|patch| filter_patch(patch, is_deletion)).unwrap_or_default()
    };
    let mut patch = part(original, true);
    combine_patches(&mut patch, part(current, false));
    Value::Object(patch)
}

/// Keeps only the deletions of a patch if `is_deletion` is set, otherwise only the other changes.
fn filter_patch(patch: &Map<String, Value>, is_deletion: bool) -> Map<String, Value> {
    let keep = |value: &Value| match value.as_object().filter(|map| !map.is_empty()) {
        Some(inner) => {
            Some(filter_patch(inner, is_deletion)).filter(|map| !map.is_empty()).map(Value::Object)
        }
        None => (value.is_null() == is_deletion).then(|| value.clone()),
    };
    patch.iter().filter_map(|(key, value)| Some((key.clone(), keep(value)?))).collect()
}

fn combine_patches(patch: &mut Map<String, Value>, other: Map<String, Value>) {
    for (key, value) in other {
        match (patch.entry(key).or_insert(Value::Null), value) {
            (Value::Object(existing), Value::Object(value)) => combine_patches(existing, value),
            (existing, value) => *existing = value,
        }
    }
}
