//! Schema-aware operations on values: field sets, comparison, merging and removal.
//!
//! Source: kubernetes-sigs/structured-merge-diff:typed.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};

use super::set::FieldPathSet;
use crate::go_formatting;
use crate::schema::{ListType, SchemaCursor};

/// Returns the FieldsV1 path element that identifies an item in a non-atomic list.
pub(super) fn list_item_path_element(
    list: SchemaCursor<'_>,
    item: &Value,
) -> Result<String, String> {
    let ListType::Map(names) = list.list_type() else {
        return Ok(format!("v:{}", go_formatting::to_json(item)));
    };
    if !item.is_object() {
        let found = if item.is_null() { "a null element" } else { "non-map elements" };
        return Err(format!("associative list with keys may not have {found}"));
    }
    let key = |name: &&str| {
        let value = item
            .get(name)
            .cloned()
            .or_else(|| list.item().child_or_unknown(name).default_value())?;
        Some(((*name).to_owned(), value))
    };
    let keys: Map<_, _> = names.iter().filter_map(key).collect();
    if keys.is_empty() {
        let names: Vec<_> = names.iter().map(|name| format!("{name:?}")).collect();
        return Err(format!(
            "associative list with keys has an element that omits all key fields [{}] (and doesn't \
             have default values for any key fields)",
            names.join(" ")
        ));
    }
    Ok(format!("k:{}", go_formatting::to_json(&keys.into())))
}

/// A field or list item that can be owned separately.
struct ChildValue<'a> {
    shape: SchemaCursor<'a>,
    /// The child's values. List items that share a key are grouped here and owned together.
    values: Vec<&'a Value>,
    is_declared: bool,
}

/// The children of a value by path element. Empty for a scalar or an atomic collection.
fn child_values<'a>(
    shape: SchemaCursor<'a>,
    value: Option<&'a Value>,
) -> BTreeMap<String, ChildValue<'a>> {
    let mut parts = BTreeMap::new();
    match value {
        Some(Value::Object(map)) if !shape.is_atomic_map() => {
            for (key, value) in map {
                let is_declared = shape.field(key).is_some();
                parts.insert(
                    format!("f:{key}"),
                    ChildValue {
                        shape: shape.child_or_unknown(key),
                        values: vec![value],
                        is_declared,
                    },
                );
            }
        }
        Some(Value::Array(items)) if is_associative(shape) => {
            for item in items {
                let Ok(element) = list_item_path_element(shape, item) else { continue };
                let new =
                    ChildValue { shape: shape.item(), values: Vec::new(), is_declared: false };
                parts.entry(element).or_insert(new).values.push(item);
            }
        }
        _ => {}
    }
    parts
}

pub(super) fn is_associative(list: SchemaCursor<'_>) -> bool {
    !matches!(list.list_type(), ListType::Atomic)
}

/// The fields that a manager owns by applying a value.
pub(super) fn field_set(shape: SchemaCursor<'_>, value: &Value) -> FieldPathSet {
    let parts = child_values(shape, Some(value));
    let mut set =
        FieldPathSet::new(parts.is_empty() && !(value.is_array() && is_associative(shape)));
    for (element, part) in parts {
        let mut child = if let [only] = part.values[..] {
            field_set(part.shape, only)
        } else {
            FieldPathSet::new(true)
        };
        child.is_member |= !part.is_declared;
        set.set_child(&element, child);
    }
    set
}

#[derive(Default)]
pub(super) struct FieldSetDiff {
    /// The fields that were added or modified.
    pub(super) changed: FieldPathSet,
    pub(super) removed: FieldPathSet,
}

pub(super) fn compare(
    shape: SchemaCursor<'_>,
    old: Option<&Value>,
    new: Option<&Value>,
) -> FieldSetDiff {
    let mut result = FieldSetDiff::default();
    if old == new {
        return result;
    }
    let (old_parts, new_parts) = (child_values(shape, old), child_values(shape, new));
    let is_collection = |value: &Value| value.is_null() || value.is_object() || value.is_array();
    let is_leaf = (old_parts.is_empty() && new_parts.is_empty())
        || !old.into_iter().chain(new).all(is_collection);
    result.changed.is_member = new.is_some() && (old.is_none() || is_leaf);
    result.removed.is_member = new.is_none();
    for (element, part) in
        old_parts.iter().chain(new_parts.iter().filter(|entry| !old_parts.contains_key(entry.0)))
    {
        let [old, new] = [&old_parts, &new_parts]
            .map(|parts| parts.get(element).map_or(&[][..], |part| &part.values));
        let mut inner = compare(part.shape, single_value(old), single_value(new));
        inner.changed.is_member |= new.len() > 1 && old != new;
        inner.removed.is_member |= old.len() > 1 && new.len() <= 1;
        result.changed.set_child(element, inner.changed);
        result.removed.set_child(element, inner.removed);
    }
    result
}

fn single_value<'a>(values: &[&'a Value]) -> Option<&'a Value> {
    if let [only] = values { Some(only) } else { None }
}

/// Merges an applied value into a live value.
pub(super) fn merge(shape: SchemaCursor<'_>, live: &Value, applied: &Value) -> Value {
    match (live, applied) {
        (Value::Object(live), Value::Object(applied)) if !shape.is_atomic_map() => {
            let mut merged = live.clone();
            for (key, value) in applied {
                merged.insert(
                    key.clone(),
                    merge(
                        shape.child_or_unknown(key),
                        live.get(key).unwrap_or(&Value::Null),
                        value,
                    ),
                );
            }
            merged.into()
        }
        (Value::Array(live), Value::Array(applied)) if is_associative(shape) => {
            merge_lists(shape, live, applied).into()
        }
        (_, Value::Null) if !child_values(shape, Some(live)).is_empty() => live.clone(),
        _ => applied.clone(),
    }
}

/// Merges two lists. Items from the applied configuration keep their order, and other items keep their
/// relative positions where possible.
fn merge_lists(shape: SchemaCursor<'_>, live: &[Value], applied: &[Value]) -> Vec<Value> {
    let keyed = |item| (list_item_path_element(shape, item).unwrap_or_default(), item);
    let (live, applied): (Vec<_>, Vec<_>) =
        (live.iter().map(keyed).collect(), applied.iter().map(keyed).collect());
    let mut live_by_key = BTreeMap::new();
    for (key, item) in &live {
        live_by_key.entry(key).and_modify(|existing| *existing = &Value::Null).or_insert(*item);
    }
    let applied_keys: BTreeSet<_> = applied.iter().map(|(key, _)| key).collect();
    let mut shared =
        applied.iter().map(|(key, _)| key).filter(|key| live_by_key.contains_key(key)).peekable();
    let (mut rest, mut merged) = (live.iter().peekable(), Vec::new());
    let is_other = |key: &String| !applied_keys.contains(key);
    for (key, item) in &applied {
        let next_shared = shared.peek().copied();
        while let Some((live_key, other)) = rest.next_if(|(live_key, _)| {
            is_other(live_key) || next_shared.is_some_and(|next| next != live_key)
        }) {
            merged.extend(is_other(live_key).then(|| (*other).clone()));
        }
        rest.next_if(|(live_key, _)| live_key == key || next_shared.is_none());
        shared.next_if(|next| *next == key);
        merged.push(merge(shape.item(), live_by_key.get(key).unwrap_or(&&Value::Null), item));
    }
    merged.extend(rest.filter(|(live_key, _)| is_other(live_key)).map(|(_, item)| (*item).clone()));
    merged
}

/// Removes the members of `set`. An emptied collection becomes null, which custom kinds keep. With
/// `drops_emptied`, built-in types omit it, as their Go types would.
pub(super) fn remove_fields(
    shape: SchemaCursor<'_>,
    value: &Value,
    set: &FieldPathSet,
    drops_emptied: bool,
) -> Value {
    let keep = |shape, element: &str, value: &Value| match set.child(element) {
        None => Some(value.clone()),
        Some(subset) if subset.is_member => None,
        Some(subset) => Some(remove_fields(shape, value, subset, drops_emptied)).filter(|value| {
            !(value.is_null() && drops_emptied && matches!(shape, SchemaCursor::BuiltIn(..)))
        }),
    };
    match value {
        Value::Object(map) if !shape.is_atomic_map() => {
            let entry = |(key, value): (&String, _)| {
                Some((key.clone(), keep(shape.child_or_unknown(key), &format!("f:{key}"), value)?))
            };
            let map: Map<_, _> = map.iter().filter_map(entry).collect();
            if map.is_empty() { Value::Null } else { map.into() }
        }
        Value::Array(items) if is_associative(shape) => {
            let item = |value| {
                keep(shape.item(), &list_item_path_element(shape, value).unwrap_or_default(), value)
            };
            let items: Vec<_> = items.iter().filter_map(item).collect();
            if items.is_empty() { Value::Null } else { items.into() }
        }
        Value::Null
        | Value::Bool(_)
        | Value::Number(_)
        | Value::String(_)
        | Value::Array(_)
        | Value::Object(_) => value.clone(),
    }
}
