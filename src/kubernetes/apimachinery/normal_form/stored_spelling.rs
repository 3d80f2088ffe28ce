//! Rewrites an update so that only real changes differ from the stored object.
//!
//! Validation, the generation and the controllers can then compare objects with `==`.

use std::collections::BTreeMap;

use prova_api::Kind;
use serde_json::Value;

use super::{
    METADATA_AND_STATUS, POD_TEMPLATE, REVISION_TEMPLATE, applicable_default, fields_of,
    is_field_equal, set_field, shape_of,
};
use crate::schema::builtin_type_table::BuiltinType;

/// The default values that are kept if a new part of a template sets them explicitly. Saved sessions refer to
/// pod names whose template hash includes these defaults, and no others.
const HASHED_DEFAULTS: [&str; 4] = ["divisor", "expirationSeconds", "service", "volumeMode"];

/// Replaces each field of `desired` with its value in `stored` if the two are equivalent, such as a default
/// value and an absent field.
///
/// Invariant: the normal form of `desired` does not change, except for the units of quantities.
pub fn use_stored_spelling(kind: Kind, desired: &mut Value, stored: &Value) {
    let is_storage_version = desired["apiVersion"] == stored["apiVersion"];
    let Some(shape) = shape_of(kind).filter(|_| is_storage_version) else { return };
    respell(shape, desired, stored, METADATA_AND_STATUS, Scope::AllFields);
    if kind == Kind::ControllerRevision
        && let Some(desired) = desired.pointer_mut(REVISION_TEMPLATE)
        && let Some(stored) = stored.pointer(REVISION_TEMPLATE)
    {
        respell(&POD_TEMPLATE, desired, stored, &[], Scope::AllFields);
    }
}

/// Like [`use_stored_spelling`] for a pod template, but zero values and quantities stay as they are written.
pub fn use_stored_defaults(template: &mut Value, stored: &Value) {
    respell(&POD_TEMPLATE, template, stored, &[], Scope::Defaults);
}

#[derive(Clone, Copy, PartialEq)]
enum Scope {
    AllFields,
    Defaults,
}

fn respell(
    shape: &BuiltinType,
    desired: &mut Value,
    stored: &Value,
    skipped: &[&str],
    scope: Scope,
) {
    if let (BuiltinType::List(shape), Value::Array(items)) = (shape, &mut *desired) {
        return respell_items(shape, items, stored, scope);
    }
    if let (BuiltinType::Map(shape), Value::Object(map)) = (shape, &mut *desired) {
        return map
            .iter_mut()
            .for_each(|(key, value)| respell(shape, value, &stored[key], &[], scope));
    }
    for field in fields_of(shape, desired).iter().filter(|field| !skipped.contains(&field.name)) {
        let (parent, old) = (&*desired, &stored[field.name]);
        let new = &parent[field.name];
        if new == old {
            continue;
        }
        // In a struct that is not stored yet, remove only default values, which the client may have copied
        // from a response.
        let may_change = scope == Scope::AllFields && !stored.is_null()
            || [old, new]
                .iter()
                .any(|value| applicable_default(shape, field, value, parent).is_some())
                && !HASHED_DEFAULTS.contains(&field.name);
        if may_change && is_field_equal(shape, field, [(new, parent), (old, parent)]) {
            set_field(desired, field.name, old);
        } else if let Some(new) = desired.get_mut(field.name) {
            respell(&field.shape, new, old, &[], scope);
        }
    }
}

/// Rewrites each list item against its stored counterpart, which is matched by name, or by index if the item
/// has no name.
fn respell_items(shape: &BuiltinType, items: &mut [Value], stored: &Value, scope: Scope) {
    let stored_items = stored.as_array().into_iter().flatten();
    let by_name: BTreeMap<_, _> =
        stored_items.filter_map(|old| Some((old["name"].as_str()?, old))).collect();
    for (index, item) in items.iter_mut().enumerate() {
        let name = item["name"].as_str().unwrap_or_default();
        let same_index =
            stored.get(index).filter(|old| old["name"].as_str().unwrap_or_default() == name);
        let old = same_index.or_else(|| by_name.get(name).copied());
        respell(shape, item, old.unwrap_or(&Value::Null), &[], scope);
    }
}
